//! The side panel in presentation mode: the readout and one view, or the answer to "Why?".

use std::rc::Rc;

use describe::RoleStyle;
use stage::selection::Selection;
use stage::tint::tint_index;
use ui_strings::{Strings, fill, format};
use worker_api::frame::{NodeFrame, Outcome};
use yew::{Callback, Html, html};

use crate::model::intent::Intent;
use crate::model::panel::DrawerView;
use crate::model::shared_view::SharedView;
use crate::model::state::AppState;
use crate::runtime::driver::Driver;
use crate::ui::board::BoardSections;
use crate::ui::panels::{
    LogCells, WaitGraph, call_counts, drawer, leader_name, leader_terms, leaderless_period, lost_writes,
    main_metric_rows, operations_heading, outages, ownership_sections, side_row, why_panel,
};
use crate::ui::widgets::glyphs::outcome_glyph;
use crate::ui::widgets::icons::{Icon, icon};

pub fn side_panel(driver: &Rc<Driver>, state: &AppState, view: &SharedView, on_intent: &Callback<Intent>) -> Html {
    let strings = state.strings;
    if let Some(query) = &state.why {
        return html! {
            <aside class="side-panel projector-side">
                { why_panel(strings, query, view, state.selection, on_intent) }
            </aside>
        };
    }
    let drawer_view = state.drawer.unwrap_or(DrawerView::Logs);
    html! {
        <aside class="side-panel projector-side">
            { outages(strings, &view.frame, &state.what_ifs, on_intent) }
            { readout(strings, view) }
            if drawer_view == DrawerView::Logs && !view.frame.board.is_empty() {
                <BoardSections
                    {strings}
                    view={view.clone()}
                    selection={state.selection}
                    on_intent={on_intent.clone()}
                />
            } else if drawer_view == DrawerView::Logs {
                { logs(strings, view, on_intent) }
            } else {
                <div class="projector-view">{ drawer(driver, state, Some(view), drawer_view, on_intent) }</div>
            }
        </aside>
    }
}

fn readout(strings: &'static Strings, view: &SharedView) -> Html {
    let readout = &view.frame.stats;
    let outcome_header = |kind: Outcome, label: &'static str| {
        html! {
            <th scope="col"><span class="visually-hidden">{ label }</span>{ outcome_glyph(kind) }</th>
        }
    };
    html! {
        <section class="readout">
            if readout.leaderless.is_some() && readout.metrics.is_empty() {
                if let Some((label, period)) = leaderless_period(view, strings) {
                    <div class="projector-row"><span>{ label }</span><b>{ format::duration(period) }</b></div>
                }
                <div class="projector-row">
                    <span>{ leader_terms(view, strings).leader }</span>
                    <span>{ leader_name(view, strings) }</span>
                </div>
            }
            { main_metric_rows(view, "projector-row") }
            { call_counts(strings, readout) }
            if readout.operations != [0; 3] {
                <table>
                    <thead>
                        <tr>
                            <th>{ operations_heading(strings, readout) }</th>
                            { outcome_header(Outcome::Ok, strings.ok_count) }
                            { outcome_header(Outcome::Failed, strings.failed_count) }
                            { outcome_header(Outcome::Indeterminate, strings.indeterminate_count) }
                        </tr>
                    </thead>
                    <tbody>{ for readout.sides.iter().map(|side| side_row(view, side, strings)) }</tbody>
                </table>
            }
        </section>
    }
}

/// The newest entries of each log, grouped by side of the partition. Without logs, shows waits and lock holders.
fn logs(strings: &'static Strings, view: &SharedView, on_intent: &Callback<Intent>) -> Html {
    let readout = &view.frame.stats;
    let sides: Vec<Vec<&NodeFrame>> = readout
        .sides
        .iter()
        .map(|side| side.members.iter().filter_map(|id| view.frame.nodes.get(usize::from(id.0))).collect())
        .collect();
    let lost_entries = lost_writes(&view.frame);
    let row = |node: &NodeFrame| {
        let selection = Selection::Node(node.id);
        let log = node.view.log.clone()?;
        let is_down = node.health.is_down();
        Some(html! {
            <li class={is_down.then_some("down")} key={node.name.clone()}>
                <button onclick={Intent::Select(Some(selection)).on_click(on_intent)}>
                    { &node.name }
                    if node.view.role_style == RoleStyle::Leader {
                        <span class={format!("crown epoch-text-{}", tint_index(node.view.epoch))}>
                            { icon(Icon::Crown) }
                        </span>
                    }
                </button>
                <LogCells {strings} {log} lost_writes={lost_entries.clone()} max_cells={5} at={view.frame.at} />
            </li>
        })
    };
    let shown = sides.iter().flatten().filter(|node| node.view.log.is_some()).count();
    if shown == 0 {
        return html! {
            <div class="projector-ownership">
                { WaitGraph::of(&view.frame).map(|stuck| stuck.render(strings)) }
                { ownership_sections(view, strings) }
            </div>
        };
    }
    html! {
        <section class="projector-logs" style={format!("--rows:{shown};--partitions:{}", sides.len())}>
            <div class="projector-row">
                <span>{ strings.view_logs }</span>
                if readout.voters > 0 {
                    <span class={(readout.lost_writes > 0).then_some("violation-text")}>
                        { fill(strings.kept_lost, &[&readout.kept_writes, &readout.lost_writes]) }
                    </span>
                }
            </div>
            { for sides.into_iter().map(|side| html! { <ul>{ for side.into_iter().filter_map(row) }</ul> }) }
        </section>
    }
}
