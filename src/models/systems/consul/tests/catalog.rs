//! Service registration, anti-entropy and watches.

use sim::{CrashKind, NodeId, Span};

use super::*;
use crate::store::ReplyBody;

fn is_registered(run: &Run) -> bool {
    let nodes = &server(run, leader(run).expect("a leader")).raft.machine.catalog.nodes;
    nodes.values().any(|node| !node.registrations.is_empty())
}

/// Measured: a period of 61 to 117 s, and 0.6 to 2.2 s after a server joins.
#[test]
fn anti_entropy_runs_every_one_to_two_minutes_and_when_a_server_joins() {
    let mut run = cluster(1, &[FAST]);
    call(&mut run, C1, "register web");
    let periods = [(); 5].map(|()| {
        call(&mut run, C2, "catalog deregister web c1");
        run_until(&mut run, is_registered)
    });
    periods[1..].iter().for_each(|millis| assert_within(*millis, 59_900..=120_000));
    assert!(periods[1..].iter().any(|millis| *millis > 70_000), "{periods:?}");
    let follower = followers(&run)[0];
    run.crash(follower, CrashKind::Process);
    run.run_for(Span::seconds(12));
    call(&mut run, C2, "catalog deregister web c1");
    run.restart(follower);
    assert_within(run_until(&mut run, is_registered), 0..=3_500);
}

#[test]
fn check_starts_critical_and_services_survive_a_restart() {
    let mut run = cluster(1, &[FAST]);
    call(&mut run, C1, "register web --check");
    assert_eq!(call(&mut run, C2, "health web").0, ok("no instances"));
    run.input(C1, "check web passing");
    run.run_for(Span::seconds(1));
    run.crash(C1, CrashKind::Process);
    run.restart(C1);
    run.run_for(Span::seconds(20));
    assert_eq!(call(&mut run, C2, "health web").0, ok("c1"));
}

#[test]
fn watch_backs_off_after_an_error_and_then_delivers_the_current_result() {
    let mut run = cluster(1, &[FAST]);
    run.input(C1, "watch x");
    run.run_for(Span::seconds(1));
    run.crash(leader(&run).expect("a leader"), CrashKind::Process);
    let elected = run_until(&mut run, |run| leader(run).is_some());
    while call(&mut run, C2, "put x 1").0 != ok("ok") {}
    let delivered =
        run_until(&mut run, |run| matches!(client(run, C1).watches[0].result, Some(ReplyBody::Found(Some(_)))));
    assert_within(elected + delivered, 4_000..=6_000);
}

/// Measured: 3.4 s.
#[test]
fn client_agent_lingers_after_leaving() {
    let mut run = cluster(1, &[FAST]);
    run.fault(sim::Fault::Stop { node: NodeId(C1) });
    assert_within(run_until(&mut run, |run| run.world.node(NodeId(C1)).is_none()), 3_200..=3_900);
}
