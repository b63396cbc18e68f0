//! Requests to the store, in the syntax of `etcdctl`.

use std::fmt;

use machines::key_value::Word;
use sim::NodeId;
use text::{Inspect, Text, text};

use super::{StoreError, VERSION_OVERHEAD_BYTES};

/// One key, or all keys with a prefix.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub struct Keys {
    pub key: Word,
    pub is_prefix: bool,
}

impl Keys {
    pub fn exact(key: &str) -> Keys {
        Keys { key: key.into(), is_prefix: false }
    }

    pub fn with_prefix(prefix: &str) -> Keys {
        Keys { key: prefix.into(), is_prefix: true }
    }

    pub fn contains(&self, key: &str) -> bool {
        if self.is_prefix { key.starts_with(&*self.key) } else { *key == *self.key }
    }
}

/// Which of the matching keys a range request returns.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Inspect)]
pub enum Selection {
    #[default]
    All,
    /// The key with the lowest create revision (`WithFirstCreate`).
    First,
    /// The key with the highest create revision below this one (`WithLastCreate`, `WithMaxCreateRev`).
    LastBefore(u64),
}

/// A read of one key or of a prefix (`RangeRequest`).
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub struct Range {
    pub keys: Keys,
    /// The revision to read; the current one if `None`.
    pub revision: Option<u64>,
    pub pick: Selection,
    /// Served from the member's own state, which may be stale (`--consistency=s`).
    pub is_serializable: bool,
}

impl Range {
    /// Creates a linearizable read of the current revision.
    pub fn new(keys: Keys, pick: Selection) -> Range {
        Range { keys, revision: None, pick, is_serializable: false }
    }
}

/// The field that a comparison reads: the create revision, the mod revision or the version. All are 0 for a missing
/// key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum CompareTarget {
    Create,
    Mod,
    Version,
}

/// An equality test in a transaction, such as `create x = 0`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub struct Compare {
    pub target: CompareTarget,
    pub key: Word,
    pub number: u64,
}

/// A request to the store.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Request {
    Range(Range),
    Put {
        key: Word,
        value: Word,
        lease: Option<u64>,
    },
    Delete(Keys),
    /// Executes `then` if all comparisons hold and `otherwise` if not, in one revision.
    Txn {
        when: Vec<Compare>,
        then: Vec<Request>,
        otherwise: Vec<Request>,
    },
    Compact {
        revision: u64,
        /// Seeded bug: also drops a tombstone at exactly this revision (etcd #18089).
        drops_tombstone: bool,
    },
    /// Creates a lease with a TTL in seconds.
    Grant {
        ttl: u64,
    },
    Revoke {
        lease: u64,
    },
    /// Raises a member's NOSPACE alarm. The response is the error for the request that exceeded the quota.
    AlarmActivate(NodeId),
    /// Clears the alarms of all members.
    AlarmDisarm,
    AlarmList,
    /// Records that an added member is running.
    Publish(NodeId),
    /// Served by the receiving member after a linearizable read.
    MemberList,
    /// The member turns this into a configuration change once the leader has checked the learner.
    MemberPromote(NodeId),
    /// Shrinks the DB file of the member that receives it.
    Defragment,
    /// Saves a snapshot of the store.
    Save,
    /// Restores the saved snapshot.
    Restore {
        /// Moves the revision far above any that clients have seen, and marks the history as compacted
        /// (`--bump-revision`, `--mark-compacted`).
        bumps_revision: bool,
    },
}

/// Splits a command into its arguments and its flags.
fn split_flags(text: &str) -> (Vec<&str>, Vec<&str>) {
    text.split_whitespace().partition(|word| !word.starts_with("--"))
}

fn number(text: &str) -> Result<u64, Text> {
    text.parse().map_err(|_| text!("invalid number `{text}`"))
}

impl Request {
    /// Parses an `etcdctl` command.
    ///
    /// # Errors
    /// A message that names the expected syntax.
    pub fn parse(text: &str) -> Result<Request, Text> {
        let (words, flags) = split_flags(text);
        if words.first() == Some(&"txn") {
            return Request::parse_txn(text);
        }
        let flag_value = |name: &str| flags.iter().find_map(|flag| flag.strip_prefix(name)?.strip_prefix('='));
        let allow_flags = |names: &[&str]| {
            let unknown = flags.iter().find(|flag| !names.contains(&flag.split('=').next().unwrap_or(flag)));
            unknown.map_or(Ok(()), |flag| {
                Err(text!(
                    "unknown flag `{flag}`; expected {flags}",
                    flags = Text::list(names.iter().map(Text::verbatim))
                ))
            })
        };
        let keys = |key: &str| Keys { key: key.into(), is_prefix: flags.contains(&"--prefix") };
        match words[..] {
            ["put", key, put_value] => {
                allow_flags(&["--lease"])?;
                Ok(Request::Put {
                    key: key.into(),
                    value: put_value.into(),
                    lease: flag_value("--lease").map(number).transpose()?.filter(|lease| *lease > 0),
                })
            }
            ["get", key] => {
                allow_flags(&["--prefix", "--rev", "--consistency"])?;
                let revision = flag_value("--rev").map(number).transpose()?.filter(|revision| *revision > 0);
                let is_serializable = match flag_value("--consistency") {
                    None | Some("l") => false,
                    Some("s") => true,
                    Some(other) => return Err(text!("unknown consistency `{other}`; expected `l` or `s`")),
                };
                Ok(Request::Range(Range { keys: keys(key), revision, pick: Selection::All, is_serializable }))
            }
            ["del", key] => {
                allow_flags(&["--prefix"])?;
                Ok(Request::Delete(keys(key)))
            }
            ["compact" | "compaction", revision] => {
                Ok(Request::Compact { revision: number(revision)?, drops_tombstone: false })
            }
            ["lease", "grant", ttl] => Ok(Request::Grant { ttl: number(ttl)? }),
            ["lease", "revoke", lease] => Ok(Request::Revoke { lease: number(lease)? }),
            ["alarm", "disarm"] => Ok(Request::AlarmDisarm),
            ["alarm", "list"] => Ok(Request::AlarmList),
            ["member", "list"] => Ok(Request::MemberList),
            ["member", "promote", member] => Ok(Request::MemberPromote(raft::members::parse_server(member)?)),
            ["defrag"] => Ok(Request::Defragment),
            ["snapshot", "save"] => Ok(Request::Save),
            ["snapshot", "restore"] => {
                allow_flags(&["--bump-revision"])?;
                Ok(Request::Restore { bumps_revision: !flags.is_empty() })
            }
            _ => Err(text!(
                "unknown command or wrong arguments in `{text}`; try `put x 1`, `get x`, `watch x` or `lock printer`, or see `netsplit list etcd`"
            )),
        }
    }

    /// `txn create x = 0, mod y = 4 then put x 1, del y else get x`
    fn parse_txn(text: &str) -> Result<Request, Text> {
        let rest = text.trim_start().trim_start_matches("txn");
        let (when, rest) =
            rest.split_once(" then ").ok_or("a txn needs `then`, as in `txn create x = 0 then put x 1`")?;
        let (then, otherwise) = rest.split_once(" else ").unwrap_or((rest, ""));
        let parts = |text: &str| -> Vec<String> {
            text.split(',')
                .map(|application| application.trim().to_owned())
                .filter(|application| !application.is_empty())
                .collect()
        };
        let compare = |text: &String| match text.split_whitespace().collect::<Vec<_>>()[..] {
            [target, key, "=", operand] => {
                let target = match target {
                    "create" => CompareTarget::Create,
                    "mod" => CompareTarget::Mod,
                    "version" => CompareTarget::Version,
                    other => {
                        return Err(text!(
                            "unknown comparison target `{other}`; expected `create`, `mod` or `version`"
                        ));
                    }
                };
                Ok(Compare { target, key: key.into(), number: number(operand)? })
            }
            _ => Err(text!("invalid comparison `{text}`; expected one such as `create x = 0`")),
        };
        let requests = |text: &str| {
            parts(text).iter().map(|application| Request::parse(application)).collect::<Result<Vec<_>, _>>()
        };
        let when = parts(when).iter().map(compare).collect::<Result<Vec<_>, _>>()?;
        let (then, otherwise) = (requests(then)?, requests(otherwise)?);
        if then.iter().chain(&otherwise).any(|request| !request.is_allowed_in_txn()) {
            return Err(text!("a txn can contain only `put`, `get` and `del`"));
        }
        Ok(Request::Txn { when, then, otherwise })
    }

    fn is_allowed_in_txn(&self) -> bool {
        matches!(self, Request::Range(_) | Request::Put { .. } | Request::Delete(_))
    }

    /// The bytes that count against the quota (`BackendQuota.Cost`); 0 for a request that needs no space.
    pub fn cost(&self) -> u64 {
        let total = |requests: &[Request]| requests.iter().map(Request::cost).sum::<u64>();
        match self {
            Request::Put { key, value, .. } => VERSION_OVERHEAD_BYTES + (key.len() + value.len()) as u64,
            Request::Grant { .. } => VERSION_OVERHEAD_BYTES,
            Request::Txn { then, otherwise, .. } => total(then).max(total(otherwise)),
            _ => 0,
        }
    }

    /// Checks that neither branch of a transaction writes a key twice (`checkIntervals`).
    ///
    /// # Errors
    /// [`StoreError::DuplicateKey`] if one does.
    pub fn check_duplicates(&self) -> Result<(), StoreError> {
        match self {
            Request::Txn { then, otherwise, .. } if has_duplicates(then) || has_duplicates(otherwise) => {
                Err(StoreError::DuplicateKey)
            }
            _ => Ok(()),
        }
    }
}

fn has_duplicates(requests: &[Request]) -> bool {
    let mut put: Vec<&Word> = Vec::new();
    for request in requests {
        if let Request::Put { key, .. } = request {
            if put.contains(&key) {
                return true;
            }
            put.push(key);
        }
    }
    let deleted =
        |key: &Word| requests.iter().any(|other| matches!(other, Request::Delete(keys) if keys.contains(key)));
    put.into_iter().any(deleted)
}

impl fmt::Display for Keys {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", self.key, if self.is_prefix { " --prefix" } else { "" })
    }
}

fn join_requests(requests: &[Request]) -> String {
    requests.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ")
}

impl fmt::Display for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Request::Range(Range { keys, revision, pick, is_serializable }) => {
                write!(f, "get {keys}")?;
                revision.map_or(Ok(()), |revision| write!(f, " --rev={revision}"))?;
                match pick {
                    Selection::All => {}
                    Selection::First => write!(f, " --first")?,
                    Selection::LastBefore(revision) => write!(f, " --last-before={revision}")?,
                }
                f.write_str(if *is_serializable { " --consistency=s" } else { "" })
            }
            Request::Put { key, value, lease } => {
                write!(f, "put {key} {value}")?;
                lease.map_or(Ok(()), |lease| write!(f, " --lease={lease}"))
            }
            Request::Delete(keys) => write!(f, "del {keys}"),
            Request::Txn { when, then, otherwise } => {
                let compared = when.iter().map(|Compare { target, key, number }| {
                    let target = match target {
                        CompareTarget::Create => "create",
                        CompareTarget::Mod => "mod",
                        CompareTarget::Version => "version",
                    };
                    format!("{target} {key} = {number}")
                });
                write!(f, "txn {} then {}", compared.collect::<Vec<_>>().join(", "), join_requests(then))?;
                if otherwise.is_empty() { Ok(()) } else { write!(f, " else {}", join_requests(otherwise)) }
            }
            Request::Compact { revision, .. } => write!(f, "compact {revision}"),
            Request::Grant { ttl } => write!(f, "lease grant {ttl}"),
            Request::Revoke { lease } => write!(f, "lease revoke {lease}"),
            Request::AlarmActivate(member) => write!(f, "alarm NOSPACE n{}", member.0 + 1),
            Request::AlarmDisarm => f.write_str("alarm disarm"),
            Request::AlarmList => f.write_str("alarm list"),
            Request::Publish(member) => write!(f, "publish n{}", member.0 + 1),
            Request::MemberList => f.write_str("member list"),
            Request::MemberPromote(member) => write!(f, "member promote n{}", member.0 + 1),
            Request::Defragment => f.write_str("defrag"),
            Request::Save => f.write_str("snapshot save"),
            Request::Restore { bumps_revision } => {
                write!(f, "snapshot restore{}", if *bumps_revision { " --bump-revision" } else { "" })
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn requests_round_trip() {
        for text in [
            "put x 1",
            "put x 1 --lease=3",
            "get x",
            "get app/ --prefix --rev=4",
            "get x --consistency=s",
            "del app/ --prefix",
            "txn create x = 0, mod y = 4 then put x 1, del y else get x",
            "txn version x = 2 then get x",
            "compact 5",
            "lease grant 10",
            "lease revoke 1",
            "alarm disarm",
            "alarm list",
            "member list",
            "member promote n4",
            "defrag",
            "snapshot save",
            "snapshot restore --bump-revision",
        ] {
            assert_eq!(Request::parse(text).expect(text).to_string(), text);
        }
        for invalid in [
            "",
            "put x",
            "get",
            "get x --rev=now",
            "get x --sort",
            "get x --consistency=eventual",
            "txn put x 1",
            "txn size x = 1 then get x",
            "txn create x = 0 then compact 3",
            "lease",
            "compact all",
        ] {
            assert!(Request::parse(invalid).is_err(), "{invalid}");
        }
    }
}
