//! Detects repeated milestones, which the timeline de-emphasizes and stepping skips.

use crate::{Mark, MarkKind};

/// Returns one flag per mark: false for a milestone that has already occurred since the last fault.
pub fn is_first_occurrence(marks: &[Mark]) -> Vec<bool> {
    let mut seen: Vec<u64> = Vec::new();
    let mut result = Vec::with_capacity(marks.len());
    for mark in marks {
        let is_repeat = mark.kind == MarkKind::Milestone && seen.contains(&mark.repeat_key);
        match mark.kind {
            MarkKind::Milestone if !is_repeat => seen.push(mark.repeat_key),
            MarkKind::Fault => seen.clear(),
            MarkKind::Milestone | MarkKind::Violation | MarkKind::Caption => {}
        }
        result.push(!is_repeat);
    }
    result
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::frame::Position;

    #[test]
    fn a_milestone_is_a_repeat_until_the_next_fault() {
        let mark = |kind, repeat_key| Mark { at: Position::default(), text: "".into(), kind, repeat_key };
        let [elected, committed] = [1, 2].map(|key| move || mark(MarkKind::Milestone, key));
        let [caption, fault] = [MarkKind::Caption, MarkKind::Fault].map(|kind| move || mark(kind, 0));
        let marks = [elected(), committed(), committed(), caption(), committed(), fault(), fault(), committed()];
        assert_eq!(is_first_occurrence(&marks), [true, true, false, true, false, true, true, true]);
    }
}
