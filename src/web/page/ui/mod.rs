//! The components. They render the state and emit intents; none changes the state directly.

pub mod assess;
pub mod board;
pub mod hooks;
pub mod import_dialog;
pub mod live;
pub mod panels;
pub mod projector;
pub mod stage_view;
pub mod widgets;
