//! The introductory tour: after the first fault, two hints lead to a cut link and to Heal all. A hint appears when its
//! condition holds in the run, never after a delay, and the user's next action dismisses it.

use describe::{NodeId, RoleStyle};
use stage::placement::hit_test::Hit;
use worker_api::controls::{HEAL_ALL, Procedure};
use worker_api::frame::{Frame, Health, LinkFrame};

use crate::model::intent::Intent;

/// The next hint of the tour.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum TourStep {
    /// The tour is finished or skipped.
    #[default]
    Inactive,
    /// Waits for the first crash or experiment. It has no hint, because the experiments are on offer.
    Crash,
    /// Suggests cutting a link, once there is a leader again.
    Cut,
    /// Suggests healing, once a node cannot make progress.
    Heal,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Hint {
    Cut {
        a: NodeId,
        b: NodeId,
    },
    /// `node` cannot make progress.
    Heal {
        node: NodeId,
    },
}

impl Hint {
    /// Returns the link that the hint points at.
    pub fn target(self) -> Option<Hit> {
        match self {
            Hint::Cut { a, b } => Some(Hit::Link(a, b)),
            Hint::Heal { .. } => None,
        }
    }
}

/// Whether a node has a cut link and is looking for a leader while the cluster has one. A single cut can cause this.
fn is_cut_off_from_leader(frame: &Frame, id: NodeId) -> bool {
    let is_cut = |link: &LinkFrame| [link.a, link.b].contains(&id) && (link.a_to_b.is_cut || link.b_to_a.is_cut);
    let is_looking = frame.nodes[usize::from(id.0)].view.role_style == RoleStyle::Looking;
    frame.stats.leader.is_some() && is_looking && frame.links.iter().any(is_cut)
}

/// Whether a script line is a workload or begins with a client's name, as in `c1 put x 1`.
fn is_client_request(line: &str) -> bool {
    line.starts_with("workload")
        || line.strip_prefix('c').is_some_and(|rest| rest.starts_with(|next: char| next.is_ascii_digit()))
}

impl TourStep {
    /// Returns this step's hint if its condition holds in `frame`.
    pub fn hint(self, frame: &Frame) -> Option<Hint> {
        let leader = frame.stats.leader;
        match self {
            TourStep::Inactive | TourStep::Crash => None,
            // An experiment may have done more than crash one node.
            TourStep::Cut if !frame.status.sides.is_empty() || frame.cluster_outage().is_some() => {
                TourStep::Heal.hint(frame)
            }
            TourStep::Cut => {
                let has_recovered = leader.is_some() || frame.stats.leaderless.is_none();
                let has_unhealthy_node = frame.nodes.iter().any(|node| node.health != Health::Up);
                let link = frame.links.iter().find(|link| {
                    let ends = [link.a, link.b];
                    let up = ends.iter().all(|id| frame.nodes[usize::from(id.0)].health == Health::Up);
                    up && leader.is_none_or(|leader| ends.contains(&leader))
                })?;
                (has_recovered && has_unhealthy_node).then_some(Hint::Cut { a: link.a, b: link.b })
            }
            TourStep::Heal => {
                let minority = frame.node_groups.iter().find(|group| !group.can_progress);
                let blocked =
                    || frame.waits.iter().find(|wait| wait.blocked_reason.is_some()).and_then(|wait| wait.waiter.node);
                let cut_off = || frame.nodes.iter().map(|node| node.id).find(|id| is_cut_off_from_leader(frame, *id));
                let found = minority.and_then(|group| group.members.first().copied());
                let node = found.or_else(blocked).or_else(cut_off)?;
                Some(Hint::Heal { node })
            }
        }
    }

    /// Returns the step after `intent`, or `None` if the tour does not advance. `hint` is the hint on screen.
    pub fn after_intent(self, hint: Option<Hint>, intent: &Intent) -> Option<TourStep> {
        let next = match (self, intent) {
            (TourStep::Inactive, _) => return None,
            (_, Intent::SkipTour) => TourStep::Inactive,
            (_, Intent::RunCommand(line)) if line == HEAL_ALL => TourStep::Inactive,
            (TourStep::Crash, Intent::Perform(Procedure::Experiment(_))) => self.next(),
            (_, Intent::RunCommand(line)) if is_client_request(line) => return None,
            (_, Intent::RunCommand(_)) if hint.is_some() => self.next(),
            // Skip a hint if the user does it unprompted.
            (TourStep::Crash, Intent::RunCommand(line)) if line.starts_with("crash") => self.next(),
            (TourStep::Cut, Intent::RunCommand(line))
                if ["cut", "partition", "isolate"].iter().any(|word| line.starts_with(word)) =>
            {
                self.next()
            }
            (TourStep::Heal, Intent::Undo) if hint.is_some() => self.next(),
            _ => return None,
        };
        Some(next)
    }

    fn next(self) -> TourStep {
        match self {
            TourStep::Crash => TourStep::Cut,
            TourStep::Cut => TourStep::Heal,
            TourStep::Heal | TourStep::Inactive => TourStep::Inactive,
        }
    }
}

#[cfg(test)]
mod tests {
    use describe::NodeGroup;
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    fn frame() -> Frame {
        let mut frame = Frame::cluster(3, 0);
        frame.stats.leaderless = Some(Default::default());
        frame
    }

    #[wasm_bindgen_test]
    fn each_hint_waits_for_its_event() {
        let mut frame = frame();
        frame.stats.leader = Some(NodeId(2));
        assert_eq!(TourStep::Crash.hint(&frame), None, "the experiments are on offer");
        assert_eq!(TourStep::Cut.hint(&frame), None, "no node has crashed");
        frame.nodes[2].health = Health::Crashed;
        frame.stats.leader = None;
        assert_eq!(TourStep::Cut.hint(&frame), None, "there is no leader");
        frame.stats.leader = Some(NodeId(1));
        assert_eq!(TourStep::Cut.hint(&frame), Some(Hint::Cut { a: NodeId(0), b: NodeId(1) }));
        assert_eq!(TourStep::Heal.hint(&frame), None);
        frame.nodes[0].view.role_style = RoleStyle::Looking;
        assert_eq!(TourStep::Heal.hint(&frame), None, "no link is cut");
        frame.links[0].a_to_b.is_cut = true;
        assert_eq!(TourStep::Heal.hint(&frame), Some(Hint::Heal { node: NodeId(0) }));
        frame.node_groups =
            vec![NodeGroup { members: vec![NodeId(0)], share: None, label: "no quorum".into(), can_progress: false }];
        let stuck = Hint::Heal { node: NodeId(0) };
        assert_eq!(TourStep::Heal.hint(&frame), Some(stuck));
        assert_eq!(TourStep::Inactive.hint(&frame), None);
    }

    #[wasm_bindgen_test]
    fn acting_or_skipping_dismisses_a_hint() {
        let act = |line: &str| Intent::RunCommand(line.into());
        let shown = Some(Hint::Cut { a: NodeId(0), b: NodeId(1) });
        assert_eq!(TourStep::Cut.after_intent(shown, &act("pause n1")), Some(TourStep::Heal));
        assert_eq!(TourStep::Crash.after_intent(None, &act("pause n1")), None, "nothing was shown");
        assert_eq!(TourStep::Cut.after_intent(shown, &act("c1 put x 1")), None, "a client request is not a fault");
        assert_eq!(
            TourStep::Cut.after_intent(shown, &act("n2 promote")),
            Some(TourStep::Heal),
            "an admin command counts as an action"
        );
        assert_eq!(TourStep::Crash.after_intent(None, &act("crash n1")), Some(TourStep::Cut));
        assert_eq!(TourStep::Cut.after_intent(None, &act("partition n1 | n2")), Some(TourStep::Heal));
        let stuck = Some(Hint::Heal { node: NodeId(0) });
        assert_eq!(TourStep::Heal.after_intent(stuck, &act("heal")), Some(TourStep::Inactive));
        assert_eq!(TourStep::Heal.after_intent(stuck, &Intent::Undo), Some(TourStep::Inactive));
        assert_eq!(
            TourStep::Heal.after_intent(stuck, &Intent::StepEvents(-1)),
            None,
            "stepping back does not advance the tour"
        );
        assert_eq!(TourStep::Cut.after_intent(None, &act(HEAL_ALL)), Some(TourStep::Inactive));
        assert_eq!(TourStep::Crash.after_intent(None, &Intent::SkipTour), Some(TourStep::Inactive));
        assert_eq!(TourStep::Inactive.after_intent(None, &act("crash n1")), None);
    }
}
