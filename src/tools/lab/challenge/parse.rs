//! Parses a challenge's file. Names are not checked against a system yet.

use engine::lexer::{Lexer, example};
use engine::script::{Script, Statement};
use text::{Text, text};
use worker_api::course::{Language, Level, MoveKind};
use worker_api::{Diagnostic, MAX_SCRIPT_BYTES, did_you_mean, normalize_line_ends};

use super::rules::{Rule, parse_statement};
use super::{Challenge, Goal, Label, Line, Prose};

const SECTIONS: [&str; 5] = ["moves", "goal", "solution", "en", "zh"];
const MOVE_KEYWORDS: [&str; 12] =
    ["level", "budget", "allow", "choose", "wait", "after", "show", "tables", "hide", "label", "values", "guided"];
const OTHERWISE: &str = "otherwise";
const MAX_BUDGET: u64 = 500;

#[derive(Clone, Copy)]
enum Section {
    SetUp,
    Moves,
    Goal,
    Solution,
    Prose(Option<Field>),
}

#[derive(Clone, Copy)]
enum Field {
    Title,
    Goal,
    Hint,
    Explanation,
}

/// Whether a file is meant to be a challenge, as opposed to a script or a chapter.
pub fn is_challenge(text: &str) -> bool {
    let text = normalize_line_ends(text);
    let mut before_any_fence = text.lines().take_while(|line| !line.starts_with("```"));
    before_any_fence.any(|line| matches!(section_name(line).as_deref(), Some("moves" | "goal")))
}

impl Challenge {
    /// # Errors
    /// The first syntax error or missing part, with its line.
    pub fn parse(text: &str) -> Result<Challenge, Diagnostic> {
        if text.len() > MAX_SCRIPT_BYTES {
            return Err(Diagnostic::new(text!("the challenge is larger than 1 MiB"), ""));
        }
        let mut challenge = Challenge::default();
        let mut section = Section::SetUp;
        for (raw, number) in normalize_line_ends(text).lines().zip(1..) {
            section = challenge.parse_line(section, raw, number).map_err(|error| {
                let column = error.column.max(1);
                error.at(number, column)
            })?;
        }
        challenge.require_parts()?;
        Ok(challenge)
    }

    /// Returns the section of the next line.
    fn parse_line(&mut self, section: Section, raw: &str, number: u32) -> Result<Section, Diagnostic> {
        let line = labelled_line(raw, number);
        if let Some(name) = section_name(raw) {
            return self.open_section(&name, line);
        }
        let is_blank = line.text.is_empty() || line.text.starts_with('#');
        match section {
            Section::Prose(field) => return self.parse_prose(field, raw).map(Section::Prose),
            // Blank lines are kept, so that the set-up is a script with the file's line numbers.
            Section::SetUp if line.text != "---" => self.set_up.push(Line { text: raw.trim().to_owned(), ..line }),
            _ if is_blank => {}
            Section::Moves => self.parse_rule(line)?,
            Section::Solution => self.solution.push(line),
            Section::Goal if line.text.split(' ').next() == Some(OTHERWISE) => self.parse_otherwise(line)?,
            Section::SetUp | Section::Goal => {
                require_statement(&line)?;
                if let Some(goal) = self.goals.last_mut() {
                    goal.lines.push(line);
                }
            }
        }
        Ok(section)
    }

    fn open_section(&mut self, name: &str, header: Line) -> Result<Section, Diagnostic> {
        if let Some(language) = Language::ALL.into_iter().find(|language| language.code() == name) {
            self.prose.push((language, Prose::default()));
            return Ok(Section::Prose(None));
        }
        match name {
            "moves" => Ok(Section::Moves),
            "solution" => Ok(Section::Solution),
            "goal" => {
                self.goals.push(Goal { header, lines: Vec::new() });
                Ok(Section::Goal)
            }
            _ => Err(Diagnostic::new(
                text!("unknown section `{name}`", name = Text::verbatim(name)),
                did_you_mean(name, SECTIONS.into_iter()),
            )),
        }
    }

    fn parse_otherwise(&mut self, mut line: Line) -> Result<(), Diagnostic> {
        let last = self.goals.last_mut().and_then(|goal| goal.lines.last_mut());
        let Some(condition) = last.filter(|last| last.is_condition() && !line.label.english.is_empty()) else {
            let message = text!("`otherwise` needs a sentence, and an `expect` or `until` line before it");
            return Err(Diagnostic::new(message, example("otherwise c1 failed // The write was refused.")));
        };
        let rest = line.text[OTHERWISE.len()..].to_owned();
        line.text.clear();
        if !rest.is_empty() {
            // The padding keeps the columns of errors.
            line.text = format!("{:width$}{rest}", "expect", width = OTHERWISE.len());
            require_statement(&line)?;
        }
        condition.otherwise.push(line);
        Ok(())
    }

    fn parse_rule(&mut self, line: Line) -> Result<(), Diagnostic> {
        let mut words = Lexer::new(&line.text);
        let keyword = words.word("")?;
        let rest = line.text[keyword.text.len()..].trim_start();
        let indent = line.indent + (line.text.chars().count() - rest.chars().count()) as u32;
        let argument = Line { indent, text: rest.to_owned(), ..line.clone() };
        match keyword.text.to_ascii_lowercase().as_str() {
            "allow" => self.rules.push(Rule::parse(MoveKind::Command, argument)?),
            "choose" => self.rules.push(Rule::parse(MoveKind::Choice, argument)?),
            "wait" => self.rules.push(Rule::parse(MoveKind::Wait, argument)?),
            "after" => {
                require_statement(&argument)?;
                self.after.push(argument);
            }
            name @ ("show" | "tables" | "hide" | "label" | "values" | "guided") => {
                self.figure.retain(|(other, _)| other != name);
                self.figure.push((name.to_owned(), argument));
            }
            "budget" => {
                self.budget = words.number("a number of moves", 1, MAX_BUDGET)? as u32;
                words.expect_end()?;
            }
            "level" => {
                self.level = match rest {
                    "easy" => Level::Easy,
                    "medium" => Level::Medium,
                    "hard" => Level::Hard,
                    _ => {
                        let message = text!("the level must be `easy`, `medium` or `hard`");
                        return Err(Diagnostic::new(message, example("level easy")).at(0, indent + 1));
                    }
                };
            }
            _ => return Err(words.unknown_word(keyword, "rule", MOVE_KEYWORDS.into_iter())),
        }
        Ok(())
    }

    /// Starts a field, or continues the `current` one. Returns the field that the next line continues.
    fn parse_prose(&mut self, current: Option<Field>, raw: &str) -> Result<Option<Field>, Diagnostic> {
        let Some((_, prose)) = self.prose.last_mut() else { return Ok(None) };
        let (key, value) = raw.split_once([':', '：']).unwrap_or_default();
        let started = match key.to_ascii_lowercase().as_str() {
            "title" => Some(Field::Title),
            "goal" => Some(Field::Goal),
            "hint" => {
                prose.hints.push(String::new());
                Some(Field::Hint)
            }
            "explanation" => Some(Field::Explanation),
            _ => None,
        };
        let field = started.or(current);
        let target = match (field, prose.hints.last_mut()) {
            (Some(Field::Title), _) => &mut prose.title,
            (Some(Field::Goal), _) => &mut prose.goal,
            (Some(Field::Hint), Some(hint)) => hint,
            (Some(Field::Explanation), _) => &mut prose.explanation,
            _ if raw.trim().is_empty() => return Ok(None),
            _ => {
                let message = text!("expected `title:`, `goal:`, `hint:` or `explanation:`");
                return Err(Diagnostic::new(message, example("title: Lose a write")));
            }
        };
        if started.is_some() {
            target.push_str(value.trim());
        } else if !matches!(field, Some(Field::Title)) || !raw.trim().is_empty() {
            target.push('\n');
            target.push_str(raw);
        }
        Ok(field)
    }

    fn require_parts(&self) -> Result<(), Diagnostic> {
        let set_up: Vec<&str> = self.set_up.iter().map(|line| line.text.as_str()).collect();
        Script::parse(&set_up.join("\n"))?;
        let missing = |message: Text, valid: &str| Err(Diagnostic::new(message, example(valid)));
        if self.rules.iter().all(|rule| rule.kind == MoveKind::Wait) {
            return missing(text!("the challenge allows no move in a `[moves]` section"), "allow crash {n1,n2}");
        }
        if self.budget == 0 {
            return missing(text!("the `[moves]` section has no budget"), "budget 2");
        }
        let aimless = self.goals.iter().find(|goal| !goal.lines.iter().any(Line::is_condition));
        if self.goals.is_empty() || aimless.is_some() {
            let line = aimless.map_or(0, |goal| goal.header.number);
            let message = text!("the challenge needs a `[goal]` section with an `expect` line");
            return missing(message, "expect lost 1").map_err(|error| error.at(line, 1));
        }
        if self.prose.is_empty() || self.prose.iter().any(|(_, prose)| prose.title.is_empty() || prose.goal.is_empty())
        {
            let message = text!("the challenge needs an `[en]` or `[zh]` section with a title and a goal");
            return missing(message, "title: Lose a write");
        }
        Ok(())
    }
}

impl Line {
    /// Whether this is an `expect` or an `until`.
    pub(super) fn is_condition(&self) -> bool {
        matches!(parse_statement(&self.text), Ok(Some(Statement::Expect(_) | Statement::Until { .. })))
    }
}

fn require_statement(line: &Line) -> Result<(), Diagnostic> {
    let statement = parse_statement(&line.text).map_err(|error| {
        let column = error.column + line.indent;
        error.at(0, column)
    })?;
    let misplaced = || Diagnostic::new(text!("this line is not allowed here"), text!("settings go before `[moves]`"));
    statement.map(drop).ok_or_else(misplaced)
}

/// Splits off the labels, each of which follows ` //`.
fn labelled_line(raw: &str, number: u32) -> Line {
    let spaced = raw.replace('\t', " ");
    let mut parts = spaced.splitn(3, " //").map(|part| part.trim().to_owned());
    let mut next = || parts.next().unwrap_or_default();
    let indent = raw.chars().take_while(|char| char.is_whitespace()).count() as u32;
    Line { number, indent, text: next(), label: Label { english: next(), chinese: next() }, otherwise: Vec::new() }
}

/// The name in a line such as `[goal] // label`, in lower case.
fn section_name(raw: &str) -> Option<String> {
    let line = labelled_line(raw, 0);
    let name = line.text.strip_prefix('[')?.strip_suffix(']')?;
    name.bytes().all(|byte| byte.is_ascii_alphabetic()).then(|| name.to_ascii_lowercase())
}
