//! Finds a script's system without the script parser, so that the page can choose a worker for it.

use text::text;

use crate::{Diagnostic, did_you_mean, normalize_line_ends};

/// Returns the lower-case name in the last `system` line, and an empty diagnostic at the name's location.
pub fn find_system_line(script: &str) -> Option<(String, Diagnostic)> {
    let script = normalize_line_ends(script);
    let lines = script.lines().take_while(|line| line.trim_end() != "---").zip(1..);
    lines
        .filter_map(|(line, number)| {
            let (word, rest) = line.trim_start().split_at_checked("system".len())?;
            if !word.eq_ignore_ascii_case("system") {
                return None;
            }
            let name = rest.split_whitespace().next().filter(|_| rest.starts_with(char::is_whitespace))?;
            let before = &line[..line.len() - rest.trim_start().len()];
            let column = before.chars().count() as u32 + 1;
            Some((name.to_ascii_lowercase(), Diagnostic { line: number, column, ..Diagnostic::default() }))
        })
        .last()
}

/// Other names that users may try, with the system to suggest.
const ALIASES: &[(&str, &str)] = &[
    ("zk", "zookeeper"),
    ("2pc", "two_phase_commit"),
    ("xa", "two_phase_commit"),
    ("postgres", "replication"),
    ("postgresql", "replication"),
    ("mysql", "replication"),
    ("rabbitmq", "lock_queue"),
];

/// The error for an unknown system, with the most likely intended one as the hint.
pub fn unknown_system<'a>(name: &str, known: impl Iterator<Item = &'a str>) -> Diagnostic {
    let alias = ALIASES.iter().find(|(other, _)| *other == name);
    let hint = alias.map_or_else(|| did_you_mean(name, known), |(_, system)| text!("did you mean `{system}`?"));
    Diagnostic::new(text!("unknown system `{name}`"), hint)
}

#[cfg(test)]
mod tests {
    use super::find_system_line;

    #[test]
    fn finds_the_system_line_and_its_location() {
        let find = |text| find_system_line(text).map(|(name, location)| (name, location.line, location.column));
        let zab = |line, column| Some(("zab".to_owned(), line, column));
        assert_eq!(find("# é\n\nseed 7\n é\n  system\t zab\ncrash n1\n"), zab(5, 11));
        assert_eq!(find("\u{feff}system zab\r\n"), zab(1, 8));
        assert_eq!(find("# of system zab\nsystems zab\ncrash n1\n---\nsystem zab\n"), None);
        assert_eq!(find("system\n"), None);
        assert_eq!(find("System Zab\n"), zab(1, 8));
    }
}
