//! `/metrics`: a member's leader, proposal and storage series, under etcd's names and in Prometheus's text format.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Mutex, PoisonError};

use etcd::server::Server;
use etcd::store::{Request, Store};
use etcd::{Etcd, Node, errors};
use machines::Machine;
use sim::World;
use tonic::Status;

use crate::link::Link;

const GAUGE: &str = "gauge";
const COUNTER: &str = "counter";

/// The errors of a proposal that was not seen to be applied (`processInternalRaftRequestOnce`).
const PROPOSAL_FAILURES: [&str; 6] = [
    errors::TIMEOUT,
    errors::TIMEOUT_LEADER_FAIL,
    errors::TIMEOUT_CONNECTION_LOST,
    errors::DEADLINE_EXCEEDED,
    errors::CANCELED,
    errors::PROPOSAL_DROPPED,
];

/// A metric's name, type, help text and value.
type Series = (&'static str, &'static str, &'static str, u64);

/// The counts that the simulated member does not keep: of the writes at its ports, and of its leaders.
#[derive(Default)]
pub struct Counters {
    pending: AtomicU64,
    failed: AtomicU64,
    terms_with_leader: Mutex<BTreeSet<u32>>,
}

/// An unanswered write. If it is dropped unfinished, it was canceled and counts as failed.
pub struct Proposal<'a> {
    counts: &'a Counters,
    has_failed: bool,
}

impl Counters {
    /// Adds the terms since the last scrape, and returns the total. Each leader appends an entry, so this misses only
    /// terms that were compacted or overwritten in between.
    fn count_leaders(&self, Server { raft, .. }: &Server) -> u64 {
        let mut terms = self.terms_with_leader.lock().unwrap_or_else(PoisonError::into_inner);
        let newest = terms.last().copied().unwrap_or(0);
        let logged = (0..=raft.log.last_index()).rev().map_while(|index| raft.log.term_at(index));
        terms.extend(logged.take_while(|term| *term > newest).chain(raft.lead.map(|_| raft.term)));
        terms.len() as u64
    }

    /// Returns `None` for a request that needs no log entry.
    pub fn start_proposal(&self, request: &Request) -> Option<Proposal<'_>> {
        if Store::is_read(request) {
            return None;
        }
        self.pending.fetch_add(1, Ordering::Relaxed);
        Some(Proposal { counts: self, has_failed: true })
    }
}

impl Proposal<'_> {
    pub fn finish(mut self, error: Option<&Status>) {
        self.has_failed = error.is_some_and(|error| PROPOSAL_FAILURES.contains(&error.message()));
    }
}

impl Drop for Proposal<'_> {
    fn drop(&mut self) {
        self.counts.pending.fetch_sub(1, Ordering::Relaxed);
        self.counts.failed.fetch_add(self.has_failed.into(), Ordering::Relaxed);
    }
}

/// The response to a scrape, which leaves no trace in the recording.
pub async fn render(link: &Link) -> String {
    let (member, counters) = (link.member, link.counters.clone());
    let read = move |world: &World<Etcd>| match world.node(member) {
        Some(Node::Server(server)) => member_series(server, counters.count_leaders(server)),
        _ => Vec::new(),
    };
    let mut series = link.cluster.read(read).await.unwrap_or_default();
    let Counters { pending, failed, .. } = &*link.counters;
    let quota = link.cluster.settings().number("quota");
    series.extend([
        ("etcd_server_proposals_pending", GAUGE, "Writes that await a response.", pending.load(Ordering::Relaxed)),
        (
            "etcd_server_proposals_failed_total",
            COUNTER,
            "Timed out, dropped or canceled writes.",
            failed.load(Ordering::Relaxed),
        ),
        ("etcd_server_quota_backend_bytes", GAUGE, "The limit on the DB size.", quota),
    ]);
    let memory = resident_memory_bytes();
    series.extend(memory.map(|bytes| ("process_resident_memory_bytes", GAUGE, "Memory of the whole cluster.", bytes)));
    let lines =
        |(name, kind, help, value): Series| format!("# HELP {name} {help}\n# TYPE {name} {kind}\n{name} {value}\n");
    series.into_iter().map(lines).collect()
}

fn member_series(server: &Server, leaders: u64) -> Vec<Series> {
    let (raft, store) = (&server.raft, &server.raft.machine);
    let is_learner = raft.members.learners.contains(&raft.me);
    vec![
        ("etcd_server_has_leader", GAUGE, "1 if this member knows a leader.", raft.lead.is_some().into()),
        ("etcd_server_is_leader", GAUGE, "1 if this member is the leader.", raft.is_leader().into()),
        ("etcd_server_is_learner", GAUGE, "1 if this member is a learner.", is_learner.into()),
        ("etcd_server_leader_changes_seen_total", COUNTER, "The terms whose leader this member knows of.", leaders),
        ("etcd_server_proposals_committed_total", GAUGE, "The commit index.", raft.committed),
        ("etcd_server_proposals_applied_total", GAUGE, "The applied index.", raft.applied),
        ("etcd_mvcc_db_total_size_in_bytes", GAUGE, "The DB size.", server.backend.size),
        ("etcd_mvcc_db_total_size_in_use_in_bytes", GAUGE, "The DB size after a defragmentation.", store.bytes),
        ("etcd_debugging_mvcc_keys_total", GAUGE, "The number of keys.", store.key_count()),
        ("etcd_debugging_mvcc_current_revision", GAUGE, "The store's revision.", store.revision),
    ]
}

/// Known only on Linux. `etcdctl check datascale` needs it.
fn resident_memory_bytes() -> Option<u64> {
    let status = std::fs::read_to_string("/proc/self/status").ok()?;
    let size = status.lines().find_map(|line| line.strip_prefix("VmRSS:"))?;
    size.split_whitespace().next()?.parse::<u64>().ok().map(|kibibytes| kibibytes * 1024)
}
