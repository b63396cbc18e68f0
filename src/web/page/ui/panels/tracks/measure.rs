//! The measuring tool: two cursors, with the duration, messages and operations between them.

use std::rc::Rc;

use ui_strings::{Strings, fill, format};
use yew::{Callback, Html, html};

use crate::model::axis::TimeAxis;
use crate::model::cursors::Cursors;
use crate::model::intent::Intent;
use crate::runtime::driver::Driver;
use crate::ui::widgets::icons::{Icon, icon};

pub fn measurement(
    strings: &'static Strings,
    driver: &Rc<Driver>,
    axis: &TimeAxis,
    cursors: Cursors,
    on_intent: &Callback<Intent>,
) -> Html {
    let (from, to) = cursors.ordered();
    let trace = driver.trace();
    let counts = trace.count(from, to);
    let loading_suffix = if trace.covers(from, to) { "" } else { " …" };
    let summary = format!(
        "{}–{} s · {} · {}{loading_suffix}",
        format::timestamp(from),
        format::timestamp(to),
        format::duration(cursors.length()),
        fill(strings.measured, &[&counts.messages, &format::bytes(counts.bytes), &counts.succeeded, &counts.failed])
    );
    // The shift keeps a label of any width inside the timeline.
    let middle = (axis.fraction_at(from) + axis.fraction_at(to)) * 50.0;
    let style = format!("left:{middle:.2}%;transform:translateX(-{middle:.2}%)");
    html! {
        <div class="measure">
            <i class="measure-range" style={axis.bar_style(from, to)}></i>
            <i class="measure-cursor" style={axis.left_style(from)}></i>
            <i class="measure-cursor" style={axis.left_style(to)}></i>
            <div class="measure-result" style={style} role="status">
                <span>{ if cursors.from == cursors.to { strings.measure_hint.to_owned() } else { summary } }</span>
                <button
                    class="button-plain"
                    aria-label={strings.close}
                    onclick={Intent::SetCursors(None).on_click(on_intent)}
                >
                    { icon(Icon::Cross) }
                </button>
            </div>
        </div>
    }
}
