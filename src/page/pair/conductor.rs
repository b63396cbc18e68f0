//! One clock for two runs, and one hand: what is done in one is done in the other, to whoever is the same there.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use describe::Time;
use worker_api::frame::Position;
use worker_api::{Pace, Request, View};

use super::counterparts::{Counterparts, is_calm};
use crate::driver::Driver;
use crate::driver::clock::BEAT_EVERY;
use crate::driver::playback::{Metronome, Mode, Tempo};

pub struct Conductor {
    runs: [Rc<Driver>; 2],
    metronome: RefCell<Metronome>,
    tempo: Cell<Tempo>,
    playing: Cell<bool>,
    calm: Cell<bool>,
    /// Said while an engine was at work: in which run, and the line.
    waiting: RefCell<Vec<(usize, String)>>,
    counterparts: RefCell<Counterparts>,
    /// In which runs each of the last changes was made.
    changed: RefCell<Vec<[bool; 2]>>,
    /// Whoever has no counterpart, and where.
    missed: Box<dyn Fn(usize, String)>,
}

/// An instant with all that happens in it.
fn whole(time: Time) -> Position {
    Position { time, seq: u32::MAX }
}

/// The slower of two paces, up to where the first of them ends.
pub fn common(one: &Pace, other: &Pace, now: Time) -> Pace {
    let rate = |one: u64, other: u64| match (one, other) {
        (0, rate) | (rate, 0) => rate,
        (one, other) => one.min(other),
    };
    // A stretch that is over says nothing any more.
    let ends = [one.until, other.until].into_iter().filter(|until| *until > now);
    Pace {
        rate: rate(one.rate, other.rate),
        initial_rate: rate(one.initial_rate, other.initial_rate),
        until: ends.min().unwrap_or(now),
        is_idle: one.is_idle && other.is_idle,
        is_burst: one.is_burst || other.is_burst,
        is_finished: one.is_finished && other.is_finished,
    }
}

impl Conductor {
    pub fn new(runs: [Rc<Driver>; 2], missed: impl Fn(usize, String) + 'static) -> Conductor {
        Conductor {
            runs,
            metronome: RefCell::default(),
            tempo: Cell::default(),
            playing: Cell::default(),
            calm: Cell::default(),
            waiting: RefCell::default(),
            counterparts: RefCell::default(),
            changed: RefCell::default(),
            missed: Box::new(missed),
        }
    }

    fn views(&self) -> Option<[Rc<View>; 2]> {
        Some([self.runs[0].view()?, self.runs[1].view()?])
    }

    /// Called each animation frame.
    pub fn frame(&self, now: f64, passed: f64) {
        self.runs.iter().for_each(|run| run.frame(now, passed));
        let Some(views) = self.views() else { return };
        let times = views.each_ref().map(|view| view.frame.at.time);
        let shown = times[0].max(times[1]);
        let pace = common(&views[0].pace, &views[1].pace, shown);
        self.runs.iter().for_each(|run| run.conduct(pace));
        if self.playing.get() && self.runs.iter().any(|run| !run.is_playing()) {
            // One of them has something to show.
            self.play(false);
        }
        if !self.runs.iter().all(|run| run.is_free()) {
            return;
        }
        if times[0] != times[1] {
            let behind = usize::from(times[1] < times[0]);
            return self.runs[behind].ask(Request::Advance { to: shown });
        }
        for (run, line) in self.waiting.take() {
            self.act_now(run, &line, &views);
        }
        if self.playing.get() {
            self.go_on(shown, &pace, &views, passed);
        }
    }

    fn go_on(&self, shown: Time, pace: &Pace, views: &[Rc<View>; 2], passed: f64) {
        let tempo = self.tempo.get();
        let mut metronome = self.metronome.borrow_mut();
        metronome.tick(passed);
        if tempo.mode == Mode::Auto && pace.is_finished && views.iter().all(|view| shown >= view.timeline.end) {
            return metronome.rest();
        }
        let due = if self.calm.get() && tempo.mode == Mode::Auto {
            metronome.beat(passed, BEAT_EVERY).then(|| pace.until.max(Time(shown.0 + 1)))
        } else {
            metronome.due(shown, tempo, pace)
        };
        if let Some(to) = due {
            self.runs.iter().for_each(|run| run.ask(Request::Advance { to }));
        }
    }

    pub fn is_playing(&self) -> bool {
        self.playing.get()
    }

    pub fn play(&self, on: bool) {
        self.playing.set(on);
        self.metronome.borrow_mut().rest();
        self.runs.iter().for_each(|run| run.play(on));
    }

    pub fn set_tempo(&self, tempo: Tempo) {
        self.tempo.set(tempo);
        self.metronome.borrow_mut().rest();
        self.runs.iter().for_each(|run| run.set_tempo(tempo));
    }

    pub fn set_calm(&self, calm: bool) {
        self.calm.set(calm);
    }

    pub fn seek(&self, to: Position) {
        self.play(false);
        self.runs.iter().for_each(|run| run.seek(to));
    }

    /// To the end of all that is known, and on.
    pub fn go_to_end(&self) {
        let end = self.views().map(|views| views.iter().map(|view| view.timeline.end).max().unwrap_or_default());
        self.seek(whole(end.unwrap_or_default()));
        self.play(true);
    }

    /// To where the next stretch begins in either, or the last; or to the next mark.
    pub fn step(&self, ahead: bool, by_marks: bool) {
        let Some(views) = self.views() else { return };
        let now = views[0].frame.at.time;
        let instants = views.iter().flat_map(|view| {
            let marks = view.timeline.marks.iter().filter(|_| by_marks).map(|mark| mark.at.time);
            let stretches = view.timeline.pacing.iter().filter(|_| !by_marks).map(|stretch| stretch.until);
            marks.chain(stretches)
        });
        let to = if ahead { instants.filter(|at| *at > now).min() } else { instants.filter(|at| *at < now).max() };
        self.seek(
            to.map_or_else(|| if ahead { whole(views[0].pace.until.max(now)) } else { Position::default() }, whole),
        );
    }

    /// A line, or several, in one run and for the other.
    pub fn act(&self, run: usize, lines: &str) {
        self.waiting.borrow_mut().extend(lines.lines().map(|line| (run, line.to_owned())));
    }

    fn act_now(&self, run: usize, line: &str, views: &[Rc<View>; 2]) {
        let frames = [&views[0].frame, &views[1].frame];
        let mut counterparts = self.counterparts.borrow_mut();
        if *counterparts == Counterparts::default() || frames.into_iter().all(is_calm) {
            *counterparts = Counterparts::of(frames);
        }
        self.runs[run].act(line.to_owned());
        let other = 1 - run;
        let mirrored = counterparts.line(run, line).map(|line| self.runs[other].act(line));
        let mut changed = [true; 2];
        if let Err(who) = mirrored {
            changed[other] = false;
            (self.missed)(other, who);
        }
        self.changed.borrow_mut().push(changed);
    }

    /// What is set belongs to one run alone.
    pub fn set(&self, run: usize, line: String, again: bool) {
        self.runs[run].ask(Request::Configure { line, amend: again });
        if !again {
            self.changed.borrow_mut().push([run == 0, run == 1]);
        }
    }

    pub fn undo(&self) {
        let changed = self.changed.borrow_mut().pop().unwrap_or_default();
        for (run, _) in self.runs.iter().zip(changed).filter(|(_, changed)| *changed) {
            run.ask(Request::Undo);
        }
    }

    /// Another run is in one place: what was known of who is who is worth nothing.
    pub fn forget(&self) {
        *self.counterparts.borrow_mut() = Counterparts::default();
        self.changed.borrow_mut().clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_slower_one_sets_the_pace() {
        let pace = |rate, until, beat: bool| Pace {
            rate,
            initial_rate: rate,
            until: Time(until),
            is_idle: !beat,
            is_burst: beat,
            is_finished: !beat,
        };
        let (quick, slow) = (pace(1_000_000, 900, false), pace(500, 700, true));
        let both = common(&quick, &slow, Time(100));
        assert_eq!(
            (both.rate, both.until, both.is_burst, both.is_idle, both.is_finished),
            (500, Time(700), true, false, false)
        );
        assert_eq!(common(&quick, &slow, Time(800)).until, Time(900), "what is over ends nothing");
    }
}
