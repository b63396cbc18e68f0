//! Benchmarks that run natively and in a browser.
//!
//! [`measurements`] runs one or all of the [`BENCHMARKS`]. The crate never reads the time itself: the
//! caller passes a [`Clock`].

mod assessing;
mod checking;
mod engines;
mod fuzzing;
mod kernel;
mod live_checking;
mod ping_pong;
mod proposals;
mod scaling;
mod seeking;

use std::fmt;

pub use seeking::long_run;

/// Returns monotonic time in microseconds.
pub type Clock<'a> = &'a dyn Fn() -> u64;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Measurement {
    pub name: &'static str,
    pub value: u64,
    pub unit: Unit,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unit {
    MessagesPerSecond,
    PerSecond,
    Times,
    Nanoseconds,
    /// Simulated microseconds.
    VirtualTime,
    Bytes,
    RunsPerSecond,
    EventsPerSecond,
    /// On one core.
    CoreMilliseconds,
}

pub struct Benchmark {
    pub name: &'static str,
    pub run: fn(Clock<'_>) -> Vec<Measurement>,
}

pub const BENCHMARKS: &[Benchmark] = &[
    Benchmark { name: "kernel", run: kernel::measurements },
    Benchmark { name: "seeking", run: seeking::measurements },
    Benchmark { name: "engines", run: engines::measurements },
    Benchmark { name: "proposals", run: proposals::measurements },
    Benchmark { name: "scaling", run: scaling::measurements },
    Benchmark { name: "fuzzing", run: fuzzing::measurements },
    Benchmark { name: "timed_plans", run: fuzzing::timed_plans },
    Benchmark { name: "checking", run: checking::measurements },
    Benchmark { name: "live_checking", run: live_checking::measurements },
    Benchmark { name: "assess", run: |clock| vec![assessing::report_time(clock)] },
];

/// Runs the benchmark with this name, or all of them.
pub fn measurements<'a>(name: Option<&'a str>, clock: Clock<'a>) -> impl Iterator<Item = Measurement> + 'a {
    let selected = BENCHMARKS.iter().filter(move |benchmark| name.is_none_or(|name| name == benchmark.name));
    selected.flat_map(move |benchmark| (benchmark.run)(clock))
}

/// Returns the nanoseconds per iteration in the fastest of several rounds, which other load on the machine affects least.
fn best_time_ns(clock: Clock<'_>, batch: u32, mut run_batch: impl FnMut(u32)) -> u64 {
    const ROUNDS: u32 = 5;
    const ROUND_MICROS: u64 = 200_000;
    run_batch(batch);
    let mut best = u64::MAX;
    for _ in 0..ROUNDS {
        let started = clock();
        let mut done = 0;
        let mut elapsed = 0;
        while elapsed < ROUND_MICROS {
            run_batch(batch);
            done += u64::from(batch);
            elapsed = clock() - started;
        }
        best = best.min(elapsed * 1_000_000 / done);
    }
    best.div_ceil(1_000)
}

impl fmt::Display for Measurement {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let value = self.value;
        match self.unit {
            Unit::MessagesPerSecond => {
                write!(f, "{:<44} {:>6}.{:02} million a second", self.name, value / 1_000_000, value / 10_000 % 100)
            }
            Unit::PerSecond => write!(f, "{:<44} {value:>9} a second", self.name),
            Unit::Times => write!(f, "{:<44} {value:>9} times", self.name),
            Unit::VirtualTime => write!(f, "{:<44} {:>9} ms of virtual time", self.name, value / 1_000),
            Unit::RunsPerSecond => write!(f, "fuzz runs,  {:<33} {value:>9} a second", self.name),
            Unit::EventsPerSecond => write!(f, "fuzz events, {:<31} {value:>9} a second", self.name),
            Unit::CoreMilliseconds => write!(f, "{:<44} {value:>9} ms on one core", self.name),
            Unit::Bytes => write!(f, "{:<44} {value:>9} bytes", self.name),
            Unit::Nanoseconds if value < 10_000 => write!(f, "{:<44} {value:>9} ns", self.name),
            Unit::Nanoseconds => write!(f, "{:<44} {:>9} us", self.name, value / 1_000),
        }
    }
}
