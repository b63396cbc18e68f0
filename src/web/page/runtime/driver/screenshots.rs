//! Captures screenshots and links of several instants, one seek at a time, and then restores the playhead.

use std::cell::RefCell;
use std::collections::VecDeque;

use worker_api::Request;
use worker_api::frame::Position;

use super::{Driver, DriverEvent};
use crate::model::incident_report::Screenshot;
use crate::model::playback::StopReason;

#[derive(Default)]
pub struct ScreenshotQueue(RefCell<Option<Capture>>);

struct Capture {
    pending: VecDeque<Position>,
    screenshots: Vec<Screenshot>,
    return_to: Position,
}

impl Driver {
    /// Starts capturing. The result arrives as [`DriverEvent::Screenshots`].
    pub fn capture_screenshots(&self, instants: Vec<Position>) {
        self.stop(StopReason::Interruption);
        let return_to = self.position();
        *self.screenshots.0.borrow_mut() =
            Some(Capture { pending: instants.into(), screenshots: Vec::new(), return_to });
        self.capture_next();
    }

    pub fn is_capturing(&self) -> bool {
        self.screenshots.0.borrow().is_some()
    }

    /// Captures the stage after a seek has completed, and requests the link to this instant.
    pub(super) fn take_screenshot(&self) {
        self.redraw(f64::INFINITY);
        let data_url = self.renderer.to_data_url();
        let at = self.position();
        if let Some(capture) = &mut *self.screenshots.0.borrow_mut() {
            capture.screenshots.push(Screenshot { at, data_url, fragment: String::new() });
        }
        self.send(Request::Link { at, selection: None });
    }

    pub(super) fn set_screenshot_link(&self, fragment: String) {
        if let Some(screenshot) =
            self.screenshots.0.borrow_mut().as_mut().and_then(|capture| capture.screenshots.last_mut())
        {
            screenshot.fragment = fragment;
        }
        self.capture_next();
    }

    fn capture_next(&self) {
        let next = self.screenshots.0.borrow_mut().as_mut().and_then(|capture| capture.pending.pop_front());
        if let Some(at) = next {
            return self.send(Request::Seek { to: at });
        }
        if let Some(capture) = self.screenshots.0.take() {
            self.seek(capture.return_to);
            self.emit(DriverEvent::Screenshots(capture.screenshots));
        }
    }
}
