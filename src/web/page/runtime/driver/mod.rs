//! The driver of one run. It lives outside the virtual DOM: on each animation frame it advances playback and repaints
//! the stage, and it passes less frequent changes to Yew as [`DriverEvent`]s. Drivers on one page share the
//! [`AppServices`].
//!
//! Each submodule adds one group of methods to [`Driver`]:
//!
//! - `connection`, `queue`, `replies` and `view_decoder`: the worker and its replies
//! - `clock`: when and how fast time advances
//! - `lesson`: where a run starts, and where a scenario pauses
//! - `reading`: the rests at important sentences
//! - `live`: the connection to a live cluster
//! - `renderer` and `instruments`: the canvas and the per-frame DOM updates
//! - `queries` and `history_poller`: data that is fetched only while a view needs it
//! - `navigation`: the browser's history
//! - `screenshots`: images for incident reports

pub mod clock;
mod connection;
mod history_poller;
pub mod instruments;
mod lesson;
mod live;
mod navigation;
mod queries;
mod queue;
mod reading;
mod renderer;
mod replies;
mod screenshots;
mod view_decoder;

use std::cell::{Cell, Ref, RefCell};
use std::rc::{Rc, Weak};

use gloo::timers::callback::Timeout;
use stage::paint::RenderOptions;
use worker_api::frame::Position;
use worker_api::history::HistoryView;
use worker_api::outage::WhatIf;
use worker_api::{Diagnostic, Request, SeedOutcomes, View};

use self::clock::PlaybackClock;
use self::connection::WorkerConnection;
use self::lesson::LessonPlayback;
use self::live::LiveConnection;
use self::navigation::Navigation;
use self::queries::Queries;
use self::reading::Reading;
use self::renderer::Renderer;
pub use self::replies::count_violations;
use self::screenshots::ScreenshotQueue;
use crate::model::incident_report::Screenshot;
use crate::model::live::LiveState;
use crate::model::playback::StopReason;
use crate::model::state::ComparisonState;
use crate::model::trace_cache::TraceCache;
use crate::platform::animation::request_frame;
use crate::runtime::services::AppServices;

/// The worker's message about the last request.
pub struct WorkerNotice {
    pub text: String,
    pub is_undoable: bool,
}

/// A notification from the driver to the UI.
pub enum DriverEvent {
    /// A worker was started and has no run yet.
    WorkerStarting,
    /// A new view, with the worker's message about the request that caused it.
    View {
        view: Rc<View>,
        notice: Option<WorkerNotice>,
    },
    Script(String),
    /// A script that the user submitted is now running.
    ScriptAccepted,
    Link(String),
    Outcomes(Option<SeedOutcomes>),
    Comparison(Rc<ComparisonState>),
    History(Box<HistoryView>),
    /// The predicted effect of healing each active fault.
    WhatIfs(Vec<WhatIf>),
    Transcript(String),
    Rejected {
        request: Box<Request>,
        error: Diagnostic,
    },
    Playing(bool),
    StopReason(Option<StopReason>),
    /// The user asked for the next burst, but there is none.
    NarrationFinished,
    /// The number of the trace entry that [`Driver::select_event_at`] was looking for.
    EventLocated(u32),
    /// The worker died, and a new one has resumed the run.
    WorkerRestarted,
    Screenshots(Vec<Screenshot>),
    /// The URL has this fragment, which contains a presentation.
    PresentationLink(String),
    SettingsChanged,
    /// Another run replaced the displayed one. `was_edited` is true if that was not an unmodified scenario.
    RunReplaced {
        was_edited: bool,
    },
    /// The worker died before there was a run to resume.
    NothingToResume,
    /// Workers died too often.
    WorkerDead,
    /// No worker ever responded.
    WorkerUnavailable,
    /// The translation tables could not be fetched, so the worker's texts stay in English.
    TranslationUnavailable,
    /// The state of the connection to a live cluster; `None` once another run is open.
    Live(Option<Rc<LiveState>>),
    LiveUnreachable,
    /// The live cluster has accepted a command. `text` describes it, or says why it had no effect.
    LiveCommand {
        text: String,
        is_applied: bool,
    },
}

/// It must be idempotent, because the decoder reuses the unchanged fields of earlier frames.
type FrameFilter = Box<dyn Fn(&mut worker_api::frame::Frame)>;
type EventHandler = Box<dyn Fn(&Driver, DriverEvent)>;

impl PartialEq for Driver {
    fn eq(&self, other: &Driver) -> bool {
        std::ptr::eq(self, other)
    }
}

pub struct Driver {
    weak_self: Weak<Driver>,
    pub services: Rc<AppServices>,
    connection: WorkerConnection,
    navigation: Navigation,
    screenshots: ScreenshotQueue,
    current_view: RefCell<Option<Rc<View>>>,
    /// Applied to each frame before it is translated.
    pub frame_filter: RefCell<Option<FrameFilter>>,
    clock: PlaybackClock,
    lesson: LessonPlayback,
    reading: Reading,
    live: LiveConnection,
    pub renderer: Renderer,
    queries: Queries,
    publisher: Publisher,
}

/// The event handler, and the state for throttling view events.
struct Publisher {
    on_event: EventHandler,
    last_published_ms: Cell<f64>,
    is_stale: Cell<bool>,
    is_frozen: Cell<bool>,
}

/// The minimum time between view events during playback.
const PUBLISH_INTERVAL_MS: f64 = 125.0;

impl Driver {
    pub fn new(
        services: Rc<AppServices>,
        options: RenderOptions,
        on_event: impl Fn(&Driver, DriverEvent) + 'static,
    ) -> Rc<Driver> {
        Rc::new_cyclic(|weak_self| Driver {
            weak_self: weak_self.clone(),
            services,
            connection: WorkerConnection::default(),
            navigation: Navigation::default(),
            screenshots: ScreenshotQueue::default(),
            current_view: RefCell::default(),
            frame_filter: RefCell::default(),
            clock: PlaybackClock::default(),
            lesson: LessonPlayback::default(),
            reading: Reading::default(),
            live: LiveConnection::default(),
            renderer: Renderer::new(options),
            queries: Queries::default(),
            publisher: Publisher {
                on_event: Box::new(on_event),
                last_published_ms: Cell::new(0.0),
                is_stale: Cell::new(false),
                is_frozen: Cell::new(false),
            },
        })
    }

    fn emit(&self, event: DriverEvent) {
        (self.publisher.on_event)(self, event);
    }

    /// Applies script commands at the displayed instant or, in a live run, to the cluster.
    pub fn run_command(&self, line: String) {
        self.send(Request::Execute { at: self.position(), line });
    }

    pub fn view(&self) -> Option<Rc<View>> {
        self.current_view.borrow().clone()
    }

    pub fn position(&self) -> Position {
        self.current_view.borrow().as_ref().map(|view| view.frame.at).unwrap_or_default()
    }

    /// Returns the current branch's script, as last received from the worker.
    pub fn script(&self) -> String {
        self.connection.script.borrow().clone()
    }

    /// Returns the fetched part of the trace.
    pub fn trace(&self) -> Ref<'_, TraceCache> {
        self.queries.trace.borrow()
    }

    /// Advances playback and repaints. `now` is the animation frame's timestamp in milliseconds. It requests the next
    /// frame only while something is in progress.
    pub fn on_frame(&self, now: f64, elapsed_ms: f64) {
        self.sync_pixel_ratio();
        self.advance_clock(elapsed_ms);
        self.poll_live(elapsed_ms);
        self.poll_history();
        if self.is_playing() || self.live.is_following.get() || self.is_waiting_for_worker() {
            request_frame();
        }
        if self.is_seeking_lesson_start() {
            return;
        }
        if self.is_idle() {
            self.fetch_what_ifs();
        }
        if self.renderer.is_dirty.replace(false) {
            self.redraw(elapsed_ms);
        }
        let publisher = &self.publisher;
        if publisher.is_stale.get()
            && (!self.is_playing() || now - publisher.last_published_ms.get() >= PUBLISH_INTERVAL_MS)
        {
            publisher.last_published_ms.set(now);
            publisher.is_stale.set(false);
            // Publish in a separate task, so that Yew's rendering does not delay this frame.
            let weak_self = self.weak_self.clone();
            let publish = move || weak_self.upgrade().into_iter().for_each(|driver| driver.publish(None));
            Timeout::new(0, publish).forget();
        }
    }

    /// While it is frozen, the driver neither paints nor publishes views, so the last picture stays.
    pub fn set_frozen(&self, is_frozen: bool) {
        self.publisher.is_frozen.set(is_frozen);
        self.request_redraw();
        self.publish(None);
    }

    fn publish(&self, notice: Option<WorkerNotice>) {
        self.publisher.is_stale.set(false);
        if let Some(view) = self.view().filter(|_| !self.publisher.is_frozen.get()) {
            self.emit(DriverEvent::View { view, notice });
            self.emit_deferred();
        }
    }
}
