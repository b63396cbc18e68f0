//! Examples and property tests of the script parser.

use proptest::prelude::*;
use proptest::sample::{Index, select};
use proptest::test_runner::RngSeed;

use super::{Condition, Script};
use crate::command::Command;
use crate::lexer::Lexer;

/// Every form of every command, in canonical spelling.
const COMMANDS: &[&str] = &[
    "crash n2",
    "crash n2 power",
    "crash primary torn",
    "crash n2 before Commit",
    "crash n2 power before write",
    "pause n2",
    "pause n2 before Append",
    "crash n2 torn before Append #3",
    "stop n2",
    "restart n2",
    "restart n4 --peers n4 n5",
    "resume n2",
    "isolate n3",
    "rejoin n3",
    "cut n1 n3",
    "cut n1 -> n3",
    "heal n1 -> n3",
    "partition n1 n2 | n3 | c1",
    "heal n1 n2 | n3 | c1",
    "heal",
    "slow n1 n2 20ms",
    "slow n1 -> n2 1.5s",
    "lose n1 n2 30%",
    "duplicate n1 -> n2 100%",
    "bandwidth n1 n2 5000",
    "bandwidth n1 -> n2 off",
    "reset n1 n2",
    "forget n1 n2",
    "drop n1 -> n3 Ack",
    "duplicate n1 -> n3 Ack #2",
    "hold",
    "hold n1 -> n3",
    "release",
    "release n1 n3",
    "deliver n1 -> n3 Ack #2",
    "fire n2 election",
    "persist n2 log",
    "clock n2 +500ms",
    "clock n2 -2s",
    "clock n2 rate -200ppm",
    "slow-disk n2 200ms",
    "disk-error n2",
    "disk-error n2 off",
    "wipe n2",
    "wipe n2 log",
    "save-disk n2",
    "restore-disk n2",
    "c1 put x 1",
    "n2 promote",
    "workload c1 writes every 2s",
    "workload c1 writes every 2s until 30s",
    "workload c1 off",
    "say \"the primary is cut off\"",
];

const OTHER_LINES: &[&str] = &[
    "seed 7",
    "option voters 3",
    "flaw no_sync on",
    "run 2s",
    "at 2.5s #3",
    "settle within 5s",
    "show notes times",
    "until leader n1 within 5s",
    "until elected x2",
    "expect c1 ok 1",
    "expect n1 is not leader",
    "expect n2 has applied 8",
    "expect one_leader holds",
    "expect lost 0",
    "playhead 1s",
    "digest 0f0f",
];

fn assert_round_trip(line: &str) -> Command {
    let command = Command::parse(&mut Lexer::new(line)).unwrap_or_else(|error| panic!("{line}: {error:?}"));
    assert_eq!(command.to_string(), line);
    command
}

#[test]
fn commands_round_trip() {
    for line in COMMANDS {
        assert_round_trip(line);
    }
}

#[test]
fn released_spellings_parse_and_keep_their_fault_names() {
    for (released, current) in [
        ("mend n1 n2", "heal n1 n2"),
        ("mend n1 | n2", "heal n1 | n2"),
        ("double n1 n2 30%", "duplicate n1 n2 30%"),
        ("narrow n1 n2 off", "bandwidth n1 n2 off"),
        ("rest c1", "workload c1 off"),
        ("crash n1", "crash n1"),
    ] {
        assert_eq!(Command::parse(&mut Lexer::new(released)), Ok(assert_round_trip(current)));
        assert_eq!(released.split(' ').next(), Some(assert_round_trip(current).fault_name().as_str()));
    }
    for (released, current) in [
        ("c1 done 1", "c1 ok 1"),
        ("c1 refused", "c1 failed"),
        ("c1 unknown", "c1 indeterminate"),
        ("x over", "x unchecked"),
    ] {
        assert_eq!(Condition::from_text(released).expect(released), Condition::from_text(current).expect(current));
    }
}

#[test]
fn errors_have_a_location_and_a_hint() {
    let cases = [
        ("system x\ncrsh n2", 2, 1, "did you mean `crash`?"),
        ("system x\n  untl ready", 2, 3, "did you mean `until`?"),
        ("system x\nslow n1 n2 fast", 2, 12, "use a number and a unit (us, ms, s, min or h), such as 200ms or 1.5s"),
        ("system x\nkill n2", 2, 1, "use `crash n2`, or `crash n2 power` for a power loss"),
        ("system x\ncrash n1; run 5s", 2, 7, "write one command per line"),
        ("crash n1", 1, 1, "for example: system raft"),
        ("system x\ncut n1", 2, 7, ""),
        ("system x\nrestart n1 now", 2, 12, "write one command per line"),
        ("system x\nlose n1 n2 101%", 2, 12, "use an integer from 0% to 100%"),
        ("system x\npartition n1 n2", 2, 16, "for example: partition n1 n2 | n3"),
        ("system x\nexpect c1 faild", 2, 11, "did you mean `failed`?"),
        ("system x\nexpect n2 has applied", 2, 11, "for example: expect n2 has applied 8"),
        ("system x\nuntil n2 has not applied all", 2, 26, "for example: expect n2 has applied 8"),
        ("system x\npartition n1 n2 | n2 n3", 2, 19, "list each node once"),
        ("system x\nmend n1 n2 | n2", 2, 14, "list each node once"),
        ("system x\nslow n1 n2 18446744073709551615us", 2, 12, "the maximum is 24000h (1000 days)"),
        ("system x\nclock n1 -1440001min", 2, 10, "the maximum is 24000h (1000 days)"),
        (&format!("system x\ndigest{}", " 0f0f".repeat(17)), 2, 88, "copy the whole link again"),
    ];
    for (text, line, column, hint) in cases {
        let error = Script::parse(text).expect_err(text);
        assert_eq!((error.line, error.column, error.hint.as_str()), (line, column, hint), "{text}: {error:?}");
    }
}

#[test]
fn a_script_keeps_its_source_and_its_transcript() {
    let text = "# Title\n# more\nsystem x\nseed 7\nat 2.5s #3\ncrash n1\n---\nn1 down\n";
    let script = Script::parse(text).expect("reads");
    assert_eq!((script.title.as_str(), script.seed), ("Title", Some(7)));
    assert_eq!(script.statements.len(), 2);
    assert_eq!(format!("{}---\n{}", script.source, script.transcript), text);
}

/// A valid line with up to two words replaced, so that both valid and nearly valid lines are common.
fn line() -> impl Strategy<Value = String> {
    const WORDS: &str = "n1 c1 leader all -> | 20ms 1.5s +1s -2s 30% 7 #2 x3 off every until within before power rate \
                         -200ppm is has not holds ok Ack \"a\" \" é 中 99999999999999999999s";
    let replacement = (any::<Index>(), select(WORDS.split(' ').chain([""]).collect::<Vec<_>>()));
    (select([COMMANDS, OTHER_LINES].concat()), prop::collection::vec(replacement, 0..3)).prop_map(
        |(line, replacements)| {
            let mut words: Vec<&str> = line.split(' ').collect();
            for (index, word) in replacements {
                *index.get_mut(&mut words) = word;
            }
            words.join(" ")
        },
    )
}

fn lines() -> impl Strategy<Value = Vec<String>> {
    prop::collection::vec(line(), 1..20)
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 128,
        rng_seed: RngSeed::Fixed(1),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn a_parsed_command_formats_to_a_line_with_the_same_meaning(lines in lines()) {
        for command in lines.iter().filter_map(|line| Command::parse(&mut Lexer::new(line)).ok()) {
            prop_assert_eq!(Command::parse(&mut Lexer::new(&command.to_string())), Ok(command));
        }
    }

    #[test]
    fn an_error_points_into_its_line(lines in lines(), noise in "[ -~\té中]{0,12}") {
        for line in lines.iter().chain([&noise]) {
            if let Err(error) = Script::parse(&format!("system x\n{line}\n")) {
                prop_assert_eq!(error.line, 2);
                prop_assert!((1..=line.chars().count() + 1).contains(&(error.column as usize)), "{:?}", error);
                prop_assert!(!error.message.is_empty());
            }
        }
    }

    #[test]
    fn line_ends_and_a_byte_order_mark_make_no_difference(mut lines in lines(), newline in select(&["\r\n", "\r"][..])) {
        lines.retain(|line| Script::parse(&format!("system x\n{line}")).is_ok());
        lines.insert(0, "system x".to_owned());
        let script = Script::parse(&lines.join("\n")).expect("each line is valid");
        prop_assert_eq!(Script::parse(&format!("\u{feff}{}", lines.join(newline))), Ok(script));
    }
}
