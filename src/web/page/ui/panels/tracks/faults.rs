//! The fault track: a bar per fault, in as many rows as overlap. `fault_editor` handles its input.

use std::rc::Rc;

use describe::Time;
use ui_strings::{Strings, fill, format};
use worker_api::FaultBar;
use worker_api::frame::Position;
use yew::{Callback, Html, NodeRef, Properties, classes, component, html, use_effect_with, use_mut_ref, use_state_eq};

use super::fault_editor::{Drag, FaultEditor, TrackState, deselect_on_outside_press};
use super::heights::{FAULT_ROW_PX, MIN_FAULT_ROW_PX, MIN_MARGIN_PX};
use crate::model::axis::TimeAxis;
use crate::model::fault_edit::FaultSpan;
use crate::model::intent::Intent;
use crate::model::shared_view::SharedView;
use crate::ui::widgets::icons::{Icon, icon};

/// A narrower bar has no label.
const MIN_LABELED_WIDTH_PX: f64 = 34.0;

#[derive(Clone, Properties, PartialEq)]
pub struct FaultTrackProps {
    pub strings: &'static Strings,
    pub view: SharedView,
    pub axis: TimeAxis,
    pub width: f64,
    pub height: f64,
    /// The schedule index of the selected fault.
    pub selected: Option<u32>,
    /// While measuring, a press on a bar moves a cursor instead of the bar.
    pub is_measuring: bool,
    /// The element that spans the time axis.
    pub field: NodeRef,
    pub on_intent: Callback<Intent>,
}

/// Puts overlapping faults in different rows. Returns each fault's row, and the number of rows (at least 1).
pub fn assign_fault_rows(faults: &[FaultBar]) -> (Vec<usize>, usize) {
    let mut busy_until: Vec<Time> = Vec::new();
    let row_of = |bar: &FaultBar| {
        let to = bar.to.unwrap_or(Time::MAX);
        match busy_until.iter().position(|until| *until <= bar.from) {
            Some(row) => {
                busy_until[row] = to;
                row
            }
            None => {
                busy_until.push(to);
                busy_until.len() - 1
            }
        }
    };
    let rows = faults.iter().map(row_of).collect();
    (rows, busy_until.len().max(1))
}

#[component]
pub fn FaultTrack(props: &FaultTrackProps) -> Html {
    let FaultTrackProps { view, height, selected, on_intent, .. } = props;
    let rendered_drag = use_state_eq(|| None::<Drag>);
    let drag = use_mut_ref(|| None::<Drag>);
    {
        let on_intent = on_intent.clone();
        use_effect_with(selected.is_some(), move |&has_selection| {
            let listener = has_selection.then(|| deselect_on_outside_press(on_intent));
            move || drop(listener)
        });
    }
    let timeline = &view.timeline;
    let end = timeline.pacing.last().map_or(timeline.end, |last| last.until).max(view.frame.at.time);
    let track = Rc::new(TrackState { props: props.clone(), end, drag, set_rendered_drag: rendered_drag.setter() });
    let (rows, row_count) = assign_fault_rows(&timeline.faults);
    let row_height = ((height - MIN_MARGIN_PX) / row_count as f64).min(FAULT_ROW_PX);
    let margin = (height - row_height * row_count as f64) / 2.0;
    let bar = |(index, row): (usize, usize)| {
        let editor = FaultEditor { track: track.clone(), index };
        let drag = rendered_drag.filter(|drag| drag.entry == editor.bar().entry);
        fault_bar(&editor, drag, margin + row_height * row as f64, row_height)
    };
    html! {
        <div class="track faults" style={format!("--track-height:{height}px")}>
            { for rows.into_iter().enumerate().map(bar) }
        </div>
    }
}

/// A fault's bar, at its dragged position if `drag` is set, and its action buttons if it is selected.
fn fault_bar(editor: &FaultEditor, drag: Option<Drag>, top: f64, row_height: f64) -> Html {
    let FaultTrackProps { strings, axis, width, .. } = &editor.track.props;
    let (bar, is_selected) = (editor.bar(), editor.is_selected());
    let span = drag.map_or_else(|| FaultSpan::of(bar), |drag| drag.span);
    let to = span.to.unwrap_or(editor.track.end);
    let bar_width = (axis.fraction_at(to) - axis.fraction_at(span.from)) * width;
    let class = classes!(
        "fault-bar",
        (row_height < FAULT_ROW_PX).then_some("compact"),
        span.to.is_none().then_some("ongoing"),
        is_selected.then_some("selected"),
        drag.is_some().then_some("dragging"),
    );
    let style = format!("{};top:{top:.1}px;height:{:.1}px", axis.bar_style(span.from, to), row_height - 2.0);
    let title = fault_tooltip(bar, span, strings);
    let actions = is_selected.then(|| {
        let is_keyboard_drag = drag.is_some_and(|drag| drag.start_x.is_none());
        let caption = if is_keyboard_drag { fill(strings.fault_being_moved, &[&title]) } else { title.clone() };
        fault_actions(editor, caption, actions_style(axis, span.from, to, top + row_height))
    });
    html! {
        <>
            <button
                {class}
                {style}
                title={title.clone()}
                aria-label={title}
                aria-description={strings.fault_keys}
                aria-pressed={if is_selected { "true" } else { "false" }}
                disabled={!editor.is_editable()}
                onpointerdown={editor.callback(FaultEditor::on_pointer_down)}
                onpointermove={editor.callback(FaultEditor::on_pointer_move)}
                onpointerup={editor.callback(|editor, _| editor.finish_drag())}
                onpointercancel={editor.callback(|editor, _| editor.set_drag(None))}
                onkeydown={editor.callback(FaultEditor::on_key)}
            >
                if bar_width > MIN_LABELED_WIDTH_PX && row_height >= MIN_FAULT_ROW_PX {
                    <span>{ fault_label(bar, strings) }</span>
                }
            </button>
            { actions.unwrap_or_default() }
        </>
    }
}

fn fault_actions(editor: &FaultEditor, caption: String, style: String) -> Html {
    let FaultTrackProps { strings, on_intent, .. } = &editor.track.props;
    html! {
        <div class="fault-actions" {style}>
            <span>{ caption }</span>
            <button onclick={Intent::Seek(Position::at(editor.bar().from)).on_click(on_intent)}>
                { strings.jump_to }
            </button>
            <button onclick={editor.callback(|editor, _| editor.remove())}>
                { icon(Icon::Cross) }
                { strings.remove_fault }
            </button>
        </div>
    }
}

/// Places the action buttons below the bar, aligned with the end that leaves them space.
fn actions_style(axis: &TimeAxis, from: Time, to: Time, top: f64) -> String {
    let (from, to) = (axis.fraction_at(from), axis.fraction_at(to));
    if from > 0.7 {
        format!("margin-right:{:.2}%;top:{top:.1}px;right:0", (1.0 - to).max(0.0) * 100.0)
    } else {
        format!("margin-left:{:.2}%;top:{top:.1}px;left:0", from * 100.0)
    }
}

/// Labels a fault with its command, such as `crash n5`. A translated page shows its description first.
pub fn fault_label(bar: &FaultBar, strings: &Strings) -> Html {
    if strings.is_translated() {
        html! { <>{ &bar.description }<small>{ &bar.label }</small></> }
    } else {
        html! { { &bar.label } }
    }
}

/// Returns a text such as `crash n5, 2.500 – 3.100 s`.
fn fault_tooltip(bar: &FaultBar, span: FaultSpan, strings: &Strings) -> String {
    let from = format::timestamp(span.from);
    let label =
        if strings.is_translated() { format!("{}（{}）", bar.description, bar.label) } else { bar.label.clone() };
    match span.to {
        Some(to) => format!("{label}, {from} – {} s", format::timestamp(to)),
        None => format!("{label}, {from} s – {}", strings.ongoing),
    }
}
