//! Facts about the site, from the `#site` element of index.html: its systems, its first scenario and its workers.

use worker_api::system_name::{find_system_line, unknown_system};
use worker_api::{Diagnostic, RunSource, share};

fn said(name: &str) -> Option<String> {
    gloo::utils::document().get_element_by_id("site")?.get_attribute(name)
}

/// The worker with all systems, which answers every request.
pub const FULL_WORKER: &str = "worker";

/// The folder of a published site's workers and generated files; `None` under trunk. Its name is a hash of its content,
/// so an old page never loads newer workers.
pub fn published() -> Option<String> {
    said("data-published")
}

/// The address of the smallest worker that can do the work of `name`: a system, `recordings` or [`FULL_WORKER`].
pub fn worker(name: &str) -> String {
    let is_built = said("data-workers").is_some_and(|workers| workers.split(' ').any(|built| built == name));
    let folder = published().unwrap_or_else(|| ".".to_owned());
    format!("{folder}/start-worker.js?{}", if is_built { name } else { FULL_WORKER })
}

/// A scenario, playing.
pub fn opening() -> RunSource {
    let opening = said("data-opening").unwrap_or_default();
    let (system, name) = opening.split_once('/').unwrap_or_default();
    RunSource::Scenario { system: system.to_owned(), name: name.to_owned() }
}

/// Runs that are worth seeing beside each other, `SYSTEM/SCENARIO~SYSTEM/SCENARIO` each.
pub fn pairs() -> String {
    said("data-pairs").unwrap_or_default()
}

/// The system that a run needs; none where its script names none.
///
/// # Errors
/// There is no such system, or a link cannot be read.
pub fn system_for(source: &RunSource) -> Result<Option<String>, Diagnostic> {
    let named = match source {
        RunSource::Scenario { system, .. } => Some((system.clone(), Diagnostic::default())),
        RunSource::Link { fragment } => find_system_line(&share::unpack(fragment)?),
        RunSource::Script { text } | RunSource::Counterexample { text, .. } | RunSource::Resume { text, .. } => {
            find_system_line(text)
        }
    };
    let Some((system, place)) = named else { return Ok(None) };
    let systems = said("data-systems").unwrap_or_default();
    if systems.split(' ').any(|known| known == system) {
        return Ok(Some(system));
    }
    let Diagnostic { message, hint, .. } = unknown_system(&system, systems.split(' '));
    Err(Diagnostic { message, hint, ..place })
}
