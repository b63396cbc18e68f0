//! The board: each thread's program, the shared variable and the locks.

use describe::ThreadView;
use describe::board::{Cell, Section, Status, TableRow};
use sim::World;
use text::{Text, text};

use super::ownership::thread_name;
use super::{program_view, register_text, thread_state_text};
use crate::machine::{FIRST_MACHINE, Machine};
use crate::memory::Lock;
use crate::program::LockName;
use crate::properties::{locks, machines};
use crate::{Mutex, Node};

pub fn sections(world: &World<Mutex>) -> Vec<Section> {
    let x =
        world.node(FIRST_MACHINE).map(|Node(machine)| TableRow::new([Cell::code("x"), Cell::code(machine.memory.x)]));
    let locks = locks(world).map(|(machine, name, lock)| lock_row(world, machine, name, lock)).collect();
    vec![
        Section::programs("Threads", machines(world).flat_map(|machine| programs(world, machine)).collect()),
        Section::table("Shared memory", &[], x.into_iter().collect()).or_else("memory lost"),
        Section::table("Locks", &["lock", "owner", "wait queue"], locks).or_else("no lock has been used"),
    ]
}

/// Prefixes a thread's or lock's name with its machine if there are several.
fn qualified(world: &World<Mutex>, machine: &Machine, name: String) -> String {
    if machine.config.machines > 1 { format!("{} {name}", world.roster().name(machine.me)) } else { name }
}

fn programs<'a>(world: &'a World<Mutex>, machine: &'a Machine) -> impl Iterator<Item = ThreadView> + 'a {
    (0..).zip(&machine.threads).map(|(index, thread)| {
        let view = program_view(world, machine, index, thread);
        // The column is narrow, and the lock table already shows the owners.
        let state = Text::clauses([thread_state_text(thread)].into_iter().chain(register_text(thread)));
        ThreadView { title: qualified(world, machine, view.title), state, ..view }
    })
}

fn lock_row(world: &World<Mutex>, machine: &Machine, name: LockName, lock: &Lock) -> TableRow {
    let thread = |id| thread_name(machine.config, id);
    let owner = match lock.owner {
        _ if lock.is_unrecoverable => Cell::status(Status::Critical, "unrecoverable"),
        Some(owner) if lock.is_inconsistent => {
            Cell::status(Status::Warning, text!("{owner}, inconsistent", owner = thread(owner)))
        }
        Some(owner) if lock.depth > 1 => {
            Cell::text(text!("{owner}, locked {count} times", owner = thread(owner), count = lock.depth))
        }
        Some(owner) => Cell::text(thread(owner)),
        None if lock.is_inconsistent => Cell::status(Status::Warning, "owner died"),
        None => Cell::status(Status::Absent, "free"),
    };
    let waiters = Cell::text(Text::list(lock.waiters.iter().map(|waiter| thread(*waiter))));
    TableRow::new([Cell::code(qualified(world, machine, name.to_string())), owner, waiters])
}
