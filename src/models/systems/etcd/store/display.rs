//! Writes requests in the syntax that [`Request::parse`] reads. The alternate form, `{:#}`, shortens long keys and
//! values.

use std::fmt::{self, Display, Formatter};

use machines::Bytes;

use super::parse::{ALARM_KINDS, OPERATORS, SORT_ORDERS, SORT_TARGETS};
use super::{Alarm, AlarmKind, Compare, Delete, Operand, Put, Range, Request, Selection, SortTarget};

/// Writes a key or a value.
type WriteWord = fn(&Bytes, &mut Formatter<'_>) -> fmt::Result;

fn write_in_txn(word: &Bytes, f: &mut Formatter<'_>) -> fmt::Result {
    word.in_list().fmt(f)
}

fn name_of<T: PartialEq>(value: T, names: &[(&'static str, T)]) -> &'static str {
    names.iter().find(|(_, named)| *named == value).map_or("", |(name, _)| name)
}

fn write_switch(flag: &str, is_set: bool, f: &mut Formatter<'_>) -> fmt::Result {
    if is_set { write!(f, " {flag}") } else { Ok(()) }
}

fn write_option(flag: &str, value: Option<impl Display>, f: &mut Formatter<'_>) -> fmt::Result {
    value.map_or(Ok(()), |value| write!(f, " {flag}={value}"))
}

impl Display for Request {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write_request(self, <Bytes as Display>::fmt, f)
    }
}

impl Display for AlarmKind {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str(name_of(*self, ALARM_KINDS))
    }
}

fn write_request(request: &Request, write_word: WriteWord, f: &mut Formatter<'_>) -> fmt::Result {
    match request {
        Request::Range(range) => write_range(range, write_word, f),
        Request::Put(Put { key, value, lease, prev_kv, ignore_value, ignore_lease }) => {
            f.write_str("put ")?;
            write_word(key, f)?;
            if !(*ignore_value && value.is_empty()) {
                f.write_str(" ")?;
                write_word(value, f)?;
            }
            write_option("--lease", *lease, f)?;
            write_switch("--prev-kv", *prev_kv, f)?;
            write_switch("--ignore-value", *ignore_value, f)?;
            write_switch("--ignore-lease", *ignore_lease, f)
        }
        Request::Delete(Delete { keys, prev_kv }) => {
            f.write_str("del ")?;
            keys.write(f, &write_word)?;
            write_switch("--prev-kv", *prev_kv, f)
        }
        Request::Txn { when, then, otherwise } => {
            f.write_str("txn ")?;
            for (position, compare) in when.iter().enumerate() {
                f.write_str(if position == 0 { "" } else { ", " })?;
                write_compare(compare, f)?;
            }
            write_branch(" then", then, f)?;
            if otherwise.is_empty() { Ok(()) } else { write_branch(" else", otherwise, f) }
        }
        Request::Compact { revision, .. } => write!(f, "compact {revision}"),
        Request::Grant { ttl, id } => {
            write!(f, "lease grant {ttl}")?;
            write_option("--id", *id, f)
        }
        Request::Revoke { lease } => write!(f, "lease revoke {lease}"),
        Request::TimeToLive { lease, with_keys } => {
            write!(f, "lease timetolive {lease}")?;
            write_switch("--keys", *with_keys, f)
        }
        Request::LeaseList => f.write_str("lease list"),
        Request::AlarmActivate(member) => write!(f, "alarm NOSPACE n{}", member.0 + 1),
        Request::AlarmRaise(alarm) => write_alarm("activate", *alarm, f),
        Request::AlarmClear(alarm) => write_alarm("disarm", *alarm, f),
        Request::AlarmDisarm => f.write_str("alarm disarm"),
        Request::AlarmList => f.write_str("alarm list"),
        Request::Status => f.write_str("endpoint status"),
        Request::Publish(member) => write!(f, "publish n{}", member.0 + 1),
        Request::MemberList => f.write_str("member list"),
        Request::MemberPromote(member) => write!(f, "member promote n{}", member.0 + 1),
        Request::MemberUpdate(member) => write!(f, "member update n{}", member.0 + 1),
        Request::Defragment => f.write_str("defrag"),
        Request::Save => f.write_str("snapshot save"),
        Request::Restore { bumps_revision } => {
            f.write_str("snapshot restore")?;
            write_switch("--bump-revision", *bumps_revision, f)
        }
    }
}

fn write_range(range: &Range, write_word: WriteWord, f: &mut Formatter<'_>) -> fmt::Result {
    f.write_str("get ")?;
    range.keys.write(f, &write_word)?;
    write_option("--rev", range.revision, f)?;
    match range.pick {
        Selection::All => {}
        Selection::First => f.write_str(" --first")?,
        Selection::LastBefore(revision) => write!(f, " --last-before={revision}")?,
    }
    write_option("--limit", range.limit, f)?;
    write_option("--sort-by", (range.sort_by != SortTarget::Key).then(|| name_of(range.sort_by, SORT_TARGETS)), f)?;
    write_option("--order", range.order.map(|order| name_of(order, SORT_ORDERS)), f)?;
    for (flag, bound) in range.filters() {
        write_option(flag, (bound != 0).then_some(bound), f)?;
    }
    write_switch("--keys-only", range.keys_only, f)?;
    write_switch("--count-only", range.count_only, f)?;
    write_switch("--consistency=s", range.is_serializable, f)
}

fn write_compare(Compare { keys, operator, operand }: &Compare, f: &mut Formatter<'_>) -> fmt::Result {
    f.write_str(match operand {
        Operand::Create(_) => "create ",
        Operand::Mod(_) => "mod ",
        Operand::Version(_) => "version ",
        Operand::Value(_) => "value ",
        Operand::Lease(_) => "lease ",
    })?;
    keys.write(f, &write_in_txn)?;
    write!(f, " {} ", name_of(*operator, OPERATORS))?;
    match operand {
        Operand::Create(number) | Operand::Mod(number) | Operand::Version(number) => write!(f, "{number}"),
        Operand::Lease(lease) => write!(f, "{}", lease.cast_unsigned()),
        Operand::Value(value) => write_in_txn(value, f),
    }
}

fn write_branch(keyword: &str, requests: &[Request], f: &mut Formatter<'_>) -> fmt::Result {
    f.write_str(keyword)?;
    for (position, request) in requests.iter().enumerate() {
        let (opening, closing) = if matches!(request, Request::Txn { .. }) { ("( ", " )") } else { ("", "") };
        write!(f, "{} {opening}", if position == 0 { "" } else { "," })?;
        write_request(request, write_in_txn, f)?;
        f.write_str(closing)?;
    }
    Ok(())
}

fn write_alarm(verb: &str, Alarm { member, kind }: Alarm, f: &mut Formatter<'_>) -> fmt::Result {
    write!(f, "alarm {verb} {kind}")?;
    member.map_or(Ok(()), |member| write!(f, " n{}", member.0 + 1))
}
