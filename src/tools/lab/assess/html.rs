//! Renders a report as HTML without scripts: in parts for the page, and as one self-contained file.

use std::fmt::Write as _;

use text::{Catalog, Text, escape_markup, text};
use worker_api::assess::{RenderedReport, RenderedValue};

use super::format::{duration, number};
use super::{Finding, Recovery, Report, Row, Sweep, SweepRow, Verdict};

const STYLE: &str = include_str!("report.css");
/// The colours and the frame that the page otherwise provides.
const DOCUMENT_STYLE: &str = include_str!("document.css");

pub struct Renderer<'a> {
    pub report: &'a Report<'a>,
    /// The page's URL, for links to runs and to the manual.
    pub site: &'a str,
    /// Empty for English.
    pub catalog: &'a Catalog,
    pub language_tag: &'a str,
}

fn link(url: &str, attributes: &str, content: &str) -> String {
    format!("<a href=\"{}\" target=\"_blank\" rel=\"noopener\"{attributes}>{content}</a>", escape_markup(url))
}

impl Renderer<'_> {
    /// The parts that the page arranges around its controls.
    pub fn parts(&self) -> RenderedReport {
        let report = self.report;
        let (verdict, before, after) = (self.verdict(), self.before_chart(), self.after_chart());
        let mut values = Vec::new();
        if let Some(sweep) = &report.assessment.sweep {
            values.extend(report.sweep.iter().enumerate().map(|(index, row)| RenderedValue {
                option: sweep.option.to_owned(),
                value: row.value.text.clone(),
                is_valid: row.value.settings.is_ok(),
                chart: self.readout(sweep, row) + &self.chart_with_advice(sweep, Some(index)),
            }));
        }
        RenderedReport {
            jobs: report.assessment.jobs(),
            document: self.assemble(&(verdict.clone() + &before), &after),
            sections: [format!("<style>{STYLE}</style>{verdict}"), before, after],
            needs_size: report.cluster().deployment.unknown_size.is_some(),
            needs_zones: !report.cluster().deployment.unknown_zones.is_empty(),
            has_guessed_zones: !report.cluster().deployment.guessed_zones.is_empty(),
            needs_hosts: !report.cluster().deployment.unknown_hosts.is_empty(),
            sweep: values,
            current_value: report.sweep.iter().position(|row| row.value.is_current).unwrap_or_default() as u32,
        }
    }

    pub fn document(&self) -> String {
        self.assemble(&(self.verdict() + &self.before_chart()), &self.after_chart())
    }

    fn assemble(&self, before: &str, after: &str) -> String {
        let title = self.text(&text!("Resilience report"));
        let subject = escape_markup(&Text::key(&self.report.cluster().title).translate(self.catalog));
        let chart = self.sweep().map(|sweep| self.chart_with_advice(sweep, None)).unwrap_or_default();
        format!(
            "<!doctype html>\n<html lang=\"{}\"><head><meta charset=\"utf-8\">\
             <meta name=\"viewport\" content=\"width=device-width, initial-scale=1\"><title>{title} · Netsplit</title>\
             <style>{DOCUMENT_STYLE}{STYLE}</style></head>\n<body><main class=\"resilience\"><h1>{title}</h1>\
             <p class=\"subject\">{subject}</p>\n{before}\n{chart}\n{after}</main></body></html>\n",
            self.language_tag
        )
    }

    /// Translates and escapes a text.
    pub(super) fn text(&self, text: &Text) -> String {
        escape_markup(&text.translate(self.catalog))
    }

    /// Like [`Renderer::text`], with the words between backticks as code.
    fn prose(&self, text: &Text) -> String {
        let text = self.text(text);
        let part = |(index, part): (usize, &str)| {
            if index % 2 == 1 { format!("<code>{part}</code>") } else { part.to_owned() }
        };
        text.split('`').enumerate().map(part).collect()
    }

    fn heading(&self, text: &Text) -> String {
        format!("<h2>{}</h2>", self.prose(text))
    }

    fn list(&self, items: &[Text]) -> String {
        let items: Vec<String> = items.iter().map(|item| format!("<li>{}</li>", self.prose(item))).collect();
        format!("<ul class=\"bullets\">{}</ul>", items.concat())
    }

    /// The sweep, once it has results.
    fn sweep(&self) -> Option<&Sweep> {
        self.report.assessment.sweep.as_ref().filter(|_| !self.report.sweep.is_empty())
    }

    fn verdict(&self) -> String {
        let report = self.report;
        let summary: Vec<String> = report.summary().iter().map(|part| self.text(part)).collect();
        let (class, glyph) = match report.verdict() {
            Verdict::Survives => ("passes", "✓"),
            Verdict::Fails => ("critical", "✕"),
            Verdict::Undetermined => ("undetermined", "?"),
            Verdict::Incomplete => ("incomplete", "…"),
        };
        format!(
            "<p class=\"summary\">{}</p><p class=\"outcome {class}\"><i aria-hidden=\"true\">{glyph}</i><span>{}</span></p>",
            summary.join(" · "),
            self.prose(&report.verdict_text())
        )
    }

    fn findings(&self, findings: &[Finding]) -> String {
        let mut html = String::from("<ul class=\"findings\">");
        for finding in findings {
            let (class, glyph, text) = (finding.severity.id(), finding.severity.glyph(), self.prose(&finding.text));
            let _infallible =
                write!(html, "<li class=\"{class}\"><i aria-hidden=\"true\">{glyph}</i><div><p>{text}</p>");
            for (label, detail) in finding.details() {
                let _infallible =
                    write!(html, "<p class=\"detail\"><b>{}</b> {}</p>", self.text(&label), self.prose(detail));
            }
            html.push_str("</div></li>");
        }
        html + "</ul>"
    }

    fn before_chart(&self) -> String {
        let report = self.report;
        let (key, others) = report.key_findings();
        let mut html = self.findings(&key);
        for rows in report.tables() {
            let title = match rows[0].workload.title {
                "" => text!("Results by failure"),
                title => Text::from(title),
            };
            html += &[self.heading(&title), self.table(rows), self.outage_chart(rows)].concat();
        }
        if !others.is_empty() {
            html += &[self.heading(&text!("Further findings")), self.findings(&others)].concat();
        }
        if let Some(sweep) = self.sweep() {
            html += &self.heading(&text!("Is `{option}` right?", option = Text::verbatim(sweep.option)));
            let _infallible = write!(html, "<p class=\"method\">{}</p>", self.text(&report.sweep_method()));
        }
        html
    }

    fn table(&self, rows: &[Row]) -> String {
        let headings = Row::headings().map(|heading| self.text(&heading));
        let (failure, worst_run) = (self.text(&text!("Injected failure")), self.text(&text!("Worst run")));
        let mut html = format!(
            "<table class=\"results\"><thead><tr><th>{failure}</th><th>{}</th><th>{worst_run}</th></tr></thead><tbody>",
            headings.join("</th><th>")
        );
        for row in rows {
            let (class, glyph) = match row.recovery() {
                _ if !row.is_survived() => ("critical", "✕"),
                Some(Recovery::Partial) => ("warning", "!"),
                _ => ("passes", "✓"),
            };
            let (title, description) = (self.text(&row.failure.title()), self.text(&row.failure.description()));
            let _infallible =
                write!(html, "<tr class=\"{class}\"><th scope=\"row\" title=\"{description}\">{title}</th>");
            for (index, (heading, cell)) in headings.iter().zip(row.cells()).enumerate() {
                let glyph = if index == 0 { format!("<i aria-hidden=\"true\">{glyph}</i>") } else { String::new() };
                let _infallible = write!(html, "<td data-heading=\"{heading}\">{glyph}{}</td>", self.text(&cell));
            }
            let open = row.worst_run(self.report.cluster(), self.catalog).map(|worst| {
                let label = self.text(&text!("seed {number}", number = worst.run.seed));
                link(&worst.link(self.site), &format!(" aria-label=\"{title}, {worst_run}, {label}\""), &label)
            });
            let _infallible = write!(html, "<td data-heading=\"{worst_run}\">{}</td></tr>", open.unwrap_or_default());
        }
        html + "</tbody></table>"
    }

    fn chart_with_advice(&self, sweep: &Sweep, selected: Option<usize>) -> String {
        let source = link(self.report.cluster().profile.tuning.source, "", &self.text(&text!("Source of this advice")));
        let rtt = duration(self.report.cluster().longest_rtt());
        format!(
            "<div class=\"tuning\">{}<aside><h3>{}</h3>{}<p>{}</p><p>{source}</p></aside></div>",
            self.sweep_chart(sweep.option, &self.report.sweep, selected),
            self.text(&text!("Tuning advice")),
            self.list(&self.report.advice()),
            self.text(&text!("This cluster's longest round trip is {rtt}.")),
        )
    }

    /// The measurements at one value, in a sentence.
    fn readout(&self, sweep: &Sweep, row: &SweepRow) -> String {
        let setting = Text::verbatim(format!("{} {}", sweep.option, row.value.text));
        let measured = match (row.failover(50), row.worst_failover(), row.elections_per_hour()) {
            (Some(median), Some(worst), Some(rate)) => {
                let (median, worst, rate) = (duration(median), duration(worst), number(rate));
                text!("`{setting}`: failover takes {median} (worst {worst}), with {rate} needless elections per hour.")
            }
            (Some(median), None, Some(rate)) => {
                let (median, rate) = (duration(median), number(rate));
                text!(
                    "`{setting}`: failover takes {median} in the runs so far, with {rate} needless elections per hour."
                )
            }
            _ => text!("`{setting}`: no failover was measured."),
        };
        format!("<p class=\"selection\">{} <b>{}</b></p>", self.prose(&measured), self.prose(&row.remarks()))
    }

    fn after_chart(&self) -> String {
        let report = self.report;
        let mut html = self.sweep().map(|sweep| self.sweep_table(sweep)).unwrap_or_default();
        let (title, url) = report.evidence(self.site);
        let mut descriptions: Vec<Text> = Vec::new();
        // All zones fail in the same ways.
        let mut failures: Vec<_> = report.assessment.failures.iter().collect();
        failures.dedup_by_key(|failure| failure.id());
        for failure in failures {
            let (failure, description) = (failure.title(), failure.description());
            descriptions.push(text!("{failure}: {description}.", description = description.lowercased()));
        }
        if let Some(ignored) = report.ignored_settings() {
            html += &[self.heading(&text!("Ignored settings")), self.list(&[ignored])].concat();
        }
        let _infallible = write!(
            html,
            "{}{}<p class=\"evidence\">{}</p>{}{}{}<pre>{}</pre>",
            self.heading(&text!("Assumptions of this report")),
            self.list(&report.assumptions()),
            link(&url, "", &self.text(&title)),
            self.heading(&text!("The injected failures")),
            self.list(&descriptions),
            self.heading(&text!("The assessed cluster")),
            escape_markup(&report.cluster().setup_script(1))
        );
        html
    }

    fn sweep_table(&self, sweep: &Sweep) -> String {
        let headings = SweepRow::headings().map(|heading| self.text(&heading));
        let mut html = format!(
            "<table class=\"values\"><thead><tr><th><code>{}</code></th><th>{}</th></tr></thead><tbody>",
            sweep.option,
            headings.join("</th><th>")
        );
        for row in &self.report.sweep {
            let value = Text::verbatim(&row.value.text);
            let value = self.text(&if row.value.is_current { text!("{value} (current)") } else { value });
            let cells = row.cells().map(|cell| self.prose(&cell)).join("</td><td>");
            let _infallible = write!(html, "<tr><th scope=\"row\">{value}</th><td>{cells}</td></tr>");
        }
        html + "</tbody></table>"
    }
}
