//! What one state cannot tell, remembered for the claims.

use services::Address;
use sim::{Judgements, NodeId, What, Witness};
use text::{Inspect, text};

use super::Nacos;
use super::directory::Directory;
use super::directory::locks::News;

/// What nodes tell the ghost.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Output {
    Raft(raft::Output<Directory>),
    Distro(distro::Output),
    Service(services::Output),
    /// A server does not tell callers of this instance any more.
    Dropped(Address),
    /// A server has applied what became of a lock.
    Lock(News),
    /// A server was asked about ephemeral instances, and has answered by itself or turned the client away.
    EphemeralRequest {
        is_answered: bool,
    },
}

/// Locks that are remembered.
const LOCKS: usize = 64;

/// The claims that are judged here, as things happen.
#[derive(Clone, Copy)]
pub enum Judged {
    Answers,
    Locks,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Ghost {
    pub raft: raft::Ghost,
    pub distro: distro::Ghost,
    pub services: services::Ghost,
    /// The newest lock that was given, and the newest tokens of those that ended, by whoever had them.
    given: Vec<(u64, NodeId)>,
    pub judgements: Judgements,
}

impl Ghost {
    pub fn witness(&mut self, seen: &Witness<'_, Nacos>) {
        self.raft.witness(seen);
        self.distro.witness(seen);
        self.services.witness(seen);
        match seen.what {
            What::Output { output: Output::Dropped(address) } => self.services.on_dropped(*address, seen.now),
            What::Output { output: Output::EphemeralRequest { is_answered } } => {
                self.judgements.judge(Judged::Answers as u8, *is_answered, &[seen.node], || {
                    text!("rejected a request about ephemeral instances")
                });
            }
            // The first server to apply it tells what it was.
            What::Output { output: Output::Lock(News::Granted { to, token }) }
                if !self.given.iter().any(|(known, _)| known >= token) =>
            {
                let many = self.given.len().saturating_sub(LOCKS);
                self.given.drain(..many);
                self.given.push((*token, *to));
            }
            What::Output { output: Output::Lock(News::Released { token, by }) } => {
                let Some((_, holder)) = self.given.iter().find(|(known, _)| known == token) else { return };
                let is_right = by.is_none_or(|by| by == *holder);
                self.judgements.judge(Judged::Locks as u8, is_right, &[seen.node], || {
                    text!("let a client release a lock held by another client")
                });
            }
            _ => {}
        }
    }
}
