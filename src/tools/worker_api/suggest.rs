//! "Did you mean" hints for unknown names.

use text::{Text, text};

/// If there are more names than this, a hint lists only the [`SIMILAR_NAMES`] most similar ones.
const MAX_LISTED_NAMES: usize = 16;
const SIMILAR_NAMES: usize = 6;
/// No known name is this long, and comparing all of a junk word would take seconds.
const MAX_COMPARED_BYTES: usize = 256;

fn compared_part(name: &str) -> &str {
    &name[..name.floor_char_boundary(MAX_COMPARED_BYTES)]
}

/// The known name that `name` is most likely a typo of. About one edit in three characters is tolerated.
pub fn closest<'b>(name: &str, known: impl Iterator<Item = &'b str>) -> Option<&'b str> {
    let name = compared_part(name).to_lowercase();
    let (distance, closest) = known.map(|known| (strsim::osa_distance(&name, &known.to_lowercase()), known)).min()?;
    let length = closest.chars().count();
    (distance < length && distance <= (length / 3).clamp(1, 3)).then_some(closest)
}

/// Suggests the [`closest`] known name, or lists known names if none is close.
pub fn did_you_mean<'b>(name: &str, known: impl Iterator<Item = &'b str>) -> Text {
    suggest(name, known.collect())
}

/// Not generic, so that a binary has only one copy of it and of its sort.
fn suggest(name: &str, known: Vec<&str>) -> Text {
    let list = |names: &[&str]| Text::list(names.iter().map(Text::verbatim));
    match closest(name, known.iter().copied()) {
        Some(name) => text!("did you mean `{name}`?", name = Text::verbatim(name)),
        None if known.is_empty() => text!("this system has none"),
        None if known.len() <= MAX_LISTED_NAMES => text!("available: {names}", names = list(&known)),
        None => {
            let similarity = |known: &&str| strsim::sorensen_dice(compared_part(name), known);
            let mut by_similarity = known;
            by_similarity.sort_by(|a, b| similarity(b).total_cmp(&similarity(a)));
            text!("available: {names}, …", names = list(&by_similarity[..SIMILAR_NAMES]))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::did_you_mean;

    #[test]
    fn suggests_a_close_name_or_lists_a_few() {
        let few = ["crash", "cut", "heal"];
        assert_eq!(did_you_mean("cash", few.into_iter()), "did you mean `crash`?");
        assert_eq!(did_you_mean("explode", few.into_iter()), "available: crash, cut, heal");
        assert_eq!(did_you_mean("zone", ["lose"].into_iter()), "available: lose");
        let many = (0..30).map(|n| format!("scenario_{n}")).chain(["leader_crash_under_load".to_owned()]);
        let many: Vec<String> = many.collect();
        let hint = did_you_mean("crash_leader", many.iter().map(String::as_str));
        assert!(hint.starts_with("available: leader_crash_under_load, ") && hint.len() < 120, "{hint}");
    }
}
