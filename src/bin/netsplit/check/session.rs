//! `netsplit check` for the recording of a live session: replays it, and checks the history that its clients saw.

use std::process::ExitCode;
use std::time::{Duration, Instant};

use engine::TimelineData;
use engine::client_history::TimedHistory;
use engine::script::Script;
use engine::system::RecordOptions;
use recordings::Verdict;
use serde_json::json;
use text::Diagnostic;

use super::{CheckArgs, exit_code};
use crate::error::BadInput;
use crate::millis;
use crate::terminal::{BAD, GOOD, UNDECIDED, print, styled, time_limit_bar};

pub(super) fn check(args: &CheckArgs, text: &str) -> Result<ExitCode, BadInput> {
    let bad = |diagnostic| BadInput::in_file(&args.file, text, diagnostic);
    if args.model.is_some() || args.format.is_some() || args.initial.is_some() || args.nil_reads.is_some() {
        let hint = "leave out --model, --format, --initial and --nil-reads";
        return Err(bad(Diagnostic::new("a recorded session is checked against its system's own guarantee", hint)));
    }
    let script = Script::parse(text).map_err(bad)?;
    let playback =
        catalogue::play(&script, RecordOptions { headless: true, ..RecordOptions::default() }).map_err(bad)?;
    let TimelineData { client_history, guarantee: Some(guarantee), checker: Some(checker), .. } =
        playback.engine.timeline_data()
    else {
        let hint = "`netsplit play` says why, and checks the other properties";
        return Err(bad(Diagnostic::new("the system gives its clients no guarantee in this session", hint)));
    };
    let TimedHistory { history, times, .. } = client_history.timed_history();

    let (start, limit) = (Instant::now(), Duration::from_secs(args.limit));
    let progress = time_limit_bar(limit);
    let mut keep_going = |_| {
        progress.set_position(start.elapsed().as_millis() as u64);
        start.elapsed() < limit
    };
    let report =
        checker.check(&history, &guarantee.assumptions, guarantee.consistency, &mut keep_going).map_err(bad)?;
    drop(progress);
    let seconds = start.elapsed().as_secs_f64();

    let property = engine::consistency_property(guarantee.consistency).0.replace('_', " ");
    let (label, style) = match report.verdict {
        Verdict::Holds => (property, GOOD),
        Verdict::Violated => (format!("not {property}"), BAD),
        Verdict::Unknown => ("unknown".to_owned(), UNDECIDED),
    };
    let illegal = report.violation.as_ref().map(|violation| {
        let operation = &history.operations[violation.operation as usize];
        (violation.operation, operation, times[operation.called_at as usize].time)
    });
    let operations = history.operations.len();
    if args.json {
        let first = illegal.map(
            |(index, operation, at)| json!({"operation": index, "says": operation.to_string(), "at_ms": millis(at.0)}),
        );
        let report = json!({
            "verdict": label, "operations": operations, "seconds": seconds, "first_illegal": first, "conflict": null,
            "assumption": null, "notes": [],
        });
        print(&format!("{report}\n"));
    } else {
        print(&format!(
            "{}: {operations} operations in a session with {}, model {}; {} states searched in {seconds:.3} s\n",
            styled(style, label),
            playback.system.title(),
            guarantee.model.name(),
            report.explored
        ));
        if let Some((_, operation, at)) = illegal {
            print(&format!("no valid order explains the call at {at} s: {operation}\n"));
        }
    }
    Ok(exit_code(report.verdict))
}
