//! The engine's thread: it steps the run to the wall clock, and executes requests as they arrive.

use std::io;
use std::sync::Arc;
use std::sync::mpsc::{Receiver, RecvTimeoutError};
use std::time::Duration;

use engine::command::{Command, NodeSelector};
use engine::script::{Script, Statement};
use engine::{Engine, LiveChanges, MilestoneCounts};
use sim::{NoEffect, NodeId, Span, Time};
use tokio::sync::{oneshot, watch};

use crate::cluster::ClusterInfo;
use crate::gate::Status;
use crate::injector::Injector;
use crate::job::{Job, JobReport, Progress};
use crate::recording::{End, Recording, size};
use crate::{OutputHandler, RequestSummary, failpoint, validation};

/// How often the recording is published and the engine's history is discarded.
const FLUSH_INTERVAL: Span = Span::millis(50);
/// A run that has fallen behind the clock looks at new requests after this many events.
const MAX_EVENTS_PER_TURN: u32 = 4_096;
const MAX_REQUESTS_PER_TURN: usize = 1_024;
/// A larger lag is reported, at most once per `LAG_WARNING_INTERVAL`.
const MAX_SILENT_LAG: Span = Span::millis(500);
const LAG_WARNING_INTERVAL: Span = Span::seconds(30);

pub(crate) enum Request {
    Input { relay: NodeId, input: String, summary: Option<RequestSummary> },
    Call(Box<dyn FnOnce(&mut Runner) + Send>),
    Stop,
}

pub(crate) struct Runner {
    pub engine: Box<dyn Engine>,
    pub info: Arc<ClusterInfo>,
    pub recording: Recording,
    pub injector: Injector,
    /// Whether the engine computes the trace hash.
    is_hashing: bool,
    status: watch::Sender<Status>,
    on_output: OutputHandler,
    jobs: Vec<Job>,
    /// The milestone counts at the latest fault, or at the latest milestone that a job waited for. A request that starts
    /// with `until` counts from here, so that it cannot miss the effect of an earlier request.
    baseline: MilestoneCounts,
    next_flush: Time,
    next_lag_warning: Time,
    has_reported_violation: bool,
}

impl Runner {
    pub fn new(
        engine: Box<dyn Engine>,
        info: Arc<ClusterInfo>,
        recording: Recording,
        injector: Injector,
        is_hashing: bool,
        status: watch::Sender<Status>,
        on_output: OutputHandler,
    ) -> Runner {
        Runner {
            engine,
            info,
            recording,
            injector,
            is_hashing,
            status,
            on_output,
            jobs: Vec::new(),
            baseline: MilestoneCounts::default(),
            next_flush: Time::ZERO,
            next_lag_warning: Time::ZERO,
            has_reported_violation: false,
        }
    }

    /// Runs until [`Request::Stop`], and finishes the recording. Fails if its file is incomplete.
    pub fn run(mut self, requests: &Receiver<Request>) -> io::Result<()> {
        while self.turn(requests) {}
        self.recording.finish(self.engine.position(), self.trace_hash(), End::Stopped);
        self.recording.take_file_error().map_or(Ok(()), Err)
    }

    /// Sleeps until there is work, and does it. Returns false when it is time to stop.
    fn turn(&mut self, requests: &Receiver<Request>) -> bool {
        let due = [self.engine.next_event_time(), self.next_deadline()].into_iter().flatten();
        let sleep = due.fold(self.next_flush, Time::min).since(self.info.now());
        let first = match requests.recv_timeout(Duration::from_micros(sleep.0)) {
            Ok(request) => Some(request),
            Err(RecvTimeoutError::Timeout) => None,
            Err(RecvTimeoutError::Disconnected) => return false,
        };
        let now = self.info.now();
        self.catch_up(now);
        self.publish();
        for request in first.into_iter().chain(requests.try_iter()).take(MAX_REQUESTS_PER_TURN) {
            match request {
                Request::Input { relay, input, summary } => {
                    self.execute_input(relay, input);
                    if let Some(summary) = summary {
                        self.injector.observe(relay, &summary, self.engine.position().time);
                        self.inject_due_fault();
                    }
                }
                Request::Call(call) => call(self),
                Request::Stop => return false,
            }
        }
        self.poll_jobs();
        self.publish();
        if now >= self.next_flush {
            self.flush(now);
        }
        true
    }

    fn next_deadline(&self) -> Option<Time> {
        self.jobs.iter().filter_map(Job::deadline).min()
    }

    /// Executes the events up to `now`. Jobs continue at their exact simulated times.
    fn catch_up(&mut self, now: Time) {
        for _ in 0..MAX_EVENTS_PER_TURN {
            let stop = self.next_deadline().map_or(now, |deadline| deadline.min(now));
            if self.engine.next_event_time().is_some_and(|next| next <= stop) {
                self.engine.step();
                self.injector.observe_events(&*self.engine);
                self.inject_due_fault();
                if self.jobs.iter().any(|job| job.is_ready(&*self.engine)) {
                    self.poll_jobs();
                }
                continue;
            }
            self.engine.advance(stop);
            if stop == now {
                return;
            }
            self.poll_jobs();
        }
    }

    fn inject_due_fault(&mut self) {
        let Some(lines) = self.injector.take_due(&*self.engine) else { return };
        match validation::parse_lines(&lines) {
            Ok(script) => self.start_job(script, None),
            Err(error) => (self.info.warn)(&format!("a fault was dropped: {}", error.message)),
        }
    }

    /// Passes new faults to the gates, and then new outputs to the front end.
    fn publish(&mut self) {
        let LiveChanges { outputs, crashed, has_new_fault } = self.engine.take_live_changes();
        let leader = self.engine.leader();
        if has_new_fault || self.status.borrow().leader != leader {
            self.status.send_modify(|status| {
                status.leader = leader;
                status.update(&*self.engine, &crashed);
            });
        }
        for (relay, output) in outputs {
            (self.on_output)(relay, output);
        }
    }

    fn flush(&mut self, now: Time) {
        self.next_flush = now + FLUSH_INTERVAL;
        self.recording.flush(self.engine.position());
        self.engine.discard_history();
        let lag = self.lag();
        if lag > MAX_SILENT_LAG && now >= self.next_lag_warning {
            self.next_lag_warning = now + LAG_WARNING_INTERVAL;
            (self.info.warn)(&format!(
                "the simulation is {} ms behind the clock, so clients see delays",
                lag.0 / 1_000
            ));
        }
        if !self.has_reported_violation && self.engine.first_violated().is_some() {
            self.has_reported_violation = true;
            (self.info.warn)("an assertion in the simulated system failed; `netsplit play` shows it in the recording");
        }
    }

    /// How far the run is behind the wall clock.
    pub fn lag(&self) -> Span {
        self.info.now().since(self.engine.position().time)
    }

    /// The hash of the trace so far, while a file is being recorded.
    pub fn trace_hash(&self) -> Option<u64> {
        self.is_hashing.then(|| self.engine.trace_hash())
    }

    fn execute_input(&mut self, relay: NodeId, text: String) {
        // The recorded line would not parse to the same input.
        let is_one_line = !text.is_empty() && text.trim() == text && !text.contains(['\n', '\r']);
        let command = Command::Input { node: NodeSelector(self.info.roster.name(relay).to_owned()), text };
        if !is_one_line {
            (self.info.warn)("a request was dropped, because it is not one script line");
        } else if self.execute(&command).is_err()
            && let Err(error) = self.engine.validate_command(&command)
        {
            (self.info.warn)(&format!("a request was dropped: {}", error.message));
        }
    }

    /// Executes a command and records it. An input without an effect is left out, since it may be invalid.
    fn execute(&mut self, command: &Command) -> Result<(), NoEffect> {
        let at = self.engine.position();
        let mut line = self.recording.is_active().then(|| command.to_string());
        if line.take_if(|line| !self.recording.has_room_for(line)).is_some() {
            self.end_recording_at_budget();
        }
        let before = command.is_fault().then(|| self.engine.milestone_counts());
        let outcome = self.engine.execute(command);
        if let Some(before) = before.filter(|_| outcome.is_ok()) {
            self.baseline = before;
        }
        if let Some(line) = line.filter(|_| outcome.is_ok() || !matches!(command, Command::Input { .. })) {
            self.recording.push(at, &line);
        }
        outcome
    }

    fn end_recording_at_budget(&mut self) {
        let at = self.engine.position();
        self.recording.finish(at, self.trace_hash(), End::Budget);
        self.engine.stop_hashing();
        self.is_hashing = false;
        (self.info.warn)(&format!(
            "recording stopped at {} s: it has reached its budget of {} (--record-budget). \
             The cluster keeps running, but the page no longer follows it",
            at.time,
            size(self.recording.budget())
        ));
    }

    pub fn job_count(&self) -> usize {
        self.jobs.len()
    }

    /// Starts the statements of a valid script.
    pub fn start_job(&mut self, script: Script, reply: Option<oneshot::Sender<JobReport>>) {
        let starts_with_wait = matches!(script.statements.first(), Some((_, Statement::Until { .. })));
        let baseline = if starts_with_wait { self.baseline.clone() } else { self.engine.milestone_counts() };
        self.poll_job(Job::new(script, baseline, reply));
    }

    fn poll_jobs(&mut self) {
        for job in std::mem::take(&mut self.jobs) {
            self.poll_job(job);
        }
    }

    fn poll_job(&mut self, mut job: Job) {
        let failure = loop {
            match job.poll(&*self.engine) {
                Progress::Execute(mut command) => {
                    let outcome = self.engine.resolve_roles(&mut command).and_then(|()| {
                        failpoint::resolve_answer(&mut command, &self.info);
                        self.execute(&command)
                    });
                    job.command_done(outcome.err().map(|reason| reason.to_string()));
                }
                Progress::Waiting => return self.jobs.push(job),
                Progress::ReachedMilestone => self.baseline = self.engine.milestone_counts(),
                Progress::Failed(error) if job.is_request() => break Some(error),
                Progress::Failed(error) => {
                    (self.info.warn)(&format!("line {} of the script: {}", error.line, error.message));
                }
                Progress::Done => break None,
            }
        };
        // The gates must reflect a fault before its request is answered.
        self.publish();
        job.finish(&*self.engine, failure);
    }
}
