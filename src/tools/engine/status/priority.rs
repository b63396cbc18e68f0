//! Selects and orders the clauses of the sentence.

use text::text;
use worker_api::status::{StatusLevel, StatusTopic};

use super::cluster::Cluster;
use super::faults::Faults;
use super::{Clause, harm, locks, service};

pub(super) const MAX_CLAUSES: usize = 3;

type Rule = fn(&Findings<'_>) -> Option<Clause>;

/// The clauses in the order of the sentence, which is also the priority among equally serious ones. No rule depends on
/// its position.
const PRIORITIES: &[Rule] = &[
    |findings| harm::clause(findings.cluster),
    |findings| findings.faults.clause(),
    |findings| findings.deposed_leader.clone(),
    summary,
    |findings| known_problem(findings.cluster),
    |findings| findings.problem.clone(),
    |findings| findings.lock.clone(),
    |findings| findings.unserved_clients.clone(),
    failing_requests,
];

/// The input of the rules, with the clauses that other clauses depend on.
struct Findings<'a> {
    cluster: &'a Cluster<'a>,
    faults: Faults<'a>,
    lock: Option<Clause>,
    deposed_leader: Option<Clause>,
    problem: Option<Clause>,
    unserved_clients: Option<Clause>,
}

/// Returns every clause that applies, in the order of [`PRIORITIES`].
pub(super) fn clauses<'a>(cluster: &'a Cluster<'a>, mut faults: Faults<'a>) -> Vec<Clause> {
    // These two take over the fault of the node that they name, so that it is not named twice.
    let lock = locks::clause(cluster, &mut faults);
    let deposed_leader = service::deposed_leader(cluster, &mut faults);

    let problem = service::problem(cluster);
    let unserved_clients = service::unserved_clients(cluster, &faults);
    let findings = Findings { cluster, faults, lock, deposed_leader, problem, unserved_clients };
    PRIORITIES.iter().filter_map(|rule| rule(&findings)).collect()
}

/// Keeps at most [`MAX_CLAUSES`]: the faults, then the most serious clauses, then the earliest.
pub(super) fn keep_most_important(clauses: &mut Vec<Clause>) {
    while clauses.len() > MAX_CLAUSES {
        let rank = |index: &usize| (clauses[*index].topic == StatusTopic::Fault, clauses[*index].level);
        let least_important = (0..clauses.len()).rev().min_by_key(rank).unwrap_or_default();
        clauses.remove(least_important);
    }
}

fn summary(findings: &Findings<'_>) -> Option<Clause> {
    let details = [&findings.lock, &findings.deposed_leader, &findings.problem, &findings.unserved_clients];
    let has_details = details.into_iter().any(Option::is_some);
    let affects_servers = findings.faults.affects_servers();
    let summary = service::summary(findings.cluster, affects_servers, has_details)?;

    // Healthy servers would distract from a client's fault that another clause explains.
    let is_irrelevant = summary.level == StatusLevel::Healthy && !affects_servers && findings.faults.are_all_taken();
    (!is_irrelevant).then_some(summary)
}

pub(super) fn known_problem(cluster: &Cluster<'_>) -> Option<Clause> {
    let problem = cluster.frame.properties.iter().find_map(|property| property.known_problem.as_ref())?;
    let text = text!("known problem: {summary}", summary = problem.summary.clone());
    Some(Clause::problem(StatusLevel::Degraded, text))
}

/// Failing requests are reported only if no other clause explains them.
fn failing_requests(findings: &Findings<'_>) -> Option<Clause> {
    let is_explained = !findings.faults.are_minor() || findings.faults.are_all_taken() || findings.problem.is_some();
    service::failing_requests(findings.cluster).filter(|_| !is_explained)
}
