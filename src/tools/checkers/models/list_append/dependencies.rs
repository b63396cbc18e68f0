//! The dependency graph of transactions (Adya's serialization graph, with real-time edges).

use std::collections::{BTreeMap, BTreeSet};

use super::reads::Lists;
use super::{MicroOp, Transaction};
use crate::value::Value;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum EdgeKind {
    /// The target appended the next element after the source's.
    Ww,
    /// The source appended the last element that the target read.
    Wr,
    /// The source read the list before the target's append.
    Rw,
    /// From a transaction to the time node of its return.
    Realtime,
    /// From a time node to the next one, or to a transaction that is called after it.
    Later,
}

#[derive(Clone, Copy)]
pub(super) struct Edge<'h> {
    pub to: usize,
    pub kind: EdgeKind,
    /// The key and element that cause the dependency.
    pub cause: Option<(&'h Value, &'h Value)>,
}

/// The nodes are the transactions, followed by one time node per return, so that real time needs only O(n) edges.
pub(super) struct Graph<'h> {
    pub operations: Vec<u32>,
    /// The call of each transaction.
    pub calls: Vec<u32>,
    pub edges: Vec<Vec<Edge<'h>>>,
}

/// A memory limit.
const MAX_EDGES: usize = 20_000_000;
const NO_NODE: usize = usize::MAX;

impl<'h> Graph<'h> {
    /// Returns `None` if the check is cancelled or the graph is too large.
    pub fn new(
        transactions: &[Transaction<'h>],
        lists: &Lists<'h>,
        keep_going: &mut dyn FnMut() -> bool,
    ) -> Option<Graph<'h>> {
        // An indeterminate transaction committed if one of its appends was read.
        let observed: BTreeSet<usize> = lists
            .values()
            .flat_map(|list| {
                list.longest_read[list.initial_len..].iter().filter_map(|element| list.writers.get(element)).copied()
            })
            .collect();
        let is_committed = |position: &usize| transactions[*position].ret.is_some() || observed.contains(position);
        let committed: Vec<usize> = (0..transactions.len()).filter(is_committed).collect();
        let mut nodes = vec![NO_NODE; transactions.len()];
        committed.iter().enumerate().for_each(|(node, position)| nodes[*position] = node);
        let operations = committed.iter().map(|position| transactions[*position].operation).collect();
        let calls = committed.iter().map(|position| transactions[*position].call).collect();
        let mut graph = Graph { operations, calls, edges: vec![Vec::new(); committed.len()] };
        let mut count = 0;
        // The external reads: those that are a transaction's first access to their key.
        let mut readers: BTreeMap<&Value, Vec<(usize, &[Value])>> = BTreeMap::new();
        for (node, position) in committed.iter().enumerate() {
            let mut accessed = BTreeSet::new();
            for micro_op in &transactions[*position].micro_ops {
                match micro_op {
                    MicroOp::Append(key, _) => drop(accessed.insert(*key)),
                    MicroOp::Read(key, Some(read)) if accessed.insert(key) => {
                        readers.entry(key).or_default().push((node, read));
                    }
                    MicroOp::Read(..) => {}
                }
            }
        }
        for (key, list) in lists {
            let writer = |element: &Value| list.writers.get(element).map(|position| nodes[*position]);
            // Elements that were never read follow all those that were.
            let read_elements: BTreeSet<&Value> = list.longest_read.iter().collect();
            let unseen = list.writers.iter().filter(|(element, _)| !read_elements.contains(*element));
            let unseen = unseen.map(|(element, position)| (nodes[*position], *element));
            let unseen: Vec<(usize, &'h Value)> = unseen.filter(|(node, _)| *node != NO_NODE).collect();
            let next = |length: usize| -> Vec<(usize, &'h Value)> {
                match list.longest_read.get(length) {
                    Some(element) => writer(element).map(|node| (node, element)).into_iter().collect(),
                    None => unseen.clone(),
                }
            };
            let grown = (1..=list.longest_read.len())
                .filter_map(|length| Some((writer(&list.longest_read[length - 1])?, length)));
            let appended = grown.flat_map(|(before, length)| {
                next(length).into_iter().map(move |(after, element)| (before, after, EdgeKind::Ww, element))
            });
            let read = readers.get(key).into_iter().flatten().flat_map(|(node, read)| {
                let last = read.last().and_then(|last| Some((writer(last)?, last)));
                let before = last.into_iter().map(|(before, element)| (before, *node, EdgeKind::Wr, element));
                before.chain(next(read.len()).into_iter().map(|(after, element)| (*node, after, EdgeKind::Rw, element)))
            });
            for (from, to, kind, element) in appended.chain(read) {
                if from != to {
                    count += 1;
                    graph.edges[from].push(Edge { to, kind, cause: Some((key, element)) });
                }
                if count > MAX_EDGES || count % 1_000 == 1 && !keep_going() {
                    return None;
                }
            }
        }
        graph.add_realtime_edges(transactions, &committed);
        Some(graph)
    }

    fn add_realtime_edges(&mut self, transactions: &[Transaction], committed: &[usize]) {
        let mut returns: Vec<(u32, usize)> = committed
            .iter()
            .enumerate()
            .filter_map(|(node, position)| Some((transactions[*position].ret?, node)))
            .collect();
        returns.sort();
        let instant = |position: usize| committed.len() + position;
        let later = |to: usize| Edge { to, kind: EdgeKind::Later, cause: None };
        self.edges.extend(
            (1..=returns.len()).map(|next| if next < returns.len() { vec![later(instant(next))] } else { Vec::new() }),
        );
        for (position, (_, node)) in returns.iter().enumerate() {
            self.edges[*node].push(Edge { to: instant(position), kind: EdgeKind::Realtime, cause: None });
        }
        for (node, call) in self.calls.iter().enumerate() {
            let before = returns.partition_point(|(ret, _)| ret < call);
            if let Some(last) = before.checked_sub(1) {
                self.edges[instant(last)].push(later(node));
            }
        }
        self.edges.iter_mut().for_each(|edges| edges.sort_by_key(|edge| (edge.kind, edge.to)));
    }
}
