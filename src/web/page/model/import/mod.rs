//! The import of a cluster from its configuration files.

pub mod strings;

use web_sys::File;
use worker_api::import::ImportReply;

/// A finished import, and what is needed to repeat it.
#[derive(Clone, Debug, PartialEq)]
pub struct ImportOutcome {
    pub files: Vec<File>,
    pub with_sessions: bool,
    pub reply: ImportReply,
}
