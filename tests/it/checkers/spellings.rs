//! Recordings as people and their tools write them: whatever the spelling, a run has one verdict.

use checkers::generator::XorShift;
use checkers::report::Verdict;
use recordings::file::{FileReport, check_file};
use worker_api::Diagnostic;
use worker_api::history::CheckOptions;

fn judge(text: &str, model: &str) -> Result<FileReport, Diagnostic> {
    judge_from(text, model, None)
}

fn judge_from(text: &str, model: &str, initial: Option<&str>) -> Result<FileReport, Diagnostic> {
    let terms = CheckOptions { model: Some(model.to_owned()), format: None, initial: initial.map(str::to_owned) };
    check_file(text, &terms, &mut |_, _| true)
}

#[track_caller]
fn check(text: &str, model: &str, ruling: Verdict, operations: usize) -> FileReport {
    let examined = judge(text, model).unwrap_or_else(|problem| panic!("{text}\n{problem:?}"));
    let count = examined.parsed.history.operations.len();
    assert_eq!((examined.report.verdict, count), (ruling, operations), "{text}");
    examined
}

#[test]
fn accounts_are_numbers_in_json_too() {
    let run = |from: &str, after: &str| {
        format!(
            r#"{{"process":1,"type":"invoke","f":"read"}}
{{"process":1,"type":"ok","f":"read","value":{{"7":9,"8":1}}}}
{{"process":1,"type":"invoke","f":"transfer","value":{{"from":{from},"to":8,"amount":4}}}}
{{"process":1,"type":"ok","f":"transfer","value":{{"from":{from},"to":8,"amount":4}}}}
{{"process":1,"type":"invoke","f":"read"}}
{{"process":1,"type":"ok","f":"read","value":{{{after}}}}}"#
        )
    };
    check(&run("7", r#""7":5,"8":5"#), "bank", Verdict::Holds, 3);
    check(&run("7", r#""7":9,"8":5"#), "bank", Verdict::Violated, 3);
    let texts = run("7", r#""7":5,"8":5"#).replace(":7,", ":\"7\",").replace("\"to\":8", "\"to\":\"8\"");
    check(&texts, "bank", Verdict::Holds, 3);
}

#[test]
fn marks_before_a_line_say_nothing() {
    let lines = ["1 :invoke :write 4", "1 :ok :write 4", "2 :invoke :read nil", "2 :ok :read 5"];
    for mark in ["", "> ", "!! ", "12:", "17 ", "[x] ", "2021-02-03 10:11:12 ", "run.log:8:"] {
        for marked in 0..lines.len() {
            let line = |(place, line): (usize, &&str)| {
                if place == marked { format!("{mark}{line}") } else { (*line).to_owned() }
            };
            let text: Vec<String> = lines.iter().enumerate().map(line).collect();
            check(&text.join("\n"), "register", Verdict::Violated, 2);
        }
    }
    // What a log's verdict quotes is not the run.
    let logged = lines.map(|line| format!("INFO  jepsen.util - {line}")).join("\n");
    check(&format!("{logged}\nThat is wrong:\n2 :ok :read 5\n"), "register", Verdict::Violated, 2);
}

/// Process, phase, function and value.
type Said<'a> = (u64, &'a str, &'a str, String);

/// A random run of one register, in every spelling there is.
#[test]
fn a_run_has_one_verdict_in_all_spellings() {
    let (mut legal, mut illegal) = (0, 0);
    for seed in 1..400 {
        let draw = &mut XorShift::new(seed);
        let start = if draw.chance(50) { "0" } else { "nil" };
        let mut held = start.to_owned();
        let mut run: Vec<(u64, &str, &str, String)> = Vec::new();
        // Who reads first tells what there was.
        for step in 0..2 + draw.below(5) {
            let process = draw.below(3);
            if step > 0 && draw.chance(50) {
                held = (1 + draw.below(3)).to_string();
                run.push((process, "invoke", "write", held.clone()));
                run.push((process, "ok", "write", held.clone()));
            } else {
                let seen = if step > 0 && draw.chance(20) { "3".to_owned() } else { held.clone() };
                run.push((process, "invoke", "read", "nil".to_owned()));
                run.push((process, "ok", "read", seen));
            }
        }
        let written = |line: &dyn Fn(usize, &Said) -> String| {
            run.iter().enumerate().map(|(place, told)| line(place, told)).collect::<Vec<_>>()
        };
        let edn = written(&|index, (process, phase, function, value)| {
            format!("{{:index {index}, :type :{phase}, :process {process}, :f :{function}, :value {value}}}")
        });
        let log = written(&|_, (process, phase, function, value)| format!("{process}\t:{phase}\t:{function}\t{value}"));
        let json = written(&|index, (process, phase, function, value)| {
            let value = value.replace("nil", "null");
            format!(r#"{{"index":{index},"process":{process},"type":"{phase}","f":"{function}","value":{value}}}"#)
        });
        let texts = [
            edn.join("\n"),
            format!("[{}]", edn.join(" ")),
            format!("{{:name \"x\", :history [{}], :version 2}}", edn.join("\n")),
            log.join("\n"),
            format!("process\ttype\tf\tvalue\n{}", log.join("\r\n")),
            json.join("\n"),
            json.join("\n").to_uppercase().replace("NULL", "null"),
            format!("[{}]", json.join(",")),
            format!("{{\"test\": \"x\"}}\n{}", json.join("\n")),
            format!("A run of the register\n{}", json.join("\n")),
            format!("# a run\n{}", json.join("\n")),
            format!("{{\"nodes\": 3, \"history\": [\n{}\n], \"seed\": 5}}", json.join(",\n")),
        ];
        let rulings = texts.map(|text| {
            judge(&text, "register").unwrap_or_else(|problem| panic!("{text}\n{problem:?}")).report.verdict
        });
        assert!(rulings.iter().all(|ruling| *ruling == rulings[0]), "seed {seed}: {rulings:?}\n{}", edn.join("\n"));
        *(if rulings[0] == Verdict::Holds { &mut legal } else { &mut illegal }) += 1;
    }
    assert!(legal > 50 && illegal > 50, "{legal} legal, {illegal} illegal");
}

#[test]
fn what_registers_held_at_the_start_is_said() {
    let log = |reads: [&str; 2]| {
        let [first, last] = reads;
        format!(
            "0 :invoke :read nil\n0 :ok :read {first}\n0 :invoke :write 5\n0 :ok :write 5\n0 :invoke :read nil\n0 :ok :read {last}"
        )
    };
    let zero = check(&log(["0", "nil"]), "register", Verdict::Holds, 3);
    assert!(
        zero.notes[0].contains("initial value is 0") && zero.notes[0].contains("nil means unknown"),
        "{:?}",
        zero.notes
    );
    let empty = check(&log(["nil", "nil"]), "register", Verdict::Violated, 3);
    assert!(empty.notes[0].contains("initial value is nil"), "{:?}", empty.notes);
}

#[test]
fn numbers_of_entries_outweigh_clocks() {
    let line = |index: &str, time: u32, process: u32, phase: &str| {
        format!(r#"{{{index}"time":{time},"process":{process},"type":"{phase}","f":"acquire"}}"#)
    };
    let run = |numbered: bool| {
        let index = |index: u32| if numbered { format!("\"index\":{index},") } else { String::new() };
        let lines = [line(&index(4), 90, 0, "invoke"), line(&index(5), 70, 1, "invoke"), line(&index(6), 80, 0, "ok")];
        lines.join("\n")
    };
    check(&run(true), "mutex", Verdict::Holds, 2);
    let refused = judge(&run(false), "mutex").err().expect("whose clock is right?");
    assert!(refused.message.contains("time goes backwards") && refused.hint.contains("index"), "{refused:?}");
    // Lines that were sorted by something else.
    let mut lines: Vec<String> = run(true).lines().map(str::to_owned).collect();
    lines.rotate_left(1);
    check(&lines.join("\n"), "mutex", Verdict::Holds, 2);
}

#[test]
fn a_cas_may_have_its_key_beside_its_values() {
    let run = |seen: u32| {
        format!(
            "{{:process 0 :type :invoke :f :write :value [:a 1]}} {{:process 0 :type :ok :f :write :value [:a 1]}}
{{:process 0 :type :invoke :f :cas :value [:a 1 2]}} {{:process 0 :type :ok :f :cas :value [:a 1 2]}}
{{:process 0 :type :invoke :f :read :value [:a nil]}} {{:process 0 :type :ok :f :read :value [:a {seen}]}}"
        )
    };
    check(&run(2), "cas-register", Verdict::Holds, 3);
    check(&run(1), "cas-register", Verdict::Violated, 3);
}

#[test]
fn an_entry_may_tell_a_whole_operation() {
    let run = |seen: &str, called: u32| {
        format!(
            r#"{{"ClientId":3,"Input":{{"Op":"put","Key":"a","Value":"x"}},"Call":10,"Output":{{}},"Return":20}}
{{"ClientId":4,"Input":{{"Op":"get","Key":"a"}},"Call":{called},"Output":{{"Value":"{seen}"}},"Return":40}}
{{"ClientId":3,"Input":{{"Op":"append","Key":"a","Value":"y"}},"Call":50}}
{{"ClientId":3,"Input":{{"Op":"get","Key":"a"}},"Call":60,"Output":{{"Value":"xy"}},"Return":60}}"#
        )
    };
    check(&run("x", 30), "key-value", Verdict::Holds, 4);
    check(&run("", 30), "key-value", Verdict::Violated, 4);
    check(&run("", 20), "key-value", Verdict::Holds, 4);
    let plain = r#"[{"process":0,"f":"write","value":3,"start":1.5,"end":2.5},{"process":1,"f":"read","output":4,"start":2.6,"end":3}]"#;
    check(plain, "register", Verdict::Violated, 2);
    let late = judge(&run("x", 50), "kv").err().expect("it returned before it was called");
    assert_eq!((late.line, late.hint.is_empty()), (2, false), "{late:?}");
}

#[test]
fn an_answer_repeats_nothing() {
    let json = r#"{"process":"a","type":"invoke","f":"write","key":"k","value":2}
{"process":"a","type":"ok"}
{"process":"b","type":"invoke","f":"read","key":"k"}
{"process":"b","type":"ok","value":3}"#;
    check(json, "register", Verdict::Violated, 2);
    let edn = "{:process 0 :type :invoke :f :txn :value [[:w 1 5] [:r 2 nil]]} {:process 0 :type :ok}
{:process 0 :type :invoke :f :txn :value [[:r 1 nil]]} {:process 0 :type :ok :value [[:r 1 5]]}";
    check(edn, "multi-register", Verdict::Holds, 2);
    let alone = judge(r#"{"process":1,"type":"ok"}"#, "register").err().expect("of what?");
    assert!(alone.message.contains("missing function"), "{alone:?}");
}

#[test]
fn what_was_there_before_can_be_said_by_key() {
    let run = "{:process 0 :type :invoke :f :read :value [:a nil]} {:process 0 :type :ok :f :read :value [:a \"old\"]}
{:process 0 :type :invoke :f :read :value [:b nil]} {:process 0 :type :ok :f :read :value [:b 0]}
{:process 0 :type :invoke :f :write :value [:a 1]} {:process 0 :type :ok :f :write :value [:a 1]}";
    let cold = check(run, "cas-register", Verdict::Violated, 3);
    let hint = cold.notes.iter().find_map(|note| note.split_once("--initial '")).expect("a hint").1;
    let warm = judge_from(run, "cas-register", Some(hint.trim_end_matches('\''))).expect("as it was said");
    assert_eq!(warm.report.verdict, Verdict::Holds, "{hint}");
    let warm = judge_from(run, "cas-register", Some("{a \"old\"}")).expect("in other words");
    assert_eq!(warm.report.verdict, Verdict::Holds);
    let other = judge_from(run, "cas-register", Some("{:a \"older\"}")).expect("a value");
    assert_eq!(other.report.verdict, Verdict::Violated);
}

#[test]
fn where_nothing_was_answered_the_verdict_says_nothing() {
    let call = "{:process 0 :type :invoke :f :write :value 1}\n{:process 0 :type :info :f :write :value 1}\n";
    let silent = check(call, "register", Verdict::Holds, 1);
    assert!(silent.notes.iter().any(|note| note.contains("no operation succeeded")), "{:?}", silent.notes);
    let blind = check(&call.replace(":info", ":ok"), "register", Verdict::Holds, 1);
    assert!(blind.notes.iter().any(|note| note.contains("no read succeeded")), "{:?}", blind.notes);
}

#[test]
fn on_one_line_entries_are_numbered() {
    let line = r#"[{"process":0,"type":"invoke","f":"read"}, {"process":0,"type":"ok","f":"read","value":6}, {"process":5,"type":"okay"}]"#;
    let place = judge(line, "register").err().map(|problem| (problem.line, problem.column));
    let column = 1 + line.find("{\"process\":5").expect("it is there") as u32;
    assert_eq!(place, Some((1, column)), "the column of what is wrong");
    let examined = check(&line.replace(r#", {"process":5,"type":"okay"}"#, ""), "register", Verdict::Violated, 1);
    assert_eq!(examined.parsed.history.operations[0].position.to_string(), "entry 1");
}

#[test]
fn what_is_no_history_is_called_by_its_name() {
    for results in [
        "{:linear {:valid? false, :final-paths ()}, :valid? false}",
        "{:stats {:count 5},\n :linear {:op {:process 3, :type :ok}, :model #object[x 0x1 y]},\n :valid? true}",
    ] {
        let problem = judge(results, "register").err().expect(results);
        assert!(problem.message.contains("results.edn") && problem.hint.contains("history.edn"), "{problem:?}");
    }
    let dance = r#"{"process":0,"type":"invoke","f":"dance"}"#;
    let problem = check_file(dance, &CheckOptions::default(), &mut |_, _| true).err().expect("no model");
    assert_eq!(problem.message, "no model supports the function `dance`");
    assert!(problem.hint.contains("list-append") && problem.hint.contains("set"), "{problem:?}");
}
