//! The virtual clock: how fast it goes, and what playing comes to.

use std::cell::{Cell, RefCell};

use describe::{Span, Time};
use worker_api::frame::Position;
use worker_api::{Pace, Request, View};

use super::playback::{Metronome, Mode, Tempo};
use super::{Driver, Report};
use crate::animation::performance_now;
use crate::state::looping::LoopSpan;
use crate::workers::engine::Engine;

#[derive(Default)]
pub struct Clock {
    playing: Cell<bool>,
    tempo: Cell<Tempo>,
    pub metronome: RefCell<Metronome>,
    /// Reduced motion: it goes from beat to beat.
    calm: Cell<bool>,
    watched: Cell<Option<Watched>>,
    /// The past of which all was told, and at which time that was so.
    all_told: Cell<Option<(Past, Time)>>,
    looping: Cell<Option<LoopSpan>>,
    /// Where it is to stand still.
    halt: Cell<Option<Position>>,
    /// Something else is looked at: it stands still, and then goes on as it did.
    held: Cell<bool>,
    /// Somebody else moves it, at this pace.
    conducted: Cell<Option<Pace>>,
    /// It runs on until a condition holds.
    pub looking: Cell<bool>,
}

/// What is played to the end of a beat that had something to tell.
#[derive(Clone, Copy)]
pub(super) struct Watched {
    since: Time,
    beat: Beat,
    /// When waiting is given up, in milliseconds of waking time.
    until: f64,
}

/// So long a person waits for something to be told, in milliseconds; then it goes to what is.
const UNTOLD: f64 = 5_000.0;

#[derive(Clone, Copy)]
enum Beat {
    Ahead { after: Time },
    Within,
}

impl Beat {
    /// What is left of this one, if it can be seen; `rate` is virtual microseconds for a second of screen.
    fn next(view: &View, rate: f64) -> Beat {
        let left = view.pace.until.since(view.frame.at.time).0 as f64;
        match view.pace.is_burst {
            true if left > rate * VISIBLE => Beat::Within,
            true => Beat::Ahead { after: view.pace.until },
            false => Beat::Ahead { after: Time::ZERO },
        }
    }
}

/// A silence that goes on for so long ends with nothing that one could wait for.
const FOR_GOOD: Span = Span::seconds(45);

/// Nothing of interest follows by itself, and nothing that the script says.
fn is_over(view: &View) -> bool {
    let Pace { is_idle: silence, until, .. } = view.pace;
    silence && until.since(view.frame.at.time) >= FOR_GOOD && until >= view.timeline.end
}

/// The clock stands at the end of all that is known, and nothing is to come.
pub(super) fn rests(view: &View) -> bool {
    view.pace.is_finished && view.frame.at.time >= view.timeline.end
}

/// A branch's past: which one it is, and how much was done in it.
pub(super) type Past = (u32, usize);

fn past(view: &View) -> Past {
    (view.timeline.revision, view.schedule.len())
}

/// What is over in less than so many seconds of screen is over.
const VISIBLE: f64 = 0.4;

/// With reduced motion one beat follows the other at this distance.
pub const BEAT_EVERY: f64 = 900.0;

impl Driver {
    /// How fast the clock should go in auto pace.
    pub(super) fn pace(&self, view: &View) -> Pace {
        if let Some(pace) = self.clock.conducted.get() {
            return pace;
        }
        self.course().map_or(view.pace, |course| course.pace(&view.frame, view.pace))
    }

    pub fn run_until(&self, condition: String) {
        self.play(false);
        self.clock.looking.set(true);
        self.ask(Request::RunUntil { condition });
    }

    /// Runs the schedule under many seeds, up to the instant on screen; or no longer.
    pub fn sample(&self, on: bool) {
        self.reading.sampling.set(on);
        if on {
            self.ask(Request::SampleSeeds { until: self.position().time });
        } else {
            self.report(Report::Outcomes(None));
        }
    }

    pub fn seek(&self, to: Position) {
        self.clock.looking.set(false);
        self.reading.pointing.set(None);
        self.clock.metronome.borrow_mut().rest();
        self.ask(Request::Seek { to });
    }

    pub(super) fn tempo(&self) -> Tempo {
        self.clock.tempo.get()
    }

    pub fn is_playing(&self) -> bool {
        self.clock.playing.get()
    }

    pub fn play(&self, on: bool) {
        self.clock.watched.set(None);
        self.clock.halt.set(None);
        self.clock.looking.set(false);
        if self.clock.playing.replace(on) != on {
            self.clock.metronome.borrow_mut().rest();
            self.picture.look.borrow_mut().moving = on;
            self.picture.dirty.set(true);
            self.chrome.unpublished.set(true);
            self.chrome.last_published.set(0.0);
            self.report(Report::Playing(on));
        }
    }

    /// Plays on until a beat has ended of which there is a sentence; asked for again while it does, goes to the beat's end.
    pub fn play_beat(&self) {
        if self.clock.watched.get().is_some() {
            self.play(false);
            return self.ask(Request::StepBurst { forward: true });
        }
        if self.view().is_some_and(|view| self.is_all_told(&view) || is_over(&view)) {
            return self.report(Report::StoryOver);
        }
        let watched = self.view().map(|view| Watched {
            since: view.frame.at.time,
            beat: Beat::next(&view, self.clock.tempo.get().rate(&self.pace(&view))),
            until: performance_now() + UNTOLD,
        });
        self.play(true);
        self.clock.watched.set(watched);
    }

    fn is_all_told(&self, view: &View) -> bool {
        self.clock.all_told.get().is_some_and(|(known, since)| known == past(view) && since <= view.frame.at.time)
    }

    pub fn loop_over(&self, span: Option<LoopSpan>) {
        self.clock.looping.set(span);
        if let Some(LoopSpan { from, to: Some(_) }) = span {
            self.seek(Position::at(from));
            self.play(true);
        }
    }

    /// What playing comes to: the end of the beat that was asked for, or of the range that is looped.
    pub(super) fn arrived(&self, view: &View) {
        let (within, now) = (view.pace.is_burst, view.frame.at.time);
        if let Some(watched) = self.clock.watched.get() {
            match watched.beat {
                Beat::Ahead { after } if within && now >= after => {
                    self.clock.watched.set(Some(Watched { beat: Beat::Within, ..watched }));
                }
                Beat::Within if !within => {
                    let told = view.narration.last().is_some_and(|newest| newest.at > watched.since);
                    if told {
                        self.play(false);
                    } else {
                        self.clock.watched.set(Some(Watched { beat: Beat::Ahead { after: now }, ..watched }));
                    }
                }
                Beat::Ahead { .. } if !within && (performance_now() > watched.until || is_over(view)) => {
                    self.play(false);
                    let follows = view.timeline.marks.last().is_some_and(|mark| mark.at.time > now);
                    if follows || now < view.timeline.end {
                        self.ask(Request::StepMark { forward: true });
                    } else {
                        self.clock.all_told.set(Some((past(view), now)));
                        self.report(Report::StoryOver);
                    }
                }
                Beat::Ahead { .. } | Beat::Within => {}
            }
        }
        if let Some(to) = self.clock.halt.get().filter(|to| now >= to.time) {
            self.play(false);
            self.seek(to);
        }
        if let Some(from) = self.clock.looping.get().and_then(|span| span.again(view.frame.at.time)) {
            self.seek(Position::at(from));
        }
    }

    /// Where it will stand still, while it plays on to there.
    pub fn heads_for(&self) -> Option<Position> {
        self.clock.halt.get()
    }

    /// Plays on to an instant, and stands still there; to what lies behind it goes at once.
    pub fn play_to(&self, to: Position) {
        if to <= self.position() {
            self.play(false);
            return self.seek(to);
        }
        self.play(true);
        self.clock.halt.set(Some(to));
    }

    pub fn set_tempo(&self, tempo: Tempo) {
        self.clock.tempo.set(tempo);
        self.clock.metronome.borrow_mut().rest();
        if tempo.mode == Mode::Step {
            self.play(false);
        }
        self.picture.dirty.set(true);
    }

    /// Reduced motion: nothing flies, and the clock goes from one beat to the next.
    pub fn set_calm(&self, calm: bool) {
        self.clock.calm.set(calm);
        self.look(|look| look.calm = calm);
    }

    pub fn hold(&self, on: bool) {
        self.clock.held.set(on);
    }

    /// Its clock is moved from outside from now on, at a pace that suits others as well.
    pub fn conduct(&self, pace: Pace) {
        self.clock.conducted.set(Some(pace));
    }

    /// It has a run, and nothing is asked of its engine.
    pub fn is_free(&self) -> bool {
        !self.conversation.opening.get() && self.conversation.engine.borrow().as_ref().is_some_and(Engine::is_idle)
    }

    pub(super) fn move_clock(&self, passed: f64) {
        if !self.clock.playing.get() || self.clock.held.get() || self.clock.conducted.get().is_some() {
            return;
        }
        let Some(view) = self.view() else { return };
        let mut metronome = self.clock.metronome.borrow_mut();
        metronome.tick(passed);
        if !self.is_free() {
            return;
        }
        let (shown, tempo) = (view.frame.at.time, self.clock.tempo.get());
        if tempo.mode == Mode::Auto && rests(&view) {
            return metronome.rest();
        }
        let due = if self.clock.calm.get() && tempo.mode == Mode::Auto {
            metronome.beat(passed, BEAT_EVERY).then(|| view.pace.until.max(Time(shown.0 + 1)))
        } else {
            metronome.due(shown, tempo, &self.pace(&view))
        };
        drop(metronome);
        let halt = self.clock.halt.get().map_or(Time::MAX, |halt| halt.time);
        if let Some(to) = due.map(|to| to.min(halt)) {
            self.ask(Request::Advance { to });
        }
    }
}
