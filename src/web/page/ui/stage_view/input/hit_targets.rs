//! Transparent buttons over the canvas, for keyboards, screen readers and tests: one per node, zone, drawn link and
//! operation, and one per group of messages while playback is paused. Also the visible buttons on links and walls.

use describe::NodeId;
use stage::cut_gesture::heal_partition_command;
use stage::descriptions::{link_description, node_description, operation_description};
use stage::draw::message::{message_position, visible_messages};
use stage::draw::operation::{operation_rows, takes_clicks};
use stage::links::{DrawnLink, link_between};
use stage::placement::geometry::Point;
use stage::placement::hit_test::{HANDLE_RADIUS_PX, Hit};
use stage::placement::layout::Layout;
use stage::placement::roster::side_index;
use stage::selection::{Selection, node_name};
use stage::strings::StageStrings;
use stage::zones::zone_description;
use ui_strings::glossary::Glossary;
use ui_strings::{Strings, fill};
use wasm_bindgen::JsCast;
use web_sys::{HtmlElement, KeyboardEvent, MouseEvent};
use worker_api::frame::{Frame, NodeFrame};
use yew::{Callback, FocusEvent, Html, html};

use super::ports::ports;
use crate::model::actions;
use crate::model::intent::Intent;
use crate::model::shared_view::SharedView;
use crate::ui::widgets::icons::{Icon, icon};

pub struct HitTargets<'a> {
    pub view: &'a SharedView,
    pub layout: &'a Layout,
    pub links: &'a [DrawnLink],
    /// The position of each link's button.
    pub handles: &'a [Option<Point>],
    pub selection: Option<Selection>,
    /// The hovered or selected link, which shows its scissors.
    pub highlighted: Option<(NodeId, NodeId)>,
    pub is_playing: bool,
    pub glossary: &'a Glossary,
    pub strings: &'static Strings,
    /// Also called on keyboard focus, which counts as hovering.
    pub on_hover: &'a Callback<Option<Hit>>,
    pub on_intent: &'a Callback<Intent>,
}

/// Above this number of links, their buttons stay in place instead of moving away from messages.
const MAX_MOVABLE_HANDLES: usize = 60;
const MAX_MESSAGE_TARGETS: usize = 60;
const MESSAGE_RADIUS_PX: f64 = 12.0;
/// How far a node's button extends beyond the node.
const NODE_MARGIN_PX: f64 = 3.0;

/// A transparent button that selects one object.
struct Target {
    selects: Selection,
    key: String,
    class: &'static str,
    style: String,
    label: String,
    tooltip: Option<String>,
    /// What keyboard focus highlights. From such a target, once it is selected, Tab goes to the action menu.
    hit: Option<Hit>,
}

impl HitTargets<'_> {
    pub fn render(&self) -> Html {
        let paused_messages = self.paused_messages();
        html! {
            <div class="hit-targets">
                // Separate keyed lists, so that a button keeps its focus when a link appears.
                { self.buttons(self.node_targets()) }
                { self.buttons(self.link_targets(&paused_messages)) }
                { self.buttons(self.zone_targets()) }
                { self.buttons(self.operation_targets()) }
                { self.heal_button().unwrap_or_default() }
                if !self.is_playing { { self.buttons(self.message_targets()) } }
                if let Some(pair) = self.highlighted { { self.link_tools(pair, &paused_messages) } }
            </div>
        }
    }

    fn buttons(&self, targets: Vec<Target>) -> Html {
        html! { <>{ for targets.into_iter().map(|target| self.button(target)) }</> }
    }

    fn button(&self, Target { selects, key, class, style, label, tooltip, hit }: Target) -> Html {
        let HitTargets { selection, on_intent, on_hover, .. } = *self;
        let node = if let Selection::Node(id) = selects { Some(id) } else { None };
        let is_selected = selection == Some(selects);
        let is_in_selection = selection.zip(node).is_some_and(|(selection, id)| selection.has_node(id));

        let onclick = on_intent.reform(move |event: MouseEvent| match node {
            Some(id) if event.shift_key() => Intent::Select(Selection::toggled(selection, id)),
            _ => Intent::Select(Some(selects)),
        });
        let onkeydown = (is_selected && hit.is_some()).then(|| Callback::from(focus_menu_on_tab));
        let hover = |hit: Option<Hit>| on_hover.reform(move |_: FocusEvent| hit);

        html! {
            <button
                key={key.clone()}
                {class}
                {style}
                data-node={node.map(|_| key.clone())}
                aria-label={label}
                title={tooltip}
                aria-pressed={if is_selected || is_in_selection { "true" } else { "false" }}
                {onclick}
                {onkeydown}
                onfocus={hit.map(|hit| hover(Some(hit)))}
                onblur={hit.map(|_| hover(None))}
            />
        }
    }

    fn node_targets(&self) -> Vec<Target> {
        let frame = &self.view.frame;
        let mut targets = Vec::new();
        for (node, placement) in self.layout.nodes(frame) {
            let half_size = placement.half_size;
            let label = accessible_name(frame, node, self.strings);
            targets.push(Target {
                selects: Selection::Node(node.id),
                key: node.name.clone(),
                class: if placement.is_round() { "hit-target round" } else { "hit-target card" },
                style: box_style(placement.at, half_size.x + NODE_MARGIN_PX, half_size.y + NODE_MARGIN_PX),
                tooltip: self.glossary.explain(&label),
                label,
                hit: Some(Hit::Node(node.id)),
            });
        }
        targets
    }

    fn link_targets(&self, paused_messages: &[Point]) -> Vec<Target> {
        let mut taken: Vec<Point> = self.handles.iter().flatten().copied().collect();
        let mut targets = Vec::new();
        for (DrawnLink { link, .. }, &handle) in self.links.iter().zip(self.handles) {
            let place = if self.links.len() > MAX_MOVABLE_HANDLES {
                handle
            } else {
                handle.and_then(|at| self.layout.handle_avoiding(link.a, link.b, at, paused_messages, &taken))
            };
            let Some(at) = place else { continue };
            taken.push(at);

            targets.push(Target {
                selects: Selection::Link(link.a, link.b),
                key: format!("{}-{}", link.a.0, link.b.0),
                class: "hit-target round",
                style: box_style(at, HANDLE_RADIUS_PX, HANDLE_RADIUS_PX),
                label: link_description(&self.view.frame, link, self.strings),
                tooltip: None,
                hit: Some(Hit::Link(link.a, link.b)),
            });
        }
        targets
    }

    fn zone_targets(&self) -> Vec<Target> {
        let frame = &self.view.frame;
        let margin_px = if self.layout.is_compact { 8.0 } else { 2.0 };
        let mut targets = Vec::new();
        for (zone, index) in frame.zones.iter().zip(0..) {
            let Some(region) = self.layout.regions.iter().find(|region| region.zone == index) else { continue };
            let area = region.label.grown(margin_px);
            let label = zone_description(frame, zone, self.strings);
            targets.push(Target {
                selects: Selection::Zone(index),
                key: zone.name.clone(),
                class: "hit-target",
                style: box_style(area.centre(), area.w / 2.0, area.h / 2.0),
                tooltip: Some(label.clone()),
                label,
                hit: Some(Hit::Zone(index)),
            });
        }
        targets
    }

    fn operation_targets(&self) -> Vec<Target> {
        let frame = &self.view.frame;
        let mut targets = Vec::new();
        for (operation, area) in operation_rows(self.layout, frame) {
            let selects = Selection::Operation(operation.id);
            targets.push(Target {
                selects,
                key: selects.to_text(frame),
                class: if takes_clicks(operation, self.selection) { "hit-target" } else { "hit-target keyboard-only" },
                style: box_style(area.centre(), area.w / 2.0, area.h / 2.0),
                label: operation_description(frame, operation, self.strings),
                tooltip: None,
                hit: None,
            });
        }
        targets
    }

    /// Messages that are close together share one target.
    fn message_targets(&self) -> Vec<Target> {
        let frame = &self.view.frame;
        let mut taken: Vec<Point> = Vec::new();
        let mut targets = Vec::new();
        for message in visible_messages(frame).into_iter().rev() {
            let Some((at, _)) = message_position(self.layout, frame, message) else { continue };
            if taken.len() >= MAX_MESSAGE_TARGETS || taken.iter().any(|other| other.distance(at) < MESSAGE_RADIUS_PX) {
                continue;
            }
            taken.push(at);

            let route = fill(self.strings.from_to, &[&node_name(frame, message.from), &node_name(frame, message.to)]);
            targets.push(Target {
                selects: Selection::Message(message.id),
                key: format!("m{}", message.id),
                class: "hit-target",
                style: box_style(at, MESSAGE_RADIUS_PX, MESSAGE_RADIUS_PX),
                label: format!("{} {}, {route}", self.strings.message, message.view.label),
                tooltip: None,
                hit: None,
            });
        }
        targets
    }

    /// Returns the positions of the messages while paused. They are clickable, so link buttons avoid them.
    fn paused_messages(&self) -> Vec<Point> {
        let frame = &self.view.frame;
        let messages = if self.is_playing { Vec::new() } else { visible_messages(frame) };
        messages.into_iter().filter_map(|message| Some(message_position(self.layout, frame, message)?.0)).collect()
    }

    /// Renders the button on a partition's wall, which heals it.
    fn heal_button(&self) -> Option<Html> {
        let at = self.layout.heal_button()?;
        let label = StageStrings::of(self.strings).heal_partition;
        let heal = Intent::RunCommand(heal_partition_command(&self.view.frame));
        Some(html! {
            <button
                class="cut-button heal-partition"
                style={format!("left:{:.1}px;top:{:.1}px", at.x, at.y)}
                aria-label={label}
                title={label}
                onclick={heal.on_click(self.on_intent)}
            >
                { icon(Icon::Heal) }
            </button>
        })
    }

    /// Renders a link's ports and its scissors button, which cuts the link or heals it.
    fn link_tools(&self, (a, b): (NodeId, NodeId), paused_messages: &[Point]) -> Html {
        let HitTargets { view, layout, selection, strings, on_intent, .. } = *self;
        let frame = &view.frame;
        let link = &link_between(frame, a, b);
        let actions = actions::for_link(frame, link, strings);
        let action = actions::by_key(&actions, "x");
        let (Some(action), Some(at)) = (action, layout.scissors_avoiding(a, b, paused_messages)) else {
            return Html::default();
        };

        let line = action.command.clone();
        let label = format!("{} {} {}", action.label, node_name(frame, a), node_name(frame, b));
        html! {
            <>
                { ports(frame, layout, link, paused_messages, strings, on_intent) }
                <button
                    class="cut-button"
                    style={format!("left:{:.1}px;top:{:.1}px", at.x, at.y)}
                    aria-label={label.clone()}
                    title={format!("{label} (X)")}
                    onclick={Intent::RunCommand(line.clone()).on_click(on_intent)}
                >
                    { icon(Icon::for_action(action)) }
                    // A selected link's action menu already shows this label.
                    if selection != Some(Selection::Link(a, b)) {
                        <span class="cut-button-label" aria-hidden="true">
                            { &action.label }
                            <kbd data-key="X"></kbd>
                        </span>
                    }
                </button>
            </>
        }
    }
}

/// Makes Tab go from the selected object to its action menu, which comes much later in the DOM.
fn focus_menu_on_tab(event: KeyboardEvent) {
    let action = gloo::utils::document().query_selector(".action-menu button").ok().flatten();
    if let (true, Some(action)) = (event.key() == "Tab" && !event.shift_key(), action)
        && let Some(action) = action.dyn_ref::<HtmlElement>()
        && action.focus().is_ok()
    {
        event.prevent_default();
    }
}

fn box_style(at: Point, half_width: f64, half_height: f64) -> String {
    format!(
        "left:{:.1}px;top:{:.1}px;width:{:.1}px;height:{:.1}px",
        at.x - half_width,
        at.y - half_height,
        2.0 * half_width,
        2.0 * half_height
    )
}

/// Describes a node, and whether its side of a partition can serve.
fn accessible_name(frame: &Frame, node: &NodeFrame, strings: &Strings) -> String {
    let name = node_description(node, strings);
    let side = side_index(frame, node.id).map(|index| &frame.status.sides[index]);
    let place = match side {
        Some(side) => side.label.as_str(),
        None if frame.status.sides.is_empty() => return name,
        None => StageStrings::of(strings).bridge_label(frame.status.sides.len()),
    };
    format!("{name}{}{place}", strings.comma)
}
