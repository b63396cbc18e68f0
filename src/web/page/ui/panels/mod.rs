//! The panels around the stage. They render their properties and emit intents; none changes the state directly.
//!
//! `top_bar` and `status` are above the stage, and `stage_footer` and the `dock` with the timeline below it. With
//! Details, `side` is next to it, and `drawer` shows one large view. `overlay` has the dialogs.

mod about;
mod caption;
mod dock;
mod drawer;
mod experiments;
mod gallery;
mod hint;
pub mod interval_rows;
mod live_region;
mod log_cells;
mod metrics;
mod narration;
mod overlay;
mod playback_controls;
mod side;
mod stage_footer;
mod status;
pub mod story;
mod toast;
mod tooltip;
mod top_bar;
pub mod tracks;
mod traffic;

pub use caption::Caption;
pub use dock::dock;
pub use drawer::{drawer, logs, property_list, scroll_to_open_tab};
pub use interval_rows::ownership_sections;
pub use live_region::LiveRegion;
pub use log_cells::{LogCells, log_cell, lost_writes};
pub use metrics::main_metric_rows;
pub use overlay::{Overlay, TimeControls};
pub use playback_controls::{basic_playback_controls, playback_mode_selector, scale_selector};
pub use side::{
    SidePanel, WaitGraph, action_row, call_counts, finished_lesson, leader_name, leader_terms, leaderless_period,
    operations_heading, outages, readout, side_row, thread_list, use_lesson_card, verdict_bar, why_panel,
};
pub use stage_footer::stage_footer;
pub use status::{status_bar, status_sentence};
pub use toast::toast;
pub use tooltip::Tooltip;
pub use top_bar::{logo, top_bar};
pub use traffic::{TrafficBar, rate_control};
