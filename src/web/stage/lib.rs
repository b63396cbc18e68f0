//! Lays out and draws the stage (cluster view), without a browser.
//!
//! [`placement`] computes positions, [`links`] chooses the lines, [`draw`] draws each kind of element, and [`paint`]
//! composes them into a frame on a [`canvas::Canvas`]. [`gesture`], [`cut_gesture`] and [`drag_gesture`] interpret pointer
//! movements, and [`descriptions`] puts the picture into words.

pub mod brush;
pub mod canvas;
pub mod cut_gesture;
pub mod descriptions;
mod display_list;
pub mod drag_gesture;
pub mod draw;
pub mod followed_operation;
pub mod font;
pub mod gesture;
pub mod links;
pub mod node_set;
pub mod paint;
pub mod palette;
pub mod placement;
pub mod selection;
pub mod strings;
mod surface;
pub mod svg;
pub mod tint;
mod transitions;
pub mod zones;
