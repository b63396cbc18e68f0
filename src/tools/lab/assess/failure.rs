//! The failures of a report, and the script lines that inject and repair them.

use sim::{NodeId, Span};
use text::{Text, text};

use super::Cluster;
use super::format::duration;

/// The latency that a slow disk adds to every sync.
const SLOW_SYNC: Span = Span::millis(500);

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Failure {
    LeaderCrash,
    LeaderPowerLoss,
    LeaderPause,
    FollowerLoss,
    /// The servers on one host, and their own names.
    HostLoss {
        servers: Vec<NodeId>,
        names: Text,
    },
    ZoneLoss(String),
    ZoneIsolation(String),
    LinkCut,
    OneWayCut,
    SlowDisk,
    RollingRestart,
}

/// A failure in one run.
pub(super) struct Fault {
    /// One or more lines, like `repair`.
    pub inject: String,
    pub repair: String,
    /// The nodes that the rest of the cluster has to do without.
    pub lost: Vec<NodeId>,
}

impl Failure {
    /// The failures that this cluster can have.
    pub(super) fn all(cluster: &Cluster) -> Vec<Failure> {
        let has_followers = cluster.voters().len() > 1;
        let mut failures = vec![Failure::LeaderCrash, Failure::LeaderPowerLoss, Failure::LeaderPause];
        failures.extend(has_followers.then_some(Failure::FollowerLoss));
        let host_loss = |servers: Vec<NodeId>| Failure::HostLoss { names: cluster.own_names(servers.clone()), servers };
        failures.extend(cluster.shared_hosts().into_iter().map(host_loss));
        failures.extend(cluster.assessed_zones().into_iter().map(Failure::ZoneLoss));
        failures.extend(cluster.assessed_zones().into_iter().map(Failure::ZoneIsolation));
        if has_followers {
            failures.extend([Failure::LinkCut, Failure::OneWayCut]);
        }
        failures.extend([Failure::SlowDisk, Failure::RollingRestart]);
        failures
    }

    /// The name in a JSON report.
    pub fn id(&self) -> &'static str {
        match self {
            Failure::LeaderCrash => "leader_crash",
            Failure::LeaderPowerLoss => "leader_power_loss",
            Failure::LeaderPause => "leader_pause",
            Failure::FollowerLoss => "follower_loss",
            Failure::HostLoss { .. } => "host_loss",
            Failure::ZoneLoss(_) => "zone_loss",
            Failure::ZoneIsolation(_) => "zone_isolation",
            Failure::LinkCut => "link_cut",
            Failure::OneWayCut => "one_way_cut",
            Failure::SlowDisk => "slow_disk",
            Failure::RollingRestart => "rolling_restart",
        }
    }

    pub fn zone(&self) -> Option<&str> {
        match self {
            Failure::ZoneLoss(zone) | Failure::ZoneIsolation(zone) => Some(zone),
            _ => None,
        }
    }

    pub fn title(&self) -> Text {
        match self {
            Failure::LeaderCrash => text!("Leader crashes"),
            Failure::LeaderPowerLoss => text!("Leader loses power"),
            Failure::LeaderPause => text!("Leader is paused"),
            Failure::FollowerLoss => text!("Follower is lost"),
            Failure::HostLoss { names, .. } => text!("Host of {names} is lost"),
            Failure::ZoneLoss(zone) => text!("Zone {zone} is lost", zone = Text::verbatim(zone)),
            Failure::ZoneIsolation(zone) => text!("Zone {zone} is isolated", zone = Text::verbatim(zone)),
            Failure::LinkCut => text!("One link is cut"),
            Failure::OneWayCut => text!("One link is cut one way"),
            Failure::SlowDisk => text!("Leader's disk is slow"),
            Failure::RollingRestart => text!("Servers restart in turn"),
        }
    }

    pub fn description(&self) -> Text {
        match self {
            Failure::LeaderCrash => text!("The leader's process is killed, and its host closes its connections"),
            Failure::LeaderPowerLoss => text!("The leader's host goes silent and loses its unsynced writes"),
            Failure::LeaderPause => text!("The leader's process is suspended, and its connections stay open"),
            Failure::FollowerLoss => text!("A voting follower loses power; the seeds take turns among the followers"),
            Failure::HostLoss { .. } => text!("The servers that share an address or a machine lose power together"),
            Failure::ZoneLoss(_) => text!("Every node in the zone loses power"),
            Failure::ZoneIsolation(_) => text!("Every link that leaves the zone is cut"),
            Failure::LinkCut => text!("The link between the leader and one follower is cut"),
            Failure::OneWayCut => {
                text!("One direction of the link between the leader and a follower is cut; the seeds alternate")
            }
            Failure::SlowDisk => text!("Every fsync on the leader takes {time} longer", time = duration(SLOW_SYNC)),
            Failure::RollingRestart => {
                text!("In this rolling restart, each server is stopped with SIGTERM and started again")
            }
        }
    }

    /// Whether this is the loss of a single node, host or zone, which a cluster must survive to pass.
    pub fn is_single_loss(&self) -> bool {
        !matches!(self, Failure::LinkCut | Failure::OneWayCut | Failure::SlowDisk | Failure::RollingRestart)
    }

    /// Whether this loss can leave the cluster without a quorum.
    pub(super) fn loses_quorum(&self, cluster: &Cluster) -> bool {
        match self {
            Failure::HostLoss { servers, .. } => !cluster.has_quorum_without(servers),
            Failure::ZoneLoss(zone) | Failure::ZoneIsolation(zone) => {
                !cluster.has_quorum_without(&cluster.nodes_in(zone))
            }
            _ => self.is_single_loss() && cluster.voters().iter().any(|id| !cluster.has_quorum_without(&[*id])),
        }
    }

    /// Returns `None` for a rolling restart, which is a procedure rather than one fault.
    pub(super) fn fault(&self, cluster: &Cluster, leader: NodeId, seed: u32) -> Option<Fault> {
        let mut followers = cluster.voters();
        followers.retain(|id| *id != leader);
        let follower_at = |turn: u32| followers.get(turn as usize % followers.len().max(1)).copied().unwrap_or(leader);
        // With weights, one follower may be indispensable, and few seeds must not miss it.
        let indispensable = followers.iter().copied().find(|id| !cluster.has_quorum_without(&[*id]));
        let (name, peer) = (cluster.name(leader), cluster.name(follower_at(seed / 2)));
        let (inject, repair, lost) = match self {
            Failure::LeaderCrash => (format!("crash {name}"), format!("restart {name}"), vec![leader]),
            Failure::LeaderPowerLoss => (format!("crash {name} power"), format!("restart {name}"), vec![leader]),
            Failure::LeaderPause => (format!("pause {name}"), format!("resume {name}"), vec![leader]),
            Failure::FollowerLoss => {
                let follower = indispensable.filter(|_| seed == 1).unwrap_or(follower_at(seed));
                let name = cluster.name(follower);
                (format!("crash {name} power"), format!("restart {name}"), vec![follower])
            }
            Failure::HostLoss { servers, .. } => {
                let names = || servers.iter().map(|id| cluster.name(*id));
                let crash: Vec<String> = names().map(|name| format!("crash {name} power")).collect();
                let restart: Vec<String> = names().map(|name| format!("restart {name}")).collect();
                (crash.join("\n"), restart.join("\n"), servers.clone())
            }
            Failure::ZoneLoss(zone) => {
                let name = cluster.script_zone(zone);
                (format!("crash {name} power"), format!("restart {name}"), cluster.nodes_in(zone))
            }
            Failure::ZoneIsolation(zone) => {
                (format!("isolate {}", cluster.script_zone(zone)), "heal".to_owned(), cluster.nodes_in(zone))
            }
            Failure::LinkCut => (format!("cut {name} {peer}"), "heal".to_owned(), Vec::new()),
            Failure::OneWayCut => {
                let (from, to) = if seed % 2 == 1 { (name, peer) } else { (peer, name) };
                (format!("cut {from} -> {to}"), "heal".to_owned(), Vec::new())
            }
            Failure::SlowDisk => (format!("slow-disk {name} {SLOW_SYNC}"), "heal".to_owned(), Vec::new()),
            Failure::RollingRestart => return None,
        };
        Some(Fault { inject, repair, lost })
    }
}
