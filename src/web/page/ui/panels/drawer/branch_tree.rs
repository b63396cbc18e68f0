//! The Branches view: all branches as a tree, and a comparison of the current branch with another.

use stage::selection::node_name;
use ui_strings::{Strings, fill, format};
use worker_api::comparison::RunSummary;
use worker_api::{BranchView, TraceLine};
use yew::{Callback, Html, html};

use super::branch_name_editor::BranchNameEditor;
use crate::model::intent::Intent;
use crate::model::shared_view::SharedView;
use crate::model::state::ComparisonState;
use crate::ui::panels::metrics::metric_text;
use crate::ui::panels::tracks::{branch_letter, branch_name};

pub fn branch_tree(
    strings: &'static Strings,
    view: &SharedView,
    compared: Option<&ComparisonState>,
    on_intent: &Callback<Intent>,
) -> Html {
    let branches = &view.timeline.branches;
    let roots = branches.iter().filter(|branch| branch.parent.is_none());
    html! {
        <div class="branch-tree scroll-area">
            <ul>{ for roots.map(|root| branch_item(root, branches, strings, view, on_intent)) }</ul>
            <div class="drawer-row">
                <button class="button-outlined" onclick={Intent::Undo.on_click(on_intent)}>
                    { strings.undo_last }
                </button>
            </div>
            if branches.len() < 2 { <p class="muted">{ strings.one_branch }</p> }
            if let Some(compared) = compared { { comparison_table(strings, view, compared, on_intent) } }
        </div>
    }
}

fn branch_item(
    branch: &BranchView,
    all: &[BranchView],
    strings: &'static Strings,
    view: &SharedView,
    on_intent: &Callback<Intent>,
) -> Html {
    let (id, current) = (branch.id, view.timeline.branch);
    let index = all.iter().position(|other| other.id == id).unwrap_or_default();
    let children: Vec<&BranchView> = all.iter().filter(|other| other.parent == Some(id)).collect();
    let is_current = id == current;
    html! {
        <li key={id}>
            <div class={if is_current { "branch-row current" } else { "branch-row" }}>
                <button
                    class="jump-button"
                    aria-pressed={if is_current { "true" } else { "false" }}
                    onclick={Intent::SwitchBranch(id).on_click(on_intent)}
                >
                    <b>{ branch_letter(index) }</b>
                    <span>{ branch_name(branch, strings) }</span>
                </button>
                <span class="muted mono">
                    { format!("{} – {} s", format::seconds_millis(branch.at), format::seconds_millis(branch.end)) }
                </span>
                <BranchNameEditor
                    branch={branch.clone()}
                    letter={branch_letter(index)}
                    {strings}
                    on_intent={on_intent.clone()}
                />
                if !is_current {
                    <button class="button-plain" onclick={Intent::CompareBranches(current, id).on_click(on_intent)}>
                        { strings.differences }
                    </button>
                }
            </div>
            if !children.is_empty() {
                <ul>{ for children.into_iter().map(|child| branch_item(child, all, strings, view, on_intent)) }</ul>
            }
        </li>
    }
}

fn comparison_table(
    strings: &'static Strings,
    view: &SharedView,
    compared: &ComparisonState,
    on_intent: &Callback<Intent>,
) -> Html {
    let index_of = |id: u32| view.timeline.branches.iter().position(|branch| branch.id == id).unwrap_or_default();
    let letters = [branch_letter(index_of(compared.left)), branch_letter(index_of(compared.right))];
    let comparison = &compared.comparison;
    let describe_entry = |side: &Option<TraceLine>| match side {
        Some(entry) => {
            let event = format!("{} {}", strings.event_name(entry.kind), entry.text);
            format!(
                "{} s · {} {}",
                format::seconds_millis(entry.at.time),
                node_name(&view.frame, entry.node),
                event.trim_end()
            )
        }
        None => strings.no_further_events.to_owned(),
    };
    let [left, right] = &comparison.summaries;
    type Formatter = fn(&RunSummary, &Strings) -> String;
    let common: [(&str, Formatter); 7] = [
        (strings.leader_now, |summary, strings| {
            summary.leader.clone().unwrap_or_else(|| strings.leader_none.to_owned())
        }),
        (strings.leaderless_for, |summary, _| summary.leaderless.map_or("–".into(), format::duration)),
        (strings.ok_count, |summary, _| summary.operations[0].to_string()),
        (strings.failed_count, |summary, _| summary.operations[1].to_string()),
        (strings.indeterminate_count, |summary, _| summary.operations[2].to_string()),
        (strings.writes, |summary, strings| {
            let (lost, total) = summary.lost_writes.unwrap_or_default();
            fill(strings.kept_lost, &[&(total - lost), &lost])
        }),
        (strings.property_violated, |summary, strings| {
            if summary.violated_names.is_empty() {
                strings.none.to_owned()
            } else {
                summary.violated_names.join(strings.list_separator)
            }
        }),
    ];
    let common = common.into_iter().map(|(label, value)| (label, [value(left, strings), value(right, strings)]));
    // Both branches run the same system, so their metrics are in the same order.
    let system_metrics = left.metrics.iter().zip(&right.metrics);
    let system_metrics =
        system_metrics.map(|(a, b)| (a.label.as_str(), [metric_text(&a.value), metric_text(&b.value)]));
    html! {
        <div class="branch-diff">
            <h3>
                { fill(
                    strings.comparison_title,
                    &[&letters[0], &letters[1], &format::seconds_millis(comparison.until)],
                ) }
            </h3>
            if let Some(divergence) = &comparison.first_divergence {
                <p class="muted">{ strings.first_difference }</p>
                <dl class="detail-list">
                    { for letters.iter().zip(divergence).map(|(letter, side)| html! {
                        <><dt>{ letter }</dt><dd>{ describe_entry(side) }</dd></>
                    }) }
                </dl>
            } else {
                <p>{ strings.no_difference }</p>
            }
            <table>
                <thead><tr><th></th><th>{ &letters[0] }</th><th>{ &letters[1] }</th></tr></thead>
                <tbody>
                    { for system_metrics.chain(common).map(|(label, [a, b])| {
                        html! {
                            <tr class={(a != b).then_some("different")}>
                                <th scope="row">{ label }</th>
                                <td>{ a }</td>
                                <td>{ b }</td>
                            </tr>
                        }
                    }) }
                </tbody>
            </table>
            <button class="button-outlined" onclick={Intent::OpenSideBySide.on_click(on_intent)}>
                { strings.side_by_side }
            </button>
            if !comparison.is_complete { <p class="muted">{ strings.compared_partly }</p> }
        </div>
    }
}
