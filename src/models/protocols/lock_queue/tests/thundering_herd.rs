//! The message cost of `notify = all` compared with `notify = next`.

use sim::Span;

use super::Run;
use crate::Response;

/// Counts the messages, except heartbeats, from the first release until all waiters have been served.
fn messages_to_drain(notify: &str, waiters: u16) -> u64 {
    let clients = (waiters + 1).to_string();
    let mut run = Run::new(1, &[("clients", &clients), ("notify", notify), ("wait", "600s")], &[]);
    run.input(0, "lock printer");
    run.run_for(Span::millis(100));
    for client in 1..=waiters {
        run.input(client, "use printer for 10ms");
        run.run_for(Span::millis(10));
    }
    let sent = |run: &Run| {
        run.trace.sent.iter().filter(|(kind, _)| **kind != "HEARTBEAT").map(|(_, count)| count).sum::<u64>()
    };
    let before = sent(&run);
    run.input(0, "unlock printer");
    run.run_for(Span::seconds(30));
    let releases = run.responses().into_iter().filter(|response| *response == Response::Released).count();
    assert_eq!(releases, usize::from(waiters) + 1, "{run}");
    sent(&run) - before
}

#[test]
fn waking_all_waiters_costs_one_request_per_waiter_and_handover() {
    let measured: Vec<(u16, u64, u64)> = [2, 5, 10]
        .into_iter()
        .map(|waiters| (waiters, messages_to_drain("next", waiters), messages_to_drain("all", waiters)))
        .collect();
    assert_eq!(measured, EXPECTED_MESSAGES, "(waiters, messages with `notify next`, messages with `notify all`)");
}

/// Includes position updates, of which ten waiters need 45.
const EXPECTED_MESSAGES: [(u16, u64, u64); 3] = [(2, 36, 48), (5, 87, 147), (10, 192, 412)];
