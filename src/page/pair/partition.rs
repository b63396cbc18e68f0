//! All stores under the same partition: measured here, one after the other, as a table whose cells open their runs.

use std::cell::RefCell;
use std::rc::Rc;

use wasm_bindgen_futures::spawn_local;
use worker_api::comparison::{ComparisonReply, ComparisonRequest, KeyPositions, StoreReport};
use worker_api::encode;
use worker_api::frame::Position;
use yew::{Callback, Html, MouseEvent, hook, html, use_effect_with, use_force_update, use_mut_ref};

use super::address::packed;
use super::difference::{old, share};
use super::slide::{name, ruling, slide};
use super::words::Words as Own;
use crate::browser::fragment;
use crate::desk::Desk;
use crate::panels::icon;
use crate::words::{Words, digits, fill};
use crate::workers::beside::{self, Asked};

#[derive(Clone)]
struct Row {
    measured: StoreReport,
    /// Its run at the instants that decide: writes and reads of each side; and the judgement, what was lost, when all were one
    /// again, and what was timed.
    links: Rc<[[String; 4]; 2]>,
}

impl Row {
    fn new(measured: StoreReport) -> Row {
        let link = |at: Position| format!("#{}", packed(&measured.script, at));
        let KeyPositions {
            sides: [larger, smaller],
            linearizability: judged,
            lost_write: lost,
            converged: agreed,
            latency,
        } = measured.positions;
        let moments = [[larger[0], larger[1], smaller[0], smaller[1]], [judged, lost, agreed, latency]];
        Row { links: Rc::new(moments.map(|moments| moments.map(link))), measured }
    }
}

#[derive(Default)]
pub struct Table {
    rows: Vec<Row>,
    is_over: bool,
    asked: Option<Asked>,
}

/// Begins to measure as soon as somebody wants to see it.
#[hook]
pub fn use_partition(desk: &Rc<Desk>, words: &'static Words, wanted: bool) -> Rc<RefCell<Table>> {
    let table = use_mut_ref(Table::default);
    let update = use_force_update();
    {
        let (table, desk, update) = (table.clone(), desk.clone(), update.clone());
        use_effect_with(wanted, move |&wanted| {
            if !wanted || table.borrow().asked.is_some() || table.borrow().is_over {
                return;
            }
            let kept = table.clone();
            let asked = beside::ask(&encode(&ComparisonRequest::MeasureStore { store: 0 }), move |finding| {
                let (table, desk, update) = (kept.clone(), desk.clone(), update.clone());
                // Whoever speaks is not let go while it does.
                spawn_local(async move {
                    let ComparisonReply::StoreReport(Some(measured)) = finding else {
                        table.borrow_mut().is_over = true;
                        let _done = table.borrow_mut().asked.take();
                        return update.force_update();
                    };
                    if !desk.language.knows(&measured.system) {
                        desk.language.learn(&measured.system).await;
                    }
                    table.borrow_mut().rows.push(Row::new(*measured));
                    let store = table.borrow().rows.len() as u32;
                    if let Some(asked) = &table.borrow().asked {
                        asked.ask(&encode(&ComparisonRequest::MeasureStore { store }));
                    }
                    update.force_update();
                });
            });
            table.borrow_mut().asked = Some(asked);
        });
    }
    {
        let (table, desk) = (table.clone(), desk.clone());
        use_effect_with(words.language_tag, move |_| {
            spawn_local(async move {
                let systems: Vec<String> = table.borrow().rows.iter().map(|row| row.measured.system.clone()).collect();
                for system in systems {
                    if !desk.language.knows(&system) {
                        desk.language.learn(&system).await;
                    }
                }
                update.force_update();
            });
        });
    }
    table
}

pub fn partition(desk: &Desk, words: &'static Words, own: &'static Own, table: &Table) -> Html {
    let told = |row: &Row| {
        let mut measured = row.measured.clone();
        desk.language.translate(&mut measured);
        measured
    };
    let rows: Vec<StoreReport> = table.rows.iter().map(told).collect();
    let cell = |link: &String, words: String, is_bad: bool| html! { <td class={is_bad.then_some("bad-text")}><a href={link.clone()}>{ words }</a></td> };
    let row = |(measured, row): (&StoreReport, &Row)| {
        let [larger, smaller] = measured.sides;
        let [at_sides, [at_judged, at_lost, at_agreed, at_latency]] = &*row.links;
        let served = [larger.writes, larger.reads, smaller.writes, smaller.reads];
        let latency = measured.latency.map(|took| took.map_or_else(|| "–".to_owned(), digits::span_text));
        let (lost, all) = measured.lost_writes;
        let against = measured.linearizability.failing_operation.clone();
        html! {
            <tr>
                <th scope="row">{ &measured.title }<small>{ measured.mode.as_str() }</small></th>
                { for at_sides.iter().zip(served).map(|(link, served)| cell(link, share(served), false)) }
                <td title={against.clone()}><a href={at_judged.clone()}>{ ruling(own, measured.linearizability.verdict) }if let Some(against) = against { <small>{ against }</small> }</a></td>
                { cell(at_lost, format!("{lost} / {all}"), lost > 0) }
                { cell(at_judged, old(own, measured.reads), false) }
                <td><a href={at_agreed.clone()}>{ measured.convergence_time.map_or_else(|| own.not_yet.to_owned(), digits::span_text) }
                    if measured.distinct_replicas > 1 { <small>{ fill(own.copies, &[&measured.distinct_replicas]) }</small> }</a></td>
                { for latency.map(|took| cell(at_latency, took, false)) }
            </tr>
        }
    };
    let picture = table.is_over.then(|| slide(&rows, own));
    let save = picture
        .clone()
        .map(|picture| Callback::from(move |_: MouseEvent| fragment::download("cap-comparison.svg", &picture)));
    let described = rows.iter().map(|row| name(row, words.comma)).collect::<Vec<_>>().join("; ");
    html! {
        <main class="partition" tabindex="0">
            <h2>{ own.one_partition }</h2>
            <p class="dim">{ own.cells }</p>
            <div class="wide"><table>
                <thead>
                    <tr><th rowspan="2" scope="col">{ own.store }</th><th colspan="2" scope="colgroup">{ own.larger }</th><th colspan="2" scope="colgroup">{ own.smaller }</th>
                        { for [own.linearizable, own.lost, own.old_reads, own.again].map(|head| html! { <th rowspan="2" scope="col">{ head }</th> }) }
                        <th colspan="2" scope="colgroup">{ own.latency }</th></tr>
                    <tr>{ for [own.writes, own.reads].repeat(3).into_iter().map(|head| html! { <th scope="col">{ head }</th> }) }</tr>
                </thead>
                <tbody>{ for rows.iter().zip(&table.rows).map(row) }</tbody>
            </table></div>
            if !table.is_over { <p role="status" class="dim">{ fill(own.measuring, &[&rows.len()]) }</p> }
            <ul>{ for own.theorem.into_iter().map(|says| html! { <li>{ says }</li> }) }</ul>
            if let Some(picture) = picture {
                <figure>
                    <div role="img" aria-label={format!("{}{}{described}", own.picture, words.colon)}>{ Html::from_html_unchecked(picture.into()) }</div>
                    <figcaption><button class="outlined" onclick={save}>{ icon("download") }{ own.save_picture }</button></figcaption>
                </figure>
            }
        </main>
    }
}
