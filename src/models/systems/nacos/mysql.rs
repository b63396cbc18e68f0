//! The external database of `option storage mysql`: one node with the table `config_info`.

use machines::key_value::Word;
use sim::{Event, NodeId};

use super::disk::{CONFIG_FILE, Configurations, Record};
use super::message::Sql;
use super::{Ctx, Input, Message, Nacos};

/// The database process. It commits and acknowledges a write once the write is durable.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Mysql {
    /// The committed rows.
    pub rows: Configurations,
    uncommitted: Vec<Transaction>,
}

/// A write that is waiting for its disk sync.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Transaction {
    record: u64,
    server: NodeId,
    number: u64,
    key: Word,
    value: Word,
}

impl Mysql {
    pub fn boot(rows: Configurations) -> Mysql {
        Mysql { rows, uncommitted: Vec::new() }
    }

    pub fn step(&mut self, event: Event<Nacos>, ctx: &mut Ctx<'_>) {
        match event {
            Event::Message { from, body: Message::Sql { number, sql: Sql::Upsert { key, value } } } => {
                let record = ctx.write(Record::Config { key: key.clone(), value: Some(value.clone()) });
                ctx.sync(CONFIG_FILE);
                self.uncommitted.push(Transaction { record, server: from, number, key, value });
            }
            Event::Message { from, body: Message::Sql { number, sql: Sql::Select(key) } } => {
                let mut rows = self.rows.clone();
                rows.retain(|other, _| key.as_ref().is_none_or(|key| key == other));
                ctx.send(from, Message::SqlResult { number, rows });
            }
            Event::Durable { upto, .. } => {
                for Transaction { server, number, key, value, .. } in
                    self.uncommitted.extract_if(.., |transaction| transaction.record <= upto)
                {
                    self.rows.insert(key, value);
                    ctx.send(server, Message::SqlResult { number, rows: Configurations::new() });
                }
            }
            Event::Input(Input::Stop) => ctx.exit(),
            _ => {}
        }
    }
}
