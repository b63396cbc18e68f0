//! The overall result of a report.

use text::{Text, text};

use super::findings::sentence;
use super::gaps::abridged;
use super::{Failure, Report};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// The loss of every single server, host and zone was survived in every run.
    Survives,
    /// Such a loss was not survived, or the product would not start.
    Fails,
    /// The result depends on something that the files do not give.
    Undetermined,
    /// Nothing has failed yet, but runs are missing.
    Incomplete,
}

impl Verdict {
    /// The name in a JSON report.
    pub fn id(self) -> &'static str {
        match self {
            Verdict::Survives => "survives",
            Verdict::Fails => "fails",
            Verdict::Undetermined => "undetermined",
            Verdict::Incomplete => "incomplete",
        }
    }
}

impl Report<'_> {
    pub fn verdict(&self) -> Verdict {
        let cluster = self.cluster();
        // A failing verdict stands if zones or hosts are unknown, but not if it rests on a guess.
        let is_refused = self.start_failure().is_some() && cluster.deployment.not_understood.is_empty();
        let counts_zones = cluster.deployment.guessed_zones.is_empty();
        if is_refused || self.smallest_fatal_loss(counts_zones).is_some() && !cluster.is_guessed() {
            Verdict::Fails
        } else if !cluster.gaps().is_empty() {
            Verdict::Undetermined
        } else if self.seeds_done() < self.assessment.seeds as usize {
            Verdict::Incomplete
        } else {
            Verdict::Survives
        }
    }

    pub fn passes(&self) -> bool {
        self.verdict() == Verdict::Survives
    }

    /// The verdict as one line, with every gap in the files.
    pub fn verdict_text(&self) -> Text {
        let (cluster, verdict) = (self.cluster(), self.verdict());
        let gaps = cluster.gaps();
        let has_gaps = !gaps.is_empty();
        let gaps = Text::join("{first}; {next}", gaps);
        if verdict == Verdict::Undetermined {
            return text!("No verdict: {gaps}.");
        }

        let result = self.start_failure().or_else(|| self.fatal_loss()).unwrap_or_else(|| self.survived_losses());
        let dependency = (cluster.profile.risk)(&cluster.settings).and_then(|risk| risk.dependency);
        let excluded = dependency.filter(|_| verdict == Verdict::Survives).map(Text::verbatim);
        let excluded = excluded.map(|node| text!("This does not cover the loss of {node}"));
        let open = has_gaps.then(|| text!("Also, {gaps}"));
        sentence(Text::sentences([result].into_iter().chain(excluded).chain(open)))
    }

    /// Why the product would not run the cluster that was simulated.
    pub(super) fn start_failure(&self) -> Option<Text> {
        let cluster = self.cluster();
        let (refused, conflicts) = (&cluster.deployment.refused, &cluster.deployment.conflicts);
        if !refused.is_empty() {
            let system = Text::from(cluster.system.title());
            return Some(text!("{system} would refuse to start: correct {settings}", settings = abridged(refused)));
        }
        (!conflicts.is_empty()).then(|| {
            text!(
                "The servers would not form the configured cluster: correct {settings}",
                settings = abridged(conflicts)
            )
        })
    }

    /// The smallest loss that a run or the quorum rule shows to be fatal.
    pub(super) fn fatal_loss(&self) -> Option<Text> {
        self.smallest_fatal_loss(true)
    }

    fn smallest_fatal_loss(&self, counts_zones: bool) -> Option<Text> {
        let cluster = self.cluster();
        if self.rows.iter().any(|row| row.failure.is_single_loss() && row.runs.is_empty()) {
            return Some(text!("The cluster elects no leader, even without a failure"));
        }
        let is_fatal = |failure: &&Failure| {
            failure.loses_quorum(cluster) || self.rows.iter().any(|row| row.failure == *failure && !row.is_survived())
        };
        let counts = |failure: &&Failure| failure.is_single_loss() && (counts_zones || failure.zone().is_none());
        Some(match self.assessment.failures.iter().filter(counts).find(is_fatal)? {
            Failure::ZoneLoss(_) | Failure::ZoneIsolation(_) => {
                text!("The cluster does not survive the loss of one zone")
            }
            Failure::HostLoss { .. } => text!("The cluster does not survive the loss of one host"),
            _ => text!("The cluster does not survive the loss of one server"),
        })
    }

    /// The result of the runs if no loss is fatal.
    pub(super) fn survived_losses(&self) -> Text {
        let (cluster, done, seeds) = (self.cluster(), self.seeds_done(), self.assessment.seeds);
        let covers_zones = !cluster.skips_zones && cluster.servers().all(|id| cluster.zone_of(id).is_some());
        if done < seeds as usize {
            text!("No verdict yet: {done} of {seeds} runs per failure are done, and no loss has been fatal so far")
        } else if covers_zones {
            text!("The cluster survived the loss of any one server or zone, in every run")
        } else {
            text!("The cluster survived the loss of any one server, in every run")
        }
    }
}
