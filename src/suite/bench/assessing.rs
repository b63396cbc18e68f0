//! The time of a whole resilience report. Its jobs are independent, so two cores take half of it.

use catalogue::{PROFILES, SYSTEMS};
use lab::assess::{Assessment, JobResult, Report};
use worker_api::assess::{Answers, AssessSpec, DEFAULT_SEEDS};

use super::{Clock, Measurement, Unit};

const CLUSTER: &str = "system etcd\noption members 5\nzone a n1 n2\nzone b n3 n4\nzone c n5\n\
                       rtt a b 2ms\nrtt a c 2ms\nrtt b c 2ms\n";

/// Five etcd members in three zones: 14 failures with 50 seeds each.
pub fn report_time(clock: Clock<'_>) -> Measurement {
    let spec =
        AssessSpec { script: CLUSTER.to_owned(), seeds: DEFAULT_SEEDS, sweep: None, answers: Answers::default() };
    let started = clock();
    let assessment = Assessment::from_spec(SYSTEMS, PROFILES, &spec).expect("the cluster is valid");
    let results: Vec<JobResult> = assessment.jobs().into_iter().map(|job| assessment.run(job)).collect();
    std::hint::black_box(Report::new(&assessment, &results).findings());
    let value = (clock() - started) / 1_000;
    Measurement { name: "resilience report, 5 members, 50 seeds", value, unit: Unit::CoreMilliseconds }
}
