//! The glossary tooltip. It opens on hover, touch or focus of any element with a `data-says` attribute.

use gloo::events::{EventListener, EventListenerOptions};
use js_sys::{Function, Reflect};
use wasm_bindgen::JsCast;
use web_sys::{Element, Event, HtmlElement, KeyboardEvent};
use yew::{Html, component, html, use_effect_with, use_node_ref, use_state_eq};

/// The distance between a term and its tooltip.
const GAP_PX: f64 = 6.0;
const WINDOW_MARGIN_PX: f64 = 12.0;
const WIDTH_PX: f64 = 320.0;

#[derive(Clone, PartialEq)]
struct TooltipContent {
    definition: String,
    style: String,
}

impl TooltipContent {
    /// Places the tooltip below the term, or above it in the lowest part of the window.
    fn for_term(term: &Element) -> Option<TooltipContent> {
        let definition = term.get_attribute("data-says")?;
        let root = gloo::utils::document().document_element()?;
        let (width, height) = (f64::from(root.client_width()), f64::from(root.client_height()));
        let bounds = term.get_bounding_client_rect();
        let left = bounds.left().min(width - WIDTH_PX - WINDOW_MARGIN_PX).max(WINDOW_MARGIN_PX);
        let position = if bounds.bottom() < height * 0.7 {
            format!("top:{:.0}px", bounds.bottom() + GAP_PX)
        } else {
            format!("bottom:{:.0}px", height - bounds.top() + GAP_PX)
        };
        Some(TooltipContent { definition, style: format!("left:{left:.0}px;{position}") })
    }
}

fn term(event: &Event) -> Option<Element> {
    event.target()?.dyn_into::<Element>().ok()?.closest("[data-says]").ok()?
}

#[component]
pub fn Tooltip() -> Html {
    let content = use_state_eq(|| None::<TooltipContent>);
    let popover = use_node_ref();
    {
        let content = content.setter();
        use_effect_with((), move |()| {
            let document = gloo::utils::document();
            let listen = |name: &'static str, content_for: fn(&Event) -> Option<TooltipContent>| {
                let content = content.clone();
                let options = EventListenerOptions::run_in_capture_phase();
                EventListener::new_with_options(&document, name, options, move |event| content.set(content_for(event)))
            };
            let content_for = |event: &Event| term(event).as_ref().and_then(TooltipContent::for_term);
            let listeners = [
                listen("pointerover", content_for),
                listen("focusin", content_for),
                listen("focusout", |_| None),
                listen("scroll", |_| None),
            ];
            let keys = {
                let content = content.clone();
                EventListener::new(&document, "keydown", move |event| {
                    if event.dyn_ref::<KeyboardEvent>().is_some_and(|press| press.key() == "Escape") {
                        content.set(None);
                    }
                })
            };
            move || drop((listeners, keys))
        });
    }
    {
        let popover = popover.clone();
        use_effect_with((*content).clone(), move |content| {
            if let Some(element) = popover.cast::<HtmlElement>() {
                // Reopening moves the popover above any dialog that was opened since.
                call_if_supported(&element, "hidePopover");
                if content.is_some() {
                    call_if_supported(&element, "showPopover");
                }
            }
        });
    }
    let (style, definition) =
        content.as_ref().map(|content| (content.style.clone(), content.definition.clone())).unwrap_or_default();
    html! { <div class="tooltip" popover="manual" role="tooltip" ref={popover} {style}>{ definition }</div> }
}

/// Calls a method of the Popover API if the browser has it. Otherwise the tooltip stays in the normal stacking order.
fn call_if_supported(element: &HtmlElement, name: &str) {
    if let Some(function) = Reflect::get(element, &name.into()).ok().and_then(|found| found.dyn_into::<Function>().ok())
    {
        let _ = function.call0(element);
    }
}
