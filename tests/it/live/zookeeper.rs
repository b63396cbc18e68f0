//! The applications of a ZooKeeper ensemble, through raw connections.

use std::io::{Read as _, Write as _};
use std::net::TcpStream;

use super::is_silent;
use super::served::{Served, connect};

/// Asks for a new session with a timeout of 30 s.
fn request_session(address: &str) -> TcpStream {
    let request = [&[0; 12][..], &30_000_i32.to_be_bytes(), &[0; 8], &16_i32.to_be_bytes(), &[0; 16]].concat();
    let mut stream = connect(address);
    write_frame(&mut stream, &request);
    stream
}

fn open_session(address: &str) -> TcpStream {
    let mut stream = request_session(address);
    assert_ne!(read_frame(&mut stream).expect("a ConnectResponse")[8..16], [0; 8], "a session id");
    stream
}

fn write_frame(stream: &mut TcpStream, frame: &[u8]) {
    stream.write_all(&[&(frame.len() as u32).to_be_bytes(), frame].concat()).expect("it reads");
}

/// Returns `None` if the connection is closed.
fn read_frame(stream: &mut TcpStream) -> Option<Vec<u8>> {
    let mut length = [0; 4];
    stream.read_exact(&mut length).ok()?;
    let mut frame = vec![0; u32::from_be_bytes(length) as usize];
    stream.read_exact(&mut frame).ok().map(|()| frame)
}

/// Sends `exists /`.
fn send_read(stream: &mut TcpStream) {
    write_frame(stream, b"\0\0\0\x01\0\0\0\x03\0\0\0\x01/\0");
}

/// Waits until n1 serves clients.
fn start(arguments: &[&str]) -> Served {
    let served = Served::with_default_timeouts("zookeeper", arguments);
    while read_frame(&mut request_session(served.endpoint(0))).is_none() {
        served.run("run 20ms");
    }
    served
}

#[test]
fn an_isolated_application_stays_cut_off_with_all_its_sessions() {
    let served = start(&["--clients", "2"]);
    let (own, other) = (served.endpoint(0), served.ready["clients"]["c2"][0].as_str().expect("an endpoint"));
    assert_eq!(served.ready["clients"]["c1"], served.ready["endpoints"]);
    let mut sessions = vec![open_session(own), open_session(own), open_session(own)];
    served.run("isolate c1");
    sessions.iter_mut().for_each(send_read);
    sessions.push(request_session(own));
    let mut unaffected = open_session(other);
    send_read(&mut unaffected);
    assert!(read_frame(&mut unaffected).is_some());
    served.run("run 50ms");
    assert!(sessions.iter().all(is_silent));
    served.run("heal");
    assert!(sessions.iter_mut().all(|session| read_frame(session).is_some()));
}

#[test]
fn a_large_number_of_clients_is_the_number_of_connections() {
    let served = start(&["--clients", "40"]);
    assert_eq!(served.ready["clients"].as_object().map(serde_json::Map::len), Some(1));
    let _sessions: Vec<TcpStream> = (0..35).map(|_| open_session(served.endpoint(0))).collect();
}

#[test]
fn a_member_crashes_before_its_answer() {
    let served = start(&[]);
    let mut session = open_session(served.endpoint(0));
    let (status, answer) = served.post("crash n1 before CLIENT_REQUEST");
    assert!(status == 400 && answer["error"]["hint"].to_string().contains("REPLY"), "{answer}");
    served.run("crash n1 before answer");
    send_read(&mut session);
    assert_eq!(read_frame(&mut session), None);
    assert_eq!(served.state()["nodes"][0]["health"], "crashed");
}
