//! The clauses that say who leads, which servers serve, and which clients are not served.

use describe::service::Election;
use sim::{NodeId, Span};
use text::{Text, text};
use worker_api::status::{StatusLevel, StatusTopic};

use super::Clause;
use super::cluster::Cluster;
use super::faults::Faults;
use crate::frame::MIN_UNSUCCESSFUL_STREAK;

/// Failed requests are reported for this long after the last of them.
const RECENT: Span = Span::seconds(5);

/// The level that follows from the share of the clients that are served.
pub fn level(cluster: &Cluster<'_>) -> StatusLevel {
    let service = &cluster.service;
    let is_served =
        |id| reaches_working_server(cluster, id) && !service.reconnecting.contains(&id) && !service.stuck.contains(&id);
    let has_servers = !service.serving.is_empty() || !service.independent.is_empty();
    let has_clients = cluster.running_clients().next().is_some();
    if !has_servers || has_clients && !cluster.running_clients().any(is_served) {
        StatusLevel::Unavailable
    } else if !service.serving.is_empty() && cluster.running_clients().all(is_served) {
        StatusLevel::Healthy
    } else {
        StatusLevel::Degraded
    }
}

/// Whether a client has the links that it needs to be served, whichever server it uses now.
fn reaches_working_server(cluster: &Cluster<'_>, client: NodeId) -> bool {
    let service = &cluster.service;
    let leader = service.election.as_ref().and_then(|election| election.leader);
    let is_misdirected = service.redirects_to_leader && !cluster.can_use(client, leader.as_slice());
    cluster.can_use(client, &service.serving) && !is_misdirected || cluster.can_use(client, &service.independent)
}

/// Who leads and serves. With `has_details`, the servers are not counted if they are unaffected.
pub(super) fn summary(cluster: &Cluster<'_>, is_affected: bool, has_details: bool) -> Option<Clause> {
    let service = &cluster.service;
    if let Some(summary) = &service.summary {
        return Some(Clause::normal(summary.clone()));
    }
    let Some(election) = &service.election else {
        if service.serving.is_empty() {
            let text = text!("no request can be served");
            return service.problem.is_none().then(|| Clause::problem(level(cluster), text));
        }
        return (service.problem.is_none() && (is_affected || !has_details))
            .then(|| Clause::normal(serving_servers(cluster, is_affected)));
    };
    let Some(id) = election.leader.filter(|_| !service.serving.is_empty()) else {
        return Some(outage(cluster, election, is_affected));
    };
    let leader = cluster.name(id);
    let followers: Vec<NodeId> = service.serving.iter().copied().filter(|other| *other != id).collect();
    if is_affected && (cluster.has_failed_over || !election.deposed.is_empty()) && !followers.is_empty() {
        let text = match followers.as_slice() {
            [one] => text!("{leader} now leads, and {follower} follows", follower = cluster.name(*one)),
            many => text!("{leader} now leads {followers}", followers = cluster.names(many)),
        };
        return Some(Clause { topic: StatusTopic::Leader, ..Clause::normal(text) });
    }
    Some(Clause::normal(match (is_affected, has_details) {
        (true, _) => serving_servers(cluster, true),
        (false, true) => text!("{leader} leads"),
        (false, false) => Text::sentences([text!("{leader} leads"), serving_servers(cluster, false).capitalized()]),
    }))
}

fn serving_servers(cluster: &Cluster<'_>, is_affected: bool) -> Text {
    let service = &cluster.service;
    let (count, all) = (service.serving.len(), service.servers.len());
    let servers = cluster.names(&service.serving);
    match (count, is_affected) {
        (1, true) => text!("{server} keeps serving", server = servers),
        (1, false) => text!("{server} is serving", server = servers),
        (3.., true) if count == all => text!("all {count} servers keep serving"),
        (3.., false) if count == all => text!("all {count} servers are serving"),
        (_, true) => text!("{servers} keep serving"),
        (_, false) => text!("{servers} are serving"),
    }
}

fn outage(cluster: &Cluster<'_>, election: &Election, is_affected: bool) -> Clause {
    let (effect, level) = (&election.outage, level(cluster));
    let text = match election.leader {
        Some(id) => {
            return Clause::problem(level, text!("{leader} is the leader, but {effect}", leader = cluster.name(id)));
        }
        None if !election.has_quorum => text!("no quorum: {effect}"),
        None if !is_affected && cluster.frame.stats.first_election.is_none() => {
            text!("the cluster is starting and has no leader yet")
        }
        None => text!("no leader: {effect}"),
    };
    Clause { text, level, topic: StatusTopic::Leader }
}

/// A former leader that has not learned of its successor.
pub(super) fn deposed_leader(cluster: &Cluster<'_>, faults: &mut Faults<'_>) -> Option<Clause> {
    let election = cluster.service.election.as_ref().filter(|election| election.leader.is_some())?;
    let id = *election.deposed.first()?;
    let node = cluster.name(id);
    let text = match faults.take(id) {
        Some(fault) => text!("{node} {state} and still thinks it leads", state = fault.state()),
        None => text!("{node} still thinks it leads"),
    };
    Some(Clause { text, level: StatusLevel::Degraded, topic: StatusTopic::Leader })
}

pub(super) fn problem(cluster: &Cluster<'_>) -> Option<Clause> {
    let problem = cluster.service.problem.as_ref()?;
    let level = if problem.is_harmful { StatusLevel::Harmed } else { level(cluster).max(StatusLevel::Degraded) };
    Some(Clause::problem(level, problem.description.clone()))
}

/// The clients that are not served although the servers serve, unless their own faults explain that.
pub(super) fn unserved_clients(cluster: &Cluster<'_>, faults: &Faults<'_>) -> Option<Clause> {
    let service = &cluster.service;
    if service.serving.is_empty() {
        return None;
    }
    let can_reach = |id: &NodeId| reaches_working_server(cluster, *id);
    let level = level(cluster).max(StatusLevel::Degraded);
    if cluster.running_clients().count() > 1 && !cluster.running_clients().any(|id| can_reach(&id)) {
        let text = match service.redirects_to_leader {
            true => text!("no client reaches the leader"),
            false => text!("no client reaches a working server"),
        };
        return Some(Clause::problem(level, text));
    }
    let clients = cluster.running_clients().filter(|id| faults.of_node(*id).is_none());
    let (connected, stranded): (Vec<NodeId>, Vec<NodeId>) = clients.partition(can_reach);
    let among = |ids: &[NodeId]| connected.iter().copied().filter(|id| ids.contains(id)).collect::<Vec<_>>();
    let (stuck, reconnecting) = (among(&service.stuck), among(&service.reconnecting));
    let text = match (stranded.as_slice(), stuck.as_slice(), reconnecting.as_slice()) {
        ([], [], []) => return None,
        ([], [], [one]) => text!("{client} is reconnecting", client = cluster.name(*one)),
        ([], [], many) => text!("{clients} are reconnecting", clients = cluster.names(many)),
        ([], [one], _) => text!("{client} still uses a server that cannot serve", client = cluster.name(*one)),
        ([], many, _) => text!("{clients} still use servers that cannot serve", clients = cluster.names(many)),
        (some, ..) if service.redirects_to_leader => {
            text!("{clients} cannot reach the leader", clients = cluster.names(some))
        }
        (some, ..) => text!("{clients} cannot reach a working server", clients = cluster.names(some)),
    };
    Some(Clause::problem(level, text))
}

/// Requests that keep failing although the servers serve.
pub(super) fn failing_requests(cluster: &Cluster<'_>) -> Option<Clause> {
    let last = cluster.frame.operations.iter().filter_map(|operation| operation.completed_at).max()?;
    let is_failing =
        cluster.unsuccessful_streak >= MIN_UNSUCCESSFUL_STREAK && cluster.frame.at.time.since(last) < RECENT;
    (is_failing && !cluster.service.serving.is_empty())
        .then(|| Clause::problem(StatusLevel::Degraded, text!("the latest requests did not succeed")))
}
