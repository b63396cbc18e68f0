//! The panels around the stage. They render their properties and emit intents; none changes the state directly.
//!
//! `top_bar` is above the stage, `side` next to it, and `dock` (`playback_controls` and `tracks`) below it. `drawer`
//! shows one large view, and `overlay` the dialogs.

mod about;
mod dock;
mod drawer;
mod gallery;
pub mod interval_rows;
mod live_region;
mod log_cells;
mod metrics;
mod narration;
mod overlay;
mod playback_controls;
mod side;
mod toast;
mod tooltip;
mod top_bar;
pub mod tracks;

pub use dock::dock;
pub use drawer::{drawer, logs, property_list, scroll_to_open_tab};
pub use interval_rows::ownership_sections;
pub use live_region::LiveRegion;
pub use log_cells::{LogCells, log_cell, lost_writes};
pub use metrics::main_metric_rows;
pub use overlay::{Overlay, TimeControls};
pub use playback_controls::{playback_mode_selector, scale_selector};
pub use side::{
    SidePanel, WaitGraph, call_counts, finished_lesson, leader_name, leader_terms, leaderless_period,
    operations_heading, outages, readout, side_row, thread_list, verdict_bar, why_panel,
};
pub use toast::toast;
pub use tooltip::Tooltip;
pub use top_bar::{logo, top_bar};
