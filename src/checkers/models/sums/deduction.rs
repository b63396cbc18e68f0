//! Which transfers came before each read of a bank, worked out of the balances: a transfer is in all of them or in none. Of a
//! few dozen that were open meanwhile mostly one choice fits, so that no order has to be searched for.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use super::super::bits::ones;
use super::choices::{Choices, Open};
use super::funds::arrange;
use crate::history::EventNumber;
use itertools::Itertools;

/// What moved, between accounts by their places in what is read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Transfer {
    pub from: usize,
    pub to: usize,
    pub amount: i64,
}

/// When something happened, at the earliest and at the latest; without an end it need not have happened.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Span {
    pub call: EventNumber,
    pub until: Option<EventNumber>,
}

impl Span {
    pub fn end(&self) -> EventNumber {
        self.until.unwrap_or(EventNumber::MAX)
    }

    /// Twice its middle.
    pub fn about(&self) -> i64 {
        i64::from(self.call) + i64::from(self.end())
    }

    fn begin_after(&mut self, other: EventNumber) {
        self.call = self.call.max(other);
    }

    fn end_before(&mut self, other: EventNumber) {
        self.until = Some(self.end().min(other)).filter(|end| *end < EventNumber::MAX);
    }
}

/// What happened to accounts that are always read together; in the order of calls.
pub(super) struct Bank {
    pub transfers: Vec<(Span, Transfer)>,
    pub reads: Vec<(Span, Vec<i64>)>,
    /// The balances at the start, where they are known.
    pub initial: Option<Vec<i64>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Deed {
    Transfer(usize),
    Read(usize),
}

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Finding {
    /// An order that explains the balances.
    Order(Vec<Deed>),
    /// No choice of transfers explains this read.
    Wrong(usize),
}

/// How many choices are tried at each read, at first and where the others have told no more.
pub(super) const EFFORTS: [u32; 2] = [1_000, 10_000];
/// How much is tried in all, before it is left to a search.
const PATIENCE: u64 = 60_000_000;
/// How much may be known of all reads, in words.
const ROOM: usize = 1 << 24;

/// What a read has had.
pub(super) struct View {
    /// The transfers that were open while it was.
    open: Vec<usize>,
    /// The words of bits in which these are: all transfers in earlier ones came before the read, none in later ones.
    words: Range<usize>,
    came: Vec<u64>,
    doubted: Vec<u64>,
    /// How many are doubted.
    free: usize,
    /// What it shows beyond what came.
    unexplained: Vec<i64>,
    /// How often it did not fit.
    pub weight: u32,
}

pub(super) struct Sums<'b> {
    bank: &'b Bank,
    /// As narrow as what is known makes them.
    pub transfers: Vec<Span>,
    pub reads: Vec<Span>,
    pub views: Vec<View>,
    /// The transfers that change anything, as bits.
    moving: Vec<u64>,
    /// Of each transfer, the reads that it was open with.
    beside: Vec<Vec<usize>>,
    /// Of each read, the first that had not returned when it was called.
    since: Vec<usize>,
    /// The read that all others are compared with, where the balances at the start are not known.
    pub base: Option<usize>,
    /// What has a narrower span than when that was followed, and the span then.
    narrowed: BTreeMap<Deed, Span>,
    /// The reads of which more is known than when they were compared with others, and than when their choices were looked at.
    told: BTreeSet<usize>,
    unsure: BTreeSet<usize>,
    /// What can be taken back, the latest last.
    changes: Vec<Change>,
}

enum Change {
    Transfer(usize, Span),
    Read(usize, Span),
    Told(Claim),
}

/// Whether a transfer came before a read.
#[derive(Clone, Copy)]
pub(super) struct Claim {
    pub read: usize,
    pub transfer: usize,
    pub came: bool,
}

pub(super) enum Stop {
    /// Nothing explains this read.
    Wrong(usize),
    TooLong,
}

/// What may still be tried.
pub(super) struct Patience<'k> {
    left: u64,
    keep_going: &'k mut dyn FnMut() -> bool,
}

impl Patience<'_> {
    pub fn spend(&mut self, tries: usize) -> Result<(), Stop> {
        self.left = self.left.saturating_sub(tries as u64);
        if self.left > 0 && (self.keep_going)() { Ok(()) } else { Err(Stop::TooLong) }
    }
}

/// What can be told without a search, if anything can.
pub(super) fn find(bank: &Bank, keep_going: &mut dyn FnMut() -> bool) -> Option<Finding> {
    let mut sums = Sums::new(bank)?;
    let patience = &mut Patience { left: PATIENCE, keep_going };
    match sums.settle(EFFORTS.len(), patience).and_then(|()| sums.guess(patience)) {
        Ok(()) => arrange(bank, sums.start(), &sums.order()).map(Finding::Order),
        Err(Stop::Wrong(read)) => Some(Finding::Wrong(read)),
        Err(Stop::TooLong) => None,
    }
}

fn bit(transfer: usize) -> u64 {
    1 << (transfer % 64)
}

impl View {
    /// The transfers that may have come or not.
    pub fn free(&self) -> impl Iterator<Item = usize> {
        let word = |transfer: usize| self.doubted[transfer / 64 - self.words.start];
        self.open.iter().copied().filter(move |&transfer| word(transfer) & bit(transfer) != 0)
    }

    pub fn is_free(&self) -> bool {
        self.free > 0
    }

    /// Those that came, and those that are doubted, of some of the words.
    fn part(&self, words: Range<usize>) -> (&[u64], &[u64]) {
        let places = words.start - self.words.start..words.end - self.words.start;
        (self.came.get(places.clone()).unwrap_or_default(), self.doubted.get(places).unwrap_or_default())
    }

    /// Notes whether a transfer came, or forgets it again.
    fn turn(&mut self, transfer: usize, came: bool, moves: Transfer) {
        let place = transfer / 64 - self.words.start;
        self.doubted[place] ^= bit(transfer);
        let is_free = self.doubted[place] & bit(transfer) != 0;
        self.free = if is_free { self.free + 1 } else { self.free - 1 };
        if came {
            self.came[place] ^= bit(transfer);
            (if is_free { moves } else { moves.turned() }).perform(&mut self.unexplained);
        }
    }
}

impl<'b> Sums<'b> {
    /// None if there is too much to know.
    fn new(bank: &'b Bank) -> Option<Sums<'b>> {
        let (transfers, reads) = (&bank.transfers, &bank.reads);
        let all: Vec<usize> = (0..transfers.len()).filter(|&transfer| transfers[transfer].1.matters()).collect();
        let mut moving = vec![0; transfers.len().div_ceil(64)];
        all.iter().for_each(|&transfer| moving[transfer / 64] |= bit(transfer));
        let returned = all.iter().copied().sorted_by_key(|&transfer| transfers[transfer].0.end()).collect_vec();
        let (mut returned, mut called) = (returned.into_iter().peekable(), all.into_iter().peekable());
        // What returned before a read was called: as bits, and what it moved.
        let mut done = vec![0; moving.len()];
        let mut moved = vec![0; reads.first().map_or(0, |(_, seen)| seen.len())];
        let mut open: Vec<usize> = Vec::new();
        let mut beside = vec![Vec::new(); transfers.len()];
        let (mut views, mut room, mut since) = (Vec::new(), ROOM, Vec::new());
        for (place, (read, seen)) in reads.iter().enumerate() {
            while let Some(transfer) = returned.next_if(|&transfer| transfers[transfer].0.end() < read.call) {
                transfers[transfer].1.perform(&mut moved);
                done[transfer / 64] |= bit(transfer);
            }
            open.extend(std::iter::from_fn(|| called.next_if(|&transfer| transfers[transfer].0.call < read.end())));
            open.retain(|&transfer| transfers[transfer].0.end() > read.call);
            let first = since.last().copied().unwrap_or_default();
            since.push((first..place).find(|&other| reads[other].0.end() >= read.call).unwrap_or(place));
            let here = open.iter().copied().filter(|&transfer| transfers[transfer].0.call < read.end());
            let here: Vec<usize> = here.collect();
            let next = transfers.partition_point(|(span, _)| span.call < read.end());
            let words = here.first().unwrap_or(&next) / 64..next.div_ceil(64);
            room = room.checked_sub(2 * (here.len() + words.len()))?;
            let mut doubted = vec![0; words.len()];
            for &transfer in &here {
                doubted[transfer / 64 - words.start] |= bit(transfer);
                beside[transfer].push(place);
            }
            let came = done[words.clone()].to_vec();
            let unexplained = seen.iter().zip(&moved).map(|(seen, moved)| seen - moved).collect();
            views.push(View { free: here.len(), open: here, words, came, doubted, unexplained, weight: 0 });
        }
        let quietest = (0..views.len()).min_by_key(|&read| views[read].open.len());
        Some(Sums {
            bank,
            transfers: transfers.iter().map(|(span, _)| *span).collect(),
            reads: reads.iter().map(|(span, _)| *span).collect(),
            moving,
            beside,
            base: quietest.filter(|_| bank.initial.is_none()),
            since,
            narrowed: reads.iter().enumerate().map(|(read, (span, _))| (Deed::Read(read), *span)).collect(),
            told: (0..views.len()).collect(),
            unsure: (0..views.len()).collect(),
            views,
            changes: Vec::new(),
        })
    }

    /// Of a word of transfers, those that came before a read and those that may have.
    fn word(&self, read: usize, word: usize) -> (u64, u64) {
        let View { words, came, doubted, .. } = &self.views[read];
        match word {
            _ if word < words.start => (self.moving[word], 0),
            _ if word < words.end => (came[word - words.start], doubted[word - words.start]),
            _ => (0, 0),
        }
    }

    /// Whether a transfer came before a read, as far as that is known.
    fn came(&self, read: usize, transfer: usize) -> Option<bool> {
        let (came, doubted) = self.word(read, transfer / 64);
        (doubted & bit(transfer) == 0).then_some(came & bit(transfer) != 0)
    }

    pub fn tell(&mut self, claim: Claim) -> Result<(), Stop> {
        let Claim { read, transfer, came } = claim;
        match self.came(read, transfer) {
            Some(known) if known != came => return Err(Stop::Wrong(read)),
            Some(_) => return Ok(()),
            None => {}
        }
        self.views[read].turn(transfer, came, self.bank.transfers[transfer].1);
        self.changes.push(Change::Told(claim));
        self.told.insert(read);
        if self.base == Some(read) {
            self.unsure = (0..self.reads.len()).collect();
        }
        self.unsure.insert(read);
        self.narrow(claim)
    }

    /// What [`Sums::undo`] needs to come back here, once all is settled.
    pub fn mark(&self) -> usize {
        self.changes.len()
    }

    pub fn undo(&mut self, mark: usize) {
        for change in self.changes.drain(mark..).rev() {
            match change {
                Change::Transfer(transfer, span) => self.transfers[transfer] = span,
                Change::Read(read, span) => self.reads[read] = span,
                Change::Told(Claim { read, transfer, came }) => {
                    self.views[read].turn(transfer, came, self.bank.transfers[transfer].1);
                }
            }
        }
        self.narrowed.clear();
        self.told.clear();
        self.unsure.clear();
    }

    /// Follows what one read tells to the others, until none tells more.
    pub fn settle(&mut self, efforts: usize, patience: &mut Patience<'_>) -> Result<(), Stop> {
        for effort in &EFFORTS[..efforts] {
            if *effort > EFFORTS[0] {
                self.unsure = (0..self.reads.len()).filter(|&read| self.views[read].is_free()).collect();
            }
            loop {
                if let Some((deed, before)) = self.narrowed.pop_first() {
                    self.follow(deed, before, patience)?;
                } else if let Some(read) = self.told.pop_first() {
                    patience.spend(self.views[read].words.len())?;
                    self.nest(read)?;
                } else if let Some(read) = self.unsure.pop_first() {
                    let (need, open) = self.difference(read);
                    let choices = Choices::new(need, open, *effort);
                    patience.spend((*effort - choices.left()) as usize + self.views[read].open.len())?;
                    if choices.is_wrong() {
                        return Err(Stop::Wrong(read));
                    }
                    choices.forced().try_for_each(|claim| self.tell(claim))?;
                } else {
                    break;
                }
            }
        }
        Ok(())
    }

    /// What follows from a narrower span.
    fn follow(&mut self, deed: Deed, before: Span, patience: &mut Patience<'_>) -> Result<(), Stop> {
        match deed {
            Deed::Transfer(transfer) => {
                let now = self.transfers[transfer];
                // Only what happened at the times that are no longer its own.
                for (from, to) in [(before.call, now.call), (now.end(), before.end())] {
                    if from < to {
                        let near = self.reads_in(from, to);
                        let place = |read| self.beside[transfer].partition_point(|other| *other < read);
                        let places = place(near.start)..place(near.end);
                        patience.spend(places.len() / 8)?;
                        places.into_iter().try_for_each(|place| self.meet(self.beside[transfer][place], transfer))?;
                    }
                }
                Ok(())
            }
            Deed::Read(read) => {
                patience.spend(self.views[read].open.len() / 8)?;
                (0..self.views[read].open.len()).try_for_each(|place| self.meet(read, self.views[read].open[place]))
            }
        }
    }

    /// All reads that were open at some time between two, and perhaps others.
    fn reads_in(&self, from: EventNumber, to: EventNumber) -> Range<usize> {
        let called = |before: EventNumber| self.bank.reads.partition_point(|(span, _)| span.call < before);
        let last = called(from).saturating_sub(1);
        self.since.get(last).copied().unwrap_or_default()..called(to.saturating_add(1))
    }

    /// What the times of a read and a transfer say of which came first, and what that says of the times.
    fn meet(&mut self, read: usize, transfer: usize) -> Result<(), Stop> {
        let (span, other) = (self.reads[read], self.transfers[transfer]);
        match self.came(read, transfer) {
            Some(came) => self.narrow(Claim { read, transfer, came }),
            None if other.end() < span.call => self.tell(Claim { read, transfer, came: true }),
            None if other.call > span.end() => self.tell(Claim { read, transfer, came: false }),
            None => Ok(()),
        }
    }

    /// What came before a read ends before it does, and what did not begins after it.
    fn narrow(&mut self, Claim { read, transfer, came }: Claim) -> Result<(), Stop> {
        let (mut span, mut other) = (self.reads[read], self.transfers[transfer]);
        let (earlier, later) = if came { (&mut other, &mut span) } else { (&mut span, &mut other) };
        earlier.end_before(later.end());
        later.begin_after(earlier.call);
        if earlier.call > earlier.end() || later.call > later.end() {
            return Err(Stop::Wrong(read));
        }
        if other != self.transfers[transfer] {
            let before = std::mem::replace(&mut self.transfers[transfer], other);
            self.changes.push(Change::Transfer(transfer, before));
            self.narrowed.entry(Deed::Transfer(transfer)).or_insert(before);
        }
        if span != self.reads[read] {
            let before = std::mem::replace(&mut self.reads[read], span);
            self.changes.push(Change::Read(read, before));
            self.narrowed.entry(Deed::Read(read)).or_insert(before);
        }
        Ok(())
    }

    /// Of two reads the later has had all that the earlier has.
    fn nest(&mut self, read: usize) -> Result<(), Stop> {
        let reads = &self.bank.reads;
        let span = reads[read].0;
        let earlier = (self.since[read]..read).rev().filter(|&other| reads[other].0.end() > span.call);
        let later = (read + 1..reads.len()).take_while(|&other| reads[other].0.call < span.end());
        for other in earlier.chain(later) {
            let (here, there) = (&self.views[read].words, &self.views[other].words);
            let words = here.start.min(there.start)..here.end.max(there.end);
            let (first, second) = match (self.has_more(other, read), self.has_more(read, other)) {
                (true, true) => return Err(Stop::Wrong(read)),
                (true, false) => (read, other),
                (false, true) => (other, read),
                (false, false) => continue,
            };
            for word in words {
                let ((early, open), (late, doubted)) = (self.word(first, word), self.word(second, word));
                let claims = [(second, true, early & doubted), (first, false, open & !late & !doubted)];
                for (read, came, transfers) in claims {
                    for transfer in ones(word..word + 1, |_| transfers) {
                        self.tell(Claim { read, transfer, came })?;
                    }
                }
            }
        }
        Ok(())
    }

    /// Whether something came before one read that certainly did not come before another.
    fn has_more(&self, one: usize, other: usize) -> bool {
        let (here, there) = (&self.views[one], &self.views[other]);
        let first = here.words.start.max(there.words.start);
        let last = here.words.end.min(there.words.end).max(first);
        let more = |word: usize| {
            let ((came, _), (others, doubted)) = (self.word(one, word), self.word(other, word));
            came & !others & !doubted
        };
        let (came, _) = here.part(first..last);
        let (others, doubted) = there.part(first..last);
        let both = came.iter().zip(others).zip(doubted);
        // Without a way out, so that many words are compared at once.
        both.fold(0, |all, ((came, others), doubted)| all | came & !others & !doubted) != 0
            || (here.words.start.min(there.words.start)..first).any(|word| more(word) != 0)
            || (last..here.words.end.max(there.words.end)).any(|word| more(word) != 0)
    }

    /// The balances at the start, as far as they are known.
    fn start(&self) -> &[i64] {
        let read = self.base.map(|base| &self.views[base].unexplained);
        self.bank.initial.as_ref().or(read).map_or(&[], |balances| balances)
    }

    /// What a read shows beyond the balances at the start, or beyond the read that stands for them, and what may make up for it.
    pub fn difference(&self, read: usize) -> (Vec<i64>, Vec<Open>) {
        let need = self.views[read].unexplained.iter().zip(self.start()).map(|(seen, start)| seen - start).collect();
        let sites = match self.base {
            None => vec![(read, false)],
            Some(base) if base != read => vec![(read, false), (base, true)],
            // A read says nothing of itself.
            Some(_) => Vec::new(),
        };
        let mut open = Vec::new();
        for (site, turned) in sites {
            open.extend(self.views[site].free().map(|transfer| {
                let (span, moves) = self.bank.transfers[transfer];
                Open::new((site, transfer), span, if turned { moves.turned() } else { moves })
            }));
        }
        (need, open)
    }

    /// Everything as early as it can be: of what can be at once, the reads with the fewest transfers come first.
    fn order(&self) -> Vec<Deed> {
        let count = |view: &View| {
            let earlier = self.moving[..view.words.start].iter();
            earlier.chain(&view.came).map(|word| word.count_ones()).sum::<u32>()
        };
        let counts: Vec<u32> = self.views.iter().map(count).collect();
        let stage = |transfer: usize| {
            let later = self.beside[transfer].iter().filter(|&&read| self.came(read, transfer) == Some(true));
            later.map(|&read| counts[read]).min().unwrap_or(u32::MAX)
        };
        let done = (0..self.transfers.len()).filter(|&transfer| self.transfers[transfer].until.is_some());
        let transfers =
            done.map(|transfer| (self.transfers[transfer].call, stage(transfer), 0, Deed::Transfer(transfer)));
        let reads = (0..self.reads.len()).map(|read| (self.reads[read].call, counts[read], 1, Deed::Read(read)));
        let deeds = transfers.chain(reads).sorted_by_key(|&(call, stage, kind, _)| (call, stage, kind)).collect_vec();
        deeds.into_iter().map(|(.., deed)| deed).collect()
    }
}

impl Transfer {
    pub fn matters(&self) -> bool {
        self.from != self.to && self.amount != 0
    }

    pub fn turned(self) -> Transfer {
        Transfer { from: self.to, to: self.from, ..self }
    }

    pub fn perform(&self, balances: &mut [i64]) {
        balances[self.from] -= self.amount;
        balances[self.to] += self.amount;
    }
}
