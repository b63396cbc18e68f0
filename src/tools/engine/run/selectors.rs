//! Resolves the names in a command to the nodes, links, messages, timers and files of a run.

use describe::Describe;
use sim::{CONTROL_PACKETS, NoEffect, NodeId, NodeKind, PacketId, Roster};
use text::{Text, text};

use super::Run;
use super::arguments::{self, Meaning};
use crate::command::{LinkSelector, MessageSelector, NodeSelector};
use crate::lexer::unknown_name;
use crate::quoting::unquote;

/// Parses a client command or start flags.
type Parser<P> = fn(&str) -> Result<<P as sim::ProtocolTypes>::Input, Text>;

impl<P: Describe> Run<P> {
    /// Returns the members of a zone, or else one node. The result is never empty.
    pub(super) fn resolve_nodes(&self, selector: &NodeSelector) -> Result<Vec<NodeId>, NoEffect> {
        match self.zones.members(selector) {
            Some([]) => Err(NoEffect(text!("zone {zone} has no nodes", zone = Text::verbatim(selector)))),
            Some(members) => Ok(members.to_vec()),
            None => self.resolve_node(selector).map(|id| vec![id]),
        }
    }

    /// Like `resolve_nodes`, but of a zone only the clients.
    pub(super) fn resolve_clients(&self, selector: &NodeSelector) -> Result<Vec<NodeId>, NoEffect> {
        let mut ids = self.resolve_nodes(selector)?;
        if self.zones.members(selector).is_some() {
            ids.retain(|id| self.world.roster().get(*id).kind == NodeKind::Client);
        }
        if ids.is_empty() {
            return Err(NoEffect(text!("zone {zone} has no clients", zone = Text::verbatim(selector))));
        }
        Ok(ids)
    }

    /// Resolves a node's name or role. A role selects the first node that has it and is not down. If there is none, a
    /// fixed role, such as `coordinator`, selects the first that is down.
    pub(super) fn resolve_node(&self, selector: &NodeSelector) -> Result<NodeId, NoEffect> {
        if let Some(id) = self.world.roster().find(&selector.0) {
            return Ok(id);
        }
        let leader = P::leader(&self.world).map(|(id, _)| id);
        if let Some(leader) = leader.filter(|_| selector.0 == "leader") {
            return Ok(leader);
        }
        let is_alive = |id: &NodeId| self.world.node(*id).is_some();
        let fixed = nodes_with_fixed_role::<P>(self.world.roster(), &selector.0);
        if let Some(first) = fixed.first() {
            return Ok(fixed.iter().copied().find(is_alive).unwrap_or(*first));
        }
        let ids = leader.into_iter().chain(self.world.roster().ids());
        ids.filter(is_alive)
            .find(|id| P::node_view(&self.world, *id).role == selector.0)
            .ok_or_else(|| NoEffect(text!("no running node has the role `{role}`", role = Text::verbatim(selector))))
    }

    /// Replaces the roles among the arguments of a command by the nodes that have them now.
    pub(super) fn resolve_arguments(&self, text: &str, parse: Parser<P>) -> Result<String, NoEffect> {
        let mut words: Vec<&str> = text.split(' ').collect();
        for index in self.node_arguments(text, parse).map_err(NoEffect)? {
            words[index] = self.world.roster().name(self.resolve_node(&NodeSelector::new(words[index]))?);
        }
        Ok(words.join(" "))
    }

    /// See [`arguments::node_positions`].
    pub(super) fn node_arguments(&self, text: &str, parse: Parser<P>) -> Result<Vec<usize>, Text> {
        let roster = self.world.roster();
        let meaning = |word: &str| {
            let fixed = roster.find(word).or_else(|| nodes_with_fixed_role::<P>(roster, word).first().copied());
            let fixed = fixed.map(|id| Meaning::Node(roster.name(id).to_owned()));
            fixed.or(roles::<P>().any(|role| role == word).then_some(Meaning::MovingRole))
        };
        arguments::node_positions(text, &meaning, &|text| parse(text).map(|_| ()))
    }

    pub(super) fn directions(&self, link: &LinkSelector) -> Result<Vec<(NodeId, NodeId)>, NoEffect> {
        let ends = |selector: &NodeSelector, other_end: &NodeSelector| {
            if !selector.is_all() {
                return self.resolve_nodes(selector);
            }
            let inside = self.zones.members(other_end).unwrap_or_default();
            Ok(self.world.roster().ids().filter(|id| !inside.contains(id)).collect())
        };
        let (one, other): (Vec<NodeId>, Vec<NodeId>) = (ends(&link.a, &link.b)?, ends(&link.b, &link.a)?);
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

    pub(super) fn resolve_sides(&self, sides: &[Vec<NodeSelector>]) -> Result<Vec<Vec<NodeId>>, NoEffect> {
        let mut resolved: Vec<Vec<NodeId>> = Vec::new();
        for selectors in sides {
            let mut side = Vec::new();
            for selector in selectors {
                for id in self.resolve_nodes(selector)? {
                    if resolved.iter().chain([&side]).any(|other| other.contains(&id)) {
                        let node = self.world.roster().name(id);
                        return Err(NoEffect(text!("{node} cannot be on two sides")));
                    }
                    side.push(id);
                }
            }
            resolved.push(side);
        }
        Ok(resolved)
    }

    /// The current name of the message that a script calls `written`, or `written` itself if there is no such message.
    pub(super) fn message_name<'a>(&self, written: &'a str) -> &'a str {
        self.legacy.resolve(P::MESSAGES.iter().chain(&CONTROL_PACKETS).copied(), written).unwrap_or(written)
    }

    /// The message or step that `before` names. An exact match wins: the step `write` is not the message `WRITE`.
    pub(super) fn resolve_effect(&self, written: &str) -> Option<&'static str> {
        effect_names::<P>()
            .find(|name| *name == written)
            .or_else(|| self.legacy.resolve(P::MESSAGES.iter().copied(), written))
            .or_else(|| effect_names::<P>().find(|name| name.eq_ignore_ascii_case(written)))
    }

    /// Between zones, messages are counted link by link in roster order.
    pub(super) fn resolve_message(&self, message: &MessageSelector) -> Result<PacketId, NoEffect> {
        let (senders, receivers) = (self.resolve_nodes(&message.from)?, self.resolve_nodes(&message.to)?);
        let wanted = self.message_name(&message.name);
        let mut packets = Vec::new();
        for &from in &senders {
            for &to in &receivers {
                packets.extend(self.packet_numbers(from, to, wanted).into_iter().map(|number| PacketId {
                    from,
                    to,
                    number,
                }));
            }
        }
        let packet = packets.get(message.nth as usize - 1).copied();
        packet.ok_or_else(|| NoEffect(text!("no message `{message}` is in flight", message = Text::verbatim(message))))
    }

    /// The sorted numbers of the packets in flight on a link that have the short name `wanted`.
    fn packet_numbers(&self, from: NodeId, to: NodeId, wanted: &str) -> Vec<u32> {
        let network = self.world.network();
        let named = network
            .in_flight(from, to)
            .filter(|packet| P::MESSAGES[usize::from(P::message_kind(packet.body))].eq_ignore_ascii_case(wanted));
        let control = network.control_packets(from, to).filter(|(_, name)| name.eq_ignore_ascii_case(wanted));
        let mut numbers: Vec<u32> =
            named.map(|packet| packet.id.number).chain(control.map(|(id, _)| id.number)).collect();
        numbers.sort();
        numbers
    }

    /// Finds a timer that is set by its current name, or else by its released one.
    pub(super) fn resolve_timer(&self, id: NodeId, name: &str) -> Result<P::Timer, NoEffect> {
        let timers = || self.world.host(id).timers().map(|(timer, _)| timer);
        let current = timers().find(|timer| P::timer_name(timer) == name);
        let timer = current.or_else(|| timers().find(|timer| self.legacy.is_timer(&P::timer_name(timer), name)));
        let node = self.world.roster().name(id);
        timer.cloned().ok_or_else(|| NoEffect(text!("{node} has no timer `{name}` set", name = Text::verbatim(name))))
    }

    pub(super) fn resolve_file(name: &str) -> Result<u8, NoEffect> {
        let index = P::FILES.iter().position(|index| index.eq_ignore_ascii_case(name));
        index.map(|file| file as u8).ok_or_else(|| NoEffect(unknown_name("file", name)))
    }

    /// Parses a command with its quotes removed, or else as written: earlier releases treated quotes as ordinary
    /// characters.
    pub(super) fn parse_input(text: &str) -> Result<P::Input, Text> {
        if !text.contains('"') {
            return P::parse_input(text);
        }
        P::parse_input(&unquote(text)).or_else(|_| P::parse_input(text))
    }
}

/// The system's roles, including `leader` if it has a leader by another name.
pub(super) fn roles<P: Describe>() -> impl Iterator<Item = &'static str> {
    P::ROLES.iter().copied().chain((P::HAS_LEADER && !P::ROLES.contains(&"leader")).then_some("leader"))
}

/// The nodes that have this role for the whole run.
pub(crate) fn nodes_with_fixed_role<P: Describe>(roster: &Roster<P::Role>, role: &str) -> Vec<NodeId> {
    roster.ids().filter(|id| P::ROLES.contains(&role) && P::fixed_role(roster.get(*id)) == Some(role)).collect()
}

/// The effects that a failpoint can precede: each message by its short name, a write, a sync and a response.
pub(super) fn effect_names<P: Describe>() -> impl Iterator<Item = &'static str> {
    P::MESSAGES.iter().chain(&["write", "sync", "answer"]).copied()
}
