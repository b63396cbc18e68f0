//! Heal all, acting after a rewind, node menus and faults of the whole network.

use sim::Span;
use worker_api::controls::HEAL_ALL;
use worker_api::frame::{Health, NodeFrame};
use worker_api::{Request, RunSource};

use super::User;

fn primary_labels(node: &NodeFrame) -> Vec<&str> {
    node.actions.iter().filter(|action| action.is_primary).map(|action| &*action.label).collect()
}

#[test]
fn heal_all_restarts_and_resumes_but_heal_does_not() {
    let mut user = User::in_free_play("raft");
    let health = |user: &User| ["n1", "n2"].map(|name| user.node(name).health);
    user.execute("crash n1\npause n2\ncut n3 n4\nclock n5 rate 100ppm\nheal");
    assert_eq!(health(&user), [Health::Crashed, Health::Paused]);

    user.execute(HEAL_ALL);
    assert_eq!(health(&user), [Health::Up; 2]);
    assert!(user.view.timeline.faults.iter().all(|bar| bar.to.is_some()));
}

#[test]
fn heal_all_leaves_a_spare_powered_off() {
    let mut user = User::open(RunSource::Script { text: "system consul\noption spares 1".to_owned() });
    user.execute(HEAL_ALL);
    assert!(user.node("n4").health.is_down());
}

#[test]
fn acting_after_a_rewind_drops_later_actions_and_keeps_their_branch() {
    for is_playing in [false, true] {
        let mut user = User::in_free_play("raft");
        let earlier = user.view.frame.at;
        user.wait(2);
        user.execute("crash n4");
        user.wait(2);

        user.send(Request::Seek { to: earlier });
        if is_playing {
            user.send(Request::Advance { to: earlier.time + Span::millis(1) });
        }
        user.execute("crash n3");
        assert!(user.has_line("crash n3") && !user.has_line("crash n4"));

        user.send(Request::SwitchBranch { branch: 0 });
        assert!(user.has_line("crash n4") && !user.has_line("crash n3"));
    }
}

#[test]
fn a_rewind_keeps_the_rest_of_a_script() {
    let mut user = User::open(RunSource::Script { text: "system raft\nrun 2s\ncrash n4".to_owned() });
    user.wait(3);
    user.send(Request::Seek { to: Default::default() });
    user.execute("crash n3");
    assert!(user.has_line("crash n4"));
}

#[test]
fn an_inverse_takes_the_place_of_its_fault() {
    let mut user = User::in_free_play("lock_queue");
    for name in ["c1", "n1"] {
        for (slot, inverse) in ["Restart", "Resume", "Reconnect"].into_iter().enumerate() {
            let mut expected = ["Crash", "Pause", "Isolate"];
            assert_eq!(primary_labels(user.node(name))[..3], expected);

            user.execute(&user.node(name).actions[slot].command.clone());
            expected[slot] = inverse;
            assert_eq!(primary_labels(user.node(name))[..3], expected);
            user.execute(&user.node(name).actions[slot].command.clone());
        }
    }
}

#[test]
fn a_holder_offers_to_pause_before_its_write() {
    for system in ["lock_queue", "lock_service", "zookeeper"] {
        let user = User::in_free_play(system);
        let holder = user.view.frame.nodes.iter().find(|node| !node.view.beliefs.is_empty()).expect("a holder");
        assert_eq!(primary_labels(holder), ["Crash", "Pause", "Isolate", "Unlock", "Pause before its next write"]);
    }
}

#[test]
fn a_failpoint_is_marked_until_it_triggers() {
    let mut user = User::in_free_play("two_phase_commit");
    let action = user.node("t1").actions[3].clone();
    assert!(action.is_primary && action.label == "Crash before sending the decision");

    user.execute(&action.command);
    assert_eq!(user.node("t1").armed_faults[0].label, action.label);
    user.wait(3);
    assert!(user.node("t1").armed_faults.is_empty() && user.node("t1").health.is_down());
}

#[test]
fn a_client_connects_to_the_chosen_server() {
    for system in ["consul", "etcd", "nacos", "raft", "replication", "zab", "zookeeper"] {
        let mut user = User::in_free_play(system);
        let action = user.node("c1").actions.iter().find(|action| action.label == "Connect to n3").expect(system);
        user.execute(&action.command.clone());
        assert_eq!(user.node("c1").view.endpoint, Some(user.node("n3").id), "{system}");
    }
}

#[test]
fn a_bad_network_costs_raft_its_leader() {
    for line in ["slow all -> all 2s", "lose all -> all 100%"] {
        let mut user = User::in_free_play("raft");
        let links = user.view.frame.links.len();
        user.execute(line);
        assert_ne!(user.view.controls.network, Some(Default::default()));
        assert_eq!(user.view.frame.links.len(), links, "unused links stay hidden");
        assert!(user.sees(|view| view.frame.stats.leader.is_none()), "{line}");
    }
}

#[test]
fn a_resource_stays_visible_when_its_first_write_is_lost() {
    let mut user = User::in_free_play("etcd");
    user.execute("c1 lock printer");
    user.wait(1);
    assert!(user.node("r1").view.is_idle);

    user.execute("c1 write printer page\ndrop c1 -> r1 Write");
    assert!(!user.node("r1").view.is_idle);
}
