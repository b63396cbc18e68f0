//! Fuzzing with commands and options that the standard workloads do not reach.

use lab::testing::{fuzz_with, fuzz_with_commands};

use super::SYSTEM;

#[test]
fn properties_hold_with_elections_watches_and_maintenance() {
    let commands = [
        "c1 campaign boss",
        "c2 campaign boss",
        "c1 lock printer",
        "c3 lock printer",
        "c3 write printer page",
        "c3 unlock printer",
        "c1 put x 1",
        "c2 put y 2",
        "c3 del y",
        "c1 cache x",
        "c2 watch y",
        "c3 watch x --rev=2",
        "c2 compact 4",
        "c1 register x1 a",
        "c2 alarm disarm",
        "c3 defrag",
    ];
    fuzz_with_commands(SYSTEM, &[("clients", "3")], &commands, 1..61, |_, _| {});
}

#[test]
fn properties_hold_with_instances_and_callers() {
    fuzz_with(SYSTEM, services::testing::FUZZ_OPTIONS, 1..21);
}

#[test]
fn properties_hold_with_the_remedies_of_callers() {
    let remedies = [("retry_on", "untried"), ("max_fails", "1"), ("fail_timeout", "1s"), ("breaker", "on")];
    fuzz_with(SYSTEM, &[services::testing::FUZZ_OPTIONS, &remedies].concat(), 1..21);
}
