//! The linearizability check of external clients' operations.

use checkers::history::{self, History, SourcePosition};
use checkers::models::{self, Assumptions, ConsistencyModel, ModelKind};
use checkers::report::Verdict;
use describe::HistoryChecking;
use machines::Machine;
use raft::Call;
use sim::rng::Rng;

use crate::store::tests::sample_request;
use crate::store::{Request, Response, ResponseBody, Store};
use crate::{Etcd, Operation, Outcome};

/// Builds the checker's history from calls and returns.
#[derive(Default)]
struct Recorder(History);

impl Recorder {
    /// Returns the operation's index, unless the checker ignores it.
    fn call(&mut self, request: &Request) -> Option<usize> {
        let op = Etcd::external_checker_op(&Operation::Call(Call::Execute(request.clone())), None)?;
        self.0.operations.push(history::Operation {
            process: checker_types::Value::Nil,
            function: op.function.into(),
            input: op.value,
            called_at: self.0.events,
            outcome: history::Outcome::Indeterminate,
            position: SourcePosition::default(),
        });
        self.0.events += 1;
        Some(self.0.operations.len() - 1)
    }

    fn complete(&mut self, index: Option<usize>, request: Request, response: Response) {
        let (Some(index), at) = (index, self.0.events) else { return };
        self.0.events += 1;
        self.0.operations[index].outcome = match response.body {
            ResponseBody::Refused(_) => history::Outcome::Failed { at },
            _ => {
                let outcome = Outcome::Store(response);
                let op = Etcd::external_checker_op(&Operation::Call(Call::Execute(request)), Some(&outcome));
                history::Outcome::Ok { at, value: op.expect("its call was converted").value }
            }
        };
    }

    /// The operation at which the history stops being linearizable.
    fn first_illegal(&self) -> Option<u32> {
        let (assumptions, consistency) = (Assumptions::default(), ConsistencyModel::Linearizable);
        let report = models::check(&self.0, ModelKind::Mvcc, &assumptions, consistency, &mut |_| true).expect("valid");
        assert_ne!(report.verdict, Verdict::Unknown);
        report.violation.map(|violation| violation.operation)
    }
}

#[test]
fn concurrent_and_indeterminate_requests_to_a_correct_store_are_linearizable() {
    for seed in 0..150 {
        let (mut rng, mut store, mut recorder) = (Rng::new(seed), Store::default(), Recorder::default());
        let mut pending: Vec<(Option<usize>, Request, Option<Response>)> = Vec::new();
        for _ in 0..400 {
            if pending.len() <= rng.below(5) as usize {
                let request = sample_request(&mut rng, store.revision);
                pending.push((recorder.call(&request), request, None));
                continue;
            }
            match pending.swap_remove(rng.below(pending.len() as u64) as usize) {
                _ if rng.chance(seed % 3 * 8) => {}
                (index, request, Some(response)) => recorder.complete(index, request, response),
                (index, request, None) => {
                    let response = store.apply(&request);
                    pending.push((index, request, Some(response)));
                }
            }
        }
        assert_eq!(recorder.first_illegal(), None, "seed {seed}");
    }
}

/// Runs requests one after another on two replicas, and returns the first that the checker rejects. A line starts with
/// `both`, with `a` or `b` for one replica, with `lost` if the response is lost, or with `unseen` if no client sent it.
fn first_illegal(lines: &[&str]) -> Option<u32> {
    let (mut a, mut b, mut recorder) = (Store::default(), Store::default(), Recorder::default());
    for line in lines {
        let (mode, text) = line.split_once(' ').expect(line);
        let request = Request::parse(text).expect(line);
        let index = if mode == "unseen" { None } else { recorder.call(&request) };
        let responses = [(mode != "b").then(|| a.apply(&request)), (mode != "a").then(|| b.apply(&request))];
        if let Some(response) = responses.into_iter().flatten().next().filter(|_| mode != "lost") {
            recorder.complete(index, request, response);
        }
    }
    recorder.first_illegal()
}

#[test]
fn anomalies_are_found_at_the_operation_that_reveals_them() {
    let cas = "txn mod x = 2 then put x 3 else get x";
    for (anomaly, lines, expected) in [
        ("stale read", &["both put x 1", "a put x 2", "b get x", "a get x"][..], Some(2)),
        ("two winners", &["both put x 1", &format!("a {cas}"), &format!("b {cas}")], Some(2)),
        ("lost write", &["a put x 1", "unseen put y 1", "b get x"], Some(1)),
        ("swap on an old value", &["both put x 1", "unseen put x 2", "both txn value x = 2 then put y 1"], Some(1)),
        ("value from nowhere", &["lost put x 1", "unseen put x 2", "both get x"], Some(1)),
        ("key missing from a range", &["both put a 1", "both put b 1", "unseen del a", "both get a c"], Some(2)),
        ("deleted key returns", &["both put a 1", "both del a z", "unseen put a 1", "both get a"], Some(2)),
        ("indeterminate put", &["both put x 1", "lost put x 2", "both get x", "both get x --rev=2"], None),
        ("indeterminate delete", &["both put a 1", "lost del a z", "both get a"], None),
        ("expiry", &["both lease grant 5", "both put x 1 --lease=1", "unseen lease revoke 1", "both get x"], None),
    ] {
        assert_eq!(first_illegal(lines), expected, "{anomaly}");
    }
}
