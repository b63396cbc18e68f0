//! A server's connection to MySQL, and its startup, which needs that connection.

use raft::message::CLIENT_CHANNEL;
use sim::{Event, NodeId, Span, Time};
use text::Text;

use super::Server;
use crate::disk::Configurations;
use crate::errors::{self, Failure};
use crate::message::{Message, Sql};
use crate::state_machine::StateMachine;
use crate::{Config, Ctx, Input, Nacos, Timer, config};

/// How long a query waits for a connection (the pool's `connectionTimeout`), and then for its result (`queryTimeout`).
const TIMEOUT: Span = Span::seconds(3);
const RECONNECT_DELAY: Span = Span::millis(250);
/// A server that fails to start is started again after this time, as by a supervisor.
const RESTART_DELAY: Span = Span::seconds(10);

/// A connection pool with one connection.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct DataSource {
    pub mysql: NodeId,
    pub is_connected: bool,
    /// The pending queries. All have been sent while connected, and none otherwise.
    pub queries: Vec<Query>,
    last_number: u64,
}

/// A pending SQL statement.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Query {
    number: u64,
    pub sql: Sql,
    /// The client that waits for it, with its request number.
    pub requester: Option<(NodeId, u64)>,
    deadline: Time,
}

type FinishedQueries = Vec<(Query, Result<Configurations, Failure>)>;

impl DataSource {
    /// Whether an event belongs to the connection to MySQL.
    pub fn handles(&self, event: &Event<Nacos>) -> bool {
        match event {
            Event::Message { from: peer, .. } | Event::Connected { peer, .. } | Event::Disconnected { peer, .. } => {
                *peer == self.mysql
            }
            event => *event == Event::Timer(Timer::Sql),
        }
    }

    /// Sends a statement, connecting first if necessary. [`DataSource::step`] returns its result.
    pub fn execute(&mut self, sql: Sql, requester: Option<(NodeId, u64)>, ctx: &mut Ctx<'_>) {
        self.last_number += 1;
        let number = self.last_number;
        if self.is_connected {
            ctx.send(self.mysql, Message::Sql { number, sql: sql.clone() });
        } else {
            ctx.connect(self.mysql, CLIENT_CHANNEL);
        }
        self.queries.push(Query { number, sql, requester, deadline: ctx.monotonic() + TIMEOUT });
        self.set_timer(ctx);
    }

    /// Handles an event for which [`DataSource::handles`] is true, and returns the queries that it finished.
    pub fn step(&mut self, event: Event<Nacos>, ctx: &mut Ctx<'_>) -> FinishedQueries {
        let now = ctx.monotonic();
        let mut finished = FinishedQueries::new();
        match event {
            Event::Connected { .. } => {
                self.is_connected = true;
                for query in &mut self.queries {
                    query.deadline = now + TIMEOUT;
                    ctx.send(self.mysql, Message::Sql { number: query.number, sql: query.sql.clone() });
                }
            }
            Event::Message { body: Message::SqlResult { number, rows }, .. } => {
                let query = self.queries.extract_if(.., |query| query.number == number).next();
                finished.extend(query.map(|query| (query, Ok(rows))));
            }
            Event::Timer(_) if !self.is_connected => {
                let expired = self.queries.extract_if(.., |query| query.deadline <= now);
                finished.extend(expired.map(|query| (query, Err(Failure::rejected(errors::NO_JDBC_CONNECTION)))));
                if !self.queries.is_empty() {
                    ctx.connect(self.mysql, CLIENT_CHANNEL);
                }
            }
            Event::Timer(_) if self.queries.iter().all(|query| query.deadline > now) => {}
            // The connection broke, or a query timed out on it.
            Event::Timer(_) | Event::Disconnected { .. } if self.is_connected => {
                self.is_connected = false;
                ctx.close(self.mysql, CLIENT_CHANNEL);
                finished.extend(
                    self.queries.drain(..).map(|query| (query, Err(Failure::indeterminate(errors::LINK_FAILURE)))),
                );
            }
            _ => {}
        }
        self.set_timer(ctx);
        finished
    }

    fn set_timer(&self, ctx: &mut Ctx<'_>) {
        match self.queries.iter().map(|query| query.deadline.since(ctx.monotonic())).min() {
            Some(remaining) if self.is_connected => ctx.set_timer(Timer::Sql, remaining),
            Some(remaining) => ctx.set_timer(Timer::Sql, remaining.min(RECONNECT_DELAY)),
            None => ctx.cancel_timer(Timer::Sql),
        }
    }
}

/// A server that is loading all configurations from MySQL (`DumpService.dumpOperate`). It serves nothing until it has.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Startup {
    config: Config,
    stable: raft::Stable<StateMachine>,
    pub datasource: DataSource,
}

impl Startup {
    pub fn boot(config: Config, mysql: NodeId, stable: raft::Stable<StateMachine>, ctx: &mut Ctx<'_>) -> Startup {
        let mut datasource =
            DataSource { mysql, is_connected: false, queries: Vec::new(), last_number: ctx.monotonic().0 };
        datasource.execute(Sql::Select(None), None, ctx);
        Startup { config, stable, datasource }
    }

    /// Returns the server once it has started.
    pub fn step(&mut self, event: Event<Nacos>, ctx: &mut Ctx<'_>) -> Option<Server> {
        match event {
            Event::Input(Input::Stop) => ctx.exit(),
            Event::Timer(Timer::DumpAll) => self.datasource.execute(Sql::Select(None), None, ctx),
            event if self.datasource.handles(&event) => match self.datasource.step(event, ctx).pop()?.1 {
                Ok(rows) => {
                    return Some(Server::boot(self.config, &self.stable, Some((self.datasource.clone(), rows)), ctx));
                }
                Err(_) => {
                    ctx.mark_as(
                        config::START_FAILED,
                        "startup failed: {0}",
                        [Text::verbatim(errors::DUMP_FAILED).into()],
                    );
                    ctx.set_timer(Timer::DumpAll, RESTART_DELAY);
                }
            },
            _ => {}
        }
        None
    }
}
