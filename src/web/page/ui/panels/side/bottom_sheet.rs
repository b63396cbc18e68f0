//! The bottom sheet on a phone. Its handle is dragged or tapped to switch between three heights.

use ui_strings::Strings;
use web_sys::{Element, PointerEvent};
use yew::{Callback, Html, Properties, TargetCast, component, html, use_mut_ref};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum SheetHeight {
    #[default]
    Collapsed,
    Partial,
    Expanded,
}

impl SheetHeight {
    pub fn class(self) -> &'static str {
        match self {
            SheetHeight::Collapsed => "side-panel",
            SheetHeight::Partial => "side-panel partial",
            SheetHeight::Expanded => "side-panel expanded",
        }
    }

    fn higher(self) -> SheetHeight {
        match self {
            SheetHeight::Collapsed => SheetHeight::Partial,
            SheetHeight::Partial | SheetHeight::Expanded => SheetHeight::Expanded,
        }
    }

    fn lower(self) -> SheetHeight {
        match self {
            SheetHeight::Expanded => SheetHeight::Partial,
            SheetHeight::Partial | SheetHeight::Collapsed => SheetHeight::Collapsed,
        }
    }

    /// A tap raises the sheet by one step, and collapses it from the highest.
    fn tapped(self) -> SheetHeight {
        if self == SheetHeight::Expanded { SheetHeight::Collapsed } else { self.higher() }
    }

    /// Returns the height after the handle was dragged down by `dy` pixels.
    fn dragged(self, dy: i32) -> SheetHeight {
        match dy {
            ..=-260 => SheetHeight::Expanded,
            -259..=-24 => self.higher(),
            -23..=23 => self,
            24..=259 => self.lower(),
            260.. => SheetHeight::Collapsed,
        }
    }
}

#[derive(Properties, PartialEq)]
pub struct SheetHandleProps {
    pub strings: &'static Strings,
    pub height: SheetHeight,
    pub on_resize: Callback<SheetHeight>,
}

#[component]
pub fn SheetHandle(props: &SheetHandleProps) -> Html {
    let SheetHandleProps { strings, height, on_resize } = props;
    let height = *height;
    let start_y = use_mut_ref(|| None::<i32>);
    let was_dragged = use_mut_ref(|| false);
    let on_down = {
        let (start_y, was_dragged) = (start_y.clone(), was_dragged.clone());
        Callback::from(move |event: PointerEvent| {
            *start_y.borrow_mut() = Some(event.client_y());
            *was_dragged.borrow_mut() = false;
            let _ = event.target_unchecked_into::<Element>().set_pointer_capture(event.pointer_id());
        })
    };
    let on_up = {
        let (start_y, was_dragged, on_resize) = (start_y.clone(), was_dragged.clone(), on_resize.clone());
        Callback::from(move |event: PointerEvent| {
            let Some(start_y) = start_y.borrow_mut().take() else { return };
            let after = height.dragged(event.client_y() - start_y);
            *was_dragged.borrow_mut() = (event.client_y() - start_y).abs() > 23;
            if after != height {
                on_resize.emit(after);
            }
        })
    };
    let tap = on_resize.reform(move |()| height.tapped());
    let on_click = Callback::from(move |_| {
        if !was_dragged.replace(false) {
            tap.emit(());
        }
    });
    let expanded = if height == SheetHeight::Collapsed { "false" } else { "true" };
    html! {
        <button
            class="sheet-handle"
            onpointerdown={on_down}
            onpointerup={on_up}
            onclick={on_click}
            aria-label={strings.bottom_sheet}
            aria-expanded={expanded}
        >
            <i></i>
        </button>
    }
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    #[wasm_bindgen_test]
    fn tapping_and_dragging_change_the_height() {
        assert_eq!(SheetHeight::Collapsed.tapped(), SheetHeight::Partial);
        assert_eq!(SheetHeight::Expanded.tapped(), SheetHeight::Collapsed);
        assert_eq!(SheetHeight::Collapsed.dragged(-80), SheetHeight::Partial);
        assert_eq!(SheetHeight::Collapsed.dragged(-400), SheetHeight::Expanded);
        assert_eq!(SheetHeight::Expanded.dragged(60), SheetHeight::Partial);
        assert_eq!(SheetHeight::Partial.dragged(5), SheetHeight::Partial);
    }
}
