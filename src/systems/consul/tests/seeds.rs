//! Random commands and faults, under which no property may be violated.

use sim::dice::Dice;
use sim::{Span, Verdict};

use super::Run;

fn play(seed: u64) -> Run {
    let mut dice = Dice::new(seed);
    let options =
        [("raft_multiplier", *dice.one_of(&["1", "5"])), ("lifeguard", *dice.one_of(&["on", "off"])), ("jitter", "on")];
    let mut run = Run::new(seed, &options, &[]);
    for turn in 0..60_u64 {
        if dice.below(4) == 0 {
            run.disturb(&mut dice, 6);
        }
        let client = 3 + dice.below(3) as u16;
        let key = *dice.one_of(&["x", "y"]);
        run.say(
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
        run.run(Span::millis(dice.below(2_000)));
    }
    run.heal();
    run.run(Span::seconds(240));
    run
}

#[test]
fn properties_hold_under_random_faults() {
    for seed in 1..15 {
        let run = play(seed);
        run.holds();
        for claim in
            super::super::invariants::CLAIMS.iter().filter(|one| one.expectation == sim::Expectation::Eventually)
        {
            let verdict = run.claim(claim.name);
            assert!(!matches!(verdict, Verdict::Violated { .. }), "{}: {verdict:?}\n{run}", claim.name);
        }
    }
}
