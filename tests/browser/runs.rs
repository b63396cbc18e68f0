//! Runs in wasm match native runs.

use catalogue::SYSTEMS;
use engine::script::Script;
use engine::system::RecordOptions;
use lab::timeline::Timeline;
use sim::Time;
use wasm_bindgen_test::wasm_bindgen_test;
use worker_api::frame::Position;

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
