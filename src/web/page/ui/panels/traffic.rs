//! The controls on the stage of a service: the rate of calls, the policy and the number of instances.

use describe::calls::TrafficControls;
use ui_strings::{Strings, string_table};
use worker_api::controls::Procedure;
use yew::{Callback, Html, Properties, component, html};

use crate::model::intent::Intent;
use crate::ui::widgets::icons::{Icon, icon};
use crate::ui::widgets::select::Select;
use crate::ui::widgets::stepped_slider::rate_slider;

string_table! {
    struct TrafficStrings {
        name: "Traffic", "流量";
        policy: "Policy", "策略";
        compare: "Compare", "对比";
        instances: "Instances", "实例数";
        add: "Add an instance", "增加一个实例";
        remove: "Drain an instance", "下线一个实例";
    }
}

#[derive(Properties, PartialEq)]
pub struct TrafficBarProps {
    pub strings: &'static Strings,
    pub controls: TrafficControls,
    pub on_intent: Callback<Intent>,
}

#[component]
pub fn TrafficBar(TrafficBarProps { strings, controls, on_intent }: &TrafficBarProps) -> Html {
    let own = TrafficStrings::of(strings);
    html! {
        <section class="traffic-bar" aria-label={own.name}>
            <fieldset disabled={controls.callers.is_empty()}>
                { rate_control(strings, controls, on_intent) }
                { policy_controls(own, controls, on_intent) }
            </fieldset>
            { instance_stepper(own, controls, on_intent) }
        </section>
    }
}

pub fn rate_control(strings: &Strings, controls: &TrafficControls, on_intent: &Callback<Intent>) -> Html {
    let controls = controls.clone();
    rate_slider(strings, controls.rate, on_intent.reform(move |rate| Intent::RunCommand(controls.set_rate(rate))))
}

fn policy_controls(own: &TrafficStrings, controls: &TrafficControls, on_intent: &Callback<Intent>) -> Html {
    let policies: Vec<_> = controls.policies.iter().map(|(name, label)| (name.clone(), label.to_string())).collect();
    let others = policies.iter().filter(|(name, _)| *name != controls.policy).cloned();
    let others: Vec<_> = [(String::new(), own.compare.to_owned())].into_iter().chain(others).collect();

    let set_policy = {
        let controls = controls.clone();
        on_intent.reform(move |policy: String| Intent::RunCommand(controls.set_policy(&policy)))
    };
    let compare = {
        let current = controls.policy.clone();
        on_intent.reform(move |other| Intent::ComparePolicies([current.clone(), other]))
    };
    html! {
        <>
            <span aria-hidden="true">{ own.policy }</span>
            <Select
                value={controls.policy.clone()}
                choices={policies}
                label={own.policy.to_owned()}
                has_error=false
                on_change={set_policy}
            />
            <Select value="" choices={others} label={own.compare.to_owned()} has_error=false on_change={compare} />
        </>
    }
}

fn instance_stepper(own: &TrafficStrings, controls: &TrafficControls, on_intent: &Callback<Intent>) -> Html {
    let button = |label: &'static str, symbol: Icon, intent: Option<Intent>| {
        let disabled = intent.is_none();
        let onclick = intent.map(|intent| intent.on_click(on_intent));
        html! {
            <button class="button-outlined" aria-label={label} title={label} {disabled} {onclick}>
                { icon(symbol) }
            </button>
        }
    };
    let drain = controls.newest.as_ref().map(|instance| Intent::RunCommand(format!("{instance} drain")));
    html! {
        <div class="instance-stepper" role="group" aria-label={own.instances}>
            <span aria-hidden="true">{ own.instances }</span>
            { button(own.remove, Icon::Minus, drain) }
            <b>{ controls.instance_count }</b>
            { button(own.add, Icon::Plus, Some(Intent::Perform(Procedure::AddInstance))) }
        </div>
    }
}
