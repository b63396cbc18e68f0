//! The Fuzz view: finding, replaying and sharing a counterexample, and stopping the fuzzer.

use wasm_bindgen_test::wasm_bindgen_test;
use worker_api::fuzz::{FuzzSubject, FuzzTarget};
use worker_api::{Reply, Request};

use crate::harness::{Page, ask_worker};

/// Returns the number of runs that the Fuzz view shows.
fn run_count(page: &Page) -> u64 {
    let count = page.run_js(
        "const terms = [...document.querySelectorAll('dt')];
         return terms.find((term) => term.innerText === 'Runs')?.nextElementSibling.firstChild.data",
    );
    count.as_string().and_then(|text| text.parse().ok()).unwrap_or_default()
}

pub async fn start_fuzzing(page: &Page, bug: &str) {
    page.choose("Seeded bug", bug).await;
    page.click("button", "Find a bug").await;
}

/// Runs the seeds in order on a single worker.
async fn first_failing_seed(system: &str, bug: &str) -> u64 {
    let target = FuzzTarget { system: system.into(), bugs: vec![bug.into()], options: Vec::new() };
    let mut seeds = 1..100_001;
    loop {
        let request = Request::Fuzz { subject: FuzzSubject::System(target.clone()), seeds: seeds.clone() };
        let Reply::FuzzBatch(batch) = ask_worker(request).await else { panic!("{system} cannot be fuzzed") };
        if batch.has_violation {
            return batch.seeds.end - 1;
        }
        seeds.start = batch.seeds.end;
    }
}

#[wasm_bindgen_test]
async fn fuzzing_can_be_stopped_and_resumed() {
    let page = Page::open().await;
    page.click("button", "Pause").await;
    page.press("9").await;
    assert!(
        page.find("radio", "Random configurations…").await.matches(":checked"),
        "the scenario has the default options"
    );
    start_fuzzing(&page, "").await;
    page.wait_until("seeds are tried", |page| run_count(page) > 40).await;
    page.click("button", "Stop").await;
    page.wait_for_text("Stopped").await;
    let tried = run_count(&page);
    page.wait_for_replies().await;
    page.run_frames(5).await;
    assert_eq!(run_count(&page), tried);

    // Fuzzing resumes with the next campaign, and continues while the view is closed.
    page.click("button", "Continue from seed…").await;
    page.wait_until("fuzzing resumes", |page| run_count(page) > 20).await;
    page.press("9").await;
    page.press("9").await;
    page.wait_until("fuzzing continues", |page| run_count(page) > 60).await;
    page.click("button", "Stop").await;
    page.wait_for_text("Stopped").await;
}

/// Slow cases, which only `cargo xtask test --all` runs.
mod extended {
    use super::*;

    #[wasm_bindgen_test]
    async fn a_counterexample_is_found_replayed_and_shared() {
        let page = Page::open_at("#lock_queue/contention").await;
        page.pause().await;
        assert!(!page.has("image", "Harmed"), "{}", page.text());
        page.press("9").await;
        page.find("button", "Find a bug").await;
        assert!(page.find("radio", "This cluster…").await.matches(":checked"), "the scenario sets an option");
        page.click("radio", "Random configurations…").await;
        start_fuzzing(&page, "no_fencing").await;
        page.wait_for_text("Found a violation").await;
        let seed = first_failing_seed("lock_queue", "no_fencing").await;
        assert_eq!(run_count(&page), seed, "the smallest failing seed wins with any number of workers");
        assert!(page.text().contains(&format!("Found with seed {seed}.")), "{}", page.text());

        page.click("button", "Replay").await;
        page.wait_for_text(&format!("counterexample from seed {seed}")).await;
        assert!(page.has("button", "Play"), "the run is paused");
        assert!(!page.has("image", "Harmed"), "the playhead is before the violation:\n{}", page.text());
        page.click("button", "Share").await;
        page.wait_until("the link is in the address", |page| page.fragment().contains("#v1.")).await;
        page.wait_for_replies().await;
        let shared_at = page.clock();

        page.open_in_new_tab(&page.fragment()).await;
        page.wait_for_run().await;
        assert!(page.has("button", "r1, …"));
        assert_eq!(page.clock(), shared_at);
        assert!(!page.has("image", "Harmed") && !page.text().contains("expects"), "{}", page.text());
        page.click("button", "Play").await;
        page.find("image", "Harmed").await;
        page.find("button", "Continue").await;
        page.press("4").await;
        page.wait_for_text("invariants violated").await;
    }
}
