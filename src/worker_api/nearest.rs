//! "did you mean …": a hint for whoever wrote a name that is not known.

use itertools::Itertools;
use text::{Text, text};

/// Of more names only those are told that are most alike.
const MOST_NAMES: usize = 16;
const ALIKE: usize = 6;

/// The known name that `name` is most likely a typo of. About one edit in three characters is tolerated.
pub fn closest<'b>(name: &str, known: impl Iterator<Item = &'b str>) -> Option<&'b str> {
    let name = name.to_lowercase();
    let (distance, closest) = known.map(|known| (strsim::osa_distance(&name, &known.to_lowercase()), known)).min()?;
    let length = closest.chars().count();
    (distance < length && distance <= (length / 3).clamp(1, 3)).then_some(closest)
}

/// Suggests the [`closest`] known name, or lists known names if none is close.
pub fn nearest<'b>(name: &str, known: impl Iterator<Item = &'b str>) -> Text {
    suggest(name, known.collect())
}

/// Not generic, so that a program has one copy of it and of its sort.
fn suggest(name: &str, known: Vec<&str>) -> Text {
    let list = |names: &[&str]| Text::list(names.iter().map(Text::verbatim));
    match closest(name, known.iter().copied()) {
        Some(name) => text!("did you mean `{name}`?", name = Text::verbatim(name)),
        None if known.is_empty() => text!("this system has none"),
        None if known.len() <= MOST_NAMES => text!("available: {names}", names = list(&known)),
        None => {
            let likeness = |known: &&str| strsim::sorensen_dice(name, known);
            let alike = known.into_iter().sorted_by(|a, b| likeness(b).total_cmp(&likeness(a))).collect_vec();
            text!("available: {names}, …", names = list(&alike[..ALIKE]))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::nearest;

    #[test]
    fn a_hint_is_short() {
        let few = ["crash", "cut", "heal"];
        assert_eq!(nearest("cash", few.into_iter()), "did you mean `crash`?");
        assert_eq!(nearest("explode", few.into_iter()), "available: crash, cut, heal");
        assert_eq!(nearest("zone", ["lose"].into_iter()), "available: lose");
        let many = (0..30).map(|n| format!("scenario_{n}")).chain(["leader_crash_under_load".to_owned()]);
        let many: Vec<String> = many.collect();
        let hint = nearest("crash_leader", many.iter().map(String::as_str));
        assert!(hint.starts_with("available: leader_crash_under_load, ") && hint.len() < 120, "{hint}");
    }
}
