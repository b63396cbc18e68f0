//! The ARIA live region. While the run plays it announces the status sentence, and the narration of a scenario, but
//! no routine events.

use describe::NodeId;
use gloo::timers::callback::Timeout;
use stage::selection::node_name;
use ui_strings::{Strings, fill, format};
use worker_api::SentenceKind;
use worker_api::frame::Health;
use yew::{Html, Properties, component, html, use_effect_with, use_mut_ref, use_state_eq};

use crate::model::shared_view::SharedView;
use crate::platform::animation::performance_now;

#[derive(Properties, PartialEq)]
pub struct LiveRegionProps {
    pub strings: &'static Strings,
    pub view: Option<SharedView>,
    pub is_playing: bool,
}

const MIN_INTERVAL_MS: f64 = 2_000.0;
/// The interval for a status that keeps its level while the run plays, such as a countdown.
const SAME_LEVEL_INTERVAL_MS: f64 = 8_000.0;

#[component]
pub fn LiveRegion(props: &LiveRegionProps) -> Html {
    let LiveRegionProps { strings, view, is_playing } = props;
    let announcement = use_state_eq(String::new);
    let last_announced = use_mut_ref(|| (f64::MIN, None));
    let pending = use_mut_ref(|| None::<Timeout>);
    let newest = view
        .as_ref()
        .map(|view| if *is_playing { playing_summary(strings, view) } else { paused_summary(strings, view) });
    let level = view.as_ref().filter(|_| *is_playing).map(|view| (view.frame.status.level, view.timeline.revision));
    {
        let announcement = announcement.setter();
        use_effect_with(newest, move |newest| {
            let Some(sentence) = newest.clone() else { return };
            let (last_ms, last_level) = *last_announced.borrow();
            let interval =
                if level.is_some() && level == last_level { SAME_LEVEL_INTERVAL_MS } else { MIN_INTERVAL_MS };
            let wait = (last_ms + interval - performance_now()).max(0.0);
            // Replacing the timeout cancels a sentence that is still waiting, so only the newest is announced.
            *pending.borrow_mut() = Some(Timeout::new(wait as u32, move || {
                *last_announced.borrow_mut() = (performance_now(), level);
                announcement.set(sentence);
            }));
        });
    }
    html! { <p class="visually-hidden" role="status" aria-live="polite">{ (*announcement).clone() }</p> }
}

fn playing_summary(strings: &Strings, view: &SharedView) -> String {
    let scripted = view.narration.iter().rfind(|sentence| sentence.kind == SentenceKind::Caption);
    join_sentences(
        strings,
        [Some(view.frame.status.sentence.to_string()), scripted.map(|sentence| sentence.text.to_string())],
    )
}

/// Returns the announcement for a paused run: the time, the leader, the status and the newest sentence.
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
    join_sentences(strings, [Some(paused), leader, Some(frame.status.sentence.to_string()), newest])
}

fn join_sentences(strings: &Strings, sentences: impl IntoIterator<Item = Option<String>>) -> String {
    let bare = sentences.into_iter().flatten().map(|sentence| sentence.trim_end_matches(['.', '。']).to_owned());
    bare.filter(|sentence| !sentence.is_empty()).collect::<Vec<_>>().join(strings.full_stop)
}
