//! Checks the names in a command against the system, before a script runs.

use describe::Describe;
use sim::CONTROL_PACKETS;
use text::{Diagnostic, Text};
use worker_api::{closest, did_you_mean};

use super::Run;
use super::selectors::{effect_names, roles};
use crate::command::{Command, NodeSelector, command_hint};
use crate::lexer::{example, unknown_name};

impl<P: Describe> Run<P> {
    pub(super) fn validate_command_names(&self, command: &Command) -> Result<(), Diagnostic> {
        if let Command::Input { node, .. } = command
            && !Self::is_node_or_role(node)
        {
            return Err(Diagnostic::new(unknown_name("command", &node.0), command_hint(&node.0, P::ROLES)));
        }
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
            Command::Input { text, .. } => self
                .node_arguments(text, Self::parse_input)
                .map(|_| ())
                .map_err(|reason| Diagnostic::new(reason, input_hint::<P>(text))),
            Command::RestartWithFlags { flags, .. } => self.validate_start_flags(flags),
            Command::Workload { kind, .. } if P::STEADY_WORKLOADS.contains(&kind.as_str()) => Ok(()),
            Command::Workload { kind, .. } => {
                require_known("workload", kind, P::WORKLOADS.iter().map(|(name, _)| *name))
            }
            _ => Ok(()),
        }
    }

    fn validate_start_flags(&self, flags: &str) -> Result<(), Diagnostic> {
        if let Err(error) = self.node_arguments(flags, P::parse_start_flags) {
            let examples = || P::START_FLAGS.iter().map(|(line, _)| *line);
            let flag = flags.split(' ').next();
            let similar = examples().find(|line| line.split(' ').nth(2) == flag);
            return Err(Diagnostic::new(error, example(similar.or(examples().next()).unwrap_or("restart n2"))));
        }
        flags
            .split(' ')
            .filter(|word| NodeSelector::looks_like_node(word))
            .try_for_each(|name| self.validate_selector(&NodeSelector::new(name)))
    }

    pub(super) fn validate_selector(&self, selector: &NodeSelector) -> Result<(), Diagnostic> {
        let roster = self.world.roster();
        let names = roster.ids().map(|id| roster.name(id));
        if NodeSelector::looks_like_node(&selector.0) {
            return require_known("node", &selector.0, names);
        }
        let roles: Vec<&str> = roles::<P>().collect();
        let kind = if self.zones.topology.is_empty() { "node or role" } else { "node, zone or role" };
        require_known(kind, &selector.0, names.chain(self.zones.names()).chain(roles))
    }

    /// Whether a word is a role or has the form of a node's name, as opposed to a zone or a typo.
    pub(super) fn is_node_or_role(selector: &NodeSelector) -> bool {
        NodeSelector::looks_like_node(&selector.0) || roles::<P>().any(|role| role == selector.0)
    }
}

/// An example of the client command that `input` resembles most; empty if the system has no commands.
fn input_hint<P: Describe>(input: &str) -> Text {
    let examples = || P::COMMANDS.iter().copied().flatten().map(|(line, _)| *line);
    let verb_of = |line: &'static str| line.split(' ').nth(1).unwrap_or_default();
    let verb = closest(input.split(' ').next().unwrap_or_default(), examples().map(verb_of));
    let line = examples().find(|line| Some(verb_of(line)) == verb).unwrap_or(P::SAMPLE_INPUT);
    if line.is_empty() { Text::default() } else { example(line) }
}

/// Fails with a "did you mean" hint unless `name` is one of `names`, ignoring case.
pub(super) fn require_known<'a>(
    kind: &'static str,
    name: &str,
    names: impl Iterator<Item = &'a str>,
) -> Result<(), Diagnostic> {
    require_listed(kind, name, names.collect())
}

/// Not generic, so that it is compiled once.
fn require_listed(kind: &'static str, name: &str, names: Vec<&str>) -> Result<(), Diagnostic> {
    if names.iter().any(|candidate| candidate.eq_ignore_ascii_case(name)) {
        Ok(())
    } else {
        Err(Diagnostic::new(unknown_name(kind, name), did_you_mean(name, names.into_iter())))
    }
}
