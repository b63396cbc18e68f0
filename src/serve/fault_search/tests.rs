//! The search, on applications that are plain functions.

use std::sync::Mutex;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use sim::rng::Rng;
use sim::{Span, Time};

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
    /// The member that gets the next request.
    member: &'static str,
    ttl: Span,
    elapsed: Duration,
}

impl Cluster {
    /// Sends a request, and returns the kind of the fault that hit it.
    fn send(&mut self, operation: &str, key: &str) -> Option<FaultKind> {
        let expires_after = (operation == "grant").then_some(self.ttl);
        let member = self.member.to_owned();
        let request = Request {
            member,
            is_write: !["get", "event"].contains(&operation),
            expires_after,
            ..Request::new("c1", operation, key)
        };
        self.log.requests.push(request.clone());
        let mut kind = None;
        for (fault, counter) in &mut self.faults {
            if counter.is_due(&fault.trigger, &request) {
                let position = self.log.requests.len();
                self.log.injections.push(Injection { fault: fault.clone(), position, at: Time::ZERO });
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
        let mut cluster = Cluster {
            run_number: runs.len(),
            faults: counted,
            log: Log { member_count: 3, ..Log::default() },
            member: "n1",
            ttl: Span::seconds(4),
            elapsed: Duration::ZERO,
        };
        runs.push((spell(faults), timeout));
        let failure = (!(self.main)(&mut cluster)).then_some(Failure::ExitCode(1));
        let failure = if cluster.elapsed > timeout { Some(Failure::Timeout(timeout)) } else { failure };
        Ok(Run { failure, elapsed: cluster.elapsed.min(timeout), log: cluster.log, ..Run::default() })
    }

    fn progress(&self, _: Stage) {}
}

fn spell(faults: &[Fault]) -> String {
    faults.iter().map(Fault::to_string).collect::<Vec<_>>().join("; ")
}

fn options(max_runs: usize) -> Options {
    let (kinds, time_limit) = (FaultKind::ALL.to_vec(), Some(Duration::from_secs(3_600)));
    Options { kinds, jobs: 1, time_limit, max_runs, timeout: None, repeats: 4, seed: 1 }
}

/// The sentence of a search that found a failure, and how many repeats failed.
fn found(report: Report) -> (String, usize) {
    let Verdict::Failed(counterexample) = report.verdict else { panic!("{report:?}") };
    (sentence(&counterexample.run.log.faults()), counterexample.evidence.repeated_failures)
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
        let kind = *rng.choose(&FaultKind::ALL);
        let operation = if kind == FaultKind::LoseEvent { "event" } else { "lease grant" };
        let pattern = Request::new("c1", operation, &key).label;
        let trigger = Trigger { client: "c2".into(), pattern, nth: rng.below(200) as u32 + 1 };
        let duration = if kind.name().starts_with("lose") { Span::ZERO } else { Span(rng.below(100_000_000)) };
        let fault = Fault { kind, trigger, member: (kind == FaultKind::Lag).then(|| "n3".into()), duration };
        assert_eq!(fault.to_string().parse(), Ok(fault.clone()));
        let mut words: Vec<String> = fault.to_string().split(' ').map(str::to_owned).collect();
        let index = rng.below(words.len() as u64) as usize;
        words[index] = key;
        if let Ok(damaged) = words.join(" ").parse::<Fault>() {
            assert_eq!(damaged.to_string().parse(), Ok(damaged));
        }
    }
    for text in [
        "",
        "lose",
        "lose-reply c1 #1",
        "lose-reply c1 get #0",
        "lose-reply c1 get #1 for 1s",
        "expire c1 get #1",
        "lag c1 put #1 for 1s",
        "isolate c1 put #1 on n1 for 1s",
        "lose-event c1 get #1",
        "lose-reply c1 event #1",
    ] {
        assert!(text.parse::<Fault>().is_err(), "{text}");
    }
}

#[test]
fn single_faults_cover_each_kind_and_then_each_distinct_request_before_its_repetitions() {
    let application = Application::new(|cluster| {
        for (operation, key) in [("get", "x"), ("get", "x"), ("grant", "")] {
            cluster.send(operation, key);
        }
        true
    });
    let report = search(&application, &options(18));
    let expected = [
        "lose-reply c1 get x #1",
        "crash-before c1 grant #1 for 1s",
        "crash-after c1 grant #1 for 1s",
        "expire c1 grant #1 for 4s",
        "isolate c1 get x #1 for 5s",
        "lose-request c1 get x #1",
        "crash-member c1 get x #1 for 1s",
        "isolate-member c1 get x #1 for 5s",
        "lose-reply c1 grant #1",
        "isolate c1 grant #1 for 2s",
        "lose-request c1 grant #1",
        "crash-member c1 grant #1 for 1s",
        "isolate-member c1 grant #1 for 5s",
        "lose-reply c1 get x #2",
        "isolate c1 get x #2 for 5s",
        "lose-request c1 get x #2",
        "crash-member c1 get x #2 for 1s",
        "isolate-member c1 get x #2 for 5s",
    ];
    assert_eq!(application.plans(), expected);
    assert!(matches!(report.verdict, Verdict::Passed));
    assert_eq!(
        (report.coverage.single_faults(), report.coverage.single_runs, report.coverage.missed_runs),
        (18, 18, 0)
    );
    // The timeout allows for the lease's expiry, and does not run during a fault.
    assert_eq!(report.timeout, Duration::from_secs(15));
    assert!(application.runs.lock().unwrap().contains(&(expected[3].to_owned(), Duration::from_secs(19))));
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
        results[11].is_none() || cluster.run_number % 3 == 0
    });
    let report = search(&application, &Options { kinds: vec![FaultKind::CrashAfter], ..options(100) });
    assert_eq!(found(report), ("the leader crashed just after c1's 12th `put`".to_owned(), 6));
}

#[test]
fn a_search_ends_when_nothing_is_left_and_skips_faults_that_outlast_the_budget() {
    let application = Application::new(|cluster| {
        cluster.send("put", "x");
        true
    });
    let kinds = vec![FaultKind::LoseReply, FaultKind::Isolate];
    let time_limit = Some(Duration::from_secs(5));
    let report = search(&application, &Options { kinds, time_limit, jobs: 2, ..options(usize::MAX) });
    assert_eq!((report.coverage.single_faults(), application.plans()), (2, vec!["lose-reply c1 put x #1".to_owned()]));
}

#[test]
fn there_is_no_verdict_without_a_passing_baseline_and_an_injected_fault() {
    let verdict = |main| search(&Application::new(main), &options(5)).verdict;
    assert!(matches!(verdict(|_| false), Verdict::FailsWithoutFaults(_)));
    assert!(matches!(verdict(|_| true), Verdict::NoRequests(_)));
    let flaky = verdict(|cluster| cluster.send("get", "x").is_none() && cluster.run_number == 0);
    assert!(matches!(flaky, Verdict::Flaky(_)));
    let cached = verdict(|cluster| cluster.run_number > 1 || cluster.send("get", "x").is_none());
    assert!(matches!(cached, Verdict::NotInjected));

    let application = Application::new(|cluster| cluster.send("get", "x").is_none());
    let replayed = |fault: &str| replay(&application, &options(1), &[fault.parse().unwrap()]).verdict;
    assert!(matches!(replayed("lose-reply c1 get #1"), Verdict::Failed(_)));
    assert!(matches!(replayed("lose-reply c1 get x #2"), Verdict::NotInjected));
    assert!(matches!(replayed("lose-reply c2 get x #1"), Verdict::NotInjected));
}

#[test]
fn a_long_lease_is_tried_by_default_and_makes_a_shorter_search_incomplete() {
    let application = Application::new(|cluster| {
        cluster.ttl = Span::seconds(61);
        let fault = cluster.send("grant", "");
        cluster.send("get", "x");
        fault != Some(FaultKind::Expire)
    });
    let within = |time_limit| search(&application, &Options { time_limit, ..options(1_000) });
    assert!(found(within(None)).0.contains("isolated for 61s"));

    let Report { verdict, coverage, .. } = within(Some(Duration::from_secs(60)));
    assert!(matches!(verdict, Verdict::Incomplete));
    assert_eq!((coverage.untried(), coverage.combination_runs, coverage.time_needed.as_secs()), (2, 0, 122));
}

#[test]
fn a_missed_fault_is_tried_again_and_an_unreachable_kind_prevents_a_pass() {
    let options = Options { kinds: vec![FaultKind::LoseReply, FaultKind::LoseEvent], ..options(100) };
    let sometimes = Application::new(|cluster| cluster.run_number == 2 || cluster.send("get", "x").is_none());
    assert!(matches!(search(&sometimes, &options).verdict, Verdict::Failed(_)));

    let never_again = Application::new(|cluster| {
        cluster.send("get", "x");
        cluster.run_number > 1 || cluster.send("event", "x").is_none()
    });
    let report = search(&never_again, &options);
    assert!(matches!(report.verdict, Verdict::Incomplete) && report.coverage.unreachable() == 1, "{report:?}");
}

#[test]
fn lags_are_aimed_at_the_other_members_in_use_and_lost_events_at_events() {
    let application = Application::new(|cluster| {
        cluster.send("put", "x");
        cluster.member = "n3";
        cluster.send("get", "x");
        cluster.send("event", "x");
        true
    });
    let report = search(&application, &Options { kinds: vec![FaultKind::Lag, FaultKind::LoseEvent], ..options(2) });
    assert_eq!(application.plans(), ["lose-event c1 event x #1", "lag c1 put x #1 on n3 for 5s"]);
    assert_eq!((report.coverage.single_faults(), report.coverage.requests), (2, 2));
}

#[test]
fn random_failures_are_rarely_blamed_on_faults_and_a_race_nearly_always_is() {
    fn one_in(count: u64, cluster: &Cluster) -> bool {
        Rng::new(cluster.run_number as u64).below(count) == 0
    }
    // The run numbers go on from one search to the next.
    let count = |main, is_expected: fn(&Verdict) -> bool| {
        let application = Application::new(main);
        (0..200).filter(|_| is_expected(&search(&application, &options(1_000)).verdict)).count()
    };

    let flaky = count(
        |cluster| {
            for _ in 0..20 {
                cluster.send("put", "x");
            }
            !one_in(10, cluster)
        },
        |verdict| matches!(verdict, Verdict::Flaky(_)),
    );
    let racy = count(
        |cluster| (0..20).all(|_| cluster.send("put", "x").is_none()) || one_in(2, cluster),
        |verdict| matches!(verdict, Verdict::Failed(_)),
    );
    assert!(flaky >= 197 && racy >= 190, "{flaky} and {racy} of 200");
}

#[test]
fn a_longer_timeout_tells_a_backoff_from_a_deadlock() {
    fn wait_after_fault(cluster: &mut Cluster, seconds: u64) -> bool {
        if cluster.send("get", "x").is_some() {
            cluster.elapsed = Duration::from_secs(seconds);
        }
        true
    }

    let patient = Application::new(|cluster| wait_after_fault(cluster, 30));
    let report = search(&patient, &options(100));
    assert!(matches!(report.verdict, Verdict::Passed) && report.is_timeout_extended, "{report:?}");
    let with_deadline = Options { timeout: Some(Duration::from_secs(20)), ..options(100) };
    assert!(matches!(search(&patient, &with_deadline).verdict, Verdict::Failed(_)));

    let stuck = search(&Application::new(|cluster| wait_after_fault(cluster, 9_999)), &options(100));
    assert_eq!(stuck.verdict.run().unwrap().failure, Some(Failure::Timeout(Duration::from_secs(71))));
    assert_eq!(found(stuck).1, 4);

    let stuck_once =
        Application::new(|cluster| wait_after_fault(cluster, if cluster.run_number == 2 { 9_999 } else { 0 }));
    assert!(matches!(search(&stuck_once, &options(100)).verdict, Verdict::Flaky(_)));
}
