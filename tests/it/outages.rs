//! The page calls a wait stuck only if it is, blames the node that blocks, and forecasts repairs exactly.

use std::fmt::Write as _;

use catalogue::SYSTEMS;
use describe::WaitsFor;
use describe::board::{Cell, SectionBody};
use engine::Engine;
use engine::command::Command;
use engine::lexer::Lexer;
use engine::script::Script;
use engine::system::{RecordOptions, Settings, System};
use lab::fuzz::{Fuzzer, StepKind};
use lab::outage::HORIZON;
use lab::session::Session;
use lab::timeline::Timeline;
use sim::{NodeId, Span, Time};
use worker_api::frame::{Frame, Position};
use worker_api::outage::{HealOutcome, Outage, WhatIf};
use worker_api::{Reply, Request, RunSource};

use crate::search_size;

/// The times after a run's last fault at which the page's statements are checked.
const INSTANTS: [Span; 5] = [Span::millis(1), Span::millis(300), Span::seconds(2), Span::seconds(8), Span::seconds(20)];

/// A script's run at one position: in a session, and independently on a timeline.
struct Run {
    session: Session,
    frame: Frame,
    timeline: Timeline,
}

impl Run {
    /// Opens a script at its end.
    fn new(text: &str) -> Run {
        Run::open(text, None)
    }

    fn open(text: &str, at: Option<Position>) -> Run {
        let script = Script::parse(text).unwrap_or_else(|error| panic!("{error}\n{text}"));
        let options = RecordOptions { headless: true, ..RecordOptions::default() };
        let playback = catalogue::play(&script, options).unwrap_or_else(|error| panic!("{error}\n{text}"));
        let at = at.unwrap_or(playback.end);
        let mut session = Session::new(SYSTEMS);
        let frame = frame_of(session.handle(Request::Open { source: RunSource::Resume { text: text.to_owned(), at } }));
        let mut timeline = Timeline::new(playback.system.start(&playback.settings, options), playback.schedule);
        timeline.seek(at, u64::MAX);
        Run { session, frame, timeline }
    }

    fn seek(&mut self, to: Position) {
        self.frame = frame_of(self.session.handle(Request::Seek { to }));
        self.timeline.seek(self.frame.at, u64::MAX);
    }

    fn what_ifs(&mut self) -> Vec<WhatIf> {
        let Reply::WhatIfs(what_ifs) = self.session.handle(Request::WhatIfs) else { panic!("not a forecast") };
        what_ifs
    }

    /// Executes `lines` on a copy, continues with the rest of the script, and checks the outage after every step.
    fn time_to_end(&self, lines: &str, outage: &Outage) -> Option<Span> {
        let mut replay = self.timeline.replay_from_cursor();
        for line in lines.lines() {
            let command = Command::parse(&mut Lexer::new(line)).expect("a valid repair");
            let _no_effect = replay.engine_mut().execute(&command);
        }
        let start = self.frame.at.time;
        while replay.engine().is_outage_active(outage) {
            replay.step(start + HORIZON)?;
        }
        Some(replay.engine().position().time.since(start))
    }
}

fn frame_of(reply: Reply) -> Frame {
    let Reply::View(view) = reply else { panic!("{reply:?}") };
    view.frame
}

/// The fuzzer's plan for a seed as a script, cut off after one of its faults, and the time of that fault.
///
/// Recoveries are left out, so that faults accumulate. For an even seed they follow after the last of the [`INSTANTS`].
fn faulty_script(system: &'static dyn System, seed: u64) -> Option<(String, Time)> {
    let plan = Fuzzer { system, settings: Settings::defaults(system.options()), fixed_options: Vec::new() }.plan(seed);
    let faults: Vec<usize> = (0..plan.steps.len()).filter(|index| plan.steps[*index].kind == StepKind::Fault).collect();
    let last = *faults.get(faults.len().saturating_sub(1 + seed as usize % 2))?;
    let mut text = format!("system {}\nseed {seed}\n", system.name());
    for (name, value) in plan.settings.values() {
        writeln!(text, "option {name} {value}").ok()?;
    }
    let engine = system.start(&plan.settings, RecordOptions::default());
    let (mut time, mut recoveries) = (Time::ZERO, String::new());
    for step in &plan.steps[..=last] {
        time += step.gap;
        writeln!(text, "run {}", step.gap).ok()?;
        if engine.validate_command(&step.command).is_ok() {
            let lines = if step.kind == StepKind::Recovery { &mut recoveries } else { &mut text };
            writeln!(lines, "{}", step.command).ok()?;
        }
    }
    if seed.is_multiple_of(2) && !recoveries.is_empty() {
        write!(text, "run 21s\n{recoveries}").ok()?;
    }
    Some((text, time))
}

/// The false statements that were found, and how many statements of each kind were checked.
#[derive(Default)]
struct Audit {
    errors: Vec<String>,
    stuck: usize,
    blamed: usize,
    forecasts: usize,
}

impl Audit {
    fn check_run(&mut self, text: &str, last_fault: Time, seed: u64) {
        let at = |delay: Span| Position { time: last_fault + delay, seq: u32::MAX };
        let mut run = Run::open(text, Some(at(INSTANTS[0])));
        let (engine, mut frames) = (run.timeline.engine().fork(), Vec::new());
        for (index, delay) in INSTANTS.into_iter().enumerate() {
            run.seek(at(delay));
            self.check_blame(&run.frame);
            // Forecasts are expensive, so each seed checks those of one instant.
            if index == seed as usize % INSTANTS.len() {
                self.check_forecasts(&mut run);
            }
            frames.push(run.frame.clone());
        }
        self.check_stuck(engine, &frames);
    }

    /// Continues `engine` without commands, and checks after every event that whatever a frame calls stuck lasts for
    /// the whole horizon from that frame on.
    fn check_stuck(&mut self, mut engine: Box<dyn Engine>, frames: &[Frame]) {
        let blocked = |frame: &Frame| frame.waits.iter().filter(|wait| wait.blocked_reason.is_some()).count();
        let counts = frames.iter().map(|frame| (frame, frame.outages.len() + blocked(frame)));
        let frames: Vec<&Frame> = counts
            .inspect(|(_, count)| self.stuck += count)
            .filter(|(_, count)| *count > 0)
            .map(|(frame, _)| frame)
            .collect();
        let Some(end) = frames.last().map(|frame| frame.at.time + HORIZON) else { return };
        while engine.next_event_time().is_some_and(|next| next <= end) && engine.step() {
            let (now, waits, unmet) = (engine.position(), engine.waits(), engine.unmet_requirements());
            let has_ended = |outage: &&Outage| {
                !unmet.iter().any(|need| need.reachable_from == outage.waiter && need.description == outage.missing)
                    && !waits.iter().any(|wait| wait.waiter.node == outage.waiter && wait.description == outage.missing)
            };
            let is_over = |wait: &&WaitsFor| {
                let is_same = |other: &WaitsFor| {
                    (other.waiter.node, &other.waiter.name, &other.description)
                        == (wait.waiter.node, &wait.waiter.name, &wait.description)
                };
                wait.blocked_reason.is_some() && !waits.iter().any(is_same)
            };
            for frame in frames.iter().filter(|frame| frame.at < now && now.time <= frame.at.time + HORIZON) {
                let outage = frame.outages.iter().find(has_ended).map(|outage| &outage.description);
                if let Some(text) = outage.or_else(|| frame.waits.iter().find(is_over)?.blocked_reason.as_ref()) {
                    return self
                        .errors
                        .push(format!("at {}: \"{text}\" ends by itself at {}", frame.at.time, now.time));
                }
            }
        }
    }

    /// A wait for a lock, and so an outage about it, may blame only a current holder of that lock.
    fn check_blame(&mut self, frame: &Frame) {
        for wait in &frame.waits {
            let description = wait.description.replace('"', "");
            let Some(lock) = description.strip_prefix("lock ") else { continue };
            let holders = holders(frame, lock);
            for blamed in wait.nodes() {
                self.blamed += 1;
                if !holders.contains(&blamed) {
                    self.errors.push(format!("at {}: {wait:?} blames none of the holders {holders:?}", frame.at.time));
                }
            }
        }
    }

    /// A repair must end the outage after exactly the forecast time. One that "would not help" must not end it, or no
    /// sooner than the script does anyway.
    fn check_forecasts(&mut self, run: &mut Run) {
        for WhatIf { heal_command, outcome, .. } in run.what_ifs() {
            self.forecasts += 1;
            let outage = &Outage::to_repair(&run.frame).expect("a forecast is about an outage");
            let actual = run.time_to_end(&heal_command, outage);
            let is_true = match outcome {
                HealOutcome::Recovers { after, .. } => actual == Some(after),
                HealOutcome::StillUnavailable { .. } => {
                    actual.is_none_or(|actual| run.time_to_end("", outage).is_some_and(|anyway| anyway <= actual))
                }
            };
            if !is_true {
                let at = run.frame.at.time;
                self.errors.push(format!("at {at}: `{heal_command}` is forecast as {outcome:?}, and takes {actual:?}"));
            }
        }
    }
}

/// The nodes that the page shows as holding a lock or being offered it: on the board, or else at the lock's node.
fn holders(frame: &Frame, lock: &str) -> Vec<NodeId> {
    let rows = match frame.board.iter().find(|section| section.title == "Locks").map(|section| &section.body) {
        Some(SectionBody::Table { columns, rows, .. }) if columns[1] == "client" => &rows[..],
        _ => &[],
    };
    let rows: Vec<&[Cell]> = rows.iter().map(|row| &row.cells[..]).filter(|row| row[0] == Cell::code(lock)).collect();
    if rows.is_empty() {
        let queues = frame.nodes.iter().flat_map(|node| &node.view.queues).filter(|queue| queue.resource == lock);
        return queues.flat_map(|queue| &queue.holders).filter_map(|holder| holder.node).collect();
    }
    let holder = |row: &[Cell]| match row {
        [_, Cell::Nodes(nodes), Cell::Status(_, state), ..] if ["holder", "offered"].contains(&state.as_str()) => {
            nodes.first().copied()
        }
        _ => None,
    };
    rows.into_iter().filter_map(holder).collect()
}

#[test]
fn in_fuzzed_runs_stuck_outages_persist_and_forecasts_are_correct() {
    let (mut failures, mut audit) = (Vec::new(), Audit::default());
    for system in SYSTEMS {
        for seed in 1..=search_size(8, 120) {
            let Some((text, last_fault)) = faulty_script(*system, seed) else { continue };
            audit.check_run(&text, last_fault, seed);
            if !audit.errors.is_empty() {
                failures.push((format!("{} seed {seed}: {}", system.name(), audit.errors[0]), text));
                audit.errors.clear();
            }
        }
    }
    let (errors, scripts): (Vec<String>, Vec<String>) = failures.into_iter().unzip();
    assert!(
        errors.is_empty(),
        "{}\n\nThe first scripts:\n{}",
        errors.join("\n"),
        scripts[..scripts.len().min(3)].join("\n")
    );
    let counts = [audit.stuck, audit.blamed, audit.forecasts];
    assert!(counts.iter().all(|count| *count >= 10), "too few stuck waits, blames or forecasts: {counts:?}");
}

#[test]
fn a_paused_client_that_has_lost_the_lock_is_not_blamed() {
    for system in ["etcd", "zookeeper", "consul", "lock_queue", "lock_service"] {
        let lock = |client: &str| format!("{client} lock printer\nrun 1s\n");
        let text =
            format!("system {system}\noption clients 3\nat 12s\n{}{}{}pause c1\n", lock("c1"), lock("c2"), lock("c3"));
        let (mut run, mut audit, mut blamed) = (Run::new(&text), Audit::default(), Vec::new());
        for second in 16..60 {
            run.seek(Position::at(Time::ZERO + Span::seconds(second)));
            audit.check_blame(&run.frame);
            let waits = run.frame.waits.iter().filter(|wait| wait.description.starts_with("lock "));
            blamed.extend(waits.flat_map(WaitsFor::nodes).map(|id| run.timeline.engine().node_name(id)));
        }
        blamed.dedup();
        assert_eq!(audit.errors, [""; 0], "{system}");
        assert!(blamed.len() == 2 && blamed[0] == "c1", "{system}: first c1 is blamed, then its successor: {blamed:?}");
    }
}

#[test]
fn nacos_still_has_no_leader_after_the_request_that_needed_one_has_failed() {
    let mut run = Run::new("system nacos\nat 10s\ncrash n1\ncrash n2\ncrash n3\nc1 put app.yaml 1\nrun 1ms\n");
    assert!(run.frame.cluster_outage().is_some());
    run.seek(Position::at(Time::ZERO + Span::seconds(60)));
    assert!(run.frame.cluster_outage().is_some() && run.frame.stats.operations[0] == 0);
}

#[test]
fn a_repair_that_helps_together_with_a_later_command_is_forecast_to_help() {
    let text = "system zab\nat 5s\ncrash n1\ncrash n2\ncrash n3\ncrash n4\nat 20s\nrestart n4\n";
    let (mut run, mut audit) = (Run::open(text, Some(Position::at(Time::ZERO + Span::seconds(15)))), Audit::default());
    assert_eq!(run.what_ifs()[0].heal_command, "restart n1");
    audit.check_forecasts(&mut run);
    assert_eq!(audit.errors, [""; 0]);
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
    assert!(!run.timeline.engine().outages().is_empty());
    assert_eq!(run.frame.outages, []);
}

#[test]
fn the_effective_repair_comes_first_among_many_irrelevant_faults() {
    let slow: String = (1..=5).flat_map(|a| (a + 1..=5).map(move |b| format!("slow n{a} n{b} 5ms\n"))).collect();
    let mut run = Run::new(&format!("system zab\nuntil synced x4\n{slow}partition n1 n2 | n3 n4 | n5\nrun 30s\n"));
    let what_ifs = run.what_ifs();
    assert_eq!(what_ifs.len(), 1);
    assert_eq!(what_ifs[0].heal_command, "heal n1 n2 | n3 n4 | n5");
    assert!(matches!(what_ifs[0].outcome, HealOutcome::Recovers { .. }));
}

#[test]
fn a_blocked_minority_gets_its_repair_although_the_cluster_has_a_leader() {
    let mut run =
        Run::new("system raft\noption voters 5\nuntil elected\nslow n1 n3 5ms\npartition n1 n2 | n3 n4 n5\nrun 20s\n");
    assert!(run.frame.stats.leader.is_some());
    assert!(run.frame.outages.iter().all(|outage| outage.waiter.is_some()), "{:?}", run.frame.outages);
    let what_ifs = run.what_ifs();
    assert_eq!(what_ifs[0].heal_command, "heal n1 n2 | n3 n4 n5");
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
