//! The resilience report on the open cluster. Workers render the report; this adds the progress and the controls.

mod strings;

use std::fmt::Write as _;
use std::rc::Rc;

use describe::Span;
use ui_strings::Strings;
use web_sys::{Event, HtmlInputElement, InputEvent};
use worker_api::View;
use worker_api::assess::RenderedReport;
use yew::{
    AttrValue, Callback, Html, Properties, TargetCast, component, html, use_effect_with, use_force_update, use_state_eq,
};

pub use self::strings::AssessStrings;
use crate::model::intent::Intent;
use crate::model::panel::Panel;
use crate::platform::download::download_html;
use crate::runtime::assessor::{AssessError, Assessor};
use crate::ui::widgets::icons::{Icon, icon};

/// The positions of the slider for the longest pause.
const PAUSES_MS: [u64; 10] = [0, 100, 250, 500, 1_000, 2_000, 3_000, 5_000, 10_000, 20_000];

thread_local! {
    /// It outlives the dialog, so that a report is still there when the dialog is opened again.
    static ASSESSOR: Rc<Assessor> = Rc::default();
}

fn assessor() -> Rc<Assessor> {
    ASSESSOR.with(Rc::clone)
}

/// The script lines that set up the cluster of a view.
pub fn setup_script(view: &View) -> AttrValue {
    let (run, zones) = (&view.run, &view.frame.zones);
    let mut script = format!("system {}\n", run.system);
    for option in run.options.iter().filter(|option| option.value != option.default) {
        let _infallible = writeln!(script, "option {} {}", option.name, option.value);
    }
    for bug in run.bugs.iter().filter(|bug| bug.is_enabled) {
        let _infallible = writeln!(script, "flaw {}", bug.name);
    }
    for (index, zone) in zones.iter().enumerate() {
        let members: Vec<&str> =
            zone.members.iter().map(|id| view.frame.nodes[usize::from(id.0)].name.as_str()).collect();
        let _infallible = writeln!(script, "zone {} {}", zone.name, members.join(" "));
        for (other, rtt) in zones.iter().zip(&zone.round_trips).take(index + 1) {
            if let Some(rtt) = rtt {
                let _infallible = writeln!(script, "rtt {} {} {rtt}", other.name, zone.name);
            }
        }
    }
    let _infallible = write!(script, "{}", run.deployment);
    script.into()
}

#[derive(Properties, PartialEq)]
pub struct AssessProps {
    pub strings: &'static Strings,
    /// From [`setup_script`].
    pub script: AttrValue,
    pub on_intent: Callback<Intent>,
}

#[component]
pub fn Assess(props: &AssessProps) -> Html {
    let own = AssessStrings::of(props.strings);
    let update = use_force_update();
    use_effect_with((props.script.clone(), props.strings.is_translated()), move |(script, is_chinese)| {
        assessor().watch(script, *is_chinese, Callback::from(move |()| update.force_update()));
        || assessor().unwatch()
    });
    let shared = assessor();
    let state = shared.state();
    match &state.error {
        Some(AssessError::Rejected(diagnostic)) => {
            let choose = Intent::TogglePanel(Panel::Menu).on_click(&props.on_intent);
            return html! {
                <div class="assess-refusal" role="alert">
                    <p><b>{ diagnostic.message.replace('`', "") }</b></p><p>{ diagnostic.hint.as_str() }</p>
                    <button class="button-outlined" onclick={choose}>{ own.choose_system }</button>
                </div>
            };
        }
        Some(AssessError::Crashed) => return html! { <p class="assess-refusal" role="alert">{ own.crashed }</p> },
        None => {}
    }
    let ((done, total), is_stopped) = (state.progress(), state.is_stopped);
    let is_done = total > 0 && done == total && state.is_settled;
    let status = match (is_done, is_stopped) {
        (true, _) => own.done,
        (false, true) => own.stopped,
        (false, false) => own.running,
    };
    let save = |_| {
        if let Some(report) = &assessor().state().report {
            download_html("resilience-report.html", &report.document);
        }
    };
    html! {
        <>
            <div class="assess-bar" aria-busy={(!state.is_settled).to_string()}>
                <span role="status">{ status }</span>
                <progress aria-label={own.title} value={done.to_string()} max={total.max(1).to_string()} />
                if !is_done {
                    <button class="button-outlined" onclick={move |_| assessor().set_stopped(!is_stopped)}>
                        { if is_stopped { own.resume } else { own.stop } }
                    </button>
                }
                <button class="button-outlined" disabled={done == 0} onclick={save}>
                    { icon(Icon::Download) }
                    { own.save }
                </button>
            </div>
            if let Some(report) = state.report.as_ref() {
                <div class="resilience">
                    <div>{ rendered(&report.sections[0]) }</div>
                    { gap_controls(props, report) }
                    <div>{ rendered(&report.sections[1]) }</div>
                    <SweepControls
                        strings={props.strings}
                        report={report.clone()}
                        pause={state.pause}
                        has_override={state.has_override()}
                        on_intent={props.on_intent.clone()}
                    />
                    <div>{ rendered(&report.sections[2]) }</div>
                </div>
            }
        </>
    }
}

/// The buttons that supply what the configuration files leave open. The verdict names them.
fn gap_controls(props: &AssessProps, report: &RenderedReport) -> Html {
    let own = AssessStrings::of(props.strings);
    let confirm_size = |_| assessor().answer(|answers| answers.confirms_size = true);
    let confirm_zones = |_| assessor().answer(|answers| answers.confirms_zones = true);
    let confirm_hosts = |_| assessor().answer(|answers| answers.confirms_hosts = true);
    let skip_zones = |_| assessor().answer(|answers| answers.skips_zones = true);
    html! {
        if report.needs_size || report.needs_zones || report.has_guessed_zones || report.needs_hosts {
            <div class="assess-gaps">
                <button
                    class="button-outlined"
                    onclick={Intent::TogglePanel(Panel::Settings).on_click(&props.on_intent)}
                >
                    { props.strings.options }
                </button>
                if report.needs_size {
                    <button class="button-outlined" onclick={confirm_size}>{ own.confirm_size }</button>
                }
                if report.has_guessed_zones {
                    <button class="button-outlined" onclick={confirm_zones}>{ own.confirm_zones }</button>
                }
                if report.needs_hosts {
                    <button class="button-outlined" onclick={confirm_hosts}>{ own.confirm_hosts }</button>
                }
                if report.needs_zones || report.has_guessed_zones {
                    <button class="button-outlined" onclick={skip_zones}>{ own.skip_zones }</button>
                }
            </div>
        }
    }
}

/// Inserts HTML from the worker, which has escaped all text in it.
fn rendered(html: &str) -> Html {
    Html::from_html_unchecked(html.to_owned().into())
}

#[derive(Properties, PartialEq)]
struct SweepProps {
    strings: &'static Strings,
    report: Rc<RenderedReport>,
    pause: Span,
    /// Whether the report's current value is a tried one.
    has_override: bool,
    on_intent: Callback<Intent>,
}

/// The sweep's chart, with sliders for the value and for the pauses.
#[component]
fn SweepControls(props: &SweepProps) -> Html {
    let (own, report) = (AssessStrings::of(props.strings), &props.report);
    let chosen = use_state_eq(|| None);
    let pause = use_state_eq(|| PAUSES_MS.iter().position(|ms| Span::millis(*ms) == props.pause).unwrap_or_default());
    let index = chosen.unwrap_or(report.current_value as usize);
    let Some(value) = report.sweep.get(index) else { return Html::default() };
    let position = |event: &Event| event.target_unchecked_into::<HtmlInputElement>().value_as_number() as usize;
    let choose = move |event: InputEvent| chosen.set(Some(position(&event)));
    let (pause_index, pause_text) = (*pause, Span::millis(PAUSES_MS[*pause]).to_string());
    let preview_pause = move |event: InputEvent| pause.set(position(&event));
    let apply_pause = move |event: Event| assessor().set_pause(Span::millis(PAUSES_MS[position(&event)]));
    let (name, text) = (value.option.clone(), value.value.clone());
    let apply_value = Intent::ChangeSetting(format!("option {name} {text}")).on_click(&props.on_intent);
    let try_value = move |_| assessor().set_option(&name, &text);
    let is_current = index == report.current_value as usize;
    html! {
        <div>
            <div class="assess-sliders">
                <label>
                    <span><code>{ &value.option }</code><b>{ &value.value }</b></span>
                    <input
                        type="range"
                        max={(report.sweep.len() - 1).to_string()}
                        value={index.to_string()}
                        aria-label={value.option.clone()}
                        aria-valuetext={value.value.clone()}
                        oninput={choose}
                    />
                </label>
                <label>
                    <span>{ own.pause }<b>{ &pause_text }</b></span>
                    <input
                        type="range"
                        max={(PAUSES_MS.len() - 1).to_string()}
                        value={pause_index.to_string()}
                        aria-label={own.pause}
                        aria-valuetext={pause_text.clone()}
                        oninput={preview_pause}
                        onchange={apply_pause}
                    />
                </label>
                <button class="button-outlined" disabled={!value.is_valid || is_current} onclick={try_value}>
                    { own.assess_with }
                </button>
                <button
                    class="button-outlined"
                    disabled={!value.is_valid || is_current && !props.has_override}
                    onclick={apply_value}
                >
                    { own.apply }
                </button>
            </div>
            <div>{ rendered(&value.chart) }</div>
        </div>
    }
}
