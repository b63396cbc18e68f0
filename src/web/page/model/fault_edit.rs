//! Turns a drag of a fault's bar on the timeline into schedule changes.

use describe::Time;
use worker_api::{FaultBar, ScheduleEdit};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DragHandle {
    Whole,
    Start,
    End,
}

/// The interval of a fault that is being dragged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FaultSpan {
    pub from: Time,
    /// `None` if the fault is never healed.
    pub to: Option<Time>,
}

/// Dragging an end cannot make a fault shorter than this.
const MIN_FAULT_MICROS: u64 = 1_000;

impl FaultSpan {
    pub fn of(bar: &FaultBar) -> FaultSpan {
        FaultSpan { from: bar.from, to: bar.to }
    }

    /// Returns the span after dragging `handle` by `delta_micros`. An ongoing fault is drawn up to `timeline_end`, and
    /// dragging that end gives it a real one.
    #[must_use]
    pub fn dragged(self, handle: DragHandle, delta_micros: i64, timeline_end: Time) -> FaultSpan {
        let moved = |time: Time| Time(time.0.saturating_add_signed(delta_micros));
        match handle {
            DragHandle::Whole => {
                let delta_micros = delta_micros.max(-(self.from.0 as i64));
                let moved = |time: Time| Time(time.0.saturating_add_signed(delta_micros));
                FaultSpan { from: moved(self.from), to: self.to.map(moved) }
            }
            DragHandle::Start => {
                let latest = self.to.unwrap_or(timeline_end).0.saturating_sub(MIN_FAULT_MICROS);
                FaultSpan { from: Time(moved(self.from).0.min(latest)), ..self }
            }
            DragHandle::End => {
                let to = moved(self.to.unwrap_or(timeline_end));
                FaultSpan { to: Some(Time(to.0.max(self.from.0 + MIN_FAULT_MICROS))), ..self }
            }
        }
    }

    /// Returns the changes that give `bar` this span and leave all other faults unchanged. Returns none if it already
    /// has the span or was not caused by a schedule entry.
    pub fn changes(self, bar: &FaultBar, all: &[FaultBar]) -> Vec<ScheduleEdit> {
        let mut changes = Vec::new();
        if bar.entry == u32::MAX {
            return changes;
        }
        if self.from != bar.from {
            changes.push(ScheduleEdit::Move { entry: bar.entry, to: self.from });
        }
        if let Some(to) = self.to.filter(|to| bar.to != Some(*to)) {
            changes.extend(self.end_changes(to, bar, all));
        }
        changes
    }

    fn end_changes(self, to: Time, bar: &FaultBar, all: &[FaultBar]) -> Vec<ScheduleEdit> {
        let entry = ending_entry(bar);
        if let Some(entry) = entry.filter(|entry| ends_only(*entry, bar, all)) {
            return vec![ScheduleEdit::Move { entry, to }];
        }
        let mut changes = Vec::new();
        // The old ending command would still end this fault early. Replace it with one heal command per other fault.
        if let Some(old_end) = bar.to.filter(|old_end| self.from < *old_end && *old_end < to) {
            let Some(entry) = entry.filter(|entry| all.iter().all(|other| other.entry != *entry)) else {
                return changes;
            };
            changes.push(ScheduleEdit::Remove { entry });
            let others = all.iter().filter(|other| ending_entry(other) == Some(entry) && other.entry != bar.entry);
            changes.extend(others.map(|other| ScheduleEdit::Insert { at: old_end, line: other.heal_command.clone() }));
        }
        changes.push(ScheduleEdit::Insert { at: to, line: bar.heal_command.clone() });
        let has_command =
            |change: &ScheduleEdit| !matches!(change, ScheduleEdit::Insert { line, .. } if line.is_empty());
        if changes.iter().all(has_command) { changes } else { Vec::new() }
    }
}

/// Returns the changes that remove a fault, and its ending command if no other fault depends on that.
pub fn removal_changes(bar: &FaultBar, all: &[FaultBar]) -> Vec<ScheduleEdit> {
    let ending = ending_entry(bar).filter(|entry| ends_only(*entry, bar, all));
    [bar.entry].into_iter().chain(ending).map(|entry| ScheduleEdit::Remove { entry }).collect()
}

/// Returns the schedule index of the command that ended a fault, unless the same command started it.
fn ending_entry(bar: &FaultBar) -> Option<u32> {
    bar.ended_by.as_ref().map(|(_, entry)| *entry).filter(|entry| *entry != u32::MAX && *entry != bar.entry)
}

/// Whether a schedule entry neither starts nor ends any fault other than `bar`.
fn ends_only(entry: u32, bar: &FaultBar, all: &[FaultBar]) -> bool {
    all.iter().all(|other| other.entry == bar.entry || ending_entry(other) != Some(entry) && other.entry != entry)
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    fn bar(to: Option<u64>) -> FaultBar {
        FaultBar {
            description: "n1 crashes".into(),
            label: "crash n1".into(),
            line: "crash n1".into(),
            entry: 3,
            from: Time(10_000),
            to: to.map(Time),
            ended_by: to.map(|_| ("restart n1".into(), 5)),
            heal_command: "restart n1".into(),
        }
    }

    #[wasm_bindgen_test]
    fn a_bar_moves_with_its_end() {
        let bar = bar(Some(20_000));
        let span = FaultSpan::of(&bar).dragged(DragHandle::Whole, 5_000, Time(90_000));
        assert_eq!(span, FaultSpan { from: Time(15_000), to: Some(Time(25_000)) });
        let moves =
            [ScheduleEdit::Move { entry: 3, to: Time(15_000) }, ScheduleEdit::Move { entry: 5, to: Time(25_000) }];
        assert_eq!(span.changes(&bar, &[]), moves);
        assert_eq!(
            FaultSpan::of(&bar).dragged(DragHandle::Whole, -99_000, Time(90_000)).to,
            Some(Time(10_000)),
            "not before 0"
        );
        assert_eq!(FaultSpan::of(&bar).changes(&bar, &[]), []);
    }

    #[wasm_bindgen_test]
    fn ends_do_not_pass_each_other() {
        let span = FaultSpan::of(&bar(Some(20_000)));
        assert_eq!(span.dragged(DragHandle::Start, 50_000, Time(90_000)).from, Time(19_000));
        assert_eq!(span.dragged(DragHandle::End, -50_000, Time(90_000)).to, Some(Time(11_000)));
    }

    #[wasm_bindgen_test]
    fn an_ongoing_fault_is_ended_by_its_heal_command() {
        let bar = bar(None);
        let span = FaultSpan::of(&bar).dragged(DragHandle::End, -40_000, Time(90_000));
        assert_eq!(span.changes(&bar, &[]), [ScheduleEdit::Insert { at: Time(50_000), line: "restart n1".into() }]);
    }

    #[wasm_bindgen_test]
    fn moving_a_shared_end_keeps_the_other_faults_unchanged() {
        let (one, other) =
            (bar(Some(20_000)), FaultBar { entry: 4, heal_command: "heal n1 n2".into(), ..bar(Some(20_000)) });
        let all = [one.clone(), other.clone()];
        let dragged = |delta_micros: i64| {
            FaultSpan::of(&one).dragged(DragHandle::End, delta_micros, Time(90_000)).changes(&one, &all)
        };
        let own = |at: u64| ScheduleEdit::Insert { at: Time(at), line: "restart n1".into() };
        assert_eq!(dragged(-5_000), [own(15_000)], "an earlier end keeps the shared heal");
        let others = ScheduleEdit::Insert { at: Time(20_000), line: "heal n1 n2".into() };
        assert_eq!(dragged(5_000), [ScheduleEdit::Remove { entry: 5 }, others, own(25_000)]);
        let beyond = FaultSpan::of(&one).dragged(DragHandle::Whole, 30_000, Time(90_000)).changes(&one, &all);
        assert_eq!(
            beyond,
            [ScheduleEdit::Move { entry: 3, to: Time(40_000) }, own(50_000)],
            "the shared heal precedes the moved fault"
        );
    }

    #[wasm_bindgen_test]
    fn a_superseding_fault_is_not_moved() {
        let (one, next) = (bar(Some(20_000)), FaultBar { entry: 5, from: Time(20_000), ..bar(None) });
        let all = [one.clone(), next];
        let dragged = |delta_micros: i64| {
            FaultSpan::of(&one).dragged(DragHandle::End, delta_micros, Time(90_000)).changes(&one, &all)
        };
        assert_eq!(dragged(-5_000), [ScheduleEdit::Insert { at: Time(15_000), line: "restart n1".into() }]);
        assert_eq!(dragged(5_000), []);
        assert_eq!(removal_changes(&one, &all), [ScheduleEdit::Remove { entry: 3 }]);
    }

    #[wasm_bindgen_test]
    fn removing_a_fault_keeps_a_shared_end() {
        let (one, other) = (bar(Some(20_000)), FaultBar { entry: 4, ..bar(Some(20_000)) });
        assert_eq!(removal_changes(&one, std::slice::from_ref(&one)).len(), 2);
        assert_eq!(removal_changes(&one, &[one.clone(), other]), [ScheduleEdit::Remove { entry: 3 }]);
    }
}
