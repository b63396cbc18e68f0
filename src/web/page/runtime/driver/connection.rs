//! The connection to the worker that simulates the run. Opening another system starts another worker. A worker that
//! dies is replaced by one that resumes from the script.

use std::cell::{Cell, RefCell};

use ui_strings::Strings;
use wasm_bindgen_futures::spawn_local;
use worker_api::{Reply, Request, RunSource};

use super::queue::RequestQueue;
use super::view_decoder::ViewDecoder;
use super::{Driver, DriverEvent};
use crate::model::playback::StopReason;
use crate::platform::animation::request_frame;
use crate::platform::site;
use crate::platform::task::Task;
use crate::runtime::workers::{WorkerClient, WorkerFailure};

#[derive(Default)]
pub struct WorkerConnection {
    /// The worker, while it has no request.
    idle_worker: RefCell<Option<WorkerClient>>,
    /// The outstanding request, which owns the worker.
    in_flight: RefCell<Option<Task>>,
    queue: RefCell<RequestQueue>,
    pub decoder: RefCell<ViewDecoder>,
    system: RefCell<String>,
    /// The current branch's script, from which a replacement worker resumes.
    pub script: RefCell<String>,
    /// Set until the worker has opened its run. Requests are dropped meanwhile, since they refer to the previous run.
    pub is_opening: Cell<bool>,
    /// Incremented by each `open`, so that a slow translation download cannot open a superseded run.
    open_generation: Cell<u32>,
    crashes: Cell<u32>,
    /// Set from the death of a worker until its replacement has opened the run.
    pub is_recovering: Cell<bool>,
    /// Added to the worker's timeline revisions. Each worker starts counting afresh, but the page needs unique numbers.
    revision_offset: Cell<u32>,
}

const MAX_WORKER_CRASHES: u32 = 4;

impl Driver {
    /// Returns the name of the system that the current worker was started for.
    pub fn system(&self) -> String {
        self.connection.system.borrow().clone()
    }

    /// Sends a request to the worker, or drops it if a run is still being opened.
    pub fn send(&self, request: Request) {
        if !self.connection.is_opening.get() {
            self.send_unchecked(request);
        }
    }

    fn send_unchecked(&self, request: Request) {
        self.connection.queue.borrow_mut().push(request);
        self.send_next();
        request_frame();
    }

    /// Sends the first queued request, if the worker is idle.
    fn send_next(&self) {
        let connection = &self.connection;
        let Some(mut worker) = connection.idle_worker.take() else { return };
        let Some(request) = connection.queue.borrow_mut().pop() else {
            connection.idle_worker.replace(Some(worker));
            return;
        };
        let weak = self.weak_self.clone();
        connection.in_flight.replace(Some(Task::spawn(async move {
            let mut decode = |bytes: &[u8]| weak.upgrade()?.decode_reply(&request, bytes);
            let reply = worker.request_with_decoder(&request, &mut drop, &mut decode).await;
            let Some(driver) = weak.upgrade() else { return };
            driver.connection.in_flight.take();
            match reply {
                Ok(reply) => {
                    driver.connection.idle_worker.replace(Some(worker));
                    driver.send_next();
                    driver.handle_reply(&request, reply);
                }
                Err(failure) => driver.replace_dead_worker(failure),
            }
        })));
    }

    pub(super) fn is_waiting_for_worker(&self) -> bool {
        self.connection.in_flight.borrow().is_some()
    }

    /// Whether a run is open and no request is outstanding.
    pub fn is_idle(&self) -> bool {
        !self.connection.is_opening.get() && self.connection.idle_worker.borrow().is_some()
    }

    /// Opens a run, first starting a worker for its system if necessary.
    pub fn open(&self, source: RunSource) {
        self.cancel_lesson_request();
        let system = match site::system_for(&source) {
            Ok(Some(system)) => system,
            // Any worker can reject a script that names no system, and report where the name is missing.
            Ok(None) if !self.system().is_empty() => self.system(),
            Ok(None) => site::system_for(&site::opening_scenario()).ok().flatten().unwrap_or_default(),
            Err(error) => {
                return self.emit(DriverEvent::Rejected { request: Box::new(Request::Open { source }), error });
            }
        };
        let connection = &self.connection;
        let has_worker = connection.idle_worker.borrow().is_some() || self.is_waiting_for_worker();
        if !has_worker || *connection.system.borrow() != system {
            self.start_worker(&system);
        }
        let open_generation = connection.open_generation.get() + 1;
        connection.open_generation.set(open_generation);
        if self.services.translator.is_loaded(&system) {
            return self.send_unchecked(Request::Open { source });
        }
        // Load the translation table first, so that the first reply is already translated.
        connection.is_opening.set(true);
        let weak = self.weak_self.clone();
        spawn_local(async move {
            let Some(driver) = weak.upgrade() else { return };
            let is_loaded = driver.services.translator.load(&system).await;
            if driver.connection.open_generation.get() == open_generation {
                if !is_loaded {
                    driver.emit(DriverEvent::TranslationUnavailable);
                }
                driver.send_unchecked(Request::Open { source });
            }
        });
    }

    /// Opens the opening scenario, and plays it from the moment at which its cluster works.
    pub fn open_default(&self) {
        self.open(site::opening_scenario());
        self.start_when_serving();
        self.set_playing(true);
    }

    /// Switches the language and requests the displayed data again, to translate it.
    pub fn set_language(&self, strings: &'static Strings) {
        self.update_options(|options| options.strings = strings);
        self.services.translator.set_language(strings);
        let (weak, system) = (self.weak_self.clone(), self.system());
        spawn_local(async move {
            let Some(driver) = weak.upgrade() else { return };
            if !driver.services.translator.is_loaded(&system) && !driver.services.translator.load(&system).await {
                driver.emit(DriverEvent::TranslationUnavailable);
            }
            if let Some(view) = driver.view() {
                driver.seek(view.frame.at);
                driver.refetch();
                driver.services.fuzzer.invalidate();
            }
        });
    }

    fn start_worker(&self, system: &str) {
        let connection = &self.connection;
        connection.in_flight.take();
        connection.queue.take();
        connection.idle_worker.replace(Some(WorkerClient::start(system)));
        system.clone_into(&mut connection.system.borrow_mut());
        connection.is_opening.set(true);
        connection.revision_offset.set(self.view().map_or(0, |view| view.timeline.revision));
        self.reset_queries();
        self.emit(DriverEvent::WorkerStarting);
    }

    pub(super) fn offset_revision(&self, reply: &mut Reply) {
        let revision = match reply {
            Reply::View(view) => &mut view.timeline.revision,
            Reply::Trace(part) => &mut part.revision,
            Reply::History { revision, .. } => revision,
            _ => return,
        };
        *revision += self.connection.revision_offset.get();
    }

    /// Replaces a dead worker, up to `MAX_WORKER_CRASHES` times.
    fn replace_dead_worker(&self, failure: WorkerFailure) {
        let connection = &self.connection;
        connection.crashes.set(connection.crashes.get() + 1);
        self.stop(StopReason::Interruption);
        if connection.crashes.get() > MAX_WORKER_CRASHES {
            return self.emit(match failure {
                WorkerFailure::NotStarted => DriverEvent::WorkerUnavailable,
                WorkerFailure::Crashed => DriverEvent::WorkerDead,
            });
        }
        let text = connection.script.borrow().clone();
        match self.view() {
            Some(view) if !text.is_empty() => {
                self.open(RunSource::Resume { text, at: view.frame.at });
                connection.is_recovering.set(true);
            }
            _ => self.emit(DriverEvent::NothingToResume),
        }
    }
}
