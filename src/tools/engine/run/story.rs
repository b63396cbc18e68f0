//! Shows a system the aftermath of a fault, and passes its steps to the [`Narrator`].

use describe::Describe;
use describe::calls::{CallCounts, CallHooks};
use describe::story::{Aftermath, Step};
use sim::{NodeId, World};
use worker_api::story::Story;

use super::Run;
use crate::action_text::describe_line;
use crate::command::Command;
use crate::narrator::{Costs, Narrator};
use crate::{Narrating, Stepping, StoryProgress};

impl<P: Describe> Narrating for Run<P> {
    fn is_intervention(&self, input: &str) -> bool {
        input.split(' ').next().is_some_and(|verb| P::INTERVENTIONS.contains(&verb))
    }

    fn begin_story(&mut self, fault: &Command) {
        let targets: Vec<NodeId> =
            fault.clone().selectors_mut().iter().filter_map(|node| self.resolve_node(node).ok()).collect();
        let opening = fault
            .is_fault()
            .then(|| Step::new("fault", targets, describe_line(&fault.to_string(), &self.zones.topology)));

        self.recorder.story = Some(Box::default());
        self.story = Some(Box::new((self.world.clone(), Narrator::new(self.position(), opening))));
    }

    fn narrate(&mut self) -> StoryProgress {
        let at = self.position();
        let calls = self.calls();
        let (Some((before, narrator)), Some(events)) = (self.story.as_deref_mut(), &self.recorder.story) else {
            return StoryProgress::Finished;
        };
        let world = &self.world;

        let is_eventful =
            self.recorder.last_activity == at.time || events.milestones.last().is_some_and(|it| it.at == at.time);
        if narrator.wants_steps(at, is_eventful) {
            let run = Aftermath { before, world, milestones: &events.milestones, told: narrator.told() };
            let steps = calls.as_ref().and_then(|calls| (calls.steps)(&run)).unwrap_or_else(|| P::steps(&run));
            narrator.consider(at, steps);
        }
        if let Some(operation) = events.completed.last() {
            narrator.consider_request(at, world.roster().name(operation.id.client), operation);
        }

        // Some calls are always under way.
        if narrator.wants_result(at, self.recorder.operations.pending_count() > 0 || calls.is_some()) {
            let writes = P::acked_writes(world);
            let lost = |writes: &describe::AckedWrites| {
                writes.entries.iter().filter(|it| it.is_lost && it.replicas == 0).count()
            };
            let costs = Costs {
                completed: &events.completed,
                recent: self.recorder.operations.frames(),
                calls: calls.as_ref().map(|calls| calls_between(calls, before, world)),
                is_waiting_normal: !P::locks(world).is_empty(),
                lost_writes: lost(&writes).saturating_sub(lost(&P::acked_writes(before))),
                are_writes_safe: writes.kept > 0 && writes.lost == 0 && calls.is_none(),
            };
            narrator.conclude(at, &costs);
        }
        narrator.progress(at)
    }

    fn story(&self) -> Story {
        self.story.as_ref().map(|story| story.1.story()).unwrap_or_default()
    }
}

fn calls_between<P: Describe>(calls: &CallHooks<P>, before: &World<P>, after: &World<P>) -> CallCounts {
    let increase = |id| (calls.counts)(after, id).since((calls.counts)(before, id));
    after.roster().ids().map(increase).fold(CallCounts::default(), CallCounts::plus)
}
