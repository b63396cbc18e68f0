//! What can be run: a system with its types hidden, and how a script or a person sets it.

use std::marker::PhantomData;

pub use checkers::models::Checker;
use describe::{Describe, ModelKind, NodeAction, StoreMode};
pub use sim::Settings;
use sim::{InvalidSetting, NETWORK_OPTIONS, NodeId, OptionRange, OptionSpec, SeededBug, World};
use text::{Text, text};
use worker_api::system_name::unknown_system;
use worker_api::{Diagnostic, ScenarioInfo, SystemInfo, Vocabulary, did_you_mean};

use crate::Engine;
use crate::chronicle::Chronicle;
use crate::explore::{self, Limits, Report};
use crate::run::Run;
use crate::run::claims::claim_of;
use crate::script::Script;
use crate::words::{Line, Wrong};

/// Those that a program has.
pub type Systems = &'static [&'static dyn System];

/// One system, with its types hidden.
pub trait System: Sync {
    fn name(&self) -> &'static str;
    fn title(&self) -> &'static str;
    fn summary(&self) -> &'static str;
    fn sample_input(&self) -> &'static str;
    fn options(&self) -> &'static [OptionSpec];
    fn flaws(&self) -> &'static [SeededBug];
    fn stores(&self) -> &'static [StoreMode];
    fn scenarios(&self) -> &'static [(&'static str, &'static str)];
    fn workloads(&self) -> &'static [(&'static str, &'static str)];
    /// Every client and operator command, then every start flag: an example line and a description.
    fn commands(&self) -> Vec<(&'static str, &'static str)>;
    fn claims(&self) -> Vec<&'static str>;
    /// Terms of art with a sentence each.
    fn names(&self) -> &'static [(&'static str, &'static str)];
    fn milestones(&self) -> Vec<&'static str>;
    /// A claim as a sentence.
    fn says(&self, claim: &str) -> Option<&'static str>;
    /// Whether clients are set to do what the claims are made for.
    fn is_proper(&self, settings: &Settings) -> bool;
    /// # Errors
    /// The product refuses to start with these settings.
    fn validate(&self, settings: &Settings) -> Result<(), InvalidSetting>;
    /// See [`Describe::FUZZ_STOP`].
    fn fuzzes_stop(&self) -> bool;
    /// See [`Describe::FUZZ_FORGET`].
    fn fuzzes_forget(&self) -> bool;
    /// Who comes to lead, in a clause; empty where nobody does.
    fn leads_by(&self) -> &'static str;
    /// The short names of messages.
    fn messages(&self) -> &'static [&'static str];
    /// What a workload's turn asks, as a script says it.
    fn ask(&self, kind: &str, client: NodeId, ordinal: u64, bits: u64) -> Option<String>;
    /// What a script can say of it.
    fn vocabulary(&self) -> Vocabulary;
    fn start(&self, settings: &Settings, keep: Keep) -> Box<dyn Engine>;
}

/// A system whose every order can be searched. Only who searches names this: its code is large.
pub trait Search: System {
    /// Options that a search sets unless told otherwise.
    fn exploring(&self) -> &'static [(&'static str, &'static str)];
    fn explore(&self, settings: &Settings, limits: &Limits, jobs: usize, progress: &mut dyn FnMut(&Report)) -> Report;
    /// The projection of this name.
    ///
    /// # Errors
    /// The system has none of this name.
    fn projection(&self, name: &str) -> Result<&'static str, Diagnostic>;
}

/// What a run should keep for whoever looks at it: each takes time.
#[derive(Clone, Copy, Debug, Default)]
pub struct Keep {
    pub trace: bool,
    pub hash: bool,
    /// Nobody looks: no leaders, rows, figures and beats. Claims are judged all the same.
    pub nothing: bool,
}

/// Looks up a model's checker among those that the program links.
pub type Checkers = fn(ModelKind) -> Option<Checker>;

/// A system by its type.
pub struct Entry<P> {
    checkers: Checkers,
    protocol: PhantomData<fn() -> P>,
}

impl<P> Entry<P> {
    pub const fn new() -> Entry<P> {
        Entry::with_checkers(|kind| Some(Checker::of(kind)))
    }

    /// For a program that links only some checkers. A guarantee whose checker is missing is not checked.
    pub const fn with_checkers(checkers: Checkers) -> Entry<P> {
        Entry { checkers, protocol: PhantomData }
    }
}

impl<P> Default for Entry<P> {
    fn default() -> Self {
        Entry::new()
    }
}

impl<P: Describe> System for Entry<P> {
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

    fn flaws(&self) -> &'static [SeededBug] {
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

    fn claims(&self) -> Vec<&'static str> {
        P::properties().iter().map(|claim| claim.name).collect()
    }

    fn names(&self) -> &'static [(&'static str, &'static str)] {
        P::GLOSSARY
    }

    fn milestones(&self) -> Vec<&'static str> {
        P::milestones().iter().map(|milestone| milestone.name).collect()
    }

    fn is_proper(&self, settings: &Settings) -> bool {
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

    fn says(&self, claim: &str) -> Option<&'static str> {
        P::properties().iter().find(|known| known.name == claim).map(|known| known.description)
    }

    fn leads_by(&self) -> &'static str {
        P::ELECTION_RULE
    }

    fn messages(&self) -> &'static [&'static str] {
        P::MESSAGES
    }

    fn ask(&self, kind: &str, client: NodeId, ordinal: u64, bits: u64) -> Option<String> {
        P::workload(kind, client, ordinal, bits).map(|input| input.to_string())
    }

    fn vocabulary(&self) -> Vocabulary {
        let world = World::<P>::new(&Settings::defaults(P::options()), &mut ());
        let pair = |word: &str, means: &'static str| (word.to_owned(), Text::from(means));
        let mut asks: Vec<(String, Text)> = Vec::new();
        for id in world.roster().ids() {
            for NodeAction { label: word, input, .. } in P::node_actions(&world, id) {
                if !asks.iter().any(|(_, known)| known == word) {
                    asks.push((format!("{} {input}", world.roster().name(id)), word.into()));
                }
            }
        }
        let guarantee = P::guarantee(&world).map(|guarantee| claim_of(guarantee.consistency));
        let claims = P::properties().iter().map(|claim| (claim.name, claim.description)).chain(guarantee);
        let options = P::options().iter().chain(NETWORK_OPTIONS);
        Vocabulary {
            actions: asks,
            commands: self.commands().into_iter().map(|(line, description)| pair(line, description)).collect(),
            milestones: P::milestones().iter().map(|it| pair(it.name, it.title)).collect(),
            properties: claims.map(|(name, says)| pair(name, says)).collect(),
            options: options.map(|spec| pair(&format!("{} {}", spec.name, spec.default), spec.title)).collect(),
        }
    }

    fn start(&self, settings: &Settings, keep: Keep) -> Box<dyn Engine> {
        Box::new(Run::<P>::listening(settings, self.checkers, |chronicle: &mut Chronicle| {
            chronicle.trace = keep.trace.then(Vec::new);
            chronicle.hash = keep.hash.then_some(0);
            chronicle.is_shown = !keep.nothing;
        }))
    }
}

impl<P: Describe> Search for Entry<P> {
    fn exploring(&self) -> &'static [(&'static str, &'static str)] {
        P::MODEL_CHECK_OPTIONS
    }

    fn explore(&self, settings: &Settings, limits: &Limits, jobs: usize, progress: &mut dyn FnMut(&Report)) -> Report {
        explore::explore::<P>(settings, limits, jobs, progress)
    }

    fn projection(&self, name: &str) -> Result<&'static str, Diagnostic> {
        P::PROJECTIONS.iter().copied().find(|known| *known == name).ok_or_else(|| Diagnostic {
            message: text!("{system} has no projection `{name}`", system = P::NAME),
            hint: did_you_mean(name, P::PROJECTIONS.iter().copied()),
            ..Diagnostic::default()
        })
    }
}

/// # Errors
/// The nearest name as a hint.
pub fn find(systems: Systems, name: &str) -> Result<&'static dyn System, Diagnostic> {
    let found = systems.iter().copied().find(|system| system.name() == name);
    found.ok_or_else(|| unknown_system(name, systems.iter().map(|system| system.name())))
}

/// The text of one of a system's scenarios.
///
/// # Errors
/// The nearest name as a hint.
pub fn scenario(system: &dyn System, name: &str) -> Result<&'static str, Diagnostic> {
    let found = system.scenarios().iter().find(|(known, _)| *known == name);
    found.map(|(_, text)| *text).ok_or_else(|| Diagnostic {
        message: text!("{system} has no scenario `{name}`", system = system.name()),
        hint: did_you_mean(name, system.scenarios().iter().map(|(known, _)| *known)),
        ..Diagnostic::default()
    })
}

/// The system that a script runs, and the settings it asks for.
///
/// # Errors
/// The place of the first option, flaw or system that does not exist, or of an option that the product refuses.
pub fn settings(systems: Systems, script: &Script) -> Result<(&'static dyn System, Settings), Diagnostic> {
    let system = find(systems, &script.system.text).map_err(|problem| script.system.blame(problem))?;
    let mut settings = Settings::defaults(system.options());
    if let Some(seed) = script.seed {
        settings.seed = seed;
    }
    for (name, value) in &script.options {
        let spec = option(system, &name.text).map_err(|problem| name.blame(problem))?;
        set(&mut settings, spec, &value.text).map_err(|problem| value.blame(problem))?;
    }
    for name in &script.flaws {
        set_flaw(system, &mut settings, &name.text, true).map_err(|problem| name.blame(problem))?;
    }
    validate_script(system, &settings, script)?;
    Ok((system, settings))
}

/// Checks the options against each other. Call it after the last change: settings on the way there may be invalid.
///
/// # Errors
/// The product refuses to start with these settings.
pub fn validate(system: &dyn System, settings: &Settings) -> Result<(), Diagnostic> {
    system.validate(settings).map_err(|invalid| refusal(system, invalid))
}

/// Like [`validate`]. The error points at the line that sets the option, or else at the last option of the script.
pub(crate) fn validate_script(system: &dyn System, settings: &Settings, script: &Script) -> Result<(), Diagnostic> {
    system.validate(settings).map_err(|invalid| {
        let line = script.options.iter().rfind(|(name, _)| name.text == invalid.option).or(script.options.last());
        line.map_or(&script.system, |(_, value)| value).blame(refusal(system, invalid))
    })
}

fn refusal(system: &dyn System, InvalidSetting { option, reason }: InvalidSetting) -> Diagnostic {
    Diagnostic::new(
        text!("invalid option `{name}`: {reason}", name = Text::verbatim(option)),
        text!("{system} refuses to start with this configuration", system = system.name()),
    )
}

/// # Errors
/// What the option must be, or which one may have been meant.
pub fn set_option(system: &dyn System, settings: &mut Settings, name: &str, value: &str) -> Result<(), Diagnostic> {
    set(settings, option(system, name)?, value)
}

fn option(system: &dyn System, name: &str) -> Result<&'static OptionSpec, Diagnostic> {
    let mut known = system.options().iter().chain(NETWORK_OPTIONS);
    known.clone().find(|spec| spec.name == name).ok_or_else(|| {
        let hint = did_you_mean(name, known.by_ref().map(|spec| spec.name));
        Diagnostic::new(text!("{system} has no option `{name}`", system = system.name()), hint)
    })
}

fn set(settings: &mut Settings, spec: &OptionSpec, value: &str) -> Result<(), Diagnostic> {
    settings.set(spec, value).map_err(|message| Diagnostic::new(message, spec.title))
}

/// What a search goes by: what every search sets, what this system's set, and then these options.
///
/// # Errors
/// As those of [`set_option`].
pub fn searching(system: &dyn Search, options: &[(&str, &str)]) -> Result<Settings, Diagnostic> {
    const EVERY: [(&str, &str); 3] = [("chance", "lowest"), ("connections", "given"), ("jitter", "off")];
    let mut settings = Settings::defaults(system.options());
    for (name, value) in EVERY.iter().chain(system.exploring()).chain(options) {
        set_option(system, &mut settings, name, value)?;
    }
    Ok(settings)
}

/// # Errors
/// Which flaw may have been meant.
pub fn set_flaw(system: &dyn System, settings: &mut Settings, name: &str, on: bool) -> Result<(), Diagnostic> {
    let Some(flaw) = system.flaws().iter().find(|flaw| flaw.name == name) else {
        return Err(Diagnostic {
            message: text!("{system} has no seeded bug `{name}`", system = system.name()),
            hint: did_you_mean(name, system.flaws().iter().map(|flaw| flaw.name)),
            ..Diagnostic::default()
        });
    };
    settings.set_bug(flaw, on);
    Ok(())
}

/// `option NAME VALUE`, `flaw NAME on`, `seed N`
///
/// # Errors
/// What is no setting, and what may have been meant.
pub fn change(system: &dyn System, settings: &mut Settings, line: &str) -> Result<(), Diagnostic> {
    let mut words = Line::new(line);
    let wrong = |wrong: Wrong| wrong.at_line(0);
    let what = words.word("`option`, `flaw` or `seed`").map_err(wrong)?;
    match what.text {
        "seed" => settings.seed = words.number("a seed", 0, u64::MAX).map_err(wrong)?,
        "option" => {
            let name = words.word("an option name").map_err(wrong)?.text;
            let value = words.word("a value").map_err(wrong)?.text;
            set_option(system, settings, name, value)?;
        }
        "flaw" | "bug" => {
            let name = words.word("the name of a seeded bug").map_err(wrong)?.text;
            let on = words.skip("on") || !words.skip("off");
            set_flaw(system, settings, name, on)?;
        }
        _ => return Err(wrong(words.unknown(what, "setting", ["option", "flaw", "seed"].into_iter()))),
    }
    words.end().map_err(wrong)
}

/// A system's options begin with those that say how many there are of each: so many do.
pub fn sizes(system: &dyn System) -> usize {
    system.options().iter().take_while(|spec| matches!(spec.range, OptionRange::Number { .. })).count()
}

/// What a menu shows of a system.
pub fn card(system: &dyn System) -> SystemInfo {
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
        bugs: system.flaws().iter().map(|flaw| (flaw.name.to_owned(), flaw.title.into())).collect(),
        glossary: system.names().iter().map(|(term, says)| ((*term).into(), (*says).into())).collect(),
        vocabulary: system.vocabulary(),
    }
}

/// The comment lines at the top of a scenario, without `#`.
fn header(text: &str) -> impl Iterator<Item = &str> {
    text.lines().map_while(|line| line.strip_prefix('#')).map(str::trim)
}

const SYMPTOMS: &str = "Symptoms:";
const TOPICS: &str = "Topics:";

/// A scenario's first paragraph after its title; empty if there is none.
pub fn caption(text: &str) -> Text {
    let prose = header(text).skip(1).filter(|line| !line.starts_with(SYMPTOMS) && !line.starts_with(TOPICS));
    let paragraph: Vec<&str> = prose.skip_while(|line| line.is_empty()).take_while(|line| !line.is_empty()).collect();
    if paragraph.is_empty() { Text::default() } else { Text::key(paragraph.join(" ")) }
}

/// What an operator would observe, for search: `# Symptoms: no leader; client hangs`.
pub fn symptoms(text: &str) -> Vec<Text> {
    header_list(text, SYMPTOMS)
}

/// The standard terms that a scenario illustrates, for search: `# Topics: CAP; quorum`.
pub fn topics(text: &str) -> Vec<Text> {
    header_list(text, TOPICS)
}

fn header_list(text: &str, prefix: &str) -> Vec<Text> {
    let lists = header(text).filter_map(|line| line.strip_prefix(prefix));
    lists.flat_map(|list| list.split(';')).map(|item| Text::key(item.trim())).collect()
}

/// The names of the options and seeded bugs that a scenario sets.
fn setting_names(text: &str) -> Vec<String> {
    let Ok(script) = Script::parse(text) else { return Vec::new() };
    script.options.into_iter().map(|(name, _)| name).chain(script.flaws).map(|name| name.text).collect()
}

/// A scenario's first line of prose.
pub fn title(text: &str, otherwise: &str) -> Text {
    let first = text.lines().find_map(|line| line.strip_prefix('#'));
    first.map_or_else(|| Text::verbatim(otherwise), |title| Text::key(title.trim()))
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
