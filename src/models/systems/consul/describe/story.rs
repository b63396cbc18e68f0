//! The diagrams and stories of the catalog and of locks.

use describe::diagram::Diagram;
use describe::story::locks::{self, LockWording};
use describe::story::registry::{Copies, lost_instance};
use describe::story::{Aftermath, Step, subject_or_cluster};
use sim::{NodeId, World};
use text::text;

use crate::Consul;
use crate::config::{SERF_CRITICAL, SESSION_EXPIRED};

pub fn diagram(world: &World<Consul>) -> Diagram {
    let watched = || Copies::of(world).filter(|copies| !copies.watchers.is_empty()).map(|copies| copies.diagram(world));
    raft::describe::story::diagram(world, || locks::diagram(world).or_else(watched))
}

pub fn steps(run: &Aftermath<'_, Consul>) -> Vec<Step> {
    let wording = LockWording {
        renewal: text!("it cannot keep its session alive"),
        ..LockWording::leased(&[
            (SESSION_EXPIRED, |client| text!("{client}'s session expires, which releases the lock")),
            (SERF_CRITICAL, |client| {
                text!("{client}'s health check fails, which ends its session and releases the lock")
            }),
        ])
    };
    let subject = locks::steps(run, &wording).or_else(|| lost_instance(run, |id| detection(run, id)));
    subject_or_cluster(subject, raft::describe::story::steps(run))
}

fn detection(run: &Aftermath<'_, Consul>, id: NodeId) -> Vec<Step> {
    let critical = run.first_about(SERF_CRITICAL, id).map(|event| {
        let (leader, node) = (run.name(event.node), run.name(id));
        let text = text!("The leader, {leader}, marks {node} as unhealthy in the catalog");
        Step::new("critical", [event.node], text)
    });
    swim::describe::story::detection(run, id).into_iter().chain(critical).collect()
}
