//! Zones on the stage, and their editor.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::harness::Page;
pub const TWO_ZONES: &str = "system raft\nzone a n1 n2\nzone b n3\nrtt a b 30ms\nrun 3s\n";

#[wasm_bindgen_test]
async fn a_zone_is_acted_on_by_mouse_and_keyboard_and_changed_in_the_editor() {
    let page = Page::open_script(TWO_ZONES).await;
    page.click("button", "Zone a, n1 n2").await;
    page.wait_for_text("RTT to b").await;
    page.click("button", "Power loss").await;
    page.find("button", "Zone a, n1 n2, down").await;
    page.press("k").await;
    page.find("button", "Zone a, n1 n2").await;
    page.press("Escape").await;
    page.find("button", "Zone b, n3").await.focus().await;
    page.press("i").await;
    page.find("button", "link n1 n3, cut…").await;

    page.open_options().await;
    page.choose("Zone of n2", "b").await;
    page.wait_for_text("Re-ran with the new settings").await;
    page.submit("Name of zone a", "leader").await;
    page.wait_for_text("is a keyword and cannot name a zone").await;
    page.submit("Name of zone a", "a").await;
    page.submit("RTT between a and b", "45").await;
    page.wait_until("the RTT is set", |page| page.value("RTT between a and b") == "45ms").await;
    page.assert_controls_are_named();
    page.press("Escape").await;
    page.press("6").await;
    let lines = ["zone a n1\nzone b n2 n3\nrtt a b 45ms\n", "crash a power\n", "restart a\n", "isolate b\n"];
    page.wait_until("the script has the zones and the faults", |page| {
        let script = page.value("Script of this branch");
        lines.iter().all(|line| script.contains(line))
    })
    .await;
}
