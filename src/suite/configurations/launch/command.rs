//! Finds the products' processes in commands, with their flags and environment.

use text::text;
use worker_api::import::ImportError;

use super::script::holds_flags;
use super::{Kind, Launch, MAX_LAUNCHES, docker};
use crate::accounting::{Part, Skipped};
use crate::detect::MAX_SETTINGS;
use crate::draft::refusal;
use crate::product::{Product, is_docker_run};
use crate::setting::{Place, Setting};
use crate::syntax::shell::{self, Variables, Word, assignment};
use crate::{etcd, file_name};

/// `sh -c` is followed this deep.
const MAX_NESTED_SHELLS: usize = 2;

/// Collects launches while it reads commands in order.
#[derive(Default)]
pub struct Interpreter {
    pub variables: Variables,
    /// The environment so far, and the flags that were given without a program.
    pub pending: Launch,
    launches: Vec<Launch>,
    /// Whether an assignment without `export` reaches a command, as it does in a unit but not in a script.
    pub exports_all: bool,
    /// Whether the last command was a product's, so that flags on a line of their own belong to it.
    is_in_launch: bool,
}

impl Interpreter {
    pub fn assign(&mut self, place: Place, name: &str, value: &str, is_exported: bool) {
        let variable = Setting::new(place, name, &self.variables.expand(value));
        self.variables.set(name, &variable.value);
        if is_exported && self.pending.environment.len() <= MAX_SETTINGS {
            self.pending.environment.push(variable.clone());
        }
        self.pending.variables.push(variable);
    }

    /// Interprets one command. `depth` counts the enclosing `sh -c`.
    pub fn run(&mut self, words: &[Word], depth: usize) -> Result<(), ImportError> {
        let is_shell_flag =
            |word: &Word| word.text.starts_with('-') && word.text.ends_with('c') && word.text.len() <= 5;
        if let Some(at) = words.windows(2).position(|pair| is_shell_flag(&pair[0]) && pair[1].text.contains(' '))
            && depth < MAX_NESTED_SHELLS
        {
            // The flags of a `docker run` around the shell are not read.
            let shell = &words[..=at];
            self.pending.skipped.push(Skipped::command(shell, Part::Command));
            self.assign_all(shell, true);

            let script = &words[at + 1];
            let commands = shell::script_commands(&script.text, script.place)?;
            return commands.iter().try_for_each(|words| self.run(words, depth + 1));
        }

        let program = find_program(words);
        let is_flag = |word: &Word| word.text.starts_with('-');
        let has_flags = words.first().is_some_and(is_flag) || words.iter().any(is_etcd_flag);
        let first_flag = words.iter().position(is_flag).filter(|_| has_flags);
        let start = program.map(|(index, _)| index + 1).or(first_flag).unwrap_or(words.len());
        let is_exported =
            self.exports_all || program.is_some() || words.first().is_some_and(|word| word.text == "export");
        // The variables of one `docker run` do not reach the next.
        let outer = (program.is_some() && is_docker_run(words)).then_some(self.pending.environment.len());
        self.assign_all(&words[..start], is_exported);

        if let Some((index, product)) = program {
            self.start(product, &words[..=index]);
            self.pending.skipped.push(Skipped::command(&words[..index], Part::Wrapper));
        } else {
            self.is_in_launch &= has_flags;
            self.pending.skipped.push(Skipped::command(&words[..start], Part::Command));
        }
        if let Some(outer) = outer {
            self.pending.environment.truncate(outer);
        }
        if self.is_in_launch || self.launches.is_empty() || has_flags && words.iter().any(is_etcd_flag) {
            self.add_arguments(&words[start..])?;
        } else if let Some(flag) = words.get(start) {
            self.pending.skipped.push(Skipped::new(flag.place, "flag", Part::Other));
        }
        Ok(())
    }

    fn assign_all(&mut self, words: &[Word], is_exported: bool) {
        for word in words {
            let Some((name, value)) = assignment(word.text.trim_start_matches("--env=")) else { continue };
            // A variable that has been exported stays so. The search is limited, because it takes quadratic time.
            let is_exported = is_exported
                || self.pending.variables.len() > MAX_SETTINGS
                || self.pending.environment.iter().any(|known| known.name == name);
            self.assign(word.place, name, value, is_exported);
        }
    }

    /// Adds a launch. `words` are those of its command up to the program.
    pub fn start(&mut self, product: Product, words: &[Word]) {
        let Some(program) = words.last() else { return };
        self.is_in_launch = self.launches.len() < MAX_LAUNCHES;
        if !self.is_in_launch {
            self.pending.skipped.push(Skipped::new(program.place, "command", Part::Other));
            return;
        }
        let mut launch = Launch {
            product: Some(product),
            place: program.place,
            program: file_name(&program.text).to_owned(),
            kind: Kind::Command,
            environment: self.pending.environment.clone(),
            environment_files: self.pending.environment_files.clone(),
            flags: java_properties(words),
            ..Launch::default()
        };
        if is_docker_run(words) {
            docker::add_flags(&mut launch, product, words);
        }
        self.launches.push(launch);
    }

    /// Adds arguments to the last command. People also write one flag per line, without backslashes.
    fn add_arguments(&mut self, words: &[Word]) -> Result<(), ImportError> {
        let mut expanded = Vec::new();
        for word in words {
            let text = self.variables.expand(&word.text);
            if word.text.starts_with('$') && text.starts_with('-') {
                expanded.extend(shell::words(&text, word.place));
            } else {
                expanded.push(Word { text, ..word.clone() });
            }
        }
        let launch = self.launches.last_mut().unwrap_or(&mut self.pending);
        launch.open_arguments.extend(take_open_arguments(&mut expanded));
        let flags = parse_flags(&expanded)?;
        match launch.product {
            Some(Product::Consul) => {
                let paths = flags.iter().filter(|flag| ["config-dir", "config-file"].contains(&flag.key.as_str()));
                launch.config_paths.extend(paths.cloned());
            }
            Some(Product::ZooKeeper) => {
                let paths = expanded.iter().filter(|word| Product::ZooKeeper.is_config_file(&word.text));
                launch.config_paths.extend(paths.map(|path| Setting::new(path.place, "zoo.cfg", &path.text)));
            }
            _ => {}
        }
        launch.flags.extend(flags);
        Ok(())
    }

    /// The product whose servers alone have one of the variables so far, or one of the flags in `words`.
    pub fn server_product(&self, words: &[Word]) -> Option<Product> {
        let by_variable =
            self.pending.environment.iter().find_map(|variable| Product::of_server_variable(&variable.name));
        by_variable.or(words.iter().any(is_etcd_flag).then_some(Product::Etcd))
    }

    /// Accounts for a command that runs beside the server, such as a hook.
    pub fn skip(words: &[Word]) -> Vec<Skipped> {
        let mut interpreter = Interpreter::default();
        let is_plain =
            interpreter.run(words, 0).is_ok() && !interpreter.has_launches() && interpreter.pending.flags.is_empty();
        if is_plain { interpreter.pending.skipped } else { vec![Skipped::command(words, |_| Part::Other)] }
    }

    pub fn has_launches(&self) -> bool {
        !self.launches.is_empty()
    }

    /// Returns the launches, or else one for the environment and the flags without a program.
    pub fn finish(mut self) -> Vec<Launch> {
        let mut skipped = std::mem::take(&mut self.pending.skipped);
        if self.launches.is_empty() {
            // Without the program's name, only a flag that etcd alone has shows that these are its flags.
            if self.pending.flags.iter().any(|flag| etcd::is_distinctive(&flag.key)) {
                (self.pending.kind, self.pending.product) = (Kind::Command, Some(Product::Etcd));
            } else {
                let unused = self.pending.flags.drain(..).chain(self.pending.environment_files.drain(..));
                skipped.extend(unused.map(|setting| Skipped::setting(&setting, Part::Other)));
                let by_prefix = |variable: &Setting| Product::of_variable_prefix(&variable.name);
                self.pending.product =
                    self.server_product(&[]).or_else(|| self.pending.environment.iter().find_map(by_prefix));
                self.pending.place = self.pending.environment.first().map(|first| first.place).unwrap_or_default();
            }
            self.launches.push(self.pending);
        }
        self.launches[0].skipped.extend(skipped);
        self.launches.iter_mut().for_each(|launch| launch.expanded = self.variables.expanded());
        self.launches
    }
}

/// The index of the last word that is a product's program or image.
pub fn find_program(words: &[Word]) -> Option<(usize, Product)> {
    (0..words.len()).rev().find_map(|index| Some((index, Product::of_program(words, index)?)))
}

/// Removes the variables and command substitutions that may expand to flags, as opposed to a flag's value.
pub fn take_open_arguments(words: &mut Vec<Word>) -> Vec<Word> {
    let mut is_value = false;
    let is_open = |word: &mut Word| {
        let name = word.text.trim_matches(['$', '{', '}', '(', ')']);
        let is_open =
            word.text.starts_with(['$', '`']) && (!is_value || ["@", "*"].contains(&name) || holds_flags(name));
        is_value = word.text.starts_with('-') && !word.text.contains('=') || word.text.ends_with('>');
        is_open
    };
    words.extract_if(.., is_open).collect()
}

fn is_etcd_flag(word: &Word) -> bool {
    word.text.starts_with('-') && etcd::is_distinctive(&flag_key(&word.text))
}

fn flag_key(word: &str) -> String {
    let name = word.split('=').next().unwrap_or_default();
    name.strip_prefix("-D").unwrap_or(name.trim_start_matches('-')).to_ascii_lowercase()
}

/// The words such as `-Dnacos.standalone=true`.
pub fn java_properties(words: &[Word]) -> Vec<Setting> {
    let property = |word: &Word| {
        let (name, value) = word.text.split_once('=').filter(|(name, _)| name.starts_with("-D"))?;
        Some(Setting::new(word.place, name, value).with_key(&flag_key(name)))
    };
    words.iter().filter_map(property).collect()
}

/// Reads flags like Go's `flag` package. It has no list of the boolean flags, so any other word after a flag is its value.
pub fn parse_flags(words: &[Word]) -> Result<Vec<Setting>, ImportError> {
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
                let is_secret = ["token", "password", "secret", "encrypt"].iter().any(|part| key.ends_with(part));
                let value = words.next_if(|next| is_secret || !next.text.starts_with('-'));
                if value.is_some() && etcd::is_switch(&key) {
                    let reason = text!("a boolean flag takes its value after `=`, as in --pre-vote=false");
                    return Err(refusal(Product::Etcd.name(), word.place, reason));
                }
                (word.text.as_str(), value.map_or("true", |value| &value.text))
            }
        };
        flags.push(Setting { key, ..Setting::new(word.place, name, value.trim_end_matches(';')) });
    }
    Ok(flags)
}
