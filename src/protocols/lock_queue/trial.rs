//! What clients do with locks, whoever keeps them.

use sim::rng::Rng;
use sim::testing::TestRun;
use sim::{Fault, NodeId, PropertyResult, Protocol, Span};

pub fn ask<P: Protocol>(run: &mut TestRun<P>, clients: u16, rng: &mut Rng) {
    let client = rng.below(u64::from(clients)) as u16;
    let resource = *rng.choose(&["printer", "printer", "scanner"]);
    let input = match rng.below(9) {
        0 | 1 => format!("lock {resource}"),
        2 => format!("lock {resource} wait 500ms lease 800ms"),
        3 => format!("unlock {resource}"),
        4 => format!("cancel {resource}"),
        5 | 6 => format!("write {resource} x"),
        _ => format!("use {resource} for {}ms", 1 + rng.below(400)),
    };
    run.input(client, &input);
}

/// After healing all who wait are served, and whoever asks is; `granted` is how such an answer begins.
pub fn come_right<P: Protocol>(run: &mut TestRun<P>, clients: u16, granted: &str) {
    for _ in 0..20 {
        run.run_for(Span::seconds(5));
        for client in 0..clients {
            // An armed pause may strike late.
            run.fault(Fault::Resume { node: NodeId(client) });
            run.input(client, "unlock printer");
            run.input(client, "unlock scanner");
        }
    }
    let served = run.check_property("every_waiter_is_served");
    assert!(!matches!(served, PropertyResult::Violated { .. }), "{served:?}\n{run}");
    for client in 0..clients {
        let granted = format!("#{client} Done({granted}");
        let before = run.count(&granted);
        run.input(client, "lock printer wait forever");
        for _ in 0..60 {
            run.run_for(Span::seconds(2));
            if run.count(&granted) > before {
                break;
            }
        }
        assert!(run.count(&granted) > before, "client {client}, {run}");
        run.input(client, "unlock printer");
        run.run_for(Span::seconds(10));
    }
}
