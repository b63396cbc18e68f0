//! Samples a run in advance, for its [`StagePlan`].

use std::collections::BTreeSet;

use engine::command::Command;
use engine::schedule::Schedule;
use engine::system::RecordOptions;
use sim::{NodeId, NodeKind, Settings, Span, Time};
use worker_api::frame::Frame;
use worker_api::stage_plan::StagePlan;

use super::OpenRun;
use crate::timeline::Timeline;

/// The number of evenly spaced samples, and the greatest number of those at commands.
const SAMPLES: u64 = 8;
const MAX_STEPS: u64 = 30_000;
/// The background workload has made each kind of request by then.
const WORKLOAD_SPAN: Span = Span::seconds(10);

/// Stays valid when the user acts, so that an action never changes the size of the cards.
pub(super) struct Survey {
    settings: Settings,
    title: String,
    plan: StagePlan,
    used_resources: BTreeSet<NodeId>,
}

impl OpenRun {
    /// Adds the plan to a frame, and shows a resource from the start if the run is known to use it.
    pub(super) fn apply_survey(&mut self, frame: &mut Frame) {
        let cached = self.survey.take();
        let branch = self.branch();
        let is_valid = |survey: &Survey| survey.settings == branch.settings && survey.title == branch.title;
        let mut survey = cached.filter(is_valid).unwrap_or_else(|| self.survey());

        survey.used_resources.extend(used_resources(frame));
        for id in &survey.used_resources {
            frame.nodes[usize::from(id.0)].view.is_idle = false;
        }
        frame.plan = Some(survey.plan.clone());
        self.survey = Some(survey);
    }

    fn survey(&self) -> Survey {
        let branch = self.branch();
        let (schedule, end) = self.surveyed_script();
        let commands: BTreeSet<Time> = schedule.iter().map(|entry| entry.at.time).collect();
        let mut times: BTreeSet<Time> = (0..=SAMPLES).map(|step| Time(end.0 / SAMPLES * step)).collect();
        times.extend(commands.iter().step_by(commands.len() / SAMPLES as usize + 1).chain([&end]));

        let mut start = self.system.start(&branch.settings, RecordOptions::default());
        start.skip_invariants();
        let mut replay = Timeline::new(start, schedule).replay_from_cursor();
        let mut survey = Survey {
            settings: branch.settings.clone(),
            title: branch.title.clone(),
            plan: StagePlan::default(),
            used_resources: branch.timeline_data.arrivals.iter().map(|arrival| arrival.node).collect(),
        };
        for time in times {
            while replay.steps() < MAX_STEPS && replay.step(time).is_some() {}
            let frame = replay.engine().frame();
            survey.plan.include(&frame);
            survey.used_resources.extend(used_resources(&frame));
            if replay.steps() >= MAX_STEPS {
                break;
            }
        }

        // Real clients may write any number of keys.
        if branch.settings.external_clients() > 0 {
            survey.plan.cards.iter_mut().filter(|card| card.has_log).for_each(|card| card.data = describe::MAX_DATA);
        }
        survey
    }

    /// Returns the script and its end, without the actions of free play. A link thus gets the plan that its author had.
    fn surveyed_script(&self) -> (Schedule, Time) {
        let mut schedule = Schedule::default();
        for entry in self.branch().schedule.iter().take(MAX_STEPS as usize) {
            schedule.insert(entry.clone());
            if matches!(entry.command, Command::BackgroundWorkload { is_on: true }) {
                return (schedule, entry.at.time + WORKLOAD_SPAN);
            }
        }
        (schedule, self.branch().end)
    }
}

fn used_resources(frame: &Frame) -> impl Iterator<Item = NodeId> {
    frame.nodes.iter().filter(|node| node.kind == NodeKind::Resource && !node.view.is_idle).map(|node| node.id)
}
