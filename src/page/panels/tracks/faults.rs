//! The fault track. A click selects a bar, dragging moves it or one of its ends, and Delete removes it. With the
//! keyboard, the arrows move a bar, Shift and the arrows move its end, and Enter applies the change.

use describe::Time;
use gloo::events::{EventListener, EventListenerOptions};
use gloo::utils::document;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement, KeyboardEvent, PointerEvent};
use worker_api::FaultBar;
use worker_api::frame::Position;
use yew::{Callback, Html, NodeRef, Properties, classes, component, html, use_effect_with, use_mut_ref, use_state_eq};

use super::heights::{FAULT_ROW_PX, MIN_FAULT_ROW_PX, MIN_MARGIN_PX};
use crate::axis::TimeAxis;
use crate::intent::Intent;
use crate::intent::fault_edit::{DragHandle, FaultSpan, removal_changes};
use crate::panels::icon;
use crate::state::shared_view::SharedView;
use crate::strings::format;
use crate::strings::{Strings, fill};

/// A press this close to an end of a bar resizes it.
const RESIZE_EDGE_PX: f64 = 8.0;
/// A press that moves less than this is a click.
const CLICK_TOLERANCE_PX: f64 = 3.0;

#[derive(Properties, PartialEq)]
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

/// A fault that is being moved or resized.
#[derive(Clone, PartialEq)]
struct Drag {
    entry: u32,
    shape: FaultSpan,
    grip: DragHandle,
    /// The pointer's x at the start of the drag, or `None` for the keyboard.
    start_x: Option<f64>,
    was_selected: bool,
}

/// Puts overlapping faults in different rows. Returns each fault's row, and the number of rows (at least 1).
pub fn assign_fault_rows(faults: &[FaultBar]) -> (Vec<usize>, usize) {
    let mut busy_until: Vec<Time> = Vec::new();
    let row_of = |bar: &FaultBar| {
        let to = bar.to.unwrap_or(Time::MAX);
        match busy_until.iter().position(|busy_until| *busy_until <= bar.from) {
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
    let FaultTrackProps { strings, view, axis, width, height, selected, is_measuring, field, on_intent } = props;
    let held = use_state_eq(|| None::<Drag>);
    // A copy for event handlers, which can run several times between renders.
    let hand = use_mut_ref(|| None::<Drag>);
    {
        let on_intent = on_intent.clone();
        use_effect_with(selected.is_some(), move |&picked| {
            let listener = picked.then(|| deselect_on_outside_press(on_intent));
            move || drop(listener)
        });
    }
    let timeline = &view.timeline;
    let end = timeline.pacing.last().map_or(timeline.end, |last| last.until).max(view.frame.at.time);
    let (places, count) = assign_fault_rows(&timeline.faults);
    let each = ((height - MIN_MARGIN_PX) / count as f64).min(FAULT_ROW_PX);
    let above = (height - each * count as f64) / 2.0;

    let place = {
        let field = field.clone();
        move |x: f64| -> f64 {
            let bounds = field.cast::<HtmlElement>().map(|field| field.get_bounding_client_rect());
            bounds.map_or(0.0, |bounds| (x - bounds.left()) / bounds.width().max(1.0))
        }
    };
    let hold = {
        let (hand, held) = (hand.clone(), held.setter());
        move |value: Option<Drag>| {
            *hand.borrow_mut() = value.clone();
            held.set(value);
        }
    };
    let bar = |i: usize, bar: &FaultBar| -> Html {
        let entry = bar.entry;
        let shape = match held.as_ref().filter(|held| held.entry == entry) {
            Some(held) => held.shape,
            None => FaultSpan::of(bar),
        };
        let drawn_to = shape.to.unwrap_or(end);
        let pixels = (axis.fraction_at(drawn_to) - axis.fraction_at(shape.from)) * width;
        let is_selected = *selected == Some(entry) && entry != u32::MAX;
        let class = classes!(
            "fault",
            (each < FAULT_ROW_PX).then_some("low"),
            shape.to.is_none().then_some("lasting"),
            is_selected.then_some("chosen"),
            held.as_ref().is_some_and(|held| held.entry == entry).then_some("held"),
        );
        let top = above + each * places[i] as f64;
        let style = format!("{};top:{top:.1}px;height:{:.1}px", axis.bar_style(shape.from, drawn_to), each - 2.0);
        let title = fault_tooltip(bar, shape, strings);
        let on_down = {
            let (hold, on_intent, bar, is_measuring) = (hold.clone(), on_intent.clone(), bar.clone(), *is_measuring);
            Callback::from(move |event: PointerEvent| {
                if event.button() != 0 || entry == u32::MAX || is_measuring {
                    return;
                }
                let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
                let Some(element) = target.and_then(|target| target.closest("button").ok().flatten()) else { return };
                let bounds = element.get_bounding_client_rect();
                let x = f64::from(event.client_x());
                let edge = RESIZE_EDGE_PX.min(bounds.width() / 3.0);
                let grip = match () {
                    () if x - bounds.left() < edge => DragHandle::Start,
                    () if bounds.right() - x < edge => DragHandle::End,
                    () => DragHandle::Whole,
                };
                let _ = element.set_pointer_capture(event.pointer_id());
                on_intent.emit(Intent::SelectFault(Some(entry)));
                hold(Some(Drag {
                    entry,
                    shape: FaultSpan::of(&bar),
                    grip,
                    start_x: Some(x),
                    was_selected: is_selected,
                }));
            })
        };
        let on_move = {
            let (hand, hold, axis, place, bar) = (hand.clone(), hold.clone(), axis.clone(), place.clone(), bar.clone());
            Callback::from(move |event: PointerEvent| {
                let now = hand.borrow().clone();
                let Some((held, start_x)) = now.and_then(|held| held.start_x.map(|start_x| (held, start_x))) else {
                    return;
                };
                let x = f64::from(event.client_x());
                // The gripped point follows the pointer, even where the axis is not linear.
                let gripped = match held.grip {
                    DragHandle::Whole | DragHandle::Start => bar.from,
                    DragHandle::End => bar.to.unwrap_or(end),
                };
                let there = axis.time_at(axis.fraction_at(gripped) + place(x) - place(start_x));
                let by = if (x - start_x).abs() < CLICK_TOLERANCE_PX { 0 } else { there.0 as i64 - gripped.0 as i64 };
                let shape = if by == 0 { FaultSpan::of(&bar) } else { FaultSpan::of(&bar).dragged(held.grip, by, end) };
                hold(Some(Drag { shape, ..held }));
            })
        };
        let let_go = {
            let (hand, hold, on_intent, bar) = (hand.clone(), hold.clone(), on_intent.clone(), bar.clone());
            let view = view.clone();
            move || {
                let last = hand.borrow().clone();
                hold(None);
                let changes =
                    last.as_ref().map(|held| held.shape.changes(&bar, &view.timeline.faults)).unwrap_or_default();
                if !changes.is_empty() {
                    on_intent.emit(Intent::EditSchedule(changes));
                } else if last.is_some_and(|held| held.was_selected) {
                    on_intent.emit(Intent::SelectFault(None));
                }
            }
        };
        let on_up = {
            let let_go = let_go.clone();
            Callback::from(move |_: PointerEvent| let_go())
        };
        let on_cancel = {
            let hold = hold.clone();
            Callback::from(move |_: PointerEvent| hold(None))
        };
        let remove = {
            let (on_intent, hold) = (on_intent.clone(), hold.clone());
            let changes = removal_changes(bar, &timeline.faults);
            move || {
                hold(None);
                on_intent.emit(Intent::EditSchedule(changes.clone()));
            }
        };
        let on_key = {
            let (hold, hand, axis, bar, remove, on_intent, ruler) = (
                hold.clone(),
                hand.clone(),
                axis.clone(),
                bar.clone(),
                remove.clone(),
                on_intent.clone(),
                field.clone(),
            );
            Callback::from(move |event: KeyboardEvent| {
                let start = Drag {
                    entry,
                    shape: FaultSpan::of(&bar),
                    grip: DragHandle::Whole,
                    start_x: None,
                    was_selected: false,
                };
                let now = hand.borrow().clone().filter(|held| held.entry == entry).unwrap_or(start);
                match (event.key().as_str(), event.alt_key()) {
                    (arrow @ ("ArrowLeft" | "ArrowRight"), false) => {
                        let grip = if event.shift_key() { DragHandle::End } else { DragHandle::Whole };
                        let gripped =
                            if grip == DragHandle::End { now.shape.to.unwrap_or(end) } else { now.shape.from };
                        let step = if arrow == "ArrowLeft" { -0.01 } else { 0.01 };
                        let by = axis.time_at(axis.fraction_at(gripped) + step).0 as i64 - gripped.0 as i64;
                        let shape = now.shape.dragged(grip, by, end);
                        on_intent.emit(Intent::SelectFault(Some(entry)));
                        hold(Some(Drag { shape, ..now }));
                    }
                    ("Enter", _) => {
                        on_intent.emit(Intent::SelectFault(Some(entry)));
                        let_go();
                    }
                    ("Delete" | "Backspace", _) => {
                        remove();
                        // The focused bar is about to disappear.
                        focus_ruler(&ruler);
                    }
                    ("Escape", _) => {
                        hold(None);
                        on_intent.emit(Intent::SelectFault(None));
                    }
                    _ => return,
                }
                event.prevent_default();
                event.stop_propagation();
            })
        };
        let by_keyboard = held.as_ref().is_some_and(|held| held.entry == entry && held.start_x.is_none());
        let verbs = is_selected.then(|| {
            let remove = remove.clone();
            let from = bar.from;
            let place = if axis.fraction_at(shape.from) > 0.7 { "right:0" } else { "left:0" };
            html! {
                <div class="bar-verbs" style={format!("{};{place}", actions_style(axis, shape, end, top + each))}>
                    <span>{ if by_keyboard { fill(strings.fault_being_moved, &[&title]) } else { title.clone() } }</span>
                    <button onclick={Intent::Seek(Position::at(from)).on_click(on_intent)}>{ strings.jump_to }</button>
                    <button onclick={Callback::from(move |_| remove())}>{ icon("cross") }{ strings.remove_fault }</button>
                </div>
            }
        });
        html! {
            <>
                <button {class} {style} title={title.clone()} aria-label={title.clone()} aria-description={strings.fault_keys}
                    aria-pressed={if is_selected { "true" } else { "false" }} disabled={entry == u32::MAX}
                    onpointerdown={on_down} onpointermove={on_move} onpointerup={on_up} onpointercancel={on_cancel} onkeydown={on_key}>
                    if pixels > 34.0 && each >= MIN_FAULT_ROW_PX { <span>{ fault_label(bar, strings) }</span> }
                </button>
                { verbs.unwrap_or_default() }
            </>
        }
    };
    html! {
        <div class="track faults" style={format!("--high:{height}px")}>
            { for timeline.faults.iter().enumerate().map(|(i, fault)| bar(i, fault)) }
        </div>
    }
}

fn focus_ruler(field: &NodeRef) {
    let ruler = field.cast::<Element>().and_then(|field| field.query_selector(".ruler").ok().flatten());
    if let Some(ruler) = ruler.and_then(|ruler| ruler.dyn_into::<HtmlElement>().ok()) {
        let _ = ruler.focus();
    }
}

/// Deselects the fault on a press outside the bars and their action buttons.
fn deselect_on_outside_press(on_intent: Callback<Intent>) -> EventListener {
    let options = EventListenerOptions::run_in_capture_phase();
    EventListener::new_with_options(&document(), "pointerdown", options, move |event| {
        let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
        if target.is_none_or(|element| element.closest(".fault, .bar-verbs").ok().flatten().is_none()) {
            on_intent.emit(Intent::SelectFault(None));
        }
    })
}

/// Places the action buttons below the bar, aligned with the end that leaves them space.
fn actions_style(axis: &TimeAxis, shape: FaultSpan, end: Time, top: f64) -> String {
    let (from, to) = (axis.fraction_at(shape.from), axis.fraction_at(shape.to.unwrap_or(end)));
    if from > 0.7 {
        format!("margin-right:{:.2}%;top:{top:.1}px", (1.0 - to).max(0.0) * 100.0)
    } else {
        format!("margin-left:{:.2}%;top:{top:.1}px", from * 100.0)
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
fn fault_tooltip(bar: &FaultBar, shape: FaultSpan, strings: &Strings) -> String {
    let from = format::timestamp(shape.from);
    let label =
        if strings.is_translated() { format!("{}（{}）", bar.description, bar.label) } else { bar.label.clone() };
    match shape.to {
        Some(to) => format!("{label}, {from} – {} s", format::timestamp(to)),
        None => format!("{label}, {from} s – {}", strings.ongoing),
    }
}
