//! The course: the chapters and challenges of `docs/course`, and the answers to the page's requests about them.
//!
//! [`chapter`] compiles Markdown, and [`lab::challenge`] judges moves. Both run on demand, so a teacher's own file is
//! treated exactly like a built-in one.

pub mod chapter;
mod markdown;

use engine::system::Systems;
use lab::challenge::{AttemptError, Challenge};
use text::{Text, text};
use worker_api::course::{
    ChallengeEntry, ChallengeView, ChapterEntry, CourseReply, CourseRequest, Language, PUZZLE, Query, Source,
    TRANSLATION_SEPARATOR,
};
use worker_api::{Diagnostic, did_you_mean};

use self::chapter::ChapterSource;

/// A folder of `docs/course`.
pub struct ChapterFiles {
    pub name: &'static str,
    pub english: &'static str,
    pub chinese: &'static str,
    /// Names and texts.
    pub challenges: &'static [(&'static str, &'static str)],
}

pub const CHAPTERS: &[ChapterFiles] = include!(concat!(env!("OUT_DIR"), "/course.rs"));

/// The names and texts of all built-in challenges, including the puzzle on the contents page.
pub fn challenges() -> impl Iterator<Item = (&'static str, &'static str)> {
    let puzzle = (PUZZLE, include_str!("../../../docs/course/puzzle.challenge"));
    CHAPTERS.iter().flat_map(|chapter| chapter.challenges).copied().chain([puzzle])
}

/// Parses a built-in or a teacher's challenge.
///
/// # Errors
/// The name is unknown, or the file is invalid.
pub fn challenge(source: &Source) -> Result<Challenge, Diagnostic> {
    match source {
        Source::Own(text) => Challenge::parse(text),
        Source::BuiltIn(name) => match challenges().find(|(known, _)| known == name) {
            Some((_, text)) => Challenge::parse(text),
            None => Err(Diagnostic::new(
                text!("the course has no challenge `{name}`", name = Text::verbatim(name)),
                did_you_mean(name, challenges().map(|(name, _)| name)),
            )),
        },
    }
}

/// The requests whose replies are generated files of the site.
pub fn static_requests() -> Vec<CourseRequest> {
    let built_in = |name: &str| Source::BuiltIn(name.to_owned());
    let chapters = CHAPTERS.iter().map(|chapter| Query::Chapter(built_in(chapter.name)));
    let challenges = challenges().map(|(name, _)| Query::Challenge(built_in(name)));
    let queries = [Query::Contents].into_iter().chain(chapters).chain(challenges);
    queries.flat_map(|query| Language::ALL.map(|language| CourseRequest { language, query: query.clone() })).collect()
}

/// Answers a request. The texts of the engine in the reply are not translated yet.
pub fn handle(systems: Systems, CourseRequest { language, query }: &CourseRequest) -> CourseReply {
    let language = *language;
    let reply = match query {
        Query::Contents => Ok(CourseReply::Contents(CHAPTERS.iter().map(|files| entry(files, language)).collect())),
        Query::Chapter(source) => {
            chapter_source(source, language).and_then(|chapter| chapter.compile(systems)).map(CourseReply::Chapter)
        }
        Query::Challenge(source) => challenge(source)
            .and_then(|challenge| challenge_view(systems, &challenge, language))
            .map(|view| CourseReply::Challenge(Box::new(view))),
        Query::Attempt { challenge: source, moves, check } => challenge(source)
            .and_then(|challenge| challenge.attempt(systems, moves, *check, language).map_err(without_move_number))
            .map(CourseReply::Attempt),
    };
    reply.unwrap_or_else(CourseReply::Error)
}

/// The page adds one move at a time, so the number of the faulty one says nothing.
fn without_move_number(error: AttemptError) -> Diagnostic {
    match error {
        AttemptError::Move(error) => error.at(0, 0),
        AttemptError::Challenge(error) => error,
    }
}

fn chapter_source(source: &Source, language: Language) -> Result<ChapterSource, Diagnostic> {
    let (original, translation) = match source {
        Source::Own(text) => text.split_once(TRANSLATION_SEPARATOR).unwrap_or((text, "")),
        Source::BuiltIn(name) => match CHAPTERS.iter().find(|chapter| chapter.name == name) {
            Some(files) => (files.english, files.chinese),
            None => {
                return Err(Diagnostic::new(
                    text!("the course has no chapter `{name}`", name = Text::verbatim(name)),
                    did_you_mean(name, CHAPTERS.iter().map(|chapter| chapter.name)),
                ));
            }
        },
    };
    let original = ChapterSource::parse(original)?;
    if language == Language::English || translation.is_empty() {
        return Ok(original);
    }
    ChapterSource::parse(translation)?.translating(&original)
}

fn entry(files: &ChapterFiles, language: Language) -> ChapterEntry {
    let chapter = chapter_source(&Source::BuiltIn(files.name.to_owned()), language).unwrap_or_default();
    let challenge = |(name, text): &(&str, &str)| {
        let challenge = Challenge::parse(text).ok()?;
        let title = challenge.prose(language).title.clone();
        Some(ChallengeEntry { name: (*name).to_owned(), title, level: challenge.level })
    };
    ChapterEntry {
        name: files.name.to_owned(),
        title: chapter.title,
        description: chapter.description,
        challenges: files.challenges.iter().filter_map(challenge).collect(),
    }
}

fn challenge_view(systems: Systems, challenge: &Challenge, language: Language) -> Result<ChallengeView, Diagnostic> {
    let prose = challenge.prose(language);
    Ok(ChallengeView {
        title: prose.title.clone(),
        level: challenge.level,
        budget: challenge.budget,
        goal_html: markdown::to_html(&prose.goal),
        hints_html: prose.hints.iter().map(|hint| markdown::to_html(hint)).collect(),
        explanation_html: markdown::to_html(&prose.explanation),
        rows: challenge.rows(language),
        patterns: challenge.patterns(),
        solution: challenge.solution(),
        solution_cost: challenge.solution_cost(),
        figure_attributes: challenge.figure_attributes(language),
        time_note: challenge.time_note(language),
        start: challenge.attempt(systems, "", false, language).map_err(without_move_number)?,
    })
}
