//! Exports the current branch as a script, and as a link with a playhead and digests of the run up to it.

use engine::script::MAX_DIGESTS;
use sim::Time;
use sim::fingerprint::hash_of;
use text::text;
use worker_api::frame::Position;

use super::{OpenRun, REPLAY_BUDGET};
use crate::timeline::Timeline;

impl OpenRun {
    pub(super) fn script_text(&mut self, playhead: Option<Position>, selection: Option<&str>) -> String {
        let mut text = self.branch().to_timed_script(self.system);
        if let Some(at) = playhead {
            text.push_str(&format!("playhead {}\n", at.to_script()));
            if let Some(selection) = selection.filter(|selection| !selection.trim().is_empty()) {
                text.push_str(&format!("select {}\n", selection.replace('\n', " ")));
            }
            let here = self.timeline.position();
            let words: Vec<String> = digests(&mut self.timeline, at, MAX_DIGESTS)
                .iter()
                .map(|digest| format!("{:04x}", digest.behaviour))
                .collect();
            self.timeline.seek(here, REPLAY_BUDGET);
            text.push_str(&format!("digest {}\n", words.join(" ")));
        }
        text
    }

    /// The script for a readable transcript, with notes and times shown.
    pub(super) fn transcript_script(&mut self) -> String {
        let text = self.script_text(None, None);
        let first = text.find("\nat ").map_or(text.len(), |line| line + 1);
        let (settings, commands) = text.split_at(first);
        format!("{settings}show notes times\n{commands}")
    }

    /// Sets a notice if the run does not match the link's digests, which can happen between versions.
    pub(super) fn compare_digest(&mut self, playhead: Position) {
        let digest = std::mem::take(&mut self.script.digest);
        if digest.is_empty() {
            return;
        }
        let here = digests(&mut self.timeline, playhead, digest.len());
        // The fingerprint covers the wording of a violation, which may differ between versions that run the same.
        let differs =
            |(theirs, ours): (&u16, &Digest)| !ours.is_violated && ![ours.behaviour, ours.fingerprint].contains(theirs);
        if let Some(index) = digest.iter().zip(&here).position(differs) {
            let from = Time(playhead.time.0 / digest.len() as u64 * index as u64);
            self.notice = Some(text!(
                "This link was made by another version of Netsplit; the run may differ from about {from} s on"
            ));
        }
    }
}

/// 16-bit hashes of a run at one instant.
struct Digest {
    /// Covers the progress of the run, so it stays the same when a later version adds a field to the state.
    behaviour: u16,
    /// Covers the whole state. Links of earlier versions have it instead.
    fingerprint: u16,
    is_violated: bool,
}

/// The digests at evenly spaced times before `playhead`.
fn digests(timeline: &mut Timeline, playhead: Position, count: usize) -> Vec<Digest> {
    let step = playhead.time.0 / count as u64;
    (0..count as u64)
        .map(|index| {
            timeline.seek(Position { time: Time(step * index), seq: u32::MAX }, REPLAY_BUDGET);
            let engine = timeline.engine();
            Digest {
                behaviour: hash_of(&(engine.event_count(), engine.ok_count(), engine.last_activity().0)) as u16,
                fingerprint: engine.fingerprint() as u16,
                is_violated: engine.first_violated().is_some(),
            }
        })
        .collect()
}
