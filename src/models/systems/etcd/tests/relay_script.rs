//! A relay's inputs survive their spelling in a script.

use machines::Bytes;
use sim::NodeId;
use sim::rng::Rng;

use crate::Input;
use crate::relay::{self, Call, StreamKind, StreamRequest, WatchOptions, WatchRequest};
use crate::store::{Keys, Put, Range, Request, Selection};

/// Random bytes, or pieces of the script syntax.
fn bytes(rng: &mut Rng) -> Bytes {
    let pieces = ["", " ", "x", "--require-leader", "--prefix", "--rev=3", "watch", "$'", "\"", "␣", "\n", "é", ","];
    if rng.chance(30) {
        return (0..rng.below(6)).map(|_| rng.below(256) as u8).collect::<Vec<u8>>().into();
    }
    (0..=rng.below(2)).map(|_| *rng.choose(&pieces)).collect::<String>().into()
}

fn keys(rng: &mut Rng) -> Keys {
    match rng.below(4) {
        0 => Keys::exact(bytes(rng)),
        1 => Keys::with_prefix(bytes(rng)),
        2 => Keys::from_wire(bytes(rng), "\0".into()),
        _ => Keys::from_wire(bytes(rng), bytes(rng)),
    }
}

fn number(rng: &mut Rng) -> u64 {
    rng.next_u64() >> rng.below(64)
}

fn call(rng: &mut Rng) -> Call {
    let member = NodeId(rng.below(1_000) as u16);
    Call::Store(match rng.below(11) {
        0 => return Call::LocalMemberList,
        1 => return Call::AddMember { member, is_learner: rng.chance(50) },
        2 => return Call::RemoveMember(member),
        3 => return Call::MoveLeader(member),
        4 => rng.choose(&[Request::Status, Request::LeaseList, Request::MemberList, Request::Defragment]).clone(),
        5 => rng.choose(&[Request::MemberPromote(member), Request::MemberUpdate(member)]).clone(),
        6 => Request::TimeToLive { lease: number(rng), with_keys: rng.chance(50) },
        7 => Request::range(Range { is_serializable: rng.chance(50), ..Range::new(keys(rng), Selection::All) }),
        8 => {
            let then = vec![Request::Put(Put::new(bytes(rng), bytes(rng), None))];
            Request::Txn { when: Vec::new(), then, otherwise: vec![Request::delete(keys(rng))] }
        }
        _ => Request::Put(Put::new(bytes(rng), bytes(rng), None)),
    })
}

fn stream_request(rng: &mut Rng) -> StreamRequest {
    match rng.below(6) {
        0 => StreamRequest::Progress,
        1 => StreamRequest::Unwatch { watch: number(rng) },
        2 => StreamRequest::KeepAlive { lease: number(rng) },
        _ => {
            let [prev_kv, progress_notify, no_put, no_delete] = [(); 4].map(|()| rng.chance(50));
            let options = WatchOptions { prev_kv, progress_notify, no_put, no_delete };
            StreamRequest::Watch(WatchRequest { watch: number(rng), keys: keys(rng), from: number(rng), options })
        }
    }
}

#[test]
fn every_input_parses_back_from_its_line() {
    let mut rng = Rng::new(52);
    for _ in 0..3_000 {
        let (id, member, require_leader) = (number(&mut rng), NodeId(rng.below(10) as u16), rng.chance(50));
        let kind = *rng.choose(&[StreamKind::Watch, StreamKind::KeepAlive]);
        let input = Input::Relay(match rng.below(8) {
            0 => relay::Input::Cancel { id },
            1 => relay::Input::Close { member },
            2 => relay::Input::Open { id, member, require_leader, kind },
            3 | 4 => relay::Input::Send { id, request: stream_request(&mut rng) },
            _ => relay::Input::Call { id, member, require_leader, call: call(&mut rng) },
        });
        let line = input.to_string();
        assert!(!line.contains('\n') && line.trim() == line, "{line:?}");
        assert_eq!(Input::parse(&line), Ok(input), "{line}");
    }
}

#[test]
fn malformed_commands_are_errors() {
    for line in [
        "rpc",
        "rpc --require-leader",
        "rpc 1 n1",
        "rpc one n1 get x",
        "rpc 1 c1 get x",
        "rpc 1 n1 lock printer",
        "rpc 1 n1 member add n4 remove n1",
        "stream 1 n1 snapshot",
        "send 1",
        "send 1 watch 0",
        "send 1 watch 0 --prev-kv",
        "send 1 watch 0 x --all",
        "cancel",
        "close 1",
    ] {
        assert!(Input::parse(line).is_err(), "{line}");
    }
}
