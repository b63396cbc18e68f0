//! Experiments, and adding and removing nodes. Each becomes ordinary schedule entries, and is undone as one action.

use describe::calls::TrafficControls;
use engine::Engine;
use engine::command::{Command, NodeSelector};
use engine::schedule::ScheduleEntry;
use engine::system::{self, RecordOptions};
use sim::{NodeKind, Settings, Span};
use text::{Text, text};
use worker_api::Diagnostic;
use worker_api::controls::{ClusterControls, Procedure, ServerChange};
use worker_api::frame::{Health, NodeFrame, Position};

use super::edit::{Seen, on_new_branch};
use super::rehearsal::Rehearsal;
use super::{OpenRun, REPLAY_BUDGET};
use crate::branch::Branch;
use crate::timeline::Timeline;

const CLIENTS_OPTION: &str = "clients";
/// How long a procedure waits for its requirement, and for a membership change to take effect.
const TIMEOUT: Span = Span::seconds(20);
/// A membership change starts after the first of these delays with which it succeeds. A cluster may refuse it for a
/// while after an election or another change.
const MEMBERSHIP_DELAYS: [Span; 4] = [Span::ZERO, Span::seconds(1), Span::seconds(3), Span::seconds(7)];
/// A former member runs this much longer, to answer the request and hand over its leadership.
const REMOVAL_DELAY: Span = Span::seconds(1);

/// A copy of the run at the user's position. The open run changes only when the draft is adopted.
struct Draft {
    seen: Seen,
    timeline: Timeline,
    /// Present if a node has been appended to the roster.
    settings: Option<Settings>,
    has_other_past: bool,
}

impl OpenRun {
    /// Experiments are on offer in an opening and in free play, unless a fault or a procedure is under way.
    pub(super) fn controls(&self) -> ClusterControls {
        let mut controls = self.timeline.engine().controls();
        if self.live.is_some() {
            return ClusterControls {
                experiments: Vec::new(),
                server_change: None,
                client_count: None,
                traffic: None,
                ..controls
            };
        }

        let here = self.timeline.position();
        let branch = self.branch();
        let is_untouched_opening = self.runs_opening()
            && !branch.schedule.iter().take_while(|entry| entry.at <= here).any(|entry| branch.is_user_action(entry));
        let is_pending = here >= branch.visited_until && branch.schedule.has_entries_after(here);
        if !is_untouched_opening && (controls.has_faults || is_pending || here.time < self.free_play_start()) {
            controls.experiments.clear();
        }
        controls
    }

    pub(super) fn perform(&mut self, at: Position, procedure: &Procedure) -> Result<(), Diagnostic> {
        let seen = self.seen(at);
        let mut timeline = self.timeline.branch(self.schedule_for_action(seen, at, &[]), at);
        timeline.seek(at, REPLAY_BUDGET);
        let controls = timeline.engine().controls();
        let draft = Draft { seen, timeline, settings: None, has_other_past: false };

        match (procedure, controls.server_change) {
            (Procedure::Experiment(index), _) => self.start_experiment(draft, *index),
            (Procedure::TryDifferently, _) => self.try_differently(at),
            (Procedure::AddInstance, _) => self.add_instance(draft, controls.traffic.ok_or_else(size_limit)?.standby),
            (Procedure::AddClient, _) if controls.client_count.is_some() => self.add_client(draft),
            (Procedure::AddClient, _) | (_, None) => Err(size_limit()),
            (_, Some(ServerChange { option, restarts: true })) => {
                let step = if *procedure == Procedure::AddServer { 1 } else { -1 };
                let count = self.resized(&option, step)?.number(&option);
                self.configure(&format!("option {option} {count}"), false)
            }
            (Procedure::AddServer, Some(change)) => self.add_server(draft, &change.option),
            (Procedure::RemoveServer(_), _) if controls.servers.len() == 1 => Err(size_limit()),
            (Procedure::RemoveServer(server), _) => self.change_membership(draft, server, false),
        }
    }

    fn start_experiment(&mut self, draft: Draft, index: u32) -> Result<(), Diagnostic> {
        let mut rehearsal = Rehearsal::new(&draft.timeline);
        let unknown = || Diagnostic::new("unknown experiment", "choose one of those on offer");
        let experiment = rehearsal.engine().experiment(index).ok_or_else(unknown)?;

        // An opening's script may have left a fault, which would blur the effect. Otherwise this adds no entry.
        rehearsal.execute(Command::RecoverAll);
        if rehearsal.engine().is_workload_on() == Some(!experiment.has_workload) {
            rehearsal.execute(Command::BackgroundWorkload { is_on: experiment.has_workload });
        }

        let script = rehearsal.poll(TIMEOUT, |engine| engine.experiment_script(index)).ok_or_else(|| {
            let requirement = Text::from(experiment.requirement);
            Diagnostic::new(
                text!("this experiment needs {requirement}"),
                "undo your last action, or open a new cluster",
            )
        })?;
        let start = rehearsal.engine().position();
        rehearsal.play(self.system.name(), &script)?;

        self.adopt_draft(draft, rehearsal.entries, start, experiment.label.into());
        Ok(())
    }

    fn add_client(&mut self, mut draft: Draft) -> Result<(), Diagnostic> {
        let client = self.new_node(&mut draft, NodeKind::Client, CLIENTS_OPTION)?;
        let at = draft.seen.at;
        let entry = ScheduleEntry { at, command: Command::AddNode { node: NodeSelector::new(&client) } };
        self.adopt_draft(draft, vec![entry], at, text!("Add {node}", node = client));
        Ok(())
    }

    /// Starts the standby instance, or else a new one.
    fn add_instance(&mut self, mut draft: Draft, standby: Option<String>) -> Result<(), Diagnostic> {
        let is_new = standby.is_none();
        let instance = match standby {
            Some(instance) => instance,
            None => self.new_node(&mut draft, NodeKind::Instance, TrafficControls::STANDBY_OPTION)?,
        };

        let at = draft.seen.at;
        let node = NodeSelector::new(&instance);
        let addition = is_new.then(|| Command::AddNode { node: node.clone() });
        let commands = addition.into_iter().chain([Command::Input { node, text: "start".to_owned() }]);
        let entries = commands.map(|command| ScheduleEntry { at, command }).collect();
        self.adopt_draft(draft, entries, at, text!("Add {node}", node = instance));
        Ok(())
    }

    /// Prefers a server that is already running without being a member.
    fn add_server(&mut self, mut draft: Draft, option: &str) -> Result<(), Diagnostic> {
        let members = draft.timeline.engine().members();
        let is_spare = |node: &NodeFrame| node.health == Health::Up && !node.is_absent && !members.contains(&node.name);
        let server = match draft.find_node(NodeKind::Server, is_spare) {
            Some(spare) => spare,
            None => self.new_node(&mut draft, NodeKind::Server, option)?,
        };
        self.change_membership(draft, &server, true)
    }

    /// A change that the cluster does not accept is requested all the same, so that the user sees it fail.
    fn change_membership(&mut self, draft: Draft, server: &str, is_joining: bool) -> Result<(), Diagnostic> {
        let label = if is_joining { text!("Add {node}", node = server) } else { text!("Remove {node}", node = server) };
        let is_done = |engine: &dyn Engine| engine.members().iter().any(|name| name == server) == is_joining;

        let mut first_attempt = None;
        for delay in MEMBERSHIP_DELAYS {
            let mut rehearsal = Rehearsal::new(&draft.timeline);
            rehearsal.run(delay);
            let start = rehearsal.engine().position();
            let Some(script) = rehearsal.engine().membership_script(server, is_joining) else { continue };
            rehearsal.play(self.system.name(), &script)?;
            if rehearsal.poll(TIMEOUT, |engine| is_done(engine).then_some(())).is_none() {
                first_attempt.get_or_insert((rehearsal.entries, start));
                continue;
            }

            if !is_joining {
                rehearsal.run(REMOVAL_DELAY);
                rehearsal.execute(Command::RemoveNode { node: NodeSelector::new(server) });
            }
            self.adopt_draft(draft, rehearsal.entries, start, label);
            return Ok(());
        }

        let (entries, start) = first_attempt.ok_or_else(|| {
            Diagnostic::new("no node can request this change", "restart a client, or change the size under Options")
        })?;
        self.adopt_draft(draft, entries, start, label.clone());
        self.notice = Some(text!("{label}: the cluster cannot complete the change in its present state"));
        Ok(())
    }

    /// Returns an absent node that has never run. If there is none, replays the draft with one more in its roster.
    fn new_node(&self, draft: &mut Draft, kind: NodeKind, option: &str) -> Result<String, Diagnostic> {
        let entries = draft.timeline.schedule().entries();
        if let Some(unused) = draft.find_node(kind, |node| node.is_absent && !adds_or_removes(entries, &node.name)) {
            return Ok(unused);
        }

        let mut settings = self.resized(option, 1)?;
        let roster = self.system.roster(&settings);
        let name = roster.name(roster.of_kind(kind).last().ok_or_else(size_limit)?).to_owned();
        if draft.timeline.engine().find_node(&name).is_some() {
            return Err(size_limit());
        }
        settings.absent.push(name.clone());

        let start = self.system.start(&settings, RecordOptions::default());
        let mut timeline = Timeline::new(start, draft.timeline.schedule().clone());
        timeline.seek(draft.seen.at, REPLAY_BUDGET);
        let progress = |engine: &dyn Engine| (engine.event_count(), engine.ok_count(), engine.last_activity());
        draft.has_other_past = progress(timeline.engine()) != progress(draft.timeline.engine());
        draft.timeline = timeline;
        draft.settings = Some(settings);
        Ok(name)
    }

    /// Returns the settings with a number of nodes changed by `step`.
    fn resized(&self, option: &str, step: i64) -> Result<Settings, Diagnostic> {
        let mut settings = self.branch().settings.clone();
        let count = settings.number(option).checked_add_signed(step).ok_or_else(size_limit)?;
        system::set_option(self.system, &mut settings, option, &count.to_string()).map_err(|_| size_limit())?;
        system::validate(self.system, &settings)?;
        Ok(settings)
    }

    /// Continues with the draft and these entries, and moves the cursor to `start`. Another roster needs a new branch.
    fn adopt_draft(&mut self, draft: Draft, entries: Vec<ScheduleEntry>, start: Position, label: Text) {
        let Draft { seen, timeline, settings, has_other_past } = draft;
        let mut schedule = timeline.schedule().clone();
        for entry in entries {
            schedule.insert(entry);
        }

        let in_place = self.continues_branch(seen, seen.at, &schedule);
        if let Some(settings) = settings {
            self.push_undo(seen.at, label.clone());
            let id = self.branches.len() as u32;
            let child = self.branch().child(id, label.clone(), schedule, seen.at);
            self.branches.push(Branch { settings, source_script: None, ..child });
            self.reopen(id, start);
        } else {
            self.adopt_schedule(schedule, seen.at, seen.at, in_place, label.clone());
            self.seek(start);
        }

        self.notice = Some(match (has_other_past, in_place) {
            (true, _) => text!("{label}. The run was replayed with this node, and its past differs"),
            (false, true) => label,
            (false, false) => on_new_branch(&label),
        });
    }
}

impl Draft {
    /// Returns the name of the first matching node that the schedule is not about to remove.
    fn find_node(&self, kind: NodeKind, matches: impl Fn(&NodeFrame) -> bool) -> Option<String> {
        let pending = &self.timeline.schedule().entries()[self.timeline.executed_entries()..];
        let mut nodes = self.timeline.engine().frame().nodes.into_iter();
        let found = nodes.find(|node| node.kind == kind && matches(node) && !adds_or_removes(pending, &node.name));
        found.map(|node| node.name)
    }
}

fn adds_or_removes(entries: &[ScheduleEntry], name: &str) -> bool {
    entries.iter().any(|entry| match &entry.command {
        Command::AddNode { node } | Command::RemoveNode { node } => node.0 == name,
        _ => false,
    })
}

fn size_limit() -> Diagnostic {
    Diagnostic::new("this run has reached its limit for such nodes", "see the sizes under Options")
}
