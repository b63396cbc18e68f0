//! The stories of an abort, and of a blocked transaction and its resolution.

use describe::service::can_talk;
use describe::story::{Aftermath, Step};
use sim::{NodeId, Span};
use text::{Text, text};

use super::diagram::Progress;
use super::progress::current_transactions;
use super::waiting::servers;
use crate::TwoPhaseCommit;
use crate::config::{HEURISTIC_DECISION, PEER_IN_DOUBT, RESOLVED_BY_PEER};
use crate::coordinator::Phase;
use crate::reason::AbortReason;

type Run<'a> = Aftermath<'a, TwoPhaseCommit>;

/// A participant counts as blocked once it has been in doubt for this long.
const BLOCKED_AFTER: Span = Span::seconds(2);

pub fn steps(run: &Run<'_>) -> Vec<Step> {
    let is_forced = run.first(HEURISTIC_DECISION).is_some();
    let mut earlier = current_transactions(run.before).into_iter().map(|tx| Progress::of(run.before, tx));
    let unblocked = earlier.find(|it| it.in_doubt.iter().any(|id| is_forced || run.has_regained(*id, it.coordinator)));
    if let Some(before) = unblocked {
        return resolution(run, &before.in_doubt, &Progress::of(run.world, before.tx));
    }

    let Some(now) = Progress::current(run.world) else { return Vec::new() };
    let before = Progress::of(run.before, now.tx);
    let mut steps = Vec::from_iter(voting(run, &now));
    if before.record.decided_abort.is_empty() {
        steps.extend(abort(run, &now));
    }
    steps.extend(blocking(run, &now));
    if let Some(blocked) = run.actors("no decision").filter(|_| now.in_doubt.is_empty()) {
        steps.extend(resolution(run, &blocked[1..], &now));
    }
    steps
}

/// Phase one, which is told only while a fault is waiting for it.
fn voting(run: &Run<'_>, now: &Progress<'_>) -> Option<Step> {
    let is_armed = !run.world.failpoints().is_empty() || servers(run.world).any(|server| server.votes_no_next);
    let (coordinator, participants) = (run.name(now.coordinator), run.names(&now.participants));
    match now.global.filter(|_| is_armed)?.phase {
        Phase::Voting => {
            let text = text!("Phase 1: {coordinator} asks {participants} to vote. It needs a yes from each");
            Some(Step::new("prepare", now.participants.iter().copied().chain([now.coordinator]), text))
        }
        Phase::Deciding if now.participants.iter().all(|id| now.record.yes.contains(*id)) => {
            let text = text!("All vote yes. That is a promise: they may no longer abort on their own");
            Some(Step::new("all yes", now.participants.clone(), text))
        }
        _ => None,
    }
}

fn abort(run: &Run<'_>, now: &Progress<'_>) -> Vec<Step> {
    let Some(global) = now.global.filter(|_| run.world.host(now.coordinator).is_up()) else { return Vec::new() };
    let coordinator = run.name(now.coordinator);
    let is_reachable = |id: &NodeId| can_talk(run.world, now.coordinator, *id);

    let mut steps = Vec::new();
    if let Some(&id) = now.participants.iter().find(|id| !is_reachable(id) && !now.has_vote_of(**id)) {
        let text = text!("{fault}, and {coordinator} has no vote from it", fault = run.silence(id));
        steps.push(Step::new("no yes", [id, now.coordinator], text).while_true());
    } else if let Some(id) = now.record.no.iter().next() {
        steps.push(Step::new("no yes", [id], text!("{node} votes no", node = run.name(id))));
    }

    let Phase::Aborted(reason) = global.phase else { return steps };
    let text = match steps.is_empty() {
        _ if reason == AbortReason::ParticipantDisconnected => {
            text!("The connection has closed, so that yes will never come. {coordinator} decides to abort")
        }
        _ if reason == AbortReason::VoteTimeout => {
            text!("The wait times out. Without every yes, {coordinator} decides to abort")
        }
        false => text!("One missing yes is enough, so {coordinator} decides to abort"),
        true => text!("{coordinator} decides to abort: {reason}", reason = Text::from(reason.message())),
    };
    steps.push(Step::new("abort", [now.coordinator], text).decisive());

    let is_active =
        |id: &NodeId| servers(run.world).any(|server| server.me == *id && server.active.contains_key(&now.tx));
    let reached: Vec<NodeId> = now.participants.iter().copied().filter(is_reachable).collect();
    if !reached.iter().any(is_active) && now.record.committed.is_empty() {
        let text = text!("Phase 2: the participants that it reaches roll back, and keep no account locked");
        steps.push(
            Step::new("rolled back", reached, text).ending(text!("the transaction was aborted, and no money moved")),
        );
    }
    steps
}

fn blocking(run: &Run<'_>, now: &Progress<'_>) -> Vec<Step> {
    let is_blocked = |id: &NodeId| run.world.host(*id).is_up() && !can_talk(run.world, *id, now.coordinator);
    let is_on_its_way =
        |id: &NodeId| run.world.network().in_flight(now.coordinator, *id).any(|it| it.arrives_at.is_some());
    let blocked: Vec<NodeId> = now.in_doubt.iter().copied().filter(|id| is_blocked(id) && !is_on_its_way(id)).collect();
    if blocked.is_empty() {
        return Vec::new();
    }

    let (fault, nodes) = (run.silence(now.coordinator), run.names(&blocked));
    let text = match now.is_commit_logged() {
        true => text!("{fault}. Its decision to commit is on its disk, but has not reached {nodes}"),
        false => text!("{fault}, so {nodes} cannot get a decision after voting yes"),
    };
    let mut steps =
        vec![Step::new("no decision", [now.coordinator].into_iter().chain(blocked.clone()), text).while_true()];

    if let Some((id, peer)) = run.first(PEER_IN_DOUBT).and_then(|event| Some((event.node, event.subject()?))) {
        let text = text!(
            "{node} asks {peer}, which does not know the decision either",
            node = run.name(id),
            peer = run.name(peer)
        );
        steps.push(Step::new("asked", [id, peer], text));
    }

    let waited = servers(run.world).filter_map(|server| {
        Some(run.world.host(server.me).clock.monotonic(run.world.now()).since(server.active.get(&now.tx)?.since))
    });
    if waited.max() >= Some(BLOCKED_AFTER) {
        let text = text!("A guess could contradict the decision, so {nodes} must wait, with the accounts locked");
        let outcome = text!("the transaction is blocked until the decision arrives");
        steps.push(Step::new("blocked", blocked, text).decisive().ending(outcome));
    }
    steps
}

fn resolution(run: &Run<'_>, blocked: &[NodeId], now: &Progress<'_>) -> Vec<Step> {
    let (coordinator, nodes) = (run.name(now.coordinator), run.names(blocked));
    let mut steps = Vec::new();
    if blocked.iter().all(|id| run.has_regained(*id, now.coordinator)) {
        let text = text!("{nodes} can reach the coordinator again, still in doubt");
        steps.push(Step::new("reconnected", blocked.iter().copied().chain([now.coordinator]), text));
    }
    if let Some(event) = run.first(HEURISTIC_DECISION) {
        let text = text!(
            "{node} ends the transaction by command, without knowing {coordinator}'s decision",
            node = run.name(event.node)
        );
        steps.push(Step::new("forced", [event.node], text).decisive());
    } else if let Some(event) = run.first(RESOLVED_BY_PEER) {
        let text = text!("{node} learns the outcome from another participant", node = run.name(event.node));
        steps.push(Step::new("peer", [event.node], text).decisive());
    } else if now.global.is_none_or(|global| !global.is_undecided()) {
        let text = match now.is_commit_logged() {
            true => text!("{coordinator} logged a commit, so that is the answer for {nodes}"),
            false => text!("{coordinator} logged no commit, so the answer for {nodes} is to abort"),
        };
        steps.push(Step::new("answer", [now.coordinator], text).decisive());
    }

    let ended = now.record.committed.union(now.record.aborted);
    if blocked.iter().all(|id| ended.contains(*id)) {
        let outcome = match (now.record.committed.is_empty(), now.record.aborted.is_empty()) {
            (false, false) => text!("a transaction committed on only some servers"),
            (false, true) => text!("the transaction committed"),
            (true, _) => text!("the transaction was aborted, and no money moved"),
        };
        let text = text!("The transaction ends on {nodes}, which unlocks its accounts");
        steps.push(Step::new("resolved", blocked.to_vec(), text).ending(outcome));
    }
    steps
}
