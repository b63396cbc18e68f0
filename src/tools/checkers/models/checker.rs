//! The checking algorithms for each model.

use text::Diagnostic;

use super::incremental::{IncrementalChecker, OrderTracker};
use super::prefix::shortest_prefix;
use super::queue_direct;
use super::{
    Assumptions, ConsistencyModel, ModelKind, bank, fenced_lock, key_value, list_append, multi_register, mutex, mvcc,
    queue, register, set, versioned,
};
use crate::history::History;
use crate::linearizability::{self, KeepGoing};
use crate::model::InternedCase;
use crate::report::CheckReport;
use crate::sequential;

pub(super) type CheckFn = fn(&History, &Assumptions, ConsistencyModel, KeepGoing) -> Result<CheckReport, Diagnostic>;
type LinearizabilityFn = fn(&History, &Assumptions, KeepGoing) -> Result<CheckReport, Diagnostic>;

/// The checker of one model. A program that gets its checkers from [`Checker::of`] in constants links only those.
#[derive(Clone, Copy, Debug)]
pub struct Checker {
    kind: ModelKind,
    algorithms: Algorithms,
}

#[derive(Clone, Copy, Debug)]
struct Algorithms {
    search: CheckFn,
    /// Checks linearizability without a search.
    direct: Option<LinearizabilityFn>,
    incremental: fn(&Assumptions, ConsistencyModel) -> Option<Box<dyn IncrementalChecker>>,
}

impl Checker {
    pub const fn of(kind: ModelKind) -> Checker {
        Checker { kind, algorithms: algorithms(kind) }
    }

    /// Returns the model that this checker implements.
    pub fn kind(&self) -> ModelKind {
        self.kind
    }

    /// Checks a whole history.
    ///
    /// # Errors
    /// The first operation that the model does not support.
    pub fn check(
        &self,
        history: &History,
        assumptions: &Assumptions,
        consistency: ConsistencyModel,
        keep_going: KeepGoing,
    ) -> Result<CheckReport, Diagnostic> {
        let Algorithms { search, direct, .. } = self.algorithms;
        if let (Some(direct), ConsistencyModel::Linearizable) = (direct, consistency) {
            return direct(history, assumptions, keep_going);
        }
        let report = search(history, assumptions, consistency, keep_going)?;
        // These models use later outputs for pruning, so they may fail at a prefix that is valid by itself.
        let looks_ahead =
            matches!(self.kind, ModelKind::MultiRegister | ModelKind::KeyValue | ModelKind::Queue | ModelKind::Bank);
        if !looks_ahead || consistency != ConsistencyModel::Linearizable || report.violation.is_none() {
            return Ok(report);
        }
        shortest_prefix(history, search, assumptions, report, keep_going)
    }

    /// Returns an incremental checker for a growing history, or `None` if the model has none.
    pub fn incremental(
        &self,
        assumptions: &Assumptions,
        consistency: ConsistencyModel,
    ) -> Option<Box<dyn IncrementalChecker>> {
        (self.algorithms.incremental)(assumptions, consistency)
    }
}

/// Linearizability is compositional, so keys can be checked separately. Sequential consistency is not.
fn can_partition(consistency: ConsistencyModel) -> bool {
    consistency == ConsistencyModel::Linearizable
}

fn search_order(case: &dyn InternedCase, consistency: ConsistencyModel, keep_going: KeepGoing) -> CheckReport {
    match consistency {
        ConsistencyModel::Linearizable => linearizability::check(case, keep_going),
        ConsistencyModel::SequentiallyConsistent => sequential::check(case, keep_going),
    }
}

fn check_register(
    history: &History,
    assumptions: &Assumptions,
    has_cas: bool,
    consistency: ConsistencyModel,
    keep_going: KeepGoing,
) -> Result<CheckReport, Diagnostic> {
    match versioned::detect(history) {
        Some(is_keyed) => Ok(search_order(&versioned::build_case(history, is_keyed)?, consistency, keep_going)),
        None => Ok(search_order(
            &register::build_case(history, assumptions, has_cas, can_partition(consistency))?,
            consistency,
            keep_going,
        )),
    }
}

/// The algorithms of a model that has neither a direct nor an incremental checker.
const fn search_only(search: CheckFn) -> Algorithms {
    Algorithms { search, direct: None, incremental: |_, _| None }
}

const fn algorithms(kind: ModelKind) -> Algorithms {
    match kind {
        ModelKind::Register => search_only(|history, assumptions, consistency, keep_going| {
            check_register(history, assumptions, false, consistency, keep_going)
        }),
        ModelKind::CasRegister => search_only(|history, assumptions, consistency, keep_going| {
            check_register(history, assumptions, true, consistency, keep_going)
        }),
        ModelKind::MultiRegister => search_only(|history, assumptions, consistency, keep_going| {
            Ok(search_order(
                &multi_register::build_case(history, assumptions, can_partition(consistency))?,
                consistency,
                keep_going,
            ))
        }),
        ModelKind::KeyValue => Algorithms {
            incremental: |assumptions, consistency| {
                Some(Box::new(OrderTracker::new(key_value::plain_model(assumptions), consistency)))
            },
            ..search_only(|history, assumptions, consistency, keep_going| {
                Ok(search_order(
                    &key_value::build_case(history, assumptions, can_partition(consistency))?,
                    consistency,
                    keep_going,
                ))
            })
        },
        ModelKind::Queue => Algorithms {
            direct: Some(queue_direct::check),
            ..search_only(|history, assumptions, consistency, keep_going| {
                Ok(search_order(
                    &queue::build_case(history, assumptions, can_partition(consistency))?,
                    consistency,
                    keep_going,
                ))
            })
        },
        ModelKind::Mutex => Algorithms {
            incremental: |assumptions, consistency| {
                Some(Box::new(OrderTracker::new(mutex::model(assumptions), consistency)))
            },
            ..search_only(|history, assumptions, consistency, keep_going| {
                Ok(search_order(&mutex::build_case(history, assumptions)?, consistency, keep_going))
            })
        },
        ModelKind::FencedLock => Algorithms {
            incremental: |_, consistency| Some(Box::new(OrderTracker::new(fenced_lock::FencedLock, consistency))),
            ..search_only(|history, _, consistency, keep_going| {
                Ok(search_order(&fenced_lock::build_case(history)?, consistency, keep_going))
            })
        },
        ModelKind::Bank => Algorithms {
            incremental: |assumptions, consistency| {
                Some(Box::new(OrderTracker::new(bank::model(assumptions).ok()?, consistency)))
            },
            ..search_only(|history, assumptions, consistency, keep_going| {
                Ok(search_order(&bank::build_case(history, assumptions)?, consistency, keep_going))
            })
        },
        ModelKind::Set => {
            search_only(|history, assumptions, _, keep_going| set::check(history, assumptions, keep_going))
        }
        ModelKind::Mvcc => search_only(|history, _, _, _| mvcc::check(history)),
        ModelKind::ListAppend => {
            search_only(|history, assumptions, _, keep_going| list_append::check(history, assumptions, keep_going))
        }
    }
}
