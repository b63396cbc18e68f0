//! `netsplit play` for the course: grades a solution, or checks a chapter or a challenge. See `docs/tasks/teaching.md`.

use std::path::Path;
use std::process::ExitCode;

use catalogue::SYSTEMS;
use course::chapter::ChapterSource;
use lab::challenge::{AttemptError, Challenge, is_challenge};
use percent_encoding::percent_decode_str;
use serde_json::json;
use text::Diagnostic;
use worker_api::course::{Address, Attempt, Block, Language, Source};

use crate::error::BadInput;
use crate::run::read_text;
use crate::terminal::{BAD, GOOD, HEADING, print, styled};

pub enum Job {
    /// A link or a file of moves, and the file of its challenge unless that is built in.
    Grade {
        solution: String,
        challenge: Option<String>,
    },
    CheckChallenge(String),
    CheckChapter(String),
}

impl Job {
    /// Returns `None` if the argument is an ordinary run.
    pub fn of(argument: &str, challenge: Option<&str>) -> Option<Job> {
        if challenge.is_some() || solution_fragment(argument).is_some() {
            return Some(Job::Grade { solution: argument.to_owned(), challenge: challenge.map(str::to_owned) });
        }
        let extension = Path::new(argument).extension().unwrap_or_default();
        if extension.eq_ignore_ascii_case("md") {
            return Some(Job::CheckChapter(argument.to_owned()));
        }
        // A pipe can be read only once, and a device may have no end.
        let has_goal = || Path::new(argument).is_file() && read_text(argument).is_ok_and(|text| is_challenge(&text));
        let is_challenge = extension == "challenge" || has_goal();
        is_challenge.then(|| Job::CheckChallenge(argument.to_owned()))
    }

    pub fn run(&self, json: bool) -> Result<ExitCode, BadInput> {
        match self {
            Job::Grade { solution, challenge } => grade(solution, challenge.as_deref(), json),
            Job::CheckChallenge(path) => check_challenge(path, json),
            Job::CheckChapter(path) => check_chapter(path, json),
        }
    }
}

/// The fragment of a link to a challenge. Mail and chat programs may have percent-encoded it, or put it in brackets.
fn solution_fragment(link: &str) -> Option<String> {
    let link = percent_decode_str(link.trim().trim_matches(['<', '>'])).decode_utf8_lossy().replace("&amp;", "&");
    let fragment = link.rsplit('#').next()?;
    fragment.starts_with("challenge=").then(|| fragment.to_owned())
}

/// Returns the challenge that a solution names, if it is a link or a file with one, and its moves.
fn read_solution(argument: &str) -> Result<(Option<Source>, String), BadInput> {
    let text = match solution_fragment(argument) {
        Some(_) => argument.to_owned(),
        None if argument.contains("://") => {
            let hint = "use “Copy link” on the challenge's page; the link contains #challenge=";
            return Err(BadInput::new("link", "this link is not a solution to a challenge", hint));
        }
        None => read_text(argument)?,
    };
    match solution_fragment(&text).map(|fragment| Address::parse(&fragment)) {
        Some(Ok(Address::Challenge { source, moves })) => Ok((Some(source), moves)),
        Some(Err(diagnostic)) => Err(BadInput::of("link", diagnostic)),
        _ => Ok((None, text)),
    }
}

fn grade(solution: &str, challenge_path: Option<&str>, json: bool) -> Result<ExitCode, BadInput> {
    let (named, moves) = read_solution(solution)?;
    let (origin, source) = match (challenge_path, named) {
        (Some(path), _) => (path, Source::Own(read_text(path)?)),
        (None, Some(Source::BuiltIn(name))) => ("link", Source::BuiltIn(name)),
        // The player could have edited the copy in the link.
        (None, _) => {
            let hint = "give the challenge's file with --challenge FILE";
            return Err(BadInput::new("link", "this solution is for a challenge that is not built in", hint));
        }
    };
    let bad = |diagnostic| match &source {
        Source::Own(text) => BadInput::in_file(origin, text, diagnostic),
        Source::BuiltIn(_) => BadInput::of(origin, diagnostic),
    };
    let challenge = course::challenge(&source).map_err(bad)?;
    let outcome = match challenge.attempt(SYSTEMS, &moves, true, Language::English) {
        Ok(attempt) => Ok(attempt),
        Err(AttemptError::Move(diagnostic)) => Err(diagnostic),
        Err(AttemptError::Challenge(diagnostic)) => return Err(bad(diagnostic)),
    };
    print(&if json { json_verdict(&challenge, &outcome) } else { text_verdict(&challenge, &outcome) });
    Ok(if outcome.is_ok_and(|attempt| attempt.is_solved()) { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

fn text_verdict(challenge: &Challenge, outcome: &Result<Attempt, Diagnostic>) -> String {
    let mut lines = vec![styled(HEADING, &challenge.prose(Language::English).title)];
    let attempt = match outcome {
        Ok(attempt) => attempt,
        Err(Diagnostic { line, message, hint, .. }) => {
            let place = if *line > 0 { format!("line {line} of the solution: ") } else { String::new() };
            lines.extend([format!("{} {place}{message}", styled(BAD, "Not solved:")), format!("  {hint}")]);
            return lines.join("\n") + "\n";
        }
    };
    lines.extend(attempt.moves.iter().map(|(_, line)| format!("> {line}")));
    for trial in &attempt.trials {
        lines.extend((!trial.label.is_empty()).then(|| format!("{}:", trial.label)));
        lines.extend(trial.conditions.iter().map(|condition| match &condition.failure {
            None => format!("  {}      {}", styled(GOOD, "met"), condition.label),
            Some(reason) => format!("  {}  {} ({reason})", styled(BAD, "not met"), condition.label),
        }));
    }
    lines.push(if attempt.is_solved() {
        let known = Some(challenge.solution_cost()).filter(|cost| *cost > 0);
        let known = known.map(|cost| format!(", shortest known {cost}")).unwrap_or_default();
        format!(
            "{} in {} (budget {}{known})",
            styled(GOOD, "Solved"),
            count(attempt.cost() as usize, "move"),
            challenge.budget
        )
    } else {
        format!("{} the goal is not met", styled(BAD, "Not solved:"))
    });
    lines.join("\n") + "\n"
}

fn json_verdict(challenge: &Challenge, outcome: &Result<Attempt, Diagnostic>) -> String {
    let attempt = outcome.as_ref().ok();
    let trials = attempt.into_iter().flat_map(|attempt| &attempt.trials).map(|trial| {
        let conditions = trial.conditions.iter().map(|condition| {
            json!({"label": condition.label, "met": condition.failure.is_none(), "reason": condition.failure})
        });
        json!({"label": trial.label, "met": trial.is_met(), "conditions": conditions.collect::<Vec<_>>()})
    });
    let report = json!({
        "challenge": challenge.prose(Language::English).title,
        "solved": attempt.is_some_and(Attempt::is_solved),
        "budget": challenge.budget,
        "cost": attempt.map(Attempt::cost),
        "moves": attempt.map(|attempt| attempt.moves.iter().map(|(_, line)| line).collect::<Vec<_>>()),
        "broken_rule": outcome.as_ref().err().map(|error| json!({"line": error.line, "message": error.message})),
        "trials": trials.collect::<Vec<_>>(),
    });
    format!("{report}\n")
}

fn check_challenge(path: &str, json: bool) -> Result<ExitCode, BadInput> {
    let text = read_text(path)?;
    let bad = |diagnostic| BadInput::in_file(path, &text, diagnostic);
    let challenge = Challenge::parse(&text).map_err(bad)?;
    challenge.check(SYSTEMS).map_err(bad)?;
    let summary = match challenge.solution_cost() as usize {
        0 => "doing nothing does not win; there is no solution to check".to_owned(),
        cost => format!("the solution wins in {}, and doing nothing does not", count(cost, "move")),
    };
    Ok(report_valid(&challenge.prose(Language::English).title, &summary, json))
}

/// A translation is checked against the `en.md` in its folder.
fn check_chapter(path: &str, json: bool) -> Result<ExitCode, BadInput> {
    let text = read_text(path)?;
    let bad = |diagnostic| BadInput::in_file(path, &text, diagnostic);
    let mut source = ChapterSource::parse(&text).map_err(bad)?;
    let original_path = Path::new(path).with_file_name("en.md");
    if source.lacks_scripts() && original_path != Path::new(path) {
        let original_path = original_path.display().to_string();
        let original_text = read_text(&original_path)?;
        let bad_original = |diagnostic| BadInput::in_file(&original_path, &original_text, diagnostic);
        let original = ChapterSource::parse(&original_text).map_err(bad_original)?;
        original.compile(SYSTEMS).map_err(bad_original)?;
        source = source.translating(&original).map_err(bad)?;
    }
    let chapter = source.compile(SYSTEMS).map_err(bad)?;
    let figures = chapter.blocks.iter().filter(|block| matches!(block, Block::Figure(_))).count();
    let predictions = chapter.blocks.iter().filter(|block| matches!(block, Block::Prediction(_))).count();
    let summary =
        format!("{} and {}; every expectation holds", count(figures, "figure"), count(predictions, "prediction"));
    Ok(report_valid(&chapter.title, &summary, json))
}

fn report_valid(title: &str, summary: &str, json: bool) -> ExitCode {
    print(&if json {
        format!("{}\n", json!({"ok": true, "title": title, "summary": summary}))
    } else {
        format!("{} {title}: {summary}\n", styled(GOOD, "ok"))
    });
    ExitCode::SUCCESS
}

fn count(count: usize, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}
