//! Which transaction has to come before which, and why.

use std::collections::{BTreeMap, BTreeSet};

use super::super::super::value::Value;
use super::reads::Lists;
use super::{Part, Transaction};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Why {
    /// It appended what the other appended behind.
    Ww,
    /// It appended what the other read last.
    Wr,
    /// It read the list before the other appended.
    Rw,
    /// It returned before the other was called.
    Realtime,
    /// From one instant on, or to a call after it.
    Later,
}

#[derive(Clone, Copy)]
pub(super) struct Edge<'h> {
    pub to: usize,
    pub why: Why,
    /// The key and the element that it is about.
    pub about: Option<(&'h Value, &'h Value)>,
}

/// Transactions first, then the instants of their returns, so that real time takes few edges.
pub(super) struct Graph<'h> {
    pub operations: Vec<u32>,
    /// When each was called.
    pub calls: Vec<u32>,
    pub edges: Vec<Vec<Edge<'h>>>,
}

/// More would not fit into memory.
const EDGES_AT_MOST: usize = 20_000_000;
const NOWHERE: usize = usize::MAX;

impl<'h> Graph<'h> {
    /// None where there was no time for it, or no space.
    pub fn new(
        transactions: &[Transaction<'h>],
        lists: &Lists<'h>,
        goes_on: &mut dyn FnMut() -> bool,
    ) -> Option<Graph<'h>> {
        // Of unknown outcome those have happened of which something was seen.
        let seen: BTreeSet<usize> = lists
            .values()
            .flat_map(|list| list.seen[list.initial..].iter().filter_map(|element| list.writers.get(element)).copied())
            .collect();
        let has_happened = |place: &usize| transactions[*place].until.is_some() || seen.contains(place);
        let happened: Vec<usize> = (0..transactions.len()).filter(has_happened).collect();
        let mut nodes = vec![NOWHERE; transactions.len()];
        happened.iter().enumerate().for_each(|(node, place)| nodes[*place] = node);
        let operations = happened.iter().map(|place| transactions[*place].operation).collect();
        let calls = happened.iter().map(|place| transactions[*place].call).collect();
        let mut graph = Graph { operations, calls, edges: vec![Vec::new(); happened.len()] };
        let mut count = 0;
        // What each read before it appended there itself.
        let mut readers: BTreeMap<&Value, Vec<(usize, &[Value])>> = BTreeMap::new();
        for (node, place) in happened.iter().enumerate() {
            let mut met = BTreeSet::new();
            for part in &transactions[*place].parts {
                match part {
                    Part::Append(key, _) => drop(met.insert(*key)),
                    Part::Read(key, Some(read)) if met.insert(key) => {
                        readers.entry(key).or_default().push((node, read));
                    }
                    Part::Read(..) => {}
                }
            }
        }
        for (key, list) in lists {
            let writer = |element: &Value| list.writers.get(element).map(|place| nodes[*place]);
            // Behind all that was read comes what was appended and not read.
            let in_sight: BTreeSet<&Value> = list.seen.iter().collect();
            let unseen = list.writers.iter().filter(|(element, _)| !in_sight.contains(*element));
            let unseen = unseen.map(|(element, place)| (nodes[*place], *element));
            let unseen: Vec<(usize, &'h Value)> = unseen.filter(|(node, _)| *node != NOWHERE).collect();
            let next = |length: usize| -> Vec<(usize, &'h Value)> {
                match list.seen.get(length) {
                    Some(element) => writer(element).map(|node| (node, element)).into_iter().collect(),
                    None => unseen.clone(),
                }
            };
            let grown = (1..=list.seen.len()).filter_map(|length| Some((writer(&list.seen[length - 1])?, length)));
            let appended = grown.flat_map(|(before, length)| {
                next(length).into_iter().map(move |(after, element)| (before, after, Why::Ww, element))
            });
            let read = readers.get(key).into_iter().flatten().flat_map(|(node, read)| {
                let last = read.last().and_then(|last| Some((writer(last)?, last)));
                let before = last.into_iter().map(|(before, element)| (before, *node, Why::Wr, element));
                before.chain(next(read.len()).into_iter().map(|(after, element)| (*node, after, Why::Rw, element)))
            });
            for (from, to, why, element) in appended.chain(read) {
                if from != to {
                    count += 1;
                    graph.edges[from].push(Edge { to, why, about: Some((key, element)) });
                }
                if count > EDGES_AT_MOST || count % 1_000 == 1 && !goes_on() {
                    return None;
                }
            }
        }
        graph.add_time(transactions, &happened);
        Some(graph)
    }

    fn add_time(&mut self, transactions: &[Transaction], happened: &[usize]) {
        let mut returns: Vec<(u32, usize)> =
            happened.iter().enumerate().filter_map(|(node, place)| Some((transactions[*place].until?, node))).collect();
        returns.sort();
        let instant = |place: usize| happened.len() + place;
        let later = |to: usize| Edge { to, why: Why::Later, about: None };
        self.edges.extend(
            (1..=returns.len()).map(|next| if next < returns.len() { vec![later(instant(next))] } else { Vec::new() }),
        );
        for (place, (_, node)) in returns.iter().enumerate() {
            self.edges[*node].push(Edge { to: instant(place), why: Why::Realtime, about: None });
        }
        for (node, call) in self.calls.iter().enumerate() {
            let before = returns.partition_point(|(until, _)| until < call);
            if let Some(last) = before.checked_sub(1) {
                self.edges[instant(last)].push(later(node));
            }
        }
        self.edges.iter_mut().for_each(|edges| edges.sort_by_key(|edge| (edge.why, edge.to)));
    }
}
