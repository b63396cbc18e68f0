//! Pending sync tasks. Changes to one client are merged, and an unacknowledged sync is retried.

use sim::{NodeId, Time};

use super::ClientId;
use super::config::SYNC_TIMEOUT;
use super::members::Members;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct SyncTask {
    pub to: NodeId,
    pub id: ClientId,
    /// When to send it or, once sent, when it times out.
    due: Time,
    /// Its request number, once sent.
    pub call: Option<u64>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct SyncTasks {
    tasks: Vec<SyncTask>,
    last_number: u64,
}

impl SyncTasks {
    /// Adds a task, or merges it into an unsent one for the same peer and client.
    pub fn add(&mut self, to: NodeId, id: ClientId, due: Time) {
        let unsent = self.tasks.iter_mut().find(|task| task.to == to && task.id == id && task.call.is_none());
        match unsent {
            Some(task) => task.due = task.due.min(due),
            None => self.tasks.push(SyncTask { to, id, due, call: None }),
        }
    }

    pub fn acknowledge(&mut self, call: u64) {
        self.tasks.retain(|task| task.call != Some(call));
    }

    pub fn next_due(&self) -> Option<Time> {
        self.tasks.iter().map(|task| task.due).min()
    }

    /// Returns the tasks to send now. A task for a peer that is not UP fails without being sent and is retried
    /// (`DistroClientTransportAgent.syncData`).
    pub fn take_due(&mut self, now: Time, members: &Members) -> Vec<SyncTask> {
        let timed_out = self.tasks.extract_if(.., |task| task.call.is_some() && task.due <= now);
        for task in timed_out.collect::<Vec<SyncTask>>() {
            self.add(task.to, task.id, now + SYNC_TIMEOUT);
        }
        let mut due = Vec::new();
        for task in self.tasks.iter_mut().filter(|task| task.due <= now) {
            if !members.is_up(task.to) {
                task.due = now + SYNC_TIMEOUT;
                continue;
            }
            self.last_number += 1;
            (task.call, task.due) = (Some(self.last_number), now + SYNC_TIMEOUT);
            due.push(task.clone());
        }
        due
    }

    /// Request numbers start above those of earlier incarnations.
    pub fn starting_at(now: Time) -> SyncTasks {
        SyncTasks { tasks: Vec::new(), last_number: now.0 }
    }
}
