//! The UI state, the intents that change it, and pure logic. Nothing here has an effect.

pub mod actions;
pub mod axis;
pub mod caption;
pub mod cursors;
pub mod cut_key;
pub mod fault_edit;
pub mod fuzzing;
pub mod hide_future;
pub mod import;
pub mod imported_history;
pub mod incident_report;
pub mod intent;
pub mod keyboard;
pub mod live;
pub mod loop_range;
pub mod panel;
pub mod playback;
pub mod shared_view;
pub mod state;
pub mod state_text;
pub mod tour;
pub mod trace_cache;
pub mod verdict;
pub mod verdict_report;
pub mod why;
