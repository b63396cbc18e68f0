//! The board on a phone, where it shares the stage's place.

use crate::page::{Device, Page};

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn one_tap_shows_the_board_and_a_selection_does_not_hide_it() {
    let page = Page::open_script(Device::PHONE, "system raft\nuntil elected\n");
    let is_shown = |page: &Page| page.run_js("return document.querySelector('.board').offsetHeight > 0") == true;
    let toggle = page.find("button", "Raft log");
    assert!(!is_shown(&page));
    toggle.click();
    page.wait_until("the board is shown", is_shown);
    page.run_js("document.querySelector('.board-node').click()");
    page.wait_until("n1 is selected", |page| {
        page.run_js("return !!document.querySelector('.board-node.selected')") == true
    });
    assert!(is_shown(&page));
    page.assert_fits_width();
    page.click("button", "Cluster");
    page.wait_until("the cluster is shown again", |page| !is_shown(page));
}
