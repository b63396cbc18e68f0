//! Takes the screenshots of the manual and the README: `cargo xtask shots`.

use std::{env, fs, thread, time::Duration};

use base64::{Engine as _, engine::general_purpose::STANDARD};
use serde_json::json;

use crate::page::{Device, Page};
use crate::site::root;

const WINDOW: Device = Device { width: 1200, height: 750, ..Device::DESKTOP };
/// Long enough for transitions to end.
const SETTLE_TIME: Duration = Duration::from_secs(2);
/// The pictures are part of the site, and so of the program.
const MAX_BYTES: usize = 120_000;

/// Opens the page in the state that a picture shows.
type Scene = fn() -> Page;

const PICTURES: [(&str, Scene); 10] = [
    ("election", election),
    ("lock-queue", || paused(LOCK_QUEUE)),
    ("two-phase-commit", || paused(TWO_PHASE_COMMIT)),
    ("split-brain", || paused(SPLIT_BRAIN)),
    ("load-balancing", load_balancing),
    ("why", why),
    ("details", || details(PARTITION, "d")),
    ("history", || details(HISTORY, "8")),
    ("cap", cap_comparison),
    ("assess", resilience_report),
];

const ELECTION: &str = "# Leader election
system raft
option jitter on
until elected
c1 put x 1
until c1 ok
run 1s
crash leader
until elected";

const LOCK_QUEUE: &str = "# Three clients, one lock
system lock_queue
c1 lock printer
until c1 is holds
c1 write printer report
run 100ms
c2 lock printer
run 100ms
c3 lock printer
run 1s";

const TWO_PHASE_COMMIT: &str = "# The coordinator crashes after the votes
system two_phase_commit
c1 write a 1 b 2 c 3
until all voted yes
crash t1 power
run 2s";

const SPLIT_BRAIN: &str = "# Split brain
system replication
option mode asynchronous
until backup joined x2
c1 put x 1
run 1s
partition n1 c1 | n2 n3 c2
c1 put x 2
run 3s
n2 promote
run 1s";

const PARTITION: &str = "# A partitioned ensemble
system zab
until synced x4
c1 use n5
c2 use n1
workload c1 writes every 2s
workload c2 writes every 2s
run 5s
partition n4 n5 c1 | n1 n2 n3 c2
until established
run 5s";

const HISTORY: &str = "# Concurrent reads and writes
system raft
option clients 2
until elected
run 1s
c1 put x 1
c2 get x
run 100ms
c2 put x 2
c1 get x
run 100ms
c1 get x
run 100ms";

const ZONES: &str = "# etcd in three zones
system etcd
option members 5
zone a n1 n2 n3
zone b n4
zone c n5
until elected";

fn open(address: &str) -> Page {
    Page::open_at(WINDOW, address).with_timeout_secs(600)
}

fn paused(script: &str) -> Page {
    let page = Page::open_script(WINDOW, script);
    page.find("button", "n1, …");
    page
}

/// The moment before the deciding vote arrives.
fn election() -> Page {
    let page = paused(ELECTION);
    page.press("ArrowLeft");
    page
}

fn details(script: &str, key: &str) -> Page {
    let page = paused(script);
    page.emulate(Device::DESKTOP);
    page.press(key);
    page
}

fn load_balancing() -> Page {
    let page = open("#etcd/playground");
    page.find("button", "i1, …");

    // Lets the calls fill the timeline.
    thread::sleep(Duration::from_secs(8));
    page
}

fn why() -> Page {
    let page = paused(SPLIT_BRAIN);
    page.press("w");
    page.wait_for_text("asynchronous");
    page
}

fn cap_comparison() -> Page {
    let page = open("#both=partition");
    page.wait_for_text("Watch this run");
    page.wait_until("all seeds are measured", |page| !page.text().contains("Measuring"));
    page
}

fn resilience_report() -> Page {
    let page = paused(ZONES).with_timeout_secs(600);
    page.choose_from_menu("Assess");
    page.wait_for_text("Spread the voters");
    page
}

#[test]
#[ignore = "rewrites docs/pictures: `cargo xtask shots`"]
fn regenerate() {
    let wanted = env::var("NETSPLIT_SHOTS").unwrap_or_default();
    for (name, scene) in PICTURES.iter().filter(|(name, _)| name.contains(&wanted)) {
        let page = scene();
        thread::sleep(SETTLE_TIME);

        let screenshot = page.cdp("Page.captureScreenshot", &json!({ "format": "webp", "quality": 80 }));
        let bytes = STANDARD.decode(screenshot["data"].as_str().expect("a screenshot")).expect("base64");
        assert!(bytes.len() < MAX_BYTES, "{name} has {} bytes", bytes.len());
        fs::write(root().join(format!("docs/pictures/{name}.webp")), bytes).expect("docs can be written");
    }
}
