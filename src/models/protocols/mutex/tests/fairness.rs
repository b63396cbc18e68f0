//! The cost of a fair lock compared with a barging one. Both satisfy every invariant.

use sim::{NodeId, Span};

use super::Run;
use crate::Node;

const ROUNDS: usize = 10;

/// Runs three threads that each lock ten times. Returns the milliseconds until all have finished, and until the second
/// thread first gets the lock.
fn measure(handover: &str) -> (u64, u64) {
    let mut run = Run::new(1, &[("handover", handover), ("threads", "3")], &[]);
    let program = ["lock a; add; unlock a"; ROUNDS].join("; ");
    for thread in 1..=3 {
        run.input(0, &format!("t{thread} {program}"));
    }
    let mut first_turn = None;
    loop {
        run.run_for(Span::millis(1));
        let Some(Node(machine)) = run.world.node(NodeId(0)) else { panic!("n1 is down") };
        let now = run.world.now().0 / 1_000;
        if first_turn.is_none() && machine.threads[1].program_counter > 0 {
            first_turn = Some(now);
        }
        if machine.threads.iter().all(|thread| !thread.is_busy()) {
            assert_eq!(machine.memory.x, 3 * ROUNDS as u64);
            run.assert_invariants();
            return (now, first_turn.unwrap_or_default());
        }
    }
}

#[test]
fn fairness_costs_throughput_and_barging_delays_waiters() {
    let measured = [("fair", measure("fair")), ("barging", measure("barging"))];
    assert_eq!(measured, EXPECTED_MILLIS, "milliseconds until all are done, and until the second thread's first turn");
}

const EXPECTED_MILLIS: [(&str, (u64, u64)); 2] = [("fair", (178, 7)), ("barging", (124, 43))];
