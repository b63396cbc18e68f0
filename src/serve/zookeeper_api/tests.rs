//! The codec and the pool. `tests/it` has the tests with a real client.

use std::sync::{Arc, Mutex};

use bytes::BytesMut;
use proptest::collection::vec;
use proptest::prelude::{Just, Strategy, any, prop_oneof};
use proptest::sample::select;
use proptest::test_runner::{Config, RngAlgorithm, TestRng, TestRunner};
use sim::{NodeId, Span};
use tokio_util::codec::Decoder;
use zab::Zxid;
use zookeeper::Input;
use zookeeper::relay::{Command, Delivery, Handshake};
use zookeeper::tree::{ErrorCode, Response};

use crate::handshake::ConnectRequest;
use crate::jute::{self, Malformed, Writer, write_frame};
use crate::op_code as op;
use crate::pool::{Lease, Pool, PoolFull, Preferences, Route};
use crate::reply::{Encoder, Layout};
use crate::request::{Packet, decode};

/// The bytes of some fields, without a frame's length.
fn fields(write: impl for<'a, 'b> FnOnce(&'a mut Writer<'b>) -> &'a mut Writer<'b>) -> Vec<u8> {
    let mut output = BytesMut::new();
    write_frame(&mut output, |writer| {
        write(writer);
    });
    output[jute::LENGTH_BYTES..].to_vec()
}

fn buffer(bytes: &[u8]) -> Vec<u8> {
    fields(|writer| writer.buffer(Some(bytes)))
}

/// Joins pieces that are special in paths or in script lines.
fn awkward_bytes(prefix: &'static str) -> impl Strategy<Value = Vec<u8>> {
    let pieces = ["a", "/b", " ", ",", "-s", "--null", "\"", "$'", "'", "\\", "␣", "é", "\u{a0}", ":", "\n", "#", "/"];
    let piece = prop_oneof![20 => select(pieces.to_vec()).prop_map(Vec::from), 1 => vec(any::<u8>(), 1)];
    vec(piece, 0..4).prop_map(move |pieces| buffer(&[prefix.as_bytes(), &pieces.concat()].concat()))
}

/// An operation's type and record.
fn operation(op_codes: &[i32]) -> impl Strategy<Value = (i32, Vec<u8>)> + use<> {
    let data = prop_oneof![4 => awkward_bytes(""), 1 => Just(fields(|writer| writer.buffer(None)))];
    let arguments = (select(op_codes.to_vec()), awkward_bytes("/"), data, awkward_bytes(""), -1_i32..7, -1_i32..40);
    arguments.prop_map(|(op_code, path, data, id, number, other)| {
        let int = number.to_be_bytes().to_vec();
        let (long, one) = (i64::from(other).to_be_bytes().to_vec(), 1_i32.to_be_bytes().to_vec());
        let acl = [fields(|writer| writer.int(1).int(other).string("digest")), id].concat();
        let record = match op_code {
            op::CREATE | op::CREATE2 | op::CREATE_CONTAINER => [path, data, acl, int].concat(),
            op::CREATE_TTL => [path, data, acl, int, long].concat(),
            op::SET_DATA => [path, data, int].concat(),
            op::SET_ACL => [path, acl, int].concat(),
            op::EXISTS | op::GET_DATA | op::GET_CHILDREN | op::GET_CHILDREN2 => [path, vec![number as u8 & 1]].concat(),
            op::SET_WATCHES | op::SET_WATCHES2 => [long, [one, path].concat().repeat(5)].concat(),
            _ => [path, int].concat(),
        };
        (op_code, record)
    })
}

/// Well-formed frames of every type.
fn frame() -> impl Strategy<Value = Vec<u8>> {
    let multi = |op_code: i32, parts: &[i32]| {
        vec(operation(parts), 0..4).prop_map(move |parts| {
            let part = |(op_code, record)| [fields(|writer| writer.int(op_code).bool(false).int(-1)), record].concat();
            let end = fields(|writer| writer.int(-1).bool(true).int(-1));
            (op_code, parts.into_iter().flat_map(part).chain(end).collect::<Vec<u8>>())
        })
    };
    let is_single = |op_code: &i32| ![op::MULTI, op::MULTI_READ, op::AUTH].contains(op_code);
    let singles: Vec<i32> = (1..=22).chain(100..=107).chain([op::CLOSE_SESSION]).filter(is_single).collect();
    let request = prop_oneof![
        6 => operation(&singles),
        2 => multi(op::MULTI, &[op::CREATE, op::CREATE_TTL, op::SET_DATA, op::DELETE, op::CHECK]),
        1 => multi(op::MULTI_READ, &[op::GET_DATA, op::GET_CHILDREN]),
    ];
    (any::<i32>(), request)
        .prop_map(|(xid, (op_code, record))| [fields(|writer| writer.int(xid).int(op_code)), record].concat())
}

fn for_all<S: Strategy>(strategy: S, test: impl Fn(S::Value)) {
    let config = Config { cases: 3_000, failure_persistence: None, ..Config::default() };
    let mut runner = TestRunner::new_with_rng(config, TestRng::deterministic_rng(RngAlgorithm::ChaCha));
    let result = runner.run(&strategy, |value| {
        test(value);
        Ok(())
    });
    result.unwrap_or_else(|error| panic!("{error}"));
}

fn assert_round_trip(command: Command) {
    let line = command.to_string();
    assert!(!line.contains(['\n', '\r']) && !line.contains(" \"") && line.trim() == line, "{line}");
    assert_eq!(Input::parse(&line), Ok(Input::Relay(command)), "{line}");
}

#[test]
fn a_request_becomes_a_script_line_without_loss() {
    let relayed = std::cell::Cell::new(0);
    for_all(frame(), |frame| {
        if let (xid, Packet::Relayed(call, _)) = decode(&frame).expect("the frame is well-formed") {
            relayed.set(relayed.get() + 1);
            assert_round_trip(Command::Request { xid, call });
        }
    });
    assert!(relayed.get() > 800, "only {} requests were valid", relayed.get());
}

#[test]
fn a_damaged_frame_is_rejected_or_is_another_valid_request() {
    for_all((frame(), vec((any::<usize>(), any::<u8>()), 0..4), 0_usize..12), |(mut frame, edits, cut)| {
        for (position, byte) in edits {
            let position = position % frame.len();
            frame[position] = byte;
        }
        frame.truncate(frame.len().saturating_sub(cut.saturating_sub(5)));
        if let Ok((xid, Packet::Relayed(call, _))) = decode(&frame) {
            assert_round_trip(Command::Request { xid, call });
        }
        if let Ok(request) = ConnectRequest::decode(&frame, NodeId(0)) {
            assert_round_trip(Command::Connect(request.handshake));
        }
    });
}

#[test]
fn lengths_beyond_the_frame_or_the_limit_are_rejected() {
    for length in [i32::MAX, 5, -2] {
        assert_eq!(decode(&fields(|writer| writer.int(1).int(op::GET_DATA).int(length).int(0))), Err(Malformed));
        let watches = fields(|writer| writer.int(1).int(op::SET_WATCHES).long(0).int(length).int(0));
        assert_eq!(decode(&watches), Err(Malformed));
    }
    for (length, is_accepted) in [(0xf_ffff, true), (0x10_0000, false), (-1_i32, false)] {
        assert_eq!(jute::framing().decode(&mut BytesMut::from(&length.to_be_bytes()[..])).is_ok(), is_accepted);
    }
}

/// Operations before the failed one report no error, and those after it `RuntimeInconsistency`.
#[test]
fn a_failed_multi_has_a_result_for_each_operation() {
    let mut encoder = Encoder { output: BytesMut::new(), started_at_ms: 0 };
    let aborted = Response::Aborted { index: 1, error: ErrorCode::NoNode };
    encoder.reply(7, Zxid::new(1, 2), &aborted, &Layout::Multi(vec![(op::DELETE, None); 3]));
    let expected = fields(|writer| {
        writer.int(7).long(0x1_0000_0002).int(0);
        for error in [0, -101, -2] {
            writer.int(-1).bool(false).int(error).int(error);
        }
        writer.int(-1).bool(true).int(-1)
    });
    assert_eq!(encoder.output[jute::LENGTH_BYTES..], expected);
}

#[test]
fn a_session_keeps_its_relay_and_a_full_pool_refuses() {
    let lines = Arc::new(Mutex::new(Vec::new()));
    let sent = Arc::clone(&lines);
    let send = move |route: Route, command: &Command| {
        sent.lock().expect("not poisoned").push(format!("{} {command}", route.relay.0));
    };
    // Node 2 belongs to another application, so it stays unused.
    let pool = Arc::new(Pool::new(&[2, 3, 4].map(NodeId), &[2, 3].map(NodeId), Box::new(send)));
    let (timeout, preferences) = (Span::seconds(4), Preferences { live_sessions: vec![9], ..Preferences::default() });
    let connect = |session| -> Result<Lease, PoolFull> {
        let (server, last_zxid_seen) = (NodeId(0), Zxid::ZERO);
        let handshake = Handshake { server, connection: 0, timeout, session, last_zxid_seen, allows_read_only: false };
        pool.connect(NodeId(3), handshake, ([127, 0, 0, 1], 1).into(), &preferences)
    };
    let first = connect(None).expect("a free relay");
    pool.deliver(first.route.relay, first.connection, Delivery::Connected { session: Some(9), timeout });
    drop(first);
    let _other = connect(None).expect("a free relay");
    let mut resumed = connect(Some(9)).expect("the session's relay");
    assert_eq!(connect(None).err(), Some(PoolFull { is_repeated: false }));
    assert_eq!(connect(None).err(), Some(PoolFull { is_repeated: true }));
    let mut moved = connect(Some(9)).expect("the session's relay");
    pool.deliver(resumed.route.relay, resumed.connection, Delivery::Expired);
    assert!(resumed.deliveries.is_closed() && resumed.deliveries.try_recv().is_err());
    assert!(moved.deliveries.try_recv().is_err());
    resumed.send(&Command::Ping);
    drop(resumed);
    let expected = [
        "3 connect n1 id 1 timeout 4s",
        "3 disconnect",
        "4 connect n1 id 2 timeout 4s",
        "3 connect n1 id 3 timeout 4s session 9",
        "3 connect n1 id 4 timeout 4s session 9",
    ];
    assert_eq!(lines.lock().expect("not poisoned").clone(), expected);
}
