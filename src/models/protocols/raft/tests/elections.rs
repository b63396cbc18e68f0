//! Election and lease timing under each rule set. The ranges are from real clusters and from the libraries' timer
//! rules.

use sim::{Completion, CrashKind, Fault, NodeId, Span};

use super::{Run, call, elected_cluster, leader, millis_until, server, value};
use crate::{CONSUL_OPTIONS, NACOS_OPTIONS};

/// For 40 seeds: the sorted times from the leader's crash to the next leader, and the number that needed several terms.
fn failovers(product: &[(&str, &str)], options: &[(&str, &str)]) -> (Vec<u64>, usize) {
    let (mut times, mut split_votes) = (Vec::new(), 0);
    for seed in 1..=40 {
        let mut run = elected_cluster(seed, product, options);
        // Long enough for the followers' free-running timers to drift apart.
        run.run_for(Span(run.world.config().heartbeat_interval.0 * (100 + seed) + 2_300 * seed));
        run.crash(0, CrashKind::Process);
        times.push(millis_until(&mut run, |run| crate::embedding::leader(&run.world).is_some()));
        split_votes += usize::from(server(&run, leader(&run)).term > 2);
        run.assert_invariants();
    }
    times.sort_unstable();
    (times, split_votes)
}

#[test]
fn etcd_fails_over_in_one_to_two_seconds_and_rarely_splits_the_vote() {
    let (times, split_votes) = failovers(&[], &[]);
    assert!(times[0] >= 800 && (1_000..1_400).contains(&times[20]) && times[38] < 2_000, "{times:?}");
    assert!(split_votes <= 1, "{split_votes}");
}

#[test]
fn under_hashicorp_rules_the_slower_follower_decides() {
    let (with_pre_vote, _) = failovers(CONSUL_OPTIONS, &[]);
    assert!((8_800..11_000).contains(&with_pre_vote[20]) && with_pre_vote[39] < 15_100, "{with_pre_vote:?}");
    let (without, _) = failovers(CONSUL_OPTIONS, &[("pre_vote", "off")]);
    assert!((13_500..16_500).contains(&without[20]), "{without:?}");
}

#[test]
fn under_jraft_rules_the_faster_follower_decides() {
    let (times, _) = failovers(NACOS_OPTIONS, &[]);
    assert!(times[0] >= 4_500 && (5_700..7_200).contains(&times[20]), "{times:?}");
}

#[test]
fn a_leader_without_followers_steps_down() {
    for (product, range) in [(&[][..], 900..2_001), (CONSUL_OPTIONS, 2_000..2_511), (NACOS_OPTIONS, 4_000..7_001)] {
        for seed in 1..=10 {
            let mut run = elected_cluster(seed, product, &[]);
            run.run_for(Span::millis(1_000 + 330 * seed));
            run.crash(1, CrashKind::PowerLoss);
            run.crash(2, CrashKind::PowerLoss);
            let millis = millis_until(&mut run, |run| !server(run, 0).is_leader());
            assert!(range.contains(&millis), "{product:?}: {millis}");
        }
    }
}

#[test]
fn under_hashicorp_rules_a_returning_follower_deposes_the_leader_only_without_pre_vote() {
    for (pre_vote, is_deposed) in [("on", false), ("off", true)] {
        let mut run = elected_cluster(1, CONSUL_OPTIONS, &[("pre_vote", pre_vote)]);
        run.set_partitioned(&[2], &[0, 1], true);
        run.run_for(Span::seconds(30));
        run.set_partitioned(&[2], &[0, 1], false);
        run.run_for(Span::seconds(1));
        assert_eq!(!server(&run, 0).is_leader(), is_deposed);
    }
}

#[test]
fn a_jraft_lease_read_falls_back_to_a_quorum_when_the_lease_has_expired() {
    let mut run = elected_cluster(1, NACOS_OPTIONS, &[("reads", "lease")]);
    call(&mut run, 3, "put x 1");
    run.run_for(Span::seconds(1));
    run.set_partitioned(&[0], &[1, 2], true);
    assert_eq!(call(&mut run, 3, "get x").0, value("1"));
    run.run_for(Span::millis(4_500));
    assert!(server(&run, 0).is_leader());
    assert_eq!(call(&mut run, 3, "get x").0, Completion::Failed("leadership lost while committing log"));
}

#[test]
fn a_stopped_leader_hands_over_to_the_most_up_to_date_follower() {
    for product in [&[][..], CONSUL_OPTIONS, NACOS_OPTIONS] {
        let mut run = elected_cluster(1, product, &[]);
        run.crash(1, CrashKind::Process);
        call(&mut run, 3, "put x 1");
        run.restart(1);
        run.fault(Fault::Stop { node: NodeId(0) });
        run.run_for(Span::millis(50));
        assert_eq!(leader(&run), 2, "{product:?}");
        assert!(!run.world.host(NodeId(0)).is_up());
        run.assert_invariants();
    }
}

#[test]
fn invalid_settings_are_refused() {
    let refused = |options| Run::new(1, options, &[]).world.config().validate().err().map(|error| error.option);
    assert_eq!(refused(&[("heartbeat", "1s")]), Some("election_timeout"));
    assert_eq!(refused(&[("reads", "lease"), ("check_quorum", "off")]), Some("reads"));
    assert_eq!(refused(&[("rules", "hashicorp"), ("lease", "2s")]), Some("lease"));
    assert_eq!((refused(CONSUL_OPTIONS), refused(NACOS_OPTIONS)), (None, None));
}
