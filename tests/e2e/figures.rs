//! Prints the frame times that the page measures while playing, for `cargo xtask bench`.

use std::{thread, time::Duration};

use engine::script::Script;
use engine::system::RecordOptions;

use crate::page::{Device, Page};

/// Long enough to fill the page's window of frame times.
const MEASUREMENT_TIME: Duration = Duration::from_secs(6);

/// About fifty messages are in flight at any time.
const FIVE_NODES_UNDER_LOAD: &str = "system zab\nseed 1\noption clients 4\noption latency 5ms\nuntil established\nuntil synced x4\n\
    workload c1 writes every 4ms\nworkload c2 writes every 4ms\nworkload c3 writes every 4ms\nrun 20s\n";

/// With high latency, so that more than a thousand messages are in flight.
const FIFTY_NODES_UNDER_LOAD: &str = "system zab\nseed 1\noption voters 9\noption observers 37\noption clients 4\noption pipeline 64\n\
    option latency 200ms\nuntil established\nuntil synced x45\nworkload c1 writes every 40ms\nworkload c2 writes every 40ms\n\
    workload c3 writes every 40ms\nworkload c4 writes every 40ms\nrun 20s\n";

fn frame_time(page: &Page, name: &str) -> String {
    let value = page.run_js(&format!("return document.body.getAttribute('data-frame-{name}-ms') || ''"));
    value.as_str().unwrap_or_default().to_owned()
}

fn messages_in_flight(script: &str) -> usize {
    let script = Script::parse(script).expect("a script");
    let played = catalogue::play(&script, RecordOptions::default()).expect("a run");
    played.engine.frame().in_flight.len()
}

fn print_frame_times(page: &Page, label: &str) {
    thread::sleep(MEASUREMENT_TIME);
    let [median, p95, worst] = ["median", "p95", "worst"].map(|name| frame_time(page, name));
    assert!(!p95.is_empty(), "frames were measured");
    println!(
        "main thread per animation frame, {label}: median {median} ms, 95th percentile {p95} ms, worst {worst} ms"
    );
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn the_main_thread_time_of_a_frame() {
    let page = Page::open_at(Device::DESKTOP, "").with_timeout_secs(40);
    page.wait_until("a write is acknowledged", |page| page.text().contains("1 kept"));
    print_frame_times(&page, "the opening");

    page.click("button", "Pause");
    for (label, script, last) in [
        ("5 nodes under load", FIVE_NODES_UNDER_LOAD, "c4, …"),
        ("50 nodes under load", FIFTY_NODES_UNDER_LOAD, "c4, …"),
    ] {
        page.press("6");
        page.fill("textbox", "Script of this branch", script);
        page.click("button", "Run");
        page.wait_until("it is the run on screen", |page| page.has("button", last));
        // A new branch opens at the previous playhead.
        page.press("Home");
        page.wait_until("the playhead is at the start", |page| page.clock() < 0.001);
        page.press("6");
        page.click("button", "Steady");
        page.click("button", "Play");
        page.wait_until("writes are acknowledged", |page| page.text().contains(" kept, 0 lost"));
        print_frame_times(&page, label);
        page.press("1");
        print_frame_times(&page, &format!("{label}, the diagram open"));
        page.press("1");
        page.click("button", "Pause");
        println!("  where its script ends, {} messages are on their way", messages_in_flight(script));
        page.screenshot(&label.replace(' ', "-"));
    }
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn the_main_thread_time_of_a_frame_with_many_members() {
    for (label, script) in [
        (
            "50 instances, 1,000 calls a second",
            "system etcd\noption clients 0\noption instances 50\noption callers 4\noption rate 250\nrun 5s\n",
        ),
        ("100 agents, of which one crashes", "system swim\noption agents 100\nrun 5s\ncrash n7\nrun 2s\n"),
    ] {
        let page = Page::open_script(Device::DESKTOP, script).with_timeout_secs(40);
        page.wait_for_text("No invariant violated");
        page.click("button", "Steady");
        page.click("button", "Play");
        print_frame_times(&page, label);
    }
}
