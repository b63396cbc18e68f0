//! The flags and environment of etcd processes, from command lines, environment files and systemd units.

use text::{Text, text};
use worker_api::import::ImportError;

use super::{CONFIG_FILE, PRODUCT, SWITCHES, is_distinctive};
use crate::Reference;
use crate::detect::{Document, MAX_SETTINGS};
use crate::draft::refusal;
use crate::setting::{Place, Setting};
use crate::syntax::Source;
use crate::syntax::shell::{self, Variables, Word, assignment};

const VARIABLE_PREFIX: &str = "ETCD_";
/// `sh -c` is followed this deep.
const MAX_NESTED_SHELLS: usize = 2;
/// Each launch copies the variables before it, so their number is limited.
pub const MAX_LAUNCHES: usize = 32;

/// One etcd process, or the environment for one.
#[derive(Clone, Debug, Default)]
pub struct Launch {
    pub flags: Vec<Setting>,
    /// The `ETCD_*` variables, with the keys of their flags.
    pub environment: Vec<Setting>,
    /// The paths in systemd's `EnvironmentFile`.
    pub environment_files: Vec<Setting>,
    /// All variables, for the flags of other files.
    variables: Vec<Setting>,
    /// Unset for an environment file.
    has_command: bool,
    pub is_in_pod: bool,
}

impl Launch {
    /// The number of its settings.
    pub fn size(&self) -> usize {
        self.flags.len() + self.environment.len() + self.environment_files.len()
    }

    pub fn config_file(&self) -> Option<&Setting> {
        self.environment
            .iter()
            .chain(&self.flags)
            .rfind(|setting| setting.key == CONFIG_FILE && !setting.value.is_empty())
    }
}

/// Collects launches while it reads commands in order.
#[derive(Default)]
pub struct Interpreter {
    variables: Variables,
    /// The environment so far, and the flags that were given without a program.
    pending: Launch,
    launches: Vec<Launch>,
    /// Whether an assignment without `export` reaches a command, as it does in a unit but not in a script.
    exports_all: bool,
}

impl Interpreter {
    pub fn assign(&mut self, place: Place, name: &str, value: &str, is_exported: bool) {
        let variable = Setting::new(place, name, &self.variables.expand(value));
        self.variables.set(name, &variable.value);
        if let Some(flag) = name.strip_prefix(VARIABLE_PREFIX).filter(|_| is_exported)
            && self.pending.environment.len() <= MAX_SETTINGS
        {
            self.pending
                .environment
                .push(Setting { key: flag.to_ascii_lowercase().replace('_', "-"), ..variable.clone() });
        }
        self.pending.variables.push(variable);
    }

    /// Interprets one command. `depth` counts the enclosing `sh -c`.
    pub fn run(&mut self, words: &[Word], depth: usize) -> Result<(), ImportError> {
        let is_shell_flag =
            |word: &Word| word.text.starts_with('-') && word.text.ends_with('c') && word.text.len() <= 5;
        if let Some([_, script]) = words.windows(2).find(|pair| is_shell_flag(&pair[0]) && pair[1].text.contains(' '))
            && depth < MAX_NESTED_SHELLS
        {
            return shell::commands(&script.text, script.place)?
                .iter()
                .try_for_each(|words| self.run(words, depth + 1));
        }
        let program = (0..words.len()).rfind(|index| is_program(words, *index));
        let is_flag = |word: &Word| word.text.starts_with('-');
        let has_flags = words.first().is_some_and(is_flag) || words.iter().any(is_own_flag);
        let first_flag = words.iter().position(is_flag).filter(|_| has_flags);
        let start = program.map(|index| index + 1).or(first_flag).unwrap_or(words.len());
        let is_exported =
            self.exports_all || program.is_some() || words.first().is_some_and(|word| word.text == "export");
        for word in &words[..start] {
            if let Some((name, value)) = assignment(word.text.trim_start_matches("--env=")) {
                self.assign(word.place, name, value, is_exported);
            }
        }
        if program.is_some() && self.launches.len() < MAX_LAUNCHES {
            self.launches.push(Launch {
                has_command: true,
                environment: self.pending.environment.clone(),
                environment_files: self.pending.environment_files.clone(),
                ..Launch::default()
            });
        }
        self.add_flags(&words[start..])
    }

    /// Adds flags to the last command. People also write one flag per line, without backslashes.
    fn add_flags(&mut self, words: &[Word]) -> Result<(), ImportError> {
        let mut expanded = Vec::new();
        for word in words {
            let text = self.variables.expand(&word.text);
            if word.text.starts_with('$') && text.starts_with('-') {
                expanded.extend(shell::words(&text, word.place));
            } else {
                expanded.push(Word { text, ..word.clone() });
            }
        }
        self.launches.last_mut().unwrap_or(&mut self.pending).flags.extend(parse_flags(&expanded)?);
        Ok(())
    }

    /// Whether the environment or `words` have a setting that only etcd has.
    pub fn is_for_etcd(&self, words: &[Word]) -> bool {
        self.pending.environment.iter().any(|variable| is_distinctive(&variable.key)) || words.iter().any(is_own_flag)
    }

    /// The launches whose program is etcd.
    pub fn into_commands(self) -> Vec<Launch> {
        self.launches
    }

    fn finish(mut self) -> Vec<Launch> {
        if self.launches.is_empty() {
            // Without the program's name, only a flag that etcd alone has shows that these are its flags.
            self.pending.has_command = self.pending.flags.iter().any(|flag| is_distinctive(&flag.key));
            if !self.pending.has_command {
                self.pending.flags.clear();
                self.pending.environment_files.clear();
            }
            self.launches.push(self.pending);
        }
        self.launches
    }
}

/// Whether a word is etcd's binary or image, as opposed to a value such as `--data-dir /var/lib/etcd`.
fn is_program(words: &[Word], index: usize) -> bool {
    let text = &words[index].text;
    let name = text.rsplit(['/', '\\']).next().unwrap_or_default();
    let is_plain = !text.starts_with('-') && !text.contains(['=', ' ']) && !text.contains("://");
    let previous = index.checked_sub(1).map(|index| words[index].text.as_str());
    let is_value = previous.is_some_and(|word| word.starts_with('-') && word.len() > 1 && !word.contains('='));
    let is_followed_by_flags = words.get(index + 1).is_none_or(|next| next.text.starts_with(['-', '$']));
    let is_image = name.starts_with("etcd:") && text.contains('/');
    let is_binary = ["etcd", "etcd.exe", "etcd-wrapper"].contains(&name) && !is_value;
    is_plain && is_followed_by_flags && (is_image || is_binary && (index == 0 || index + 1 < words.len()))
}

fn is_own_flag(word: &Word) -> bool {
    word.text.starts_with('-') && is_distinctive(&flag_key(&word.text))
}

fn flag_key(word: &str) -> String {
    word.trim_start_matches('-').split('=').next().unwrap_or_default().to_ascii_lowercase()
}

/// Reads flags like Go's `flag` package. It has no list of the boolean flags, so any other word after a flag is its value.
fn parse_flags(words: &[Word]) -> Result<Vec<Setting>, ImportError> {
    let is_operator = |word: &Word| word.text.starts_with(['|', '&', ';', '>']) || word.text.starts_with("2>");
    let mut words = words.iter().take_while(|word| !is_operator(word)).peekable();
    let mut flags = Vec::new();
    while let Some(word) = words.next() {
        let key = flag_key(&word.text);
        if !word.text.starts_with('-') || key.is_empty() {
            continue;
        }
        let (name, value) = match word.text.split_once('=') {
            Some(split) => split,
            None => {
                let is_secret = ["token", "password", "secret"].iter().any(|part| key.ends_with(part));
                let value = words.next_if(|next| is_secret || !next.text.starts_with('-'));
                if value.is_some() && SWITCHES.iter().any(|(name, _)| *name == key) {
                    let reason = text!("a boolean flag takes its value after `=`, as in --pre-vote=false");
                    return Err(refusal(PRODUCT, word.place, reason));
                }
                (word.text.as_str(), value.map_or("true", |value| &value.text))
            }
        };
        flags.push(Setting { key, ..Setting::new(word.place, name, value.trim_end_matches(';')) });
    }
    Ok(flags)
}

/// Reads a command line, a script, an environment file or a systemd unit.
pub fn launches_in_text(source: &Source) -> Result<Vec<Launch>, ImportError> {
    let mut commands = shell::commands(&source.text, source.at(1, 1))?;
    let is_directive =
        |words: &Vec<Word>| ["ExecStart=", "Environment="].iter().any(|name| words[0].text.starts_with(name));
    let is_unit = commands.iter().any(is_directive);
    let has_program = commands.iter().any(|words| (0..words.len()).any(|index| is_program(words, index)));
    let mut interpreter = Interpreter { exports_all: is_unit || !has_program, ..Interpreter::default() };
    if is_unit {
        // The environment applies wherever it stands, and the last command replaces earlier ones.
        let mut start = Vec::new();
        for mut words in commands {
            let Some((directive, value)) = assignment(&words[0].text) else { continue };
            let (directive, value) = (directive.to_owned(), value.trim_start_matches(['-', '@', '+', '!']).to_owned());
            words[0].text = value;
            match directive.as_str() {
                "ExecStart" => start = words,
                "Environment" => interpreter.run(&words, 0)?,
                "EnvironmentFile" => {
                    interpreter.pending.environment_files.push(Setting::new(
                        words[0].place,
                        &directive,
                        &words[0].text,
                    ));
                }
                _ => {}
            }
        }
        interpreter.run(&start, 0)?;
    } else {
        for words in &mut commands {
            join_spaced_assignment(words);
            interpreter.run(words, 0)?;
        }
    }
    Ok(interpreter.finish())
}

/// systemd allows spaces around the `=` in an environment file.
fn join_spaced_assignment(words: &mut Vec<Word>) {
    let is_spaced = words[0].text.ends_with('=') || words.get(1).is_some_and(|word| word.text.starts_with('='));
    if words[0].text.starts_with(VARIABLE_PREFIX) && is_spaced {
        words[0].text = words.iter().map(|word| word.text.as_str()).collect();
        words.truncate(1);
    }
}

/// Returns the processes of all files. Environment files apply to every command; without one, each is a process.
pub fn combine(documents: &[Document], assumptions: &mut Vec<Text>) -> Vec<Launch> {
    let all = documents.iter().flat_map(|document| &document.launches).cloned();
    let (mut commands, environments): (Vec<_>, Vec<_>) = all.partition(|launch| launch.has_command);
    let mut variables = Variables::default();
    for variable in environments.iter().flat_map(|launch| &launch.variables) {
        variables.set(&variable.name, &variable.value);
    }
    for launch in &mut commands {
        for file in &launch.environment_files {
            let name = Reference::of(file, false).name().replace(char::is_control, " ");
            if environments.is_empty() {
                let name = Text::verbatim(name);
                assumptions.push(text!("The environment file {name} was not given, so its settings are missing"));
            }
        }
        launch.environment.extend(environments.iter().flat_map(|launch| &launch.environment).cloned());
        launch.flags.iter_mut().for_each(|flag| flag.value = variables.expand(&flag.value));
    }
    let mut launches = if commands.is_empty() { environments } else { commands };
    launches.iter_mut().for_each(add_flag_variables);
    launches
}

/// Adds the flags in a variable such as `ETCD_OPTS`, which a unit passes on the command line.
fn add_flag_variables(launch: &mut Launch) {
    for variable in launch.environment.iter().filter(|variable| variable.value.starts_with("--")) {
        if ["opts", "options", "args", "flags"].iter().any(|suffix| variable.key.ends_with(suffix)) {
            launch.flags.extend(parse_flags(&shell::words(&variable.value, variable.place)).unwrap_or_default());
        }
    }
}
