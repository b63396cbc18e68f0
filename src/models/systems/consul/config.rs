//! Options, seeded bugs and milestones.

use machines::fence::FenceBugs;
use machines::key_value::Word;
use raft::Raft;
use sim::{Milestone, NodeId, OptionRange, OptionSpec, Protocol, SeededBug, Settings, Span, concat_slices};
use swim::Swim;

use crate::rpc::Datacenter;
use crate::{Ctx, Output};

const OWN_OPTIONS: &[OptionSpec] = &[
    OptionSpec::number("servers", "3", 1, 7, "Number of servers"),
    OptionSpec::number("spares", "0", 0, 3, "Number of spare servers, which start powered off"),
    OptionSpec::number("clients", "3", 0, 30, "Number of client agents, not counting service instances and callers"),
    OptionSpec::number(
        "datacenters",
        "1",
        1,
        2,
        "Number of datacenters; dc2 has three servers, the last client agent and its own store",
    ),
    OptionSpec::number(
        "raft_multiplier",
        "5",
        1,
        10,
        "Scales Raft's timeouts (raft_multiplier): 5 by default, 1 for fast production hardware",
    ),
    OptionSpec::choice(
        "lifeguard",
        "on",
        "Lifeguard (since Consul 0.7): an unhealthy agent probes more slowly, and an unconfirmed suspicion lasts longer",
        &["on", "off"],
    ),
    OptionSpec::choice(
        "tcp_pings",
        "on",
        "Fall back to a TCP ping when a UDP ping is not acknowledged",
        &["on", "off"],
    ),
    OptionSpec::span(
        "sync_interval",
        "60s",
        "Anti-entropy interval: an agent syncs its services to the catalog after one to two times this duration",
    ),
    OptionSpec {
        name: "session_ttl",
        title: "Session TTL; the leader invalidates a session that is not renewed for twice this time",
        default: "15s",
        range: OptionRange::Span { from: Span::seconds(10), to: Span::seconds(86_400) },
    },
    OptionSpec {
        name: "lock_delay",
        title: "How long a key cannot be acquired after its session is invalidated (LockDelay)",
        default: "15s",
        range: OptionRange::Span { from: Span::ZERO, to: Span::seconds(60) },
    },
    OptionSpec::choice(
        "behavior",
        "release",
        "Whether a session's keys are released or deleted when it is invalidated (Behavior)",
        &["release", "delete"],
    ),
    OptionSpec {
        name: "session_checks",
        title: "Health checks bound to a session: the node's serfHealth only, or also its service's check",
        default: "host",
        range: OptionRange::Choice(&["host", "service"]),
    },
    OptionSpec::span(
        "server_stabilization_time",
        "10s",
        "How long a new server must be healthy before Autopilot promotes it to voter",
    ),
    OptionSpec::choice(
        "cleanup_dead_servers",
        "on",
        "Whether Autopilot removes failed servers from the Raft configuration, unless too many have failed",
        &["on", "off"],
    ),
    OptionSpec::span(
        "request_timeout",
        "60s",
        "Timeout of an agent's RPCs, except blocking queries (rpc_client_timeout)",
    ),
    OptionSpec::number("min_quorum", "0", 0, 10, "Autopilot removes no dead server if fewer servers would remain"),
    OptionSpec::choice(
        "pre_vote",
        "on",
        "Raft pre-vote (since 2024): a server raises its term only if it could win the election",
        &["on", "off"],
    ),
    OptionSpec::choice(
        "leave_on_terminate",
        "clients",
        "Which agents leave the cluster gracefully on `stop` (SIGTERM): client agents only, all, or none",
        &["clients", "on", "off"],
    ),
    OptionSpec::number(
        "monitor_retries",
        "0",
        0,
        16,
        "How many consecutive errors a lock holder tolerates (MonitorRetries): 0 in the library, 3 in `consul lock`",
    ),
    OptionSpec::span(
        "monitor_retry_time",
        "2s",
        "A lock holder's pause after an error (MonitorRetryTime): 2 s in the library, 1 s in `consul lock`",
    ),
    OptionSpec::choice(
        "lock_watchdog",
        "off",
        "Whether the application gives up a lock when a TTL passes without a renewal; Consul's library does not",
        &["off", "on"],
    ),
];

pub const OPTIONS: &[OptionSpec] = concat_slices![OWN_OPTIONS, services::config::OPTIONS];

const OWN_SEEDED_BUGS: &[SeededBug] = &[
    SeededBug {
        name: "no_lock_delay",
        title: "No lock-delay: a key can be acquired as soon as its session is invalidated",
        violates: "lock_delay_is_enforced",
        scenario: "no_lock_delay",
    },
    SeededBug {
        name: "session_without_checks",
        title: "Sessions are created without health checks or a TTL",
        violates: "no_lock_is_orphaned",
        scenario: "session_without_checks",
    },
    SeededBug {
        name: "lock_index_anew",
        title: "LockIndex is used as the fencing token, but resets because keys are deleted with their session",
        violates: "stale_writes_are_rejected",
        scenario: "lock_index_anew",
    },
    SeededBug {
        name: "renews_at_one_server",
        title: "Session renewals always go to the agent's first server, even after it has failed",
        violates: "healthy_clients_keep_sessions",
        scenario: "renews_at_one_server",
    },
    SeededBug {
        name: "renewal_not_forwarded",
        title: "A follower acknowledges session renewals without forwarding them to the leader",
        violates: "healthy_clients_keep_sessions",
        scenario: "renewal_not_forwarded",
    },
    SeededBug {
        name: "watch_skips_changes",
        title: "After an error, a watch resumes from the current index without delivering the current result",
        violates: "watches_miss_no_result",
        scenario: "watch_skips_changes",
    },
    SeededBug {
        name: "stale_read_after_restart",
        title: "A restarted server serves stale reads before it has heard from a leader",
        violates: "stale_reads_need_leader_contact",
        scenario: "stale_read_after_restart",
    },
    SeededBug {
        name: "forgets_token",
        title: "The resource does not persist its highest fencing token, and forgets it on restart",
        violates: "stale_writes_are_rejected",
        scenario: "resource_forgets_token",
    },
];

pub const SEEDED_BUGS: &[SeededBug] = concat_slices![OWN_SEEDED_BUGS, services::config::SEEDED_BUGS];

pub const CATALOG_CORRECTED: &str = "catalog corrected";
pub const SERF_CRITICAL: &str = "serfHealth critical";
pub const SERF_PASSING: &str = "serfHealth passing";
pub const SWITCHED_SERVER: &str = "switched server";

pub const NON_VOTER_ADDED: &str = "non-voter added";
pub const PROMOTED: &str = "promoted to voter";
pub const SERVER_REMOVED: &str = "server removed";

pub const LOCK_ACQUIRED: &str = "lock acquired";
pub const LOCK_RELEASED: &str = "lock released";
pub const LOCK_LOST: &str = "lock lost";
pub const SESSION_ENDED: &str = "session ended";
pub const SESSION_EXPIRED: &str = "session expired";
pub const WRITE_ACCEPTED: &str = "write accepted";
pub const WRITE_REJECTED: &str = "write rejected";

const OWN_MILESTONES: &[Milestone] = &[
    Milestone { name: LOCK_ACQUIRED, title: "An agent learned that it acquired a lock" },
    Milestone { name: LOCK_RELEASED, title: "An agent released its lock" },
    Milestone { name: LOCK_LOST, title: "An agent learned that it lost its lock" },
    Milestone {
        name: SESSION_ENDED,
        title: "An agent found that its session was invalidated or could not be renewed in time",
    },
    Milestone { name: SESSION_EXPIRED, title: "The leader invalidated a session whose TTL expired" },
    Milestone { name: WRITE_ACCEPTED, title: "The resource accepted a write" },
    Milestone {
        name: WRITE_REJECTED,
        title: "The resource rejected a write because it has seen a higher fencing token",
    },
    Milestone {
        name: CATALOG_CORRECTED,
        title: "Anti-entropy found that the catalog differs from the agent's local services",
    },
    Milestone {
        name: SERF_CRITICAL,
        title: "Gossip reported a member as failed, and the leader marked its serfHealth check critical",
    },
    Milestone {
        name: SERF_PASSING,
        title: "Gossip reported a member as alive again, and the leader marked its serfHealth check passing",
    },
    Milestone { name: NON_VOTER_ADDED, title: "The leader added a new server as a non-voter" },
    Milestone { name: PROMOTED, title: "Autopilot promoted a server to voter after the stabilization time" },
    Milestone { name: SERVER_REMOVED, title: "The leader removed a departed server from the Raft configuration" },
    Milestone { name: SWITCHED_SERVER, title: "An agent switched to another server" },
];

pub const MILESTONES: &[Milestone] =
    concat_slices![raft::config::MILESTONES, swim::config::MILESTONES, OWN_MILESTONES, services::config::MILESTONES];

/// The enabled seeded bugs. [`SEEDED_BUGS`] describes them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Bugs {
    pub no_lock_delay: bool,
    pub session_without_checks: bool,
    pub fences_with_lock_index: bool,
    pub renews_at_one_server: bool,
    pub renewal_not_forwarded: bool,
    pub watch_skips_changes: bool,
    pub stale_read_after_restart: bool,
    pub resource: FenceBugs,
}

const DC2_SERVERS: u16 = 3;
/// How long a failed member is kept before it is reaped (`reconnect_timeout`).
const RECONNECT_TIMEOUT: Span = Span::seconds(72 * 3_600);
/// Consul raises Serf's `LeavePropagateDelay` from 1 s.
const LEAVE_PROPAGATE_DELAY: Span = Span::seconds(3);

/// The parsed options of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Config {
    pub raft: raft::Config,
    pub lan: swim::Config,
    /// Present if there are two datacenters.
    pub wan: Option<swim::Config>,
    pub services: services::Config,
    pub clients: u16,
    pub server_stabilization_time: Span,
    pub cleanup_dead_servers: bool,
    pub min_quorum: u64,
    pub servers_leave_on_terminate: bool,
    pub clients_leave_on_terminate: bool,
    pub sync_interval: Span,
    pub request_timeout: Span,
    /// In seconds.
    pub session_ttl: u64,
    /// In seconds.
    pub lock_delay: u64,
    /// Whether sessions are also bound to the check of the node's service.
    pub checks_service: bool,
    /// Whether a session's keys are deleted when it is invalidated.
    pub deletes_keys: bool,
    pub monitor_retries: u64,
    pub monitor_retry_time: Span,
    pub has_lock_watchdog: bool,
    pub bugs: Bugs,
}

impl Config {
    /// The roster has the servers first, then the client agents, the nodes of services, and the resource.
    pub fn new(settings: &Settings) -> Config {
        let names = [("voters", "servers"), ("spares", "spares"), ("pre_vote", "pre_vote")];
        let mut raft = raft::Config::new(&settings.for_child(Raft::OPTIONS, &names));
        raft.use_hashicorp_rules(settings.number("raft_multiplier"));
        raft.has_two_clusters = settings.number("datacenters") == 2;
        if raft.has_two_clusters {
            raft.spares = DC2_SERVERS;
        }
        let clients = settings.number("clients") as u16;
        let services = services::Config::new(settings, raft.server_count() + clients);
        let names = [("lifeguard", "lifeguard"), ("tcp_pings", "tcp_pings")];
        let dc2_clients = u16::from(raft.has_two_clusters).min(clients);
        let lan = swim::Config {
            agents: services.first_node + services.role_counts().iter().map(|(_, _, count)| count).sum::<u16>(),
            seeds: raft.voters,
            joins_all_seeds: true,
            outsiders: [(raft.voters, raft.spares), (raft.server_count() + clients - dc2_clients, dc2_clients)],
            outsiders_form_cluster: raft.has_two_clusters,
            reconnect_timeout: RECONNECT_TIMEOUT,
            leave_propagate_delay: LEAVE_PROPAGATE_DELAY,
            ..swim::Config::new(&settings.for_child(Swim::OPTIONS, &names))
        };
        let wan = raft.has_two_clusters.then(|| swim::Config {
            agents: raft.server_count(),
            seeds: raft.server_count(),
            joins_all_seeds: true,
            lifeguard: lan.lifeguard,
            tcp_pings: lan.tcp_pings,
            reconnect_timeout: RECONNECT_TIMEOUT,
            tombstone_timeout: lan.tombstone_timeout,
            leave_propagate_delay: LEAVE_PROPAGATE_DELAY,
            is_wan_pool: true,
            ..swim::Config::wan()
        });
        let seconds = |node_name| settings.span(node_name).0.div_ceil(1_000_000);
        Config {
            raft,
            lan,
            wan,
            services,
            clients,
            server_stabilization_time: settings.span("server_stabilization_time"),
            cleanup_dead_servers: settings.is("cleanup_dead_servers", "on"),
            min_quorum: settings.number("min_quorum"),
            servers_leave_on_terminate: settings.is("leave_on_terminate", "on"),
            clients_leave_on_terminate: !settings.is("leave_on_terminate", "off"),
            sync_interval: settings.span("sync_interval"),
            request_timeout: settings.span("request_timeout"),
            session_ttl: seconds("session_ttl"),
            lock_delay: seconds("lock_delay"),
            checks_service: settings.is("session_checks", "service"),
            deletes_keys: settings.is("behavior", "delete") || settings.has_bug("lock_index_anew"),
            monitor_retries: settings.number("monitor_retries"),
            monitor_retry_time: settings.span("monitor_retry_time"),
            has_lock_watchdog: settings.is("lock_watchdog", "on"),
            bugs: Bugs {
                no_lock_delay: settings.has_bug("no_lock_delay"),
                session_without_checks: settings.has_bug("session_without_checks"),
                fences_with_lock_index: settings.has_bug("lock_index_anew"),
                renews_at_one_server: settings.has_bug("renews_at_one_server"),
                renewal_not_forwarded: settings.has_bug("renewal_not_forwarded"),
                watch_skips_changes: settings.has_bug("watch_skips_changes"),
                stale_read_after_restart: settings.has_bug("stale_read_after_restart"),
                resource: FenceBugs::new(settings),
            },
        }
    }

    /// Returns the ID of the protected resource, which exists only if there are clients.
    pub fn resource(&self) -> NodeId {
        NodeId(self.lan.agents)
    }

    pub fn datacenter(&self, id: NodeId) -> Datacenter {
        if self.raft.has_two_clusters && self.lan.is_outsider(id) { Datacenter::Dc2 } else { Datacenter::Dc1 }
    }

    /// A restarted server also joins the members in its Serf snapshot, which the spares stand for. That matters only
    /// if they can outlast all initial servers.
    pub fn server_lan(&self, is_restart: bool) -> swim::Config {
        let joins_spares = is_restart && self.raft.voters < 3 && !self.raft.has_two_clusters;
        if joins_spares { swim::Config { seeds: self.raft.server_count(), ..self.lan } } else { self.lan }
    }

    /// Whether a server starts powered off.
    pub fn is_spare(&self, server: NodeId) -> bool {
        !self.raft.has_two_clusters && self.lan.is_outsider(server)
    }

    /// The server that a client agent uses first. Agents are spread over the servers in order.
    pub fn first_server(&self, agent: NodeId) -> NodeId {
        let first = if self.datacenter(agent) == Datacenter::Dc2 { self.raft.voters } else { 0 };
        let servers: Vec<NodeId> = self.raft.initial_voters(NodeId(first)).collect();
        servers[usize::from(agent.0 - self.raft.server_count()) % servers.len()]
    }

    /// The servers of a datacenter, including spares.
    pub fn servers(&self, datacenter: Datacenter) -> impl Iterator<Item = NodeId> {
        self.raft.server_ids().filter(move |id| self.datacenter(*id) == datacenter)
    }

    /// A node's name in the catalog.
    pub fn node_name(&self, id: NodeId) -> Word {
        super::Consul::roster(self).name(id).into()
    }

    /// Sends an output to the ghost, unless the node is in dc2. The properties cover dc1 only.
    pub fn report_to_ghost(&self, output: Output, ctx: &mut Ctx<'_>) {
        if self.datacenter(ctx.me()) == Datacenter::Dc1 {
            ctx.output(output);
        }
    }
}
