//! The clauses for a run whose subject is the calls to a service.

use describe::board::Status;
use describe::calls::CallClause;
use text::text;
use worker_api::status::{StatusLevel, StatusTopic};

use super::cluster::Cluster;
use super::faults::Faults;
use super::priority::{MAX_CLAUSES, known_problem};
use super::{Clause, harm, service};

/// The registry is mentioned only if it has a problem. Callers keep their lists without it, so that is no outage.
pub(super) fn clauses(cluster: &Cluster<'_>, faults: &Faults<'_>) -> Vec<Clause> {
    let is_unavailable = faults.affects_servers() && cluster.service.serving.is_empty();
    let registry = if is_unavailable {
        Some(Clause::problem(StatusLevel::Degraded, text!("the registry cannot change its list")))
    } else {
        let problem =
            service::problem(cluster).filter(|it| faults.affects_servers() || it.level == StatusLevel::Harmed);
        problem.map(|clause| match clause.level {
            StatusLevel::Unavailable => Clause { level: StatusLevel::Degraded, ..clause },
            _ => clause,
        })
    };

    let causes = [harm::clause(cluster), faults.clause(), known_problem(cluster).or(registry)];
    let mut clauses: Vec<Clause> = causes.into_iter().flatten().chain(cluster.calls.iter().map(call_clause)).collect();

    // The last clause tells how the calls fare, and always stays.
    while clauses.len() > MAX_CLAUSES {
        clauses.remove(clauses.len() - 2);
    }
    clauses
}

fn call_clause(CallClause { status, text }: &CallClause) -> Clause {
    let level = match status {
        Status::Critical => StatusLevel::Unavailable,
        Status::Warning => StatusLevel::Degraded,
        _ => return Clause::normal(text.clone()),
    };
    Clause { text: text.clone(), level, topic: StatusTopic::Calls }
}
