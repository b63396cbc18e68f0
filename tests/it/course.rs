//! The built-in course, the formats of chapters and challenges, and grading by command line.

use std::collections::BTreeSet;

use catalogue::SYSTEMS;
use course::CHAPTERS;
use course::chapter::ChapterSource;
use figure_spec::FigureSpec;
use figure_spec::course::{Disclosure, figure_attributes};
use figure_spec::crop::Crop;
use figure_spec::spec::ExtraView;
use lab::challenge::{AttemptError, Challenge};
use lab::session::Session;
use sim::random::fold;
use text::Diagnostic;
use ui_strings::EN;
use worker_api::course::{
    Address, Attempt, Block, Chapter, CourseReply, CourseRequest, Figure, Language, Query, Source,
};
use worker_api::{Reply, Request, View, decode};

use crate::command_line::{json, netsplit, write_script};

/// The `index`-th fenced example of docs/tasks/teaching.md that starts with this fence.
fn example(fence: &str, index: usize) -> &'static str {
    let after =
        include_str!("../../docs/tasks/teaching.md").split(&format!("\n{fence}\n")).nth(index + 1).expect("an example");
    let closing = format!("\n{}\n", fence.trim_end_matches(char::is_alphabetic));
    after.split(&closing).next().expect("it ends")
}

fn example_challenge() -> &'static str {
    example("```text", 0)
}

fn example_chapter() -> &'static str {
    example("````markdown", 0)
}

fn generated(language: Language, query: Query) -> CourseReply {
    let path = CourseRequest { language, query }.file().expect("a built-in page has a file");
    assert!(worker::files::paths().contains(&path), "{path} is not published");
    decode(&worker::files::read(&path).expect("it is listed")).expect("it decodes")
}

fn has_chinese(text: &str) -> bool {
    text.contains(|char| ('\u{4e00}'..='\u{9fff}').contains(&char))
}

/// Plays every figure in both languages, which checks each expectation, each prediction and the translation's structure.
#[test]
fn every_chapter_matches_its_runs_in_both_languages() {
    assert_eq!(CHAPTERS.len(), 10);
    for files in CHAPTERS {
        for language in Language::ALL {
            let name = format!("{}/{}.md", files.name, language.code());
            let reply = generated(language, Query::Chapter(Source::BuiltIn(files.name.to_owned())));
            let CourseReply::Chapter(Chapter { title, blocks }) = reply else { panic!("{name}: {reply:?}") };
            assert_eq!(has_chinese(&title), language == Language::Chinese, "{name}");
            assert!(matches!(blocks.last(), Some(Block::Summary { .. })), "{name} ends without a summary");
            assert!(blocks.iter().any(|block| matches!(block, Block::Prediction(_))), "{name} asks nothing");
            for block in &blocks {
                match block {
                    Block::Figure(figure) => {
                        assert_eq!(figure_spec::course::check_figure(figure), Ok(()), "{name}: {}", figure.name)
                    }
                    Block::Prose { html } | Block::Summary { html } => check_html(&name, html),
                    Block::Prediction(prediction) => {
                        check_html(&name, &prediction.question_html);
                        prediction.choices.iter().for_each(|choice| check_html(&name, &choice.feedback_html));
                    }
                    Block::Pause => {}
                }
            }
        }
    }
}

/// The chapter's figures, each with whether a prediction follows it.
pub fn figures(chapter: &str, language: Language) -> Vec<(Figure, bool)> {
    let reply = generated(language, Query::Chapter(Source::BuiltIn(chapter.to_owned())));
    let CourseReply::Chapter(Chapter { blocks, .. }) = reply else { panic!("{chapter}: {reply:?}") };
    let mut figures: Vec<(Figure, bool)> = Vec::new();
    for block in blocks {
        match (block, figures.last_mut()) {
            (Block::Figure(figure), _) => figures.push((figure, false)),
            (Block::Prediction(_), Some((_, is_asked))) => *is_asked = true,
            _ => {}
        }
    }
    figures
}

pub fn spec(figure: &Figure, disclosure: Disclosure) -> FigureSpec {
    FigureSpec::parse(&figure_attributes(figure, disclosure), &EN).expect("valid attributes")
}

/// The view in which the page stops playing.
fn last_view(spec: &FigureSpec) -> View {
    let mut session = Session::without_look_ahead(SYSTEMS);
    session.handle(Request::Open { source: spec.source.clone() });
    match session.handle(Request::Seek { to: spec.to.expect("a course figure ends") }) {
        Reply::View(view) => *view,
        other => panic!("{other:?}"),
    }
}

#[test]
fn a_figure_stops_before_the_action_of_its_prediction_and_crops_only_what_exists() {
    for (figure, is_asked) in CHAPTERS.iter().flat_map(|chapter| figures(chapter.name, Language::English)) {
        let (name, whole) = (&figure.name, spec(&figure, Disclosure::Whole));
        let View { schedule, frame, .. } = last_view(&whole);
        assert!(schedule.iter().any(|entry| entry.caption.is_some()), "{name} says nothing");
        if is_asked {
            let asking = last_view(&spec(&figure, Disclosure::BeforeOutcome));
            let (known, rest) = schedule.split_at(asking.schedule.len());
            assert!(known.iter().zip(&asking.schedule).all(|(a, b)| (a.at, &a.line) == (b.at, &b.line)), "{name}");
            // The action is a command, or else a long wait.
            let is_waiting = frame.at.time.since(asking.frame.at.time) >= sim::Span::seconds(10);
            assert!(rest.iter().any(|entry| entry.caption.is_none()) || is_waiting, "{name} has no action left");
        }
        assert!(!whole.shows(ExtraView::Board) || !whole.crop.tables.is_empty(), "{name} does not choose its tables");
        assert_crops_only_what_exists(name, &whole);
    }
}

fn assert_crops_only_what_exists(name: &str, spec: &FigureSpec) {
    let (mut frame, Crop { hidden_nodes, labels, values, tables, .. }) = (last_view(spec).frame, &spec.crop);
    let threads = frame.nodes.iter().flat_map(|node| &node.view.threads).map(|thread| &thread.title);
    let known: Vec<&String> = frame.nodes.iter().map(|node| &node.name).chain(threads).collect();
    let labelled = labels.iter().map(|(node, _)| node).chain(values.iter().map(|(node, _)| node));
    for node in hidden_nodes.iter().chain(labelled) {
        assert!(known.contains(&node), "{name} has no node {node}");
    }
    spec.crop.apply(&mut frame);
    assert!(tables.is_empty() || frame.board.len() == tables.len(), "{name} lacks one of {tables:?}");
}

#[test]
fn a_failed_goal_is_explained_by_the_first_sentence_that_is_true() {
    let failure = |moves: &str| {
        let attempt = attempt(example_challenge(), moves).expect("allowed moves");
        attempt.trials[0].conditions[0].failure.as_ref().map(ToString::to_string)
    };
    assert_eq!(failure("").as_deref(), Some("No write was acknowledged."));
    assert_eq!(failure("c1 put x 1\nrun 100ms\ncrash n1").as_deref(), Some("n2 has every acknowledged write."));
}

/// Checks that emphasis was recognized, which is easy to get wrong next to Chinese punctuation, and that links lead somewhere.
fn check_html(name: &str, html: &str) {
    assert!(!html.contains("**") && !html.contains("<a>"), "{name}: {html}");
    for target in html.split("href=\"").skip(1).filter_map(|rest| rest.split('"').next()) {
        let exists = match target.split_once(['=', '#']) {
            _ if target.starts_with("http") || target.starts_with("./#both") || target == "#learn" => true,
            Some(("./?manual", page)) => {
                worker::files::read(&format!("manual/{}.html", page.split('#').next().unwrap_or_default())).is_some()
            }
            Some(("./", scenario)) => scenario.split_once('/').is_some_and(|(system, scenario)| {
                catalogue::find(system).is_ok_and(|system| engine::system::scenario(system, scenario).is_ok())
            }),
            _ => match Address::parse(&target[1..]) {
                Ok(Address::Chapter(Source::BuiltIn(name))) => CHAPTERS.iter().any(|chapter| chapter.name == name),
                Ok(Address::Challenge { source, .. }) => course::challenge(&source).is_ok(),
                _ => false,
            },
        };
        assert!(exists, "{name} links to {target}");
    }
}

#[test]
fn every_challenge_is_won_by_its_solution_and_not_by_doing_nothing() {
    let names: BTreeSet<&str> = course::challenges().map(|(name, _)| name).collect();
    assert!(names.len() >= 25 && names.len() == course::challenges().count(), "{names:?}");
    assert!(CHAPTERS.iter().all(|chapter| chapter.challenges.len() >= 2));
    for (name, text) in course::challenges() {
        let challenge = Challenge::parse(text).unwrap_or_else(|error| panic!("{name}: {error:?}"));
        assert_eq!(challenge.check(SYSTEMS), Ok(()), "{name}");
        assert_eq!(challenge.missing_parts(), [""; 0], "{name} lacks these");
        let reply = generated(Language::Chinese, Query::Challenge(Source::BuiltIn(name.to_owned())));
        let CourseReply::Challenge(view) = reply else { panic!("{name}: {reply:?}") };
        assert!(has_chinese(&view.title), "{name}");
        let script = [("script", view.start.script.clone()), ("to", view.start.end.to_script())];
        let figure = figure_spec::course::challenge_figure(&view, script, &ui_strings::EN).expect(name);
        assert_crops_only_what_exists(name, &figure);
        [&view.goal_html, &view.explanation_html]
            .into_iter()
            .chain(&view.hints_html)
            .for_each(|html| check_html(name, html));
    }
}

fn attempt(challenge: &str, moves: &str) -> Result<Attempt, AttemptError> {
    Challenge::parse(challenge).expect("it parses").attempt(SYSTEMS, moves, true, Language::English)
}

const SOLUTION: &str = "isolate n2\nc1 put x 1\nrun 100ms\ncrash n1";

#[test]
fn any_valid_solution_counts_and_no_other() {
    let is_solved = |moves| attempt(example_challenge(), moves).map(|attempt| attempt.is_solved());
    assert_eq!(is_solved(SOLUTION), Ok(true));
    assert_eq!(
        is_solved("\u{feff}# Mine\r\nrun 7ms\r\n  ISOLATE  N2\r\n\r\nc1 put x 1\r\nuntil c1 ok\r\ncrash n1"),
        Ok(true)
    );
    assert_eq!(is_solved("c1 put x 1\nrun 100ms\ncrash n1"), Ok(false));
    assert_eq!(is_solved("until c1 ok"), Ok(false), "a wait that cannot end is skipped");
    for (moves, line, message) in [
        ("crash n2", 1, "not allowed"),
        ("crash n1 power", 1, "not allowed"),
        ("run 1s\noption mode synchronous", 2, "not allowed"),
        ("seed 4", 1, "not allowed"),
        ("system mutex", 1, "not allowed"),
        ("expect lost 0", 1, "not allowed"),
        ("---", 1, "not allowed"),
        ("crsh n1", 1, "unknown command"),
        ("run 1s\nat 0s", 2, "in the past"),
        ("isolate n2\nisolate n3\nrun 1s\nc1 put x 1\ncrash n1", 5, "the budget is 3"),
    ] {
        let Err(AttemptError::Move(error)) = is_solved(moves) else { panic!("{moves}") };
        assert!(error.line == line && error.message.contains(message), "{moves}: {error:?}");
    }
}

const SIZING: &str = "\
system raft
option voters 2
until elected
[moves]
budget 2
choose option voters {3,4,5}
allow cut n1 n2
allow slow *
[goal] // One fails
crash n1
run 10s
expect n2 is not candidate
[goal] // Two fail
crash n1
crash n2
c1 use n3
run 10s
c1 put x 1
until c1 ok within 10s
[en]
title: Survive two crashes
goal: Choose.
";

#[test]
fn a_choice_changes_the_set_up_and_every_trial_must_be_met() {
    let met = |moves| attempt(SIZING, moves).map(|attempt| attempt.trials.iter().map(|trial| trial.is_met()).collect());
    assert_eq!(met("option voters 4"), Ok(vec![true, false]));
    assert_eq!(met("cut n2 n1\noption voters 5"), Ok(vec![true, true]));
    assert_eq!(met("slow n3 n4 5ms\noption voters 5"), Ok(vec![true, true]));
    assert_eq!(met("").map(|met| met[1]), Ok(false), "the goal names a server that does not exist");
    for moves in ["option voters 7", "option voters 3\noption voters 5", "cut n1 -> n2", "slow-disk n1 1s", "run 1s"] {
        assert!(matches!(met(moves), Err(AttemptError::Move(_))), "{moves}");
    }
}

#[test]
fn a_button_without_effect_is_reported() {
    assert_eq!(
        attempt(example_challenge(), "crash n1").map(|attempt| attempt.ineffective),
        Ok(vec!["crash n1".to_owned()])
    );
}

/// Replaces `old` by `new`, and asserts that the error is on the line that starts with `place`.
#[track_caller]
fn assert_error(text: &str, check: fn(&str) -> Result<(), Diagnostic>, [old, new, place, message]: [&str; 4]) {
    assert!(text.contains(old), "{old}");
    let text = text.replacen(old, new, 1);
    let error = check(&text).expect_err(new);
    let line = text.lines().nth(error.line.saturating_sub(1) as usize).unwrap_or_default();
    assert!(line.starts_with(place) && error.message.contains(message) && !error.hint.is_empty(), "{line}: {error:?}");
}

fn check_challenge(text: &str) -> Result<(), Diagnostic> {
    Challenge::parse(text)?.check(SYSTEMS)
}

#[test]
fn a_faulty_challenge_is_rejected_at_its_line() {
    assert_eq!(check_challenge(example_challenge()), Ok(()));
    assert_eq!(check_challenge(&format!("\u{feff}{}", example_challenge().replace('\n', "\r\n"))), Ok(()));
    for case in [
        ["[solution]", "[solutoin]", "[solutoin]", "unknown section"],
        ["option mode", "option mood", "option mood", "no option"],
        ["allow isolate", "alow isolate", "alow", "unknown rule"],
        ["{n1,n3}", "{n1,n3", "allow crash", "not closed"],
        ["{n1,n3}", "{n1,n9}", "allow crash", "n9"],
        ["budget 3", "budget 2", "crash n1", "too many moves"],
        ["expect lost 1", "expect lost 0", "[goal]", "without any move"],
        ["expect lost 1", "expect lost 2", "[goal]", "does not meet"],
        ["\nrun 100ms", "\nrun 99ms", "run 99ms", "no `wait` line"],
        ["title: Lose", "Lose", "Lose", "expected `title:`"],
    ] {
        assert_error(example_challenge(), check_challenge, case);
    }
}

fn check_chapter(text: &str) -> Result<(), Diagnostic> {
    ChapterSource::parse(text)?.compile(SYSTEMS).map(drop)
}

#[test]
fn a_chapter_that_states_something_false_is_rejected_at_its_line() {
    assert_eq!(check_chapter(example_chapter()), Ok(()));
    for case in [
        ["\nexpect lost 1", "\nexpect lost 2", "expect lost 2", "expected `lost 2`"],
        ["    expect lost 1", "    expect kept 7", "[x]", "has no line"],
        ["    expect lost 1\n", "", "[x]", "no `expect` line"],
        ["    expect lost 0", "    expect lost 1", "[ ]", "but it is true"],
        ["[ ] Yes", "[x] Yes", "```predict", "one choice"],
        ["crash n1", "crash n9", "crash n9", "n9"],
        ["# Caption:", "# Captoin:", "# Captoin", "unknown field"],
        ["```figure lost-write", "```figure", "```figure", "needs a name"],
    ] {
        assert_error(example_chapter(), check_chapter, case);
    }
}

fn translate(text: &str) -> Result<Chapter, Diagnostic> {
    ChapterSource::parse(text)?.translating(&ChapterSource::parse(example_chapter())?)?.compile(SYSTEMS)
}

#[test]
fn a_translation_shares_the_scripts_and_must_have_the_same_structure() {
    let prediction = "```predict\n会丢吗？\n[ ] 不会\n  甲\n[x] 会\n  乙\n```";
    let text = format!(
        "# 复制\n\n第一\n段。\n\n{}\n\n{prediction}\n\n一。\n\n---\n\n二。\n\n## 小结\n\n三。",
        example("````markdown", 1)
    );
    let blocks = translate(&text).expect("it matches").blocks;
    assert_eq!(blocks[0], Block::Prose { html: "<p>第一段。</p>\n".to_owned() });
    let Block::Figure(figure) = &blocks[1] else { panic!("{blocks:?}") };
    assert!(figure.script.contains("until c1 ok\nsay \"c1 已收到确认\"\ncrash n1"), "{}", figure.script);
    assert!(figure.start < figure.ask && figure.ask < figure.end, "{figure:?}");
    for case in [
        ["---\n\n", "", "## 小结", "has a heading where the original has a step"],
        ["lost-write", "other", "```figure", "the figure `other`"],
        ["say \"c1 已收到确认\"", "", "```figure", "0 `say` lines"],
        ["say \"c1", "crash n1\nsay \"c1", "```figure", "no script of its own"],
        ["[ ] 不会\n  甲\n[x]", "[x] 不会\n  甲\n[ ]", "```predict", "choices"],
    ] {
        assert_error(&text, |text| translate(text).map(drop), case);
    }
}

#[test]
fn an_authors_html_stays_text() {
    let text = "# T\n\n<b onclick=\"x\">a</b> [b](javascript:x) ![c](https://example.org/c.png) [d](#raft/opening)\n\n<script>\n";
    let chapter = ChapterSource::parse(text).and_then(|chapter| chapter.compile(SYSTEMS)).expect("it compiles");
    let [Block::Prose { html }] = chapter.blocks.as_slice() else { panic!("{chapter:?}") };
    assert!(["<b", "<script", "javascript", "<img"].iter().all(|part| !html.contains(part)), "{html}");
    assert!(html.contains("&lt;b onclick") && html.contains("<a href=\"./#raft/opening\">d</a>"), "{html}");
}

/// Deletes, repeats or cuts a few lines.
fn damaged(text: &str, seed: u64) -> String {
    let mut lines: Vec<String> = text.lines().map(str::to_owned).collect();
    for round in 0..3 {
        let pick = |salt: u64, bound: usize| (fold(&[seed, round, salt]) % bound as u64) as usize;
        let (index, other) = (pick(0, lines.len()), pick(1, lines.len()));
        match pick(2, 3) {
            0 => drop(lines.remove(index)),
            1 => lines.insert(other, lines[index].clone()),
            _ => lines[index] = lines[index].chars().take(pick(3, 20)).collect(),
        }
    }
    lines.join("\n")
}

#[test]
fn a_damaged_file_is_accepted_or_rejected_within_its_lines() {
    for seed in 0..100 {
        let (challenge, chapter) = (damaged(example_challenge(), seed), damaged(example_chapter(), seed));
        for (text, result) in [(&challenge, check_challenge(&challenge)), (&chapter, check_chapter(&chapter))] {
            let is_located =
                |error: &Diagnostic| error.line as usize <= text.lines().count() + 1 && !error.message.is_empty();
            assert!(result.as_ref().err().is_none_or(is_located), "{text}\n{result:?}");
        }
    }
}

fn link(source: Source, moves: &str) -> String {
    format!("https://example.org/learn.html#{}", Address::Challenge { source, moves: moves.to_owned() }.fragment())
}

#[track_caller]
fn assert_played(args: &[&str], code: i32, words: &str) {
    let output = netsplit(&[&["play"], args].concat());
    let text = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
    assert!(output.status.code() == Some(code) && text.contains(words), "{:?}\n{text}", output.status);
}

#[test]
fn play_grades_a_link_to_a_built_in_challenge() {
    let (name, text) = course::challenges().next().expect("the course has challenges");
    let solution = Challenge::parse(text).expect("it parses").solution().join("\n");
    let built_in = |name: &str, moves: &str| link(Source::BuiltIn(name.to_owned()), moves);
    let solved = built_in(name, &solution);
    assert_played(&[&solved], 0, "Solved in");
    assert_played(&[&solved.replace('&', "%26")], 0, "Solved in");
    assert_played(&[&built_in(name, "")], 1, "Not solved: the goal is not met");
    assert_played(
        &[&built_in(name, &format!("seed 99\n{solution}"))],
        1,
        "line 1 of the solution: `seed 99` is not allowed",
    );
    assert_played(&[&solved, "--seed", "2"], 2, "only with its own settings");
    assert_played(&[&solved[..solved.len() - 6]], 2, "copy the whole link again");
    assert_played(&[&built_in("no-such", "")], 2, "has no challenge");
}

#[test]
fn play_grades_against_the_teachers_copy_only() {
    let file = write_script("homework", example_challenge());
    assert_played(&[&file], 0, "the solution wins in 3 moves");
    let honest = link(Source::Own(example_challenge().to_owned()), SOLUTION);
    assert_played(&[&honest], 2, "--challenge FILE");
    let (report, code) = json(&["play", &honest, "--challenge", &file, "--json"]);
    assert_eq!((code, &report["solved"], &report["cost"]), (Some(0), &true.into(), &3.into()), "{report}");
    let edited = link(Source::Own(example_challenge().replace("expect lost 1", "expect lost 0")), "");
    assert_played(&[&edited, "--challenge", &file], 1, "not met  An acknowledged write is lost");
    assert_played(&[&write_script("moves", SOLUTION), "--challenge", &file], 0, "Solved in 3 moves (budget 3");
}
