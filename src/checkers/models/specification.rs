//! The checking algorithms for each model.

use super::comparing;
use super::following::{Follow, Following};
use super::{
    ModelKind, Premises, Property, bank, fenced_lock, key_value, list_append, multi_register, mutex, queue, register,
    rule, set, versioned,
};
use crate::history::{Complaint, History};
use crate::linearizability::KeepGoing;
use crate::verdict::Verdict;

type Judge = fn(&History, &Premises, Property, KeepGoing) -> Result<Verdict, Complaint>;
type Compare = fn(&History, &Premises, KeepGoing) -> Result<Verdict, Complaint>;

/// How a history is judged: at once, and while it grows.
pub(super) struct Specification {
    pub(super) judge: Judge,
    /// Without a search through what happened when, where the history has to be linearizable.
    pub(super) compare: Option<Compare>,
    /// None for kinds that promise nothing to clients here.
    pub(super) follow: fn(&Premises, Property) -> Option<Box<dyn Follow>>,
}

fn apart(property: Property) -> bool {
    property == Property::Linearizable
}

fn one_register(
    history: &History,
    premises: &Premises,
    has_cas: bool,
    property: Property,
    keep_going: KeepGoing,
) -> Result<Verdict, Complaint> {
    match versioned::keyed(history) {
        Some(keyed) => Ok(rule(&versioned::case(history, keyed)?, property, keep_going)),
        None => Ok(rule(&register::case(history, premises, has_cas, apart(property))?, property, keep_going)),
    }
}

/// A model that is only checked as a whole, by search.
const fn searched(judge: Judge) -> Specification {
    Specification { judge, compare: None, follow: |_, _| None }
}

pub(super) fn specification(kind: ModelKind) -> Specification {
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
        ModelKind::KeyValue => Specification {
            follow: |premises, property| Some(Box::new(Following::new(key_value::plain(premises), property))),
            ..searched(|history, premises, property, keep_going| {
                Ok(rule(&key_value::case(history, premises, apart(property))?, property, keep_going))
            })
        },
        ModelKind::Queue => Specification {
            compare: Some(comparing::judge),
            ..searched(|history, premises, property, keep_going| {
                Ok(rule(&queue::case(history, premises, apart(property))?, property, keep_going))
            })
        },
        ModelKind::Mutex => Specification {
            follow: |premises, property| Some(Box::new(Following::new(mutex::model(premises), property))),
            ..searched(|history, premises, property, keep_going| {
                Ok(rule(&mutex::case(history, premises)?, property, keep_going))
            })
        },
        ModelKind::FencedLock => Specification {
            follow: |_, property| Some(Box::new(Following::new(fenced_lock::FencedLock, property))),
            ..searched(|history, _, property, keep_going| Ok(rule(&fenced_lock::case(history)?, property, keep_going)))
        },
        ModelKind::Bank => Specification {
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
