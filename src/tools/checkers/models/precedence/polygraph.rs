//! Orders transactions by Papadimitriou's polygraph ("The Serializability of Concurrent Database Updates", 1979): a read
//! follows the write that it saw, and no other write of that cell lies between them.
//!
//! The graph starts with the real-time order. Forced edges are propagated first, and the remaining choices are searched by
//! backtracking with restarts.

use std::ops::Range;

use crate::history::EventNumber;
use crate::models::bits::set_bits;

/// A transaction's external reads and final writes.
#[derive(Clone, Debug)]
pub(super) struct Transaction {
    pub call: EventNumber,
    /// `None` if it is indeterminate.
    pub ret: Option<EventNumber>,
    pub reads: Vec<(Cell, Content)>,
    pub writes: Vec<(Cell, Content)>,
}

pub(super) type Cell = usize;
pub(super) type Content = usize;
type Node = usize;

#[derive(Debug, PartialEq, Eq)]
pub(super) enum PolygraphOutcome {
    /// A valid order. Indeterminate transactions that were never observed are omitted.
    Order(Vec<usize>),
    /// There is no order. The search failed at a read of this transaction.
    NoOrder(usize),
}

/// The conflicts before the first restart. The limit grows by half each time, up to `MAX_RESTART_CONFLICTS`.
const INITIAL_RESTART_CONFLICTS: usize = 200;
const MAX_RESTART_CONFLICTS: usize = 3_000;
const POLL_INTERVAL: usize = 64;
/// A memory limit: the graph has two bits per pair of transactions.
const MAX_TRANSACTIONS: usize = 10_000;

/// Searches for an order of `transactions`, which are sorted by call. `start` has the initial value of each cell. Returns
/// `None` if the search is cancelled or exceeds a limit.
pub(super) fn find_order(
    transactions: &[Transaction],
    start: &[Content],
    keep_going: &mut dyn FnMut() -> bool,
) -> Option<PolygraphOutcome> {
    if transactions.len() > MAX_TRANSACTIONS {
        return None;
    }
    let mut graph = Polygraph::new(transactions, start);
    graph.dirty.extend(0..graph.reads.len());
    if !graph.propagate() {
        return Some(graph.no_order());
    }
    let (fixed, mut decision_count) = (graph.trail.len(), 0);
    let mut restart_after = INITIAL_RESTART_CONFLICTS;
    // After too many conflicts, restart with the reads that failed most often.
    loop {
        let (mut decisions, mut conflicts) = (Vec::new(), 0);
        // An indeterminate transaction may have been observed meanwhile, which reopens settled reads.
        while let Some(choice) = graph.next_choice().or_else(|| {
            graph.unsettle();
            graph.next_choice()
        }) {
            decision_count += 1;
            if decision_count % POLL_INTERVAL == 0 && !keep_going() {
                return None;
            }
            decisions.push((graph.trail.len(), choice));
            let mut is_consistent = graph.apply_choice(choice, true) && graph.propagate();
            while !is_consistent {
                conflicts += 1;
                let Some((trail_len, choice)) = decisions.pop() else { return Some(graph.no_order()) };
                graph.undo(trail_len);
                is_consistent = graph.apply_choice(choice, false) && graph.propagate();
            }
            if conflicts > restart_after {
                break;
            }
        }
        if conflicts <= restart_after {
            return Some(PolygraphOutcome::Order(graph.topological_order()));
        }
        graph.undo(fixed);
        restart_after += restart_after / 2;
        if restart_after > MAX_RESTART_CONFLICTS {
            return None;
        }
    }
}

/// A read of one cell by one transaction.
struct Read {
    reader: Node,
    cell: Cell,
    /// The transactions that may have written the value.
    sources: Vec<Node>,
    /// The number of conflicts at this read.
    weight: u32,
    /// Whether it had no open choice when last examined, and nothing was undone since.
    is_settled: bool,
}

#[derive(Clone, Copy)]
enum Choice {
    /// Whether `source` is the write that a read saw, among several of the same value.
    Source { read: usize, source: Node },
    /// Whether the write `other` precedes `source` or follows `reader`.
    Before { other: Node, source: Node, reader: Node },
}

enum Change {
    Word { at: usize, before: u64 },
    Source { read: usize, source: Node },
}

/// A transitively closed precedence relation. Node 0 is the initial state, which writes every cell.
struct Polygraph {
    /// Twice the midpoint of each node's interval, which guides the choices.
    midpoint: Vec<u64>,
    is_optional: Vec<bool>,
    /// The number of words in a row of the bit matrix.
    width: usize,
    /// For each node, the words that contain its concurrent nodes. Real time orders it against all others.
    concurrent_words: Vec<Range<usize>>,
    /// A row of successors for each node, followed by a row of predecessors for each.
    reachability: Vec<u64>,
    /// For each cell, the bit set of its writers.
    writers: Vec<Vec<u64>>,
    reads: Vec<Read>,
    /// For each node, the reads that it makes or may be the source of.
    related_reads: Vec<Vec<usize>>,
    /// The reads that must be propagated again.
    dirty: Vec<usize>,
    is_dirty: Vec<bool>,
    /// The read at which the last conflict occurred.
    failed_read: usize,
    trail: Vec<Change>,
}

impl Polygraph {
    fn new(transactions: &[Transaction], start: &[Content]) -> Polygraph {
        let count = transactions.len() + 1;
        let width = count.div_ceil(64);
        let midpoint = |transaction: &Transaction| {
            transaction.ret.map_or(u64::MAX / 4, |ret| u64::from(transaction.call) + u64::from(ret))
        };
        let mut graph = Polygraph {
            midpoint: std::iter::once(0).chain(transactions.iter().map(midpoint)).collect(),
            is_optional: std::iter::once(false)
                .chain(transactions.iter().map(|transaction| transaction.ret.is_none()))
                .collect(),
            width,
            concurrent_words: std::iter::once(0..1).collect(),
            reachability: vec![0; 2 * count * width],
            writers: vec![vec![0; width]; start.len()],
            reads: Vec::new(),
            related_reads: vec![Vec::new(); count],
            dirty: Vec::new(),
            is_dirty: Vec::new(),
            failed_read: 0,
            trail: Vec::new(),
        };
        let mut written: Vec<Vec<(Content, Node)>> = start.iter().map(|content| vec![(*content, 0)]).collect();
        graph.writers.iter_mut().for_each(|writers| writers[0] |= 1);
        let (mut returned, mut latest) = (0, 0);
        for (transaction, node) in transactions.iter().zip(1..) {
            while latest < transaction.call && returned < node {
                latest = latest.max(transactions[returned].ret.unwrap_or(EventNumber::MAX));
                returned += usize::from(latest < transaction.call);
            }
            // Transactions are sorted by call, so those called after this one's return are a suffix.
            let next = transaction.ret.map_or(count, |ret| 1 + transactions.partition_point(|other| other.call <= ret));
            graph.concurrent_words.push((returned + 1) / 64..next.div_ceil(64));
            for (earlier, laters) in [(0, node..node + 1), (node, next..count)] {
                for later in laters {
                    graph.reachability[earlier * width + later / 64] |= 1 << (later % 64);
                    graph.reachability[(count + later) * width + earlier / 64] |= 1 << (earlier % 64);
                }
            }
            for &(cell, content) in &transaction.writes {
                graph.writers[cell][node / 64] |= 1 << (node % 64);
                written[cell].push((content, node));
            }
        }
        for (transaction, reader) in transactions.iter().zip(1..) {
            for &(cell, content) in &transaction.reads {
                let same = written[cell].iter().filter(|(other, node)| *other == content && *node != reader);
                let sources: Vec<Node> = same.map(|(_, node)| *node).collect();
                for node in sources.iter().chain([&reader]) {
                    graph.related_reads[*node].push(graph.reads.len());
                }
                graph.reads.push(Read { reader, cell, sources, weight: 0, is_settled: false });
            }
        }
        graph.is_dirty = vec![false; graph.reads.len()];
        graph
    }

    fn after(&self, node: Node) -> &[u64] {
        &self.reachability[node * self.width..(node + 1) * self.width]
    }

    fn before(&self, node: Node) -> &[u64] {
        self.after(self.related_reads.len() + node)
    }

    fn is_before(&self, earlier: Node, later: Node) -> bool {
        self.after(earlier)[later / 64] & 1 << (later % 64) != 0
    }

    /// Returns the words of the nodes that real time puts neither before `first` nor after `last`.
    fn words_between(&self, first: Node, last: Node) -> Range<usize> {
        self.concurrent_words[first].start..self.concurrent_words[last].end
    }

    /// Adds an edge and its transitive consequences. Returns false if it would close a cycle.
    fn add_edge(&mut self, earlier: Node, later: Node) -> bool {
        if earlier == later || self.is_before(later, earlier) {
            return false;
        }
        if self.is_before(earlier, later) {
            return true;
        }
        let words = self.words_between(later, earlier);
        let new = |some: &[u64], known: &[u64], node: Node| {
            let own = |position: usize| u64::from(position == node / 64) << (node % 64);
            words.clone().map(|position| some[position] & !known[position] | own(position)).collect::<Vec<u64>>()
        };
        let firsts = new(self.before(earlier), self.before(later), earlier);
        let lasts = new(self.after(later), self.after(earlier), later);
        for (nodes, others, rows) in [(&firsts, &lasts, 0), (&lasts, &firsts, self.related_reads.len())] {
            for node in set_bits(words.clone(), |position| nodes[position - words.start]) {
                for (position, more) in words.clone().zip(others) {
                    let at = (rows + node) * self.width + position;
                    let before = self.reachability[at];
                    if before | more != before {
                        self.trail.push(Change::Word { at, before });
                        self.reachability[at] |= more;
                    }
                }
                for &read in &self.related_reads[node] {
                    if !std::mem::replace(&mut self.is_dirty[read], true) {
                        self.dirty.push(read);
                    }
                }
            }
        }
        true
    }

    /// Reports the transaction whose read failed last.
    fn no_order(&self) -> PolygraphOutcome {
        PolygraphOutcome::NoOrder(self.reads[self.failed_read].reader - 1)
    }

    /// Propagates all dirty reads to a fixed point. Returns false on a conflict.
    fn propagate(&mut self) -> bool {
        while let Some(read) = self.dirty.pop() {
            self.is_dirty[read] = false;
            if !self.propagate_read(read) {
                (self.reads[read].weight, self.failed_read) = (self.reads[read].weight + 1, read);
                self.dirty.drain(..).for_each(|read| self.is_dirty[read] = false);
                return false;
            }
        }
        true
    }

    fn propagate_read(&mut self, at: usize) -> bool {
        let Read { reader, cell, ref sources, .. } = self.reads[at];
        let between = |source: Node| {
            let (after, before, writers) = (self.after(source), self.before(reader), &self.writers[cell]);
            self.words_between(source, reader)
                .any(|position| after[position] & before[position] & writers[position] != 0)
        };
        let impossible: Vec<Node> =
            sources.iter().copied().filter(|source| self.is_before(reader, *source) || between(*source)).collect();
        impossible.into_iter().for_each(|source| self.rule_out(at, source));
        match self.reads[at].sources[..] {
            [] => false,
            [source] => {
                let others = |row: &[u64], known: &[u64]| {
                    let writers = |position: usize| row[position] & !known[position] & self.writers[cell][position];
                    let others = set_bits(self.words_between(source, reader), writers)
                        .filter(|node| *node != source && *node != reader);
                    others.collect::<Vec<Node>>()
                };
                let early = others(self.before(reader), self.before(source));
                let late = others(self.after(source), self.after(reader));
                self.add_edge(source, reader)
                    && early.into_iter().all(|other| self.add_edge(other, source))
                    && late.into_iter().all(|other| self.add_edge(reader, other))
            }
            _ => true,
        }
    }

    fn rule_out(&mut self, read: usize, source: Node) {
        self.reads[read].sources.retain(|other| *other != source);
        self.trail.push(Change::Source { read, source });
    }

    /// Returns an open choice of the read with the most conflicts.
    fn next_choice(&mut self) -> Option<Choice> {
        let mut best: Option<(u32, Choice)> = None;
        for at in 0..self.reads.len() {
            let Read { weight, is_settled, .. } = self.reads[at];
            if is_settled || best.as_ref().is_some_and(|(most, _)| *most >= weight) {
                continue;
            }
            match self.choice_for(at) {
                Some(choice) => best = Some((weight, choice)),
                None => self.reads[at].is_settled = true,
            }
        }
        best.map(|(_, choice)| choice)
    }

    fn choice_for(&self, at: usize) -> Option<Choice> {
        let Read { reader, cell, ref sources, .. } = self.reads[at];
        let [source] = sources[..] else {
            let distance = |source: &&Node| self.midpoint[**source].abs_diff(self.midpoint[reader]);
            return Some(Choice::Source { read: at, source: *sources.iter().min_by_key(distance)? });
        };
        let unseen = |other: Node| self.is_optional[other] && self.after(other).iter().all(|word| *word == 0);
        let (after, before, writers) = (self.after(reader), self.before(source), &self.writers[cell]);
        let candidates = set_bits(self.words_between(source, reader), |position| {
            writers[position] & !after[position] & !before[position]
        });
        let mut candidates = candidates.filter(|other| *other != source && *other != reader && !unseen(*other));
        candidates.next().map(|other| Choice::Before { other, source, reader })
    }

    /// Applies the preferred branch of a choice if `first` is set, and otherwise the other. Returns false on a conflict.
    fn apply_choice(&mut self, choice: Choice, first: bool) -> bool {
        match choice {
            Choice::Source { read, source } if first => {
                let others: Vec<Node> =
                    self.reads[read].sources.iter().copied().filter(|other| *other != source).collect();
                others.into_iter().for_each(|other| self.rule_out(read, other));
                self.propagate_read(read)
            }
            Choice::Source { read, source } => {
                self.rule_out(read, source);
                self.propagate_read(read)
            }
            Choice::Before { other, source, reader } => {
                let is_early = self.midpoint[other] * 2 < self.midpoint[source] + self.midpoint[reader];
                if is_early == first { self.add_edge(other, source) } else { self.add_edge(reader, other) }
            }
        }
    }

    fn unsettle(&mut self) {
        self.reads.iter_mut().for_each(|read| read.is_settled = false);
    }

    fn undo(&mut self, trail_len: usize) {
        for change in self.trail.drain(trail_len..).rev() {
            match change {
                Change::Word { at, before } => self.reachability[at] = before,
                Change::Source { read, source } => self.reads[read].sources.push(source),
            }
        }
        self.unsettle();
    }

    /// With no choice left, sorting by the number of predecessors gives a valid order.
    fn topological_order(&self) -> Vec<usize> {
        let count = |row: &[u64]| row.iter().map(|word| word.count_ones()).sum::<u32>();
        let is_included = |node: &Node| !self.is_optional[*node] || count(self.after(*node)) > 0;
        let mut row: Vec<Node> = (1..self.related_reads.len()).filter(is_included).collect();
        row.sort_by_key(|node| count(self.before(*node)));
        row.into_iter().map(|node| node - 1).collect()
    }
}

#[cfg(test)]
mod tests {
    use sim::random::fold;

    use super::*;

    const CELLS: u64 = 3;

    /// Generates a history in which each transaction takes effect between its call and return. Some reads are wrong.
    fn random_history(seed: u64, count: u64) -> Vec<Transaction> {
        let mut counter = 0;
        let mut sample = |below: u64| {
            counter += 1;
            fold(&[seed, counter]) % below
        };
        let (clients, contents) = (1 + sample(5) as usize, 1 + sample(4));
        let (unknown, corruption_odds) = ([0, 10, 40][sample(3) as usize], [0, 1, 2][sample(3) as usize]);
        let mut cells = [0; CELLS as usize];
        let mut transactions: Vec<Transaction> = Vec::new();
        // Each client's current transaction, and whether it has been applied.
        let mut open: Vec<Option<(usize, bool)>> = vec![None; clients];
        for event in 1.. {
            let client = sample(clients as u64) as usize;
            match open[client] {
                None if transactions.len() as u64 == count => break,
                None => {
                    open[client] = Some((transactions.len(), false));
                    let mut writes: Vec<(Cell, Content)> = Vec::new();
                    for cell in 0..CELLS as usize {
                        if sample(3) == 0 {
                            writes.push((cell, sample(contents) as Content));
                        }
                    }
                    transactions.push(Transaction { call: event, ret: None, reads: Vec::new(), writes });
                }
                Some((at, false)) => {
                    let (is_lost, is_corrupted) =
                        (sample(100) < unknown, corruption_odds > 0 && sample(corruption_odds) == 0);
                    let transaction = &mut transactions[at];
                    if !is_lost {
                        let mut read: Vec<(Cell, Content)> = cells.iter().copied().enumerate().collect();
                        read.retain(|_| sample(2) == 0);
                        if let Some((_, content)) = read.first_mut().filter(|_| is_corrupted) {
                            *content = sample(contents) as Content;
                        }
                        transaction.reads = read;
                    }
                    if !is_lost || sample(2) == 0 {
                        transaction.writes.iter().for_each(|(cell, content)| cells[*cell] = *content);
                    }
                    open[client] = (!is_lost).then_some((at, true));
                }
                Some((at, true)) => {
                    transactions[at].ret = Some(event);
                    open[client] = None;
                }
            }
        }
        // The reads of a transaction that is still in flight are unknown.
        transactions
            .iter_mut()
            .filter(|transaction| transaction.ret.is_none())
            .for_each(|transaction| transaction.reads.clear());
        transactions
    }

    fn step(cells: &mut [Content], transaction: &Transaction) -> bool {
        let fits = transaction.reads.iter().all(|(cell, content)| cells[*cell] == *content);
        transaction.writes.iter().for_each(|(cell, content)| cells[*cell] = *content);
        fits
    }

    /// Tries every order.
    fn brute_force(all: &[Transaction], done: u32, cells: &[Content]) -> bool {
        let is_pending = |at: &usize| done & 1 << *at == 0;
        let is_next = |at: &usize| {
            (0..all.len()).filter(is_pending).all(|other| all[other].ret.is_none_or(|ret| ret > all[*at].call))
        };
        (0..all.len()).filter(is_pending).all(|at| all[at].ret.is_none())
            || (0..all.len()).filter(is_pending).filter(is_next).any(|at| {
                let mut cells = cells.to_vec();
                step(&mut cells, &all[at]) && brute_force(all, done | 1 << at, &cells)
            })
    }

    #[test]
    fn agrees_with_brute_force() {
        let mut legal = 0;
        for seed in 0..20_000 {
            let all = random_history(seed, 3 + seed % 7);
            let start = [0; CELLS as usize];
            let expected = brute_force(&all, 0, &start);
            legal += u32::from(expected);
            match find_order(&all, &start, &mut || true).expect("the history is small") {
                PolygraphOutcome::Order(order) => {
                    let mut cells = start;
                    for (position, at) in order.iter().enumerate() {
                        assert!(step(&mut cells, &all[*at]), "seed {seed}: {all:?} {order:?}");
                        let late = |other: &usize| all[*at].ret.is_some_and(|ret| ret < all[*other].call);
                        assert!(!order[..position].iter().any(late), "seed {seed}: {all:?} {order:?}");
                    }
                    let is_required = |at: &usize| all[*at].ret.is_some();
                    assert!((0..all.len()).filter(is_required).all(|at| order.contains(&at)), "seed {seed}");
                    assert!(expected, "seed {seed}");
                }
                PolygraphOutcome::NoOrder(_) => assert!(!expected, "seed {seed}: {all:?}"),
            }
        }
        assert!((4_000..16_000).contains(&legal), "{legal} are legal: too one-sided");
    }
}
