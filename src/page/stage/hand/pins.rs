//! Buttons over the canvas, transparent: one a node, one a link, one an operation in words, and while paused one a group of
//! messages.

use describe::{Epoch, EpochKind, NodeId, NodeKind};
use wasm_bindgen::JsCast;
use web_sys::{HtmlElement, KeyboardEvent, MouseEvent};
use worker_api::frame::{Frame, Health, LinkFrame, NodeFrame, OperationFrame, Outcome};
use yew::{Callback, FocusEvent, Html, html};

use super::ports::ports;
use crate::intent::Intent;
use crate::intent::verbs;
use crate::panels::icon;
use crate::stage::draw::flight::position;
use crate::stage::draw::operation::Bubbles;
use crate::stage::draw::programs::spoken;
use crate::stage::draw::territory::{in_words, side_of};
use crate::stage::draw::traffic::is_in_stream;
use crate::stage::place::geometry::{Point, point};
use crate::stage::place::layout::Layout;
use crate::stage::place::reach::{GRIP, Hit};
use crate::state::seen::Seen;
use crate::state::selection::{Selection, name};
use crate::words::terms::Names;
use crate::words::{Words, fill};

pub struct Pins<'a> {
    pub seen: &'a Seen,
    pub layout: &'a Layout,
    /// Where each link has its button.
    pub grips: &'a [Option<Point>],
    pub selection: Option<Selection>,
    /// The link under the pointer or selected: it shows its scissors.
    pub marked: Option<(NodeId, NodeId)>,
    pub playing: bool,
    pub names: &'a Names,
    pub words: &'static Words,
    /// The keyboard's focus is as good as a pointer.
    pub on_hover: &'a Callback<Option<Hit>>,
    pub on: &'a Callback<Intent>,
}

/// With more links than these, those of instances have no buttons.
const MANY_LINKS: usize = 60;

impl Pins<'_> {
    pub fn view(&self) -> Html {
        let Pins { seen, layout, selection, names, words, on, on_hover, .. } = *self;
        let frame = &seen.frame;
        let meet = |hit: Hit| on_hover.reform(move |_: FocusEvent| Some(hit));
        let leave = on_hover.reform(|_: FocusEvent| None);
        let nodes = frame.nodes.iter().zip(&layout.places).map(|(node, place)| {
            let id = node.id;
            let called = called(frame, node, words);
            // With the shift key a node joins what is selected, or leaves it.
            let select = on.reform(move |event: MouseEvent| {
                let joined = event.shift_key().then(|| Selection::toggled(selection, id));
                Intent::Select(joined.unwrap_or(Some(Selection::Node(id))))
            });
            html! {
                <button key={node.name.clone()} class="pin round" style={around(place.at, place.half.x + 7.0, place.half.y + 7.0)}
                    aria-label={called.clone()} title={names.explain(&called)}
                    aria-pressed={pressed(selection.is_some_and(|selection| selection.has_node(id)))}
                    onkeydown={(selection == Some(Selection::Node(id))).then(|| Callback::from(to_verbs))} onclick={select}
                    onfocus={meet(Hit::Node(id))} onblur={leave.clone()} />
            }
        });
        // Hundreds of ways to instances are no stops for a keyboard, unless something is the matter with them.
        let is_one_of_many = |id: NodeId| layout.place(id).is_some_and(|place| place.kind == NodeKind::Instance);
        let are_many = frame.links.len() > MANY_LINKS;
        let resting = self.resting();
        let mut grips: Vec<Point> = self.grips.iter().flatten().copied().collect();
        let links = frame.links.iter().zip(self.grips).filter_map(|(link, grip)| {
            let here = Selection::Link(link.a, link.b);
            let is_plain = !link.a_to_b.is_cut && !link.b_to_a.is_cut && selection != Some(here);
            if are_many && is_plain && (is_one_of_many(link.a) || is_one_of_many(link.b)) {
                return None;
            }
            // Among so many there is no room to give way.
            let at = if are_many { (*grip)? } else { layout.grip_beside(link.a, link.b, (*grip)?, &resting, &grips)? };
            grips.push(at);
            let label = link_name(frame, link, words);
            Some(html! {
                <button key={format!("{}-{}", link.a.0, link.b.0)} class="pin round" style={around(at, GRIP, GRIP)} aria-label={label}
                    aria-pressed={pressed(selection == Some(here))} onclick={Intent::Select(Some(here)).on_click(on)}
                    onkeydown={(selection == Some(here)).then(|| Callback::from(to_verbs))}
                    onfocus={meet(Hit::Link(link.a, link.b))} onblur={leave.clone()} />
            })
        });
        // Signs are too small to be pressed each.
        let bubbles =
            frame.nodes.iter().filter_map(|node| Bubbles::of(layout, frame, node.id)).filter(|one| one.in_words);
        let areas: Vec<_> = bubbles.flat_map(|one| one.areas().collect::<Vec<_>>()).collect();
        let operations = areas.into_iter().map(|(operation, area)| {
            let here = Selection::Operation(operation.id);
            let (half, high) = (area.w / 2.0, area.h / 2.0);
            html! {
                <button key={here.text(frame)} class="pin pill" style={around(point(area.x + half, area.y + high), half, high)}
                    aria-label={operation_name(frame, operation, words)} aria-pressed={pressed(selection == Some(here))}
                    onclick={Intent::Select(Some(here)).on_click(on)} />
            }
        });
        html! {
            <div class="pins">
                // Each in a list of its own, whose keys keep a button and its focus when a link appears.
                <>{ for nodes }</>
                <>{ for links }</>
                <>{ for operations }</>
                if !self.playing { { for self.messages() } }
                if let Some(pair) = self.marked { { self.tools_of(pair, &resting) } }
            </div>
        }
    }

    /// Where messages stand still. They can be selected, so a link's own buttons keep off them.
    fn resting(&self) -> Vec<Point> {
        let frame = &self.seen.frame;
        let flights = frame.in_flight.iter().filter(|_| !self.playing);
        flights.filter_map(|flight| Some(position(self.layout, flight, frame.at.time)?.0)).collect()
    }

    /// Messages that look the same and fly together share a button.
    fn messages(&self) -> Vec<Html> {
        let Pins { seen, layout, selection, words, on, .. } = *self;
        let now = seen.frame.at.time;
        let mut taken: Vec<Point> = Vec::new();
        let mut pins = Vec::new();
        for flight in &seen.frame.in_flight {
            let Some((at, _)) = position(layout, flight, now) else { continue };
            if pins.len() >= 60
                || is_in_stream(&seen.frame, flight)
                || taken.iter().any(|other| other.distance(at) < 12.0)
            {
                continue;
            }
            taken.push(at);
            let here = Selection::Flight(flight.id);
            let (from, to) = (name(&seen.frame, flight.from), name(&seen.frame, flight.to));
            let label = format!("{} {}, {}", words.message, flight.view.label, fill(words.from_to, &[&from, &to]));
            pins.push(html! {
                <button key={format!("m{}", flight.id)} class="pin" style={around(at, 12.0, 12.0)} aria-label={label}
                    aria-pressed={pressed(selection == Some(here))} onclick={Intent::Select(Some(here)).on_click(on)} />
            });
        }
        pins
    }

    /// Scissors that cut with one click, and on a cut link mend at the same place; and the ports.
    fn tools_of(&self, (a, b): (NodeId, NodeId), resting: &[Point]) -> Html {
        let Pins { seen, layout, selection, words, on, .. } = *self;
        let frame = &seen.frame;
        let Some(link) = frame.links.iter().find(|link| (link.a, link.b) == (a, b)) else { return Html::default() };
        let verbs = verbs::of_link(frame, link, words);
        let verb = verbs::by_key(&verbs, "x");
        let (Some(verb), Some(at)) = (verb, layout.snip_beside(a, b, resting)) else { return Html::default() };
        let line = verb.command.clone();
        let label = format!("{} {} {}", verb.label, name(frame, a), name(frame, b));
        html! {
            <>
            { ports(frame, layout, link, resting, words, on) }
            <button class="snip" style={format!("left:{:.1}px;top:{:.1}px", at.x, at.y)} aria-label={label.clone()}
                title={format!("{label} (X)")} onclick={Intent::Act(line.clone()).on_click(on)}>
                { icon(verbs::icon(verb)) }
                // The verbs of a link that is selected say it beside this.
                if selection != Some(Selection::Link(a, b)) {
                    <span class="snip-word" aria-hidden="true">{ &verb.label }<kbd data-key="X"></kbd></span>
                }
            </button>
            </>
        }
    }
}

/// From what is selected the next stop is its verbs, which the page has far behind.
fn to_verbs(event: KeyboardEvent) {
    let verb = gloo::utils::document().query_selector(".halo button").ok().flatten();
    if let (true, Some(verb)) = (event.key() == "Tab" && !event.shift_key(), verb)
        && let Some(verb) = verb.dyn_ref::<HtmlElement>()
        && verb.focus().is_ok()
    {
        event.prevent_default();
    }
}

fn around(at: Point, half_width: f64, half_height: f64) -> String {
    format!(
        "left:{:.1}px;top:{:.1}px;width:{:.1}px;height:{:.1}px",
        at.x - half_width,
        at.y - half_height,
        2.0 * half_width,
        2.0 * half_height
    )
}

fn pressed(on: bool) -> &'static str {
    if on { "true" } else { "false" }
}

/// Of a client in a split also on which side it is, as the stage shows.
fn called(frame: &Frame, node: &NodeFrame, words: &Words) -> String {
    let name = node_name(node, words);
    let side = side_of(&frame.node_groups, &frame.links, node.id).filter(|_| node.kind == NodeKind::Client);
    side.map_or_else(|| name.clone(), |side| format!("{name}, {}", in_words(side, words)))
}

/// `n3, primary, epoch 4`: what eyes see.
pub fn node_name(node: &NodeFrame, words: &Words) -> String {
    let mut parts = vec![node.name.clone()];
    // Where the role is to be down, it is said once, at the end.
    if !node.view.label.is_empty() && node.view.label != words.down {
        parts.push(node.view.label.to_string());
    }
    if !node.view.detail.is_empty() && node.health == Health::Up {
        parts.push(node.view.detail.to_string());
    }
    if let Some(epoch) = node.view.epoch {
        parts.push(epoch_words(epoch, words));
    }
    match node.health {
        Health::Up => {}
        Health::Paused => parts.push(words.paused.into()),
        Health::Crashed | Health::PowerLost => parts.push(words.down.into()),
    }
    parts.extend(node.view.threads.iter().filter(|program| program.current.is_some()).map(spoken));
    parts.join(words.comma)
}

fn epoch_words(epoch: Epoch, words: &Words) -> String {
    let of = match epoch.kind {
        EpochKind::Epoch => words.epoch,
        EpochKind::Term => words.term,
        EpochKind::Promotion => words.promotion,
    };
    fill(of, &[&epoch.number])
}

/// `operation put x 1 of c1, pending`
fn operation_name(frame: &Frame, operation: &OperationFrame, words: &Words) -> String {
    let OperationFrame { id, request: asked, outcome, .. } = operation;
    fill(words.operation, &[asked, &name(frame, id.client), &outcome_words(*outcome, words)])
}

pub fn outcome_words(outcome: Outcome, words: &Words) -> &'static str {
    match outcome {
        Outcome::Pending => words.pending,
        Outcome::Ok => words.done,
        Outcome::Failed => words.refused_count,
        Outcome::Indeterminate => words.unknown,
    }
}

/// `link n1 n3, cut from n1 to n3`
pub fn link_name(frame: &Frame, link: &LinkFrame, words: &Words) -> String {
    let (a, b) = (name(frame, link.a), name(frame, link.b));
    let state = match (link.a_to_b.is_cut, link.b_to_a.is_cut) {
        (false, false) => String::new(),
        (true, true) => format!(", {}", words.cut_both),
        (true, false) => format!(", {}", fill(words.cut_from, &[&a, &b])),
        (false, true) => format!(", {}", fill(words.cut_from, &[&b, &a])),
    };
    format!("{} {a} {b}{state}", words.link)
}
