//! Behaviours one by one.

use sim::trial::Told;
use sim::{Completion, Crash, Span, Verdict};

use super::Run;

/// What this client is told who offers the service.
fn instances(run: &mut Run, client: u16, service: &str) -> String {
    run.say(client, &format!("instances {service}"));
    run.run(Span::seconds(1));
    match run.seen.told.last() {
        Some((_, Told::Ended(Completion::Done(outcome)))) => outcome.to_string(),
        _ => panic!("no answer\n{run}"),
    }
}

#[test]
fn the_ephemeral_go_with_their_client_and_the_persistent_stay() {
    let mut run = Run::new(1, &[], &[]);
    run.run(Span::seconds(12));
    run.say(3, "register orders");
    run.say(4, "register ledger --persistent");
    run.run(Span::seconds(3));
    assert_eq!(["orders", "ledger"].map(|service| instances(&mut run, 5, service)), ["c1", "c2"]);
    assert_eq!(run.claim("registrations_last"), Verdict::Holds, "{run}");
    run.crash(3, Crash::Process);
    run.crash(4, Crash::Process);
    run.run(Span::seconds(3));
    assert_eq!(["orders", "ledger"].map(|service| instances(&mut run, 5, service)), ["no instances", "c2"]);
    run.holds();
}

#[test]
fn a_server_that_starts_again_says_what_was_published() {
    for how in [Crash::Process, Crash::Power, Crash::Torn] {
        let mut run = Run::new(1, &[], &[]);
        run.run(Span::seconds(12));
        run.say(3, "publish app.yaml 1");
        run.run(Span::millis(100));
        run.crash(2, how);
        run.restart(2);
        run.run(Span::seconds(20));
        assert_eq!(run.claim("configurations_come_right"), Verdict::Holds, "{run}");
        run.holds();
    }
}
