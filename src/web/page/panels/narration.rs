//! Recent events as sentences. `live_region` announces them to screen readers.

use describe::Time;
use worker_api::frame::Position;
use worker_api::{PaceSegment, SentenceKind};
use yew::{Callback, Html, html};

use super::icon;
use crate::intent::Intent;
use crate::state::shared_view::SharedView;
use crate::strings::Strings;
use crate::strings::format;
use crate::strings::glossary::GlossaryText;

/// The newest sentence is last and stays visible unless the user scrolls back.
pub fn narration(strings: &'static Strings, view: &SharedView, is_narrow: bool, on_intent: &Callback<Intent>) -> Html {
    let last = view.narration.len().saturating_sub(1);
    html! {
        <section class="narration">
            <div class="line-head"><span>{ strings.recent_events }</span><span class="right">{ strings.select_hint }</span></div>
            if view.narration.is_empty() { <p class="dim">{ strings.no_events }</p> }
            <div class="sentences" tabindex={(!is_narrow).then_some("0")} role="group" aria-label={strings.recent_events}>
                <ol>
                    { for display_order(view.narration.iter().enumerate().collect(), is_narrow).into_iter().map(|(i, sentence)| {
                        let at = sentence.at;
                        // The key must differ for identical sentences at the same time.
                        let nth = view.narration[..i].iter().filter(|other| *other == sentence).count();
                        let class = match sentence.kind {
                            SentenceKind::Caption => "said",
                            SentenceKind::Violation => "violated",
                            _ if i == last => "newest",
                            _ => "",
                        };
                        html! {
                            <li {class} key={format!("{}-{}-{nth}", at.0, sentence.text)}>
                                <button onclick={Intent::Seek(Position::at(at)).on_click(on_intent)}>{ format!("{} s", format::timestamp(at)) }</button>
                                <span>{ (sentence.kind == SentenceKind::Violation).then(|| icon("warning")) }<GlossaryText text={sentence.text.to_string()} is_focusable={i == last} /></span>
                            </li>
                        }
                    }) }
                </ol>
            </div>
        </section>
    }
}

/// On a phone the newest sentence is first, where the bottom sheet shows it.
fn display_order<T>(mut sentences: Vec<T>, is_narrow: bool) -> Vec<T> {
    if is_narrow {
        sentences.reverse();
    }
    sentences
}

/// Returns the scenario's `say` text until the burst in which it was said is over, and otherwise the newest sentence.
pub fn current_caption(view: &SharedView) -> &str {
    let scripted = view.narration.iter().rev().find(|sentence| sentence.kind == SentenceKind::Caption);
    let scripted =
        scripted.filter(|sentence| sentence.at >= current_burst_start(&view.timeline.pacing, view.frame.at.time));
    scripted.or(view.narration.last()).map_or(&view.run.caption, |sentence| &sentence.text)
}

/// Returns the start of the current burst of activity or, while idle, of the last one.
fn current_burst_start(segments: &[PaceSegment], now: Time) -> Time {
    let elapsed = segments.iter().take_while(|segment| segment.until < now).count();
    let last = segments.iter().take(elapsed + 1).rposition(|segment| !segment.is_idle).unwrap_or(0);
    last.checked_sub(1).map_or(Time::ZERO, |before| segments[before].until)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_idle_segment_belongs_to_the_preceding_burst() {
        let segment = |until, is_idle| PaceSegment { until: Time(until), screen_ms: 100, is_idle, is_burst: !is_idle };
        let segments =
            [segment(10, true), segment(20, false), segment(30, false), segment(90, true), segment(95, false)];
        let since = |now| current_burst_start(&segments, Time(now)).0;
        assert_eq!([5, 15, 25, 30, 60, 90, 93, 200].map(since), [0, 10, 20, 20, 20, 20, 90, 90]);
    }
}
