use web_sys::{Element, KeyboardEvent};
use yew::{Callback, Event, NodeRef, TargetCast, hook, use_effect_with, use_state_eq};

use super::use_size;

pub const ROW_HEIGHT_PX: f64 = 22.0;
/// Rows rendered above and below the viewport.
const OVERSCAN_ROWS: usize = 12;

/// The rows of a virtual list that should be rendered.
pub struct VisibleRows {
    pub first: usize,
    pub count: usize,
    pub on_scroll: Callback<Event>,
}

/// Virtualizes a scrolling list. When `row`, `version` or the height changes and `row` is out of view, scrolls it to
/// `fraction` of the viewport's height.
#[hook]
pub fn use_virtual_list(list: &NodeRef, row: usize, version: usize, fraction: f64) -> VisibleRows {
    let scrolled = use_state_eq(|| 0.0);
    let (_, height) = use_size(list);
    {
        let list = list.clone();
        use_effect_with((row, version, height as u32), move |&(row, _, height)| {
            if let Some(list) = list.cast::<Element>() {
                let (top, viewport) = (row as f64 * ROW_HEIGHT_PX, f64::from(height));
                let scroll = f64::from(list.scroll_top());
                if top < scroll || top + ROW_HEIGHT_PX > scroll + viewport {
                    list.set_scroll_top((top - viewport * fraction).max(0.0) as i32);
                }
            }
        });
    }
    let first = ((*scrolled / ROW_HEIGHT_PX) as usize).saturating_sub(OVERSCAN_ROWS);
    let count = (height / ROW_HEIGHT_PX) as usize + 2 * OVERSCAN_ROWS + 2;
    let scrolled = scrolled.setter();
    let on_scroll = Callback::from(move |event: Event| {
        scrolled.set(f64::from(event.target_unchecked_into::<Element>().scroll_top()));
    });
    VisibleRows { first, count, on_scroll }
}

/// Returns the row that an up or down arrow key moves to, and consumes the event.
pub fn row_after_key(event: &KeyboardEvent, row: usize) -> Option<usize> {
    let to = match event.key().as_str() {
        "ArrowDown" => row + 1,
        "ArrowUp" => row.saturating_sub(1),
        _ => return None,
    };
    event.prevent_default();
    event.stop_propagation();
    Some(to)
}
