//! The report's charts. Horizontal positions are percentages, so a chart fits any width while its text keeps its size.

use std::fmt::Write as _;

use sim::Span;
use text::text;

use super::format::{duration, number};
use super::html::Renderer;
use super::{Outage, Row, SweepRow};

/// The outage axis spans the decades from 1 ms to 100 s over this share of the width. The rest is for "until repair".
const AXIS_PERCENT: f64 = 80.0;
const DECADES: u32 = 5;
const UNTIL_REPAIR_PERCENT: f64 = 95.0;

const PANEL_HEIGHT: f64 = 96.0;
/// The baselines of the sweep's two panels.
const FAILOVER_BASE: f64 = 142.0;
const ELECTIONS_BASE: f64 = 286.0;

fn outage_percent(outage: Outage) -> f64 {
    if outage.lasts_until_repair {
        return UNTIL_REPAIR_PERCENT;
    }
    let decades = (outage.length.0 as f64 / 1e3).log10() / f64::from(DECADES);
    (decades * AXIS_PERCENT).clamp(0.0, AXIS_PERCENT + 5.0)
}

impl Renderer<'_> {
    /// One strip per failure, with a dot for each run's outage on a logarithmic axis.
    pub(super) fn outage_chart(&self, rows: &[Row]) -> String {
        let ticks = (0..=DECADES).map(|decade| (decade, f64::from(decade) * AXIS_PERCENT / f64::from(DECADES)));
        let caption = self.text(&text!("Outage on a logarithmic scale: a bar for the median, and a dot for each run."));
        let mut html = format!("<figure class=\"strips\" role=\"img\" aria-label=\"{caption}\">");
        for row in rows {
            let _infallible = write!(html, "<span>{}</span><svg height=\"22\">", self.text(&row.failure.title()));
            for (_, x) in ticks.clone() {
                let _infallible = write!(html, "<line class=\"grid\" x1=\"{x}%\" x2=\"{x}%\" y2=\"22\"/>");
            }
            if let Some(median) = row.outage(50) {
                let (x, class) =
                    (outage_percent(median), if median.lasts_until_repair { "median open" } else { "median" });
                let _infallible =
                    write!(html, "<rect class=\"{class}\" width=\"{x:.1}%\" y=\"4\" height=\"14\" rx=\"2\"/>");
            }
            for run in &row.runs {
                // Equal outages are spread vertically, so that their number shows.
                let (x, y) = (outage_percent(run.outage), 6 + run.seed * 7 % 11);
                let class = if run.outage.lasts_until_repair { "run open" } else { "run" };
                let _infallible = write!(html, "<circle class=\"{class}\" cx=\"{x:.1}%\" cy=\"{y}\" r=\"2.5\"/>");
            }
            html.push_str("</svg>");
        }
        html.push_str("<span></span><svg height=\"20\">");
        for (decade, x) in ticks {
            let label = duration(Span::millis(10_u64.pow(decade)));
            let _infallible = write!(html, "<text class=\"decade{}\" x=\"{x}%\" y=\"14\">{label}</text>", decade % 2);
        }
        let label = self.text(&text!("until repair"));
        format!(
            "{html}<text class=\"end\" x=\"100%\" y=\"14\">{label}</text></svg><figcaption>{caption}</figcaption></figure>"
        )
    }

    /// Failover time above needless elections, over the values of the sweep. `selected` is shaded.
    pub(super) fn sweep_chart(&self, option: &str, rows: &[SweepRow], selected: Option<usize>) -> String {
        let width = 100.0 / rows.len() as f64;
        let center = |index: usize| width * (index as f64 + 0.5);
        let [failover_title, elections_title] =
            [text!("Failover in seconds: median, and a whisker to the worst"), text!("Needless elections per hour")]
                .map(|title| self.text(&title));
        let mut svg = format!(
            "<svg class=\"sweep-chart\" height=\"324\" role=\"img\" aria-label=\"{failover_title}; {elections_title}\">"
        );
        if let Some(x) = selected.map(|index| width * index as f64) {
            let _infallible =
                write!(svg, "<rect class=\"selected\" x=\"{x:.1}%\" width=\"{width:.1}%\" height=\"308\" rx=\"6\"/>");
        }
        if let Some(x) = rows.iter().position(|row| row.value.is_current).map(center) {
            let label = self.text(&text!("current value"));
            let _infallible = write!(
                svg,
                "<line class=\"current\" x1=\"{x:.1}%\" x2=\"{x:.1}%\" y1=\"16\" y2=\"{ELECTIONS_BASE}\"/>\
                 <text class=\"strong\" x=\"{x:.1}%\" y=\"12\">{label}</text>"
            );
        }
        for (base, title) in [(FAILOVER_BASE, failover_title), (ELECTIONS_BASE, elections_title)] {
            let _infallible = write!(
                svg,
                "<line class=\"axis\" x2=\"100%\" y1=\"{base}\" y2=\"{base}\"/><text class=\"start strong\" y=\"{}\">{title}</text>",
                base - PANEL_HEIGHT - 18.0
            );
        }
        let whisker = |row: &SweepRow| row.worst_failover().or(row.failover(50));
        let longest = rows.iter().filter_map(whisker).max().unwrap_or_default().0.max(1);
        let failover_y = |span: Span| FAILOVER_BASE - PANEL_HEIGHT * span.0 as f64 / longest as f64;
        let most = rows.iter().filter_map(SweepRow::elections_per_hour).fold(1.0, f64::max);
        let mut previous = None;
        for (index, row) in rows.iter().enumerate() {
            let x = center(index);
            let point = row.failover(50).zip(whisker(row));
            if let Some((median, worst)) = point {
                let (y, top) = (failover_y(median), failover_y(worst));
                let (from_x, from_y) = previous.unwrap_or((x, y));
                let _infallible = write!(
                    svg,
                    "<line class=\"trend\" x1=\"{from_x:.1}%\" y1=\"{from_y:.1}\" x2=\"{x:.1}%\" y2=\"{y:.1}\"/>\
                     <line class=\"whisker\" x1=\"{x:.1}%\" x2=\"{x:.1}%\" y1=\"{y:.1}\" y2=\"{top:.1}\"/>\
                     <circle class=\"point\" cx=\"{x:.1}%\" cy=\"{y:.1}\" r=\"3.5\"/>\
                     <text x=\"{x:.1}%\" y=\"{:.1}\">{}</text>",
                    top - 5.0,
                    number(median.0 as f64 / 1e6)
                );
            } else {
                let _infallible =
                    write!(svg, "<text class=\"bad\" x=\"{x:.1}%\" y=\"{}\">✕</text>", FAILOVER_BASE - 6.0);
            }
            previous = point.map(|(median, _)| (x, failover_y(median)));
            if let Some(rate) = row.elections_per_hour() {
                let (height, left, bar) = (PANEL_HEIGHT * rate / most, x - width / 4.0, width / 2.0);
                let top = ELECTIONS_BASE - height;
                let _infallible = write!(
                    svg,
                    "<rect class=\"elections\" x=\"{left:.1}%\" width=\"{bar:.1}%\" y=\"{top:.1}\" height=\"{height:.1}\"/>\
                     <text x=\"{x:.1}%\" y=\"{:.1}\">{}</text>",
                    top - 4.0,
                    number(rate)
                );
            }
            let class = if row.value.is_current { "strong" } else { "" };
            let _infallible = write!(svg, "<text class=\"{class}\" x=\"{x:.1}%\" y=\"302\">{}</text>", row.value.text);
        }
        format!("{svg}<text class=\"end\" x=\"100%\" y=\"321\">{option}</text></svg>")
    }
}
