//! The operations that are not linearized yet: Wing and Gong's doubly linked list of calls and returns, in event order.
//! An operation is lifted out and put back in constant time, and a bit set records the lifted ones.

/// The node before the first and after the last.
const SENTINEL: u32 = 0;

pub(super) struct PendingList {
    next: Vec<u32>,
    previous: Vec<u32>,
    /// The number of calls before each operation's return.
    called_before: Vec<u32>,
    lifted: Vec<u64>,
    /// The number of leading words of `lifted` that are all ones.
    full_words: usize,
}

fn call_node(index: u32) -> u32 {
    1 + 2 * index
}

fn return_node(index: u32) -> u32 {
    2 + 2 * index
}

impl PendingList {
    /// `intervals` has the call and return of each operation, sorted by call.
    pub fn new(intervals: &[(u32, u32)]) -> PendingList {
        let mut events: Vec<(u32, u32)> = Vec::new();
        for (index, (called, ret)) in intervals.iter().enumerate() {
            events.push((*called, call_node(index as u32)));
            events.push((*ret, return_node(index as u32)));
        }
        events.sort();
        let size = events.len() + 1;
        let mut list = PendingList {
            next: vec![SENTINEL; size],
            previous: vec![SENTINEL; size],
            called_before: vec![0; intervals.len()],
            lifted: vec![0; intervals.len().div_ceil(64)],
            full_words: 0,
        };
        let mut last = SENTINEL;
        let mut calls = 0;
        for (_, entry) in events {
            list.next[last as usize] = entry;
            list.previous[entry as usize] = last;
            last = entry;
            if entry % 2 == 1 {
                calls += 1;
            } else {
                list.called_before[(entry / 2 - 1) as usize] = calls;
            }
        }
        list.previous[SENTINEL as usize] = last;
        list
    }

    /// Fills `calls` with the operations called before the first remaining return, and returns that return's operation.
    pub fn window(&self, calls: &mut Vec<u32>) -> Option<u32> {
        calls.clear();
        let mut entry = self.next[SENTINEL as usize];
        while entry % 2 == 1 {
            calls.push(entry / 2);
            entry = self.next[entry as usize];
        }
        (entry != SENTINEL).then(|| entry / 2 - 1)
    }

    pub fn called_before(&self, index: u32) -> u32 {
        self.called_before[index as usize]
    }

    pub fn is_lifted(&self, index: u32) -> bool {
        self.lifted[index as usize / 64] & (1 << (index % 64)) != 0
    }

    pub fn lift(&mut self, index: u32) {
        for entry in [call_node(index), return_node(index)] {
            let (before, after) = (self.previous[entry as usize], self.next[entry as usize]);
            self.next[before as usize] = after;
            self.previous[after as usize] = before;
        }
        self.lifted[index as usize / 64] |= 1 << (index % 64);
        while self.lifted.get(self.full_words) == Some(&u64::MAX) {
            self.full_words += 1;
        }
    }

    /// Undoes the most recent [`PendingList::lift`] that is still in effect.
    pub fn unlift(&mut self, index: u32) {
        for entry in [return_node(index), call_node(index)] {
            let (before, after) = (self.previous[entry as usize], self.next[entry as usize]);
            self.next[before as usize] = entry;
            self.previous[after as usize] = entry;
        }
        self.lifted[index as usize / 64] &= !(1 << (index % 64));
        self.full_words = self.full_words.min(index as usize / 64);
    }

    /// Appends a compact key for `state` and the lifted set. Only the first `called` operations may be lifted.
    pub fn write_key(&self, state: u32, called: u32, words: &mut Vec<u64>) {
        words.push((self.full_words as u64) << 32 | u64::from(state));
        let end = (called as usize).div_ceil(64).max(self.full_words);
        words.extend_from_slice(&self.lifted[self.full_words..end]);
        while words.len() > 1 && words.last() == Some(&0) {
            words.pop();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::PendingList;

    #[test]
    fn unlift_undoes_lift() {
        // 0: ----   1:   ------   2:       --
        let mut list = PendingList::new(&[(0, 2), (1, 5), (3, 4)]);
        let mut calls = Vec::new();
        assert_eq!((list.window(&mut calls), calls.clone()), (Some(0), vec![0, 1]));
        list.lift(0);
        assert_eq!((list.window(&mut calls), calls.clone()), (Some(2), vec![1, 2]));
        assert_eq!((list.called_before(0), list.called_before(2)), (2, 3));
        list.lift(2);
        assert_eq!((list.window(&mut calls), calls.clone()), (Some(1), vec![1]));
        let mut words = Vec::new();
        list.write_key(7, 3, &mut words);
        assert_eq!(words, [7, 0b101]);
        list.lift(1);
        assert_eq!(list.window(&mut calls), None);
        for index in [1, 2, 0] {
            list.unlift(index);
        }
        assert_eq!((list.window(&mut calls), calls.clone()), (Some(0), vec![0, 1]));
    }
}
