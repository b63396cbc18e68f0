//! Answers the page's requests about the course, in the requested language.

use std::rc::Rc;

use catalogue::SYSTEMS;
use text::Catalog;
use worker_api::course::{CourseReply, CourseRequest, Language};
use worker_api::system_name::find_system_line;
use worker_api::{encode, translated};

use crate::files;

/// Returns the encoded [`CourseReply`].
pub fn answer(request: &CourseRequest) -> Vec<u8> {
    let reply = course::handle(SYSTEMS, request);
    let catalog = match request.language {
        Language::English => Catalog::default(),
        Language::Chinese => chinese_catalog(&reply),
    };
    encode(&translated(&reply, &Rc::new(catalog)))
}

/// The paths of the generated files, each of which holds the reply to one request.
pub fn paths() -> Vec<String> {
    course::static_requests().iter().filter_map(CourseRequest::file).collect()
}

pub fn read(path: &str) -> Option<Vec<u8>> {
    course::static_requests().iter().find(|request| request.file().as_deref() == Some(path)).map(answer)
}

/// Only attempts and errors contain texts of the engine.
fn chinese_catalog(reply: &CourseReply) -> Catalog {
    let tables = match reply {
        CourseReply::Attempt(attempt) => {
            find_system_line(&attempt.script).map(|(system, _)| system).into_iter().collect()
        }
        CourseReply::Error(_) => SYSTEMS.iter().map(|system| system.name().to_owned()).collect(),
        _ => return Catalog::default(),
    };
    let names = [vec!["common".to_owned()], tables].concat();
    let tables: Vec<Vec<u8>> = names.iter().filter_map(|name| files::read(&format!("chinese/{name}.txt"))).collect();
    Catalog::parse(&String::from_utf8_lossy(&tables.join(&b'\n')))
}
