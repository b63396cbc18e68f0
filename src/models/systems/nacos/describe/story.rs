//! The diagram of the instance lists, and the stories of faults of instances and their servers.

use describe::diagram::Diagram;
use describe::service::can_talk;
use describe::story::locks::{self, LockWording};
use describe::story::registry::{Copies, listing, lost_instance, value_text};
use describe::story::{Aftermath, Step, subject_or_cluster};
use sim::{NodeId, NodeKind, Span, World};
use text::text;

use super::uses_raft;
use crate::Nacos;
use crate::config::LOCK_EXPIRED;
use crate::node::clients;

pub fn diagram(world: &World<Nacos>) -> Option<Diagram> {
    let subject = || locks::diagram(world).or_else(|| Some(Copies::of(world)?.diagram(world)));
    if uses_raft(world) { Some(raft::describe::story::diagram(world, subject)) } else { subject() }
}

pub fn steps(run: &Aftermath<'_, Nacos>) -> Vec<Step> {
    let wording = LockWording {
        handover: |client, _| text!("{client} gets the lock next"),
        ..LockWording::leased(&[(LOCK_EXPIRED, locks::lease_expired)])
    };
    let subject = locks::steps(run, &wording).or_else(|| lost_instance(run, |id| Vec::from_iter(removal(run, id))));
    let cluster = if uses_raft(run.world) {
        raft::describe::story::steps(run)
    } else {
        lost_server(run).or_else(|| split(run)).unwrap_or_default()
    };
    subject_or_cluster(subject, cluster)
}

/// The server that owns a registration is the first to drop it.
fn removal(run: &Aftermath<'_, Nacos>, id: NodeId) -> Option<Step> {
    let owner = clients(run.before).find(|(other, _)| *other == id)?.1.server;
    let (server, instance) = (run.name(owner), run.name(id));
    let is_listed = Copies::of(run.world).is_some_and(|copies| listing(&copies.servers, instance).contains(&owner));

    let text = text!("{server} no longer hears from {instance}, so it takes it off the list");
    (!is_listed && run.world.host(owner).is_up()).then(|| Step::new("removed", [owner, id], text).decisive())
}

/// An instance has lost the server that owns its registration.
fn lost_server(run: &Aftermath<'_, Nacos>) -> Option<Vec<Step>> {
    let mut instances =
        clients(run.before).filter(|(_, client)| client.registrations.iter().any(|own| own.is_expected));
    let (id, former) = instances.find(|(id, client)| run.has_lost(*id, client.server))?;
    let (_, client) = clients(run.world).find(|(other, _)| *other == id && run.world.host(id).is_up())?;
    let (instance, server) = (run.name(id), run.name(client.server));

    let text =
        text!("{instance} loses {server}, the server that owns its registration", server = run.name(former.server));
    let mut steps = vec![Step::new("owner lost", [id, former.server], text)];
    if can_talk(run.world, id, client.server) && client.connections.contains(&client.server) {
        let text = text!("{instance} connects to {server}. Any server will do, and no election is needed");
        steps.push(Step::new("switched", [id, client.server], text).decisive());

        if client.registrations.iter().all(|own| own.is_registered) {
            let text = text!("{instance} registers again, so {server} now owns its entry and keeps it from expiring");
            let outcome = text!("{instance} was registered again after {time}", time = run.elapsed());
            steps.push(Step::new("registered", [id, client.server], text).ending(outcome));
        }
    }
    Some(steps)
}

/// Two running servers have lost or regained their link.
fn split(run: &Aftermath<'_, Nacos>) -> Option<Vec<Step>> {
    let servers = || run.world.roster().of_kind(NodeKind::Server).filter(|id| run.world.host(*id).is_up());
    let mut pairs = servers().flat_map(|a| servers().map(move |b| (a, b)));
    let (a, b) = pairs.find(|(a, b)| a != b && (run.has_lost(*a, *b) || run.has_regained(*a, *b)))?;
    let (one, other) = (run.name(a), run.name(b));

    let copies = Copies::of(run.world)?;
    let list = |id| copies.servers.iter().find(|(server, _)| *server == id).map(|(_, list)| value_text(list));
    let (first, second) = (list(a)?, list(b)?);
    if run.has_regained(a, b) {
        let text = text!("{one} and {other} can send each other their instances again");
        let outcome = text!("the lists agreed after {time}", time = run.elapsed());
        let agreed = Step::new("converged", [a, b], text!("{one} and {other} now have the same list")).ending(outcome);
        return Some(
            [Step::new("joined", [a, b], text)].into_iter().chain((first == second).then_some(agreed)).collect(),
        );
    }

    let cut = text!("{one} and {other} can no longer copy registrations to each other");
    let available = text!("Both keep serving, because a registration needs no majority");
    let mut steps =
        vec![Step::new("split", [a, b], cut).while_true(), Step::new("available", servers(), available).decisive()];
    // Lists also differ for a moment without a fault, until a change is synchronized.
    let agrees_with_its_side = |id| servers().all(|other| !can_talk(run.world, id, other) || list(other) == list(id));
    let is_lasting = run.world.now().since(run.before.now()) >= Span::seconds(2);
    if first != second && is_lasting && [a, b].into_iter().all(agrees_with_its_side) {
        let text = text!("A change stays on its side: {one} lists {first}, but {other} lists {second}");
        steps.push(
            Step::new("diverged", [a, b], text).ending(text!("both sides stayed available, but their lists differed")),
        );
    }
    Some(steps)
}
