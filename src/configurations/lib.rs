//! Configuration files of real systems, read as scripts: a cluster that is set as they say, and what has no counterpart here.

mod zookeeper;

use text::Text;

/// A cluster as somebody configured it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Configured {
    pub script: String,
    /// What of the file is not in the script, and what of it is there otherwise.
    pub notes: Vec<Text>,
}

/// The cluster that a file configures; none if it is no such file.
pub fn configured(text: &str) -> Option<Configured> {
    zookeeper::configured(text.strip_prefix('\u{feff}').unwrap_or(text))
}
