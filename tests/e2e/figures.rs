//! Prints frame times for `cargo xtask bench`: the script's time as the page measures it, and the main thread's whole
//! time in comparison with another page.

use std::{convert::Infallible, env, path::Path, thread, time::Duration};

use serde_json::json;

use crate::page::{Device, Page};
use crate::site::{Site, is_published};
use crate::turns::{spread, take_turns};

/// The variable that names the folder of the page to compare with. Its `index.html` must start playing by itself.
const REFERENCE_VARIABLE: &str = "NETSPLIT_REFERENCE_PAGE";
const ROUNDS: u32 = 5;
/// Leaves loading and compilation out of a comparison.
const WARM_UP_TIME: Duration = Duration::from_secs(2);
const COMPARISON_TIME: Duration = Duration::from_secs(10);

/// Counts the animation frames in which the page runs. It requests none itself.
const COUNT_FRAMES_JS: &str = "
    const request = window.requestAnimationFrame.bind(window);
    let last;
    window.frameCount = 0;
    window.requestAnimationFrame = (draw) => request((now) => {
        if (now != last) window.frameCount++;
        last = now;
        draw(now);
    });";

/// Long enough to fill the page's window of frame times.
const MEASUREMENT_TIME: Duration = Duration::from_secs(6);

/// About fifty messages are in flight at any time.
const FIVE_NODES_UNDER_LOAD: &str = "system zab\nseed 1\noption clients 4\noption latency 5ms\n\
    until established\nuntil synced x4\nworkload c1 writes every 4ms\nworkload c2 writes every 4ms\n\
    workload c3 writes every 4ms\nrun 20s\n";

/// With high latency, so that more than a thousand messages are in flight.
const FIFTY_NODES_UNDER_LOAD: &str = "system zab\nseed 1\noption voters 9\noption observers 37\noption clients 4\n\
    option pipeline 64\noption latency 200ms\nuntil established\nuntil synced x45\nworkload c1 writes every 40ms\n\
    workload c2 writes every 40ms\nworkload c3 writes every 40ms\nworkload c4 writes every 40ms\nrun 20s\n";

const TWELVE_INSTANCES: &str =
    "system etcd\noption clients 0\noption instances 12\noption callers 1\noption rate 1000\nrun 5s\nplayhead 5s\n";

fn frame_time(page: &Page, name: &str) -> String {
    let value = page.run_js(&format!("return document.body.getAttribute('data-frame-{name}-ms') || ''"));
    value.as_str().unwrap_or_default().to_owned()
}

/// Returns the number of messages in flight at the end of a script.
fn messages_in_flight(page: &Page, script: &str) -> usize {
    page.view_of(&page.paused_at_end(script)).frame.in_flight.len()
}

fn print_frame_times(page: &Page, label: &str) {
    thread::sleep(MEASUREMENT_TIME);
    let [median, p95, worst] = ["median", "p95", "worst"].map(|name| frame_time(page, name));
    assert!(!p95.is_empty(), "frames were measured");
    println!("script per animation frame, {label}: median {median} ms, 95th percentile {p95} ms, worst {worst} ms");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn the_main_thread_time_of_a_frame() {
    let page = Page::open_at(Device::DESKTOP, "");
    page.wait_for_text("Crash the leader");
    print_frame_times(&page, "the opening");

    page.click("button", "Pause");
    for (label, script, last) in [
        ("5 nodes under load", FIVE_NODES_UNDER_LOAD, "c4, …"),
        ("50 nodes under load", FIFTY_NODES_UNDER_LOAD, "c4, …"),
    ] {
        page.press("6");
        page.fill("textbox", "Script of this branch", script);
        page.click("button", "Run");
        page.wait_until("the new run is shown", |page| page.has("button", last));
        page.click("button", "Pause");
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
        println!("  where its script ends, {} messages are in flight", messages_in_flight(&page, script));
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
        let page = Page::open_script(Device::DESKTOP, script);
        page.find("slider", "Timeline");
        page.click("switch", "Details");
        page.click("button", "Steady");
        page.click("button", "Play");
        print_frame_times(&page, label);
    }
}

/// Chromium's `TaskDuration` per animation frame in milliseconds, and the frames per second.
struct FrameCost {
    task_ms: f64,
    rate: f64,
}

fn measure_frame_cost(page: &Page) -> FrameCost {
    page.cdp("Performance.enable", &json!({}));
    page.run_js(COUNT_FRAMES_JS);
    let sample = || {
        let reply = page.cdp("Performance.getMetrics", &json!({}));
        let metric = |name: &str| {
            let metric = reply["metrics"].as_array().into_iter().flatten().find(|metric| metric["name"] == name);
            metric.and_then(|metric| metric["value"].as_f64()).expect("Chromium has this metric")
        };
        [metric("TaskDuration"), metric("Timestamp"), page.run_js("return frameCount").as_f64().expect("a count")]
    };
    thread::sleep(WARM_UP_TIME);
    let start = sample();
    thread::sleep(COMPARISON_TIME);
    let end = sample();
    let [task_seconds, seconds, frames] = [0, 1, 2].map(|index| end[index] - start[index]);
    assert!(frames > 0.0, "the page is not animated");
    FrameCost { task_ms: 1e3 * task_seconds / frames, rate: frames / seconds }
}

fn own_frame_cost(address: &str, is_paused: bool) -> FrameCost {
    let page = Page::open_at(Device::DESKTOP, address);
    // A query by role would turn on the accessibility tree, whose updates take time in every frame.
    page.wait_until("the run is shown", |page| page.run_js("return !!document.querySelector('.playhead')") == true);
    if is_paused {
        page.run_js("document.querySelector('.play-button').click()");
    }
    measure_frame_cost(&page)
}

fn reference_frame_cost(site: &Site) -> FrameCost {
    let mut page = Page::open_site(Device::DESKTOP, &site.origin, &site.address[site.origin.len()..], "");
    // The server sends Netsplit's content security policy, which the other page need not follow.
    page.expect_console_errors();
    page.cdp("Page.setBypassCSP", &json!({ "enabled": true }));
    page.reload();
    measure_frame_cost(&page)
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn the_main_thread_time_of_a_frame_beside_another_page() {
    let Some(folder) = env::var_os(REFERENCE_VARIABLE).filter(|folder| !folder.is_empty() && is_published()) else {
        return println!(
            "no comparison: it needs the published site, and another page's folder in {REFERENCE_VARIABLE}"
        );
    };
    let reference = Site::serve(Path::new(&folder));
    let service = format!("?details=off#{}", worker_api::share::pack(TWELVE_INSTANCES));
    let runs = [
        ("the opening", "", false),
        ("Raft with five nodes", "#raft/opening", false),
        ("12 instances, 1,000 calls a second", &service, true),
    ];
    for (label, address, is_paused) in runs {
        let Ok(pairs) = take_turns::<_, Infallible>(
            ROUNDS,
            || Ok(own_frame_cost(address, is_paused)),
            || Ok(reference_frame_cost(&reference)),
        );
        let column = |value: fn(&(FrameCost, FrameCost)) -> f64, decimals| spread(pairs.iter().map(value), decimals);
        println!("TaskDuration per animation frame, {label}, median (range) of {ROUNDS} rounds:");
        println!("  Netsplit    {} ms at {} frames/s", column(|pair| pair.0.task_ms, 2), column(|pair| pair.0.rate, 0));
        println!("  other page  {} ms at {} frames/s", column(|pair| pair.1.task_ms, 2), column(|pair| pair.1.rate, 0));
        println!("  ratio       {}", column(|pair| pair.0.task_ms / pair.1.task_ms, 2));
    }
}
