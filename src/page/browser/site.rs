//! Facts about the site, from the `#site` element of index.html: its systems, its first scenario and its workers.

use worker_api::naming::{no_system, system_of};
use worker_api::{Problem, Source, share};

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
pub fn opening() -> Source {
    let opening = said("data-opening").unwrap_or_default();
    let (system, name) = opening.split_once('/').unwrap_or_default();
    Source::Scenario { system: system.to_owned(), name: name.to_owned() }
}

/// Runs that are worth seeing beside each other, `SYSTEM/SCENARIO~SYSTEM/SCENARIO` each.
pub fn pairs() -> String {
    said("data-pairs").unwrap_or_default()
}

/// The system that a run needs; none where its script names none.
///
/// # Errors
/// There is no such system, or a link cannot be read.
pub fn system_for(source: &Source) -> Result<Option<String>, Problem> {
    let named = match source {
        Source::Scenario { system, .. } => Some((system.clone(), Problem::default())),
        Source::Link { fragment } => system_of(&share::unpack(fragment)?),
        Source::Script { text } | Source::Found { text, .. } | Source::Resume { text, .. } => system_of(text),
    };
    let Some((system, place)) = named else { return Ok(None) };
    let systems = said("data-systems").unwrap_or_default();
    if systems.split(' ').any(|known| known == system) {
        return Ok(Some(system));
    }
    let Problem { message, hint, .. } = no_system(&system, systems.split(' '));
    Err(Problem { message, hint, ..place })
}
