//! Unsafe recovery from the permanent loss of a majority: a server is restarted with a configuration that no quorum
//! agreed to. Entries that only the lost servers had are gone, even if they were committed.
//!
//! The server replaces its log with a snapshot that has the new configuration. The first leader elected under it
//! appends the difference from the old configuration, so that servers that were not restarted switch to it too.

use std::fmt;
use std::sync::Arc;

use sim::NodeId;
use text::{Inspect, Text, text};

use super::config;
use super::ghost::Output;
use super::log::{Command, EntryId, Log, Snapshot};
use super::machine::Machine;
use super::members::{Change, parse_server};
use super::server::{Ctx, Server};
use super::storage::Record;

#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Recovery {
    /// etcd's `--force-new-cluster`: discards uncommitted entries and makes this server the only member.
    ForceNewCluster,
    /// hashicorp/raft's `RecoverCluster` with a `peers.json`: applies the whole log, committed or not, and makes these
    /// servers the voters.
    Peers(Vec<NodeId>),
}

impl Recovery {
    /// Parses `--force-new-cluster` or `--peers n4 n5 n6`.
    ///
    /// # Errors
    /// The flag is unknown, or the list of peers is empty, invalid or has a duplicate.
    pub fn parse(flags: &str) -> Result<Recovery, Text> {
        match flags.split_whitespace().collect::<Vec<&str>>().as_slice() {
            ["--force-new-cluster"] => Ok(Recovery::ForceNewCluster),
            ["--peers", names @ ..] if !names.is_empty() => {
                let mut peers = Vec::new();
                for name in names {
                    let id = parse_server(name)?;
                    match peers.binary_search(&id) {
                        Ok(_) => return Err(text!("duplicate peer `{name}`", name = Text::data(name))),
                        Err(position) => peers.insert(position, id),
                    }
                }
                Ok(Recovery::Peers(peers))
            }
            _ => Err(text!("invalid start flags `{flags}`; expected `--force-new-cluster` or `--peers n1 n2`")),
        }
    }
}

impl fmt::Display for Recovery {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Recovery::ForceNewCluster => f.write_str("--force-new-cluster"),
            Recovery::Peers(peers) => {
                f.write_str("--peers")?;
                peers.iter().try_for_each(|id| write!(f, " n{}", id.0 + 1))
            }
        }
    }
}

impl<M: Machine> Server<M> {
    /// Forces a new configuration. Must be called directly after [`Server::boot`]. Does nothing, and says so, if the
    /// log is empty or a peer is not a server of this cluster.
    pub fn recover(&mut self, recovery: &Recovery, ctx: &mut Ctx<'_, M>) {
        let last = self.log.last_index();
        let (voters, index) = match recovery {
            Recovery::ForceNewCluster => (vec![self.me], self.committed),
            Recovery::Peers(peers) => (peers.clone(), last),
        };
        let args = [self.me.into(), Text::verbatim(recovery).into()];
        let is_in_second_cluster = self.config.is_in_second_cluster(self.me);
        if voters
            .iter()
            .any(|id| !self.config.is_server(*id) || self.config.is_in_second_cluster(*id) != is_in_second_cluster)
        {
            return ctx.report("{0} ignores `{1}`: unknown server", args);
        }
        if last == 0 {
            return ctx.report("{0} ignores `{1}`: it has no Raft state to recover from", args);
        }
        if index < last {
            ctx.note(
                "{0} discards its uncommitted entries (entries removed: {1})",
                [self.me.into(), (last - index).into()],
            );
            ctx.write(Record::Truncate { after: index });
        }
        let mut state = self.machine.clone();
        for (_, entry) in self.log.iter_from(self.applied + 1).take_while(|(entry_index, _)| *entry_index <= index) {
            if let Some(Command::Execute(op)) = entry.request.as_ref().map(|request| &request.command) {
                state.apply(op);
            }
        }
        let snapshot = Snapshot {
            last_included: EntryId { term: self.log.term_at(index).unwrap_or_default(), index },
            prefix_hash: self.log.prefix_hash(index).unwrap_or_default(),
            members: self.members_at(index).force(&voters),
            // Encoding drops the notifications that the machine has queued for the embedding server.
            state: M::decode(&state.encode()),
        };
        self.log = Log::starting_after(snapshot.last_included, snapshot.prefix_hash);
        self.committed = index;
        self.members = snapshot.members.clone();
        self.install_snapshot(Arc::new(snapshot), true);
        ctx.output(Output::Recovering { voters });
        ctx.mark_as(config::RECOVERED, "forced a new configuration at index {0}", [index.into()]);
        self.flush(ctx);
    }

    /// Replicates a forced configuration as single-server changes, which change nothing on a server that has it.
    pub(crate) fn append_forced_changes(&mut self, ctx: &mut Ctx<'_, M>) {
        for step in self.members.forced.clone() {
            self.append_own_change(Change(vec![step]), ctx);
        }
    }
}
