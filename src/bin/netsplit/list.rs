//! `netsplit list`: an overview of the systems, or everything that a script can use of one system.

use std::process::ExitCode;

use catalogue::SYSTEMS;
use clap::Args;
use engine::system::{self, System};
use serde_json::json;
use sim::{NETWORK_OPTIONS, OptionSpec};
use text::Text;
use worker_api::Vocabulary;

use crate::error::BadInput;
use crate::run::find_system;
use crate::terminal::{HEADING, columns, print, styled};

const NAMES_PER_ROW: usize = 6;

#[derive(Args)]
pub struct ListArgs {
    /// Show everything about this system
    system: Option<String>,
    /// Print JSON: an array with every detail of each system
    #[arg(long)]
    json: bool,
}

pub fn list(args: &ListArgs) -> Result<ExitCode, BadInput> {
    let system = args.system.as_deref().map(find_system).transpose()?;
    print(&match (system, args.json) {
        (None, false) => overview(),
        (None, true) => as_json(SYSTEMS),
        (Some(system), false) => details(system),
        (Some(system), true) => as_json(&[system]),
    });
    Ok(ExitCode::SUCCESS)
}

fn overview() -> String {
    let row = |system: &&dyn System| {
        vec![system.name().to_owned(), system.title().to_owned(), format!("{} scenarios", system.scenarios().len())]
    };
    let rows: Vec<_> = SYSTEMS.iter().map(row).collect();
    columns("", &rows)
        + "\n`netsplit list SYSTEM` shows its commands, options, messages, invariants, seeded bugs and scenarios.\n"
}

fn details(system: &dyn System) -> String {
    let Vocabulary { commands, milestones, properties, .. } = system.vocabulary();
    let pairs =
        |pairs: Vec<(String, Text)>| pairs.into_iter().map(|(name, about)| vec![name, about.to_string()]).collect();
    let options = |options: &[OptionSpec]| {
        let about = |option: &OptionSpec| format!("{} ({})", option.title, option.range.description());
        options.iter().map(|option| vec![option.name.to_owned(), option.default.to_owned(), about(option)]).collect()
    };
    let workloads = system.workloads().iter().map(|(name, about)| vec![(*name).to_owned(), (*about).to_owned()]);
    let bugs = system.seeded_bugs().iter();
    let bugs = bugs.map(|bug| vec![bug.name.to_owned(), format!("{} (violates {})", bug.title, bug.violates)]);
    let scenarios = system.scenarios().iter();
    let scenarios =
        scenarios.map(|(name, text)| vec![format!("{}/{name}", system.name()), system::title(text, name).to_string()]);
    let rows = |names: &[&str]| {
        names.chunks(NAMES_PER_ROW).map(|row| row.iter().map(|name| (*name).to_owned()).collect()).collect()
    };
    let sections: [(&str, Vec<Vec<String>>); 10] = [
        ("Commands", pairs(commands)),
        ("Roles (crash NAME, expect n1 is NAME)", rows(system.roles())),
        ("Workloads (workload c1 NAME every TIME)", workloads.collect()),
        ("Options and their defaults (option NAME VALUE)", options(system.options())),
        ("Network and disk options", options(NETWORK_OPTIONS)),
        ("Milestones (until NAME)", pairs(milestones)),
        ("Messages (crash n1 before NAME, drop n1 -> n2 NAME)", rows(system.message_names())),
        ("Properties (expect NAME holds)", pairs(properties)),
        ("Seeded bugs (flaw NAME)", bugs.collect()),
        ("Scenarios", scenarios.collect()),
    ];
    let mut text = format!("{}\n{}\n", styled(HEADING, system.title()), system.summary());
    for (heading, rows) in sections.iter().filter(|(_, rows)| !rows.is_empty()) {
        text += &format!("\n{}\n{}", styled(HEADING, heading), columns("  ", rows));
    }
    text
}

fn as_json(systems: &[&dyn System]) -> String {
    let option = |option: &OptionSpec| json!({"name": option.name, "title": option.title, "default": option.default, "range": option.range.description()});
    let pairs = |words: Vec<(String, Text)>| {
        words.iter().map(|(word, means)| json!({"word": word, "means": means})).collect::<Vec<_>>()
    };
    let systems: Vec<_> = systems
        .iter()
        .map(|system| {
            let Vocabulary { actions, milestones, properties, commands, .. } = system.vocabulary();
            let released = |property: &str| system.released_property_name(property);
            json!({
                "system": system.name(),
                "title": system.title(),
                "summary": system.summary(),
                "options": system.options().iter().map(option).collect::<Vec<_>>(),
                "shared_options": NETWORK_OPTIONS.iter().map(option).collect::<Vec<_>>(),
                "asks": pairs(actions),
                "commands": pairs(commands),
                "milestones": pairs(milestones),
                "roles": system.roles(),
                "messages": system.message_names(),
                "expects": properties.iter().map(|(name, means)| json!({
                    "word": released(name), "property_name": name, "means": means,
                })).collect::<Vec<_>>(),
                "flaws": system.seeded_bugs().iter().map(|bug| json!({
                    "name": bug.name, "title": bug.title,
                    "violates": released(bug.violates), "property_name": bug.violates,
                })).collect::<Vec<_>>(),
                "claims": system.property_names().into_iter().map(released).collect::<Vec<_>>(),
                "scenarios": system.scenarios().iter().map(|(name, text)| json!({
                    "name": name, "title": system::title(text, name),
                })).collect::<Vec<_>>(),
            })
        })
        .collect();
    format!("{}\n", json!(systems))
}
