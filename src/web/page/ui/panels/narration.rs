//! Recent events as sentences. `live_region` announces them to screen readers.

use ui_strings::{Strings, format};
use worker_api::SentenceKind;
use worker_api::frame::Position;
use yew::{Callback, Html, html};

use crate::model::intent::Intent;
use crate::model::shared_view::SharedView;
use crate::ui::widgets::glossary_text::GlossaryText;
use crate::ui::widgets::icons::{Icon, icon};

/// The newest sentence is last and stays visible unless the user scrolls back.
pub fn narration(strings: &'static Strings, view: &SharedView, is_narrow: bool, on_intent: &Callback<Intent>) -> Html {
    let indices = display_order((0..view.narration.len()).collect(), is_narrow);
    html! {
        <section class="narration">
            <div class="section-header">
                <span>{ strings.recent_events }</span>
                <span class="section-note">{ strings.select_hint }</span>
            </div>
            if view.narration.is_empty() { <p class="muted">{ strings.no_events }</p> }
            <div
                class="sentences"
                tabindex={(!is_narrow).then_some("0")}
                role="group"
                aria-label={strings.recent_events}
            >
                <ol>{ for indices.into_iter().map(|index| sentence_item(view, index, on_intent)) }</ol>
            </div>
        </section>
    }
}

fn sentence_item(view: &SharedView, index: usize, on_intent: &Callback<Intent>) -> Html {
    let sentence = &view.narration[index];
    let is_newest = index + 1 == view.narration.len();
    let at = sentence.at;
    // The key must differ for identical sentences at the same time.
    let nth = view.narration[..index].iter().filter(|other| *other == sentence).count();
    let class = match sentence.kind {
        SentenceKind::Caption => "scripted",
        SentenceKind::Violation => "violated",
        _ if is_newest => "latest",
        _ => "",
    };

    html! {
        <li {class} key={format!("{}-{}-{nth}", at.0, sentence.text)}>
            <button onclick={Intent::Seek(Position::at(at)).on_click(on_intent)}>
                { format!("{} s", format::timestamp(at)) }
            </button>
            <span>
                { (sentence.kind == SentenceKind::Violation).then(|| icon(Icon::Warning)) }
                <GlossaryText text={sentence.text.to_string()} is_focusable={is_newest} />
            </span>
        </li>
    }
}

/// On a phone the newest sentence is first, where the bottom sheet shows it.
fn display_order<T>(mut sentences: Vec<T>, is_narrow: bool) -> Vec<T> {
    if is_narrow {
        sentences.reverse();
    }
    sentences
}
