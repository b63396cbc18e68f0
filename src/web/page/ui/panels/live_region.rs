//! The ARIA live region. It announces events to screen readers, at most one sentence every two seconds.

use describe::NodeId;
use gloo::timers::callback::Timeout;
use stage::selection::node_name;
use ui_strings::{Strings, fill, format};
use worker_api::frame::Health;
use yew::{Html, Properties, component, html, use_effect_with, use_mut_ref, use_state_eq};

use super::side::verdict_summary;
use crate::model::shared_view::SharedView;
use crate::platform::animation::performance_now;

#[derive(Properties, PartialEq)]
pub struct LiveRegionProps {
    pub strings: &'static Strings,
    pub view: Option<SharedView>,
    pub is_playing: bool,
}

const MIN_INTERVAL_MS: f64 = 2_000.0;

#[component]
pub fn LiveRegion(props: &LiveRegionProps) -> Html {
    let LiveRegionProps { strings, view, is_playing } = props;
    let announcement = use_state_eq(String::new);
    let last_announced_ms = use_mut_ref(|| f64::MIN);
    let pending = use_mut_ref(|| None::<Timeout>);
    let newest = view.as_ref().and_then(|view| {
        if *is_playing {
            view.narration.last().map(|sentence| sentence.text.to_string())
        } else {
            Some(paused_summary(strings, view))
        }
    });
    {
        let announcement = announcement.setter();
        use_effect_with(newest, move |newest| {
            let Some(sentence) = newest.clone() else { return };
            let wait = (*last_announced_ms.borrow() + MIN_INTERVAL_MS - performance_now()).max(0.0);
            // Replacing the timeout cancels a sentence that is still waiting, so only the newest is announced.
            *pending.borrow_mut() = Some(Timeout::new(wait as u32, move || {
                *last_announced_ms.borrow_mut() = performance_now();
                announcement.set(sentence);
            }));
        });
    }
    html! { <p class="visually-hidden" role="status" aria-live="polite">{ (*announcement).clone() }</p> }
}

/// Returns the announcement for a paused run: the time, the leader, the verdict and the newest sentence.
fn paused_summary(strings: &Strings, view: &SharedView) -> String {
    let frame = &view.frame;
    let is_up = |id: &NodeId| frame.nodes.get(usize::from(id.0)).is_some_and(|node| node.health == Health::Up);
    let leader = frame
        .stats
        .leader
        .filter(|id| frame.stats.leaderless.is_some() && is_up(id))
        .map(|id| fill(strings.leads, &[&node_name(frame, id)]));
    let newest = view.narration.last().map(|sentence| sentence.text.to_string());
    let paused = fill(strings.paused_at, &[&format::timestamp(frame.at.time)]);
    [Some(paused), leader, Some(verdict_summary(strings, frame)), newest]
        .into_iter()
        .flatten()
        .collect::<Vec<_>>()
        .join(strings.full_stop)
}
