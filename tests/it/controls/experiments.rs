//! Each experiment has the effect that its label promises, at the start of an opening and in free play.

use std::collections::BTreeSet;

use catalogue::SYSTEMS;
use worker_api::controls::{HEAL_ALL, Procedure};
use worker_api::frame::Position;
use worker_api::{Reply, Request, View};

use super::{User, for_systems};
use crate::chinese::Audit;

/// One line per experiment: the system, the label, and the phrases that then appear in this order among the
/// [`visible_texts`]. `heal all` stands for pressing Heal all.
const EFFECTS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/it/controls/effects.txt");

fn effects(system: &str) -> Vec<Vec<String>> {
    let table = std::fs::read_to_string(EFFECTS).expect("the table exists");
    let rows = table.lines().filter_map(|line| line.strip_prefix(system)?.strip_prefix(" | "));
    rows.map(|row| row.split(" | ").map(str::to_owned).collect()).collect()
}

/// The status, the timeline's marks and the data on each card.
fn visible_texts(view: &View, since: Position) -> Vec<String> {
    let marks = view.timeline.marks.iter().filter(|mark| (since..=view.frame.at).contains(&mark.at));
    let mut texts: Vec<String> = marks.map(|mark| mark.text.to_string()).collect();
    texts.push(view.frame.status.sentence.to_string());
    for node in &view.frame.nodes {
        texts.extend(node.view.data.iter().map(|datum| format!("{} has {} = {}.", node.name, datum.key, datum.value)));
    }
    texts
}

fn check_effect(mut user: User, index: u32, phrases: &[String]) -> Result<(), String> {
    user.perform(Procedure::Experiment(index));

    let mut since = user.view.frame.at;
    let mut story = BTreeSet::new();
    for phrase in phrases {
        if *phrase == HEAL_ALL {
            assert!(user.view.controls.experiments.is_empty(), "an offer during a fault");
            since = user.view.frame.at;
            user.execute(HEAL_ALL);
            continue;
        }
        let is_seen = user.sees(|view| {
            let texts = visible_texts(view, since);
            let has_phrase = texts.iter().any(|text| text.contains(phrase));
            story.extend(texts);
            has_phrase
        });
        if !is_seen {
            return Err(format!("`{phrase}` is not in {story:?}"));
        }
    }

    assert!(user.sees(|view| view.controls.experiments.len() == 3), "no offer after {phrases:?}");
    assert_eq!(user.view.schedule.iter().find(|entry| entry.no_effect.is_some()), None);
    Ok(())
}

fn have_their_effects(system: &str) {
    let mut failures = Vec::new();
    for (row, index) in effects(system).iter().zip(0..) {
        for user in [User::at_start(system), User::in_free_play(system)] {
            let time = user.view.frame.at.time;
            if let Err(failure) = check_effect(user, index, &row[1..]) {
                failures.push(format!("{} at {time}: {failure}", row[0]));
            }
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}
for_systems!(have_their_effects:
    bully consul etcd lock_queue lock_service mutex nacos raft replication swim two_phase_commit zab zookeeper);

#[test]
fn every_system_offers_three_in_both_languages() {
    for system in SYSTEMS.iter().map(|system| system.name()) {
        let offered = User::in_free_play(system).view.controls.experiments;
        assert_eq!(offered.len(), 3, "{system}");
        assert_eq!(offered, effects(system).iter().map(|row| row[0].as_str()).collect::<Vec<_>>());

        let mut audit = Audit::new(&[system]);
        audit.check(&offered, system, &BTreeSet::new());
        assert_eq!(audit.findings(), [""; 0]);
    }
}

#[test]
fn a_partition_names_every_node_and_one_undo_reverts_it() {
    let mut user = User::in_free_play("etcd");
    let before = user.view.schedule.clone();
    user.perform(Procedure::Experiment(1));

    let partition = user.view.schedule.iter().find(|entry| entry.line.starts_with("partition")).expect("a partition");
    assert!(user.view.frame.nodes.iter().all(|node| partition.line.contains(&node.name)), "{partition:?}");

    user.send(Request::Undo);
    assert_eq!(user.view.schedule, before);
}

#[test]
fn an_impossible_experiment_says_what_it_needs() {
    let mut user = User::in_free_play("raft");
    user.send(Request::Configure { line: "option voters 2".to_owned(), amend: false });
    let reply = user.session.handle(Request::Perform { at: user.view.frame.at, procedure: Procedure::Experiment(1) });
    assert!(matches!(reply, Reply::Error(error) if error.message.contains("three voters")));
}
