//! The script lines of an external client.

use std::fmt;

use sim::{NodeId, Span};
use text::{Text, text};
use zab::{Call, Zxid, parse_server};

use crate::tree::{DataTree, Request, parse_zxid};

/// An action of a real client on its connection. The displayed form is lossless.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Command {
    /// A new connection, which replaces the current one.
    Connect(Handshake),
    /// A request, with the client's own xid.
    Request {
        xid: i32,
        call: Call<DataTree>,
    },
    Ping,
    /// The socket was closed. The session stays until it expires.
    Disconnect,
}

/// A `ConnectRequest`, and the connection on which it arrived.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Handshake {
    pub server: NodeId,
    /// Identifies the connection in outputs.
    pub connection: u64,
    /// The requested session timeout.
    pub timeout: Span,
    /// The session to resume.
    pub session: Option<u64>,
    pub last_zxid_seen: Zxid,
    /// `canBeReadOnly`.
    pub allows_read_only: bool,
}

impl Command {
    /// Parses a line, or returns `None` if it does not start with one of these commands.
    pub fn parse(text: &str) -> Option<Result<Command, Text>> {
        let (verb, rest) = split_word(text.trim());
        Some(match (verb, rest) {
            ("connect", _) => parse_handshake(rest).map(Command::Connect),
            ("request", _) => parse_request(rest),
            ("ping", "") => Ok(Command::Ping),
            ("disconnect", "") => Ok(Command::Disconnect),
            _ => return None,
        })
    }
}

fn split_word(text: &str) -> (&str, &str) {
    text.split_once(char::is_whitespace).map_or((text, ""), |(word, rest)| (word, rest.trim_start()))
}

fn expected(example: &str) -> Text {
    text!("expected a line such as `{example}`", example = Text::verbatim(example))
}

fn parse_request(text: &str) -> Result<Command, Text> {
    let (xid, request) = split_word(text);
    let xid = xid.parse().map_err(|_| expected("request 1 get /x"))?;
    let call = if request == "sync" { Call::Sync } else { Call::Op(Request::parse_exact(request)?.into()) };
    Ok(Command::Request { xid, call })
}

fn parse_handshake(text: &str) -> Result<Handshake, Text> {
    let usage = || expected("connect n2 id 7 timeout 10s session 3 zxid 1:4 read-only");
    let mut words = text.split_whitespace();
    let mut handshake = Handshake {
        server: parse_server(words.next().ok_or_else(usage)?)?,
        connection: 0,
        timeout: Span::ZERO,
        session: None,
        last_zxid_seen: Zxid::ZERO,
        allows_read_only: false,
    };
    while let Some(word) = words.next() {
        let mut value = || words.next().ok_or_else(usage);
        match word {
            "id" => handshake.connection = value()?.parse().map_err(|_| usage())?,
            "timeout" => handshake.timeout = Span::parse(value()?).ok_or_else(usage)?,
            "session" => handshake.session = Some(value()?.parse().map_err(|_| usage())?),
            "zxid" => handshake.last_zxid_seen = parse_zxid(value()?)?,
            "read-only" => handshake.allows_read_only = true,
            _ => return Err(usage()),
        }
    }
    Ok(handshake)
}

impl fmt::Display for Command {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Command::Connect(Handshake { server, connection, timeout, session, last_zxid_seen, allows_read_only }) => {
                write!(f, "connect n{} id {connection} timeout {timeout}", server.0 + 1)?;
                if let Some(session) = session {
                    write!(f, " session {session}")?;
                }
                if *last_zxid_seen != Zxid::ZERO {
                    write!(f, " zxid {last_zxid_seen}")?;
                }
                f.write_str(if *allows_read_only { " read-only" } else { "" })
            }
            Command::Request { xid, call: Call::Op(txn) } => write!(f, "request {xid} {}", txn.request.exact()),
            Command::Request { xid, call } => write!(f, "request {xid} {call}"),
            Command::Ping => f.write_str("ping"),
            Command::Disconnect => f.write_str("disconnect"),
        }
    }
}
