//! etcd's settings, with the precedence of `etcdmain.config.parse` and the checks of `embed.Config.Validate`.

mod launch;
mod manifest;
mod members;

use catalogue::Etcd;
use text::{Text, text};
use worker_api::import::ImportError;

use crate::detect::Document;
use crate::draft::{Draft, Model, refusal};
use crate::setting::Setting;
use crate::syntax::tree::Node;
use crate::{Reference, referenced};

pub use self::launch::{Launch, launches_in_text};
pub use self::manifest::launches_in_manifests;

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

pub fn references(document: &Document) -> Vec<Reference> {
    let of_launch = |launch: &Launch| {
        let environment = launch.environment_files.iter().map(|file| Reference::of(file, false));
        environment.chain(launch.config_file().map(|file| Reference::of(file, true))).collect::<Vec<_>>()
    };
    document.launches.iter().flat_map(of_launch).collect()
}

pub fn import(documents: Vec<Document>) -> Result<Draft, ImportError> {
    let mut assumptions = Vec::new();
    let launches = launch::combine(&documents, &mut assumptions);
    // The settings of each process, and those that no process reads.
    let (mut processes, mut overridden) = (Vec::new(), Vec::new());
    let mut config_files = Vec::new();
    for launch in &launches {
        if let Some(path) = launch.config_file() {
            referenced(path, &documents, |document| !document.settings.is_empty())?;
            assumptions.push(text!("With a configuration file, etcd ignores all flags and environment variables"));
            let others = launch.environment.iter().chain(&launch.flags).filter(|setting| setting.key != CONFIG_FILE);
            overridden.extend(others.map(Setting::overridden));
            config_files.push(path);
        } else {
            processes.push(flags_and_environment(launch, &mut assumptions)?);
        }
    }
    processes.extend(documents.iter().map(|document| document.settings.clone()));
    processes.iter().try_for_each(|settings| members::validate(settings))?;

    let settings = processes.into_iter().flatten().chain(overridden).collect();
    let mut draft = Draft::new(Model::of::<Etcd>(PRODUCT, COMMANDS), settings);
    members::import(&mut draft, launches.iter().any(|launch| launch.is_in_pod))?;
    assumptions.into_iter().for_each(|assumption| draft.assume(assumption));
    for path in config_files {
        draft.mark_used(path, Reference::of(path, true).name().replace(char::is_control, " "));
    }
    import_tuning(&mut draft)?;
    draft.assume(text!("Settings that are not given have the defaults of etcd 3.6"));
    Ok(draft)
}

/// A flag overrides its variable up to etcd 3.3. Later versions refuse to start with both (`flags.verifyEnv`).
fn flags_and_environment(launch: &Launch, assumptions: &mut Vec<Text>) -> Result<Vec<Setting>, ImportError> {
    for variable in launch.environment.iter().filter(|variable| !variable.value.is_empty()) {
        let Some(flag) = launch.flags.iter().rfind(|flag| flag.key == variable.key) else { continue };
        let (name, flag_name) = (variable.label(), flag.label());
        if flag.value != variable.value && !flag.is_placeholder() && !variable.is_placeholder() {
            let reason = text!("the environment variable {name} conflicts with the flag {flag_name}");
            return Err(refusal(PRODUCT, variable.place, reason));
        }
        assumptions.push(text!(
            "Some settings are both a flag and an environment variable, which current versions of etcd refuse; the flag is used"
        ));
    }
    Ok(launch.environment.iter().chain(&launch.flags).cloned().collect())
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
    for (key, option) in SWITCHES {
        if let Some(setting) = draft.get(key) {
            draft.set_switch(option, setting.boolean()?, &setting);
        }
    }
    Ok(())
}
