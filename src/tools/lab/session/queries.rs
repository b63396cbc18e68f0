//! Answers questions about the open run without changing it.

use describe::calls::TrafficControls;
use engine::command::Command;
use engine::play;
use engine::script::Script;
use engine::system::{self, RecordOptions};
use sim::Time;
use worker_api::{Diagnostic, Reply, TraceChunk};

use super::OpenRun;
use crate::branch::Branch;
use crate::comparison::compare_branches;
use crate::inputs::RunInputs;
use crate::outage::what_ifs;
use crate::sample::SeedSampler;
use crate::trace_reader::TraceReader;

/// The number of runs for "Does it always happen?".
const SAMPLED_SEEDS: u32 = 100;

impl OpenRun {
    pub(super) fn transcript(&mut self) -> Result<Reply, Diagnostic> {
        let script = Script::parse(&self.transcript_script())?;
        let (system, settings) = (self.system, self.branch().settings.clone());
        let playback = play::play_with(&script, system, settings, RecordOptions::default())?;
        Ok(Reply::Transcript { text: playback.file_contents(&script) })
    }

    /// The next chunk of the trace after entry `after`.
    pub(super) fn read_trace(&mut self, after: u32) -> TraceChunk {
        let until = self.branch().computed_until.time;
        let resumed =
            self.reader.take().filter(|(revision, reader)| *revision == self.revision && reader.last_read() == after);
        let mut reader = match resumed {
            Some((_, reader)) => reader,
            None => TraceReader::new(&self.timeline, after, || self.start(self.branch(), true)),
        };
        let (entries, has_more) = reader.read(until);
        self.reader = Some((self.revision, reader));
        let message_names = self.timeline.engine().message_names().iter().map(|name| (*name).to_owned()).collect();
        TraceChunk { revision: self.revision, entries, has_more, message_names }
    }

    pub(super) fn what_ifs(&mut self) -> Reply {
        let frame = self.frame();
        Reply::WhatIfs(what_ifs(&self.timeline, &frame))
    }

    pub(super) fn history(&self) -> Reply {
        let timeline_data = &self.branch().timeline_data;
        let name = |client| self.timeline.engine().node_name(client);
        let history = Box::new(
            timeline_data.client_history.view(timeline_data.guarantee.as_ref().zip(timeline_data.checker), name),
        );
        Reply::History { revision: self.revision, history }
    }

    /// Continues sampling the current schedule under other seeds, or starts over if the run or `until` has changed.
    pub(super) fn sample_seeds(&mut self, until: Time) -> Reply {
        let resumed = self.sampler.take().filter(|(revision, to, _)| (*revision, *to) == (self.revision, until));
        let mut sampler = match resumed {
            Some((_, _, sampler)) => sampler,
            None => SeedSampler::new(self.inputs(self.branch()), until, SAMPLED_SEEDS),
        };
        let outcomes = sampler.run_slice();
        self.sampler = (outcomes.completed < outcomes.total).then_some((self.revision, until, sampler));
        Reply::SeedOutcomes(outcomes)
    }

    /// Compares two branches up to the end of the shorter one.
    pub(super) fn compare(&self, left: u32, right: u32) -> Result<Reply, Diagnostic> {
        let (left, right) = (self.find_branch(left)?, self.find_branch(right)?);
        let until = left.computed_until.time.max(left.end).min(right.computed_until.time.max(right.end));
        let runs = [left, right].map(|branch| self.inputs(branch));
        let scripts = [left, right].map(|branch| branch.to_source_script(self.system));
        Ok(Reply::BranchComparison(Box::new(compare_branches(&runs, scripts, until))))
    }

    /// Each script keeps its policy from the start. Both have the same calls, whose times and keys depend only on the seed.
    pub(super) fn compare_policies(&self, [left, right]: &[String; 2]) -> Result<Reply, Diagnostic> {
        let mut schedule = self.branch().schedule.clone();
        schedule.retain(|entry| match &entry.command {
            Command::Input { text, .. } => !text.starts_with(TrafficControls::POLICY),
            // A caption may be true of only one policy.
            command => !matches!(command, Command::Say(_)),
        });

        let mut copy = self.branch().child(0, Default::default(), schedule, self.timeline.position());
        let mut script = |policy: &str| {
            let line = format!("option {} {policy}", TrafficControls::POLICY);
            system::apply_setting_line(self.system, &mut copy.settings, &line)
                .map(|_| copy.to_timed_script(self.system))
        };
        Ok(Reply::ScriptPair([script(left)?, script(right)?]))
    }

    fn inputs(&self, branch: &Branch) -> RunInputs {
        RunInputs { system: self.system, settings: branch.settings.clone(), schedule: branch.schedule.clone() }
    }
}
