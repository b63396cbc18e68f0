//! Mouse and keyboard gestures on the stage, and the script lines that they produce.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::harness::{Page, Point};

/// Reads the script from the drawer, and returns to the level that was shown.
pub async fn current_script(page: &Page) -> String {
    let had_details = page.shows_details();
    page.press("6").await;
    page.wait_for_replies().await;
    page.wait_until("the script is shown", |page| !page.value("Script of this branch").is_empty()).await;
    let script = page.value("Script of this branch");
    page.press("6").await;
    if !had_details {
        page.press("d").await;
    }
    script
}

async fn assert_script_has(page: &Page, line: &str) {
    let script = current_script(page).await;
    assert!(script.contains(line), "no `{line}` in:\n{script}");
}

fn centre(page: &Page, name: &str) -> Point {
    page.get("button", name).centre()
}

/// Returns the point halfway between two buttons.
fn midpoint(page: &Page, one: &str, other: &str) -> Point {
    let ((ax, ay), (bx, by)) = (centre(page, one), centre(page, other));
    ((ax + bx) / 2, (ay + by) / 2)
}

fn is_near(one: Point, other: Point) -> bool {
    (one.0 - other.0).abs() <= 3 && (one.1 - other.1).abs() <= 3
}

#[wasm_bindgen_test]
async fn dragging_a_node_moves_it_without_injecting_a_fault() {
    let page = Page::open_paused().await;
    let before = current_script(&page).await;
    page.wait_for_rest().await;
    let from = centre(&page, "n2, …");
    let to = (from.0 - 130, from.1 + 60);
    page.drag(from, to).await;
    page.wait_until("n2 is at the drop position", |page| is_near(centre(page, "n2, …"), to)).await;
    assert_eq!(current_script(&page).await, before, "moving a node does not change the script");
    page.double_click_at(to).await;
    page.wait_until("n2 is back in its place", |page| is_near(centre(page, "n2, …"), from)).await;
    page.drag(from, to).await;
    page.press("0").await;
    page.wait_until("the key resets the arrangement", |page| is_near(centre(page, "n2, …"), from)).await;
}

#[wasm_bindgen_test]
async fn a_lasso_selection_can_be_partitioned() {
    let page = Page::open_paused().await;
    let lasso = async |names: [&str; 2]| {
        let [one, other] = names.map(|name| page.get("button", name).bounds());
        let [left, top] = [0, 1].map(|axis| one[axis].min(other[axis]) as i32 - 4);
        let [right, bottom] =
            [0, 1].map(|axis| (one[axis] + one[axis + 2]).max(other[axis] + other[axis + 2]) as i32 + 4);
        page.stroke(&[(left, top), (right, top), (right, bottom), (left, bottom), (left, top + 8)]).await;
    };

    lasso(["n2, …", "n2, …"]).await;
    page.wait_until("n2 alone is selected", |page| page.is_pressed("n2, …")).await;

    page.press("Escape").await;
    lasso(["n2, …", "n3, …"]).await;
    page.click("button", "Partition from the rest").await;
    page.find("button", "link n1 n2, cut").await;
    assert_script_has(&page, "partition n2 n3 | n1").await;
}

#[wasm_bindgen_test]
async fn a_group_is_selected_and_partitioned_by_keyboard() {
    let page = Page::open_paused().await;
    for name in ["n2, …", "n3, …"] {
        page.find("button", name).await.focus_without_render();
        page.press("g").await;
    }
    page.wait_for_text("2 nodes").await;
    page.press("x").await;
    page.find("button", "link n1 n3, cut").await;
    assert_script_has(&page, "partition n2 n3 | n1").await;
}

#[wasm_bindgen_test]
async fn several_nodes_are_isolated_together() {
    let page = Page::open_paused().await;
    for name in ["n2, …", "n3, …"] {
        page.find("button", name).await.focus_without_render();
        page.press("g").await;
    }
    page.press("i").await;
    page.wait_until("both nodes are isolated", |page| {
        page.has("button", "link n1 n2, cut") && page.has("button", "link n1 n3, cut")
    })
    .await;
    assert!(page.has("button", "link n2 n3"), "they are not isolated from each other");
}

#[wasm_bindgen_test]
async fn the_cut_tool_cuts_the_links_it_crosses() {
    let page = Page::open_paused().await;
    page.click("button", "Cut links").await;
    let ((x, y), (x1, y1)) = (midpoint(&page, "n1, …", "n2, …"), centre(&page, "n1, …"));
    let (dx, dy) = (x - x1, y - y1);
    let length = f64::from(dx * dx + dy * dy).sqrt();
    let across = ((-f64::from(dy) / length * 24.0) as i32, (f64::from(dx) / length * 24.0) as i32);
    page.stroke(&[(x - across.0, y - across.1), (x, y), (x + across.0, y + across.1)]).await;
    page.find("button", "link n1 n2, cut").await;
    assert_script_has(&page, "cut n1 n2").await;
    page.click("button", "Select").await;
    page.press("h").await;
    page.find("button", "link n1 n2").await;
    page.wait_for_rest().await;
    // Holding the key works like the tool. A stroke below the first row is a partition.
    let (x, y) = (x1, y1);
    let arc = [(x - 150, y + 10), (x - 90, y + 100), (x, y + 120), (x + 90, y + 100), (x + 150, y + 10)];
    page.holding("x", page.stroke(&arc)).await;
    page.find("button", "link n1 n3, cut").await;
    assert_script_has(&page, "partition n1 c1 | n2 n3 c2").await;
}

#[wasm_bindgen_test]
async fn cut_buttons_appear_on_a_hovered_or_focused_link() {
    let page = Page::open_paused().await;
    page.hover_at(midpoint(&page, "n1, …", "n3, …")).await;
    page.find("button", "Cut n1 n3").await;
    page.click("button", "Cut n1 → n3, outbound from n1").await;
    page.find("button", "link n1 n3, cut from n1 to n3").await;
    // The cut key applies to the focused link as it does to the hovered one.
    page.find("button", "link n1 n3, …").await.focus().await;
    page.press("x").await;
    page.find("button", "link n1 n3, cut").await;
    page.press("x").await;
    page.find("button", "link n1 n3").await;
    let script = current_script(&page).await;
    for line in ["cut n1 -> n3", "cut n1 n3", "heal n1 n3"] {
        assert!(script.contains(line), "{line} in {script}");
    }
}

#[wasm_bindgen_test]
async fn ctrl_wheel_and_keys_zoom() {
    let page = Page::open_paused().await;
    let (point, width) = (centre(&page, "n1, …"), |page: &Page| page.get("button", "n1, …").bounds()[2]);
    let before = width(&page);
    page.holding("Control", page.wheel(point, (0, -300))).await;
    page.wait_until("the node is larger", |page| width(page) > before * 1.3).await;
    page.press("0").await;
    page.wait_until("the zoom is reset", |page| (width(page) - before).abs() < 1.0).await;
    page.wheel(point, (0, -300)).await;
    page.press("+").await;
    page.wait_until("the stage is zoomed in by a step", |page| (width(page) - 14.0) > (before - 14.0) * 1.2).await;
    assert!(width(&page) < before * 1.35, "the plain wheel did nothing");
    page.press("-").await;
    page.wait_until("the stage is zoomed out", |page| (width(page) - before).abs() < 1.0).await;
}

#[wasm_bindgen_test]
async fn shortcuts_apply_to_the_hovered_node_and_never_in_a_field() {
    let page = Page::open_paused().await;
    page.hover_at(page.find("button", "n3, …").await.centre()).await;
    page.press("z").await;
    page.wait_until("n3 is paused", |page| page.has_status("n3", "paused")).await;
    page.press("z").await;
    page.click("button", "Command").await;
    page.wait_for_replies().await;
    let field = page.find("textbox", "any script line…").await;
    field.focus().await;
    page.type_text("kzxih 0g+").await;
    assert_eq!(field.value(), "kzxih 0g+");
    page.press("Escape").await;
    let script = current_script(&page).await;
    assert!(!script.contains("crash") && !script.contains("heal"), "{script}");
}

#[wasm_bindgen_test]
async fn a_right_click_opens_the_actions() {
    let page = Page::open_paused().await;
    page.right_click_at(centre(&page, "n2, …")).await;
    page.find("toolbar", "n2").await;
    page.find("button", "Isolate").await;
}

#[wasm_bindgen_test]
async fn a_fault_is_injected_at_the_displayed_time() {
    let page = Page::open().await;
    page.step_to_first_write().await;
    let paused_at = page.clock();
    page.click("button", "Play").await;
    page.wait_until("the run plays", |page| page.clock() > paused_at).await;
    // The run is playing, so the crash must be scheduled between the clock readings before and after the key press.
    page.hover_at(page.find("button", "n3, …").await.centre()).await;
    let before = page.clock();
    page.press("k").await;
    let after = page.clock();
    page.press("Space").await;
    page.wait_until("n3 is down", |page| page.has_status("n3", "down")).await;
    let text = current_script(&page).await;
    let at = text.lines().scan("", |at, line| {
        if line.starts_with("at ") {
            *at = line
        }
        Some((*at, line))
    });
    let (at, _) = at.filter(|(_, line)| *line == "crash n3").last().expect("the crash is in the script");
    let at = at.split_whitespace().nth(1).map(seconds).unwrap_or_default();
    assert!(before - 0.001 <= at && at <= after + 0.001, "{before} {at} {after}");
}

/// Parses a script duration such as `25.5011s` into seconds.
fn seconds(text: &str) -> f64 {
    let digits: String = text.chars().filter(|c| c.is_ascii_digit() || *c == '.').collect();
    let value: f64 = digits.parse().unwrap_or_default();
    match text {
        text if text.contains("us") => value / 1e6,
        text if text.contains("ms") => value / 1e3,
        _ => value,
    }
}

#[wasm_bindgen_test]
async fn a_link_and_a_message_on_it_can_each_be_clicked() {
    let text = "system replication\nrun 1s\ncrash n1\nn2 promote\nrun 2350us";
    let page = Page::open_script(text).await;
    for name in ["link n2 n3", "message LEAD p2, n2 to n3"] {
        page.click_at(page.find("button", name).await.centre()).await;
        page.wait_until(&format!("{name} is selected"), |page| page.is_pressed(name)).await;
        page.press("Escape").await;
    }
}

#[wasm_bindgen_test]
async fn a_message_shows_its_causes() {
    let text = "system replication\nuntil backup joined x2\nc1 put x 1\nuntil write committed\nrun 200us";
    let page = Page::open_script(text).await;
    page.click_at(page.find("button", "message ok, n1 to c1").await.centre()).await;
    page.find("toolbar", "#…").await;
    page.click("button", "Why?").await;
    page.find("application", "Space-time diagram…").await;
    page.wait_for_text("deliver ACK").await;
}
