//! Command lines, shell scripts and environment files.

use worker_api::import::ImportError;

use super::command::{Interpreter, find_program, java_properties, parse_flags, take_open_arguments};
use super::{Kind, Launch, systemd};
use crate::accounting::{Part, Skipped};
use crate::processes::differing;
use crate::product::Product;
use crate::setting::Setting;
use crate::syntax::Source;
use crate::syntax::shell::{self, Variables, Word, assignment};
use crate::{Reference, printable};

/// The endings of the names of variables that hold flags.
const FLAG_VARIABLES: [&str; 6] = ["OPT", "OPTS", "OPT_EXT", "OPTIONS", "ARGS", "FLAGS"];

/// Returns at least one launch.
pub fn launches_in_text(source: &Source) -> Result<Vec<Launch>, ImportError> {
    let mut commands = shell::commands(&source.text, source.at(1, 1))?;
    if systemd::is_unit(&commands) {
        return systemd::launches(commands);
    }

    let script = shell::script_commands(&source.text, source.at(1, 1))?;
    let mut interpreter = Interpreter::default();
    interpreter.exports_all = script.iter().all(|words| find_program(words).is_none());
    if !interpreter.exports_all || source.text.starts_with("#!") {
        commands = script;
    }
    for words in &mut commands {
        if interpreter.exports_all {
            join_assignment(words);
        }
        interpreter.run(words, 0)?;
    }
    Ok(interpreter.finish())
}

pub fn holds_flags(variable: &str) -> bool {
    FLAG_VARIABLES.iter().any(|ending| variable.ends_with(ending))
}

/// The variables of an environment file, as written.
pub fn variables(source: &Source) -> Result<Vec<Setting>, ImportError> {
    let mut variables = Vec::new();
    for mut words in shell::commands(&source.text, source.at(1, 1))? {
        join_assignment(&mut words);
        let variable = |word: &Word| assignment(&word.text).map(|(name, value)| Setting::new(word.place, name, value));
        variables.extend(words.iter().filter_map(variable));
    }
    Ok(variables)
}

/// In an environment file, spaces may surround the `=`, and an unquoted value runs to the end of the line.
fn join_assignment(words: &mut Vec<Word>) {
    if !words[0].text.starts_with(|char: char| char.is_ascii_uppercase()) {
        return;
    }
    if words.get(1).is_some_and(|word| word.text.starts_with('=')) {
        let second = words.remove(1);
        words[0].text += &second.text;
    }
    let Some((_, value)) = assignment(&words[0].text) else { return };
    let is_rest_of_value = |word: &Word| assignment(&word.text).is_none() && !word.text.contains('/');
    if value.is_empty() || value.starts_with('-') || words[1..].iter().all(is_rest_of_value) {
        words[0].text = words.iter().map(|word| word.text.as_str()).collect::<Vec<_>>().join(" ");
        words.truncate(1);
    }
}

/// Applies the environment files among `launches` to the commands. Without a command, each is a process.
/// `names` are those of the given files.
pub fn add_environment_files(launches: Vec<Launch>, names: &[&str]) -> Vec<Launch> {
    let (environments, commands): (Vec<_>, Vec<_>) =
        launches.into_iter().partition(|launch| launch.kind == Kind::Environment);
    let mut launches = match &commands[..] {
        [] => environments,
        // One unit for all servers, and an environment file for each.
        [command] if command.environment_files.len() == 1 && command.workload.is_none() && environments.len() > 1 => {
            environments.chunks(1).map(|own| with_environments(command.clone(), own, names)).collect()
        }
        _ => commands.into_iter().map(|command| with_environments(command, &environments, names)).collect(),
    };
    launches.iter_mut().for_each(add_flag_variables);
    launches
}

fn with_environments(mut launch: Launch, environments: &[Launch], names: &[&str]) -> Launch {
    // A file of another name stands in for one that the command names.
    let has_all = environments.len() >= launch.environment_files.len();
    let mut named = Vec::new();
    for path in &launch.environment_files {
        let name = printable(Reference::of(path, false).name());
        named.push(name.clone());
        if has_all || names.contains(&name.as_str()) {
            launch.followed.push(Setting { value: name, ..path.clone() });
        } else {
            launch.missing.push(name);
        }
    }

    let position =
        |file: &Launch| named.iter().position(|name| names.get(file.place.file as usize) == Some(&name.as_str()));
    let mut environments: Vec<&Launch> = environments.iter().collect();
    environments.sort_by_key(|file| position(file).unwrap_or(usize::MAX));
    let mut variables = Variables::default();
    for (index, file) in environments.into_iter().enumerate() {
        // Only a unit's own files are known to override the variables before them.
        if !launch.is_unit || index >= named.len() {
            let is_override = |new: &&Setting| launch.variable(&new.name).is_some_and(|old| old.value != new.value);
            let first = file.environment.iter().find(is_override);
            launch.skipped.extend(first.map(|variable| differing(variable.place, &variable.name)));
        }
        for variable in &file.variables {
            // The command was expanded with the unit's own value.
            let is_stale = launch.expanded.contains(&variable.name)
                && launch.variable(&variable.name).is_some_and(|old| old.value != variable.value);
            launch.skipped.extend(is_stale.then(|| differing(variable.place, &variable.name)));
            variables.set(&variable.name, &variable.value);
        }
        launch.environment.extend(file.environment.iter().cloned());
        launch.expanded.extend(file.expanded.iter().cloned());
        launch.unread.extend(file.unread.iter().cloned());
    }

    launch.flags.iter_mut().for_each(|flag| flag.value = variables.expand(&flag.value));
    for argument in std::mem::take(&mut launch.open_arguments) {
        let text = variables.expand(&argument.text);
        let is_unset = launch.is_unit && text == argument.text && !text.contains(['(', '`']);
        match parse_flags(&shell::words(&text, argument.place)) {
            Ok(flags) if is_unset || !text.contains(['$', '`']) => launch.flags.extend(flags),
            _ => launch.skipped.push(Skipped::new(argument.place, "argument", Part::Other)),
        }
    }
    launch.expanded.extend(variables.expanded());
    launch
}

/// Adds the flags in a variable such as `ETCD_OPTS` or `JVMFLAGS`, which a unit or a start script passes on.
fn add_flag_variables(launch: &mut Launch) {
    for variable in std::mem::take(&mut launch.environment) {
        let name = variable.name.as_str();
        let is_own = Product::of_variable_prefix(name) == launch.product || ["OPTIONS", "DAEMON_ARGS"].contains(&name);
        let words = || shell::words(&variable.value, variable.place);
        let flags = match launch.product {
            _ if !holds_flags(name) => Vec::new(),
            Some(Product::Nacos | Product::ZooKeeper) => java_properties(&words()),
            _ if is_own => parse_flags(&words()).unwrap_or_default(),
            _ => Vec::new(),
        };

        // A variable may extend its own earlier value.
        if is_own && holds_flags(name) && take_open_arguments(&mut words()).iter().any(|word| !word.text.contains(name))
        {
            launch.skipped.push(Skipped::setting(&variable, Part::Other));
        }
        if flags.is_empty() {
            launch.environment.push(variable);
        }
        launch.flags.extend(flags);
    }
}
