//! What "Why?" answers: a table of questions for each system, as a person types them, each with its cause.

use std::fs;
use std::path::{Path, PathBuf};

use catalogue::SYSTEMS;

use crate::command_line::{json, netsplit};

const PROMPT: &str = "$ netsplit why ";
/// So many questions a system has at least.
const QUESTIONS: usize = 8;

fn table(system: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/why").join(format!("{system}.txt"))
}

/// The first line of the answer, which is the cause, and what decides.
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
fn every_question_has_the_cause_that_is_right() {
    let update = std::env::var_os("UPDATE_EXPECT").is_some();
    let mut wrong = Vec::new();
    for system in SYSTEMS {
        let path = table(system.name());
        let text = fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
        let questions: Vec<&str> = text.lines().filter_map(|line| line.strip_prefix(PROMPT)).collect();
        assert!(questions.len() >= QUESTIONS, "{} has {} questions", system.name(), questions.len());
        let answers: Vec<String> =
            questions.iter().map(|question| format!("{PROMPT}{question}\n{}", answer(question))).collect();
        let now = answers.join("\n");
        if now != text && update {
            fs::write(&path, &now).expect("it can be written");
        } else if now != text {
            wrong.push(format!("{}:\n{now}", system.name()));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n\n"));
}

/// The outage of three servers of which one is down and the others cannot talk: it is told by what each needs, before any tick.
#[test]
fn what_stands_in_the_way_is_named_with_what_each_mend_would_bring() {
    let text = "system zab\noption voters 3\nat 5s\ncrash n3\nat 6s\ncut n1 n2\nat 90s\n";
    let path = std::env::temp_dir().join(format!("netsplit-{}-outage.txt", std::process::id()));
    fs::write(&path, text).expect("a temporary file can be written");
    let (report, code) = json(&["why", &path.to_string_lossy(), "--json"]);
    assert_eq!(code, Some(0));
    assert_eq!(report["cause"], "No leader: n1 and n2 would be a quorum but cannot reach each other; n3 is down.");
    let proofs = report["proofs"].as_array().expect("a list");
    let decides = |line: &str| {
        let is_it = |proof: &&serde_json::Value| proof["without"][0]["line"] == line;
        proofs.iter().find(is_it).map(|proof| proof["decides"] == true)
    };
    assert_eq!((decides("crash n3"), decides("cut n1 n2")), (Some(true), Some(true)));
}
