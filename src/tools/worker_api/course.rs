//! The course: its chapters and challenges as the page shows them, and their addresses. See `docs/tasks/teaching.md`.
//!
//! Fields that end in `html` are rendered from Markdown, with the author's own HTML escaped.

use serde::{Deserialize, Serialize};
use text::Text;

use crate::frame::Position;
use crate::{Diagnostic, share};

/// Separates a chapter from its translation in [`Source::Own`].
pub const TRANSLATION_SEPARATOR: char = '\u{c}';

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Language {
    English,
    Chinese,
}

impl Language {
    pub const ALL: [Language; 2] = [Language::English, Language::Chinese];

    /// The language's name in file names and section headers.
    pub fn code(self) -> &'static str {
        match self {
            Language::English => "en",
            Language::Chinese => "zh",
        }
    }
}

/// Where a chapter or a challenge comes from.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Source {
    /// The name of a part of the built-in course.
    BuiltIn(String),
    /// The text of a teacher's file.
    Own(String),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Query {
    Contents,
    Chapter(Source),
    Challenge(Source),
    /// Plays moves, one per line. With `check`, also plays the goal.
    Attempt {
        challenge: Source,
        moves: String,
        check: bool,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CourseRequest {
    pub language: Language,
    pub query: Query,
}

impl CourseRequest {
    /// The generated file that holds the encoded reply, if the request is about the built-in course and has no moves.
    pub fn file(&self) -> Option<String> {
        let name = match &self.query {
            Query::Contents => "contents".to_owned(),
            Query::Chapter(Source::BuiltIn(name)) => format!("chapter-{name}"),
            Query::Challenge(Source::BuiltIn(name)) => format!("challenge-{name}"),
            _ => return None,
        };
        Some(format!("course/{}/{name}.bin", self.language.code()))
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum CourseReply {
    Contents(Vec<ChapterEntry>),
    Chapter(Chapter),
    Challenge(Box<ChallengeView>),
    Attempt(Attempt),
    /// The file is invalid, or a move breaks the rules.
    Error(Diagnostic),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChapterEntry {
    pub name: String,
    pub title: String,
    /// The first paragraph, as plain text.
    pub description: String,
    pub challenges: Vec<ChallengeEntry>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChallengeEntry {
    pub name: String,
    pub title: String,
    pub level: Level,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Level {
    #[default]
    Easy,
    Medium,
    Hard,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Chapter {
    pub title: String,
    pub blocks: Vec<Block>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Block {
    Prose {
        html: String,
    },
    Summary {
        html: String,
    },
    Figure(Figure),
    /// Asks about the figure before it. The blocks after it are hidden until the reader answers.
    Prediction(Prediction),
    /// The blocks after it are hidden until the reader continues.
    Pause,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Figure {
    pub name: String,
    pub caption: String,
    pub script: String,
    /// The lines of `script` up to `ask`.
    pub script_until_ask: String,
    pub start: Position,
    /// Where the figure stops while its prediction is unanswered.
    pub ask: Position,
    pub end: Position,
    /// The other attributes, as an embedded figure has them.
    pub attributes: Vec<(String, String)>,
}

/// A button that executes a script line.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Button {
    pub label: String,
    pub line: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Prediction {
    pub question_html: String,
    pub choices: Vec<Choice>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Choice {
    pub html: String,
    pub feedback_html: String,
    pub is_right: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChallengeView {
    pub title: String,
    pub level: Level,
    pub budget: u32,
    pub goal_html: String,
    pub hints_html: Vec<String>,
    pub explanation_html: String,
    pub rows: Vec<MoveRow>,
    /// The allowed moves that have a wildcard, and so no button.
    pub patterns: Vec<String>,
    /// The shortest known solution; empty if the file has none.
    pub solution: Vec<String>,
    /// The moves of the solution that count against the budget.
    pub solution_cost: u32,
    /// The attributes of its figure that the author has set, as names and values.
    pub figure_attributes: Vec<(String, String)>,
    /// Present if time passes after each move. It is the author's sentence about that, which may be empty.
    pub time_note: Option<String>,
    /// The state before the first move.
    pub start: Attempt,
}

/// The buttons of one line of the rules.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MoveRow {
    pub kind: MoveKind,
    /// Empty if the row's only button has the label.
    pub label: String,
    pub buttons: Vec<Button>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum MoveKind {
    Command,
    /// A choice of set-up. A solution has at most one of each row.
    Choice,
    /// Lets time pass, and does not count against the budget.
    Wait,
}

/// The state of a challenge after some moves.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Attempt {
    /// The moves, spelled as in the rules.
    pub moves: Vec<(MoveKind, String)>,
    /// The run so far, which ends at `end`.
    pub script: String,
    pub end: Position,
    /// The lines of the buttons whose commands would have no effect now.
    pub ineffective: Vec<String>,
    /// Why the last move's wait ended without its condition.
    pub notice: Option<Text>,
    /// One for each goal section; empty if the goal was not checked.
    pub trials: Vec<Trial>,
}

impl Attempt {
    /// The number of moves that count against the budget.
    pub fn cost(&self) -> u32 {
        self.moves.iter().filter(|(kind, _)| *kind != MoveKind::Wait).count() as u32
    }

    pub fn is_solved(&self) -> bool {
        !self.trials.is_empty() && self.trials.iter().all(Trial::is_met)
    }
}

/// A run of the moves, followed by one goal section.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Trial {
    /// May be empty.
    pub label: String,
    pub script: String,
    pub end: Position,
    pub conditions: Vec<GoalCondition>,
}

impl Trial {
    pub fn is_met(&self) -> bool {
        self.conditions.iter().all(|condition| condition.failure.is_none())
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GoalCondition {
    /// The author's label, or else the script line. It is empty if the author's `failure` needs none.
    pub label: String,
    /// The outcome that was found instead; `None` if the condition holds.
    pub failure: Option<Text>,
}

/// The name of the built-in challenge on the contents page.
pub const PUZZLE: &str = "one-cut";

/// A page of the course, as named by a URL fragment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Address {
    /// `learn`
    Contents,
    /// `learn=SOURCE`
    Chapter(Source),
    /// `challenge=SOURCE`, or `challenge=SOURCE&moves=v1.…`
    Challenge { source: Source, moves: String },
}

impl Address {
    /// Whether a fragment, without `#`, belongs to the course.
    pub fn is_course(fragment: &str) -> bool {
        fragment == "learn" || fragment.starts_with("learn=") || fragment.starts_with("challenge=")
    }

    /// Parses a fragment without `#`. Any other fragment is the address of the contents.
    ///
    /// # Errors
    /// The file or the moves in it are corrupted.
    pub fn parse(fragment: &str) -> Result<Address, Diagnostic> {
        let source = |text: &str| {
            if is_name(text) { Ok(Source::BuiltIn(text.to_owned())) } else { share::unpack(text).map(Source::Own) }
        };
        Ok(match fragment.split_once('=') {
            Some(("learn", name)) if !name.is_empty() => Address::Chapter(source(name)?),
            Some(("challenge", rest)) => match rest.split_once("&moves=") {
                Some((name, moves)) => Address::Challenge { source: source(name)?, moves: share::unpack(moves)? },
                None => Address::Challenge { source: source(rest)?, moves: String::new() },
            },
            _ => Address::Contents,
        })
    }

    /// The fragment, without `#`.
    pub fn fragment(&self) -> String {
        let name = |source: &Source| match source {
            Source::BuiltIn(name) => name.clone(),
            Source::Own(text) => share::pack(text),
        };
        match self {
            Address::Contents => "learn".to_owned(),
            Address::Chapter(source) => format!("learn={}", name(source)),
            Address::Challenge { source, moves } if moves.is_empty() => format!("challenge={}", name(source)),
            Address::Challenge { source, moves } => format!("challenge={}&moves={}", name(source), share::pack(moves)),
        }
    }
}

/// Whether `text` can name a chapter, a challenge or a figure: letters, digits, `-` and `_`.
pub fn is_name(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(&byte))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_round_trip() {
        for source in [Source::BuiltIn("lost-write".to_owned()), Source::Own("# 标题\n".to_owned())] {
            let challenge = |moves: &str| Address::Challenge { source: source.clone(), moves: moves.to_owned() };
            for address in [Address::Contents, Address::Chapter(source.clone()), challenge(""), challenge("crash n1\n")]
            {
                assert!(Address::is_course(&address.fragment()));
                assert_eq!(Address::parse(&address.fragment()), Ok(address));
            }
        }
        assert!(Address::parse("learn=../menu/en").is_err() && Address::parse("challenge=a&moves=v1.").is_err());
    }
}
