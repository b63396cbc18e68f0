//! The moves that a challenge allows, and the check of a player's moves against them.

use engine::command::Command;
use engine::lexer::{Lexer, example};
use engine::script::{Script, Statement};
use text::{Text, text};
use worker_api::course::{Button, Language, MoveKind, MoveRow};
use worker_api::{Diagnostic, normalize_line_ends};

use super::{Challenge, Line};

const MAX_BUTTONS: usize = 200;
/// Bounds the work for a solution, in which waiting is free.
const MAX_MOVES: usize = 1_000;

/// An `allow`, `choose` or `wait` line.
#[derive(Clone, Debug)]
pub(super) struct Rule {
    pub kind: MoveKind,
    /// Without the keyword.
    pub line: Line,
    /// One for each combination of alternatives, which is its label.
    pub buttons: Vec<Button>,
    /// The words before a final `*`, for each combination.
    pub prefixes: Vec<String>,
}

/// A move that keeps to the rules.
#[derive(Clone)]
pub(super) struct Move {
    /// Its line among the moves.
    pub number: u32,
    pub kind: MoveKind,
    pub text: String,
}

impl Rule {
    pub fn parse(kind: MoveKind, line: Line) -> Result<Rule, Diagnostic> {
        let locate = |error: Diagnostic| error.at(line.number, line.indent + 1);
        let (mut buttons, mut prefixes) = (Vec::new(), Vec::new());
        for mut button in expand(&line.text).map_err(locate)? {
            if let (MoveKind::Command, Some(prefix)) = (kind, button.line.strip_suffix('*')) {
                prefixes.push(prefix.to_lowercase());
                continue;
            }
            let statement = parse_statement(&button.line).map_err(locate)?;
            let wrong_kind = |message: Text, valid: &str| Err(locate(Diagnostic::new(message, example(valid))));
            match (kind, statement) {
                (MoveKind::Command, Some(Statement::Command(command))) => button.line = command.to_string(),
                (MoveKind::Command, _) => return wrong_kind(text!("`allow` takes a command"), "allow crash {n1,n2}"),
                (MoveKind::Wait, Some(statement)) if is_wait(&statement) => {}
                (MoveKind::Wait, _) => {
                    return wrong_kind(text!("`wait` takes `run`, `until` or `settle`"), "wait run 1s");
                }
                (MoveKind::Choice, _) if is_setting(&button.line) => {}
                (MoveKind::Choice, _) => {
                    return wrong_kind(text!("`choose` takes a line of set-up"), "choose option voters {3,5}");
                }
            }
            buttons.push(button);
        }
        Ok(Rule { kind, line, buttons, prefixes })
    }

    fn row(&self, language: Language) -> MoveRow {
        let label = &self.line.label;
        match self.buttons.as_slice() {
            [only] if only.label.is_empty() => {
                let button = Button { label: label.or(language, &only.line).to_owned(), line: only.line.clone() };
                MoveRow { kind: self.kind, label: String::new(), buttons: vec![button] }
            }
            buttons => {
                let first_words = self.line.text.split('{').next().unwrap_or_default().trim();
                MoveRow {
                    kind: self.kind,
                    label: label.or(language, first_words).to_owned(),
                    buttons: buttons.to_vec(),
                }
            }
        }
    }
}

impl Challenge {
    /// The buttons of all rules that have some.
    pub fn rows(&self, language: Language) -> Vec<MoveRow> {
        self.rules.iter().filter(|rule| !rule.buttons.is_empty()).map(|rule| rule.row(language)).collect()
    }

    /// The allowed moves that end in `*`.
    pub fn patterns(&self) -> Vec<String> {
        self.rules.iter().flat_map(|rule| &rule.prefixes).map(|prefix| format!("{prefix}*")).collect()
    }

    /// The number of moves of the known solution that count against the budget.
    pub fn solution_cost(&self) -> u32 {
        let moves = self.check_moves(&self.solution().join("\n")).unwrap_or_default();
        moves.iter().filter(|played| played.kind != MoveKind::Wait).count() as u32
    }

    pub(super) fn buttons(&self, kind: MoveKind) -> impl Iterator<Item = &Button> {
        self.rules.iter().filter(move |rule| rule.kind == kind).flat_map(|rule| &rule.buttons)
    }

    /// Parses moves, one per line. Blank lines and comments are skipped.
    ///
    /// # Errors
    /// The first move that is invalid, is not allowed or exceeds the budget.
    pub(super) fn check_moves(&self, moves: &str) -> Result<Vec<Move>, Diagnostic> {
        let (mut checked, mut chosen_rules, mut cost) = (Vec::new(), Vec::new(), 0);
        for (line, number) in normalize_line_ends(moves).lines().map(str::trim).zip(1..) {
            if line.is_empty() || line.starts_with('#') {
                continue;
            }
            let (kind, text) = match self.find_choice(line) {
                Some((rule, _)) if chosen_rules.contains(&rule) => {
                    let message = text!("`{line}` replaces an earlier choice", line = Text::verbatim(line));
                    return Err(Diagnostic::new(message, text!("keep only one of the two")).at(number, 1));
                }
                Some((rule, text)) => {
                    chosen_rules.push(rule);
                    (MoveKind::Choice, text.to_owned())
                }
                None => self.find_move(line).map_err(|error| {
                    let column = error.column.max(1);
                    error.at(number, column)
                })?,
            };
            cost += u32::from(kind != MoveKind::Wait);
            if cost > self.budget {
                let message = text!("too many moves: the budget is {budget}", budget = self.budget);
                return Err(Diagnostic::new(message, text!("undo a move; waiting is free")).at(number, 1));
            }
            if checked.len() == MAX_MOVES {
                let message = text!("a solution has at most {max} lines", max = MAX_MOVES);
                return Err(Diagnostic::new(message, text!("wait in fewer, longer steps")).at(number, 1));
            }
            checked.push(Move { number, kind, text });
        }
        Ok(checked)
    }

    /// Returns the index of the rule that offers this choice, and its spelling there.
    fn find_choice(&self, line: &str) -> Option<(usize, &str)> {
        let line = single_spaced(line);
        let mut rules = self.rules.iter().enumerate().filter(|(_, rule)| rule.kind == MoveKind::Choice);
        rules.find_map(|(index, rule)| {
            let button = rule.buttons.iter().find(|button| button.line.eq_ignore_ascii_case(&line))?;
            Some((index, button.line.as_str()))
        })
    }

    fn find_move(&self, line: &str) -> Result<(MoveKind, String), Diagnostic> {
        let found = match parse_statement(line)? {
            Some(Statement::Command(command)) => self.find_command(&command).map(|text| (MoveKind::Command, text)),
            Some(statement) if is_wait(&statement) && self.buttons(MoveKind::Wait).next().is_some() => {
                Some((MoveKind::Wait, single_spaced(line)))
            }
            _ => None,
        };
        found.ok_or_else(|| {
            let allowed = Text::join("{first}; {next}", self.rules.iter().map(|rule| Text::verbatim(&rule.line.text)));
            let message = text!("`{line}` is not allowed in this challenge", line = Text::verbatim(line));
            Diagnostic::new(message, text!("the allowed moves are: {allowed}"))
        })
    }

    fn find_command(&self, command: &Command) -> Option<String> {
        let wanted = canonical(command.clone());
        let is_wanted =
            |line: &str| Command::parse(&mut Lexer::new(line)).is_ok_and(|allowed| canonical(allowed) == wanted);
        if let Some(button) = self.buttons(MoveKind::Command).find(|button| is_wanted(&button.line)) {
            return Some(button.line.clone());
        }
        let text = command.to_string();
        let words = format!("{} ", single_spaced(&text).to_lowercase());
        let mut prefixes = self.rules.iter().flat_map(|rule| &rule.prefixes);
        prefixes.any(|prefix| words.starts_with(prefix)).then_some(text)
    }
}

/// A spelling that is equal for commands with the same meaning, such as `cut n1 n2` and `cut N2 n1`.
fn canonical(mut command: Command) -> String {
    match &mut command {
        Command::Partition(sides) | Command::HealPartition(sides) => {
            sides.iter_mut().for_each(|side| side.sort_by(|a, b| a.0.cmp(&b.0)));
            sides.sort_by_key(|side| side.first().map(|node| node.0.clone()));
        }
        Command::Cut(link)
        | Command::HealLink(link)
        | Command::Slow { link, .. }
        | Command::Lose { link, .. }
        | Command::DuplicateRandomly { link, .. }
        | Command::LimitBandwidth { link, .. }
        | Command::Hold(Some(link))
        | Command::Release(Some(link))
            if !link.one_way && link.a.0 > link.b.0 =>
        {
            std::mem::swap(&mut link.a, &mut link.b);
        }
        _ => {}
    }
    single_spaced(&command.to_string()).to_lowercase()
}

/// Returns a line for each combination of the alternatives in braces, with the combination as its label.
fn expand(pattern: &str) -> Result<Vec<Button>, Diagnostic> {
    let mut parts = pattern.split('{');
    let mut buttons = vec![Button { label: String::new(), line: parts.next().unwrap_or_default().to_owned() }];
    for part in parts {
        let (alternatives, rest) = part
            .split_once('}')
            .ok_or_else(|| Diagnostic::new(text!("a brace is not closed"), example("allow crash {n1,n2}")))?;
        if buttons.len().saturating_mul(alternatives.split(',').count()) > MAX_BUTTONS {
            let message = text!("this line has more than {max} combinations", max = MAX_BUTTONS);
            return Err(Diagnostic::new(message, example("allow cut *")));
        }
        let extend = |button: &Button, word: &str| Button {
            label: if button.label.is_empty() { word.to_owned() } else { format!("{} · {word}", button.label) },
            line: format!("{}{word}{rest}", button.line),
        };
        let combinations =
            buttons.iter().map(|button| alternatives.split(',').map(move |word| extend(button, word.trim())));
        buttons = combinations.flatten().collect();
    }
    let tidy = |Button { label, line }| {
        let line = single_spaced(&line);
        // An empty alternative, as in `crash n1 {,power}`, needs a label too.
        let is_unlabelled = label.is_empty() && pattern.contains('{');
        Button { label: if is_unlabelled { line.clone() } else { label }, line }
    };
    Ok(buttons.into_iter().map(tidy).collect())
}

/// Parses one line of a script. Returns `None` for a line that is not a statement, such as a setting.
///
/// # Errors
/// The syntax error, with its column.
pub(super) fn parse_statement(line: &str) -> Result<Option<Statement>, Diagnostic> {
    let script = Script::parse(&format!("system any\n{line}")).map_err(|error| error.at_line(0))?;
    Ok(script.statements.into_iter().next().map(|(_, statement)| statement))
}

fn is_wait(statement: &Statement) -> bool {
    matches!(statement, Statement::Run(_) | Statement::At(_) | Statement::Until { .. } | Statement::Settle { .. })
}

pub(super) fn is_setting(line: &str) -> bool {
    let keyword = line.split_whitespace().next().unwrap_or_default().to_ascii_lowercase();
    ["seed", "option", "flaw", "bug", "zone", "rtt"].contains(&keyword.as_str())
}

fn single_spaced(line: &str) -> String {
    line.split_whitespace().collect::<Vec<_>>().join(" ")
}
