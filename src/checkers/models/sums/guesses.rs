//! Where what is known leaves a choice, one way is followed, and another where that comes to nothing.

use std::cmp::Reverse;

use super::choices::{Choices, Open, room};
use super::deduction::{Claim, EFFORTS, Patience, Stop, Sums, Transfer};
use itertools::Itertools;

/// How many guesses may come to nothing before all are made anew, the first time.
const FIRST_MISTAKES: u32 = 16;
/// How many transfers with unknown outcome may have come between two reads.
const MOST_OPTIONAL: usize = 3;
/// How much is tried to explain a read by them.
const EFFORT: u32 = 100_000;

/// What may explain a read: some of the transfers that were open, and a few of those with unknown outcome.
struct Explaining {
    open: Vec<Open>,
    optional: Vec<(usize, Transfer)>,
    /// What the accounts can lose and gain by the open ones.
    room: Vec<[i64; 2]>,
    left: u32,
    /// How many explanations are passed over, and whether there was any.
    skipped: usize,
    found: bool,
}

impl Sums<'_> {
    /// Chooses until nothing is open.
    pub fn guess(&mut self, patience: &mut Patience<'_>) -> Result<(), Stop> {
        let assumed = self.assume(patience)?;
        match self.choose(patience) {
            Err(Stop::Wrong(_)) if assumed => Err(Stop::TooLong),
            end => end,
        }
    }

    /// Of what has unknown outcome, as little came before each read as explains it, read after read. False if there was
    /// nothing to assume.
    fn assume(&mut self, patience: &mut Patience<'_>) -> Result<bool, Stop> {
        // The one that stands for the start comes first.
        let reads = (0..self.reads.len())
            .sorted_by_key(|&read| (self.base != Some(read), self.reads[read].end()))
            .collect_vec();
        // Which of these had a choice, its explanation by number, and where that began.
        let mut ways: Vec<(usize, usize, usize)> = Vec::new();
        let (mut place, mut tried) = (0, 0);
        while place < reads.len() {
            let read = reads[place];
            let optional: Vec<usize> = self.optional(read).collect();
            let end = if optional.is_empty() {
                Ok(())
            } else if let Some(taken) = self.explanation(read, tried, patience)? {
                ways.push((place, tried, self.mark()));
                let claim = |transfer| Claim { read, transfer, came: taken.contains(&transfer) };
                let told = optional.into_iter().try_for_each(|transfer| self.tell(claim(transfer)));
                told.and_then(|()| self.settle(1, patience))
            } else {
                Err(Stop::Wrong(read))
            };
            (place, tried) = match end {
                Ok(()) => (place + 1, 0),
                Err(Stop::TooLong) => return Err(Stop::TooLong),
                Err(Stop::Wrong(_)) => {
                    let (place, tried, mark) = ways.pop().ok_or(Stop::TooLong)?;
                    self.undo(mark);
                    (place, tried + 1)
                }
            };
        }
        Ok(!ways.is_empty())
    }

    /// What has unknown outcome and may have come before a read.
    fn optional(&self, read: usize) -> impl Iterator<Item = usize> {
        self.views[read].free().filter(|&transfer| self.transfers[transfer].until.is_none())
    }

    /// The transfers with unknown outcome by which a read can be explained: the fewest first, and so many explanations later.
    fn explanation(
        &self,
        read: usize,
        skipped: usize,
        patience: &mut Patience<'_>,
    ) -> Result<Option<Vec<usize>>, Stop> {
        let (mut need, open) = self.difference(read);
        let is_optional = |open: &Open| open.read == read && self.transfers[open.transfer].until.is_none();
        let (some, open): (Vec<Open>, Vec<Open>) = open.into_iter().partition(is_optional);
        let mut optional: Vec<(usize, Transfer)> = Vec::new();
        for Open { transfer, flow, .. } in some {
            if optional.iter().all(|(_, other)| *other != flow) {
                optional.push((transfer, flow));
            }
        }
        let room = room(&open, need.len());
        let mut explaining = Explaining { open, optional, room, left: EFFORT, skipped, found: false };
        let mut most = MOST_OPTIONAL;
        let mut size = 0;
        let mut taken = None;
        while size <= most && taken.is_none() {
            taken = explaining.find(0, size, &mut need);
            size += 1;
            if explaining.found {
                most = most.min(size);
            }
        }
        patience.spend((EFFORT - explaining.left) as usize)?;
        Ok(taken)
    }

    /// Follows one way wherever two seem to fit, and the other where the first comes to nothing. After some mistakes all begins
    /// anew, with the reads that did not fit.
    fn choose(&mut self, patience: &mut Patience<'_>) -> Result<(), Stop> {
        let mut ways: Vec<(usize, Claim)> = Vec::new();
        let (mut mistakes, mut most) = (0, FIRST_MISTAKES);
        while let Some(claim) = self.likely() {
            patience.spend(self.reads.len())?;
            ways.push((self.mark(), claim));
            let mut end = self.tell(claim).and_then(|()| self.settle(1, patience));
            while let Err(Stop::Wrong(wrong)) = end {
                self.views[wrong].weight += 1;
                mistakes += 1;
                let (mark, claim) = ways.pop().ok_or(Stop::Wrong(wrong))?;
                self.undo(mark);
                if mistakes > most
                    && let Some((first, _)) = ways.first()
                {
                    self.undo(*first);
                    ways.clear();
                    (mistakes, most) = (0, most + most / 4);
                    end = Ok(());
                } else {
                    end = self.tell(Claim { came: !claim.came, ..claim }).and_then(|()| self.settle(1, patience));
                }
            }
            end?;
        }
        Ok(())
    }

    /// Of the read that fitted least often, what its times say most clearly.
    fn likely(&self) -> Option<Claim> {
        let free = (0..self.reads.len()).filter(|&read| self.views[read].is_free());
        let read = free.max_by_key(|&read| (self.views[read].weight, Reverse(read)))?;
        let ahead = |transfer: usize| self.reads[read].about() - self.transfers[transfer].about();
        let transfer = self.views[read].free().max_by_key(|&transfer| ahead(transfer).abs())?;
        Some(Claim { read, transfer, came: ahead(transfer) >= 0 })
    }
}

impl Explaining {
    fn find(&mut self, from: usize, size: usize, need: &mut [i64]) -> Option<Vec<usize>> {
        self.left = self.left.saturating_sub(1);
        let missed = need.iter().zip(&self.room).filter(|(need, [loss, gain])| !(-loss..=*gain).contains(need));
        // Each of them makes up for two accounts.
        if self.left == 0 || missed.count() > 2 * size {
            return None;
        }
        if size > 0 {
            return (from..self.optional.len()).find_map(|place| {
                let (transfer, flow) = self.optional[place];
                flow.turned().perform(need);
                let found = self.find(place + 1, size - 1, need);
                flow.perform(need);
                found.map(|others| [others, vec![transfer]].concat())
            });
        }
        let effort = EFFORTS[0].min(self.left);
        let choices = Choices::new(need.to_vec(), self.open.clone(), effort);
        self.left -= effort - choices.left();
        if choices.is_wrong() {
            return None;
        }
        self.found = true;
        let is_new = self.skipped == 0;
        self.skipped = self.skipped.saturating_sub(1);
        is_new.then(Vec::new)
    }
}
