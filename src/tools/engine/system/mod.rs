//! The type-erased interface of a system, and functions to look up and configure systems.

mod adapter;
mod menu;
mod settings;
mod topology;

use describe::{ModelKind, StoreMode};
use sim::{InvalidSetting, NodeId, OptionSpec, Roster, SeededBug};
use text::text;
use worker_api::system_name::unknown_system;
use worker_api::{Diagnostic, Vocabulary, did_you_mean};

use crate::Engine;
use crate::model_check::{Limits, ModelCheckReport};

pub use checkers::models::Checker;
pub use sim::Settings;

pub use crate::script::is_zone_name;

pub use self::adapter::{CheckerLookup, SystemAdapter};
pub use self::menu::{caption, conclusion, group, next_scenario, start_field, symptoms, system_info, title, topics};
pub(crate) use self::settings::validate_script;
pub use self::settings::{
    apply_setting_line, model_check_settings, set_bug, set_option, settings, setup_script, size_option_count, validate,
};

/// The systems that a binary links.
pub type Systems = &'static [&'static dyn System];

/// A protocol with its types erased. Implemented by [`SystemAdapter`].
pub trait System: Sync {
    fn name(&self) -> &'static str;
    fn title(&self) -> &'static str;
    fn summary(&self) -> &'static str;
    fn sample_input(&self) -> &'static str;
    fn options(&self) -> &'static [OptionSpec];
    /// See [`sim::Protocol::NEW_CLUSTER_OPTIONS`].
    fn new_cluster_options(&self) -> &'static str;
    fn known_problems(&self) -> &'static [&'static sim::KnownProblem];
    /// The names of the five options that matter most.
    fn main_options(&self) -> Vec<&'static str>;
    /// See [`FuzzHints::UNSAMPLED_OPTIONS`](describe::FuzzHints::UNSAMPLED_OPTIONS).
    fn unsampled_options(&self) -> &'static [&'static str];
    fn seeded_bugs(&self) -> &'static [SeededBug];
    /// The roles by which a script can select a node.
    fn roles(&self) -> &'static [&'static str];
    /// The nodes that have this role for the whole of a run with these settings.
    fn nodes_with_fixed_role(&self, settings: &Settings, role: &str) -> Vec<NodeId>;
    /// The nodes of a run with these settings.
    fn roster(&self, settings: &Settings) -> Roster<()>;
    fn stores(&self) -> &'static [StoreMode];
    /// The model against which client histories are checked, if the system gives a guarantee.
    fn checker_model(&self) -> Option<ModelKind>;
    fn scenarios(&self) -> &'static [(&'static str, &'static str)];
    fn workloads(&self) -> &'static [(&'static str, &'static str)];
    /// Every client and operator command, then every start flag: an example line and a description.
    fn commands(&self) -> Vec<(&'static str, &'static str)>;
    fn property_names(&self) -> Vec<&'static str>;
    /// The name under which a property was first released. Machine-readable output keeps it under the released keys.
    fn released_property_name(&self, property: &str) -> String;
    /// Terms with a one-sentence definition each.
    fn glossary(&self) -> &'static [(&'static str, &'static str)];
    fn milestone_names(&self) -> Vec<&'static str>;
    fn property_description(&self, property: &str) -> Option<&'static str>;
    /// Whether the properties are meant to hold with these settings. The fuzzer skips other settings.
    fn is_fuzzable(&self, settings: &Settings) -> bool;
    /// # Errors
    /// The product refuses to start with these settings.
    fn validate(&self, settings: &Settings) -> Result<(), InvalidSetting>;
    /// Whether the fuzzer injects `stop`.
    fn fuzzes_stop(&self) -> bool;
    /// Whether the fuzzer injects `forget`.
    fn fuzzes_forget(&self) -> bool;
    /// Whether the fuzzer injects only pauses with these settings.
    fn tolerates_only_pauses(&self, settings: &Settings) -> bool;
    /// A clause that says which node becomes leader; empty if there is no such rule.
    fn election_rule(&self) -> &'static str;
    /// The short names of messages, indexed by message kind.
    fn message_names(&self) -> &'static [&'static str];
    /// A workload's `ordinal`-th input for a client, in script syntax. `bits` is its source of randomness.
    fn workload_input(&self, kind: &str, client: NodeId, ordinal: u64, bits: u64) -> Option<String>;
    /// The system-specific words that a script can use.
    fn vocabulary(&self) -> Vocabulary;
    /// Boots a new run.
    fn start(&self, settings: &Settings, options: RecordOptions) -> Box<dyn Engine>;
}

/// A system's model checker. It is a separate trait because its code is large, and the page does not link it.
pub trait ModelCheck: System {
    /// The system's default options for model checking.
    fn model_check_options(&self) -> &'static [(&'static str, &'static str)];
    fn model_check(
        &self,
        settings: &Settings,
        limits: &Limits,
        jobs: usize,
        progress: &mut dyn FnMut(&ModelCheckReport),
    ) -> ModelCheckReport;
    /// Looks up a projection by name.
    ///
    /// # Errors
    /// The system has none of this name.
    fn projection(&self, name: &str) -> Result<&'static str, Diagnostic>;
}

/// Selects the data that a run records. The options affect speed, never the run itself.
#[derive(Clone, Copy, Debug, Default)]
pub struct RecordOptions {
    /// Record the formatted trace.
    pub trace: bool,
    /// Compute the trace hash.
    pub hash: bool,
    /// Skip the data that only a viewer needs: leaders, tracks, metrics and pacing. Properties are still checked.
    pub headless: bool,
}

/// The name of [`RecordOptions`] in the first release.
#[deprecated(note = "renamed to `RecordOptions`")]
pub type Keep = RecordOptions;

/// Looks up a system by name.
///
/// # Errors
/// The name is unknown. The hint suggests a similar one.
pub fn find(systems: &[&'static dyn System], name: &str) -> Result<&'static dyn System, Diagnostic> {
    let found = systems.iter().copied().find(|system| system.name() == name);
    found.ok_or_else(|| unknown_system(name, systems.iter().map(|system| system.name())))
}

/// The text of one of a system's scenarios.
///
/// # Errors
/// The name is unknown. The hint suggests a similar one.
pub fn scenario(system: &dyn System, name: &str) -> Result<&'static str, Diagnostic> {
    let found = system.scenarios().iter().find(|(known, _)| *known == name);
    found.map(|(_, text)| *text).ok_or_else(|| Diagnostic {
        message: text!("{system} has no scenario `{name}`", system = system.name()),
        hint: did_you_mean(name, system.scenarios().iter().map(|(known, _)| *known)),
        ..Diagnostic::default()
    })
}
