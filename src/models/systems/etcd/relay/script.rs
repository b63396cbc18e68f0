//! The spelling of a relay's inputs in scripts. Parsing the displayed form of an input returns the same input.

use std::fmt;

use raft::Change;
use raft::members::{ChangeStep, parse_server};
use text::{Text, text};

use super::{Call, Input, StreamKind, StreamRequest, WatchOptions, WatchRequest};
use crate::input::{REQUIRE_LEADER, parse_call, to_call, write_call};
use crate::store::{Keys, Request, Store};

/// The commands of a relay, with `c4` as the first one.
pub const COMMANDS: &[(&str, &str)] = &[
    ("c4 rpc 1 n2 put x 1", "External client: send any request to a member, under an ID"),
    ("c4 stream 2 n2 watch", "External client: open a `watch` or `keep-alive` stream to a member"),
    (
        "c4 send 2 watch 0 x --prev-kv",
        "External client: send `watch`, `unwatch`, `progress` or `keep-alive` on a stream",
    ),
    ("c4 cancel 2", "External client: cancel a request or close a stream"),
    ("c4 close n2", "External client: close the connection to a member"),
];

fn number(text: &str) -> Result<u64, Text> {
    text.parse().map_err(|_| text!("invalid number `{text}`"))
}

fn usage(example: &str) -> Text {
    text!("wrong arguments; expected a command such as `{example}`", example = Text::verbatim(example))
}

impl Input {
    /// Parses the words of a command. Returns `None` if the first word is not a relay's.
    pub(crate) fn parse(words: &[&str]) -> Option<Result<Input, Text>> {
        let (verb, arguments) = words.split_first()?;
        ["rpc", "stream", "send", "cancel", "close"].contains(verb).then(|| Input::parse_arguments(verb, arguments))
    }

    fn parse_arguments(verb: &str, arguments: &[&str]) -> Result<Input, Text> {
        let require_leader = arguments.last() == Some(&REQUIRE_LEADER) && matches!(verb, "rpc" | "stream");
        match (verb, &arguments[..arguments.len() - usize::from(require_leader)]) {
            ("rpc", [id, member, call @ ..]) if !call.is_empty() => {
                let (id, member) = (number(id)?, parse_server(member)?);
                let call = Call::from_raft(parse_call(call)?).ok_or_else(|| usage("rpc 1 n2 member add n4"))?;
                Ok(Input::Call { id, member, require_leader, call })
            }
            ("rpc", _) => Err(usage("rpc 1 n2 put x 1")),
            ("stream", [id, member, kind @ ("watch" | "keep-alive")]) => {
                let kind = if *kind == "watch" { StreamKind::Watch } else { StreamKind::KeepAlive };
                Ok(Input::Open { id: number(id)?, member: parse_server(member)?, require_leader, kind })
            }
            ("stream", _) => Err(usage("stream 2 n2 watch")),
            ("send", [id, request @ ..]) => {
                Ok(Input::Send { id: number(id)?, request: parse_stream_request(request)? })
            }
            ("send", _) => Err(usage("send 2 watch 0 x")),
            ("cancel", [id]) => Ok(Input::Cancel { id: number(id)? }),
            ("cancel", _) => Err(usage("cancel 2")),
            (_, [member]) => Ok(Input::Close { member: parse_server(member)? }),
            _ => Err(usage("close n2")),
        }
    }
}

fn parse_stream_request(words: &[&str]) -> Result<StreamRequest, Text> {
    match words {
        ["watch", watch, rest @ ..] if !rest.is_empty() => {
            let watch = number(watch)?;
            Ok(StreamRequest::Watch(WatchRequest { watch, ..WatchRequest::parse(rest)? }))
        }
        ["unwatch", watch] => Ok(StreamRequest::Unwatch { watch: number(watch)? }),
        ["progress"] => Ok(StreamRequest::Progress),
        ["keep-alive", lease] => Ok(StreamRequest::KeepAlive { lease: number(lease)? }),
        _ => Err(usage("send 2 watch 0 x")),
    }
}

impl WatchRequest {
    /// Parses the keys and flags of a watch, and gives it the ID 0.
    pub(crate) fn parse(words: &[&str]) -> Result<WatchRequest, Text> {
        let (mut keys, mut from, mut options) = (Vec::new(), 0, WatchOptions::default());
        for &word in words {
            match (word, word.strip_prefix("--rev=")) {
                (_, Some(start)) => {
                    from = start.parse().map_err(|_| text!("invalid revision `{from}`", from = start))?;
                }
                ("--prev-kv", _) => options.prev_kv = true,
                ("--progress-notify", _) => options.progress_notify = true,
                ("--no-put", _) => options.no_put = true,
                ("--no-delete", _) => options.no_delete = true,
                ("--prefix" | "--from-key", _) => keys.push(word),
                (flag, _) if flag.starts_with("--") => {
                    let flags = "--prefix --from-key --rev=5 --prev-kv --progress-notify --no-put --no-delete";
                    let flags = Text::list(flags.split(' ').chain([REQUIRE_LEADER]).map(Text::verbatim));
                    return Err(text!("unknown flag `{flag}`; expected {flags}"));
                }
                _ => keys.push(word),
            }
        }
        Ok(WatchRequest { watch: 0, keys: Keys::parse(&keys)?, from, options })
    }
}

impl Call {
    /// The call as a member receives it.
    pub(super) fn into_raft(self) -> raft::Call<Store> {
        let change = |step| raft::Call::Change(Change(vec![step]));
        match self {
            Call::Store(request) => to_call(request),
            Call::LocalMemberList => raft::Call::Local(Request::MemberList),
            Call::AddMember { member, is_learner: false } => change(ChangeStep::AddVoter(member)),
            Call::AddMember { member, is_learner: true } => change(ChangeStep::AddLearner(member)),
            Call::RemoveMember(member) => change(ChangeStep::Remove(member)),
            Call::MoveLeader(member) => raft::Call::Transfer(member),
        }
    }

    /// Returns `None` for a change of several members, which etcd's API cannot express.
    fn from_raft(call: raft::Call<Store>) -> Option<Call> {
        Some(match call {
            raft::Call::Local(Request::MemberList) => Call::LocalMemberList,
            raft::Call::Execute(request) | raft::Call::Local(request) => Call::Store(request),
            raft::Call::Transfer(member) => Call::MoveLeader(member),
            raft::Call::Change(Change(steps)) => match steps[..] {
                [ChangeStep::AddVoter(member)] => Call::AddMember { member, is_learner: false },
                [ChangeStep::AddLearner(member)] => Call::AddMember { member, is_learner: true },
                [ChangeStep::Remove(member)] => Call::RemoveMember(member),
                _ => return None,
            },
        })
    }
}

impl fmt::Display for Input {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let number = |member: &sim::NodeId| u32::from(member.0) + 1;
        let require_leader = match self {
            Input::Call { id, member, require_leader, call } => {
                write!(f, "rpc {id} n{} ", number(member))?;
                match call {
                    Call::Store(request) => request.fmt(f)?,
                    call => write_call(&call.clone().into_raft(), f)?,
                }
                *require_leader
            }
            Input::Open { id, member, require_leader, kind } => {
                write!(f, "stream {id} n{} {kind}", number(member))?;
                *require_leader
            }
            Input::Send { id, request } => return write!(f, "send {id} {request}"),
            Input::Cancel { id } => return write!(f, "cancel {id}"),
            Input::Close { member } => return write!(f, "close n{}", number(member)),
        };
        if require_leader { write!(f, " {REQUIRE_LEADER}") } else { Ok(()) }
    }
}

impl fmt::Display for StreamKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            StreamKind::Watch => "watch",
            StreamKind::KeepAlive => "keep-alive",
        })
    }
}

impl fmt::Display for StreamRequest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            StreamRequest::Watch(WatchRequest { watch, keys, from, options }) => {
                write!(f, "watch {watch} {keys}")?;
                if *from > 0 {
                    write!(f, " --rev={from}")?;
                }
                options.fmt(f)
            }
            StreamRequest::Unwatch { watch } => write!(f, "unwatch {watch}"),
            StreamRequest::Progress => f.write_str("progress"),
            StreamRequest::KeepAlive { lease } => write!(f, "keep-alive {lease}"),
        }
    }
}

/// Writes each flag after a space.
impl fmt::Display for WatchOptions {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let flags = [
            (self.prev_kv, " --prev-kv"),
            (self.progress_notify, " --progress-notify"),
            (self.no_put, " --no-put"),
            (self.no_delete, " --no-delete"),
        ];
        flags.into_iter().filter(|(is_set, _)| *is_set).try_for_each(|(_, flag)| f.write_str(flag))
    }
}
