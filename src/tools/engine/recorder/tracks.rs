//! Accumulates a protocol's instantaneous track values and metrics into intervals and durations.

use describe::{Metric, MetricSource, TrackValue};
use litemap::LiteMap;
use sim::ChunkedLog;
use sim::{Span, Time};
use worker_api::TrackInterval;
use worker_api::frame::{MetricFrame, MetricValue};

/// The finished and the open intervals of all timeline tracks.
#[derive(Clone, Debug, Default)]
pub struct Tracks {
    pub ended: ChunkedLog<TrackInterval>,
    pub open: Vec<TrackInterval>,
}

impl Tracks {
    /// Sets the tracks' values from `now` on. Intervals of zero length are dropped.
    pub fn update(&mut self, now: Time, values: Vec<TrackValue>) {
        let mut before = std::mem::take(&mut self.open);
        for value in values {
            let same = before.iter().position(|bar| bar.value == value);
            let bar = same.map(|index| before.remove(index));
            self.open.push(bar.unwrap_or(TrackInterval { value, from: now, to: None }));
        }
        for bar in before.into_iter().filter(|bar| bar.from < now) {
            self.ended.push(TrackInterval { to: Some(now), ..bar });
        }
    }
}

/// The timers of duration metrics, by the metric's index.
#[derive(Clone, Debug, Default)]
pub struct MetricTimers(LiteMap<usize, MetricTimer>);

#[derive(Clone, Debug, Default)]
struct MetricTimer {
    /// The total length of the finished periods during which the condition held for any id.
    total: Span,
    longest: Span,
    /// The start of the current such period.
    active_since: Option<Time>,
    /// The ids for which the condition holds now, each with its start time.
    open: Vec<(u64, Time)>,
}

impl MetricTimer {
    fn update(&mut self, now: Time, holding: &[u64]) {
        for (_, since) in self.open.extract_if(.., |(id, _)| !holding.contains(id)) {
            self.longest = self.longest.max(now.since(since));
        }
        for id in holding {
            if !self.open.iter().any(|(known, _)| known == id) {
                self.open.push((*id, now));
            }
        }
        match (self.active_since, self.open.is_empty()) {
            (Some(active_since), true) => {
                self.total = self.total + now.since(active_since);
                self.active_since = None;
            }
            (None, false) => self.active_since = Some(now),
            _ => {}
        }
    }

    fn total(&self, now: Time) -> MetricValue {
        let elapsed = self.active_since.map_or(Span::ZERO, |active_since| now.since(active_since));
        MetricValue::Duration { elapsed: self.total + elapsed, is_running: self.active_since.is_some() }
    }

    fn longest(&self, now: Time) -> MetricValue {
        let elapsed = self.open.iter().map(|(_, since)| now.since(*since)).max().unwrap_or_default();
        let is_running = !self.open.is_empty() && elapsed >= self.longest;
        MetricValue::Duration { elapsed: self.longest.max(elapsed), is_running }
    }
}

impl MetricTimers {
    pub fn update(&mut self, now: Time, metrics: &[Metric]) {
        for (index, metric) in metrics.iter().enumerate() {
            if let MetricSource::TotalDuration(holding) | MetricSource::LongestDuration(holding) = &metric.source {
                self.0.entry(index).or_default().update(now, holding);
            }
        }
    }

    /// The values of all metrics at `now`.
    pub fn frames(
        &self,
        now: Time,
        metrics: Vec<Metric>,
        milestone_counts: &LiteMap<&'static str, u32>,
    ) -> Vec<MetricFrame> {
        let frame = |(index, metric): (usize, Metric)| {
            let timer = self.0.get(&index);
            let never = MetricValue::Duration { elapsed: Span::ZERO, is_running: false };
            let value = match metric.source {
                MetricSource::Count(count) => MetricValue::Count(count),
                MetricSource::Text(text) => MetricValue::Text(text),
                MetricSource::MilestoneCount(name) => {
                    MetricValue::Count(milestone_counts.get(name).copied().unwrap_or_default().into())
                }
                MetricSource::TotalDuration(_) => timer.map_or(never, |timer| timer.total(now)),
                MetricSource::LongestDuration(_) => timer.map_or(never, |timer| timer.longest(now)),
            };
            MetricFrame { label: metric.label.into(), value, is_main: metric.is_main, is_bad: metric.must_be_zero }
        };
        metrics.into_iter().enumerate().map(frame).collect()
    }
}

#[cfg(test)]
mod tests {
    use describe::{Certainty, TrackKind};

    use super::*;

    fn value(row: &'static str, text: &'static str) -> TrackValue {
        TrackValue {
            subject: "printer".into(),
            track: row.into(),
            label: text.into(),
            certainty: Certainty::Settled,
            kind: TrackKind::Authoritative,
        }
    }

    #[test]
    fn an_interval_ends_when_its_track_changes() {
        let mut tracks = Tracks::default();
        tracks.update(Time(10), vec![value("", "c1 #1"), value("c1", "#1")]);
        tracks.update(Time(20), vec![value("", "c1 #1"), value("c1", "#1")]);
        tracks.update(Time(30), vec![value("c1", "#1")]);
        tracks.update(Time(40), vec![value("", "c2 #2")]);
        tracks.update(Time(40), vec![value("", "c3 #3")]);
        let bars = tracks.ended.iter().map(|(_, bar)| bar).chain(&tracks.open);
        let bars: Vec<_> = bars.map(|bar| (bar.value.label.as_str(), bar.from.0, bar.to.map(|to| to.0))).collect();
        assert_eq!(bars, [("c1 #1", 10, Some(30)), ("#1", 10, Some(40)), ("c3 #3", 40, None)]);
    }

    #[test]
    fn timers_run_while_the_condition_holds() {
        let metrics = |holding: &[u64]| {
            let metric = |label, source| Metric { label, source, is_main: false, must_be_zero: false };
            vec![
                metric("total", MetricSource::TotalDuration(holding.to_vec())),
                metric("longest", MetricSource::LongestDuration(holding.to_vec())),
                metric("handovers", MetricSource::MilestoneCount("lock held")),
            ]
        };
        let mut timers = MetricTimers::default();
        for (now, holding) in [(0, vec![]), (10, vec![7]), (15, vec![7, 8]), (30, vec![8]), (40, vec![]), (50, vec![9])]
        {
            timers.update(Time(now), &metrics(&holding));
        }
        let values = |now| -> Vec<MetricValue> {
            let milestone_counts = LiteMap::from_iter([("lock held", 3)]);
            let frames = timers.frames(Time(now), metrics(&[9]), &milestone_counts);
            frames.into_iter().map(|frame| frame.value).collect()
        };
        let time = |elapsed, is_running| MetricValue::Duration { elapsed: Span(elapsed), is_running };
        assert_eq!(values(60), [time(40, true), time(25, false), MetricValue::Count(3)]);
        assert_eq!(values(90), [time(70, true), time(40, true), MetricValue::Count(3)]);
    }
}
