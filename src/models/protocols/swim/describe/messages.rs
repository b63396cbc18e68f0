//! Message labels. Messages are drawn as dots unless they carry a suspicion, a death or a refutation.

use describe::{Fill, LegendLine, MessageView, Row, Shape};
use sim::{NodeId, Protocol, World};
use text::Text;

use crate::message::{Body, MESSAGES, Message, Rumour};

const SUSPECT: (Shape, Fill) = (Shape::Proposal, Fill::Request);
const DEAD: (Shape, Fill) = (Shape::Decision, Fill::Committed);
const REFUTES: (Shape, Fill) = (Shape::Proposal, Fill::Reply { positive: true });
const USER_EVENT: (Shape, Fill) = (Shape::Proposal, Fill::Committed);

/// The label of a gossip message, in any system that embeds SWIM.
pub fn message_view<P: Protocol>(world: &World<P>, message: &Message) -> MessageView {
    let name = |id: &NodeId| world.roster().name(*id);
    let label = |rumour: &Rumour| match rumour {
        Rumour::Alive { about, incarnation } => format!("ALIVE {} {incarnation}", name(about)),
        Rumour::Suspect { about, .. } => format!("SUSPECT {}", name(about)),
        Rumour::Dead { about, from, .. } if about == from => format!("LEFT {}", name(about)),
        Rumour::Dead { about, .. } => format!("DEAD {}", name(about)),
        Rumour::JoinIntent { about, .. } => format!("JOIN {}", name(about)),
        Rumour::LeaveIntent { about, .. } => format!("LEAVE {}", name(about)),
        Rumour::Event(event) => format!("EVENT {}", event.name),
    };
    let severity_and_style = |rumour: &Rumour| match rumour {
        Rumour::Dead { .. } => (2, DEAD),
        Rumour::Suspect { .. } => (1, SUSPECT),
        // Incarnation 1 is a join, not a refutation.
        Rumour::Alive { incarnation: 2.., .. } => (0, REFUTES),
        _ => (0, (Shape::Routine, Fill::Request)),
    };
    let most_severe = message.rumours.iter().rev().max_by_key(|rumour| severity_and_style(rumour).0);
    let (shape, fill) = match (&message.body, most_severe) {
        (Body::PushPull(_), _) => (Shape::Bulk, Fill::Request),
        (_, Some(rumour)) => severity_and_style(rumour).1,
        (_, None) => (Shape::Routine, Fill::Request),
    };
    let kind_name = MESSAGES[usize::from(message.body.kind())];
    MessageView {
        label: most_severe.map_or_else(|| kind_name.to_uppercase(), label),
        shape,
        fill,
        epoch: None,
        rows: message
            .rumours
            .iter()
            .take(8)
            .map(|rumour| Row::new("broadcast", Text::verbatim(label(rumour))))
            .collect(),
    }
}

/// Makes a dot that carries a user event stand out. Systems that embed SWIM use such events only internally.
pub(super) fn with_user_event(view: MessageView, message: &Message) -> MessageView {
    let has_event = message.rumours.iter().any(|rumour| matches!(rumour, Rumour::Event(_)));
    let (shape, fill) = if has_event && view.shape == Shape::Routine { USER_EVENT } else { (view.shape, view.fill) };
    MessageView { shape, fill, ..view }
}

pub(super) fn user_event_legend() -> LegendLine {
    LegendLine { shape: USER_EVENT.0, fill: USER_EVENT.1, label: "user event".into() }
}

pub fn legend() -> Vec<LegendLine> {
    let line = |(shape, fill), label: &'static str| LegendLine { shape, fill, label: label.into() };
    vec![
        line(SUSPECT, "suspect message"),
        line(DEAD, "dead or left message"),
        line(REFUTES, "alive (refutation)"),
        line((Shape::Bulk, Fill::Request), "push/pull state sync"),
        line((Shape::Routine, Fill::Request), "ping, ack, gossip"),
    ]
}
