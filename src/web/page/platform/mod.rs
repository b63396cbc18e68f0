//! Wrappers of browser APIs. They know nothing of the page's state.

pub mod animation;
pub mod canvas;
pub mod clipboard;
pub mod cluster;
pub mod download;
pub mod file;
pub mod fragment;
pub mod frame_times;
pub mod given_file;
pub mod history;
pub mod hooks;
pub mod http;
pub mod manual;
pub mod mounted;
pub mod share_dialog;
pub mod share_sheet;
pub mod site;
pub mod speaker_notes;
pub mod storage;
pub mod task;
pub mod theme;
pub mod web_worker;
