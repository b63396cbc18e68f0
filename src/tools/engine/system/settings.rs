//! Builds, changes and validates the settings of a run.

use std::fmt::Write as _;

use sim::{InvalidSetting, NETWORK_OPTIONS, OptionRange, OptionSpec, Settings, Topology};
use text::{Text, text};
use worker_api::{Diagnostic, did_you_mean};

use super::{ModelCheck, System, find, topology};
use crate::lexer::{Lexer, unknown_name};
use crate::script::{RttLine, Script, ZoneLine};

/// Returns the system and the settings that a script selects.
///
/// # Errors
/// The first system, option or seeded bug that is unknown, an option that the product rejects, or an invalid zone.
pub fn settings(
    systems: &[&'static dyn System],
    script: &Script,
) -> Result<(&'static dyn System, Settings), Diagnostic> {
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
    for zone in &script.zones {
        topology::add_zone(system, &mut settings, zone)?;
    }
    for round_trip in &script.round_trips {
        topology::set_rtt(&mut settings.topology, round_trip)?;
    }
    for name in &script.absent {
        set_absent(system, &mut settings, &name.text).map_err(|error| name.locate(error))?;
    }
    Ok((system, settings))
}

fn set_absent(system: &dyn System, settings: &mut Settings, name: &str) -> Result<(), Diagnostic> {
    let roster = system.roster(settings);
    if roster.find(name).is_none() {
        let hint = did_you_mean(name, roster.ids().map(|id| roster.name(id)));
        return Err(Diagnostic::new(unknown_name("node", name), hint));
    }

    if !settings.absent.iter().any(|other| other == name) {
        settings.absent.push(name.to_owned());
    }
    Ok(())
}

/// Writes the script lines that select this system and these settings: the inverse of [`settings`].
pub fn setup_script(system: &dyn System, settings: &Settings) -> String {
    let mut text = format!("system {}\n", system.name());
    for spec in system.options().iter().chain(NETWORK_OPTIONS) {
        let value = settings.text(spec.name);
        if value != spec.default {
            let _infallible = writeln!(text, "option {} {value}", spec.name);
        }
    }
    text.push_str(&settings.placement_script());
    for bug in settings.bugs() {
        let _infallible = writeln!(text, "flaw {bug}");
    }
    let _infallible = writeln!(text, "seed {}", settings.seed);
    text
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

/// Sets one option. If it changes the nodes, the zones follow ([`Topology::fit`]).
///
/// # Errors
/// The option is unknown, or the value is out of range.
pub fn set_option(system: &dyn System, settings: &mut Settings, name: &str, value: &str) -> Result<(), Diagnostic> {
    let names_nodes = !settings.topology.is_empty() || !settings.absent.is_empty();
    let before = names_nodes.then(|| system.roster(settings));
    set_value(settings, find_option(system, name)?, value)?;
    if let Some(before) = before {
        let after = system.roster(settings);
        settings.topology.fit(&before, &after);
        settings.absent.retain(|name| after.find(name).is_some());
    }
    Ok(())
}

fn find_option(system: &dyn System, name: &str) -> Result<&'static OptionSpec, Diagnostic> {
    let mut known = system.options().iter().chain(NETWORK_OPTIONS);
    known.clone().find(|spec| spec.name == name).ok_or_else(|| {
        let hint = did_you_mean(name, known.by_ref().map(|spec| spec.name));
        Diagnostic::new(text!("{system} has no option `{name}`", system = system.name()), hint)
    })
}

fn set_value(settings: &mut Settings, spec: &OptionSpec, value: &str) -> Result<(), Diagnostic> {
    settings.set(spec, value).map_err(|error| Diagnostic::new(error.reason, spec.title))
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

/// Applies `option NAME VALUE`, `flaw NAME [on|off]`, `seed N`, a `zone` or `rtt` line, or `zones off`, which removes
/// all zones.
///
/// # Errors
/// The line is malformed, or names something unknown.
pub fn apply_setting_line(system: &dyn System, settings: &mut Settings, line: &str) -> Result<(), Diagnostic> {
    let mut words = Lexer::new(line);

    let keyword = words.word("`option`, `flaw` or `seed`")?;
    match keyword.text {
        "seed" => settings.seed = words.number("a seed", 0, u64::MAX)?,
        "option" => {
            let name = words.word("an option name")?.text;
            let value = words.word("a value")?.text;
            set_option(system, settings, name, value)?;
        }
        "flaw" | "bug" => {
            let name = words.word("the name of a seeded bug")?.text;
            let on = words.skip("on") || !words.skip("off");
            set_bug(system, settings, name, on)?;
        }
        "zone" => topology::add_zone(system, settings, &ZoneLine::parse(&mut words, 0)?)?,
        "rtt" => topology::set_rtt(&mut settings.topology, &RttLine::parse(&mut words, 0)?)?,
        "zones" if words.skip("off") => settings.topology = Topology::default(),
        _ => return Err(words.unknown_word(keyword, "setting", ["option", "flaw", "seed", "zone", "rtt"].into_iter())),
    }
    words.expect_end()
}

/// The number of leading numeric options, which by convention set the numbers of nodes.
pub fn size_option_count(system: &dyn System) -> usize {
    system.options().iter().take_while(|spec| matches!(spec.range, OptionRange::Number { .. })).count()
}
