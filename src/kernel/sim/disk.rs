//! A node's disk: files of records, each durable up to its last completed sync.

use std::collections::VecDeque;
use std::sync::Arc;

use text::text;

use super::action::CrashKind;
use super::event::Event;
use super::id::NodeId;
use super::protocol::Protocol;
use super::queue::{EventKey, EventRank};
use super::random;
use super::trace::{Observer, TraceEvent};
use super::world::{NoEffect, World};

/// The durable state of a node and its unsynced writes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Disk<P: Protocol> {
    /// The state that would be recovered after a crash now.
    stable: Arc<P::Stable>,
    files: Vec<File<P>>,
    /// The copy that [`Fault::SaveDisk`](crate::Fault::SaveDisk) made.
    pub(super) saved: Option<Arc<P::Stable>>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct File<P: Protocol> {
    /// The number of durable records since the node booted.
    durable: u64,
    unsynced: VecDeque<P::Record>,
    syncing: Option<PendingSync>,
    /// Set if another sync must follow the current one: the trace entry that first requested it.
    next_sync_cause: Option<u32>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct PendingSync {
    /// The sync covers the records up to this number.
    upto: u64,
    cause: u32,
}

impl<P: Protocol> Default for File<P> {
    fn default() -> Self {
        File { durable: 0, unsynced: VecDeque::new(), syncing: None, next_sync_cause: None }
    }
}

impl<P: Protocol> File<P> {
    fn start_sync(&mut self, cause: u32) {
        self.syncing = Some(PendingSync { upto: self.durable + self.unsynced.len() as u64, cause });
    }
}

impl<P: Protocol> Default for Disk<P> {
    fn default() -> Self {
        Disk { stable: Arc::default(), files: Vec::new(), saved: None }
    }
}

impl<P: Protocol> Disk<P> {
    /// Returns the state that would be recovered after a crash now.
    #[inline]
    pub fn stable(&self) -> &P::Stable {
        &self.stable
    }

    /// Whether any sync is in progress. Unsynced records without a sync request do not count.
    pub fn is_syncing(&self) -> bool {
        self.syncing_files().next().is_some()
    }

    pub fn unsynced_count(&self) -> u32 {
        self.files.iter().map(|f| f.unsynced.len() as u32).sum()
    }

    /// Returns the records of a file that are not yet durable, oldest first.
    pub fn unsynced_records(&self, file: u8) -> impl Iterator<Item = &P::Record> {
        self.files.get(usize::from(file)).into_iter().flat_map(|f| f.unsynced.iter())
    }

    /// Returns the files with a sync in progress.
    pub fn syncing_files(&self) -> impl Iterator<Item = u8> + '_ {
        self.files.iter().enumerate().filter(|(_, file)| file.syncing.is_some()).map(|(number, _)| number as u8)
    }

    /// Returns the sync state for the fingerprint: the records that the current sync covers, and whether another follows.
    /// The count is relative to the durable prefix, so that different paths to the same state hash equally.
    pub(super) fn sync_progress(&self, file: u8) -> Option<(u64, bool)> {
        let file = self.files.get(usize::from(file))?;
        file.syncing.map(|request_sync| (request_sync.upto - file.durable, file.next_sync_cause.is_some()))
    }

    /// Returns how many records this incarnation has made durable, per file.
    pub(super) fn durable_counts(&self) -> Vec<u64> {
        self.files.iter().map(|file| file.durable).collect()
    }

    fn file_mut(&mut self, file: u8) -> &mut File<P> {
        let index = usize::from(file);
        if self.files.len() <= index {
            self.files.resize(index + 1, File::default());
        }
        &mut self.files[index]
    }

    pub(super) fn write(&mut self, file: u8, record: P::Record) {
        self.file_mut(file).unsynced.push_back(record);
    }

    /// Returns true if the sync starts now, false if it is queued behind the current one.
    fn request_sync(&mut self, file: u8, cause: u32) -> bool {
        let file = self.file_mut(file);
        if file.syncing.is_some() {
            file.next_sync_cause.get_or_insert(cause);
            return false;
        }
        file.start_sync(cause);
        true
    }

    /// Makes the current sync's records durable. Returns that sync, and whether another one starts now.
    fn complete_sync(&mut self, file: u8) -> Option<(PendingSync, bool)> {
        let stable = Arc::make_mut(&mut self.stable);
        let file = self.files.get_mut(usize::from(file))?;
        let done = file.syncing.take()?;
        while file.durable < done.upto {
            let Some(record) = file.unsynced.pop_front() else { break };
            P::replay(stable, &record);
            file.durable += 1;
        }
        let next_cause = file.next_sync_cause.take();
        if let Some(cause) = next_cause {
            file.start_sync(cause);
        }
        Some((done, next_cause.is_some()))
    }

    /// Fails the current sync and discards all unsynced records. Returns the trace entry that requested the sync.
    fn fail_sync(&mut self, file: u8) -> Option<u32> {
        let file = self.files.get_mut(usize::from(file))?;
        let failed = file.syncing.take()?;
        // Skip the discarded numbers, so that later records keep the numbers that `write` returned.
        file.durable += file.unsynced.len() as u64;
        file.unsynced.clear();
        file.next_sync_cause = None;
        Some(failed.cause)
    }

    /// Erases one file, or all with `None`.
    pub(super) fn wipe(&mut self, file: Option<u8>) {
        match file {
            Some(file) => P::erase(Arc::make_mut(&mut self.stable), file),
            None => self.stable = Arc::new(P::wiped_stable()),
        }
    }

    pub(super) fn save(&mut self) {
        self.saved = Some(Arc::clone(&self.stable));
    }

    /// Does nothing without a saved copy.
    pub(super) fn restore(&mut self) {
        if let Some(saved) = &self.saved {
            self.stable = Arc::clone(saved);
        }
    }

    /// Discards each file's unsynced suffix; with `torn`, only its second half.
    pub(super) fn crash(&mut self, torn: bool) {
        let stable = Arc::make_mut(&mut self.stable);
        for file in &mut self.files {
            if torn {
                let kept = file.unsynced.len().div_ceil(2);
                for record in file.unsynced.drain(..kept) {
                    P::replay(stable, &record);
                }
            }
            *file = File::default();
        }
    }
}

impl<P: Protocol> World<P> {
    pub(super) fn sync(&mut self, node: NodeId, file: u8, cause: u32) {
        if self.host_mut(node).disk.request_sync(file, cause) {
            self.schedule_sync(node, file);
        }
    }

    fn schedule_sync(&mut self, node: NodeId, file: u8) {
        let (now, seed) = (self.now, self.network_config.seed);
        let latency = self.network_config.disk_latency;
        let host = self.hosts.get_mut(node);
        let stream = || random::fold(&[3, u64::from(self.presence.stable_id(node)), u64::from(file)]);
        let bits = host.rng.sample(seed, u64::from(file), stream, now);
        let at = now + latency.sample(bits) + host.extra_sync_latency;
        let key = EventKey::new(at, EventRank::Persist, node, node, u32::from(file));
        let index = usize::from(file);
        if host.sync_keys.len() <= index {
            host.sync_keys.resize(index + 1, None);
        }
        host.sync_keys[index] = Some(key);
        self.queue.insert(key);
    }

    pub(super) fn persist(&mut self, node: NodeId, file: u8, observer: &mut dyn Observer<P>) -> Result<(), NoEffect> {
        if self.host(node).is_disk_failing {
            return self.handle_failed_sync(node, file, observer);
        }
        let host = self.host_mut(node);
        let Some((PendingSync { upto, cause }, has_next_sync)) = host.disk.complete_sync(file) else {
            return Err(NoEffect(text!("no sync of that file is in progress")));
        };
        if let Some(key) = host.sync_keys[usize::from(file)].take() {
            self.queue.remove(key);
        }
        if has_next_sync {
            self.schedule_sync(node, file);
        }
        self.cause = cause;
        self.cause = self.record(node, TraceEvent::Durable { file, upto }, observer);
        self.dispatch(node, Event::Durable { file, upto }, observer);
        Ok(())
    }

    fn handle_failed_sync(&mut self, node: NodeId, file: u8, observer: &mut dyn Observer<P>) -> Result<(), NoEffect> {
        let host = self.host_mut(node);
        let Some(cause) = host.disk.fail_sync(file) else {
            return Err(NoEffect(text!("no sync of that file is in progress")));
        };
        if let Some(key) = host.sync_keys[usize::from(file)].take() {
            self.queue.remove(key);
        }
        self.cause = cause;
        if P::SURVIVES_DISK_ERRORS && self.host(node).is_up() {
            self.report_disk_error(node, observer);
        } else {
            let template = "{0} exits after a disk write error";
            self.record(node, TraceEvent::Note { template, args: &[node.into()], is_report: false }, observer);
            self.crash(node, CrashKind::Process, observer);
        }
        Ok(())
    }
}
