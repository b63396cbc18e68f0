//! Follows a live cluster: passes its script lines to the worker, and the user's commands to the cluster.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use text::Text;
use ui_strings::fill;
use wasm_bindgen_futures::spawn_local;
use worker_api::{Diagnostic, Request, RunSource, View};

use super::clock::BURST_INTERVAL_MS;
use super::{Driver, DriverEvent};
use crate::model::live::feed::{Feed, Playhead};
use crate::model::live::{LiveState, LiveStatus, LiveStrings};
use crate::platform::cluster;
use crate::platform::cluster::{ClusterEvent, CommandResult, EventStream};

/// How often the timeline grows while the view does not follow the cluster.
const BACKGROUND_INTERVAL_MS: f64 = 250.0;

#[derive(Default)]
pub struct LiveConnection {
    /// `None` unless the run comes from a live cluster.
    state: RefCell<Option<LiveState>>,
    stream: RefCell<Option<EventStream>>,
    feed: RefCell<Feed>,
    /// Whether the current stream has delivered the script's header.
    has_setup: Cell<bool>,
    /// Whether playback moves with the cluster. Pausing clears it.
    pub is_following: Cell<bool>,
}

impl Driver {
    /// Returns to the cluster's present, and first connects to the cluster if necessary.
    pub fn go_live(&self) {
        if self.live_status().is_none_or(LiveStatus::is_over) {
            return self.connect_live();
        }
        self.set_playing(true);
        self.live.is_following.set(true);
    }

    /// Requests the cluster's run from its start. It replaces the open run once it arrives.
    pub(super) fn connect_live(&self) {
        let weak = self.weak_self.clone();
        let on_event = Rc::new(move |event| {
            if let Some(driver) = weak.upgrade() {
                driver.on_cluster_event(event);
            }
        });
        self.live.has_setup.set(false);
        *self.live.stream.borrow_mut() = EventStream::open(on_event);
    }

    /// Stops following, and makes the run so far an ordinary one.
    pub fn copy_live_run(&self) {
        self.live.feed.borrow_mut().discard_batches();
        self.close_stream(LiveStatus::Copied);
    }

    /// Call it when another run replaces the one from the cluster.
    pub(super) fn leave_live(&self) {
        self.live.stream.take();
        if self.live.state.take().is_some() {
            self.connection.script.take();
            self.live.is_following.set(false);
            self.emit(DriverEvent::Live(None));
        }
    }

    /// Returns `None` unless the run comes from a live cluster.
    pub(super) fn live_status(&self) -> Option<LiveStatus> {
        self.live.state.borrow().as_ref().map(|state| state.status)
    }

    fn on_cluster_event(&self, event: ClusterEvent) {
        match event {
            ClusterEvent::Setup(header) => {
                self.live.has_setup.set(true);
                self.live.feed.take();
                self.connection.script.take();
                self.set_live_state(LiveState::default());
                self.open(RunSource::Live { header });
                self.go_live();
            }
            ClusterEvent::Lines(lines) => self.live.feed.borrow_mut().push(lines),
            ClusterEvent::Status(json) => {
                let state = self.live.state.borrow().clone().filter(|state| state.endpoints.is_empty());
                if let Some(state) = state {
                    self.set_live_state(LiveState { endpoints: cluster::parse_endpoints(&json), ..state });
                }
            }
            ClusterEvent::RecordingStopped => self.close_stream(LiveStatus::RecordingStopped),
            ClusterEvent::Disconnected if self.live.has_setup.get() => self.close_stream(LiveStatus::Disconnected),
            ClusterEvent::Disconnected => {
                self.live.stream.take();
                self.emit(DriverEvent::LiveUnreachable);
            }
        }
    }

    fn set_live_state(&self, state: LiveState) {
        *self.live.state.borrow_mut() = Some(state.clone());
        self.emit(DriverEvent::Live(Some(Rc::new(state))));
    }

    fn close_stream(&self, status: LiveStatus) {
        self.live.stream.take();
        let state = self.live.state.borrow().clone();
        if let Some(state) = state.filter(|state| state.status != status) {
            self.set_live_state(LiveState { status, ..state });
        }
    }

    /// Passes new lines and the elapsed time to the worker. Call it on every animation frame.
    pub(super) fn poll_live(&self, elapsed_ms: f64) {
        let (Some(status), Some(view)) = (self.live_status(), self.view()) else { return };
        let Some(progress) = view.live.filter(|_| !self.connection.is_opening.get()) else { return };
        let is_at_edge = view.frame.at.time >= progress.edge && self.live.feed.borrow().is_drained();
        if status == LiveStatus::RecordingStopped && is_at_edge && self.live.is_following.get() {
            self.set_playing(false);
        }
        let is_following = self.live.is_following.get();
        let interval_ms = match is_following {
            true if self.clock.reduced_motion.get() => BURST_INTERVAL_MS,
            true => 0.0,
            false => BACKGROUND_INTERVAL_MS,
        };
        let playhead = Playhead { time: view.frame.at.time, is_following, interval_ms };
        let request = self.live.feed.borrow_mut().poll(elapsed_ms, progress, playhead, status.is_over());
        if let Some(request) = request {
            self.send(request);
        }
    }

    /// Call it with every view or rejection; `view` is `None` if the request was rejected.
    pub(super) fn update_live(&self, request: &Request, view: Option<&View>) {
        match (request, view) {
            (Request::Follow { .. }, Some(_)) => self.live.feed.borrow_mut().on_reply(),
            (Request::Follow { .. }, None) => {
                self.live.feed.take();
                self.close_stream(LiveStatus::Disconnected);
            }
            (Request::EndLive, _) => self.set_playing(false),
            (Request::Open { source: RunSource::Live { .. } }, Some(_)) => {}
            (Request::Open { source: RunSource::Live { .. } }, None)
            | (Request::Open { source: RunSource::Scenario { .. } | RunSource::FreePlay { .. } }, Some(_)) => {
                self.leave_live()
            }
            (Request::Open { .. }, Some(_)) if self.live_status().is_some_and(|status| !status.is_over()) => {
                self.live.is_following.set(false);
                self.close_stream(LiveStatus::Copied);
            }
            // A replay that reaches the present goes on in real time.
            (Request::Advance { .. }, Some(view))
                if self.is_playing() && view.live.is_some_and(|live| view.frame.at.time >= live.edge) =>
            {
                self.live.is_following.set(true);
            }
            _ => {}
        }
    }

    /// Sends the lines of a request that the worker has validated to the cluster, and reports the result.
    pub(super) fn send_to_cluster(&self, request: Request, label: Text, no_effect: Option<Text>) {
        let weak = self.weak_self.clone();
        spawn_local(async move {
            let Request::Execute { line, .. } = &request else { return };
            let result = cluster::execute(line).await;
            let Some(driver) = weak.upgrade() else { return };
            let own = LiveStrings::of(driver.renderer.options.borrow().strings);
            let event = match result {
                Some(CommandResult::Applied) => DriverEvent::LiveCommand { text: label.to_string(), is_applied: true },
                // The worker's reason is translated, and the cluster's is not.
                Some(CommandResult::NoEffect(reason)) => {
                    let text = no_effect.map_or_else(|| fill(own.no_effect, &[&reason]), |text| text.to_string());
                    DriverEvent::LiveCommand { text, is_applied: false }
                }
                Some(CommandResult::Rejected(mut error)) => {
                    driver.services.translator.translate(&mut error);
                    DriverEvent::Rejected { request: Box::new(request), error }
                }
                None => {
                    // Without a stream, only a command can find out that the cluster is gone.
                    if driver.live_status() == Some(LiveStatus::RecordingStopped) {
                        driver.close_stream(LiveStatus::Disconnected);
                    }
                    let error = Diagnostic::new(Text::verbatim(own.unreachable), Text::default());
                    DriverEvent::Rejected { request: Box::new(request), error }
                }
            };
            driver.emit(event);
        });
    }
}
