//! Detects repeated milestones, which the timeline de-emphasizes and stepping skips.

use crate::{Mark, MarkKind};

/// Returns one flag per mark: false for a milestone that has already occurred since the last fault.
pub fn is_first_occurrence(marks: &[Mark]) -> Vec<bool> {
    let mut seen: Vec<String> = Vec::new();
    let mut result = Vec::with_capacity(marks.len());
    for mark in marks {
        let text = without_numbers(&mark.text);
        let is_repeat = mark.kind == MarkKind::Milestone && seen.contains(&text);
        match mark.kind {
            MarkKind::Milestone if !is_repeat => seen.push(text),
            MarkKind::Fault => seen.clear(),
            MarkKind::Milestone | MarkKind::Violation | MarkKind::Caption => {}
        }
        result.push(!is_repeat);
    }
    result
}

/// Removes the digits after the node's name, so that `n1: committed 2` counts as a repeat of `n1: committed 1`.
fn without_numbers(text: &str) -> String {
    let (node, rest) = text.split_at(text.find(|char: char| !char.is_ascii_alphanumeric()).unwrap_or(text.len()));
    node.chars().chain(rest.chars().filter(|char| !char.is_ascii_digit())).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::frame::Position;

    #[test]
    fn a_milestone_is_a_repeat_until_the_next_fault() {
        let mark = |kind, text: &'static str| Mark { at: Position::default(), text: text.into(), kind };
        let milestone = |text| mark(MarkKind::Milestone, text);
        let marks = [
            milestone("n1 leads"),
            milestone("n1 commits"),
            milestone("n1 commits"),
            mark(MarkKind::Caption, "look"),
            milestone("n1 commits"),
            mark(MarkKind::Fault, "crash n1"),
            mark(MarkKind::Fault, "heal"),
            milestone("n1 commits"),
        ];
        assert_eq!(is_first_occurrence(&marks), [true, true, false, true, false, true, true, true]);
        let numbered = ["n1: committed 1:9", "n1: committed 1:10", "n2: committed 1:10"].map(milestone);
        assert_eq!(is_first_occurrence(&numbered), [true, false, true]);
    }
}
