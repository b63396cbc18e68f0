//! The words about nodes while a leader is elected: each node has some, and none lie over others, on every usual screen.

use describe::NodeKind;
use engine::schedule::Schedule;
use engine::system::{self, RecordOptions};
use lab::timeline::Timeline;
use page::stage::placement::layout::Screen;
use page::stage::svg::label_boxes;
use sim::{Settings, Time};
use worker_api::frame::Position;

/// The stage of a page and of a projector, in windows of 1280, 1440 and 1920 pixels.
const STAGES: [(Screen, (f64, f64)); 6] = [
    (Screen::Desktop, (924.0, 499.0)),
    (Screen::Desktop, (1_040.0, 599.0)),
    (Screen::LargeDesktop, (1_392.0, 718.0)),
    (Screen::Projector, (880.0, 511.0)),
    (Screen::Projector, (990.0, 574.0)),
    (Screen::Projector, (1_320.0, 766.0)),
];

#[test]
fn everybody_who_votes_has_words_and_none_lie_over_others() {
    let zab = catalogue::find("zab").expect("it is there");
    for voters in [3, 5, 7] {
        let mut settings = Settings::defaults(zab.options());
        system::set_option(zab, &mut settings, "voters", &voters.to_string()).expect("an option");
        let mut run = Timeline::new(zab.start(&settings, RecordOptions::default()), Schedule::default());
        for step in 1..=120 {
            run.seek(Position { time: Time(step * 2_000), seq: u32::MAX }, u64::MAX);
            let frame = run.engine().frame();
            for (screen, size) in STAGES {
                let words = label_boxes(&frame, screen, size);
                let place = format!("{voters} voters at {} ms, {screen:?} {size:?}", step * 2);
                for (i, (node, area)) in words.iter().enumerate() {
                    for (other, theirs) in &words[i + 1..] {
                        assert_eq!(area.overlap(theirs), 0.0, "{place}: {node:?} and {other:?}");
                    }
                }
                let servers = frame.nodes.iter().filter(|node| node.kind != NodeKind::Client);
                for server in servers {
                    assert!(words.iter().any(|(node, _)| *node == server.id), "{place}: nothing of {}", server.name);
                }
            }
        }
    }
}
