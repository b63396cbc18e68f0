//! The zone editor: presets, a table of round-trip times, and the zone of each node. Every change replaces all zones, and
//! the worker validates it.

use stage::zones::rtt_text;
use stage::zones::strings::ZoneStrings;
use ui_strings::{Strings, fill};
use worker_api::frame::{Roster, Topology, TopologyPreset};
use yew::{Callback, Html, Properties, component, html};

use super::Select;
use crate::model::intent::Intent;
use crate::ui::widgets::field::Field;
use crate::ui::widgets::icons::{Icon, icon};

#[derive(Properties, PartialEq)]
pub struct ZoneEditorProps {
    pub strings: &'static Strings,
    pub topology: Topology,
    pub roster: Roster<()>,
    /// The round-trip time of links that have none of their own.
    pub default_rtt: String,
    pub has_error: bool,
    pub on_intent: Callback<Intent>,
}

#[component]
pub fn ZoneEditor(props: &ZoneEditorProps) -> Html {
    let ZoneEditorProps { topology, roster, on_intent, .. } = props;
    let strings = ZoneStrings::of(props.strings);
    let can_add = topology.zones().len() < Topology::MAX_ZONES;
    html! {
        <>
            { presets(props, strings) }
            if topology.is_empty() {
                <p class="muted">{ strings.no_zones_note }</p>
            } else {
                { rtt_table(props, strings) }
            }
            <div class="zone-actions">
                <button
                    class="button-outlined"
                    disabled={!can_add}
                    onclick={replace(&with_new_zone(topology, roster)).on_click(on_intent)}
                >
                    { icon(Icon::Plus) }
                    { strings.add_zone }
                </button>
                if !topology.is_empty() {
                    <button class="button-plain" onclick={replace(&Topology::default()).on_click(on_intent)}>
                        { strings.remove_all }
                    </button>
                }
            </div>
            if !topology.is_empty() { { node_zones(props, strings) } }
        </>
    }
}

fn replace(topology: &Topology) -> Intent {
    replace_with_lines(&topology.to_string())
}

fn replace_with_lines(lines: &str) -> Intent {
    Intent::ChangeSetting(format!("zones off\n{lines}").trim_end().to_owned())
}

/// Returns a callback that changes a copy of the topology with a field's value.
fn edit(props: &ZoneEditorProps, change: impl Fn(Topology, String) -> Intent + 'static) -> Callback<String> {
    let topology = props.topology.clone();
    props.on_intent.reform(move |value| change(topology.clone(), value))
}

fn presets(props: &ZoneEditorProps, strings: &ZoneStrings) -> Html {
    let labels = [strings.one_rack, strings.three_zones, strings.two_regions, strings.three_continents];
    let buttons = TopologyPreset::ALL.into_iter().zip(labels).map(|(preset, label)| {
        let topology = preset.topology(&props.roster);
        let pressed = if topology == props.topology { "true" } else { "false" };
        html! {
            <button aria-pressed={pressed} onclick={replace(&topology).on_click(&props.on_intent)}>
                { label }<small>{ topology.max_rtt().map(rtt_text) }</small>
            </button>
        }
    });
    html! { <div class="presets zone-presets" role="group" aria-label={strings.presets}>{ for buttons }</div> }
}

/// A row for each zone: its name, its round-trip times to the earlier zones and within itself, and a button to remove it.
fn rtt_table(props: &ZoneEditorProps, strings: &ZoneStrings) -> Html {
    let ZoneEditorProps { topology, default_rtt, has_error, on_intent, .. } = props;
    let zones = topology.zones();
    let rows = zones.iter().enumerate().map(|(row, zone)| {
        let name = zone.name.clone();
        let rename = edit(props, move |mut topology, value| {
            topology.rename_zone(&name, &value.split_whitespace().collect::<Vec<_>>().join("-"));
            replace(&topology)
        });
        let cells = zones.iter().enumerate().map(|(column, other)| {
            let pair = format!("rtt {} {} ", other.name, zone.name);
            let set = edit(props, move |topology, value| replace_with_lines(&with_rtt(&topology, &pair, &value)));
            let value =
                topology.rtt_by_index(row, column).map(|rtt| rtt_text(rtt).replace(' ', "")).unwrap_or_default();
            let label = fill(strings.rtt_between, &[&other.name, &zone.name]);
            html! {
                <td>
                    if column <= row {
                        <Field
                            {value}
                            {label}
                            placeholder={default_rtt.clone()}
                            has_error={*has_error}
                            on_submit={set}
                        />
                    }
                </td>
            }
        });
        let mut without = topology.clone();
        without.remove_zone(&zone.name);
        let remove = fill(strings.remove_zone, &[&zone.name]);
        html! {
            <tr>
                <th scope="row">
                    <Field
                        value={zone.name.clone()}
                        label={fill(strings.zone_name, &[&zone.name])}
                        has_error={*has_error}
                        on_submit={rename}
                    />
                </th>
                { for cells }
                <td>
                    <button
                        class="button-plain"
                        aria-label={remove.clone()}
                        title={remove}
                        onclick={replace(&without).on_click(on_intent)}
                    >
                        { icon(Icon::Cross) }
                    </button>
                </td>
            </tr>
        }
    });
    html! {
        <div class="zone-table">
            <table>
                <caption>{ strings.round_trips }</caption>
                <thead>
                    <tr>
                        <td></td>
                        { for zones.iter().map(|zone| html! { <th scope="col">{ &zone.name }</th> }) }
                        <td></td>
                    </tr>
                </thead>
                <tbody>{ for rows }</tbody>
            </table>
        </div>
    }
}

fn node_zones(props: &ZoneEditorProps, strings: &ZoneStrings) -> Html {
    let ZoneEditorProps { topology, roster, has_error, .. } = props;
    let zones = topology.zones().iter().map(|zone| (zone.name.clone(), zone.name.clone()));
    let choices: Vec<(String, String)> = zones.chain([(String::new(), strings.no_zone.to_owned())]).collect();
    let nodes = roster.ids().map(|id| {
        let name = roster.name(id);
        let node = name.to_owned();
        let on_change = edit(props, move |mut topology, zone| {
            if zone.is_empty() {
                topology.unassign(&node)
            } else {
                topology.assign(&node, &zone)
            }
            replace(&topology)
        });
        let value = topology.zone_of(name).map(|zone| zone.name.clone()).unwrap_or_default();
        html! {
            <label key={name}>
                { name }
                <Select
                    {value}
                    choices={choices.clone()}
                    label={fill(strings.zone_of, &[&name])}
                    has_error={*has_error}
                    {on_change}
                />
            </label>
        }
    });
    html! { <fieldset class="zone-nodes"><legend>{ strings.placement }</legend><div>{ for nodes }</div></fieldset> }
}

/// Returns the topology's lines with the one that starts with `prefix` set to `value`, or removed if that is empty. A
/// number without a unit is in milliseconds.
fn with_rtt(topology: &Topology, prefix: &str, value: &str) -> String {
    let lines = topology.to_string();
    let mut lines: Vec<String> = lines.lines().filter(|line| !line.starts_with(prefix)).map(str::to_owned).collect();
    let unit = if value.ends_with(|char: char| char.is_ascii_digit()) { "ms" } else { "" };
    lines.extend((!value.is_empty()).then(|| format!("{prefix}{}{unit}", value.replace(' ', ""))));
    lines.join("\n")
}

/// Adds a zone that is named by the first unused letter. The first zone gets all nodes.
fn with_new_zone(topology: &Topology, roster: &Roster<()>) -> Topology {
    let mut added = topology.clone();
    let name = ('a'..='z').map(String::from).find(|name| topology.zone(name).is_none()).unwrap_or_default();
    added.add_zone(&name);
    if topology.is_empty() {
        roster.ids().for_each(|id| added.assign(roster.name(id), &name));
    }
    added
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;
    use worker_api::frame::Frame;

    use super::*;

    #[wasm_bindgen_test]
    fn a_round_trip_time_is_replaced_or_removed() {
        let topology = TopologyPreset::OneRack.topology(&Frame::cluster(1, 0).roster());
        for (value, expected) in [("3", "\nrtt rack rack 3ms"), ("1.5 s", "\nrtt rack rack 1.5s"), ("", "")] {
            assert_eq!(with_rtt(&topology, "rtt rack rack ", value), format!("zone rack n1{expected}"));
        }
    }
}
