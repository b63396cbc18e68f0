//! Runs in wasm match native runs, and a large cluster can be painted.

use catalogue::SYSTEMS;
use describe::{Epoch, EpochKind, Fill, MessageView, NodeId, NodeKind, NodeView, RoleStyle, Shape};
use engine::script::Script;
use engine::system::RecordOptions;
use lab::timeline::Timeline;
use page::stage::paint::{Painter, RenderOptions};
use page::strings::EN;
use sim::Time;
use wasm_bindgen::JsCast;
use wasm_bindgen_test::{console_log, wasm_bindgen_test};
use worker_api::frame::{Frame, Health, InFlightMessage, NodeFrame, Position};

#[wasm_bindgen_test]
fn the_tests_run_on_a_32_bit_main_thread() {
    let window = web_sys::window().expect("a browser's main thread has a window");
    assert!(window.document().is_some_and(|document| document.body().is_some()));
    assert_eq!(usize::BITS, 32, "the engines run on 32 bits here, on 64 natively");
}

const FILES: &[(&str, &str)] = include!(concat!(env!("OUT_DIR"), "/scenarios.rs"));

/// The transcripts were written by a native build, so equal text shows that runs are deterministic across targets.
#[wasm_bindgen_test]
fn every_scenario_gives_the_same_text_as_natively() {
    let listed: usize = SYSTEMS.iter().map(|system| system.scenarios().len()).sum();
    assert_eq!(FILES.len(), listed);
    for (name, text) in FILES {
        let script = Script::parse(text).unwrap_or_else(|error| panic!("{name}: {error:?}"));
        let played =
            catalogue::play(&script, RecordOptions::default()).unwrap_or_else(|error| panic!("{name}: {error:?}"));
        assert!(played.ok(), "{name}: {:?}", played.failures);
        assert_eq!(played.file_contents(&script), *text, "{name}");
    }
}

#[wasm_bindgen_test]
fn seeking_reproduces_the_same_state() {
    let (_, text) = SYSTEMS[0].scenarios()[0];
    let script = Script::parse(text).expect("the scenario parses");
    let played = catalogue::play(&script, RecordOptions::default()).expect("the scenario plays");
    let start = played.system.start(&played.settings, RecordOptions::default());
    let mut timeline = Timeline::new(start, played.schedule);
    let half = Position { time: Time(played.end.time.0 / 2), seq: u32::MAX };
    timeline.seek(half, u64::MAX);
    let at_half = timeline.engine().fingerprint();
    timeline.seek(played.end, u64::MAX);
    assert_eq!(timeline.engine().fingerprint(), played.engine.fingerprint());
    timeline.seek(half, u64::MAX);
    assert_eq!(timeline.engine().fingerprint(), at_half);
}

/// Builds a frame of any size, without running a system.
fn synthetic_frame(nodes: u16, messages: u64) -> Frame {
    let node = |id: u16| NodeFrame {
        id: NodeId(id),
        name: format!("n{}", id + 1),
        kind: NodeKind::Server,
        health: if id % 7 == 3 { Health::Crashed } else { Health::Up },
        view: NodeView {
            label: format!("following n{}", id % 5 + 1).into(),
            role_style: if id == 0 { RoleStyle::Leader } else { RoleStyle::Follower },
            epoch: Some(Epoch { kind: EpochKind::Epoch, number: u64::from(id % 4) }),
            ..NodeView::default()
        },
        clock_offset: 0,
        clock_drift_ppm: 0,
        inbox_len: 0,
        unsynced_records: 0,
        actions: Vec::new(),
    };
    let message = |number: u64| {
        let from = (number * 7 % u64::from(nodes)) as u16;
        let to = (from + 1 + (number * 11 % u64::from(nodes - 1)) as u16) % nodes;
        let view = MessageView {
            label: format!("PROP {number}"),
            shape: [Shape::Proposal, Shape::Decision, Shape::Routine, Shape::Election][number as usize % 4],
            fill: Fill::Request,
            epoch: Some(Epoch { kind: EpochKind::Epoch, number: number % 4 }),
            rows: Vec::new(),
        };
        let (sent_at, arrives_at) = (Time(1_000 - number % 500), Some(Time(1_500 + number % 300)));
        let (from, to) = (NodeId(from), NodeId(to));
        InFlightMessage {
            id: number,
            from,
            to,
            sent_at,
            arrives_at,
            stalled_index: None,
            bytes: 64,
            view,
            script_name: String::new(),
            is_held: false,
        }
    };
    let mut frame = Frame {
        nodes: (0..nodes).map(node).collect(),
        in_flight: (0..messages).map(message).collect(),
        ..Frame::default()
    };
    frame.at.time = Time(1_200);
    frame
}

const COLOURS: &str = "--paper:#fff;--wash:#eee;--line:#ddd;--line2:#ccc;--lane:#999;--ghost:#ddd;--ink:#111;--ink2:#444;\
    --ink3:#666;--ink4:#888;--on-ink:#fff;--down:#888;--down-fill:#eee;--bad:#d50;--sans:sans-serif;--mono:monospace;\
    --e0:#666;--e1:#085;--e2:#28c;--e3:#b59;--e4:#069";

/// The timings are only informative, because this build is not optimized like the published one.
#[wasm_bindgen_test]
fn a_large_cluster_is_painted_and_settles() {
    let window = web_sys::window().expect("a window");
    let document = window.document().expect("a document");
    let root = document.document_element().expect("a root");
    root.set_attribute("style", COLOURS).expect("a style");
    for (nodes, messages) in [(5, 50), (50, 1_000)] {
        let canvas = document.create_element("canvas").expect("a canvas").unchecked_into();
        let mut painter = Painter::new(canvas).expect("a painter");
        painter.resize(1040.0, 620.0, 1.0);
        let options = RenderOptions { is_moving: true, rate: 500.0, ..RenderOptions::new(&EN) };
        let mut frame = synthetic_frame(nodes, messages);
        let clock = window.performance().expect("a clock");
        let mut times: Vec<f64> = Vec::new();
        let mut settled = false;
        for _ in 0..200 {
            frame.at.time.0 += 1;
            let before = clock.now();
            settled = !painter.paint(&frame, &options, 16.7);
            times.push(clock.now() - before);
        }
        assert!(settled, "all transitions have finished");
        times.sort_by(f64::total_cmp);
        console_log!("{nodes} nodes, {messages} in flight: {:.2} ms per frame at the 95th percentile", times[190]);
    }
}
