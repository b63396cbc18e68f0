//! The branch track: a lane per branch, forking from its parent's lane. A click switches to the branch.

use std::iter;

use describe::Time;
use itertools::Itertools;
use ui_strings::{Strings, format};
use worker_api::{BranchView, TimelineView};
use yew::{Callback, Html, classes, html};

use super::heights::TrackHeights;
use super::markers::text_width;
use crate::model::axis::TimeAxis;
use crate::model::intent::Intent;

/// Half the width of the curve at a fork.
const FORK_RADIUS_PX: f64 = 5.0;
/// The distance from a fork to the branch's name.
const NAME_OFFSET_PX: f64 = 32.0;
/// Includes the badge with the branch's letter.
const MAX_NAME_WIDTH_PX: f64 = 300.0;
const LETTER_BADGE_WIDTH_PX: f64 = 36.0;
/// Lanes lower than this use smaller labels.
const COMPACT_LANE_HEIGHT_PX: f64 = 17.0;

/// `A` to `Z`, then numbers.
pub fn branch_letter(index: usize) -> String {
    match u8::try_from(index) {
        Ok(small) if small < 26 => char::from(b'A' + small).to_string(),
        _ => (index + 1).to_string(),
    }
}

/// Returns up to `max_lanes` branches, in order of creation. The priority is the current branch, the root, the current
/// branch's other ancestors from its parent upwards, and then the newest.
fn visible_branches(timeline: &TimelineView, max_lanes: usize) -> Vec<&BranchView> {
    let all = &timeline.branches;
    let ancestry = iter::successors(find_branch(all, timeline.branch), |branch| find_branch(all, branch.parent?));
    let mut chosen: Vec<u32> = ancestry.map(|branch| branch.id).collect();
    if chosen.len() > 2
        && let Some(first) = chosen.pop()
    {
        chosen.insert(1, first);
    }
    let others: Vec<u32> = all.iter().rev().map(|branch| branch.id).filter(|id| !chosen.contains(id)).collect();
    chosen.extend(others);
    chosen.truncate(max_lanes);
    all.iter().filter(|branch| chosen.contains(&branch.id)).collect()
}

fn find_branch(all: &[BranchView], id: u32) -> Option<&BranchView> {
    all.iter().find(|branch| branch.id == id)
}

/// Returns the lane and the time at which a branch forks: from its nearest visible ancestor that existed by then.
fn fork_point(branch: &BranchView, all: &[BranchView], visible: &[&BranchView]) -> Option<(usize, Time)> {
    let (mut at, mut ancestor) = (branch.at, branch.parent);
    loop {
        let parent = find_branch(all, ancestor?)?;
        let lane = visible.iter().position(|other| other.id == parent.id).filter(|_| parent.at <= at);
        if let Some(lane) = lane {
            return Some((lane, at));
        }
        at = at.min(parent.at);
        ancestor = parent.parent;
    }
}

/// A branch's lane; `from` and `to` are in pixels.
struct Lane<'a> {
    branch: &'a BranchView,
    from: f64,
    to: f64,
    /// The index of the lane that it forks from.
    parent: Option<usize>,
}

pub fn branch_track<'a>(
    timeline: &'a TimelineView,
    heights: TrackHeights,
    axis: &TimeAxis,
    width: f64,
    strings: &Strings,
    on_intent: &Callback<Intent>,
) -> Html {
    let visible = visible_branches(timeline, heights.lanes);
    let lane = |branch: &&'a BranchView| {
        let forked = fork_point(branch, &timeline.branches, &visible);
        let from = axis.fraction_at(forked.map_or(branch.at, |(_, at)| at)) * width;
        Lane { branch, from, to: axis.fraction_at(branch.end) * width, parent: forked.map(|(lane, _)| lane) }
    };
    let lanes: Vec<Lane> = visible.iter().map(lane).collect();
    let lane_height = heights.branches / lanes.len().max(1) as f64;
    let middle = |row: usize| (row as f64 + 0.5) * lane_height;
    let line = |(row, lane): (usize, &Lane)| {
        let class = if lane.branch.id == timeline.branch { "current" } else { "" };
        let fork = lane.parent.map(|parent| {
            let (above, down) = (middle(parent), middle(row) - middle(parent));
            format!("M{:.1} {above:.1}c8 0 2 {down:.1} 10 {down:.1}", lane.from - FORK_RADIUS_PX)
        });
        let start = if fork.is_some() { lane.from + FORK_RADIUS_PX } else { lane.from };
        let path = format!("{}M{start:.1} {:.1}H{:.1}", fork.unwrap_or_default(), middle(row), lane.to);
        html! {
            <>
                <path {class} d={path} />
                <circle {class} cx={format!("{:.1}", lane.to)} cy={format!("{:.1}", middle(row))} r="2.6" />
            </>
        }
    };
    let label = |row: usize| {
        let branch = lanes[row].branch;
        let id = branch.id;
        let is_current = id == timeline.branch;
        let number = timeline.branches.iter().position(|other| other.id == id).unwrap_or_default();
        let name = branch_name(branch, strings);
        let style = name_style(
            row,
            &lanes,
            LETTER_BADGE_WIDTH_PX + text_width(&name).min(MAX_NAME_WIDTH_PX - LETTER_BADGE_WIDTH_PX),
            width,
        );
        let class = classes!(
            "branch-label",
            is_current.then_some("current"),
            (lane_height < COMPACT_LANE_HEIGHT_PX).then_some("compact")
        );
        let style = format!("{style};top:{:.1}px;height:{lane_height:.1}px", row as f64 * lane_height);
        html! {
            <button
                {class}
                {style}
                title={branch_tooltip(branch, strings)}
                aria-pressed={if is_current { "true" } else { "false" }}
                onclick={Intent::SwitchBranch(id).on_click(on_intent)}
            >
                <b>{ branch_letter(number) }</b>
                <span>{ name }</span>
            </button>
        }
    };
    html! {
        <div class="track branches" style={format!("height:{}px", heights.branches)}>
            <svg aria-hidden="true">{ for lanes.iter().enumerate().map(line) }</svg>
            { for (0..lanes.len()).map(label) }
        </div>
    }
}

/// Places a name on its lane, clear of forks. If it would overflow the track, it goes before the lane's start.
fn name_style(row: usize, lanes: &[Lane], length: f64, width: f64) -> String {
    let crosses = |(other, lane): (usize, &Lane)| {
        let parent = lane.parent?;
        (other != row && (parent.min(other)..=parent.max(other)).contains(&row)).then_some(lane.from)
    };
    let mut forks = lanes.iter().enumerate().filter_map(crosses).collect_vec();
    forks.sort_by(f64::total_cmp);
    let mut left = lanes[row].from + NAME_OFFSET_PX;
    for fork in forks {
        if fork + NAME_OFFSET_PX > left && fork - FORK_RADIUS_PX < left + length {
            left = fork + NAME_OFFSET_PX;
        }
    }
    let before = lanes[row].from - FORK_RADIUS_PX;
    if left + length > width && before > length {
        return format!("right:{:.1}px", width - before);
    }
    format!("left:{:.1}px", left.min(width - length).max(0.0))
}

/// Returns the name that the user gave the branch, or else its origin.
pub fn branch_name(branch: &BranchView, strings: &Strings) -> String {
    if branch.name.is_empty() { branch_origin(branch, strings) } else { branch.name.clone() }
}

/// Returns the change that created the branch, or "original" for the root.
pub fn branch_origin(branch: &BranchView, strings: &Strings) -> String {
    if branch.parent.is_none() { strings.first_branch.to_owned() } else { branch.label.to_string() }
}

fn branch_tooltip(branch: &BranchView, strings: &Strings) -> String {
    let origin = format!("{} · {} s", branch_origin(branch, strings), format::timestamp(branch.at));
    if branch.name.is_empty() { origin } else { format!("{} · {origin}", branch.name) }
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    /// Builds a timeline from `(parent, fork time)` pairs and the id of the current branch.
    fn timeline(current: u32, branches: &[(Option<u32>, u64)]) -> TimelineView {
        let branches = branches.iter().zip(0..).map(|(&(parent, at), id)| BranchView {
            id,
            parent,
            label: "".into(),
            name: String::new(),
            at: Time(at),
            end: Time(90),
        });
        TimelineView { branch: current, branches: branches.collect(), ..TimelineView::default() }
    }

    fn lanes(timeline: &TimelineView, max_lanes: usize) -> Vec<u32> {
        visible_branches(timeline, max_lanes).iter().map(|branch| branch.id).collect()
    }

    #[wasm_bindgen_test]
    fn the_current_and_the_root_branch_get_lanes_first() {
        let two = timeline(2, &[(None, 0), (Some(0), 10), (Some(0), 20), (Some(0), 30)]);
        assert_eq!(lanes(&two, 4), [0, 1, 2, 3]);
        assert_eq!(lanes(&two, 3), [0, 2, 3]);
        assert_eq!(lanes(&two, 2), [0, 2]);
        let deep = timeline(3, &[(None, 0), (Some(0), 10), (Some(1), 20), (Some(2), 30), (Some(0), 40)]);
        assert_eq!(lanes(&deep, 2), [0, 3]);
        assert_eq!(lanes(&deep, 3), [0, 2, 3]);
        assert_eq!(lanes(&timeline(0, &[(None, 0), (Some(0), 10), (Some(0), 20)]), 2), [0, 2]);
    }

    #[wasm_bindgen_test]
    fn a_lane_forks_from_the_nearest_visible_ancestor() {
        let deep = timeline(3, &[(None, 0), (Some(0), 10), (Some(1), 20), (Some(2), 30), (Some(2), 5)]);
        let left = |max_lanes: usize, id: u32| {
            let visible = visible_branches(&deep, max_lanes);
            fork_point(find_branch(&deep.branches, id)?, &deep.branches, &visible)
                .map(|(lane, at)| (visible[lane].id, at.0))
        };
        assert_eq!(left(5, 3), Some((2, 30)));
        assert_eq!(left(2, 3), Some((0, 10)), "hidden ancestors are skipped");
        assert_eq!(left(5, 4), Some((0, 5)), "it forks before its parent does");
        assert_eq!(left(5, 0), None);
    }

    #[wasm_bindgen_test]
    fn names_avoid_forks() {
        let branches = timeline(0, &[(None, 0), (Some(0), 10), (Some(0), 20)]).branches;
        let lane = |row: usize, from, parent| Lane { branch: &branches[row], from, to: 900.0, parent };
        let lanes = [lane(0, 0.0, None), lane(1, 400.0, Some(0)), lane(2, 100.0, Some(0))];
        let style = |row, length| name_style(row, &lanes, length, 900.0);
        assert_eq!(style(0, 60.0), "left:32.0px");
        assert_eq!(style(0, 90.0), "left:132.0px", "after the third lane's fork");
        assert_eq!(style(0, 300.0), "left:432.0px", "after both forks");
        assert_eq!(style(1, 90.0), "left:432.0px");
        assert_eq!(name_style(1, &lanes, 390.0, 800.0), "right:405.0px", "before the start of its lane");
    }
}
