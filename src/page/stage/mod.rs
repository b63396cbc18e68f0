//! The stage: a canvas that the driver draws on, and over it real buttons for keyboard, screen reader and tests.
//!
//! `place` says where things stand, `draw` how each of them looks, `paint` what is drawn in which order, `settling` what of
//! it takes its time; `hand` is what a person does with all that.

pub mod brush;
pub mod canvas;
pub mod draw;
pub mod font;
mod gauge;
pub mod hand;
mod hint;
mod legend;
mod motion;
pub mod paint;
pub mod palette;
pub mod place;
mod settling;
#[cfg(not(target_family = "wasm"))]
pub mod svg;

use std::rc::Rc;

use web_sys::HtmlCanvasElement;
use worker_api::frame::Frame;
use yew::{
    AttrValue, Callback, Html, Properties, component, html, use_context, use_effect_with, use_memo, use_node_ref,
    use_state_eq,
};

use self::draw::label::Written;
pub use self::draw::label::{clock_words, role_words};
pub use self::draw::tally::vote_order;
pub use self::draw::territory::share;
use self::gauge::Clock;
use self::hand::gesture::Tool;
use self::hand::halo::Halo;
use self::hand::pins::Pins;
pub use self::hand::pins::{node_name, outcome_words};
use self::hand::tools::Tools;
use self::hand::{Grasp, use_hand};
pub use self::hint::{hint_pill, last_said};
use self::legend::Legend;
use self::place::arrangement::Arrangement;
use self::place::layout::{Layout, Screen, lens};
use self::place::reach::Hit;
use crate::driver::Driver;
use crate::driver::playback::Tempo;
use crate::hooks::{use_media, use_size};
use crate::intent::Intent;
use crate::state::opening::Hint;
use crate::state::seen::Seen;
use crate::state::selection::Selection;
use crate::words::Words;
use crate::words::terms::Names;

#[derive(Properties, PartialEq)]
pub struct StageProps {
    pub driver: Rc<Driver>,
    pub seen: Option<Seen>,
    /// How often the words in the picture have changed.
    pub rewritten: u32,
    pub selection: Option<Selection>,
    pub playing: bool,
    pub tempo: Tempo,
    pub words: &'static Words,
    pub narrow: bool,
    /// An engine is on its way.
    pub starting: bool,
    /// What is shown until there is a run.
    pub first: Option<AttrValue>,
    pub tool: Tool,
    pub arrangement: Arrangement,
    pub hint: Option<Hint>,
    /// A run of one's own lies behind this one.
    pub has_own: bool,
    /// What it is called where there is another.
    #[prop_or_default]
    pub name: Option<AttrValue>,
    /// For a projector: larger, and without legend and tools.
    pub projected: bool,
    pub on: Callback<Intent>,
}

#[component]
pub fn Stage(props: &StageProps) -> Html {
    let StageProps {
        driver,
        seen,
        selection,
        playing,
        tempo,
        words,
        narrow,
        starting,
        first,
        tool,
        arrangement,
        hint,
        has_own,
        name,
        projected,
        on,
        ..
    } = props;
    let frame_ref = use_node_ref();
    let canvas_ref = use_node_ref();
    let size = use_size(&frame_ref);
    let names = use_context::<Names>().unwrap_or_default();
    let hover = use_state_eq(|| None::<Hit>);
    // A phone held upright is no projector's stage.
    let large = use_media("(min-width: 1800px) and (min-height: 960px)");
    let screen = match (*projected && size.0 >= size.1, narrow) {
        (true, _) => Screen::Projector,
        (_, true) => Screen::Phone,
        _ if large && !*projected => Screen::LargeDesk,
        _ => Screen::Desk,
    };
    let is_desk = matches!(screen, Screen::Desk | Screen::LargeDesk);
    {
        let driver = driver.clone();
        use_effect_with(canvas_ref.clone(), move |canvas| {
            if let Some(canvas) = canvas.cast::<HtmlCanvasElement>() {
                driver.attach(canvas);
            }
        });
    }
    {
        let driver = driver.clone();
        use_effect_with((size, screen), move |&((width, height), screen)| {
            driver.look(|look| look.screen = screen);
            driver.resize(width, height);
        });
    }
    {
        let driver = driver.clone();
        use_effect_with(names.clone(), move |names| driver.look(|look| look.names = names.clone()));
    }
    {
        let driver = driver.clone();
        use_effect_with(*hover, move |&hover| driver.look(|look| look.hover = hover));
    }
    let lens = lens(screen, size.0);
    let layout = seen.as_ref().map(|seen| layout_of(&seen.frame, size, screen, arrangement)).unwrap_or_default();
    // Of fifty nodes that takes longer than everything else, and changes with no message.
    let grips = {
        let links = seen.iter().flat_map(|seen| &seen.frame.links).map(|link| (link.a, link.b)).collect::<Vec<_>>();
        use_memo((layout.clone(), links), |(layout, links)| layout.grips(links.iter().copied()))
    };
    let on_hover = {
        let hover = hover.setter();
        Callback::from(move |met| hover.set(met))
    };
    use_hand(
        &frame_ref,
        Grasp { driver: driver.clone(), tool: *tool, screen, on: on.clone(), on_hover: on_hover.clone() },
    );
    let marked = match (*hover, selection) {
        (_, Some(Selection::Link(a, b))) => Some((*a, *b)),
        (Some(Hit::Link(a, b)), _) => Some((a, b)),
        _ => None,
    };
    let class = if *tool == Tool::Knife { "stage knife" } else { "stage" };
    html! {
        <div {class} role={if name.is_some() { "region" } else { "main" }} aria-label={name.clone().unwrap_or(words.stage.into())} ref={frame_ref}>
            <canvas ref={canvas_ref} aria-hidden="true"></canvas>
            <Clock driver={driver.clone()} tempo={*tempo} {words} narrow={*narrow} />
            if let Some(first) = first {
                { Html::from_html_unchecked(first.clone()) }
            }
            if *starting {
                <p class="starting" role="status"><span class="sweep" aria-hidden="true"></span>{ words.starting }</p>
            }
            if let Some(seen) = seen {
                <div class="overlay" style={(lens != 1.0).then(|| format!("transform:scale({lens:.4});width:{:.2}%;height:{:.2}%", 100.0 / lens, 100.0 / lens))}>
                    { Pins { seen, layout: &layout, grips: &grips, selection: *selection, marked, playing: *playing, names: &names, words, on_hover: &on_hover, on }.view() }
                    // A list of its own: however long it is, what stands beside it stays the same and keeps its focus.
                    <>{ for meanings(driver, &names) }</>
                    if let Some(hint) = hint {
                        { hint::hint(seen, &layout, *hint, words, on) }
                    } else if is_desk {
                        { hint::said(seen) }
                    }
                    if !*narrow || *projected {
                        <Halo seen={seen.clone()} layout={layout.clone()} selection={*selection} {words} on={on.clone()} />
                    }
                </div>
                if is_desk { <Legend seen={seen.clone()} playing={*playing} most={layout.legend_lines()} {words} /> }
                if !*projected { { Tools { words, seen, tool: *tool, has_own: *has_own, hint: *hint, layout: &layout }.view(on) } }
            }
        </div>
    }
}

/// What the words in the picture mean, over each of them.
fn meanings(driver: &Driver, names: &Names) -> Vec<Html> {
    let word = |word: Written| {
        let (says, area) = (word.meaning(names)?, word.area);
        let style = format!("left:{:.0}px;top:{:.0}px;width:{:.0}px;height:{:.0}px", area.x, area.y, area.w, area.h);
        Some(html! { <dfn class="written" tabindex="-1" data-says={says} {style}></dfn> })
    };
    driver.written().into_iter().filter_map(word).collect()
}

fn layout_of(frame: &Frame, (width, height): (f64, f64), screen: Screen, arrangement: &Arrangement) -> Layout {
    let lens = lens(screen, width);
    let kinds: Vec<_> = frame.nodes.iter().map(|node| node.kind).collect();
    Layout::of(screen, &kinds, frame.membership.members, width / lens, height / lens).arranged(arrangement)
}
