//! The `server`, `group` and `weight` lines, as `QuorumHierarchical.parse` reads them.

use std::collections::BTreeMap;

use text::{Text, text};
use worker_api::import::ImportError;

use super::PRODUCT;
use super::quorum::{self, Vote};
use crate::draft::{Draft, USUAL_SIZE, refusal};
use crate::servers::{self, started_count};
use crate::setting::{Setting, is_plausible_name};

struct Server {
    id: u64,
    line: Setting,
    vote: Vote,
}

/// The servers, in the order of their ids.
pub struct Ensemble {
    voters: Vec<Server>,
    observers: Vec<Server>,
    groups: Vec<Setting>,
    weights: Vec<Setting>,
}

fn numbered(key: &str, prefix: &str) -> Option<u64> {
    key.strip_prefix(prefix)?.parse().ok()
}

/// The number in `server.3`.
pub fn server_id(key: &str) -> Option<u64> {
    numbered(key, "server.")
}

/// Whether a key belongs in the dynamic configuration file.
pub fn is_membership(key: &str) -> bool {
    ["server.", "group.", "weight."].iter().any(|prefix| numbered(key, prefix).is_some())
}

pub fn server_hint() -> Text {
    let example = Text::verbatim("server.1=zk1:2888:3888:participant;2181");
    text!("a server looks like {example}; its role is participant or observer")
}

/// The role in `host:2888:3888:observer;2181`. The host may be `[::1]`, and `|` separates several addresses.
pub fn role(server: &str) -> Option<&str> {
    server.split([';', '#']).next()?.split('|').find_map(|address| {
        let after_host = address.rsplit([']', '@']).next()?;
        let last = after_host.split(':').skip(3).last()?.trim();
        last.starts_with(char::is_alphabetic).then_some(last)
    })
}

/// Whether a server's first address has two different ports (`QuorumServer.initializeWithAddressString`).
fn has_ports(server: &str) -> bool {
    let address = server.split([';', '|']).next().unwrap_or_default();
    let ports = address.rsplit(']').next().unwrap_or_default().split(':').skip(1).take(2);
    let ports: Vec<u16> = ports.filter_map(|port| port.parse().ok()).collect();
    matches!(ports[..], [quorum, election] if quorum != election)
}

impl Ensemble {
    pub fn parse(settings: &[Setting]) -> Result<Ensemble, ImportError> {
        let with_prefix = |prefix| -> BTreeMap<u64, &Setting> {
            // In its own file, a server may have the wildcard address.
            let (own, others): (Vec<_>, Vec<_>) =
                settings.iter().partition(|setting| setting.value.starts_with("0.0.0.0"));
            own.into_iter()
                .chain(others)
                .filter_map(|setting| Some((numbered(&setting.key, prefix)?, setting)))
                .collect()
        };
        let (groups, weights) = (with_prefix("group."), with_prefix("weight."));
        let (mut voters, mut observers) = (Vec::new(), Vec::new());
        for (id, line) in with_prefix("server.") {
            let server = Server { id, line: line.clone(), vote: Vote { group: 0, weight: 1 } };
            match role(&line.value) {
                Some(role) if role.eq_ignore_ascii_case("observer") => observers.push(server),
                Some(role) if !role.eq_ignore_ascii_case("participant") => {
                    let role = Text::verbatim(if is_plausible_name(role) { role } else { "***" });
                    return Err(line.place.error(text!("unknown server role `{role}`"), server_hint()));
                }
                _ => voters.push(server),
            }
        }
        if let Some(first) = observers.first().filter(|_| voters.is_empty()) {
            return Err(first.line.place.error(text!("every server is an observer"), server_hint()));
        }
        if !groups.is_empty() {
            assign_votes(&mut voters, &groups, &weights)?;
        }
        let [groups, weights] = [groups, weights].map(|lines| lines.into_values().cloned().collect());
        Ok(Ensemble { voters, observers, groups, weights })
    }

    pub fn fits(&self, max_voters: u64, max_observers: u64) -> bool {
        self.voters.len() as u64 <= max_voters && self.observers.len() as u64 <= max_observers
    }

    pub fn is_replicated(&self) -> bool {
        self.voters.len() > 1
    }

    /// Sets the servers and the quorum. `size_option` is the model's name for the number of voters. `is_complete` is unset
    /// if something that was not given may list the servers.
    pub fn import(mut self, draft: &mut Draft, size_option: &'static str, is_complete: bool) {
        let count = match (self.voters.len(), started_count(&draft.workloads)) {
            (0, _) if is_complete => {
                draft.assume_about(size_option, text!("There is no server line, so ZooKeeper runs standalone"));
                1
            }
            (0, 0) => {
                draft.assume_usual_size(size_option);
                USUAL_SIZE
            }
            (0, started) => {
                draft.assume_size(text!(
                    "No setting joins the containers into one cluster; they are assumed to form one"
                ));
                started
            }
            (listed, _) => listed,
        };
        let voters = draft.set_count(size_option, count, text!("voters"), None);
        let lines = self.voters.iter().chain(&self.observers).map(|server| &server.line);
        lines
            .filter(|line| !line.is_placeholder() && !has_ports(&line.value))
            .for_each(|line| draft.mark_refused(line));
        let first_observer = self.observers.first().map(|server| &server.line);
        let observers = draft.set_count("observers", self.observers.len(), text!("observers"), first_observer);
        if !self.groups.is_empty() {
            self.import_quorum(draft, voters);
        } else if let Some(weight) = self.weights.first() {
            draft.mark_refused(weight);
            draft.assume(text!(
                "ZooKeeper does not start with weights unless every voter is in a group; they are ignored"
            ));
        }
        let simulated: Vec<&Server> =
            self.voters.iter().take(voters).chain(self.observers.iter().take(observers)).collect();
        for (server, number) in simulated.iter().zip(1..) {
            draft.mark_used(&server.line, format!("n{number}{}", if number > voters { " (observer)" } else { "" }));
        }

        // Of several files, the first gives the order.
        let lines = draft.processes.iter().flat_map(|process| &process.settings);
        let mut order: Vec<usize> = (0..simulated.len()).collect();
        order.sort_by_key(|index| lines.clone().position(|line| line.key == simulated[*index].line.key));
        draft.file_order = order.into_iter().map(Some).collect();

        draft.servers = simulated.iter().map(|server| servers::Server::at(&server.line.value)).collect();
        // Servers without host names of their own are known by their ids.
        if servers::names(&draft.servers).len() < simulated.len() {
            for (server, listed) in draft.servers.iter_mut().zip(simulated) {
                server.name = format!("server.{}", listed.id);
            }
        }
    }

    /// Sets the options that give the same quorums, and puts the voters in the order that they need.
    fn import_quorum(&mut self, draft: &mut Draft, simulated_voters: usize) {
        let votes: Vec<Vote> = self.voters.iter().map(|server| server.vote).collect();
        let Some(layout) = (votes.len() == simulated_voters).then(|| quorum::find_layout(&votes)).flatten() else {
            // The servers that count are then not those of the files, so that no verdict may pass.
            draft.assume_size(text!(
                "These groups and weights cannot be simulated, so a simple majority is used, which survives other failures"
            ));
            return;
        };
        let ids: Vec<u64> = layout.order.iter().map(|index| self.voters[*index].id).collect();
        self.voters.sort_by_key(|server| ids.iter().position(|id| *id == server.id));
        if !ids.is_sorted() {
            draft.assume(text!(
                "The servers are renumbered by group and weight, so a tied election may have another winner"
            ));
        }
        for (option, value, default) in
            [("groups", layout.groups, 1), ("heavy", layout.heavy, 0), ("weightless", layout.weightless, 0)]
        {
            if value != default {
                draft.set(option, value, None);
            }
        }
        self.groups.iter().for_each(|line| draft.mark_used(line, format!("groups {}", layout.groups)));
        let effect = format!("heavy {}, weightless {}", layout.heavy, layout.weightless);
        self.weights.iter().for_each(|line| draft.mark_used(line, effect.clone()));
    }
}

fn assign_votes(
    voters: &mut [Server],
    groups: &BTreeMap<u64, &Setting>,
    weights: &BTreeMap<u64, &Setting>,
) -> Result<(), ImportError> {
    let mut group_of = BTreeMap::new();
    for (group, line) in groups {
        for id in line.value.split(':') {
            let id: u64 =
                id.trim().parse().map_err(|_| line.invalid(text!("write the ids of its servers, such as 1:2:3")))?;
            if group_of.insert(id, *group).is_some() {
                return Err(refusal(PRODUCT, line.place, text!("server {id} is in multiple groups")));
            }
        }
    }
    for Server { id, line, vote } in voters {
        let no_group = || refusal(PRODUCT, line.place, text!("server {id} is not in a group", id = *id));
        vote.group = *group_of.get(id).ok_or_else(no_group)?;
        if let Some(line) = weights.get(id) {
            vote.weight = line.value.parse().map_err(|_| line.invalid(text!("write a number that is not negative")))?;
        }
    }
    Ok(())
}
