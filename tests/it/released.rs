//! The scenario files of each release, unchanged, still play and meet their expectations.

use std::collections::BTreeSet;
use std::fs::File;

use engine::script::Script;
use engine::system::RecordOptions;
use flate2::read::GzDecoder;

/// Commits that were released, each with the number of scenario files that it has.
const RELEASES: [(&str, usize); 4] = [("9ddfa0c", 136), ("f25c2a7", 368), ("24fe25d5", 421), ("ae15a951", 427)];

/// The lines of a released scenario that fail, because they expect behaviour that was corrected later.
///
/// `tests/data/corrected/SYSTEM.txt` has one line for each such scenario: `COMMIT SCENARIO LINE...: reason`. Line 0 is a
/// violation that no line expects.
fn corrected_lines(commit: &str, path: &str) -> Vec<u32> {
    let (folder, file) = path.split_once("/scenarios/").expect("a scenario's path");
    let system = folder.rsplit('/').next().unwrap_or(folder);
    let list = std::fs::read_to_string(format!("{}/tests/data/corrected/{system}.txt", env!("CARGO_MANIFEST_DIR")));
    let (list, start) = (list.unwrap_or_default(), format!("{commit} {} ", file.trim_end_matches(".txt")));
    let entry = list.lines().find_map(|line| line.strip_prefix(&start)?.split_once(':'));
    let numbers = entry.map_or("", |(numbers, _reason)| numbers).split_whitespace();
    numbers.map(|number| number.parse().expect("a line number")).collect()
}

/// Returns the path and text of each scenario file of a release. `docs/reference/compatibility.md` says how to add a
/// release.
fn scenario_files(commit: &str) -> Vec<(String, String)> {
    let archive = File::open(format!("{}/tests/data/released/{commit}.txt.gz", env!("CARGO_MANIFEST_DIR")));
    let text = std::io::read_to_string(GzDecoder::new(archive.expect("a checked-in file"))).expect("gzipped text");

    // Each file follows a line `COMMIT:PATH`.
    let heading = format!("{commit}:");
    let files = text.split(&heading).filter_map(|file| file.split_once('\n'));
    files.map(|(path, text)| (path.to_owned(), text.to_owned())).collect()
}

/// The lines of a script that affect its run: all but comments, blank lines and the transcript.
pub fn code_lines(text: &str) -> Vec<String> {
    let lines = text.lines().take_while(|line| *line != "---");
    lines.filter(|line| !line.is_empty() && !line.starts_with('#')).map(str::to_owned).collect()
}

#[test]
fn the_scenarios_of_every_release_still_play() {
    let only = std::env::var("NETSPLIT_SYSTEM").map_or(String::new(), |name| format!("/{name}/"));
    let mut failures = Vec::new();
    // The tests of each system play today's scenarios, so a script with the same lines needs only to parse.
    let current = catalogue::SYSTEMS.iter().flat_map(|system| system.scenarios());
    let mut passed: BTreeSet<Vec<String>> = current.map(|(_, text)| code_lines(text)).collect();
    for (commit, count) in RELEASES {
        let files = scenario_files(commit);
        assert_eq!(files.len(), count, "{commit}");
        for (path, text) in files.into_iter().filter(|(path, _)| path.contains(&only)) {
            let file = format!("{commit}:{path}");
            let (script, lines) = (Script::parse(&text), code_lines(&text));
            let corrected = corrected_lines(commit, &path);
            if script.is_ok() && corrected.is_empty() && passed.contains(&lines) {
                continue;
            }
            match script.and_then(|script| catalogue::play(&script, RecordOptions::default())) {
                Ok(played) if played.failures.iter().map(|(line, _)| line).ne(&corrected) => {
                    failures.push(format!("{file}: expected failures at {corrected:?}, got {:?}", played.failures));
                }
                Ok(played) => passed.extend(played.ok().then_some(lines)),
                Err(error) => failures.push(format!("{file}: {error:?}")),
            }
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}
