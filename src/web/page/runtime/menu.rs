//! The menu of systems and scenarios, in each language.

use worker_api::{SystemInfo, decode};

use crate::runtime::site_files;

/// `None` if it cannot be loaded.
pub async fn fetch(language: &str) -> Option<Vec<SystemInfo>> {
    decode(&site_files::load_bytes(&format!("menu/{language}.bin")).await?)
}
