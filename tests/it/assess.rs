//! Resilience reports: their numbers against replays of their links, their findings, and their three formats.

use catalogue::{PROFILES, SYSTEMS};
use engine::script::Script;
use engine::system::RecordOptions;
use lab::assess::html::Renderer;
use lab::assess::{Assessment, Failure, JobResult, Recovery, Report, Row, Severity, SweepRun, Verdict};
use serde_json::{Value, json};
use sim::{Span, Time};
use text::Catalog;
use worker_api::assess::{Answers, AssessSpec, Job, SweepSpec};
use worker_api::frame::Outcome;
use worker_api::share;

use crate::chinese::Audit;
use crate::command_line::{json, netsplit, write_script};

/// Plans a report with one seed and only some failures.
fn plan(script: &str, failures: &[Failure]) -> Assessment {
    let spec = AssessSpec { script: script.to_owned(), seeds: 1, sweep: None, answers: Answers::default() };
    let mut assessment = Assessment::from_spec(SYSTEMS, PROFILES, &spec).expect("a valid cluster");
    assert!(failures.iter().all(|failure| assessment.failures.contains(failure)), "{:?}", assessment.failures);
    assessment.failures = failures.to_vec();
    assessment
}

fn run(assessment: &Assessment) -> Vec<JobResult> {
    assessment.jobs().into_iter().map(|job| assessment.run(job)).collect()
}

fn critical_findings(report: &Report) -> Vec<String> {
    let critical = report.findings().into_iter().filter(|finding| finding.severity == Severity::Critical);
    critical.map(|finding| finding.text.to_string()).collect()
}

/// At most five findings, worst first, each with an assumption and a next step; and all texts have a translation.
fn assert_summary_can_be_forwarded(report: &Report) {
    let (key, others) = report.key_findings();
    assert!((1..=5).contains(&key.len()) && key.is_sorted_by_key(|finding| finding.severity), "{key:?}");
    assert!(key.iter().all(|finding| finding.details().len() == 2), "{key:?}");
    assert!(others.iter().all(|other| other.severity >= key[key.len() - 1].severity), "{others:?}");
    let mut texts = [report.summary(), report.assumptions(), vec![report.verdict_text()]].concat();
    for finding in key.into_iter().chain(others) {
        texts.extend([Some(finding.text), finding.assumption, finding.next_step].into_iter().flatten());
    }
    texts.extend(report.sweep.iter().flat_map(|row| row.warnings.clone()));
    let mut audit = Audit::new(&[report.cluster().system.name()]);
    audit.check(&texts, "the report", &Default::default());
    assert_eq!(audit.findings(), [""; 0]);
}

/// Plays a row's link as the page does, and derives its outage and its failed requests from the client history.
fn assert_link_replays(report: &Report, row: &Row, observers: &[&str]) {
    let worst = row.worst_run(report.cluster(), &Catalog::default()).expect("a run");
    let link = worst.link("https://example.org/");
    let text = share::unpack(link.strip_prefix("https://example.org/#").expect("a link")).expect("a script");
    let script = Script::parse(&text).expect("a valid script");
    let playback = catalogue::play(&script, RecordOptions::default()).expect("it plays");
    assert!(playback.ok() && !playback.transcript.contains("no effect"), "{:?}\n{text}", playback.failures);
    let history = playback.engine.client_history().view(None, |id| playback.engine.node_name(id));
    let successes = |client: &str| -> Vec<(Time, Time)> {
        let own = history.operations.iter().filter(|operation| history.rows[operation.row as usize].name == client);
        let ok = own.filter(|operation| operation.outcome == Outcome::Ok);
        ok.map(|operation| (operation.invoked_at.time, operation.completed_at.expect("it returned").time)).collect()
    };
    let outage = row.outage(100).expect("an outage");
    let later = successes(worst.client).into_iter().filter(|(sent, _)| *sent >= outage.from);
    assert_eq!(later.map(|(_, answered)| answered).min(), Some(outage.from + outage.length), "{text}");
    assert_eq!(script.playhead.map(|at| at.time), Some(outage.from.max(worst.run.failed_at)));

    let every = text.lines().find_map(|line| Span::parse(line.split_once(" every ")?.1)).expect("a workload");
    let failed = worst.run.failed_requests;
    let during = worst.run.failed_at..worst.run.failed_at + every.times(failed.total / observers.len() as u64);
    let deadline = if outage.lasts_until_repair { worst.run.repaired_at } else { Time::MAX };
    let ok = observers.iter().flat_map(|client| successes(client));
    let ok = ok.filter(|(sent, answered)| during.contains(sent) && *answered < deadline);
    assert_eq!(failed.count, failed.total - ok.count() as u64, "{text}");
}

#[test]
fn every_system_survives_a_power_loss_and_its_link_replays_to_the_reported_numbers() {
    for profile in PROFILES {
        let script = format!("system {}\noption {} 3\n", profile.system, profile.voters_option);
        let assessment = plan(&script, &[Failure::LeaderPowerLoss]);
        let results = run(&assessment);
        let report = Report::new(&assessment, &results);
        assert!(report.passes() && critical_findings(&report).is_empty(), "{:?}", report.findings());
        for row in &report.rows {
            assert_link_replays(&report, row, &["c1", "c2", "c3"]);
            assert_eq!(row.lost_locks().total, if row.workload.locks.is_some() { 3 } else { 0 }, "{}", profile.system);
        }
        assert_summary_can_be_forwarded(&report);
        let outage = report.rows[0].outage(100).expect("an outage");
        let timeout = (profile.failure_timeout)(&assessment.cluster.settings);
        assert!(outage.length > Span(timeout.0 / 2) && !outage.lasts_until_repair, "{}: {outage:?}", profile.system);
        assert!(crate::manual::has_address(profile.evidence), "{}", profile.evidence);
    }
}

#[test]
fn a_zone_with_most_voters_is_not_survived_and_clients_inside_a_zone_are_not_counted() {
    let script = "system etcd\noption members 5\nzone a n1 n2 n3 c1\nzone b n4 c2\nzone c n5 c3\nrtt a b 2ms\n";
    let assessment = plan(script, &[Failure::ZoneLoss("a".into()), Failure::ZoneIsolation("b".into())]);
    let results = run(&assessment);
    let report = Report::new(&assessment, &results);
    assert!(!report.passes());
    assert_eq!(critical_findings(&report), ["Losing zone a loses quorum: it holds 3 of 5 voters."]);
    let [lost, isolated] = &report.rows[..] else { panic!("two rows") };
    assert_eq!((lost.recovery(), lost.runs[0].recovery_after_repair), (Some(Recovery::None), Recovery::Full));
    assert!(lost.runs[0].outage.lasts_until_repair && lost.lost_locks().count == 2, "{:?}", lost.runs[0]);
    assert_link_replays(&report, lost, &["c2", "c3"]);
    assert_eq!(isolated.recovery(), Some(Recovery::Full));
    assert_eq!((isolated.failed_inside().count, isolated.failed_inside().total), (120, 120));
    assert_link_replays(&report, isolated, &["c1", "c3"]);
}

#[test]
fn weights_decide_which_losses_are_fatal() {
    let assessment = plan("system zookeeper\noption heavy 1\n", &[Failure::FollowerLoss]);
    let results = run(&assessment);
    let report = Report::new(&assessment, &results);
    assert_eq!(critical_findings(&report), ["Losing n1 loses quorum, because of the voters' weights or groups."]);
    assert!(!report.passes());
}

#[test]
fn ephemeral_instances_outlive_the_quorum() {
    let assessment = plan("system nacos\nzone a n1 n2 c1 c2 c3\nzone b n3\n", &[Failure::ZoneLoss("a".into())]);
    let results = run(&assessment);
    let report = Report::new(&assessment, &results);
    let rows: Vec<_> = report.rows.iter().map(|row| (row.recovery(), row.lost_writes())).collect();
    assert_eq!(rows, [(Some(Recovery::None), Some(0)), (Some(Recovery::Full), None)]);
    assert!(report.assumptions().iter().any(|text| text.starts_with("c3 is placed outside zone a")));
}

#[test]
fn writes_that_a_seeded_bug_loses_are_found() {
    let script =
        "system raft\noption voters 3\noption latency 200ms\noption election_timeout 3s\nflaw commit_without_quorum\n";
    let assessment = plan(script, &[Failure::LeaderPowerLoss]);
    let results = run(&assessment);
    let report = Report::new(&assessment, &results);
    assert!(report.rows[0].lost_writes() > Some(0) && !report.passes(), "{:?}", report.rows[0].runs);
    assert!(critical_findings(&report).iter().any(|finding| finding.starts_with("Acknowledged writes were lost")));
}

#[test]
fn a_cluster_without_a_leader_fails_instead_of_passing_with_no_runs() {
    let assessment = plan("system raft\noption voters 3\noption latency 5s\n", &[Failure::LeaderCrash]);
    let results = run(&assessment);
    let report = Report::new(&assessment, &results);
    assert_eq!((report.rows[0].runs.len(), report.rows[0].skipped, report.passes()), (0, 1, false));
    assert_eq!(report.verdict_text(), "The cluster elects no leader, even without a failure.");
}

#[test]
fn a_sweep_trades_failover_time_for_needless_elections() {
    let sweep = SweepSpec { range: "election_timeout=400ms..3s".to_owned(), pause: Span::seconds(2) };
    let spec =
        AssessSpec { script: "system etcd\n".to_owned(), seeds: 1, sweep: Some(sweep), answers: Answers::default() };
    let assessment = Assessment::from_spec(SYSTEMS, PROFILES, &spec).expect("a valid sweep");
    let results = [assessment.run(Job::Sweep { seed: 1 })];
    let report = Report::new(&assessment, &results);
    let values: Vec<&str> = report.sweep.iter().map(|row| row.value.text.as_str()).collect();
    assert_eq!(values, ["400ms", "500ms", "750ms", "1s", "1.5s", "2s", "3s"]);
    assert!(report.sweep[0].remarks().contains("at least as 5 times") && report.sweep[3].value.is_current);
    let (short, long) = (&report.sweep[1], &report.sweep[6]);
    assert!(short.failover(50) < long.failover(50) && long.failover(50) > Some(Span::millis(2_900)));
    assert!(short.elections_per_hour() > Some(0.0) && long.elections_per_hour() == Some(0.0));

    let catalog = Catalog::parse(&["common", "etcd"].map(chinese_table).join("\n"));
    let parts = Renderer { report: &report, site: "", catalog: &catalog, language_tag: "zh-Hans" }.parts();
    assert_eq!((parts.sweep.len(), parts.current_value), (7, 3));
    assert!(parts.document.contains("etcd 建议选举超时") && parts.document.contains("当前值"));
}

/// Plans a sweep, and a single failure.
fn plan_sweep(script: &str, range: &str, seeds: u32) -> Assessment {
    let sweep = Some(SweepSpec { range: range.to_owned(), pause: Span::seconds(1) });
    let spec = AssessSpec { script: script.to_owned(), seeds, sweep, answers: Answers::default() };
    let mut assessment = Assessment::from_spec(SYSTEMS, PROFILES, &spec).expect("a valid sweep");
    assessment.failures = vec![Failure::LeaderCrash];
    assessment
}

/// One seed in which no value has a needless election, so that only the rules can exclude one.
fn sweep_without_elections(assessment: &Assessment) -> JobResult {
    let run = SweepRun { failover: Some(Span::seconds(2)), elections: 0, observed: Span::seconds(60) };
    let values = &assessment.sweep.as_ref().expect("a sweep").values;
    JobResult::Sweep(values.iter().map(|value| value.settings.is_ok().then_some(run)).collect())
}

#[test]
fn a_recommended_value_outlasts_the_pauses_has_no_side_effect_and_cites_only_advice_that_exists() {
    let cases = [
        ("system zookeeper", "", Some("2s"), false),
        ("system zab\noption voters 3", "", Some("2s"), false),
        ("system zookeeper\noption tick_time 100ms", "", Some("400ms"), false),
        ("system consul", "", Some("2"), false),
        ("system etcd", "", Some("1.5s"), true),
        ("system etcd", "election_timeout=8s..20s", None, false),
        ("system etcd", "ttl=2s..20s", None, false),
        ("# Missing input: tuning.env\nsystem etcd", "", None, false),
    ];
    for (script, range, expected, fits_advice) in cases {
        let assessment = plan_sweep(script, range, 1);
        let results = [JobResult::Failures { workload: 0, runs: vec![None] }, sweep_without_elections(&assessment)];
        let report = Report::new(&assessment, &results);
        assert_eq!(report.recommended().map(|row| row.value.text.as_str()), expected, "{script} {range}");
        let says_so = report.findings().iter().any(|finding| finding.text.contains("fits the product's advice"));
        assert_eq!(says_so, fits_advice, "{script} {range}");
        assert_summary_can_be_forwarded(&report);
        if script == "system zookeeper" {
            let row = report.sweep.iter().find(|row| row.value.text == "400ms").expect("a value");
            let remarks = "Cuts initLimit from 20s to 4s, and the default maxSessionTimeout from 40s to 8s. \
                           Changes the clients' session timeout from 10s to 8s";
            assert_eq!(row.remarks(), remarks);
        }
    }
}

#[test]
fn a_partial_report_gives_its_sample_size_and_neither_passes_nor_recommends() {
    let assessment = plan_sweep("system etcd", "", 3);
    let results = [assessment.run(Job::Failures { workload: 0, seed: 1 }), sweep_without_elections(&assessment)];
    let report = Report::new(&assessment, &results);
    assert_eq!(report.verdict(), Verdict::Incomplete);
    assert!(report.verdict_text().contains("1 of 3 runs") && report.sweep_method().contains("so far: 1 of 3"));
    assert!(report.recommended().is_none() && report.findings().iter().all(|finding| finding.next_step.is_none()));
    assert!(report.sweep.iter().all(|row| row.failover(50).is_some() && row.worst_failover().is_none()));

    let fatal = plan("system etcd\nzone a n1 n2\nzone b n3\n", &[Failure::ZoneLoss("a".into())]);
    assert_eq!(Report::new(&fatal, &[]).verdict_text(), "The cluster does not survive the loss of one zone.");
}

#[test]
fn no_pass_rests_on_what_the_files_leave_open() {
    let cases = [
        ("# Unknown size: voters 3", Verdict::Undetermined, "No verdict: the files do not give the number of servers"),
        ("# Unknown size: voters 5", Verdict::Survives, "any one server, in every run"),
        ("# Unknown zones: n2 n3\nzone a n1", Verdict::Undetermined, "the zones of n2, n3 (assign them in Options"),
        ("# Unknown zones: n1 n2 n3\nzone a n1\nzone b n2\nzone c n3", Verdict::Survives, "any one server or zone"),
        ("# Servers not simulated: 2", Verdict::Undetermined, "servers left out: 2"),
        ("# Missing input: tuning.env", Verdict::Undetermined, "the input lacks tuning.env"),
        (
            "# Refused setting: tickTime (zoo.cfg:2)",
            Verdict::Fails,
            "would refuse to start: correct tickTime (zoo.cfg:2)",
        ),
    ];
    let plan_with = |lines: &str| plan(&format!("system zab\noption voters 3\n{lines}\n"), &[Failure::LeaderCrash]);
    let results = run(&plan_with(""));
    for (lines, verdict, text) in cases {
        let assessment = plan_with(lines);
        let report = Report::new(&assessment, &results);
        assert!(report.verdict() == verdict && report.verdict_text().contains(text), "{}", report.verdict_text());
        assert_eq!(report.cluster().title, "");
        assert_summary_can_be_forwarded(&report);
    }
}

#[test]
fn servers_on_one_host_fail_together_under_their_own_names() {
    let script = "system nacos\noption storage mysql\n# Member names: n1=kv1 n2=kv2\n# Same host: n1 mysql n9\n\
                  # Same host: n2 n1\n# Unknown zones: n1 n2 n3\n";
    let mut assessment = Assessment::new(plan(script, &[]).cluster, 1, None);
    assessment.failures.retain(|failure| failure.id() == "host_loss");
    let results = run(&assessment);
    let report = Report::new(&assessment, &results);
    assert_eq!((report.verdict(), report.rows[0].recovery()), (Verdict::Fails, Some(Recovery::None)));
    let verdict =
        "The cluster does not survive the loss of one host. Also, the files do not give the zones of kv1, kv2, n3";
    assert!(report.verdict_text().starts_with(verdict), "{}", report.verdict_text());
    let (key, _) = report.key_findings();
    assert_eq!(key[0].text, "Losing the host of kv1, kv2 loses quorum: it runs 2 of 3 voters.");
    assert!(key[1].text.starts_with("The database is a single point") && key[1].text.ends_with("a host with kv1."));
    assert_link_replays(&report, &report.rows[0], &["c1", "c2", "c3"]);
    assert_summary_can_be_forwarded(&report);
}

#[test]
fn the_summary_has_the_failed_requests_and_the_ttl_that_lost_locks_rest_on() {
    let assessment = plan("system etcd\noption ttl 4s\n", &[Failure::LeaderPause]);
    let results = run(&assessment);
    let (key, _) = Report::new(&assessment, &results).key_findings();
    assert!(key[0].text.starts_with("Requests failed under 1 of the failures"), "{key:?}");
    assert_eq!(key[1].assumption.as_deref(), Some("The clients' leases have a TTL of 4s."));
}

#[test]
fn the_command_line_names_the_flags_that_fill_the_gaps_and_exits_3_without_them() {
    let script = "# Imported\n# Unknown size: voters 3\n# Unknown zones: n1 n2 n3\n# Ignored: data-dir, <name>\n\
                  system zab\noption voters 3\n";
    let (path, html) = (write_script("assess-gaps", script), write_script("assess-gaps-html", ""));
    let assess = |flags: &[&str]| {
        let output = netsplit(&[&["assess", &path, "--seeds", "1"], flags].concat());
        let text = String::from_utf8(output.stdout).expect("text");
        (output.status.code(), text.lines().next().unwrap_or_default().to_owned(), text)
    };
    let (code, verdict, text) = assess(&["--html", &html]);
    assert!(
        code == Some(3) && verdict.contains("`--option voters=N`") && verdict.contains("`--zones a,b,c`"),
        "{text}"
    );
    assert!(text.contains("data-dir, <name>."), "{text}");
    assert!(std::fs::read_to_string(html).expect("the HTML file").contains("data-dir, &lt;name&gt;."));
    let (code, verdict, _) = assess(&["--option", "voters=3", "--zones", "none"]);
    assert_eq!((code, verdict.as_str()), (Some(0), "The cluster survived the loss of any one server, in every run."));
    let (code, verdict, _) = assess(&["--option", "voters=3", "--zones", "a,a,a"]);
    assert_eq!((code, verdict.as_str()), (Some(1), "The cluster does not survive the loss of one zone."));
}

#[test]
fn a_server_that_a_flag_adds_to_imported_zones_gets_no_invented_zone() {
    let script = "# Imported\n# Member names: n1=kv1\nsystem zab\noption voters 1\nzone a n1\n";
    let path = write_script("assess-added", script);
    let (report, code) = json(&["assess", &path, "--seeds", "1", "--json", "--option", "voters=3"]);
    assert_eq!((code, &report["result"], &report["survives"]), (Some(3), &json!("undetermined"), &json!(false)));
    assert!(report["verdict"].as_str().is_some_and(|verdict| verdict.contains("the zones of n2, n3")), "{report}");
    assert_eq!(report["members"][0], json!({"node": "n1", "name": "kv1"}));
}

fn chinese_table(name: &str) -> String {
    String::from_utf8(worker::files::read(&format!("chinese/{name}.txt")).expect("a table")).expect("text")
}

#[test]
fn the_command_line_reports_in_three_formats_and_exits_by_survival() {
    let script = "# <script>alert(1)</script> & \"co\"\nsystem zab\noption voters 3\n";
    let (path, html) = (write_script("assess", script), write_script("assess-html", ""));
    let (report, code) = json(&["assess", &path, "--seeds", "2", "--json", "--jobs", "2", "--html", &html]);
    assert_eq!((code, &report["survives"]), (Some(0), &json!(true)));
    let failures = report["failures"].as_array().expect("a list");
    let ids: Vec<&Value> = failures.iter().map(|row| &row["failure"]).collect();
    let expected = ["leader_crash", "leader_power_loss", "leader_pause", "follower_loss", "link_cut", "one_way_cut"];
    assert_eq!(ids, [&expected[..], &["slow_disk", "rolling_restart"]].concat());
    assert!(failures.iter().all(|row| row["runs"] == 2 && row["outage"]["worst"] == row["worst_run"]["outage"]));
    assert_eq!(report, json(&["assess", &path, "--seeds", "2", "--json", "--jobs", "1"]).0);
    let page = std::fs::read_to_string(html).expect("the HTML file");
    assert!(page.contains("&lt;script&gt;alert(1)&lt;/script&gt; &amp; &quot;co&quot;") && page.contains("<svg"));
    assert!(!page.contains("<script") && !page.contains(" src=") && !page.contains("<link"));

    let output = netsplit(&["assess", &path, "--seeds", "1", "--option", "voters=2"]);
    let text = String::from_utf8_lossy(&output.stdout);
    assert_eq!(output.status.code(), Some(1));
    let position = |part: &str| text.find(part).unwrap_or_else(|| panic!("no `{part}` in\n{text}"));
    assert!(position("Losing any one of the 2 voters loses quorum") < position("until repair"));
    assert!(position("Assumptions") < position("#v1."));
}

#[test]
fn invalid_input_exits_2_with_a_hint() {
    let cases: [(&[&str], &str); 7] = [
        (&["etcd/opening", "--zones", "a,b"], "one zone for each of n1, n2, n3"),
        (&["etcd/opening", "--zones", "a,b n1,c"], "invalid zone name `b n1`"),
        (&["swim/opening"], "etcd, zookeeper, consul, nacos, raft, zab"),
        (&["consul/opening", "--sweep", "election_timeout=1s..5s"], "raft_multiplier=1..10"),
        (&["etcd/opening", "--sweep", "election_timeout=5s..1s"], "from a lower to a higher value"),
        (&["etcd/opening", "--sweep", "heartbeat"], "has no range"),
        (&["etcd/opening", "--sweep", "--pause", "1h"], "at most 60s"),
    ];
    for (args, expected) in cases {
        let output = netsplit(&[&["assess"], args].concat());
        let error = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.code() == Some(2) && error.contains(expected), "{args:?}: {error}");
    }
}
