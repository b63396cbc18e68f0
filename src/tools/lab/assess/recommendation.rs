//! The sweep's assessment of the current value, and its recommended value.

use text::{Text, text};

use super::format::{duration, number};
use super::{Finding, Interface, Report, Severity, SweepRow};

impl<'a> Report<'a> {
    /// The lowest value of the system's own timeout that outlasts the pauses and has no remark, provided that neither it
    /// nor a higher one had a needless election. `None` for a partial report, and if settings are missing or refused.
    pub fn recommended(&self) -> Option<&SweepRow<'a>> {
        let (cluster, sweep) = (self.cluster(), self.assessment.sweep.as_ref()?);
        let has_all_settings = cluster.deployment.missing.is_empty() && cluster.deployment.refused.is_empty();
        if !self.is_complete() || !has_all_settings || sweep.option != cluster.profile.tuning.option {
            return None;
        }
        let stable = self.sweep.iter().rev().take_while(|row| row.runs.iter().all(|run| run.elections == 0));
        // Few runs may miss the longest pause.
        let outlasts_pauses = |row: &SweepRow| {
            row.value.settings.as_ref().is_ok_and(|settings| (cluster.profile.failure_timeout)(settings) > sweep.pause)
        };
        stable.filter(|row| outlasts_pauses(row) && row.remarks().is_empty()).last()
    }

    pub(super) fn sweep_findings(&self) -> Vec<Finding> {
        let Some(sweep) = self.assessment.sweep.as_ref().filter(|_| self.is_complete()) else { return Vec::new() };
        let current = self.sweep.iter().find(|row| row.value.is_current).and_then(|row| {
            let (setting, pause) = (Text::verbatim(format!("{} {}", sweep.option, row.value.text)), duration(sweep.pause));
            let (failover, rate) = (duration(row.failover(50)?), number(row.elections_per_hour()?));
            Some(Finding::note(text!("With the current `{setting}`, the median failover takes {failover}, and pauses of up to {pause} cause {rate} needless elections per hour")))
        });
        let has_no_recommendation =
            sweep.option == self.cluster().profile.tuning.option && self.recommended().is_none();
        let none = has_no_recommendation.then(|| Finding::note(text!("None of the values tried can be recommended")));
        self.recommendation().into_iter().chain(none).chain(current).collect()
    }

    fn recommendation(&self) -> Option<Finding> {
        let (cluster, sweep, row) = (self.cluster(), self.assessment.sweep.as_ref()?, self.recommended()?);
        let (tuning, settings, rtt) =
            (cluster.profile.tuning, row.value.settings.as_ref().ok()?, cluster.longest_rtt());
        let (option, value) = (Text::verbatim(sweep.option), Text::verbatim(&row.value.text));
        let failover = duration(row.failover(50)?);
        let result = text!(
            "`{option} {value}` is recommended, with a median failover of {failover}. It is the lowest value tried that outlasts the pauses and has no side effect, and from which on there was no needless election"
        );
        let advised = (tuning.is_advised)(settings, rtt).then(|| text!("It fits the product's advice"));
        let (pause, rtt, setting) =
            (duration(sweep.pause), duration(rtt), Text::verbatim((tuning.product_setting)(settings)));
        let next_step = match cluster.interface {
            _ if row.value.is_current => text!("Keep the current value"),
            Interface::CommandLine => {
                text!(
                    "Check its effect on clients with `--option {option}={value}`, then set `{setting}` on every server"
                )
            }
            Interface::Page => {
                text!("Select it below and choose “Assess with this value”, then set `{setting}` on every server")
            }
        };
        Some(Finding::new(
            Severity::Note,
            Text::sentences([result].into_iter().chain(advised)),
            text!("The leader never pauses for more than {pause}, and a round trip takes {rtt}"),
            next_step,
        ))
    }
}
