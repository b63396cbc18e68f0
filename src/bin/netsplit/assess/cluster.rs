//! The cluster that the files and the flags of `netsplit assess` describe together.

use lab::assess::{Cluster, Interface, report_settings};
use text::Text;
use worker_api::assess::Answers;
use worker_api::deployment::Deployment;

use super::{AssessArgs, placement};
use crate::error::BadInput;
use crate::import::Imported;
use crate::run::{Input, read_cluster};

pub fn read(args: &AssessArgs) -> Result<Cluster, BadInput> {
    let Input { mut script, imported } = read_cluster(&args.files)?;
    if imported.is_some() {
        script.statements.clear();
    }
    let source = script.source.clone();
    let bad = |diagnostic| BadInput::in_file(&args.files[0], &source, diagnostic);
    let (system, mut settings) = report_settings(catalogue::PROFILES, catalogue::SYSTEMS, &script).map_err(bad)?;

    let mut deployment = Deployment::parse(&source);
    let roster = system.roster(&settings);
    args.overrides.apply(system, &mut settings)?;
    if imported.is_some() || deployment != Deployment::default() {
        deployment.unknown_zones.extend(placement::unassign_added_servers(system, &mut settings, &roster));
    }

    let mut zone_names = Vec::new();
    if args.assigns_zones() {
        zone_names = placement::assign_zones(system, &mut settings, &mut deployment, &args.zones.join(","))?;
    }
    if !args.hosts.is_empty() {
        placement::assign_hosts(system, &settings, &mut deployment, &args.hosts.join(","))?;
    }
    let reviewed = take_reviewed(&mut deployment, &args.reviewed)?;

    let answers = Answers {
        confirms_size: deployment.unknown_size.as_ref().is_some_and(|size| args.sets_option(&size.option)),
        skips_zones: args.zones == [placement::NONE],
        ..Answers::default()
    };
    script.source = deployment.to_string();
    let mut cluster =
        Cluster::new(catalogue::PROFILES, system, settings, &script, answers, Interface::CommandLine).map_err(bad)?;

    cluster.notes.extend(imported.map(|imported| remaining_assumptions(imported, args)).unwrap_or_default());
    if !reviewed.is_empty() {
        cluster.notes.push(format!("You declared that this input changes nothing: {}", reviewed.join(", ")).into());
    }
    for (name, own) in &zone_names {
        cluster.notes.push(format!("In scripts and linked runs, zone {own} is {name}").into());
    }
    cluster.zone_names = zone_names;
    Ok(cluster)
}

impl AssessArgs {
    fn assigns_zones(&self) -> bool {
        !self.zones.is_empty() && self.zones != [placement::NONE]
    }

    fn sets_option(&self, option: &str) -> bool {
        self.overrides.options.iter().any(|given| given.split('=').next() == Some(option))
    }
}

/// Removes the input at `places` from what was not understood, and returns it.
fn take_reviewed(deployment: &mut Deployment, places: &[String]) -> Result<Vec<String>, BadInput> {
    let is_at = |part: &str, place: &str| {
        let place = place.rsplit(['/', '\\']).next().unwrap_or(place);
        part.ends_with(&format!("({place})")) || part.contains(&format!("({place}:"))
    };

    let parts = &mut deployment.not_understood;
    if let Some(place) = places.iter().find(|place| !parts.iter().any(|part| is_at(part, place))) {
        let hint = "give a file, or a file and line, that the verdict names";
        return Err(BadInput::new(format!("--reviewed {place}"), "nothing at this place needs a review", hint));
    }
    Ok(parts.extract_if(.., |part| places.iter().any(|place| is_at(part, place))).collect())
}

/// The import's assumptions, without those that a flag has replaced.
fn remaining_assumptions(imported: Imported, args: &AssessArgs) -> Vec<Text> {
    let is_given = |subject: &str| match subject {
        configurations::ZONES => args.assigns_zones(),
        configurations::HOSTS => !args.hosts.is_empty(),
        option => args.sets_option(option),
    };

    let mut assumptions = imported.import.assumptions;
    assumptions.retain(|assumption| {
        !imported.replaceable.iter().any(|(subject, text)| text == assumption && is_given(subject))
    });
    if args.assigns_zones() || !args.hosts.is_empty() || !args.overrides.options.is_empty() {
        assumptions.push("Where a flag differs from the files, the flag was used".into());
    }
    assumptions
}
