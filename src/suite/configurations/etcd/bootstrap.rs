//! Whether the members' settings form one cluster.

use std::collections::BTreeSet;
use std::net::IpAddr;

use super::member_list::VOTER;
use super::members::{INITIAL_CLUSTER, STATE, entries};
use crate::draft::Draft;
use crate::processes::{Process, differing, differing_list, repeated_identity};
use crate::setting::{Setting, is_placeholder};
use crate::zones::host;

const TOKEN: &str = "initial-cluster-token";
const DEFAULT_TOKEN: &str = "etcd-cluster";

pub fn check(draft: &mut Draft, processes: &[Process]) {
    // A cluster that has a member list is running, and no longer reads its `initial-` settings.
    if !draft.all(VOTER).is_empty() {
        let voter = |setting: &Setting| (setting.key == VOTER).then(|| setting.value.clone());
        draft.skipped.extend(differing_list(processes, voter));
        return;
    }

    compare_lists(draft, processes);
    if !draft.all(INITIAL_CLUSTER).is_empty() {
        draft.conflicts.extend(repeated_identity(processes, "name"));
    }

    let founders: Vec<&Process> =
        processes.iter().filter(|process| !is_joining(process) && !members(process).is_empty()).collect();
    founders.iter().for_each(|founder| check_peer_urls(draft, founder));

    // The token is part of the cluster ID, and members reject the messages of another cluster.
    let tokens = founders.iter().map(|founder| founder.get(TOKEN).map_or(DEFAULT_TOKEN, |token| &token.value));
    if tokens.filter(|token| !is_placeholder(token)).collect::<BTreeSet<_>>().len() > 1 {
        draft.conflicts.extend(founders.iter().filter_map(|founder| founder.known(TOKEN)).cloned());
    }
}

fn is_joining(process: &Process) -> bool {
    process.get(STATE).is_some_and(|state| state.value != "new")
}

/// The names and peer URLs in `initial-cluster`.
fn members(process: &Process) -> BTreeSet<(&str, &str)> {
    process.get(INITIAL_CLUSTER).and_then(|list| entries(list).ok()?).into_iter().flatten().collect()
}

/// All members have the same list, except that one that joins adds itself to it.
fn compare_lists(draft: &mut Draft, processes: &[Process]) {
    let Some(longest) = processes.iter().max_by_key(|process| members(process).len()) else { return };
    let all = members(longest);
    for process in processes {
        let own = members(process);
        let list = process.get(INITIAL_CLUSTER);
        let is_fragment = list.is_none() && !(process.is_whole && longest.is_whole);
        let is_earlier = is_joining(longest) && process.is_whole && own.is_subset(&all);
        if own != all && !is_fragment && !is_earlier {
            draft.skipped.push(differing(list.map_or(process.place, |list| list.place), INITIAL_CLUSTER));
        }
    }
}

/// A member's peer URLs must resolve like its entry in the list (`ServerConfig.advertiseMatchesCluster`).
fn check_peer_urls(draft: &mut Draft, process: &Process) {
    let Some((name, urls)) = process.known("name").zip(process.known("initial-advertise-peer-urls")) else { return };
    let members = members(process);
    let own: BTreeSet<&str> = members.iter().filter(|(member, _)| *member == name.value).map(|(_, url)| *url).collect();
    let advertised: BTreeSet<&str> = urls.value.split(',').map(str::trim).collect();
    if own == advertised || own.is_empty() || own.iter().any(|url| is_placeholder(url)) {
        return;
    }

    let is_of_other_member = members.iter().any(|(member, url)| *member != name.value && advertised.contains(url));
    let needs_dns = own.union(&advertised).any(|url| host(url).parse::<IpAddr>().is_err());
    if is_of_other_member || !needs_dns {
        draft.mark_refused(urls);
    } else {
        draft.skipped.push(differing(urls.place, &urls.name));
    }
}
