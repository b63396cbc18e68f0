//! Figures on a page of another origin, and the dialog that makes their snippet and exports pictures.

use std::io::{BufRead as _, BufReader, Write as _};
use std::net::TcpListener;
use std::thread;

use base64::{Engine as _, engine::general_purpose::STANDARD};
use serde_json::{Value, json};

use crate::accessibility::assert_accessible;
use crate::page::{Device, Page};

/// Serves one page on another loopback origin until the process ends, and returns its address.
fn serve_host_page(body: &str) -> String {
    let html = format!(
        "<!doctype html><html lang=en><meta charset=utf-8><meta name=viewport content='width=device-width'>\
         <title>A blog</title><link rel=icon href=data:,><body style='margin:0'>{body}"
    );
    let listener = TcpListener::bind(("127.0.0.1", 0)).expect("a free port");
    let address = format!("http://{}/", listener.local_addr().expect("a bound socket has an address"));
    thread::spawn(move || {
        for mut stream in listener.incoming().flatten() {
            BufReader::new(&stream).lines().map_while(Result::ok).take_while(|line| !line.is_empty()).for_each(drop);
            let head = format!("HTTP/1.1 200 OK\r\nContent-Type: text/html\r\nContent-Length: {}\r\n", html.len());
            let _ = write!(stream, "{head}Connection: close\r\n\r\n{html}");
        }
    });
    address
}

/// Makes later commands apply to the frame that a JavaScript expression on the top page yields.
fn enter_frame(page: &Page, expression: &str) {
    leave_frame(page);
    page.wait_until("there is a frame", |page| page.run_js(&format!("return !!({expression})")) == true);
    page.post("frame", &json!({ "id": page.run_js(&format!("return {expression}")) }));
}

fn leave_frame(page: &Page) {
    page.post("frame", &json!({ "id": null }));
}

fn figure_frame(id: &str) -> String {
    format!("document.getElementById('{id}').shadowRoot?.querySelector('iframe')")
}

/// Returns the button, link or checkbox label whose name starts with `name`. The accessibility tree does not reach into
/// frames.
fn control(page: &Page, name: &str) -> Value {
    page.run_js(&format!(
        "return [...document.querySelectorAll('button:enabled:not([aria-disabled]), a, label')].find((one) =>
             one.checkVisibility() && (one.ariaLabel ?? one.innerText).trim().startsWith({})) ?? null",
        json!(name)
    ))
}

#[track_caller]
fn wait_for_control(page: &Page, name: &str) {
    page.wait_until(&format!("there is a control `{name}`"), |page| !control(page, name).is_null());
}

#[track_caller]
fn wait_until_down(page: &Page, node: &str) {
    let script =
        format!("return !!document.querySelector(`.hit-target[aria-label^='{node}, '][aria-label*=', down']`)");
    page.wait_until(&format!("{node} is down"), |page| page.run_js(&script) == true);
}

#[track_caller]
pub fn click(page: &Page, name: &str) {
    wait_for_control(page, name);
    let element = control(page, name);
    let id = element.as_object().and_then(|reference| reference.values().next()?.as_str()).expect("an element");
    page.post(&format!("element/{id}/click"), &json!({}));
}

pub fn set_field(page: &Page, selector: &str, value: &str) {
    page.run_js(&format!(
        "const field = document.querySelector({}); field.value = {};
         field.dispatchEvent(new Event('change', {{ bubbles: true }}))",
        json!(selector),
        json!(value)
    ));
}

fn clock(page: &Page) -> f64 {
    let reading = page.run_js("return parseFloat(document.querySelector('.clock-time')?.textContent)");
    reading.as_f64().unwrap_or_default()
}

/// Clicks a button of the Export section and returns the file that it saves.
pub fn download(page: &Page, button: &str) -> Vec<u8> {
    page.run_js(
        "window.saved = null;
         window.makeUrl ??= URL.createObjectURL;
         URL.createObjectURL = (blob) => {
             const reader = new FileReader();
             reader.onload = () => window.saved = reader.result.split(',')[1];
             reader.readAsDataURL(blob);
             return window.makeUrl.call(URL, blob);
         };
         parent.HTMLAnchorElement.prototype.click = () => {}",
    );
    click(page, button);
    page.wait_until("the file is saved", |page| page.run_js("return !!window.saved") == true);
    STANDARD.decode(page.run_js("return window.saved").as_str().unwrap_or_default()).expect("base64")
}

/// Waits for some animation frames of the top page, in which a visible figure would have done work.
fn wait_for_frames(page: &Page) {
    leave_frame(page);
    page.run_js_async(
        "let left = 6;
         const next = () => left-- ? requestAnimationFrame(next) : arguments[arguments.length - 1]();
         next()",
    );
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn figures_work_on_a_narrow_page_of_another_origin() {
    let mut page = Page::open_at(Device { width: 360, density: 1, is_phone: false, ..Device::PHONE }, "embed.js");
    page.expect_console_errors();
    let script = page.run_js("return location.href");
    let host = serve_host_page(&format!(
        "<script src={script} async></script>
         <netsplit-figure id=first scenario=replication/opening from=1s to=1.2s autoplay theme=dark allow='crash cut'
             caption='One <b>primary</b>'></netsplit-figure>
         <div style='height:3000px'></div>
         <netsplit-figure id=second lang=zh show=timeline option='latency: 1ms 40ms' button='Split: isolate n1'>
             <script type=text/plain>
                 # Inline
                 system replication
                 run 2s
             </script>
         </netsplit-figure>"
    ));
    // A document that is a script has no icon, which the browser reports.
    page.console_errors();
    page.post("url", &json!({ "url": host }));

    enter_frame(&page, &figure_frame("first"));
    wait_for_control(&page, "Play again");
    assert_eq!(clock(&page), 1.2, "it played by itself, and paused at the end of its range");
    assert!(page.text().contains("One <b>primary</b>"));
    assert_eq!(page.run_js("return document.documentElement.dataset.theme"), "dark");
    page.assert_fits_width();
    let overflow = "return document.getElementById('figure').offsetHeight - innerHeight";
    page.wait_until("the frame is as high as the figure", |page| page.run_js(overflow) == 0);

    let boxes =
        "return [...document.querySelectorAll('.figure, canvas')].map((one) => one.getBoundingClientRect().toJSON())";
    let before = page.run_js(boxes);
    click(&page, "n1, ");
    wait_for_control(&page, "Crash");
    assert_eq!(page.run_js(boxes), before, "the actions resize nothing");
    assert!(control(&page, "Isolate").is_null(), "only the allowed actions are offered");
    assert_accessible(&page, "a figure with a selected node");
    click(&page, "Crash");
    wait_until_down(&page, "n1");
    page.wait_until("the figure plays on after the move", |page| clock(page) > 1.2);
    assert_eq!(page.run_js(boxes), before, "the sentences resize nothing");
    let link = page.run_js("const link = document.querySelector('a.open'); link.focus(); return link.href");
    let (site, fragment) = link.as_str().and_then(|link| link.split_once("?details=off#")).expect("a link to the run");
    assert_eq!(json!(format!("{site}embed.js")), script);
    assert!(worker_api::share::unpack(fragment).expect("a valid link").contains("crash n1"));

    leave_frame(&page);
    assert_eq!(page.run_js(&format!("return {}", figure_frame("second"))), Value::Null, "it is not loaded off screen");
    page.run_js("document.getElementById('second').scrollIntoView()");
    enter_frame(&page, &figure_frame("second"));
    click(&page, "40ms");
    let chosen = "return document.querySelector('.figure-switch [aria-pressed=true]').innerText";
    page.wait_until("the figure runs with the option", |page| page.run_js(chosen) == "40ms");
    click(&page, "Split");
    wait_for_control(&page, "撤销");
    click(&page, "重置");
    page.wait_until("the reader's changes are gone", |page| page.run_js(chosen) != "40ms" && clock(page) == 0.0);
    assert!(page.text().contains("Inline"));
    let transferred = page.run_js(
        "return performance.getEntriesByType('resource')
             .find((entry) => entry.name.endsWith('figure_bg.wasm')).transferSize",
    );
    assert!(
        transferred.as_u64().is_some_and(|bytes| bytes < 1_000),
        "the second figure downloaded {transferred} bytes"
    );

    enter_frame(&page, &figure_frame("first"));
    assert!(!control(&page, "Pause").is_null(), "the first figure is still set to play");
    page.run_js(
        "window.work = 0;
         for (const [owner, name] of [[window, 'requestAnimationFrame'], [Worker.prototype, 'postMessage']]) {
             const original = owner[name];
             owner[name] = function (...values) { window.work++; return original.apply(this, values); };
         }",
    );
    wait_for_frames(&page);
    enter_frame(&page, &figure_frame("first"));
    assert_eq!(page.run_js("return window.work"), 0, "it does no work off screen");
    leave_frame(&page);
    page.run_js("scrollTo(0, 0)");
    enter_frame(&page, &figure_frame("first"));
    page.wait_until("the figure continues on screen", |page| page.run_js("return window.work > 0") == true);

    leave_frame(&page);
    page.run_js(&format!(
        "window.old = {}; document.getElementById('first').setAttribute('to', 'soon')",
        figure_frame("first")
    ));
    page.wait_until("the frame is replaced", |page| page.run_js("return window.old.isConnected") == false);
    enter_frame(&page, &figure_frame("first"));
    page.wait_for_text("soon is not a time");
    leave_frame(&page);
    assert_eq!(page.console_errors(), [""; 0]);
}

/// Slow cases, which only `cargo xtask test --all` runs.
mod extended {
    use super::*;

    #[test]
    #[ignore = "needs the built page: `cargo xtask e2e`"]
    fn share_gives_a_snippet_and_exports_pictures() {
        let script = "system replication\nworkload c1 writes every 1s\nrun 1s\ncrash n2\nrun 200ms\nplayhead 1.2s\n";
        let page = Page::open_at(Device::DESKTOP, &format!("#{}", worker_api::share::pack(script)));
        wait_until_down(&page, "n2");
        for button in ["Menu", "Embed or export"] {
            page.find("button", button).focus();
            page.press("Enter");
        }
        enter_frame(&page, "document.querySelector('.share-dialog iframe')");
        wait_until_down(&page, "n2");
        page.wait_until("the preview shows the shared moment", |page| clock(page) == 1.2);
        assert_accessible(&page, "Embed or export");

        let png = download(&page, "Save PNG");
        assert_eq!((&png[1..4], &png[16..24]), (&b"PNG"[..], &[0, 0, 6, 64, 0, 0, 4, 96][..]), "1600 by 1120 pixels");
        let svg = String::from_utf8(download(&page, "Save SVG")).expect("UTF-8");
        let texts = page.run_js(&format!(
            "const svg = new DOMParser().parseFromString({}, 'image/svg+xml');
             if (svg.querySelector('parsererror')) return [];
             return [...svg.querySelectorAll('text')].map((text) => text.textContent)",
            json!(svg)
        ));
        for text in ["n1", "n3", "1.200 s"] {
            assert!(texts.as_array().is_some_and(|texts| texts.contains(&json!(text))), "no {text} in {texts}");
        }

        set_field(&page, "#to", "20s");
        click(&page, "Save GIF");
        page.wait_until("there is a progress bar", |page| {
            page.run_js("return !!document.querySelector('progress')") == true
        });
        click(&page, "Cancel");
        page.wait_for_text("Cancelled.");
        set_field(&page, "#from", "990ms");
        set_field(&page, "#to", "1.01s");
        let gif = STANDARD.encode(download(&page, "Save GIF"));
        let decoded = page.run_js_async(&format!(
            "const data = Uint8Array.from(atob('{gif}'), (char) => char.charCodeAt());
             const decoder = new ImageDecoder({{ type: 'image/gif', data }});
             decoder.completed.then(() => decoder.decode()).then(({{ image }}) =>
                 arguments[arguments.length - 1]([image.displayWidth, decoder.tracks.selectedTrack.frameCount > 2]))"
        ));
        assert_eq!(decoded, json!([800, true]));

        set_field(&page, "#extra", "board");
        click(&page, "Loop");
        let snippet =
            || page.run_js("return document.querySelector('textarea').value").as_str().unwrap_or_default().to_owned();
        let ending = "from=\"990ms\" to=\"1.01s\" show=\"board\" loop></netsplit-figure>";
        page.wait_until("the snippet has the choices", |_| snippet().ends_with(ending));
        assert!(snippet().contains("/embed.js\" async></script>\n<netsplit-figure link=\"v1."));
        click(&page, "iframe");
        page.wait_until("the snippet is a frame", |_| snippet().contains("/figure.html#link=v1."));
        page.run_js("setTimeout(() => dispatchEvent(new KeyboardEvent('keydown', { key: 'Escape' })), 100)");
        leave_frame(&page);
        let is_closed = "return !document.querySelector('.share-dialog') && document.activeElement.ariaLabel == 'Menu'";
        page.wait_until("the dialog is closed and its button has the focus", |page| page.run_js(is_closed) == true);
    }
}
