//! Random faults with mixed workloads.

use sim::rng::Rng;
use sim::{PropertyResult, Span};

use super::Run;

fn play(seed: u64) -> Run {
    let mut dice = Rng::new(seed);
    let options = [
        ("tick_time", *dice.choose(&["200ms", "500ms"])),
        ("session_timeout", *dice.choose(&["2s", "5s"])),
        ("waits_for", *dice.choose(&["predecessor", "everybody"])),
        ("jitter", "on"),
    ];
    let mut run = Run::new(seed, &options, &[]);
    for turn in 0..80_u64 {
        if dice.below(4) == 0 {
            run.disturb(&mut dice, 7);
        }
        let client = 3 + dice.below(3) as u16;
        let node = *dice.choose(&["/x", "/y", "/x/a"]);
        run.input(
            client,
            &match dice.below(20) {
                0 => "lock printer".to_owned(),
                1 => format!("write printer p{turn}"),
                2 => "leave printer".to_owned(),
                3 => "share book".to_owned(),
                4 => "leave book".to_owned(),
                5 => "join web".to_owned(),
                6 => "leave web".to_owned(),
                7 => "follow /web".to_owned(),
                8 => format!("track {node}"),
                9 => format!("get -w {node}"),
                10 => format!("ls -w {node}"),
                11 => format!("stat -w {node}"),
                12 => format!("create -s {node}-"),
                13 => format!("multi set {node} {turn}, set -v {} {node} 0", turn % 3),
                14 => format!("delete {node}"),
                15 => "take jobs".to_owned(),
                16 => "create -s /jobs/job- it".to_owned(),
                17 => "close".to_owned(),
                18 => format!("create -e {node} {turn}"),
                _ => format!("set {node} {turn}"),
            },
        );
        run.run_for(Span::millis(dice.below(400)));
    }
    run.heal_all();
    run.run_for(Span::seconds(40));
    run
}

#[test]
fn random_faults_violate_no_property() {
    let mut done = [0; 6];
    for seed in 1..120 {
        let run = play(seed);
        run.assert_invariants();
        for (count, event_type) in done.iter_mut().zip([
            "lock acquired",
            "write accepted",
            "watch fired",
            " expired",
            "suspended",
            "session ended",
        ]) {
            *count += run.count(event_type);
        }
        let result = run.check_property("sessions_of_the_dead_end");
        assert!(matches!(result, PropertyResult::Holds), "{result:?}\n{run}");
    }
    assert!(done.iter().all(|count| *count > 20), "all of it happened: {done:?}");
}
