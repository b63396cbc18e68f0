//! The leader track: a bar per leader in its epoch's color, thin and hatched for a leader without a quorum.

use describe::Time;
use stage::selection::node_name;
use stage::tint::{epoch_label, tint_index};
use ui_strings::{Strings, fill, format};
use worker_api::LeaderBar;
use yew::{Html, classes, html};

use crate::model::axis::TimeAxis;
use crate::model::shared_view::SharedView;
use crate::ui::panels::leader_terms;
use crate::ui::widgets::icons::{Icon, icon};

pub fn leader_bars(view: &SharedView, axis: &TimeAxis, width: f64, strings: &Strings) -> Html {
    let timeline = &view.timeline;
    let now = view.frame.at.time;
    // The run may have been computed beyond the playhead.
    let known_until = timeline.pacing.last().map_or(now, |last| last.until).max(now);
    let no_leader = leader_terms(view, strings).no_leader;
    let mut parts = Vec::new();
    let mut leaderless_since = Time::ZERO;
    let (unconfirmed, confirmed): (Vec<&LeaderBar>, Vec<&LeaderBar>) =
        timeline.leaders.iter().partition(|bar| bar.is_unconfirmed);
    for bar in confirmed {
        let to = bar.to.unwrap_or(known_until);
        if bar.from > leaderless_since {
            parts.push(leaderless_gap(axis, leaderless_since, bar.from, width, no_leader));
        }
        leaderless_since = leaderless_since.max(to);
        let pixels = (axis.fraction_at(to) - axis.fraction_at(bar.from)) * width;
        let leader = node_name(&view.frame, bar.node);
        let epoch = bar.epoch.map(epoch_label).unwrap_or_default();
        let class =
            classes!("leader-bar", format!("epoch-{}", tint_index(bar.epoch)), bar.to.is_none().then_some("ongoing"));
        parts.push(html! {
            <div {class} style={axis.bar_style(bar.from, to)} title={format!("{leader} {epoch}")}>
                if pixels > 64.0 { { icon(Icon::Crown) } }
                if pixels > 26.0 { <b>{ leader }</b> }
                if pixels > 84.0 { <span>{ epoch }</span> }
            </div>
        });
    }
    if known_until > leaderless_since && view.frame.stats.leaderless.is_some() {
        parts.push(leaderless_gap(axis, leaderless_since, known_until, width, no_leader));
    }
    for bar in unconfirmed {
        let title = fill(
            strings.believes_it_leads,
            &[&node_name(&view.frame, bar.node), &bar.epoch.map(epoch_label).unwrap_or_default()],
        );
        let class = classes!("unconfirmed-leader-bar", format!("epoch-{}", tint_index(bar.epoch)));
        parts.push(
            html! { <div {class} style={axis.bar_style(bar.from, bar.to.unwrap_or(known_until))} {title}></div> },
        );
    }
    html! { <>{ for parts }</> }
}

/// A period without a leader, labeled with its duration if there is space.
fn leaderless_gap(axis: &TimeAxis, from: Time, to: Time, width: f64, no_leader: &str) -> Html {
    let pixels = (axis.fraction_at(to) - axis.fraction_at(from)) * width;
    if pixels < 3.0 {
        return Html::default();
    }
    let length = format::duration(to.since(from));
    html! {
        <div class="leaderless" style={axis.bar_style(from, to)} title={format!("{no_leader} {length}")}>
            if pixels > 130.0 { <span>{ format!("{no_leader} {length}") }</span> }
        </div>
    }
}
