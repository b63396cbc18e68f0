//! Compares the checkers with a brute-force oracle that has its own, independent specifications.

use std::collections::{BTreeMap, BTreeSet};

use checkers::generator::XorShift;
use checkers::history::{History, Operation, Outcome};
use checkers::models::{self, Assumptions, ConsistencyModel, ModelKind};
use checkers::report::Verdict;
use checkers::value::Value;

use super::arbitrary::arbitrary_history;

type State = BTreeMap<Value, Value>;

/// The key under which a model without keys keeps its state.
const ONLY_KEY: Value = Value::Nil;

fn get<'s>(state: &'s State, key: &Value) -> &'s Value {
    state.get(key).unwrap_or(&Value::Nil)
}

fn with(state: &State, key: &Value, value: Value) -> Option<State> {
    let mut next = state.clone();
    if value.is_nil() {
        next.remove(key)
    } else {
        next.insert(key.clone(), value)
    };
    Some(next)
}

/// Returns the state after an operation, or `None` if it is invalid. `output` is `None` if it is indeterminate.
fn step(
    kind: ModelKind,
    state: &State,
    operation: &Operation,
    output: Option<&Value>,
    assumptions: &Assumptions,
) -> Option<State> {
    let input = &operation.input;
    let same = || Some(state.clone());
    let is_informative = |value: &Value| output.is_some() && !(assumptions.ignores_nil_reads && value.is_nil());
    match (kind, &*operation.function) {
        (ModelKind::Register | ModelKind::CasRegister, "read") => {
            let value = output.unwrap_or(&Value::Nil);
            if is_informative(value) && value != get(state, &ONLY_KEY) { None } else { same() }
        }
        (ModelKind::Register | ModelKind::CasRegister, "write") => with(state, &ONLY_KEY, input.clone()),
        (ModelKind::Register | ModelKind::CasRegister, _) => {
            let (from, to) = input.as_pair()?;
            if get(state, &ONLY_KEY) == from {
                with(state, &ONLY_KEY, to.clone())
            } else if output.is_some() {
                None
            } else {
                same()
            }
        }
        (ModelKind::MultiRegister, _) | (ModelKind::Bank, "txn" | "read") => {
            let value = output.unwrap_or(input);
            let micro_ops: Vec<(&str, &Value, &Value)> = match (value.as_map(), value.as_list().unwrap_or_default()) {
                (Some(pairs), _) => pairs.iter().map(|(key, value)| (&operation.function[..1], key, value)).collect(),
                (_, micro_ops) => micro_ops.iter().map(as_micro_op).collect(),
            };
            let mut next = state.clone();
            for (function, key, value) in micro_ops {
                if function == "w" {
                    next = with(&next, key, value.clone())?;
                } else if is_informative(value) && get(&next, key) != value {
                    return None;
                }
            }
            Some(next)
        }
        (ModelKind::KeyValue, function) => {
            let (key, value) = input.as_pair()?;
            let text = |value: &Value| value.as_name().unwrap_or_default().to_owned();
            let present = text(get(state, key));
            match function {
                "get" if output.is_some_and(|output| text(output.as_pair().unwrap().1) != present) => None,
                "get" => same(),
                "put" => with(state, key, value.clone()),
                "append" => with(state, key, Value::text(&(present + &text(value)))),
                "cas" => {
                    let (from, to) = value.as_pair()?;
                    if text(from) == present { with(state, key, to.clone()) } else { None }
                }
                _ => with(state, key, Value::Nil),
            }
        }
        (ModelKind::Queue, function) => {
            let mut waiting = get(state, &ONLY_KEY).as_list().unwrap_or_default().to_vec();
            if function == "enqueue" {
                waiting.push(input.clone());
            } else {
                let front = if waiting.is_empty() { Value::Nil } else { waiting.remove(0) };
                if output.is_some_and(|output| *output != front) {
                    return None;
                }
            }
            with(state, &ONLY_KEY, Value::list(waiting))
        }
        (ModelKind::Mutex, function) => {
            // The owner, repeated once per acquisition.
            let lock = input.as_pair().map_or(&ONLY_KEY, |(lock, _)| lock);
            let mut holds = match state.get(lock) {
                Some(holds) => holds.as_list().unwrap_or_default().to_vec(),
                None => assumptions.initial.iter().cloned().collect(),
            };
            let is_owner = holds.first().is_none_or(|owner| *owner == operation.process);
            match function {
                "inherit" => holds = vec![operation.process.clone()],
                "release" if is_owner && !holds.is_empty() => drop(holds.pop()),
                "release" => return None,
                _ if holds.is_empty() || assumptions.is_reentrant && is_owner => holds.push(operation.process.clone()),
                _ => return None,
            }
            with(state, lock, Value::list(holds))
        }
        (ModelKind::FencedLock, function) => {
            let Some((lock, token)) = output.and_then(Value::as_pair) else { return same() };
            let key = Value::list([Value::text(function), lock.clone()]);
            let (token, highest) = (token.as_int()?, get(state, &key).as_int().unwrap_or(i64::MIN));
            let fits = if function == "acquire" { token > highest } else { token >= highest };
            if fits { with(state, &key, Value::Int(token)) } else { None }
        }
        (ModelKind::Set, function) => {
            let mut items: BTreeSet<Value> = get(state, &ONLY_KEY).as_list().into_iter().flatten().cloned().collect();
            if function == "add" {
                items.insert(input.clone());
                return with(state, &ONLY_KEY, Value::list(items));
            }
            if output.is_some_and(|output| *output != Value::list(items)) { None } else { same() }
        }
        (ModelKind::Mvcc, _) => unreachable!("the histories of this model come from a simulated store"),
        (ModelKind::ListAppend, _) => {
            let mut next = state.clone();
            for (function, key, value) in output.unwrap_or(input).as_list()?.iter().map(as_micro_op) {
                let mut list = get(&next, key).as_list().unwrap_or_default().to_vec();
                if function == "append" {
                    list.push(value.clone());
                    next = with(&next, key, Value::list(list))?;
                } else if output.is_some() && *value != Value::list(list) {
                    return None;
                }
            }
            Some(next)
        }
        (ModelKind::Bank, _) => {
            let field = |name| input.field(name);
            let (from, to, amount) = (field("from")?, field("to")?, field("amount")?.as_int()?);
            let from_balance = get(state, from).as_int()? - amount;
            if from_balance < 0 {
                return None;
            }
            let next = with(state, from, Value::Int(from_balance))?;
            let to_balance = get(&next, to).as_int()? + amount;
            with(&next, to, Value::Int(to_balance))
        }
    }
}

fn as_micro_op(micro_op: &Value) -> (&str, &Value, &Value) {
    let Some([function, key, value]) = micro_op.as_list() else { panic!("{micro_op} is not a read or write") };
    (function.as_name().expect("a name"), key, value)
}

/// Returns all initial balances that can make a difference to the verdict.
fn balances(history: &History) -> Vec<State> {
    let amounts = history.operations.iter().filter_map(|operation| operation.input.field("amount")?.as_int());
    let moved: i64 = amounts.sum();
    let held = 0..=3 + moved;
    let pair = |one, other| State::from([(Value::Int(0), Value::Int(one)), (Value::Int(1), Value::Int(other))]);
    held.clone().flat_map(|one| held.clone().map(move |other| pair(one, other))).collect()
}

struct Oracle<'h> {
    kind: ModelKind,
    assumptions: &'h Assumptions,
    consistency: ConsistencyModel,
    /// The operations that did not fail, with their outputs and returns if they completed.
    operations: Vec<(&'h Operation, Option<&'h Value>, Option<u32>)>,
}

impl<'h> Oracle<'h> {
    /// Takes the history up to the event `end`. Operations that return later are indeterminate.
    fn new(
        history: &'h History,
        kind: ModelKind,
        assumptions: &'h Assumptions,
        consistency: ConsistencyModel,
        end: u32,
    ) -> Oracle<'h> {
        let operations = history
            .operations
            .iter()
            .filter(|operation| operation.called_at < end)
            .filter_map(|operation| match &operation.outcome {
                Outcome::Ok { at, value } if *at < end => Some((operation, Some(value), Some(*at))),
                Outcome::Ok { .. } => Some((operation, None, None)),
                Outcome::Failed { .. } => None,
                Outcome::Indeterminate => Some((operation, None, None)),
            })
            .collect();
        Oracle { kind, assumptions, consistency, operations }
    }

    fn must_precede(&self, later: usize, earlier: usize) -> bool {
        let ((one, _, ret), (other, _, _)) = (self.operations[earlier], self.operations[later]);
        match self.consistency {
            ConsistencyModel::Linearizable => ret.is_some_and(|ret| ret < other.called_at),
            ConsistencyModel::SequentiallyConsistent => {
                ret.is_some() && one.process == other.process && one.called_at < other.called_at
            }
        }
    }

    /// Applies an operation to each possible state.
    fn step(&self, states: &[State], operation: &Operation, output: Option<&Value>) -> Vec<State> {
        let next = states.iter().filter_map(|state| step(self.kind, state, operation, output, self.assumptions));
        next.collect::<BTreeSet<State>>().into_iter().collect()
    }

    fn has_order(&self, done: u32, states: &[State]) -> bool {
        if states.is_empty() {
            return false;
        }
        let is_done = |index: usize| done & 1 << index != 0;
        let all = 0..self.operations.len();
        if all.clone().all(|index| is_done(index) || self.operations[index].2.is_none()) {
            return true;
        }
        all.clone().any(|index| {
            let (operation, output, _) = self.operations[index];
            !is_done(index)
                && !all.clone().any(|other| other != index && !is_done(other) && self.must_precede(index, other))
                && self.has_order(done | 1 << index, &self.step(states, operation, output))
        })
    }

    /// Whether `order`, a list of operation indexes, is valid and respects real time.
    fn accepts(&self, history: &History, order: &[u32], states: &[State], end: u32) -> bool {
        let mut states = states.to_vec();
        for &index in order {
            let operation = &history.operations[index as usize];
            let output = match &operation.outcome {
                Outcome::Ok { at, value } if *at < end => Some(value),
                _ => None,
            };
            states = self.step(&states, operation, output);
        }
        if states.is_empty() {
            return false;
        }
        let before = |one: u32, other: u32| {
            matches!(&history.operations[one as usize].outcome,
                Outcome::Ok { at, .. } if *at < history.operations[other as usize].called_at)
        };
        (1..order.len()).all(|later| !order[..later].iter().any(|&earlier| before(order[later], earlier)))
    }
}

/// Returns the initial value to give the checker, and the initial states that it allows.
fn initial_states(rng: &mut XorShift, kind: ModelKind, history: &History) -> (Option<Value>, Vec<State>) {
    let has_initial = rng.chance(30);
    let numbers = |numbers: [i64; 2]| numbers.map(Value::Int);
    let (initial, state) = match kind {
        ModelKind::Register | ModelKind::CasRegister if has_initial => {
            (Value::Int(0), State::from([(ONLY_KEY, Value::Int(0))]))
        }
        ModelKind::MultiRegister if has_initial => {
            let state = ["x", "y", "z"].map(|name| (Value::text(name), Value::Int(0)));
            (Value::Int(0), State::from(state))
        }
        ModelKind::KeyValue if has_initial => {
            let state = State::from([(Value::text("x"), Value::text("a"))]);
            (Value::map(state.clone()), state)
        }
        ModelKind::Queue if has_initial => {
            (Value::list(numbers([1, 2])), State::from([(ONLY_KEY, Value::list(numbers([1, 2])))]))
        }
        ModelKind::Mutex if has_initial => (Value::Int(0), State::new()),
        ModelKind::Bank if has_initial => {
            let state = State::from([numbers([0, 2]), numbers([1, 1])].map(|[account, balance]| (account, balance)));
            (Value::map(state.clone()), state)
        }
        ModelKind::Bank => return (None, balances(history)),
        _ => return (None, vec![State::new()]),
    };
    (Some(initial), vec![state])
}

fn compare(kind: ModelKind, seeds: u64) {
    let (mut legal, mut illegal) = (0, 0);
    for seed in 0..seeds {
        let rng = &mut XorShift::new(seed + 1);
        let operations = 1 + rng.below(7);
        let history = arbitrary_history(rng, kind, operations);
        let (ignores_nil_reads, is_reentrant) = (rng.chance(50), rng.chance(50));
        let (initial, states) = initial_states(rng, kind, &history);
        let assumptions = Assumptions { initial, ignores_nil_reads, is_reentrant };
        let has_sessions = !matches!(kind, ModelKind::Set | ModelKind::ListAppend);
        let consistency_models = [ConsistencyModel::Linearizable, ConsistencyModel::SequentiallyConsistent];
        for consistency in consistency_models.into_iter().take(if has_sessions { 2 } else { 1 }) {
            let report = models::check(&history, kind, &assumptions, consistency, &mut |_| true)
                .expect("the model supports all operations");
            let oracle = |end| Oracle::new(&history, kind, &assumptions, consistency, end);
            let holds = oracle(history.events).has_order(0, &states);
            let expected = if holds { Verdict::Holds } else { Verdict::Violated };
            let context = || format!("{kind:?} {consistency:?} seed {seed}: {report:?} of {:#?}", history.operations);
            assert_eq!(report.verdict, expected, "{}", context());
            *(if holds { &mut legal } else { &mut illegal }) += 1;
            if consistency == ConsistencyModel::SequentiallyConsistent {
                continue;
            }
            for order in &report.orders {
                assert!(oracle(history.events).accepts(&history, order, &states, u32::MAX), "{}", context());
            }
            if let Some(violation) = &report.violation {
                assert!(!oracle(violation.prefix).has_order(0, &states), "{}", context());
                assert!(violation.is_shortest, "{}", context());
                let culprit = &history.operations[violation.operation as usize].outcome;
                assert!(matches!(culprit, Outcome::Ok { at, .. } if at + 1 == violation.prefix), "{}", context());
                assert!(oracle(violation.prefix - 1).has_order(0, &states), "{}", context());
                for order in &violation.partial_orders {
                    assert!(!order.contains(&violation.operation), "{}", context());
                    assert!(
                        oracle(history.events).accepts(&history, order, &states, violation.prefix),
                        "{}",
                        context()
                    );
                }
            }
        }
    }
    let all = legal + illegal;
    assert!(legal * 10 > all && illegal * 10 > all, "{kind:?}: {legal} legal, {illegal} illegal: too one-sided");
}

#[test]
fn registers() {
    compare(ModelKind::Register, 4_000);
}

#[test]
fn cas_registers() {
    compare(ModelKind::CasRegister, 6_000);
}

#[test]
fn multi_registers() {
    compare(ModelKind::MultiRegister, 4_000);
}

#[test]
fn key_values() {
    compare(ModelKind::KeyValue, 4_000);
}

#[test]
fn queues() {
    compare(ModelKind::Queue, 6_000);
}

#[test]
fn mutexes() {
    compare(ModelKind::Mutex, 4_000);
}

#[test]
fn fenced_locks() {
    compare(ModelKind::FencedLock, 4_000);
}

#[test]
fn banks() {
    compare(ModelKind::Bank, 4_000);
}

#[test]
fn sets() {
    compare(ModelKind::Set, 6_000);
}

#[test]
fn lists() {
    compare(ModelKind::ListAppend, 6_000);
}
