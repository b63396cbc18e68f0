//! Checks a history file, for the command line or the page.

use checkers::models;
use checkers::report::{CheckReport, Conflict, Verdict};
use text::{Diagnostic, Text, text};
use worker_api::Reply;
use worker_api::history::{CheckOptions, Recording};

use crate::initial::{self, Overrides};
use crate::notes::notes;
use crate::options::model_hint;
use crate::{DecisiveAssumption, History, ModelKind, NilReads, ParsedHistory, assumption, view};

/// On the page, the verdict is "unknown" after this long.
const TIME_LIMIT_MICROS: u64 = 60_000_000;
const PROGRESS_INTERVAL_MICROS: u64 = 200_000;

/// The result of checking a file.
pub struct FileReport {
    pub parsed: ParsedHistory,
    /// The model, as given or inferred.
    pub kind: ModelKind,
    pub report: CheckReport,
    /// The operations that certainly conflict with the one that cannot be linearized.
    pub conflict: Option<Conflict>,
    /// Set if the verdict depends on an inferred initial value or meaning of nil.
    pub assumption: Option<DecisiveAssumption>,
    /// Warnings and hints to show with the verdict.
    pub notes: Vec<Text>,
}

impl FileReport {
    pub fn verdict(&self) -> Verdict {
        self.report.verdict
    }
}

/// Parses a history and checks it. `keep_going` is called periodically with the numbers of operations and of states explored;
/// returning false ends the search.
///
/// # Errors
/// The first error in the text or in `options`.
pub fn check_file(
    text: &str,
    options: &CheckOptions,
    keep_going: &mut dyn FnMut(u32, u64) -> bool,
) -> Result<FileReport, Diagnostic> {
    check_file_with(text, options, None, keep_going)
}

/// Like [`check_file`], with the meaning of a read of nil given instead of inferred.
///
/// # Errors
/// As [`check_file`], or `nil_reads` is given for a model other than a register.
pub fn check_file_with(
    text: &str,
    options: &CheckOptions,
    nil_reads: Option<NilReads>,
    keep_going: &mut dyn FnMut(u32, u64) -> bool,
) -> Result<FileReport, Diagnostic> {
    let (kind, format) = crate::resolve_names(options)?;
    let parsed = crate::parse(text, format)?;
    let ParsedHistory { history, format, .. } = &parsed;
    let kind = kind.or_else(|| crate::infer_model(history)).ok_or_else(|| no_model_error(history))?;
    if nil_reads.is_some() && !initial::is_register(kind) {
        return Err(Diagnostic::new(
            text!("--nil-reads does not apply to the model {model}", model = Text::verbatim(kind.name())),
            "it is only for register, cas-register and multi-register",
        ));
    }
    let initial =
        options.initial.as_deref().map(|text| crate::parse_initial(text, kind)).transpose().map_err(|diagnostic| {
            Diagnostic {
                message: text!("invalid initial value: {message}", message = diagnostic.message),
                ..diagnostic
            }
        })?;
    let overrides = Overrides { initial, nil_reads };
    let assumptions = initial::infer_assumptions(*format, kind, &overrides, history);
    let operations = history.operations.len() as u32;
    let report = crate::check_history(history, kind, &assumptions, &mut |explored| keep_going(operations, explored))?;
    let mut keep_going = |more| keep_going(operations, report.explored + more);
    let violation = report.violation.as_ref();
    let conflict =
        violation.and_then(|violation| models::find_conflict(history, kind, &assumptions, violation, &mut keep_going));
    let assumption = assumption::find_decisive(&parsed, kind, &overrides, &assumptions, &report, &mut keep_going);
    let notes = notes(history, kind, &overrides, &assumptions, &report, assumption.as_ref());
    Ok(FileReport { parsed, kind, report, conflict, assumption, notes })
}

fn no_model_error(history: &History) -> Diagnostic {
    let function = history.operations.first().map(|operation| operation.function.to_string()).unwrap_or_default();
    Diagnostic::new(text!("no model supports the function `{function}`"), model_hint())
}

/// Answers the page's request to check a file. `clock` returns microseconds; `send` gets progress reports.
///
/// # Errors
/// The file cannot be decoded, or as [`check_file`].
pub fn handle_request(
    recording: Recording,
    clock: &dyn Fn() -> u64,
    send: &mut dyn FnMut(Reply),
) -> Result<Reply, Diagnostic> {
    let start = clock();
    let text = crate::decode(recording.bytes)?;
    let mut last_progress = start;
    let report = check_file(&text, &recording.options, &mut |operations, explored| {
        let now = clock();
        if now - last_progress >= PROGRESS_INTERVAL_MICROS {
            last_progress = now;
            send(Reply::CheckProgress { operations, explored, micros: now - start });
        }
        now - start < TIME_LIMIT_MICROS
    })?;
    let checked = view::checked_recording(report, &|| clock() - start);
    Ok(Reply::CheckedRecording(Box::new(checked)))
}

#[cfg(test)]
mod tests {
    use text::Catalog;

    use super::*;

    /// `0 write 3` is a whole operation of process 0; `0( write 3` is only its invocation and `0) write 3` its completion.
    fn history(lines: &[&str]) -> String {
        let line = |line: &&str| {
            let (process, rest) = line.split_at(1);
            let phases: &[&str] = match &rest[..1] {
                "(" => &["invoke"],
                ")" => &["ok"],
                _ => &["invoke", "ok"],
            };
            let (function, value) = rest[1..].trim().split_once(' ').unwrap_or((rest[1..].trim(), "nil"));
            let entry = |phase| format!("{{:process {process}, :type :{phase}, :f :{function}, :value {value}}}\n");
            phases.iter().map(entry).collect::<String>()
        };
        lines.iter().map(line).collect()
    }

    fn conflict(model: &str, initial: Option<&str>, lines: &[&str]) -> String {
        let options = CheckOptions { model: Some(model.to_owned()), format: None, initial: initial.map(str::to_owned) };
        let text = history(lines);
        let report =
            check_file(&text, &options, &mut |_, _| true).unwrap_or_else(|diagnostic| panic!("{diagnostic:?}\n{text}"));
        assert!(report.report.violation.is_some(), "{text}");
        let messages = report.conflict.map(|conflict| conflict.messages).unwrap_or_default();
        let chinese = Catalog::parse(include_str!("../checkers/chinese.txt"));
        for messages in &messages {
            let translation = messages.translate(&chinese);
            let has_english = ["process", "line", "held", "had", "the "].iter().any(|word| translation.contains(word));
            assert!(*messages != translation && !has_english, "{messages} => {translation}");
        }
        messages.join("; ")
    }

    #[test]
    fn the_conflict_names_its_operations_and_their_lines() {
        let table: [(&str, Option<&str>, &[&str], &str); 29] = [
            (
                "register",
                None,
                &["0 write 3", "1 write 4", "2 read 3"],
                "at that point the register was 4, written by process 1 (line 3)",
            ),
            (
                "register",
                None,
                &["0 write 3", "2 read 9"],
                "no process had written 9 yet; at that point the register was 3, written by process 0 (line 1)",
            ),
            ("register", Some("5"), &["0 read 5", "1 read 4"], "no process had written 4 yet"),
            (
                "register",
                None,
                &["1( write 4", "0 write 3", "2 read 9"],
                "no process had written 9 yet; at that point the register was 3, written by process 0 (line 2); or 4, written by process 1 (line 1)",
            ),
            // Either process may have written it.
            (
                "register",
                None,
                &["0( write 4", "1( write 4", "0) write 4", "1) write 4", "2 read 0"],
                "at that point the register was 4",
            ),
            (
                "cas-register",
                None,
                &["0 write 3", "1 cas [4 5]"],
                "no process had written 4 yet; at that point the register was 3, written by process 0 (line 1)",
            ),
            (
                "register",
                None,
                &["0 write [:x 1]", "1 write [:y 2]", "2 read [:x 2]"],
                "no process had written 2 yet; at that point key :x was 1, written by process 0 (line 1)",
            ),
            (
                "key-value",
                None,
                &["0 put [\"x\" \"a\"]", "1 append [\"x\" \"b\"]", "2 get [\"x\" \"a\"]"],
                "at that point key x was \"ab\", written by process 1 (line 3)",
            ),
            (
                "key-value",
                None,
                &["0 put [\"x\" 1]", "1 delete [\"x\" nil]", "2 get [\"x\" 1]"],
                "at that point key x was nil, written by process 1 (line 3)",
            ),
            (
                "multi-register",
                None,
                &["0 txn [[:w x 1] [:w y 1]]", "1 txn [[:w y 2]]", "2 txn [[:r x 1] [:r y 1]]"],
                "at that point key y was 2, written by process 1 (line 3)",
            ),
            (
                "multi-register",
                None,
                &["0( txn [[:w x 1] [:w y 1]]", "2 txn [[:r x 0] [:r y 1]]"],
                "each value that it read was possible, but never all at the same time",
            ),
            ("mutex", None, &["3 acquire", "4 acquire"], "process 3 has held the lock since line 1"),
            (
                "mutex",
                None,
                &["3 acquire [\"a\" 1]", "3 acquire [\"b\" 1]", "4 acquire [\"a\" 1]"],
                "process 3 has held \"a\" since line 1",
            ),
            (
                "mutex",
                None,
                &["3 acquire", "3 release", "4 release"],
                "the lock was free: process 3 had released it (line 3)",
            ),
            ("mutex", None, &["4 release"], "the lock was free"),
            // Either of two processes may have been first.
            (
                "mutex",
                None,
                &["3( acquire", "4( acquire", "5 acquire", "3) acquire"],
                "process 5 has held the lock since line 3",
            ),
            (
                "fenced-lock",
                None,
                &["1 acquire [a 7]", "2 acquire [a 7]"],
                "process 1 had been granted fencing token 7 (line 1)",
            ),
            (
                "fenced-lock",
                None,
                &["1 write [a 9]", "2 write [a 7]"],
                "process 1 had written with fencing token 9 (line 1)",
            ),
            (
                "bank",
                Some("{a 10, b 0}"),
                &["0 transfer {:from a, :to b, :amount 5}", "1 read {a 5, b 0}"],
                "it read a total of 5, but the total is 10",
            ),
            (
                "bank",
                None,
                &["0 read {a 10, b 0}", "0 transfer {:from a, :to b, :amount 5}", "1 read {a 5, b 0}"],
                "it read a total of 5, but process 0 had read a total of 10 (line 1)",
            ),
            (
                "bank",
                Some("{a 10, b 0}"),
                &["0 transfer {:from a, :to b, :amount 5}", "1 read {a 10, b 0}"],
                "at that point the balance of account a was 5",
            ),
            (
                "bank",
                Some("{a 3, b 0}"),
                &["0 transfer {:from a, :to b, :amount 5}"],
                "at that point the balance of account a was 3",
            ),
            ("queue", None, &["0 enqueue 1", "1 dequeue 2"], "no process had enqueued 2 yet"),
            (
                "queue",
                None,
                &["0 enqueue 1", "1 dequeue 1", "2 dequeue 1"],
                "1 was enqueued once, and process 1 had already dequeued it (line 3)",
            ),
            (
                "queue",
                None,
                &["0 enqueue 1", "0 enqueue 2", "1 dequeue 2"],
                "1, enqueued by process 0 (line 1), was still ahead of 2",
            ),
            ("queue", None, &["0 enqueue 1", "1 dequeue"], "1, enqueued by process 0 (line 1), was still in the queue"),
            ("queue", Some("[7]"), &["0 enqueue 1", "1 dequeue 1"], "7, from the initial queue, was still ahead of 1"),
            ("set", None, &["0 add 1", "0 add 2", "1 read #{2}"], "did not see 1; process 0 (line 1): added 1"),
            (
                "list-append",
                None,
                &["0 txn [[:append x 1]]", "1 txn [[:r x [1 7]]]"],
                "read 7 in x, which was never appended",
            ),
        ];
        let mismatches: Vec<String> = table
            .iter()
            .map(|(model, initial, lines, expected)| (conflict(model, *initial, lines), lines, expected))
            .filter(|(found, _, expected)| found != *expected)
            .map(|(found, lines, expected)| format!("{lines:?}\n  {found}\n  {expected}"))
            .collect();
        assert!(mismatches.is_empty(), "{}", mismatches.join("\n"));
    }
}
