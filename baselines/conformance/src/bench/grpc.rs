//! The least of gRPC that a load generator needs: one unary call at a time on an HTTP/2 connection (RFC 9113). It
//! costs a write and a read per call, which leaves the processor to the servers.

use std::io::{BufReader, Read, Write};
use std::net::TcpStream;
use std::time::Duration;

use crate::Result;
use crate::net::SERVER_IP;

const DATA: u8 = 0;
const HEADERS: u8 = 1;
const RST_STREAM: u8 = 3;
const SETTINGS: u8 = 4;
const PING: u8 = 6;
const GOAWAY: u8 = 7;
const WINDOW_UPDATE: u8 = 8;

const END_STREAM: u8 = 1;
const ACK: u8 = 1;
const END_HEADERS: u8 = 4;

const INITIAL_WINDOW: usize = 65_535;
/// The index of the first entry of HPACK's dynamic table (RFC 7541).
const DYNAMIC_TABLE: u8 = 62;

pub struct Connection {
    socket: BufReader<TcpStream>,
    /// Frames that go out with the next write.
    pending: Vec<u8>,
    method: &'static str,
    next_stream: u32,
    send_window: usize,
    /// Bytes received since the last WINDOW_UPDATE.
    received: usize,
}

impl Connection {
    /// Opens a connection for calls of `method`, such as `/etcdserverpb.KV/Put`.
    pub fn open(port: u16, method: &'static str) -> Result<Connection> {
        let socket = TcpStream::connect((SERVER_IP, port))?;
        socket.set_nodelay(true)?;
        socket.set_read_timeout(Some(Duration::from_secs(30)))?;
        let (socket, pending) = (BufReader::new(socket), b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".to_vec());
        let mut connection =
            Connection { socket, pending, method, next_stream: 1, send_window: INITIAL_WINDOW, received: 0 };
        connection.queue(SETTINGS, 0, 0, &[]);
        Ok(connection)
    }

    /// Sends a message of less than 16 kB and waits for the response. A call that fails has no response message.
    pub fn call(&mut self, message: &[u8]) -> Result {
        let stream = self.next_stream;
        let body = [&[0][..], &(message.len() as u32).to_be_bytes(), message].concat();
        while self.send_window < body.len() {
            self.read_frame()?;
        }
        self.queue(HEADERS, END_HEADERS, stream, &self.header_block());
        self.queue(DATA, END_STREAM, stream, &body);
        self.next_stream += 2;
        self.send_window -= body.len();
        let mut has_response = false;
        loop {
            match self.read_frame()? {
                (DATA, _) => has_response = true,
                (HEADERS, flags) if flags & END_STREAM != 0 => {
                    return if has_response { Ok(()) } else { Err(format!("{} failed", self.method).into()) };
                }
                _ => {}
            }
        }
    }

    /// The first call adds its headers to the dynamic table, and later calls refer to them.
    fn header_block(&self) -> Vec<u8> {
        let headers =
            [(":path", self.method), (":authority", "etcd"), ("content-type", "application/grpc"), ("te", "trailers")];
        // `:method: POST` and `:scheme: http` are in the static table.
        let mut block = vec![0x83, 0x86];
        for (age, (name, value)) in (0..4).rev().zip(headers) {
            if self.next_stream == 1 {
                block.extend(
                    [&[0x40, name.len() as u8], name.as_bytes(), &[value.len() as u8], value.as_bytes()].concat(),
                );
            } else {
                block.push(0x80 | (DYNAMIC_TABLE + age));
            }
        }
        block
    }

    fn queue(&mut self, kind: u8, flags: u8, stream: u32, payload: &[u8]) {
        self.pending.extend(&(payload.len() as u32).to_be_bytes()[1..]);
        self.pending.extend([kind, flags]);
        self.pending.extend(stream.to_be_bytes());
        self.pending.extend(payload);
    }

    /// Reads a frame, does what the connection needs, and returns the frame's type and flags.
    fn read_frame(&mut self) -> Result<(u8, u8)> {
        if self.socket.buffer().is_empty() && !self.pending.is_empty() {
            self.socket.get_ref().write_all(&self.pending)?;
            self.pending.clear();
        }
        let mut header = [0; 9];
        self.socket.read_exact(&mut header)?;
        let [a, b, c, kind, flags, stream @ ..] = header;
        let mut payload = vec![0; u32::from_be_bytes([0, a, b, c]) as usize];
        self.socket.read_exact(&mut payload)?;
        match kind {
            DATA => {
                self.received += payload.len();
                if self.received > INITIAL_WINDOW / 2 {
                    let increment = std::mem::take(&mut self.received) as u32;
                    self.queue(WINDOW_UPDATE, 0, 0, &increment.to_be_bytes());
                }
            }
            SETTINGS if flags & ACK == 0 => self.queue(SETTINGS, ACK, 0, &[]),
            PING if flags & ACK == 0 => self.queue(PING, ACK, 0, &payload),
            WINDOW_UPDATE if stream == [0; 4] => {
                self.send_window += u32::from_be_bytes(payload[..].try_into()?) as usize
            }
            RST_STREAM | GOAWAY => return Err("the server reset the call or the connection".into()),
            _ => {}
        }
        Ok((kind, flags))
    }
}
