//! `zoo.cfg` and its dynamic configuration file, as `QuorumPeerConfig.parse` reads them.

mod images;
mod members;
mod quorum;
mod servers;

use catalogue::{Zab, ZooKeeper};
use sim::Protocol as _;
use text::{Text, text};
use worker_api::import::ImportError;

use self::servers::{Ensemble, is_membership, server_hint, server_id};
use crate::detect::Document;
use crate::draft::{Draft, Model};
use crate::input::Input;
use crate::processes::Process;
use crate::setting::{Place, Setting};
use crate::{printable, referenced};

pub use self::images::needs_file;

const PRODUCT: &str = "ZooKeeper";
const COMMANDS: &str = "until established\nworkload c1 writes every 2s\nrun 10s\n";
const DATA_DIR: &str = "dataDir";
const DYNAMIC_CONFIG_FILE: &str = "dynamicConfigFile";
/// The key of a list of servers that is only known when the container starts.
const GENERATED_SERVERS: &str = "generated servers";
const SESSION_BOUNDS: [&str; 2] = ["minSessionTimeout", "maxSessionTimeout"];
/// ZooKeeper does not start unless these are whole numbers.
const INTEGERS: [&str; 9] = [
    "tickTime",
    "initLimit",
    "syncLimit",
    "minSessionTimeout",
    "maxSessionTimeout",
    "clientPort",
    "maxClientCnxns",
    "electionAlg",
    "autopurge.snapRetainCount",
];

#[derive(Clone, Copy)]
enum Kind {
    Millis,
    /// ZooKeeper does not start with 0.
    Positive,
    /// ZooKeeper raises a smaller number to this.
    AtLeast(u64),
    /// Hours, or a number with a unit such as `30m`; on if it is positive.
    Interval,
    /// A fraction such as 0.33, for an option in percent.
    Fraction,
    Switch,
}

/// ZooKeeper's keys and their options. Each of the two models has only some of them.
const OPTIONS: [(&str, &str, Kind); 14] = [
    ("tickTime", "tick_time", Kind::Millis),
    ("initLimit", "init_limit", Kind::Positive),
    ("syncLimit", "sync_limit", Kind::Positive),
    ("snapCount", "snap_count", Kind::AtLeast(2)),
    ("commitLogCount", "commit_log", Kind::AtLeast(500)),
    ("autopurge.snapRetainCount", "retain", Kind::AtLeast(3)),
    ("autopurge.purgeInterval", "purge", Kind::Interval),
    ("globalOutstandingLimit", "outstanding_limit", Kind::AtLeast(0)),
    ("fastleader.maxNotificationInterval", "notification_max", Kind::Millis),
    ("fastleader.minNotificationInterval", "notification_min", Kind::Millis),
    ("snapshotSizeFactor", "snapshot_factor", Kind::Fraction),
    ("readonlymode.enabled", "read_only", Kind::Switch),
    ("extendedTypesEnabled", "extended_types", Kind::Switch),
    ("tcpKeepAlive", "tcp_keep_alive", Kind::Switch),
];

/// Whether only a ZooKeeper configuration has this key.
pub fn is_distinctive(key: &str) -> bool {
    ["tickTime", "initLimit", "syncLimit", DYNAMIC_CONFIG_FILE].iter().any(|name| name.eq_ignore_ascii_case(key))
        || server_id(&key.to_ascii_lowercase()).is_some()
}

/// The setting that names the file with the servers.
pub fn dynamic_file(document: &Document) -> Option<&Setting> {
    document.settings.iter().rfind(|setting| setting.key.eq_ignore_ascii_case(DYNAMIC_CONFIG_FILE))
}

/// `with_sessions` selects the system `zookeeper` instead of `zab`, if it can simulate this many servers.
pub fn import(input: &Input, with_sessions: bool) -> Result<Draft, ImportError> {
    let mut documents: Vec<Document> = input.all_documents().cloned().collect();
    let mut lacks_file = false;
    for launch in &input.launches {
        let has_file = !input.documents.is_empty() || !launch.documents.is_empty();
        lacks_file |= !has_file && needs_file(launch);
        documents.push(Document {
            file: launch.place.file,
            settings: images::settings(launch, has_file),
            ..Document::default()
        });
    }
    let documents = &documents[..];
    let path = documents.iter().find_map(dynamic_file);
    let dynamic = path.map(|path| check_dynamic_file(path, documents)).transpose()?;

    let mut processes = Vec::new();
    let mut misspelled = Vec::new();
    for document in documents {
        let mut settings = Vec::new();
        for setting in &document.settings {
            // Other keys become system properties with this prefix, and people write it too.
            let key = setting.key.strip_prefix("zookeeper.").unwrap_or(&setting.key).to_owned();
            let is_misspelled = is_misspelled(setting, &key);
            let is_read = !is_misspelled && dynamic.is_none_or(|file| (file == document.file) == is_membership(&key));
            misspelled.extend(is_misspelled.then(|| setting.clone()));
            settings.push(if is_read { Setting { key, ..setting.clone() } } else { setting.overridden() });
        }
        let is_whole = settings.iter().any(|setting| setting.key == "initlimit");
        processes.push(Process::new(settings, is_whole));
    }
    let settings: Vec<Setting> = processes.iter().flat_map(|process| process.settings.clone()).collect();
    let ensemble = Ensemble::parse(&settings)?;
    let is_static_file = settings.iter().any(|setting| !is_membership(&setting.key) && setting.key != "version");

    let session_model = Draft::new(Model::of::<ZooKeeper>(PRODUCT, COMMANDS), settings.clone());
    let has_session_model = ensemble.fits(session_model.range("servers").1, session_model.range("observers").1);
    let (mut draft, size_option) = if with_sessions && has_session_model {
        (session_model, "servers")
    } else {
        (Draft::new(Model::of::<Zab>(PRODUCT, COMMANDS), settings), "voters")
    };
    (draft.dynamic_file, draft.has_session_model) = (dynamic, has_session_model);
    draft.processes = processes;
    draft.misspelled = misspelled;
    if let Some((path, document)) = path.zip(documents.iter().find(|document| Some(document.file) == dynamic)) {
        draft.mark_used(path, printable(&document.name));
    }
    if lacks_file && !input.is_incomplete() {
        draft.missing.push("zoo.cfg".to_owned());
    }
    let is_complete = !lacks_file && !input.is_incomplete() && draft.all(GENERATED_SERVERS).is_empty();
    let is_replicated = ensemble.is_replicated();
    draft.workloads = input.workloads();
    ensemble.import(&mut draft, size_option, is_complete);
    validate(&mut draft)?;
    check_files(&mut draft, input, dynamic);
    members::compare_lists(&mut draft);
    if is_replicated {
        members::check_ids(&mut draft, input);
    }

    let is_static_file = is_static_file && !lacks_file;
    if draft.all("tickTime").is_empty() && is_static_file {
        draft.assume_about("tick_time", text!("tickTime is not given, so it is ZooKeeper's default of 3 s"));
        draft.set("tick_time", "3000ms", None);
    }
    import_options(&mut draft)?;
    import_session_bounds(&mut draft);
    for key in ["initLimit", "syncLimit"] {
        if draft.all(key).is_empty() {
            draft.assume(text!("Missing timeouts are taken from zoo_sample.cfg"));
            match documents.first().filter(|_| is_replicated) {
                Some(first) if is_static_file => draft.mark_refused(&Setting::new(
                    Place { file: first.file, ..Place::default() },
                    &format!("missing {key}"),
                    "",
                )),
                Some(_) => draft.missing.push("zoo.cfg".to_owned()),
                None => {}
            }
        }
    }
    Ok(draft)
}

/// Whether ZooKeeper does not recognise a simulated or required key as it is written.
fn is_misspelled(setting: &Setting, key: &str) -> bool {
    // The name of a line in a variable starts with that of the variable.
    let written = setting.name.rsplit(' ').next().unwrap_or_default().trim_start_matches("-D");
    if !written.eq_ignore_ascii_case(&setting.key) {
        return false;
    }

    let is_key = |known: &&str| known.eq_ignore_ascii_case(key);
    match INTEGERS.into_iter().chain([DATA_DIR, DYNAMIC_CONFIG_FILE]).find(is_key) {
        // These are no system properties.
        Some(known) => written != known || setting.name.starts_with("-D"),
        None if is_membership(key) => written != key,
        None => OPTIONS.iter().map(|(known, ..)| *known).find(is_key).is_some_and(|known| !written.ends_with(known)),
    }
}

/// Requires `dataDir`, which the images add only to a `zoo.cfg` of their own. Reports the lines that may be added to a file
/// in ways that are not read.
fn check_files(draft: &mut Draft, input: &Input, dynamic: Option<u32>) {
    let has = |document: &Document, name: &str| document.settings.iter().any(|setting| setting.name == name);
    for document in input.all_documents() {
        if has(document, "initLimit") && !has(document, DATA_DIR) {
            let place = Place { file: document.file, ..Place::default() };
            draft.mark_refused(&Setting::new(place, "missing dataDir", ""));
        }

        let is_other_list = dynamic.is_some_and(|file| file != document.file);
        if let Some(line) = document.settings.iter().find(|setting| is_other_list && is_membership(&setting.key)) {
            draft.mark_not_understood(line);
        }
    }

    for launch in &input.launches {
        // An image keeps a file that is mounted, but nothing says that these files are.
        let is_unmounted = !input.documents.is_empty() && launch.documents.is_empty() && launch.config_paths.is_empty();
        for variable in &launch.environment {
            let is_line = variable.name.starts_with("ZOO_CFG_") && variable.name != "ZOO_CFG_EXTRA";
            if is_line || is_unmounted && images::is_simulated(&variable.name) {
                draft.mark_not_understood(variable);
            }
        }
    }
}

/// The server moves the timeout that a client requests into its bounds (`ZooKeeperServer.processConnectRequest`). The
/// model's bounds are always 2 and 20 ticks, so its clients request the result instead.
fn import_session_bounds(draft: &mut Draft) {
    const OPTION: &str = "session_timeout";
    let number = |setting: &Setting| setting.value.parse::<u64>().ok();
    let [min, max] = SESSION_BOUNDS.map(|key| draft.get(key).filter(|bound| number(bound).is_some()));
    let Some(any_bound) = min.as_ref().or(max.as_ref()) else { return };
    let tick = draft.all("tickTime").last().and_then(number).unwrap_or(3_000);
    let (lowest, highest) = (tick.saturating_mul(2), tick.saturating_mul(20));
    let raised = draft.default_millis(OPTION).max(min.as_ref().and_then(number).unwrap_or(lowest));
    let timeout = raised.min(max.as_ref().and_then(number).unwrap_or(highest));
    let nearest = if draft.model.system == ZooKeeper::NAME { timeout.clamp(lowest, highest) } else { timeout };
    draft.note_if_limited(any_bound, nearest != timeout, format!("{nearest}ms"));
    min.iter().chain(&max).for_each(|bound| draft.set_millis(OPTION, nearest, bound));
}

/// Returns the index of the file that `path` names.
fn check_dynamic_file(path: &Setting, documents: &[Document]) -> Result<u32, ImportError> {
    let mut own =
        documents.iter().filter(|document| document.file == path.place.file).flat_map(|document| &document.settings);
    if let Some(setting) = own.find(|setting| is_membership(&setting.key)) {
        let message = text!("{key} must be in a separate dynamic config file", key = setting.label());
        let hint = text!("ZooKeeper does not start with both: remove the server lines, or dynamicConfigFile");
        return Err(setting.place.error(message, hint));
    }
    let lists_servers = |document: &Document| document.settings.iter().any(|setting| server_id(&setting.key).is_some());
    let dynamic = referenced(path, documents, lists_servers)?;
    if lists_servers(dynamic) {
        Ok(dynamic.file)
    } else {
        let place = Place { file: dynamic.file, ..Place::default() };
        Err(place.error(text!("the dynamic configuration file lists no server"), server_hint()))
    }
}

/// The checks of `QuorumPeerConfig.parseProperties` on settings that are not modelled.
fn validate(draft: &mut Draft) -> Result<(), ImportError> {
    for key in INTEGERS {
        let malformed =
            draft.all(key).pop().filter(|setting| !setting.is_placeholder() && setting.value.parse::<i32>().is_err());
        malformed.iter().for_each(|setting| draft.mark_refused(setting));
    }
    let number = |key| draft.all(key).pop().and_then(|setting| Some((setting.integer().ok()?, setting.place)));
    if let Some((_, place)) = number("electionAlg").filter(|(algorithm, _)| *algorithm != 3) {
        return Err(draft.refusal(place, "Invalid electionAlg value. Only 3 is supported."));
    }
    let tick = number("tickTime").map_or(3_000, |(tick, _)| tick);
    let [min, max] = SESSION_BOUNDS.map(|key| number(key).filter(|(value, _)| *value != -1));
    let or_ticks = |bound: Option<(i64, Place)>, ticks| bound.map_or(tick.saturating_mul(ticks), |(value, _)| value);
    match min.or(max) {
        Some((_, place)) if or_ticks(min, 2) > or_ticks(max, 20) => {
            Err(draft.refusal(place, "minSessionTimeout must not be larger than maxSessionTimeout"))
        }
        _ => Ok(()),
    }
}

fn import_options(draft: &mut Draft) -> Result<(), ImportError> {
    for (key, option, kind) in OPTIONS {
        if !draft.has_option(option) {
            continue;
        }
        let Some(setting) = draft.get(key) else { continue };
        let digits = match kind {
            Kind::Interval => setting.value.trim_end_matches(char::is_alphabetic),
            _ => &setting.value,
        };
        match (kind, digits.parse::<i64>().map(|number| number.max(0).unsigned_abs())) {
            // `Boolean.getBoolean`
            (Kind::Switch, _) => draft.set_switch(option, setting.value.eq_ignore_ascii_case("true"), &setting),
            (Kind::Fraction, _) => match setting.value.parse::<f32>() {
                Ok(fraction) if fraction > 0.0 => {
                    draft.set_number(option, (fraction * 100.0).round().max(1.0) as u64, &setting)
                }
                // The model cannot turn off the synchronization from the log.
                Ok(_) => {}
                Err(_) => draft.skip_malformed(&setting),
            },
            (_, Err(_)) => draft.skip_malformed(&setting),
            (Kind::Millis | Kind::Positive, Ok(0)) => return Err(setting.invalid(text!("write a positive number"))),
            (Kind::Millis, Ok(millis)) => draft.set_millis(option, millis, &setting),
            (Kind::Positive, Ok(number)) => draft.set_number(option, number, &setting),
            (Kind::Interval, Ok(interval)) => draft.set_switch(option, interval > 0, &setting),
            (Kind::AtLeast(minimum), Ok(number)) => {
                if number < minimum {
                    draft.assume(text!(
                        "ZooKeeper raises {name} to its minimum of {minimum}",
                        name = Text::verbatim(key)
                    ));
                }
                draft.set_number(option, number.max(minimum), &setting);
            }
        }
    }
    Ok(())
}
