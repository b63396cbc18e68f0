//! The checking algorithms for each model.

use super::comparing;
use super::following::{Follow, Following};
use super::{
    Assumptions, ConsistencyModel, ModelKind, bank, fenced_lock, key_value, list_append, multi_register, mutex, queue,
    register, rule, set, shortest_prefix, versioned,
};
use crate::history::{Complaint, History};
use crate::linearizability::KeepGoing;
use crate::report::CheckReport;

pub(super) type Judge = fn(&History, &Assumptions, ConsistencyModel, KeepGoing) -> Result<CheckReport, Complaint>;
type Compare = fn(&History, &Assumptions, KeepGoing) -> Result<CheckReport, Complaint>;

/// The checker of one model. A program that gets its checkers from [`Checker::of`] in constants links only those.
#[derive(Clone, Copy, Debug)]
pub struct Checker {
    kind: ModelKind,
    algorithms: Algorithms,
}

#[derive(Clone, Copy, Debug)]
struct Algorithms {
    search: Judge,
    /// Checks linearizability without a search.
    compare: Option<Compare>,
    follow: fn(&Assumptions, ConsistencyModel) -> Option<Box<dyn Follow>>,
}

impl Checker {
    pub const fn of(kind: ModelKind) -> Checker {
        Checker { kind, algorithms: algorithms(kind) }
    }

    pub fn kind(&self) -> ModelKind {
        self.kind
    }

    /// Checks a whole history.
    ///
    /// # Errors
    /// The first operation that the model does not understand.
    pub fn check(
        &self,
        history: &History,
        premises: &Assumptions,
        property: ConsistencyModel,
        keep_going: KeepGoing,
    ) -> Result<CheckReport, Complaint> {
        let Algorithms { search, compare, .. } = self.algorithms;
        if let (Some(compare), ConsistencyModel::Linearizable) = (compare, property) {
            return compare(history, premises, keep_going);
        }
        let verdict = search(history, premises, property, keep_going)?;
        // These use later responses, and so may stop before the prefix is illegal by itself.
        let looks_ahead =
            matches!(self.kind, ModelKind::MultiRegister | ModelKind::KeyValue | ModelKind::Queue | ModelKind::Bank);
        if !looks_ahead || property != ConsistencyModel::Linearizable || verdict.violation.is_none() {
            return Ok(verdict);
        }
        shortest_prefix(history, search, premises, verdict, keep_going)
    }

    /// Returns an incremental checker for a growing history, or `None` if the model has none.
    pub fn follow(&self, premises: &Assumptions, property: ConsistencyModel) -> Option<Box<dyn Follow>> {
        (self.algorithms.follow)(premises, property)
    }
}

fn apart(property: ConsistencyModel) -> bool {
    property == ConsistencyModel::Linearizable
}

fn one_register(
    history: &History,
    premises: &Assumptions,
    has_cas: bool,
    property: ConsistencyModel,
    keep_going: KeepGoing,
) -> Result<CheckReport, Complaint> {
    match versioned::keyed(history) {
        Some(keyed) => Ok(rule(&versioned::case(history, keyed)?, property, keep_going)),
        None => Ok(rule(&register::case(history, premises, has_cas, apart(property))?, property, keep_going)),
    }
}

/// A model that is only checked as a whole, by search.
const fn searched(judge: Judge) -> Algorithms {
    Algorithms { search: judge, compare: None, follow: |_, _| None }
}

const fn algorithms(kind: ModelKind) -> Algorithms {
    match kind {
        ModelKind::Register => searched(|history, premises, property, keep_going| {
            one_register(history, premises, false, property, keep_going)
        }),
        ModelKind::CasRegister => searched(|history, premises, property, keep_going| {
            one_register(history, premises, true, property, keep_going)
        }),
        ModelKind::MultiRegister => searched(|history, premises, property, keep_going| {
            Ok(rule(&multi_register::case(history, premises, apart(property))?, property, keep_going))
        }),
        ModelKind::KeyValue => Algorithms {
            follow: |premises, property| Some(Box::new(Following::new(key_value::plain(premises), property))),
            ..searched(|history, premises, property, keep_going| {
                Ok(rule(&key_value::case(history, premises, apart(property))?, property, keep_going))
            })
        },
        ModelKind::Queue => Algorithms {
            compare: Some(comparing::judge),
            ..searched(|history, premises, property, keep_going| {
                Ok(rule(&queue::case(history, premises, apart(property))?, property, keep_going))
            })
        },
        ModelKind::Mutex => Algorithms {
            follow: |premises, property| Some(Box::new(Following::new(mutex::model(premises), property))),
            ..searched(|history, premises, property, keep_going| {
                Ok(rule(&mutex::case(history, premises)?, property, keep_going))
            })
        },
        ModelKind::FencedLock => Algorithms {
            follow: |_, property| Some(Box::new(Following::new(fenced_lock::FencedLock, property))),
            ..searched(|history, _, property, keep_going| Ok(rule(&fenced_lock::case(history)?, property, keep_going)))
        },
        ModelKind::Bank => Algorithms {
            follow: |premises, property| Some(Box::new(Following::new(bank::model(premises).ok()?, property))),
            ..searched(|history, premises, property, keep_going| {
                Ok(rule(&bank::case(history, premises)?, property, keep_going))
            })
        },
        ModelKind::Set => searched(|history, premises, _, keep_going| set::judge(history, premises, keep_going)),
        ModelKind::ListAppend => {
            searched(|history, premises, _, keep_going| list_append::judge(history, premises, keep_going))
        }
    }
}
