//! etcd's settings, with the precedence of `etcdmain.config.parse` and the checks of `embed.Config.Validate`.

mod bootstrap;
pub mod kubeadm;
pub mod member_list;
mod members;

use catalogue::Etcd;
use text::{Text, text};
use worker_api::import::ImportError;

use crate::draft::{Draft, Model, refusal};
use crate::input::Input;
use crate::launch::Launch;
use crate::processes::Process;
use crate::product::Product;
use crate::setting::Setting;
use crate::syntax::tree::Node;
use crate::{Reference, printable, referenced};

const PRODUCT: &str = "etcd";
const COMMANDS: &str = "until elected\nworkload c1 writes every 2s\nrun 10s\n";
const CONFIG_FILE: &str = "config-file";

const DURATIONS: [(&str, &str); 2] = [("heartbeat-interval", "heartbeat"), ("election-timeout", "election_timeout")];
/// For these, 0 selects the default.
const NUMBERS: [(&str, &str); 4] = [
    ("snapshot-count", "snapshot_count"),
    ("experimental-snapshot-catchup-entries", "catch_up"),
    ("snapshot-catchup-entries", "catch_up"),
    ("quota-backend-bytes", "quota"),
];
const SWITCHES: [(&str, &str); 2] = [("pre-vote", "pre_vote"), ("strict-reconfig-check", "strict_reconfig_check")];

const PROGRESS_INTERVALS: [&str; 2] = ["experimental-watch-progress-notify-interval", "watch-progress-notify-interval"];

/// The key of the flag that a variable stands for.
pub fn variable_key(name: &str) -> Option<String> {
    Some(name.strip_prefix("ETCD_")?.to_ascii_lowercase().replace('_', "-"))
}

pub fn is_switch(key: &str) -> bool {
    SWITCHES.iter().any(|(name, _)| *name == key)
}

/// Whether no other product has a setting of this name.
pub fn is_distinctive(key: &str) -> bool {
    let is_modelled = DURATIONS.iter().chain(&NUMBERS).chain(&SWITCHES).any(|(name, _)| *name == key);
    is_modelled || key.starts_with("initial-cluster") || key.ends_with("-peer-urls") || key.ends_with("-client-urls")
}

/// Whether a script, a unit or an environment file may be about etcd.
pub fn is_mentioned(text: &str) -> bool {
    let mut flags = text.split([' ', '\t', '\n', '=']).filter(|word| word.starts_with('-'));
    text.contains("etcd") || text.contains("ETCD_") || flags.any(|flag| is_distinctive(flag.trim_start_matches('-')))
}

/// Whether a YAML document is a file for `--config-file`. `is_expected` is set if other files are about etcd.
pub fn is_config_file(root: &Node, is_expected: bool) -> bool {
    root.entries().iter().any(|(key, _)| is_distinctive(key) || is_expected && ["name", "data-dir"].contains(&&**key))
}

/// The setting that names the configuration file of an etcd process.
pub fn config_file(launch: &Launch) -> Option<Setting> {
    let flag = launch.flags.iter().rfind(|flag| flag.key == CONFIG_FILE && !flag.value.is_empty());
    let setting = flag.or(launch.variable("ETCD_CONFIG_FILE")).filter(|_| launch.product == Some(Product::Etcd));
    setting.map(|setting| setting.with_key(CONFIG_FILE))
}

pub fn import(input: &Input) -> Result<Draft, ImportError> {
    // The settings of each process, and those that no process reads.
    let (mut processes, mut overridden) = (Vec::new(), Vec::new());
    let (mut config_files, mut duplicates) = (Vec::new(), Vec::new());
    for launch in &input.launches {
        let environment = launch.convert_environment(|variable| {
            variable_key(&variable.name).map(|key| variable.with_key(&key)).into_iter().collect()
        });
        if let Some(path) = config_file(launch) {
            if launch.documents.is_empty() {
                referenced(&path, &input.documents, |document| !document.settings.is_empty())?;
            }
            let others = environment.iter().chain(&launch.flags).filter(|setting| setting.key != CONFIG_FILE);
            overridden.extend(others.map(Setting::overridden));
            config_files.push(path);
        } else {
            duplicates.extend(duplicate_variables(&environment, &launch.flags)?);
            processes.push(Process::of_launch(launch, [environment, launch.flags.clone()].concat()));
        }
    }
    processes.extend(input.all_documents().map(|document| Process::new(document.settings.clone(), false)));
    for process in &mut processes {
        process.is_whole |= process.get("name").is_some();
        members::validate(&process.settings)?;
    }

    let settings = processes.iter().flat_map(|process| process.settings.clone()).chain(overridden).collect();
    let mut draft = Draft::new(Model::of::<Etcd>(PRODUCT, COMMANDS), settings);
    bootstrap::check(&mut draft, &processes);
    draft.processes = processes;
    members::import(&mut draft, input)?;
    for variable in duplicates {
        draft.mark_refused(&variable);
        draft.assume(text!(
            "Some settings are both a flag and an environment variable, which current versions of etcd refuse; the flag is used"
        ));
    }
    // etcd skips unknown variables and keys of its file, but not flags.
    let modelled = DURATIONS.iter().chain(&NUMBERS).map(|(key, _)| *key);
    let keys: Vec<&str> = modelled.chain(["initial-cluster", "initial-cluster-state"]).collect();
    draft.refuse_misspelled(input.launches.iter().flat_map(|launch| &launch.flags), &keys);
    for path in config_files {
        draft.assume(text!("With a configuration file, etcd ignores all flags and environment variables"));
        draft.mark_used(&path, printable(Reference::of(&path, true).name()));
    }
    import_tuning(&mut draft)?;
    import_compaction(&mut draft)?;
    import_version(&mut draft, input);
    Ok(draft)
}

/// Sets the defaults in which the image's version differs from the model, which is etcd 3.6.
fn import_version(draft: &mut Draft, input: &Input) {
    let Some((version, image)) = input.version().filter(|(version, _)| ((2, 0)..(3, 6)).contains(version)) else {
        return draft.assume(text!(
            "Settings that are not given have the defaults of etcd {version}",
            version = Text::verbatim("3.6")
        ));
    };

    if version >= (3, 2) && draft.all("snapshot-count").is_empty() {
        draft.set("snapshot_count", 100_000, Some(&image));
    }
    if version < (3, 5) && draft.all("pre-vote").is_empty() {
        draft.set_switch("pre_vote", false, &image);
    }
    let version = Text::verbatim(format!("{}.{}", version.0, version.1));
    draft.assume(text!("Settings that are not given have the defaults of etcd {version}"));
}

/// The variables that repeat a flag. etcd 3.3 lets the flag win; later versions refuse to start (`flags.verifyEnv`).
fn duplicate_variables(environment: &[Setting], flags: &[Setting]) -> Result<Vec<Setting>, ImportError> {
    let mut duplicates = Vec::new();
    for variable in environment.iter().filter(|variable| !variable.value.is_empty()) {
        let Some(flag) = flags.iter().rfind(|flag| flag.key == variable.key) else { continue };
        let (name, flag_name) = (variable.label(), flag.label());
        if flag.value != variable.value && !flag.is_placeholder() && !variable.is_placeholder() {
            let reason = text!("the environment variable {name} conflicts with the flag {flag_name}");
            return Err(refusal(PRODUCT, variable.place, reason));
        }
        duplicates.push(variable.clone());
    }
    Ok(duplicates)
}

/// `embed.parseCompactionRetention`
fn import_compaction(draft: &mut Draft) -> Result<(), ImportError> {
    const HOUR_MS: u64 = 3_600_000;
    let mode = draft.get("auto-compaction-mode");
    let is_periodic = match &mode {
        Some(mode) if mode.value == "revision" => false,
        Some(mode) if mode.value != "periodic" => return Err(mode.invalid(text!("write periodic or revision"))),
        _ => true,
    };
    let Some(retention) = draft.get("auto-compaction-retention") else { return Ok(()) };
    let option = if is_periodic { "auto_compaction_period" } else { "auto_compaction_revisions" };
    match retention.value.parse::<u64>() {
        Ok(hours) if is_periodic => draft.set_millis(option, hours.saturating_mul(HOUR_MS), &retention),
        Ok(revisions) => draft.set_number(option, revisions, &retention),
        Err(_) if is_periodic => draft.set_millis(option, retention.duration()?.0 / 1_000, &retention),
        // etcd takes the nanoseconds as the number of revisions.
        Err(_) => draft.set_number(option, retention.duration()?.0.saturating_mul(1_000), &retention),
    }
    mode.iter().for_each(|mode| draft.mark_used(mode, option.to_owned()));
    Ok(())
}

fn import_tuning(draft: &mut Draft) -> Result<(), ImportError> {
    for (key, option) in DURATIONS {
        let Some(setting) = draft.get(key) else { continue };
        let hint = || text!("write a number of milliseconds, without a unit");
        match setting.value.parse::<u64>().map_err(|_| setting.invalid(hint()))? {
            0 => return Err(draft.refusal(setting.place, format!("--{key} must be >0 (set to 0ms)"))),
            // The value is not limited to the simulated range, so that the validation sees it.
            millis => draft.set(option, format!("{millis}ms"), Some(&setting)),
        }
    }
    for (key, option) in NUMBERS {
        let Some(setting) = draft.get(key) else { continue };
        match u64::try_from(setting.integer()?) {
            Ok(0) => draft.mark_used(&setting, format!("{option} (default)")),
            Ok(number) => draft.set_number(option, number, &setting),
            // A negative quota disables it.
            Err(_) if option == "quota" => draft.set_number(option, u64::MAX, &setting),
            Err(_) => return Err(setting.invalid(text!("write a number that is not negative"))),
        }
    }
    for key in PROGRESS_INTERVALS {
        let Some(setting) = draft.get(key) else { continue };
        // A configuration file gives nanoseconds.
        let nanos = setting.value.parse::<u64>();
        match nanos.map(|nanos| nanos / 1_000_000).or_else(|_| setting.duration().map(|span| span.0 / 1_000))? {
            0 => draft.mark_used(&setting, "progress_notify_interval (default)".to_owned()),
            millis => draft.set_millis("progress_notify_interval", millis, &setting),
        }
    }
    for (key, option) in SWITCHES {
        if let Some(setting) = draft.get(key) {
            draft.set_switch(option, setting.boolean()?, &setting);
        }
    }
    Ok(())
}
