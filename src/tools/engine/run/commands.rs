//! Executes commands by translating them to kernel actions.

use describe::Describe;
use sim::{Action, Fault, Health, Interrupt, LinkFaults, NoEffect, NodeId, QueuedEvent, Span};
use text::{Diagnostic, Text, text};
use worker_api::MarkKind;

use super::Run;
use crate::CommandExecution;
use crate::action_text::describe_line;
use crate::command::{Command, LinkSelector, NodeSelector};
use crate::lexer::unknown_name;
use crate::recorder::faults::ActiveCommand;

impl<P: Describe> CommandExecution for Run<P> {
    fn validate_command(&self, command: &Command) -> Result<(), Diagnostic> {
        self.validate_command_names(command)
    }

    fn execute(&mut self, command: &Command) -> Result<(), NoEffect> {
        if self.recorder.skips_trace() {
            let outcome = self.dispatch(command);
            self.after_step(None);
            return outcome;
        }
        let active_command = || ActiveCommand { line: command.to_string(), heal_command: self.heal_command(command) };
        self.recorder.active_command = command.is_fault().then(active_command);
        let outcome = self.dispatch(command);
        let active_command = self.recorder.active_command.take();
        if outcome.is_ok() {
            let now = self.world.now();
            match active_command {
                Some(ActiveCommand { line, .. }) => self.recorder.add_mark(now, Text::verbatim(line), MarkKind::Fault),
                None if command.is_fault() => self.recorder.timeline.pacing.reset_repeats(now),
                None => {}
            }
            if changes_network(command) {
                let since = (self.world.now(), describe_line(&command.to_string(), &self.zones.topology));
                self.recorder.operations.counts.clear();
                self.recorder.operations.counted_since = Some(since);
            }
        }
        self.after_step(self.recorder.has_viewer.then(|| command.to_string()).as_deref());
        outcome
    }
}

impl<P: Describe> Run<P> {
    /// Injects all faults. Succeeds if at least one has an effect.
    fn inject_all(&mut self, faults: Vec<Fault>) -> Result<(), NoEffect> {
        let mut outcome = Err(NoEffect(text!("there is nothing to change")));
        for fault in faults {
            // A resumed client executes the commands that it got meanwhile.
            if let Fault::Resume { node } = fault
                && self.world.host(node).health == Health::Paused
            {
                self.recorder.operations.set_missed_request(node, false);
            }

            let is_redundant = self.is_redundant_fault(&fault);
            let result = self.apply(Action::Fault(fault));
            let result = if is_redundant { Err(NoEffect(text!("it already has that value"))) } else { result };
            if outcome.is_err() {
                outcome = result;
            }
        }
        outcome
    }

    /// Whether a fault sets a value that is already set. It is still applied, because released traces contain it.
    fn is_redundant_fault(&self, fault: &Fault) -> bool {
        let faults_of = |from, to| self.world.network().faults(from, to);
        match *fault {
            Fault::Delay { from, to, by } => faults_of(from, to).extra_delay == by,
            Fault::PacketLoss { from, to, percent } => faults_of(from, to).loss_percent == percent,
            Fault::Duplication { from, to, percent } => faults_of(from, to).duplicate_percent == percent,
            Fault::LimitBandwidth { from, to, bandwidth } => faults_of(from, to).bandwidth == bandwidth,
            Fault::SlowDisk { node, by } => self.world.host(node).extra_sync_latency() == by,
            Fault::SkewClock { node, ppm } => self.world.host(node).clock.ppm == ppm,
            Fault::StepClock { by_micros, .. } => by_micros == 0,
            _ => false,
        }
    }

    fn cut_between(&mut self, sides: &[Vec<NodeId>]) -> Result<(), NoEffect> {
        let mut directions = directions_between(sides);
        directions.retain(|(from, to)| !self.world.network().faults(*from, *to).cut);
        let cuts = directions.into_iter().map(|(from, to)| Fault::Cut { from, to });
        self.inject_all(cuts.collect()).map_err(|_| NoEffect(text!("these links are already cut")))
    }

    fn heal_between(&mut self, sides: &[Vec<NodeId>]) -> Result<(), NoEffect> {
        let mut directions = directions_between(sides);
        directions.retain(|(from, to)| self.world.network().faults(*from, *to).cut);
        self.inject_all(directions.into_iter().map(|(from, to)| Fault::Heal { from, to }).collect())
    }

    /// Returns two sides: the selected nodes, and all others.
    fn isolation_sides(&self, selector: &NodeSelector) -> Result<[Vec<NodeId>; 2], NoEffect> {
        let inside = self.resolve_nodes(selector)?;
        let outside = self.world.roster().ids().filter(|other| !inside.contains(other)).collect();
        Ok([inside, outside])
    }

    /// The line that would heal a command's fault, with roles replaced by the nodes that have them now.
    fn heal_command(&self, command: &Command) -> String {
        let Some(mut inverse) = command.inverse() else { return String::new() };
        for selector in inverse.selectors_mut() {
            if let Ok(id) = self.resolve_node(selector) {
                self.world.roster().name(id).clone_into(&mut selector.0);
            }
        }
        inverse.to_string()
    }

    /// Returns what `heal` injects.
    fn network_and_disk_repairs(&self) -> Vec<Fault> {
        let mut faults = Vec::new();
        for from in self.world.roster().ids() {
            faults.extend(
                self.world
                    .roster()
                    .ids()
                    .flat_map(|to| healing_faults(self.world.network().faults(from, to), from, to)),
            );
            if self.world.host(from).extra_sync_latency() > Span::ZERO {
                faults.push(Fault::SlowDisk { node: from, by: Span::ZERO });
            }
            if self.world.host(from).is_disk_failing() {
                faults.push(Fault::FailDisk { node: from, fails: false });
            }
        }
        if self.world.is_held() {
            faults.push(Fault::Release);
        }
        if self.world.has_failpoints() {
            faults.push(Fault::ClearFailpoints);
        }
        faults
    }

    /// Returns what `heal all` injects. A process that has quit, such as a removed member, stays down.
    pub(super) fn all_repairs(&self) -> Vec<Fault> {
        let mut faults = self.network_and_disk_repairs();
        for node in self.world.present_nodes() {
            let host = self.world.host(node);
            if host.clock.ppm != 0 {
                faults.push(Fault::SkewClock { node, ppm: 0 });
            }
            if host.is_stopping() || !host.health.is_alive() && !host.has_quit() {
                faults.push(Fault::Restart { node });
            } else if host.health == Health::Paused {
                faults.push(Fault::Resume { node });
            }
        }
        faults
    }

    /// Returns the inputs that `heal all` sends.
    pub(super) fn application_repairs(&self) -> Vec<Action<P>> {
        let Some(calls) = self.calls() else { return Vec::new() };
        let repair = |node| Some(Action::Input { node, input: (calls.repair)(&self.world, node)? });
        self.world.present_nodes().filter_map(repair).collect()
    }

    fn recover_all(&mut self) -> Result<(), NoEffect> {
        let mut outcome = self.repair(self.all_repairs());
        for action in self.application_repairs() {
            outcome = self.apply(action).or(outcome);
        }
        outcome
    }

    fn repair(&mut self, faults: Vec<Fault>) -> Result<(), NoEffect> {
        self.inject_all(faults).map_err(|_| NoEffect(text!("there is no fault to heal")))
    }

    fn remove_node(&mut self, node: NodeId) -> Result<(), NoEffect> {
        self.apply(Action::Fault(Fault::RemoveNode { node }))?;
        self.recorder.timeline.faults.record_removal(self.world.now(), self.world.roster().name(node));
        Ok(())
    }

    fn inject_on_link(&mut self, link: &LinkSelector, fault: &dyn Fn(NodeId, NodeId) -> Fault) -> Result<(), NoEffect> {
        let directions = self.directions(link)?;
        self.inject_all(directions.into_iter().map(|(from, to)| fault(from, to)).collect())
    }

    fn inject_on_node(&mut self, node: &NodeSelector, fault: &dyn Fn(NodeId) -> Fault) -> Result<(), NoEffect> {
        let faults: Vec<Fault> = self.resolve_nodes(node)?.into_iter().map(fault).collect();
        self.inject_all(faults)
    }

    /// Acts on each node. Succeeds if that has an effect on at least one.
    fn on_each(
        &mut self,
        ids: Vec<NodeId>,
        act: &dyn Fn(&mut Self, NodeId) -> Result<(), NoEffect>,
    ) -> Result<(), NoEffect> {
        let mut outcome = Err(NoEffect(text!("there is nothing to change")));
        for id in ids {
            outcome = outcome.or(act(self, id));
        }
        outcome
    }

    fn dispatch(&mut self, command: &Command) -> Result<(), NoEffect> {
        match command {
            Command::Crash { node, kind } => self.inject_on_node(node, &|node| Fault::Crash { node, kind: *kind }),
            Command::Restart { node } => self.inject_on_node(node, &|node| Fault::Restart { node }),
            Command::RestartWithFlags { node, flags } => {
                let flags = self.resolve_arguments(flags, P::parse_start_flags)?;
                self.inject_on_node(node, &|node| Fault::RestartWithFlags { node, flags: flags.clone() })
            }
            Command::Stop { node } => self.inject_on_node(node, &|node| Fault::Stop { node }),
            Command::Pause { node } => self.inject_on_node(node, &|node| Fault::Pause { node }),
            Command::Resume { node } => self.inject_on_node(node, &|node| Fault::Resume { node }),
            Command::Isolate { node } => {
                let sides = self.isolation_sides(node)?;
                self.cut_between(&sides)
            }
            Command::Rejoin { node } => {
                let sides = self.isolation_sides(node)?;
                self.heal_between(&sides)
                    .map_err(|_| NoEffect(text!("no link of {node} is cut", node = Text::verbatim(node))))
            }
            Command::Cut(link) => self.inject_on_link(link, &|from, to| Fault::Cut { from, to }),
            Command::HealLink(link) => self.inject_on_link(link, &|from, to| Fault::Heal { from, to }),
            Command::Partition(sides) => {
                let sides = self.resolve_sides(sides)?;
                self.cut_between(&sides)
            }
            Command::HealPartition(sides) => {
                let sides = self.resolve_sides(sides)?;
                self.heal_between(&sides).map_err(|_| NoEffect(text!("no link between these nodes is cut")))
            }
            Command::HealAll => self.repair(self.network_and_disk_repairs()),
            Command::RecoverAll => self.recover_all(),
            Command::AddNode { node } => self.inject_on_node(node, &|node| Fault::AddNode { node }),
            Command::RemoveNode { node } => self.on_each(self.resolve_nodes(node)?, &Self::remove_node),
            Command::Slow { link, by } => self.inject_on_link(link, &|from, to| Fault::Delay { from, to, by: *by }),
            Command::Lose { link, percent } => {
                self.inject_on_link(link, &|from, to| Fault::PacketLoss { from, to, percent: *percent })
            }
            Command::DuplicateRandomly { link, percent } => {
                self.inject_on_link(link, &|from, to| Fault::Duplication { from, to, percent: *percent })
            }
            Command::LimitBandwidth { link, bandwidth } => {
                self.inject_on_link(link, &|from, to| Fault::LimitBandwidth { from, to, bandwidth: *bandwidth })
            }
            Command::Reset { a, b } => {
                let link = LinkSelector { a: a.clone(), b: b.clone(), one_way: true };
                self.inject_on_link(&link, &|a, b| Fault::Reset { a, b })
            }
            Command::Forget { a, b } => {
                // The fault covers both directions.
                let link = LinkSelector { a: a.clone(), b: b.clone(), one_way: true };
                self.inject_on_link(&link, &|a, b| Fault::Blackhole { a, b })
            }
            Command::Drop(message) => {
                let packet = self.resolve_message(message)?;
                self.apply(Action::Fault(Fault::Drop(packet)))
            }
            Command::Duplicate(message) => {
                let packet = self.resolve_message(message)?;
                self.apply(Action::Fault(Fault::Duplicate(packet)))
            }
            Command::Deliver(message) => {
                let packet = self.resolve_message(message)?;
                self.apply(Action::Queued(QueuedEvent::Arrive(packet)))
            }
            Command::Hold(None) => self.apply(Action::Fault(Fault::Hold)),
            Command::Release(None) => self.apply(Action::Fault(Fault::Release)),
            Command::Hold(Some(link)) => self.inject_on_link(link, &|from, to| Fault::HoldLink { from, to }),
            Command::Release(Some(link)) => self.inject_on_link(link, &|from, to| Fault::ReleaseLink { from, to }),
            Command::Fire { node, timer } => self.on_each(self.resolve_nodes(node)?, &|run, node| {
                let timer = run.resolve_timer(node, timer)?;
                run.apply(Action::Queued(QueuedEvent::Fire { node, timer }))
            }),
            Command::Persist { node, file } => {
                let (ids, file) = (self.resolve_nodes(node)?, Self::resolve_file(file)?);
                self.on_each(ids, &|run, node| run.apply(Action::Queued(QueuedEvent::Persist { node, file })))
            }
            Command::StepClock { node, by_micros } => {
                self.inject_on_node(node, &|node| Fault::StepClock { node, by_micros: *by_micros })
            }
            Command::SkewClock { node, ppm } => self.inject_on_node(node, &|node| Fault::SkewClock { node, ppm: *ppm }),
            Command::SlowDisk { node, by } => self.inject_on_node(node, &|node| Fault::SlowDisk { node, by: *by }),
            Command::FailDisk { node, fails } => {
                self.inject_on_node(node, &|node| Fault::FailDisk { node, fails: *fails })
            }
            Command::Wipe { node, file } => {
                self.on_each(self.resolve_nodes(node)?, &|run, id| run.wipe(id, file.as_deref()))
            }
            Command::SaveDisk { node } => self.inject_on_node(node, &|node| Fault::SaveDisk { node }),
            Command::RestoreDisk { node } => self.on_each(self.resolve_nodes(node)?, &Self::restore_disk),
            Command::SetFailpoint { node, pause, kind, before, nth } => {
                let interrupt = if *pause { Interrupt::Pause } else { Interrupt::Crash(*kind) };
                let before =
                    self.resolve_effect(before).ok_or_else(|| NoEffect(unknown_name("message or step", before)))?;
                self.inject_on_node(node, &|node| Fault::SetFailpoint { node, before, nth: *nth, interrupt })
            }
            Command::Input { node, text } => {
                let node = self.resolve_node(node)?;
                // Nearly every command parses as written, and the fuzzer sends many.
                let input = Self::parse_input(text).or_else(|_| {
                    Self::parse_input(&self.resolve_arguments(text, Self::parse_input)?).map_err(NoEffect)
                })?;
                self.require_known_servers(node, text)?;
                if !self.world.host(node).is_up() {
                    self.recorder.operations.set_missed_request(node, true);
                }
                self.submit_user_input(node, input, text)
            }
            Command::Workload { node, kind, every, until } => {
                for id in self.resolve_clients(node)? {
                    self.start_workload(id, kind, *every, *until);
                }
                Ok(())
            }
            Command::StopWorkload { node } => self.on_each(self.resolve_clients(node)?, &Self::stop_workload),
            Command::BackgroundWorkload { is_on } => self.switch_background_workload(*is_on),
            Command::Say(text) => {
                let now = self.world.now();
                self.recorder.add_mark(now, Text::key(text), MarkKind::Caption);
                Ok(())
            }
        }
    }

    fn wipe(&mut self, id: NodeId, file: Option<&str>) -> Result<(), NoEffect> {
        let number = file.map(Self::resolve_file).transpose()?;
        self.apply(Action::Fault(Fault::Wipe { node: id, file: number }))?;
        let name = self.world.roster().name(id);
        let reason = file.map_or_else(
            || text!("{name}'s disk was wiped"),
            |file| text!("{name}'s file `{file}` was deleted", file = Text::verbatim(file)),
        );
        self.record_disk_loss(reason);
        Ok(())
    }

    fn restore_disk(&mut self, id: NodeId) -> Result<(), NoEffect> {
        self.apply(Action::Fault(Fault::RestoreDisk { node: id }))?;
        self.record_disk_loss(text!("{name}'s disk was rolled back", name = self.world.roster().name(id)));
        Ok(())
    }

    /// Ends the checking of invariants, which assume that disks keep their data.
    fn record_disk_loss(&mut self, reason: Text) {
        if self.recorder.properties.disk_lost.is_none() {
            self.recorder.properties.disk_lost = Some(self.end_checking(self.world.now(), reason));
        }
    }
}

/// Whether the command resets the operation counts per partition side.
fn changes_network(command: &Command) -> bool {
    matches!(
        command,
        Command::Cut(_)
            | Command::HealLink(_)
            | Command::Partition(_)
            | Command::HealPartition(_)
            | Command::Isolate { .. }
            | Command::Rejoin { .. }
            | Command::HealAll
            | Command::RecoverAll
    )
}

/// Both directions of every link between nodes of different sides.
fn directions_between(sides: &[Vec<NodeId>]) -> Vec<(NodeId, NodeId)> {
    let mut directions = Vec::new();
    for (i, side) in sides.iter().enumerate() {
        for &a in side {
            directions.extend(sides[i + 1..].iter().flatten().flat_map(|&b| [(a, b), (b, a)]));
        }
    }
    directions
}

fn healing_faults(faults: LinkFaults, from: NodeId, to: NodeId) -> Vec<Fault> {
    let mut healing = Vec::new();
    if faults.extra_delay > Span::ZERO {
        healing.push(Fault::Delay { from, to, by: Span::ZERO });
    }
    if faults.loss_percent > 0 {
        healing.push(Fault::PacketLoss { from, to, percent: 0 });
    }
    if faults.duplicate_percent > 0 {
        healing.push(Fault::Duplication { from, to, percent: 0 });
    }
    if faults.bandwidth.is_some() {
        healing.push(Fault::LimitBandwidth { from, to, bandwidth: None });
    }
    if faults.held {
        healing.push(Fault::ReleaseLink { from, to });
    }
    if faults.cut {
        healing.push(Fault::Heal { from, to });
    }
    healing
}
