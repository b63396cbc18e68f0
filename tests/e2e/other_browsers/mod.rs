//! One tour in each of Firefox and WebKit, under the content security policy of `netsplit open`.

mod browser;

use self::browser::{Browser, wait};
use crate::site::Site;

const NODE: &str = "//*[starts-with(@aria-label, 'n2, ')]";
const CRASHED_NODE: &str = "//*[starts-with(@aria-label, 'n2, ') and contains(@aria-label, 'down')]";

#[test]
#[ignore = "needs the built page: `cargo xtask test firefox`"]
fn firefox_crashes_a_node_shares_and_exports() {
    tour(&Browser::firefox());
}

#[test]
#[ignore = "needs the built page: `cargo xtask test webkit`"]
fn webkit_crashes_a_node_shares_and_exports() {
    tour(&Browser::webkit());
}

fn tour(browser: &Browser) {
    browser.go(&format!("{}#replication/opening", Site::start().address));
    browser.press(NODE, "k");
    browser.find(CRASHED_NODE);

    browser.click("Share");
    let link = wait("the link", || {
        browser.run_js("return location.href").as_str().filter(|url| url.contains("#v1.")).map(str::to_owned)
    });
    browser.go("about:blank");
    browser.go(&link);
    browser.find(CRASHED_NODE);

    browser.click("Menu");
    browser.click("Embed or export");
    browser.enter_frame("//dialog/iframe");
    browser.find(CRASHED_NODE);

    browser.click("Save PNG");
    let png = browser.downloaded("replication-run.png", b"IEND\xae\x42\x60\x82");
    assert_eq!((&png[1..4], &png[16..24]), (&b"PNG"[..], &[0, 0, 6, 64, 0, 0, 4, 96][..]), "1600 by 1120 pixels");

    browser.click("Save SVG");
    let svg = browser.downloaded("replication-run.svg", b"</svg>");
    assert!(String::from_utf8_lossy(&svg).contains(">n2<"), "the picture names the node");
}
