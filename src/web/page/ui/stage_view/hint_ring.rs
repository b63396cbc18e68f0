//! The ring around the link that a hint is about.

use stage::links::drawn_links;
use stage::placement::hit_test::Hit;
use stage::placement::layout::Layout;
use yew::{Html, html};

use crate::model::shared_view::SharedView;

const LINK_RADIUS_PX: f64 = 18.0;

pub fn hint_ring(view: &SharedView, layout: &Layout, target: Hit) -> Html {
    let Hit::Link(a, b) = target else { return Html::default() };

    // The scissors for a mouse, and the link's clearest point for touch.
    let links = drawn_links(&view.frame, layout, None).into_iter().map(|drawn| (drawn.link.a, drawn.link.b));
    let at = if layout.is_compact { layout.clearest_point(a, b, links) } else { layout.scissors(a, b) };
    let Some(at) = at else { return Html::default() };

    let radius = LINK_RADIUS_PX.min(at.x).min(layout.width - at.x);
    let size = 2.0 * radius;
    let style = format!("left:{:.1}px;top:{:.1}px;width:{size:.1}px;height:{size:.1}px", at.x - radius, at.y - radius);
    html! { <div class="hint-ring" {style}></div> }
}
