//! What a figure shows, parsed from its attributes. `docs/tasks/embedding.md` describes them.

use describe::{Span, Time};
use ui_strings::{Strings, Template, fill};
use worker_api::frame::Position;
use worker_api::{RunSource, closest};

use super::crop::{ChosenValue, Crop};
use super::strings::FigureStrings;

#[derive(Clone, Debug, PartialEq)]
pub struct FigureSpec {
    pub source: RunSource,
    /// `None` shows the script's title, and an empty text shows no caption.
    pub caption: Option<String>,
    pub from: Option<Position>,
    pub to: Option<Position>,
    pub views: Vec<ExtraView>,
    pub crop: Crop,
    /// Shows only the script's `say` lines, and rests on each.
    pub is_guided: bool,
    pub buttons: Vec<ScriptButton>,
    pub switch: Option<SettingSwitch>,
    /// The first words of the commands that a reader may apply; `None` allows all.
    pub allowed: Option<Vec<String>>,
    pub autoplay: bool,
    pub is_looping: bool,
}

/// A view that is shown with the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ExtraView {
    Board,
    Timeline,
    Narration,
    Verdict,
    Metrics,
    Logs,
    /// A field for a script line.
    Command,
}

impl ExtraView {
    pub const ALL: [ExtraView; 7] = [
        ExtraView::Board,
        ExtraView::Timeline,
        ExtraView::Narration,
        ExtraView::Verdict,
        ExtraView::Metrics,
        ExtraView::Logs,
        ExtraView::Command,
    ];

    /// Returns the view's spelling in the `show` attribute.
    pub fn name(self) -> &'static str {
        ["board", "timeline", "narration", "verdict", "metrics", "logs", "command"][self as usize]
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScriptButton {
    pub label: String,
    /// One or more script lines.
    pub lines: String,
}

/// A control for an option or a seeded bug.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SettingSwitch {
    pub name: String,
    /// The values to offer. If it is empty, the option's own choices are offered.
    pub values: Vec<String>,
}

const ATTRIBUTES: [&str; 17] = [
    "scenario", "link", "script", "caption", "from", "to", "show", "tables", "hide", "label", "values", "guided",
    "button", "option", "allow", "autoplay", "loop",
];

/// The words in `hide` that are not nodes. The last is also a word of `show`.
const EPOCHS: &str = "epochs";
const TRANSACTIONS: &str = "transactions";
const MECHANISM: &str = "mechanism";

impl FigureSpec {
    /// # Errors
    /// Returns a message in the language of `strings` that names the faulty attribute and says how to correct it.
    pub fn parse(attributes: &[(String, String)], strings: &Strings) -> Result<FigureSpec, String> {
        let own = FigureStrings::of(strings);
        if let Some((name, _)) = attributes.iter().find(|(name, _)| !ATTRIBUTES.contains(&name.as_str())) {
            return Err(fill(own.unknown_attribute, &[name, &suggestion(name, &ATTRIBUTES)]));
        }
        let get = |name: &str| attributes.iter().find(|(other, _)| other == name).map(|(_, value)| value.as_str());
        let position = |name: &str| {
            let text = get(name).filter(|text| !text.trim().is_empty());
            text.map(|text| parse_position(text).ok_or_else(|| fill(own.bad_time, &[&name, &text]))).transpose()
        };
        let flag = |name: &str| get(name).is_some_and(|value| value != "false");
        let (from, to) = (position("from")?, position("to")?);
        if from.zip(to).is_some_and(|(from, to)| to < from) {
            return Err(own.reversed_range.to_owned());
        }
        let source = match (get("scenario"), get("link"), get("script")) {
            (Some(scenario), None, None) => scenario_source(scenario).ok_or(own.bad_scenario)?,
            (None, Some(link), None) => link_source(link),
            (None, None, Some(script)) => RunSource::Script { text: script.to_owned() },
            _ => return Err(own.one_source.to_owned()),
        };
        let view = |name: &str| {
            let names = ExtraView::ALL.map(ExtraView::name);
            let found = ExtraView::ALL.into_iter().find(|view| view.name() == name);
            found.ok_or_else(|| fill(own.unknown_view, &[&name, &suggestion(name, &names)]))
        };
        let items = |name: &str| {
            get(name).unwrap_or_default().split([';', '；']).map(str::trim).filter(|item| !item.is_empty())
        };
        let by_node = |name: &str, error: Template<1>| {
            let split = |item: &str| {
                let (node, text) = item.split_once([':', '：']).ok_or_else(|| fill(error, &[&item]))?;
                Ok((node.trim().to_lowercase(), text.trim().to_owned()))
            };
            items(name).map(split).collect::<Result<Vec<_>, String>>()
        };
        let chosen_values = |(node, list): (String, String)| {
            let names = list.split([',', '，', '、']).filter(|name| !name.trim().is_empty());
            (node, names.map(ChosenValue::parse).collect())
        };
        let hidden = || words(get("hide").unwrap_or_default()).map(str::to_lowercase);
        let (mechanism, shown): (Vec<&str>, Vec<&str>) =
            words(get("show").unwrap_or_default()).partition(|word| word.split(':').next() == Some(MECHANISM));
        // An author who has chosen what the figure shows also chooses whether it has the diagram.
        let is_tailored = flag("guided") || ["hide", "label", "values"].into_iter().any(|name| get(name).is_some());
        let crop = Crop {
            hides_transactions: hidden().any(|word| word == TRANSACTIONS),
            hides_diagram: is_tailored && mechanism.is_empty(),
            diagram_filter: mechanism.iter().find_map(|word| word.split_once(':')).unwrap_or_default().1.to_lowercase(),
            hidden_nodes: hidden().filter(|word| ![EPOCHS, TRANSACTIONS, MECHANISM].contains(&word.as_str())).collect(),
            hides_epochs: hidden().any(|word| word == EPOCHS),
            labels: by_node("label", own.bad_label)?,
            values: by_node("values", own.bad_values)?.into_iter().map(chosen_values).collect(),
            tables: items("tables").map(str::to_owned).collect(),
        };
        let mut views: Vec<ExtraView> = shown.into_iter().map(view).collect::<Result<_, _>>()?;
        if !crop.tables.is_empty() && !views.contains(&ExtraView::Board) {
            views.push(ExtraView::Board);
        }
        Ok(FigureSpec {
            source,
            caption: get("caption").map(|caption| caption.trim().to_owned()),
            from,
            to,
            views,
            crop,
            is_guided: flag("guided"),
            buttons: items("button").filter_map(parse_button).collect(),
            switch: get("option").and_then(parse_switch),
            allowed: get("allow").map(|list| words(list).filter(|word| *word != "none").map(str::to_owned).collect()),
            autoplay: flag("autoplay"),
            is_looping: flag("loop"),
        })
    }

    /// Whether a reader may apply these script lines. The author's buttons are always allowed.
    pub fn allows(&self, lines: &str) -> bool {
        let Some(allowed) = &self.allowed else { return true };
        let is_allowed = |line: &str| {
            let command = line.split_whitespace().next().unwrap_or_default();
            allowed.iter().any(|word| word.eq_ignore_ascii_case(command))
        };
        self.buttons.iter().any(|button| button.lines == lines) || lines.lines().all(is_allowed)
    }

    pub fn shows(&self, view: ExtraView) -> bool {
        self.views.contains(&view)
    }
}

fn words(list: &str) -> impl Iterator<Item = &str> {
    list.split(|char: char| char.is_whitespace() || char == ',').filter(|word| !word.is_empty())
}

/// Returns the closest known name, or else all of them.
fn suggestion(name: &str, known: &[&str]) -> String {
    closest(name, known.iter().copied()).map_or_else(|| known.join(", "), str::to_owned)
}

fn scenario_source(text: &str) -> Option<RunSource> {
    let (system, name) = text.trim().split_once('/')?;
    Some(RunSource::Scenario { system: system.to_owned(), name: name.to_owned() })
}

/// Accepts a whole address or its fragment, of a shared run or of a scenario.
fn link_source(link: &str) -> RunSource {
    let fragment = link.rsplit('#').next().unwrap_or_default().trim();
    scenario_source(fragment).unwrap_or_else(|| RunSource::Link { fragment: fragment.to_owned() })
}

/// Parses `2.5s`, `2.5 s` or `2.5s #3`. Zero needs no unit.
pub fn parse_position(text: &str) -> Option<Position> {
    let text: String = text.split_whitespace().collect();
    let (time, seq) = text.split_once('#').unwrap_or((&text, "0"));
    let span = if time == "0" { Span(0) } else { Span::parse(time)? };
    Some(Position { time: Time(span.0), seq: seq.parse().ok()? })
}

/// Parses `Label: line & line`. Without a label, the button shows its lines.
fn parse_button(text: &str) -> Option<ScriptButton> {
    let text = text.trim();
    let (label, lines) = text.split_once(": ").or_else(|| text.split_once('：')).unwrap_or((text, text));
    let lines = lines.split(" & ").map(str::trim).collect::<Vec<_>>().join("\n");
    (!lines.is_empty()).then(|| ScriptButton { label: label.trim().to_owned(), lines })
}

/// Parses `name` or `name: value value`.
fn parse_switch(text: &str) -> Option<SettingSwitch> {
    let (name, values) = text.split_once(':').unwrap_or((text, ""));
    let name = name.trim().to_owned();
    (!name.is_empty()).then(|| SettingSwitch { name, values: words(values).map(str::to_owned).collect() })
}

#[cfg(test)]
mod tests {
    use proptest::prelude::{ProptestConfig, any, prop_assert_eq, proptest};
    use proptest::test_runner::RngSeed;
    use ui_strings::EN;

    use super::*;

    fn parse(attributes: &[(&str, &str)]) -> Result<FigureSpec, String> {
        let attributes: Vec<_> = attributes.iter().map(|&(name, value)| (name.to_owned(), value.to_owned())).collect();
        FigureSpec::parse(&attributes, &EN)
    }

    #[test]
    fn every_attribute_is_read() {
        let spec = parse(&[
            ("link", "https://example.org/lab/#v1.abc"),
            ("from", "2 s #3"),
            ("to", "8.5s"),
            ("show", "board, timeline"),
            ("button", "Split: cut n1 n2 & cut n1 n3; heal;"),
            ("option", "voters: 3 5"),
            ("allow", "crash restart"),
            ("hide", "B1, c3 epochs"),
            ("values", "c1: ok, app/ as instances; n1:"),
            ("label", "n1: lock server； r1：打印机"),
            ("tables", "Leases; Watches"),
            ("autoplay", ""),
            ("loop", "false"),
        ])
        .unwrap();
        assert_eq!(spec.source, RunSource::Link { fragment: "v1.abc".into() });
        assert_eq!(spec.from, Some(Position { time: Time(2_000_000), seq: 3 }));
        assert_eq!(spec.to, Some(Position::at(Time(8_500_000))));
        assert_eq!(spec.views, [ExtraView::Board, ExtraView::Timeline]);
        let buttons: Vec<_> = spec.buttons.iter().map(|button| (&*button.label, &*button.lines)).collect();
        assert_eq!(buttons, [("Split", "cut n1 n2\ncut n1 n3"), ("heal", "heal")]);
        assert_eq!(spec.switch, Some(SettingSwitch { name: "voters".into(), values: vec!["3".into(), "5".into()] }));
        assert_eq!(spec.crop.hidden_nodes, ["b1", "c3"]);
        assert_eq!(spec.crop.labels, [("n1".into(), "lock server".into()), ("r1".into(), "打印机".into())]);
        assert!(spec.crop.hides_epochs);
        let chosen = |source: &str, key: &str| ChosenValue { source: source.into(), key: key.into() };
        let caller = vec![chosen("ok", "ok"), chosen("app/", "instances")];
        assert_eq!(spec.crop.values, [("c1".into(), caller), ("n1".into(), Vec::new())]);
        assert_eq!(spec.crop.tables, ["Leases", "Watches"]);
        assert!(spec.autoplay && !spec.is_looping);
        assert!(spec.allows("crash n1\nRestart n2") && spec.allows("heal"));
        assert!(!spec.allows("crash n1\npause n2") && !spec.allows("heal n1 n2"));
    }

    #[test]
    fn an_error_names_the_attribute_and_the_correction() {
        let error = |extra| parse(&[("scenario", "a/b"), extra]).unwrap_err();
        assert!(error(("captoin", "")).contains("`captoin`. Try: caption"));
        assert!(error(("show", "bord")).contains("`bord`. Try: board"));
        assert!(error(("from", "2")).contains("`from`: `2` is not a time"));
        assert!(error(("label", "registry")).contains("`label`: `registry`"));
        assert!(error(("values", "ok")).contains("`values`: `ok`"));
        assert!(error(("script", "system a")).contains("exactly one"));
        assert!(parse(&[("scenario", "a/b"), ("from", "2s"), ("to", "1s")]).unwrap_err().contains("before"));
    }

    proptest! {
        #![proptest_config(ProptestConfig {
            cases: 64, rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default()
        })]

        #[test]
        fn a_position_round_trips(micros in any::<u64>(), seq in any::<u32>()) {
            let position = Position { time: Time(micros), seq };
            prop_assert_eq!(parse_position(&position.to_script()), Some(position));
        }

        #[test]
        fn free_text_attributes_accept_anything(text in any::<String>()) {
            let spec = parse(&[("link", &text), ("button", &text), ("option", &text), ("allow", &text)]);
            prop_assert_eq!(spec.map(|spec| spec.buttons.iter().all(|button| spec.allows(&button.lines))), Ok(true));
        }
    }
}
