//! Seeded random histories with arbitrary outputs.

use checkers::generator::{XorShift, entry, random_int};
use checkers::history::{History, Phase};
use checkers::models::ModelKind;
use checkers::value::Value;

fn name(rng: &mut XorShift, names: &[&str]) -> Value {
    Value::text(names[rng.below(names.len() as u64) as usize])
}

/// Generates the inputs and outputs of one history.
struct ArbitraryOps {
    kind: ModelKind,
    has_unique_writes: bool,
    calls: u64,
    written: Vec<Value>,
}

impl ArbitraryOps {
    /// Returns a function and its input.
    fn random_input(&mut self, rng: &mut XorShift) -> (&'static str, Value) {
        self.calls += 1;
        match self.kind {
            ModelKind::Register | ModelKind::CasRegister => {
                match rng.below(if self.kind == ModelKind::Register { 2 } else { 3 }) {
                    0 => ("read", Value::Nil),
                    1 => ("write", random_int(rng, 3)),
                    _ => ("cas", Value::list([random_int(rng, 3), random_int(rng, 3)])),
                }
            }
            ModelKind::MultiRegister => match rng.below(6) {
                0 => ("read", Value::Nil),
                1 => ("write", random_map(rng, &["x", "y", "z"].map(Value::text), |rng| random_int(rng, 2))),
                _ => ("txn", random_transaction(rng, &["x", "y", "z"].map(Value::text), |rng| random_int(rng, 2))),
            },
            ModelKind::KeyValue => {
                let key = name(rng, &["x", "x", "y"]);
                match rng.below(7) {
                    0 | 1 => ("get", Value::list([key, Value::Nil])),
                    2 => ("put", Value::list([key, self.word(rng)])),
                    3 | 4 => ("append", Value::list([key, self.word(rng)])),
                    5 => ("cas", Value::list([key, Value::list([self.text(rng), self.word(rng)])])),
                    _ => ("delete", Value::list([key, Value::Nil])),
                }
            }
            ModelKind::Queue => match rng.below(2) {
                0 => (
                    "enqueue",
                    self.record_write(if self.has_unique_writes {
                        Value::Int(self.calls as i64)
                    } else {
                        random_int(rng, 4)
                    }),
                ),
                _ => ("dequeue", Value::Nil),
            },
            ModelKind::Mutex => {
                // A number names no lock, a pair does.
                let lock = match self.has_unique_writes {
                    true => random_int(rng, 3),
                    false => Value::list([name(rng, &["x", "x", "y"]), Value::Nil]),
                };
                (["acquire", "acquire", "release", "release", "inherit"][rng.below(5) as usize], lock)
            }
            ModelKind::FencedLock => (["acquire", "write"][rng.below(2) as usize], Value::Nil),
            ModelKind::Bank => match rng.below(3) {
                0 => ("read", Value::Nil),
                1 => ("txn", random_transaction(rng, &ACCOUNTS, |rng| random_int(rng, 3))),
                _ => {
                    let (from, to) = (random_int(rng, 2), random_int(rng, 2));
                    let fields = [("from", from), ("to", to), ("amount", random_int(rng, 3))];
                    ("transfer", Value::map(fields.map(|(name, value)| (Value::text(name), value))))
                }
            },
            ModelKind::Set => match rng.below(2) {
                0 => (
                    "add",
                    self.record_write(if self.has_unique_writes {
                        Value::Int(self.calls as i64)
                    } else {
                        random_int(rng, 3)
                    }),
                ),
                _ => ("read", Value::Nil),
            },
            ModelKind::Mvcc => unreachable!("the histories of this model come from a simulated store"),
            ModelKind::ListAppend => {
                let micro_op = |nth| {
                    let key = name(rng, &["x", "x", "y"]);
                    if rng.chance(50) {
                        return Value::list([Value::text("r"), key, Value::Nil]);
                    }
                    let element = Value::Int(self.calls as i64 * 4 + nth);
                    self.written.push(Value::list([key.clone(), element.clone()]));
                    Value::list([Value::text("append"), key, element])
                };
                ("txn", Value::list((0..1 + self.calls as i64 % 3).map(micro_op).collect::<Vec<_>>()))
            }
        }
    }

    fn random_output(&self, rng: &mut XorShift, function: &str, input: &Value) -> Value {
        match (self.kind, function) {
            (ModelKind::Register | ModelKind::CasRegister, "read") => {
                if rng.chance(10) {
                    Value::Nil
                } else {
                    random_int(rng, 3)
                }
            }
            (ModelKind::FencedLock, _) => Value::list([name(rng, &["x", "y"]), random_int(rng, 4)]),
            (ModelKind::MultiRegister, "read") => random_map(rng, &["x", "y", "z"].map(Value::text), register_value),
            (ModelKind::MultiRegister | ModelKind::Bank, "txn") => {
                Value::list(input.as_list().unwrap_or_default().iter().map(|micro_op| match micro_op.as_list() {
                    Some([function, key, Value::Nil]) => {
                        let value = if self.kind == ModelKind::Bank { random_int(rng, 3) } else { register_value(rng) };
                        Value::list([function.clone(), key.clone(), value])
                    }
                    _ => micro_op.clone(),
                }))
            }
            (ModelKind::KeyValue, "get") => {
                let key = input.as_pair().expect("a key and nil").0;
                Value::list([key.clone(), self.text(rng)])
            }
            (ModelKind::Queue, "dequeue") => match self.written.len() as u64 {
                written if written > 0 && rng.chance(80) => self.written[rng.below(written) as usize].clone(),
                _ => Value::Nil,
            },
            (ModelKind::Set, "read") => {
                let mut items = self.written.clone();
                items.sort();
                items.dedup();
                items.retain(|_| rng.chance(70));
                Value::list(items)
            }
            (ModelKind::ListAppend, _) => {
                Value::list(input.as_list().unwrap_or_default().iter().map(|micro_op| match micro_op.as_list() {
                    Some([function, key, Value::Nil]) => {
                        Value::list([function.clone(), key.clone(), self.list(rng, key)])
                    }
                    _ => micro_op.clone(),
                }))
            }
            (ModelKind::Bank, "read") => random_map(rng, &ACCOUNTS, |rng| random_int(rng, 4)),
            _ => input.clone(),
        }
    }

    /// Returns a plausible list: usually its elements in the order of their calls.
    fn list(&self, rng: &mut XorShift, key: &Value) -> Value {
        let appended = self.written.iter().filter_map(Value::as_pair).filter(|(other, _)| *other == key);
        let mut elements: Vec<Value> = appended.map(|(_, element)| element.clone()).collect();
        if rng.chance(30) {
            elements.pop();
        }
        if elements.len() > 1 && rng.chance(20) {
            let last = elements.len() - 1;
            elements.swap(last - 1, last);
        }
        Value::list(elements)
    }

    fn record_write(&mut self, value: Value) -> Value {
        self.written.push(value.clone());
        value
    }

    /// Returns the argument of a put, append or cas.
    fn word(&mut self, rng: &mut XorShift) -> Value {
        let word = match rng.below(10) {
            0 => Value::text(""),
            _ if self.has_unique_writes => Value::text(&format!("{};", self.calls)),
            _ => name(rng, &["a", "b"]),
        };
        self.record_write(word)
    }

    /// Returns a plausible value of a key: some written words, each at most once.
    fn text(&self, rng: &mut XorShift) -> Value {
        let mut words = self.written.clone();
        let mut text = String::new();
        for _ in 0..rng.below(4).min(words.len() as u64) {
            text += words.swap_remove(rng.below(words.len() as u64) as usize).as_name().expect("a word");
        }
        if text.is_empty() { Value::Nil } else { Value::text(&text) }
    }
}

const ACCOUNTS: [Value; 2] = [Value::Int(0), Value::Int(1)];

fn register_value(rng: &mut XorShift) -> Value {
    if rng.chance(10) { Value::Nil } else { random_int(rng, 2) }
}

/// Returns a map with a non-empty subset of the keys.
fn random_map(rng: &mut XorShift, keys: &[Value], mut value: impl FnMut(&mut XorShift) -> Value) -> Value {
    let sure = rng.below(keys.len() as u64) as usize;
    let mut pairs = Vec::new();
    for (position, key) in keys.iter().enumerate() {
        if position == sure || rng.chance(50) {
            pairs.push((key.clone(), value(rng)));
        }
    }
    Value::map(pairs)
}

/// Returns one to three reads and writes, possibly of the same key.
fn random_transaction(rng: &mut XorShift, keys: &[Value], mut value: impl FnMut(&mut XorShift) -> Value) -> Value {
    let mut micro_ops = Vec::new();
    for _ in 0..1 + rng.below(3) {
        let key = keys[rng.below(keys.len() as u64) as usize].clone();
        let (function, value) = if rng.chance(50) { ("r", Value::Nil) } else { ("w", value(rng)) };
        micro_ops.push(Value::list([Value::text(function), key, value]));
    }
    Value::list(micro_ops)
}

/// Returns a small history whose outputs are guessed, so that it is about as likely to be valid as not.
pub fn arbitrary_history(rng: &mut XorShift, kind: ModelKind, operations: u64) -> History {
    let mut ops = ArbitraryOps { kind, has_unique_writes: rng.chance(50), calls: 0, written: Vec::new() };
    let mut open: Vec<(i64, &'static str, Value)> = Vec::new();
    let mut entries = Vec::new();
    let (mut next_process, mut left) = (2 + rng.below(3) as i64, operations);
    let mut free: Vec<i64> = (0..next_process).collect();
    while left > 0 || !open.is_empty() {
        if left > 0 && !free.is_empty() && (open.is_empty() || rng.chance(50)) {
            let process = free.swap_remove(rng.below(free.len() as u64) as usize);
            let (function, input) = ops.random_input(rng);
            entries.push(entry(process, Phase::Invoke, function, input.clone()));
            open.push((process, function, input));
            left -= 1;
            continue;
        }
        let (process, function, input) = open.swap_remove(rng.below(open.len() as u64) as usize);
        let (phase, value) = match rng.below(10) {
            0 => (Phase::Fail, Value::Nil),
            1..=3 => (Phase::Info, Value::Nil),
            _ => (Phase::Ok, ops.random_output(rng, function, &input)),
        };
        // Some indeterminate operations have no completion entry at all.
        let is_logged = phase != Phase::Info || rng.chance(50);
        if is_logged {
            entries.push(entry(process, phase, function, value));
        }
        if !is_logged || phase == Phase::Info && rng.chance(50) {
            free.push(next_process);
            next_process += 1;
        } else {
            free.push(process);
        }
    }
    History::from_entries(entries).expect("well formed")
}
