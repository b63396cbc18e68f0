//! `zoo.cfg` and its dynamic configuration file, as `QuorumPeerConfig.parse` reads them.

mod quorum;
mod servers;

use catalogue::{Zab, ZooKeeper};
use text::{Text, text};
use worker_api::import::ImportError;

use self::servers::{Ensemble, is_membership, server_hint, server_id};
use crate::detect::Document;
use crate::draft::{Draft, Model};
use crate::referenced;
use crate::setting::{Place, Setting};

const PRODUCT: &str = "ZooKeeper";
const COMMANDS: &str = "until established\nworkload c1 writes every 2s\nrun 10s\n";
const DYNAMIC_CONFIG_FILE: &str = "dynamicConfigFile";

#[derive(Clone, Copy)]
enum Kind {
    Millis,
    /// ZooKeeper does not start with 0.
    Positive,
    /// ZooKeeper raises a smaller number to this.
    AtLeast(u64),
    /// Hours, or a number with a unit such as `30m`; on if it is positive.
    Interval,
    Switch,
}

/// ZooKeeper's keys and their options. Each of the two models has only some of them.
const OPTIONS: [(&str, &str, Kind); 12] = [
    ("tickTime", "tick_time", Kind::Millis),
    ("initLimit", "init_limit", Kind::Positive),
    ("syncLimit", "sync_limit", Kind::Positive),
    ("snapCount", "snap_count", Kind::AtLeast(2)),
    ("commitLogCount", "commit_log", Kind::AtLeast(500)),
    ("autopurge.snapRetainCount", "retain", Kind::AtLeast(3)),
    ("autopurge.purgeInterval", "purge", Kind::Interval),
    ("globalOutstandingLimit", "outstanding_limit", Kind::AtLeast(0)),
    ("fastleader.maxNotificationInterval", "notification_max", Kind::Millis),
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
pub fn import(documents: &[Document], with_sessions: bool) -> Result<Draft, ImportError> {
    let path = documents.iter().find_map(dynamic_file);
    let dynamic = path.map(|path| check_dynamic_file(path, documents)).transpose()?;
    let mut settings = Vec::new();
    for document in documents {
        for setting in &document.settings {
            // Other keys become system properties with this prefix, and people write it too.
            let key = setting.key.strip_prefix("zookeeper.").unwrap_or(&setting.key).to_owned();
            let is_read = dynamic.is_none_or(|file| (file == document.file) == is_membership(&key));
            settings.push(if is_read { Setting { key, ..setting.clone() } } else { setting.overridden() });
        }
    }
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
    if let Some((path, document)) = path.zip(documents.iter().find(|document| Some(document.file) == dynamic)) {
        draft.mark_used(path, document.name.replace(char::is_control, " "));
    }
    ensemble.import(&mut draft, size_option);
    validate(&draft)?;
    if draft.all("tickTime").is_empty() && is_static_file {
        draft.assume(text!("tickTime is not given, so it is ZooKeeper's default of 3 s"));
        draft.set("tick_time", "3000ms", None);
    }
    import_options(&mut draft)?;
    if draft.all("initLimit").is_empty() || draft.all("syncLimit").is_empty() {
        draft.assume(text!("Missing timeouts are taken from zoo_sample.cfg"));
    }
    Ok(draft)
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
fn validate(draft: &Draft) -> Result<(), ImportError> {
    let number = |key| draft.all(key).pop().and_then(|setting| Some((setting.integer().ok()?, setting.place)));
    if let Some((_, place)) = number("electionAlg").filter(|(algorithm, _)| *algorithm != 3) {
        return Err(draft.refusal(place, "Invalid electionAlg value. Only 3 is supported."));
    }
    let tick = number("tickTime").map_or(3_000, |(tick, _)| tick);
    let [min, max] =
        ["minSessionTimeout", "maxSessionTimeout"].map(|key| number(key).filter(|(value, _)| *value != -1));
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
