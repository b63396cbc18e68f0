//! The replicated data as a tree or a map, with each entry's owner and watchers.

use describe::{Time, TreeEntry};
use yew::{Html, html};

use crate::state::shared_view::SharedView;
use crate::strings::format::duration;
use crate::strings::{Strings, fill};

pub fn stored_data(view: &SharedView, strings: &'static Strings) -> Html {
    let now = view.frame.at.time;
    let Some(node) = view.frame.nodes.iter().find(|node| !node.view.tree.is_empty()) else { return Html::default() };
    html! {
        <section class="kept">
            <h3 class="caption">{ strings.stored_data }</h3>
            <ul>{ for node.view.tree.iter().map(|entry| entry_row(entry, now, strings)) }</ul>
        </section>
    }
}

fn entry_row(entry: &TreeEntry, now: Time, strings: &'static Strings) -> Html {
    let left = entry.gauge.as_ref().map(|gauge| duration(gauge.ends_at.since(now)));
    html! {
        <li style={format!("--depth:{}", entry.depth)}>
            <code>{ &entry.name }</code>
            if !entry.value.is_empty() { <span class="value">{ &entry.value }</span> }
            if let Some(owner) = &entry.owner { <span class="owner">{ owner }if let Some(left) = left { <small>{ left }</small> }</span> }
            if !entry.watchers.is_empty() { <span class="dim">{ fill(strings.watched_by, &[&entry.watchers.join(strings.comma)]) }</span> }
        </li>
    }
}
