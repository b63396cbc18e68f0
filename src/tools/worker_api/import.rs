//! Importing the configuration files of a real cluster.

use serde::{Deserialize, Serialize};
use text::{Diagnostic, Text};

use crate::deployment::Deployment;

/// Larger configuration files are refused before they are parsed.
pub const MAX_FILE_BYTES: usize = 1 << 20;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportRequest {
    /// The files of one cluster.
    pub files: Vec<InputFile>,
    /// Selects the model with client sessions and locks, if the product has two; see [`Import::has_session_model`].
    pub with_sessions: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct InputFile {
    /// A path or a file name.
    pub name: String,
    /// Of a file that is too large, anything after the first `MAX_FILE_BYTES + 1` bytes may be left out.
    pub bytes: Vec<u8>,
}

pub type ImportReply = Result<Import, ImportError>;

/// The simulated cluster that a configuration describes. It contains only values that the simulation uses.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Import {
    pub title: Text,
    pub used: Vec<UsedSetting>,
    /// Settings without a counterpart in the simulation. Their values are not kept, because they may be secrets.
    pub ignored: Vec<SettingName>,
    /// What the files do not say, and where the simulation differs from them.
    pub assumptions: Vec<Text>,
    pub deployment: Deployment,
    /// Starts the cluster and runs a workload. Its comments repeat the three lists and the deployment.
    pub script: String,
    /// Whether [`ImportRequest::with_sessions`] makes a difference.
    pub has_session_model: bool,
}

/// A setting's name as it is written, and its place.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SettingName {
    /// An index into [`ImportRequest::files`].
    pub file: u32,
    pub line: u32,
    pub name: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UsedSetting {
    pub setting: SettingName,
    /// What it became in the script, such as `heartbeat 100ms`.
    pub effect: String,
}

/// A configuration that cannot be simulated. It never quotes a line of the file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportError {
    /// An index into [`ImportRequest::files`].
    pub file: u32,
    pub diagnostic: Diagnostic,
    /// Whether the file is of no supported kind, so that it may be something other than a configuration.
    pub is_unknown_kind: bool,
}
