//! The CAP comparison: each store is measured in turn under the same partition. Each cell links to its run.

use std::cell::RefCell;
use std::rc::Rc;

use wasm_bindgen_futures::spawn_local;
use worker_api::comparison::{ComparisonReply, ComparisonRequest, KeyPositions, StoreReport};
use worker_api::encode;
use worker_api::frame::Position;
use yew::{Callback, Html, MouseEvent, hook, html, use_effect_with, use_force_update, use_mut_ref};

use super::cap_chart::{cap_chart_svg, system_label, verdict_label};
use super::diff_table::{stale_reads, success_rate};
use super::strings::SideBySideStrings as Own;
use super::url::pack_run;
use crate::app_services::AppServices;
use crate::browser::download::download_text;
use crate::panels::icon;
use crate::strings::{Strings, fill, format};
use crate::workers::on_demand::{self, OnDemandWorker};

#[derive(Clone)]
struct Row {
    measurement: StoreReport,
    /// Links to the moments behind the cells: first the writes and reads of each side, then the verdict, the lost
    /// writes, convergence and latency.
    links: Rc<[[String; 4]; 2]>,
}

impl Row {
    fn new(measurement: StoreReport) -> Row {
        let link = |at: Position| format!("#{}", pack_run(&measurement.script, at));
        let KeyPositions { sides: [larger, smaller], linearizability: checked, lost_write, converged, latency } =
            measurement.positions;
        let moments = [[larger[0], larger[1], smaller[0], smaller[1]], [checked, lost_write, converged, latency]];
        Row { links: Rc::new(moments.map(|moments| moments.map(link))), measurement }
    }
}

#[derive(Default)]
pub struct CapTable {
    rows: Vec<Row>,
    is_complete: bool,
    worker: Option<OnDemandWorker>,
}

/// Starts measuring when `is_wanted` first becomes true, and renders again as each row arrives.
#[hook]
pub fn use_cap_table(services: &Rc<AppServices>, strings: &'static Strings, is_wanted: bool) -> Rc<RefCell<CapTable>> {
    let table = use_mut_ref(CapTable::default);
    let update = use_force_update();
    {
        let (table, services, update) = (table.clone(), services.clone(), update.clone());
        use_effect_with(is_wanted, move |&is_wanted| {
            if !is_wanted || table.borrow().worker.is_some() || table.borrow().is_complete {
                return;
            }
            let shared = table.clone();
            let worker =
                on_demand::start_comparison(&encode(&ComparisonRequest::MeasureStore { store: 0 }), move |result| {
                    let (table, services, update) = (shared.clone(), services.clone(), update.clone());
                    // Deferred, because the worker must not be dropped inside its own message handler.
                    spawn_local(async move {
                        let ComparisonReply::StoreReport(Some(measurement)) = result else {
                            table.borrow_mut().is_complete = true;
                            let _done = table.borrow_mut().worker.take();
                            return update.force_update();
                        };
                        if !services.translator.is_loaded(&measurement.system) {
                            services.translator.load(&measurement.system).await;
                        }
                        table.borrow_mut().rows.push(Row::new(*measurement));
                        let store = table.borrow().rows.len() as u32;
                        if let Some(worker) = &table.borrow().worker {
                            worker.send_comparison(&encode(&ComparisonRequest::MeasureStore { store }));
                        }
                        update.force_update();
                    });
                });
            table.borrow_mut().worker = Some(worker);
        });
    }
    {
        let (table, services) = (table.clone(), services.clone());
        use_effect_with(strings.language_tag, move |_| {
            spawn_local(async move {
                let systems: Vec<String> =
                    table.borrow().rows.iter().map(|row| row.measurement.system.clone()).collect();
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

pub fn cap_table(
    services: &AppServices,
    strings: &'static Strings,
    own_strings: &'static Own,
    table: &CapTable,
) -> Html {
    let translate = |row: &Row| {
        let mut measurement = row.measurement.clone();
        services.translator.translate(&mut measurement);
        measurement
    };
    let rows: Vec<StoreReport> = table.rows.iter().map(translate).collect();
    let cell = |link: &String, text: String, is_bad: bool| html! { <td class={is_bad.then_some("bad-text")}><a href={link.clone()}>{ text }</a></td> };
    let row = |(measurement, row): (&StoreReport, &Row)| {
        let [larger, smaller] = measurement.sides;
        let [side_links, [checked_link, lost_link, converged_link, latency_link]] = &*row.links;
        let served = [larger.writes, larger.reads, smaller.writes, smaller.reads];
        let latency = measurement.latency.map(|took| took.map_or_else(|| "–".to_owned(), format::duration));
        let (lost, all) = measurement.lost_writes;
        let violation = measurement.linearizability.failing_operation.clone();
        html! {
            <tr>
                <th scope="row">{ &measurement.title }<small>{ measurement.mode.as_str() }</small></th>
                { for side_links.iter().zip(served).map(|(link, served)| cell(link, success_rate(served), false)) }
                <td title={violation.clone()}><a href={checked_link.clone()}>{ verdict_label(own_strings, measurement.linearizability.verdict) }if let Some(violation) = violation { <small>{ violation }</small> }</a></td>
                { cell(lost_link, format!("{lost} / {all}"), lost > 0) }
                { cell(checked_link, stale_reads(own_strings, measurement.reads), false) }
                <td><a href={converged_link.clone()}>{ measurement.convergence_time.map_or_else(|| own_strings.not_converged.to_owned(), format::duration) }
                    if measurement.distinct_replicas > 1 { <small>{ fill(own_strings.divergent_copies, &[&measurement.distinct_replicas]) }</small> }</a></td>
                { for latency.map(|took| cell(latency_link, took, false)) }
            </tr>
        }
    };
    let chart = table.is_complete.then(|| cap_chart_svg(&rows, own_strings));
    let save =
        chart.clone().map(|chart| Callback::from(move |_: MouseEvent| download_text("cap-comparison.svg", &chart)));
    let description = rows.iter().map(|row| system_label(row, strings.comma)).collect::<Vec<_>>().join("; ");
    html! {
        <main class="partition" tabindex="0">
            <h2>{ own_strings.cap_comparison }</h2>
            <p class="dim">{ own_strings.table_note }</p>
            <div class="wide"><table>
                <thead>
                    <tr><th rowspan="2" scope="col">{ own_strings.system_and_mode }</th><th colspan="2" scope="colgroup">{ own_strings.majority_side }</th><th colspan="2" scope="colgroup">{ own_strings.minority_side }</th>
                        { for [own_strings.linearizable, own_strings.writes_lost, own_strings.stale_reads, own_strings.time_to_converge].map(|heading| html! { <th rowspan="2" scope="col">{ heading }</th> }) }
                        <th colspan="2" scope="colgroup">{ own_strings.latency }</th></tr>
                    <tr>{ for [own_strings.writes, own_strings.reads].repeat(3).into_iter().map(|heading| html! { <th scope="col">{ heading }</th> }) }</tr>
                </thead>
                <tbody>{ for rows.iter().zip(&table.rows).map(row) }</tbody>
            </table></div>
            if !table.is_complete { <p role="status" class="dim">{ fill(own_strings.measuring, &[&rows.len()]) }</p> }
            <ul>{ for own_strings.theorem.into_iter().map(|line| html! { <li>{ line }</li> }) }</ul>
            if let Some(chart) = chart {
                <figure>
                    <div role="img" aria-label={format!("{}{}{description}", own_strings.chart_label, strings.colon)}>{ Html::from_html_unchecked(chart.into()) }</div>
                    <figcaption><button class="outlined" onclick={save}>{ icon("download") }{ own_strings.save_chart }</button></figcaption>
                </figure>
            }
        </main>
    }
}
