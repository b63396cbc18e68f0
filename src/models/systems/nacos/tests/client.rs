//! The client: its request path, connection, cache and redo.

use sim::{Completion, CrashKind, Fault, NodeId, Span};

use super::{C1, C2, Run, assert_between, call, client, cluster, run_until, server};
use crate::naming::Weight;
use crate::{Outcome, errors};

/// c1 has registered `orders` at n1, and its health checks have their regular interval.
fn registered(seed: u64) -> Run {
    let mut run = cluster(seed, &[]);
    call(&mut run, C1, "register orders");
    run.run_for(Span::millis(11_000 + seed * 411));
    run
}

#[test]
fn a_client_switches_servers_after_four_failed_health_checks() {
    for seed in 0..12 {
        let mut run = registered(seed);
        run.fault(Fault::Pause { node: NodeId(0) });
        assert_between(run_until(&mut run, |run| client(run, C1).server == NodeId(1)), 12_000, 17_600);
        run.assert_invariants();
    }
}

#[test]
fn a_short_cut_or_pause_keeps_the_connection() {
    for seed in 0..12 {
        let mut run = registered(seed);
        let id = server(&run, 0).connections[0].id;
        run.set_partitioned(&[C1], &[0], true);
        run.run_for(Span::seconds(11));
        run.set_partitioned(&[C1], &[0], false);
        run.run_for(Span::seconds(1));
        run.fault(Fault::Pause { node: NodeId(C1) });
        run.run_for(Span::seconds(19));
        run.fault(Fault::Resume { node: NodeId(C1) });
        run.run_for(Span::seconds(10));
        assert_eq!(server(&run, 0).connections[0].id, id, "{run}");
    }
}

#[test]
fn a_connection_dropped_by_a_firewall_is_replaced() {
    let mut run = registered(1);
    run.fault(Fault::Blackhole { a: NodeId(C1), b: NodeId(0) });
    assert_between(run_until(&mut run, |run| client(run, C1).server == NodeId(1)), 12_000, 17_600);
    run.assert_invariants();
}

#[test]
fn redo_runs_within_three_seconds_of_a_reconnect() {
    let delay = |seed| {
        let mut run = registered(seed);
        run.crash(0, CrashKind::Process);
        run_until(&mut run, |run| client(run, C1).server == NodeId(1) && client(run, C1).registrations[0].is_registered)
    };
    let delays: Vec<Span> = (0..12).map(delay).collect();
    delays.iter().for_each(|delay| assert_between(*delay, 0, 3_100));
    assert!(delays.iter().any(|delay| *delay > Span::seconds(2)), "{delays:?}");
}

#[test]
fn requests_fail_with_the_errors_and_delays_of_nacos() {
    let mut run = registered(1);
    run.fault(Fault::Pause { node: NodeId(0) });
    let (completion, elapsed) = call(&mut run, C1, "publish app.yaml 1");
    assert_eq!(completion, Completion::Indeterminate(errors::TIMEOUT));
    assert_between(elapsed, 3_000, 3_050);
    let (completion, elapsed) = call(&mut run, C1, "publish app.yaml 2");
    assert_eq!(completion, Completion::Failed(errors::NOT_CONNECTED_UNHEALTHY));
    assert_between(elapsed, 400, 450);
}

#[test]
fn a_failed_write_keeps_the_connection_and_is_not_redone() {
    let mut run = Run::new(1, &[], &[]);
    call(&mut run, C1, "register orders");
    assert_eq!(call(&mut run, C1, "publish app.yaml 1").0, Completion::Failed(errors::NO_CONFIG_LEADER));
    assert_eq!(call(&mut run, C1, "offline orders c1").0, Completion::Failed(errors::METADATA_FAILED));
    assert_eq!(call(&mut run, C1, "register ledger --persistent").0, Completion::Failed(errors::NO_NAMING_LEADER));
    run.run_for(Span::seconds(20));
    assert_eq!(client(&run, C1).server, NodeId(0));
    assert!(server(&run, 0).instance("orders", "c1").is_some() && server(&run, 0).instance("ledger", "c1").is_none());
}

#[test]
fn invalid_arguments_are_rejected() {
    let mut run = cluster(1, &[("sdk", "1.x"), ("beat", "20s")]);
    for (command, error) in [
        ("publish a/b 1", errors::INVALID_DATA_ID),
        ("register orders", errors::INVALID_BEAT),
        ("weight orders c1 10001", errors::INVALID_WEIGHT),
        ("weight orders c1 2", errors::SERVICE_NOT_FOUND),
    ] {
        assert_eq!(call(&mut run, C1, command).0, Completion::Failed(error));
    }
}

#[test]
fn only_1x_polls_by_default() {
    for (options, polls) in [(&[][..], 0), (&[("sdk", "1.x")], 3), (&[("pull", "20s")], 1)] {
        let mut run = cluster(1, options);
        call(&mut run, C1, "register orders");
        run.run_for(Span::seconds(2));
        call(&mut run, C2, "subscribe orders");
        let before = run.trace.sent["Request"];
        run.run_for(Span::seconds(35));
        assert_eq!(run.trace.sent["Request"] - before, polls, "{options:?}");
    }
}

#[test]
fn a_listener_compares_everything_every_three_minutes() {
    let mut run = cluster(1, &[]);
    call(&mut run, C1, "listen app.yaml");
    let before = run.trace.sent["Request"];
    run.run_for(Span::seconds(179));
    assert_eq!(run.trace.sent["Request"], before);
    run.run_for(Span::seconds(2));
    assert_eq!(run.trace.sent["Request"], before + 1);
}

#[test]
fn a_1x_client_tries_every_server_and_registers_by_its_next_beat() {
    let mut run = cluster(1, &[("sdk", "1.x")]);
    (0..3).for_each(|id| run.crash(id, CrashKind::Process));
    assert_eq!(call(&mut run, C1, "instances orders").0, Completion::Failed(errors::ALL_SERVERS_TRIED));
    assert_eq!(call(&mut run, C1, "config app.yaml").0, Completion::Ok(Outcome::Value(None)));
    assert_eq!(call(&mut run, C1, "register orders").0, Completion::Indeterminate(errors::ALL_SERVERS_TRIED));
    (0..3).for_each(|id| run.restart(id));
    assert_between(run_until(&mut run, |run| server(run, 0).instance("orders", "c1").is_some()), 4_900, 6_100);
}

#[test]
fn an_edit_in_the_console_pins_the_weight() {
    let mut run = cluster(1, &[]);
    for command in ["register orders --weight 2", "online orders c1", "register orders --weight 5"] {
        assert_eq!(call(&mut run, C1, command).0, Completion::Ok(Outcome::Done));
    }
    assert_eq!(server(&run, 0).instance("orders", "c1").map(|instance| instance.weight), Some(Weight(200)));
}
