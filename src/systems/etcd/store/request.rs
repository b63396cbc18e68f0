//! What is asked of the store, in the words of `etcdctl`.

use std::fmt;

use machines::key_value::Word;
use text::{Inspect, Text, text};

/// A key, or all that begin with it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub struct Keys {
    pub key: Word,
    pub is_prefix: bool,
}

impl Keys {
    pub fn one(key: &str) -> Keys {
        Keys { key: key.into(), is_prefix: false }
    }

    pub fn under(prefix: &str) -> Keys {
        Keys { key: prefix.into(), is_prefix: true }
    }

    pub fn has(&self, key: &str) -> bool {
        if self.is_prefix { key.starts_with(&*self.key) } else { *key == *self.key }
    }
}

/// Which of the keys that fit.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Inspect)]
pub enum Pick {
    #[default]
    All,
    /// The one that was created first.
    First,
    /// Of those created before this revision the last.
    LastBefore(u64),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub struct Range {
    pub keys: Keys,
    /// As of this revision, and not now.
    pub revision: Option<u64>,
    pub pick: Pick,
    /// Answered by the member that is asked, from what it has (`--consistency=s`).
    pub is_local: bool,
}

impl Range {
    pub fn of(keys: Keys, pick: Pick) -> Range {
        Range { keys, revision: None, pick, is_local: false }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Target {
    Create,
    Mod,
    Version,
}

/// `create x = 0`
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub struct Compare {
    pub target: Target,
    pub key: Word,
    pub number: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Request {
    Range(Range),
    Put {
        key: Word,
        value: Word,
        lease: Option<u64>,
    },
    Delete(Keys),
    /// If all of these are so, then the one, else the other: all at one revision.
    Txn {
        when: Vec<Compare>,
        then: Vec<Request>,
        otherwise: Vec<Request>,
    },
    Compact {
        revision: u64,
        /// A deletion at this very revision is forgotten, too (etcd #18089).
        drops_tombstone: bool,
    },
    /// So many seconds.
    Grant {
        ttl: u64,
    },
    Revoke {
        lease: u64,
    },
    /// No space: whatever needs some is refused until this is taken back.
    Alarm {
        is_on: bool,
    },
    /// The member that is asked frees what its file no longer needs.
    Defragment,
    /// Keeps a copy of the store as it is.
    Save,
    /// Everything is as it was when the copy was made. Raised, the revision is far above all that anybody has seen, and what was
    /// before is compacted away (`--bump-revision`, `--mark-compacted`).
    Restore {
        bumps_revision: bool,
    },
}

/// The words without the flags, and the flags.
fn parted(text: &str) -> (Vec<&str>, Vec<&str>) {
    text.split_whitespace().partition(|word| !word.starts_with("--"))
}

fn number(text: &str) -> Result<u64, Text> {
    text.parse().map_err(|_| text!("invalid number `{text}`"))
}

impl Request {
    /// Reads a request as `etcdctl` takes it.
    ///
    /// # Errors
    /// A sentence that says what is understood.
    pub fn parse(text: &str) -> Result<Request, Text> {
        let (words, flags) = parted(text);
        if words.first() == Some(&"txn") {
            return Request::parse_txn(text);
        }
        let value = |name: &str| flags.iter().find_map(|flag| flag.strip_prefix(name)?.strip_prefix('='));
        let known = |names: &[&str]| {
            let odd = flags.iter().find(|flag| !names.contains(&flag.split('=').next().unwrap_or(flag)));
            odd.map_or(Ok(()), |flag| {
                Err(text!(
                    "unknown flag `{flag}`; expected {flags}",
                    flags = Text::list(names.iter().map(Text::verbatim))
                ))
            })
        };
        let keys = |key: &str| Keys { key: key.into(), is_prefix: flags.contains(&"--prefix") };
        match words[..] {
            ["put", key, put] => {
                known(&["--lease"])?;
                Ok(Request::Put {
                    key: key.into(),
                    value: put.into(),
                    lease: value("--lease").map(number).transpose()?,
                })
            }
            ["get", key] => {
                known(&["--prefix", "--rev", "--consistency"])?;
                let revision = value("--rev").map(number).transpose()?;
                let is_local = value("--consistency") == Some("s");
                Ok(Request::Range(Range { keys: keys(key), revision, pick: Pick::All, is_local }))
            }
            ["del", key] => {
                known(&["--prefix"])?;
                Ok(Request::Delete(keys(key)))
            }
            ["compact" | "compaction", revision] => {
                Ok(Request::Compact { revision: number(revision)?, drops_tombstone: false })
            }
            ["lease", "grant", ttl] => Ok(Request::Grant { ttl: number(ttl)? }),
            ["lease", "revoke", lease] => Ok(Request::Revoke { lease: number(lease)? }),
            ["alarm", "disarm"] => Ok(Request::Alarm { is_on: false }),
            ["defrag"] => Ok(Request::Defragment),
            ["snapshot", "save"] => Ok(Request::Save),
            ["snapshot", "restore"] => {
                known(&["--bump-revision"])?;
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
            text.split(',').map(|part| part.trim().to_owned()).filter(|part| !part.is_empty()).collect()
        };
        let compare = |text: &String| match text.split_whitespace().collect::<Vec<_>>()[..] {
            [target, key, "=", with] => {
                let target = match target {
                    "create" => Target::Create,
                    "mod" => Target::Mod,
                    "version" => Target::Version,
                    other => {
                        return Err(text!(
                            "unknown comparison target `{other}`; expected `create`, `mod` or `version`"
                        ));
                    }
                };
                Ok(Compare { target, key: key.into(), number: number(with)? })
            }
            _ => Err(text!("invalid comparison `{text}`; expected one such as `create x = 0`")),
        };
        let requests = |text: &str| parts(text).iter().map(|part| Request::parse(part)).collect::<Result<Vec<_>, _>>();
        let when = parts(when).iter().map(compare).collect::<Result<Vec<_>, _>>()?;
        let (then, otherwise) = (requests(then)?, requests(otherwise)?);
        if then.iter().chain(&otherwise).any(|request| !request.is_small()) {
            return Err(text!("a txn can contain only `put`, `get` and `del`"));
        }
        Ok(Request::Txn { when, then, otherwise })
    }

    /// Whether it may stand in a transaction.
    fn is_small(&self) -> bool {
        matches!(self, Request::Range(_) | Request::Put { .. } | Request::Delete(_))
    }

    /// Whether it needs room.
    pub fn needs_space(&self) -> bool {
        match self {
            Request::Put { .. } | Request::Grant { .. } => true,
            Request::Txn { then, otherwise, .. } => then.iter().chain(otherwise).any(Request::needs_space),
            _ => false,
        }
    }
}

impl fmt::Display for Keys {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", self.key, if self.is_prefix { " --prefix" } else { "" })
    }
}

fn joined(requests: &[Request]) -> String {
    requests.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ")
}

impl fmt::Display for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Request::Range(Range { keys, revision, pick, is_local }) => {
                write!(f, "get {keys}")?;
                revision.map_or(Ok(()), |revision| write!(f, " --rev={revision}"))?;
                match pick {
                    Pick::All => {}
                    Pick::First => write!(f, " --first")?,
                    Pick::LastBefore(revision) => write!(f, " --last-before={revision}")?,
                }
                f.write_str(if *is_local { " --consistency=s" } else { "" })
            }
            Request::Put { key, value, lease } => {
                write!(f, "put {key} {value}")?;
                lease.map_or(Ok(()), |lease| write!(f, " --lease={lease}"))
            }
            Request::Delete(keys) => write!(f, "del {keys}"),
            Request::Txn { when, then, otherwise } => {
                let compared = when.iter().map(|Compare { target, key, number }| {
                    let target = match target {
                        Target::Create => "create",
                        Target::Mod => "mod",
                        Target::Version => "version",
                    };
                    format!("{target} {key} = {number}")
                });
                write!(f, "txn {} then {}", compared.collect::<Vec<_>>().join(", "), joined(then))?;
                if otherwise.is_empty() { Ok(()) } else { write!(f, " else {}", joined(otherwise)) }
            }
            Request::Compact { revision, .. } => write!(f, "compact {revision}"),
            Request::Grant { ttl } => write!(f, "lease grant {ttl}"),
            Request::Revoke { lease } => write!(f, "lease revoke {lease}"),
            Request::Alarm { is_on } => f.write_str(if *is_on { "alarm nospace" } else { "alarm disarm" }),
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
    fn requests_print_as_they_are_read() {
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
            "defrag",
            "snapshot save",
            "snapshot restore --bump-revision",
        ] {
            assert_eq!(Request::parse(text).expect(text).to_string(), text);
        }
        for wrong in [
            "",
            "put x",
            "get",
            "get x --rev=now",
            "get x --sort",
            "txn put x 1",
            "txn size x = 1 then get x",
            "txn create x = 0 then compact 3",
            "lease",
            "compact all",
        ] {
            assert!(Request::parse(wrong).is_err(), "{wrong}");
        }
    }
}
