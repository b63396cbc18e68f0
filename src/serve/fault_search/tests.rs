//! The search, on applications that are plain functions.

use std::sync::Mutex;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use sim::Span;
use sim::rng::Rng;

use crate::{
    Abort, Failure, Fault, FaultKind, Injection, Log, Options, Report, Request, Run, Stage, Tester, Trigger,
    TriggerCounter, Verdict, replay, search, sentence,
};

/// The cluster of one run.
struct Cluster {
    /// Counts the runs from 0.
    run_number: usize,
    faults: Vec<(Fault, TriggerCounter)>,
    log: Log,
}

impl Cluster {
    /// Sends a request, and returns the kind of the fault that hit it.
    fn send(&mut self, operation: &str, key: &str) -> Option<FaultKind> {
        let expires_after = (operation == "grant").then_some(Span::seconds(4));
        let request = Request { is_write: operation != "get", expires_after, ..Request::new("c1", operation, key) };
        self.log.requests.push(request.clone());
        let mut kind = None;
        for (fault, counter) in &mut self.faults {
            if counter.is_due(&fault.trigger, &request) {
                self.log.injections.push(Injection { fault: fault.clone(), position: self.log.requests.len() });
                kind = Some(fault.kind);
            }
        }
        kind
    }
}

struct Application {
    /// Returns whether the run passed.
    main: fn(&mut Cluster) -> bool,
    /// The faults and the timeout of each run.
    runs: Mutex<Vec<(String, Duration)>>,
}

impl Application {
    fn new(main: fn(&mut Cluster) -> bool) -> Application {
        Application { main, runs: Mutex::default() }
    }

    /// The faults of each run that had some.
    fn plans(&self) -> Vec<String> {
        self.runs.lock().unwrap().iter().map(|(plan, _)| plan.clone()).filter(|plan| !plan.is_empty()).collect()
    }
}

impl Tester for Application {
    fn run(&self, faults: &[Fault], timeout: Duration, _: &AtomicBool) -> Result<Run, Abort> {
        let mut runs = self.runs.lock().unwrap();
        let counted = faults.iter().map(|fault| (fault.clone(), TriggerCounter::default())).collect();
        let mut cluster = Cluster { run_number: runs.len(), faults: counted, log: Log::default() };
        runs.push((spell(faults), timeout));
        let failure = (!(self.main)(&mut cluster)).then_some(Failure::ExitCode(1));
        Ok(Run { failure, log: cluster.log, ..Run::default() })
    }

    fn progress(&self, _: Stage) {}
}

fn spell(faults: &[Fault]) -> String {
    faults.iter().map(Fault::to_string).collect::<Vec<_>>().join("; ")
}

fn options(max_runs: usize) -> Options {
    let (kinds, time_limit) = (FaultKind::ALL.to_vec(), Duration::from_secs(3_600));
    Options { kinds, jobs: 1, time_limit, max_runs, timeout: None, repeats: 4, seed: 1 }
}

/// The sentence of a search that found a failure, and how many repeats failed.
fn found(report: Report) -> (String, usize) {
    let Verdict::Failed(counterexample) = report.verdict else { panic!("{report:?}") };
    (sentence(&counterexample.run.log.faults()), counterexample.repeated_failures)
}

#[test]
fn generated_path_segments_are_masked() {
    for (key, masked) in [
        ("/lock/_c_0f3a9d27c41b4e6f-lock-", "/lock/*"),
        ("/api/v1/jobs/17", "/api/v1/jobs/*"),
        ("job/694d7a", "job/*"),
        ("/cafe/锁", "/cafe/锁"),
        ("two \"words\"", "*"),
        ("/a/b/c/d/e/f/g/h/i", "/a/b/c/d/e/f/*"),
    ] {
        assert_eq!(Request::new("c1", "get", key).label, format!("get {masked}"));
    }
}

#[test]
fn a_fault_parses_from_its_spelling_and_damaged_ones_do_not_panic() {
    let rng = &mut Rng::new(1);
    let pieces = ["/", "a", "7", " ", "#2", "for", "1s", "\"", "\\", "\n", "é", "*"];
    for _ in 0..2_000 {
        let key: String = (0..rng.below(6)).map(|_| *rng.choose(&pieces)).collect();
        let pattern = Request::new("c1", "lease grant", &key).label;
        let trigger = Trigger { client: "c2".into(), pattern, nth: rng.below(200) as u32 + 1 };
        let kind = *rng.choose(&FaultKind::ALL);
        let duration = if kind.name().starts_with("lose") { Span::ZERO } else { Span(rng.below(100_000_000)) };
        let fault = Fault { kind, trigger, duration };
        assert_eq!(fault.to_string().parse(), Ok(fault.clone()));
        let mut words: Vec<String> = fault.to_string().split(' ').map(str::to_owned).collect();
        let index = rng.below(words.len() as u64) as usize;
        words[index] = key;
        if let Ok(damaged) = words.join(" ").parse::<Fault>() {
            assert_eq!(damaged.to_string().parse(), Ok(damaged));
        }
    }
    for text in
        ["", "lose", "lose-reply c1 #1", "lose-reply c1 get #0", "lose-reply c1 get #1 for 1s", "expire c1 get #1"]
    {
        assert!(text.parse::<Fault>().is_err(), "{text}");
    }
}

#[test]
fn single_faults_cover_each_distinct_request_before_its_repetitions() {
    let application = Application::new(|cluster| {
        for (operation, key) in [("get", "x"), ("get", "x"), ("grant", "")] {
            cluster.send(operation, key);
        }
        true
    });
    let report = search(&application, &options(12));
    let expected = [
        "lose-reply c1 get x #1",
        "lose-reply c1 grant #1",
        "crash-before c1 grant #1 for 1s",
        "crash-after c1 grant #1 for 1s",
        "expire c1 grant #1 for 4s",
        "isolate c1 get x #1 for 5s",
        "isolate c1 grant #1 for 2s",
        "lose-request c1 get x #1",
        "lose-request c1 grant #1",
        "lose-reply c1 get x #2",
        "isolate c1 get x #2 for 5s",
        "lose-request c1 get x #2",
    ];
    assert_eq!(application.plans(), expected);
    assert!(matches!(report.verdict, Verdict::Passed));
    assert_eq!((report.coverage.single_faults, report.coverage.single_runs, report.coverage.missed_runs), (12, 12, 0));
    // The timeout allows for the lease's expiry, and does not run during a fault.
    assert_eq!(report.timeout, Duration::from_secs(15));
    assert!(application.runs.lock().unwrap().contains(&(expected[4].to_owned(), Duration::from_secs(19))));
}

#[test]
fn a_combination_reaches_a_request_that_only_recovery_sends() {
    let application = Application::new(|cluster| {
        cluster.send("get", "config");
        cluster.send("create", &format!("/lock/{}", cluster.run_number)) != Some(FaultKind::LoseReply)
            || cluster.send("get", "/lock") != Some(FaultKind::LoseRequest)
    });
    let expected = "the reply to c1's 1st `create /lock/*` was lost, \
                    and then c1's 1st `get /lock` was lost before it reached the server";
    for jobs in [1, 3] {
        assert_eq!(found(search(&application, &Options { jobs, ..options(1_000) })), (expected.to_owned(), 4));
    }
}

#[test]
fn shrinking_removes_a_fault_that_the_failure_does_not_need() {
    // The runs with single faults pass by luck.
    let application = Application::new(|cluster| {
        cluster.send("get", "a");
        cluster.send("get", "b").is_none() || cluster.run_number < 4
    });
    let report = search(&application, &Options { kinds: vec![FaultKind::LoseReply], ..options(10) });
    assert!(application.plans().contains(&"lose-reply c1 get a #1; lose-reply c1 get b #1".to_owned()));
    assert_eq!(found(report).0, "the reply to c1's 1st `get b` was lost");
}

#[test]
fn requests_with_random_keys_are_counted_by_operation_and_repeats_are_counted() {
    let application = Application::new(|cluster| {
        let key = "x".repeat(cluster.run_number + 1);
        let results: Vec<_> = (0..12).map(|_| cluster.send("put", &key)).collect();
        results[11].is_none() || cluster.run_number % 2 == 0
    });
    let report = search(&application, &Options { kinds: vec![FaultKind::CrashAfter], ..options(100) });
    assert_eq!(found(report), ("the leader crashed just after c1's 12th `put`".to_owned(), 2));
}

#[test]
fn a_search_ends_when_nothing_is_left_and_skips_faults_that_outlast_the_budget() {
    let application = Application::new(|cluster| {
        cluster.send("put", "x");
        true
    });
    let kinds = vec![FaultKind::LoseReply, FaultKind::Isolate];
    let time_limit = Duration::from_secs(5);
    let report = search(&application, &Options { kinds, time_limit, jobs: 2, ..options(usize::MAX) });
    assert_eq!((report.coverage.single_faults, application.plans()), (2, vec!["lose-reply c1 put x #1".to_owned()]));
}

#[test]
fn there_is_no_verdict_without_a_passing_baseline_and_an_injected_fault() {
    let verdict = |main| search(&Application::new(main), &options(5)).verdict;
    assert!(matches!(verdict(|_| false), Verdict::FailsWithoutFaults { is_first: true, .. }));
    assert!(matches!(verdict(|_| true), Verdict::NoRequests(_)));
    let flaky = verdict(|cluster| cluster.send("get", "x").is_none() && cluster.run_number == 0);
    assert!(matches!(flaky, Verdict::FailsWithoutFaults { is_first: false, .. }));
    let cached = verdict(|cluster| cluster.run_number > 1 || cluster.send("get", "x").is_none());
    assert!(matches!(cached, Verdict::NotInjected));

    let application = Application::new(|cluster| cluster.send("get", "x").is_none());
    let replayed = |fault: &str| replay(&application, &options(1), &[fault.parse().unwrap()]).verdict;
    assert!(matches!(replayed("lose-reply c1 get #1"), Verdict::Failed(_)));
    assert!(matches!(replayed("lose-reply c1 get x #2"), Verdict::NotInjected));
    assert!(matches!(replayed("lose-reply c2 get x #1"), Verdict::NotInjected));
}
