//! The stage (cluster view): a canvas that the driver paints, with real buttons over it for keyboards, screen readers
//! and tests.
//!
//! The crate `stage` lays it out and draws it; [`input`] handles gestures and the buttons. Nothing else covers the
//! canvas: its parent places the [`Clock`], the [`Toolbar`] and the [`Legend`] around it.

mod clock;
mod hint_ring;
pub mod input;
mod legend;
mod registry_button;

use std::rc::Rc;

use gloo::events::EventListener;
use js_sys::Reflect;
use stage::gesture::Tool;
use stage::links::drawn_links;
use stage::placement::arrangement::Arrangement;
use stage::placement::hit_test::Hit;
use stage::placement::layout::{Layout, Roster, Screen, magnification};
use stage::selection::Selection;
use ui_strings::Strings;
use ui_strings::glossary::Glossary;
use wasm_bindgen::JsCast;
use web_sys::{EventTarget, HtmlCanvasElement};
use yew::{
    AttrValue, Callback, Html, NodeRef, Properties, classes, component, hook, html, use_context, use_effect_with,
    use_memo, use_node_ref, use_state_eq,
};

pub use self::clock::Clock;
use self::input::action_menu::ActionMenu;
use self::input::hit_targets::HitTargets;
pub use self::input::toolbar::Toolbar;
use self::input::{InputProps, use_pointer_input};
pub use self::legend::Legend;
use crate::model::intent::Intent;
use crate::model::shared_view::SharedView;
use crate::model::tour::Hint;
use crate::platform::hooks::{use_media_query, use_size};
use crate::runtime::driver::Driver;

#[derive(Properties, PartialEq)]
pub struct StageProps {
    pub driver: Rc<Driver>,
    pub view: Option<SharedView>,
    pub selection: Option<Selection>,
    pub is_playing: bool,
    pub strings: &'static Strings,
    pub is_narrow: bool,
    /// Whether a worker is starting.
    pub is_starting: bool,
    /// The HTML to show until there is a run.
    pub first_picture: Option<AttrValue>,
    pub tool: Tool,
    pub arrangement: Arrangement,
    pub hint: Option<Hint>,
    /// The stage's accessible name, on a page with two stages.
    #[prop_or_default]
    pub name: Option<AttrValue>,
    /// Whether to use the projector's larger layout.
    pub projected: bool,
    pub on_intent: Callback<Intent>,
}

#[component]
pub fn Stage(props: &StageProps) -> Html {
    let StageProps {
        driver,
        view,
        selection,
        is_playing,
        strings,
        is_narrow,
        is_starting,
        first_picture,
        tool,
        arrangement,
        name,
        projected,
        on_intent,
        ..
    } = props;
    let stage_ref = use_node_ref();
    let size = use_size(&stage_ref);
    let glossary = use_context::<Glossary>().unwrap_or_default();
    let hover = use_state_eq(|| None::<Hit>);
    let screen = use_screen(size, *is_narrow, *projected);
    let canvas_ref = use_canvas(driver, size, screen);
    let zoom = magnification(screen, size.0);

    // Memoized, since a layout caches its routes, and messages do not affect it.
    let roster = view.as_ref().map(|view| Roster::of(&view.frame)).unwrap_or_default();
    let plain =
        use_memo((roster, size, screen, arrangement.sketch.clone()), |(roster, (width, height), screen, sketch)| {
            Layout::sketched(*screen, roster, (width / zoom, height / zoom), sketch)
        });
    let layout = use_memo((plain, arrangement.clone()), |(plain, arrangement)| (**plain).clone().arranged(arrangement));
    let layout = (*layout).clone();
    let links = view.as_ref().map(|view| drawn_links(&view.frame, &layout, *selection)).unwrap_or_default();
    let handles = {
        let pairs = links.iter().map(|drawn| (drawn.link.a, drawn.link.b)).collect::<Vec<_>>();
        use_memo((layout.clone(), pairs), |(layout, pairs)| layout.handles(pairs.iter().copied()))
    };

    let on_hover = {
        let (driver, hover) = (driver.clone(), hover.setter());
        Callback::from(move |hit| {
            // Shortcuts read the driver's copy, and a key press can arrive before the next render.
            driver.update_options(|options| options.hover = hit);
            hover.set(hit);
        })
    };
    use_pointer_input(
        &stage_ref,
        InputProps {
            driver: driver.clone(),
            tool: *tool,
            screen,
            on_intent: on_intent.clone(),
            on_hover: on_hover.clone(),
        },
    );

    let highlighted = match (*hover, selection) {
        (_, Some(Selection::Link(a, b))) => Some((*a, *b)),
        (Some(Hit::Link(a, b)), _) => Some((a, b)),
        _ => None,
    };
    let overlay = view.as_ref().map(|view| {
        let targets = HitTargets {
            view,
            layout: &layout,
            links: &links,
            handles: &handles,
            selection: *selection,
            highlighted,
            is_playing: *is_playing,
            glossary: &glossary,
            strings,
            on_hover: &on_hover,
            on_intent,
        };
        overlay(props, &targets, zoom)
    });

    let class = classes!("stage", (*tool == Tool::Cut).then_some("cutting"), (!is_playing).then_some("paused"));
    html! {
        <div
            {class}
            role={if name.is_some() { "region" } else { "main" }}
            aria-label={name.clone().unwrap_or(strings.stage.into())}
            ref={stage_ref}
        >
            <canvas ref={canvas_ref} aria-hidden="true"></canvas>
            if let Some(first_picture) = first_picture {
                { Html::from_html_unchecked(first_picture.clone()) }
            }
            if *is_starting {
                <p class="stage-loading" role="status">
                    <span class="loading-bar" aria-hidden="true"></span>
                    { strings.starting }
                </p>
            }
            // A bare `Option` would change the number of children, and Yew would replace the canvas.
            { overlay.unwrap_or_default() }
        </div>
    }
}

/// The controls over the canvas, magnified by `zoom` as the canvas is.
fn overlay(props: &StageProps, targets: &HitTargets<'_>, zoom: f64) -> Html {
    let StageProps { selection, strings, is_narrow, arrangement, hint, projected, on_intent, .. } = props;
    let HitTargets { view, layout, .. } = *targets;
    let percent = 100.0 / zoom;
    let style = (zoom != 1.0).then(|| format!("transform:scale({zoom:.4});width:{percent:.2}%;height:{percent:.2}%"));

    html! {
        <div class="stage-overlay" {style}>
            { targets.render() }
            { registry_button::registry_button(strings, &view.frame, layout, arrangement, on_intent).unwrap_or_default() }
            if let Some(target) = hint.and_then(Hint::target) { { hint_ring::hint_ring(view, layout, target) } }
            if !*is_narrow || *projected {
                <ActionMenu
                    view={view.clone()}
                    layout={layout.clone()}
                    selection={*selection}
                    {strings}
                    on_intent={on_intent.clone()}
                />
            }
        </div>
    }
}

#[hook]
fn use_screen(size: (f64, f64), is_narrow: bool, is_projected: bool) -> Screen {
    let is_large = use_media_query("(min-width: 1800px) and (min-height: 960px)");
    // A portrait stage never uses the projector's geometry.
    if is_projected && size.0 >= size.1 {
        Screen::Projector
    } else if is_narrow {
        Screen::Phone
    } else if is_large && !is_projected {
        Screen::LargeDesktop
    } else {
        Screen::Desktop
    }
}

/// Returns the reference for the canvas element. Attaches the driver to it, and keeps its size and options current.
#[hook]
fn use_canvas(driver: &Rc<Driver>, size: (f64, f64), screen: Screen) -> NodeRef {
    let canvas_ref = use_node_ref();
    {
        let driver = driver.clone();
        use_effect_with(canvas_ref.clone(), move |canvas| {
            let listeners = canvas.cast::<HtmlCanvasElement>().map(|canvas| {
                // These events change the pixels or the glyphs of shapes that would not be repainted otherwise.
                let repaint_on = |target: &EventTarget, event: &'static str| {
                    let driver = driver.clone();
                    EventListener::new(target, event, move |_| driver.reload_theme())
                };
                let fonts = Reflect::get(&gloo::utils::document(), &"fonts".into()).unwrap_or_default();
                driver.attach(canvas.clone());
                [repaint_on(&canvas, "contextrestored"), repaint_on(fonts.unchecked_ref(), "loadingdone")]
            });
            move || drop(listeners)
        });
    }
    {
        let driver = driver.clone();
        use_effect_with((size, screen), move |&((width, height), screen)| {
            driver.update_options(|options| options.screen = screen);
            driver.resize(width, height);
        });
    }
    canvas_ref
}
