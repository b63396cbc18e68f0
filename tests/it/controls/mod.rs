//! The page's controls, through the session: experiments, adding and removing nodes, healing, and node menus.

mod actions;
mod experiments;
mod resizing;
mod stories;
mod traffic;

use catalogue::SYSTEMS;
use lab::session::Session;
use sim::Span;
use worker_api::controls::Procedure;
use worker_api::frame::{NodeFrame, Position};
use worker_api::{Reply, Request, RunSource, View, share};

const LOOK_INTERVAL: Span = Span::millis(250);

struct User {
    session: Session,
    view: View,
}

impl User {
    fn open(source: RunSource) -> User {
        User::open_in(Session::without_look_ahead(SYSTEMS), source)
    }

    fn open_in(mut session: Session, source: RunSource) -> User {
        match session.handle(Request::Open { source }) {
            Reply::View(view) => User { session, view: *view },
            other => panic!("{other:?}"),
        }
    }

    fn at_start(system: &str) -> User {
        User::open(RunSource::FreePlay { system: system.to_owned(), name: "opening".to_owned() })
    }

    /// Opens a system's opening, and goes a little beyond the end of its script.
    fn in_free_play(system: &str) -> User {
        let mut user = User::at_start(system);
        user.send(Request::Seek { to: Position::at(user.view.timeline.end + Span::millis(3_300)) });
        user
    }

    fn send(&mut self, request: Request) {
        match self.session.handle(request.clone()) {
            Reply::View(view) => self.view = *view,
            other => panic!("{}: {request:?}: {other:?}", self.view.run.system),
        }
    }

    fn execute(&mut self, line: &str) {
        self.send(Request::Execute { at: self.view.frame.at, line: line.to_owned() });
    }

    fn perform(&mut self, procedure: Procedure) {
        self.send(Request::Perform { at: self.view.frame.at, procedure });
    }

    fn wait(&mut self, seconds: u64) {
        self.send(Request::Seek { to: Position::at(self.view.frame.at.time + Span::seconds(seconds)) });
    }

    /// Returns whether a condition holds within a minute.
    fn sees(&mut self, mut condition: impl FnMut(&View) -> bool) -> bool {
        let deadline = self.view.frame.at.time + Span::seconds(60);
        while !condition(&self.view) {
            if self.view.frame.at.time >= deadline {
                return false;
            }
            self.send(Request::Advance { to: self.view.frame.at.time + LOOK_INTERVAL });
        }
        true
    }

    fn node(&self, name: &str) -> &NodeFrame {
        self.view.frame.nodes.iter().find(|node| node.name == name).expect("a node")
    }

    fn notice(&self) -> String {
        self.view.notice.as_ref().map(ToString::to_string).unwrap_or_default()
    }

    fn has_line(&self, line: &str) -> bool {
        self.view.schedule.iter().any(|entry| entry.line == line)
    }

    fn follow_own_link(&mut self) -> User {
        let request = Request::Link { at: self.view.frame.at, selection: None };
        let Reply::Link { script } = self.session.handle(request) else { panic!("no link") };
        User::open(RunSource::Link { fragment: share::pack(&script) })
    }
}

/// Declares one test per system.
macro_rules! for_systems {
    ($check:ident: $($system:ident)*) => {
        mod $check {
            $(#[test]
            fn $system() {
                super::$check(stringify!($system));
            })*
        }
    };
}
use for_systems;
