//! Mouse, keyboard and touch gestures on the stage, and the script lines that they produce.

use crate::page::{Device, Page};

fn script(page: &Page) -> String {
    page.press("6");
    let text = || page.find("textbox", "Script of this branch").value();
    page.wait_until("the script is written", |_| !text().is_empty());
    let text = text();
    page.press("6");
    text
}

fn centre(page: &Page, name: &str) -> (i32, i32) {
    page.find("button", name).centre()
}

/// Returns the point halfway between two buttons.
fn midpoint(page: &Page, one: &str, other: &str) -> (i32, i32) {
    let ((ax, ay), (bx, by)) = (centre(page, one), centre(page, other));
    ((ax + bx) / 2, (ay + by) / 2)
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn dragging_a_node_moves_it_without_injecting_a_fault() {
    let page = Page::open_paused(Device::DESKTOP);
    let before = script(&page);
    let from = centre(&page, "n2, …");
    let to = (from.0 - 130, from.1 + 60);
    page.drag(from, to);
    page.wait_until("n2 is at the drop position", |page| is_near(centre(page, "n2, …"), to));
    assert_eq!(script(&page), before, "moving a node does not change the script");
    page.double_click_at(to);
    page.wait_until("n2 is back in its place", |page| is_near(centre(page, "n2, …"), from));
    page.drag(from, to);
    page.press("0");
    page.wait_until("a key puts everything back", |page| is_near(centre(page, "n2, …"), from));
}

fn is_near(one: (i32, i32), other: (i32, i32)) -> bool {
    (one.0 - other.0).abs() <= 3 && (one.1 - other.1).abs() <= 3
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_lasso_selection_can_be_partitioned() {
    let page = Page::open_paused(Device::DESKTOP);
    let (x, y) = centre(&page, "n2, …");
    page.stroke(&[(x - 70, y - 70), (x + 70, y - 70), (x + 70, y + 70), (x - 70, y + 70), (x - 70, y - 60)]);
    page.wait_until("n2 alone is selected", |page| is_pressed(page, "n2, …"));
    let (x3, y3) = centre(&page, "n3, …");
    let (left, right) = (x.min(x3) - 70, x.max(x3) + 70);
    let (top, bottom) = (y.min(y3) - 70, y.max(y3) + 70);
    page.press("Escape");
    page.stroke(&[(left, top), (right, top), (right, bottom), (left, bottom), (left, top + 8)]);
    page.screenshot("gesture-lasso");
    page.click("button", "Partition from the rest");
    page.wait_until("the partition is there", |page| page.has("button", "link n1 n2, cut"));
    assert!(script(&page).contains("partition n2 n3 | n1"), "{}", script(&page));
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_group_is_selected_and_partitioned_by_keyboard() {
    let page = Page::open_paused(Device::DESKTOP);
    for name in ["n2, …", "n3, …"] {
        page.find("button", name).focus();
        page.press("g");
    }
    page.wait_for_text("2 nodes");
    page.press("x");
    page.wait_until("the partition is there", |page| page.has("button", "link n1 n3, cut"));
    assert!(script(&page).contains("partition n2 n3 | n1"), "{}", script(&page));
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn the_cut_tool_cuts_the_links_it_crosses() {
    let page = Page::open_paused(Device::DESKTOP);
    page.click("button", "Cut links");
    let ((x, y), (x1, y1)) = (midpoint(&page, "n1, …", "n2, …"), centre(&page, "n1, …"));
    let (dx, dy) = (x - x1, y - y1);
    let length = f64::from(dx * dx + dy * dy).sqrt();
    let across = ((-f64::from(dy) / length * 24.0) as i32, (f64::from(dx) / length * 24.0) as i32);
    page.stroke(&[(x - across.0, y - across.1), (x, y), (x + across.0, y + across.1)]);
    page.wait_until("the link is cut", |page| page.has("button", "link n1 n2, cut"));
    assert!(script(&page).contains("cut n1 n2"), "{}", script(&page));
    page.click("button", "Select");
    page.press("h");
    page.wait_until("all faults are healed", |page| page.has("button", "link n1 n2"));
    // Holding the key works like the tool. A stroke around a node is a partition.
    let (x, y) = (x1, y1);
    page.stroke_with("x", &[(x - 150, y + 10), (x - 90, y + 100), (x, y + 120), (x + 90, y + 100), (x + 150, y + 10)]);
    page.wait_until("n1 is alone", |page| page.has("button", "link n1 n3, cut"));
    assert!(script(&page).contains("partition n1 | n2 n3"), "{}", script(&page));
    page.screenshot("gesture-knife");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn cut_buttons_appear_on_a_hovered_or_focused_link() {
    let page = Page::open_paused(Device::DESKTOP);
    page.hover_at(midpoint(&page, "n1, …", "n3, …"));
    page.find("button", "Cut n1 n3");
    page.screenshot("gesture-ports");
    page.click("button", "Cut n1 → n3, outbound from n1");
    page.wait_until("one direction is cut", |page| page.has("button", "link n1 n3, cut from n1 to n3"));
    // The cut key applies to the focused link as it does to the hovered one.
    page.find("button", "link n1 n3, …").focus();
    page.press("x");
    page.wait_until("both directions are cut", |page| page.has("button", "link n1 n3, cut"));
    page.press("x");
    page.wait_until("the same key heals the link", |page| page.has("button", "link n1 n3"));
    let script = script(&page);
    for line in ["cut n1 -> n3", "cut n1 n3", "heal n1 n3"] {
        assert!(script.contains(line), "{line} in {script}");
    }
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn ctrl_wheel_and_keys_zoom() {
    let page = Page::open_paused(Device::DESKTOP);
    let (plain, width) = (centre(&page, "n1, …"), |page: &Page| page.find("button", "n1, …").bounds()[2]);
    let before = width(&page);
    page.wheel(plain, -300, true);
    page.wait_until("it is larger", |page| width(page) > before * 1.3);
    page.press("0");
    page.wait_until("it is as before", |page| (width(page) - before).abs() < 1.0);
    page.wheel(plain, -300, false);
    page.press("+");
    page.wait_until("it is zoomed in by a step", |page| (width(page) - 14.0) > (before - 14.0) * 1.2);
    assert!(width(&page) < before * 1.35, "the plain wheel did nothing");
    page.press("-");
    page.wait_until("and back", |page| (width(page) - before).abs() < 1.0);
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn shortcuts_apply_to_the_hovered_node_and_never_in_a_field() {
    let page = Page::open_paused(Device::DESKTOP);
    page.find("button", "n3, …").hover();
    page.press("z");
    page.wait_until("n3 is paused", |page| {
        page.all("button").iter().any(|element| element.name.starts_with("n3,") && element.name.ends_with("paused"))
    });
    page.press("z");
    page.click("button", "Command");
    let field = page.find("textbox", "any script line…");
    field.focus();
    page.type_text("kzxih 0g+");
    assert_eq!(field.value(), "kzxih 0g+");
    page.press("Escape");
    let script = script(&page);
    assert!(!script.contains("crash") && !script.contains("heal"), "{script}");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn right_click_and_long_press_open_the_actions() {
    let page = Page::open_paused(Device::DESKTOP);
    page.right_click_at(centre(&page, "n2, …"));
    page.find("toolbar", "n2");
    page.find("button", "Isolate");
    drop(page);
    let page = Page::open_paused(Device::PHONE);
    page.long_press(centre(&page, "n2, …"));
    page.find("toolbar", "n2");
    let action = page.find("button", "Isolate");
    assert!(action.bounds()[3] >= 44.0, "{:?}", action.bounds());
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn tapping_a_link_selects_it_without_cutting() {
    let page = Page::open_paused(Device::PHONE);
    // At the start, no message covers the link.
    page.press("Home");
    page.wait_until("it is at its start", |page| page.clock() == 0.0);
    let ((ax, ay), (bx, by)) = (centre(&page, "n1, …"), centre(&page, "n3, …"));
    // The position of the link's cut button.
    let snip = ((ax * 655 + bx * 345) / 1000, (ay * 655 + by * 345) / 1000);
    let is_selected = |page: &Page| is_pressed(page, "link n1 n3");
    page.swipe(&[snip]);
    page.wait_until("it is selected", is_selected);
    page.press("Escape");
    // A focused link shows its cut button.
    page.run_js("document.activeElement.blur()");
    page.wait_until("the cut button is gone", |page| !page.has("button", "Cut n1 n3"));
    page.long_press(snip);
    page.wait_until("it is selected", is_selected);
    assert!(!script(&page).contains("cut"), "{}", script(&page));
    // A second tap on the selected link hits the cut button.
    page.swipe(&[snip]);
    page.wait_until("it is cut", |page| page.has("button", "link n1 n3, cut"));
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn touch_gestures_move_zoom_and_cut() {
    let page = Page::open_paused(Device::PHONE);
    let from = centre(&page, "n2, …");
    let to = (from.0 - 20, from.1 - 60);
    page.swipe(&[from, to]);
    page.wait_until("n2 is at the drop position", |page| is_near(centre(page, "n2, …"), to));
    let width = |page: &Page| page.find("button", "n1, …").bounds()[2];
    let before = width(&page);
    let middle = (195, 250);
    page.pinch(middle, 40, 90);
    page.wait_until("it is larger", |page| width(page) > before * 1.3);
    page.run_js("document.activeElement.blur()");
    page.pinch(middle, 160, 40);
    page.click("button", "Cut links");
    let (x, y) = midpoint(&page, "n1, …", "n3, …");
    page.swipe(&[(x - 30, y - 4), (x, y), (x + 30, y + 4)]);
    page.swipe(&[(x - 4, y - 30), (x, y), (x + 4, y + 30)]);
    page.wait_until("the link is cut", |page| page.has("button", "link n1 n3, cut"));
    page.assert_fits_width();
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_fault_is_injected_at_the_displayed_time() {
    let page = Page::open(Device::DESKTOP).with_timeout_secs(40);
    page.wait_until("a write is acknowledged", |page| page.text().contains("1 kept"));
    // The run is playing, so the crash must be scheduled between the clock readings before and after the key press.
    page.find("button", "n3, …").hover();
    let before = page.clock();
    page.press("k");
    let after = page.clock();
    page.press("Space");
    page.wait_until("n3 is down", |page| {
        page.all("button").iter().any(|element| element.name.starts_with("n3,") && element.name.ends_with("down"))
    });
    let text = script(&page);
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

/// Opens a run in which one operation has just completed and another is pending.
fn open_with_completed_and_pending_operation(view: Device) -> Page {
    let text =
        "system replication\nuntil backup joined x2\nc1 put x 1\nuntil c1 done\nrun 10ms\nc2 put y 2\nrun 2500us";
    Page::open_script(view, text).with_timeout_secs(40)
}

fn is_pressed(page: &Page, name: &str) -> bool {
    page.find("button", name).attribute("aria-pressed").as_deref() == Some("true")
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn an_operation_is_selected_by_pointer_or_keyboard_and_kept_in_a_link() {
    let page = open_with_completed_and_pending_operation(Device::DESKTOP);
    let (operation, pending) = ("operation put x 1 of c1, ok", "operation put y 2 of c2, pending");
    page.find("button", pending);
    let before = script(&page);
    page.click_at(centre(&page, pending));
    page.wait_until("it is selected", |page| {
        is_pressed(page, pending) && page.find("region", "c2@1").text().contains("…")
    });
    page.screenshot("operation-waits");
    page.click_at(centre(&page, operation));
    page.wait_until("it is selected", |page| is_pressed(page, operation) && !is_pressed(page, pending));
    let inspector = |page: &Page| page.find("region", "c1@1").text();
    page.wait_until("its messages are listed", |page| inspector(page).contains("c1 → n1"));
    page.screenshot("operation");
    let details = inspector(&page);
    for text in ["put x 1", "c1, ok", "Response", "ok", "Latency", "n1 → n2", "n2 → n1", "n1 → c1"] {
        assert!(details.contains(text), "{text} in {details}");
    }
    page.press("Escape");
    page.wait_until("nothing is selected", |page| !is_pressed(page, operation));
    page.find("button", operation).focus();
    page.press("Enter");
    page.wait_until("it is selected by keyboard", |page| is_pressed(page, operation));
    assert_eq!(script(&page), before, "selecting does not change the script");
    let opened = page.address();
    page.click("button", "Share");
    page.wait_until("a link was made", |page| page.address() != opened);
    let fragment = page.address().split_once('#').map(|(_, fragment)| format!("#{fragment}")).unwrap_or_default();
    let other = Page::open_at(Device::DESKTOP, &fragment).with_timeout_secs(40);
    other.wait_until("the link selects it", |page| is_pressed(page, operation));
    other.wait_until("its messages are listed in the other tab", |page| inspector(page).contains("n1 → c1"));
    // The causal chain leads from the completion back to the invocation.
    other.click("button", "Why?");
    other.find("application", "Space-time diagram…");
    other.wait_until("its causes are listed", |page| page.text().contains("complete"));
    other.screenshot("operation-why");
    other.click("button", "History");
    other.wait_for_text("Position 1 of");
    // While the drawer is open, the client has no space for its operation's label.
    other.click("button", "Close");
    other.click_at(centre(&other, "c1, …"));
    other.find("region", "c1");
    other.click("button", "put x 1…");
    other.wait_until("it is selected from its client's list", |page| is_pressed(page, operation));
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_link_and_a_message_on_it_can_each_be_clicked() {
    let text = "system replication\nrun 1s\ncrash n1\nn2 promote\nrun 2350us";
    let page = Page::open_script(Device::DESKTOP, text).with_timeout_secs(40);
    for name in ["link n2 n3", "message LEAD p2, n2 to n3"] {
        page.click_at(centre(&page, name));
        page.wait_until(&format!("{name} is selected"), |page| is_pressed(page, name));
        page.press("Escape");
    }
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_message_shows_its_causes() {
    let text = "system replication\nuntil backup joined x2\nc1 put x 1\nuntil write committed\nrun 200us";
    let page = Page::open_script(Device::DESKTOP, text).with_timeout_secs(40);
    page.click_at(centre(&page, "message ok, n1 to c1"));
    page.find("toolbar", "#…");
    page.click("button", "Why?");
    page.find("application", "Space-time diagram…");
    page.wait_for_text("deliver ACK");
    page.screenshot("message-why");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn messages_of_the_selected_operation_play_slowly() {
    let text = "system replication\nuntil backup joined x2\nworkload c1 writes every 500ms\nrun 5s\nworkload c1 off\nrun 1s\n\
                c1 put x 9\nrun 300us";
    let page = Page::open_script(Device::DESKTOP, text).with_timeout_secs(40);
    let slower = |page: &Page| {
        let text = page.text();
        let times = text.lines().find_map(|line| line.split_once(" × slower"));
        times.and_then(|(times, _)| times.parse::<f64>().ok()).unwrap_or_default()
    };
    let operation = "operation put x 9 of c1, pending";
    page.find("button", operation);
    page.wait_until("the speed is shown", |page| slower(page) > 0.0);
    let usual = slower(&page);
    page.click_at(centre(&page, operation));
    page.wait_until("playback slows down", |page| slower(page) > usual * 4.0);
    page.press("Escape");
    page.wait_until("playback returns to its usual speed", |page| slower(page) == usual);
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn on_a_phone_an_operation_is_picked_from_its_clients_list() {
    let page = open_with_completed_and_pending_operation(Device::PHONE);
    let (x, y) = centre(&page, "c1, …");
    page.swipe(&[(x, y)]);
    page.click("button", "put x 1…");
    page.wait_until("it is selected", |page| page.text().contains("c1, ok"));
    page.screenshot("operation-phone");
    page.assert_fits_width();
}
