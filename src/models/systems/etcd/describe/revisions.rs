//! The operations of a run with external clients, in the format of the checker's MVCC model.

use checker_types::{Assumptions, ConsistencyModel, ModelKind, Value};
use describe::{CheckerOp, Guarantee};
use machines::Bytes;
use raft::Call;
use sim::World;
use sim::fingerprint::hash_of;

use crate::store::{
    Compare, Delete, Deletion, KeyValue, Keys, Operand, Operator, Put, Range, RangeEnd, RangeResult, Request,
    ResponseBody, Selection, SortOrder, SortTarget,
};
use crate::{Etcd, Operation, Outcome};

/// A longer value is replaced by its hash.
const MAX_VALUE_BYTES: usize = 32;

/// Linearizability, for external clients of one cluster. Service instances write keys outside of the history.
pub fn guarantee(world: &World<Etcd>) -> Option<Guarantee> {
    let config = world.config();
    let has_instances = config.services.initial_instances + config.services.standby > 0;
    let applies = config.external_clients > 0 && !config.raft.has_two_clusters && !has_instances;
    (applies && world.ghost().history_break.is_none()).then(|| Guarantee {
        model: ModelKind::Mvcc,
        consistency: ConsistencyModel::Linearizable,
        assumptions: Assumptions::default(),
    })
}

pub fn guarantee_voided(world: &World<Etcd>) -> Option<&'static str> {
    world.ghost().history_break.filter(|_| world.config().external_clients > 0)
}

/// Converts the linearizable operations on keys. Serializable reads may be stale, so they are left out.
pub fn checker_op(operation: &Operation, outcome: Option<&Outcome>) -> Option<CheckerOp> {
    let request = match operation {
        Operation::Call(Call::Execute(request)) => request,
        // A simulated client does not report the requests of its recipes, so they stay indeterminate.
        Operation::Lock(name) | Operation::Campaign(name) if outcome.is_none() => {
            return Some(recipe("lock", [&name[..], b"/"].concat().into()));
        }
        Operation::Register(prefix) if outcome.is_none() => return Some(recipe("register", prefix.clone())),
        _ => return None,
    };
    let function = match request {
        Request::Range(_) => "get",
        Request::Put(_) => "put",
        Request::Delete(_) => "del",
        Request::Txn { .. } => "txn",
        _ => return None,
    };
    let mut steps = Vec::new();
    let Some(Outcome::Store(response)) = outcome else {
        list_possible_writes(request, &mut steps);
        return Some(CheckerOp { function, value: Value::list(steps) });
    };
    let writes = count_writes(request, &response.body);
    let before = response.revision - u64::from(writes > 0);
    Steps { steps: &mut steps, before, after: response.revision, writes, writes_done: 0 }.add(request, &response.body);
    Some(CheckerOp { function, value: Value::list([number(response.revision), Value::list(steps)]) })
}

fn recipe(function: &'static str, prefix: Bytes) -> CheckerOp {
    CheckerOp { function, value: Value::list([step("change", bounds(&Keys::with_prefix(prefix)))]) }
}

fn number(revision: u64) -> Value {
    Value::Int(revision.cast_signed())
}

/// Each byte becomes one character, which keeps the order of keys.
fn key_text(key: &[u8]) -> Value {
    Value::text(&key.iter().copied().map(char::from).collect::<String>())
}

fn value_text(value: &Bytes) -> Value {
    if value.len() <= MAX_VALUE_BYTES { key_text(value) } else { number(hash_of(value)) }
}

fn step(name: &str, arguments: impl IntoIterator<Item = Value>) -> Value {
    Value::list([Value::Symbol(name.into())].into_iter().chain(arguments))
}

/// The first key after this one.
fn successor(key: &[u8]) -> Value {
    key_text(&[key, &[0]].concat())
}

fn bounds(Keys { key, end }: &Keys) -> [Value; 2] {
    let end = match end {
        RangeEnd::Exact => successor(key),
        RangeEnd::Prefix => match key.iter().rposition(|byte| *byte < 0xff) {
            Some(last) => key_text(&[&key[..last], &[key[last] + 1]].concat()),
            None => Value::Nil,
        },
        RangeEnd::FromKey => Value::Nil,
        RangeEnd::Before(end) => key_text(end),
    };
    [key_text(key), end]
}

fn put_step(put: &Put) -> Value {
    let value = if put.ignore_value { Value::Nil } else { value_text(&put.value) };
    step("put", [key_text(&put.key), value, Value::Bool(put.lease.is_some() || put.ignore_lease)])
}

fn list_possible_writes(request: &Request, steps: &mut Vec<Value>) {
    match request {
        Request::Put(put) => steps.push(put_step(put)),
        Request::Delete(Delete { keys, .. }) => steps.push(step("delete", bounds(keys))),
        Request::Txn { then, otherwise, .. } => {
            then.iter().chain(otherwise).for_each(|inner| list_possible_writes(inner, steps));
        }
        _ => {}
    }
}

/// The number of puts, and of deletes that removed a key.
fn count_writes(request: &Request, body: &ResponseBody) -> u64 {
    match (request, body) {
        (Request::Put(_), _) | (_, ResponseBody::Deleted(Deletion { count: 1.., .. })) => 1,
        (Request::Txn { then, otherwise, .. }, ResponseBody::Txn { succeeded, responses }) => {
            let branch = if *succeeded { then } else { otherwise };
            branch.iter().zip(responses).map(|(inner, body)| count_writes(inner, body)).sum()
        }
        _ => 0,
    }
}

fn pair_value(pair: &KeyValue, has_value: bool) -> Value {
    let value = if has_value { value_text(&pair.value) } else { Value::Nil };
    Value::list([key_text(&pair.key), number(pair.mod_revision), value])
}

/// Collects the writes and reads of a successful request.
struct Steps<'a> {
    steps: &'a mut Vec<Value>,
    /// The store's revisions around the request.
    before: u64,
    after: u64,
    writes: u64,
    writes_done: u64,
}

impl Steps<'_> {
    /// The revision that a read sees now. Between two writes of a transaction, there is none.
    fn current(&self) -> Option<u64> {
        if self.writes_done == 0 { Some(self.before) } else { (self.writes_done == self.writes).then_some(self.after) }
    }

    fn read(&mut self, revision: Option<u64>, [start, end]: [Value; 2], pairs: impl IntoIterator<Item = Value>) {
        if let Some(revision) = revision {
            self.steps.push(step("read", [number(revision), start, end, Value::list(pairs)]));
        }
    }

    fn read_key(&mut self, revision: Option<u64>, key: &[u8], pair: Option<Value>) {
        self.read(revision, [key_text(key), successor(key)], pair);
    }

    fn write(&mut self, step: Value) {
        self.steps.push(step);
        self.writes_done += 1;
    }

    fn add(&mut self, request: &Request, body: &ResponseBody) {
        match (request, body) {
            (Request::Range(range), ResponseBody::Range(result)) => self.add_range(range, result),
            (Request::Put(put), _) => {
                if put.prev_kv {
                    let replaced =
                        if let ResponseBody::Replaced(pair) = body { Some(pair_value(pair, true)) } else { None };
                    self.read_key(self.current(), &put.key, replaced);
                }
                self.write(put_step(put));
            }
            (Request::Delete(Delete { keys, prev_kv }), ResponseBody::Deleted(Deletion { count, previous })) => {
                if *count == 0 || *prev_kv {
                    self.read(self.current(), bounds(keys), previous.iter().map(|pair| pair_value(pair, true)));
                } else if keys.end == RangeEnd::Exact {
                    let existing = Value::list([key_text(&keys.key), Value::Nil, Value::Nil]);
                    self.read_key(self.current(), &keys.key, Some(existing));
                }
                if *count > 0 {
                    self.write(step("delete", bounds(keys)));
                }
            }
            (Request::Txn { when, then, otherwise }, ResponseBody::Txn { succeeded, responses }) => {
                if *succeeded || when.len() == 1 {
                    when.iter().for_each(|compare| self.add_compare(compare, *succeeded));
                }
                let branch = if *succeeded { then } else { otherwise };
                branch.iter().zip(responses).for_each(|(inner, body)| self.add(inner, body));
            }
            _ => {}
        }
    }

    fn add_range(&mut self, range: &Range, result: &RangeResult) {
        let revision = range.read_revision().or(self.current());
        let mut pairs: Vec<&KeyValue> = result.pairs.iter().collect();
        pairs.sort_unstable_by_key(|pair| &pair.key);
        let values = pairs.iter().map(|pair| pair_value(pair, !range.keys_only));
        let is_unfiltered = range.pick == Selection::All && !range.is_filtered();
        let is_in_key_order = range.sort_by == SortTarget::Key && range.order != Some(SortOrder::Descend);
        match pairs.last() {
            _ if is_unfiltered && result.count == pairs.len() as u64 => {
                self.read(revision, bounds(&range.keys), values)
            }
            Some(last) if is_unfiltered && is_in_key_order => {
                self.read(revision, [key_text(&range.keys.key), successor(&last.key)], values);
            }
            _ => pairs.iter().zip(values).for_each(|(pair, value)| self.read_key(revision, &pair.key, Some(value))),
        }
    }

    /// Adds what the result of a comparison reveals of one key: that it is absent or exists, its mod revision or its
    /// value.
    fn add_compare(&mut self, Compare { keys, operator, operand }: &Compare, holds: bool) {
        let is_zero = matches!(operand, Operand::Create(0) | Operand::Mod(0) | Operand::Version(0));
        let is_equal = match operator {
            _ if keys.end != RangeEnd::Exact => return,
            Operator::Equal => holds,
            Operator::NotEqual if !matches!(operand, Operand::Value(_)) => !holds,
            Operator::Greater if is_zero => !holds,
            _ => return,
        };
        let existing = |modified, value| Some(Value::list([key_text(&keys.key), modified, value]));
        let pair = match (operand, is_equal) {
            (_, true) if is_zero => None,
            (_, false) if is_zero => existing(Value::Nil, Value::Nil),
            (Operand::Mod(revision), true) => existing(Value::Int(*revision), Value::Nil),
            (Operand::Value(value), true) => existing(Value::Nil, value_text(value)),
            (Operand::Create(_) | Operand::Version(_), true) => existing(Value::Nil, Value::Nil),
            _ => return,
        };
        self.read_key(Some(self.before), &keys.key, pair);
    }
}
