//! A resilience report as JSON.

use lab::assess::{Finding, Outage, Recovery, Report, Row, Share, Sweep, SweepRow, WorstRun};
use serde_json::{Value, json};
use sim::Span;
use text::{Catalog, Text};

use crate::millis;

pub fn report(report: &Report, site: &str) -> Value {
    let cluster = report.cluster();
    let member = |(node, name)| json!({"node": node, "name": name});
    json!({
        "system": cluster.system.name(),
        "cluster": cluster.setup_script(1),
        "seeds": report.assessment.seeds,
        "survives": report.passes(),
        "result": report.verdict().id(),
        "verdict": report.verdict_text().as_str(),
        "members": cluster.members().map(member).collect::<Value>(),
        "summary": report.key_findings().0.iter().map(finding).collect::<Value>(),
        "findings": report.findings().iter().map(finding).collect::<Value>(),
        "failures": report.rows.iter().map(|row| failure(report, row, site)).collect::<Value>(),
        "sweep": report.assessment.sweep.as_ref().map(|plan| sweep(report, plan)),
        "assumptions": texts(&report.assumptions()),
        "ignored": cluster.deployment.ignored,
        "not_understood": cluster.deployment.not_understood,
        "conformance": report.evidence(site).1,
    })
}

fn finding(finding: &Finding) -> Value {
    json!({
        "severity": finding.severity.id(),
        "text": finding.text.as_str(),
        "assumption": finding.assumption.as_deref(),
        "next_step": finding.next_step.as_deref(),
    })
}

fn texts(texts: &[Text]) -> Value {
    texts.iter().map(Text::as_str).collect()
}

fn span(span: Option<Span>) -> Option<f64> {
    span.map(|span| millis(span.0))
}

fn share(Share { count, total }: Share) -> Value {
    json!({"count": count, "total": total})
}

fn outage(outage: Outage) -> Value {
    json!({"ms": millis(outage.length.0), "until_repair": outage.lasts_until_repair})
}

fn failure(report: &Report, row: &Row, site: &str) -> Value {
    let outage_at = |percent| row.outage(percent).map(outage);
    let (median, p99) = row.latency_during().unzip();
    json!({
        "failure": row.failure.id(),
        "zone": row.failure.zone(),
        "workload": row.workload.kind,
        "title": row.title().as_str(),
        "runs": row.runs.len(),
        "skipped": row.skipped,
        "survived": row.is_survived(),
        "recovery": {
            "full": row.count(Recovery::Full), "partial": row.count(Recovery::Partial), "none": row.count(Recovery::None),
        },
        "outage": {"median": outage_at(50), "p99": outage_at(99), "worst": outage_at(100)},
        "failed_requests": share(row.failed_requests()),
        "failed_requests_inside_zone": share(row.failed_inside()),
        "latency_ms": {"before": span(row.latency_before()), "during": span(median), "during_p99": span(p99)},
        "lost_writes": row.lost_writes(),
        "lost_locks": share(row.lost_locks()),
        "worst_run": row.worst_run(report.cluster(), &Catalog::default()).map(|worst| worst_run(&worst, site)),
    })
}

fn worst_run(worst: &WorstRun, site: &str) -> Value {
    json!({
        "seed": worst.run.seed,
        "client": worst.client,
        "outage": outage(worst.run.outage),
        "outage_from_ms": millis(worst.run.outage.from.0),
        "failed_at_ms": millis(worst.run.failed_at.0),
        "repaired_at_ms": millis(worst.run.repaired_at.0),
        "playhead_ms": millis(worst.playhead.0),
        "failed_requests": share(worst.run.failed_requests),
        "script": worst.script,
        "link": worst.link(site),
    })
}

fn sweep(report: &Report, sweep: &Sweep) -> Value {
    let value = |row: &SweepRow| {
        json!({
            "value": row.value.text,
            "current": row.value.is_current,
            "valid": row.value.settings.is_ok(),
            "failover_ms": {"median": span(row.failover(50)), "worst": span(row.failover(100))},
            "needless_elections_per_hour": row.elections_per_hour(),
            "remarks": row.remarks().as_str(),
        })
    };
    json!({
        "option": sweep.option,
        "pause_ms": millis(sweep.pause.0),
        "values": report.sweep.iter().map(value).collect::<Value>(),
        "recommended": report.recommended().map(|row| &row.value.text),
        "advice": texts(&report.advice()),
        "advice_source": report.cluster().profile.tuning.source,
    })
}
