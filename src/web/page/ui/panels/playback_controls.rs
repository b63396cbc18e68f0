//! The playback controls, and the buttons for the time scale, measuring, branches and the drawer.

use describe::Time;
use ui_strings::{Strings, fill};
use web_sys::{HtmlInputElement, HtmlSelectElement, KeyboardEvent, PointerEvent};
use worker_api::TimelineView;
use yew::{Callback, Event, Html, InputEvent, Properties, TargetCast, component, html, use_mut_ref};

use super::tracks::{branch_letter, branch_name};
use crate::model::axis::TimeScale;
use crate::model::cursors::Cursors;
use crate::model::intent::Intent;
use crate::model::live::LiveStrings;
use crate::model::panel::DrawerView;
use crate::model::playback::{MAX_FLIGHT_INDEX, MAX_RATE_INDEX, PlaybackMode, PlaybackSpeed};
use crate::model::shared_view::SharedView;
use crate::model::state::AppState;
use crate::ui::widgets::icons::{Icon, icon};
use crate::ui::widgets::play_button::play_button;

/// The controls of the default level: back to the start, play, and one of three speeds.
pub fn basic_playback_controls(state: &AppState, on_intent: &Callback<Intent>) -> Html {
    let (strings, speed) = (state.strings, state.speed.preset_label());
    html! {
        <div class="playback-controls" role="toolbar" aria-label={strings.timeline}>
            <button
                class="icon-button"
                aria-label={strings.to_start}
                title={format!("{} (Home)", strings.to_start)}
                onclick={Intent::SeekToStart.on_click(on_intent)}
            >
                { icon(Icon::Start) }
            </button>
            { play_button(state, on_intent) }
            <button
                class="icon-button"
                aria-label={format!("{} {speed}", strings.speed)}
                title={strings.speed}
                onclick={Intent::SetSpeed(state.speed.next_preset()).on_click(on_intent)}
            >
                { speed }
            </button>
        </div>
    }
}

pub fn playback_controls(state: &AppState, is_narrow: bool, on_intent: &Callback<Intent>) -> Html {
    let strings = state.strings;
    let button = |symbol: Icon, label: &'static str, keys: &'static str, intent: Intent| {
        html! {
            <button
                class="icon-button"
                aria-label={label}
                title={format!("{label} ({keys})")}
                onclick={intent.clone().on_click(on_intent)}
            >
                { icon(symbol) }
            </button>
        }
    };
    let timeline = state.view.as_ref().map(|view| &view.timeline);
    let fixed_speed = state.is_following().then(|| LiveStrings::of(strings).no_speed);
    html! {
        <div class="playback-controls" role="toolbar" aria-label={strings.timeline}>
            { button(Icon::Start, strings.to_start, "Home", Intent::SeekToStart) }
            { button(Icon::MarkBack, strings.previous_marker, "Alt ←", Intent::StepMark { forward: false }) }
            { button(Icon::Back, strings.step_back, "←", Intent::StepEvents(-1)) }
            { play_button(state, on_intent) }
            { button(Icon::Forward, strings.step_forward, "→", Intent::StepEvents(1)) }
            { button(Icon::MarkForward, strings.next_marker, "Alt →", Intent::StepMark { forward: true }) }
            { button(Icon::End, strings.to_end, "End", Intent::SeekToEnd) }
            if !is_narrow {
                if let Some(view) = &state.view {
                    <RunUntil {strings} view={view.clone()} on_intent={on_intent.clone()} />
                }
                <div class="speed-controls" aria-disabled={fixed_speed.map(|_| "true")} title={fixed_speed}>
                    { playback_mode_selector(strings, state.speed, on_intent) }
                </div>
                { scale_selector(strings, state.scale, on_intent) }
                { measure_button(strings, state.view.as_ref(), state.cursors, Html::default(), on_intent) }
                <span class="spacer"></span>
                if let Some(timeline) = timeline.filter(|timeline| timeline.branches.len() > 1) {
                    { branch_chips(timeline, strings, on_intent) }
                }
                { fuzz_indicator(state, on_intent) }
                { drawer_button(strings, state.drawer, state.last_drawer, on_intent) }
            }
        </div>
    }
}

#[derive(Properties, PartialEq)]
pub struct RunUntilProps {
    pub strings: &'static Strings,
    pub view: SharedView,
    pub on_intent: Callback<Intent>,
}

/// Runs until a milestone or a violation. Choosing by pointer starts at once; with the keyboard, the arrows go through
/// the choices and Enter starts.
#[component]
pub fn RunUntil(props: &RunUntilProps) -> Html {
    let RunUntilProps { strings, view, on_intent } = props;
    let uses_keyboard = use_mut_ref(|| false);
    let run = {
        let on_intent = on_intent.clone();
        move |select: HtmlSelectElement| {
            let condition = select.value();
            select.set_selected_index(0);
            if !condition.is_empty() {
                on_intent.emit(Intent::RunUntil(condition));
            }
        }
    };
    let choose = {
        let (uses_keyboard, run) = (uses_keyboard.clone(), run.clone());
        Callback::from(move |event: Event| {
            if !*uses_keyboard.borrow() {
                run(event.target_unchecked_into());
            }
        })
    };
    let on_key = {
        let uses_keyboard = uses_keyboard.clone();
        Callback::from(move |event: KeyboardEvent| {
            *uses_keyboard.borrow_mut() = true;
            if event.key() == "Enter" {
                event.prevent_default();
                run(event.target_unchecked_into());
            }
        })
    };
    let on_press = Callback::from(move |_: PointerEvent| *uses_keyboard.borrow_mut() = false);
    html! {
        <select
            class="run-until"
            aria-label={strings.run_until}
            onchange={choose}
            onkeydown={on_key}
            onpointerdown={on_press}
        >
            <option value="" disabled=true selected=true>{ strings.run_until }</option>
            <option value="violation">{ strings.until_violation }</option>
            { for view.run.milestones.iter().map(|(name, label)| html! {
                <option value={name.clone()}>{ label.as_str() }</option>
            }) }
        </select>
    }
}

/// Switches between the stretched and the linear time axis.
pub fn scale_selector(strings: &'static Strings, scale: TimeScale, on_intent: &Callback<Intent>) -> Html {
    let choices = [
        (TimeScale::Paced, strings.scale_stretched, strings.scale_stretched_note),
        (TimeScale::Linear, strings.scale_linear, strings.scale_linear_note),
    ];
    html! {
        <>
            <span class="segmented-control-label" aria-hidden="true">{ strings.axis }</span>
            <div
                class="segmented-control"
                role="group"
                aria-label={strings.axis}
                title={format!("{} (A)", strings.axis)}
            >
                { for choices.into_iter().map(|(choice, label, note)| {
                    let pressed = if choice == scale { "true" } else { "false" };
                    html! {
                        <button
                            aria-pressed={pressed}
                            title={note}
                            onclick={Intent::SetScale(choice).on_click(on_intent)}
                        >
                            { label }
                        </button>
                    }
                }) }
            </div>
        </>
    }
}

/// Toggles the measuring tool. `name` is an optional visible label.
pub fn measure_button(
    strings: &'static Strings,
    view: Option<&SharedView>,
    cursors: Option<Cursors>,
    name: Html,
    on_intent: &Callback<Intent>,
) -> Html {
    let is_measuring = cursors.is_some();
    let class = if name == Html::default() { "icon-button" } else { "button-outlined" };
    let now = view.map_or(Time::ZERO, |view| view.frame.at.time);
    let next = (!is_measuring).then_some(Cursors { from: now, to: now });
    html! {
        <button
            {class}
            aria-label={strings.measure}
            aria-pressed={if is_measuring { "true" } else { "false" }}
            title={format!("{} (M)", strings.measure)}
            onclick={Intent::SetCursors(next).on_click(on_intent)}
        >
            { icon(Icon::Measure) }
            { name }
        </button>
    }
}

pub fn playback_mode_selector(strings: &'static Strings, speed: PlaybackSpeed, on_intent: &Callback<Intent>) -> Html {
    let modes =
        [(PlaybackMode::Auto, strings.auto), (PlaybackMode::Fixed, strings.steady), (PlaybackMode::Step, strings.step)];
    let level = speed.rate_index;
    let set_speed = on_intent.reform(move |event: InputEvent| {
        let value = event.target_unchecked_into::<HtmlInputElement>().value();
        Intent::SetSpeed(PlaybackSpeed { rate_index: value.parse().unwrap_or(level), ..speed })
    });
    let set_flight_time = on_intent.reform(move |event: InputEvent| {
        let value = event.target_unchecked_into::<HtmlInputElement>().value();
        Intent::SetSpeed(PlaybackSpeed { flight_index: value.parse().unwrap_or(speed.flight_index), ..speed })
    });
    html! {
        <>
            <div class="segmented-control" role="group" aria-label={strings.playback_mode}>
                { for modes.into_iter().map(|(mode, label)| {
                    let chosen = PlaybackSpeed { mode, ..speed };
                    let pressed = if speed.mode == mode { "true" } else { "false" };
                    html! {
                        <button aria-pressed={pressed} onclick={Intent::SetSpeed(chosen).on_click(on_intent)}>
                            { label }
                        </button>
                    }
                }) }
            </div>
            if speed.mode == PlaybackMode::Auto {
                <input
                    class="speed-slider flight-time"
                    type="range"
                    min="0"
                    max={MAX_FLIGHT_INDEX.to_string()}
                    step="1"
                    value={speed.flight_index.to_string()}
                    aria-label={strings.flight_time}
                    title={fill(strings.flight_takes, &[&(f64::from(speed.flight_ms()) / 1e3)])}
                    oninput={set_flight_time}
                />
            }
            if speed.mode == PlaybackMode::Fixed {
                <input
                    class="speed-slider"
                    type="range"
                    min="0"
                    max={MAX_RATE_INDEX.to_string()}
                    step="1"
                    value={level.to_string()}
                    aria-label={strings.speed}
                    oninput={set_speed}
                />
            }
        </>
    }
}

/// The last six branches, as lettered buttons.
fn branch_chips(timeline: &TimelineView, strings: &Strings, on_intent: &Callback<Intent>) -> Html {
    let (branches, current) = (&timeline.branches, timeline.branch);
    let from = branches.len().saturating_sub(6);
    html! {
        <div class="branch-chips">
            { for branches.iter().enumerate().skip(from).map(|(i, branch)| {
                let id = branch.id;
                let pressed = if id == current { "true" } else { "false" };
                html! {
                    <button
                        aria-pressed={pressed}
                        title={branch_name(branch, strings)}
                        onclick={Intent::SwitchBranch(id).on_click(on_intent)}
                    >
                        { branch_letter(i) }
                    </button>
                }
            }) }
        </div>
    }
}

/// While the fuzzer runs and its view is closed, shows the number of runs and a stop button.
fn fuzz_indicator(state: &AppState, on_intent: &Callback<Intent>) -> Html {
    let is_open = state.drawer == Some(DrawerView::Fuzzer);
    let Some(progress) = state.fuzz_progress.as_ref().filter(|progress| !is_open && !progress.status.is_finished())
    else {
        return Html::default();
    };
    let title = drawer_view_name(DrawerView::Fuzzer, state.strings);
    html! {
        <div class="branch-chips">
            <button onclick={Intent::ToggleDrawer(DrawerView::Fuzzer).on_click(on_intent)}>
                { format!("{title} {}", progress.runs) }
            </button>
            <button
                aria-label={state.strings.stop}
                title={state.strings.stop}
                onclick={Intent::StopFuzzing.on_click(on_intent)}
            >
                { icon(Icon::Cross) }
            </button>
        </div>
    }
}

/// Closes the drawer, or reopens its last view.
fn drawer_button(
    strings: &'static Strings,
    open: Option<DrawerView>,
    last: DrawerView,
    on_intent: &Callback<Intent>,
) -> Html {
    let view = open.unwrap_or(last);
    html! {
        <button
            class="button-outlined drawer-button"
            aria-expanded={if open.is_some() { "true" } else { "false" }}
            onclick={Intent::ToggleDrawer(view).on_click(on_intent)}
        >
            { icon(Icon::Drawer) }
            { strings.drawer }
            <kbd aria-hidden="true">{ "1" }</kbd>
            <span aria-hidden="true">{ "–" }</span>
            <kbd aria-hidden="true">{ "9" }</kbd>
        </button>
    }
}

pub fn drawer_tabs(strings: &'static Strings, drawer: Option<DrawerView>, on_intent: &Callback<Intent>) -> Html {
    html! {
        <div class="view-tabs" role="group" aria-label={strings.drawer}>
            { for DrawerView::ALL.into_iter().map(|view| {
                let open = drawer == Some(view);
                let title = format!("{} ({})", drawer_view_name(view, strings), view.key());
                html! {
                    <button
                        aria-pressed={if open { "true" } else { "false" }}
                        {title}
                        onclick={Intent::ToggleDrawer(view).on_click(on_intent)}
                    >
                        { drawer_view_name(view, strings) }
                    </button>
                }
            }) }
        </div>
    }
}

pub fn drawer_view_name(view: DrawerView, strings: &Strings) -> &'static str {
    match view {
        DrawerView::Diagram => strings.view_diagram,
        DrawerView::Logs => strings.view_logs,
        DrawerView::Events => strings.view_events,
        DrawerView::Properties => strings.view_properties,
        DrawerView::Charts => strings.view_charts,
        DrawerView::Script => strings.view_script,
        DrawerView::Branches => strings.view_branches,
        DrawerView::History => strings.view_history,
        DrawerView::Fuzzer => strings.view_fuzz,
    }
}
