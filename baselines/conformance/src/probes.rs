//! Measurements that are scheduled relative to a fault and run concurrently.

use std::ops::Range;
use std::thread;
use std::time::{Duration, Instant};

use crate::Result;

const POLL_INTERVAL: Duration = Duration::from_millis(40);

pub struct Sample {
    pub measurement: &'static str,
    pub outcome: String,
    pub time: Option<Duration>,
}

type Probe<'a> = Box<dyn FnOnce(Instant) -> Result<Option<Sample>> + Send + 'a>;

/// All times are in seconds after the fault.
#[derive(Default)]
pub struct Probes<'a>(Vec<(f64, Probe<'a>)>);

impl<'a> Probes<'a> {
    /// Sends a request at `at`, and records its outcome and its latency.
    pub fn request(
        mut self,
        measurement: &'static str,
        at: f64,
        request: impl FnOnce() -> Result<String> + Send + 'a,
    ) -> Self {
        let probe = move |_| {
            let start = Instant::now();
            Ok(Some(Sample { measurement, outcome: request()?, time: Some(start.elapsed()) }))
        };
        self.0.push((at, Box::new(probe)));
        self
    }

    /// Records when `has_happened` is first true, or `no` if that is not before `until`.
    pub fn event(self, measurement: &'static str, until: f64, has_happened: impl Fn() -> bool + Send + 'a) -> Self {
        self.event_during(measurement, 0.0..until, has_happened)
    }

    /// Records how long after the start of `period` `has_happened` is first true, or `no` if that is not within it.
    pub fn event_during(
        mut self,
        measurement: &'static str,
        period: Range<f64>,
        has_happened: impl Fn() -> bool + Send + 'a,
    ) -> Self {
        let Range { start, end } = period;
        let probe = move |fault: Instant| {
            let time = poll(end - start, has_happened).then(|| fault.elapsed());
            let time = time.map(|time| time.saturating_sub(Duration::from_secs_f64(start)));
            Ok(Some(Sample { measurement, outcome: if time.is_some() { "yes" } else { "no" }.to_owned(), time }))
        };
        self.0.push((start, Box::new(probe)));
        self
    }

    /// Records an outcome without a time.
    pub fn state(
        mut self,
        measurement: &'static str,
        at: f64,
        read: impl FnOnce() -> Result<String> + Send + 'a,
    ) -> Self {
        self.0.push((at, Box::new(move |_| Ok(Some(Sample { measurement, outcome: read()?, time: None })))));
        self
    }

    /// Does something at `at` and records nothing.
    pub fn action(mut self, at: f64, action: impl FnOnce() -> Result + Send + 'a) -> Self {
        self.0.push((at, Box::new(move |_| action().map(|()| None))));
        self
    }

    /// Runs all probes. The fault has just been injected.
    pub fn run(self) -> Result<Vec<Sample>> {
        let fault = Instant::now();
        thread::scope(|scope| {
            let spawn = |(at, probe): (f64, Probe<'a>)| {
                scope.spawn(move || {
                    thread::sleep(Duration::from_secs_f64(at).saturating_sub(fault.elapsed()));
                    probe(fault)
                })
            };
            let threads: Vec<_> = self.0.into_iter().map(spawn).collect();
            threads.into_iter().filter_map(|thread| thread.join().expect("a probe panicked").transpose()).collect()
        })
    }
}

/// Returns whether `condition` became true within `seconds`.
fn poll(seconds: f64, condition: impl Fn() -> bool) -> bool {
    let start = Instant::now();
    while !condition() {
        if start.elapsed().as_secs_f64() > seconds {
            return false;
        }
        thread::sleep(POLL_INTERVAL);
    }
    true
}

/// Waits for a step of an experiment's setup.
pub fn wait_for(what: &str, condition: impl Fn() -> bool) -> Result {
    if poll(90.0, condition) { Ok(()) } else { Err(format!("timed out waiting for {what}").into()) }
}
