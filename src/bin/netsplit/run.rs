//! The arguments that name and configure a run, shared by several subcommands.

use std::path::Path;

use clap::Args;
use engine::play::{self, Played};
use engine::script::Script;
use engine::system::{self, Keep, Settings, System};
use sim::Span;

use crate::error::BadInput;

#[derive(Args, Clone)]
pub struct RunArgs {
    /// A script file, or SYSTEM/SCENARIO
    pub script: String,
    #[command(flatten)]
    pub overrides: Overrides,
    /// Use this random seed instead of the script's
    #[arg(long)]
    seed: Option<u64>,
}

#[derive(Args, Clone)]
pub struct Overrides {
    /// Set an option, such as `mode=synchronous` (repeatable)
    #[arg(long = "option", value_name = "NAME=VALUE")]
    pub options: Vec<String>,
    /// Enable a seeded bug (repeatable)
    #[arg(long = "flaw", value_name = "NAME")]
    pub flaws: Vec<String>,
}

impl Overrides {
    pub fn apply(&self, system: &'static dyn System, settings: &mut Settings) -> Result<(), BadInput> {
        for option in &self.options {
            let source = format!("--option {option}");
            let Some((name, value)) = option.split_once('=') else {
                return Err(BadInput::new(source, "the option has no value", "write --option NAME=VALUE"));
            };
            system::set_option(system, settings, name, value).map_err(|problem| BadInput::of(source, problem))?;
        }
        for flaw in &self.flaws {
            let bad = |problem| BadInput::of(format!("--flaw {flaw}"), problem);
            system::set_flaw(system, settings, flaw, true).map_err(bad)?;
        }
        Ok(())
    }
}

impl RunArgs {
    /// Reads the script and runs it to its end.
    pub fn play(&self, keep: Keep) -> Result<(Played, Script), BadInput> {
        let script = read_script(&self.script)?;
        let bad = |problem| BadInput::in_file(&self.script, &script.source, problem);
        let (system, mut settings) = catalogue::settings(&script).map_err(bad)?;
        self.overrides.apply(system, &mut settings)?;
        if let Some(seed) = self.seed {
            settings.seed = seed;
        }
        Ok((play::play_with(&script, system, settings, keep).map_err(bad)?, script))
    }
}

pub fn find_system(name: &str) -> Result<&'static dyn System, BadInput> {
    catalogue::find(name).map_err(|problem| BadInput::of(name, problem))
}

/// Parses the script file, configuration file or scenario that an argument names.
pub fn read_script(argument: &str) -> Result<Script, BadInput> {
    let bad = |problem| BadInput::of(argument, problem);
    let text = if Path::new(argument).exists() {
        let text = std::fs::read_to_string(argument).map_err(|error| BadInput::io("read", argument, &error))?;
        configurations::configured(&text).map_or(text, |cluster| cluster.script)
    } else {
        let Some((system, scenario)) = argument.split_once('/') else {
            let hint = "give a script file, or SYSTEM/SCENARIO as shown by `netsplit list SYSTEM`";
            return Err(BadInput::new(argument, "no such file", hint));
        };
        system::scenario(catalogue::find(system).map_err(bad)?, scenario).map_err(bad)?.to_owned()
    };
    Script::parse(&text).map_err(|problem| BadInput::in_file(argument, &text, problem))
}

/// Parses the value of a flag that takes a duration.
pub fn duration(flag: &str, text: &str) -> Result<Span, BadInput> {
    let invalid =
        || BadInput::new(format!("--{flag} {text}"), "invalid time", "write a number and a unit: 400ms, 2.5s, 1h");
    Span::parse(text).ok_or_else(invalid)
}
