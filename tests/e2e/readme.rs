//! Makes the README's animation with the page's own export: `cargo xtask shots --readme`.

use std::fs;

use crate::embedding::{download, set_field};
use crate::page::{Device, Page};
use crate::site::root;

const FIGURE: &str = "scenario=zab/minority_partition";
const SPEED: &str = "2";
const MAX_BYTES: usize = 1_500_000;

#[test]
#[ignore = "rewrites docs/animation.gif: `cargo xtask shots --readme`"]
fn animations() {
    let page = Page::open_at(Device::DESKTOP, &format!("share.html#lang=en&{FIGURE}")).with_timeout_secs(240);
    page.find("button", "Save GIF");
    set_field(&page, "select[aria-label=Speed]", SPEED);
    let gif = download(&page, "Save GIF");
    assert!(gif.len() < MAX_BYTES, "the animation has {} bytes", gif.len());
    fs::write(root().join("docs/animation.gif"), gif).expect("docs can be written");
}
