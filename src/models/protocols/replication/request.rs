//! Client requests on a server: redirects, session checks, reads and the start of a write.

use machines::key_value::Op;
use sim::NodeId;

use super::config::{self, Durability, ReadRouting};
use super::disk;
use super::log::{Entry, Position};
use super::message::{Message, Reply};
use super::node::{Ctx, Server, ServerRole};
use super::pending_write::PendingWrite;
use super::reason::Reason;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Request {
    pub client: NodeId,
    pub number: u64,
    pub op: Op,
    pub session_position: Position,
}

/// The state of a client's session position on this server.
enum SessionCoverage {
    Applied,
    Pending,
    Lost,
}

impl Server {
    pub fn on_request(&mut self, request: Request, ctx: &mut Ctx<'_>) {
        match self.session_coverage(request.session_position) {
            SessionCoverage::Lost => {
                ctx.note(
                    "{0} loses its session: it has seen position {1}, which {2} will never have",
                    [request.client.into(), request.session_position.to_string().into(), self.me.into()],
                );
                self.reply(&request, Reply::SessionLost, ctx);
            }
            coverage if request.op.is_read() => {
                self.on_read(request, matches!(coverage, SessionCoverage::Applied), ctx)
            }
            _ => self.on_write(request, ctx),
        }
    }

    fn on_read(&mut self, request: Request, is_caught_up: bool, ctx: &mut Ctx<'_>) {
        match &self.role {
            ServerRole::Backup(backup) if self.config.reads == ReadRouting::Primary || !backup.has_joined => {
                self.redirect(&request, ctx);
            }
            ServerRole::Primary(primary) if !primary.is_ready => {
                ctx.note("{0} rejects a read: its inherited log is not yet sufficiently replicated", [self.me.into()]);
                self.reply(&request, Reply::Refused(Reason::NotReady), ctx);
            }
            ServerRole::Primary(_) if request.session_position.promotion > self.promotion.number => {
                self.reject_as_stale_primary(&request, ctx)
            }
            _ if is_caught_up => {
                let answer = self.machine.read(request.op.key());
                let at = self.applied_position();
                self.reply(&request, Reply::Done { answer, at }, ctx);
            }
            _ => {
                ctx.note(
                    "{0} delays a read: {1} has seen position {2}, but only {3} is applied",
                    [
                        self.me.into(),
                        request.client.into(),
                        request.session_position.to_string().into(),
                        self.applied_position().to_string().into(),
                    ],
                );
                self.delayed_reads.retain(|delayed| delayed.client != request.client);
                self.delayed_reads.push(request);
            }
        }
    }

    fn on_write(&mut self, request: Request, ctx: &mut Ctx<'_>) {
        if matches!(self.role, ServerRole::Backup(_)) {
            self.redirect(&request, ctx);
            return;
        }
        if request.session_position.promotion > self.promotion.number {
            self.reject_as_stale_primary(&request, ctx);
            return;
        }
        if self.config.durability == Durability::Required && !self.has_enough_backups() {
            ctx.mark(config::WRITE_REJECTED);
            ctx.note(
                "{0} rejects a write without logging it: too few backups are available ({1} required)",
                [self.me.into(), u32::from(self.config.required_acks()).into()],
            );
            self.reply(&request, Reply::Refused(Reason::TooFewBackups), ctx);
            return;
        }
        let entry = Entry { promotion: self.promotion.number, op: request.op.clone() };
        let index = self.journal.append(entry, ctx);
        ctx.sync(disk::LOG);
        if let ServerRole::Primary(primary) = &mut self.role {
            primary.pending_writes.insert(index, PendingWrite::new(request));
        }
        if self.config.bugs.ack_before_sync {
            self.on_log_flushed(ctx);
        }
    }

    fn reject_as_stale_primary(&mut self, request: &Request, ctx: &mut Ctx<'_>) {
        ctx.note(
            "{2} rejects the request: {0} has already seen the newer epoch {1}",
            [request.client.into(), request.session_position.promotion.into(), self.me.into()],
        );
        self.reply(request, Reply::Refused(Reason::StalePrimary), ctx);
    }

    fn redirect(&mut self, request: &Request, ctx: &mut Ctx<'_>) {
        ctx.note("{0} is a backup and redirects {1} to the primary", [self.me.into(), request.client.into()]);
        let primary = self.promotion.primary.filter(|primary| *primary != self.me);
        self.reply(request, Reply::Redirect { primary }, ctx);
    }

    pub fn reply(&mut self, request: &Request, reply: Reply, ctx: &mut Ctx<'_>) {
        ctx.send(request.client, Message::Reply { number: request.number, reply });
    }

    fn session_coverage(&self, session_position: Position) -> SessionCoverage {
        let log = self.journal.log();
        let newest = match self.role {
            ServerRole::Primary(_) => self.promotion.number,
            ServerRole::Backup(_) => log.last().promotion,
        };
        if log.contains(session_position) {
            if self.applied >= session_position.index { SessionCoverage::Applied } else { SessionCoverage::Pending }
        } else if newest > session_position.promotion {
            // The log of a later epoch does not contain it.
            SessionCoverage::Lost
        } else {
            SessionCoverage::Pending
        }
    }
}
