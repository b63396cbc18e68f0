//! Reads a history file. Junk is refused by its start, and an oversized file by its length.

use std::fs::File;
use std::io::{self, Read};

use engine::script::is_recording;
use recordings::{DETECTION_BYTES, Format, MAX_HISTORY_BYTES};

use crate::error::BadInput;

/// Reads and decodes a file, or standard input for `-`. `format` is the one that the user gave.
pub fn read(path: &str, format: Option<Format>) -> Result<String, BadInput> {
    let unreadable = |error: io::Error| BadInput::io("read", path, &error);
    let bad = |diagnostic| BadInput::of(path, diagnostic);
    let too_large = || {
        let message = format!("the history is larger than {} MiB", MAX_HISTORY_BYTES >> 20);
        BadInput::new(path, message, "check a part of it, such as a prefix or a single key")
    };
    let source: Box<dyn Read> = if path == "-" {
        Box::new(io::stdin().lock())
    } else {
        let file = File::open(path).map_err(unreadable)?;
        if file.metadata().map_err(unreadable)?.len() > MAX_HISTORY_BYTES {
            return Err(too_large());
        }
        Box::new(file)
    };
    let (mut source, mut bytes) = (source.take(MAX_HISTORY_BYTES + 1), Vec::new());
    source.by_ref().take(DETECTION_BYTES).read_to_end(&mut bytes).map_err(unreadable)?;
    let mut start = Vec::new();
    // A gzip stream may be cut off here. If it is corrupt, `decode` says so.
    let _incomplete = recordings::decompressed(&bytes[..]).take(DETECTION_BYTES).read_to_end(&mut start);
    if !is_recording(&start) {
        recordings::check_start(&start, format).map_err(bad)?;
    }
    source.read_to_end(&mut bytes).map_err(unreadable)?;
    if bytes.len() as u64 > MAX_HISTORY_BYTES {
        return Err(too_large());
    }
    recordings::decode(bytes).map_err(bad)
}
