//! The body of `GET /events`: the recording as server-sent events, from its start.

use std::convert::Infallible;
use std::time::{Duration, Instant};

use futures_util::Stream;
use worker_api::frame::Position;

use super::Control;
use crate::recording::{CHUNK_BYTES, End};

const STATUS_INTERVAL: Duration = Duration::from_secs(1);

pub(super) fn stream(control: Control) -> impl Stream<Item = Result<String, Infallible>> + Send {
    let follower = Follower { control, phase: Phase::Setup, next_chunk: 0, horizon: None, next_status: Instant::now() };
    futures_util::stream::unfold(follower, |mut follower| async move {
        let event = follower.next_event().await?;
        Some((Ok(event), follower))
    })
}

/// One reader's place in the recording. A slow reader costs no memory, because it reads the shared chunks.
struct Follower {
    control: Control,
    phase: Phase,
    next_chunk: usize,
    /// The last horizon that was sent.
    horizon: Option<Position>,
    next_status: Instant,
}

enum Phase {
    Setup,
    Following,
    Ended,
}

impl Follower {
    async fn next_event(&mut self) -> Option<String> {
        match self.phase {
            Phase::Setup => {
                self.phase = Phase::Following;
                return Some(event("setup", &self.control.journal.borrow().header));
            }
            Phase::Following => {}
            Phase::Ended => return None,
        }
        if Instant::now() >= self.next_status {
            self.next_status = Instant::now() + STATUS_INTERVAL;
            if let Some(state) = self.control.state().await {
                return Some(event("status", &state.to_string()));
            }
        }
        loop {
            if let Some(event) = self.read_journal() {
                return Some(event);
            }
            self.control.journal.changed().await.ok()?;
        }
    }

    /// Returns the next `lines` or `end` event, if there is one already.
    fn read_journal(&mut self) -> Option<String> {
        let journal = self.control.journal.borrow_and_update();
        let (mut lines, mut horizon) = (String::new(), journal.horizon);
        for chunk in &journal.chunks[self.next_chunk..] {
            lines.push_str(&chunk.lines);
            self.next_chunk += 1;
            if lines.len() >= CHUNK_BYTES {
                horizon = chunk.horizon;
                break;
            }
        }
        let end = journal.end;
        drop(journal);
        if self.horizon.replace(horizon) != Some(horizon) || !lines.is_empty() {
            return Some(event("lines", &format!("{lines}at {}", horizon.to_script())));
        }
        let reason = match end? {
            End::Budget => "budget",
            End::Stopped => "stopped",
        };
        self.phase = Phase::Ended;
        Some(event("end", reason))
    }
}

fn event(name: &str, data: &str) -> String {
    let mut event = format!("event: {name}\n");
    for line in data.lines() {
        event.extend(["data: ", line, "\n"]);
    }
    event + "\n"
}
