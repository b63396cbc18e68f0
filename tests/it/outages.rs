//! The page calls a wait stuck only if it is, blames the node that blocks, and forecasts repairs exactly.

use std::fmt::Write as _;

use catalogue::SYSTEMS;
use engine::Engine;
use engine::command::Command;
use engine::lexer::Lexer;
use engine::script::Script;
use engine::system::{RecordOptions, Settings, System};
use lab::fuzz::{Fuzzer, StepKind};
use lab::outage::HORIZON;
use lab::session::Session;
use sim::{NodeId, Span, Time};
use worker_api::frame::{Frame, Position};
use worker_api::outage::{HealOutcome, WhatIf};
use worker_api::{Reply, Request, RunSource};

use crate::search_size;

/// A script's run at its end: in a session, and independently on an engine.
struct Run {
    session: Session,
    frame: Frame,
    engine: Box<dyn Engine>,
}

impl Run {
    fn new(text: &str) -> Run {
        let script = Script::parse(text).unwrap_or_else(|error| panic!("{error}\n{text}"));
        let options = RecordOptions { headless: true, ..RecordOptions::default() };
        let playback = catalogue::play(&script, options).unwrap_or_else(|error| panic!("{error}\n{text}"));
        let mut session = Session::new(SYSTEMS);
        let source = RunSource::Resume { text: text.to_owned(), at: playback.end };
        let frame = frame_of(session.handle(Request::Open { source }));
        Run { session, frame, engine: playback.engine }
    }

    fn what_ifs(&mut self) -> Vec<WhatIf> {
        let Reply::WhatIfs(what_ifs) = self.session.handle(Request::WhatIfs) else { panic!("not a forecast") };
        what_ifs
    }

    /// Executes `lines` on a copy, and checks `is_active` after every event. Returns the time until it is false.
    fn time_to_end(&self, lines: &str, is_active: impl Fn(&dyn Engine) -> bool) -> Option<Span> {
        let mut engine = self.engine.fork();
        for line in lines.lines() {
            let _no_effect = engine.execute(&Command::parse(&mut Lexer::new(line)).expect("a valid repair"));
        }
        let start = engine.position().time;
        while is_active(engine.as_ref()) {
            engine.next_event_time().filter(|next| *next <= start + HORIZON)?;
            engine.step();
        }
        Some(engine.position().time.since(start))
    }
}

fn frame_of(reply: Reply) -> Frame {
    let Reply::View(view) = reply else { panic!("{reply:?}") };
    view.frame
}

/// The fuzzer's plan for a seed as a script, cut off shortly after one of its faults.
fn faulty_script(system: &'static dyn System, seed: u64) -> Option<String> {
    let plan = Fuzzer { system, settings: Settings::defaults(system.options()), fixed_options: Vec::new() }.plan(seed);
    let faults: Vec<usize> = (0..plan.steps.len()).filter(|index| plan.steps[*index].kind == StepKind::Fault).collect();
    let last = *faults.get(faults.len().checked_sub(1 + seed as usize % 2)?)?;
    let mut text = format!("system {}\nseed {seed}\n", system.name());
    for (name, value) in plan.settings.values() {
        writeln!(text, "option {name} {value}").ok()?;
    }
    let engine = system.start(&plan.settings, RecordOptions::default());
    for step in &plan.steps[..=last] {
        writeln!(text, "run {}", step.gap).ok()?;
        // Leave out the recoveries, so that faults accumulate.
        if step.kind != StepKind::Recovery && engine.validate_command(&step.command).is_ok() {
            writeln!(text, "{}", step.command).ok()?;
        }
    }
    Some(text + ["run 1ms\n", "run 300ms\n", "run 8s\n"][seed as usize % 3])
}

/// Returns the false statements about a run's end.
fn false_statements(run: &mut Run) -> Vec<String> {
    let mut found = Vec::new();
    for outage in &run.frame.outages {
        if let Some(after) = run.time_to_end("", |engine| engine.is_outage_active(outage)) {
            found.push(format!("\"{}\" ends by itself after {after}", outage.description));
        }
    }
    for wait in &run.frame.waits {
        let is_active = |engine: &dyn Engine| {
            engine.waits().iter().any(|other| {
                (other.waiter.node, &other.waiter.name, &other.description)
                    == (wait.waiter.node, &wait.waiter.name, &wait.description)
            })
        };
        if let Some(reason) = &wait.blocked_reason
            && let Some(after) = run.time_to_end("", is_active)
        {
            found.push(format!("\"{reason}\" ends by itself after {after}"));
        }
    }
    found.extend(false_blame(&run.frame));
    for WhatIf { heal_command, outcome, .. } in run.what_ifs() {
        let actual = run.time_to_end(&heal_command, |engine| engine.is_outage_active(&run.frame.outages[0]));
        let forecast = match outcome {
            HealOutcome::Recovers { after, .. } => Some(after),
            HealOutcome::StillUnavailable { .. } => None,
        };
        if forecast != actual {
            found.push(format!("`{heal_command}` is forecast to take {forecast:?}, and takes {actual:?}"));
        }
    }
    found
}

/// An outage about a lock must blame a node that is in the lock's queue, as its holder or as a waiter.
fn false_blame(frame: &Frame) -> Option<String> {
    frame.outages.iter().find_map(|outage| {
        let wait =
            frame.waits.iter().find(|wait| wait.waiter.node == outage.waiter && wait.description == outage.missing)?;
        let is_about = |resource: &str| outage.missing.replace('"', "") == format!("lock {resource}");
        let queues = frame.nodes.iter().flat_map(|node| &node.view.queues).filter(|queue| is_about(&queue.resource));
        let queued: Vec<_> = queues
            .flat_map(|queue| {
                queue.holders.iter().map(|holder| holder.node).chain(queue.waiters.iter().map(|waiter| waiter.node))
            })
            .flatten()
            .collect();
        let is_false = !queued.is_empty() && wait.nodes().any(|blamed| !queued.contains(&blamed));
        is_false.then(|| format!("\"{}\" blames a node that is not in the lock's queue", outage.description))
    })
}

#[test]
fn in_fuzzed_runs_nothing_stuck_ends_by_itself_and_every_forecast_comes_true() {
    let (mut failures, mut outages) = (Vec::new(), 0);
    for system in SYSTEMS {
        for text in (1..=search_size(6, 120)).filter_map(|seed| faulty_script(*system, seed)) {
            let mut run = Run::new(&text);
            outages += run.frame.outages.len();
            let found = false_statements(&mut run);
            if !found.is_empty() {
                failures.push(format!("{}\n{text}", found.join("\n")));
            }
        }
    }
    assert!(
        failures.is_empty(),
        "{} runs, the first ones:\n{}",
        failures.len(),
        failures[..failures.len().min(3)].join("\n")
    );
    assert!(outages >= 10, "only {outages} outages were checked");
}

#[test]
fn a_majority_is_never_called_stuck_while_it_elects_a_leader() {
    let mut run = Run::new("system zab\nuntil synced x4\npartition n4 n5 | n1 n2 n3\n");
    while run.frame.stats.leader.is_none_or(|leader| leader.0 > 2) {
        assert!(run.frame.at.time < Time::ZERO + Span::seconds(30), "the majority elects a leader");
        run.frame = frame_of(run.session.handle(Request::Step { events: 1 }));
        let blocked = run.frame.waits.iter().filter(|wait| wait.blocked_reason.is_some()).map(|wait| wait.waiter.node);
        for waiter in run.frame.outages.iter().map(|outage| outage.waiter).chain(blocked) {
            assert!(waiter.is_some_and(|node| node.0 > 2), "{:?}", run.frame.outages);
        }
    }
    let later = frame_of(run.session.handle(Request::Seek { to: Position::at(run.frame.at.time + Span::seconds(30)) }));
    let blocked = later.waits.iter().filter(|wait| wait.blocked_reason.is_some());
    assert_eq!(blocked.map(|wait| wait.waiter.node).collect::<Vec<_>>(), [Some(NodeId(3)), Some(NodeId(4))]);
}

#[test]
fn waiting_for_a_paused_lock_holder_is_not_stuck_if_its_lease_expires() {
    let run = Run::new("system etcd\nrun 3s\nc1 lock printer\nrun 1s\nc2 lock printer\nrun 1s\npause c1\nrun 1s\n");
    assert!(!run.engine.outages().is_empty());
    assert_eq!(run.frame.outages, []);
}

#[test]
fn the_repair_that_matters_comes_first_among_many_harmless_faults() {
    let slow: String = (1..=5).flat_map(|a| (a + 1..=5).map(move |b| format!("slow n{a} n{b} 5ms\n"))).collect();
    let mut run = Run::new(&format!("system zab\nuntil synced x4\n{slow}partition n1 n2 | n3 n4 | n5\nrun 30s\n"));
    let what_ifs = run.what_ifs();
    assert_eq!(what_ifs.len(), 1);
    assert_eq!(what_ifs[0].heal_command, "heal n1 n2 | n3 n4 | n5");
    assert!(matches!(what_ifs[0].outcome, HealOutcome::Recovers { .. }));
}

#[test]
fn repairs_that_help_only_together_are_one_row() {
    let mut run = Run::new("system zab\nuntil synced x4\ncrash n1\ncrash n2\ncrash n3\ncrash n4\nrun 30s\n");
    assert_eq!(run.what_ifs()[0].heal_command, "restart n1\nrestart n2");
}

#[test]
fn a_cluster_without_a_leader_is_unavailable_until_it_has_one() {
    let mut run = Run::new("system raft\nuntil elected\nrun 1s\n");
    assert_eq!(run.frame.stats.unavailable, None);
    assert_eq!(run.frame.stats.first_election, run.frame.stats.leaderless);
    let at_boot = frame_of(run.session.handle(Request::Seek { to: Position::default() }));
    assert_eq!(at_boot.stats.unavailable.as_deref(), Some("No leader"));
}
