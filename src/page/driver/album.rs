//! Pictures of the run at some instants, each with its link, taken one after the other; then it stands where it stood.

use std::cell::RefCell;
use std::collections::VecDeque;

use worker_api::Request;
use worker_api::frame::Position;

use super::{Driver, Report};
use crate::incident::Plate;

#[derive(Default)]
pub struct Album(RefCell<Option<Session>>);

struct Session {
    wanted: VecDeque<Position>,
    plates: Vec<Plate>,
    before: Position,
}

impl Driver {
    pub fn photograph(&self, instants: Vec<Position>) {
        self.play(false);
        let before = self.position();
        *self.album.0.borrow_mut() = Some(Session { wanted: instants.into(), plates: Vec::new(), before });
        self.next_plate();
    }

    pub fn is_photographing(&self) -> bool {
        self.album.0.borrow().is_some()
    }

    /// The instant that was sought is on the screen.
    pub(super) fn expose(&self) {
        self.redraw(f64::INFINITY);
        let picture = self.picture.image();
        let at = self.position();
        if let Some(session) = &mut *self.album.0.borrow_mut() {
            session.plates.push(Plate { at, picture, fragment: String::new() });
        }
        self.ask(Request::Link { at, selection: None });
    }

    pub(super) fn caption_plate(&self, fragment: String) {
        if let Some(plate) = self.album.0.borrow_mut().as_mut().and_then(|session| session.plates.last_mut()) {
            plate.fragment = fragment;
        }
        self.next_plate();
    }

    fn next_plate(&self) {
        let next = self.album.0.borrow_mut().as_mut().and_then(|session| session.wanted.pop_front());
        if let Some(at) = next {
            return self.ask(Request::Seek { to: at });
        }
        if let Some(session) = self.album.0.take() {
            self.seek(session.before);
            self.report(Report::Album(session.plates));
        }
    }
}
