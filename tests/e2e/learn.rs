//! The course's page: a chapter, a challenge, saved progress and navigation.

use serde_json::json;
use worker_api::course::{Address, Source};

use crate::accessibility::assert_accessible;
use crate::page::{Device, Page};
use crate::site::netsplit;

const LATER_VERSION: &str = "netsplit-progress 2\nsomething new";

fn stored(page: &Page, key: &str) -> String {
    page.run_js(&format!("return localStorage.getItem({})", json!(key))).as_str().unwrap_or_default().to_owned()
}

fn count(page: &Page, selector: &str) -> u64 {
    page.run_js(&format!("return document.querySelectorAll({}).length", json!(selector))).as_u64().unwrap_or_default()
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_first_visitor_reads_a_chapter_by_keyboard_and_progress_is_kept() {
    let page = Page::open_at(Device::DESKTOP.reduced_motion(), "");
    page.run_js(&format!("localStorage.setItem('netsplit.progress', {})", json!(LATER_VERSION)));
    page.click("link", "Learn");
    page.wait_for_text("0 of 10 chapters read");
    page.wait_for_text("this version cannot read");
    assert_accessible(&page, "contents");

    page.click("link", "Start with chapter 1");
    page.wait_for_text("Chapter 1 of 10");
    assert_eq!(page.address(), "learn.html#learn=why-distribute");
    let open_step = ".step button, .choice[aria-disabled=false]";
    while count(&page, open_step) > 0 {
        assert_eq!(count(&page, ".chapter-summary"), 0, "the text waits for the reader");
        let passed = count(&page, ".step-passed, .choice.correct");
        page.run_js(&format!("document.querySelector({}).focus()", json!(open_step)));
        page.press("Enter");
        page.run_js("document.querySelector('.replay-notice button')?.click()");
        page.wait_until("the step is passed", |page| count(page, ".step-passed, .choice.correct") == passed + 1);
    }
    page.find("link", "Next chapter…");
    assert_eq!(count(&page, ".diagnostic, .figure-error"), 0);
    assert_accessible(&page, "a whole chapter");

    page.back();
    page.wait_for_text("1 of 10 chapters read");
    page.reload();
    page.find("link", "Continue with chapter 2");
    page.click("button", "中文");
    page.wait_for_text("已读 1/10 章");
    assert_eq!(stored(&page, "netsplit.progress"), LATER_VERSION);
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_challenge_is_solved_on_a_phone_and_its_link_is_graded() {
    let page = Page::open_at(Device::PHONE.dark(), "learn.html#challenge=lose-an-update");
    let run = |threads: &[&str]| {
        for thread in threads {
            page.click("button", &format!("Run one instruction of {thread}"));
        }
    };
    run(&["P", "P", "Q", "Q"]);
    page.wait_for_text("4 of 4 used");
    assert!(page.find("button", "Run one instruction of P").is_disabled());
    page.click("button", "Check");
    page.find("heading", "Not solved yet");
    assert!(!page.text().contains("expected"), "{}", page.text());
    page.click("button", "Show hint 1…");
    page.wait_for_text("Hint 1");
    assert!(!page.text().contains("Hint 2") && !page.has("heading", "Why it works"));
    page.assert_fits_width();
    assert_accessible(&page, "an unsolved challenge");

    // The moves have scrolled behind the pinned cluster, which WebDriver still takes to be in view.
    page.run_js("document.querySelector('.challenge-controls').scrollIntoView({ behavior: 'instant' })");
    page.click("button", "Undo");
    page.wait_for_text("3 of 4 used");
    page.click("button", "Reset");
    page.wait_for_text("0 of 4 used");
    // Not the known solution.
    run(&["Q", "P", "P", "Q"]);
    page.click("button", "Check");
    page.find("heading", "Solved in 4 moves");
    page.find("heading", "Why it works");
    assert_accessible(&page, "a solved challenge");
    assert_eq!(stored(&page, "netsplit.progress"), "netsplit-progress 1\nchallenge lose-an-update 4");

    let link = page.find("textbox", "Link to your solution").value();
    assert!(link.ends_with(&page.address()), "{link}");
    let graded = netsplit().args(["play", &link]).output().expect("it starts");
    assert!(graded.status.success(), "{graded:?}");

    let own = "# Mine\n\nA <b>tag</b>.\n";
    page.go(&format!("learn.html#{}", Address::Chapter(Source::Own(own.to_owned())).fragment()));
    page.wait_for_text("A <b>tag</b>.");
    page.back();
    page.wait_for_text("4 of 4 used");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_result_is_played_before_it_is_judged() {
    let page = Page::open_at(Device::DESKTOP, "learn.html");
    page.find("button", "n2, …");
    page.click("button", "Cut the link to n2");
    page.wait_for_text("Watch the figure");
    page.click("button", "Skip to the result");
    page.wait_for_text("The 30 is gone");

    let chapter = "# Mine\n\n```figure first\n# Caption: First.\nsystem replication\nrun 1s\n# Start\nrun 1s\n```\n\n---\n\n\
        ```figure second\n# Caption: Second.\nsystem replication\nrun 1s\n# Start\nsay \"Before\"\n# Ask\ncrash n3\n\
        run 50ms\nexpect n3 is down\n```\n\n```predict\nDoes n3 crash?\n[x] Yes\n    expect n3 is down\n[ ] No\n```\n";
    page.go(&format!("learn.html#{}", Address::Chapter(Source::Own(chapter.to_owned())).fragment()));
    let down = |page: &Page, name: &str| count(page, &format!("[data-node={name}][aria-label*=', down']"));
    page.click("button", "n2, …");
    page.click("button", "Crash");
    page.wait_until("n2 is down", |page| down(page, "n2") == 1);
    page.click("button", "Continue");
    page.run_js("document.querySelector('.prediction').scrollIntoView({ block: 'end' })");
    page.wait_for_text("Before");
    assert_eq!([down(&page, "n2"), down(&page, "n3")], [1, 0], "the experiment stays, and the action waits");
    page.click("button", "Yes");
    page.wait_for_text("Right.");
    page.wait_until("n3 is down", |page| down(page, "n3") == 1);

    page.go("learn.html#challenge=lose-an-update");
    let hints = |page: &Page| page.has("button", "Show hint…");
    page.wait_until("the challenge is open", hints);
    while hints(&page) {
        page.click("button", "Show hint…");
    }
    page.click("button", "Show the solution");
    page.click("button", "Play this solution");
    page.find("heading", "This is the known solution");
    assert!(!stored(&page, "netsplit.progress").contains("lose-an-update"));
}
