//! The CAP comparison: every store under the same partition, one seed after the other. Each cell links to its worst run.

use std::cell::RefCell;
use std::rc::Rc;

use ui_strings::{Strings, fill};
use wasm_bindgen_futures::spawn_local;
use worker_api::cap::{DEFAULT_SEEDS, Measure, count_verdicts, first_violation};
use worker_api::comparison::{ComparisonReply, ComparisonRequest, StoreReport};
use worker_api::history::Verdict;
use yew::{Callback, Html, MouseEvent, hook, html, use_effect_with, use_force_update, use_mut_ref};

use super::cap_chart::{ChartRow, cap_chart_svg};
use super::cap_summary::cap_summary;
use super::strings::SideBySideStrings;
use super::url::pack_run;
use crate::platform::download::download_text;
use crate::platform::task::Task;
use crate::runtime::comparisons::compare;
use crate::runtime::services::AppServices;
use crate::ui::widgets::icons::{Icon, icon};

/// The runs of one store so far.
#[derive(Default)]
struct Row {
    runs: Vec<StoreReport>,
    /// For each measure, a link to its moment in the worst run.
    links: [String; Measure::ALL.len()],
    violation_link: String,
}

impl Row {
    fn add(&mut self, run: StoreReport) {
        self.runs.push(run);
        let link = |run: &StoreReport, at| format!("#{}", pack_run(&run.script, at));
        self.links = Measure::ALL.map(|measure| {
            let run = &self.runs[measure.spread(&self.runs).worst_run];
            link(run, measure.position(run))
        });
        let run = first_violation(&self.runs);
        self.violation_link = link(run, run.positions.linearizability);
    }
}

#[derive(Default)]
pub struct CapTable {
    rows: Vec<Row>,
    /// The number of seeds with which every store has been run.
    seeds_done: u64,
    next_store: usize,
    is_complete: bool,
}

impl CapTable {
    fn next_request(&self) -> ComparisonRequest {
        ComparisonRequest::MeasureStore { store: self.next_store as u32, seed: self.seeds_done + 1 }
    }

    fn on_reply(&mut self, reply: ComparisonReply) {
        match reply {
            ComparisonReply::StoreReport(Some(run)) => {
                if self.rows.len() == self.next_store {
                    self.rows.push(Row::default());
                }
                self.rows[self.next_store].add(*run);
                self.next_store += 1;
            }
            ComparisonReply::StoreReport(None) => {
                (self.seeds_done, self.next_store) = (self.seeds_done + 1, 0);
                self.is_complete = self.seeds_done == DEFAULT_SEEDS;
            }
            ComparisonReply::Diff(_) | ComparisonReply::Error(_) => self.is_complete = true,
        }
    }
}

/// Measures while `is_wanted`, and renders again as each run arrives.
#[hook]
pub fn use_cap_table(services: &Rc<AppServices>, strings: &'static Strings, is_wanted: bool) -> Rc<RefCell<CapTable>> {
    let table = use_mut_ref(CapTable::default);
    let update = use_force_update();
    {
        let (table, services, update) = (table.clone(), services.clone(), update.clone());
        use_effect_with(is_wanted, move |&is_wanted| {
            let task = Task::spawn(async move {
                while is_wanted && !table.borrow().is_complete {
                    let request = table.borrow().next_request();
                    let Some(reply) = compare(&request).await else { return };
                    if let ComparisonReply::StoreReport(Some(run)) = &reply
                        && !services.translator.is_loaded(&run.system)
                    {
                        services.translator.load(&run.system).await;
                    }
                    table.borrow_mut().on_reply(reply);
                    update.force_update();
                }
            });
            move || drop(task)
        });
    }
    {
        let (table, services) = (table.clone(), services.clone());
        use_effect_with(strings.language_tag, move |_| {
            spawn_local(async move {
                let systems: Vec<String> = table.borrow().rows.iter().map(|row| row.runs[0].system.clone()).collect();
                for system in systems {
                    if !services.translator.is_loaded(&system) {
                        services.translator.load(&system).await;
                    }
                }
                update.force_update();
            });
        });
    }
    table
}

fn violations_cell(own_strings: &SideBySideStrings, row: &Row) -> Html {
    let all = row.runs.len();
    let (violated, undecided) =
        (count_verdicts(&row.runs, Verdict::Violated), count_verdicts(&row.runs, Verdict::Unknown));
    let label = match (violated, undecided) {
        (0, 0) => own_strings.none_seen.to_owned(),
        (0, _) => fill(own_strings.undecided_in, &[&undecided, &all]),
        _ => fill(own_strings.violated_in, &[&violated, &all]),
    };
    let example = first_violation(&row.runs).linearizability.failing_operation.clone();
    html! {
        <td class={(violated > 0).then_some("violation-text")} title={example} data-label={own_strings.violations}>
            <a href={row.violation_link.clone()}>{ label }</a>
        </td>
    }
}

/// A cell's own heading, for narrow windows, where each row is a card.
fn measure_label(own_strings: &SideBySideStrings, measure: Measure) -> String {
    let (heading, operations) = match measure {
        Measure::MajorityWrites => (own_strings.majority_side, own_strings.writes),
        Measure::MajorityReads => (own_strings.majority_side, own_strings.reads),
        Measure::MinorityWrites => (own_strings.minority_side, own_strings.writes),
        Measure::MinorityReads => (own_strings.minority_side, own_strings.reads),
        Measure::WriteLatency => (own_strings.latency, own_strings.writes),
        Measure::ReadLatency => (own_strings.latency, own_strings.reads),
        Measure::Failover => return own_strings.failover.to_owned(),
        Measure::LostWrites => return own_strings.writes_lost.to_owned(),
        Measure::StaleReads => return own_strings.stale_reads.to_owned(),
        Measure::Convergence => return own_strings.time_to_converge.to_owned(),
    };
    format!("{heading} · {operations}")
}

fn table_row(own_strings: &SideBySideStrings, row: &Row, labels: &ChartRow<'_>) -> Html {
    let cell = |(measure, link): (Measure, &String)| {
        let is_bad = measure == Measure::LostWrites && measure.spread(&row.runs).max > Some(0);
        html! {
            <td class={is_bad.then_some("violation-text")} data-label={measure_label(own_strings, measure)}>
                <a href={link.clone()}>{ measure.format(&row.runs, own_strings.never) }</a>
            </td>
        }
    };
    html! {
        <tr>
            <th scope="row">{ labels.title.as_str() }<small>{ labels.mode.as_str() }</small></th>
            <td data-label={own_strings.guarantee}><small>{ labels.guarantee.as_str() }</small></td>
            { violations_cell(own_strings, row) }
            { for Measure::ALL.into_iter().zip(&row.links).map(cell) }
        </tr>
    }
}

fn table_head(own_strings: &SideBySideStrings) -> Html {
    let single = |heading: &'static str| html! { <th rowspan="2" scope="col">{ heading }</th> };
    let double = |heading: &'static str| html! { <th colspan="2" scope="colgroup">{ heading }</th> };
    html! {
        <thead>
            <tr>
                { for [own_strings.system_and_mode, own_strings.guarantee, own_strings.violations].map(single) }
                { for [own_strings.majority_side, own_strings.minority_side].map(double) }
                { for [
                    own_strings.failover,
                    own_strings.writes_lost,
                    own_strings.stale_reads,
                    own_strings.time_to_converge,
                ]
                .map(single) }
                { double(own_strings.latency) }
            </tr>
            <tr>
                { for [own_strings.writes, own_strings.reads].repeat(3).into_iter().map(|heading| html! {
                    <th scope="col">{ heading }</th>
                }) }
            </tr>
        </thead>
    }
}

/// The summary and, with `shows_details`, the table and the chart of all stores.
pub fn cap_table(services: &AppServices, strings: &Strings, table: &CapTable, shows_details: bool) -> Html {
    let own_strings = SideBySideStrings::of(strings);
    let mut rows = Vec::new();
    for Row { runs, .. } in &table.rows {
        let mut labels = [runs[0].title.clone(), runs[0].mode.clone(), runs[0].guarantee.clone()];
        services.translator.translate(&mut labels);
        let [title, mode, guarantee] = labels;
        rows.push(ChartRow { title, mode, guarantee, runs });
    }
    let chart =
        (shows_details && table.seeds_done > 0).then(|| cap_chart_svg(&rows, table.seeds_done as usize, own_strings));
    let save =
        chart.clone().map(|chart| Callback::from(move |_: MouseEvent| download_text("cap-comparison.svg", &chart)));
    let status = match table.is_complete {
        true => fill(if shows_details { own_strings.measured } else { own_strings.summarized }, &[&table.seeds_done]),
        false => fill(own_strings.measuring, &[&table.seeds_done, &DEFAULT_SEEDS]),
    };
    html! {
        <main class="cap-comparison" tabindex="0">
            <h2>{ own_strings.cap_comparison }</h2>
            <p class="muted">{ own_strings.table_note }</p>
            { cap_summary(strings, &rows, table.seeds_done > 0) }
            <p role="status" class="muted">{ status }</p>
            if shows_details {
                <div class="table-scroll">
                    <table>
                        { table_head(own_strings) }
                        <tbody>
                            {
                                for table
                                    .rows
                                    .iter()
                                    .zip(&rows)
                                    .map(|(row, labels)| table_row(own_strings, row, labels))
                            }
                        </tbody>
                    </table>
                </div>
            }
            <ul>{ for own_strings.theorem.into_iter().map(|line| html! { <li>{ line }</li> }) }</ul>
            if let Some(chart) = chart {
                <figure>
                    <div role="img" aria-label={own_strings.chart_label}>
                        { Html::from_html_unchecked(chart.into()) }
                    </div>
                    <figcaption>
                        <button class="button-outlined" onclick={save}>
                            { icon(Icon::Download) }
                            { own_strings.save_chart }
                        </button>
                    </figcaption>
                </figure>
            }
        </main>
    }
}
