//! Adding and removing nodes.

use worker_api::controls::{HEAL_ALL, Procedure};
use worker_api::frame::Outcome;
use worker_api::status::StatusLevel;
use worker_api::{Reply, Request};

use super::{User, for_systems};

/// A run whose past has a fault, so that clients have had to retry.
fn after_a_fault(system: &str) -> User {
    let mut user = User::in_free_play(system);
    for server in user.view.controls.servers.clone() {
        user.execute(&format!("crash {server}"));
        user.wait(3);
        user.execute(HEAL_ALL);
        user.wait(3);
    }
    user.wait(40);
    user
}

fn add_with_the_same_past(user: &mut User, procedure: Procedure) {
    let now = user.view.frame.at;
    let past = |user: &User| {
        let marks = user.view.timeline.marks.iter().filter(|mark| mark.at < now);
        marks.map(|mark| (mark.at, mark.text.to_string())).rev().take(300).collect::<Vec<_>>()
    };

    let before = past(user);
    user.perform(procedure);
    assert_eq!(past(user), before);
    assert_eq!(user.notice().split(' ').count(), 2, "{}", user.notice());
}

#[track_caller]
fn assert_healthy_with(user: &mut User, servers: usize) {
    user.wait(30);
    let is_healthy = user.sees(|view| view.frame.status.level == StatusLevel::Healthy);
    assert!(is_healthy, "{}", user.view.frame.status.sentence);
    assert_eq!(user.view.controls.servers.len(), servers);
    assert!(!user.view.controls.has_faults && user.view.timeline.faults.iter().all(|bar| bar.to.is_some()));
    assert_eq!(user.follow_own_link().view.frame.nodes, user.view.frame.nodes);
}

fn membership_changes(system: &str) {
    let mut user = after_a_fault(system);
    let count = user.view.controls.servers.len();
    for added in 1..=2 {
        add_with_the_same_past(&mut user, Procedure::AddServer);
        assert_healthy_with(&mut user, count + added);
    }

    let leader = format!("n{}", user.view.frame.stats.leader.map_or(1, |id| id.0 + 1));
    user.perform(Procedure::RemoveServer(leader.clone()));
    assert_healthy_with(&mut user, count + 1);
    assert!(user.node(&leader).is_absent);

    let mut user = User::at_start(system);
    user.wait(1);
    user.perform(Procedure::AddServer);
    assert_healthy_with(&mut user, count + 1);
    user.send(Request::Undo);
    assert_eq!(user.view.controls.servers.len(), count);
}
for_systems!(membership_changes: consul etcd raft swim zab zookeeper);

fn a_new_client_is_served(system: &str) {
    let mut user = after_a_fault(system);
    if system == "replication" {
        user.execute("n1 promote");
    }
    let count = user.view.controls.client_count.expect("the system has clients");
    add_with_the_same_past(&mut user, Procedure::AddClient);

    let client = user.node(&format!("c{}", count + 1)).id;
    assert!(
        user.sees(|view| view.frame.operations.iter().any(|it| it.id.client == client && it.outcome == Outcome::Ok))
    );
}
for_systems!(a_new_client_is_served: consul etcd lock_queue lock_service nacos raft replication two_phase_commit zab zookeeper);

fn the_run_restarts(system: &str) {
    let mut user = User::in_free_play(system);
    let servers = user.view.controls.servers.clone();
    assert!(user.view.controls.server_change.as_ref().is_some_and(|change| change.restarts));

    user.perform(Procedure::AddServer);
    let added = user.view.controls.servers[servers.len()].clone();
    user.perform(Procedure::RemoveServer(added));
    assert_eq!(user.view.controls.servers, servers);
}
for_systems!(the_run_restarts: bully lock_service mutex nacos replication two_phase_commit);

#[test]
fn without_a_quorum_a_server_is_not_removed() {
    let mut user = User::in_free_play("raft");
    user.execute("crash n3\ncrash n4\ncrash n5");
    user.perform(Procedure::RemoveServer("n5".to_owned()));
    assert!(user.notice().contains("cannot complete") && !user.has_line("remove-node n5"));
}

#[test]
fn the_limit_of_an_option_is_an_error() {
    let mut user = User::in_free_play("raft");
    user.send(Request::Configure { line: "option clients 8".to_owned(), amend: false });
    let reply = user.session.handle(Request::Perform { at: user.view.frame.at, procedure: Procedure::AddClient });
    assert!(matches!(reply, Reply::Error(_)));
}

#[test]
fn adding_an_unknown_server_by_hand_points_to_spares() {
    for (system, verb) in [("raft", "member"), ("etcd", "member"), ("zab", "reconfig"), ("zookeeper", "reconfig")] {
        let mut user = User::in_free_play(system);
        user.execute(&format!("c1 {verb} add n6"));
        assert!(user.notice().contains("`spares`"), "{system}: {}", user.notice());

        user.execute("c1 put x n6");
        assert!(!user.notice().contains("No effect"), "{system}: {}", user.notice());
    }
}
