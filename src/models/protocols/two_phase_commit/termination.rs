//! The cooperative termination protocol (Bernstein, Hadzilacos and Goodman, section 7.4).
//!
//! An in-doubt participant asks its coordinator and the other writers for the outcome. A peer that has ended the
//! transaction knows it, and one that has not voted yes decides by aborting. If all are in doubt, they block.

use sim::NodeId;

use super::Timer;
use super::config::PEER_IN_DOUBT;
use super::coordinator::Phase;
use super::disk::Outcome;
use super::message::{Message, TxId};
use super::node::{Ctx, Server, back_off};
use super::participant::BranchState;
use super::reason::AbortReason;

impl Server {
    /// Schedules the next inquiry, with exponential backoff.
    pub fn start_inquiry_timer(&mut self, tx: TxId, ctx: &mut Ctx<'_>) {
        let Some(active) = self.active.get_mut(&tx) else { return };
        let backoff = back_off(self.config.inquiry, active.inquiries);
        active.inquiries = active.inquiries.saturating_add(1).min(5);
        ctx.set_timer(Timer::Inquiry(tx), backoff);
    }

    pub fn on_inquiry_timer(&mut self, tx: TxId, ctx: &mut Ctx<'_>) {
        self.inquire_after_heuristic(tx, ctx);
        let Some(active) = self.active.get(&tx).filter(|active| active.state == BranchState::Prepared) else { return };
        if self.config.bugs.timeout_decides {
            self.note("{0} times out and aborts {1} unilaterally", tx, ctx);
            self.abort_branch(tx, ctx);
            return;
        }
        let (coordinator, writers) = (active.coordinator, active.writers.clone());
        // Only the first inquiry gets a note.
        if active.inquiries == 1 {
            self.note("{0} is still in doubt about {1} and asks for the outcome", tx, ctx);
        }
        self.send_or_connect(coordinator, Message::Inquiry { tx, coordinator }, ctx);
        if self.config.cooperative {
            let others = [self.me, coordinator];
            for &peer in writers.iter().filter(|peer| !others.contains(peer)) {
                self.send_or_connect(peer, Message::Inquiry { tx, coordinator }, ctx);
            }
        }
        self.start_inquiry_timer(tx, ctx);
    }

    /// Sends a newly connected peer every inquiry that it might be able to answer.
    pub fn send_inquiries_to(&mut self, peer: NodeId, ctx: &mut Ctx<'_>) {
        let in_doubt = self.active.iter().filter(|(_, active)| {
            let is_peer = self.config.cooperative && active.writers.contains(&peer);
            active.state == BranchState::Prepared && (active.coordinator == peer || is_peer)
        });
        let in_doubt: Vec<(TxId, NodeId)> = in_doubt.map(|(tx, active)| (*tx, active.coordinator)).collect();
        let heuristic = self.heuristics.iter().filter(|(_, heuristic)| heuristic.coordinator == peer);
        let heuristic: Vec<(TxId, NodeId)> = heuristic.map(|(tx, _)| (*tx, peer)).collect();
        for (tx, coordinator) in in_doubt.into_iter().chain(heuristic) {
            self.send_or_connect(peer, Message::Inquiry { tx, coordinator }, ctx);
        }
    }

    pub fn on_inquiry(&mut self, from: NodeId, tx: TxId, coordinator: NodeId, ctx: &mut Ctx<'_>) {
        let result =
            if coordinator == self.me { self.outcome_as_coordinator(tx) } else { self.outcome_as_participant(tx, ctx) };
        match result {
            InquiryResult::Commit => self.send_or_connect(from, Message::Decision { tx, commit: true }, ctx),
            InquiryResult::Abort => self.send_or_connect(from, Message::Decision { tx, commit: false }, ctx),
            InquiryResult::Unknown => self.send_or_connect(from, Message::Unknown { tx }, ctx),
            // The decision will be sent once it is made.
            InquiryResult::Undecided => true,
        };
    }

    /// Presumed abort: an unknown transaction never committed, or all participants have acknowledged it and cannot ask.
    fn outcome_as_coordinator(&self, tx: TxId) -> InquiryResult {
        match self.coordinated.get(&tx).map(|global| global.phase) {
            Some(Phase::Committed) => InquiryResult::Commit,
            Some(
                Phase::Working | Phase::Open | Phase::Voting | Phase::Prepared | Phase::Deciding | Phase::Delegated,
            ) => InquiryResult::Undecided,
            Some(Phase::Aborted(_) | Phase::Forgotten | Phase::Heuristic) | None => InquiryResult::Abort,
        }
    }

    fn outcome_as_participant(&mut self, tx: TxId, ctx: &mut Ctx<'_>) -> InquiryResult {
        match (self.active.get(&tx).map(|active| active.state), self.outcomes.get(tx)) {
            (Some(BranchState::Prepared | BranchState::ResolvingHeuristically), _)
            | (None, Some(Outcome::ReadOnly | Outcome::Heuristic { .. })) => InquiryResult::Unknown,
            (Some(BranchState::Committing), _) | (None, Some(Outcome::Committed)) => InquiryResult::Commit,
            (None, Some(Outcome::Aborted)) => InquiryResult::Abort,
            (Some(BranchState::Locking | BranchState::Working | BranchState::Preparing), _) => {
                self.vote_no_and_abort(tx, AbortReason::TerminationProtocol, ctx);
                InquiryResult::Abort
            }
            (None, None) if self.outcomes.covers(tx) => {
                // Its work was lost. Recording the abort keeps it from voting yes later.
                self.outcomes.insert(tx, Outcome::Aborted);
                InquiryResult::Abort
            }
            (None, None) => InquiryResult::Unknown,
        }
    }

    pub fn on_unknown(&mut self, from: NodeId, tx: TxId, ctx: &mut Ctx<'_>) {
        let Some(active) = self.active.get(&tx).filter(|active| active.state == BranchState::Prepared) else { return };
        ctx.mark_as(PEER_IN_DOUBT, "peer {1} does not know the outcome of tx{0}", [tx.0.into(), from.into()]);
        if active.inquiries <= 2 {
            ctx.note("{0} does not know the outcome of {1} either", [from.into(), tx.to_string().into()]);
        }
    }
}

/// The outcome of a transaction, as far as the inquired server knows.
enum InquiryResult {
    Commit,
    Abort,
    Unknown,
    Undecided,
}
