//! Validates and executes commands: resolves their selectors, and translates them to kernel actions.

use std::sync::Arc;

use describe::Describe;
use sim::{Action, CONTROL_PACKETS, Fault, Interrupt, LinkFaults, NoEffect, NodeId, PacketId, QueuedEvent, Span};
use text::{Text, text};
use worker_api::{MarkKind, closest, did_you_mean};

use super::{Run, Workload};
use crate::action_text::describe_line;
use crate::command::{Command, LinkSelector, MessageSelector, NodeSelector};
use crate::faults::ActiveCommand;
use crate::lexer::{example, unknown_name};
use crate::quoting::unquote;

impl<P: Describe> Run<P> {
    pub(super) fn execute_command(&mut self, command: &Command) -> Result<(), NoEffect> {
        let active_command = || ActiveCommand { line: command.to_string(), heal_command: self.heal_command(command) };
        self.recorder.active_command = command.is_fault().then(active_command);
        let outcome = self.dispatch(command);
        let active_command = self.recorder.active_command.take();
        if outcome.is_ok() {
            let now = self.world.now();
            match active_command {
                Some(ActiveCommand { line, .. }) => self.recorder.add_mark(now, Text::verbatim(line), MarkKind::Fault),
                None if command.is_fault() => self.recorder.pacing.reset_repeats(now),
                None => {}
            }
            if changes_network(command) {
                let since = (self.world.now(), describe_line(&command.to_string()));
                self.recorder.operations.counts.clear();
                self.recorder.operations.counted_since = Some(since);
            }
        }
        outcome
    }

    pub(super) fn resolve_node(&self, selector: &NodeSelector) -> Result<NodeId, NoEffect> {
        if let Some(id) = self.world.roster().find(&selector.0) {
            return Ok(id);
        }
        let leader = P::leader(&self.world).map(|(id, _)| id);
        if let Some(leader) = leader.filter(|_| selector.0 == "leader") {
            return Ok(leader);
        }
        let has_role = |id: &NodeId| P::node_view(&self.world, *id).role == selector.0;
        let ids = leader.into_iter().chain(self.world.roster().ids());
        ids.filter(has_role)
            .find(|id| self.world.node(*id).is_some())
            .ok_or_else(|| NoEffect(text!("no running node has the role `{role}`", role = Text::verbatim(selector))))
    }

    fn directions(&self, link: &LinkSelector) -> Result<Vec<(NodeId, NodeId)>, NoEffect> {
        let ends = |selector: &NodeSelector| match selector.is_all() {
            true => Ok(self.world.roster().ids().collect()),
            false => self.resolve_node(selector).map(|id| vec![id]),
        };
        let (one, other): (Vec<NodeId>, Vec<NodeId>) = (ends(&link.a)?, ends(&link.b)?);
        let pairs = one.iter().flat_map(|a| other.iter().map(|b| (*a, *b)));
        let mut directions: Vec<(NodeId, NodeId)> = pairs.filter(|(a, b)| a != b).collect();
        if directions.is_empty() {
            return Err(NoEffect(text!("a link needs two different nodes")));
        }
        if !link.one_way {
            let back: Vec<_> = directions.iter().map(|(a, b)| (*b, *a)).collect();
            directions.extend(back);
        }
        Ok(directions)
    }

    /// The current name of the message that a script calls `written`, or `written` itself if there is no such message.
    fn message_name<'a>(&self, written: &'a str) -> &'a str {
        self.legacy.resolve(P::MESSAGES.iter().chain(&CONTROL_PACKETS).copied(), written).unwrap_or(written)
    }

    /// The message or step that `before` names. An exact match wins: the step `write` is not the message `WRITE`.
    fn resolve_effect(&self, written: &str) -> Option<&'static str> {
        effect_names::<P>()
            .find(|name| *name == written)
            .or_else(|| self.legacy.resolve(P::MESSAGES.iter().copied(), written))
            .or_else(|| effect_names::<P>().find(|name| name.eq_ignore_ascii_case(written)))
    }

    fn resolve_message(&self, message: &MessageSelector) -> Result<PacketId, NoEffect> {
        let (from, to) = (self.resolve_node(&message.from)?, self.resolve_node(&message.to)?);
        let network = self.world.network();
        let wanted = self.message_name(&message.name);
        let named = network
            .in_flight(from, to)
            .filter(|packet| P::MESSAGES[usize::from(P::message_kind(packet.body))].eq_ignore_ascii_case(wanted));
        let control = network.control_packets(from, to).filter(|(_, name)| name.eq_ignore_ascii_case(wanted));
        let mut numbers: Vec<u32> =
            named.map(|packet| packet.id.number).chain(control.map(|(id, _)| id.number)).collect();
        numbers.sort();
        let index = message.nth as usize - 1;
        let number = numbers
            .get(index)
            .ok_or_else(|| NoEffect(text!("no message `{message}` is in flight", message = Text::verbatim(message))))?;
        Ok(PacketId { from, to, number: *number })
    }

    /// Injects all faults. Succeeds if at least one has an effect.
    fn inject_all(&mut self, faults: impl IntoIterator<Item = Fault>) -> Result<(), NoEffect> {
        let mut outcome = Err(NoEffect(text!("there is nothing to change")));
        for fault in faults {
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
        self.inject_all(cuts).map_err(|_| NoEffect(text!("these links are already cut")))
    }

    fn heal_between(&mut self, sides: &[Vec<NodeId>]) -> Result<(), NoEffect> {
        let mut directions = directions_between(sides);
        directions.retain(|(from, to)| self.world.network().faults(*from, *to).cut);
        self.inject_all(directions.into_iter().map(|(from, to)| Fault::Heal { from, to }))
    }

    fn resolve_sides(&self, sides: &[Vec<NodeSelector>]) -> Result<Vec<Vec<NodeId>>, NoEffect> {
        let mut seen = Vec::new();
        let mut resolve = |selector: &NodeSelector| {
            let id = self.resolve_node(selector)?;
            if seen.contains(&id) {
                return Err(NoEffect(text!("{node} cannot be on two sides", node = self.world.roster().name(id))));
            }
            seen.push(id);
            Ok(id)
        };
        sides.iter().map(|side| side.iter().map(&mut resolve).collect()).collect()
    }

    /// Returns two sides: the node, and all others.
    fn isolation_sides(&self, id: NodeId) -> [Vec<NodeId>; 2] {
        [vec![id], self.world.roster().ids().filter(|other| *other != id).collect()]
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

    fn heal_all(&mut self) -> Result<(), NoEffect> {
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
        self.inject_all(faults).map_err(|_| NoEffect(text!("there is no fault to heal")))
    }

    fn inject_on_link(&mut self, link: &LinkSelector, fault: impl Fn(NodeId, NodeId) -> Fault) -> Result<(), NoEffect> {
        let directions = self.directions(link)?;
        self.inject_all(directions.into_iter().map(|(from, to)| fault(from, to)))
    }

    fn inject_on_node(&mut self, node: &NodeSelector, fault: impl FnOnce(NodeId) -> Fault) -> Result<(), NoEffect> {
        let id = self.resolve_node(node)?;
        self.inject_all([fault(id)])
    }

    fn dispatch(&mut self, command: &Command) -> Result<(), NoEffect> {
        match command {
            Command::Crash { node, kind } => self.inject_on_node(node, |node| Fault::Crash { node, kind: *kind }),
            Command::Restart { node } => self.inject_on_node(node, |node| Fault::Restart { node }),
            Command::RestartWithFlags { node, flags } => {
                self.inject_on_node(node, |node| Fault::RestartWithFlags { node, flags: flags.clone() })
            }
            Command::Stop { node } => self.inject_on_node(node, |node| Fault::Stop { node }),
            Command::Pause { node } => self.inject_on_node(node, |node| Fault::Pause { node }),
            Command::Resume { node } => self.inject_on_node(node, |node| Fault::Resume { node }),
            Command::Isolate { node } => {
                let sides = self.isolation_sides(self.resolve_node(node)?);
                self.cut_between(&sides)
            }
            Command::Rejoin { node } => {
                let sides = self.isolation_sides(self.resolve_node(node)?);
                self.heal_between(&sides).map_err(|_| NoEffect(text!("no link of {node} is cut")))
            }
            Command::Cut(link) => self.inject_on_link(link, |from, to| Fault::Cut { from, to }),
            Command::HealLink(link) => self.inject_on_link(link, |from, to| Fault::Heal { from, to }),
            Command::Partition(sides) => {
                let sides = self.resolve_sides(sides)?;
                self.cut_between(&sides)
            }
            Command::HealPartition(sides) => {
                let sides = self.resolve_sides(sides)?;
                self.heal_between(&sides).map_err(|_| NoEffect(text!("no link between these nodes is cut")))
            }
            Command::HealAll => self.heal_all(),
            Command::Slow { link, by } => self.inject_on_link(link, |from, to| Fault::Delay { from, to, by: *by }),
            Command::Lose { link, percent } => {
                self.inject_on_link(link, |from, to| Fault::PacketLoss { from, to, percent: *percent })
            }
            Command::DuplicateRandomly { link, percent } => {
                self.inject_on_link(link, |from, to| Fault::Duplication { from, to, percent: *percent })
            }
            Command::LimitBandwidth { link, bandwidth } => {
                self.inject_on_link(link, |from, to| Fault::LimitBandwidth { from, to, bandwidth: *bandwidth })
            }
            Command::Reset { a, b } => {
                let (a, b) = (self.resolve_node(a)?, self.resolve_node(b)?);
                self.apply(Action::Fault(Fault::Reset { a, b }))
            }
            Command::Forget { a, b } => {
                // The fault covers both directions.
                let link = LinkSelector { a: a.clone(), b: b.clone(), one_way: true };
                self.inject_on_link(&link, |a, b| Fault::Blackhole { a, b })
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
            Command::Hold(Some(link)) => self.inject_on_link(link, |from, to| Fault::HoldLink { from, to }),
            Command::Release(Some(link)) => self.inject_on_link(link, |from, to| Fault::ReleaseLink { from, to }),
            Command::Fire { node, timer } => {
                let id = self.resolve_node(node)?;
                let timer = self.resolve_timer(id, timer)?;
                self.apply(Action::Queued(QueuedEvent::Fire { node: id, timer }))
            }
            Command::Persist { node, file } => {
                let id = self.resolve_node(node)?;
                let file = Self::resolve_file(file)?;
                self.apply(Action::Queued(QueuedEvent::Persist { node: id, file }))
            }
            Command::StepClock { node, by_micros } => {
                self.inject_on_node(node, |node| Fault::StepClock { node, by_micros: *by_micros })
            }
            Command::SkewClock { node, ppm } => self.inject_on_node(node, |node| Fault::SkewClock { node, ppm: *ppm }),
            Command::SlowDisk { node, by } => self.inject_on_node(node, |node| Fault::SlowDisk { node, by: *by }),
            Command::FailDisk { node, fails } => {
                self.inject_on_node(node, |node| Fault::FailDisk { node, fails: *fails })
            }
            Command::Wipe { node, file } => self.wipe(node, file.as_deref()),
            Command::SetFailpoint { node, pause, kind, before, nth } => {
                let interrupt = if *pause { Interrupt::Pause } else { Interrupt::Crash(*kind) };
                let before =
                    self.resolve_effect(before).ok_or_else(|| NoEffect(unknown_name("message or step", before)))?;
                self.inject_on_node(node, |node| Fault::SetFailpoint { node, before, nth: *nth, interrupt })
            }
            Command::Input { node, text } => {
                let node = self.resolve_node(node)?;
                let input = Self::parse_input(text).map_err(NoEffect)?;
                self.apply(Action::Input { node, input })
            }
            Command::Workload { node, kind, every, until } => {
                let node = self.resolve_node(node)?;
                let workloads = Arc::make_mut(&mut self.workloads);
                workloads.retain(|other| other.node != node);
                let every = (*every).max(Span(1));
                let index = workloads.partition_point(|other| other.node < node);
                workloads.insert(index, Workload { node, kind: kind.clone(), every, until: *until, next_tick: 1 });
                Ok(())
            }
            Command::StopWorkload { node } => {
                let node = self.resolve_node(node)?;
                let workloads = Arc::make_mut(&mut self.workloads);
                let before = workloads.len();
                workloads.retain(|other| other.node != node);
                if workloads.len() < before { Ok(()) } else { Err(NoEffect(text!("the node has no workload"))) }
            }
            Command::Say(text) => {
                let now = self.world.now();
                self.recorder.add_mark(now, Text::key(text), MarkKind::Caption);
                Ok(())
            }
        }
    }

    /// Parses a command with its quotes removed, or else as written: earlier releases treated quotes as ordinary characters.
    fn parse_input(text: &str) -> Result<P::Input, Text> {
        if !text.contains('"') {
            return P::parse_input(text);
        }
        P::parse_input(&unquote(text)).or_else(|_| P::parse_input(text))
    }

    /// Finds a timer that is set by its current name, or else by its released one.
    fn resolve_timer(&self, id: NodeId, name: &str) -> Result<P::Timer, NoEffect> {
        let timers = || self.world.host(id).timers().map(|(timer, _)| timer);
        let current = timers().find(|timer| P::timer_name(timer) == name);
        let timer = current.or_else(|| timers().find(|timer| self.legacy.is_timer(&P::timer_name(timer), name)));
        let node = self.world.roster().name(id);
        timer.cloned().ok_or_else(|| NoEffect(text!("{node} has no timer `{name}` set", name = Text::verbatim(name))))
    }

    fn resolve_file(name: &str) -> Result<u8, NoEffect> {
        let index = P::FILES.iter().position(|index| index.eq_ignore_ascii_case(name));
        index.map(|file| file as u8).ok_or_else(|| NoEffect(unknown_name("file", name)))
    }

    /// Erases a disk or a file, and ends the checking of invariants, which assume that disks keep their data.
    fn wipe(&mut self, node: &NodeSelector, file: Option<&str>) -> Result<(), NoEffect> {
        let id = self.resolve_node(node)?;
        let number = file.map(Self::resolve_file).transpose()?;
        self.apply(Action::Fault(Fault::Wipe { node: id, file: number }))?;
        if self.recorder.disk_lost.is_none() {
            let name = self.world.roster().name(id);
            let reason = file.map_or_else(
                || text!("{name}'s disk was wiped"),
                |file| text!("{name}'s file `{file}` was deleted", file = Text::verbatim(file)),
            );
            self.recorder.disk_lost = Some(self.end_checking(self.world.now(), reason));
        }
        Ok(())
    }

    pub(super) fn validate_command_names(&self, command: &Command) -> Result<(), (Text, Text)> {
        let is_wildcard = |node: &&mut NodeSelector| command.targets_links() && node.is_all();
        command
            .clone()
            .selectors_mut()
            .into_iter()
            .filter(|node| !is_wildcard(node))
            .try_for_each(|node| self.validate_selector(node))?;
        match command {
            Command::Drop(message) | Command::Duplicate(message) | Command::Deliver(message) => require_known(
                "message",
                self.message_name(&message.name),
                P::MESSAGES.iter().chain(&CONTROL_PACKETS).copied(),
            ),
            Command::Persist { file, .. } | Command::Wipe { file: Some(file), .. } => {
                require_known("file", file, P::FILES.iter().copied())
            }
            Command::SetFailpoint { before, .. } => {
                require_known("message or step", self.resolve_effect(before).unwrap_or(before), effect_names::<P>())
            }
            Command::Input { text, .. } => {
                Self::parse_input(text).map(|_| ()).map_err(|reason| (reason, input_hint::<P>(text)))
            }
            Command::RestartWithFlags { flags, .. } => self.validate_start_flags(flags),
            Command::Workload { kind, .. } => {
                require_known("workload", kind, P::WORKLOADS.iter().map(|(name, _)| *name))
            }
            _ => Ok(()),
        }
    }

    fn validate_start_flags(&self, flags: &str) -> Result<(), (Text, Text)> {
        if let Err(error) = P::parse_start_flags(flags) {
            let examples = || P::START_FLAGS.iter().map(|(line, _)| *line);
            let flag = flags.split(' ').next();
            let similar = examples().find(|line| line.split(' ').nth(2) == flag);
            return Err((error, example(similar.or(examples().next()).unwrap_or("restart n2"))));
        }
        flags
            .split(' ')
            .filter(|word| NodeSelector::looks_like_node(word))
            .try_for_each(|name| self.validate_selector(&NodeSelector::new(name)))
    }

    pub(super) fn validate_selector(&self, selector: &NodeSelector) -> Result<(), (Text, Text)> {
        let roster = self.world.roster();
        let names = roster.ids().map(|id| roster.name(id));
        if NodeSelector::looks_like_node(&selector.0) {
            return require_known("node", &selector.0, names);
        }
        let leader = P::HAS_LEADER.then_some("leader");
        require_known("node or role", &selector.0, names.chain(P::ROLES.iter().copied()).chain(leader))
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

/// The effects that a failpoint can precede: each message by its short name, a write, a sync and a response.
fn effect_names<P: Describe>() -> impl Iterator<Item = &'static str> {
    P::MESSAGES.iter().chain(&["write", "sync", "answer"]).copied()
}

/// An example of the client command that `input` resembles most.
fn input_hint<P: Describe>(input: &str) -> Text {
    let examples = || P::COMMANDS.iter().copied().flatten().map(|(line, _)| *line);
    let verb_of = |line: &'static str| line.split(' ').nth(1).unwrap_or_default();
    let verb = closest(input.split(' ').next().unwrap_or_default(), examples().map(verb_of));
    example(examples().find(|line| Some(verb_of(line)) == verb).unwrap_or(P::SAMPLE_INPUT))
}

/// Fails with a "did you mean" hint unless `name` is one of `names`, ignoring case.
pub(super) fn require_known<'a>(
    kind: &'static str,
    name: &str,
    names: impl Iterator<Item = &'a str>,
) -> Result<(), (Text, Text)> {
    let names: Vec<&str> = names.collect();
    if names.iter().any(|candidate| candidate.eq_ignore_ascii_case(name)) {
        Ok(())
    } else {
        Err((unknown_name(kind, name), did_you_mean(name, names.into_iter())))
    }
}
