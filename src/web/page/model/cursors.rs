//! The two cursors that measure an interval on the timeline.

use describe::{Span, Time};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Cursors {
    pub from: Time,
    pub to: Time,
}

impl Cursors {
    /// Moves the nearby cursor to `at` and makes it `to`. If neither is near, both move there.
    pub fn grab(self, at: Time, is_near: impl Fn(Time) -> bool) -> Cursors {
        if is_near(self.to) {
            Cursors { to: at, ..self }
        } else if is_near(self.from) {
            Cursors { from: self.to, to: at }
        } else {
            Cursors { from: at, to: at }
        }
    }

    /// Moves `to` along with the playhead if it was at the playhead.
    pub fn follow_playhead(self, before: Time, now: Time) -> Cursors {
        if self.to == before { Cursors { to: now, ..self } } else { self }
    }

    /// Returns both times, the earlier first.
    pub fn ordered(self) -> (Time, Time) {
        (self.from.min(self.to), self.from.max(self.to))
    }

    pub fn length(self) -> Span {
        let (from, to) = self.ordered();
        to.since(from)
    }
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    #[wasm_bindgen_test]
    fn a_press_grabs_the_nearby_cursor() {
        let cursors = Cursors { from: Time(100), to: Time(200) };
        let is_near = |at: u64| move |other: Time| other.0.abs_diff(at) < 10;
        assert_eq!(cursors.grab(Time(205), is_near(205)), Cursors { from: Time(100), to: Time(205) });
        assert_eq!(cursors.grab(Time(95), is_near(95)), Cursors { from: Time(200), to: Time(95) });
        assert_eq!(cursors.grab(Time(150), is_near(150)), Cursors { from: Time(150), to: Time(150) });
    }

    #[wasm_bindgen_test]
    fn a_cursor_at_the_playhead_follows_it() {
        let cursors = Cursors { from: Time(100), to: Time(100) };
        assert_eq!(cursors.follow_playhead(Time(100), Time(140)).length(), Span(40));
        assert_eq!(cursors.follow_playhead(Time(90), Time(140)), cursors);
    }
}
