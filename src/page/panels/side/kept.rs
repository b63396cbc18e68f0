//! What the servers keep for all: a tree or a map, with whose each entry is and who watches it.

use describe::{Time, TreeEntry};
use yew::{Html, html};

use crate::state::seen::Seen;
use crate::words::digits::span_text;
use crate::words::{Words, fill};

pub fn kept(seen: &Seen, words: &'static Words) -> Html {
    let now = seen.frame.at.time;
    let Some(node) = seen.frame.nodes.iter().find(|node| !node.view.tree.is_empty()) else { return Html::default() };
    html! {
        <section class="kept">
            <h3 class="caption">{ words.kept_by_all }</h3>
            <ul>{ for node.view.tree.iter().map(|leaf| row(leaf, now, words)) }</ul>
        </section>
    }
}

fn row(leaf: &TreeEntry, now: Time, words: &'static Words) -> Html {
    let left = leaf.gauge.as_ref().map(|gauge| span_text(gauge.ends_at.since(now)));
    html! {
        <li style={format!("--depth:{}", leaf.depth)}>
            <code>{ &leaf.name }</code>
            if !leaf.value.is_empty() { <span class="value">{ &leaf.value }</span> }
            if let Some(owner) = &leaf.owner { <span class="owner">{ owner }if let Some(left) = left { <small>{ left }</small> }</span> }
            if !leaf.watchers.is_empty() { <span class="dim">{ fill(words.watched_by, &[&leaf.watchers.join(words.comma)]) }</span> }
        </li>
    }
}
