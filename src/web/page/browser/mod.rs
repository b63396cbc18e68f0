//! Wrappers of browser APIs: the URL and history, storage, clipboard, downloads, theme and the site's files.

pub mod clipboard;
pub mod cluster;
pub mod download;
pub mod files;
pub mod fragment;
pub mod given_file;
pub mod history;
pub mod http;
pub mod menu;
pub mod site;
pub mod speaker_notes;
pub mod storage;
pub mod theme;
pub mod translation;
