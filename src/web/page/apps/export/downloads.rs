//! The Export section: the buttons for PNG, SVG and GIF, and the animation's progress.

use std::cell::Cell;
use std::rc::Rc;

use stage::paint::RenderOptions;
use stage::placement::layout::Screen;
use ui_strings::{Strings, fill, format};
use wasm_bindgen_futures::spawn_local;
use web_sys::HtmlSelectElement;
use worker_api::frame::Position;
use yew::{Callback, Html, NodeRef, Properties, component, html, use_memo, use_node_ref, use_state_eq};

use super::animation::Animation;
use super::picture;
use super::picture::Raster;
use super::strings::ExportStrings;
use crate::model::shared_view::SharedView;
use crate::platform::download::download_bytes;
use crate::runtime::driver::Driver;
use crate::ui::widgets::icons::{Icon, icon};

const PNG_SCALE: f64 = 2.0;
/// The first of each is the default.
const GIF_WIDTHS: [u32; 3] = [800, 600, 1200];
const GIF_SPEEDS: [u32; 3] = [1, 2, 4];

#[derive(Properties, PartialEq)]
pub struct DownloadsProps {
    pub strings: &'static Strings,
    /// The preview's driver, once it has a run.
    pub driver: Option<Rc<Driver>>,
    pub range: (Position, Position),
    pub on_busy: Callback<bool>,
}

#[component]
pub fn Downloads(DownloadsProps { strings, driver, range, on_busy }: &DownloadsProps) -> Html {
    let own = ExportStrings::of(strings);
    let (width, speed) = (use_node_ref(), use_node_ref());
    let status = use_state_eq(String::new);
    let percent = use_state_eq(|| None::<u32>);
    let is_cancelled = use_memo((), |()| Cell::new(false));
    let save_image = |extension: &'static str| {
        let (driver, status) = (driver.clone(), status.setter());
        Callback::from(move |_| {
            let Some((driver, view)) = driver.clone().zip(driver.as_ref().and_then(|driver| driver.view())) else {
                return;
            };
            let (status, view, options) = (status.clone(), SharedView(view), render_options(&driver));
            spawn_local(async move {
                let (media_type, bytes) = match extension {
                    "svg" => ("image/svg+xml", picture::svg(&view, &options).await.map(String::into_bytes)),
                    _ => ("image/png", png(&view, &options)),
                };
                let saved = bytes.map(|bytes| save(own, &driver, extension, media_type, &bytes));
                status.set(saved.unwrap_or_else(|| own.cannot_draw.to_owned()));
            });
        })
    };
    let save_or_cancel_gif = {
        let (driver, (from, to), on_busy) = (driver.clone(), *range, on_busy.clone());
        let (width, speed, status, percent) = (width.clone(), speed.clone(), status.setter(), percent.clone());
        Callback::from(move |_| {
            is_cancelled.set(percent.is_some());
            let Some(driver) = driver.clone().filter(|_| percent.is_none()) else { return };
            let (width, speed) = (selected(&width, GIF_WIDTHS), selected(&speed, GIF_SPEEDS));
            let animation = Animation { from, to, width, speed, options: render_options(&driver) };
            let (status, percent, is_cancelled, on_busy) =
                (status.clone(), percent.setter(), is_cancelled.clone(), on_busy.clone());
            driver.set_playing(false);
            status.set(String::new());
            percent.set(Some(0));
            on_busy.emit(true);
            spawn_local(async move {
                let on_progress = |fraction: f64| {
                    percent.set(Some((fraction * 100.0) as u32));
                    !is_cancelled.get()
                };
                status.set(match animation.render(&driver, on_progress).await {
                    Ok(Some(bytes)) => save(own, &driver, "gif", "image/gif", &bytes),
                    Ok(None) => own.cancelled.to_owned(),
                    Err(error) => error,
                });
                percent.set(None);
                on_busy.emit(false);
            });
        })
    };
    let is_off = driver.is_none();
    let select = |node: &NodeRef, label: &'static str, values: [u32; 3], unit: &str| {
        let option = |value: u32| {
            html! {
                <option value={value.to_string()} selected={value == values[0]}>{ format!("{value}{unit}") }</option>
            }
        };
        html! { <select ref={node.clone()} aria-label={label} title={label}>{ for values.map(option) }</select> }
    };
    html! {
        <section class="share-export">
            <h2>{ own.export }</h2>
            <div class="share-row">
                <span>{ own.image }</span>
                <button class="button-outlined" disabled={is_off} onclick={save_image("png")}>
                    { icon(Icon::Download) }
                    { fill(own.save, &[&"PNG"]) }
                </button>
                <button class="button-outlined" disabled={is_off} onclick={save_image("svg")}>
                    { icon(Icon::Download) }
                    { fill(own.save, &[&"SVG"]) }
                </button>
            </div>
            <div class="share-row">
                <span>{ own.animation }</span>
                { select(&width, own.width, GIF_WIDTHS, " px") }
                { select(&speed, strings.speed, GIF_SPEEDS, "×") }
                <button class="button-outlined" disabled={is_off} onclick={save_or_cancel_gif}>
                    if percent.is_some() {
                        { icon(Icon::Cross) }
                        { own.cancel }
                    } else {
                        { icon(Icon::Download) }
                        { fill(own.save, &[&"GIF"]) }
                    }
                </button>
            </div>
            <div class="share-row share-status">
                if let Some(percent) = *percent {
                    <progress max="100" value={percent.to_string()} aria-label={own.rendering}></progress>
                    <code>{ format!("{percent}%") }</code>
                }
                <p role="status">{ (*status).clone() }</p>
            </div>
        </section>
    }
}

/// The preview's language and moved nodes, without its selection and pointer.
fn render_options(driver: &Driver) -> RenderOptions {
    let strings = driver.renderer.options.borrow().strings;
    let arrangement = driver.arrangement();
    // The phone layout reserves the least space for controls, which a picture does not have.
    RenderOptions { screen: Screen::Phone, reduced_motion: true, arrangement, ..RenderOptions::new(strings) }
}

fn png(view: &SharedView, options: &RenderOptions) -> Option<Vec<u8>> {
    let mut raster = Raster::new(PNG_SCALE)?;
    raster.paint(view, options, 0.0);
    raster.png()
}

fn selected(select: &NodeRef, values: [u32; 3]) -> u32 {
    select.cast::<HtmlSelectElement>().and_then(|select| select.value().parse().ok()).unwrap_or(values[0])
}

/// Downloads a file that is named after the run, and returns the message that says so.
fn save(own: &ExportStrings, driver: &Driver, extension: &str, media_type: &str, bytes: &[u8]) -> String {
    let scenario = driver.view().map(|view| view.run.scenario.clone()).filter(|name| !name.is_empty());
    let name = format!("{}-{}.{extension}", driver.system(), scenario.as_deref().unwrap_or("run"));
    download_bytes(&name, media_type, bytes);
    fill(own.saved, &[&name, &format::bytes(bytes.len() as u64)])
}
