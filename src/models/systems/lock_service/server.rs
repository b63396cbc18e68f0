//! A server: a Zab replica of the lock table and, on the leader, the lessor that times leases and responds to clients.
//!
//! Every change to the table goes through the log, including lease expiry. The state machine reads no clock; only the
//! leader's clock proposes expiries.

use std::collections::VecDeque;

use lock_queue::message::LockCommand;
use lock_queue::{self, Lessor, LockQueue, Renewal};
use machines::key_value::Word;
use machines::lock_table::{Entry, LockTable, Op, Outcome, RequestId};
use sim::{Event, NodeId, Time};
use text::Text;
use zab::{self, Zab, Zxid};

use super::{Config, Ctx, LockService, Message, Output, Timer, config};

pub type Replica = zab::server::Server<LockTable>;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Server {
    config: Config,
    pub zab: Replica,
    pub lessor: Lessor,
    /// The server considers itself the established leader.
    pub is_leader: bool,
    /// Its uncommitted proposals, in log order.
    proposals: VecDeque<Proposal>,
    /// Seeded bug: the table with all proposals applied, from which clients get responses before the commit.
    speculative_table: LockTable,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Proposal {
    op: Op,
    /// The client's timestamp, to be echoed in the response.
    sent: Option<Time>,
}

/// A change of role during one step of the replica.
enum RoleChange {
    BecameLeader { epoch: u32, upto: Zxid },
    StoppedServing,
}

impl Server {
    pub fn boot(config: Config, stable: &zab::Stable<LockTable>, ctx: &mut Ctx<'_>) -> Server {
        let mut replica = None;
        ctx.embed::<Zab<LockTable>>(|ctx| replica = Some(Replica::boot(config.zab, stable, ctx)), |_, _| {});
        let Some(zab) = replica else { unreachable!("a child that is embedded steps") };
        let lessor = Lessor::new(config.locks);
        Server {
            config,
            zab,
            lessor,
            is_leader: false,
            proposals: VecDeque::new(),
            speculative_table: LockTable::default(),
        }
    }

    pub fn step(&mut self, event: Event<LockService>, ctx: &mut Ctx<'_>) {
        match event {
            Event::Message { from, body: Message::Lock(lock_queue::Message::Order(command)) } => {
                self.on_command(from, command, ctx);
            }
            Event::Timer(Timer::Lock(timer)) => self.on_lessor_timer(&timer, ctx),
            Event::Input(input) => {
                ctx.note(
                    "{0} is a server: send `{1}` to a client",
                    [ctx.me().into(), Text::verbatim(input.to_string()).into()],
                );
            }
            event => match super::zab_event(event) {
                Some(event) => self.step_zab(ctx, |zab, ctx| zab.step(event, ctx)),
                None => ctx.expect(false, "a server received an event meant for another role"),
            },
        }
    }

    /// Steps the replica. The leader announces the outcomes of each entry as it is delivered.
    fn step_zab(&mut self, ctx: &mut Ctx<'_>, step: impl FnOnce(&mut Replica, &mut zab::server::Ctx<'_, LockTable>)) {
        let Server { config, zab, lessor, is_leader, proposals, .. } = self;
        let (mut role_change, mut acquirers) = (None, Vec::new());
        ctx.embed::<Zab<LockTable>>(
            |ctx| step(zab, ctx),
            |output, ctx| match output {
                zab::Output::Established { epoch, last, .. } => {
                    role_change = Some(RoleChange::BecameLeader { epoch, upto: last })
                }
                zab::Output::StoppedServing => role_change = Some(RoleChange::StoppedServing),
                zab::Output::StartedServing { zxid, digest } => ctx.output(Output::Applied { zxid, digest }),
                zab::Output::Delivered { zxid, digest, response, .. } => {
                    ctx.output(Output::Applied { zxid, digest });
                    if *is_leader && !config.responds_before_commit {
                        let proposal = proposals.pop_front();
                        if let Some(Op::Acquire { request, .. }) = proposal.as_ref().map(|proposal| &proposal.op) {
                            acquirers.push(request.client);
                        }
                        let sent = proposal.and_then(|proposal| proposal.sent);
                        announce(lessor, response.0, Some(zxid), sent, false, ctx);
                    }
                }
                _ => {}
            },
        );
        for client in acquirers {
            self.with_lessor(ctx, None, |_, table, ctx| Lessor::report_deadlock(table, client, ctx));
        }
        match role_change {
            Some(RoleChange::BecameLeader { epoch, upto }) => self.become_leader(epoch, upto, ctx),
            Some(RoleChange::StoppedServing) if self.is_leader => self.step_down(ctx),
            Some(RoleChange::StoppedServing) | None => {}
        }
    }

    fn with_lessor(
        &mut self,
        ctx: &mut Ctx<'_>,
        at: Option<Zxid>,
        step: impl FnOnce(&mut Lessor, &LockTable, &mut lock_queue::Ctx<'_>),
    ) {
        let (lessor, table) = (&mut self.lessor, &self.zab.machine);
        ctx.embed::<LockQueue>(|ctx| step(lessor, table, ctx), |output, ctx| ctx.output(Output::Lock { at, output }));
    }

    /// Takes over as the established leader. Remaining lease times are not replicated, so all restart in full.
    fn become_leader(&mut self, epoch: u32, upto: Zxid, ctx: &mut Ctx<'_>) {
        self.is_leader = true;
        self.proposals.clear();
        self.speculative_table = self.zab.machine.clone();
        self.lessor = Lessor::new(self.config.locks);
        ctx.output(Output::BecameLeader { epoch, upto });
        ctx.mark(config::LEASES_RESTARTED);
        self.with_lessor(ctx, None, |lessor, table, ctx| lessor.promote(table, ctx));
    }

    fn step_down(&mut self, ctx: &mut Ctx<'_>) {
        self.is_leader = false;
        self.proposals.clear();
        self.with_lessor(ctx, None, |lessor, table, ctx| lessor.demote(table, ctx));
        self.lessor = Lessor::new(self.config.locks);
    }

    fn on_command(&mut self, from: NodeId, command: LockCommand, ctx: &mut Ctx<'_>) {
        if !self.is_leader {
            let leader = self.zab.known_leader();
            ctx.note("{0} is not the leader and redirects {1}", [ctx.me().into(), from.into()]);
            ctx.send(from, Message::Redirect { leader });
            return;
        }
        let Some(op) = command.op() else {
            if let LockCommand::Renew { request, resource, token, sent } = command {
                self.on_renew(request, &resource, token, sent, ctx);
            }
            return;
        };
        let is_retry = matches!(command, LockCommand::Acquire { retry: true, .. });
        let sent = match command {
            LockCommand::Accept { sent, .. } => Some(sent),
            _ => None,
        };
        self.propose(op, sent, is_retry, ctx);
    }

    fn on_renew(&mut self, request: RequestId, resource: &Word, token: u64, sent: Time, ctx: &mut Ctx<'_>) {
        let is_ending = |op: &Op| matches!(op, Op::Expire { token: ending, .. } if *ending == token);
        if self.proposals.iter().any(|proposals| is_ending(&proposals.op)) {
            ctx.note(
                "{0} ignores the renewal: it has already proposed to expire the lease of token {1}",
                [ctx.me().into(), token.into()],
            );
            return;
        }
        let mut renewal = None;
        self.with_lessor(ctx, None, |lessor, table, ctx| {
            renewal = Some(lessor.on_renew(request, resource, token, table, ctx));
        });
        match renewal {
            Some(Renewal::Accept(op)) => self.propose(op, Some(sent), false, ctx),
            Some(Renewal::Respond(notification)) => {
                let outcomes = vec![Outcome::Notify { request, resource: resource.clone(), notification }];
                announce(&mut self.lessor, outcomes, None, Some(sent), false, ctx);
            }
            None => {}
        }
    }

    fn on_lessor_timer(&mut self, timer: &lock_queue::Timer, ctx: &mut Ctx<'_>) {
        if !self.is_leader {
            return;
        }
        let mut ops = Vec::new();
        self.with_lessor(ctx, None, |lessor, table, ctx| ops = lessor.on_timer(timer, table, ctx));
        for op in ops {
            self.propose(op, None, false, ctx);
        }
    }

    /// Proposes an operation that changes the table, and responds once it is committed. One that changes nothing gets
    /// an immediate response.
    fn propose(&mut self, op: Op, sent: Option<Time>, is_retry: bool, ctx: &mut Ctx<'_>) {
        if self.proposals.iter().any(|proposals| proposals.op == op) {
            ctx.note("{0} has already proposed `{1}`", [ctx.me().into(), Text::verbatim(op.to_string()).into()]);
            return;
        }
        let rules = self.config.locks.rules;
        if self.config.responds_before_commit {
            let (outcomes, changed) = self.speculative_table.apply(&op, rules);
            announce(&mut self.lessor, outcomes, None, sent, is_retry, ctx);
            if changed {
                self.step_zab(ctx, |zab, ctx| zab.submit(Entry { op, rules }, ctx));
            }
            return;
        }
        let (outcomes, changed) = self.zab.machine.clone().apply(&op, rules);
        if !changed {
            announce(&mut self.lessor, outcomes, None, sent, is_retry, ctx);
            return;
        }
        self.proposals.push_back(Proposal { op: op.clone(), sent });
        self.step_zab(ctx, |zab, ctx| zab.submit(Entry { op, rules }, ctx));
    }
}

fn announce(
    lessor: &mut Lessor,
    outcomes: Vec<Outcome>,
    at: Option<Zxid>,
    sent: Option<Time>,
    is_retry: bool,
    ctx: &mut Ctx<'_>,
) {
    ctx.embed::<LockQueue>(
        |ctx| lessor.announce(outcomes, sent, is_retry, ctx),
        |output, ctx| ctx.output(Output::Lock { at, output }),
    );
}
