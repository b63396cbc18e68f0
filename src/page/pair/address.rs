//! Two runs in an address, `#both=LEFT~RIGHT`: each by the name of its scenario, or packed with the instant at which it stands.

use worker_api::frame::Position;
use worker_api::{RunSource, comparison, share};

use crate::browser::{entries, fragment, memory, site};

#[derive(Clone, Debug, PartialEq)]
pub enum Shown {
    Runs([RunSource; 2]),
    Partition,
}

const PARTITION: &str = "partition";

fn source(text: &str) -> RunSource {
    match fragment::named(text) {
        Some((system, name)) => RunSource::Scenario { system, name },
        None => RunSource::Link { fragment: text.to_owned() },
    }
}

/// What stands behind the sign for two.
fn read(text: &str) -> Option<Shown> {
    if text == PARTITION {
        return Some(Shown::Partition);
    }
    let (left, right) = text.split_once('~')?;
    Some(Shown::Runs([source(left), source(right)]))
}

/// Examples that the build names, as they stand in an address.
pub fn examples() -> Vec<String> {
    site::pairs().split_whitespace().map(str::to_owned).collect()
}

/// What this page was opened for: what its address says; or else the run that one comes from, twice; or an example.
pub fn shown() -> Shown {
    let (place, _) = entries::arrive();
    if let Some(shown) = fragment::both().and_then(|text| read(&text)) {
        return shown;
    }
    let resumed = |text: &str, at| RunSource::Resume { text: text.to_owned(), at };
    if let Some((text, at)) = memory::kept_run(place)
        && let Some(scripts) = comparison::split_scripts(&text)
    {
        return Shown::Runs(scripts.map(|text| resumed(text, at)));
    }
    if let Some((text, at)) = place.checked_sub(1).and_then(memory::kept_run) {
        return Shown::Runs([resumed(&text, at), resumed(&text, at)]);
    }
    examples().first().and_then(|example| read(example)).unwrap_or_else(|| {
        let opening = site::opening();
        Shown::Runs([opening.clone(), opening])
    })
}

/// A run as it stands, for an address.
pub fn packed(script: &str, at: Position) -> String {
    share::pack(&standing(script, at))
}

fn standing(script: &str, at: Position) -> String {
    format!("{}\nplayhead {}\n", script.trim_end(), at.to_script())
}

pub fn put(scripts: [&str; 2], at: [Position; 2]) {
    let [left, right] = [packed(scripts[0], at[0]), packed(scripts[1], at[1])];
    fragment::put_both(&format!("{left}~{right}"));
}

pub fn put_partition() {
    fragment::put_both(PARTITION);
}

pub fn save(scripts: [&str; 2], at: [Position; 2]) {
    let [left, right] = [standing(scripts[0], at[0]), standing(scripts[1], at[1])];
    fragment::download("two-runs.txt", &comparison::join_scripts([&left, &right]));
}

/// The browser went to another address, which another program may have to show: the page is loaded for it.
pub fn travel() {
    if entries::place().is_none() {
        let place = memory::last_place().map_or(0, |last| last + 1);
        memory::forget_run(place);
        entries::number(place);
    }
    fragment::reload();
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn runs_are_named_or_packed() {
        let scenario = RunSource::Scenario { system: "a".into(), name: "b".into() };
        let link = RunSource::Link { fragment: "v1.xyz-_".into() };
        assert_eq!(read("a/b~v1.xyz-_"), Some(Shown::Runs([scenario, link])));
        assert_eq!(read("partition"), Some(Shown::Partition));
        assert_eq!(read("v1.xyz"), None);
    }

    #[test]
    fn what_is_packed_stands_where_it_stood() {
        let packed = packed("system a\n\n", Position { time: describe::Time(2_500_000), seq: 3 });
        assert_eq!(share::unpack(&packed).as_deref(), Ok("system a\nplayhead 2.5s #3\n"));
    }
}
