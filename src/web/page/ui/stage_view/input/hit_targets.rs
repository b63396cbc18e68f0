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
use crate::ui::widgets::icons::icon;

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

impl HitTargets<'_> {
    pub fn render(&self) -> Html {
        let HitTargets { view, layout, selection, glossary, strings, on_intent, on_hover, .. } = *self;
        let frame = &view.frame;
        let on_focus = |hit: Hit| on_hover.reform(move |_: FocusEvent| Some(hit));
        let on_blur = on_hover.reform(|_: FocusEvent| None);
        let nodes = layout.nodes(frame).map(|(node, placement)| {
            let id = node.id;
            let label = accessible_name(frame, node, strings);
            // Shift-click toggles the node in the selection.
            let select = on_intent.reform(move |event: MouseEvent| {
                let joined = event.shift_key().then(|| Selection::toggled(selection, id));
                Intent::Select(joined.unwrap_or(Some(Selection::Node(id))))
            });
            html! {
                <button key={node.name.clone()} class={if placement.is_round() { "hit-target round" } else { "hit-target card" }} style={box_style(placement.at, placement.half_size.x + 3.0, placement.half_size.y + 3.0)}
                    data-node={node.name.clone()} aria-label={label.clone()} title={glossary.explain(&label)}
                    aria-pressed={aria_pressed(selection.is_some_and(|selection| selection.has_node(id)))}
                    onkeydown={(selection == Some(Selection::Node(id))).then(|| Callback::from(focus_menu_on_tab))} onclick={select}
                    onfocus={on_focus(Hit::Node(id))} onblur={on_blur.clone()} />
            }
        });
        let zones = frame.zones.iter().zip(0..).filter_map(|(zone, index)| {
            let region = layout.regions.iter().find(|region| region.zone == index)?;
            let (here, area) = (Selection::Zone(index), region.label.grown(if layout.is_compact { 8.0 } else { 2.0 }));
            let label = zone_description(frame, zone, strings);
            Some(html! {
                <button key={zone.name.clone()} class="hit-target" style={box_style(area.centre(), area.w / 2.0, area.h / 2.0)}
                    aria-label={label.clone()} title={label} aria-pressed={aria_pressed(selection == Some(here))}
                    onkeydown={(selection == Some(here)).then(|| Callback::from(focus_menu_on_tab))}
                    onclick={Intent::Select(Some(here)).on_click(on_intent)} onfocus={on_focus(Hit::Zone(index))} onblur={on_blur.clone()} />
            })
        });
        let has_many_links = self.links.len() > MAX_MOVABLE_HANDLES;
        let paused_messages = self.paused_messages();
        let mut handles: Vec<Point> = self.handles.iter().flatten().copied().collect();
        let links = self.links.iter().zip(self.handles).filter_map(|(DrawnLink { link, .. }, handle)| {
            let here = Selection::Link(link.a, link.b);
            let at = if has_many_links { (*handle)? } else { layout.handle_avoiding(link.a, link.b, (*handle)?, &paused_messages, &handles)? };
            handles.push(at);
            let label = link_description(frame, link, strings);
            Some(html! {
                <button key={format!("{}-{}", link.a.0, link.b.0)} class="hit-target round" style={box_style(at, HANDLE_RADIUS_PX, HANDLE_RADIUS_PX)} aria-label={label}
                    aria-pressed={aria_pressed(selection == Some(here))} onclick={Intent::Select(Some(here)).on_click(on_intent)}
                    onkeydown={(selection == Some(here)).then(|| Callback::from(focus_menu_on_tab))}
                    onfocus={on_focus(Hit::Link(link.a, link.b))} onblur={on_blur.clone()} />
            })
        });
        let operations = operation_rows(layout, frame).into_iter().map(|(operation, area)| {
            let here = Selection::Operation(operation.id);
            let class = if takes_clicks(operation, selection) { "hit-target" } else { "hit-target keyboard-only" };
            html! {
                <button key={here.to_text(frame)} {class} style={box_style(area.centre(), area.w / 2.0, area.h / 2.0)}
                    aria-label={operation_description(frame, operation, strings)} aria-pressed={aria_pressed(selection == Some(here))}
                    onclick={Intent::Select(Some(here)).on_click(on_intent)} />
            }
        });
        html! {
            <div class="hit-targets">
                // Separate keyed lists, so that a button keeps its focus when a link appears.
                <>{ for nodes }</>
                <>{ for links }</>
                <>{ for zones }</>
                <>{ for operations }</>
                { self.heal_button().unwrap_or_default() }
                if !self.is_playing { { for self.message_targets() } }
                if let Some(pair) = self.highlighted { { self.link_tools(pair, &paused_messages) } }
            </div>
        }
    }

    /// Returns the positions of the messages while paused. They are clickable, so link buttons avoid them.
    fn paused_messages(&self) -> Vec<Point> {
        let frame = &self.view.frame;
        let messages = if self.is_playing { Vec::new() } else { visible_messages(frame) };
        messages.into_iter().filter_map(|message| Some(message_position(self.layout, frame, message)?.0)).collect()
    }

    /// Returns a button per message, up to 60. Messages that are close together share one.
    fn message_targets(&self) -> Vec<Html> {
        let HitTargets { view, layout, selection, strings, on_intent, .. } = *self;
        let mut taken: Vec<Point> = Vec::new();
        let mut buttons = Vec::new();
        for message in visible_messages(&view.frame).into_iter().rev() {
            let Some((at, _)) = message_position(layout, &view.frame, message) else { continue };
            if buttons.len() >= 60 || taken.iter().any(|other| other.distance(at) < 12.0) {
                continue;
            }
            taken.push(at);
            let here = Selection::Message(message.id);
            let (from, to) = (node_name(&view.frame, message.from), node_name(&view.frame, message.to));
            let label = format!("{} {}, {}", strings.message, message.view.label, fill(strings.from_to, &[&from, &to]));
            buttons.push(html! {
            <button key={format!("m{}", message.id)} class="hit-target" style={box_style(at, 12.0, 12.0)} aria-label={label}
                aria-pressed={aria_pressed(selection == Some(here))} onclick={Intent::Select(Some(here)).on_click(on_intent)} />
        });
        }
        buttons
    }

    /// Renders the button on a partition's wall, which heals it.
    fn heal_button(&self) -> Option<Html> {
        let at = self.layout.heal_button()?;
        let label = StageStrings::of(self.strings).heal_partition;
        let heal = Intent::RunCommand(heal_partition_command(&self.view.frame));
        Some(html! {
            <button class="cut-button heal-partition" style={format!("left:{:.1}px;top:{:.1}px", at.x, at.y)} aria-label={label}
                title={label} onclick={heal.on_click(self.on_intent)}>{ icon("mend") }</button>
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
            <button class="cut-button" style={format!("left:{:.1}px;top:{:.1}px", at.x, at.y)} aria-label={label.clone()}
                title={format!("{label} (X)")} onclick={Intent::RunCommand(line.clone()).on_click(on_intent)}>
                { icon(actions::icon(action)) }
                // A selected link's action menu already shows this label.
                if selection != Some(Selection::Link(a, b)) {
                    <span class="cut-button-label" aria-hidden="true">{ &action.label }<kbd data-key="X"></kbd></span>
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

fn aria_pressed(is_pressed: bool) -> &'static str {
    if is_pressed { "true" } else { "false" }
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
