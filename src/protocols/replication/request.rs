//! Requests of clients: who answers them, and when a read has to wait.

use machines::key_value::Op;
use sim::NodeId;

use super::config::{self, Durability, Reads};
use super::disk;
use super::log::{Entry, Position};
use super::message::{Message, Reply};
use super::node::{Ctx, Duty, Server};
use super::reason::Reason;
use super::waiting::Waiting;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Request {
    pub client: NodeId,
    pub number: u64,
    pub op: Op,
    pub session_position: Position,
}

/// Whether a server's history has what a client has seen.
enum Coverage {
    Has,
    MayYet,
    Never,
}

impl Server {
    pub fn on_request(&mut self, request: Request, ctx: &mut Ctx<'_>) {
        match self.coverage(request.session_position) {
            Coverage::Never => {
                ctx.note(
                    "{0} loses its session: it has seen position {1}, which {2} will never have",
                    [request.client.into(), request.session_position.to_string().into(), self.me.into()],
                );
                self.reply(&request, Reply::SessionLost, ctx);
            }
            coverage if request.op.is_read() => self.on_read(request, matches!(coverage, Coverage::Has), ctx),
            _ => self.on_write(request, ctx),
        }
    }

    fn on_read(&mut self, request: Request, has_seen: bool, ctx: &mut Ctx<'_>) {
        match &self.duty {
            Duty::Backup(backup) if self.config.reads == Reads::Primary || !backup.has_joined => {
                self.redirect(&request, ctx);
            }
            Duty::Primary(primary) if !primary.is_ready => {
                ctx.note("{0} rejects a read: its inherited log is not yet sufficiently replicated", [self.me.into()]);
                self.reply(&request, Reply::Refused(Reason::NotReady), ctx);
            }
            Duty::Primary(_) if request.session_position.promotion > self.promotion.number => {
                self.refuse_newer(&request, ctx)
            }
            _ if has_seen => {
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
                self.parked.retain(|parked| parked.client != request.client);
                self.parked.push(request);
            }
        }
    }

    fn on_write(&mut self, request: Request, ctx: &mut Ctx<'_>) {
        if matches!(self.duty, Duty::Backup(_)) {
            self.redirect(&request, ctx);
            return;
        }
        if request.session_position.promotion > self.promotion.number {
            self.refuse_newer(&request, ctx);
            return;
        }
        if self.config.durability == Durability::Required && !self.has_enough_backups() {
            ctx.mark(config::WRITE_REFUSED);
            ctx.note(
                "{0} rejects a write without logging it: too few backups are available ({1} required)",
                [self.me.into(), u32::from(self.config.needed()).into()],
            );
            self.reply(&request, Reply::Refused(Reason::TooFewBackups), ctx);
            return;
        }
        let entry = Entry { promotion: self.promotion.number, op: request.op.clone() };
        let index = self.journal.append(entry, ctx);
        ctx.sync(disk::LOG);
        if let Duty::Primary(primary) = &mut self.duty {
            primary.waiting.insert(index, Waiting::new(request));
        }
        if self.config.flaws.ack_before_sync {
            self.on_progress(ctx);
        }
    }

    fn refuse_newer(&mut self, request: &Request, ctx: &mut Ctx<'_>) {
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

    fn coverage(&self, session_position: Position) -> Coverage {
        let log = self.journal.log();
        let newest = match self.duty {
            Duty::Primary(_) => self.promotion.number,
            Duty::Backup(_) => log.last().promotion,
        };
        if log.holds(session_position) {
            if self.applied >= session_position.index { Coverage::Has } else { Coverage::MayYet }
        } else if newest > session_position.promotion {
            // The history under a later promotion began without it.
            Coverage::Never
        } else {
            Coverage::MayYet
        }
    }
}
