//! Random commands and faults: no property may be violated.

use sim::rng::Rng;
use sim::{Fault, NodeId, PropertyResult, Span};

use super::Run;

fn play(seed: u64) -> Run {
    let mut dice = Rng::new(seed);
    let options = [
        ("election_timeout", *dice.choose(&["500ms", "1s"])),
        ("ttl", *dice.choose(&["2s", "5s"])),
        ("snapshot_count", *dice.choose(&["5", "10000"])),
        ("catch_up", *dice.choose(&["2", "5000"])),
        ("quota", *dice.choose(&["2000", "2147483648"])),
        ("jitter", "on"),
    ];
    let mut run = Run::new(seed, &options, &[]);
    for round in 0..80_u64 {
        if dice.below(4) == 0 {
            run.disturb(&mut dice, 7);
        }
        match dice.below(40) {
            0 => run.fault(Fault::Stop { node: NodeId(dice.below(7) as u16) }),
            1 => run.fault(Fault::Blackhole { a: NodeId(dice.below(3) as u16), b: NodeId(3 + dice.below(3) as u16) }),
            _ => {}
        }
        let client = 3 + dice.below(3) as u16;
        let key = *dice.choose(&["x", "y"]);
        run.input(
            client,
            &match dice.below(16) {
                0 => "lock printer".to_owned(),
                1 => format!("write printer p{round}"),
                2 => "unlock printer".to_owned(),
                3 => format!("cache {key}"),
                4 => format!("del {key}"),
                5 => format!("compact {}", round / 2),
                6 => format!("register {key}{round} a"),
                7 => format!("get {key}"),
                8 => format!("watch {key} --rev={}", round / 3 + 1),
                9 => "alarm disarm".to_owned(),
                10 => "defrag".to_owned(),
                11 => format!("watch {key}"),
                12 => "campaign boss".to_owned(),
                _ => format!("put {key} {round}"),
            },
        );
        run.run_for(Span::millis(dice.below(400)));
    }
    // A member that is shutting down has to exit before it can be restarted.
    run.heal_all();
    run.run_for(Span::seconds(15));
    run.heal_all();
    run.run_for(Span::seconds(15));
    run
}

#[test]
fn invariants_hold_and_members_catch_up() {
    for seed in 1..=60 {
        let run = play(seed);
        run.assert_invariants();
        let verdict = run.check_property("everyone_catches_up");
        assert!(matches!(verdict, PropertyResult::Holds), "{verdict:?}\n{run}");
    }
}
