//! The conclusions of a report, in sentences.

use describe::assessment::Guidance;
use sim::NodeId;
use text::{Text, text};

use super::format::{duration, percent};
use super::gaps::abridged;
use super::{Failure, Interface, Measurement, Recovery, Report, Row, Share, Verdict};

/// The number of findings that a report starts with.
const MAX_KEY_FINDINGS: usize = 5;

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
    /// The consequence.
    pub text: Text,
    /// The assumption on which the finding depends; `None` for a plain observation.
    pub assumption: Option<Text>,
    /// `None` for a plain observation, and in a partial report.
    pub next_step: Option<Text>,
}

impl Finding {
    /// The texts have no full stop.
    pub(super) fn new(severity: Severity, text: Text, assumption: Text, next_step: Text) -> Finding {
        let (assumption, next_step) = (Some(sentence(assumption)), Some(sentence(next_step)));
        Finding { severity, text: sentence(text), assumption, next_step }
    }

    /// A plain observation. The text has no full stop.
    pub(super) fn note(text: Text) -> Finding {
        Finding { severity: Severity::Note, text: sentence(text), assumption: None, next_step: None }
    }

    /// The assumption and the next step, each with its label.
    pub fn details(&self) -> Vec<(Text, &Text)> {
        let details = [(text!("Assumption:"), &self.assumption), (text!("Next step:"), &self.next_step)];
        details.into_iter().filter_map(|(label, text)| Some((label, text.as_ref()?))).collect()
    }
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

/// Whether a run was affected in some way.
type RunTest = fn(&Measurement) -> bool;

/// A share in millionths, for comparisons.
fn ratio(share: Share) -> u64 {
    1_000_000 * share.count / share.total.max(1)
}

impl<'a> Report<'a> {
    /// All findings, the most severe first.
    pub fn findings(&self) -> Vec<Finding> {
        let mut findings = self.faulty_settings();
        findings.extend(self.quorum_losses());
        findings.extend(self.breakdowns());
        findings.extend(self.risk());
        findings.extend(self.departure_from_advice());
        findings.extend(self.partial_recovery());
        findings.extend(self.failed_requests());
        findings.extend(self.lost_locks());
        findings.extend(self.skipped_seeds());
        findings.extend(self.longest_outage());
        findings.extend(self.sweep_findings());
        findings.extend(self.notes().into_iter().map(Finding::note));
        findings.sort_by_key(|finding| finding.severity);
        if !self.is_complete() {
            findings.iter_mut().for_each(|finding| finding.next_step = None);
        }
        findings
    }

    /// The findings that the report starts with, and the others. Plain observations are among the others.
    pub fn key_findings(&self) -> (Vec<Finding>, Vec<Finding>) {
        let mut others = self.findings();
        let key = others.extract_if(.., |finding| finding.assumption.is_some()).take(MAX_KEY_FINDINGS).collect();
        (key, others)
    }

    /// The settings of the files whose consequences the runs do not show.
    fn faulty_settings(&self) -> Vec<Finding> {
        let deployment = &self.cluster().deployment;
        let mut findings = Vec::new();
        if !deployment.unsafe_durability.is_empty() {
            let settings = abridged(&deployment.unsafe_durability);
            findings.push(Finding::new(
                Severity::Critical,
                text!("A power loss can lose acknowledged writes: with {settings}, they are not synced to a disk"),
                text!("The runs do sync every write, so they say nothing about lost writes"),
                text!("Turn fsync on, and keep the data directory on a persistent disk"),
            ));
        }
        if let Some(text) = self.start_failure() {
            findings.push(Finding::new(
                Severity::Critical,
                text,
                text!("The servers start from these files alone, with empty data directories"),
                text!("Correct the files; the runs show a cluster that has started"),
            ));
        }
        if !deployment.misspelled.is_empty() {
            findings.push(Finding::new(
                Severity::Warning,
                text!("Misspelled settings have no effect: {settings}", settings = abridged(&deployment.misspelled)),
                text!("Keys are case-sensitive, and the runs use the defaults instead"),
                text!("Spell them as the product's manual does"),
            ));
        }
        findings
    }

    /// The servers, hosts and zones without which there is no quorum. These follow from the settings alone.
    fn quorum_losses(&self) -> Vec<Finding> {
        let cluster = self.cluster();
        let voters = cluster.voters();
        let total = voters.len();
        let voters_among = |nodes: &[NodeId]| voters.iter().filter(|id| nodes.contains(id)).count();
        let mut findings = Vec::new();
        let mut add = |text, assumption, next_step| {
            findings.push(Finding::new(Severity::Critical, text, assumption, next_step));
        };
        let critical: Vec<NodeId> = voters.iter().copied().filter(|id| !cluster.has_quorum_without(&[*id])).collect();
        if !critical.is_empty() && total <= 2 && critical.len() == total {
            let text = match total {
                1 => text!("There is only one voter, so the cluster stops with it"),
                _ => text!("Losing any one of the {total} voters loses quorum; it takes three to tolerate a failure"),
            };
            add(text, text!("The input lists every voter"), text!("Run three voters, on separate hosts"));
        } else if !critical.is_empty() {
            let node = Text::join("{first} or {next}", critical.iter().map(|id| cluster.own_names([*id])));
            add(
                text!("Losing {node} loses quorum, because of the voters' weights or groups"),
                text!("The weights and groups are those of the input"),
                text!("Choose weights and groups so that any one voter can be missing"),
            );
        }
        for servers in cluster.shared_hosts().into_iter().filter(|servers| !cluster.has_quorum_without(servers)) {
            let (count, names) = (voters_among(&servers), cluster.own_names(servers));
            add(
                text!("Losing the host of {names} loses quorum: it runs {count} of {total} voters"),
                text!("Servers with one address, or in one Compose file or Docker network, run on one machine"),
                text!("Give each voter a host of its own"),
            );
        }
        for zone in cluster.assessed_zones() {
            let nodes = cluster.nodes_in(&zone);
            if cluster.has_quorum_without(&nodes) {
                continue;
            }
            let (zone, count) = (Text::verbatim(zone), voters_among(&nodes));
            let names = cluster.own_names(voters.iter().copied().filter(|id| nodes.contains(id)));
            let text = if 2 * count >= total {
                text!("Losing zone {zone} loses quorum: it holds {count} of {total} voters")
            } else {
                text!(
                    "Losing zone {zone} loses quorum: it holds only {count} of {total} voters, but their weights or groups are needed"
                )
            };
            add(
                text,
                text!("The zone's voters ({names}) fail together"),
                text!(
                    "Spread the voters over three or more zones, so that the others are a quorum without any one zone"
                ),
            );
        }
        findings
    }

    /// Whether [`Report::quorum_losses`] already says why a failure stops the cluster.
    fn is_explained_by_quorum(&self, row: &Row) -> bool {
        row.workload.is_replicated && row.failure.loses_quorum(self.cluster())
    }

    /// Names the failures in which a run was affected, each with the number of such runs.
    fn affected(&self, is_relevant: impl Fn(&Row) -> bool, is_affected: RunTest) -> Option<Text> {
        let describe = |row: &Row| {
            let (count, total) = (row.runs.iter().filter(|run| is_affected(run)).count(), row.runs.len());
            (count > 0).then(|| text!("“{failure}” ({count} of {total} runs)", failure = row.title()))
        };
        let failures: Vec<Text> = self.rows.iter().filter(|row| is_relevant(row)).filter_map(describe).collect();
        (!failures.is_empty()).then(|| Text::list(failures))
    }

    fn breakdowns(&self) -> Vec<Finding> {
        let lost = self.affected(|row| row.workload.is_replicated, |run| !run.lost_writes.is_empty());
        let down = self.affected(|_| true, |run| run.recovery_after_repair == Recovery::None);
        let stopped = self.affected(|row| !self.is_explained_by_quorum(row), |run| run.recovery == Recovery::None);
        let limit = duration(self.cluster().timing.limit());
        let waited = || text!("No operator steps in, and the cluster gets {limit} to recover");
        let results = [
            (
                lost.map(|failures| text!("Acknowledged writes were lost: {failures}")),
                text!("A power loss drops unsynced writes"),
            ),
            (down.map(|failures| text!("The cluster stayed down even after the repair: {failures}")), waited()),
            (stopped.map(|failures| text!("No client was served while the failure lasted: {failures}")), waited()),
        ];
        let finding = |(text, assumption): (Option<Text>, Text)| {
            let next_step = text!("Open the failure's worst run, and use Why? to find the setting that causes this");
            Some(Finding::new(Severity::Critical, text?, assumption, next_step))
        };
        results.into_iter().filter_map(finding).collect()
    }

    fn risk(&self) -> Option<Finding> {
        let cluster = self.cluster();
        let risk = (cluster.profile.risk)(&cluster.settings)?;
        let mut hosts = cluster.deployment.shared_hosts.iter();
        let host = hosts.find(|nodes| nodes.iter().any(|node| Some(node.as_str()) == risk.dependency));
        let shared = host.map(|nodes| {
            let names =
                cluster.own_names(cluster.servers().filter(|id| nodes.iter().any(|node| node == cluster.name(*id))));
            text!("It shares a host with {names}")
        });
        let (text, Guidance { assumption, next_step }) =
            (Text::sentences([risk.consequence].into_iter().chain(shared)), risk.guidance);
        Some(Finding::new(Severity::Warning, text, assumption, next_step))
    }

    fn departure_from_advice(&self) -> Option<Finding> {
        let cluster = self.cluster();
        let text = (cluster.profile.tuning.check)(&cluster.settings, cluster.longest_rtt())?;
        let assumption = text!("The longest round trip between voters is {rtt}", rtt = duration(cluster.longest_rtt()));
        Some(Finding::new(Severity::Warning, text, assumption, self.compare_values()))
    }

    /// The step to take before the system's timeout is changed.
    fn compare_values(&self) -> Text {
        let option = self.cluster().profile.tuning.option;
        let is_swept = self.assessment.sweep.as_ref().is_some_and(|sweep| sweep.option == option);
        let option = Text::verbatim(option);
        if is_swept || self.cluster().interface == Interface::Page {
            text!("Before you change `{option}`, compare its values below")
        } else {
            text!("Before you change `{option}`, compare its values with `--sweep`")
        }
    }

    fn clients(&self) -> Text {
        (self.cluster().profile.clients)(&self.cluster().settings)
    }

    fn partial_recovery(&self) -> Option<Finding> {
        let failures = self.affected(|_| true, |run| run.recovery == Recovery::Partial)?;
        let partial = self.rows.iter().filter(|row| row.count(Recovery::Partial) > 0);
        let share = percent(partial.map(Row::failed_requests).max_by_key(|share| ratio(*share))?);
        Some(Finding::new(
            Severity::Warning,
            text!("Up to {share} of requests failed, and some kept failing until the repair: {failures}"),
            self.clients(),
            text!("Alert on failed requests per server, and take a server that cannot reach the leader out of service"),
        ))
    }

    /// The number of rows in which a share is above zero, and the row in which it is highest.
    fn worst_share(&self, share: impl Fn(&Row) -> Option<Share>) -> Option<(usize, &Row<'a>, Share)> {
        let shares = self.rows.iter().filter_map(|row| Some((row, share(row).filter(|share| share.count > 0)?)));
        let mut shares: Vec<(&Row, Share)> = shares.collect();
        shares.sort_by_key(|(_, share)| std::cmp::Reverse(ratio(*share)));
        shares.first().map(|(row, share)| (shares.len(), *row, *share))
    }

    /// Requests that failed although the cluster recovered fully.
    fn failed_requests(&self) -> Option<Finding> {
        let share = |row: &Row| (row.recovery() == Some(Recovery::Full)).then(|| row.failed_requests());
        let (count, row, share) = self.worst_share(share)?;
        let (failure, share) = (row.title(), percent(share));
        Some(Finding::new(
            Severity::Warning,
            text!(
                "Requests failed under {count} of the failures that the cluster recovered from; the worst is “{failure}”, with {share} failed"
            ),
            self.clients(),
            text!(
                "Retry failed requests in the application, and make writes safe to repeat: one that timed out may have been applied"
            ),
        ))
    }

    fn lost_locks(&self) -> Option<Finding> {
        let cluster = self.cluster();
        let (count, row, share) = self.worst_share(|row| row.is_survived().then(|| row.lost_locks()))?;
        let (locks, failure, share) = (Text::from(row.workload.locks?), row.failure.title(), percent(share));
        let Guidance { assumption, next_step } = cluster.profile.lost_locks?(&cluster.settings);
        let text = text!(
            "Healthy clients lost {locks} under {count} of the failures that the cluster survived; the worst is “{failure}”, with {share} lost"
        );
        Some(Finding::new(Severity::Warning, text, assumption, next_step))
    }

    fn skipped_seeds(&self) -> Option<Finding> {
        let row = self.rows.iter().max_by_key(|row| row.skipped).filter(|row| row.skipped > 0)?;
        let (count, total, limit) =
            (row.skipped, row.skipped + row.runs.len(), duration(self.cluster().timing.limit()));
        Some(Finding::new(
            Severity::Warning,
            text!("{count} of {total} seeds are left out: they had no leader, so the failure could not be injected"),
            text!("The cluster gets {limit} to elect a leader"),
            self.compare_values(),
        ))
    }

    fn longest_outage(&self) -> Option<Finding> {
        let outages = self.rows.iter().filter_map(|row| Some((row.outage(100)?, row.outage(50)?, row)));
        let ending = outages.filter(|(worst, ..)| !worst.lasts_until_repair);
        let (worst, median, row) = ending.max_by_key(|(worst, ..)| *worst)?;
        let (worst, median, failure) = (duration(worst.length), duration(median.length), row.title());
        let timeout = duration((self.cluster().profile.failure_timeout)(&self.cluster().settings));
        Some(Finding::new(
            Severity::Note,
            text!(
                "{failure}: clients waited up to {worst} (median {median}), the longest of the failures that always ended without an operator"
            ),
            text!(
                "The timeout for a silent leader is {timeout}, and a server starts in {start}",
                start = duration(self.cluster().settings.span("start_time"))
            ),
            Text::sentences([text!("Make sure that applications can wait {worst}"), self.compare_values()]),
        ))
    }

    fn notes(&self) -> Vec<Text> {
        let cluster = self.cluster();
        let mut texts = Vec::new();
        if self.verdict() == Verdict::Undetermined && self.is_complete() {
            let result = self.fatal_loss().unwrap_or_else(|| self.survived_losses()).lowercased();
            texts.push(text!("As simulated, {result}"));
        }
        let mut measured = self.rows.iter().filter_map(Row::lost_writes).peekable();
        if measured.peek().is_some() && measured.all(|count| count == 0) {
            texts.push(text!("No acknowledged write to the replicated log was lost in any run"));
        }
        let isolations = self.rows.iter().filter(|row| matches!(row.failure, Failure::ZoneIsolation(_)));
        let cut_off = isolations.filter(|row| row.workload.is_replicated && !self.is_explained_by_quorum(row));
        let inside: Share = cut_off.map(Row::failed_inside).sum();
        if inside.total > 0 {
            let share = percent(inside);
            texts.push(text!("Inside an isolated minority zone, {share} of writes to the log failed. The table counts only clients outside the zone"));
        }
        let voters = cluster.voters().len();
        if voters > 2 && voters.is_multiple_of(2) && cluster.profile.is_quorum.is_none() {
            texts.push(text!("{voters} voters tolerate no more failures than {fewer}", fewer = voters - 1));
        }
        if cluster.skips_zones {
            texts.push(text!("As requested, no zone failure was run"));
        } else if cluster.zones().is_empty() {
            texts.push(text!("No zones are given, so no zone failure was run"));
        }
        texts
    }
}
