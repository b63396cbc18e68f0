//! The facts that configuration files lack, such as the size or the zones. A cluster with such a gap cannot pass.

use text::{Text, text};
use worker_api::assess::Answers;

use super::{Cluster, Interface};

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
        self.deployment.unknown_zones = if is_open { lacking } else { Vec::new() };
    }

    /// Whether the simulated cluster may differ from the real one in its size or its settings.
    pub(super) fn is_guessed(&self) -> bool {
        let deployment = &self.deployment;
        deployment.unknown_size.is_some() || deployment.omitted_servers > 0 || !deployment.missing.is_empty()
    }

    /// A clause for each gap, with the flag or control that fills it.
    pub(super) fn gaps(&self) -> Vec<Text> {
        let (deployment, count) = (&self.deployment, self.voters().len());
        let mut gaps = Vec::new();
        if deployment.unknown_size.is_some() {
            let option = Text::verbatim(self.profile.voters_option);
            let remedy = match self.interface {
                Interface::CommandLine => text!("give it with `--option {option}=N`"),
                Interface::Page => text!("set it in Options, or choose “Confirm the size”"),
            };
            gaps.push(text!("the files do not give the number of servers, so {count} are assumed ({remedy})"));
        }
        if !deployment.unknown_zones.is_empty() {
            let servers = self.own_names(self.servers().filter(|id| self.zone_of(*id).is_none()));
            let example = self.servers().zip(["a", "b", "c"].into_iter().cycle());
            let example: Vec<&str> = example.map(|(id, zone)| self.zone_of(id).unwrap_or(zone)).collect();
            let remedy = match self.interface {
                Interface::CommandLine => text!(
                    "give one per server, as in `--zones {example}`, or skip zones with `--zones none`",
                    example = Text::verbatim(example.join(","))
                ),
                Interface::Page => text!("assign them in Options, or choose “Skip zones”"),
            };
            gaps.push(text!("the files do not give the zones of {servers} ({remedy})"));
        }
        if let omitted @ 1.. = deployment.omitted_servers {
            gaps.push(text!("the cluster is larger than the model allows (servers left out: {omitted})"));
        }
        if !deployment.missing.is_empty() {
            let inputs = Text::list(deployment.missing.iter().map(Text::verbatim));
            gaps.push(text!("the input lacks {inputs} (add the file, or fill in the value)"));
        }
        gaps
    }
}
