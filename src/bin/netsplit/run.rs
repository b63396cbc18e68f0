//! The arguments that name and configure a run, shared by several subcommands.

use std::path::Path;

use clap::Args;
use engine::play::{self, Playback};
use engine::script::Script;
use engine::system::{self, RecordOptions, Settings, System};
use sim::Span;

use crate::error::BadInput;
use crate::import::{self, Imported, Loaded};

#[derive(Args, Clone)]
pub struct RunArgs {
    /// A script file, a configuration file, or SYSTEM/SCENARIO
    pub script: String,
    #[command(flatten)]
    pub overrides: Overrides,
    /// Use this random seed instead of the script's
    #[arg(long)]
    pub seed: Option<u64>,
}

#[derive(Args, Clone)]
pub struct Overrides {
    /// Set an option, such as `mode=synchronous` (repeatable)
    #[arg(long = "option", value_name = "NAME=VALUE")]
    pub options: Vec<String>,
    /// Enable a seeded bug (repeatable)
    #[arg(long = "flaw", value_name = "NAME")]
    pub bugs: Vec<String>,
}

impl Overrides {
    pub fn apply(&self, system: &'static dyn System, settings: &mut Settings) -> Result<(), BadInput> {
        for option in &self.options {
            let source = format!("--option {option}");
            let Some((name, value)) = option.split_once('=') else {
                return Err(BadInput::new(source, "the option has no value", "write --option NAME=VALUE"));
            };
            system::set_option(system, settings, name, value).map_err(|diagnostic| BadInput::of(source, diagnostic))?;
        }
        for bug in &self.bugs {
            let bad = |diagnostic| BadInput::of(format!("--flaw {bug}"), diagnostic);
            system::set_bug(system, settings, bug, true).map_err(bad)?;
        }
        system::validate(system, settings).map_err(|diagnostic| BadInput::of("--option", diagnostic))
    }
}

impl RunArgs {
    /// Whether the flags change the settings of the script.
    pub fn has_overrides(&self) -> bool {
        !self.overrides.options.is_empty() || !self.overrides.bugs.is_empty() || self.seed.is_some()
    }

    /// Reads the script and runs it to its end. The trace hash is also computed if the script states one.
    pub fn play(&self, mut record_options: RecordOptions) -> Result<(Playback, Input), BadInput> {
        let input = read_input(&self.script)?;
        let script = &input.script;
        record_options.hash |= script.trace_hash.is_some();
        // The line numbers of a generated script are not those of the configuration file.
        let source =
            if input.imported.is_some() { format!("{} (as a script)", self.script) } else { self.script.clone() };
        let bad = |diagnostic| BadInput::in_file(&source, &script.source, diagnostic);
        let (system, mut settings) = catalogue::settings(script).map_err(bad)?;
        self.overrides.apply(system, &mut settings)?;
        if let Some(seed) = self.seed {
            settings.seed = seed;
        }
        Ok((play::play_with(script, system, settings, record_options).map_err(bad)?, input))
    }
}

pub fn find_system(name: &str) -> Result<&'static dyn System, BadInput> {
    catalogue::find(name).map_err(|diagnostic| BadInput::of(name, diagnostic))
}

/// The content of a `RUN` argument.
pub struct Input {
    pub script: Script,
    /// Set if the script was generated from configuration files.
    pub imported: Option<Imported>,
}

/// Parses the script file, configuration file or scenario that an argument names.
pub fn read_input(argument: &str) -> Result<Input, BadInput> {
    read_inputs(&[argument.to_owned()], false)
}

/// Like [`read_input`], and also takes several configuration files of one cluster. See [`import::load`] for
/// `with_sessions`.
pub fn read_inputs(arguments: &[String], with_sessions: bool) -> Result<Input, BadInput> {
    read(arguments, with_sessions, resembles_script)
}

/// Like [`read_inputs`], where a configuration is expected: only a file with a `system` line counts as a script.
pub fn read_cluster(arguments: &[String]) -> Result<Input, BadInput> {
    read(arguments, true, |text| worker_api::system_name::find_system_line(text).is_some())
}

fn read(arguments: &[String], with_sessions: bool, is_script: fn(&str) -> bool) -> Result<Input, BadInput> {
    let argument = arguments.first().map_or("", String::as_str);
    let bad = |diagnostic| BadInput::of(argument, diagnostic);
    let parse = |text: &str| Script::parse(text).map_err(|diagnostic| BadInput::in_file(argument, text, diagnostic));
    if arguments.len() == 1 && argument != import::STANDARD_INPUT && !Path::new(argument).exists() {
        let Some((system, scenario)) = argument.split_once('/') else {
            let hint = "give a script, a configuration file, or SYSTEM/SCENARIO as shown by `netsplit list SYSTEM`";
            return Err(BadInput::new(argument, "no such file", hint));
        };
        let text = system::scenario(catalogue::find(system).map_err(bad)?, scenario).map_err(bad)?;
        return Ok(Input { script: parse(text)?, imported: None });
    }
    match import::load(arguments, with_sessions)? {
        Loaded::Configuration(imported) => {
            Ok(Input { script: parse(&imported.import.script)?, imported: Some(*imported) })
        }
        Loaded::Other { bytes, diagnostic } => {
            let text = recordings::decode(bytes).map_err(bad)?;
            // An error in a script quotes its line, which in any other file may hold a secret.
            if is_script(&text) { Ok(Input { script: parse(&text)?, imported: None }) } else { Err(bad(diagnostic)) }
        }
    }
}

/// Whether a text is empty, has a `system` line, or starts with lines of which one is a command.
fn resembles_script(text: &str) -> bool {
    let lines = text.lines().map(str::trim).filter(|line| !line.is_empty() && !line.starts_with('#'));
    let mut lines = lines.take(5).peekable();
    lines.peek().is_none()
        || worker_api::system_name::find_system_line(text).is_some()
        || lines.any(|line| !line.contains(['=', ':']) && Script::parse(&format!("system any\n{line}")).is_ok())
}

/// Reads a text file in any encoding that `check` accepts, with lines that end in LF.
pub fn read_text(path: &str) -> Result<String, BadInput> {
    let bytes = std::fs::read(path).map_err(|error| BadInput::io("read", path, &error))?;
    recordings::decode(bytes).map_err(|diagnostic| BadInput::of(path, diagnostic))
}

/// Parses the value of a flag that takes a duration.
pub fn duration(flag: &str, text: &str) -> Result<Span, BadInput> {
    let invalid =
        || BadInput::new(format!("--{flag} {text}"), "invalid time", "write a number and a unit: 400ms, 2.5s, 1h");
    Span::parse(text).ok_or_else(invalid)
}
