//! The Web Worker that runs simulations off the page's thread.
//!
//! [`serve_all`] answers every request and is all that the page needs. The published site also has smaller workers
//! (`published/`) for the requests of a first visit.

mod assess_requests;
mod course_requests;
pub mod files;
mod import_requests;
mod scope;

use catalogue::SYSTEMS;
use describe::{Describe, ModelKind};
use engine::system::{Checker, SystemAdapter, Systems};
use lab::session::Session;
use lab::worker::Worker;
use recordings::file::handle_request;
use text::Text;
use worker_api::comparison::ComparisonReply;
use worker_api::{Diagnostic, Reply, Request, decode, encode};

use scope::{clock, listen};

/// Answers every kind of request, for all systems.
pub fn serve_all() {
    let (mut lab, clock) = (Worker::new(SYSTEMS, clock()), clock());
    listen(move |request, progress| match request {
        Request::CompareRuns { request } => Reply::Encoded { bytes: encode(&compare_runs(&request)) },
        Request::CheckRecording { recording } => {
            handle_request(recording, &clock, progress).unwrap_or_else(Reply::Error)
        }
        Request::Course { request } => decode(&request).map_or_else(
            || Reply::Error(unsupported()),
            |request| Reply::Encoded { bytes: course_requests::answer(&request) },
        ),
        Request::Assess { request } => decode(&request).map_or_else(
            || Reply::Error(unsupported()),
            |request| Reply::Encoded { bytes: encode(&assess_requests::answer(&request)) },
        ),
        Request::Import { request } => import_requests::handle(&request),
        Request::File { path } => {
            files::read(&path).map_or_else(|| Reply::Error(unsupported()), |bytes| Reply::Encoded { bytes })
        }
        request => lab.handle(request, progress),
    });
}

/// Answers the requests of an interactive session with one system.
pub fn serve_system<P: Describe>() {
    let systems: Systems = const { &[&SystemAdapter::<P>::with_checkers(own_checker::<P>)] };
    let mut session = Session::new(systems);
    listen(move |request, _| session.handle(request));
}

/// Answers requests to check a recorded history or to import a configuration.
pub fn serve_recordings() {
    let clock = clock();
    listen(move |request, progress| match request {
        Request::CheckRecording { recording } => {
            handle_request(recording, &clock, progress).unwrap_or_else(Reply::Error)
        }
        Request::Import { request } => import_requests::handle(&request),
        _ => Reply::Error(unsupported()),
    });
}

/// Returns the checker of `P`'s own model only. All checkers together are a third of a worker's code, so the choice is
/// made at compile time and the linker drops the others.
fn own_checker<P: Describe>(kind: ModelKind) -> Option<Checker> {
    let own = const {
        match P::CHECKER_MODEL {
            Some(model) => Some(Checker::of(model)),
            None => None,
        }
    };
    own.filter(|checker| checker.kind() == kind)
}

fn compare_runs(request: &[u8]) -> ComparisonReply {
    decode(request)
        .map_or_else(|| ComparisonReply::Error(unsupported()), |request| lab::comparison::handle(SYSTEMS, &request))
}

fn unsupported() -> Diagnostic {
    // The page never sends such a request, so this stays untranslated.
    Diagnostic::new(Text::verbatim("unsupported request"), Text::verbatim("reload the page"))
}
