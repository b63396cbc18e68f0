//! Transactions that read and write cells, put into order by what they read: whoever read a value comes after the one who
//! wrote it, and no other write of that cell comes between them. Papadimitriou's polygraph ("The serializability of
//! concurrent database updates"), with real time for a beginning: what has to follow is followed first, and only where
//! that leaves a choice one is tried.

use std::ops::Range;

use super::super::bits::ones;
use crate::history::EventNumber;

/// A transaction as others see it: what it read before it wrote there itself, and what it left behind.
#[derive(Clone, Debug)]
pub(super) struct Transaction {
    pub call: EventNumber,
    /// `None`: it need not have happened.
    pub until: Option<EventNumber>,
    pub reads: Vec<(Cell, Content)>,
    pub writes: Vec<(Cell, Content)>,
}

pub(super) type Cell = usize;
pub(super) type Content = usize;
type Node = usize;

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Finding {
    /// Explains all reads. Those that need not have happened and that nobody saw are left out.
    Order(Vec<usize>),
    /// There is none, as was found at this one.
    None(usize),
}

/// How many choices may come to nothing before it begins anew, and when another way to search is worth more.
const FIRST_TURN: usize = 200;
const MOST_MISTAKES: usize = 3_000;
const ASK_EVERY: usize = 64;
/// More transactions take too much room: a bit for each two.
const MOST: usize = 10_000;

/// Looks for an order of transactions in the order of their calls. `start` is what each cell holds at first.
pub(super) fn order(
    transactions: &[Transaction],
    start: &[Content],
    keep_going: &mut dyn FnMut() -> bool,
) -> Option<Finding> {
    if transactions.len() > MOST {
        return None;
    }
    let mut graph = Graph::new(transactions, start);
    graph.dirty.extend(0..graph.reads.len());
    if !graph.follow() {
        return Some(graph.none());
    }
    let (fixed, mut asked) = (graph.changes.len(), 0);
    let mut turn = FIRST_TURN;
    // Where choices come to nothing again and again, it begins anew with those reads that did not fit.
    loop {
        let (mut tried, mut mistakes) = (Vec::new(), 0);
        // What nobody had seen may have been seen since, and then matters to reads that were settled.
        while let Some(choice) = graph.choice().or_else(|| {
            graph.unsettle();
            graph.choice()
        }) {
            asked += 1;
            if asked % ASK_EVERY == 0 && !keep_going() {
                return None;
            }
            tried.push((graph.changes.len(), choice));
            let mut holds = graph.choose(choice, true) && graph.follow();
            while !holds {
                mistakes += 1;
                let Some((changes, choice)) = tried.pop() else { return Some(graph.none()) };
                graph.undo(changes);
                holds = graph.choose(choice, false) && graph.follow();
            }
            if mistakes > turn {
                break;
            }
        }
        if mistakes <= turn {
            return Some(Finding::Order(graph.row()));
        }
        graph.undo(fixed);
        turn += turn / 2;
        if turn > MOST_MISTAKES {
            return None;
        }
    }
}

/// A read of one cell by one transaction.
struct Read {
    by: Node,
    cell: Cell,
    /// Who may have written what it saw.
    sources: Vec<Node>,
    /// How often it did not fit.
    weight: u32,
    /// Nothing was open about it, and nothing was taken back since.
    is_settled: bool,
}

#[derive(Clone, Copy)]
enum Choice {
    /// Whether a read saw what this one wrote, where others wrote the same.
    Source { read: usize, source: Node },
    /// Whether another write comes before the one that was read, or else after the read.
    Before { other: Node, source: Node, reader: Node },
}

enum Change {
    Word { at: usize, before: u64 },
    Source { read: usize, source: Node },
}

/// What comes before what, closed under "before that". The first node is the start, which writes every cell.
struct Graph {
    /// When each happened, about: what it is tried by.
    about: Vec<u64>,
    is_optional: Vec<bool>,
    /// Words in a row of bits.
    width: usize,
    /// The words of those that each could come before or after: all earlier ones had returned, all later ones were called
    /// when it had.
    near: Vec<Range<usize>>,
    /// For each node those after it, and then for each those before it.
    bits: Vec<u64>,
    /// For each cell those who write it, as bits.
    writers: Vec<Vec<u64>>,
    reads: Vec<Read>,
    /// The reads that a node makes, or for which it may be a source.
    touched: Vec<Vec<usize>>,
    /// Reads around which something has changed.
    dirty: Vec<usize>,
    is_dirty: Vec<bool>,
    /// The last read that did not fit.
    unfit: usize,
    changes: Vec<Change>,
}

impl Graph {
    fn new(transactions: &[Transaction], start: &[Content]) -> Graph {
        let count = transactions.len() + 1;
        let width = count.div_ceil(64);
        let about = |one: &Transaction| one.until.map_or(u64::MAX / 4, |until| u64::from(one.call) + u64::from(until));
        let mut graph = Graph {
            about: std::iter::once(0).chain(transactions.iter().map(about)).collect(),
            is_optional: std::iter::once(false).chain(transactions.iter().map(|one| one.until.is_none())).collect(),
            width,
            near: std::iter::once(0..1).collect(),
            bits: vec![0; 2 * count * width],
            writers: vec![vec![0; width]; start.len()],
            reads: Vec::new(),
            touched: vec![Vec::new(); count],
            dirty: Vec::new(),
            is_dirty: Vec::new(),
            unfit: 0,
            changes: Vec::new(),
        };
        let mut written: Vec<Vec<(Content, Node)>> = start.iter().map(|content| vec![(*content, 0)]).collect();
        graph.writers.iter_mut().for_each(|writers| writers[0] |= 1);
        let (mut returned, mut latest) = (0, 0);
        for (one, node) in transactions.iter().zip(1..) {
            while latest < one.call && returned < node {
                latest = latest.max(transactions[returned].until.unwrap_or(EventNumber::MAX));
                returned += usize::from(latest < one.call);
            }
            // Those called after it returned are the last ones.
            let next = one.until.map_or(count, |until| 1 + transactions.partition_point(|other| other.call <= until));
            graph.near.push((returned + 1) / 64..next.div_ceil(64));
            for (earlier, laters) in [(0, node..node + 1), (node, next..count)] {
                for later in laters {
                    graph.bits[earlier * width + later / 64] |= 1 << (later % 64);
                    graph.bits[(count + later) * width + earlier / 64] |= 1 << (earlier % 64);
                }
            }
            for &(cell, content) in &one.writes {
                graph.writers[cell][node / 64] |= 1 << (node % 64);
                written[cell].push((content, node));
            }
        }
        for (one, by) in transactions.iter().zip(1..) {
            for &(cell, content) in &one.reads {
                let same = written[cell].iter().filter(|(other, node)| *other == content && *node != by);
                let sources: Vec<Node> = same.map(|(_, node)| *node).collect();
                for node in sources.iter().chain([&by]) {
                    graph.touched[*node].push(graph.reads.len());
                }
                graph.reads.push(Read { by, cell, sources, weight: 0, is_settled: false });
            }
        }
        graph.is_dirty = vec![false; graph.reads.len()];
        graph
    }

    fn after(&self, node: Node) -> &[u64] {
        &self.bits[node * self.width..(node + 1) * self.width]
    }

    fn before(&self, node: Node) -> &[u64] {
        self.after(self.touched.len() + node)
    }

    fn is_before(&self, earlier: Node, later: Node) -> bool {
        self.after(earlier)[later / 64] & 1 << (later % 64) != 0
    }

    /// The words of those that are not certain to be before the first nor after the last, whatever was found out.
    fn around(&self, first: Node, last: Node) -> Range<usize> {
        self.near[first].start..self.near[last].end
    }

    /// One comes before another, and so does all before it. False if that cannot be.
    fn put(&mut self, earlier: Node, later: Node) -> bool {
        if earlier == later || self.is_before(later, earlier) {
            return false;
        }
        if self.is_before(earlier, later) {
            return true;
        }
        let words = self.around(later, earlier);
        let new = |some: &[u64], known: &[u64], node: Node| {
            let own = |place: usize| u64::from(place == node / 64) << (node % 64);
            words.clone().map(|place| some[place] & !known[place] | own(place)).collect::<Vec<u64>>()
        };
        let firsts = new(self.before(earlier), self.before(later), earlier);
        let lasts = new(self.after(later), self.after(earlier), later);
        for (nodes, others, rows) in [(&firsts, &lasts, 0), (&lasts, &firsts, self.touched.len())] {
            for node in ones(words.clone(), |place| nodes[place - words.start]) {
                for (place, more) in words.clone().zip(others) {
                    let at = (rows + node) * self.width + place;
                    let before = self.bits[at];
                    if before | more != before {
                        self.changes.push(Change::Word { at, before });
                        self.bits[at] |= more;
                    }
                }
                for &read in &self.touched[node] {
                    if !std::mem::replace(&mut self.is_dirty[read], true) {
                        self.dirty.push(read);
                    }
                }
            }
        }
        true
    }

    /// What did not fit is somebody's read.
    fn none(&self) -> Finding {
        Finding::None(self.reads[self.unfit].by - 1)
    }

    /// All that follows from what has changed. False if something cannot be.
    fn follow(&mut self) -> bool {
        while let Some(read) = self.dirty.pop() {
            self.is_dirty[read] = false;
            if !self.look(read) {
                (self.reads[read].weight, self.unfit) = (self.reads[read].weight + 1, read);
                self.dirty.drain(..).for_each(|read| self.is_dirty[read] = false);
                return false;
            }
        }
        true
    }

    fn look(&mut self, at: usize) -> bool {
        let Read { by, cell, ref sources, .. } = self.reads[at];
        let between = |source: Node| {
            let (after, before, writers) = (self.after(source), self.before(by), &self.writers[cell]);
            self.around(source, by).any(|place| after[place] & before[place] & writers[place] != 0)
        };
        let gone: Vec<Node> =
            sources.iter().copied().filter(|source| self.is_before(by, *source) || between(*source)).collect();
        gone.into_iter().for_each(|source| self.rule_out(at, source));
        match self.reads[at].sources[..] {
            [] => false,
            [source] => {
                let others = |row: &[u64], known: &[u64]| {
                    let writers = |place: usize| row[place] & !known[place] & self.writers[cell][place];
                    let others = ones(self.around(source, by), writers).filter(|node| *node != source && *node != by);
                    others.collect::<Vec<Node>>()
                };
                let early = others(self.before(by), self.before(source));
                let late = others(self.after(source), self.after(by));
                self.put(source, by)
                    && early.into_iter().all(|other| self.put(other, source))
                    && late.into_iter().all(|other| self.put(by, other))
            }
            _ => true,
        }
    }

    fn rule_out(&mut self, read: usize, source: Node) {
        self.reads[read].sources.retain(|other| *other != source);
        self.changes.push(Change::Source { read, source });
    }

    /// What is open about the read that fitted least often.
    fn choice(&mut self) -> Option<Choice> {
        let mut best: Option<(u32, Choice)> = None;
        for at in 0..self.reads.len() {
            let Read { weight, is_settled, .. } = self.reads[at];
            if is_settled || best.as_ref().is_some_and(|(most, _)| *most >= weight) {
                continue;
            }
            match self.open(at) {
                Some(choice) => best = Some((weight, choice)),
                None => self.reads[at].is_settled = true,
            }
        }
        best.map(|(_, choice)| choice)
    }

    fn open(&self, at: usize) -> Option<Choice> {
        let Read { by, cell, ref sources, .. } = self.reads[at];
        let [source] = sources[..] else {
            let near = |source: &&Node| self.about[**source].abs_diff(self.about[by]);
            return Some(Choice::Source { read: at, source: *sources.iter().min_by_key(near)? });
        };
        let unseen = |other: Node| self.is_optional[other] && self.after(other).iter().all(|word| *word == 0);
        let (after, before, writers) = (self.after(by), self.before(source), &self.writers[cell]);
        let open = ones(self.around(source, by), |place| writers[place] & !after[place] & !before[place]);
        let mut open = open.filter(|other| *other != source && *other != by && !unseen(*other));
        open.next().map(|other| Choice::Before { other, source, reader: by })
    }

    /// What is tried first if a choice is made, and what else there is if that was a mistake.
    fn choose(&mut self, choice: Choice, first: bool) -> bool {
        match choice {
            Choice::Source { read, source } if first => {
                let others: Vec<Node> =
                    self.reads[read].sources.iter().copied().filter(|other| *other != source).collect();
                others.into_iter().for_each(|other| self.rule_out(read, other));
                self.look(read)
            }
            Choice::Source { read, source } => {
                self.rule_out(read, source);
                self.look(read)
            }
            Choice::Before { other, source, reader } => {
                let is_early = self.about[other] * 2 < self.about[source] + self.about[reader];
                if is_early == first { self.put(other, source) } else { self.put(reader, other) }
            }
        }
    }

    fn unsettle(&mut self) {
        self.reads.iter_mut().for_each(|read| read.is_settled = false);
    }

    fn undo(&mut self, changes: usize) {
        for change in self.changes.drain(changes..).rev() {
            match change {
                Change::Word { at, before } => self.bits[at] = before,
                Change::Source { read, source } => self.reads[read].sources.push(source),
            }
        }
        self.unsettle();
    }

    /// Nothing is open: who has fewer before it comes first.
    fn row(&self) -> Vec<usize> {
        let count = |row: &[u64]| row.iter().map(|word| word.count_ones()).sum::<u32>();
        let seen = |node: &Node| !self.is_optional[*node] || count(self.after(*node)) > 0;
        let mut row: Vec<Node> = (1..self.touched.len()).filter(seen).collect();
        row.sort_by_key(|node| count(self.before(*node)));
        row.into_iter().map(|node| node - 1).collect()
    }
}

#[cfg(test)]
mod tests {
    use sim::random::fold;

    use super::*;

    const CELLS: u64 = 3;

    /// What clients see who do each transaction at some moment while it is open, with a wrong answer here and there.
    fn history(seed: u64, count: u64) -> Vec<Transaction> {
        let mut drawn = 0;
        let mut draw = |below: u64| {
            drawn += 1;
            fold(&[seed, drawn]) % below
        };
        let (clients, contents) = (1 + draw(5) as usize, 1 + draw(4));
        let (unknown, wrong) = ([0, 10, 40][draw(3) as usize], [0, 1, 2][draw(3) as usize]);
        let mut cells = [0; CELLS as usize];
        let mut transactions: Vec<Transaction> = Vec::new();
        // What each client does, and whether it is done.
        let mut open: Vec<Option<(usize, bool)>> = vec![None; clients];
        for event in 1.. {
            let client = draw(clients as u64) as usize;
            match open[client] {
                None if transactions.len() as u64 == count => break,
                None => {
                    open[client] = Some((transactions.len(), false));
                    let mut writes: Vec<(Cell, Content)> = Vec::new();
                    for cell in 0..CELLS as usize {
                        if draw(3) == 0 {
                            writes.push((cell, draw(contents) as Content));
                        }
                    }
                    transactions.push(Transaction { call: event, until: None, reads: Vec::new(), writes });
                }
                Some((at, false)) => {
                    let (is_lost, is_wrong) = (draw(100) < unknown, wrong > 0 && draw(wrong) == 0);
                    let one = &mut transactions[at];
                    if !is_lost {
                        let mut read: Vec<(Cell, Content)> = cells.iter().copied().enumerate().collect();
                        read.retain(|_| draw(2) == 0);
                        if let Some((_, content)) = read.first_mut().filter(|_| is_wrong) {
                            *content = draw(contents) as Content;
                        }
                        one.reads = read;
                    }
                    if !is_lost || draw(2) == 0 {
                        one.writes.iter().for_each(|(cell, content)| cells[*cell] = *content);
                    }
                    open[client] = (!is_lost).then_some((at, true));
                }
                Some((at, true)) => {
                    transactions[at].until = Some(event);
                    open[client] = None;
                }
            }
        }
        // Nobody heard the answers to those that are open still.
        transactions.iter_mut().filter(|one| one.until.is_none()).for_each(|one| one.reads.clear());
        transactions
    }

    fn step(cells: &mut [Content], one: &Transaction) -> bool {
        let fits = one.reads.iter().all(|(cell, content)| cells[*cell] == *content);
        one.writes.iter().for_each(|(cell, content)| cells[*cell] = *content);
        fits
    }

    /// Every order tried.
    fn explains(all: &[Transaction], done: u32, cells: &[Content]) -> bool {
        let waits = |at: &usize| done & 1 << *at == 0;
        let is_next = |at: &usize| {
            (0..all.len()).filter(waits).all(|other| all[other].until.is_none_or(|until| until > all[*at].call))
        };
        (0..all.len()).filter(waits).all(|at| all[at].until.is_none())
            || (0..all.len()).filter(waits).filter(is_next).any(|at| {
                let mut cells = cells.to_vec();
                step(&mut cells, &all[at]) && explains(all, done | 1 << at, &cells)
            })
    }

    #[test]
    fn rules_as_every_order_tried_does() {
        let mut legal = 0;
        for seed in 0..20_000 {
            let all = history(seed, 3 + seed % 7);
            let start = [0; CELLS as usize];
            let expected = explains(&all, 0, &start);
            legal += u32::from(expected);
            match order(&all, &start, &mut || true).expect("it is small") {
                Finding::Order(row) => {
                    let mut cells = start;
                    for (place, at) in row.iter().enumerate() {
                        assert!(step(&mut cells, &all[*at]), "seed {seed}: {all:?} {row:?}");
                        let late = |other: &usize| all[*at].until.is_some_and(|until| until < all[*other].call);
                        assert!(!row[..place].iter().any(late), "seed {seed}: {all:?} {row:?}");
                    }
                    let has_to_be = |at: &usize| all[*at].until.is_some();
                    assert!((0..all.len()).filter(has_to_be).all(|at| row.contains(&at)), "seed {seed}");
                    assert!(expected, "seed {seed}");
                }
                Finding::None(_) => assert!(!expected, "seed {seed}: {all:?}"),
            }
        }
        assert!((4_000..16_000).contains(&legal), "{legal} are legal: too one-sided");
    }
}
