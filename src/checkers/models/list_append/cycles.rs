//! Circles of dependencies: the first kind that there is, in Elle's order, and of that kind a short one.

use std::cmp::Reverse;
use std::collections::{BinaryHeap, VecDeque};

use text::{Text, text};

use super::super::super::report::{Anomaly, AnomalyStep};
use super::dependencies::{Edge, Graph, Why};

/// From how many transactions a short circle is looked for.
const STARTS: usize = 200;

/// What stands against an order of all transactions.
pub(super) fn find(graph: &Graph, goes_on: &mut dyn FnMut() -> bool) -> Option<Anomaly> {
    const DATA: [&[Why]; 3] = [&[Why::Ww], &[Why::Ww, Why::Wr], &[Why::Ww, Why::Wr, Why::Rw]];
    for with_time in [false, true] {
        for data in DATA {
            let follows = |edge: &Edge| data.contains(&edge.why) || with_time && edge.why >= Why::Realtime;
            let Some(knot) = knot(graph, &follows) else { continue };
            let within = |edge: &Edge| follows(edge) && knot[edge.to];
            // With a single rw as long as there is one.
            let single = if data.contains(&Why::Rw) { with_one_rw(graph, &knot, &within, goes_on) } else { None };
            let starts = (0..graph.operations.len()).filter(|node| knot[*node]).take(STARTS);
            let shortest = || starts.filter_map(|start| circle(graph, start, &within)).min_by_key(Vec::len);
            if let Some(circle) = single.or_else(shortest) {
                return Some(told(graph, &circle));
            }
        }
    }
    None
}

/// All transactions, each behind what it depends on and else by its call.
pub(super) fn order(graph: &Graph) -> Option<Vec<u32>> {
    let mut waits = vec![0; graph.edges.len()];
    graph.edges.iter().flatten().for_each(|edge| waits[edge.to] += 1);
    // Instants pass at once.
    let rank = |node: usize| Reverse((graph.calls.get(node).map_or(0, |call| call + 1), node));
    let mut free: BinaryHeap<_> = (0..waits.len()).filter(|node| waits[*node] == 0).map(rank).collect();
    let mut order = Vec::new();
    let mut passed = 0;
    while let Some(Reverse((_, node))) = free.pop() {
        passed += 1;
        order.extend(graph.operations.get(node));
        for edge in &graph.edges[node] {
            waits[edge.to] -= 1;
            if waits[edge.to] == 0 {
                free.push(rank(edge.to));
            }
        }
    }
    (passed == waits.len()).then_some(order)
}

/// The smallest set of nodes that all reach each other; none where there is no circle. That is Tarjan's, without recursion.
fn knot(graph: &Graph, follows: &dyn Fn(&Edge) -> bool) -> Option<Vec<bool>> {
    const NEW: usize = usize::MAX;
    let count = graph.edges.len();
    let (mut number, mut low, mut is_open) = (vec![NEW; count], vec![0; count], vec![false; count]);
    let (mut open, mut next) = (Vec::new(), 0);
    let mut smallest: Option<Vec<usize>> = None;
    for start in 0..graph.operations.len() {
        let mut way: Vec<(usize, usize)> = Vec::new();
        if number[start] == NEW {
            way.push((start, 0));
        }
        while let Some((node, at)) = way.last_mut() {
            let node = *node;
            if *at == 0 {
                (number[node], low[node], is_open[node]) = (next, next, true);
                next += 1;
                open.push(node);
            }
            let edge = graph.edges[node].get(*at);
            *at += 1;
            match edge {
                Some(edge) if !follows(edge) => {}
                Some(edge) if number[edge.to] == NEW => way.push((edge.to, 0)),
                Some(edge) if is_open[edge.to] => low[node] = low[node].min(number[edge.to]),
                Some(_) => {}
                None => {
                    way.pop();
                    if let Some((above, _)) = way.last() {
                        low[*above] = low[*above].min(low[node]);
                    }
                    if low[node] == number[node] {
                        let from = open.iter().rposition(|other| *other == node).unwrap_or_default();
                        let together = open.split_off(from);
                        together.iter().for_each(|node| is_open[*node] = false);
                        if together.len() > 1 && smallest.as_ref().is_none_or(|least| together.len() < least.len()) {
                            smallest = Some(together);
                        }
                    }
                }
            }
        }
    }
    let mut knot = vec![false; count];
    smallest?.into_iter().for_each(|node| knot[node] = true);
    Some(knot)
}

/// A step of a circle.
type Link<'g> = (usize, &'g Edge<'g>);

/// The shortest way from one node to another; time passes for nothing.
fn way<'g>(graph: &'g Graph, from: usize, to: usize, follows: &dyn Fn(&Edge) -> bool) -> Option<Vec<Link<'g>>> {
    // How far each is, and by which link.
    let mut came: Vec<Option<(u32, Link)>> = vec![None; graph.edges.len()];
    let mut next = VecDeque::from([(0, from)]);
    while let Some((far, node)) = next.pop_front() {
        if node == to && came[to].is_some() {
            break;
        }
        for edge in graph.edges[node].iter().filter(|edge| follows(edge)) {
            let is_later = edge.why == Why::Later;
            let there = far + u32::from(!is_later);
            if came[edge.to].is_some_and(|(before, _)| before <= there) {
                continue;
            }
            came[edge.to] = Some((there, (node, edge)));
            if is_later { next.push_front((there, edge.to)) } else { next.push_back((there, edge.to)) }
        }
    }
    let mut links = vec![came[to]?.1];
    while links[links.len() - 1].0 != from {
        links.push(came[links[links.len() - 1].0]?.1);
    }
    links.reverse();
    Some(links)
}

fn circle<'g>(graph: &'g Graph, start: usize, follows: &dyn Fn(&Edge) -> bool) -> Option<Vec<Link<'g>>> {
    way(graph, start, start, follows)
}

fn with_one_rw<'g>(
    graph: &'g Graph,
    knot: &[bool],
    within: &dyn Fn(&Edge) -> bool,
    goes_on: &mut dyn FnMut() -> bool,
) -> Option<Vec<Link<'g>>> {
    let nodes = (0..graph.operations.len()).filter(|node| knot[*node]);
    let links = nodes.flat_map(|node| graph.edges[node].iter().map(move |edge| (node, edge)));
    let else_follows = |edge: &Edge| within(edge) && edge.why != Why::Rw;
    let mut best: Option<Vec<Link>> = None;
    for (node, edge) in links.filter(|(_, edge)| edge.why == Why::Rw && within(edge)).take(STARTS * 10) {
        if !goes_on() {
            break;
        }
        let back = way(graph, edge.to, node, &else_follows);
        if let Some(back) = back.filter(|back| best.as_ref().is_none_or(|best| back.len() + 1 < best.len())) {
            best = Some([vec![(node, edge)], back].concat());
        }
    }
    best
}

/// Its name by its edges, and what leads from each transaction to the next.
fn told(graph: &Graph, circle: &[Link]) -> Anomaly {
    let links: Vec<&Link> = circle.iter().filter(|(_, edge)| edge.why != Why::Later).collect();
    let count = |why: Why| links.iter().filter(|(_, edge)| edge.why == why).count();
    let is_rw = |place: usize| links[place % links.len()].1.why == Why::Rw;
    let name = match count(Why::Rw) {
        0 if count(Why::Wr) > 0 => "G1c",
        0 => "G0",
        1 => "G-single-item",
        _ if (0..links.len()).any(|place| is_rw(place) && is_rw(place + 1)) => "G2-item",
        _ => "G-nonadjacent-item",
    };
    let name = if count(Why::Realtime) > 0 { format!("{name}-realtime") } else { name.to_owned() };
    let steps = links.iter().map(|(node, edge)| {
        let about = edge.about.map(|(key, element)| (key.to_string(), element.to_string())).unwrap_or_default();
        let (key, element) = about;
        let says = match edge.why {
            Why::Ww => text!("ww: the next transaction appended {element} to {key} after this one's append"),
            Why::Wr => text!("wr: the next transaction read {element} in {key}, which this one appended"),
            Why::Rw => text!("rw: read {key} before the next transaction appended {element}"),
            Why::Realtime | Why::Later => text!("realtime: completed before the next transaction started"),
        };
        AnomalyStep { operation: graph.operations[*node], description: says }
    });
    Anomaly { name: Text::verbatim(name), steps: steps.collect() }
}
