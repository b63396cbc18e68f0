//! The arguments that name and configure a run, shared by several subcommands.

use std::path::{Path, PathBuf};

use clap::Args;
use configurations::{Cluster, ConfigError, ConfigFile, DynamicFile, ZooCfg};
use engine::play::{self, Playback};
use engine::script::Script;
use engine::system::{self, RecordOptions, Settings, System};
use sim::Span;
use text::Diagnostic;

use crate::error::BadInput;

#[derive(Args, Clone)]
pub struct RunArgs {
    /// A script file, a zoo.cfg, or SYSTEM/SCENARIO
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
    /// Reads the script and runs it to its end.
    pub fn play(&self, record_options: RecordOptions) -> Result<(Playback, Input), BadInput> {
        let input = read_input(&self.script)?;
        let script = &input.script;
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
    /// Set if the script was generated from a `zoo.cfg`.
    pub imported: Option<Imported>,
}

pub struct Imported {
    pub cluster: Cluster,
    /// The dynamic configuration file that was read.
    pub dynamic_path: Option<String>,
}

/// The extensions of other products' configuration files, which cannot be imported.
const UNSUPPORTED_CONFIGURATIONS: [&str; 6] = ["conf", "hcl", "json", "properties", "yaml", "yml"];

/// Parses the script file, configuration file or scenario that an argument names.
pub fn read_input(argument: &str) -> Result<Input, BadInput> {
    let bad = |diagnostic| BadInput::of(argument, diagnostic);
    let text = if Path::new(argument).exists() {
        read_text(argument)?
    } else {
        let Some((system, scenario)) = argument.split_once('/') else {
            let hint = "give a script file, or SYSTEM/SCENARIO as shown by `netsplit list SYSTEM`";
            return Err(BadInput::new(argument, "no such file", hint));
        };
        system::scenario(catalogue::find(system).map_err(bad)?, scenario).map_err(bad)?.to_owned()
    };
    let imported = import_zoo_cfg(argument, &text)?;
    let text = imported.as_ref().map_or(&text, |imported| &imported.cluster.script);
    let script = Script::parse(text).map_err(|diagnostic| {
        let extension = Path::new(argument).extension().and_then(|extension| extension.to_str()).unwrap_or_default();
        if UNSUPPORTED_CONFIGURATIONS.contains(&extension) && worker_api::system_name::find_system_line(text).is_none()
        {
            let hint =
                "of configuration files, only zoo.cfg can be played; `netsplit list SYSTEM` shows a script's options";
            return BadInput::new(argument, "this is neither a script nor a zoo.cfg", hint);
        }
        BadInput::in_file(argument, text, diagnostic)
    })?;
    Ok(Input { script, imported })
}

/// Reads a text file in any encoding that `check` accepts, with lines that end in LF.
pub fn read_text(path: &str) -> Result<String, BadInput> {
    let bytes = std::fs::read(path).map_err(|error| BadInput::io("read", path, &error))?;
    recordings::decode(bytes.clone()).or_else(|diagnostic| {
        // Java's properties files are ISO 8859-1.
        let lossy = String::from_utf8_lossy(&bytes).into_owned();
        let text = recordings::decode(lossy.into_bytes()).ok().filter(|text| ZooCfg::parse(text).is_some());
        text.ok_or_else(|| BadInput::of(path, diagnostic))
    })
}

/// Imports `text`, the content of `path`, together with its dynamic file. Returns `None` if it is not a `zoo.cfg`.
pub fn import_zoo_cfg(path: &str, text: &str) -> Result<Option<Imported>, BadInput> {
    let Some(config) = ZooCfg::parse(text) else { return Ok(None) };
    let locate =
        |file| find_dynamic_file(Path::new(path), file).map_err(|diagnostic| BadInput::in_file(path, text, diagnostic));
    let dynamic_path = config.dynamic_file().map(locate).transpose()?;
    let dynamic_text = dynamic_path.as_deref().map(read_text).transpose()?;
    let cluster = config.cluster(dynamic_text.as_deref()).map_err(|ConfigError { file, diagnostic }| {
        match (file, dynamic_path.as_ref().zip(dynamic_text.as_ref())) {
            (ConfigFile::Dynamic, Some((path, text))) => BadInput::in_file(path, text, diagnostic),
            _ => BadInput::in_file(path, text, diagnostic),
        }
    })?;
    Ok(Some(Imported { cluster, dynamic_path }))
}

/// Looks next to `zoo.cfg` first, because the path in it is usually that of another machine. ZooKeeper itself tries only the
/// last candidate.
fn find_dynamic_file(zoo_cfg: &Path, file: DynamicFile<'_>) -> Result<String, Diagnostic> {
    let written = PathBuf::from(file.path);
    let relative = written.is_relative().then(|| zoo_cfg.with_file_name(&written));
    let mut candidates = relative.into_iter().chain([zoo_cfg.with_file_name(file.name()), written]);
    let found = candidates.find(|candidate| candidate.is_file()).map(|path| path.display().to_string());
    found.ok_or_else(|| {
        let (name, zoo_cfg) = (file.name(), zoo_cfg.display());
        file.missing(format!("it lists the servers: put {name} into the same folder as {zoo_cfg}").into())
    })
}

/// Parses the value of a flag that takes a duration.
pub fn duration(flag: &str, text: &str) -> Result<Span, BadInput> {
    let invalid =
        || BadInput::new(format!("--{flag} {text}"), "invalid time", "write a number and a unit: 400ms, 2.5s, 1h");
    Span::parse(text).ok_or_else(invalid)
}
