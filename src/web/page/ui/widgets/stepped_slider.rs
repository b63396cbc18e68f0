//! A slider over a few round values, and its uses: added latency, packet loss and the rate of calls.

use describe::Span;
use ui_strings::{Strings, string_table};
use web_sys::HtmlInputElement;
use yew::{Callback, Event, Html, InputEvent, Properties, TargetCast, component, html, use_effect_with, use_state_eq};

const LATENCY_STEPS_MS: [u64; 12] = [0, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000];
const LOSS_STEPS_PERCENT: [u64; 12] = [0, 5, 10, 20, 30, 40, 50, 60, 70, 80, 90, 100];
const RATE_STEPS: [u64; 14] = [0, 1, 2, 5, 10, 15, 20, 30, 50, 100, 200, 300, 500, 1_000];

string_table! {
    struct SliderStrings {
        latency: "Added latency", "额外延迟";
        loss: "Packet loss", "丢包率";
        rate: "Calls", "调用量";
    }
}

/// `on_change` gets the chosen latency in milliseconds.
pub fn latency_slider(strings: &Strings, latency: Span, on_change: Callback<u64>) -> Html {
    html! {
        <SteppedSlider
            label={SliderStrings::of(strings).latency}
            scale={Scale::Latency}
            value={latency.0.div_ceil(1_000)}
            {on_change}
        />
    }
}

/// `on_change` gets the chosen loss in percent.
pub fn loss_slider(strings: &Strings, percent: u8, on_change: Callback<u64>) -> Html {
    html! {
        <SteppedSlider
            label={SliderStrings::of(strings).loss}
            scale={Scale::Loss}
            value={u64::from(percent)}
            {on_change}
        />
    }
}

/// `on_change` gets the chosen calls per second.
pub fn rate_slider(strings: &Strings, rate: u64, on_change: Callback<u64>) -> Html {
    html! { <SteppedSlider label={SliderStrings::of(strings).rate} scale={Scale::Rate} value={rate} {on_change} /> }
}

#[derive(Clone, Copy, PartialEq)]
enum Scale {
    Latency,
    Loss,
    Rate,
}

impl Scale {
    fn steps(self) -> &'static [u64] {
        match self {
            Scale::Latency => &LATENCY_STEPS_MS,
            Scale::Loss => &LOSS_STEPS_PERCENT,
            Scale::Rate => &RATE_STEPS,
        }
    }

    fn text(self, value: u64) -> String {
        match self {
            Scale::Latency if value >= 1_000 => format!("{} s", value as f64 / 1e3),
            Scale::Latency => format!("{value} ms"),
            Scale::Loss => format!("{value} %"),
            Scale::Rate => format!("{value}/s"),
        }
    }
}

#[derive(Properties, PartialEq)]
struct SteppedSliderProps {
    label: &'static str,
    scale: Scale,
    /// A script can set a value between two steps. It is shown exactly, with the thumb on the higher step.
    value: u64,
    /// Called when the thumb is released, so that a drag is one action.
    on_change: Callback<u64>,
}

#[component]
fn SteppedSlider(SteppedSliderProps { label, scale, value, on_change }: &SteppedSliderProps) -> Html {
    let steps = scale.steps();
    let chosen =
        move |event: &Event| steps[event.target_unchecked_into::<HtmlInputElement>().value_as_number() as usize];

    // The thumb stays where the user put it until the run has the new value.
    let draft = use_state_eq(|| None::<u64>);
    let set_draft = {
        let draft = draft.setter();
        Callback::from(move |value: Option<u64>| draft.set(value))
    };
    {
        let set_draft = set_draft.clone();
        use_effect_with(*value, move |_| set_draft.emit(None));
    }

    let shown = draft.unwrap_or(*value);
    let last = steps.len() - 1;
    let position = steps.iter().position(|step| *step >= shown).unwrap_or(last);
    html! {
        <div class="stepped-slider">
            <span aria-hidden="true">{ *label }</span>
            <b aria-hidden="true">{ scale.text(shown) }</b>
            <input
                type="range"
                max={last.to_string()}
                value={position.to_string()}
                aria-label={*label}
                aria-valuetext={scale.text(shown)}
                oninput={set_draft.reform(move |event: InputEvent| Some(chosen(&event)))}
                onchange={on_change.reform(move |event: Event| chosen(&event))}
                onblur={set_draft.reform(|_| None)}
            />
        </div>
    }
}
