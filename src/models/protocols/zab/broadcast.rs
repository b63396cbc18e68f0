//! Broadcast (the paper's phase 3): the leader assigns each write a zxid, proposes it to its followers, and commits
//! proposals in order once a quorum has them on disk.

use std::collections::BTreeSet;

use sim::NodeId;

use super::config;
use super::ghost::Output;
use super::leader::{Leader, Proposal};
use super::learner::LearnerStage;
use super::log::{Command, Txn};
use super::machine::Machine;
use super::message::{Message, Reply, Request, Write};
use super::server::{Ctx, Phase, Server};
use super::storage;
use super::zxid::Zxid;

impl<M: Machine> Server<M> {
    /// Leader: proposes a client's write, or queues it.
    pub fn on_request(&mut self, request: Request<M>, ctx: &mut Ctx<'_, M>) {
        let limit = self.config.outstanding_limit;
        let Some(leader) = self.leader().filter(|leader| leader.is_established()) else {
            ctx.note("{0} drops a write request: it is not an established leader", [ctx.me().into()]);
            return;
        };
        if leader.outstanding.len() as u64 >= limit {
            leader.backlog.push_back(request);
        } else {
            self.propose(request, ctx);
        }
    }

    /// Assigns the next zxid, logs the transaction and sends it to the followers (`Leader.propose`).
    fn propose(&mut self, request: Request<M>, ctx: &mut Ctx<'_, M>) {
        let now = ctx.monotonic();
        let Some(leader) = self.leader() else { return };
        let Some(counter) = leader.counter.checked_add(1) else {
            self.return_to_looking("the zxid counter overflowed", ctx);
            return;
        };
        leader.counter = counter;
        let zxid = Zxid::new(leader.epoch, counter);
        let command = match request.write {
            Write::Op(op) => Command::Op(op),
            Write::Reconfig(change) => self.prepare_reconfig(&change, zxid, ctx),
        };
        let txn = Txn { zxid, client: request.client, xid: request.xid, command };
        ctx.output(Output::Proposed { zxid, txn: txn.digest() });
        let index = self.journal.append(txn.clone(), ctx);
        ctx.sync(storage::LOG_FILE);
        let quorum_configs = self.journal.quorum_configs().clone();
        let Some(leader) = self.leader() else { return };
        leader.outstanding.push_back(Proposal {
            index,
            zxid,
            quorum_configs,
            acks: BTreeSet::new(),
            pending_syncs: Vec::new(),
        });
        let followers = leader.forwarding_learners(false);
        for peer in &followers {
            if let Some(handler) = leader.learners.get_mut(peer).filter(|handler| handler.has_acked_new_leader) {
                handler.sync_limit_check.update_proposal(zxid, now);
            }
        }
        ctx.broadcast(followers, Message::Proposal(txn));
    }

    /// Leader: acknowledges its own proposals once they are durable (`AckRequestProcessor`).
    pub fn on_own_log_durable(&mut self, ctx: &mut Ctx<'_, M>) {
        let (me, durable) = (self.me, self.journal.durable_index());
        let Some(leader) = self.leader() else { return };
        for proposal in leader.outstanding.iter_mut().take_while(|proposal| proposal.index <= durable) {
            proposal.acks.insert(me);
        }
        self.try_to_commit(ctx);
    }

    /// Leader: counts a follower's ACK (`Leader.processAck`).
    pub fn on_ack(&mut self, from: NodeId, zxid: Zxid, ctx: &mut Ctx<'_, M>) {
        let Some(leader) = self.leader() else { return };
        let Some(handler) = leader.learners.get_mut(&from) else { return };
        handler.sync_limit_check.update_ack(zxid);
        if handler.is_observer {
            return;
        }
        if let Some(proposal) = leader.outstanding.iter_mut().find(|proposal| proposal.zxid == zxid) {
            proposal.acks.insert(from);
            self.try_to_commit(ctx);
        }
    }

    /// Commits proposals in order, up to the first one without a quorum (`Leader.tryToCommit`).
    fn try_to_commit(&mut self, ctx: &mut Ctx<'_, M>) {
        loop {
            let (bugs, limit) = (self.config.bugs, self.config.outstanding_limit);
            let Some(leader) = self.leader().filter(|leader| leader.may_commit()) else { return };
            let is_ready = |proposal: &Proposal| {
                let Proposal { quorum_configs, acks, .. } = proposal;
                let has_acked = |id| acks.contains(&id);
                quorum_configs.has_quorum(&has_acked)
                    || bugs.new_members_alone && quorum_configs.last_seen.has_quorum(&has_acked)
                    || bugs.commit_without_quorum && acks.contains(&ctx.me())
            };
            let Some(proposal) = leader.outstanding.pop_front_if(|proposal| is_ready(proposal)) else { return };
            self.commit(proposal, ctx);
            let is_below_limit = |leader: &Leader<M>| (leader.outstanding.len() as u64) < limit;
            let next =
                self.leader().filter(|leader| is_below_limit(leader)).and_then(|leader| leader.backlog.pop_front());
            if let Some(request) = next {
                self.propose(request, ctx);
            }
        }
    }

    fn commit(&mut self, proposal: Proposal, ctx: &mut Ctx<'_, M>) {
        let Phase::Leading(leader) = &self.phase else { return };
        let (followers, observers) = (leader.forwarding_learners(false), leader.forwarding_learners(true));
        let successor = self.commit_reconfig(&proposal, ctx);
        let Proposal { index, zxid, pending_syncs, .. } = proposal;
        let commit = match successor {
            Some(leader) => Message::CommitAndActivate { zxid, leader },
            None => Message::Commit { zxid },
        };
        ctx.broadcast(followers, commit);
        if let Some(txn) = self.journal.log().get(index).filter(|_| !observers.is_empty()) {
            let txn = txn.clone();
            let inform = match successor {
                Some(leader) => Message::InformAndActivate { txn, leader },
                None => Message::Inform(txn),
            };
            ctx.broadcast(observers, inform);
        }
        ctx.output(Output::Committed { zxid });
        ctx.mark_as(config::COMMITTED, "committed {0}", [ctx.arg(zxid)]);
        self.deliver(index, ctx);
        for (learner, client, xid) in pending_syncs {
            ctx.send(learner, Message::Sync { client, xid });
        }
    }

    /// Applies a committed transaction, and replies if its client is connected to this server.
    fn deliver(&mut self, index: u64, ctx: &mut Ctx<'_, M>) {
        let Some(txn) = self.journal.log().get(index) else {
            ctx.expect(false, "a committed transaction is missing from the log");
            return;
        };
        let (zxid, digest, client, xid) = (txn.zxid, txn.digest(), txn.client, txn.xid);
        let error = if let Command::Error(reason) = txn.command { Some(reason) } else { None };
        let Some(response) = self.apply_txn(index) else { return };
        self.committed = zxid;
        ctx.output(Output::Delivered {
            zxid,
            txn: digest,
            digest: self.machine.digest_after_operation(),
            response: response.clone(),
        });
        let reply = match error {
            Some(reason) => Reply::Refused { error: reason, at: zxid },
            None => Reply::Done { response, at: zxid },
        };
        self.on_write_committed(client, xid, zxid, reply, ctx);
        self.maybe_take_snapshot(ctx);
    }

    /// Leader: answers a `sync` after the outstanding proposals are committed. It does not contact a quorum.
    pub fn on_sync(&mut self, learner: NodeId, client: NodeId, xid: u64, ctx: &mut Ctx<'_, M>) {
        let Some(leader) = self.leader() else { return };
        match leader.outstanding.back_mut() {
            Some(newest) => newest.pending_syncs.push((learner, client, xid)),
            None => ctx.send(learner, Message::Sync { client, xid }),
        }
    }

    /// Follower: logs a proposal, or buffers it during synchronization.
    pub fn on_proposal(&mut self, txn: Txn<M>, ctx: &mut Ctx<'_, M>) {
        let last = self.journal.log().last().zxid;
        let (me, zxid) = (self.me, txn.zxid);
        if let Command::Reconfig(members) = &txn.command {
            self.journal.set_last_seen_config(members, ctx);
        }
        let Some(learner) = self.learner() else { return };
        match learner.stage {
            LearnerStage::Syncing | LearnerStage::Persisting | LearnerStage::AckedNewLeader => {
                learner.packets_not_logged.push_back(txn)
            }
            LearnerStage::Serving if zxid <= last => {
                ctx.note("{0} ignores duplicate proposal {1}", [me.into(), ctx.arg(zxid)]);
            }
            LearnerStage::Serving => {
                let index = self.journal.append(txn, ctx);
                ctx.sync(storage::LOG_FILE);
                if let Some(learner) = self.learner() {
                    learner.pending_txns.push_back(index);
                }
            }
            _ => ctx.expect(false, "a proposal arrived before synchronization"),
        }
    }

    /// Follower: acknowledges the proposals that have become durable.
    pub fn ack_durable_proposals(&mut self, ctx: &mut Ctx<'_, M>) {
        let durable = self.journal.durable_index();
        let Some(learner) = self.learner().filter(|learner| !learner.is_observer) else { return };
        let (leader, from) = (learner.leader, learner.acked_index + 1);
        learner.acked_index = learner.acked_index.max(durable);
        for (_, txn) in self.journal.log().iter_from(from).take_while(|(index, _)| *index <= durable) {
            ctx.send(leader, Message::Ack { zxid: txn.zxid });
        }
    }

    /// Follower: applies the next pending proposal, or records the zxid during synchronization.
    pub fn on_commit(&mut self, zxid: Zxid, ctx: &mut Ctx<'_, M>) {
        let Some(learner) = self.learner() else { return };
        match learner.stage {
            LearnerStage::Persisting | LearnerStage::AckedNewLeader
                if learner.packets_not_logged.is_empty() && learner.has_logged_all =>
            {
                self.return_to_looking(
                    "a COMMIT arrived during synchronization for a proposal that it had already \
                     logged (ZOOKEEPER-4394)",
                    ctx,
                );
            }
            LearnerStage::Syncing | LearnerStage::Persisting | LearnerStage::AckedNewLeader => learner.committed = zxid,
            LearnerStage::Serving => {
                let next = learner.pending_txns.front().copied();
                let is_next = next.and_then(|index| self.journal.log().zxid_at(index)) == Some(zxid);
                if let (true, Some(index)) = (is_next, next) {
                    if let Some(learner) = self.learner() {
                        learner.pending_txns.pop_front();
                    }
                    self.deliver(index, ctx);
                } else if self.committed < zxid {
                    ctx.expect(self.config.bugs.propose_to_synced_only, "a COMMIT arrived out of order");
                    self.return_to_looking("a COMMIT does not match the next pending proposal", ctx);
                }
            }
            _ => ctx.expect(false, "a COMMIT arrived before synchronization"),
        }
    }

    /// Observer: logs and applies a committed transaction.
    pub fn on_inform(&mut self, txn: Txn<M>, ctx: &mut Ctx<'_, M>) {
        let Some(learner) = self.learner() else { return };
        match learner.stage {
            LearnerStage::Syncing | LearnerStage::Persisting | LearnerStage::AckedNewLeader => {
                learner.committed = txn.zxid;
                learner.packets_not_logged.push_back(txn);
            }
            LearnerStage::Serving => {
                let index = self.journal.append(txn, ctx);
                ctx.sync(storage::LOG_FILE);
                self.deliver(index, ctx);
            }
            _ => ctx.expect(false, "an INFORM arrived before synchronization"),
        }
    }
}
