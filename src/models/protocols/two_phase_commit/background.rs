//! The background workload: the clients pass an amount around the participants' accounts.

use machines::bank::{Account, Transaction};
use sim::background::{BackgroundRequests, BackgroundWorkload, Turn};
use sim::{Span, World};

use super::{Role, TwoPhaseCommit};

pub const WORKLOAD: BackgroundWorkload<TwoPhaseCommit> = BackgroundWorkload {
    interval: Span::seconds(2),
    clients: |world| world.roster().with_role(&Role::Client),
    requests: BackgroundRequests::RoundRobin(|world, turn| Some(transfer(world, turn).to_string())),
};

fn transfer(world: &World<TwoPhaseCommit>, turn: Turn) -> Transaction {
    let accounts = u64::from(world.config().participants).max(2);
    let number = turn.round * turn.client_count + turn.index;
    let account = |number: u64| Account((number % accounts) as u8);
    Transaction::Transfer { from: account(number), to: account(number + 1), amount: 10 }
}
