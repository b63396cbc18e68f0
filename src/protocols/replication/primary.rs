//! The primary: it orders the writes, feeds its backups, and answers once enough disks hold a write.

use litemap::LiteMap;
use sim::NodeId;
use text::Text;

use super::Timer;
use super::config;
use super::ghost::Output;
use super::join::Transfer;
use super::log::{Entry, Run, agreement};
use super::message::{BackupProgress, Message, Reply};
use super::node::{Ctx, Duty, Server};
use super::reason::Reason;
use super::waiting::Waiting;

/// Entries in one message, and entries under way to one backup.
const BATCH: usize = 16;
const WINDOW: u64 = 128;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Primary {
    pub followers: LiteMap<NodeId, Follower>,
    /// Who waits for which entry.
    pub waiting: LiteMap<u64, Waiting>,
    /// The last entry known to be on as many disks as the mode asks for.
    pub confirmed: u64,
    /// The last entry whose wait for backups has begun.
    pub timed: u64,
    /// Backups have taken too long, and until enough of them have caught up no write waits for them.
    pub is_alone: bool,
    /// What was in the log when this server began to lead. Reads wait until that is committed: some of it may have been
    /// acknowledged by a predecessor.
    pub inherited: u64,
    pub is_ready: bool,
}

/// A backup as its primary knows it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Follower {
    pub stage: Stage,
    /// The last entry sent, and the last that its disk is known to hold.
    pub sent: u64,
    pub held: u64,
    /// What it said last of how far it has written and performed.
    pub written: u64,
    pub applied: u64,
    /// Heartbeats since it was last heard.
    pub missed: u64,
    /// Calls in vain, for the back-off.
    pub attempts: u8,
    /// It has joined once it holds this.
    pub joins_at: Option<u64>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub enum Stage {
    /// No connection.
    #[default]
    Away,
    /// Told who leads; its answer is awaited.
    Greeted,
    /// Given a snapshot, part by part.
    Snapshot(Transfer),
    /// Given entries as they become durable here.
    Fed,
}

impl Follower {
    pub fn is_fed(&self) -> bool {
        self.stage == Stage::Fed
    }

    /// It was called, or has all of a snapshot. One that was paused may answer several calls at once.
    fn may_join(&self) -> bool {
        match &self.stage {
            Stage::Greeted => true,
            Stage::Snapshot(transfer) => transfer.is_confirmed(),
            Stage::Away | Stage::Fed => false,
        }
    }
}

impl Server {
    /// Begins to lead; the promotion is on disk.
    pub fn lead(&mut self, ctx: &mut Ctx<'_>) {
        let was_promoted = matches!(&self.duty, Duty::Backup(backup) if backup.was_promoted);
        let log = self.journal.log();
        let followers = self.others().map(|peer| (peer, Follower::default())).collect();
        let inherited = log.last().index;
        ctx.output(Output::BecamePrimary { promotion: self.promotion.number, runs: log.runs().to_vec() });
        let (confirmed, timed) = (self.committed, inherited);
        self.duty = Duty::Primary(Primary { followers, inherited, confirmed, timed, ..Primary::default() });
        self.begin_wait(inherited, ctx);
        ctx.cancel_timer(Timer::Silence);
        ctx.set_timer(Timer::Heartbeat, self.config.heartbeat);
        if was_promoted {
            ctx.mark(config::PROMOTED);
        }
        for peer in self.others() {
            if self.linked.contains(&peer) {
                self.greet(peer, ctx);
            } else {
                ctx.connect(peer, 0);
            }
        }
        for request in std::mem::take(&mut self.parked) {
            self.reply(&request, Reply::Refused(Reason::NotReady), ctx);
        }
        self.commit(ctx);
    }

    /// Ends to lead. Whoever waits is told that nobody knows.
    pub fn step_down(&mut self, why: Reason, ctx: &mut Ctx<'_>) {
        let Duty::Primary(primary) = std::mem::replace(&mut self.duty, Duty::Backup(super::backup::Backup::default()))
        else {
            return;
        };
        self.end_wait(primary.inherited, ctx);
        for (index, waiting) in primary.waiting {
            self.end_wait(index, ctx);
            self.reply(&waiting.request, Reply::Indeterminate(why), ctx);
        }
        ctx.cancel_timer(Timer::Heartbeat);
        for peer in self.others() {
            ctx.cancel_timer(Timer::Redial(peer));
        }
    }

    pub fn greet(&mut self, peer: NodeId, ctx: &mut Ctx<'_>) {
        let promotion = self.promotion.number;
        let Some(follower) = self.follower(peer) else { return };
        *follower = Follower { stage: Stage::Greeted, held: follower.held, ..Follower::default() };
        ctx.cancel_timer(Timer::Redial(peer));
        ctx.send(peer, Message::Lead { promotion });
    }

    pub fn follower(&mut self, peer: NodeId) -> Option<&mut Follower> {
        match &mut self.duty {
            Duty::Primary(primary) => primary.followers.get_mut(&peer),
            Duty::Backup(_) => None,
        }
    }

    /// What a backup says counts only under the promotion by which this server leads.
    pub fn hears(&mut self, from: NodeId, promotion: u64, ctx: &mut Ctx<'_>) -> Option<&mut Follower> {
        if promotion != self.promotion.number || matches!(self.duty, Duty::Backup(_)) {
            ctx.note(
                "{2} ignores {0}: it is not the primary of epoch {1}",
                [from.into(), promotion.into(), self.me.into()],
            );
            return None;
        }
        let follower = self.follower(from)?;
        follower.missed = 0;
        Some(follower)
    }

    pub fn on_alive(&mut self, from: NodeId, promotion: u64, applied: u64, ctx: &mut Ctx<'_>) {
        if let Some(follower) = self.hears(from, promotion, ctx) {
            follower.applied = applied;
        }
    }

    pub fn on_join(&mut self, from: NodeId, promotion: u64, runs: &[Run], floor: u64, ctx: &mut Ctx<'_>) {
        let Some(follower) = self.hears(from, promotion, ctx) else { return };
        if !follower.may_join() {
            ctx.note("{0} has already joined; its duplicate JOIN is ignored", [from.into()]);
            return;
        }
        let log = self.journal.log();
        let (agreed, theirs) = (agreement(log.runs(), runs), runs.last().map_or(0, |run| run.upto));
        if agreed < log.base() || agreed < floor {
            self.send_snapshot(from, agreed, ctx);
            return;
        }
        ctx.note(
            "The logs of {0} and {1} match up to {2}; {1} is at {3} and gets the missing entries",
            [self.me.into(), from.into(), agreed.into(), theirs.into()],
        );
        let target = self.journal.durable();
        let Some(follower) = self.follower(from) else { return };
        follower.stage = Stage::Fed;
        follower.sent = agreed;
        follower.held = follower.held.min(agreed);
        follower.joins_at = Some(target);
        // Even without entries: the backup learns where the logs part.
        self.append_to(from, ctx);
        self.feed(from, ctx);
        self.commit(ctx);
    }

    /// Sends what is on this disk and not yet with a backup. Only what is durable here ever leaves: so a primary that
    /// loses power never makes a second entry at a position that others know.
    pub fn feed(&mut self, peer: NodeId, ctx: &mut Ctx<'_>) {
        loop {
            let durable = self.journal.durable();
            let Some(follower) = self.follower(peer) else { return };
            if !follower.is_fed() || follower.sent >= durable || follower.sent >= follower.held + WINDOW {
                return;
            }
            self.append_to(peer, ctx);
        }
    }

    pub fn feed_all(&mut self, ctx: &mut Ctx<'_>) {
        for peer in self.others() {
            self.feed(peer, ctx);
        }
    }

    fn append_to(&mut self, peer: NodeId, ctx: &mut Ctx<'_>) {
        let (promotion, committed, durable) = (self.promotion.number, self.committed, self.journal.durable());
        let Some(sent) = self.follower(peer).map(|follower| follower.sent) else { return };
        let log = self.journal.log();
        let previous = log.at(sent).unwrap_or_default();
        let entries: Vec<Entry> = log
            .iter_from(sent + 1)
            .take_while(|(index, _)| *index <= durable)
            .take(BATCH)
            .map(|(_, entry)| entry.clone())
            .collect();
        let upto = sent + entries.len() as u64;
        if let Some(follower) = self.follower(peer) {
            follower.sent = upto;
        }
        ctx.send(peer, Message::Append { promotion, previous, entries, committed });
    }

    pub fn on_held(&mut self, from: NodeId, promotion: u64, reach: BackupProgress, ctx: &mut Ctx<'_>) {
        let Some(follower) = self.hears(from, promotion, ctx) else { return };
        follower.held = follower.held.max(reach.flushed);
        (follower.written, follower.applied) = (reach.written, reach.applied);
        if follower.joins_at.take_if(|target| *target <= reach.flushed).is_some() {
            ctx.mark_as(config::BACKUP_JOINED, "backup {0} joined", [from.into()]);
        }
        self.feed(from, ctx);
        self.commit(ctx);
    }

    /// The last entry that is on as many disks as the mode asks for.
    fn confirmed_point(&self, primary: &Primary) -> u64 {
        let mut held: Vec<u64> = primary.followers.values().map(|follower| follower.held).collect();
        held.sort_unstable();
        let durable = self.journal.durable();
        match self.config.needed() {
            0 => durable,
            needed => durable.min(held.into_iter().rev().nth(usize::from(needed) - 1).unwrap_or(0)),
        }
    }

    pub fn has_enough_backups(&self) -> bool {
        let Duty::Primary(primary) = &self.duty else { return false };
        let fed = primary.followers.values().filter(|follower| follower.is_fed()).count();
        fed >= usize::from(self.config.needed())
    }

    pub fn commit(&mut self, ctx: &mut Ctx<'_>) {
        let Duty::Primary(primary) = &self.duty else { return };
        self.on_confirmed(self.confirmed_point(primary), ctx);
        let Duty::Primary(primary) = &self.duty else { return };
        let (point, confirmed) = (self.commit_point(primary), primary.confirmed);
        if point > self.committed {
            self.committed = point;
            ctx.mark(config::WRITE_COMMITTED);
            if point > confirmed {
                ctx.output(Output::AppliedBeforeCommit);
            }
        }
        self.apply(ctx);
        self.answer_writers(ctx);
        let enough = self.has_enough_backups();
        let Duty::Primary(primary) = &mut self.duty else { return };
        let inherited = primary.inherited;
        if !primary.is_ready && (enough || primary.is_alone) && self.applied >= inherited {
            primary.is_ready = true;
            ctx.mark(config::PRIMARY_READY);
            self.end_wait(inherited, ctx);
        }
    }

    pub fn on_heartbeat(&mut self, ctx: &mut Ctx<'_>) {
        let Duty::Primary(primary) = &mut self.duty else { return };
        let patience = self.config.patience();
        let mut silent = Vec::new();
        let mut present = Vec::new();
        for (peer, follower) in primary.followers.iter_mut().filter(|(_, follower)| follower.stage != Stage::Away) {
            follower.missed += 1;
            if follower.missed > patience { silent.push(*peer) } else { present.push(*peer) }
        }
        ctx.set_timer(Timer::Heartbeat, self.config.heartbeat);
        ctx.broadcast(present, Message::Heartbeat { promotion: self.promotion.number, committed: self.committed });
        for peer in silent {
            ctx.close(peer, 0);
            self.linked.remove(&peer);
            self.on_backup_lost(peer, "heartbeat timeout", ctx);
        }
    }

    pub fn on_backup_lost(&mut self, peer: NodeId, why: &'static str, ctx: &mut Ctx<'_>) {
        let (heartbeat, limit) = (self.config.heartbeat, self.config.failure_timeout);
        let me = self.me;
        let Some(follower) = self.follower(peer) else { return };
        if follower.is_fed() {
            ctx.mark_as(config::BACKUP_LOST, "backup {0} lost", [peer.into()]);
            ctx.note(
                "{0} drops its connection to {1} ({2}) and will reconnect",
                [me.into(), peer.into(), Text::from(why).into()],
            );
        }
        let attempts = follower.attempts.saturating_add(1);
        *follower = Follower { held: follower.held, attempts, ..Follower::default() };
        let wait = heartbeat.times(1 << u64::from(attempts.min(4) - 1)).min(limit);
        ctx.set_timer(Timer::Redial(peer), wait);
    }

    pub fn on_redial(&mut self, peer: NodeId, ctx: &mut Ctx<'_>) {
        if matches!(self.duty, Duty::Primary(_)) && !self.linked.contains(&peer) {
            ctx.connect(peer, 0);
        }
    }
}
