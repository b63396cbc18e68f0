//! The board: a system's own tables, trees, logs and rings, next to the stage. Its styles are in `static/styles/board`.
//!
//! With Details it is above the side panel, or in the bottom sheet of a phone.

mod history;
mod logs;
mod programs;
mod ring;
mod strings;
mod table;

use describe::board::{Section, SectionBody};
use describe::{NodeId, RoleStyle};
use stage::descriptions::role_text;
use stage::selection::Selection;
use stage::tint::tint_index;
use ui_strings::Strings;
use worker_api::TrackInterval;
use worker_api::frame::{Frame, Health};
use yew::{Callback, Html, Properties, classes, component, html, use_mut_ref};

use self::strings::BoardStrings;
use crate::model::intent::Intent;
use crate::model::shared_view::SharedView;
use crate::ui::widgets::glossary_text::GlossaryText;
use crate::ui::widgets::icons::{Icon, icon};

#[derive(Clone, Properties, PartialEq)]
pub struct BoardProps {
    pub strings: &'static Strings,
    pub view: SharedView,
    pub selection: Option<Selection>,
    pub on_intent: Callback<Intent>,
}

/// Renders nothing for a system without sections.
#[component]
pub fn Board(props: &BoardProps) -> Html {
    html! {
        if !props.view.frame.board.is_empty() {
            <aside class="board" aria-label={BoardStrings::of(props.strings).system_state} tabindex="0">
                <BoardSections ..props.clone() />
            </aside>
        }
    }
}

/// The sections alone, for a parent that lays them out.
#[component]
pub fn BoardSections(props: &BoardProps) -> Html {
    let BoardProps { strings, view, selection, on_intent } = props;
    let heights = use_mut_ref(RowHighWater::default);
    let mut heights = heights.borrow_mut();
    heights.select_run(format!("{} {} {}", view.run.system, view.run.scenario, strings.is_translated()));
    let context =
        Context { strings, frame: &view.frame, intervals: &view.timeline.intervals, selection: *selection, on_intent };
    html! {
        <div class="board-sections">
            { for view.frame.board.iter().map(|part| section(&context, part, &mut heights)) }
        </div>
    }
}

fn section(context: &Context, section: &Section, heights: &mut RowHighWater) -> Html {
    let mut is_unused = false;
    let body = match &section.body {
        SectionBody::Table { columns, rows, placeholder } => {
            is_unused = !heights.has_had_rows(&section.title, rows.len());
            table::table(context, columns, rows, placeholder, heights.reserve(&section.title, rows.len()))
        }
        SectionBody::Logs(replicas) => logs::logs(context, replicas),
        SectionBody::Ring(hash_ring) => ring::ring(context, hash_ring),
        SectionBody::Programs(threads) => programs::programs(context, threads),
    };
    html! {
        <div
            class={classes!("board-section", is_unused.then_some("unused"))}
            role="group"
            aria-label={section.title.to_string()}
        >
            <div class="board-header">
                <h2><GlossaryText text={section.title.to_string()} is_focusable=false /></h2>
                <span title={section.note.to_string()}>{ section.note.as_str() }</span>
            </div>
            { body }
        </div>
    }
}

/// The inputs that every kind of section needs.
struct Context<'a> {
    strings: &'static Strings,
    frame: &'a Frame,
    intervals: &'a [TrackInterval],
    selection: Option<Selection>,
    on_intent: &'a Callback<Intent>,
}

impl Context<'_> {
    /// A node's name, which selects it. It shows whether the node leads, is paused or is down.
    fn node_button(&self, id: NodeId) -> Html {
        let Some(node) = self.frame.nodes.get(usize::from(id.0)) else { return Html::default() };
        let selection = Selection::Node(id);
        let symbol = match (node.health, node.view.role_style) {
            (Health::Crashed | Health::PowerLost, _) => Some(Icon::Cross),
            (Health::Paused, _) => Some(Icon::Pause),
            (Health::Up, RoleStyle::Leader) => Some(Icon::Crown),
            (Health::Up, RoleStyle::UnconfirmedLeader) => Some(Icon::CrownHollow),
            (Health::Up, _) => None,
        };
        let class = classes!(
            "board-node",
            format!("epoch-{}", tint_index(node.view.epoch)),
            (node.health != Health::Up).then_some("stopped"),
            (self.selection == Some(selection)).then_some("selected"),
        );
        // The stage has a focusable button for every node, so these stay out of the tab order.
        html! {
            <button
                {class}
                tabindex="-1"
                title={role_text(node, self.strings)}
                onclick={Intent::Select(Some(selection)).on_click(self.on_intent)}
            >
                { &node.name }
                { symbol.map(icon) }
            </button>
        }
    }
}

/// The most rows that each table has had in this run. Tables keep that height, so the sections below do not jump.
#[derive(Default)]
struct RowHighWater {
    run: String,
    rows: Vec<(String, usize)>,
    /// The tables that have had a row.
    used: Vec<String>,
}

impl RowHighWater {
    /// A table that was once much longer does not keep more than this many blank rows.
    const MAX_BLANK_ROWS: usize = 4;

    fn select_run(&mut self, run: String) {
        if self.run != run {
            *self = RowHighWater { run, ..RowHighWater::default() };
        }
    }

    /// Whether a table that has `count` rows now has ever had one. The main page hides it until then.
    fn has_had_rows(&mut self, title: &str, count: usize) -> bool {
        let was_used = self.used.iter().any(|known| known == title);
        if !was_used && count > 0 {
            self.used.push(title.to_owned());
        }
        was_used || count > 0
    }

    /// Returns the height, in rows, of a table that has `count` rows now. An empty one has a row for its placeholder.
    fn reserve(&mut self, title: &str, count: usize) -> usize {
        let index = self.rows.iter().position(|(known, _)| known == title).unwrap_or_else(|| {
            self.rows.push((title.to_owned(), 1));
            self.rows.len() - 1
        });
        let (_, most) = &mut self.rows[index];
        *most = (*most).clamp(count, count + Self::MAX_BLANK_ROWS);
        *most
    }
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::RowHighWater;

    #[wasm_bindgen_test]
    fn a_table_keeps_its_height_until_another_run_opens() {
        let mut heights = RowHighWater::default();
        assert_eq!([0, 3, 1, 0, 12, 2].map(|count| heights.reserve("Keys", count)), [1, 3, 3, 3, 12, 6]);
        assert_eq!(heights.reserve("Leases", 0), 1);
        heights.select_run("another".to_owned());
        assert_eq!(heights.reserve("Keys", 1), 1);
    }
}
