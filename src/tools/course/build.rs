//! Lists the chapters in `docs/course` with their challenges, in the order of their numbers.

use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::{env, fs, io};

const COURSE: &str = "../../../docs/course";

fn main() -> io::Result<()> {
    println!("cargo::rerun-if-changed={COURSE}");
    let mut table = String::from("&[");
    for (name, folder) in numbered(Path::new(COURSE), "")? {
        let mut challenges = String::new();
        for (name, file) in numbered(&folder, ".challenge")? {
            write!(challenges, "({name:?}, {:?}),", fs::read_to_string(file)?)
                .expect("writing to a string cannot fail");
        }
        // The tests report a missing language as an empty chapter.
        let [english, chinese] =
            ["en.md", "zh.md"].map(|file| fs::read_to_string(folder.join(file)).unwrap_or_default());
        write!(
            table,
            "ChapterFiles {{ name: {name:?}, english: {english:?}, chinese: {chinese:?}, challenges: &[{challenges}] }},"
        )
        .expect("writing to a string cannot fail");
    }
    table.push(']');
    fs::write(PathBuf::from(env::var_os("OUT_DIR").expect("cargo sets it")).join("course.rs"), table)
}

/// The entries `NUMBER-NAME<suffix>` of a folder as names and paths, ordered by number.
fn numbered(folder: &Path, suffix: &str) -> io::Result<Vec<(String, PathBuf)>> {
    let mut entries = Vec::new();
    for entry in fs::read_dir(folder).into_iter().flatten() {
        let entry = entry?;
        let file_name = entry.file_name().to_string_lossy().into_owned();
        if let Some((number, name)) = file_name.strip_suffix(suffix).and_then(|stem| stem.split_once('-'))
            && let Ok(number) = number.parse::<u32>()
        {
            entries.push((number, name.to_owned(), entry.path()));
        }
    }
    entries.sort();
    Ok(entries.into_iter().map(|(_, name, path)| (name, path)).collect())
}
