//! Finds dependency cycles: the most severe kind in Elle's order, and a short cycle of that kind.

use std::cmp::Reverse;
use std::collections::{BinaryHeap, VecDeque};

use text::{Text, text};

use super::dependencies::{Edge, EdgeKind, Graph};
use crate::report::{Anomaly, AnomalyStep};

/// The number of transactions from which a short cycle is sought.
const MAX_CYCLE_STARTS: usize = 200;

/// Returns a cycle as an anomaly, or `None` if the graph is acyclic.
pub(super) fn find_anomaly(graph: &Graph, keep_going: &mut dyn FnMut() -> bool) -> Option<Anomaly> {
    const DATA_EDGE_KINDS: [&[EdgeKind]; 3] =
        [&[EdgeKind::Ww], &[EdgeKind::Ww, EdgeKind::Wr], &[EdgeKind::Ww, EdgeKind::Wr, EdgeKind::Rw]];
    for with_realtime in [false, true] {
        for data in DATA_EDGE_KINDS {
            let follows = |edge: &Edge| data.contains(&edge.kind) || with_realtime && edge.kind >= EdgeKind::Realtime;
            let Some(component) = component(graph, &follows) else { continue };
            let within = |edge: &Edge| follows(edge) && component[edge.to];
            // Prefer a cycle with a single rw edge (G-single).
            let single = if data.contains(&EdgeKind::Rw) {
                cycle_with_one_rw(graph, &component, &within, keep_going)
            } else {
                None
            };
            let starts = (0..graph.operations.len()).filter(|node| component[*node]).take(MAX_CYCLE_STARTS);
            let shortest = || starts.filter_map(|start| cycle(graph, start, &within)).min_by_key(Vec::len);
            if let Some(cycle) = single.or_else(shortest) {
                return Some(describe_cycle(graph, &cycle));
            }
        }
    }
    None
}

/// Sorts the transactions topologically, breaking ties by call. Returns `None` if there is a cycle.
pub(super) fn topological_order(graph: &Graph) -> Option<Vec<u32>> {
    let mut in_degree = vec![0; graph.edges.len()];
    graph.edges.iter().flatten().for_each(|edge| in_degree[edge.to] += 1);
    // Time nodes go first.
    let rank = |node: usize| Reverse((graph.calls.get(node).map_or(0, |call| call + 1), node));
    let mut ready: BinaryHeap<_> = (0..in_degree.len()).filter(|node| in_degree[*node] == 0).map(rank).collect();
    let mut order = Vec::new();
    let mut passed = 0;
    while let Some(Reverse((_, node))) = ready.pop() {
        passed += 1;
        order.extend(graph.operations.get(node));
        for edge in &graph.edges[node] {
            in_degree[edge.to] -= 1;
            if in_degree[edge.to] == 0 {
                ready.push(rank(edge.to));
            }
        }
    }
    (passed == in_degree.len()).then_some(order)
}

/// Returns the smallest non-trivial strongly connected component, by an iterative version of Tarjan's algorithm.
fn component(graph: &Graph, follows: &dyn Fn(&Edge) -> bool) -> Option<Vec<bool>> {
    const UNVISITED: usize = usize::MAX;
    let count = graph.edges.len();
    let (mut number, mut low, mut is_on_stack) = (vec![UNVISITED; count], vec![0; count], vec![false; count]);
    let (mut stack, mut next) = (Vec::new(), 0);
    let mut smallest: Option<Vec<usize>> = None;
    for start in 0..graph.operations.len() {
        let mut path: Vec<(usize, usize)> = Vec::new();
        if number[start] == UNVISITED {
            path.push((start, 0));
        }
        while let Some((node, at)) = path.last_mut() {
            let node = *node;
            if *at == 0 {
                (number[node], low[node], is_on_stack[node]) = (next, next, true);
                next += 1;
                stack.push(node);
            }
            let edge = graph.edges[node].get(*at);
            *at += 1;
            match edge {
                Some(edge) if !follows(edge) => {}
                Some(edge) if number[edge.to] == UNVISITED => path.push((edge.to, 0)),
                Some(edge) if is_on_stack[edge.to] => low[node] = low[node].min(number[edge.to]),
                Some(_) => {}
                None => {
                    path.pop();
                    if let Some((parent, _)) = path.last() {
                        low[*parent] = low[*parent].min(low[node]);
                    }
                    if low[node] == number[node] {
                        let from = stack.iter().rposition(|other| *other == node).unwrap_or_default();
                        let members = stack.split_off(from);
                        members.iter().for_each(|node| is_on_stack[*node] = false);
                        if members.len() > 1 && smallest.as_ref().is_none_or(|least| members.len() < least.len()) {
                            smallest = Some(members);
                        }
                    }
                }
            }
        }
    }
    let mut component = vec![false; count];
    smallest?.into_iter().for_each(|node| component[node] = true);
    Some(component)
}

/// An edge with its source node.
type Link<'g> = (usize, &'g Edge<'g>);

/// Returns the shortest path between two nodes. `Later` edges have length 0.
fn shortest_path<'g>(
    graph: &'g Graph,
    from: usize,
    to: usize,
    follows: &dyn Fn(&Edge) -> bool,
) -> Option<Vec<Link<'g>>> {
    // The distance of each node, and the edge that reaches it.
    let mut reached_by: Vec<Option<(u32, Link)>> = vec![None; graph.edges.len()];
    let mut next = VecDeque::from([(0, from)]);
    while let Some((distance, node)) = next.pop_front() {
        if node == to && reached_by[to].is_some() {
            break;
        }
        for edge in graph.edges[node].iter().filter(|edge| follows(edge)) {
            let is_later = edge.kind == EdgeKind::Later;
            let next_distance = distance + u32::from(!is_later);
            if reached_by[edge.to].is_some_and(|(before, _)| before <= next_distance) {
                continue;
            }
            reached_by[edge.to] = Some((next_distance, (node, edge)));
            if is_later { next.push_front((next_distance, edge.to)) } else { next.push_back((next_distance, edge.to)) }
        }
    }
    let mut links = vec![reached_by[to]?.1];
    while links[links.len() - 1].0 != from {
        links.push(reached_by[links[links.len() - 1].0]?.1);
    }
    links.reverse();
    Some(links)
}

fn cycle<'g>(graph: &'g Graph, start: usize, follows: &dyn Fn(&Edge) -> bool) -> Option<Vec<Link<'g>>> {
    shortest_path(graph, start, start, follows)
}

fn cycle_with_one_rw<'g>(
    graph: &'g Graph,
    component: &[bool],
    within: &dyn Fn(&Edge) -> bool,
    keep_going: &mut dyn FnMut() -> bool,
) -> Option<Vec<Link<'g>>> {
    let nodes = (0..graph.operations.len()).filter(|node| component[*node]);
    let links = nodes.flat_map(|node| graph.edges[node].iter().map(move |edge| (node, edge)));
    let follows_without_rw = |edge: &Edge| within(edge) && edge.kind != EdgeKind::Rw;
    let mut best: Option<Vec<Link>> = None;
    for (node, edge) in links.filter(|(_, edge)| edge.kind == EdgeKind::Rw && within(edge)).take(MAX_CYCLE_STARTS * 10)
    {
        if !keep_going() {
            break;
        }
        let back = shortest_path(graph, edge.to, node, &follows_without_rw);
        if let Some(back) = back.filter(|back| best.as_ref().is_none_or(|best| back.len() + 1 < best.len())) {
            best = Some([vec![(node, edge)], back].concat());
        }
    }
    best
}

/// Names a cycle by its edges, and describes each edge.
fn describe_cycle(graph: &Graph, cycle: &[Link]) -> Anomaly {
    let links: Vec<&Link> = cycle.iter().filter(|(_, edge)| edge.kind != EdgeKind::Later).collect();
    let count = |kind: EdgeKind| links.iter().filter(|(_, edge)| edge.kind == kind).count();
    let is_rw = |position: usize| links[position % links.len()].1.kind == EdgeKind::Rw;
    let name = match count(EdgeKind::Rw) {
        0 if count(EdgeKind::Wr) > 0 => "G1c",
        0 => "G0",
        1 => "G-single-item",
        _ if (0..links.len()).any(|position| is_rw(position) && is_rw(position + 1)) => "G2-item",
        _ => "G-nonadjacent-item",
    };
    let name = if count(EdgeKind::Realtime) > 0 { format!("{name}-realtime") } else { name.to_owned() };
    let steps = links.iter().map(|(node, edge)| {
        let cause = edge.cause.map(|(key, element)| (key.to_string(), element.to_string())).unwrap_or_default();
        let (key, element) = cause;
        let description = match edge.kind {
            EdgeKind::Ww => text!("ww: the next transaction appended {element} to {key} after this one's append"),
            EdgeKind::Wr => text!("wr: the next transaction read {element} in {key}, which this one appended"),
            EdgeKind::Rw => text!("rw: read {key} before the next transaction appended {element}"),
            EdgeKind::Realtime | EdgeKind::Later => text!("realtime: completed before the next transaction started"),
        };
        AnomalyStep { operation: graph.operations[*node], description }
    });
    Anomaly { name: Text::verbatim(name), steps: steps.collect() }
}
