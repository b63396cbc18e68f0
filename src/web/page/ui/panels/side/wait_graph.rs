//! The wait-for graph, and the chain of waits behind a node.

use describe::{NodeId, Party, WaitsFor};
use stage::selection::node_name;
use ui_strings::{Strings, fill};
use worker_api::frame::Frame;
use yew::{Html, html};

use crate::ui::widgets::glossary_text::with_code;

pub fn party_name(frame: &Frame, party: &Party) -> String {
    let node_name = || party.node.map(|id| node_name(frame, id).to_string()).unwrap_or_default();
    if party.name.is_empty() { node_name() } else { party.name.to_string() }
}

/// A party, or a group of parties, drawn as a box on a grid.
struct Vertex {
    name: String,
    status: String,
    column: usize,
    row: usize,
}

#[derive(Default)]
struct Graph {
    vertices: Vec<Vertex>,
    /// `(waiter, awaited)` indexes into `vertices`.
    edges: Vec<(usize, usize)>,
    /// The vertices that are deadlocked.
    cycle: Vec<usize>,
}

impl Graph {
    /// Returns whether the graph has an edge and is small enough to draw.
    fn is_drawable(&self) -> bool {
        !self.edges.is_empty() && self.vertices.len() <= MAX_VERTICES
    }

    fn new(frame: &Frame, waits: &[&WaitsFor]) -> Graph {
        let mut graph = Graph::default();
        for wait in waits {
            let from = graph.add_vertex(party_name(frame, &wait.waiter), &wait.waiter.status);
            let names: Vec<String> = wait.from.iter().map(|party| party_name(frame, party)).collect();
            let waits_too = |name: &String| waits.iter().any(|other| party_name(frame, &other.waiter) == *name);
            let is_group = names.len() > 2 && wait.from.iter().all(|party| party.status == wait.from[0].status);
            if is_group && !names.iter().any(waits_too) {
                // Three or more parties with the same status, none of which waits itself, share a box.
                graph.add_edge(from, names.join(" "), &wait.from[0].status);
                continue;
            }
            for (name, party) in names.into_iter().zip(&wait.from) {
                graph.add_edge(from, name, &party.status);
            }
        }
        let stuck = deadlocked_parties(frame, waits);
        let in_cycle =
            |vertex: &usize| stuck.contains(&graph.vertices[*vertex].name) && graph.reaches(*vertex, *vertex);
        graph.cycle = (0..graph.vertices.len()).filter(in_cycle).collect();
        graph.assign_positions();
        graph
    }

    fn add_edge(&mut self, from: usize, name: String, status: &str) {
        let to = self.add_vertex(name, status);
        if from != to && !self.edges.contains(&(from, to)) {
            self.edges.push((from, to));
        }
    }

    /// Returns the index of the vertex with this name, adding it if necessary.
    fn add_vertex(&mut self, name: String, status: &str) -> usize {
        if let Some(known) = self.vertices.iter().position(|vertex| vertex.name == name) {
            // A party's first mention may have no status.
            if self.vertices[known].status.is_empty() {
                self.vertices[known].status = status.to_string();
            }
            return known;
        }
        self.vertices.push(Vertex { name, status: status.to_string(), column: 0, row: 0 });
        self.vertices.len() - 1
    }

    fn reaches(&self, from: usize, goal: usize) -> bool {
        let (mut visited, mut stack) = (Vec::new(), vec![from]);
        while let Some(next) = stack.pop() {
            for &(_, to) in self.edges.iter().filter(|(start, _)| *start == next) {
                if to == goal {
                    return true;
                }
                if !visited.contains(&to) {
                    visited.push(to);
                    stack.push(to);
                }
            }
        }
        false
    }

    /// Places each vertex to the right of its waiters, except within a cycle and beyond the fourth column.
    fn assign_positions(&mut self) {
        for _ in 0..self.vertices.len().min(4) {
            for &(from, to) in &self.edges {
                let next_column = self.vertices[from].column + 1;
                if !(self.cycle.contains(&from) && self.cycle.contains(&to)) && next_column < 4 {
                    self.vertices[to].column = self.vertices[to].column.max(next_column);
                }
            }
        }
        // The vertices of a cycle are adjacent, to the right of all their waiters.
        let first = self.cycle.iter().map(|&vertex| self.vertices[vertex].column).max().unwrap_or_default();
        for (index, &vertex) in self.cycle.iter().enumerate() {
            self.vertices[vertex].column = first + index % 3;
        }
        let mut filled = [0_usize; 8];
        for vertex in &mut self.vertices {
            vertex.row = filled[vertex.column.min(7)];
            filled[vertex.column.min(7)] += 1;
        }
    }
}

/// Returns the waiters that can never proceed, because too few of the parties that they need are free. Waiters that
/// can be freed are removed until a fixed point is reached.
fn deadlocked_parties(frame: &Frame, waits: &[&WaitsFor]) -> Vec<String> {
    let name = |party: &Party| party_name(frame, party);
    let mut stuck: Vec<String> = waits.iter().map(|wait| name(&wait.waiter)).collect();
    loop {
        let free = |wait: &&&WaitsFor| {
            wait.from.iter().filter(|party| !stuck.contains(&name(party))).count() >= wait.required as usize
        };
        let freed: Vec<String> = waits.iter().filter(free).map(|wait| name(&wait.waiter)).collect();
        let before = stuck.len();
        stuck.retain(|name| !freed.contains(name));
        if stuck.len() == before {
            return stuck;
        }
    }
}

const MAX_VERTICES: usize = 12;
const BOX_HEIGHT_PX: f64 = 44.0;
/// The distance between columns, for three or more columns and for fewer.
const COLUMN_PITCH_PX: [f64; 2] = [128.0, 180.0];
/// The part of that distance that is empty.
const COLUMN_GAP_PX: f64 = 32.0;
const CHAR_WIDTH_PX: f64 = 6.4;
const ROW_PITCH_PX: f64 = 56.0;

/// Draws the graph. `note` is shown next to the heading.
fn graph_svg(graph: &Graph, heading: &'static str, note: &str) -> Html {
    let columns = graph.vertices.iter().map(|vertex| vertex.column).max().unwrap_or(0);
    let rows = graph.vertices.iter().map(|vertex| vertex.row).max().unwrap_or(0);
    let column_pitch = COLUMN_PITCH_PX[usize::from(columns < 2)];
    let box_width = column_pitch - COLUMN_GAP_PX;
    let (width, height) =
        (column_pitch * columns as f64 + box_width + 4.0, ROW_PITCH_PX * rows as f64 + BOX_HEIGHT_PX + 22.0);
    let in_column = |column: usize| graph.vertices.iter().filter(|vertex| vertex.column == column).count();
    let corner = |vertex: &Vertex| {
        let free = (rows + 1 - in_column(vertex.column).min(rows + 1)) as f64 * ROW_PITCH_PX / 2.0;
        (2.0 + column_pitch * vertex.column as f64, 8.0 + free + ROW_PITCH_PX * vertex.row as f64)
    };
    let arrow = |&(from, to): &(usize, usize)| {
        let (one, other) = (&graph.vertices[from], &graph.vertices[to]);
        let ((ax, ay), (bx, by)) = (corner(one), corner(other));
        let is_in_cycle = graph.cycle.contains(&from) && graph.cycle.contains(&to);
        let path = if other.column > one.column {
            let (x1, y1, x2, y2) = (ax + box_width, ay + BOX_HEIGHT_PX / 2.0, bx - 5.0, by + BOX_HEIGHT_PX / 2.0);
            format!("M{x1:.1} {y1:.1}C{:.1} {y1:.1} {:.1} {y2:.1} {x2:.1} {y2:.1}", x1 + 14.0, x2 - 16.0)
        } else {
            // A back edge curves below the boxes.
            let low = ay.max(by) + BOX_HEIGHT_PX + 14.0;
            let (x1, x2) = (ax + box_width / 2.0, bx + box_width / 2.0);
            format!(
                "M{x1:.1} {:.1}C{x1:.1} {low:.1} {x2:.1} {low:.1} {x2:.1} {:.1}",
                ay + BOX_HEIGHT_PX,
                by + BOX_HEIGHT_PX + 5.0
            )
        };
        html! {
            <path
                class={if is_in_cycle { "wait-edge in-cycle" } else { "wait-edge" }}
                d={path}
                marker-end="url(#arrow-head)"
            />
        }
    };
    let vertex = |(i, vertex): (usize, &Vertex)| {
        let (x, y) = corner(vertex);
        let class = if graph.cycle.contains(&i) { "wait-node in-cycle" } else { "wait-node" };
        let middle = x + box_width / 2.0;
        html! {
            <g {class}>
                <rect
                    x={x.to_string()}
                    y={y.to_string()}
                    width={box_width.to_string()}
                    height={BOX_HEIGHT_PX.to_string()}
                    rx="5"
                />
                <text class="name" x={middle.to_string()} y={(y + 18.5).to_string()}>{ &vertex.name }</text>
                <text x={middle.to_string()} y={(y + 34.5).to_string()}>
                    { ellipsize(&vertex.status, (box_width / CHAR_WIDTH_PX) as usize) }
                    <title>{ &vertex.status }</title>
                </text>
            </g>
        }
    };
    let edge_labels: Vec<String> = graph
        .edges
        .iter()
        .map(|(from, to)| format!("{} → {}", graph.vertices[*from].name, graph.vertices[*to].name))
        .collect();
    html! {
        <section class="wait-graph">
            <div class="section-header"><span>{ heading }</span><span class="section-note">{ note }</span></div>
            <svg
                role="img"
                aria-label={edge_labels.join(", ")}
                viewBox={format!("0 0 {width} {height}")}
                style={format!("max-width:{width}px")}
            >
                <defs>
                    <marker
                        id="arrow-head"
                        viewBox="0 0 8 8"
                        refX="6"
                        refY="4"
                        markerWidth="7"
                        markerHeight="7"
                        orient="auto"
                    >
                        <path d="M0 0.6 7 4 0 7.4z" />
                    </marker>
                </defs>
                { for graph.edges.iter().map(arrow) }
                { for graph.vertices.iter().enumerate().map(vertex) }
            </svg>
        </section>
    }
}

fn ellipsize(text: &str, max_chars: usize) -> String {
    let count = text.chars().count();
    if count <= max_chars { text.to_string() } else { text.chars().take(max_chars - 1).chain(['…']).collect() }
}

/// Returns whether the chain of lock holders behind `wait` leads back to its waiter.
fn is_on_lock_cycle(frame: &Frame, wait: &WaitsFor) -> bool {
    // A lock wait has one awaited party, whose status says what it holds.
    let holder = |wait: &WaitsFor| match wait.from.as_slice() {
        [party] if !party.status.is_empty() => Some(party_name(frame, party)),
        _ => None,
    };
    let next_holder =
        |name: &String| frame.waits.iter().filter(|wait| party_name(frame, &wait.waiter) == *name).find_map(holder);
    let waiter = party_name(frame, &wait.waiter);
    std::iter::successors(holder(wait), next_holder).take(MAX_VERTICES).any(|name| name == waiter)
}

/// The wait-for graph of all blocked parties and those that wait for them.
pub struct WaitGraph<'f> {
    pub waits: Vec<&'f WaitsFor>,
    graph: Graph,
}

impl<'f> WaitGraph<'f> {
    /// Returns `None` if there are too many parties to draw, or only one wait, for which a sentence is enough.
    pub fn of(frame: &'f Frame) -> Option<WaitGraph<'f>> {
        // A deadlock that a timeout will break has no blocked reason, but its cycle is drawn too.
        let is_drawn = |wait: &&WaitsFor| wait.blocked_reason.is_some() || is_on_lock_cycle(frame, wait);
        let stuck: Vec<&WaitsFor> = frame.waits.iter().filter(is_drawn).collect();
        let is_stuck =
            |party: &&Party| stuck.iter().any(|wait| party_name(frame, &wait.waiter) == party_name(frame, party));
        let waits_on_blocked = |wait: &&WaitsFor| {
            let blocked_count = wait.from.iter().filter(is_stuck).count();
            !stuck.contains(wait) && blocked_count > 0 && wait.from.len() - blocked_count < wait.required as usize
        };
        let waits: Vec<&WaitsFor> = frame.waits.iter().filter(waits_on_blocked).chain(stuck.iter().copied()).collect();
        let graph = Graph::new(frame, &waits);
        (waits.len() > 1 && graph.is_drawable()).then_some(WaitGraph { waits, graph })
    }

    pub fn render(&self, strings: &'static Strings) -> Html {
        let alternative = self.waits.iter().find(|wait| wait.blocked_reason.is_some() && wait.from.len() > 1);
        let note = match (self.graph.cycle.is_empty(), alternative.map(|wait| wait.required)) {
            (false, _) => strings.deadlock_cycle.to_owned(),
            (true, Some(1)) => strings.needs_any_one.to_owned(),
            (true, Some(needs)) => fill(strings.needs_some, &[&needs]),
            (true, None) => String::new(),
        };
        graph_svg(&self.graph, strings.wait_for_graph, &note)
    }
}

/// Formats the parties that a wait needs: `n1 or n2`, `2 of n1, n2, n3`, or `n1 and n2`.
pub fn needed_parties(strings: &Strings, wait: &WaitsFor, from: &[String]) -> String {
    match wait.required as usize {
        0 | 1 => from.join(strings.or),
        needs if needs >= from.len() => from.join(strings.and),
        needs => fill(strings.needed_of, &[&needs, &from.join(strings.list_separator)]),
    }
}

/// Returns the waits of a node, or of one of its processes, and then those of the awaited parties, breadth first.
pub fn transitive_waits<'f>(frame: &'f Frame, id: NodeId, process: Option<&str>) -> Vec<&'f WaitsFor> {
    let is_subject =
        |waiter: &Party| waiter.node == Some(id) && process.is_none_or(|process| waiter.name.ends_with(process));
    let mut found: Vec<&WaitsFor> = frame.waits.iter().filter(|wait| is_subject(&wait.waiter)).collect();
    let mut next = 0;
    while next < found.len() {
        let others: Vec<String> = found[next].from.iter().map(|party| party_name(frame, party)).collect();
        let waits = frame.waits.iter().filter(|wait| others.contains(&party_name(frame, &wait.waiter)));
        let new: Vec<&WaitsFor> = waits.filter(|wait| !found.contains(wait)).collect();
        found.extend(new);
        next += 1;
    }
    found.truncate(MAX_TRANSITIVE_WAITS);
    found
}

const MAX_TRANSITIVE_WAITS: usize = 4;

/// The "How to unblock" section: follows a node's waits to the parties that could end them.
pub fn unblock_hints(frame: &Frame, id: NodeId, process: Option<&str>, strings: &'static Strings) -> Html {
    let waits = transitive_waits(frame, id, process);
    if waits.is_empty() {
        return Html::default();
    }
    let hint = |wait: &&WaitsFor| {
        let waiter = party_name(frame, &wait.waiter);
        let from: Vec<String> = wait
            .from
            .iter()
            .map(|party| match party.status.as_str() {
                "" => party_name(frame, party),
                status => format!("{} ({status})", party_name(frame, party)),
            })
            .collect();
        let from =
            if from.is_empty() { strings.unknown_party.to_string() } else { needed_parties(strings, wait, &from) };
        html! { <li>{ with_code(&fill(strings.is_waiting_for_from, &[&waiter, &wait.description, &from])) }</li> }
    };
    let blocked = waits.iter().find_map(|wait| wait.blocked_reason.as_ref());
    html! {
        <section class="unblock-hints">
            <h3 class="caption">{ strings.how_to_unblock }</h3>
            <ul>
                { for waits.iter().map(hint) }
                if let Some(reason) = blocked { <li>{ reason.as_str() }</li> }
            </ul>
        </section>
    }
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    fn wait(waiter: &'static str, from: &[&'static str]) -> WaitsFor {
        let from = from.iter().map(|name| Party::new(*name, "", None)).collect();
        WaitsFor {
            waiter: Party::new(waiter, "", None),
            description: "".into(),
            from,
            required: 1,
            blocked_reason: None,
            lock: None,
        }
    }

    #[wasm_bindgen_test]
    fn awaited_parties_are_right_of_their_waiters() {
        let waits = [wait("T8", &["T7 at n1"]), wait("T7 at n1", &["t1", "n3"])];
        let graph = Graph::new(&Frame::default(), &waits.iter().collect::<Vec<_>>());
        let columns: Vec<(&str, usize, usize)> =
            graph.vertices.iter().map(|vertex| (vertex.name.as_str(), vertex.column, vertex.row)).collect();
        assert_eq!(columns, [("T8", 0, 0), ("T7 at n1", 1, 0), ("t1", 2, 0), ("n3", 2, 1)]);
        assert!(graph.cycle.is_empty());
    }

    #[wasm_bindgen_test]
    fn parties_with_the_same_status_share_a_vertex() {
        let boxes = |waits: &[WaitsFor]| {
            let graph = Graph::new(&Frame::default(), &waits.iter().collect::<Vec<_>>());
            graph.vertices.into_iter().map(|vertex| vertex.name).collect::<Vec<_>>()
        };
        assert_eq!(boxes(&[wait("n5", &["n2", "n3", "n4"])]), ["n5", "n2 n3 n4"]);
        assert_eq!(boxes(&[wait("n5", &["n2", "n3"])]), ["n5", "n2", "n3"]);
        let chained = [wait("n5", &["n2", "n3", "n4"]), wait("n4", &["n1"])];
        assert_eq!(boxes(&chained), ["n5", "n2", "n3", "n4", "n1"], "one of them waits itself");
    }

    #[wasm_bindgen_test]
    fn transitive_waits_list_each_wait_once() {
        let of = |id: u16, from: &[u16]| WaitsFor::new(NodeId(id), "", from.iter().map(|id| NodeId(*id)));
        let mut frame = Frame::cluster(3, 1);
        frame.waits = vec![of(1, &[2]), of(3, &[0]), of(0, &[1, 2]), of(2, &[0])];
        let found: Vec<Option<NodeId>> =
            transitive_waits(&frame, NodeId(3), None).iter().map(|wait| wait.waiter.node).collect();
        assert_eq!(found, [3, 0, 1, 2].map(|id| Some(NodeId(id))), "each wait is listed once despite the cycle");
    }

    #[wasm_bindgen_test]
    fn a_cycle_is_detected() {
        let waits = [wait("c1", &["c2"]), wait("c2", &["c1"]), wait("c3", &["c1"])];
        let graph = Graph::new(&Frame::default(), &waits.iter().collect::<Vec<_>>());
        assert_eq!(graph.cycle, [0, 1]);
        assert_ne!(graph.vertices[0].column, graph.vertices[1].column);
    }
}
