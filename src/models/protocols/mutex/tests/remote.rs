//! Locks that are requested over the network.

use sim::{Completion, Span};

use super::Run;
use crate::Response;
use crate::message::Errno;

/// The connection is still being opened at the timeout, so the request must never be sent.
#[test]
fn a_timeout_before_the_request_is_sent_leaves_the_lock_free() {
    let mut run = Run::new(1, &[("machines", "2"), ("locks", "first"), ("threads", "1")], &[]);
    run.set_partitioned(&[0], &[1], true);
    run.input(1, "t1 lock a for 10ms; unlock a");
    run.run_for(Span::millis(50));
    run.assert_completed(1, Completion::Failed(Errno::TimedOut.reason()));
    run.set_partitioned(&[0], &[1], false);
    run.run_for(Span::seconds(10));
    run.input(0, "t1 lock a");
    run.run_for(Span::seconds(1));
    run.assert_completed(0, Completion::Ok(Response::Locked));
    run.assert_invariants();
}
