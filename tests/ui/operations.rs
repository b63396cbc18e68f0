//! Selecting a client's operation, and following its messages.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::gestures::current_script;
use crate::harness::Page;

/// Opens a run in which one operation has just completed and another is pending.
pub async fn open_with_pending_operation() -> Page {
    Page::open_script(
        "system replication\nuntil backup joined x2\nc1 put x 1\nuntil c1 done\nrun 10ms\nc2 put y 2\nrun 2500us",
    )
    .await
}

fn region_text(page: &Page, name: &str) -> String {
    page.query("region", name).map(|region| region.text()).unwrap_or_default()
}

#[wasm_bindgen_test]
async fn an_operation_is_selected_by_pointer_or_keyboard_and_kept_in_a_link() {
    let page = open_with_pending_operation().await;
    let (operation, pending) = ("operation put x 1 of c1, ok", "operation put y 2 of c2, pending");
    page.find("button", pending).await;
    let before = current_script(&page).await;
    page.wait_for_rest().await;
    page.click("button", "c2, …").await;
    page.click("button", pending).await;
    page.wait_until("the operation is selected", |page| {
        page.is_pressed(pending) && region_text(page, "c2@1").contains("…")
    })
    .await;
    page.click("button", "c1, …").await;
    page.click("button", operation).await;
    page.wait_until("the operation is selected", |page| page.is_pressed(operation) && !page.is_pressed(pending)).await;
    let inspector = |page: &Page| region_text(page, "c1@1");
    page.wait_until("its messages are listed", |page| inspector(page).contains("c1 → n1")).await;
    let details = page.select(".selection-card").text();
    for text in ["put x 1", "c1, ok", "Response", "ok", "Latency", "n1 → n2", "n2 → n1", "n1 → c1"] {
        assert!(details.contains(text), "{text} in {details}");
    }
    page.press("Escape").await;
    page.wait_until("nothing is selected", |page| !page.is_pressed(operation)).await;
    page.find("button", operation).await.focus().await;
    page.press("Enter").await;
    page.wait_until("the operation is selected by keyboard", |page| page.is_pressed(operation)).await;
    assert_eq!(current_script(&page).await, before, "selecting does not change the script");
    let opened = page.fragment();
    page.click("button", "Share").await;
    page.wait_until("a link was made", |page| page.fragment() != opened).await;
    page.open_in_new_tab(&page.fragment()).await;
    page.wait_until("the link selects it", |page| page.is_pressed(operation)).await;
    page.wait_until("its messages are listed in the other tab", |page| inspector(page).contains("n1 → c1")).await;
    // The causal chain leads from the completion back to the invocation.
    page.click("button", "Why?").await;
    page.find("application", "Space-time diagram…").await;
    page.wait_until("its causes are listed", |page| page.text().contains("complete")).await;
    page.click("button", "History").await;
    page.wait_for_text("Position 1 of").await;
    // While the drawer is open, the client has no space for its operation's label.
    page.click("button", "Close").await;
    page.click("button", "c1, …").await;
    page.find("region", "c1").await;
    page.click("button", "put x 1…").await;
    page.wait_until("the operation is selected from its client's list", |page| page.is_pressed(operation)).await;
}

#[wasm_bindgen_test]
async fn messages_of_the_selected_operation_play_slowly() {
    let text = "system replication\nuntil backup joined x2\nworkload c1 writes every 500ms\nrun 5s\n\
                workload c1 off\nrun 1s\nc1 put x 9\nrun 300us";
    // After the end of a script, repeated requests no longer speed up as much.
    let page = Page::open_script_before(text, "run 1s").await;
    page.show_details().await;
    let slower = |page: &Page| {
        let text = page.text();
        let times = text.lines().find_map(|line| line.split_once(" × slower"));
        times.and_then(|(times, _)| times.parse::<f64>().ok()).unwrap_or_default()
    };
    let operation = "operation put x 9 of c1, pending";
    page.find("button", operation).await;
    page.wait_until("the speed is shown", |page| slower(page) > 0.0).await;
    let usual = slower(&page);
    page.click("button", "c1, …").await;
    page.click("button", operation).await;
    page.wait_until("playback slows down", |page| slower(page) > usual * 4.0).await;
    page.press("Escape").await;
    page.wait_until("playback returns to its usual speed", |page| slower(page) == usual).await;
}
