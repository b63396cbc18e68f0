//! The type-erased interface of a system, and the functions that look up systems and change their settings.

use std::marker::PhantomData;

pub use checkers::models::Checker;
use describe::{Describe, ModelKind, NodeAction, StoreMode};
pub use sim::Settings;
use sim::{InvalidSetting, NETWORK_OPTIONS, NodeId, OptionRange, OptionSpec, SeededBug, World};
use text::{Text, text};
use worker_api::system_name::unknown_system;
use worker_api::{Diagnostic, ScenarioInfo, SystemInfo, Vocabulary, did_you_mean};

use crate::Engine;
use crate::lexer::{Lexer, Wrong};
use crate::model_check::{self, Limits, ModelCheckReport};
use crate::recorder::Recorder;
use crate::run::Run;
use crate::run::properties::consistency_property;
use crate::script::Script;

/// The systems that a binary links.
pub type Systems = &'static [&'static dyn System];

/// A protocol with its types erased. Implemented by [`SystemAdapter`].
pub trait System: Sync {
    fn name(&self) -> &'static str;
    fn title(&self) -> &'static str;
    fn summary(&self) -> &'static str;
    fn sample_input(&self) -> &'static str;
    fn options(&self) -> &'static [OptionSpec];
    fn seeded_bugs(&self) -> &'static [SeededBug];
    fn stores(&self) -> &'static [StoreMode];
    fn scenarios(&self) -> &'static [(&'static str, &'static str)];
    fn workloads(&self) -> &'static [(&'static str, &'static str)];
    /// Every client and operator command, then every start flag: an example line and a description.
    fn commands(&self) -> Vec<(&'static str, &'static str)>;
    fn property_names(&self) -> Vec<&'static str>;
    /// Terms with a one-sentence definition each.
    fn glossary(&self) -> &'static [(&'static str, &'static str)];
    fn milestone_names(&self) -> Vec<&'static str>;
    fn property_description(&self, property: &str) -> Option<&'static str>;
    /// Whether the properties are meant to hold with these settings. The fuzzer skips other settings.
    fn is_fuzzable(&self, settings: &Settings) -> bool;
    /// # Errors
    /// The product refuses to start with these settings.
    fn validate(&self, settings: &Settings) -> Result<(), InvalidSetting>;
    /// Whether the fuzzer injects `stop`.
    fn fuzzes_stop(&self) -> bool;
    /// Whether the fuzzer injects `forget`.
    fn fuzzes_forget(&self) -> bool;
    /// A clause that says which node becomes leader; empty if there is no such rule.
    fn election_rule(&self) -> &'static str;
    /// The short names of messages, indexed by message kind.
    fn message_names(&self) -> &'static [&'static str];
    /// A workload's `ordinal`-th input for a client, in script syntax. `bits` is its source of randomness.
    fn workload_input(&self, kind: &str, client: NodeId, ordinal: u64, bits: u64) -> Option<String>;
    /// The system-specific words that a script can use.
    fn vocabulary(&self) -> Vocabulary;
    /// Boots a new run.
    fn start(&self, settings: &Settings, options: RecordOptions) -> Box<dyn Engine>;
}

/// A system's model checker. It is a separate trait because its code is large, and the page does not link it.
pub trait ModelCheck: System {
    /// The system's default options for model checking.
    fn model_check_options(&self) -> &'static [(&'static str, &'static str)];
    fn model_check(
        &self,
        settings: &Settings,
        limits: &Limits,
        jobs: usize,
        progress: &mut dyn FnMut(&ModelCheckReport),
    ) -> ModelCheckReport;
    /// Looks up a projection by name.
    ///
    /// # Errors
    /// The system has none of this name.
    fn projection(&self, name: &str) -> Result<&'static str, Diagnostic>;
}

/// Selects the data that a run records. The options affect speed, never the run itself.
#[derive(Clone, Copy, Debug, Default)]
pub struct RecordOptions {
    /// Record the formatted trace.
    pub trace: bool,
    /// Compute the trace hash.
    pub hash: bool,
    /// Skip the data that only a viewer needs: leaders, tracks, metrics and pacing. Properties are still checked.
    pub headless: bool,
}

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

    fn options(&self) -> &'static [OptionSpec] {
        P::options()
    }

    fn seeded_bugs(&self) -> &'static [SeededBug] {
        P::seeded_bugs()
    }

    fn stores(&self) -> &'static [StoreMode] {
        P::STORES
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
        P::properties().iter().map(|property| property.name).collect()
    }

    fn glossary(&self) -> &'static [(&'static str, &'static str)] {
        P::GLOSSARY
    }

    fn milestone_names(&self) -> Vec<&'static str> {
        P::milestones().iter().map(|milestone| milestone.name).collect()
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

    fn fuzzes_forget(&self) -> bool {
        P::FUZZ_FORGET
    }

    fn property_description(&self, property: &str) -> Option<&'static str> {
        P::properties().iter().find(|known| known.name == property).map(|known| known.description)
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
        let world = World::<P>::new(&Settings::defaults(P::options()), &mut ());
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
        let properties = P::properties().iter().map(|property| (property.name, property.description)).chain(guarantee);
        let options = P::options().iter().chain(NETWORK_OPTIONS);
        Vocabulary {
            actions,
            commands: self.commands().into_iter().map(|(line, description)| pair(line, description)).collect(),
            milestones: P::milestones().iter().map(|milestone| pair(milestone.name, milestone.title)).collect(),
            properties: properties.map(|(name, description)| pair(name, description)).collect(),
            options: options.map(|spec| pair(&format!("{} {}", spec.name, spec.default), spec.title)).collect(),
        }
    }

    fn start(&self, settings: &Settings, options: RecordOptions) -> Box<dyn Engine> {
        Box::new(Run::<P>::new(settings, self.checkers, |recorder: &mut Recorder| {
            recorder.trace = options.trace.then(Vec::new);
            recorder.trace_hash = options.hash.then_some(0);
            recorder.has_viewer = !options.headless;
        }))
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

/// Looks up a system by name.
///
/// # Errors
/// The name is unknown. The hint suggests a similar one.
pub fn find(systems: Systems, name: &str) -> Result<&'static dyn System, Diagnostic> {
    let found = systems.iter().copied().find(|system| system.name() == name);
    found.ok_or_else(|| unknown_system(name, systems.iter().map(|system| system.name())))
}

/// The text of one of a system's scenarios.
///
/// # Errors
/// The name is unknown. The hint suggests a similar one.
pub fn scenario(system: &dyn System, name: &str) -> Result<&'static str, Diagnostic> {
    let found = system.scenarios().iter().find(|(known, _)| *known == name);
    found.map(|(_, text)| *text).ok_or_else(|| Diagnostic {
        message: text!("{system} has no scenario `{name}`", system = system.name()),
        hint: did_you_mean(name, system.scenarios().iter().map(|(known, _)| *known)),
        ..Diagnostic::default()
    })
}

/// Returns the system and the settings that a script selects.
///
/// # Errors
/// The first system, option or seeded bug that is unknown, or an option that the product rejects.
pub fn settings(systems: Systems, script: &Script) -> Result<(&'static dyn System, Settings), Diagnostic> {
    let system = find(systems, &script.system.text).map_err(|error| script.system.locate(error))?;
    let mut settings = Settings::defaults(system.options());
    if let Some(seed) = script.seed {
        settings.seed = seed;
    }
    for (name, value) in &script.options {
        let spec = find_option(system, &name.text).map_err(|error| name.locate(error))?;
        set_value(&mut settings, spec, &value.text).map_err(|error| value.locate(error))?;
    }
    for name in &script.bugs {
        set_bug(system, &mut settings, &name.text, true).map_err(|error| name.locate(error))?;
    }
    validate_script(system, &settings, script)?;
    Ok((system, settings))
}

/// Checks the options against each other. Call it after the last change: settings on the way there may be invalid.
///
/// # Errors
/// The product refuses to start with these settings.
pub fn validate(system: &dyn System, settings: &Settings) -> Result<(), Diagnostic> {
    system.validate(settings).map_err(|invalid| invalid_setting_error(system, invalid))
}

/// Like [`validate`]. The error points at the line that sets the option, or else at the last option of the script.
pub(crate) fn validate_script(system: &dyn System, settings: &Settings, script: &Script) -> Result<(), Diagnostic> {
    system.validate(settings).map_err(|invalid| {
        let line = script.options.iter().rfind(|(name, _)| name.text == invalid.option).or(script.options.last());
        line.map_or(&script.system, |(_, value)| value).locate(invalid_setting_error(system, invalid))
    })
}

fn invalid_setting_error(system: &dyn System, InvalidSetting { option, reason }: InvalidSetting) -> Diagnostic {
    Diagnostic::new(
        text!("invalid option `{name}`: {reason}", name = Text::verbatim(option)),
        text!("{system} refuses to start with this configuration", system = system.name()),
    )
}

/// Sets one option.
///
/// # Errors
/// The option is unknown, or the value is out of range.
pub fn set_option(system: &dyn System, settings: &mut Settings, name: &str, value: &str) -> Result<(), Diagnostic> {
    set_value(settings, find_option(system, name)?, value)
}

fn find_option(system: &dyn System, name: &str) -> Result<&'static OptionSpec, Diagnostic> {
    let mut known = system.options().iter().chain(NETWORK_OPTIONS);
    known.clone().find(|spec| spec.name == name).ok_or_else(|| {
        let hint = did_you_mean(name, known.by_ref().map(|spec| spec.name));
        Diagnostic::new(text!("{system} has no option `{name}`", system = system.name()), hint)
    })
}

fn set_value(settings: &mut Settings, spec: &OptionSpec, value: &str) -> Result<(), Diagnostic> {
    settings.set(spec, value).map_err(|message| Diagnostic::new(message, spec.title))
}

/// The settings for model checking: the common options, overridden by the system's, overridden by `options`.
///
/// # Errors
/// See [`set_option`].
pub fn model_check_settings(system: &dyn ModelCheck, options: &[(&str, &str)]) -> Result<Settings, Diagnostic> {
    const COMMON_OPTIONS: [(&str, &str); 3] = [("chance", "lowest"), ("connections", "given"), ("jitter", "off")];
    let mut settings = Settings::defaults(system.options());
    for (name, value) in COMMON_OPTIONS.iter().chain(system.model_check_options()).chain(options) {
        set_option(system, &mut settings, name, value)?;
    }
    Ok(settings)
}

/// Enables or disables a seeded bug.
///
/// # Errors
/// The name is unknown. The hint suggests a similar one.
pub fn set_bug(system: &dyn System, settings: &mut Settings, name: &str, on: bool) -> Result<(), Diagnostic> {
    let Some(bug) = system.seeded_bugs().iter().find(|bug| bug.name == name) else {
        return Err(Diagnostic {
            message: text!("{system} has no seeded bug `{name}`", system = system.name()),
            hint: did_you_mean(name, system.seeded_bugs().iter().map(|bug| bug.name)),
            ..Diagnostic::default()
        });
    };
    settings.set_bug(bug, on);
    Ok(())
}

/// Applies `option NAME VALUE`, `flaw NAME [on|off]` or `seed N`.
///
/// # Errors
/// The line is malformed, or names something unknown.
pub fn apply_setting_line(system: &dyn System, settings: &mut Settings, line: &str) -> Result<(), Diagnostic> {
    let mut words = Lexer::new(line);
    let wrong = |wrong: Wrong| wrong.at_line(0);
    let keyword = words.word("`option`, `flaw` or `seed`").map_err(wrong)?;
    match keyword.text {
        "seed" => settings.seed = words.number("a seed", 0, u64::MAX).map_err(wrong)?,
        "option" => {
            let name = words.word("an option name").map_err(wrong)?.text;
            let value = words.word("a value").map_err(wrong)?.text;
            set_option(system, settings, name, value)?;
        }
        "flaw" | "bug" => {
            let name = words.word("the name of a seeded bug").map_err(wrong)?.text;
            let on = words.skip("on") || !words.skip("off");
            set_bug(system, settings, name, on)?;
        }
        _ => return Err(wrong(words.unknown_word(keyword, "setting", ["option", "flaw", "seed"].into_iter()))),
    }
    words.expect_end().map_err(wrong)
}

/// The number of leading numeric options, which by convention set the numbers of nodes.
pub fn size_option_count(system: &dyn System) -> usize {
    system.options().iter().take_while(|spec| matches!(spec.range, OptionRange::Number { .. })).count()
}

/// A system's entry in the menu.
pub fn system_info(system: &dyn System) -> SystemInfo {
    SystemInfo {
        name: system.name().to_owned(),
        title: system.title().into(),
        summary: system.summary().into(),
        scenarios: system
            .scenarios()
            .iter()
            .map(|(name, text)| ScenarioInfo {
                name: (*name).to_owned(),
                title: title(text, name),
                caption: caption(text),
                symptoms: symptoms(text),
                topics: topics(text),
                settings: setting_names(text),
                search_terms: Vec::new(),
            })
            .collect(),
        bugs: system.seeded_bugs().iter().map(|bug| (bug.name.to_owned(), bug.title.into())).collect(),
        glossary: system.glossary().iter().map(|(term, description)| ((*term).into(), (*description).into())).collect(),
        vocabulary: system.vocabulary(),
    }
}

/// The comment lines at the top of a scenario, without `#`.
fn header(text: &str) -> impl Iterator<Item = &str> {
    text.lines().map_while(|line| line.strip_prefix('#')).map(str::trim)
}

const SYMPTOMS_PREFIX: &str = "Symptoms:";
const TOPICS_PREFIX: &str = "Topics:";

/// A scenario's first paragraph after its title; empty if there is none.
pub fn caption(text: &str) -> Text {
    let prose =
        header(text).skip(1).filter(|line| !line.starts_with(SYMPTOMS_PREFIX) && !line.starts_with(TOPICS_PREFIX));
    let paragraph: Vec<&str> = prose.skip_while(|line| line.is_empty()).take_while(|line| !line.is_empty()).collect();
    if paragraph.is_empty() { Text::default() } else { Text::key(paragraph.join(" ")) }
}

/// The symptoms that an operator would observe, for search: `# Symptoms: no leader; client hangs`.
pub fn symptoms(text: &str) -> Vec<Text> {
    header_list(text, SYMPTOMS_PREFIX)
}

/// The standard terms that a scenario illustrates, for search: `# Topics: CAP; quorum`.
pub fn topics(text: &str) -> Vec<Text> {
    header_list(text, TOPICS_PREFIX)
}

fn header_list(text: &str, prefix: &str) -> Vec<Text> {
    let lists = header(text).filter_map(|line| line.strip_prefix(prefix));
    lists.flat_map(|list| list.split(';')).map(|item| Text::key(item.trim())).collect()
}

/// The names of the options and seeded bugs that a scenario sets.
fn setting_names(text: &str) -> Vec<String> {
    let Ok(script) = Script::parse(text) else { return Vec::new() };
    script.options.into_iter().map(|(name, _)| name).chain(script.bugs).map(|name| name.text).collect()
}

/// A scenario's first comment line, or `fallback` if it has none.
pub fn title(text: &str, fallback: &str) -> Text {
    let first = text.lines().find_map(|line| line.strip_prefix('#'));
    first.map_or_else(|| Text::verbatim(fallback), |title| Text::key(title.trim()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_caption_is_the_paragraph_after_the_title() {
        let text = "# A title\n#\n# What happens\n# in it.\n#\n# More.\n\nsystem x\n# no prose\n";
        assert_eq!((title(text, "x").as_str(), caption(text).as_str()), ("A title", "What happens in it."));
        assert_eq!(caption("# A title\n\nsystem x\n# a remark\n"), "");
        assert_eq!(symptoms("# A title\n#\n# Symptoms: no leader; client hangs\n"), ["no leader", "client hangs"]);
        let tagged = "# A title\n# What happens.\n# Topics: CAP; quorum\nsystem x\noption voters 3\nflaw no_sync\n";
        assert_eq!(caption(tagged), "What happens.");
        assert_eq!(topics(tagged), ["CAP", "quorum"]);
        assert_eq!(setting_names(tagged), ["voters", "no_sync"]);
    }
}
