//! Command lines, shell scripts, environment files and systemd units.

use worker_api::import::ImportError;

use super::command::{Interpreter, find_program, java_properties, parse_flags};
use super::{Kind, Launch};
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
    let is_directive =
        |words: &Vec<Word>| ["ExecStart=", "Environment="].iter().any(|name| words[0].text.starts_with(name));
    if commands.iter().any(is_directive) {
        return launches_in_unit(commands);
    }
    let mut interpreter = Interpreter::default();
    interpreter.exports_all = commands.iter().all(|words| find_program(words).is_none());
    for words in &mut commands {
        if interpreter.exports_all {
            join_assignment(words);
        }
        interpreter.run(words, 0)?;
    }
    Ok(interpreter.finish())
}

/// The environment applies wherever it stands, and the last command replaces earlier ones.
fn launches_in_unit(commands: Vec<Vec<Word>>) -> Result<Vec<Launch>, ImportError> {
    let mut interpreter = Interpreter::default();
    interpreter.exports_all = true;
    let (mut start, mut unread) = (Vec::new(), Vec::new());
    for mut words in commands {
        let Some((directive, value)) = assignment(&words[0].text) else { continue };
        let setting = Setting::new(words[0].place, directive, value.trim_start_matches(['-', '@', '+', '!']));
        words[0].text.clone_from(&setting.value);
        match setting.name.as_str() {
            "ExecStart" => start = words,
            "Environment" => interpreter.run(&words, 0)?,
            "EnvironmentFile" => interpreter.pending.environment_files.push(setting),
            _ => unread.push(setting),
        }
    }
    interpreter.run(&start, 0)?;
    let mut launches = interpreter.finish();
    launches[0].unread = unread;
    Ok(launches)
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

/// Applies the environment files among `launches` to every command. Without a command, each is a process.
/// `names` are those of the given files.
pub fn add_environment_files(launches: Vec<Launch>, names: &[&str]) -> Vec<Launch> {
    let (environments, mut commands): (Vec<_>, Vec<_>) =
        launches.into_iter().partition(|launch| launch.kind == Kind::Environment);
    let mut variables = Variables::default();
    for variable in environments.iter().flat_map(|launch| &launch.variables) {
        variables.set(&variable.name, &variable.value);
    }
    for launch in &mut commands {
        // A file of another name stands in for one that the command names.
        let has_all = environments.len() >= launch.environment_files.len();
        for path in &launch.environment_files {
            let name = printable(Reference::of(path, false).name());
            if has_all || names.contains(&name.as_str()) {
                launch.followed.push(Setting { value: name, ..path.clone() });
            } else {
                launch.missing.push(name);
            }
        }
        for environment in &environments {
            launch.environment.extend(environment.environment.iter().cloned());
            launch.expanded.extend(environment.expanded.iter().cloned());
            launch.unread.extend(environment.unread.iter().cloned());
        }
        launch.flags.iter_mut().for_each(|flag| flag.value = variables.expand(&flag.value));
        launch.expanded.extend(variables.expanded());
    }
    let mut launches = if commands.is_empty() { environments } else { commands };
    launches.iter_mut().for_each(add_flag_variables);
    launches
}

/// Adds the flags in a variable such as `ETCD_OPTS` or `JVMFLAGS`, which a unit or a start script passes on.
fn add_flag_variables(launch: &mut Launch) {
    for variable in std::mem::take(&mut launch.environment) {
        let name = variable.name.as_str();
        let is_own = Product::of_variable_prefix(name) == launch.product || ["OPTIONS", "DAEMON_ARGS"].contains(&name);
        let words = || shell::words(&variable.value, variable.place);
        let flags = match launch.product {
            _ if !variable.value.starts_with('-') || !FLAG_VARIABLES.iter().any(|end| name.ends_with(end)) => {
                Vec::new()
            }
            Some(Product::Nacos | Product::ZooKeeper) => java_properties(&words()),
            _ if is_own => parse_flags(&words()).unwrap_or_default(),
            _ => Vec::new(),
        };
        if flags.is_empty() {
            launch.environment.push(variable);
        }
        launch.flags.extend(flags);
    }
}
