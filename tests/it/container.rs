//! The Dockerfile, the Kubernetes Job in the manual and the command line agree. No container engine is needed.

const DOCKERFILE: &str = include_str!("../../Dockerfile");

/// Returns the rest of the last line that starts with `prefix`, ignoring indentation.
fn after<'a>(text: &'a str, prefix: &str) -> &'a str {
    let mut rests = text.lines().filter_map(|line| line.trim_start().strip_prefix(prefix));
    rests.next_back().unwrap_or_else(|| panic!("no line starts with `{prefix}`"))
}

#[test]
fn the_image_is_built_with_the_supported_compiler_and_runs_without_root() {
    let (version, debian) = after(DOCKERFILE, "FROM rust:").split_once("-slim-").expect("a slim image");
    assert_eq!(version, env!("CARGO_PKG_RUST_VERSION"));
    assert_eq!(debian, after(DOCKERFILE, "FROM debian:").replace("-slim", " AS build"));
    assert_eq!(after(DOCKERFILE, "ENV NETSPLIT_SITE="), "none");
    let (user, _group) = after(DOCKERFILE, "USER ").split_once(':').expect("a user and a group");
    assert!(user.parse::<u32>().is_ok_and(|user| user > 0), "the Job's `runAsNonRoot` needs a numeric user");
}

/// Runs the manual's command lines with fewer seeds and shards.
#[test]
#[cfg(unix)]
fn the_shards_of_the_job_merge_into_one_report() {
    use std::path::Path;
    use std::process::Command;

    use serde_json::Value;

    use crate::command_line::write_script;

    const MANUAL: &str = include_str!("../../docs/tasks/fuzzing.md");

    let shell = |line: &str, index: &str| {
        let folder = Path::new(env!("CARGO_BIN_EXE_netsplit")).parent().expect("a folder");
        let path = format!("{}:{}", folder.display(), std::env::var("PATH").unwrap_or_default());
        let output =
            Command::new("sh").args(["-c", line]).env("PATH", path).env("JOB_COMPLETION_INDEX", index).output();
        let output = output.expect("the shell starts");
        assert!(output.status.success(), "{line}: {}", String::from_utf8_lossy(&output.stderr));
        String::from_utf8(output.stdout).expect("text")
    };
    let command = after(MANUAL, "command: [sh, -c, \"").strip_suffix("\"]").expect("one line");
    let shard = format!("--shard $JOB_COMPLETION_INDEX/{} ", after(MANUAL, "completions: "));
    assert!(command.contains(&shard), "there is one shard per completion: {command}");
    let seeds = command.split(' ').find(|word| word.contains("..")).expect("a range of seeds");
    let command = command.replace(seeds, "1..5").replace(&shard, "--shard $JOB_COMPLETION_INDEX/2 ");

    let logs = write_script("job-logs", &["1", "0"].map(|index| shell(&command, index)).concat());
    let (_, merge) = after(MANUAL, "kubectl logs ").split_once('|').expect("a pipeline");
    let report: Value = serde_json::from_str(&shell(&format!("cat '{logs}' |{merge} --json"), "")).expect("a report");
    assert_eq!((report["runs"].as_u64(), &report["violation"]), (Some(4), &Value::Null));
    assert!(report["events"].as_u64() > Some(0), "{report}");
}
