//! The first experiment, in three hints and a last word. Each waits for what it speaks of, never for the clock, and acting
//! dismisses it.

use describe::{NodeId, RoleStyle};
use worker_api::frame::{Frame, Health, LinkFrame};

use crate::intent::Intent;
use crate::stage::place::reach::Hit;

/// Which hint is next.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Opening {
    /// Not for this visitor: they came with a link, or have been here before.
    #[default]
    Done,
    /// Crash the leader, once a write was acknowledged.
    Crash,
    /// Cut a link, once somebody leads again.
    Cut,
    /// Mend it all, once a side lost its quorum.
    Heal,
    /// Where there is more.
    Over,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Hint {
    Crash {
        node: NodeId,
    },
    Cut {
        a: NodeId,
        b: NodeId,
    },
    /// This node cannot go on alone.
    Heal {
        node: NodeId,
    },
    Over,
}

impl Hint {
    /// What it points at on the stage.
    pub fn target(self) -> Option<Hit> {
        match self {
            Hint::Crash { node } => Some(Hit::Node(node)),
            Hint::Cut { a, b } => Some(Hit::Link(a, b)),
            Hint::Heal { .. } | Hint::Over => None,
        }
    }
}

/// One cut is enough to be without the leader that all others have.
fn is_left_out(frame: &Frame, id: NodeId) -> bool {
    let is_cut = |link: &LinkFrame| [link.a, link.b].contains(&id) && (link.a_to_b.is_cut || link.b_to_a.is_cut);
    let looks = frame.nodes[usize::from(id.0)].view.role_style == RoleStyle::Looking;
    frame.stats.leader.is_some() && looks && frame.links.iter().any(is_cut)
}

/// What a client is asked to do: a line that begins with its name, as `c1 put x 1` does.
fn is_request(line: &str) -> bool {
    line.strip_prefix('c').is_some_and(|rest| rest.starts_with(|next: char| next.is_ascii_digit()))
}

impl Opening {
    /// The hint to show at this instant, if its event has come.
    pub fn hint(self, frame: &Frame) -> Option<Hint> {
        let leader = frame.stats.leader;
        match self {
            Opening::Done => None,
            Opening::Over => Some(Hint::Over),
            Opening::Crash => {
                let written = frame.stats.sides.iter().any(|side| side.ok > 0);
                let node = leader.or_else(|| frame.nodes.first().map(|node| node.id))?;
                written.then_some(Hint::Crash { node })
            }
            Opening::Cut => {
                let again = leader.is_some() || frame.stats.leaderless.is_none();
                let somebody_fell = frame.nodes.iter().any(|node| node.health != Health::Up);
                let link = frame.links.iter().find(|link| {
                    let ends = [link.a, link.b];
                    let up = ends.iter().all(|id| frame.nodes[usize::from(id.0)].health == Health::Up);
                    up && leader.is_none_or(|leader| ends.contains(&leader))
                })?;
                (again && somebody_fell).then_some(Hint::Cut { a: link.a, b: link.b })
            }
            Opening::Heal => {
                let parted = frame.node_groups.iter().find(|territory| !territory.can_progress);
                let blocked =
                    || frame.waits.iter().find(|wait| wait.blocked_reason.is_some()).and_then(|wait| wait.waiter.node);
                let left_out = || frame.nodes.iter().map(|node| node.id).find(|id| is_left_out(frame, *id));
                let found = parted.and_then(|territory| territory.members.first().copied());
                let node = found.or_else(blocked).or_else(left_out)?;
                Some(Hint::Heal { node })
            }
        }
    }

    /// What is next after a person did something, if that changes it.
    pub fn after(self, hint: Option<Hint>, intent: &Intent) -> Option<Opening> {
        let next = match (self, intent) {
            (Opening::Done, _) => return None,
            (_, Intent::SkipOpening) => Opening::Done,
            (Opening::Over, Intent::Act(_) | Intent::Open(_)) => Opening::Done,
            (_, Intent::Act(line)) if is_request(line) => return None,
            (_, Intent::Act(_)) if hint.is_some() => self.next(),
            // Whoever does it unasked need not be told.
            (Opening::Crash, Intent::Act(line)) if line.starts_with("crash") => self.next(),
            (Opening::Cut, Intent::Act(line))
                if ["cut", "partition", "isolate"].iter().any(|word| line.starts_with(word)) =>
            {
                self.next()
            }
            (Opening::Heal, Intent::Undo) if hint.is_some() => self.next(),
            _ => return None,
        };
        Some(next)
    }

    /// After the hint that was shown.
    fn next(self) -> Opening {
        match self {
            Opening::Crash => Opening::Cut,
            Opening::Cut => Opening::Heal,
            Opening::Heal => Opening::Over,
            Opening::Over | Opening::Done => Opening::Done,
        }
    }
}

#[cfg(test)]
mod tests {
    use describe::NodeGroup;
    use worker_api::frame::PartitionSide;

    use super::*;
    use crate::state::Panel;

    fn frame() -> Frame {
        let mut frame = Frame::cluster(3, 0);
        frame.stats.leaderless = Some(Default::default());
        frame
    }

    #[test]
    fn each_hint_waits_for_its_event() {
        let mut frame = frame();
        assert_eq!(Opening::Crash.hint(&frame), None, "nothing was written");
        frame.stats.leader = Some(NodeId(2));
        frame.stats.sides = vec![PartitionSide { members: vec![NodeId(0)], ok: 1, failed: 0, indeterminate: 0 }];
        assert_eq!(Opening::Crash.hint(&frame), Some(Hint::Crash { node: NodeId(2) }));
        assert_eq!(Opening::Cut.hint(&frame), None, "nobody fell");
        frame.nodes[2].health = Health::Crashed;
        frame.stats.leader = None;
        assert_eq!(Opening::Cut.hint(&frame), None, "nobody leads");
        frame.stats.leader = Some(NodeId(1));
        assert_eq!(Opening::Cut.hint(&frame), Some(Hint::Cut { a: NodeId(0), b: NodeId(1) }));
        assert_eq!(Opening::Heal.hint(&frame), None);
        frame.nodes[0].view.role_style = RoleStyle::Looking;
        assert_eq!(Opening::Heal.hint(&frame), None, "it looks for the leader and will find it");
        frame.links[0].a_to_b.is_cut = true;
        assert_eq!(Opening::Heal.hint(&frame), Some(Hint::Heal { node: NodeId(0) }));
        frame.node_groups =
            vec![NodeGroup { members: vec![NodeId(0)], share: None, label: "no quorum".into(), can_progress: false }];
        let stuck = Hint::Heal { node: NodeId(0) };
        assert_eq!(Opening::Heal.hint(&frame), Some(stuck));
        assert_eq!(Opening::Done.hint(&frame), None);
    }

    #[test]
    fn acting_dismisses_and_so_does_skipping() {
        let act = |line: &str| Intent::Act(line.into());
        let shown = Some(Hint::Crash { node: NodeId(0) });
        assert_eq!(Opening::Crash.after(shown, &act("pause n1")), Some(Opening::Cut));
        assert_eq!(Opening::Crash.after(None, &act("pause n1")), None, "nothing was shown");
        assert_eq!(Opening::Crash.after(shown, &act("c1 put x 1")), None, "a write harms nobody");
        assert_eq!(Opening::Crash.after(shown, &act("n2 promote")), Some(Opening::Cut), "a server was told");
        assert_eq!(Opening::Crash.after(None, &act("crash n1")), Some(Opening::Cut));
        assert_eq!(Opening::Cut.after(None, &act("partition n1 | n2")), Some(Opening::Heal));
        let stuck = Some(Hint::Heal { node: NodeId(0) });
        assert_eq!(Opening::Heal.after(stuck, &act("heal")), Some(Opening::Over));
        assert_eq!(Opening::Heal.after(stuck, &Intent::Undo), Some(Opening::Over));
        assert_eq!(Opening::Heal.after(stuck, &Intent::Events(-1)), None, "looking back changes nothing");
        assert_eq!(Opening::Over.after(None, &Intent::Open(Panel::Menu)), Some(Opening::Done));
        assert_eq!(Opening::Crash.after(None, &Intent::SkipOpening), Some(Opening::Done));
        assert_eq!(Opening::Done.after(None, &act("crash n1")), None);
    }
}
