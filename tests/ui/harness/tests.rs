//! Tests of the harness itself.

use wasm_bindgen_test::wasm_bindgen_test;

use super::input::clickable_point;
use super::{Page, bindings, unmount};

/// Replaces the app by `html`.
async fn page_with(html: &str) -> Page {
    let page = Page::open().await;
    unmount();
    page.select("body").0.insert_adjacent_html("beforeend", &format!("<div>{html}</div>")).expect("valid HTML");
    page
}

#[wasm_bindgen_test]
async fn elements_are_found_by_role_and_name() {
    let page = page_with(
        "<button>Go</button> <button hidden>Hidden</button> <button aria-label='n1, leading'>*</button>
         <label>Seed <input value=1></label> <dialog><button>Close</button></dialog>",
    )
    .await;
    assert_eq!(page.names("button"), ["Go", "n1, leading"]);
    assert!(page.has("button", "n1, …") && !page.has("button", "n1") && !page.has("button", "n2, …"));
    assert_eq!(page.value("Seed"), "1");
    page.run_js("document.querySelector('dialog').showModal()");
    assert_eq!(page.names("button"), ["Close"]);
}

#[wasm_bindgen_test]
async fn a_hidden_disabled_or_covered_element_cannot_be_clicked() {
    let page = page_with("<button>Go</button> <button hidden>Hidden</button> <button disabled>Stop</button>").await;
    let point = |selector| clickable_point(&page.select(selector));
    assert_eq!(point("button[hidden]"), Err("it is hidden".to_owned()));
    assert_eq!(point("button[disabled]"), Err("it is disabled".to_owned()));
    assert!(point("button").is_ok());
    page.run_js("document.body.appendChild(document.createElement('p')).style = 'position: fixed; inset: -50px'");
    assert!(point("button").is_err_and(|reason| reason.starts_with("it is covered by <p")));
}

#[wasm_bindgen_test]
async fn errors_of_the_page_and_its_workers_are_collected() {
    let page = Page::open().await;
    page.run_js(
        "console.error('logged');
         setTimeout(() => { throw new Error('thrown') });
         location.reload();
         const worker = new Worker();
         worker.onerror = (event) => event.preventDefault();
         worker.onmessage = () => worker.postMessage(null);",
    );
    let mut errors = String::new();
    for _ in 0..400 {
        errors += &bindings::take_errors().join("\n");
        if ["logged", "thrown", "tried to load", "in a worker"].iter().all(|part| errors.contains(part)) {
            return;
        }
        bindings::sleep(50).await;
    }
    panic!("an error is missing in: {errors}");
}
