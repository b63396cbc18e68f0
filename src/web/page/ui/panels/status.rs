//! The status sentence above the stage: the state of the cluster as a whole, with an icon and a colour for its level.

use describe::{Span, Time};
use stage::links::is_faulty;
use ui_strings::{Strings, string_table};
use worker_api::frame::{Frame, Health};
use worker_api::status::StatusLevel;
use worker_api::why::Question;
use yew::{Callback, Html, classes, html};

use crate::model::intent::Intent;
use crate::ui::widgets::glossary_text::GlossaryText;
use crate::ui::widgets::icons::{Icon, icon};

const MAX_START_UP: Span = Span::seconds(10);

string_table! {
    struct StatusStrings {
        status: "Cluster status", "集群状态";
        levels[4]: ["Healthy", "Degraded", "Unavailable", "Harmed"], ["正常", "降级", "不可用", "已受损"];
    }
}

/// With `on_intent`, a status other than healthy has a "Why?" button. `LiveRegion` announces the sentence.
pub fn status_sentence(strings: &'static Strings, frame: &Frame, on_intent: Option<&Callback<Intent>>) -> Html {
    let status = &frame.status;
    let (class, symbol) = match status.level {
        _ if is_starting(frame) => (None, Icon::Dots),
        StatusLevel::Healthy => (None, Icon::Serving),
        StatusLevel::Degraded => (Some("degraded"), Icon::Warning),
        StatusLevel::Unavailable => (Some("unavailable"), Icon::Blocked),
        StatusLevel::Harmed => (Some("harmed"), Icon::Violation),
    };
    let level = StatusStrings::of(strings).levels[status.level as usize];
    html! {
        <div class={classes!("cluster-status", class)}>
            <span role="img" aria-label={level} title={level}>{ icon(symbol) }</span>
            <p title={status.sentence.to_string()}>
                <GlossaryText text={status.sentence.to_string()} is_focusable=false />
            </p>
            if let Some(on_intent) = on_intent.filter(|_| status.level != StatusLevel::Healthy && !is_starting(frame)) {
                <button
                    title={format!("{} (W)", strings.why)}
                    onclick={Intent::AskWhy(Some(Question::MostNotable)).on_click(on_intent)}
                >
                    { strings.why }
                </button>
            }
        </div>
    }
}

/// Whether an undisturbed cluster is still waiting for its first leader, which is no cause for a warning.
fn is_starting(frame: &Frame) -> bool {
    let has_fault = frame.nodes.iter().any(|node| node.health != Health::Up) || frame.links.iter().any(is_faulty);
    let awaits_leader = frame.stats.leaderless.is_some() && frame.stats.first_election.is_none();
    awaits_leader
        && frame.status.level == StatusLevel::Unavailable
        && frame.at.time < Time::ZERO + MAX_START_UP
        && !has_fault
}

/// The row above the stage. `clock` is at its end.
pub fn status_bar(
    strings: &'static Strings,
    frame: Option<&Frame>,
    clock: Html,
    on_intent: Option<&Callback<Intent>>,
) -> Html {
    html! {
        <section class="status-bar" aria-label={StatusStrings::of(strings).status}>
            { frame.map(|frame| status_sentence(strings, frame, on_intent)) }
            { clock }
        </section>
    }
}
