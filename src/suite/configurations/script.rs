//! Writes the script of an imported cluster.

use std::fmt::Write as _;

use worker_api::import::{Import, InputFile};

use crate::draft::Model;
use crate::zones::Zones;
use crate::{file_name, printable};

const LINE_WIDTH: usize = 110;

pub fn write(import: &Import, files: &[InputFile], model: &Model, options: &[(&str, String)], zones: &Zones) -> String {
    let names: Vec<String> = files.iter().map(|file| printable(file_name(&file.name))).collect();
    let mut script = format!("# {}\n#\n# Imported from {}.\n#\n", import.title, names.join(", "));
    script += &comments(import, &names);
    script += &import.deployment.to_string();
    let _infallible = writeln!(script, "\nsystem {}", model.system);
    for (name, value) in options {
        let _infallible = writeln!(script, "option {name} {value}");
    }
    format!("{script}{zones}\n{}", model.commands)
}

/// The settings that were used and the assumptions, as comment lines. `names` are those of the files.
pub fn comments(import: &Import, names: &[String]) -> String {
    let mut text = String::new();
    if !import.used.is_empty() {
        text += "# Used settings:\n";
    }
    for used in &import.used {
        let file = names.get(used.setting.file as usize).map_or("", String::as_str);
        let _infallible = writeln!(text, "#   {file}:{}: {} -> {}", used.setting.line, used.setting.name, used.effect);
    }
    text += "# Assumptions:\n";
    text.extend(import.assumptions.iter().map(|assumption| wrapped("#   - ", &format!("{assumption}."))));
    text
}

fn wrapped(prefix: &str, sentence: &str) -> String {
    let (mut text, mut line) = (String::new(), prefix.trim_end().to_owned());
    for word in sentence.split(' ') {
        if line.len() + word.len() >= LINE_WIDTH {
            let _infallible = writeln!(text, "{line}");
            line = "#    ".to_owned();
        }
        line.extend([" ", word]);
    }
    text + &line + "\n"
}
