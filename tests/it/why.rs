//! Golden tests of `netsplit why`. Each system has a file in tests/why with questions and their expected causes.

use std::fs;
use std::path::{Path, PathBuf};

use catalogue::SYSTEMS;

use crate::command_line::{json, netsplit};

const PROMPT: &str = "$ netsplit why ";
const MIN_QUESTIONS: usize = 8;

fn golden_path(system: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/why").join(format!("{system}.txt"))
}

/// Returns the answer's first line, which is the cause, and its counterfactual lines.
fn answer(question: &str) -> String {
    let args: Vec<&str> = ["why"].into_iter().chain(question.split(' ')).collect();
    let output = netsplit(&args);
    assert!(output.status.success(), "{question}: {}", String::from_utf8_lossy(&output.stderr));
    let text = String::from_utf8(output.stdout).expect("text");
    let cause = text.lines().next().unwrap_or_default();
    let decides = text.lines().skip_while(|line| !line.starts_with("  If ")).take_while(|line| !line.is_empty());
    decides.fold(format!("{cause}\n"), |answer, line| format!("{answer}{line}\n"))
}

#[test]
fn answers_match_the_golden_files() {
    let update = std::env::var_os("UPDATE_EXPECT").is_some();
    let mut failures = Vec::new();
    for system in SYSTEMS {
        let path = golden_path(system.name());
        let text = fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
        let questions: Vec<&str> = text.lines().filter_map(|line| line.strip_prefix(PROMPT)).collect();
        assert!(questions.len() >= MIN_QUESTIONS, "{} has {} questions", system.name(), questions.len());
        let answers: Vec<String> =
            questions.iter().map(|question| format!("{PROMPT}{question}\n{}", answer(question))).collect();
        let now = answers.join("\n");
        if now != text && update {
            fs::write(&path, &now).expect("it can be written");
        } else if now != text {
            failures.push(format!("{}:\n{now}", system.name()));
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n\n"));
}

/// One of three servers is down and the other two cannot reach each other. The explanation comes from the quorum
/// requirement, so it does not wait for a timeout.
#[test]
fn an_outage_is_explained_with_each_decisive_fault() {
    let text = "system zab\noption voters 3\nat 5s\ncrash n3\nat 6s\ncut n1 n2\nat 90s\n";
    let path = std::env::temp_dir().join(format!("netsplit-{}-outage.txt", std::process::id()));
    fs::write(&path, text).expect("a temporary file can be written");
    let (report, code) = json(&["why", &path.to_string_lossy(), "--json"]);
    assert_eq!(code, Some(0));
    assert_eq!(report["cause"], "No leader: n1 and n2 would be a quorum but cannot reach each other; n3 is down.");
    let proofs = report["proofs"].as_array().expect("a list");
    let decides = |line: &str| {
        let is_for_line = |proof: &&serde_json::Value| proof["without"][0]["line"] == line;
        proofs.iter().find(is_for_line).map(|proof| proof["decides"] == true)
    };
    assert_eq!((decides("crash n3"), decides("cut n1 n2")), (Some(true), Some(true)));
}
