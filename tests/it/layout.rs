//! Geometric rules of the stage, checked for the nodes of every scenario on all common screens.

use catalogue::SYSTEMS;
use engine::script::Script;
use engine::system::RecordOptions;
use sim::TopologyPreset;
use stage::placement::geometry::Area;
use stage::placement::layout::{Layout, Roster, Screen};
use stage::placement::menu::{MenuLayout, ROW_PITCH_PX, TOUCH_ROW_PITCH_PX};
use stage::selection::Selection;
use worker_api::frame::Frame;

/// Stage sizes before magnification: with and without the board, next to the drawer, on a projector and on a phone.
const STAGES: [(Screen, f64, f64); 8] = [
    (Screen::Phone, 390.0, 364.0),
    (Screen::Desktop, 1_040.0, 600.0),
    (Screen::Desktop, 650.0, 640.0),
    (Screen::Desktop, 580.0, 500.0),
    (Screen::LargeDesktop, 740.0, 590.0),
    (Screen::Desktop, 494.0, 600.0),
    (Screen::Projector, 660.0, 383.0),
    (Screen::Phone, 390.0, 400.0),
];

/// In larger layouts only a sample of the nodes is checked, against all others.
const MAX_SAMPLED_NODES: usize = 12;

/// Calls `check` for each distinct layout: with idle nodes hidden and shown, and with a preset's zones. It returns a
/// description of a violation.
fn check_layouts(check: impl Fn(&Layout, &Frame) -> Option<String>) {
    let (mut rosters, mut failures, mut zoned_count) = (Vec::new(), Vec::new(), 0);
    for (system, (name, text)) in
        SYSTEMS.iter().flat_map(|system| system.scenarios().iter().map(move |one| (system, one)))
    {
        let (_, settings) = catalogue::settings(&Script::parse(text).expect("parses")).expect("valid settings");
        let first = system.start(&settings, RecordOptions::default()).frame();
        let mut all_shown = first.clone();
        all_shown.nodes.iter_mut().for_each(|node| node.view.is_idle = false);
        // Each new set of nodes gets the next preset. In every fifth, the last node has no zone.
        let zoned = (!rosters.contains(&Roster::of(&all_shown))).then(|| {
            let (mut settings, roster) = (settings.clone(), all_shown.roster());
            zoned_count += 1;
            settings.topology = TopologyPreset::ALL[zoned_count % TopologyPreset::ALL.len()].topology(&roster);
            if let Some(last) = all_shown.nodes.last().filter(|_| zoned_count % 5 == 0) {
                settings.topology.unassign(&last.name);
            }
            Frame { zones: system.start(&settings, RecordOptions::default()).frame().zones, ..all_shown.clone() }
        });
        for frame in [first, all_shown].into_iter().chain(zoned) {
            let roster = Roster::of(&frame);
            if rosters.contains(&roster) {
                continue;
            }
            for (screen, width, height) in STAGES {
                let failure = check(&Layout::for_roster(screen, &roster, width, height), &frame);
                failures.extend(failure.map(|failure| {
                    format!("{}/{name} in {} zones at {width}x{height}: {failure}", system.name(), frame.zones.len())
                }));
            }
            rosters.push(roster);
        }
    }
    assert!(failures.is_empty(), "{} layouts:\n{}", failures.len(), failures.join("\n"));
}

fn sample_stride(layout: &Layout) -> usize {
    layout.placements.len().div_ceil(MAX_SAMPLED_NODES)
}

#[test]
fn no_line_passes_behind_a_node_that_it_does_not_end_at() {
    check_layouts(|layout, frame| {
        for (a, _) in layout.nodes(frame).step_by(sample_stride(layout)) {
            for (b, _) in layout.nodes(frame).filter(|(b, _)| b.id != a.id) {
                let paths = [layout.lane(a.id, b.id), layout.lane(b.id, a.id), layout.link_path(a.id, b.id)];
                let paths = paths.map(|path| path.expect("both nodes are visible"));
                for (other, placement) in layout.nodes(frame).filter(|(other, _)| ![a.id, b.id].contains(&other.id)) {
                    if paths.iter().any(|path| path.segments().any(|segment| placement.blocks(&segment, 0.0))) {
                        return Some(format!("{} - {} passes behind {}", a.name, b.name, other.name));
                    }
                }
            }
        }
        None
    });
}

#[test]
fn no_client_lies_on_a_server() {
    check_layouts(|layout, frame| {
        let is_client = |kind| kind == sim::NodeKind::Client;
        let clients = layout.nodes(frame).filter(|(node, _)| is_client(node.kind) && !layout.is_large_cluster());
        clients.into_iter().find_map(|(client, own)| {
            let mut servers = layout.nodes(frame).filter(|(node, _)| !is_client(node.kind));
            let (server, _) = servers.find(|(_, placement)| placement.glyph().overlap(&own.glyph()) > 0.0)?;
            Some(format!("{} lies on {}", client.name, server.name))
        })
    });
}

#[test]
fn no_menu_leaves_the_stage() {
    const ROWS: usize = 5;
    const WIDEST_BUTTON_PX: f64 = 260.0;
    check_layouts(|layout, frame| {
        let is_inside = |area: Area| {
            area.x.min(area.y) >= 0.0 && area.x + area.w <= layout.width && area.y + area.h <= layout.height
        };
        let nodes = layout.placed().step_by(sample_stride(layout)).map(|(id, _)| Selection::Node(id));
        let links = frame.links.iter().take(3).map(|link| Selection::Link(link.a, link.b));
        let zones = (0..frame.zones.len() as u8).map(Selection::Zone);
        nodes.chain(links).chain(zones).zip([ROW_PITCH_PX, TOUCH_ROW_PITCH_PX].into_iter().cycle()).find_map(
            |(selection, pitch)| {
                let menu = MenuLayout::of(layout, frame, selection, ROWS, pitch)?;
                let buttons = (0..ROWS).map(|row| menu.button_area(layout, row, WIDEST_BUTTON_PX));
                let mut areas = buttons.chain([1, 12, 40].map(|count| menu.list_area(layout, count)));
                Some(format!("{selection:?} has {:?}", areas.find(|area| !is_inside(*area))?))
            },
        )
    });
}

#[test]
fn no_node_lies_under_the_clock_the_toolbar_or_a_notice() {
    check_layouts(|layout, frame| {
        // On a projector, notices are rare and may cover the top node.
        let banner = layout.banner_area().filter(|_| layout.screen != Screen::Projector);
        let overlays: Vec<Area> = layout.overlays().into_iter().chain(banner).collect();
        layout.nodes(frame).find_map(|(node, placement)| {
            let overlay = overlays.iter().find(|overlay| overlay.overlap(&placement.glyph()) > 0.0)?;
            Some(format!("{} at {:?} is under {overlay:?}", node.name, placement.glyph()))
        })
    });
}

#[test]
fn a_region_contains_exactly_the_nodes_of_its_zone() {
    check_layouts(|layout, frame| {
        assert_eq!(layout.regions.len(), frame.zones.len());
        for (region, zone) in layout.regions.iter().zip(&frame.zones) {
            if layout.overlays_and_banner().any(|overlay| overlay.overlap(&region.label) > 0.0) {
                return Some(format!("the label of {} is under an overlay", zone.name));
            }
            for (node, placement) in layout.nodes(frame) {
                let glyph = placement.glyph();
                let expected = if zone.members.contains(&node.id) { glyph.w * glyph.h } else { 0.0 };
                if (region.area.overlap(&glyph) - expected).abs() > 0.01 {
                    return Some(format!("{} is on the wrong side of the border of {}", node.name, zone.name));
                }
                if layout.zone_label_areas().any(|label| label.overlap(&glyph) > 0.0) {
                    return Some(format!("a zone's label covers {}", node.name));
                }
            }
        }
        let pairs = frame.zones.len() * frame.zones.len().saturating_sub(1) / 2;
        let is_roomy = frame.zones.len() <= 3 && frame.nodes.len() <= MAX_SAMPLED_NODES;
        let all_zoned = frame.zones.iter().map(|zone| zone.members.len()).sum::<usize>() == frame.nodes.len();
        (is_roomy && all_zoned && layout.rtt_labels.len() != pairs).then(|| "a round-trip time is missing".to_owned())
    });
}
