//! Drives two runs with one clock, and mirrors each command to the corresponding nodes of the other run.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use describe::{Span, Time};
use worker_api::frame::Position;
use worker_api::{Pace, Request, View};

use super::node_mapping::{NodeMapping, UnmappedNodes, is_fault_free};
use crate::model::playback::{PlaybackMode, PlaybackSpeed, StopReason, TimeAccumulator};
use crate::platform::animation::request_frame;
use crate::runtime::driver::Driver;
use crate::runtime::driver::clock::BURST_INTERVAL_MS;

pub struct Synchronizer {
    runs: [Rc<Driver>; 2],
    accumulator: RefCell<TimeAccumulator>,
    speed: Cell<PlaybackSpeed>,
    is_playing: Cell<bool>,
    reduces_motion: Cell<bool>,
    /// Whether to skip to the scenarios' subject once both runs are open.
    skips_to_subject: Cell<bool>,
    /// Commands as `(run, script line)`. They wait until both workers are idle at the same time.
    queued_commands: RefCell<Vec<(usize, String)>>,
    mapping: RefCell<NodeMapping>,
    /// For each change, the runs to which it was applied.
    undo_stack: RefCell<Vec<[bool; 2]>>,
    /// Called with the run and the node names for which a command could not be mirrored.
    on_unmapped: Box<dyn Fn(usize, UnmappedNodes)>,
}

/// Returns the position after all events at `time`.
fn end_of_instant(time: Time) -> Position {
    Position { time, seq: u32::MAX }
}

/// Returns where a scenario's subject begins. A long idle lead-in is shortened, since the other run may slow it down.
fn subject_start(view: &View) -> Option<Time> {
    const MAX_LEAD_IN: Span = Span::seconds(2);

    let start = view.run.lesson.as_ref()?.start.time;
    let commands = view.schedule.iter().map(|entry| entry.at.time);
    let marks = view.timeline.marks.iter().map(|mark| mark.at.time);
    let next_event = commands.chain(marks).filter(|time| *time >= start).min().unwrap_or(start);
    Some(start.max(Time(next_event.0.saturating_sub(MAX_LEAD_IN.0))))
}

/// Combines two paces: the slower rate, valid until the first of them ends.
pub fn slower_pace(one: &Pace, other: &Pace, now: Time) -> Pace {
    let rate = |one: u64, other: u64| match (one, other) {
        (0, rate) | (rate, 0) => rate,
        (one, other) => one.min(other),
    };
    // A pace that has already ended is ignored.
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

impl Synchronizer {
    pub fn new(runs: [Rc<Driver>; 2], on_unmapped: impl Fn(usize, UnmappedNodes) + 'static) -> Synchronizer {
        Synchronizer {
            runs,
            accumulator: RefCell::default(),
            speed: Cell::default(),
            is_playing: Cell::default(),
            reduces_motion: Cell::default(),
            skips_to_subject: Cell::default(),
            queued_commands: RefCell::default(),
            mapping: RefCell::default(),
            undo_stack: RefCell::default(),
            on_unmapped: Box::new(on_unmapped),
        }
    }

    fn views(&self) -> Option<[Rc<View>; 2]> {
        Some([self.runs[0].view()?, self.runs[1].view()?])
    }

    /// Called on each animation frame. Brings both runs to the same time, applies queued commands, and advances.
    pub fn on_frame(&self, now: f64, elapsed_ms: f64) {
        self.runs.iter().for_each(|run| run.on_frame(now, elapsed_ms));
        let Some(views) = self.views() else { return };
        let times = views.each_ref().map(|view| view.frame.at.time);
        let shown = times[0].max(times[1]);
        let pace = slower_pace(&views[0].pace, &views[1].pace, shown);
        self.runs.iter().for_each(|run| run.set_external_pace(pace));
        if self.is_playing.get() && self.runs.iter().any(|run| !run.is_playing()) {
            // One run paused itself, such as at a violation.
            self.stop(self.runs.iter().find_map(|run| run.stop_reason()).unwrap_or(StopReason::Interruption));
        }
        if !self.runs.iter().all(|run| run.is_idle()) {
            return;
        }
        if self.skips_to_subject.take() {
            // The earlier start, so that neither run's subject is missed.
            let start = views.iter().filter_map(|view| subject_start(view)).min().unwrap_or_default();
            return self.runs.iter().for_each(|run| run.seek(Position::at(start)));
        }
        if times[0] != times[1] {
            let behind = usize::from(times[1] < times[0]);
            return self.runs[behind].send(Request::Advance { to: shown });
        }
        for (run, line) in self.queued_commands.take() {
            self.apply_command(run, &line, &views);
        }
        if self.is_playing.get() {
            self.advance(shown, &pace, &views, elapsed_ms);
        }
    }

    fn advance(&self, shown: Time, pace: &Pace, views: &[Rc<View>; 2], elapsed_ms: f64) {
        let speed = self.speed.get();
        let mut accumulator = self.accumulator.borrow_mut();
        accumulator.tick(elapsed_ms);
        if speed.mode == PlaybackMode::Auto && pace.is_finished && views.iter().all(|view| shown >= view.timeline.end) {
            return accumulator.reset();
        }
        let due = if self.reduces_motion.get() && speed.mode == PlaybackMode::Auto {
            accumulator.is_interval_over(elapsed_ms, BURST_INTERVAL_MS).then(|| pace.until.max(Time(shown.0 + 1)))
        } else {
            accumulator.target_time(shown, speed, pace)
        };
        if let Some(to) = due {
            self.runs.iter().for_each(|run| run.send(Request::Advance { to }));
        }
    }

    pub fn is_playing(&self) -> bool {
        self.is_playing.get()
    }

    pub fn set_playing(&self, is_playing: bool) {
        self.is_playing.set(is_playing);
        self.accumulator.borrow_mut().reset();
        self.runs.iter().for_each(|run| run.set_playing(is_playing));
    }

    /// Plays the scenarios that were just requested, without their start-up.
    pub fn play_from_subject(&self) {
        self.skips_to_subject.set(true);
        self.set_playing(true);
    }

    /// Like [`Driver::stop`], for both runs.
    pub fn stop(&self, reason: StopReason) {
        self.is_playing.set(false);
        self.runs.iter().for_each(|run| run.stop(reason));
    }

    pub fn set_speed(&self, speed: PlaybackSpeed) {
        self.speed.set(speed);
        self.accumulator.borrow_mut().reset();
        self.runs.iter().for_each(|run| run.set_speed(speed));
    }

    pub fn set_reduced_motion(&self, reduces_motion: bool) {
        self.reduces_motion.set(reduces_motion);
    }

    pub fn seek(&self, to: Position) {
        self.skips_to_subject.set(false);
        self.set_playing(false);
        self.runs.iter().for_each(|run| run.seek(to));
    }

    /// Seeks to the end of the longer run and plays on.
    pub fn go_to_end(&self) {
        let end = self.views().map(|views| views.iter().map(|view| view.timeline.end).max().unwrap_or_default());
        self.seek(end_of_instant(end.unwrap_or_default()));
        self.set_playing(true);
    }

    /// Seeks to the next or previous boundary of a pace segment in either run or, with `by_marks`, to the next or
    /// previous marker.
    pub fn step(&self, ahead: bool, by_marks: bool) {
        let Some(views) = self.views() else { return };
        let now = views[0].frame.at.time;
        let times = views.iter().flat_map(|view| {
            let marks = view.timeline.marks.iter().filter(|_| by_marks).map(|mark| mark.at.time);
            let segments = view.timeline.pacing.iter().filter(|_| !by_marks).map(|segment| segment.until);
            marks.chain(segments)
        });
        let to = if ahead { times.filter(|at| *at > now).min() } else { times.filter(|at| *at < now).max() };
        self.seek(to.map_or_else(
            || if ahead { end_of_instant(views[0].pace.until.max(now)) } else { Position::default() },
            end_of_instant,
        ));
    }

    /// Queues script lines for `run`, to be mirrored to the other run.
    pub fn queue_commands(&self, run: usize, lines: &str) {
        self.queued_commands.borrow_mut().extend(lines.lines().map(|line| (run, line.to_owned())));
        request_frame();
    }

    fn apply_command(&self, run: usize, line: &str, views: &[Rc<View>; 2]) {
        let frames = [&views[0].frame, &views[1].frame];
        let mut mapping = self.mapping.borrow_mut();
        // The mapping is frozen while a fault is active, so that healing hits the same nodes and links.
        if *mapping == NodeMapping::default() || frames.into_iter().all(is_fault_free) {
            *mapping = NodeMapping::new(frames);
        }
        self.runs[run].run_command(line.to_owned());
        let other = 1 - run;
        let mirrored = mapping.translate(run, line).map(|line| self.runs[other].run_command(line));
        let mut changed = [true; 2];
        if let Err(nodes) = mirrored {
            changed[other] = false;
            (self.on_unmapped)(other, nodes);
        }
        self.undo_stack.borrow_mut().push(changed);
    }

    /// Changes an option of one run; options are not mirrored. With `amends`, it extends the previous change.
    pub fn set_option(&self, run: usize, line: String, amends: bool) {
        self.runs[run].send(Request::Configure { line, amend: amends });
        if !amends {
            self.undo_stack.borrow_mut().push([run == 0, run == 1]);
        }
    }

    pub fn undo(&self) {
        let changed = self.undo_stack.borrow_mut().pop().unwrap_or_default();
        for (run, _) in self.runs.iter().zip(changed).filter(|(_, changed)| *changed) {
            run.send(Request::Undo);
        }
    }

    /// Clears the node mapping and the undo stack, after another run was opened in a pane.
    pub fn reset_mapping(&self) {
        *self.mapping.borrow_mut() = NodeMapping::default();
        self.undo_stack.borrow_mut().clear();
    }
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    #[wasm_bindgen_test]
    fn the_slower_run_sets_the_pace() {
        let pace = |rate, until, is_burst: bool| Pace {
            rate,
            initial_rate: rate,
            until: Time(until),
            is_idle: !is_burst,
            is_burst,
            is_finished: !is_burst,
        };
        let (quick, slow) = (pace(1_000_000, 900, false), pace(500, 700, true));
        let both = slower_pace(&quick, &slow, Time(100));
        assert_eq!(
            (both.rate, both.until, both.is_burst, both.is_idle, both.is_finished),
            (500, Time(700), true, false, false)
        );
        assert_eq!(slower_pace(&quick, &slow, Time(800)).until, Time(900), "a pace that has ended is ignored");
    }
}
