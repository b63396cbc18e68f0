//! Narrows the intervals of operations with the order that reads reveal. If every word is written once, each value of a key
//! exists once, from the write that produced it to the next write. Its reads lie between the two.

use std::collections::BTreeMap;
use std::slice;

use machines::key_value::Word;

use super::append_order::{AppendOrder, WordId};
use crate::history::EventNumber;
use crate::model::TimedOp;

/// An operation's access to its key.
pub(super) enum Access {
    Write(Word),
    Read(Word),
}

/// Narrows the intervals of one key's operations, and sorts them by call again. Does nothing if the reads contradict each
/// other, since that is refuted without a search.
pub(super) fn narrow_intervals<Op>(timed_ops: &mut [TimedOp<Op>], accesses: &[Access], append_order: &AppendOrder) {
    let Some(chains) = append_order.chains() else { return };
    let mut writers: BTreeMap<WordId, usize> = BTreeMap::new();
    let mut readers: BTreeMap<WordId, Vec<usize>> = BTreeMap::new();
    for (access, timed_op) in accesses.iter().zip(0..) {
        match access {
            Access::Write(word) => writers.extend(append_order.word_id(word).map(|word| (word, timed_op))),
            Access::Read(text) => {
                let last = append_order.tokenize(text).and_then(|words| words.last().copied());
                last.into_iter().for_each(|word| readers.entry(word).or_default().push(timed_op));
            }
        }
    }
    for words in chains {
        let stages = words.iter().flat_map(|word| {
            let readers = readers.get(word).map_or(&[][..], Vec::as_slice);
            [writers.get(word).map_or(&[][..], slice::from_ref), readers]
        });
        let stages: Vec<&[usize]> = stages.collect();
        let mut after = 0;
        for stage in &stages {
            let calls = stage.iter().map(|&timed_op| raise_call(&mut timed_ops[timed_op], after));
            after = calls.max().unwrap_or(after);
        }
        let mut before = EventNumber::MAX;
        for stage in stages.iter().rev() {
            let ends = stage.iter().map(|&timed_op| lower_return(&mut timed_ops[timed_op], before));
            before = ends.min().unwrap_or(before);
        }
    }
    timed_ops.sort_by_key(|timed_op| timed_op.call);
}

fn raise_call<Op>(timed_op: &mut TimedOp<Op>, after: EventNumber) -> EventNumber {
    timed_op.call = timed_op.call.max(after);
    timed_op.call
}

/// Also gives an indeterminate write a return: it was read, so it took effect.
fn lower_return<Op>(timed_op: &mut TimedOp<Op>, before: EventNumber) -> EventNumber {
    let ret = timed_op.ret.map_or(before, |ret| ret.min(before));
    timed_op.ret = Some(ret);
    ret
}
