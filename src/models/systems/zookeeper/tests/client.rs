//! The client library under faults. "Measured" values come from ZooKeeper 3.8.0 and its Java client.

use sim::{Completion, CrashKind, Fault, NodeId, PropertyResult, Protocol, Settings, Span};

use super::{Run, call, child_count, client, cluster, run_until};
use crate::ZooKeeper;
use crate::config::WATCH_FIRED;

const NOT_SENT: Completion<crate::Outcome> = Completion::Failed("ConnectionLoss");

/// Measured: `ConnectionLoss` after 0.03 to 1.6 s, and the znode is never created.
#[test]
fn requests_fail_without_a_quorum_and_are_never_sent() {
    for seed in 1..=20 {
        let mut run = cluster(seed, &[]);
        call(&mut run, 3, "get /x");
        run.crash(1, CrashKind::Process);
        run.crash(2, CrashKind::Process);
        run.run_for(Span::seconds(1));
        // Node 4 has never been connected, so it first tries every server.
        for (id, command, limit) in [(3, "create /x", 2_110), (3, "get /x", 2_110), (4, "create /y", 1_320)] {
            let (result, elapsed) = call(&mut run, id, command);
            assert!(result == NOT_SENT && elapsed <= limit, "{command}: {result:?} after {elapsed} ms\n{run}");
        }
        run.heal_all();
        run.run_for(Span::seconds(5));
        assert_eq!(child_count(&run, "/"), 0, "{run}");
        run.assert_invariants();
    }
}

/// Measured: 17 of 24 writes made 100 ms after the crash fail, and a client writes again after 0.47 to 3.09 s.
#[test]
fn a_leader_crash_disconnects_clients_for_a_random_time() {
    let (mut failed, mut recoveries) = (0, Vec::new());
    for seed in 1..=30 {
        let (mut run, id) = (cluster(seed, &[]), 3 + (seed % 3) as u16);
        call(&mut run, id, "create -e /x");
        run.crash(2, CrashKind::Process);
        let start = run.world.now();
        // Just after the sleep of 100 ms that ends with the failure of all queued requests.
        run.run_for(Span::millis(110));
        let mut result = call(&mut run, id, "set /x 1").0;
        failed += u32::from(result == NOT_SENT);
        while result == NOT_SENT {
            result = call(&mut run, id, "set /x 1").0;
        }
        assert!(matches!(result, Completion::Ok(_)), "{run}");
        recoveries.push(run.world.now().since(start).0 / 1_000);
        run.run_for(Span::seconds(15));
        assert_eq!(child_count(&run, "/"), 1, "the session survives\n{run}");
        run.assert_invariants();
    }
    recoveries.sort_unstable();
    assert!((10..26).contains(&failed), "{failed}");
    assert!(recoveries[0] >= 200 && (600..1_600).contains(&recoveries[15]), "{recoveries:?}");
    assert!((1_600..4_400).contains(&recoveries[29]), "{recoveries:?}");
}

/// Pings queue behind the write, so the read timeout of 6.67 s expires before the follower's syncLimit of 10 s.
#[test]
fn a_writer_at_the_follower_of_a_paused_leader_times_out() {
    let mut run = cluster(1, &[]);
    call(&mut run, 3, "create /x");
    call(&mut run, 4, "get /x");
    run.run_for(Span::seconds(2));
    run.fault(Fault::Pause { node: NodeId(2) });
    let (result, elapsed) = call(&mut run, 3, "set /x 1");
    assert!(
        result == Completion::Indeterminate("ConnectionLoss") && (4_700..4_800).contains(&elapsed),
        "{elapsed}\n{run}"
    );
    assert!(client(&run, 4).session.is_connected(), "an idle client's pings are answered\n{run}");
    run.assert_invariants();
}

#[test]
fn both_events_of_a_transaction_arrive_across_a_crash() {
    let mut run = cluster(1, &[]);
    call(&mut run, 4, "multi create /a, create /b");
    call(&mut run, 3, "get -w /a");
    call(&mut run, 3, "get -w /b");
    let interrupt = sim::Interrupt::Crash(CrashKind::Process);
    run.fault(Fault::SetFailpoint { node: NodeId(0), before: "EVENT", nth: 2, interrupt });
    call(&mut run, 4, "multi set /a 1, set /b 1");
    run_until(&mut run, |run| client(run, 3).session.suspended_at.is_some());
    assert_eq!(client(&run, 3).watches.len(), 1, "{run}");
    run_until(&mut run, |run| client(run, 3).watches.is_empty());
    run.assert_invariants();
}

/// A persistent watch does not report changes made while its client was disconnected, and the invariant allows that.
#[test]
fn a_persistent_watch_resumes_after_a_reconnect() {
    let mut run = cluster(1, &[]);
    call(&mut run, 3, "addWatch /");
    run.fault(Fault::Reset { a: NodeId(0), b: NodeId(3) });
    call(&mut run, 4, "create /missed");
    run.run_for(Span::seconds(2));
    call(&mut run, 4, "create /seen");
    run.run_for(Span::seconds(5));
    assert_eq!(
        (run.milestone_count_at(3, WATCH_FIRED), run.check_property("watches_miss_no_event")),
        (1, PropertyResult::Holds),
        "{run}"
    );
}

/// The first check after 13.33 s comes at most one connect timeout later.
#[test]
fn the_client_expires_its_own_session_since_3_9_3() {
    let isolated = |seed, release| {
        let mut run = cluster(seed, &[("client_release", release)]);
        call(&mut run, 3, "create -e /x");
        run.set_partitioned(&[3], &[0, 1, 2], true);
        run
    };
    for seed in 1..=10 {
        let mut run = isolated(seed, "3.9.3");
        let elapsed = run_until(&mut run, |run| client(run, 3).session.is_expired);
        assert!((13_333..16_700).contains(&elapsed), "{elapsed}\n{run}");
        run.assert_invariants();
    }
    let mut run = isolated(1, "3.9.2");
    run.run_for(Span::seconds(60));
    assert!(client(&run, 3).session.id.is_some(), "{run}");
    run.heal_all();
    run_until(&mut run, |run| client(run, 3).session.is_expired);
}

#[test]
fn commands_after_close_use_a_new_session() {
    let mut run = cluster(1, &[]);
    for command in ["create -e /old", "close", "create -e /new"] {
        run.input(3, command);
    }
    run.run_for(Span::seconds(1));
    assert!(matches!(run.completions_at(3)[..], [Completion::Ok(_), Completion::Ok(_)]), "{run}");
    assert_eq!((client(&run, 3).session.id, child_count(&run, "/")), (Some(2), 1), "{run}");
}

#[test]
fn a_session_that_is_closed_without_a_connection_stays_until_it_times_out() {
    let mut run = cluster(1, &[]);
    call(&mut run, 3, "create -e /x");
    run.set_partitioned(&[3], &[0, 1, 2], true);
    run.fault(Fault::Reset { a: NodeId(0), b: NodeId(3) });
    run.input(3, "close");
    run_until(&mut run, |run| !client(run, 3).session.exists());
    run.heal_all();
    let elapsed = run_until(&mut run, |run| child_count(run, "/") == 0);
    assert!(elapsed > 8_000, "{elapsed}\n{run}");
    run.assert_invariants();
}

#[test]
fn ttl_znodes_need_extended_types() {
    let create = |enabled| call(&mut cluster(1, &[("extended_types", enabled)]), 3, "create -t 1000 /t").0;
    assert_eq!(create("off"), Completion::Failed("Unimplemented"));
    assert!(matches!(create("on"), Completion::Ok(_)));
}

#[test]
fn a_standalone_server_cannot_have_observers() {
    let validate = |servers| {
        let settings = Settings::with_options::<ZooKeeper>(&[("servers", servers), ("observers", "1")]);
        settings.and_then(|settings| ZooKeeper::validate(&settings)).map_err(|invalid| invalid.option)
    };
    assert_eq!((validate("1"), validate("2")), (Err("observers"), Ok(())));
}

#[test]
fn a_stopped_client_without_a_session_exits_at_once() {
    let mut run: Run = cluster(1, &[]);
    run.fault(Fault::Stop { node: NodeId(3) });
    assert!(run.world.node(NodeId(3)).is_none());
}
