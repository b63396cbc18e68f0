//! The members of an etcd cluster.

use std::collections::BTreeSet;

use text::{Text, text};
use worker_api::import::ImportError;

use super::{PRODUCT, kubeadm, member_list};
use crate::draft::{Draft, USUAL_SIZE, refusal};
use crate::input::Input;
use crate::launch::Kind;
use crate::servers::{Server, started_count};
use crate::setting::{Setting, is_placeholder};

const OPTION: &str = "members";
pub const INITIAL_CLUSTER: &str = "initial-cluster";
pub const STATE: &str = "initial-cluster-state";
const DISCOVERY: [&str; 3] = ["discovery", "discovery-srv", "discovery-endpoints"];

/// The name and peer URL of each entry; a member with several URLs has several. `None` if a template generates the list.
pub fn entries(list: &Setting) -> Result<Option<Vec<(&str, &str)>>, ImportError> {
    let parts = list.value.split(',').map(str::trim).filter(|part| !part.is_empty());
    let entry = |part| str::split_once(part, '=').filter(|(_, url)| url.contains("://") || is_placeholder(url));
    match parts.map(entry).collect::<Option<Vec<_>>>() {
        _ if ["{%", "<%", "range "].iter().any(|mark| list.value.contains(mark)) => Ok(None),
        Some(entries) if !entries.is_empty() => Ok(Some(entries)),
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
    if let Some(discovery) = DISCOVERY.into_iter().find_map(known) {
        let reason = Text::verbatim("multiple discovery or bootstrap flags are set");
        return Err(refusal(PRODUCT, discovery.place, reason));
    }
    let Some(entries) = entries(list)? else { return Ok(()) };
    if entries.iter().map(|(_, url)| url).collect::<BTreeSet<_>>().len() < entries.len() {
        return Err(refusal(PRODUCT, list.place, text!("{name} has a duplicate URL", name = list.label())));
    }
    match known("name") {
        Some(name) if entries.iter().all(|(member, _)| *member != name.value) => {
            Err(refusal(PRODUCT, name.place, text!("this member's name is not in {name}", name = list.label())))
        }
        _ => Ok(()),
    }
}

/// Sets the members: from `etcdctl member list`, or else from `initial-cluster`.
pub fn import(draft: &mut Draft, input: &Input) -> Result<(), ImportError> {
    draft.workloads = input.workloads();
    if let Some(flag) = draft.all("force-new-cluster").into_iter().find(|flag| flag.boolean() != Ok(false)) {
        draft.assume_size(text!("With {name}, a member removes all others whenever it starts", name = flag.label()));
    }
    let voters = draft.all(member_list::VOTER);
    if let Some(first) = voters.first() {
        import_member_list(draft, &voters);
        draft.set_count(OPTION, draft.servers.len(), text!("members"), Some(first));
        return Ok(());
    }
    // A member that joins lists only those before it.
    let mut longest = None;
    let lists: Vec<Setting> =
        draft.processes.iter().filter_map(|process| process.get(INITIAL_CLUSTER)).cloned().collect();
    for list in lists {
        let mut names = BTreeSet::new();
        let members = entries(&list)?.unwrap_or_default().into_iter().filter(|(name, _)| names.insert(*name));
        let members: Vec<Server> = members.map(|(name, url)| Server::named(name, url)).collect();
        if members.len() > draft.servers.len() {
            (draft.servers, longest) = (members, Some(list));
        }
    }
    let Some(list) = longest else {
        import_without_list(draft, input);
        return Ok(());
    };
    let count = draft.servers.len();
    draft.set_count(OPTION, count, text!("members"), Some(&list));
    let has_joined =
        draft.all(STATE).iter().any(|state| state.value == "existing" && state.place.file == list.place.file);
    if count == 1 && input.launches.iter().any(|launch| launch.kind == Kind::Pod) {
        draft.assume_size(text!(
            "The manifest names only its own member, as kubeadm writes it on the first control plane node; others may have \
             joined since (option members)"
        ));
    } else if has_joined && started_count(&draft.workloads) != count {
        draft.assume_size(text!(
            "The list of members is from when this member joined; no member is assumed to have joined since"
        ));
    }
    Ok(())
}

fn import_member_list(draft: &mut Draft, voters: &[Setting]) {
    // More than can be simulated.
    const MAX_ORDERED: usize = 16;

    // etcdctl sorts by ID, which is a hash.
    let members: BTreeSet<(&str, &str)> = voters.iter().filter_map(|voter| voter.value.split_once('=')).collect();
    if members.iter().any(|(name, _)| name.is_empty()) {
        draft.assume_size(text!("A member has not started, but counts towards the quorum; it is simulated as running"));
    }
    if !draft.all(member_list::LEARNER).is_empty() {
        draft.assume(text!("Learners do not vote, and are not simulated"));
    }

    let position = |voter: &Setting| members.iter().position(|member| Some(*member) == voter.value.split_once('='));
    draft.file_order = voters.iter().take(members.len().min(MAX_ORDERED)).map(position).collect();
    draft.servers = members.into_iter().map(|(name, url)| Server::named(name, url)).collect();
}

/// etcd starts as a cluster of one, unless it discovers the others or something else lists them.
fn import_without_list(draft: &mut Draft, input: &Input) {
    let noun = text!("members");
    let source = DISCOVERY.into_iter().chain([INITIAL_CLUSTER]).find_map(|key| draft.all(key).pop());
    let started = started_count(&draft.workloads);
    let endpoints = draft.all(kubeadm::EXTERNAL_ENDPOINT);
    let has_joined = draft.all(STATE).iter().any(|state| state.value == "existing");
    if started > 1 {
        if source.is_none() {
            draft.assume_size(text!("No setting joins the containers into one cluster; they are assumed to form one"));
        }
        draft.set_count(OPTION, started, noun, source.as_ref());
    } else if !endpoints.is_empty() {
        draft.assume_size(text!("Each address in {name} is assumed to be a server", name = endpoints[0].label()));
        draft.servers = endpoints.iter().map(|endpoint| Server::at(&endpoint.value)).collect();
        draft.set_count(OPTION, endpoints.len(), noun, endpoints.first());
    } else if source.is_some() || has_joined || input.is_incomplete() || !draft.all(kubeadm::KIND).is_empty() {
        draft.assume_usual_size(OPTION);
        draft.set_count(OPTION, USUAL_SIZE, noun, None);
    } else {
        draft.assume_about(OPTION, text!("Without initial-cluster or discovery, etcd starts a cluster of one member"));
        draft.servers = draft.all("name").pop().map(|name| Server::named(&name.value, "")).into_iter().collect();
        draft.set_count(OPTION, 1, noun, None);
    }
}
