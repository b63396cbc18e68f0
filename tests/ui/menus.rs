//! An open menu keeps its entries and its place, and a link has sliders.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::gestures::current_script;
use crate::harness::{Element, Page};

const CLUSTER: &str = "system replication\nrun 1s";

fn button_bounds(page: &Page) -> Vec<[f64; 4]> {
    page.select_all(".action-button").iter().map(Element::bounds).collect()
}

pub async fn check_inverses() {
    let page = Page::open_script(CLUSTER).await;
    page.click("button", "n2, …").await;
    let before = button_bounds(&page);

    for (action, inverse) in [("Pause n2", "Resume"), ("Isolate", "Reconnect"), ("Crash", "Restart")] {
        let point = page.get("button", action).centre();
        for expected in [inverse, action] {
            page.click_at(point).await;
            assert_eq!(page.find("button", expected).await.centre(), point, "{expected}");
            assert_eq!(button_bounds(&page), before, "{expected}");
        }
    }
}

pub async fn check_link_sliders() {
    let page = Page::open_script(CLUSTER).await;
    page.click("button", "link n1 n2").await;

    for (name, maximum) in [("Added latency", "10 s"), ("Packet loss", "100 %")] {
        let slider = page.find("slider", name).await;
        assert!(slider.is_topmost(), "{name} is in view");
        slider.focus().await;
        for _ in 0..11 {
            page.press("ArrowRight").await;
            page.wait_for_replies().await;
        }
        assert_eq!(slider.attribute("aria-valuetext").as_deref(), Some(maximum));
    }

    let script = current_script(&page).await;
    assert!(script.contains("slow n1 n2 10s") && script.contains("lose n1 n2 100%"), "{script}");
}

#[wasm_bindgen_test]
async fn an_inverse_takes_the_place_of_its_action() {
    check_inverses().await;
}

#[wasm_bindgen_test]
async fn a_links_latency_and_loss_are_set_by_sliders() {
    check_link_sliders().await;
}

#[wasm_bindgen_test]
async fn a_menu_and_its_list_stay_the_same_during_a_transaction() {
    let page = Page::open_script("system two_phase_commit\nrun 1s\nc1 transfer a b 30").await;
    page.step_until("a participant is in doubt", |page| page.has_status("n1", "in doubt")).await;
    page.click("button", "t1, …").await;
    page.click("button", "More").await;
    let entries = |page: &Page| (page.select(".action-menu").text(), button_bounds(page));
    let before = entries(&page);

    page.step_until("the transaction commits", |page| {
        assert_eq!(entries(page), before);
        page.has_status("n1", "committed")
    })
    .await;

    let abort = page.get("button", "Abort");
    assert!(abort.is_disabled() && abort.attribute("aria-description").is_some());
}

#[wasm_bindgen_test]
async fn a_menu_follows_its_node_once_the_pointer_has_left() {
    let page = Page::open_script(CLUSTER).await;
    page.click("button", "n2, …").await;
    page.hover_at(page.get("button", "Crash").centre()).await;
    let before = button_bounds(&page);

    // Zooming moves the node.
    page.press("+").await;
    assert_eq!(button_bounds(&page), before);

    page.hover_at((5, 5)).await;
    assert_ne!(button_bounds(&page), before);
    assert_menu_is_beside(&page, &page.get("button", "n2, …"));
}

#[wasm_bindgen_test]
async fn healing_takes_the_place_of_a_groups_partition() {
    let page = Page::open_script(CLUSTER).await;
    for name in ["n2, …", "n3, …"] {
        page.get("button", name).focus().await;
        page.press("g").await;
    }

    let point = page.get("button", "Partition from the rest").centre();
    for link in ["link n1 n2, cut", "link n1 n2"] {
        page.click_at(point).await;
        page.find("button", link).await;
    }
}

/// Asserts that the menu is opposite the node's centre, close to the node and clear of it.
#[track_caller]
pub fn assert_menu_is_beside(page: &Page, node: &Element) {
    let menu = page.select(".action-menu-rows");
    let [left, top, width, height] = menu.bounds();
    let [x, y, w, h] = node.bounds();
    let gap = (left - x - w).max(x - left - width).max(top - y - h).max(y - top - height);
    let is_opposite = (left..left + width).contains(&(x + w / 2.0)) || (top..top + height).contains(&(y + h / 2.0));
    assert!(is_opposite && (0.0..20.0).contains(&gap), "{} at {:?}: {:?}", node.name(), node.bounds(), menu.bounds());
}
