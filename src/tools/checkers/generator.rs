//! Generates linearizable histories for tests and benchmarks. Each operation takes effect between its call and its
//! return; one that times out takes effect much later, or never.

use std::collections::BTreeMap;

use machines::key_value::{KeyValue, Op, Response};
use machines::ledger::Ledger;
use machines::mutex::Mutex;
use machines::queue::Queue;

use crate::history::{HistoryEntry, Phase, SourcePosition};
use crate::models::ModelKind;
use crate::value::Value;

/// The shape of a random history.
pub struct HistoryGenerator {
    pub kind: ModelKind,
    pub clients: u64,
    pub operations: u64,
    pub timeout_percent: u64,
    /// The number of registers, keys, accounts or values.
    pub size: u64,
}

#[derive(Default)]
struct ReferenceSystem {
    registers: BTreeMap<Value, Value>,
    store: KeyValue,
    queue: Queue<Value>,
    mutex: Mutex<Value>,
    bank: Ledger<Value>,
    token: i64,
    lists: BTreeMap<Value, Vec<Value>>,
}

enum Client {
    Idle,
    Waiting(&'static str, Value),
    Applied(&'static str, Option<Value>),
}

/// The initial balance of each bank account.
pub const INITIAL_BALANCE: i64 = 50;

impl HistoryGenerator {
    /// Returns a linearizable history, determined by `seed`.
    pub fn generate(&self, seed: u64) -> Vec<HistoryEntry> {
        let rng = &mut XorShift::new(seed);
        let mut system = ReferenceSystem {
            bank: Ledger::new((0..self.size as i64).map(|account| (Value::Int(account), INITIAL_BALANCE))),
            ..ReferenceSystem::default()
        };
        let mut clients: Vec<(i64, Client)> = (0..self.clients as i64).map(|process| (process, Client::Idle)).collect();
        let mut delayed: Vec<(i64, &str, Value)> = Vec::new();
        let mut entries = Vec::new();
        let (mut invoked, mut next_process) = (0, self.clients as i64);
        while invoked < self.operations || clients.iter().any(|(_, client)| !matches!(client, Client::Idle)) {
            if !delayed.is_empty() && rng.chance(3) {
                let (process, function, input) = delayed.swap_remove(rng.below(delayed.len() as u64) as usize);
                system.apply(self.kind, process, function, &input);
            }
            let chosen = rng.below(self.clients) as usize;
            let (process, client) = &mut clients[chosen];
            *client = match std::mem::replace(client, Client::Idle) {
                Client::Idle if invoked == self.operations => Client::Idle,
                Client::Idle => {
                    invoked += 1;
                    let (function, input) = self.random_operation(rng, invoked);
                    entries.push(entry(*process, Phase::Invoke, function, input.clone()));
                    Client::Waiting(function, input)
                }
                Client::Waiting(function, input) if rng.chance(self.timeout_percent) => {
                    if rng.chance(50) {
                        entries.push(entry(*process, Phase::Info, function, Value::Nil));
                    }
                    delayed.push((*process, function, input));
                    *process = next_process;
                    next_process += 1;
                    Client::Idle
                }
                Client::Waiting(function, input) => {
                    Client::Applied(function, system.apply(self.kind, *process, function, &input))
                }
                Client::Applied(function, output) => {
                    let phase = if output.is_some() { Phase::Ok } else { Phase::Fail };
                    entries.push(entry(*process, phase, function, output.unwrap_or_default()));
                    Client::Idle
                }
            };
        }
        entries
    }

    fn random_operation(&self, rng: &mut XorShift, number: u64) -> (&'static str, Value) {
        let choice = rng.below(3);
        match (self.kind, choice) {
            (ModelKind::Register | ModelKind::CasRegister, 0) => ("read", Value::Nil),
            (ModelKind::Register, _) | (ModelKind::CasRegister, 1) => ("write", random_int(rng, self.size)),
            (ModelKind::CasRegister, _) => {
                ("cas", Value::list([random_int(rng, self.size), random_int(rng, self.size)]))
            }
            (ModelKind::MultiRegister, _) => {
                let micro_op = |rng: &mut XorShift| match rng.below(2) {
                    0 => Value::list([Value::text("r"), random_int(rng, self.size), Value::Nil]),
                    _ => Value::list([Value::text("w"), random_int(rng, self.size), random_int(rng, 5)]),
                };
                let micro_ops: Vec<Value> = (0..1 + rng.below(3)).map(|_| micro_op(rng)).collect();
                ("txn", Value::list(micro_ops))
            }
            (ModelKind::KeyValue, 0) => ("get", Value::list([random_int(rng, self.size), Value::Nil])),
            (ModelKind::KeyValue, _) => {
                let function = if rng.chance(10) { "put" } else { "append" };
                (function, Value::list([random_int(rng, self.size), Value::text(&format!("x {number} y"))]))
            }
            (ModelKind::Queue, 0) => ("dequeue", Value::Nil),
            (ModelKind::Queue, _) => ("enqueue", Value::Int(number as i64)),
            (ModelKind::Mutex, 0) => ("release", Value::Nil),
            (ModelKind::Mutex, _) => ("acquire", Value::Nil),
            (ModelKind::FencedLock, 0) => ("write", Value::Nil),
            (ModelKind::FencedLock, _) => ("acquire", Value::Nil),
            (ModelKind::Bank, 0) => ("read", Value::Nil),
            (ModelKind::Bank, _) => {
                let amount = Value::Int(1 + rng.below(5) as i64);
                let fields =
                    [("from", random_int(rng, self.size)), ("to", random_int(rng, self.size)), ("amount", amount)];
                ("transfer", Value::map(fields.map(|(name, value)| (Value::text(name), value))))
            }
            (ModelKind::Mvcc, _) => unreachable!("the histories of this model come from a simulated store"),
            (ModelKind::Set, 0) => ("read", Value::Nil),
            (ModelKind::Set, _) => ("add", Value::Int(number as i64)),
            (ModelKind::ListAppend, _) => {
                let count = 1 + rng.below(3) as i64;
                let micro_op = |nth| match rng.below(2) {
                    0 => Value::list([Value::text("r"), random_int(rng, self.size), Value::Nil]),
                    _ => Value::list([
                        Value::text("append"),
                        random_int(rng, self.size),
                        Value::Int(number as i64 * 4 + nth),
                    ]),
                };
                ("txn", Value::list((0..count).map(micro_op).collect::<Vec<_>>()))
            }
        }
    }
}

impl ReferenceSystem {
    fn list(&self, key: &Value) -> Value {
        Value::list(self.lists.get(key).into_iter().flatten().cloned())
    }

    /// Applies an operation and returns its output, or `None` if it fails.
    fn apply(&mut self, kind: ModelKind, process: i64, function: &str, input: &Value) -> Option<Value> {
        let register =
            |registers: &BTreeMap<Value, Value>, key: &Value| registers.get(key).cloned().unwrap_or(Value::Int(0));
        let process = Value::Int(process);
        match (kind, function) {
            (ModelKind::Register | ModelKind::CasRegister, "read") => Some(register(&self.registers, &Value::Nil)),
            (ModelKind::Register | ModelKind::CasRegister, "write") => {
                self.registers.insert(Value::Nil, input.clone());
                Some(input.clone())
            }
            (ModelKind::Register | ModelKind::CasRegister, _) => {
                let (from, to) = input.as_pair()?;
                (register(&self.registers, &Value::Nil) == *from).then(|| {
                    self.registers.insert(Value::Nil, to.clone());
                    input.clone()
                })
            }
            (ModelKind::MultiRegister, _) => Some(Value::list(input.as_list()?.iter().map(|micro_op| {
                let Some([function, key, value]) = micro_op.as_list() else {
                    unreachable!("a micro-operation has three parts")
                };
                if value.is_nil() {
                    return Value::list([function.clone(), key.clone(), register(&self.registers, key)]);
                }
                self.registers.insert(key.clone(), value.clone());
                micro_op.clone()
            }))),
            (ModelKind::KeyValue, function) => {
                let (key, value) = input.as_pair()?;
                let store_key = key.to_string().into();
                let text = value.as_name().unwrap_or_default().into();
                let output = self.store.apply(&match function {
                    "get" => Op::Get { key: store_key },
                    "put" => Op::Put { key: store_key, value: text },
                    _ => Op::Append { key: store_key, value: text },
                });
                match output {
                    Response::Value(text) => Some(Value::list([key.clone(), Value::Text(text)])),
                    Response::Absent => Some(Value::list([key.clone(), Value::text("")])),
                    _ => Some(input.clone()),
                }
            }
            (ModelKind::Queue, "enqueue") => {
                self.queue.enqueue(input.clone());
                Some(input.clone())
            }
            (ModelKind::Queue, _) => Some(self.queue.dequeue().unwrap_or_default()),
            (ModelKind::Mutex, "acquire") => self.mutex.acquire(process).then_some(Value::Nil),
            (ModelKind::Mutex, _) => self.mutex.release(&process).then_some(Value::Nil),
            (ModelKind::FencedLock, function) => {
                self.token += i64::from(function == "acquire");
                Some(Value::list([Value::Nil, Value::Int(self.token)]))
            }
            (ModelKind::Bank, "read") => {
                let balances = self.bank.balances();
                Some(Value::map(balances.map(|(account, balance)| (account.clone(), Value::Int(balance)))))
            }
            (ModelKind::Bank, _) => {
                let field = |name| input.field(name);
                self.bank.transfer(field("from")?, field("to")?, field("amount")?.as_int()?).then(|| input.clone())
            }
            (ModelKind::Set, "read") => Some(self.list(&Value::Nil)),
            (ModelKind::Set, _) => {
                self.lists.entry(Value::Nil).or_default().push(input.clone());
                Some(input.clone())
            }
            (ModelKind::ListAppend, _) => Some(Value::list(input.as_list()?.iter().map(|micro_op| {
                let Some([function, key, value]) = micro_op.as_list() else {
                    unreachable!("a micro-operation has three parts")
                };
                if value.is_nil() {
                    return Value::list([function.clone(), key.clone(), self.list(key)]);
                }
                self.lists.entry(key.clone()).or_default().push(value.clone());
                micro_op.clone()
            }))),
            (ModelKind::Mvcc, _) => None,
        }
    }
}

/// Changes a late result so that the history is no longer linearizable, for example by making a read stale.
///
/// # Panics
/// If the history has too few reads.
pub fn corrupt(kind: ModelKind, mut entries: Vec<HistoryEntry>) -> Vec<HistoryEntry> {
    let read = match kind {
        ModelKind::KeyValue => "get",
        ModelKind::Queue => "dequeue",
        ModelKind::MultiRegister | ModelKind::ListAppend => "txn",
        ModelKind::Mutex | ModelKind::FencedLock => "acquire",
        _ => "read",
    };
    let reads: Vec<usize> =
        (0..entries.len()).filter(|&at| entries[at].phase == Phase::Ok && &*entries[at].function == read).collect();
    if kind == ModelKind::Mutex {
        let at = *reads.last().expect("the history has an acquire");
        let again = HistoryEntry { process: Value::Int(-1), ..entries[at].clone() };
        entries.push(HistoryEntry { phase: Phase::Invoke, ..again.clone() });
        entries.push(again);
        return entries;
    }
    if matches!(kind, ModelKind::Register | ModelKind::CasRegister) {
        entries[*reads.last().expect("the history has a read")].value = Value::Int(77);
        return entries;
    }
    let key = |at: usize| (kind == ModelKind::KeyValue).then(|| entries[at].value.as_pair().expect("a key").0.clone());
    for pair in (reads.len() / 2 + 20..reads.len()).rev() {
        let (early, late) = (reads[pair - 20], reads[pair]);
        if key(early) == key(late) && entries[early].value != entries[late].value && read != "txn" {
            entries[late].value = entries[early].value.clone();
            return entries;
        }
        if let Some([only]) = entries[late].value.as_list()
            && let Some([function, key, _]) = only.as_list()
            && function.as_name() == Some("r")
        {
            let bogus = if kind == ModelKind::ListAppend { Value::list([Value::Int(77)]) } else { Value::Int(77) };
            entries[late].value = Value::list([Value::list([function.clone(), key.clone(), bogus])]);
            return entries;
        }
    }
    panic!("the history has no read to corrupt")
}

/// Generates a history of one register whose clients call again as soon as they get a response. Most clients have an
/// operation in flight at any time, and most writes are overwritten unread.
pub fn contended_register(clients: u64, operations: u64, timeout_percent: u64, seed: u64) -> Vec<HistoryEntry> {
    let rng = &mut XorShift::new(seed);
    let mut state = Value::Int(0);
    let mut open: Vec<Option<(&str, Value, bool)>> = vec![None; clients as usize];
    let mut entries = Vec::new();
    let mut called = 0;
    while called < operations {
        let client = rng.below(clients);
        let process = client as i64;
        match &mut open[client as usize] {
            none @ None => {
                called += 1;
                let value = if rng.chance(50) { Value::Nil } else { random_int(rng, 70) };
                let function = if value.is_nil() { "read" } else { "write" };
                entries.push(entry(process, Phase::Invoke, function, value.clone()));
                *none = Some((function, value, false));
            }
            Some((function, value, done @ false)) => {
                *done = true;
                match *function {
                    "read" => value.clone_from(&state),
                    _ => state.clone_from(value),
                }
            }
            some @ Some(_) => {
                let (function, value, _) = some.take().expect("checked above");
                let phase = if rng.below(100) < timeout_percent { Phase::Info } else { Phase::Ok };
                entries.push(entry(process, phase, function, value));
            }
        }
    }
    entries
}

/// A small xorshift random number generator.
pub struct XorShift(u64);

impl XorShift {
    pub fn new(seed: u64) -> XorShift {
        XorShift(seed.wrapping_mul(0x9e37_79b9_7f4a_7c15) | 1)
    }

    /// Returns a number in `0..end`.
    pub fn below(&mut self, end: u64) -> u64 {
        self.0 ^= self.0 << 13;
        self.0 ^= self.0 >> 7;
        self.0 ^= self.0 << 17;
        (self.0 >> 11) % end
    }

    pub fn chance(&mut self, percent: u64) -> bool {
        self.below(100) < percent
    }
}

pub fn random_int(rng: &mut XorShift, end: u64) -> Value {
    Value::Int(rng.below(end) as i64)
}

/// Builds an entry without a time or source position.
pub fn entry(process: i64, phase: Phase, function: &str, value: Value) -> HistoryEntry {
    let process = Value::Int(process);
    HistoryEntry { process, phase, function: function.into(), value, time: None, position: SourcePosition::default() }
}
