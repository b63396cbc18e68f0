//! The facts that configuration files lack, such as the size or the zones. A cluster with such a gap cannot pass.

use text::{Text, text};
use worker_api::assess::Answers;

use super::{Cluster, Interface};

/// The verdict names this many settings or parts of each kind.
const MAX_NAMED: usize = 4;

/// The first few items as a list.
pub(super) fn abridged(items: &[String]) -> Text {
    let first = Text::list(items.iter().take(MAX_NAMED).map(Text::verbatim));
    match items.len().saturating_sub(MAX_NAMED) {
        0 => first,
        count => text!("{first}, plus {count} more"),
    }
}

impl Cluster {
    /// Removes the gaps that the settings or the answers have filled.
    pub(super) fn close_gaps(&mut self, answers: Answers) {
        let count = self.voters().len() as u64;
        if self.deployment.unknown_size.take_if(|size| answers.confirms_size || size.count != count).is_some() {
            self.notes.push(text!("The number of servers, {count}, was given by you and not by the files"));
        }
        let lacking: Vec<String> =
            self.servers().filter(|id| self.zone_of(*id).is_none()).map(|id| self.name(id).to_owned()).collect();
        // The loss of a single server's zone is the loss of that server.
        let is_open = !self.deployment.unknown_zones.is_empty() && !answers.skips_zones && self.servers().count() > 1;
        let covers_zones = lacking.is_empty() && !answers.skips_zones;
        self.deployment.unknown_zones = if is_open { lacking } else { Vec::new() };

        if answers.confirms_zones || answers.skips_zones || self.zones().is_empty() || self.servers().count() == 1 {
            self.deployment.guessed_zones.clear();
        }
        // A machine is in one zone, so its loss is no worse than that of the zone.
        if answers.confirms_hosts || covers_zones {
            self.deployment.unknown_hosts.clear();
        }
    }

    /// Whether the simulated cluster may differ from the real one in its size or its settings.
    pub(super) fn is_guessed(&self) -> bool {
        let deployment = &self.deployment;
        deployment.unknown_size.is_some()
            || deployment.omitted_servers > 0
            || !deployment.missing.is_empty()
            || !deployment.not_understood.is_empty()
    }

    /// A clause for each gap, with the flag or control that fills it.
    pub(super) fn gaps(&self) -> Vec<Text> {
        let (deployment, count) = (&self.deployment, self.voters().len());
        let mut gaps = Vec::from_iter(self.input_gap());
        if deployment.unknown_size.is_some() {
            let option = Text::verbatim(self.profile.voters_option);
            let remedy = match self.interface {
                Interface::CommandLine => text!("give it with `--option {option}=N`"),
                Interface::Page => text!("set it in Options, or choose “Confirm the size”"),
            };
            gaps.push(match deployment.started_servers {
                0 => text!("the files do not give the number of servers, so {count} are assumed ({remedy})"),
                started if deployment.conflicts.is_empty() => {
                    text!("the files list {count} servers but start {started}, so the number is unclear ({remedy})")
                }
                started => text!("the files list {count} servers but start {started}"),
            });
        }
        if !deployment.unknown_zones.is_empty() {
            let servers = self.own_names(self.servers().filter(|id| self.zone_of(*id).is_none()));
            let remedy = match self.interface {
                Interface::CommandLine => text!(
                    "give one per server, as in `--zones {example}`, or skip zones with `--zones none`",
                    example = self.zones_example()
                ),
                Interface::Page => text!("assign them in Options, or choose “Skip zones”"),
            };
            gaps.push(text!("the files do not give the zones of {servers} ({remedy})"));
        }
        gaps.extend(self.guessed_zones_gap());
        gaps.extend(self.hosts_gap());

        if let omitted @ 1.. = deployment.omitted_servers {
            gaps.push(text!("the cluster is larger than the model allows (servers left out: {omitted})"));
        }
        if !deployment.missing.is_empty() {
            let inputs = Text::list(deployment.missing.iter().map(Text::verbatim));
            gaps.push(text!("the input lacks {inputs} (add the file, or fill in the value)"));
        }
        if !deployment.unsafe_durability.is_empty() {
            let settings = abridged(&deployment.unsafe_durability);
            gaps.push(text!("with {settings}, writes are not durable, which the runs do not simulate"));
        }
        gaps
    }

    fn input_gap(&self) -> Option<Text> {
        let deployment = &self.deployment;
        let parts = abridged(&deployment.not_understood);
        let commands = Text::list(deployment.give_instead.iter().map(|command| Text::verbatim(format!("`{command}`"))));
        let remedy = match self.interface {
            Interface::CommandLine => text!("pass `--reviewed FILE:LINE`"),
            Interface::Page => text!("remove it and import again"),
        };
        (!deployment.not_understood.is_empty()).then(|| text!("some input was not understood: {parts} (give the effective configuration instead, from {commands}; if that input changes nothing, {remedy})"))
    }

    fn guessed_zones_gap(&self) -> Option<Text> {
        let guessed = &self.deployment.guessed_zones;
        let servers = Text::list(guessed.iter().map(|node| Text::verbatim(self.deployment.name_of(node))));
        let remedy = match self.interface {
            Interface::CommandLine => {
                text!("confirm or correct them with `--zones {example}`", example = self.zones_example())
            }
            Interface::Page => text!("check them in Options, then choose “Confirm the zones”"),
        };
        (!guessed.is_empty()).then(|| text!("the zones of {servers} are guessed from names ({remedy})"))
    }

    fn hosts_gap(&self) -> Option<Text> {
        let remedy = match self.interface {
            Interface::CommandLine => text!("give their zones, `--hosts separate` or `--hosts NAME=HOST,…`"),
            Interface::Page => text!("assign their zones, or choose “Confirm separate hosts”"),
        };
        (!self.deployment.unknown_hosts.is_empty())
            .then(|| text!("nothing keeps the servers from sharing a machine ({remedy})"))
    }

    /// A value for `--zones` that keeps the known zones. It names the servers if the files have them in another order.
    fn zones_example(&self) -> Text {
        let entry = |(id, default)| {
            let zone = self.zone_of(id).unwrap_or(default);
            if self.deployment.file_order.is_empty() {
                zone.to_owned()
            } else {
                format!("{}={zone}", self.deployment.name_of(self.name(id)))
            }
        };
        let entries: Vec<String> = self.servers().zip(["a", "b", "c"].into_iter().cycle()).map(entry).collect();
        Text::verbatim(entries.join(","))
    }
}
