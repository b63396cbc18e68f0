//! Transaction ids, which are unique without coordination.
//!
//! The initial clients take ids round robin. A client that is added later has a range of its own, so that it does not
//! renumber the transactions of the others: c3 starts at tx300001.

use sim::{NodeId, Presence};

use super::config::Config;
use super::message::TxId;

const LATE_RANGE: u64 = 100_000;

fn initial_clients(config: &Config, presence: &Presence) -> u64 {
    let first = config.first_client();
    u64::from(presence.initial_count(first + config.clients) - presence.initial_count(first)).max(1)
}

/// Returns the id of a client's `nth` transaction, from 1.
pub fn transaction_id(config: &Config, presence: &Presence, client: NodeId, nth: u64) -> TxId {
    let number = u64::from(client.0 - config.first_client()) + 1;
    let initial = initial_clients(config, presence);
    TxId(if number <= initial { (nth - 1) * initial + number } else { number * LATE_RANGE + nth } as u32)
}

/// Returns the client that issued a transaction.
pub fn issuer(config: &Config, presence: &Presence, tx: TxId) -> NodeId {
    let id = u64::from(tx.0);
    let initial = initial_clients(config, presence);
    let is_late = (initial + 1..=u64::from(config.clients)).contains(&(id / LATE_RANGE));
    let index = if is_late { id / LATE_RANGE - 1 } else { id.saturating_sub(1) % initial };
    NodeId(config.first_client() + index as u16)
}
