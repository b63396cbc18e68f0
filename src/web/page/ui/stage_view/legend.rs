//! The legend for the symbols on the stage. During playback, transient lines linger so that the legend does not flicker.

use describe::{Admission, CallStream, CellState, Certainty, NodeKind, RoleStyle, Shape};
use litemap::LiteMap;
use stage::strings::StageStrings;
use ui_strings::Strings;
use worker_api::frame::{Frame, Health, Outcome};
use yew::{Html, Properties, component, html, use_mut_ref};

use crate::model::shared_view::SharedView;
use crate::platform::animation::performance_now;
use crate::ui::widgets::glossary_text::GlossaryText;
use crate::ui::widgets::glyphs::{legend_glyph, message_glyph};

#[derive(Properties, PartialEq)]
pub struct LegendProps {
    pub view: SharedView,
    pub is_playing: bool,
    pub strings: &'static Strings,
}

/// Those that do not fit the row are hidden by the style sheet.
const MAX_LINES: usize = 6;
const LINGER_MS: f64 = 4_000.0;

/// A message type, by its index in the protocol's legend, or one of the page's own symbols.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum LegendLine {
    Message(usize),
    Symbol(&'static str),
}

impl LegendLine {
    /// Whether the symbol comes and goes in normal operation.
    fn is_transient(self) -> bool {
        matches!(self, LegendLine::Message(_) | LegendLine::Symbol("timer" | "uncommitted"))
    }
}

#[component]
pub fn Legend(props: &LegendProps) -> Html {
    let LegendProps { view, is_playing, strings } = props;
    let last_seen = use_mut_ref(LiteMap::<LegendLine, f64>::new);
    let revision = use_mut_ref(|| 0);
    let now = performance_now();
    let frame = &view.frame;
    let mut times = last_seen.borrow_mut();
    if revision.replace(view.timeline.revision) != view.timeline.revision {
        times.clear();
    }
    for line in lines_by_priority(frame) {
        if is_on_stage(frame, line) {
            times.insert(line, now);
        } else if !(*is_playing && line.is_transient()) {
            times.remove(&line);
        }
    }
    times.retain(|_, time| now - *time < LINGER_MS);
    let shown: Vec<LegendLine> =
        lines_by_priority(frame).into_iter().filter(|line| times.contains_key(line)).take(MAX_LINES).collect();
    if shown.is_empty() {
        return Html::default();
    }
    let row = |line: LegendLine| match line {
        LegendLine::Message(i) => {
            let line = &frame.legend[i];
            html! {
                <li key={line.label.to_string()}>
                    { message_glyph(line.shape, line.fill) }
                    <span><GlossaryText text={line.label.to_string()} /></span>
                </li>
            }
        }
        LegendLine::Symbol(name) => {
            html! {
                <li key={name}>
                    { legend_glyph(name) }
                    <span><GlossaryText text={symbol_label(name, strings)} /></span>
                </li>
            }
        }
    };
    html! { <ul class="legend" aria-label={strings.legend}>{ for shown.into_iter().map(row) }</ul> }
}

/// The page's own symbols, the most important first.
const SYMBOLS: [&str; 16] = [
    "cut",
    "unknown",
    "uncommitted",
    "accuses",
    "failing",
    "overload",
    "calls",
    "refused",
    "let-in",
    "doubt",
    "settled",
    "undone",
    "open",
    "tally",
    "old",
    "joining",
];

/// Returns all lines by priority: faults and decisions first, routine messages and timers last.
fn lines_by_priority(frame: &Frame) -> Vec<LegendLine> {
    let lines = |routine: bool| {
        let of_kind = move |i: &usize| (frame.legend[*i].shape == Shape::Routine) == routine;
        (0..frame.legend.len()).filter(of_kind).map(LegendLine::Message)
    };
    let symbols = SYMBOLS.into_iter().map(LegendLine::Symbol);
    let (urgent, rest): (Vec<LegendLine>, Vec<LegendLine>) =
        symbols.partition(|line| matches!(line, LegendLine::Symbol("cut" | "unknown" | "uncommitted")));
    urgent
        .into_iter()
        .chain(lines(false).take(3))
        .chain(rest)
        .chain(lines(false).skip(3))
        .chain([LegendLine::Symbol("looking")])
        .chain(lines(true))
        .chain([LegendLine::Symbol("timer")])
        .collect()
}

fn is_on_stage(frame: &Frame, line: LegendLine) -> bool {
    let views =
        || frame.nodes.iter().filter(|node| node.health == Health::Up && !node.view.is_idle).map(|node| &node.view);
    let streams = || views().flat_map(|view| &view.call_streams);
    let has_role = |role: RoleStyle| views().any(|view| view.role_style == role);
    match line {
        LegendLine::Message(i) => {
            let line = &frame.legend[i];
            frame.in_flight.iter().any(|message| message.view.shape == line.shape && message.view.fill == line.fill)
        }
        LegendLine::Symbol("cut") => frame.links.iter().any(|link| link.a_to_b.is_cut || link.b_to_a.is_cut),
        LegendLine::Symbol("unknown") => {
            frame.operations.iter().any(|operation| operation.outcome == Outcome::Indeterminate)
        }
        LegendLine::Symbol("tally") => views().any(|view| view.is_voting() && !view.tallies.is_empty()),
        // A client that is connecting has the same outline, but is not electing anything.
        LegendLine::Symbol("looking") => frame.nodes.iter().any(|node| {
            node.kind == NodeKind::Server && node.health == Health::Up && node.view.role_style == RoleStyle::Looking
        }),
        LegendLine::Symbol("old") => has_role(RoleStyle::UnconfirmedLeader),
        LegendLine::Symbol("joining") => views().any(|view| matches!(view.role_style, RoleStyle::Joining(_))),
        LegendLine::Symbol("uncommitted") => {
            views().filter_map(|view| view.log.as_ref()?.cells.last()).any(|cell| cell.state < CellState::Committed)
        }
        LegendLine::Symbol("refused") => has_resource_write(frame, Admission::Rejected),
        LegendLine::Symbol("let-in") => has_resource_write(frame, Admission::Violation),
        LegendLine::Symbol("doubt") => has_badge(frame, Certainty::Uncertain),
        LegendLine::Symbol("settled") => has_badge(frame, Certainty::Settled),
        LegendLine::Symbol("undone") => has_badge(frame, Certainty::Rejected),
        LegendLine::Symbol("open") => has_badge(frame, Certainty::InProgress),
        LegendLine::Symbol("overload") => views().any(|view| view.load.is_some_and(|load| load.queued > 0)),
        LegendLine::Symbol("calls") => streams().any(|stream| !stream.is_suspicion()),
        LegendLine::Symbol("accuses") => streams().any(CallStream::is_suspicion),
        LegendLine::Symbol("failing") => streams().any(|stream| stream.failing > 0),
        LegendLine::Symbol(_) => frame.nodes.iter().any(|node| {
            let has_timer = node.view.role_style != RoleStyle::Leader && !node.view.gauges.is_empty();
            node.kind == NodeKind::Server && node.health == Health::Up && has_timer
        }),
    }
}

fn has_resource_write(frame: &Frame, admission: Admission) -> bool {
    let logs = frame.nodes.iter().filter_map(|node| node.view.resource_log.as_ref());
    logs.flat_map(|log| &log.writes).any(|write| write.admission == admission)
}

fn has_badge(frame: &Frame, certainty: Certainty) -> bool {
    frame.nodes.iter().filter_map(|node| node.view.badge.as_ref()).any(|badge| badge.certainty == certainty)
}

fn symbol_label(name: &str, strings: &Strings) -> &'static str {
    match name {
        "cut" => strings.link_cut,
        "unknown" => strings.outcome_indeterminate,
        "tally" => strings.tally,
        "looking" => strings.electing,
        "old" => strings.unconfirmed_leader,
        "joining" => strings.catching_up,
        "uncommitted" => StageStrings::of(strings).stored,
        "refused" => strings.write_rejected,
        "let-in" => strings.stale_write_accepted,
        "doubt" => strings.in_doubt,
        "settled" => strings.committed,
        "undone" => strings.aborted,
        "open" => strings.in_progress,
        "overload" => strings.overloaded,
        "calls" => strings.request_traffic,
        "accuses" => strings.suspects,
        "failing" => strings.failing_requests,
        _ => strings.timer,
    }
}

/// Three lines of this length fit next to the tools.
#[cfg(test)]
const MAX_LINE_CHARS: usize = 23;

#[cfg(test)]
mod tests {
    use ui_strings::EN;
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    #[wasm_bindgen_test]
    fn lines_are_short() {
        let symbols = SYMBOLS.into_iter().map(|name| symbol_label(name, &EN));
        let long: Vec<&str> = symbols.filter(|label| label.chars().count() > MAX_LINE_CHARS).collect();
        assert!(long.is_empty(), "{long:?}");
    }
}
