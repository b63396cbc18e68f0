//! Finds misspelled words in `NODE is WORDS`, which would never match and so satisfy every `is not`.

use text::{Diagnostic, text};

use crate::lexer::unknown_name;
use crate::script::{Condition, Script, Statement};

/// The words of all systems' statuses. `UPDATE_EXPECT=1 cargo test --test it status_words` writes it.
const STATUS_WORDS: &str = include_str!("status_words.txt");
/// Shorter words are too often one edit away from each other.
const MIN_LETTERS: usize = 4;

/// Rejects a word that no status has, but that is close to one. A status can also quote the script's own commands.
pub fn check_status_words(condition: &Condition, script: &Script) -> Result<(), Diagnostic> {
    let Condition::State { label, .. } = condition else { return Ok(()) };
    let is_in_a_command = |word: &str| {
        script.statements.iter().any(|(_, statement)| {
            matches!(statement, Statement::Command(command) if command.to_string().to_lowercase().contains(word))
        })
    };

    for word in label.to_lowercase().split(|char: char| !char.is_ascii_alphabetic()) {
        if let Some(name) = correction(word).filter(|_| !is_in_a_command(word)) {
            return Err(Diagnostic::new(unknown_name("state or role", word), text!("did you mean `{name}`?")));
        }
    }
    Ok(())
}

/// Returns the status word that differs from `word` by the fewest edits, and by at most one in four letters.
fn correction(word: &str) -> Option<&'static str> {
    if word.len() < MIN_LETTERS || STATUS_WORDS.lines().any(|known| known == word) {
        return None;
    }
    let distances = STATUS_WORDS.lines().map(|known| (strsim::osa_distance(word, known), known));
    distances.filter(|(distance, known)| *distance <= known.len() / 4).min().map(|(_, known)| known)
}
