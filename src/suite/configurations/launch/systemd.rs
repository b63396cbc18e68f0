//! systemd units and their drop-ins.

use worker_api::import::{ImportError, InputFile};

use super::Launch;
use super::command::Interpreter;
use crate::accounting::{Part, SYSTEMCTL_CAT, Skipped};
use crate::detect::{Document, MAX_SETTINGS, too_many_settings};
use crate::setting::{Place, Setting};
use crate::syntax::Source;
use crate::syntax::shell::{self, Word, assignment};

pub fn is_unit(lines: &[Vec<Word>]) -> bool {
    lines.iter().any(|words| {
        ["ExecStart=", "Environment=", "[Service]", "[Unit]"].iter().any(|start| words[0].text.starts_with(start))
    })
}

/// The environment applies wherever it stands, the last command replaces earlier ones, and an empty value resets a list.
pub fn launches(lines: Vec<Vec<Word>>) -> Result<Vec<Launch>, ImportError> {
    let mut interpreter = Interpreter::default();
    interpreter.exports_all = true;
    let mut start = Vec::new();
    let mut environment = Vec::new();
    let mut unread = Vec::new();
    for mut words in lines {
        let pending = &mut interpreter.pending;
        let Some((directive, value)) = assignment(&words[0].text) else {
            pending.skipped.push(Skipped::command(&words, Part::Command));
            continue;
        };
        let setting = Setting::new(words[0].place, directive, value.trim_start_matches(['-', '@', '+', '!']));
        words[0].text.clone_from(&setting.value);
        words.retain(|word| !word.text.is_empty());

        match setting.name.as_str() {
            "ExecStart" => start = words,
            "Environment" if words.is_empty() => environment.clear(),
            "Environment" => environment.push(words),
            "EnvironmentFile" if words.is_empty() => pending.environment_files.clear(),
            "EnvironmentFile" => pending.environment_files.push(setting),
            "ExecStartPre" | "ExecStartPost" => {
                pending.skipped.extend(Interpreter::skip(&words));
                unread.push(setting);
            }
            _ => {
                pending.skipped.push(Skipped::setting(&setting, Part::Directive));
                unread.push(setting);
            }
        }
    }

    environment.iter().chain([&start]).try_for_each(|words| interpreter.run(words, 0))?;
    let mut launches = interpreter.finish();
    launches[0].unread = unread;
    launches.iter_mut().for_each(|launch| launch.is_unit = true);
    Ok(launches)
}

/// Applies drop-ins to their unit, in the order of their names. With several units, they are reported instead.
pub fn merge_drop_ins(documents: &mut [Document], files: &[InputFile]) -> Result<(), ImportError> {
    let parts = documents.iter_mut().filter(|document| document.launches.iter().any(|launch| launch.is_unit));
    let (mut drop_ins, mut units): (Vec<_>, Vec<_>) = parts.partition(|document| document.name.ends_with(".conf"));
    let ([unit], false) = (&mut units[..], drop_ins.is_empty()) else {
        for drop_in in drop_ins {
            let place = Place { file: drop_in.file, ..Place::default() };
            drop_in.skipped.push(Skipped::new(place, "drop-in", Part::Override(SYSTEMCTL_CAT)));
        }
        return Ok(());
    };

    drop_ins.sort_by(|a, b| a.name.cmp(&b.name));
    let mut lines = Vec::new();
    for file in [unit.file].into_iter().chain(drop_ins.iter().map(|drop_in| drop_in.file)) {
        let source = Source::decode(file, &files[file as usize].bytes);
        lines.extend(shell::commands(&source.text, source.at(1, 1))?);
    }

    unit.launches = launches(lines)?;
    if unit.launches.iter().map(Launch::size).sum::<usize>() > MAX_SETTINGS {
        return Err(too_many_settings(unit.launches[0].place));
    }
    drop_ins.into_iter().for_each(|drop_in| *drop_in = Document::default());
    Ok(())
}
