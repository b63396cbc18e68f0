//! Chooses the order (linearization) to show for an operation, and places its linearization points.

use worker_api::frame::Outcome;
use worker_api::history::{HistoryView, Verdict};

/// Maps each operation to the first of the checker's orders that contains it.
#[derive(Debug, Default, PartialEq)]
pub struct OrderIndex {
    order_by_operation: Vec<Option<u32>>,
}

/// How an operation relates to the order shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Placement {
    /// No order explains its response.
    Unexplained,
    /// It is in the order shown; `position` counts from 1.
    Ordered { position: u32, total: u32 },
    /// It is pending or indeterminate, and no order needs it.
    Omitted,
    /// It failed and had no effect.
    Failed,
    /// It ends after the first violation, so it was not checked.
    AfterViolation,
    /// The history was not checked, or the check was inconclusive.
    Unchecked,
}

impl OrderIndex {
    pub fn new(history: &HistoryView) -> OrderIndex {
        let mut order_by_operation = vec![None; history.operations.len()];
        let orders = history.check.as_ref().map(|report| report.orders.as_slice()).unwrap_or_default();
        // The orders that come closest to explaining a violation are first, longest first.
        for (number, order) in orders.iter().enumerate() {
            for &operation in order {
                if let Some(slot @ None) = order_by_operation.get_mut(operation as usize) {
                    *slot = Some(number as u32);
                }
            }
        }
        OrderIndex { order_by_operation }
    }

    /// Returns the order that contains `operation`. For the unexplained operation, returns the closest partial order.
    pub fn order_for<'h>(&self, history: &'h HistoryView, operation: u32) -> Option<&'h [u32]> {
        let report = history.check.as_ref()?;
        let is_unexplained = report.failure.is_some_and(|violation| violation.operation == operation);
        let number = match is_unexplained {
            true if report.partial_orders > 0 => Some(0),
            true => None,
            false => *self.order_by_operation.get(operation as usize)?,
        };
        Some(report.orders.get(number? as usize)?)
    }

    pub fn placement(&self, history: &HistoryView, operation: u32) -> Placement {
        let Some(view) = history.operations.get(operation as usize) else { return Placement::Unchecked };
        let Some(report) = &history.check else { return Placement::Unchecked };
        if report.failure.is_some_and(|violation| violation.operation == operation) {
            return Placement::Unexplained;
        }
        if view.outcome == Outcome::Failed {
            return Placement::Failed;
        }
        let order = self.order_for(history, operation);
        if let Some((index, order)) =
            order.and_then(|order| Some((order.iter().position(|other| *other == operation)?, order)))
        {
            return Placement::Ordered { position: index as u32 + 1, total: order.len() as u32 };
        }
        match (report.verdict, report.failure) {
            (Verdict::Violated, Some(violation))
                if view.invoked_at > violation.at || view.completed_at.is_some_and(|at| at > violation.at) =>
            {
                Placement::AfterViolation
            }
            (Verdict::Unknown, _) => Placement::Unchecked,
            _ if matches!(view.outcome, Outcome::Indeterminate | Outcome::Pending) => Placement::Omitted,
            _ => Placement::Unchecked,
        }
    }
}

/// Returns a linearization point for each operation of `order`: the earliest offset within its `interval` that is
/// `min_gap` after the previous point. A sequentially consistent order ignores real time, so its points may go back.
pub fn linearization_points(order: &[u32], min_gap: f64, interval: impl Fn(u32) -> (f64, f64)) -> Vec<f64> {
    let mut last = f64::MIN;
    let point = |&operation: &u32| {
        let (from, to) = interval(operation);
        last = (last + min_gap).clamp(from, to.max(from));
        last
    };
    order.iter().map(point).collect()
}

#[cfg(test)]
pub(super) mod tests {
    use describe::Time;
    use wasm_bindgen_test::wasm_bindgen_test;
    use worker_api::frame::Position;
    use worker_api::history::{CheckFailure, CheckView, ConsistencyModel, HistoryRow, OperationView};

    use super::*;
    use crate::model::verdict::HistoryVerdict;

    fn at(time: u64) -> Position {
        Position::at(Time(time))
    }

    pub fn operation_view(row: u32, invoked: u64, completed: Option<u64>, outcome: Outcome) -> OperationView {
        let (request, response) = ("get x".to_owned(), "1".into());
        OperationView {
            row,
            request,
            response,
            outcome,
            invoked_at: at(invoked),
            completed_at: completed.map(at),
            entry: 7,
        }
    }

    /// Two clients. Operation 3 is unexplained, operation 4 is pending at that time, and operation 5 comes later.
    pub fn sample_history() -> HistoryView {
        let operations = vec![
            operation_view(0, 0, Some(10), Outcome::Ok),
            operation_view(1, 5, Some(20), Outcome::Ok),
            operation_view(0, 12, Some(18), Outcome::Failed),
            operation_view(0, 25, Some(40), Outcome::Ok),
            operation_view(1, 30, None, Outcome::Indeterminate),
            operation_view(0, 50, Some(60), Outcome::Ok),
        ];
        let row = |name: &str| HistoryRow { name: name.to_owned(), node: None };
        let report = CheckView {
            consistency: ConsistencyModel::Linearizable,
            model: "register".to_owned(),
            verdict: Verdict::Violated,
            explored: 9,
            orders: vec![vec![1, 0], vec![0, 1, 4]],
            partial_orders: 2,
            anomaly: None,
            failure: Some(CheckFailure { operation: 3, at: at(40) }),
            conflict: None,
        };
        HistoryView {
            rows: vec![row("c1"), row("c2")],
            operations,
            check: Some(report),
            event_count: 11,
            ..HistoryView::default()
        }
    }

    #[wasm_bindgen_test]
    fn each_operation_uses_the_first_order_that_contains_it() {
        let history = sample_history();
        let index = OrderIndex::new(&history);
        let orders: Vec<Option<&[u32]>> = (0..6).map(|operation| index.order_for(&history, operation)).collect();
        let (first, second): (&[u32], &[u32]) = (&[1, 0], &[0, 1, 4]);
        assert_eq!(orders, [Some(first), Some(first), None, Some(first), Some(second), None]);
        let placements: Vec<Placement> = (0..6).map(|operation| index.placement(&history, operation)).collect();
        assert_eq!(
            placements,
            [
                Placement::Ordered { position: 2, total: 2 },
                Placement::Ordered { position: 1, total: 2 },
                Placement::Failed,
                Placement::Unexplained,
                Placement::Ordered { position: 3, total: 3 },
                Placement::AfterViolation,
            ]
        );
        assert_eq!(index.placement(&history, 99), Placement::Unchecked);
    }

    #[wasm_bindgen_test]
    fn an_unexplained_operation_without_a_partial_order_has_none() {
        let mut history = sample_history();
        if let Some(report) = &mut history.check {
            (report.partial_orders, report.orders) = (0, vec![vec![0]]);
        }
        assert_eq!(OrderIndex::new(&history).order_for(&history, 3), None);
    }

    #[wasm_bindgen_test]
    fn linearization_points_lie_within_their_operations() {
        let intervals = [(0.0, 100.0), (40.0, 60.0), (0.0, 45.0), (200.0, 300.0)];
        let interval = |operation: u32| intervals[operation as usize];
        // An order and its expected points.
        for (order, expected) in [
            (&[][..], &[][..]),
            (&[0, 1, 3], &[0.0, 40.0, 200.0]),
            (&[1, 0, 3], &[40.0, 47.0, 200.0]),
            // The gap does not fit, so the point is at the end of the operation.
            (&[1, 2], &[40.0, 45.0]),
            // Only sequentially consistent: the second point goes back in time.
            (&[3, 0], &[200.0, 100.0]),
        ] {
            assert_eq!(linearization_points(order, 7.0, interval), expected, "{order:?}");
        }
    }

    #[wasm_bindgen_test]
    fn the_verdict_depends_on_the_playhead() {
        let history = sample_history();
        assert_eq!(HistoryVerdict::of(&history, Some(at(39))), HistoryVerdict::HoldsUntil(at(40)));
        assert_eq!(HistoryVerdict::of(&history, Some(at(40))), HistoryVerdict::Violated(3));
        assert_eq!(HistoryVerdict::of(&history, None), HistoryVerdict::Violated(3));
        assert_eq!(HistoryVerdict::of(&HistoryView::default(), None), HistoryVerdict::NoModel);
    }
}
