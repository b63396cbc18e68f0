//! Relays that carry the traffic between the members of one cluster, and can cut off one member. They need no
//! privileges. The member that opened a TCP connection is looked up in /proc, so they work only on Linux.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{Read, Write};
use std::net::{Shutdown, SocketAddr, TcpListener, TcpStream, UdpSocket};
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, OnceLock};
use std::time::Duration;
use std::{fs, thread};

use crate::Result;
use crate::net::{RELAY_IP, SERVER_IP};

const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// Nodes are numbered from 0: first the three members, then Consul's client agents.
const MEMBERS: usize = 3;

#[derive(Default)]
struct State {
    cut: OnceLock<Cut>,
    is_closed: AtomicBool,
}

struct Cut {
    member: usize,
    pids: Vec<u32>,
    /// The nodes' sockets as last read. Reading them is expensive, so they are read again only for an unknown connection.
    sockets: Mutex<Sockets>,
}

/// The node that owns each TCP socket, by local and remote address.
type Sockets = BTreeMap<(String, String), usize>;

impl State {
    fn is_closed(&self) -> bool {
        self.is_closed.load(Ordering::Relaxed)
    }
}

impl Cut {
    /// The node that opened a connection, or `None` if it has closed it again.
    fn opener(&self, connection: &(String, String)) -> Option<usize> {
        let mut sockets = self.sockets.lock().expect("no panic under the lock");
        // /proc/net/tcp is not a snapshot: a read can miss a socket while others are opened and closed.
        for _ in 0..3 {
            if !sockets.contains_key(connection) {
                sockets.extend(read_sockets(&self.pids));
            }
        }
        sockets.get(connection).copied()
    }

    fn separates(&self, from: usize, to: usize) -> bool {
        from < MEMBERS && to < MEMBERS && (from == self.member) != (to == self.member)
    }
}

#[derive(Default)]
pub struct Relays {
    state: Arc<State>,
    tcp_ports: Vec<u16>,
}

impl Relays {
    /// Forwards the TCP connections to a port of `node`.
    pub fn forward_tcp(&mut self, node: usize, port: u16) -> Result {
        self.listen(node, port, |_| {})
    }

    /// Forwards a ZooKeeper election port. A server sends its own address when it connects, and a peer with a higher id
    /// connects back to that address (`QuorumCnxManager.handleConnection`), so it is replaced with the relay's.
    pub fn forward_election(&mut self, node: usize, port: u16) -> Result {
        self.listen(node, port, |data| {
            let (server, relay) = (format!("{SERVER_IP}:"), format!("{RELAY_IP}:"));
            if let Some(at) = data.windows(server.len()).position(|window| window == server.as_bytes()) {
                data[at..at + server.len()].copy_from_slice(relay.as_bytes());
            }
        })
    }

    fn listen(&mut self, node: usize, port: u16, rewrite: fn(&mut [u8])) -> Result {
        let listener = TcpListener::bind((RELAY_IP, port))?;
        self.tcp_ports.push(port);
        let state = self.state.clone();
        thread::spawn(move || {
            for inbound in listener.incoming().map_while(Result::ok).take_while(|_| !state.is_closed()) {
                let state = state.clone();
                thread::spawn(move || relay_connection(&inbound, node, port, rewrite, &state));
            }
        });
        Ok(())
    }

    /// Forwards datagrams between the nodes, where node `i` sends and receives on `ports[i]`.
    pub fn forward_udp(&self, ports: &[u16]) -> Result {
        let sockets = ports.iter().map(|port| UdpSocket::bind((RELAY_IP, *port)));
        let sockets = Arc::new(sockets.collect::<Result<Vec<_>, _>>()?);
        for to in 0..ports.len() {
            sockets[to].set_read_timeout(Some(POLL_INTERVAL))?;
            let (state, sockets, ports) = (self.state.clone(), sockets.clone(), ports.to_vec());
            thread::spawn(move || {
                let mut buffer = vec![0; 65_536];
                while !state.is_closed() {
                    if let Ok((length, source)) = sockets[to].recv_from(&mut buffer)
                        && let Some(from) = ports.iter().position(|port| *port == source.port())
                        && !state.cut.get().is_some_and(|cut| cut.separates(from, to))
                    {
                        // It leaves from the sender's relay, so that the reply is relayed too.
                        let _ = sockets[from].send_to(&buffer[..length], (SERVER_IP, ports[to]));
                    }
                }
            });
        }
        Ok(())
    }

    /// Silently stops all data between `member` and the other members, in both directions and for good.
    pub fn cut(&self, member: usize, pids: Vec<u32>) -> Result {
        let sockets = Mutex::new(read_sockets(&pids));
        self.state.cut.set(Cut { member, pids, sockets }).map_err(|_| "a member is cut off already".into())
    }

    /// Fails if the member that is cut off has a TCP connection to another member that bypasses the relays.
    pub fn check_no_bypass(&self) -> Result {
        let cut = self.state.cut.get().ok_or("no member is cut off")?;
        let sockets = read_sockets(&cut.pids);
        let bypass = sockets.iter().find(|((local, remote), from)| {
            sockets.get(&(remote.clone(), local.clone())).is_some_and(|to| cut.separates(**from, *to))
        });
        match bypass {
            Some((connection, _)) => Err(format!("the connection {connection:?} bypasses the relays").into()),
            None => Ok(()),
        }
    }
}

impl Drop for Relays {
    fn drop(&mut self) {
        self.state.is_closed.store(true, Ordering::Relaxed);
        for port in &self.tcp_ports {
            // Wakes the thread that is blocked in `accept`.
            let _ = TcpStream::connect((RELAY_IP, *port));
        }
    }
}

fn relay_connection(inbound: &TcpStream, to: usize, port: u16, rewrite: fn(&mut [u8]), state: &State) -> Result {
    let (source, target) = (inbound.peer_addr()?, inbound.local_addr()?);
    let connection = (proc_address(source)?, proc_address(target)?);
    let is_cut = OnceLock::new();
    let wait_while_cut = || {
        let Some(cut) = state.cut.get() else { return };
        let is_cut = *is_cut.get_or_init(|| cut.opener(&connection).is_none_or(|from| cut.separates(from, to)));
        while is_cut && !state.is_closed() {
            thread::sleep(POLL_INTERVAL);
        }
    };
    wait_while_cut();
    if state.is_closed() {
        return Ok(());
    }
    let outbound = &TcpStream::connect((SERVER_IP, port))?;
    let copy = |mut reader: &TcpStream, mut writer: &TcpStream| {
        let _ = writer.set_nodelay(true);
        let mut buffer = [0; 16_384];
        loop {
            let length = reader.read(&mut buffer).unwrap_or(0);
            rewrite(&mut buffer[..length]);
            // The end of the stream is held back too: the other side is not told.
            wait_while_cut();
            if length == 0 || writer.write_all(&buffer[..length]).is_err() {
                let _ = writer.shutdown(Shutdown::Both);
                return;
            }
        }
    };
    thread::scope(|scope| {
        scope.spawn(|| copy(inbound, outbound));
        copy(outbound, inbound);
    });
    Ok(())
}

/// An address as /proc/net/tcp spells it.
fn proc_address(address: SocketAddr) -> Result<String> {
    let SocketAddr::V4(address) = address else { return Err("not an IPv4 address".into()) };
    Ok(format!("{:08X}:{:04X}", u32::from_ne_bytes(address.ip().octets()), address.port()))
}

fn read_sockets(pids: &[u32]) -> Sockets {
    let open_files = |pid: &u32| -> BTreeSet<_> {
        let descriptors = fs::read_dir(format!("/proc/{pid}/fd")).into_iter().flatten().flatten();
        descriptors.filter_map(|entry| fs::read_link(entry.path()).ok()).collect()
    };
    let open_files: Vec<_> = pids.iter().map(open_files).collect();
    let parse = |line: &str| {
        let [_, local, remote, _, _, _, _, _, _, inode, ..] = line.split_whitespace().collect::<Vec<_>>()[..] else {
            return None;
        };
        let socket = format!("socket:[{inode}]");
        let member = open_files.iter().position(|files| files.contains(Path::new(&socket)))?;
        Some(((local.to_owned(), remote.to_owned()), member))
    };
    // Polling leaves thousands of sockets in TIME_WAIT (state 06), which have no owner and are slow to parse.
    let table = fs::read_to_string("/proc/net/tcp").unwrap_or_default();
    table.lines().filter(|line| !line.contains(" 06 ")).filter_map(parse).collect()
}
