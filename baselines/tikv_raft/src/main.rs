//! Prints how many sequential proposals five servers of TiKV's `raft` crate commit and apply per second. The crate is called
//! without disk, network or clock. `cargo xtask bench raft` compares this with `netsplit bench proposals`.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use raft::prelude::{ConfState, Message};
use raft::storage::MemStorage;
use raft::{Config, RawNode};
use slog::{Discard, Logger, o};

/// The same as in `netsplit`.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

const SERVERS: u64 = 5;
const PROPOSALS: u64 = 10_000;
/// The run is repeated for at least this long.
const MIN_DURATION: Duration = Duration::from_millis(500);

fn main() {
    let (started, mut committed) = (Instant::now(), 0);
    while started.elapsed() < MIN_DURATION {
        assert_eq!(Cluster::elected().commit(PROPOSALS), PROPOSALS, "every server applies every proposal");
        committed += PROPOSALS;
    }
    println!("{:.0}", committed as f64 / started.elapsed().as_secs_f64());
}

struct Cluster {
    servers: Vec<RawNode<MemStorage>>,
    in_flight: VecDeque<Message>,
    applied: Vec<u64>,
}

impl Cluster {
    fn elected() -> Cluster {
        let members = ConfState::from(((1..=SERVERS).collect::<Vec<_>>(), vec![]));
        let server = |id| {
            let config = Config { id, ..Config::default() };
            let storage = MemStorage::new_with_conf_state(members.clone());
            RawNode::new(&config, storage, &Logger::root(Discard, o!())).expect("a valid configuration")
        };
        let mut cluster = Cluster {
            servers: (1..=SERVERS).map(server).collect(),
            in_flight: VecDeque::new(),
            applied: vec![0; SERVERS as usize],
        };
        cluster.servers[0].campaign().expect("a voter");
        cluster.settle();
        cluster
    }

    /// How many proposals every server has applied in the end.
    fn commit(mut self, proposals: u64) -> u64 {
        for number in 0..proposals {
            self.servers[0].propose(vec![], number.to_le_bytes().to_vec()).expect("it leads");
            self.settle();
        }
        self.applied.into_iter().min().unwrap_or_default()
    }

    fn settle(&mut self) {
        loop {
            for index in 0..self.servers.len() {
                while self.servers[index].has_ready() {
                    self.handle_ready(index);
                }
            }
            if self.in_flight.is_empty() {
                return;
            }
            for message in std::mem::take(&mut self.in_flight) {
                let to = message.to as usize - 1;
                self.servers[to].step(message).expect("a member's message");
            }
        }
    }

    /// In the order that the crate's documentation asks for.
    fn handle_ready(&mut self, index: usize) {
        let server = &mut self.servers[index];
        let store = server.raft.raft_log.store.clone();
        let mut ready = server.ready();
        self.in_flight.extend(ready.take_messages());
        let mut committed = ready.take_committed_entries();
        store.wl().append(ready.entries()).expect("entries that follow");
        if let Some(state) = ready.hs() {
            store.wl().set_hardstate(state.clone());
        }
        self.in_flight.extend(ready.take_persisted_messages());
        let mut rest = server.advance(ready);
        if let Some(commit) = rest.commit_index() {
            store.wl().mut_hard_state().set_commit(commit);
        }
        self.in_flight.extend(rest.take_messages());
        committed.extend(rest.take_committed_entries());
        server.advance_apply();
        self.applied[index] += committed.iter().filter(|entry| !entry.data.is_empty()).count() as u64;
    }
}
