//! Produces a resilience report on one worker per core. The workers run its jobs and render it; this only schedules.

use std::cell::RefCell;
use std::rc::{Rc, Weak};

use describe::Span;
use worker_api::assess::{
    AssessReply, AssessRequest, AssessSpec, DEFAULT_PAUSE, DEFAULT_SEEDS, Job, RenderedReport, SweepSpec,
};
use worker_api::{Diagnostic, Reply, Request, decode, encode};
use yew::Callback;

use super::client::WorkerClient;
use crate::animation::performance_now;
use crate::browser::fragment;
use crate::browser::site::FULL_WORKER;

/// While jobs are running, the report is rendered at most this often.
const RENDER_INTERVAL_MS: f64 = 1_000.0;
const MAX_WORKERS: usize = 16;

/// Keeps the results while no one is watching, and works only while someone is.
pub struct Assessor {
    this: Weak<Assessor>,
    state: RefCell<AssessState>,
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
    is_chinese: bool,
    workers: Vec<AssessWorker>,
    results: Vec<(Job, Vec<u8>)>,
    /// The jobs of `report` that are neither finished nor running, the next one last.
    queue: Vec<Job>,
    pub report: Option<Rc<RenderedReport>>,
    pub error: Option<AssessError>,
    pub is_stopped: bool,
    /// Whether something has changed since the last request to render.
    is_stale: bool,
    next_render_ms: f64,
}

pub enum AssessError {
    Rejected(Diagnostic),
    Crashed,
}

struct AssessWorker {
    client: WorkerClient,
    task: Option<Task>,
}

#[derive(Clone, Copy, PartialEq)]
enum Task {
    Run(Job),
    Render,
}

impl Assessor {
    pub fn new() -> Rc<Assessor> {
        Rc::new_cyclic(|this| Assessor { this: this.clone(), state: RefCell::default(), on_change: RefCell::default() })
    }

    pub fn state(&self) -> std::cell::Ref<'_, AssessState> {
        self.state.borrow()
    }

    /// Starts a report on the cluster that `script` sets up, or continues the previous one if that is the same.
    pub fn watch(&self, script: &str, is_chinese: bool, on_change: Callback<()>) {
        self.on_change.replace(Some(on_change));
        self.restart(|state| {
            if state.origin != script || state.error.is_some() {
                *state = AssessState { origin: script.to_owned(), pause: DEFAULT_PAUSE, ..AssessState::default() };
            }
            (state.is_chinese, state.is_stale) = (is_chinese, true);
        });
    }

    /// Terminates the workers.
    pub fn unwatch(&self) {
        self.on_change.take();
        let mut state = self.state.borrow_mut();
        state.workers.clear();
        state.fill_queue();
    }

    pub fn set_stopped(&self, is_stopped: bool) {
        self.restart(|state| (state.is_stopped, state.is_stale) = (is_stopped, true));
    }

    /// Runs the sweep again with other pauses. The old chart stays until there are new results.
    pub fn set_pause(&self, pause: Span) {
        self.restart(|state| {
            state.results.retain(|(job, _)| !matches!(job, Job::Sweep { .. }));
            (state.pause, state.is_stopped, state.is_stale) = (pause, false, false);
        });
    }

    /// Starts over with another value of an option.
    pub fn set_option(&self, name: &str, value: &str) {
        self.restart(|state| {
            state.overrides = format!("option {name} {value}\n");
            state.results.clear();
            (state.report, state.is_stopped, state.is_stale) = (None, false, true);
        });
    }

    /// Call it regularly. Detects dead workers, and terminates the workers once all are idle.
    pub fn poll(&self, elapsed_ms: f64) {
        self.update(|state| {
            if state.workers.iter_mut().any(|worker| worker.client.poll_failed(elapsed_ms)) {
                state.error = Some(AssessError::Crashed);
            }
            if state.error.is_some() || state.workers.iter().all(|worker| worker.task.is_none()) {
                state.workers.clear();
            }
        });
    }

    /// Abandons the running tasks, so that no reply from before `change` arrives after it.
    fn restart(&self, change: impl FnOnce(&mut AssessState)) {
        self.update(|state| {
            state.workers.clear();
            state.next_render_ms = 0.0;
            change(state);
            state.fill_queue();
        });
    }

    fn update(&self, change: impl FnOnce(&mut AssessState)) {
        let Some(on_change) = self.on_change.borrow().clone() else { return };
        {
            let mut state = self.state.borrow_mut();
            change(&mut state);
            self.assign_tasks(&mut state);
        }
        on_change.emit(());
    }

    fn assign_tasks(&self, state: &mut AssessState) {
        let cores = super::core_count().min(MAX_WORKERS);
        while let Some(task) = state.next_task() {
            let index = state.workers.iter().position(|worker| worker.task.is_none()).unwrap_or(state.workers.len());
            if index == cores {
                return;
            }
            if index == state.workers.len() {
                let this = self.this.clone();
                let client = WorkerClient::start(FULL_WORKER, move |bytes| {
                    if let Some(assessor) = this.upgrade() {
                        assessor.update(|state| state.receive(index, &bytes));
                    }
                });
                let Some(client) = client else {
                    state.error = Some(AssessError::Crashed);
                    return;
                };
                state.workers.push(AssessWorker { client, task: None });
            }
            let request = encode(&state.begin(task));
            state.workers[index].task = Some(task);
            state.workers[index].client.send(Request::Assess { request });
        }
    }
}

impl AssessState {
    /// The numbers of finished jobs and of all jobs.
    pub fn progress(&self) -> (usize, usize) {
        (self.results.len(), self.report.as_ref().map_or(0, |report| report.jobs.len()))
    }

    /// Whether `report` covers all results, and no more are coming.
    pub fn is_settled(&self) -> bool {
        self.next_task().is_none() && self.workers.iter().all(|worker| worker.task.is_none())
    }

    fn is_running(&self, task: Task) -> bool {
        self.workers.iter().any(|worker| worker.task == Some(task))
    }

    /// Call it while no job is running.
    fn fill_queue(&mut self) {
        let jobs = self.report.iter().flat_map(|report| report.jobs.iter().rev());
        self.queue = jobs.filter(|job| self.results.iter().all(|(done, _)| done != *job)).copied().collect();
    }

    fn next_task(&self) -> Option<Task> {
        if self.error.is_some() {
            return None;
        }
        let run = self.queue.last().filter(|_| !self.is_stopped).map(|job| Task::Run(*job));
        let is_due = run.is_none() || performance_now() >= self.next_render_ms;
        if self.is_stale && is_due && !self.is_running(Task::Render) { Some(Task::Render) } else { run }
    }

    fn begin(&mut self, task: Task) -> AssessRequest {
        let spec = AssessSpec {
            script: format!("{}{}", self.origin, self.overrides),
            seeds: DEFAULT_SEEDS,
            sweep: Some(SweepSpec { range: String::new(), pause: self.pause }),
        };
        match task {
            Task::Run(job) => {
                self.queue.pop();
                AssessRequest::Run { spec, job }
            }
            Task::Render => {
                self.is_stale = false;
                // The first results are shown at once.
                self.next_render_ms =
                    if self.results.is_empty() { 0.0 } else { performance_now() + RENDER_INTERVAL_MS };
                let results = self.results.iter().map(|(_, result)| result.clone()).collect();
                AssessRequest::Render { spec, results, site: fragment::base_url(), is_chinese: self.is_chinese }
            }
        }
    }

    fn receive(&mut self, index: usize, bytes: &[u8]) {
        let Some(worker) = self.workers.get_mut(index) else { return };
        let Some((_, reply)) = worker.client.receive(bytes) else { return };
        worker.task = None;
        let reply = if let Reply::Encoded { bytes } = reply { decode(&bytes) } else { None };
        match reply {
            Some(AssessReply::Result(job, result)) => {
                self.results.push((job, result));
                self.is_stale = true;
            }
            Some(AssessReply::Report(report)) => {
                // The first report lists the jobs, and later ones repeat them.
                if self.report.replace(Rc::from(report)).is_none() {
                    self.fill_queue();
                }
            }
            Some(AssessReply::Error(diagnostic)) => self.error = Some(AssessError::Rejected(diagnostic)),
            None => self.error = Some(AssessError::Crashed),
        }
    }
}
