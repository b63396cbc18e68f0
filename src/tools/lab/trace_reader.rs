//! Reads the formatted trace in chunks, by replaying from the nearest checkpoint.

use engine::Engine;
use sim::Time;
use worker_api::TraceLine;

use crate::timeline::{Replay, Timeline};

/// The limits on the work and the size of one chunk.
const MAX_STEPS: u32 = 1_500;
const MAX_LINES: usize = 800;
const MAX_BYTES: usize = 96 * 1_024;

/// A cursor in the trace.
pub struct TraceReader {
    replay: Replay,
    /// The number of the last entry returned.
    last_read: u32,
    /// Entries that are formatted but not yet returned.
    buffered: std::collections::VecDeque<TraceLine>,
}

impl TraceReader {
    /// Starts after entry `after`. `start` boots a new run, which is needed for the entries before the first
    /// checkpoint.
    pub fn new(timeline: &Timeline, after: u32, start: impl FnOnce() -> Box<dyn Engine>) -> TraceReader {
        let mut replay = timeline.replay_before_entry(after + 1).unwrap_or_else(|| timeline.replay_from_start(start()));
        replay.engine_mut().enable_trace();
        TraceReader { replay, last_read: after, buffered: Default::default() }
    }

    /// The replay, which must be given the entries that are appended to its timeline.
    pub fn replay_mut(&mut self) -> &mut Replay {
        &mut self.replay
    }

    pub fn last_read(&self) -> u32 {
        self.last_read
    }

    /// Returns the next chunk of entries up to `until`, and whether more may follow.
    pub fn read(&mut self, until: Time) -> (Vec<TraceLine>, bool) {
        let (mut lines, mut bytes) = (Vec::new(), 0);
        let mut steps = 0;
        loop {
            while let Some(line) = self.buffered.pop_front() {
                self.last_read = line.number;
                bytes += size_of::<TraceLine>() + line.text.len();
                lines.push(line);
                if lines.len() >= MAX_LINES || bytes >= MAX_BYTES {
                    return (lines, true);
                }
            }
            let last_read = self.last_read;
            self.buffered
                .extend(self.replay.engine_mut().take_trace().into_iter().filter(|line| line.number > last_read));
            if self.buffered.is_empty() {
                if steps == MAX_STEPS {
                    return (lines, true);
                }
                if self.replay.step(until).is_none() {
                    return (lines, false);
                }
                steps += 1;
            }
        }
    }
}
