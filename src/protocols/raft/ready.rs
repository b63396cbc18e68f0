//! What is on disk before what leaves (`Ready`, `Advance`): votes and acknowledgements promise something, so they wait until
//! that is durable. One batch is written at a time, and what happens meanwhile is the next: a slow disk holds up a server's
//! heartbeats as well, as it does in etcd, whose loop waits for the write. A leader sends entries while it writes them.

use std::sync::Arc;

use sim::NodeId;

use super::config;
use super::log::{Place, Snapshot};
use super::machine::{KeyValue, Machine};
use super::message::Message;
use super::server::{Ctx, Server};
use super::storage::{HardState, Record, SNAP, WAL};

type Letter<M> = (NodeId, Message<M>);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Disk<M: Machine = KeyValue> {
    /// As it was last written.
    state: HardState,
    /// The first entry that is not written yet.
    unwritten: u64,
    /// The last entry that the disk holds.
    pub durable: u64,
    /// To be sent with the next batch, and once that is on disk.
    letters: Vec<Letter<M>>,
    promises: Vec<Letter<M>>,
    batch: Option<Batch<M>>,
    /// A state from the leader that the disk does not have yet, and whether its file is there.
    installing: Option<(Arc<Snapshot<M>>, bool)>,
    /// A snapshot of its own.
    saving: Option<Saving<M>>,
}

/// First its file is written, then the mark for it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Saving<M: Machine> {
    snapshot: Arc<Snapshot<M>>,
    file: u8,
    record: u64,
}

/// Written, and not yet durable.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Batch<M: Machine> {
    file: u8,
    /// The number of its last record.
    record: u64,
    last: u64,
    letters: Vec<Letter<M>>,
}

impl<M: Machine> Disk<M> {
    pub fn recovered(state: HardState, last: u64) -> Disk<M> {
        Disk {
            state,
            unwritten: last + 1,
            durable: last,
            letters: Vec::new(),
            promises: Vec::new(),
            batch: None,
            installing: None,
            saving: None,
        }
    }

    /// The log was cut off after this entry.
    pub fn on_cut(&mut self, index: u64) {
        self.unwritten = self.unwritten.min(index + 1);
        self.durable = self.durable.min(index);
    }

    pub fn is_writing(&self) -> bool {
        self.batch.is_some()
    }
}

impl<M: Machine> Server<M> {
    pub fn send(&mut self, to: NodeId, body: Message<M>) {
        self.tell_sent(to, &body);
        self.disk.letters.push((to, body));
    }

    /// Sent once all that this server holds now is on disk. To itself: counted then.
    pub fn promise(&mut self, to: NodeId, body: Message<M>) {
        self.tell_sent(to, &body);
        self.disk.promises.push((to, body));
    }

    pub fn install(&mut self, snapshot: Arc<Snapshot<M>>) {
        self.disk.on_cut(snapshot.place.index);
        self.disk.unwritten = snapshot.place.index + 1;
        self.disk.saving = None;
        self.disk.installing = Some((snapshot, false));
    }

    pub fn is_installing(&self) -> bool {
        self.disk.installing.is_some()
    }

    fn hard_state(&self) -> HardState {
        let vote = self.vote.filter(|_| !self.config.flaws.vote_not_persisted);
        HardState { term: self.term, vote, commit: self.committed }
    }

    /// Performs what is committed, writes what is new, and sends what may be sent, until there is nothing left to do or the
    /// disk has to be waited for.
    pub fn flush(&mut self, ctx: &mut Ctx<'_, M>) {
        while self.disk.batch.is_none() {
            self.apply(ctx);
            self.save_when_due(ctx);
            if let Some((snapshot, false)) = &self.disk.installing {
                let record = ctx.write(Record::Snapshot(Arc::clone(snapshot)));
                ctx.sync(SNAP);
                self.disk.batch = Some(Batch { file: SNAP, record, last: 0, letters: Vec::new() });
                return;
            }
            let (state, last) = (self.hard_state(), self.log.last().index);
            let (old, has_entries) = (self.disk.state, self.disk.unwritten <= last);
            let has_promised = (state.term, state.vote) != (old.term, old.vote);
            // The specification that steps are told to takes the commit index to be as durable as the rest.
            let must_wait =
                has_entries || has_promised || self.disk.installing.is_some() || (self.config.tla && state != old);
            let mut letters = std::mem::take(&mut self.disk.letters);
            let promises = std::mem::take(&mut self.disk.promises);
            if !must_wait && state == old && letters.is_empty() && promises.is_empty() {
                return;
            }
            self.tell("Ready");
            if self.is_leader() {
                for (to, body) in letters.drain(..) {
                    ctx.send(to, body);
                }
            }
            letters.extend(promises);
            let record = self.write(state, last, ctx);
            if must_wait {
                ctx.sync(WAL);
                if !self.config.flaws.ack_before_disk || self.disk.installing.is_some() {
                    self.disk.batch = Some(Batch { file: WAL, record, last, letters });
                    return;
                }
                self.disk.durable = last;
            }
            self.deliver(letters, ctx);
        }
    }

    fn write(&mut self, state: HardState, last: u64, ctx: &mut Ctx<'_, M>) -> u64 {
        let mut record = 0;
        if let Some((snapshot, true)) = &self.disk.installing {
            record = ctx.write(Record::SnapshotMarker { place: snapshot.place, prefix: snapshot.prefix });
        }
        for (index, entry) in self.log.iter_from(self.disk.unwritten) {
            record = ctx.write(Record::Entry { index, entry: entry.clone() });
        }
        self.disk.unwritten = last + 1;
        if state != self.disk.state {
            record = ctx.write(Record::State(state));
            self.disk.state = state;
        }
        record
    }

    fn deliver(&mut self, letters: Vec<Letter<M>>, ctx: &mut Ctx<'_, M>) {
        for (to, body) in letters {
            if to == self.me {
                self.on_message(to, body, ctx);
            } else {
                ctx.send(to, body);
            }
        }
    }

    pub fn on_durable(&mut self, file: u8, upto: u64, ctx: &mut Ctx<'_, M>) {
        if self.disk.saving.as_ref().is_some_and(|saving| saving.file == file && saving.record <= upto) {
            self.on_saved(ctx);
        }
        let Some(batch) = self.disk.batch.take_if(|batch| batch.file == file && batch.record <= upto) else { return };
        if file == SNAP {
            if let Some((_, has_file)) = &mut self.disk.installing {
                *has_file = true;
            }
            return;
        }
        // What was cut off meanwhile is not written yet.
        self.disk.durable = batch.last.min(self.disk.unwritten - 1);
        if let Some((snapshot, _)) = self.disk.installing.take_if(|(_, has_file)| *has_file) {
            self.machine = snapshot.state.clone();
            self.applied = snapshot.place.index;
            self.snapshot = snapshot;
            ctx.note("{0} installs the leader's snapshot", [self.me.into()]);
            ctx.mark(config::SNAPSHOT_INSTALLED);
        }
        self.deliver(batch.letters, ctx);
    }

    /// A snapshot of one's own is taken every so many entries, beside the rest.
    fn save_when_due(&mut self, ctx: &mut Ctx<'_, M>) {
        let is_due = self.applied >= self.snapshot.place.index + self.config.snapshot_count;
        if !is_due || self.applied > self.disk.durable || self.disk.saving.is_some() || self.is_installing() {
            return;
        }
        let snapshot = Arc::new(self.state_now());
        let record = ctx.write(Record::Snapshot(Arc::clone(&snapshot)));
        ctx.sync(SNAP);
        self.disk.saving = Some(Saving { snapshot, file: SNAP, record });
    }

    pub fn state_now(&self) -> Snapshot<M> {
        let index = self.applied;
        Snapshot {
            place: Place { term: self.log.term_at(index).unwrap_or_default(), index },
            prefix: self.log.prefix(index).unwrap_or_default(),
            members: if self.config.members_appended { self.members_upto(index) } else { self.members.clone() },
            state: self.machine.clone(),
        }
    }

    /// The file is there, so the log may say so. Once it does, of what stands before some entries stay for followers that are
    /// late.
    fn on_saved(&mut self, ctx: &mut Ctx<'_, M>) {
        let Some(Saving { snapshot, file, .. }) = self.disk.saving.take() else { return };
        if file == SNAP {
            let record = ctx.write(Record::SnapshotMarker { place: snapshot.place, prefix: snapshot.prefix });
            ctx.sync(WAL);
            self.disk.saving = Some(Saving { snapshot, file: WAL, record });
            return;
        }
        self.log.forget_upto(snapshot.place.index.saturating_sub(self.config.catch_up));
        self.snapshot = snapshot;
        ctx.mark(config::SNAPSHOT_TAKEN);
    }
}
