//! The story of a race between threads.

use describe::story::{Aftermath, Occurrence, Step};
use sim::NoteArg;
use text::{Text, text};

use crate::Mutex;
use crate::config::{ACQUIRED, BLOCKED, DEADLOCK, GAVE_UP, HANDED_OVER, UPDATE_LOST};
use crate::program::Instruction;
use crate::properties::machines;

/// A milestone names the thread first, and then the lock or the values.
fn argument(event: &Occurrence, index: usize) -> Text {
    match event.args.get(index) {
        Some(NoteArg::Text(text)) => text.clone(),
        Some(NoteArg::Number(number)) => Text::data(number),
        _ => Text::default(),
    }
}

pub fn steps(run: &Aftermath<'_, Mutex>) -> Vec<Step> {
    let first_lock = run.first(ACQUIRED).map(|event| argument(event, 1));
    let step = |event: &Occurrence| {
        let (thread, lock) = (argument(event, 0), argument(event, 1));
        let step = |kind, text| Step::new(kind, [event.node], text);
        Some(match event.milestone {
            ACQUIRED => {
                let kind = if first_lock.as_ref() == Some(&lock) { "first lock" } else { "second lock" };
                step(kind, text!("{thread} takes lock {lock}"))
            }
            BLOCKED => step("blocked", text!("{thread} needs lock {lock}, which is taken, so it waits")),
            DEADLOCK => step("deadlock", text!("Now each thread waits for a lock that a waiting thread holds"))
                .decisive()
                .ending(text!("deadlock: none of them can release its lock")),
            GAVE_UP => step(
                "gave up",
                text!("The holder is not done when {thread}'s wait for lock {lock} ends, so {thread} skips its work"),
            )
            .decisive()
            .ending(text!("{thread} gave up after {time} instead of hanging", time = run.elapsed())),
            HANDED_OVER => step("handover", text!("Lock {lock} is released, and passes to {thread}"))
                .ending(text!("the threads took turns")),
            UPDATE_LOST => {
                let value = argument(event, 2);
                step(
                    "overwritten",
                    text!("{thread} adds 1 to its outdated copy, and stores {value} over the other thread's result"),
                )
                .decisive()
                .ending(text!("one of the additions was lost"))
            }
            _ => return None,
        })
    };
    unguarded_reads(run).into_iter().chain(run.milestones.iter().filter_map(step)).collect()
}

fn unguarded_reads(run: &Aftermath<'_, Mutex>) -> Vec<Step> {
    let mut steps = Vec::new();
    for machine in machines(run.world) {
        let threads = (0..).zip(&machine.threads);
        let readers: Vec<_> = threads
            .filter(|(_, it)| it.instruction() == Some(Instruction::Store) && it.held_locks.is_empty())
            .collect();
        let Some((index, first)) = readers.first() else { continue };

        let (thread, value) = (machine.thread_id(*index).text(), first.register);
        steps.push(Step::new("read", [machine.me], text!("{thread} reads x = {value} without taking the lock")));
        if readers[1..].iter().any(|(_, other)| other.register == value) {
            let text = text!("Nothing stops the other thread, which also reads {value} before either has stored");
            steps.push(Step::new("second read", [machine.me], text));
        }
    }
    steps
}
