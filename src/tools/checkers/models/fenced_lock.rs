//! Locks with fencing tokens. Each grant of a lock has a higher token than all earlier grants, and no write has a lower token
//! than an earlier write. Mutual exclusion is not checked: a lease may expire unnoticed, and then only the tokens are safe.

use litemap::LiteMap;
use text::{Diagnostic, text};

use super::incremental::ParseOp;
use super::recorded::{RecordedOp, partition};
use crate::history::History;
use crate::model::{CheckCase, Model, TimedOp};
use crate::value::Value;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Op {
    lock: Value,
    token: i64,
    is_write: bool,
}

/// The highest token of a lock that was granted, and the highest used in a write.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct HighestTokens {
    granted: i64,
    written: i64,
}

pub(super) struct FencedLock;

impl Model for FencedLock {
    type Op = Op;
    type State = LiteMap<Value, HighestTokens>;

    fn initial(&self) -> Self::State {
        LiteMap::new()
    }

    fn step(&self, state: &Self::State, op: &Op) -> Option<Self::State> {
        let mut next = state.clone();
        let highest = next.entry(op.lock.clone()).or_insert(HighestTokens { granted: i64::MIN, written: i64::MIN });
        let fits = if op.is_write { op.token >= highest.written } else { op.token > highest.granted };
        *(if op.is_write { &mut highest.written } else { &mut highest.granted }) = op.token;
        fits.then_some(next)
    }

    fn is_read_only(&self, _op: &Op) -> bool {
        false
    }

    fn priority(&self, op: &Op) -> u64 {
        op.token.cast_unsigned() ^ 1 << 63
    }
}

const USAGE_HINT: &str = "the fenced-lock model supports acquire and write, which return [lock token], and release";

impl ParseOp for FencedLock {
    fn parse_op(recorded: &RecordedOp) -> Option<(Value, Op)> {
        parse_op(recorded).ok()?.map(|op| (op.lock.clone(), op))
    }
}

pub(super) fn build_case(history: &History) -> Result<CheckCase<FencedLock>, Diagnostic> {
    let partitions = partition(history, |recorded| Ok(parse_op(recorded)?.map(|op| (op.lock.clone(), op))))?;
    Ok(CheckCase { model: FencedLock, partitions })
}

/// Finds the operation whose token contradicts the culprit's: a grant of the same token, or an earlier grant or write with a
/// higher one. Returns its index, its token, and whether it is a write.
pub(super) fn find_rival(history: &History, culprit: u32) -> Option<(u32, i64, bool)> {
    let partitions = build_case(history).ok()?.partitions;
    let timed_ops =
        partitions.iter().find(|timed_ops| timed_ops.iter().any(|timed_op| timed_op.operation == culprit))?;
    let failing = timed_ops.iter().find(|timed_op| timed_op.operation == culprit)?;
    let is_rival = |other: &&TimedOp<Op>| {
        let is_before = other.ret.is_some_and(|ret| ret < failing.call);
        let is_same = !failing.op.is_write && other.op.token == failing.op.token;
        other.op.is_write == failing.op.is_write
            && other.operation != culprit
            && (is_same || is_before && other.op.token > failing.op.token)
    };
    let rival = timed_ops.iter().filter(is_rival).max_by_key(|timed_op| timed_op.op.token)?;
    Some((rival.operation, rival.op.token, rival.op.is_write))
}

fn parse_op(recorded: &RecordedOp) -> Result<Option<Op>, Diagnostic> {
    let is_write = match &*recorded.operation.function {
        "acquire" | "lock" => false,
        "write" => true,
        "release" | "unlock" => return Ok(None),
        _ => return Err(recorded.unknown_function(USAGE_HINT)),
    };
    let Some(output) = recorded.output else { return Ok(None) };
    match output.as_pair() {
        Some((lock, Value::Int(token))) => Ok(Some(Op { lock: lock.clone(), token: *token, is_write })),
        _ => Err(recorded.error(text!("expected [lock token], found {output}"), USAGE_HINT)),
    }
}
