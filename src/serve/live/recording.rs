//! Records a session as a script, in memory and optionally in a file, up to a budget.

use std::fmt::Write as _;
use std::fs::File;
use std::io::{self, Write as _};
use std::sync::Arc;

use tokio::sync::watch;
use worker_api::frame::Position;

/// Precedes the version in a recording. It is a comment, so that earlier releases can read the file.
pub const RECORDED_BY: &str = "# Recorded by netsplit ";

/// The lines are published once they have this size, even between two regular flushes.
pub(crate) const CHUNK_BYTES: usize = 128 << 10;
/// The part of the budget that is reserved for the last lines.
const TRAILER_BYTES: usize = 256;
/// More than the length of an `at` line.
const POSITION_BYTES: usize = 48;

/// The published part of a recording.
#[derive(Debug, Default)]
pub(crate) struct Journal {
    /// The lines that select the system and its settings.
    pub header: Arc<str>,
    pub chunks: Vec<Chunk>,
    /// The run is determined up to this position. Later commands are at or after it.
    pub horizon: Position,
    pub end: Option<End>,
}

/// Some `at` lines and commands, and the horizon when they were published.
#[derive(Clone, Debug)]
pub(crate) struct Chunk {
    pub lines: Arc<str>,
    pub horizon: Position,
}

/// Why a recording has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum End {
    Budget,
    Stopped,
}

pub(crate) struct Recording {
    journal: watch::Sender<Journal>,
    unpublished: String,
    /// The position of the last unpublished command.
    last_position: Option<Position>,
    bytes: usize,
    budget: usize,
    /// The last lines, once the recording has ended.
    trailer: Option<String>,
    file: Option<File>,
    /// The error that ended writing to the file.
    file_error: Option<io::Error>,
    warn: fn(&str),
}

impl Recording {
    pub fn new(header: &str, budget: usize, file: Option<File>, warn: fn(&str)) -> Recording {
        let mut recording = Recording {
            journal: watch::Sender::new(Journal { header: header.into(), ..Journal::default() }),
            unpublished: String::new(),
            last_position: None,
            bytes: header.len(),
            budget,
            trailer: None,
            file,
            file_error: None,
            warn,
        };
        recording.write_to_file(header);
        recording
    }

    pub fn subscribe(&self) -> watch::Receiver<Journal> {
        self.journal.subscribe()
    }

    pub fn is_active(&self) -> bool {
        self.trailer.is_none()
    }

    pub fn bytes(&self) -> usize {
        self.bytes
    }

    pub fn budget(&self) -> usize {
        self.budget
    }

    pub fn has_room_for(&self, line: &str) -> bool {
        self.bytes + POSITION_BYTES + line.len() + TRAILER_BYTES <= self.budget
    }

    /// Appends a command. The recording must be active and have room for it.
    pub fn push(&mut self, at: Position, line: &str) {
        let before = self.unpublished.len();
        if self.last_position.replace(at) != Some(at) {
            let _infallible = writeln!(self.unpublished, "at {}", at.to_script());
        }
        self.unpublished.push_str(line);
        self.unpublished.push('\n');
        self.bytes += self.unpublished.len() - before;
        if self.unpublished.len() >= CHUNK_BYTES {
            self.flush(at);
        }
    }

    /// Publishes the new commands and the engine's position, and writes the commands to the file.
    pub fn flush(&mut self, horizon: Position) {
        if !self.is_active() {
            return;
        }
        let lines = std::mem::take(&mut self.unpublished);
        self.last_position = None;
        self.write_to_file(&lines);
        self.journal.send_modify(|journal| {
            journal.chunks.extend((!lines.is_empty()).then(|| Chunk { lines: lines.into(), horizon }));
            journal.horizon = horizon;
        });
    }

    /// Ends the recording, unless it has ended already.
    pub fn finish(&mut self, at: Position, trace_hash: Option<u64>, end: End) {
        if !self.is_active() {
            return;
        }
        self.flush(at);
        let mut trailer = trailer(at, trace_hash);
        if end == End::Budget {
            let _infallible =
                writeln!(trailer, "# The recording stopped here, at its budget of {}.", size(self.budget));
        }
        self.write_to_file(&trailer);
        self.bytes += trailer.len();
        self.trailer = Some(trailer);
        self.journal.send_modify(|journal| journal.end = Some(end));
    }

    /// The pieces of the script up to the engine's position, or up to the end of the recording.
    pub fn script(&mut self, at: Position, trace_hash: Option<u64>) -> Vec<Arc<str>> {
        self.flush(at);
        let trailer = self.trailer.clone().unwrap_or_else(|| trailer(at, trace_hash));
        let journal = self.journal.borrow();
        let chunks = journal.chunks.iter().map(|chunk| chunk.lines.clone());
        [journal.header.clone()].into_iter().chain(chunks).chain([trailer.into()]).collect()
    }

    /// Takes the error that left the file incomplete, if there was one.
    pub fn take_file_error(&mut self) -> Option<io::Error> {
        self.file_error.take()
    }

    fn write_to_file(&mut self, text: &str) {
        if let Some(Err(error)) = self.file.as_mut().map(|file| file.write_all(text.as_bytes())) {
            (self.warn)(&format!("cannot write the recording: {error}; the cluster keeps running"));
            (self.file, self.file_error) = (None, Some(error));
        }
    }
}

fn trailer(at: Position, trace_hash: Option<u64>) -> String {
    let hash_line = trace_hash.map(|hash| format!("trace-hash {hash:016x}\n")).unwrap_or_default();
    format!("at {}\n{hash_line}", at.to_script())
}

/// Formats a number of bytes exactly, in the largest unit that divides it.
pub(crate) fn size(bytes: usize) -> String {
    match bytes.trailing_zeros() {
        20.. => format!("{} MiB", bytes >> 20),
        10.. => format!("{} KiB", bytes >> 10),
        _ => format!("{bytes} bytes"),
    }
}
