//! The cluster under assessment: the user's settings, with the clients and the timing of the experiments.

use describe::assessment::AssessmentProfile;
use engine::script::Script;
use engine::system::{self, Settings, System, Systems};
use sim::{NodeId, NodeKind, Roster, Span};
use text::{Text, text};
use worker_api::Diagnostic;
use worker_api::assess::Answers;
use worker_api::deployment::Deployment;

/// Enough for one client to be on a failed server, and the others elsewhere.
const MIN_WRITERS: usize = 3;

/// Returns a script's system and settings. Jitter is on unless the script sets it, because it makes the seeds differ.
///
/// # Errors
/// The script's set-up is invalid.
pub fn base_settings(systems: Systems, script: &Script) -> Result<(&'static dyn System, Settings), Diagnostic> {
    let (system, mut settings) = system::settings(systems, script)?;
    if !script.options.iter().any(|(name, _)| name.text == "jitter") {
        system::set_option(system, &mut settings, "jitter", "on")?;
    }
    Ok((system, settings))
}

/// Like [`base_settings`], with production values in place of the defaults that keep lessons short.
///
/// # Errors
/// The script's set-up is invalid.
pub fn report_settings(
    profiles: &[AssessmentProfile],
    systems: Systems,
    script: &Script,
) -> Result<(&'static dyn System, Settings), Diagnostic> {
    let (system, mut settings) = base_settings(systems, script)?;
    let profile = profiles.iter().find(|profile| profile.system == system.name());
    for &(option, value) in profile.into_iter().flat_map(|profile| profile.defaults) {
        if !script.options.iter().any(|(name, _)| name.text == option) {
            system::set_option(system, &mut settings, option, value)?;
        }
    }
    Ok((system, settings))
}

/// Where a report is requested, which decides whether it names flags or controls.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Interface {
    CommandLine,
    Page,
}

pub struct Cluster {
    pub system: &'static dyn System,
    pub profile: &'static AssessmentProfile,
    pub settings: Settings,
    /// The user's text.
    pub title: String,
    /// Where the assessed cluster differs from the user's description, as sentences without a full stop.
    pub notes: Vec<Text>,
    /// Member names, shared hosts, and the unknown size or zones that the user has not supplied.
    pub deployment: Deployment,
    /// As (name in scripts, own name), for the zones whose own name a script cannot have.
    pub zone_names: Vec<(String, String)>,
    pub(super) interface: Interface,
    pub(super) skips_zones: bool,
    pub(super) roster: Roster<()>,
    /// The clients that run the workload. Every zone has one outside it.
    pub(super) writers: Vec<NodeId>,
    pub(super) timing: Timing,
}

/// The durations of an experiment. They grow with the system's failure timeout.
#[derive(Clone, Copy)]
pub(super) struct Timing {
    /// How long a failure lasts at least.
    pub duration: Span,
    /// The period over which a client counts as served or not.
    pub step: Span,
    /// The time between a client's requests.
    pub interval: Span,
}

impl Timing {
    pub fn new(failure_timeout: Span) -> Timing {
        let minutes = failure_timeout.times(6).0.div_ceil(Span::seconds(60).0);
        let duration =
            if failure_timeout <= Span::seconds(3) { Span::seconds(30) } else { Span::seconds(60 * minutes) };
        Timing { duration, step: Span(duration.0 / 6), interval: Span(duration.0 / 120) }
    }

    /// How long a cluster gets to elect a leader or to recover.
    pub fn limit(self) -> Span {
        self.duration.times(2)
    }
}

impl Cluster {
    /// `script` gives only the title and the deployment; its commands are not run.
    ///
    /// # Errors
    /// The system has no profile.
    pub fn new(
        profiles: &'static [AssessmentProfile],
        system: &'static dyn System,
        mut settings: Settings,
        script: &Script,
        answers: Answers,
        interface: Interface,
    ) -> Result<Cluster, Diagnostic> {
        let profile = profiles.iter().find(|profile| profile.system == system.name()).ok_or_else(|| {
            let names = Text::list(profiles.iter().map(|profile| Text::verbatim(profile.system)));
            Diagnostic::new(
                text!("there is no resilience report for `{system}`", system = Text::verbatim(system.name())),
                text!("reports cover the systems that elect a leader by quorum: {names}"),
            )
        })?;
        let mut notes = Vec::new();
        if !script.statements.is_empty() {
            notes.push(text!("Only the script's options and zones are used; its commands are not run"));
        }
        for (name, value) in profile.fixed_options {
            if !settings.is(name, value) {
                system::set_option(system, &mut settings, name, value)?;
                let option = Text::verbatim(format!("{name} {value}"));
                notes.push(text!("The runs use `option {option}`, because only servers and clients are assessed"));
            }
        }
        if settings.number("clients") < MIN_WRITERS as u64 {
            system::set_option(system, &mut settings, "clients", &MIN_WRITERS.to_string())?;
        }
        let (roster, mut timing) = (system.roster(&settings), Timing::new((profile.failure_timeout)(&settings)));
        // Several workloads share the number of requests, so that a report takes about the same time.
        timing.interval = timing.interval.times(profile.workloads.len() as u64);
        // In a script without a title, the first comment may belong to the deployment.
        let has_title = Deployment::parse(&format!("# {}", script.title)) == Deployment::default();
        let mut cluster = Cluster {
            system,
            profile,
            settings,
            title: if has_title { script.title.clone() } else { String::new() },
            notes,
            // Its names are printed to a terminal.
            deployment: Deployment::parse(&script.source.replace(|char: char| char.is_control() && char != '\n', " ")),
            zone_names: Vec::new(),
            interface,
            skips_zones: answers.skips_zones,
            roster,
            writers: Vec::new(),
            timing,
        };
        cluster.close_gaps(answers);
        cluster.place_writers();
        Ok(cluster)
    }

    /// Chooses a client of each zone that has one, and makes sure that they are not all in the same zone.
    fn place_writers(&mut self) {
        let count = self.settings.number("clients") as usize;
        let clients: Vec<NodeId> = self.roster.of_kind(NodeKind::Client).take(count).collect();
        let mut zones = self.zones();
        zones.sort_by_key(|zone| self.servers().position(|id| self.zone_of(id) == Some(zone)));
        if clients.iter().all(|id| self.zone_of(*id).is_none()) {
            // c1 starts at n1, and so on. In its server's zone, a client would be lost with it and never fail over.
            let servers: Vec<NodeId> = self.servers().collect();
            let mut turns = zones.iter().cycle();
            for (id, server) in clients.iter().zip(servers.iter().cycle()) {
                if let Some(zone) = turns.find(|zone| zones.len() == 1 || self.zone_of(*server) != Some(zone)) {
                    self.settings.topology.assign(self.roster.name(*id), zone);
                }
            }
        }

        let is_first_in_zone =
            |id: &NodeId| clients.iter().find(|other| self.zone_of(**other) == self.zone_of(*id)) == Some(id);
        let (mut writers, others): (Vec<NodeId>, Vec<NodeId>) = clients.iter().copied().partition(is_first_in_zone);
        let only_zone = match writers[..] {
            [first] => self.zone_of(first).map(str::to_owned),
            _ => None,
        };
        writers.extend(others.into_iter().take(MIN_WRITERS.saturating_sub(writers.len())));
        writers.sort();
        if let (Some(only_zone), Some(last)) = (only_zone, writers.last()) {
            let client = self.roster.name(*last);
            match zones.iter().find(|zone| **zone != only_zone) {
                Some(zone) => self.settings.topology.assign(client, zone),
                None => self.settings.topology.unassign(client),
            }
            self.notes.push(text!(
                "{client} is placed outside zone {zone}, so that a client can observe the loss of that zone",
                zone = Text::verbatim(only_zone)
            ));
        }
        self.writers = writers;
    }

    pub(super) fn name(&self, id: NodeId) -> &str {
        self.roster.name(id)
    }

    /// The members' own names, or else those of the nodes, as a list.
    pub(super) fn own_names(&self, ids: impl IntoIterator<Item = NodeId>) -> Text {
        Text::list(ids.into_iter().map(|id| Text::verbatim(self.deployment.name_of(self.name(id)))))
    }

    /// Each server's name in scripts, and its own.
    pub fn members(&self) -> impl Iterator<Item = (&str, &str)> {
        self.servers().map(|id| self.name(id)).map(|node| (node, self.deployment.name_of(node)))
    }

    pub(super) fn servers(&self) -> impl Iterator<Item = NodeId> {
        self.roster.of_kind(NodeKind::Server)
    }

    pub(super) fn voters(&self) -> Vec<NodeId> {
        self.servers().take(self.settings.number(self.profile.voters_option) as usize).collect()
    }

    /// Whether a quorum is left without these nodes.
    pub(super) fn has_quorum_without(&self, lost: &[NodeId]) -> bool {
        let voters = self.voters();
        let left: Vec<NodeId> = voters.iter().copied().filter(|id| !lost.contains(id)).collect();
        self.profile.is_quorum.map_or(2 * left.len() > voters.len(), |is_quorum| is_quorum(&self.settings, &left))
    }

    /// The names of the zones that have a server.
    pub(super) fn zones(&self) -> Vec<String> {
        let names = self.settings.topology.zones().iter().map(|zone| self.own_zone_name(&zone.name).to_owned());
        names.filter(|zone| self.servers().any(|id| self.zone_of(id) == Some(zone.as_str()))).collect()
    }

    /// The zones whose loss is assessed.
    pub(super) fn assessed_zones(&self) -> Vec<String> {
        if self.skips_zones { Vec::new() } else { self.zones() }
    }

    /// The servers of each host that has several. Groups that overlap are one host.
    pub(super) fn shared_hosts(&self) -> Vec<Vec<NodeId>> {
        let mut hosts: Vec<Vec<NodeId>> = self.servers().map(|id| vec![id]).collect();
        for nodes in &self.deployment.shared_hosts {
            let is_named = |id: &NodeId| nodes.iter().any(|node| node == self.name(*id));
            let mut merged: Vec<NodeId> = hosts.extract_if(.., |host| host.iter().any(is_named)).flatten().collect();
            merged.sort();
            hosts.extend((!merged.is_empty()).then_some(merged));
        }
        hosts.retain(|host| host.len() > 1);
        hosts
    }

    pub(super) fn zone_of(&self, id: NodeId) -> Option<&str> {
        self.settings.topology.zone_of(self.name(id)).map(|zone| self.own_zone_name(&zone.name))
    }

    fn own_zone_name<'a>(&'a self, zone: &'a str) -> &'a str {
        self.zone_names.iter().find(|(name, _)| name == zone).map_or(zone, |(_, own)| own)
    }

    /// The name that scripts have for a zone.
    pub(super) fn script_zone<'a>(&'a self, zone: &'a str) -> &'a str {
        self.zone_names.iter().find(|(_, own)| own == zone).map_or(zone, |(name, _)| name)
    }

    pub(super) fn nodes_in(&self, zone: &str) -> Vec<NodeId> {
        self.roster.ids().filter(|id| self.zone_of(*id) == Some(zone)).collect()
    }

    /// The longest median round-trip time between two voters; zero if there is only one.
    pub(super) fn longest_rtt(&self) -> Span {
        let voters = self.voters();
        let pairs = voters.iter().flat_map(|a| voters.iter().filter(move |b| a < *b).map(move |b| (*a, *b)));
        let rtt = |(a, b): (NodeId, NodeId)| {
            let between_zones = self
                .zone_of(a)
                .zip(self.zone_of(b))
                .and_then(|(a, b)| self.settings.topology.rtt(self.script_zone(a), self.script_zone(b)));
            between_zones.unwrap_or(self.settings.span("latency").times(2))
        };
        pairs.map(rtt).max().unwrap_or_default()
    }

    /// The script lines that set up this cluster with a seed.
    pub fn setup_script(&self, seed: u32) -> String {
        let mut settings = self.settings.clone();
        settings.seed = seed.into();
        // The ignored settings would only make links longer.
        let deployment = Deployment { ignored: Vec::new(), ..self.deployment.clone() };
        format!("{}{deployment}", system::setup_script(self.system, &settings))
    }
}
