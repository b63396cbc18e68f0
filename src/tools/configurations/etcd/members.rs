//! The members in `initial-cluster`.

use text::{Text, text};
use worker_api::import::ImportError;

use super::PRODUCT;
use crate::draft::{Draft, USUAL_SIZE, refusal};
use crate::setting::{Setting, is_placeholder};
use crate::zones::{Zones, host, zone_in_host};

const INITIAL_CLUSTER: &str = "initial-cluster";
const STATE: &str = "initial-cluster-state";
const MAX_URLS: usize = 200;

/// The name and peer URL of each entry; a member with several URLs has several. `None` if a template generates the list.
fn entries(list: &Setting) -> Result<Option<Vec<(&str, &str)>>, ImportError> {
    let parts = list.value.split(',').map(str::trim).filter(|part| !part.is_empty());
    let entry = |part| str::split_once(part, '=').filter(|(_, url)| url.contains("://") || is_placeholder(url));
    match parts.map(entry).collect::<Option<Vec<_>>>() {
        _ if ["{%", "<%", "range "].iter().any(|mark| list.value.contains(mark)) => Ok(None),
        Some(entries) if (1..=MAX_URLS).contains(&entries.len()) => Ok(Some(entries)),
        _ if list.is_placeholder() => Ok(None),
        _ => Err(list.invalid(text!("write NAME=URL for each member, separated by commas"))),
    }
}

/// Checks the settings of one process (`embed.Config.Validate`, `ServerConfig.VerifyBootstrap`).
pub fn validate(settings: &[Setting]) -> Result<(), ImportError> {
    let get = |key: &str| settings.iter().rfind(|setting| setting.key == key && !setting.value.is_empty());
    let known = |key: &str| get(key).filter(|setting| !setting.is_placeholder());
    if let Some(state) = known(STATE).filter(|state| !["new", "existing"].contains(&state.value.as_str())) {
        return Err(state.invalid(text!("write new or existing")));
    }
    let Some(list) = known(INITIAL_CLUSTER) else { return Ok(()) };
    if let Some(discovery) = ["discovery", "discovery-srv", "discovery-endpoints"].into_iter().find_map(known) {
        let reason = Text::verbatim("multiple discovery or bootstrap flags are set");
        return Err(refusal(PRODUCT, discovery.place, reason));
    }
    let Some(entries) = entries(list)? else { return Ok(()) };
    if entries.iter().enumerate().any(|(index, (_, url))| entries[..index].iter().any(|(_, other)| other == url)) {
        return Err(refusal(PRODUCT, list.place, text!("{name} has a duplicate URL", name = list.label())));
    }
    match known("name") {
        Some(name) if entries.iter().all(|(member, _)| *member != name.value) => {
            Err(refusal(PRODUCT, name.place, text!("this member's name is not in {name}", name = list.label())))
        }
        _ => Ok(()),
    }
}

/// Sets the number of members and their zones, from the longest list: a member that joins lists those before it.
pub fn import(draft: &mut Draft, is_in_pod: bool) -> Result<(), ImportError> {
    let lists = draft.all(INITIAL_CLUSTER);
    let mut longest: Option<(&Setting, Vec<(&str, &str)>)> = None;
    for list in &lists {
        let mut members: Vec<(&str, &str)> = Vec::new();
        for (name, url) in entries(list)?.unwrap_or_default() {
            if members.iter().all(|(known, _)| *known != name) {
                members.push((name, url));
            }
        }
        if members.len() > longest.as_ref().map_or(0, |(_, longest)| longest.len()) {
            longest = Some((list, members));
        }
    }
    let noun = text!("members");
    let Some((list, members)) = longest else {
        draft
            .assume(text!("The files do not list the servers, so 3 are assumed (option {option})", option = "members"));
        draft.set_count("members", USUAL_SIZE, noun, None);
        return Ok(());
    };
    if is_in_pod && members.len() == 1 {
        draft.assume(text!(
            "The manifest names only its own member, as kubeadm writes it on the first control plane node, so 3 members \
             are assumed (option members). If there really is only one, it survives no failure"
        ));
        draft.set_count("members", USUAL_SIZE, noun, Some(list));
        return Ok(());
    }
    let count = draft.set_count("members", members.len(), noun, Some(list));
    if draft.all(STATE).iter().any(|state| state.value == "existing" && state.place.file == list.place.file) {
        draft.assume(text!(
            "The list of members is from when this member joined; no member is assumed to have joined since"
        ));
    }
    let hosts = members[..count].iter().map(|(name, url)| if zone_in_host(name).is_some() { *name } else { host(url) });
    draft.zones = Zones::from_hosts(hosts).unwrap_or_default();
    Ok(())
}
