//! Implements the type-erased system traits for any protocol.

use std::marker::PhantomData;

use checkers::models::Checker;
use describe::{Describe, ModelKind, NodeAction, StoreMode};
use sim::{InvalidSetting, NETWORK_OPTIONS, NodeId, OptionSpec, Roster, SeededBug, Settings, World};
use text::{Text, text};
use worker_api::{Diagnostic, Vocabulary, did_you_mean};

use super::{ModelCheck, RecordOptions, System};
use crate::Engine;
use crate::legacy_spellings::LegacySpellings;
use crate::model_check::{self, Limits, ModelCheckReport};
use crate::recorder::properties::TRAFFIC_PROPERTY;
use crate::run::properties::{TRAFFIC_DESCRIPTION, consistency_property};
use crate::run::{Run, nodes_with_fixed_role};

/// Looks up a model's checker among those that the binary links.
pub type CheckerLookup = fn(ModelKind) -> Option<Checker>;

/// Implements [`System`] and [`ModelCheck`] for the protocol `P`.
pub struct SystemAdapter<P> {
    checkers: CheckerLookup,
    protocol: PhantomData<fn() -> P>,
}

impl<P> SystemAdapter<P> {
    pub const fn new() -> SystemAdapter<P> {
        SystemAdapter::with_checkers(|kind| Some(Checker::of(kind)))
    }

    /// For a binary that links only some checkers. A guarantee whose checker is missing is not checked.
    pub const fn with_checkers(checkers: CheckerLookup) -> SystemAdapter<P> {
        SystemAdapter { checkers, protocol: PhantomData }
    }
}

impl<P> Default for SystemAdapter<P> {
    fn default() -> Self {
        SystemAdapter::new()
    }
}

impl<P: Describe> System for SystemAdapter<P> {
    fn name(&self) -> &'static str {
        P::NAME
    }

    fn title(&self) -> &'static str {
        P::TITLE
    }

    fn summary(&self) -> &'static str {
        P::SUMMARY
    }

    fn sample_input(&self) -> &'static str {
        P::SAMPLE_INPUT
    }

    fn new_cluster_options(&self) -> &'static str {
        P::NEW_CLUSTER_OPTIONS
    }

    fn known_problems(&self) -> &'static [&'static sim::KnownProblem] {
        P::KNOWN_PROBLEMS
    }

    fn options(&self) -> &'static [OptionSpec] {
        P::OPTIONS
    }

    fn unsampled_options(&self) -> &'static [&'static str] {
        P::UNSAMPLED_OPTIONS
    }

    fn main_options(&self) -> Vec<&'static str> {
        match P::MAIN_OPTIONS {
            [] => P::OPTIONS.iter().take(5).map(|spec| spec.name).collect(),
            names => names.to_vec(),
        }
    }

    fn seeded_bugs(&self) -> &'static [SeededBug] {
        P::SEEDED_BUGS
    }

    fn roles(&self) -> &'static [&'static str] {
        P::ROLES
    }

    fn nodes_with_fixed_role(&self, settings: &Settings, role: &str) -> Vec<NodeId> {
        nodes_with_fixed_role::<P>(&P::roster(&P::configure(settings)), role)
    }

    fn roster(&self, settings: &Settings) -> Roster<()> {
        P::roster(&P::configure(settings)).without_roles()
    }

    fn stores(&self) -> &'static [StoreMode] {
        P::STORES
    }

    fn checker_model(&self) -> Option<ModelKind> {
        P::CHECKER_MODEL
    }

    fn scenarios(&self) -> &'static [(&'static str, &'static str)] {
        P::SCENARIOS
    }

    fn workloads(&self) -> &'static [(&'static str, &'static str)] {
        P::WORKLOADS
    }

    fn commands(&self) -> Vec<(&'static str, &'static str)> {
        P::COMMANDS.iter().copied().flatten().chain(P::START_FLAGS).copied().collect()
    }

    fn property_names(&self) -> Vec<&'static str> {
        P::PROPERTIES.iter().map(|property| property.name).collect()
    }

    fn released_property_name(&self, property: &str) -> String {
        LegacySpellings::new(P::LEGACY_SPELLINGS).released_name(property).to_owned()
    }

    fn glossary(&self) -> &'static [(&'static str, &'static str)] {
        P::GLOSSARY
    }

    fn milestone_names(&self) -> Vec<&'static str> {
        P::MILESTONES.iter().map(|milestone| milestone.name).collect()
    }

    fn is_fuzzable(&self, settings: &Settings) -> bool {
        P::is_fuzzable(settings)
    }

    fn validate(&self, settings: &Settings) -> Result<(), InvalidSetting> {
        P::validate(settings)
    }

    fn fuzzes_stop(&self) -> bool {
        P::FUZZ_STOP
    }

    fn tolerates_only_pauses(&self, settings: &Settings) -> bool {
        P::tolerates_only_pauses(settings)
    }

    fn fuzzes_forget(&self) -> bool {
        P::FUZZ_FORGET
    }

    fn property_description(&self, property: &str) -> Option<&'static str> {
        let own = P::PROPERTIES.iter().find(|known| known.name == property).map(|known| known.description);
        own.or((property == TRAFFIC_PROPERTY).then_some(TRAFFIC_DESCRIPTION))
    }

    fn election_rule(&self) -> &'static str {
        P::ELECTION_RULE
    }

    fn message_names(&self) -> &'static [&'static str] {
        P::MESSAGES
    }

    fn workload_input(&self, kind: &str, client: NodeId, ordinal: u64, bits: u64) -> Option<String> {
        P::workload(kind, client, ordinal, bits).map(|input| input.to_string())
    }

    fn vocabulary(&self) -> Vocabulary {
        let world = World::<P>::new(&Settings::defaults(P::OPTIONS), &mut ());
        let pair = |word: &str, description: &'static str| (word.to_owned(), Text::from(description));
        let mut actions: Vec<(String, Text)> = Vec::new();
        for id in world.roster().ids() {
            for NodeAction { label, input, .. } in P::node_actions(&world, id) {
                if !actions.iter().any(|(_, known)| known == label) {
                    actions.push((format!("{} {input}", world.roster().name(id)), label.into()));
                }
            }
        }
        let guarantee = P::guarantee(&world).map(|guarantee| consistency_property(guarantee.consistency));
        let own = P::PROPERTIES.iter().map(|property| (property.name, property.description));
        let properties = own.chain([(TRAFFIC_PROPERTY, TRAFFIC_DESCRIPTION)]).chain(guarantee);
        let options = P::OPTIONS.iter().chain(NETWORK_OPTIONS);
        Vocabulary {
            actions,
            commands: self.commands().into_iter().map(|(line, description)| pair(line, description)).collect(),
            milestones: P::MILESTONES.iter().map(|milestone| pair(milestone.name, milestone.title)).collect(),
            properties: properties.map(|(name, description)| pair(name, description)).collect(),
            options: options.map(|spec| pair(&format!("{} {}", spec.name, spec.default), spec.title)).collect(),
        }
    }

    fn start(&self, settings: &Settings, options: RecordOptions) -> Box<dyn Engine> {
        Box::new(Run::<P>::new(settings, self.checkers, options))
    }
}

impl<P: Describe> ModelCheck for SystemAdapter<P> {
    fn model_check_options(&self) -> &'static [(&'static str, &'static str)] {
        P::MODEL_CHECK_OPTIONS
    }

    fn model_check(
        &self,
        settings: &Settings,
        limits: &Limits,
        jobs: usize,
        progress: &mut dyn FnMut(&ModelCheckReport),
    ) -> ModelCheckReport {
        model_check::model_check::<P>(settings, limits, jobs, progress)
    }

    fn projection(&self, name: &str) -> Result<&'static str, Diagnostic> {
        P::PROJECTIONS.iter().copied().find(|known| *known == name).ok_or_else(|| Diagnostic {
            message: text!("{system} has no projection `{name}`", system = P::NAME),
            hint: did_you_mean(name, P::PROJECTIONS.iter().copied()),
            ..Diagnostic::default()
        })
    }
}
