//! The side-by-side URL, `#both=LEFT~RIGHT`. Each side is a scenario name, or a packed script with its playhead.

use worker_api::frame::Position;
use worker_api::{RunSource, comparison, share};

use crate::platform::download::download_text;
use crate::platform::{fragment, history, site, storage};

#[derive(Clone, Debug, PartialEq)]
pub enum Route {
    Runs([RunSource; 2]),
    Partition,
}

const PARTITION: &str = "partition";

fn parse_source(text: &str) -> RunSource {
    match fragment::parse_scenario(text) {
        Some((system, name)) => RunSource::Scenario { system, name },
        None => RunSource::Link { fragment: text.to_owned() },
    }
}

/// Parses the text after `#both=`.
fn parse_route(text: &str) -> Option<Route> {
    if text == PARTITION {
        return Some(Route::Partition);
    }
    let (left, right) = text.split_once('~')?;
    Some(Route::Runs([parse_source(left), parse_source(right)]))
}

/// Returns the example comparisons that the site lists, each as `LEFT~RIGHT`.
pub fn examples() -> Vec<String> {
    site::pairs().split_whitespace().map(str::to_owned).collect()
}

/// Returns the route to open. In order of priority: the URL's, the pair saved for this history entry, the previous
/// entry's run on both sides, the first example, and the opening scenario on both sides.
pub fn initial_route() -> Route {
    let (entry, _) = history::init_entry();
    if let Some(route) = fragment::side_by_side().and_then(|text| parse_route(&text)) {
        return route;
    }
    let resume = |text: &str, at| RunSource::Resume { text: text.to_owned(), at };
    if let Some((text, at)) = storage::load_run(entry)
        && let Some(scripts) = comparison::split_scripts(&text)
    {
        return Route::Runs(scripts.map(|text| resume(&text, at)));
    }
    if let Some((text, at)) = entry.checked_sub(1).and_then(storage::load_run) {
        return Route::Runs([resume(&text, at), resume(&text, at)]);
    }
    examples().first().and_then(|example| parse_route(example)).unwrap_or_else(|| {
        let opening = match site::opening_scenario() {
            RunSource::FreePlay { system, name } => RunSource::Scenario { system, name },
            other => other,
        };
        Route::Runs([opening.clone(), opening])
    })
}

/// Packs a script and its playhead into a URL fragment.
pub fn pack_run(script: &str, at: Position) -> String {
    share::pack(&with_playhead(script, at))
}

fn with_playhead(script: &str, at: Position) -> String {
    format!("{}\nplayhead {}\n", script.trim_end(), at.to_script())
}

pub fn set_runs(scripts: [&str; 2], at: [Position; 2]) {
    let [left, right] = [pack_run(scripts[0], at[0]), pack_run(scripts[1], at[1])];
    fragment::replace_side_by_side(&format!("{left}~{right}"));
}

pub fn set_partition() {
    fragment::replace_side_by_side(PARTITION);
}

pub fn download_runs(scripts: [&str; 2], at: [Position; 2]) {
    let [left, right] = [with_playhead(scripts[0], at[0]), with_playhead(scripts[1], at[1])];
    download_text("two-runs.txt", &comparison::join_scripts([&left, &right]));
}

/// Handles navigation to another URL by reloading, because it may need the single-run app.
pub fn on_navigation() {
    if history::entry_index().is_none() {
        let entry = storage::last_entry_index().map_or(0, |last| last + 1);
        storage::remove_run(entry);
        history::set_entry_index(entry);
    }
    fragment::reload();
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    #[wasm_bindgen_test]
    fn a_route_has_scenario_names_or_packed_runs() {
        let scenario = RunSource::Scenario { system: "a".into(), name: "b".into() };
        let link = RunSource::Link { fragment: "v1.xyz-_".into() };
        assert_eq!(parse_route("a/b~v1.xyz-_"), Some(Route::Runs([scenario, link])));
        assert_eq!(parse_route("partition"), Some(Route::Partition));
        assert_eq!(parse_route("v1.xyz"), None);
    }

    #[wasm_bindgen_test]
    fn a_packed_run_keeps_its_playhead() {
        let packed = pack_run("system a\n\n", Position { time: describe::Time(2_500_000), seq: 3 });
        assert_eq!(share::unpack(&packed).as_deref(), Ok("system a\nplayhead 2.5s #3\n"));
    }
}
