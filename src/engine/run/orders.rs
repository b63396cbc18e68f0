//! What a command means for this run: which nodes and messages, which faults, and why it would change nothing.

use std::sync::Arc;

use describe::Describe;
use sim::{Action, CONTROL_PACKETS, Fault, Interrupt, LinkFaults, NoEffect, NodeId, PacketId, QueuedEvent, Span};
use text::{Text, text};
use worker_api::{MarkKind, closest, did_you_mean};

use super::{Run, Workload};
use crate::command::{Command, LinkPick, MessagePick, Pick};
use crate::deed::deed;
use crate::faults::Order;
use crate::quoting::unquote;
use crate::words::{example, unknown};

impl<P: Describe> Run<P> {
    pub(super) fn carry_out(&mut self, command: &Command) -> Result<(), NoEffect> {
        let order = || Order { line: command.to_string(), remedy: self.remedy(command) };
        self.chronicle.order = command.is_fault().then(order);
        let outcome = self.dispatch(command);
        let order = self.chronicle.order.take();
        if outcome.is_ok() {
            let now = self.world.now();
            match order {
                Some(Order { line, .. }) => self.chronicle.mark(now, Text::verbatim(line), MarkKind::Fault),
                None if command.is_fault() => self.chronicle.story.news(now),
                None => {}
            }
            if changes_network(command) {
                let since = (self.world.now(), deed(&command.to_string()));
                self.chronicle.operations.counts.clear();
                self.chronicle.operations.since = Some(since);
            }
        }
        outcome
    }

    pub(super) fn find(&self, pick: &Pick) -> Result<NodeId, NoEffect> {
        if let Some(id) = self.world.roster().find(&pick.0) {
            return Ok(id);
        }
        let leader = P::leader(&self.world).map(|(id, _)| id);
        if let Some(leader) = leader.filter(|_| pick.0 == "leader") {
            return Ok(leader);
        }
        let has_role = |id: &NodeId| P::node_view(&self.world, *id).role == pick.0;
        let ids = leader.into_iter().chain(self.world.roster().ids());
        ids.filter(has_role)
            .find(|id| self.world.node(*id).is_some())
            .ok_or_else(|| NoEffect(text!("no running node has the role `{role}`", role = Text::verbatim(pick))))
    }

    fn directions(&self, link: &LinkPick) -> Result<Vec<(NodeId, NodeId)>, NoEffect> {
        let ends = |pick: &Pick| match pick.is_all() {
            true => Ok(self.world.roster().ids().collect()),
            false => self.find(pick).map(|id| vec![id]),
        };
        let (one, other): (Vec<NodeId>, Vec<NodeId>) = (ends(&link.a)?, ends(&link.b)?);
        let pairs = one.iter().flat_map(|a| other.iter().map(|b| (*a, *b)));
        let mut lanes: Vec<(NodeId, NodeId)> = pairs.filter(|(a, b)| a != b).collect();
        if lanes.is_empty() {
            return Err(NoEffect(text!("a link needs two different nodes")));
        }
        if !link.one_way {
            let back: Vec<_> = lanes.iter().map(|(a, b)| (*b, *a)).collect();
            lanes.extend(back);
        }
        Ok(lanes)
    }

    /// The current name of the message that a script calls `written`, or `written` itself if there is no such message.
    fn message_name<'a>(&self, written: &'a str) -> &'a str {
        self.released.resolve(P::MESSAGES.iter().chain(&CONTROL_PACKETS).copied(), written).unwrap_or(written)
    }

    /// The message or step that `before` names. An exact match wins: the step `write` is not the message `WRITE`.
    fn effect(&self, written: &str) -> Option<&'static str> {
        effects::<P>()
            .find(|name| *name == written)
            .or_else(|| self.released.resolve(P::MESSAGES.iter().copied(), written))
            .or_else(|| effects::<P>().find(|name| name.eq_ignore_ascii_case(written)))
    }

    fn flight(&self, message: &MessagePick) -> Result<PacketId, NoEffect> {
        let (from, to) = (self.find(&message.from)?, self.find(&message.to)?);
        let network = self.world.network();
        let wanted = self.message_name(&message.name);
        let named = network
            .in_flight(from, to)
            .filter(|flight| P::MESSAGES[usize::from(P::message_kind(flight.body))].eq_ignore_ascii_case(wanted));
        let control = network.control_packets(from, to).filter(|(_, name)| name.eq_ignore_ascii_case(wanted));
        let mut numbers: Vec<u32> =
            named.map(|flight| flight.id.number).chain(control.map(|(id, _)| id.number)).collect();
        numbers.sort();
        let index = message.nth as usize - 1;
        let number = numbers
            .get(index)
            .ok_or_else(|| NoEffect(text!("no message `{message}` is in flight", message = Text::verbatim(message))))?;
        Ok(PacketId { from, to, number: *number })
    }

    /// Performs faults of which at least one must have an effect.
    fn faults(&mut self, faults: impl IntoIterator<Item = Fault>) -> Result<(), NoEffect> {
        let mut outcome = Err(NoEffect(text!("there is nothing to change")));
        for fault in faults {
            let is_idle = self.is_so_already(&fault);
            let result = self.perform(Action::Fault(fault));
            let result = if is_idle { Err(NoEffect(text!("it already has that value"))) } else { result };
            if outcome.is_err() {
                outcome = result;
            }
        }
        outcome
    }

    /// A fault that sets what is set. The trace has it all the same, as it always had.
    fn is_so_already(&self, fault: &Fault) -> bool {
        let lane = |from, to| self.world.network().faults(from, to);
        match *fault {
            Fault::Delay { from, to, by } => lane(from, to).extra_delay == by,
            Fault::PacketLoss { from, to, percent } => lane(from, to).loss_percent == percent,
            Fault::Duplication { from, to, percent } => lane(from, to).duplicate_percent == percent,
            Fault::LimitBandwidth { from, to, bandwidth } => lane(from, to).bandwidth == bandwidth,
            Fault::SlowDisk { node, by } => self.world.host(node).extra_sync_latency() == by,
            Fault::SkewClock { node, ppm } => self.world.host(node).clock.ppm == ppm,
            Fault::StepClock { by_micros, .. } => by_micros == 0,
            _ => false,
        }
    }

    fn cut_between(&mut self, sides: &[Vec<NodeId>]) -> Result<(), NoEffect> {
        let mut lanes = between(sides);
        lanes.retain(|(from, to)| !self.world.network().faults(*from, *to).cut);
        let cuts = lanes.into_iter().map(|(from, to)| Fault::Cut { from, to });
        self.faults(cuts).map_err(|_| NoEffect(text!("these links are already cut")))
    }

    fn mend_between(&mut self, sides: &[Vec<NodeId>]) -> Result<(), NoEffect> {
        let mut lanes = between(sides);
        lanes.retain(|(from, to)| self.world.network().faults(*from, *to).cut);
        self.faults(lanes.into_iter().map(|(from, to)| Fault::Heal { from, to }))
    }

    fn sides(&self, sides: &[Vec<Pick>]) -> Result<Vec<Vec<NodeId>>, NoEffect> {
        let mut seen = Vec::new();
        let mut find = |pick: &Pick| {
            let id = self.find(pick)?;
            if seen.contains(&id) {
                return Err(NoEffect(text!("{node} cannot be on two sides", node = self.world.roster().name(id))));
            }
            seen.push(id);
            Ok(id)
        };
        sides.iter().map(|side| side.iter().map(&mut find).collect()).collect()
    }

    /// A node on one side, and all others on the other.
    fn apart(&self, id: NodeId) -> [Vec<NodeId>; 2] {
        [vec![id], self.world.roster().ids().filter(|other| *other != id).collect()]
    }

    /// The line that would end what a command begins, with the nodes that it means now.
    fn remedy(&self, command: &Command) -> String {
        let Some(mut remedy) = command.remedy() else { return String::new() };
        for pick in remedy.nodes() {
            if let Ok(id) = self.find(pick) {
                self.world.roster().name(id).clone_into(&mut pick.0);
            }
        }
        remedy.to_string()
    }

    fn heal(&mut self) -> Result<(), NoEffect> {
        let mut faults = Vec::new();
        for from in self.world.roster().ids() {
            faults.extend(
                self.world.roster().ids().flat_map(|to| mending(self.world.network().faults(from, to), from, to)),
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
        self.faults(faults).map_err(|_| NoEffect(text!("there is no fault to heal")))
    }

    fn each_way(&mut self, link: &LinkPick, fault: impl Fn(NodeId, NodeId) -> Fault) -> Result<(), NoEffect> {
        let directions = self.directions(link)?;
        self.faults(directions.into_iter().map(|(from, to)| fault(from, to)))
    }

    fn fault_at(&mut self, node: &Pick, fault: impl FnOnce(NodeId) -> Fault) -> Result<(), NoEffect> {
        let id = self.find(node)?;
        self.faults([fault(id)])
    }

    fn dispatch(&mut self, command: &Command) -> Result<(), NoEffect> {
        match command {
            Command::Crash { node, how } => self.fault_at(node, |node| Fault::Crash { node, kind: *how }),
            Command::Restart { node } => self.fault_at(node, |node| Fault::Restart { node }),
            Command::RestartWithFlags { node, flags } => {
                self.fault_at(node, |node| Fault::RestartWithFlags { node, flags: flags.clone() })
            }
            Command::Stop { node } => self.fault_at(node, |node| Fault::Stop { node }),
            Command::Pause { node } => self.fault_at(node, |node| Fault::Pause { node }),
            Command::Resume { node } => self.fault_at(node, |node| Fault::Resume { node }),
            Command::Isolate { node } => {
                let sides = self.apart(self.find(node)?);
                self.cut_between(&sides)
            }
            Command::Rejoin { node } => {
                let sides = self.apart(self.find(node)?);
                self.mend_between(&sides).map_err(|_| NoEffect(text!("no link of {node} is cut")))
            }
            Command::Cut(link) => self.each_way(link, |from, to| Fault::Cut { from, to }),
            Command::Mend(link) => self.each_way(link, |from, to| Fault::Heal { from, to }),
            Command::Partition(sides) => {
                let sides = self.sides(sides)?;
                self.cut_between(&sides)
            }
            Command::Unite(sides) => {
                let sides = self.sides(sides)?;
                self.mend_between(&sides).map_err(|_| NoEffect(text!("no link between these nodes is cut")))
            }
            Command::Heal => self.heal(),
            Command::Slow { link, by } => self.each_way(link, |from, to| Fault::Delay { from, to, by: *by }),
            Command::Lose { link, percent } => {
                self.each_way(link, |from, to| Fault::PacketLoss { from, to, percent: *percent })
            }
            Command::Double { link, percent } => {
                self.each_way(link, |from, to| Fault::Duplication { from, to, percent: *percent })
            }
            Command::Narrow { link, bandwidth } => {
                self.each_way(link, |from, to| Fault::LimitBandwidth { from, to, bandwidth: *bandwidth })
            }
            Command::Reset { a, b } => {
                let (a, b) = (self.find(a)?, self.find(b)?);
                self.perform(Action::Fault(Fault::Reset { a, b }))
            }
            Command::Forget { a, b } => {
                // The fault covers both directions.
                let link = LinkPick { a: a.clone(), b: b.clone(), one_way: true };
                self.each_way(&link, |a, b| Fault::Blackhole { a, b })
            }
            Command::Drop(message) => {
                let flight = self.flight(message)?;
                self.perform(Action::Fault(Fault::Drop(flight)))
            }
            Command::Duplicate(message) => {
                let flight = self.flight(message)?;
                self.perform(Action::Fault(Fault::Duplicate(flight)))
            }
            Command::Deliver(message) => {
                let flight = self.flight(message)?;
                self.perform(Action::Queued(QueuedEvent::Arrive(flight)))
            }
            Command::Hold(None) => self.perform(Action::Fault(Fault::Hold)),
            Command::Release(None) => self.perform(Action::Fault(Fault::Release)),
            Command::Hold(Some(link)) => self.each_way(link, |from, to| Fault::HoldLink { from, to }),
            Command::Release(Some(link)) => self.each_way(link, |from, to| Fault::ReleaseLink { from, to }),
            Command::Fire { node, timer } => {
                let id = self.find(node)?;
                let timer = self.timer(id, timer)?;
                self.perform(Action::Queued(QueuedEvent::Fire { node: id, timer }))
            }
            Command::Persist { node, file } => {
                let id = self.find(node)?;
                let file = Self::file(file)?;
                self.perform(Action::Queued(QueuedEvent::Persist { node: id, file }))
            }
            Command::StepClock { node, by_micros } => {
                self.fault_at(node, |node| Fault::StepClock { node, by_micros: *by_micros })
            }
            Command::SkewClock { node, ppm } => self.fault_at(node, |node| Fault::SkewClock { node, ppm: *ppm }),
            Command::SlowDisk { node, by } => self.fault_at(node, |node| Fault::SlowDisk { node, by: *by }),
            Command::FailDisk { node, fails } => self.fault_at(node, |node| Fault::FailDisk { node, fails: *fails }),
            Command::Wipe { node, file } => self.wipe(node, file.as_deref()),
            Command::Arm { node, pause, how, before, nth } => {
                let interrupt = if *pause { Interrupt::Pause } else { Interrupt::Crash(*how) };
                let before = self.effect(before).ok_or_else(|| NoEffect(unknown("message or step", before)))?;
                self.fault_at(node, |node| Fault::SetFailpoint { node, before, nth: *nth, interrupt })
            }
            Command::Input { node, text } => {
                let node = self.find(node)?;
                let input = Self::parse_input(text).map_err(NoEffect)?;
                self.perform(Action::Input { node, input })
            }
            Command::Workload { node, kind, every, until } => {
                let node = self.find(node)?;
                let workloads = Arc::make_mut(&mut self.workloads);
                workloads.retain(|other| other.node != node);
                let every = (*every).max(Span(1));
                let place = workloads.partition_point(|other| other.node < node);
                workloads.insert(place, Workload { node, kind: kind.clone(), every, until: *until, turn: 1 });
                Ok(())
            }
            Command::Rest { node } => {
                let node = self.find(node)?;
                let workloads = Arc::make_mut(&mut self.workloads);
                let before = workloads.len();
                workloads.retain(|other| other.node != node);
                if workloads.len() < before { Ok(()) } else { Err(NoEffect(text!("the node has no workload"))) }
            }
            Command::Say(text) => {
                let now = self.world.now();
                self.chronicle.mark(now, Text::key(text), MarkKind::Caption);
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
    fn timer(&self, id: NodeId, name: &str) -> Result<P::Timer, NoEffect> {
        let timers = || self.world.host(id).timers().map(|(timer, _)| timer);
        let current = timers().find(|timer| P::timer_name(timer) == name);
        let timer = current.or_else(|| timers().find(|timer| self.released.is_timer(&P::timer_name(timer), name)));
        let node = self.world.roster().name(id);
        timer.cloned().ok_or_else(|| NoEffect(text!("{node} has no timer `{name}` set", name = Text::verbatim(name))))
    }

    fn file(name: &str) -> Result<u8, NoEffect> {
        let known = P::FILES.iter().position(|known| known.eq_ignore_ascii_case(name));
        known.map(|file| file as u8).ok_or_else(|| NoEffect(unknown("file", name)))
    }

    /// Every claim is made on disks that keep what they have.
    fn wipe(&mut self, node: &Pick, file: Option<&str>) -> Result<(), NoEffect> {
        let id = self.find(node)?;
        let number = file.map(Self::file).transpose()?;
        self.perform(Action::Fault(Fault::Wipe { node: id, file: number }))?;
        if self.chronicle.disk_lost.is_none() {
            let name = self.world.roster().name(id);
            let why = file.map_or_else(
                || text!("{name}'s disk was wiped"),
                |file| text!("{name}'s file `{file}` was deleted", file = Text::verbatim(file)),
            );
            self.chronicle.disk_lost = Some(self.over(self.world.now(), why));
        }
        Ok(())
    }

    pub(super) fn check_command(&self, command: &Command) -> Result<(), (Text, Text)> {
        let is_each = |node: &&mut Pick| command.is_about_links() && node.is_all();
        command.clone().nodes().into_iter().filter(|node| !is_each(node)).try_for_each(|node| self.check_pick(node))?;
        match command {
            Command::Drop(message) | Command::Duplicate(message) | Command::Deliver(message) => {
                known("message", self.message_name(&message.name), P::MESSAGES.iter().chain(&CONTROL_PACKETS).copied())
            }
            Command::Persist { file, .. } | Command::Wipe { file: Some(file), .. } => {
                known("file", file, P::FILES.iter().copied())
            }
            Command::Arm { before, .. } => {
                known("message or step", self.effect(before).unwrap_or(before), effects::<P>())
            }
            Command::Input { text, .. } => {
                Self::parse_input(text).map(|_| ()).map_err(|why| (why, input_hint::<P>(text)))
            }
            Command::RestartWithFlags { flags, .. } => self.check_start_flags(flags),
            Command::Workload { kind, .. } => known("workload", kind, P::WORKLOADS.iter().map(|(name, _)| *name)),
            _ => Ok(()),
        }
    }

    fn check_start_flags(&self, flags: &str) -> Result<(), (Text, Text)> {
        if let Err(error) = P::parse_start_flags(flags) {
            let examples = || P::START_FLAGS.iter().map(|(line, _)| *line);
            let flag = flags.split(' ').next();
            let similar = examples().find(|line| line.split(' ').nth(2) == flag);
            return Err((error, example(similar.or(examples().next()).unwrap_or("restart n2"))));
        }
        flags
            .split(' ')
            .filter(|word| Pick::looks_like_node(word))
            .try_for_each(|name| self.check_pick(&Pick::new(name)))
    }

    pub(super) fn check_pick(&self, pick: &Pick) -> Result<(), (Text, Text)> {
        let roster = self.world.roster();
        let names = roster.ids().map(|id| roster.name(id));
        if Pick::looks_like_node(&pick.0) {
            return known("node", &pick.0, names);
        }
        let leader = P::HAS_LEADER.then_some("leader");
        known("node or role", &pick.0, names.chain(P::ROLES.iter().copied()).chain(leader))
    }
}

/// Whether the counts of operations per side begin anew.
fn changes_network(command: &Command) -> bool {
    matches!(
        command,
        Command::Cut(_)
            | Command::Mend(_)
            | Command::Partition(_)
            | Command::Unite(_)
            | Command::Isolate { .. }
            | Command::Rejoin { .. }
            | Command::Heal
    )
}

/// Both directions of every link between nodes of different sides.
fn between(sides: &[Vec<NodeId>]) -> Vec<(NodeId, NodeId)> {
    let mut lanes = Vec::new();
    for (i, side) in sides.iter().enumerate() {
        for &a in side {
            lanes.extend(sides[i + 1..].iter().flatten().flat_map(|&b| [(a, b), (b, a)]));
        }
    }
    lanes
}

fn mending(faults: LinkFaults, from: NodeId, to: NodeId) -> Vec<Fault> {
    let mut mending = Vec::new();
    if faults.extra_delay > Span::ZERO {
        mending.push(Fault::Delay { from, to, by: Span::ZERO });
    }
    if faults.loss_percent > 0 {
        mending.push(Fault::PacketLoss { from, to, percent: 0 });
    }
    if faults.duplicate_percent > 0 {
        mending.push(Fault::Duplication { from, to, percent: 0 });
    }
    if faults.bandwidth.is_some() {
        mending.push(Fault::LimitBandwidth { from, to, bandwidth: None });
    }
    if faults.held {
        mending.push(Fault::ReleaseLink { from, to });
    }
    if faults.cut {
        mending.push(Fault::Heal { from, to });
    }
    mending
}

/// The effects that an interrupt can stand before: messages by their short names, and what else a node does.
fn effects<P: Describe>() -> impl Iterator<Item = &'static str> {
    P::MESSAGES.iter().chain(&["write", "sync", "answer"]).copied()
}

/// An example of the client command that `input` resembles most.
fn input_hint<P: Describe>(input: &str) -> Text {
    let examples = || P::COMMANDS.iter().copied().flatten().map(|(line, _)| *line);
    let verb_of = |line: &'static str| line.split(' ').nth(1).unwrap_or_default();
    let verb = closest(input.split(' ').next().unwrap_or_default(), examples().map(verb_of));
    example(examples().find(|line| Some(verb_of(line)) == verb).unwrap_or(P::SAMPLE_INPUT))
}

/// One of these, or the nearest as a hint.
pub(super) fn known<'a>(
    kind: &'static str,
    name: &str,
    names: impl Iterator<Item = &'a str>,
) -> Result<(), (Text, Text)> {
    let names: Vec<&str> = names.collect();
    if names.iter().any(|known| known.eq_ignore_ascii_case(name)) {
        Ok(())
    } else {
        Err((unknown(kind, name), did_you_mean(name, names.into_iter())))
    }
}
