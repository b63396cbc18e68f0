//! Parses requests in the syntax of `etcdctl`.

use std::str::FromStr;

use machines::Bytes;
use raft::members::parse_server;
use text::{Text, text};

use super::validate::MAX_TXN_OPS;
use super::{
    Alarm, AlarmKind, Compare, Delete, Keys, Operand, Operator, Put, Range, Request, Selection, SortOrder, SortTarget,
};

pub const OPERATORS: &[(&str, Operator)] =
    &[("=", Operator::Equal), ("!=", Operator::NotEqual), ("<", Operator::Less), (">", Operator::Greater)];
pub const SORT_ORDERS: &[(&str, SortOrder)] = &[("ASCEND", SortOrder::Ascend), ("DESCEND", SortOrder::Descend)];
pub const SORT_TARGETS: &[(&str, SortTarget)] = &[
    ("KEY", SortTarget::Key),
    ("VERSION", SortTarget::Version),
    ("CREATE", SortTarget::Create),
    ("MODIFY", SortTarget::Mod),
    ("VALUE", SortTarget::Value),
];
pub const ALARM_KINDS: &[(&str, AlarmKind)] = &[("NOSPACE", AlarmKind::NoSpace), ("CORRUPT", AlarmKind::Corrupt)];

const GET_FLAGS: &[&str] = &[
    "--prefix",
    "--from-key",
    "--rev",
    "--consistency",
    "--limit",
    "--order",
    "--sort-by",
    "--keys-only",
    "--count-only",
    "--min-mod-rev",
    "--max-mod-rev",
    "--min-create-rev",
    "--max-create-rev",
];

fn number<T: FromStr>(text: &str) -> Result<T, Text> {
    text.parse().map_err(|_| text!("invalid number `{text}`"))
}

/// Looks a word up in a table, ignoring case.
fn choose<T: Copy>(word: &str, choices: &[(&str, T)]) -> Result<T, Text> {
    let choice = choices.iter().find(|(name, _)| name.eq_ignore_ascii_case(word));
    choice.map(|(_, value)| *value).ok_or_else(|| {
        let choices = Text::list(choices.iter().map(|(name, _)| Text::verbatim(name)));
        text!("unknown word `{word}`; expected one of {choices}")
    })
}

/// The flags of a command.
struct Flags<'a>(Vec<&'a str>);

impl Flags<'_> {
    fn allow(&self, names: &[&str]) -> Result<(), Text> {
        let unknown = self.0.iter().find(|flag| !names.contains(&flag.split('=').next().unwrap_or(flag)));
        unknown.map_or(Ok(()), |flag| {
            Err(text!("unknown flag `{flag}`; expected {flags}", flags = Text::list(names.iter().map(Text::verbatim))))
        })
    }

    fn has(&self, name: &str) -> bool {
        self.0.contains(&name) || self.value(name) == Some("true")
    }

    fn value(&self, name: &str) -> Option<&str> {
        self.0.iter().find_map(|flag| flag.strip_prefix(name)?.strip_prefix('='))
    }

    /// A number for which 0 means none.
    fn positive(&self, name: &str) -> Result<Option<u64>, Text> {
        Ok(self.value(name).map(number).transpose()?.filter(|number| *number > 0))
    }

    fn keys(&self, arguments: &[&str]) -> Result<Keys, Text> {
        let flags = ["--prefix", "--from-key"].into_iter().filter(|flag| self.has(flag));
        Keys::parse(&arguments.iter().copied().chain(flags).collect::<Vec<_>>())
    }
}

impl Request {
    /// Parses an `etcdctl` command. Keys and values are words of [`Bytes::parse`].
    ///
    /// # Errors
    /// A message that names the expected syntax.
    pub fn parse(text: &str) -> Result<Request, Text> {
        let words: Vec<&str> = text.split_whitespace().collect();
        if words.first() != Some(&"txn") {
            return parse_command(&words);
        }
        let mut tokens = Vec::new();
        for word in words {
            for (position, part) in word.split(',').enumerate() {
                tokens.extend((position > 0).then_some(","));
                tokens.extend((!part.is_empty()).then_some(part));
            }
        }
        parse_txn(&mut &tokens[..], 0)
    }
}

/// Parses any command but `txn`.
fn parse_command(words: &[&str]) -> Result<Request, Text> {
    let (flags, arguments): (Vec<&str>, Vec<&str>) = words.iter().partition(|word| word.starts_with("--"));
    let flags = Flags(flags);
    match arguments[..] {
        ["put", key] if flags.has("--ignore-value") => parse_put(key, Bytes::default(), &flags),
        ["put", key, value] => parse_put(key, Bytes::parse(value)?, &flags),
        ["get", ref keys @ ..] => parse_get(keys, &flags).map(Request::range),
        ["del", ref keys @ ..] => {
            flags.allow(&["--prefix", "--from-key", "--prev-kv"])?;
            Ok(Request::Delete(Delete { keys: flags.keys(keys)?, prev_kv: flags.has("--prev-kv") }))
        }
        ["compact" | "compaction", revision] => {
            Ok(Request::Compact { revision: number(revision)?, drops_tombstone: false })
        }
        ["lease", "grant", ttl] => {
            flags.allow(&["--id"])?;
            Ok(Request::Grant { ttl: number(ttl)?, id: flags.positive("--id")? })
        }
        ["lease", "revoke", lease] => Ok(Request::Revoke { lease: number(lease)? }),
        ["lease", "timetolive", lease] => {
            flags.allow(&["--keys"])?;
            Ok(Request::TimeToLive { lease: number(lease)?, with_keys: flags.has("--keys") })
        }
        ["lease", "list"] => Ok(Request::LeaseList),
        ["alarm", "disarm"] => Ok(Request::AlarmDisarm),
        ["alarm", verb @ ("activate" | "disarm"), kind, ref member @ ..] if member.len() <= 1 => {
            let member = member.first().map(|member| parse_server(member)).transpose()?;
            let alarm = Alarm { member, kind: choose(kind, ALARM_KINDS)? };
            Ok(if verb == "activate" { Request::AlarmRaise(alarm) } else { Request::AlarmClear(alarm) })
        }
        ["alarm", "list"] => Ok(Request::AlarmList),
        ["endpoint", "status"] => Ok(Request::Status),
        ["member", "list"] => Ok(Request::MemberList),
        ["member", "promote", member] => Ok(Request::MemberPromote(parse_server(member)?)),
        ["member", "update", member] => Ok(Request::MemberUpdate(parse_server(member)?)),
        ["defrag"] => Ok(Request::Defragment),
        ["snapshot", "save"] => Ok(Request::Save),
        ["snapshot", "restore"] => {
            flags.allow(&["--bump-revision"])?;
            Ok(Request::Restore { bumps_revision: !flags.0.is_empty() })
        }
        _ => Err(text!(
            "unknown command or wrong arguments in `{text}`; try `put x 1`, `get x`, `watch x` or `lock printer`, or see `netsplit list etcd`",
            text = words.join(" ")
        )),
    }
}

fn parse_put(key: &str, value: Bytes, flags: &Flags<'_>) -> Result<Request, Text> {
    flags.allow(&["--lease", "--prev-kv", "--ignore-value", "--ignore-lease"])?;
    Ok(Request::Put(Put {
        key: Bytes::parse(key)?,
        value,
        lease: flags.positive("--lease")?,
        prev_kv: flags.has("--prev-kv"),
        ignore_value: flags.has("--ignore-value"),
        ignore_lease: flags.has("--ignore-lease"),
    }))
}

fn parse_get(keys: &[&str], flags: &Flags<'_>) -> Result<Range, Text> {
    flags.allow(GET_FLAGS)?;
    let bound = |name| flags.value(name).map_or(Ok(0), number::<i64>);
    Ok(Range {
        keys: flags.keys(keys)?,
        revision: Some(bound("--rev")?).filter(|revision| *revision != 0),
        pick: Selection::All,
        is_serializable: match flags.value("--consistency") {
            None | Some("l") => false,
            Some("s") => true,
            Some(other) => return Err(text!("unknown consistency `{other}`; expected `l` or `s`")),
        },
        limit: flags.positive("--limit")?,
        order: flags.value("--order").map(|word| choose(word, SORT_ORDERS)).transpose()?,
        sort_by: flags.value("--sort-by").map_or(Ok(SortTarget::Key), |word| choose(word, SORT_TARGETS))?,
        keys_only: flags.has("--keys-only"),
        count_only: flags.has("--count-only"),
        min_mod_revision: bound("--min-mod-rev")?,
        max_mod_revision: bound("--max-mod-rev")?,
        min_create_revision: bound("--min-create-rev")?,
        max_create_revision: bound("--max-create-rev")?,
    })
}

/// Consumes the next token if it is `expected`.
fn skip(tokens: &mut &[&str], expected: &str) -> bool {
    let found = tokens.first() == Some(&expected);
    *tokens = &tokens[usize::from(found)..];
    found
}

/// Consumes the tokens before the next comma or any of `ends`.
fn take_item<'a>(tokens: &mut &'a [&'a str], ends: &[&str]) -> &'a [&'a str] {
    let length = tokens.iter().position(|token| *token == "," || ends.contains(token)).unwrap_or(tokens.len());
    let (item, rest) = tokens.split_at(length);
    *tokens = rest;
    item
}

/// `txn create x = 0, mod y = 4 then put x 1, ( txn value y = a then del y ) else get x`
fn parse_txn<'a>(tokens: &mut &'a [&'a str], depth: usize) -> Result<Request, Text> {
    if depth > MAX_TXN_OPS {
        return Err(text!("transactions can be nested at most {max} deep", max = MAX_TXN_OPS));
    }
    skip(tokens, "txn");
    let mut compares = Vec::new();
    while !skip(tokens, "then") {
        if tokens.is_empty() {
            return Err(text!("a txn needs `then`, as in `txn create x = 0 then put x 1`"));
        }
        compares.push(take_item(tokens, &["then"]));
        skip(tokens, ",");
    }
    let when = compares.into_iter().filter(|item| !item.is_empty()).map(parse_compare).collect::<Result<_, _>>()?;
    let (then_ends, else_ends): (&[&str], &[&str]) =
        if depth == 0 { (&["else"], &[]) } else { (&["else", ")"], &[")"]) };
    let then = parse_branch(tokens, then_ends, depth)?;
    let otherwise = if skip(tokens, "else") { parse_branch(tokens, else_ends, depth)? } else { Vec::new() };
    Ok(Request::Txn { when, then, otherwise })
}

fn parse_branch<'a>(tokens: &mut &'a [&'a str], ends: &[&str], depth: usize) -> Result<Vec<Request>, Text> {
    let mut requests = Vec::new();
    while tokens.first().is_some_and(|token| !ends.contains(token)) {
        if skip(tokens, ",") {
            continue;
        }
        if tokens.starts_with(&["(", "txn"]) {
            skip(tokens, "(");
            requests.push(parse_txn(tokens, depth + 1)?);
            if !skip(tokens, ")") {
                return Err(text!("a nested txn needs a closing `)`, with a space before it"));
            }
            continue;
        }
        let item = take_item(tokens, ends);
        if !item.iter().find(|word| !word.starts_with("--")).is_some_and(|verb| ["put", "get", "del"].contains(verb)) {
            return Err(text!("a txn can contain only `put`, `get`, `del` and `( txn ... )`"));
        }
        requests.push(parse_command(item)?);
    }
    Ok(requests)
}

/// `mod x = 4`, `value app/ --prefix != a`
fn parse_compare(words: &[&str]) -> Result<Compare, Text> {
    let invalid = || text!("invalid comparison `{text}`; expected one such as `create x = 0`", text = words.join(" "));
    let [target, keys @ .., operator, operand] = words else { return Err(invalid()) };
    let operator = choose(operator, OPERATORS).map_err(|_| invalid())?;
    // Lease IDs are written unsigned elsewhere, so both readings of the 64 bits are accepted.
    let integer = || number::<i64>(operand).or_else(|_| number::<u64>(operand).map(u64::cast_signed));
    let operand = match *target {
        "create" => Operand::Create(integer()?),
        "mod" => Operand::Mod(integer()?),
        "version" => Operand::Version(integer()?),
        "value" => Operand::Value(Bytes::parse(operand)?),
        "lease" => Operand::Lease(integer()?),
        other => {
            return Err(text!(
                "unknown comparison target `{other}`; expected `create`, `mod`, `version`, `value` or `lease`"
            ));
        }
    };
    Ok(Compare { keys: Keys::parse(keys)?, operator, operand })
}
