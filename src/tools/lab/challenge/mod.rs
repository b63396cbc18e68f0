//! Challenges: a starting cluster, the allowed moves, a budget and a goal. `docs/tasks/teaching.md` has the file
//! format.
//!
//! A solution is only a list of moves. [`Challenge::attempt`] checks them against the rules, and plays them between the
//! challenge's own set-up and goal, so a solution can change neither.

mod attempt;
mod ending;
mod parse;
mod rules;
mod self_check;

use worker_api::course::{Language, Level};

use self::rules::Rule;

pub use self::attempt::AttemptError;
pub use self::parse::is_challenge;

#[derive(Clone, Debug, Default)]
pub struct Challenge {
    pub level: Level,
    /// The most moves that a solution may have, not counting waits.
    pub budget: u32,
    /// The names of the figure's attributes, each with the line that has its value.
    figure: Vec<(String, Line)>,
    set_up: Vec<Line>,
    rules: Vec<Rule>,
    /// Runs after each command of the player.
    after: Vec<Line>,
    goals: Vec<Goal>,
    solution: Vec<Line>,
    /// At least one.
    prose: Vec<(Language, Prose)>,
}

/// The texts of a challenge in one language, in Markdown.
#[derive(Clone, Debug, Default)]
pub struct Prose {
    pub title: String,
    pub goal: String,
    pub hints: Vec<String>,
    pub explanation: String,
}

/// A line of the challenge's file.
#[derive(Clone, Debug, Default)]
struct Line {
    number: u32,
    /// The number of characters before `text`.
    indent: u32,
    text: String,
    label: Label,
    /// The `otherwise` lines below a condition of a goal. The text of each is an `expect` line, or empty.
    otherwise: Vec<Line>,
}

/// A `[goal]` section.
#[derive(Clone, Debug)]
struct Goal {
    header: Line,
    lines: Vec<Line>,
}

/// The `// English // Chinese` at the end of a line. Either may be empty.
#[derive(Clone, Debug, Default)]
struct Label {
    english: String,
    chinese: String,
}

impl Label {
    fn get(&self, language: Language) -> &str {
        if language == Language::Chinese && !self.chinese.is_empty() { &self.chinese } else { &self.english }
    }

    fn or<'a>(&'a self, language: Language, fallback: &'a str) -> &'a str {
        Some(self.get(language)).filter(|label| !label.is_empty()).unwrap_or(fallback)
    }
}

impl Challenge {
    /// Returns the attributes of the challenge's figure. A line's label is its value in that language.
    pub fn figure_attributes(&self, language: Language) -> Vec<(String, String)> {
        let value = |line: &Line| line.label.or(language, &line.text).to_owned();
        self.figure.iter().map(|(name, line)| (name.clone(), value(line))).collect()
    }

    /// The texts in `language`, or else in the language that the file has.
    pub fn prose(&self, language: Language) -> &Prose {
        let found = self.prose.iter().find(|(other, _)| *other == language);
        &found.unwrap_or(&self.prose[0]).1
    }

    /// The label of the first `after` line; `None` if there is no such line.
    pub fn time_note(&self, language: Language) -> Option<String> {
        self.after.first().map(|line| line.label.get(language).to_owned())
    }

    /// The moves of the shortest known solution; empty if the file has none.
    pub fn solution(&self) -> Vec<String> {
        self.solution.iter().map(|line| line.text.clone()).collect()
    }
}
