//! The steps in which a fault's consequences are told.
//!
//! After a fault, the engine keeps asking [`ClusterView::steps`](crate::ClusterView::steps) for the steps that are true
//! now, and tells each kind once, when it first appears. The submodules have the steps and the
//! [diagrams](crate::diagram) that several systems share.

pub mod consensus;
pub mod locks;
pub mod registry;

use sim::{NodeId, NoteArg, Protocol, Span, Time, World};
use text::{Text, text};

use crate::service::{can_talk, name_list};

/// An event and its reason.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// Identifies the step within its story.
    pub kind: &'static str,
    /// At most about 16 words, without the last full stop.
    pub text: Text,
    /// The nodes to highlight.
    pub actors: Vec<NodeId>,
    /// A clause for the story's result.
    pub outcome: Option<Text>,
    pub is_state: bool,
    pub is_reason: bool,
    pub is_last: bool,
}

impl Step {
    pub fn new(kind: &'static str, actors: impl IntoIterator<Item = NodeId>, text: Text) -> Step {
        let actors = actors.into_iter().collect();
        Step { kind, text, actors, outcome: None, is_state: false, is_reason: false, is_last: false }
    }

    /// Marks a state rather than an event. It is withdrawn as soon as the system no longer returns it.
    #[must_use]
    pub fn while_true(self) -> Step {
        Step { is_state: true, ..self }
    }

    /// Marks the mechanism that decides the outcome. "Why?" leads with the first such step.
    #[must_use]
    pub fn decisive(self) -> Step {
        Step { is_reason: true, ..self }
    }

    #[must_use]
    pub fn with_outcome(self, outcome: Text) -> Step {
        Step { outcome: Some(outcome), ..self }
    }

    /// Ends the story.
    #[must_use]
    pub fn ending(self, outcome: Text) -> Step {
        Step { is_last: true, ..self.with_outcome(outcome) }
    }
}

/// A milestone that a node has reached.
#[derive(Clone, Debug)]
pub struct Occurrence {
    pub at: Time,
    pub node: NodeId,
    pub milestone: &'static str,
    pub args: Vec<NoteArg>,
}

impl Occurrence {
    /// The first node among the arguments.
    pub fn subject(&self) -> Option<NodeId> {
        self.args.iter().find_map(|arg| if let NoteArg::Node(id) = arg { Some(*id) } else { None })
    }
}

/// A run at some time after a fault or a repair.
pub struct Aftermath<'a, P: Protocol> {
    /// The world just before the fault.
    pub before: &'a World<P>,
    pub world: &'a World<P>,
    /// The milestones since the fault.
    pub milestones: &'a [Occurrence],
    pub told: &'a [Step],
}

impl<'a, P: Protocol> Aftermath<'a, P> {
    pub fn name(&self, id: NodeId) -> &'a str {
        self.world.roster().name(id)
    }

    pub fn names(&self, ids: &[NodeId]) -> Text {
        name_list(ids.iter().map(|id| self.name(*id)), |count| text!("{count} nodes"))
    }

    /// The time since the fault.
    pub fn elapsed(&self) -> Text {
        duration(self.world.now().since(self.before.now()))
    }

    pub fn all(&self, milestone: &'static str) -> impl DoubleEndedIterator<Item = &'a Occurrence> + use<'a, P> {
        self.milestones.iter().filter(move |occurrence| occurrence.milestone == milestone)
    }

    pub fn first(&self, milestone: &'static str) -> Option<&'a Occurrence> {
        self.all(milestone).next()
    }

    pub fn first_about(&self, milestone: &'static str, subject: NodeId) -> Option<&'a Occurrence> {
        self.all(milestone).find(|occurrence| occurrence.subject() == Some(subject))
    }

    /// The actors of a step, if it has been told.
    pub fn actors(&self, kind: &str) -> Option<&'a [NodeId]> {
        self.told.iter().find(|step| step.kind == kind).map(|step| &step.actors[..])
    }

    pub fn has_told(&self, kind: &str) -> bool {
        self.actors(kind).is_some()
    }

    /// Whether two nodes could talk before the fault, and cannot now.
    pub fn has_lost(&self, a: NodeId, b: NodeId) -> bool {
        can_talk(self.before, a, b) && !can_talk(self.world, a, b)
    }

    pub fn has_regained(&self, a: NodeId, b: NodeId) -> bool {
        !can_talk(self.before, a, b) && can_talk(self.world, a, b)
    }

    /// Says why a node that others cannot reach is silent: `n1 is down`.
    pub fn silence(&self, id: NodeId) -> Text {
        let host = self.world.host(id);
        let node = self.name(id);
        match (host.is_up(), host.health.is_alive()) {
            (true, _) => text!("{node} is cut off"),
            (false, true) => text!("{node} is paused"),
            (false, false) => text!("{node} is down"),
        }
    }
}

/// Formats `1.3 s`, or `4 ms` below a tenth of a second.
pub fn duration(span: Span) -> Text {
    if span < Span::millis(100) {
        return Text::verbatim(format!("{} ms", span.0.div_ceil(1_000).max(1)));
    }
    let tenths = (span.0 + 50_000) / 100_000;
    Text::verbatim(format!("{}.{} s", tenths / 10, tenths % 10))
}

/// Returns the steps about a system's own subject if the fault concerns it, and otherwise those of its cluster. Of an
/// election that happens meanwhile, only the reason is told.
pub fn subject_or_cluster(subject: Option<Vec<Step>>, mut cluster: Vec<Step>) -> Vec<Step> {
    if let Some(subject) = subject {
        cluster.retain(|step| step.kind == consensus::MINORITY || step.kind == consensus::MAJORITY);
        cluster.extend(subject);
    }
    cluster
}
