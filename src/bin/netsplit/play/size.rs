//! Refuses an oversized file before it is loaded.

use std::fs::File;
use std::io::{self, BufReader, Read};
use std::path::Path;

use engine::script::{MAX_RECORDING_BYTES, is_recording};
use worker_api::MAX_SCRIPT_BYTES;

use crate::error::BadInput;

/// UTF-16 and CRLF can make a file this much larger than its text. Below that, the parsers apply the exact limit.
const MAX_ENCODING_FACTOR: usize = 4;

/// Measures a file's content after decompression, up to its limit. Other errors are left to the code that loads it.
pub fn check_size(path: &str) -> Result<(), BadInput> {
    // A pipe can be read only once.
    let Some(file) = Path::new(path).is_file().then(|| File::open(path).ok()).flatten() else { return Ok(()) };
    let (mut content, mut start) = (recordings::decompressed(BufReader::new(file)), Vec::new());
    let max_script_file = MAX_ENCODING_FACTOR * MAX_SCRIPT_BYTES;
    let is_read = content.by_ref().take(max_script_file as u64 + 1).read_to_end(&mut start).is_ok();
    if !is_read || start.len() <= max_script_file {
        return Ok(());
    }
    if !is_recording(&start) {
        let message = format!("the file is larger than {} MiB", MAX_SCRIPT_BYTES >> 20);
        let hint = "this is the limit of a script or a configuration; `netsplit check` reads histories";
        return Err(BadInput::new(path, message, hint));
    }
    let allowed = (MAX_RECORDING_BYTES - start.len()) as u64;
    if io::copy(&mut content.take(allowed + 1), &mut io::sink()).is_ok_and(|rest| rest > allowed) {
        let message = format!("the recorded session is larger than {} MiB", MAX_RECORDING_BYTES >> 20);
        return Err(BadInput::new(path, message, "record a shorter session"));
    }
    Ok(())
}
