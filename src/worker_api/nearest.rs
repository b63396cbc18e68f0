//! "did you mean …": a hint for whoever wrote a name that is not known.

use itertools::Itertools;

/// Of more names only those are told that are most alike.
const MOST_NAMES: usize = 16;
const ALIKE: usize = 6;

/// "did you mean …", or what is known where nothing is near.
pub fn nearest<'b>(text: &str, known: impl Iterator<Item = &'b str>) -> String {
    let known: Vec<&str> = known.collect();
    let near = known.iter().map(|name| (strsim::osa_distance(&text.to_lowercase(), &name.to_lowercase()), *name)).min();
    match near {
        Some((distance, name)) if distance <= 2 && distance < name.chars().count() => format!("did you mean {name}?"),
        _ if known.is_empty() => "there is none here".to_owned(),
        _ if known.len() <= MOST_NAMES => format!("known: {}", known.join(", ")),
        _ => {
            let likeness = |name: &&str| strsim::sorensen_dice(text, name);
            let alike = known.into_iter().sorted_by(|a, b| likeness(b).total_cmp(&likeness(a))).collect_vec();
            format!("known: {}, …", alike[..ALIKE].join(", "))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::nearest;

    #[test]
    fn a_hint_is_short() {
        let few = ["crash", "cut", "heal"];
        assert_eq!(nearest("cash", few.into_iter()), "did you mean crash?");
        assert_eq!(nearest("explode", few.into_iter()), "known: crash, cut, heal");
        let many = (0..30).map(|n| format!("scenario_{n}")).chain(["leader_crash_under_load".to_owned()]);
        let many: Vec<String> = many.collect();
        let hint = nearest("crash_leader", many.iter().map(String::as_str));
        assert!(hint.starts_with("known: leader_crash_under_load, ") && hint.len() < 120, "{hint}");
    }
}
