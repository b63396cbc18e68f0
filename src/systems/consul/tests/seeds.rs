//! Random commands and faults, under which no property may be violated.

use sim::rng::Rng;
use sim::{PropertyResult, Span};

use super::Run;

fn play(seed: u64) -> Run {
    let mut dice = Rng::new(seed);
    let options =
        [("raft_multiplier", *dice.choose(&["1", "5"])), ("lifeguard", *dice.choose(&["on", "off"])), ("jitter", "on")];
    let mut run = Run::new(seed, &options, &[]);
    for turn in 0..60_u64 {
        if dice.below(4) == 0 {
            run.disturb(&mut dice, 6);
        }
        let client = 3 + dice.below(3) as u16;
        let key = *dice.choose(&["x", "y"]);
        run.input(
            client,
            &match dice.below(14) {
                0 => "register web".to_owned(),
                1 => "deregister web".to_owned(),
                2 => "check web critical".to_owned(),
                3 => format!("catalog register db c{}", client - 2),
                4 => format!("watch {key}"),
                5 => "watch health web".to_owned(),
                6 => format!("get {key} --consistent"),
                7 => format!("del {key}"),
                8 | 9 => "lock printer".to_owned(),
                10 | 11 => format!("write printer {turn}"),
                12 => "unlock printer".to_owned(),
                _ => format!("put {key} {turn}"),
            },
        );
        run.run_for(Span::millis(dice.below(2_000)));
    }
    run.heal_all();
    run.run_for(Span::seconds(240));
    run
}

#[test]
fn properties_hold_under_random_faults() {
    for seed in 1..15 {
        let run = play(seed);
        run.assert_invariants();
        for claim in
            super::super::properties::PROPERTIES.iter().filter(|one| one.expectation == sim::Expectation::Eventually)
        {
            let verdict = run.check_property(claim.name);
            assert!(!matches!(verdict, PropertyResult::Violated { .. }), "{}: {verdict:?}\n{run}", claim.name);
        }
    }
}
