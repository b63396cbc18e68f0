//! Facts about the site, from the `#site` element of index.html: its systems, its first scenario and its workers.

use std::sync::OnceLock;

use worker_api::system_name::{find_system_line, unknown_system};
use worker_api::{Diagnostic, RunSource, share};

static VERSION: OnceLock<&str> = OnceLock::new();

/// Sets the version and commit that the help dialog names.
pub fn set_version(version: &'static str) {
    VERSION.get_or_init(|| version);
}

pub fn version() -> Option<&'static str> {
    VERSION.get().copied()
}

fn attribute(name: &str) -> Option<String> {
    gloo::utils::document().get_element_by_id("site")?.get_attribute(name)
}

/// The worker with all systems, which answers every request.
pub const FULL_WORKER: &str = "worker";

/// The worker that checks histories and imports configuration files, for any system.
pub const IMPORT_WORKER: &str = "recordings";

/// The folder of a published site's workers and generated files; `None` under trunk. Its name is a hash of its content,
/// so an old page never loads newer workers.
pub fn published_folder() -> Option<String> {
    attribute("data-published")
}

/// Returns the URL of the smallest worker that can serve `name`: a system, `recordings` or [`FULL_WORKER`].
pub fn worker_url(name: &str) -> String {
    let is_built = attribute("data-workers").is_some_and(|workers| workers.split(' ').any(|built| built == name));
    let folder = published_folder().unwrap_or_else(|| ".".to_owned());
    format!("{folder}/start-worker.js?{}", if is_built { name } else { FULL_WORKER })
}

/// Returns the scenario that a new visitor sees first.
pub fn opening_scenario() -> RunSource {
    let name_in_site = attribute("data-opening").unwrap_or_default();
    let (system, name) = name_in_site.split_once('/').unwrap_or_default();
    RunSource::FreePlay { system: system.to_owned(), name: name.to_owned() }
}

/// Returns the suggested comparisons, each as `SYSTEM/SCENARIO~SYSTEM/SCENARIO`, separated by spaces.
pub fn pairs() -> String {
    attribute("data-pairs").unwrap_or_default()
}

/// Returns the system that a run needs, or `None` if its script names none.
///
/// # Errors
/// The system is unknown, or the link cannot be decoded.
pub fn system_for(source: &RunSource) -> Result<Option<String>, Diagnostic> {
    let named = match source {
        RunSource::Scenario { system, .. } | RunSource::FreePlay { system, .. } => {
            Some((system.clone(), Diagnostic::default()))
        }
        RunSource::Link { fragment } => find_system_line(&share::unpack(fragment)?),
        RunSource::Script { text }
        | RunSource::Counterexample { text, .. }
        | RunSource::Resume { text, .. }
        | RunSource::Live { header: text } => find_system_line(text),
    };
    let Some((system, location)) = named else { return Ok(None) };
    let systems = attribute("data-systems").unwrap_or_default();
    if systems.split(' ').any(|known| known == system) {
        return Ok(Some(system));
    }
    let Diagnostic { message, hint, .. } = unknown_system(&system, systems.split(' '));
    Err(Diagnostic { message, hint, ..location })
}
