//! A resilience report as text.

use lab::assess::{Finding, Report, Row, Severity, SweepRow, Verdict};
use text::{Catalog, Text};

use crate::terminal::{BAD, GOOD, HEADING, UNDECIDED, columns, styled};

/// The two heading lines of a table with [`Row::cells`].
const HEADINGS: [[&str; 10]; 2] = [
    ["", "", "Outage", "", "", "Failed", "Latency", "", "Lost", "Lost"],
    ["Failure", "Recovers", "median", "p99", "worst", "requests", "before", "during (p50 / p99)", "writes", "locks"],
];

pub fn report(report: &Report, site: &str) -> String {
    let (key, others) = report.key_findings();
    let mut text = format!("{}\n{}\n\n{}{}", verdict(report), summary(report), findings(&key), tables(report));
    if !others.is_empty() {
        text += &(heading("Further findings") + &findings(&others));
    }
    text += &sweep(report);
    text.extend(report.ignored_settings().map(|ignored| format!("{}  {ignored}\n", heading("Ignored settings"))));
    let (evidence, url) = report.evidence(site);
    text += &format!("{}{}  - {evidence}: {url}\n", heading("Assumptions"), list(&report.assumptions()));
    text += &heading("Worst runs (open one with `netsplit open LINK`)");
    for row in &report.rows {
        if let Some(worst) = row.worst_run(report.cluster(), &Catalog::default()) {
            text += &format!("  {}, seed {}: {}\n", row.title(), worst.run.seed, worst.link(site));
        }
    }
    // The links are long enough to push the first lines off the screen.
    format!("{text}\n{}\n", verdict(report))
}

/// The results so far.
pub fn preview(report: &Report) -> String {
    format!("{}\n{}", summary(report), tables(report))
}

fn summary(report: &Report) -> String {
    Text::join("{first}; {next}", report.summary()).to_string()
}

fn verdict(report: &Report) -> String {
    let style = match report.verdict() {
        Verdict::Survives => GOOD,
        Verdict::Fails => BAD,
        Verdict::Undetermined | Verdict::Incomplete => UNDECIDED,
    };
    styled(style, report.verdict_text())
}

fn findings(findings: &[Finding]) -> String {
    let mut text = String::new();
    for finding in findings {
        let glyph = match finding.severity {
            Severity::Critical => styled(BAD, finding.severity.glyph()),
            Severity::Warning => styled(UNDECIDED, finding.severity.glyph()),
            Severity::Note => finding.severity.glyph().to_owned(),
        };
        text += &format!("  {glyph} {}\n", finding.text);
        text.extend(finding.details().iter().map(|(label, detail)| format!("      {:<11} {detail}\n", label.as_str())));
    }
    text
}

fn heading(title: &str) -> String {
    format!("\n{}\n", styled(HEADING, title))
}

fn list(items: &[Text]) -> String {
    items.iter().map(|item| format!("  - {item}\n")).collect()
}

fn line(first: String, cells: &[Text]) -> Vec<String> {
    [first].into_iter().chain(cells.iter().map(Text::to_string)).collect()
}

fn tables(report: &Report) -> String {
    let table = |rows: &[Row]| {
        let headings = HEADINGS.iter().map(|line| line.map(str::to_owned).to_vec());
        let lines: Vec<Vec<String>> =
            headings.chain(rows.iter().map(|row| line(row.failure.title().to_string(), &row.cells()))).collect();
        let title = rows[0].workload.title;
        (if title.is_empty() { "\n".to_owned() } else { heading(title) }) + &columns("", &lines)
    };
    report.tables().map(table).collect()
}

fn sweep(report: &Report) -> String {
    let Some(sweep) = &report.assessment.sweep else { return String::new() };
    let mut lines = vec![line(sweep.option.to_owned(), &SweepRow::headings())];
    for row in &report.sweep {
        let mark = if row.value.is_current { " (current)" } else { "" };
        lines.push(line(format!("{}{mark}", row.value.text), &row.cells()));
    }
    format!(
        "{}{}\n\n{}{}{}  - Source: {}\n",
        heading(&format!("Is {} right?", sweep.option)),
        report.sweep_method(),
        columns("", &lines),
        heading("Tuning advice"),
        list(&report.advice()),
        report.cluster().profile.tuning.source
    )
}
