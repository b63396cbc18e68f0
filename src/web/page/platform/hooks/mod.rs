//! Yew hooks for element sizes, media queries, keys, focus and virtual lists.

mod focus;
mod keys;
mod media;
mod size;
mod virtual_list;

pub use focus::{focused_element, use_focus_restore};
pub use keys::use_keys;
pub use media::use_media_query;
pub use size::use_size;
pub use virtual_list::{ROW_HEIGHT_PX, row_after_key, use_virtual_list};
