//! Produces a resilience report on one worker per core. The workers run its jobs and render it; this only schedules.

use std::cell::{Cell, RefCell};
use std::collections::VecDeque;
use std::rc::Rc;

use describe::Span;
use futures_util::future::try_join_all;
use worker_api::assess::{
    Answers, AssessReply, AssessRequest, AssessSpec, DEFAULT_PAUSE, DEFAULT_SEEDS, Job, RenderedReport, SweepSpec,
};
use worker_api::{Diagnostic, Reply, Request, decode, encode};
use yew::Callback;

use crate::platform::animation::performance_now;
use crate::platform::fragment;
use crate::platform::task::Task;
use crate::runtime::workers::{WorkerClient, core_count, pool};

/// While jobs are running, the report is rendered at most this often.
const RENDER_INTERVAL_MS: f64 = 1_000.0;
const MAX_WORKERS: usize = 16;

/// Keeps the results while no one is watching, and works only while someone is.
#[derive(Default)]
pub struct Assessor {
    state: RefCell<AssessState>,
    task: Cell<Option<Task>>,
    on_change: RefCell<Option<Callback<()>>>,
}

#[derive(Default)]
pub struct AssessState {
    /// The set-up of the run from which the report was requested.
    origin: String,
    /// An `option` line that overrides `origin`, or nothing.
    overrides: String,
    /// The longest pause of the leader in the sweep.
    pub pause: Span,
    answers: Answers,
    is_chinese: bool,
    results: Vec<(Job, Vec<u8>)>,
    pub report: Option<Rc<RenderedReport>>,
    pub error: Option<AssessError>,
    pub is_stopped: bool,
    /// Whether `report` covers all results, and no more are coming.
    pub is_settled: bool,
    /// Whether something has changed since the last request to render.
    is_stale: bool,
    next_render_ms: f64,
}

pub enum AssessError {
    Rejected(Diagnostic),
    Crashed,
}

impl Assessor {
    pub fn state(&self) -> std::cell::Ref<'_, AssessState> {
        self.state.borrow()
    }

    /// Starts a report on the cluster that `script` sets up, or continues the previous one if that is the same.
    pub fn watch(self: &Rc<Self>, script: &str, is_chinese: bool, on_change: Callback<()>) {
        self.on_change.replace(Some(on_change));
        self.restart(|state| {
            if state.origin != script || state.error.is_some() {
                // The user's answers still hold after a tried value has been applied.
                let is_same_cluster = without_options(&state.origin).eq(without_options(script));
                let (pause, answers) =
                    if is_same_cluster { (state.pause, state.answers) } else { (DEFAULT_PAUSE, Answers::default()) };
                *state = AssessState { origin: script.to_owned(), pause, answers, ..AssessState::default() };
            }
            (state.is_chinese, state.is_stale) = (is_chinese, true);
        });
    }

    /// Terminates the workers.
    pub fn unwatch(&self) {
        self.on_change.take();
        self.task.take();
    }

    pub fn set_stopped(self: &Rc<Self>, is_stopped: bool) {
        self.restart(|state| (state.is_stopped, state.is_stale) = (is_stopped, true));
    }

    /// Runs the sweep again with other pauses. The old chart stays until there are new results.
    pub fn set_pause(self: &Rc<Self>, pause: Span) {
        self.restart(|state| {
            state.results.retain(|(job, _)| !matches!(job, Job::Sweep { .. }));
            (state.pause, state.is_stopped, state.is_stale) = (pause, false, false);
        });
    }

    /// Starts over with another value of an option.
    pub fn set_option(self: &Rc<Self>, name: &str, value: &str) {
        self.start_over(|state| state.overrides = format!("option {name} {value}\n"));
    }

    /// Starts over with a further answer to what the configuration files leave open.
    pub fn answer(self: &Rc<Self>, change: impl FnOnce(&mut Answers)) {
        self.start_over(|state| change(&mut state.answers));
    }

    fn start_over(self: &Rc<Self>, change: impl FnOnce(&mut AssessState)) {
        self.restart(|state| {
            change(state);
            state.results.clear();
            (state.report, state.is_stopped, state.is_stale) = (None, false, true);
        });
    }

    /// Abandons the running jobs, so that no reply from before `change` arrives after it.
    fn restart(self: &Rc<Self>, change: impl FnOnce(&mut AssessState)) {
        let this = self.clone();
        self.task.set(Some(Task::spawn(async move {
            let error = this.assess().await.err();
            this.update(|state| (state.error, state.is_settled) = (error, true));
        })));
        self.update(|state| {
            change(state);
            (state.is_settled, state.next_render_ms) = (false, 0.0);
        });
    }

    fn update(&self, change: impl FnOnce(&mut AssessState)) {
        change(&mut self.state.borrow_mut());
        let on_change = self.on_change.borrow().clone();
        on_change.inspect(|on_change| on_change.emit(()));
    }

    async fn assess(&self) -> Result<(), AssessError> {
        // The first report lists the jobs.
        self.render_if_stale().await?;
        let jobs = RefCell::new(self.state().remaining_jobs());
        let worker_count = core_count().min(MAX_WORKERS).min(jobs.borrow().len());
        try_join_all((0..worker_count).map(|_| self.run_jobs(&jobs))).await?;
        self.render_if_stale().await
    }

    /// Runs jobs on one worker until none is left, and renders the report now and then.
    async fn run_jobs(&self, jobs: &RefCell<VecDeque<Job>>) -> Result<(), AssessError> {
        let mut worker = pool::take();
        let next_job = || jobs.borrow_mut().pop_front();
        while let Some(job) = next_job() {
            let spec = self.state().spec();
            self.request(&mut worker, &AssessRequest::Run { spec, job }).await?;
            if performance_now() >= self.state().next_render_ms {
                self.render(&mut worker).await?;
            }
        }
        pool::put_back(worker);
        Ok(())
    }

    async fn render_if_stale(&self) -> Result<(), AssessError> {
        if self.state().is_stale {
            let mut worker = pool::take();
            self.render(&mut worker).await?;
            pool::put_back(worker);
        }
        Ok(())
    }

    async fn render(&self, worker: &mut WorkerClient) -> Result<(), AssessError> {
        let request = self.state.borrow_mut().begin_render();
        self.request(worker, &request).await?;
        // The first results are shown at once.
        let state = &mut *self.state.borrow_mut();
        state.next_render_ms = if state.results.is_empty() { 0.0 } else { performance_now() + RENDER_INTERVAL_MS };
        Ok(())
    }

    /// Sends a request and stores its result.
    async fn request(&self, worker: &mut WorkerClient, request: &AssessRequest) -> Result<(), AssessError> {
        let reply = worker.request(&Request::Assess { request: encode(request) }).await;
        let Ok(Reply::Encoded { bytes }) = reply else { return Err(AssessError::Crashed) };
        match decode(&bytes).ok_or(AssessError::Crashed)? {
            AssessReply::Result(job, result) => self.update(|state| {
                state.results.push((job, result));
                state.is_stale = true;
            }),
            AssessReply::Report(report) => self.update(|state| state.report = Some(Rc::from(report))),
            AssessReply::Error(diagnostic) => return Err(AssessError::Rejected(diagnostic)),
        }
        Ok(())
    }
}

fn without_options(script: &str) -> impl Iterator<Item = &str> {
    script.lines().filter(|line| !line.starts_with("option "))
}

impl AssessState {
    /// Whether the report is on a tried value instead of the cluster's own.
    pub fn has_override(&self) -> bool {
        !self.overrides.is_empty()
    }

    /// The numbers of finished jobs and of all jobs.
    pub fn progress(&self) -> (usize, usize) {
        (self.results.len(), self.report.as_ref().map_or(0, |report| report.jobs.len()))
    }

    fn remaining_jobs(&self) -> VecDeque<Job> {
        let jobs = self.report.iter().filter(|_| !self.is_stopped).flat_map(|report| &report.jobs);
        jobs.filter(|job| self.results.iter().all(|(done, _)| done != *job)).copied().collect()
    }

    fn spec(&self) -> AssessSpec {
        AssessSpec {
            script: format!("{}{}", self.origin, self.overrides),
            seeds: DEFAULT_SEEDS,
            sweep: Some(SweepSpec { range: String::new(), pause: self.pause }),
            answers: self.answers,
        }
    }

    fn begin_render(&mut self) -> AssessRequest {
        // No other worker renders meanwhile, so reports arrive in order.
        (self.is_stale, self.next_render_ms) = (false, f64::INFINITY);
        let results = self.results.iter().map(|(_, result)| result.clone()).collect();
        AssessRequest::Render { spec: self.spec(), results, site: fragment::base_url(), is_chinese: self.is_chinese }
    }
}
