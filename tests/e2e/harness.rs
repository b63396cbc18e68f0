//! Tests of the harness itself, on a page of simple controls.

use std::cell::RefCell;

use crate::page::{Device, Page};

/// Replaces the page by one control of each kind, and a log of their events.
fn page_of_controls() -> Page {
    let page = Page::open(Device::DESKTOP);
    page.find("heading", "Netsplit");
    page.run_js(
        "document.body.innerHTML = `
            <button id=go>Go</button> <button disabled>Stop</button> <button aria-label='Split the net'>✂</button>
            <label>Seed <input id=seed value=1></label> <button hidden>Hidden</button>
            <svg width=40 height=40><circle role=button aria-label='n1, leading' tabindex=0 cx=20 cy=20 r=20 /></svg>
            <div id=pad style='position:fixed; left:100px; top:300px; width:200px; height:200px'></div>
            <p id=log role=status></p>`;
         const log = document.getElementById('log');
         const record = (text) => log.textContent += text + '; ';
         document.getElementById('go').onclick = () => setTimeout(() => record('went'), 200);
         document.querySelector('circle').onclick = () => record('circle');
         document.onkeydown = (e) =>
             record((e.shiftKey && e.key != 'Shift' ? 'shift ' : '') + e.key.replace(' ', 'space'));
         document.getElementById('seed').onkeydown = (e) => e.stopPropagation();
         const pad = document.getElementById('pad');
         const at = (e) => `${e.type.slice(7)} ${e.clientX} ${e.clientY}`;
         pad.onpointerdown = pad.onpointerup = (e) => record(at(e));
         pad.onpointerenter = () => record('enter');",
    );
    page
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn elements_are_found_by_role_and_name() {
    let page = page_of_controls();
    let names: Vec<String> = page.all("button").into_iter().map(|button| button.name).collect();
    assert_eq!(names, ["Go", "Stop", "Split the net", "n1, leading"]);
    assert!(page.find("button", "Stop").is_disabled());
    assert!(!page.find("button", "Go").is_disabled());
    assert_eq!(page.find("button", "Split the net").text(), "✂");
    assert_eq!(page.find("button", "n1, leading").attribute("tabindex").as_deref(), Some("0"));
    assert_eq!(page.find("button", "n1, …").bounds()[2], 40.0);
    assert!(!page.has("button", "n1") && !page.has("button", "n2, …"));
    assert!(!page.has("button", "Hidden") && page.has("textbox", "Seed"));
    assert!(page.unnamed_controls().is_empty());
    page.run_js("document.getElementById('go').textContent = ''");
    assert_eq!(page.unnamed_controls(), ["button"]);

    // Choosing waits for an option that loads later.
    page.run_js(
        "document.body.innerHTML = '<select id=list aria-label=Bug><option value=none>None</option></select>';
         setTimeout(() => document.getElementById('list').add(new Option('Late', 'late')), 1000);",
    );
    page.choose("Bug", "late");
    assert_eq!(page.find("combobox", "Bug").value(), "late");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn mouse_and_keyboard_input_reach_the_page() {
    let page = page_of_controls();
    page.click("button", "Go");
    page.wait_for_text("went;");
    page.find("button", "n1, leading").click();
    page.wait_for_text("circle;");
    page.press("k");
    page.press("Shift+ArrowRight");
    page.press("Space");
    page.wait_for_text("k; Shift; shift ArrowRight; space;");
    page.fill("textbox", "Seed", "42");
    let seed = page.find("textbox", "Seed");
    seed.focus();
    page.type_text("7");
    assert_eq!(seed.value(), "427");
    page.run_js("document.getElementById('log').textContent = ''");
    page.hover_at((150, 350));
    page.drag((150, 350), (250, 450));
    page.click_at((110, 310));
    page.wait_for_text("enter; down 150 350; up 250 450; down 110 310; up 110 310;");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn navigation_reload_and_back_work() {
    let page = Page::open_at(Device::PROJECTOR, "?seed=1#zab/opening");
    assert_eq!(page.address(), "?seed=1#zab/opening");
    page.go("index.html");
    page.reload();
    page.find("heading", "Netsplit");
    assert_eq!(page.address(), "index.html");
    page.back();
    page.wait_until("the first address is back", |page| page.address() == "?seed=1#zab/opening");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn console_errors_are_collected() {
    let mut page = Page::open(Device::DESKTOP);
    page.find("heading", "Netsplit");
    assert_eq!(page.console_errors(), [""; 0]);
    page.expect_console_errors();
    page.run_js("console.error('on purpose'); fetch('no-such-file')");
    page.run_js("new Image().src = 'http://127.0.0.1:1/elsewhere'");
    page.run_js("new Worker('start.js', { type: 'module' })");
    let errors = RefCell::new(String::new());
    page.wait_until("an error, a missing file, a CSP violation and a failing worker are logged", |page| {
        errors.borrow_mut().push_str(&page.console_errors().join("\n"));
        ["on purpose", "404", "Content Security Policy", "document is not defined"]
            .iter()
            .all(|part| errors.borrow().contains(part))
    });
}
