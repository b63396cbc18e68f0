//! A server's part in locks, apart from the table: the scan for expired locks (`LockExpireScanner`), the cleanup after
//! a disconnect (`LockConnectionEventListener`), and the notification of waiters.

use distro::ClientId;
use machines::Machine;
use machines::key_value::Word;
use raft::describe::state::operations;
use sim::Span;

use super::Server;
use crate::message::Message;
use crate::state_machine::Request;
use crate::state_machine::locks::{Cause, LockEvent};
use crate::{Ctx, Output, Timer, config};

/// `nacos.lock.expire.scan.interval`
const SCAN_INTERVAL: Span = Span::seconds(1);

impl Server {
    /// Rebuilds the lock table at startup. Raft has replayed the log without this server's clock, by which old
    /// deadlines have passed.
    pub(super) fn replay_locks(&mut self, ctx: &mut Ctx<'_>) {
        let snapshot = &self.raft.snapshot;
        let mut machine = snapshot.state.clone();
        machine.clock = Some(ctx.wall());
        let first = snapshot.last_included.index + 1;
        let unapplied = operations(&self.raft.log, self.raft.applied + 1).count();
        let applied = operations(&self.raft.log, first).count() - unapplied;
        for (_, request) in operations(&self.raft.log, first).take(applied) {
            machine.apply(request);
        }
        self.raft.machine.locks = machine.locks;
        self.on_locks_changed(ctx);
    }

    /// Reports released locks, and notifies the waiters that are connected to this server.
    pub(super) fn on_locks_changed(&mut self, ctx: &mut Ctx<'_>) {
        for event in std::mem::take(&mut self.raft.machine.locks.events) {
            match event {
                LockEvent::Released { name, holder, cause } => {
                    if cause == Cause::Expiry {
                        self.report_expiry(name, ctx);
                    }
                    ctx.output(Output::LockReleased { holder, cause });
                }
                LockEvent::Available { name, connection } => {
                    if self.connections.iter().any(|other| other.id == connection) {
                        ctx.send(connection.client, Message::LockNotification { name });
                    }
                }
            }
        }
        self.schedule_lock_scan(ctx);
    }

    fn report_expiry(&self, name: Word, ctx: &mut Ctx<'_>) {
        ctx.note("{1} expires lock \"{0}\": its deadline has passed", [name.clone().into(), ctx.me().into()]);
        if self.raft.is_leader() {
            ctx.mark_as(config::LOCK_EXPIRED, "lock \"{0}\" expired", [name.into()]);
        }
    }

    /// Scans of an empty table are not simulated.
    fn schedule_lock_scan(&mut self, ctx: &mut Ctx<'_>) {
        if !self.is_lock_scan_scheduled && !self.raft.machine.locks.by_name.is_empty() {
            self.is_lock_scan_scheduled = true;
            ctx.set_timer(Timer::LockScan, SCAN_INTERVAL);
        }
    }

    /// Proposes the expiry of each lock whose deadline has passed. Followers do this too.
    pub(super) fn scan_locks(&mut self, ctx: &mut Ctx<'_>) {
        let (now, locks) = (ctx.wall(), &mut self.raft.machine.locks);
        locks.remove_unused(now);
        let expired = locks.by_name.iter().filter(|(_, lock)| lock.is_expired(now)).map(|(name, _)| name.clone());
        for name in expired.collect::<Vec<Word>>() {
            self.submit(Request::ExpireLock { name, proposed_at: now }, ctx);
        }
        self.is_lock_scan_scheduled = false;
        self.schedule_lock_scan(ctx);
    }

    /// Proposes the removal of a closed connection's locks and waiters. It is not repeated if it fails.
    pub(super) fn clean_up_locks(&mut self, connection: ClientId, ctx: &mut Ctx<'_>) {
        self.submit(Request::CleanUpLocks { connection, proposed_at: ctx.wall() }, ctx);
    }
}
