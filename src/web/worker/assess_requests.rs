//! Runs the jobs of a resilience report, and renders it.

use std::rc::Rc;

use catalogue::{PROFILES, SYSTEMS};
use lab::assess::html::Renderer;
use lab::assess::{Assessment, JobResult, Report};
use text::Catalog;
use worker_api::assess::{AssessReply, AssessRequest};
use worker_api::{decode, encode, translated};

use crate::files;

pub fn answer(request: &AssessRequest) -> AssessReply {
    match request {
        AssessRequest::Run { spec, job } => Assessment::from_spec(SYSTEMS, PROFILES, spec)
            .map_or_else(AssessReply::Error, |assessment| AssessReply::Result(*job, encode(&assessment.run(*job)))),
        AssessRequest::Render { spec, results, site, is_chinese } => {
            let catalog = |tables: &[&str]| if *is_chinese { chinese(tables) } else { Catalog::default() };
            let assessment = match Assessment::from_spec(SYSTEMS, PROFILES, spec) {
                Ok(assessment) => assessment,
                Err(error) => return AssessReply::Error(translated(&error, &Rc::new(catalog(&["common"])))),
            };
            let results: Vec<JobResult> = results.iter().filter_map(|result| decode(result)).collect();
            let renderer = Renderer {
                report: &Report::new(&assessment, &results),
                site,
                catalog: &catalog(&[assessment.cluster.system.name(), "common"]),
                language_tag: if *is_chinese { "zh-Hans" } else { "en" },
            };
            AssessReply::Report(Box::new(renderer.parts()))
        }
    }
}

fn chinese(tables: &[&str]) -> Catalog {
    let tables: Vec<Vec<u8>> = tables.iter().filter_map(|name| files::read(&format!("chinese/{name}.txt"))).collect();
    Catalog::parse(&String::from_utf8_lossy(&tables.join(&b'\n')))
}
