//! Seeks to any position of a run by replaying its schedule from checkpoints. The checkpoints are only a cache.
//!
//! A *step* is one event or one schedule entry.

use std::sync::Arc;

use engine::Engine;
use engine::schedule::{Schedule, ScheduleEntry};
use engine::trace::CompactEntry;
use litemap::LiteMap;
use sim::Time;
use text::Text;
use worker_api::frame::Position;

/// The number of steps between checkpoints. It doubles whenever there would be too many of them.
const INITIAL_CHECKPOINT_SPACING: u64 = 4_096;
const MAX_CHECKPOINTS: usize = 64;

pub struct Timeline {
    schedule: Arc<Schedule>,
    checkpoints: Vec<Snapshot>,
    spacing: u64,
    cursor: Snapshot,
    /// The schedule is complete only before this time, so no step at or after it is executed.
    horizon: Time,
    /// A second cursor, which follows the horizon while the first one stays behind.
    frontier: Option<Snapshot>,
    /// Why schedule entries had no effect, by index.
    ineffective: LiteMap<u32, Text>,
}

/// A run at one position, and its progress through the schedule.
struct Snapshot {
    engine: Box<dyn Engine>,
    next_entry: usize,
    /// The number of events and entries executed.
    steps: u64,
}

impl Clone for Snapshot {
    fn clone(&self) -> Snapshot {
        Snapshot { engine: self.engine.fork(), next_entry: self.next_entry, steps: self.steps }
    }
}

/// The next step of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Next {
    Entry(Position),
    /// The position after the event.
    Event(Position),
    Nothing,
}

impl Timeline {
    pub fn new(start: Box<dyn Engine>, schedule: Schedule) -> Timeline {
        let origin = Snapshot { engine: start, next_entry: 0, steps: 0 };
        Timeline {
            schedule: Arc::new(schedule),
            cursor: origin.clone(),
            checkpoints: vec![origin],
            spacing: INITIAL_CHECKPOINT_SPACING,
            horizon: Time::MAX,
            frontier: None,
            ineffective: LiteMap::new(),
        }
    }

    /// Returns a timeline for a schedule that is the same before `shared`. Checkpoints before that position are reused.
    #[must_use]
    pub fn branch(&self, schedule: Schedule, shared: Position) -> Timeline {
        let shared_entries = self.schedule.iter().take_while(|entry| entry.at < shared).count() as u32;
        let is_shared = |snapshot: &&Snapshot| snapshot.engine.position() < shared || snapshot.steps == 0;
        let checkpoints: Vec<Snapshot> = self.checkpoints.iter().filter(is_shared).cloned().collect();
        let mut ineffective = self.ineffective.clone();
        ineffective.retain(|index, _| *index < shared_entries);
        let cursor = if is_shared(&&self.cursor) { Some(self.cursor.clone()) } else { checkpoints.last().cloned() };
        Timeline {
            schedule: Arc::new(schedule),
            cursor: cursor.unwrap_or_else(|| self.checkpoints[0].clone()),
            checkpoints,
            spacing: self.spacing,
            horizon: self.horizon,
            frontier: None,
            ineffective,
        }
    }

    /// Declares the schedule complete before `horizon`, which must be after the cursor. The cursor stays before it.
    pub fn set_horizon(&mut self, horizon: Time) {
        self.horizon = horizon;
    }

    /// Adds entries at or after the horizon, for `replay` too. Copies the schedule only if another replay exists.
    pub fn append(&mut self, entries: Vec<ScheduleEntry>, mut replay: Option<&mut Replay>) {
        if let Some(replay) = &mut replay {
            replay.schedule = Arc::default();
        }
        let schedule = Arc::make_mut(&mut self.schedule);
        for entry in entries {
            schedule.insert(entry);
        }
        if let Some(replay) = replay {
            replay.schedule = Arc::clone(&self.schedule);
        }
    }

    /// Executes up to `budget` steps towards the horizon without moving the cursor. `inspect` sees the timeline with
    /// its cursor at the point reached.
    pub fn compute_ahead(&mut self, budget: u64, inspect: impl FnOnce(&Timeline)) {
        let frontier = self.take_frontier().unwrap_or_else(|| self.cursor.clone());
        let cursor = std::mem::replace(&mut self.cursor, frontier);
        self.seek(Position::at(Time::MAX), budget);
        inspect(self);
        self.frontier = Some(std::mem::replace(&mut self.cursor, cursor));
    }

    /// Moves the cursor forward to the point that [`Timeline::compute_ahead`] has reached.
    pub fn skip_to_frontier(&mut self) {
        if let Some(frontier) = self.take_frontier() {
            self.cursor = frontier;
        }
    }

    fn take_frontier(&mut self) -> Option<Snapshot> {
        self.frontier.take().filter(|frontier| frontier.steps >= self.cursor.steps)
    }

    /// The run at the cursor, or at the point that [`Timeline::compute_ahead`] has reached if that is later.
    pub fn furthest_engine(&self) -> &dyn Engine {
        let frontier = self.frontier.as_ref().filter(|frontier| frontier.steps >= self.cursor.steps);
        frontier.unwrap_or(&self.cursor).engine.as_ref()
    }

    /// Adopts the ineffective entries that a replay has found.
    pub fn merge_ineffective(&mut self, replay: Replay) {
        for (entry, reason) in replay.ineffective {
            self.ineffective.insert(entry, reason);
        }
    }

    pub fn engine(&self) -> &dyn Engine {
        self.cursor.engine.as_ref()
    }

    pub fn schedule(&self) -> &Schedule {
        &self.schedule
    }

    pub fn position(&self) -> Position {
        self.cursor.engine.position()
    }

    pub fn steps(&self) -> u64 {
        self.cursor.steps
    }

    /// The number of schedule entries that have been executed.
    pub fn executed_entries(&self) -> usize {
        self.cursor.next_entry
    }

    pub fn checkpoint_count(&self) -> usize {
        self.checkpoints.len()
    }

    /// The number of steps between checkpoints, which bounds the work of seeking backward.
    pub fn spacing(&self) -> u64 {
        self.spacing
    }

    pub fn ineffective(&self, entry: u32) -> Option<&Text> {
        self.ineffective.get(&entry)
    }

    /// Moves to `to`: all steps up to it are executed, and none after it. Returns false if `budget` steps were not
    /// enough.
    pub fn seek(&mut self, to: Position, budget: u64) -> bool {
        self.seek_observed(to, budget, &mut |_| {})
    }

    /// Like [`Timeline::seek`], and calls `observe` after each step that it executes.
    pub fn seek_observed(&mut self, to: Position, budget: u64, observe: &mut dyn FnMut(&dyn Engine)) -> bool {
        let to = to.min(Position { time: Time(self.horizon.0.saturating_sub(1)), seq: u32::MAX });
        if to < self.position() {
            self.rewind(|snapshot| snapshot.engine.position() <= to);
        } else {
            self.skip_ahead(|snapshot| snapshot.engine.position() <= to);
        }
        for _ in 0..budget {
            match self.next() {
                Next::Entry(at) | Next::Event(at) if at <= to => {
                    self.execute_next();
                    observe(self.engine());
                }
                _ => {
                    self.cursor.engine.advance(to.time);
                    return true;
                }
            }
        }
        false
    }

    /// Moves to the point after exactly this many steps, or to the end of the run.
    pub fn seek_step(&mut self, steps: u64) {
        if steps < self.cursor.steps {
            self.rewind(|snapshot| snapshot.steps <= steps);
        } else {
            self.skip_ahead(|snapshot| snapshot.steps <= steps);
        }
        while self.cursor.steps < steps && self.next() != Next::Nothing {
            self.execute_next();
        }
    }

    /// The position of the next step, if there is one.
    pub fn next_position(&self) -> Option<Position> {
        match self.next() {
            Next::Entry(at) | Next::Event(at) => Some(at),
            Next::Nothing => None,
        }
    }

    /// Returns a copy of the run at the cursor, which can advance without affecting the timeline.
    pub fn replay_from_cursor(&self) -> Replay {
        Replay::new(self.cursor.clone(), &self.schedule)
    }

    /// Like [`Timeline::replay_from_cursor`], without recording the data for viewers.
    pub fn headless_replay(&self) -> Replay {
        let Snapshot { engine, next_entry, steps } = &self.cursor;
        Replay::new(Snapshot { engine: engine.fork_headless(), next_entry: *next_entry, steps: *steps }, &self.schedule)
    }

    /// Returns a replay from the last checkpoint before a trace entry, or `None` if the entry precedes all checkpoints.
    pub fn replay_before_entry(&self, number: u32) -> Option<Replay> {
        let snapshot = self.checkpoints.iter().rev().find(|snapshot| snapshot.precedes_entry(number))?.clone();
        Some(Replay::new(snapshot, &self.schedule))
    }

    /// Returns a headless replay whose next step is a schedule entry, with the clock at that entry's time.
    pub fn replay_before_command(&self, index: usize) -> Option<Replay> {
        let Snapshot { engine, next_entry, steps } = self.checkpoints.iter().rfind(|it| it.next_entry <= index)?;
        let snapshot = Snapshot { engine: engine.fork_headless(), next_entry: *next_entry, steps: *steps };
        let mut replay = Replay::new(snapshot, &self.schedule);
        replay.engine_mut().skip_invariants();

        let time = self.schedule.get(index)?.at.time;
        while replay.due_entry(time) != Some(index) {
            replay.step(time)?;
        }
        replay.engine_mut().advance(time);
        Some(replay)
    }

    /// Returns a replay of the schedule on a newly started run.
    pub fn replay_from_start(&self, start: Box<dyn Engine>) -> Replay {
        let snapshot = Snapshot { engine: start, next_entry: 0, steps: 0 };
        Replay::new(snapshot, &self.schedule)
    }

    /// A trace entry and its chain of causes, newest first.
    pub fn causal_chain(&self, number: u32, max_len: usize) -> Vec<(u32, CompactEntry)> {
        let mut chain = Vec::new();
        let mut replayed: Option<Snapshot> = None;
        let mut next = number;
        while next > 0 && chain.len() < max_len {
            let known = self.cursor.entry(next).or_else(|| replayed.as_ref().and_then(|snapshot| snapshot.entry(next)));
            let Some(entry) = known.or_else(|| {
                replayed = self.replay_segment(next);
                replayed.as_ref().and_then(|snapshot| snapshot.entry(next))
            }) else {
                break;
            };
            chain.push((next, entry));
            next = entry.cause;
        }
        chain
    }

    /// Recomputes the trace segment that contains an entry, from the checkpoint before it.
    fn replay_segment(&self, number: u32) -> Option<Snapshot> {
        let mut snapshot = self.checkpoints.iter().rev().find(|snapshot| snapshot.precedes_entry(number))?.clone();
        while snapshot.entry(number).is_none() && snapshot.steps < self.cursor.steps {
            snapshot.execute_next(&self.schedule);
        }
        Some(snapshot)
    }

    fn rewind(&mut self, fits: impl Fn(&Snapshot) -> bool) {
        if let Some(snapshot) = self.checkpoints.iter().rev().find(|snapshot| fits(snapshot)) {
            self.cursor = snapshot.clone();
        }
    }

    fn skip_ahead(&mut self, fits: impl Fn(&Snapshot) -> bool) {
        let ahead = self.checkpoints.iter().rev().find(|snapshot| fits(snapshot));
        if let Some(snapshot) = ahead.filter(|snapshot| snapshot.steps > self.cursor.steps) {
            self.cursor = snapshot.clone();
        }
    }

    fn next(&self) -> Next {
        match self.cursor.next(&self.schedule) {
            Next::Entry(at) | Next::Event(at) if at.time >= self.horizon => Next::Nothing,
            next => next,
        }
    }

    fn execute_next(&mut self) {
        if let Some((entry, reason)) = self.cursor.execute_next(&self.schedule) {
            self.ineffective.insert(entry, reason);
        }
        let due = self.checkpoints.last().map_or(0, |last| last.steps) + self.spacing;
        if self.cursor.steps >= due {
            self.cursor.engine.begin_segment();
            self.checkpoints.push(self.cursor.clone());
            if self.checkpoints.len() > MAX_CHECKPOINTS {
                self.spacing *= 2;
                let mut index = 0;
                self.checkpoints.retain(|_| {
                    index += 1;
                    index % 2 == 1
                });
            }
        }
    }
}

impl Snapshot {
    /// Whether the trace entry with this number is still in the future.
    fn precedes_entry(&self, number: u32) -> bool {
        self.engine.segment().next_index() <= u64::from(number)
    }

    fn entry(&self, number: u32) -> Option<CompactEntry> {
        self.engine.segment().get(u64::from(number)).copied()
    }

    fn next(&self, schedule: &Schedule) -> Next {
        let here = self.engine.position();
        let event = self.engine.next_event_time().map(|time| {
            let seq = if time > here.time { 0 } else { here.seq };
            Position { time: time.max(here.time), seq }
        });
        match (schedule.get(self.next_entry), event) {
            (Some(entry), event) if event.is_none_or(|event| entry.at <= event) => Next::Entry(entry.at.max(here)),
            (_, Some(event)) => Next::Event(Position { time: event.time, seq: event.seq + 1 }),
            (_, None) => Next::Nothing,
        }
    }

    /// Executes the next step. If it is an entry without effect, returns its index and the reason.
    fn execute_next(&mut self, schedule: &Schedule) -> Option<(u32, Text)> {
        self.steps += 1;
        match self.next(schedule) {
            Next::Entry(at) => {
                let index = self.next_entry;
                self.next_entry += 1;
                self.engine.advance(at.time);
                let entry = schedule.get(index)?;
                self.engine.execute(&entry.command).err().map(|no_effect| (index as u32, no_effect.0))
            }
            Next::Event(_) => {
                self.engine.step();
                None
            }
            Next::Nothing => None,
        }
    }
}

/// A temporary, forward-only copy of a run with its schedule.
pub struct Replay {
    snapshot: Snapshot,
    schedule: Arc<Schedule>,
    ineffective: LiteMap<u32, Text>,
}

impl Replay {
    fn new(snapshot: Snapshot, schedule: &Arc<Schedule>) -> Replay {
        Replay { snapshot, schedule: Arc::clone(schedule), ineffective: LiteMap::new() }
    }

    pub fn engine(&self) -> &dyn Engine {
        self.snapshot.engine.as_ref()
    }

    pub fn engine_mut(&mut self) -> &mut dyn Engine {
        self.snapshot.engine.as_mut()
    }

    /// The number of events and entries executed.
    pub fn steps(&self) -> u64 {
        self.snapshot.steps
    }

    /// Executes all steps up to `until`, and returns the run as of that time.
    pub fn run_to(&mut self, until: Time) -> Box<dyn Engine> {
        while self.step(until).is_some() {}
        self.fork_at(until)
    }

    /// Returns a copy of the run with its clock advanced to `time`.
    pub fn fork_at(&self, time: Time) -> Box<dyn Engine> {
        let mut engine = self.engine().fork();
        engine.advance(time);
        engine
    }

    /// The index of the schedule entry that is the next step, if it is due by `until`.
    pub fn due_entry(&self, until: Time) -> Option<usize> {
        matches!(self.snapshot.next(&self.schedule), Next::Entry(at) if at.time <= until)
            .then_some(self.snapshot.next_entry)
    }

    /// The time of the next step, if there is one.
    pub fn next_time(&self) -> Option<Time> {
        match self.snapshot.next(&self.schedule) {
            Next::Entry(at) | Next::Event(at) => Some(at.time),
            Next::Nothing => None,
        }
    }

    /// Executes the next step if it is due by `until`, and returns its time.
    pub fn step(&mut self, until: Time) -> Option<Time> {
        match self.snapshot.next(&self.schedule) {
            Next::Entry(at) | Next::Event(at) if at.time <= until => {
                if let Some((entry, reason)) = self.snapshot.execute_next(&self.schedule) {
                    self.ineffective.insert(entry, reason);
                }
                Some(at.time)
            }
            _ => None,
        }
    }
}
