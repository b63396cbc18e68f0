//! Free ports, and requests to the servers on them.

use std::io::{Read, Write};
use std::net::{Ipv4Addr, TcpListener, TcpStream, UdpSocket};
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use crate::Result;

/// Where every server listens.
pub const SERVER_IP: Ipv4Addr = Ipv4Addr::LOCALHOST;
/// Where a relay listens, on its server's port number. Consul can advertise another address but not another port.
pub const RELAY_IP: Ipv4Addr = Ipv4Addr::new(127, 0, 0, 2);

/// Ports that are free for TCP and UDP on both addresses. They are below the ephemeral range, so that no outgoing
/// connection takes one before its server has started.
pub fn free_ports<const N: usize>() -> Result<[u16; N]> {
    const FIRST: u32 = 12_000;
    const COUNT: u32 = 20_000;
    static TRIED: AtomicU32 = AtomicU32::new(0);
    // Two instances of this program start far apart.
    let offset = std::process::id() % 20 * 1_000;
    let is_free = |port: &u16| {
        let can_bind = |ip| TcpListener::bind((ip, *port)).is_ok() && UdpSocket::bind((ip, *port)).is_ok();
        can_bind(SERVER_IP) && can_bind(RELAY_IP)
    };
    let candidates = (0..COUNT).map(|_| (FIRST + (offset + TRIED.fetch_add(1, Ordering::Relaxed)) % COUNT) as u16);
    let ports: Vec<u16> = candidates.filter(is_free).take(N).collect();
    ports.try_into().map_err(|_| format!("no free ports on {SERVER_IP} and {RELAY_IP}").into())
}

/// Sends `request` and reads until the server closes the connection.
pub fn exchange(port: u16, request: &str, timeout: Duration) -> Result<String> {
    let mut stream = TcpStream::connect_timeout(&(SERVER_IP, port).into(), timeout)?;
    stream.set_read_timeout(Some(timeout))?;
    stream.write_all(request.as_bytes())?;
    let mut response = String::new();
    stream.read_to_string(&mut response)?;
    Ok(response)
}

/// Returns the status code and the body. HTTP/1.0 rules out a chunked response.
pub fn http(port: u16, method: &str, path: &str, body: &str, timeout: Duration) -> Result<(u16, String)> {
    let (host, length) = (format!("{SERVER_IP}:{port}"), body.len());
    let request = format!("{method} {path} HTTP/1.0\r\nHost: {host}\r\nContent-Length: {length}\r\n\r\n{body}");
    let response = exchange(port, &request, timeout)?;
    let (head, body) = response.split_once("\r\n\r\n").ok_or("incomplete HTTP response")?;
    Ok((head.split(' ').nth(1).ok_or("no HTTP status")?.parse()?, body.to_owned()))
}

/// The text between the first `start` and the next `end`.
pub fn between<'a>(text: &'a str, start: &str, end: &str) -> Option<&'a str> {
    Some(text.split_once(start)?.1.split_once(end)?.0)
}
