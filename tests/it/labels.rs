//! During an election every server has a label and no labels overlap, on all common screen sizes.

use describe::NodeKind;
use engine::schedule::Schedule;
use engine::system::{self, RecordOptions};
use lab::timeline::Timeline;
use sim::{Settings, Time};
use stage::placement::layout::Screen;
use stage::svg::label_boxes;
use worker_api::frame::Position;

/// The desktop and projector stage sizes in windows that are 1280, 1440 and 1920 pixels wide.
const STAGES: [(Screen, (f64, f64)); 6] = [
    (Screen::Desktop, (924.0, 499.0)),
    (Screen::Desktop, (1_040.0, 599.0)),
    (Screen::LargeDesktop, (1_392.0, 718.0)),
    (Screen::Projector, (880.0, 511.0)),
    (Screen::Projector, (990.0, 574.0)),
    (Screen::Projector, (1_320.0, 766.0)),
];

#[test]
fn every_voter_has_a_label_and_none_overlap() {
    let zab = catalogue::find("zab").expect("a known system");
    for voters in [3, 5, 7] {
        let mut settings = Settings::defaults(zab.options());
        system::set_option(zab, &mut settings, "voters", &voters.to_string()).expect("an option");
        let mut run = Timeline::new(zab.start(&settings, RecordOptions::default()), Schedule::default());
        for step in 1..=120 {
            run.seek(Position { time: Time(step * 2_000), seq: u32::MAX }, u64::MAX);
            let frame = run.engine().frame();
            for (screen, size) in STAGES {
                let labels = label_boxes(&frame, screen, size);
                let case = format!("{voters} voters at {} ms, {screen:?} {size:?}", step * 2);
                for (i, (node, area)) in labels.iter().enumerate() {
                    for (other, theirs) in &labels[i + 1..] {
                        assert_eq!(area.overlap(theirs), 0.0, "{case}: {node:?} and {other:?}");
                    }
                }
                let servers = frame.nodes.iter().filter(|node| node.kind != NodeKind::Client);
                for server in servers {
                    assert!(labels.iter().any(|(node, _)| *node == server.id), "{case}: {} has no label", server.name);
                }
            }
        }
    }
}
