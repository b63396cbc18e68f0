//! Transparent buttons over the canvas, for keyboards, screen readers and tests: one per node, zone, link and
//! operation bubble, and one per group of messages while playback is paused.

use describe::{NodeId, NodeKind};
use stage::descriptions::{link_description, node_description, operation_description};
use stage::draw::message::message_position;
use stage::draw::operation::OperationBubbles;
use stage::draw::partition::{side_of, side_text};
use stage::draw::traffic::is_in_stream;
use stage::placement::geometry::{Point, point};
use stage::placement::hit_test::{HANDLE_RADIUS_PX, Hit};
use stage::placement::layout::Layout;
use stage::selection::{Selection, node_name};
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
    /// The position of each link's button, in the order of the frame's links.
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

/// With more links than this, intact links to instances have no buttons.
const MAX_FOCUSABLE_LINKS: usize = 60;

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
                <button key={node.name.clone()} class="hit-target round" style={box_style(placement.at, placement.half_size.x + 7.0, placement.half_size.y + 7.0)}
                    aria-label={label.clone()} title={glossary.explain(&label)}
                    aria-pressed={aria_pressed(selection.is_some_and(|selection| selection.has_node(id)))}
                    onkeydown={(selection == Some(Selection::Node(id))).then(|| Callback::from(focus_menu_on_tab))} onclick={select}
                    onfocus={on_focus(Hit::Node(id))} onblur={on_blur.clone()} />
            }
        });
        let zones = layout.regions.iter().zip(&frame.zones).zip(0..).map(|((region, zone), index)| {
            let (here, area) = (Selection::Zone(index), region.label.grown(if layout.is_compact { 8.0 } else { 2.0 }));
            let label = zone_description(frame, zone, strings);
            html! {
                <button key={zone.name.clone()} class="hit-target" style={box_style(area.centre(), area.w / 2.0, area.h / 2.0)}
                    aria-label={label.clone()} title={label} aria-pressed={aria_pressed(selection == Some(here))}
                    onkeydown={(selection == Some(here)).then(|| Callback::from(focus_menu_on_tab))}
                    onclick={Intent::Select(Some(here)).on_click(on_intent)} onfocus={on_focus(Hit::Zone(index))} onblur={on_blur.clone()} />
            }
        });
        // Hundreds of links to instances would make tabbing useless, so only cut or selected ones get a button.
        let is_instance =
            |id: NodeId| layout.placement(id).is_some_and(|placement| placement.kind == NodeKind::Instance);
        let has_many_links = frame.links.len() > MAX_FOCUSABLE_LINKS;
        let paused_messages = self.paused_messages();
        let mut handles: Vec<Point> = self.handles.iter().flatten().copied().collect();
        let links = frame.links.iter().zip(self.handles).filter_map(|(link, handle)| {
            let here = Selection::Link(link.a, link.b);
            let is_plain = !link.a_to_b.is_cut && !link.b_to_a.is_cut && selection != Some(here);
            if has_many_links && is_plain && (is_instance(link.a) || is_instance(link.b)) {
                return None;
            }
            // With this many links there is no space to avoid messages.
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
        // Icons are too small to be buttons.
        let bubbles = frame
            .nodes
            .iter()
            .filter_map(|node| OperationBubbles::of(layout, frame, node.id))
            .filter(|one| one.has_text);
        let areas: Vec<_> = bubbles.flat_map(|one| one.areas().collect::<Vec<_>>()).collect();
        let operations = areas.into_iter().map(|(operation, area)| {
            let here = Selection::Operation(operation.id);
            let (half, high) = (area.w / 2.0, area.h / 2.0);
            html! {
                <button key={here.to_text(frame)} class="hit-target pill" style={box_style(point(area.x + half, area.y + high), half, high)}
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
                if !self.is_playing { { for self.message_targets() } }
                if let Some(pair) = self.highlighted { { self.link_tools(pair, &paused_messages) } }
            </div>
        }
    }

    /// Returns the positions of the messages while paused. They are clickable, so link buttons avoid them.
    fn paused_messages(&self) -> Vec<Point> {
        let frame = &self.view.frame;
        let messages = frame.in_flight.iter().filter(|_| !self.is_playing);
        messages.filter_map(|message| Some(message_position(self.layout, message, frame.at.time)?.0)).collect()
    }

    /// Returns a button per message, up to 60. Messages that are close together share one.
    fn message_targets(&self) -> Vec<Html> {
        let HitTargets { view, layout, selection, strings, on_intent, .. } = *self;
        let now = view.frame.at.time;
        let mut taken: Vec<Point> = Vec::new();
        let mut buttons = Vec::new();
        for message in &view.frame.in_flight {
            let Some((at, _)) = message_position(layout, message, now) else { continue };
            if buttons.len() >= 60
                || is_in_stream(&view.frame, message)
                || taken.iter().any(|other| other.distance(at) < 12.0)
            {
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

    /// Renders a link's ports and its scissors button, which cuts the link or heals it.
    fn link_tools(&self, (a, b): (NodeId, NodeId), paused_messages: &[Point]) -> Html {
        let HitTargets { view, layout, selection, strings, on_intent, .. } = *self;
        let frame = &view.frame;
        let Some(link) = frame.links.iter().find(|link| (link.a, link.b) == (a, b)) else { return Html::default() };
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

/// Describes a node, adding a client's side during a partition.
fn accessible_name(frame: &Frame, node: &NodeFrame, strings: &Strings) -> String {
    let name = node_description(node, strings);
    let side = side_of(&frame.node_groups, &frame.links, node.id).filter(|_| node.kind == NodeKind::Client);
    side.map_or_else(|| name.clone(), |side| format!("{name}, {}", side_text(side, strings)))
}
