//! `netsplit test`, with bash scripts as applications. The search itself is tested in the crate `fault_search`.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::{env, fs};

use engine::script::Script;
use serde_json::Value;

use crate::command_line::{json, netsplit};

/// `call PATH BODY` posts to the gateway of `$member` or the first member, and prints the response if it is a success.
/// `post` leaves the response in file descriptor 3.
const CALL: &str = r#"post() {
    address=${member:-${NETSPLIT_ENDPOINTS%%,*}}
    exec 3<>/dev/tcp/${address%:*}/${address#*:}
    printf 'POST /v3/%s HTTP/1.0\r\nContent-Length: %d\r\n\r\n%s' "$1" ${#2} "$2" >&3
}
call() {
    post "$@"
    grep '"header"' <&3
}
"#;
const PUT: &str = r#"until call kv/put '{"key": "eA=="}'; do :; done; "#;

fn folder(name: &str) -> PathBuf {
    let folder = env::temp_dir().join(format!("netsplit-{}-{name}", std::process::id()));
    fs::create_dir_all(&folder).expect("a temporary folder");
    folder
}

fn test_script(folder: &Path, flags: &[&str], script: &str) -> (Value, Option<i32>) {
    let (folder, script) = (folder.to_str().expect("text"), format!("{CALL}{script}"));
    json(&[&["test", "etcd", "--json", "--output", folder], flags, &["--", "bash", "-c", &script]].concat())
}

fn is_running(pid: &str) -> bool {
    Command::new("sh").args(["-c", &format!("kill -0 {pid}")]).output().expect("the shell runs").status.success()
}

#[test]
fn a_retry_that_writes_twice_is_found_and_its_command_and_recording_repeat_it() {
    let folder = folder("test-retry");
    let script =
        format!(r#"{PUT} until r=$(call kv/range '{{"key": "eA=="}}'); do :; done; [[ $r = *'"version":"1"'* ]]"#);
    // The limits are long enough for a busy machine.
    let limits = ["--jobs", "1", "--runs", "3", "--timeout", "120", "--time-limit", "600"];
    let (report, code) = test_script(&folder, &[&limits[..], &["--repeat", "2"]].concat(), &script);
    assert_eq!(
        report["says"], "the command exited with code 1 when the reply to c1's 1st `put x` was lost",
        "{report}"
    );
    let failure = &report["failure"];
    assert_eq!((code, &report["requests"], &failure["repeated_failures"]), (Some(1), &2.into(), &2.into()));

    let recording = failure["recording"].as_str().expect("a path");
    let transcript = String::from_utf8(netsplit(&["play", recording]).stdout).expect("text");
    assert!(transcript.contains("as recorded") && transcript.contains("`put x` was lost"), "{transcript}");

    assert_eq!((&failure["control_runs"], &failure["control_failures"]), (&2.into(), &0.into()));
    assert_eq!(failure["requests_after"][0]["request"], "put x");
    let text = fs::read_to_string(recording).expect("a file");
    let parsed = Script::parse(&text).expect("a script");
    assert!(parsed.title.starts_with("The command exited with code 1 when the reply"), "{text}");
    let playhead = parsed.playhead.expect("a playhead").to_script();
    assert!(text.contains(&format!("at {playhead}\nsay \"Fault: ")), "{text}");

    let command = failure["command"].as_str().expect("a command").replacen("netsplit", "\"$0\"", 1);
    let mut shell = Command::new("sh");
    shell.args(["-c", &command, env!("CARGO_BIN_EXE_netsplit")]).current_dir(&folder);
    assert_eq!(shell.output().expect("the shell runs").status.code(), Some(1));

    // A lost request is not applied, so its retry is harmless.
    let (report, code) = test_script(&folder, &[&limits[..], &["--only", "lose-request"]].concat(), &script);
    assert_eq!(
        (code, &report["single_runs"], &report["combination_runs"]),
        (Some(0), &2.into(), &1.into()),
        "{report}"
    );
}

#[test]
fn untried_single_faults_make_the_search_incomplete() {
    let flags = ["--jobs", "1", "--timeout", "120", "--time-limit", "600", "--only", "lose-reply,expire"];
    let (report, code) = test_script(&folder("test-incomplete"), &flags, r#"call lease/grant '{"TTL": 700}'; true"#);
    assert_eq!((code, &report["verdict"]), (Some(3), &"incomplete".into()), "{report}");
    assert_eq!(report["says"], "no run failed, but the search tried only 1 of 2 single faults; never tried: expire");
    assert_eq!(report["coverage"][1]["untried"], 1);
    assert!(report["seconds_needed"].as_f64() > Some(700.0), "{report}");
}

#[test]
fn a_watch_that_resumes_without_a_revision_misses_the_lost_event() {
    // The first event must be that of the first put, at revision 2.
    let script = |resumption: &str| {
        format!(
            r#"await() {{ while read -r line <&3; do [[ $line = *$1* ]] && return; done; false; }}
            watch() {{
                member=${{NETSPLIT_ENDPOINTS##*,}} post watch '{{"create_request": {{"key": "eA=="'"$1"'}}}}'
                await created && ({PUT}) && await events
            }}
            watch || until watch '{resumption}'; do :; done
            [[ $line = *'"mod_revision":"2"'* ]]"#
        )
    };
    let folder = folder("test-watch");
    let flags = ["--jobs", "1", "--runs", "1", "--repeat", "1", "--timeout", "120", "--only", "lose-event"];

    let (report, code) = test_script(&folder, &flags, &script(""));
    assert_eq!(report["failure"]["faults"][0]["fault"], "lose-event c1 event x #1", "{report}");
    assert_eq!(code, Some(1), "{report}");

    let (report, code) = test_script(&folder, &flags, &script(r#", "start_revision": 2"#));
    assert_eq!(code, Some(0), "{report}");
}

#[test]
fn a_lagging_member_serves_a_stale_read() {
    let read = r#"member=${NETSPLIT_ENDPOINTS##*,} call kv/range '{"key": "eA==", "serializable": true}'"#;
    let script = format!("{PUT} sleep 0.2; {read} | grep -v kvs");
    let (report, code) = test_script(&folder("test-lag"), &["--fault", "lag c1 put x #1 on n3 for 600s"], &script);
    assert_eq!(code, Some(0), "{report}");
}

#[test]
fn a_command_that_also_fails_in_a_control_run_is_flaky() {
    // It fails from its third run on, which is the first with a fault.
    let folder = folder("test-flaky");
    let script = format!("{PUT} cd '{}'; echo >>runs; (( $(wc -l <runs) < 3 ))", folder.display());
    fs::write(folder.join("runs"), "").expect("a file");

    let (report, code) = test_script(&folder, &["--jobs", "1", "--repeat", "1", "--timeout", "120"], &script);
    assert_eq!((code, &report["verdict"]), (Some(3), &"flaky".into()), "{report}");
    assert_eq!((&report["failure"]["control_failures"], &report["failure"]["command"]), (&1.into(), &Value::Null));
}

#[test]
fn an_expiry_lets_the_reply_through_and_ends_the_lease() {
    let script = r#"call lease/grant '{"TTL": 1, "ID": 7}' && call lease/timetolive '{"ID": 7}' | grep '"TTL":"-1"'"#;
    let flags = ["--option", "election_timeout=500ms", "--fault", "expire c1 lease grant #1 for 2s"];
    let (report, code) = test_script(&folder("test-expiry"), &flags, script);
    assert_eq!(code, Some(0), "{report}");
}

#[test]
fn crashes_and_isolations_are_injected_and_healed() {
    for (kind, healing) in [
        ("crash-before", "restart n"),
        ("crash-after", "restart n"),
        ("isolate", "rejoin c1"),
        ("crash-member", "restart n1"),
        ("isolate-member", "heal n1 | n2 n3"),
    ] {
        let script = format!(
            r#"call kv/put '{{"key": "eA=="}}' &
            until grep '^{healing}' <&4; do
                sleep 0.02
                exec 4<>/dev/tcp/127.0.0.1/${{NETSPLIT_CONTROL##*:}}
                printf 'GET /script HTTP/1.0\r\nHost: localhost\r\n\r\n' >&4
            done"#
        );
        let flags = ["--timeout", "60", "--fault", &format!("{kind} c1 put x #1 for 10ms")];
        let (report, code) = test_script(&folder("test-healed"), &flags, &script);
        assert_eq!(code, Some(0), "{report}");
    }
}

#[test]
fn a_command_that_cannot_be_tested_has_no_verdict() {
    let folder = folder("test-untested");
    for (flags, script, expected) in [
        (&[][..], "exit 7", "exited with code 7 without any fault"),
        (&[], "true", "sent no request"),
        (&["--timeout", "0.05"], "sleep 100", "was still running"),
        (&["--fault", "lose-reply c1 put y #1"], PUT, "not every fault was injected"),
    ] {
        let (report, code) = test_script(&folder, flags, script);
        assert!(code == Some(3) && report["says"].to_string().contains(expected), "{report}");
    }
    for (arguments, expected) in [
        (&["etcd", "--", "/no/such/program"][..], "cannot run `/no/such/program`"),
        (&["raft", "--", "true"], "etcd and zookeeper"),
        (&["etcd", "--only", "lose", "--", "true"], "available: lose-reply"),
        (&["etcd", "--fault", "lose-reply c2 put #1", "--", "true"], "unknown application `c2`"),
        (&["etcd", "--fault", "lag c1 put #1 on n9 for 1s", "--", "true"], "unknown member `n9`"),
    ] {
        let output = netsplit(&[&["test"], arguments].concat());
        let error = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.code() == Some(2) && error.contains(expected), "{arguments:?}: {error}");
    }
}

#[test]
fn an_interruption_ends_every_descendant() {
    let pids = folder("test-interrupted").join("pids");
    // On Linux, also a process in a group of its own.
    let daemon = if cfg!(target_os = "linux") { "set -m" } else { ":" };
    let script = format!("sleep 100 & echo $$ $! >$0; {daemon}; sleep 100 & echo $! >>$0; kill -INT $PPID; wait");
    let mut command = Command::new(env!("CARGO_BIN_EXE_netsplit"));
    command.args(["test", "zookeeper", "--", "bash", "-c", &script]).arg(&pids).stdout(Stdio::null());
    assert_eq!(command.status().expect("it starts").code(), Some(130));
    let pids = fs::read_to_string(pids).expect("a file");
    assert_eq!(pids.split_whitespace().map(is_running).collect::<Vec<_>>(), [false; 3]);
}
