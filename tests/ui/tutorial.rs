//! Follows the steps of `docs/guide/tutorial.md` literally.

use std::cell::Cell;

use wasm_bindgen_test::wasm_bindgen_test;

use crate::harness::Page;

/// The part of the tutorial that has not been followed yet.
struct Reader(Cell<&'static str>);

impl Reader {
    /// Reads on to the next text in bold or in code, which must be `text`, and returns it.
    #[track_caller]
    fn next(&self, text: &'static str) -> &'static str {
        let rest = self.0.get();
        let start = rest.find(['*', '`']).expect("the tutorial has another step");
        let quote = if rest[start..].starts_with('*') { "**" } else { "`" };
        let (found, rest) = rest[start + quote.len()..].split_once(quote).expect("a closing quote");
        assert_eq!(found, text, "the tutorial's next step");
        self.0.set(rest);
        text
    }
}

async fn set_mode(page: &Page, reader: &Reader, mode: &'static str) {
    page.click("button", reader.next("Menu")).await;
    page.click("button", reader.next("Options")).await;
    page.choose(&format!("{}…", reader.next("mode")), reader.next(mode)).await;
    page.wait_for_text("Re-ran with the new settings").await;
    page.click("button", "Close").await;
}

#[wasm_bindgen_test]
async fn the_tutorial_loses_a_write_and_explains_it() {
    let (_, steps) = include_str!("../../docs/guide/tutorial.md").split_once("## 1.").expect("a first step");
    let (steps, _) = steps.split_once("## The same on the command line").expect("a last step");
    let reader = Reader(Cell::new(steps));
    let page = Page::open_first_visit("").await;
    let click = async |name| page.click("button", reader.next(name)).await;
    let click_card = async |name| page.click("button", &format!("{}…", reader.next(name))).await;
    let click_node = async |name| page.click("button", &format!("{}, …", reader.next(name))).await;

    click("Scenarios").await;
    click_card("Primary-backup replication: normal operation").await;
    page.find("button", "n1, primary…").await;
    set_mode(&page, &reader, "asynchronous").await;

    click_node("n1").await;
    page.holding(reader.next("Shift"), click_node("c1")).await;
    click("Partition from the rest").await;
    page.wait_until("the status reports the partition", |page| !page.has("image", "Healthy")).await;

    click("Command").await;
    page.type_text(reader.next("c1 put x 2")).await;
    click("Send").await;
    page.find("button", "operation put x 2 of c1, ok").await;

    click_node("n2").await;
    click("Promote").await;
    page.find("image", "Harmed").await;
    click("Heal all").await;
    page.wait_until("n1 steps down", |page| !page.has_status("n1", "primary")).await;
    assert!(page.status().contains("lost"), "{}", page.status());

    click("Why?").await;
    page.wait_until("the mode is a cause", |page| {
        page.query("region", "Why?").is_some_and(|answer| answer.text().contains("asynchronous"))
    })
    .await;
    set_mode(&page, &reader, "synchronous").await;
    assert!(!page.has("region", "Why?") && !page.status().contains("lost"), "{}", page.text());

    click("Share").await;
    page.wait_until("the link is copied", |page| page.clipboard().contains("#v1.")).await;
    let (clock, status) = (page.clock(), page.status());
    page.open_in_new_tab(&format!("?details=off{}", page.fragment())).await;
    page.wait_for_run().await;
    assert_eq!((page.clock(), page.status()), (clock, status));
    assert!(!reader.0.get().contains(['*', '`']), "a step was left out: {}", reader.0.get());
}
