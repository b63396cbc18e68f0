//! Elections and broadcast in the simulator.

use machines::key_value::Response;
use sim::{Completion, CrashKind, Fault, NodeId, PropertyResult, Span};

use super::Run;
use crate::properties::established_leader;

const SECOND: Span = Span::seconds(1);

fn established_cluster(options: &[(&str, &str)]) -> Run {
    let mut run = Run::new(1, options, &[]);
    run.run_for(SECOND);
    run
}

#[track_caller]
fn leader_and_epoch(run: &Run) -> (u16, u32) {
    let (id, epoch) = established_leader(&run.world).unwrap_or_else(|| panic!("no leader:\n{run}"));
    (id.0, epoch)
}

#[test]
fn every_cluster_size_elects_the_highest_id_and_commits() {
    for voters in 1..=9_u16 {
        let mut run = established_cluster(&[("voters", &voters.to_string()), ("observers", "1")]);
        assert_eq!(leader_and_epoch(&run), (voters - 1, 1));
        run.input(voters + 1, "put x 1");
        run.input(voters + 1, "get x");
        run.run_for(SECOND.times(2));
        run.assert_completed(voters + 1, Completion::Ok(Response::Value("1".into())));
        assert_eq!(run.check_property("all_servers_catch_up"), PropertyResult::Holds, "{run}");
        run.assert_invariants();
    }
}

#[test]
fn a_crashed_leader_is_replaced_in_the_next_epoch() {
    let mut run = established_cluster(&[]);
    run.input(5, "put x 1");
    run.run_for(SECOND);
    run.crash(4, CrashKind::PowerLoss);
    run.run_for(SECOND.times(15));
    assert_eq!(leader_and_epoch(&run), (3, 2));
    run.input(5, "put x 2");
    run.run_for(SECOND);
    run.restart(4);
    run.run_for(SECOND.times(5));
    assert_eq!(run.check_property("all_servers_catch_up"), PropertyResult::Holds, "{run}");
    run.assert_invariants();
}

#[test]
fn many_proposals_are_outstanding_under_load() {
    let mut run = established_cluster(&[("disk", "20ms")]);
    for i in 0..12 {
        run.input(5, &format!("put x {i}"));
    }
    run.run_for(Span::millis(10));
    let outstanding = run.world.roster().ids().filter_map(|id| {
        let crate::Node::Server(server) = run.world.node(id)? else { return None };
        match &server.phase {
            crate::server::Phase::Leading(leader) => Some(leader.outstanding.len()),
            _ => None,
        }
    });
    assert!(outstanding.max() >= Some(10));
    run.run_for(SECOND);
    assert_eq!(run.responses().len(), 12);
    run.assert_invariants();
}

#[test]
fn a_lagging_server_rejects_a_client_that_has_seen_a_newer_zxid() {
    let mut run = established_cluster(&[("voters", "3")]);
    run.input(3, "use n2");
    run.fault(Fault::Cut { from: NodeId(2), to: NodeId(0) });
    run.input(3, "put x 1");
    run.run_for(Span::millis(100));
    run.input(3, "use n1");
    run.input(3, "get x");
    run.run_for(SECOND);
    let rejection = "{2} rejects {0}: the client has seen zxid {1}, but the server is only at {3}";
    assert_eq!(run.note_count_at(0, rejection), 1, "{run}");
    run.assert_completed(3, Completion::Ok(Response::Value("1".into())));
    run.assert_invariants();
}

/// No invariant depends on the oracle's choice. It names a different server each round, so a leader is eventually
/// established.
#[test]
fn invariants_hold_with_an_election_oracle() {
    for voters in ["1", "2", "3", "5"] {
        let mut run = Run::new(1, &[("voters", voters), ("election", "oracle")], &[]);
        run.run_for(SECOND.times(5));
        leader_and_epoch(&run);
        run.crash(0, CrashKind::PowerLoss);
        run.run_for(SECOND);
        run.restart(0);
        run.run_for(SECOND.times(60));
        run.assert_invariants();
    }
}
