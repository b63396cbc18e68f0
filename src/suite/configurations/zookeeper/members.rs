//! Whether the servers' settings form one ensemble.

use std::collections::BTreeMap;

use super::servers::{is_membership, role, server_id};
use crate::accounting::{Part, Skipped};
use crate::draft::Draft;
use crate::input::Input;
use crate::processes::{Process, differing, differing_list, repeated_identity};
use crate::setting::Setting;
use crate::zones::host;

/// The variables from which the official, Bitnami and Confluent images write the file `myid`.
const ID_VARIABLES: [&str; 3] = ["ZOO_MY_ID", "ZOO_SERVER_ID", "ZOOKEEPER_SERVER_ID"];
const ID: &str = "myid";

/// All servers must list the same ids, roles, hosts, groups and weights.
pub fn compare_lists(draft: &mut Draft) {
    let entry = |line: &Setting| {
        let vote =
            if server_id(&line.key).is_some() { role(&line.value).unwrap_or("participant") } else { &line.value };
        is_membership(&line.key).then(|| format!("{}={vote}", line.key))
    };
    draft.skipped.extend(differing_list(&draft.processes, entry));

    // In its own file, a server may have the wildcard address.
    let mut hosts = BTreeMap::new();
    let lines = draft.processes.iter().flat_map(|process| &process.settings);
    for line in lines.filter(|line| server_id(&line.key).is_some() && !line.value.starts_with("0.0.0.0")) {
        if hosts.insert(&line.key, host(&line.value)).is_some_and(|other| other != host(&line.value)) {
            draft.skipped.push(differing(line.place, &line.key));
        }
    }
}

/// Each server needs an id of its own, which is in the list.
pub fn check_ids(draft: &mut Draft, input: &Input) {
    let mut processes = Vec::new();
    let mut without_id = Vec::new();
    for launch in &input.launches {
        let Some(id) = ID_VARIABLES.into_iter().find_map(|name| launch.variable(name)) else {
            if launch.is_container() && launch.program.is_empty() {
                without_id.push(Process::of_launch(launch, vec![launch.default_setting(ID, ID, "1")]));
            }
            continue;
        };
        if !id.is_placeholder() && draft.all(&format!("server.{}", id.value)).is_empty() {
            draft.mark_refused(id);
        }
        processes.push(Process { is_whole: true, ..Process::of_launch(launch, vec![id.with_key(ID)]) });
    }

    if let Some(id) = repeated_identity(&processes, ID) {
        draft.conflicts.push(id);
    } else {
        // The default applies only if the volume has no `myid`.
        let repeated = repeated_identity(&[processes, without_id].concat(), ID);
        draft.skipped.extend(repeated.map(|id| Skipped::setting(&id, Part::Other)));
    }
}
