//! `netsplit import`, and the loading of configuration files for every subcommand.

use std::fs::File;
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use clap::Args;
use configurations::{Cluster, MAX_FILES, Reference};
use engine::script::{MAX_RECORDING_BYTES, is_recording};
use engine::system::Settings;
use serde_json::{Map, Value, json};
use text::{Diagnostic, Text};
use worker_api::import::{Import, ImportRequest, InputFile, MAX_FILE_BYTES, SettingName};

use crate::error::BadInput;
use crate::terminal::print;

/// The file name that stands for standard input.
pub const STANDARD_INPUT: &str = "-";

/// More than any configuration or script, except a recorded session, in any encoding.
const MAX_READ_BYTES: u64 = 8 << 20;
/// The endings of the files that are read from a folder that a configuration names.
const FOLDER_FILES: [&str; 8] = [
    ".hcl",
    ".json",
    ".cfg",
    "application.properties",
    "custom.properties",
    "cluster.conf",
    "java.env",
    "zookeeper-env.sh",
];
/// The options that count nodes, which the report gives apart from the others.
const SIZE_OPTIONS: [&str; 4] = ["voters", "servers", "members", "observers"];

#[derive(Args)]
pub struct ImportArgs {
    /// The configuration files of one etcd, Consul, Nacos or ZooKeeper cluster; `-` reads standard input
    #[arg(required = true, value_name = "FILE")]
    files: Vec<String>,
    /// For a zoo.cfg: simulate sessions, znodes and locks too (`system zookeeper` instead of `system zab`)
    #[arg(long)]
    sessions: bool,
}

pub fn import(args: &ImportArgs) -> Result<ExitCode, BadInput> {
    match load(&args.files, args.sessions)? {
        Loaded::Configuration(imported) => print(&imported.import.script),
        Loaded::Other { diagnostic, .. } => return Err(BadInput::of(&args.files[0], diagnostic)),
    }
    Ok(ExitCode::SUCCESS)
}

pub enum Loaded {
    Configuration(Box<Imported>),
    /// A single file that may be a script or a history. `bytes` is its start, if it is very large.
    Other {
        bytes: Vec<u8>,
        diagnostic: Diagnostic,
    },
}

/// An imported cluster. See [`Cluster`] for the fields.
pub struct Imported {
    pub import: Import,
    pub replaceable: Vec<(&'static str, Text)>,
    product: &'static str,
    options: Vec<&'static str>,
    notes: Vec<Text>,
    dynamic_file: Option<u32>,
    /// The files that were read.
    paths: Vec<String>,
}

/// Imports the files, together with those that they name. `with_sessions` selects the model with sessions and locks for a
/// `zoo.cfg`.
pub fn load(paths: &[String], with_sessions: bool) -> Result<Loaded, BadInput> {
    let mut files = paths.iter().map(|path| read(path)).collect::<Result<Vec<_>, _>>()?;
    if let [file] = &mut files[..]
        && is_recording(&file.bytes)
    {
        let diagnostic =
            Diagnostic::new("this is a recorded session, not a configuration", "`netsplit play` replays it");
        return Ok(Loaded::Other { bytes: std::mem::take(&mut file.bytes), diagnostic });
    }
    let missing = add_referenced_files(&mut files)?;
    let mut request = ImportRequest { files, with_sessions };
    match configurations::import(&request) {
        Ok(Cluster { import, product, options, notes, replaceable, dynamic_file }) => {
            let options = options.into_iter().map(|(name, _)| name).collect();
            let paths = request.files.into_iter().map(|file| file.name).collect();
            Ok(Loaded::Configuration(Box::new(Imported {
                import,
                replaceable,
                product,
                options,
                notes,
                dynamic_file,
                paths,
            })))
        }
        Err(error) if error.is_unknown_kind && request.files.len() == 1 => {
            Ok(Loaded::Other { bytes: request.files.remove(0).bytes, diagnostic: error.diagnostic })
        }
        Err(error) => {
            let own = missing.into_iter().find(|missing| missing.message == error.diagnostic.message);
            let path = request.files.get(error.file as usize).map_or("", |file| &file.name);
            // The line is not shown, because it may hold a secret.
            Err(BadInput::of(path, own.unwrap_or(error.diagnostic)))
        }
    }
}

fn read(path: &str) -> Result<InputFile, BadInput> {
    let bad = |error: io::Error| BadInput::io("read", path, &error);
    let (name, mut source): (_, Box<dyn Read>) = match path {
        STANDARD_INPUT => ("stdin", Box::new(io::stdin())),
        _ => (path, Box::new(File::open(path).map_err(bad)?)),
    };
    let mut bytes = Vec::new();
    source.by_ref().take(MAX_READ_BYTES).read_to_end(&mut bytes).map_err(bad)?;
    if is_recording(&bytes) {
        // Enough for the parser to see that a recording is too large.
        source.take(MAX_RECORDING_BYTES as u64).read_to_end(&mut bytes).map_err(bad)?;
    }
    if bytes.starts_with(&[0x1f, 0x8b]) && bytes.len() <= MAX_FILE_BYTES {
        bytes = recordings::decode(bytes.clone()).map_or(bytes, String::into_bytes);
    }
    Ok(InputFile { name: name.to_owned(), bytes })
}

/// Returns the errors for required files that were not found. A file for which another may stand in is looked for only if
/// one file was given.
fn add_referenced_files(files: &mut Vec<InputFile>) -> Result<Vec<Diagnostic>, BadInput> {
    let (given, mut missing, mut next) = (files.len(), Vec::new(), 0);
    while let Some(file) = files.get(next) {
        let (referrer, references) = (file.name.clone(), configurations::references(file));
        for reference in references.iter().filter(|reference| reference.is_required || reference.is_exact || given == 1)
        {
            // Each container may have a file of its own under the same name.
            let (name, known) = (reference.name(), if reference.is_exact { &files[..given] } else { &files[..] });
            if !name.is_empty() && known.iter().any(|file| Path::new(&file.name).ends_with(name)) {
                continue;
            }
            let paths = locate(Path::new(&referrer), reference);
            if paths.is_empty() {
                missing.push(reference.missing(format!("put {name} into the same folder as {referrer}").into()));
            }
            for path in paths {
                let is_same = |file: &InputFile| Path::new(&file.name).canonicalize().ok() == path.canonicalize().ok();
                // One file too many makes the import fail, so that none is left out silently.
                if files.len() <= MAX_FILES && !files.iter().any(is_same) {
                    files.push(read(&path.display().to_string())?);
                }
            }
        }
        next += 1;
    }
    Ok(missing)
}

/// Returns the file, or the configuration files in the folder. Looks next to the referring file first, because the path in
/// it is usually that of another machine.
fn locate(referrer: &Path, reference: &Reference) -> Vec<PathBuf> {
    let (written, beside) = (PathBuf::from(&reference.path), referrer.with_file_name(reference.name()));
    let is_by_convention = reference.line == 0;
    let relative = (written.is_relative() && !is_by_convention).then(|| referrer.with_file_name(&written));
    let beside = Some(beside).filter(|_| !reference.name().is_empty());
    let candidates = relative.into_iter().chain(beside).chain((!is_by_convention).then_some(written));
    // The binary `etcd` may lie next to a unit whose environment file has the same name.
    let is_usable = |path: &PathBuf| {
        path.is_file()
            && (reference.is_required
                || File::open(path)
                    .and_then(|file| file.metadata())
                    .is_ok_and(|file| file.len() <= MAX_FILE_BYTES as u64))
    };
    let files = |candidate: PathBuf| {
        let mut paths = vec![candidate.clone()];
        if reference.may_be_folder
            && let Ok(entries) = candidate.read_dir()
        {
            paths = entries.flatten().map(|entry| entry.path()).collect();
            let endings: &[&str] = if reference.path.ends_with(".service.d") { &[".conf"] } else { &FOLDER_FILES };
            paths.retain(|path| endings.iter().any(|ending| path.to_string_lossy().ends_with(ending)));
            paths.sort();
        }
        paths.retain(is_usable);
        paths
    };
    candidates.map(files).find(|paths| !paths.is_empty()).unwrap_or_default()
}

impl Imported {
    fn path(&self, file: u32) -> &str {
        self.paths.get(file as usize).map_or("", String::as_str)
    }

    /// The numbers of voters and observers, after `--option`.
    fn size(&self, settings: &Settings) -> (u64, u64) {
        let count = |name: &str| if self.options.contains(&name) { settings.number(name) } else { 0 };
        (self.options.first().map_or(0, |name| count(name)), count("observers"))
    }

    /// The other options that the files set, after `--option`.
    fn tuning<'a>(&'a self, settings: &'a Settings) -> impl Iterator<Item = (&'static str, &'a str)> {
        self.options.iter().filter(|name| !SIZE_OPTIONS.contains(name)).map(|name| (*name, settings.text(name)))
    }

    /// The cluster and the lists of used, assumed and ignored settings, as comment lines.
    pub fn report(&self, settings: &Settings) -> String {
        let count = |count: u64, noun: &str| format!("{count} {noun}{}", if count == 1 { "" } else { "s" });
        let (voters, observers) = self.size(settings);
        let mut text = format!("# {} cluster: {}", self.product, count(voters, "voter"));
        if self.options.contains(&"observers") {
            text += &format!(", {}", count(observers, "observer"));
        }
        text.extend(self.dynamic_file.map(|file| format!(" (servers from {})", self.path(file))));
        let options: Vec<_> = self.tuning(settings).map(|(name, value)| format!("{name} {value}")).collect();
        if !options.is_empty() {
            text += &format!("\n# Options: {}", options.join(", "));
        }
        text += &format!("\n{}", configurations::comments(&self.import, &self.paths));
        if !self.import.ignored.is_empty() {
            text += "# Ignored settings, which have no counterpart in the simulation:\n";
        }
        for SettingName { file, line, name } in &self.import.ignored {
            text += &format!("#   {}:{line}: {name}\n", self.path(*file));
        }
        text + "\n"
    }

    pub fn to_json(&self, settings: &Settings) -> Value {
        let (voters, observers) = self.size(settings);
        let options: Map<_, _> = self.tuning(settings).map(|(name, value)| (name.to_owned(), json!(value))).collect();
        let place = |SettingName { file, line, name }: &SettingName| json!({"file": self.path(*file), "line": line, "key": name});
        let used = self.import.used.iter().map(|used| {
            let mut entry = place(&used.setting);
            entry["effect"] = json!(used.effect);
            entry
        });
        let sentences = |texts: &[Text]| texts.iter().map(ToString::to_string).collect::<Vec<_>>();
        json!({
            "product": self.product, "voters": voters, "observers": observers, "options": options,
            "dynamic_file": self.dynamic_file.map(|file| self.path(file)),
            "used": used.collect::<Vec<_>>(), "ignored": self.import.ignored.iter().map(place).collect::<Vec<_>>(),
            "assumptions": sentences(&self.import.assumptions), "notes": sentences(&self.notes),
            "deployment": self.import.deployment,
        })
    }
}
