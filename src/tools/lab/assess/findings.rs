//! The conclusions of a report, in sentences.

use sim::NodeId;
use text::{Text, text};

use super::format::{duration, number, percent};
use super::{Failure, Recovery, Report, Row, Share, SweepRow};

/// Earlier variants are more severe.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Severity {
    /// The cluster stops or loses data.
    Critical,
    Warning,
    Note,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    pub severity: Severity,
    pub text: Text,
}

impl Severity {
    pub fn id(self) -> &'static str {
        match self {
            Severity::Critical => "critical",
            Severity::Warning => "warning",
            Severity::Note => "note",
        }
    }

    /// A sign that tells the severities apart without colour.
    pub fn glyph(self) -> &'static str {
        match self {
            Severity::Critical => "✕",
            Severity::Warning => "!",
            Severity::Note => "·",
        }
    }
}

/// Adds the full stop.
pub(super) fn sentence(sentence: Text) -> Text {
    text!("{sentence}.")
}

impl Report<'_> {
    /// The overall result in one sentence; `None` before the first runs.
    pub fn verdict(&self) -> Option<Text> {
        let mut losses = self.rows.iter().filter(|row| row.failure.is_single_loss());
        let has_zones = !self.cluster().zones().is_empty();
        Some(match losses.find(|row| !row.is_survived()) {
            None if self.rows.is_empty() => return None,
            None if has_zones => text!("The cluster survived the loss of any one server or zone, in every run."),
            None => text!("The cluster survived the loss of any one server, in every run."),
            Some(row) if row.runs.is_empty() => text!("The cluster elects no leader, even without a failure."),
            Some(row) if row.failure.zone().is_some() => text!("The cluster does not survive the loss of one zone."),
            Some(_) => text!("The cluster does not survive the loss of one server."),
        })
    }

    /// The most severe first.
    pub fn findings(&self) -> Vec<Finding> {
        let mut findings: Vec<Finding> = Vec::new();
        let mut add = |severity: Severity, texts: Vec<Text>| {
            for finding in texts.into_iter().map(|text| Finding { severity, text }) {
                if !findings.contains(&finding) {
                    findings.push(finding);
                }
            }
        };
        add(Severity::Critical, self.quorum_losses());
        add(Severity::Critical, self.rows.iter().flat_map(|row| self.breakdowns(row)).collect());
        add(Severity::Warning, self.warnings());
        add(Severity::Note, self.notes());
        add(Severity::Note, self.sweep_findings());
        findings
    }

    /// The servers and zones without which there is no quorum. These follow from the settings alone.
    fn quorum_losses(&self) -> Vec<Text> {
        let cluster = self.cluster();
        let voters = cluster.voters();
        let total = voters.len();
        let critical: Vec<NodeId> = voters.iter().copied().filter(|id| !cluster.has_quorum_without(&[*id])).collect();
        let mut texts = Vec::new();
        match critical.len() {
            0 => {}
            _ if total == 1 => texts.push(text!("There is only one voter, so the cluster stops with it.")),
            count if count == total => {
                texts.push(text!(
                    "Losing any one of the {total} voters loses quorum; it takes three to tolerate a failure."
                ));
            }
            _ => texts.extend(critical.iter().map(|id| {
                text!("Losing {node} loses quorum, because of the voters' weights or groups.", node = cluster.name(*id))
            })),
        }
        for zone in cluster.zones() {
            let nodes = cluster.nodes_in(&zone);
            let (zone, count) = (Text::verbatim(zone), voters.iter().filter(|id| nodes.contains(id)).count());
            if cluster.has_quorum_without(&nodes) {
                continue;
            }
            texts.push(if 2 * count >= total {
                text!("Losing zone {zone} loses quorum: it holds {count} of {total} voters.")
            } else {
                text!("Losing zone {zone} loses quorum: it holds only {count} of {total} voters, but their weights or groups are needed.")
            });
        }
        texts
    }

    /// Whether [`Report::quorum_losses`] already says why a failure stops the cluster.
    fn is_explained_by_quorum(&self, row: &Row) -> bool {
        let cluster = self.cluster();
        let loses_quorum = match row.failure.zone() {
            Some(zone) => !cluster.has_quorum_without(&cluster.nodes_in(zone)),
            None => {
                row.failure.is_single_loss() && cluster.voters().iter().any(|id| !cluster.has_quorum_without(&[*id]))
            }
        };
        loses_quorum && row.workload.is_replicated
    }

    fn breakdowns(&self, row: &Row) -> Vec<Text> {
        let (failure, total) = (row.title(), row.runs.len());
        let mut texts = Vec::new();
        let count = row.runs.iter().filter(|run| !run.lost_writes.is_empty()).count();
        if count > 0 && row.workload.is_replicated {
            texts.push(text!("{failure}: acknowledged writes were lost, in {count} of {total} runs."));
        }
        let count = row.count(Recovery::None);
        if count > 0 && !self.is_explained_by_quorum(row) {
            texts.push(text!("{failure}: no client was served while the failure lasted, in {count} of {total} runs."));
        }
        let count = row.runs.iter().filter(|run| run.recovery_after_repair == Recovery::None).count();
        if count > 0 {
            texts.push(text!("{failure}: the cluster stayed down even after the repair, in {count} of {total} runs."));
        }
        texts
    }

    fn warnings(&self) -> Vec<Text> {
        let cluster = self.cluster();
        let mut texts = Vec::new();
        texts.extend((cluster.profile.tuning.check)(&cluster.settings, cluster.longest_rtt()).map(sentence));
        for row in &self.rows {
            let (failure, total) = (row.title(), row.runs.len());
            let partial = row.runs.iter().filter(|run| run.recovery == Recovery::Partial);
            let count = partial.filter(|run| run.outage.lasts_until_repair).count();
            if count > 0 {
                texts.push(text!("{failure}: the cluster kept working, but a client was not served until the repair, in {count} of {total} runs."));
            } else if let count @ 1.. = row.count(Recovery::Partial) {
                let share = percent(row.failed_requests());
                texts.push(text!("{failure}: {share} of requests failed, and some kept failing until the repair in {count} of {total} runs."));
            }
        }
        for rows in self.tables() {
            let mut losing: Vec<&Row> =
                rows.iter().filter(|row| row.is_survived() && row.lost_locks().count > 0).collect();
            losing.sort_by_key(|row| std::cmp::Reverse(1_000 * row.lost_locks().count / row.lost_locks().total));
            if let (Some(locks), Some(first)) = (rows[0].workload.locks, losing.first()) {
                let (locks, count) = (Text::from(locks), losing.len());
                let (share, failure) = (percent(first.lost_locks()), first.failure.title());
                texts.push(text!("Healthy clients lost {locks} under {count} of the failures that the cluster survived; the worst is “{failure}”, with {share} lost."));
            }
        }
        if let Some(row) = self.rows.iter().max_by_key(|row| row.skipped).filter(|row| row.skipped > 0) {
            let (count, total) = (row.skipped, row.skipped + row.runs.len());
            texts.push(text!(
                "{count} of {total} seeds are left out: they had no leader, so the failure could not be injected."
            ));
        }
        texts
    }

    fn notes(&self) -> Vec<Text> {
        let cluster = self.cluster();
        let mut texts = Vec::new();
        for rows in self.tables() {
            let outages = rows.iter().filter_map(|row| Some((row.outage(100)?, row.outage(50)?, row)));
            let ending = outages.filter(|(worst, ..)| !worst.lasts_until_repair);
            if let Some((worst, median, row)) = ending.max_by_key(|(worst, ..)| *worst) {
                let (worst, median, failure) = (duration(worst.length), duration(median.length), row.title());
                texts.push(text!("{failure}: clients waited up to {worst} (median {median}), the longest of the failures that always ended without an operator."));
            }
        }
        let mut measured = self.rows.iter().filter_map(Row::lost_writes).peekable();
        if measured.peek().is_some() && measured.all(|count| count == 0) {
            texts.push(text!("No acknowledged write to the replicated log was lost in any run."));
        }
        let isolations = self.rows.iter().filter(|row| matches!(row.failure, Failure::ZoneIsolation(_)));
        let cut_off = isolations.filter(|row| row.workload.is_replicated && !self.is_explained_by_quorum(row));
        let inside: Share = cut_off.map(Row::failed_inside).sum();
        if inside.total > 0 {
            let share = percent(inside);
            texts.push(text!("Inside an isolated minority zone, {share} of writes to the log failed. The table counts only clients outside the zone."));
        }
        let voters = cluster.voters().len();
        if voters > 2 && voters.is_multiple_of(2) && cluster.profile.is_quorum.is_none() {
            texts.push(text!("{voters} voters tolerate no more failures than {fewer}.", fewer = voters - 1));
        }
        if cluster.zones().is_empty() {
            texts.push(text!("The cluster has no zones, so no zone failure was run."));
        }
        texts
    }

    /// What the sweep says about the current value, and the lowest value that is stable.
    fn sweep_findings(&self) -> Vec<Text> {
        let Some(sweep) = &self.assessment.sweep else { return Vec::new() };
        let setting = |row: &SweepRow| Text::verbatim(format!("{} {}", sweep.option, row.value.text));
        let is_stable = |row: &&SweepRow| row.elections_per_hour() == Some(0.0) && row.remarks().is_empty();
        let pause = duration(sweep.pause);
        let mut texts = Vec::new();
        let current = self.sweep.iter().find(|row| row.value.is_current);
        if let Some((row, (failover, rate))) =
            current.and_then(|row| Some((row, row.failover(50).zip(row.elections_per_hour())?)))
        {
            let (setting, failover, rate) = (setting(row), duration(failover), number(rate));
            texts.push(text!("With the current `{setting}`, the median failover takes {failover}, and pauses of up to {pause} cause {rate} needless elections per hour."));
        }
        let lowest = self.sweep.iter().rev().take_while(is_stable).last();
        if let Some((row, failover)) = lowest.and_then(|row| Some((row, row.failover(50)?))) {
            let (setting, failover) = (setting(row), duration(failover));
            texts.push(text!("The lowest value tried that had no needless election and fits the product's advice is `{setting}`, with a median failover of {failover}."));
        }
        texts
    }
}
