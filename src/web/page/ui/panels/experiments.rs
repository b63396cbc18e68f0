//! The offer of a system's experiments.

use text::Text;
use ui_strings::{Strings, string_table};
use worker_api::controls::Procedure;
use yew::{Callback, Html, html};

use crate::model::intent::Intent;

string_table! {
    pub struct ExperimentStrings {
        title: "Experiments", "实验";
        invitation: "Try:", "试一试：";
    }
}

/// The row below the stage. It is empty while no experiment is on offer.
pub fn experiment_offer(strings: &Strings, labels: &[Text], on_intent: &Callback<Intent>) -> Html {
    let own = ExperimentStrings::of(strings);
    html! {
        if !labels.is_empty() {
            <div class="hint experiments" role="group" aria-label={own.title}>
                <span>{ own.invitation }</span>
                { experiment_buttons(labels, on_intent) }
            </div>
        }
    }
}

pub fn experiment_buttons(labels: &[Text], on_intent: &Callback<Intent>) -> Html {
    let button = |(label, index): (&Text, u32)| {
        let onclick = Intent::Perform(Procedure::Experiment(index)).on_click(on_intent);
        html! { <button class="button-outlined" {onclick}>{ label.as_str() }</button> }
    };
    labels.iter().zip(0..).map(button).collect()
}
