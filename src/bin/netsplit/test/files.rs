//! Writes the recording and the output of a failed run.

use std::fs::{self, File};
use std::io::{self, Write as _};
use std::path::Path;

use fault_search::{CAPTION_START, Run};

/// The paths of a failed run's files.
pub struct Files {
    pub recording: String,
    pub output: String,
}

pub fn save(run: &Run, headline: &str, folder: &Path) -> io::Result<Files> {
    fs::create_dir_all(folder)?;
    let write = |name: &str, text: &str| {
        let (path, mut options) = (folder.join(name), File::options());
        // The files contain the application's data.
        #[cfg(unix)]
        std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
        options.write(true).create(true).truncate(true).open(&path)?.write_all(text.as_bytes())?;
        io::Result::Ok(path.display().to_string())
    };

    let recording = annotate(&run.recording, headline);
    Ok(Files { recording: write("recording.txt", &recording)?, output: write("output.log", &run.output)? })
}

/// Makes the headline the recording's title, and puts its playhead at the first fault.
fn annotate(recording: &str, headline: &str) -> String {
    let (initial, rest) = headline.split_at_checked(1).unwrap_or(("", headline));
    let before_fault = recording.split_once(&format!("\n{CAPTION_START}")).map_or("", |(before, _)| before);
    let position = before_fault.lines().rev().find_map(|line| line.strip_prefix("at "));
    let playhead = position.map(|position| format!("playhead {position}\n")).unwrap_or_default();
    format!("# {}{rest}\n{recording}{playhead}", initial.to_uppercase())
}
