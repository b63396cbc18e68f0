//! The verdict does not depend on how a history is spelled.

use checkers::generator::XorShift;
use checkers::report::Verdict;
use recordings::file::{FileReport, check_file};
use text::Diagnostic;
use worker_api::history::CheckOptions;

fn check(text: &str, model: &str) -> Result<FileReport, Diagnostic> {
    check_with_initial(text, model, None)
}

fn check_with_initial(text: &str, model: &str, initial: Option<&str>) -> Result<FileReport, Diagnostic> {
    let options = CheckOptions { model: Some(model.to_owned()), format: None, initial: initial.map(str::to_owned) };
    check_file(text, &options, &mut |_, _| true)
}

#[track_caller]
fn assert_verdict(text: &str, model: &str, verdict: Verdict, operations: usize) -> FileReport {
    let file = check(text, model).unwrap_or_else(|diagnostic| panic!("{text}\n{diagnostic:?}"));
    let count = file.parsed.history.operations.len();
    assert_eq!((file.report.verdict, count), (verdict, operations), "{text}");
    file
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
    assert_verdict(&run("7", r#""7":5,"8":5"#), "bank", Verdict::Holds, 3);
    assert_verdict(&run("7", r#""7":9,"8":5"#), "bank", Verdict::Violated, 3);
    let texts = run("7", r#""7":5,"8":5"#).replace(":7,", ":\"7\",").replace("\"to\":8", "\"to\":\"8\"");
    assert_verdict(&texts, "bank", Verdict::Holds, 3);
}

#[test]
fn line_prefixes_are_ignored() {
    let lines = ["1 :invoke :write 4", "1 :ok :write 4", "2 :invoke :read nil", "2 :ok :read 5"];
    for prefix in ["", "> ", "!! ", "12:", "17 ", "[x] ", "2021-02-03 10:11:12 ", "run.log:8:"] {
        for prefixed in 0..lines.len() {
            let line = |(position, line): (usize, &&str)| {
                if position == prefixed { format!("{prefix}{line}") } else { (*line).to_owned() }
            };
            let text: Vec<String> = lines.iter().enumerate().map(line).collect();
            assert_verdict(&text.join("\n"), "register", Verdict::Violated, 2);
        }
    }
    // Operations quoted in Jepsen's analysis are not part of the history.
    let logged = lines.map(|line| format!("INFO  jepsen.util - {line}")).join("\n");
    assert_verdict(&format!("{logged}\nThat is wrong:\n2 :ok :read 5\n"), "register", Verdict::Violated, 2);
}

/// Process, phase, function and value.
type Event<'a> = (u64, &'a str, &'a str, String);

/// Writes random register histories in every format.
#[test]
fn the_verdict_does_not_depend_on_the_format() {
    let (mut legal, mut illegal) = (0, 0);
    for seed in 1..400 {
        let rng = &mut XorShift::new(seed);
        let start = if rng.chance(50) { "0" } else { "nil" };
        let mut held = start.to_owned();
        let mut run: Vec<(u64, &str, &str, String)> = Vec::new();
        // The first read reveals the initial value.
        for step in 0..2 + rng.below(5) {
            let process = rng.below(3);
            if step > 0 && rng.chance(50) {
                held = (1 + rng.below(3)).to_string();
                run.push((process, "invoke", "write", held.clone()));
                run.push((process, "ok", "write", held.clone()));
            } else {
                let seen = if step > 0 && rng.chance(20) { "3".to_owned() } else { held.clone() };
                run.push((process, "invoke", "read", "nil".to_owned()));
                run.push((process, "ok", "read", seen));
            }
        }
        let written = |line: &dyn Fn(usize, &Event) -> String| {
            run.iter().enumerate().map(|(position, event)| line(position, event)).collect::<Vec<_>>()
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
        let verdicts = texts.map(|text| {
            check(&text, "register").unwrap_or_else(|diagnostic| panic!("{text}\n{diagnostic:?}")).report.verdict
        });
        assert!(
            verdicts.iter().all(|verdict| *verdict == verdicts[0]),
            "seed {seed}: {verdicts:?}\n{}",
            edn.join("\n")
        );
        *(if verdicts[0] == Verdict::Holds { &mut legal } else { &mut illegal }) += 1;
    }
    assert!(legal > 50 && illegal > 50, "{legal} legal, {illegal} illegal");
}

#[test]
fn a_note_states_the_inferred_initial_value() {
    let log = |reads: [&str; 2]| {
        let [first, last] = reads;
        format!(
            "0 :invoke :read nil\n0 :ok :read {first}\n0 :invoke :write 5\n0 :ok :write 5\n0 :invoke :read nil\n0 :ok :read {last}"
        )
    };
    let zero = assert_verdict(&log(["0", "nil"]), "register", Verdict::Holds, 3);
    assert!(
        zero.notes[0].contains("initial value is 0") && zero.notes[0].contains("nil means unknown"),
        "{:?}",
        zero.notes
    );
    let empty = assert_verdict(&log(["nil", "nil"]), "register", Verdict::Violated, 3);
    assert!(empty.notes[0].contains("initial value is nil"), "{:?}", empty.notes);
}

#[test]
fn indexes_take_precedence_over_times() {
    let line = |index: &str, time: u32, process: u32, phase: &str| {
        format!(r#"{{{index}"time":{time},"process":{process},"type":"{phase}","f":"acquire"}}"#)
    };
    let run = |numbered: bool| {
        let index = |index: u32| if numbered { format!("\"index\":{index},") } else { String::new() };
        let lines = [line(&index(4), 90, 0, "invoke"), line(&index(5), 70, 1, "invoke"), line(&index(6), 80, 0, "ok")];
        lines.join("\n")
    };
    assert_verdict(&run(true), "mutex", Verdict::Holds, 2);
    let diagnostic = check(&run(false), "mutex").err().expect("the times go backwards");
    assert!(diagnostic.message.contains("time goes backwards") && diagnostic.hint.contains("index"), "{diagnostic:?}");
    // Lines that are not in index order.
    let mut lines: Vec<String> = run(true).lines().map(str::to_owned).collect();
    lines.rotate_left(1);
    assert_verdict(&lines.join("\n"), "mutex", Verdict::Holds, 2);
}

#[test]
fn a_cas_may_be_written_as_key_from_to() {
    let run = |seen: u32| {
        format!(
            "{{:process 0 :type :invoke :f :write :value [:a 1]}} {{:process 0 :type :ok :f :write :value [:a 1]}}
{{:process 0 :type :invoke :f :cas :value [:a 1 2]}} {{:process 0 :type :ok :f :cas :value [:a 1 2]}}
{{:process 0 :type :invoke :f :read :value [:a nil]}} {{:process 0 :type :ok :f :read :value [:a {seen}]}}"
        )
    };
    assert_verdict(&run(2), "cas-register", Verdict::Holds, 3);
    assert_verdict(&run(1), "cas-register", Verdict::Violated, 3);
}

#[test]
fn an_entry_may_describe_a_whole_operation() {
    let run = |seen: &str, called: u32| {
        format!(
            r#"{{"ClientId":3,"Input":{{"Op":"put","Key":"a","Value":"x"}},"Call":10,"Output":{{}},"Return":20}}
{{"ClientId":4,"Input":{{"Op":"get","Key":"a"}},"Call":{called},"Output":{{"Value":"{seen}"}},"Return":40}}
{{"ClientId":3,"Input":{{"Op":"append","Key":"a","Value":"y"}},"Call":50}}
{{"ClientId":3,"Input":{{"Op":"get","Key":"a"}},"Call":60,"Output":{{"Value":"xy"}},"Return":60}}"#
        )
    };
    assert_verdict(&run("x", 30), "key-value", Verdict::Holds, 4);
    assert_verdict(&run("", 30), "key-value", Verdict::Violated, 4);
    assert_verdict(&run("", 20), "key-value", Verdict::Holds, 4);
    let plain = r#"[{"process":0,"f":"write","value":3,"start":1.5,"end":2.5},{"process":1,"f":"read","output":4,"start":2.6,"end":3}]"#;
    assert_verdict(plain, "register", Verdict::Violated, 2);
    let late = check(&run("x", 50), "kv").err().expect("it returned before it was called");
    assert_eq!((late.line, late.hint.is_empty()), (2, false), "{late:?}");
}

#[test]
fn a_completion_need_not_repeat_fields() {
    let json = r#"{"process":"a","type":"invoke","f":"write","key":"k","value":2}
{"process":"a","type":"ok"}
{"process":"b","type":"invoke","f":"read","key":"k"}
{"process":"b","type":"ok","value":3}"#;
    assert_verdict(json, "register", Verdict::Violated, 2);
    let edn = "{:process 0 :type :invoke :f :txn :value [[:w 1 5] [:r 2 nil]]} {:process 0 :type :ok}
{:process 0 :type :invoke :f :txn :value [[:r 1 nil]]} {:process 0 :type :ok :value [[:r 1 5]]}";
    assert_verdict(edn, "multi-register", Verdict::Holds, 2);
    let alone = check(r#"{"process":1,"type":"ok"}"#, "register").err().expect("the entry has no function");
    assert!(alone.message.contains("missing function"), "{alone:?}");
}

#[test]
fn initial_values_can_be_given_per_key() {
    let run = "{:process 0 :type :invoke :f :read :value [:a nil]} {:process 0 :type :ok :f :read :value [:a \"old\"]}
{:process 0 :type :invoke :f :read :value [:b nil]} {:process 0 :type :ok :f :read :value [:b 0]}
{:process 0 :type :invoke :f :write :value [:a 1]} {:process 0 :type :ok :f :write :value [:a 1]}";
    let cold = assert_verdict(run, "cas-register", Verdict::Violated, 3);
    let hint = cold.notes.iter().find_map(|note| note.split_once("--initial '")).expect("a hint").1;
    let warm = check_with_initial(run, "cas-register", Some(hint.trim_end_matches('\'')))
        .expect("the suggested value is valid");
    assert_eq!(warm.report.verdict, Verdict::Holds, "{hint}");
    let warm = check_with_initial(run, "cas-register", Some("{a \"old\"}")).expect("a key may omit its colon");
    assert_eq!(warm.report.verdict, Verdict::Holds);
    let other = check_with_initial(run, "cas-register", Some("{:a \"older\"}")).expect("a value");
    assert_eq!(other.report.verdict, Verdict::Violated);
}

#[test]
fn a_vacuous_verdict_has_a_warning() {
    let call = "{:process 0 :type :invoke :f :write :value 1}\n{:process 0 :type :info :f :write :value 1}\n";
    let silent = assert_verdict(call, "register", Verdict::Holds, 1);
    assert!(silent.notes.iter().any(|note| note.contains("no operation succeeded")), "{:?}", silent.notes);
    let blind = assert_verdict(&call.replace(":info", ":ok"), "register", Verdict::Holds, 1);
    assert!(blind.notes.iter().any(|note| note.contains("no read succeeded")), "{:?}", blind.notes);
}

#[test]
fn on_one_line_entries_are_numbered() {
    let line = r#"[{"process":0,"type":"invoke","f":"read"}, {"process":0,"type":"ok","f":"read","value":6}, {"process":5,"type":"okay"}]"#;
    let position = check(line, "register").err().map(|diagnostic| (diagnostic.line, diagnostic.column));
    let column = 1 + line.find("{\"process\":5").expect("the entry is in the line") as u32;
    assert_eq!(position, Some((1, column)), "the column of the invalid entry");
    let file = assert_verdict(&line.replace(r#", {"process":5,"type":"okay"}"#, ""), "register", Verdict::Violated, 1);
    assert_eq!(file.parsed.history.operations[0].position.to_string(), "entry 1");
}

#[test]
fn results_files_and_unknown_functions_are_diagnosed() {
    for results in [
        "{:linear {:valid? false, :final-paths ()}, :valid? false}",
        "{:stats {:count 5},\n :linear {:op {:process 3, :type :ok}, :model #object[x 0x1 y]},\n :valid? true}",
    ] {
        let diagnostic = check(results, "register").err().expect(results);
        assert!(
            diagnostic.message.contains("results.edn") && diagnostic.hint.contains("history.edn"),
            "{diagnostic:?}"
        );
    }
    let dance = r#"{"process":0,"type":"invoke","f":"dance"}"#;
    let diagnostic = check_file(dance, &CheckOptions::default(), &mut |_, _| true).err().expect("no model");
    assert_eq!(diagnostic.message, "no model supports the function `dance`");
    assert!(diagnostic.hint.contains("list-append") && diagnostic.hint.contains("set"), "{diagnostic:?}");
}
