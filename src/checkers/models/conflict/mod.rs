//! What stands against an operation that no order explains: what was there instead, who had put it there, and where a
//! recording tells of that. It is said only where every order of what came before says the same.

mod cells;
mod possible;
mod queue;
mod words;

pub(super) use cells::Cells;

use text::{Text, text};

use super::super::history::{History, Operation, Outcome};
use super::super::linearizability::KeepGoing;
use super::super::model::{Case, Task};
use super::super::report::{Anomaly, Conflict, HistoryViolation};
use super::super::value::Value;
use super::{Assumptions, ModelKind, bank, fenced_lock, key_value, multi_register, mutex, register, versioned};
use cells::{Against, against};
use words::{Words, key_name};

/// What stands against the operation that a verdict names, as far as that is certain.
pub fn conflict(
    history: &History,
    kind: ModelKind,
    premises: &Assumptions,
    illegal: &HistoryViolation,
    keep_going: KeepGoing,
) -> Option<Conflict> {
    let before = history.prefix(illegal.prefix);
    let mut scene = Scene { history: &before, culprit: illegal.operation, keep_going };
    if let Some(anomaly) = &illegal.anomaly {
        return scene.contradiction(anomaly);
    }
    match kind {
        ModelKind::Register | ModelKind::CasRegister => scene.register(premises, kind == ModelKind::CasRegister),
        ModelKind::MultiRegister => {
            let case = multi_register::case(&before, premises, true).ok()?;
            scene.store(case, |key| key_name(&key.to_string()), Value::to_string)
        }
        ModelKind::KeyValue => {
            // A store has texts alone; here they are written as the recording has them.
            let answer = scene.answer();
            let is_text = matches!(answer.as_pair().map_or(answer, |(_, value)| value), Value::Text(_));
            let text = |value: &Value| value.as_name().filter(|_| !is_text).map_or(value.to_string(), str::to_owned);
            let name = |key: &Value| key_name(key.as_name().unwrap_or_default());
            scene.store(key_value::unguided(&before, premises).ok()?, name, text)
        }
        ModelKind::Bank => scene.bank(premises),
        ModelKind::Mutex => scene.mutex(premises),
        ModelKind::FencedLock => scene.fenced_lock(),
        ModelKind::Queue => queue::conflict(&scene, premises),
        ModelKind::Set | ModelKind::ListAppend => None,
    }
}

/// All that had happened when the operation returned, and the operation.
struct Scene<'h, 'k> {
    history: &'h History,
    culprit: u32,
    keep_going: KeepGoing<'k>,
}

/// The tasks among which an operation has to find its place.
fn part_of<M: Cells>(case: Case<M>, operation: u32) -> Option<(M, Vec<Task<M::Op>>)> {
    let has_it = |tasks: &Vec<Task<M::Op>>| tasks.iter().any(|task| task.operation == operation);
    let part = case.parts.into_iter().find(has_it)?;
    Some((case.model, part))
}

impl<'h> Scene<'h, '_> {
    fn operation(&self) -> &'h Operation {
        &self.history.operations[self.culprit as usize]
    }

    fn answer(&self) -> &'h Value {
        match &self.operation().outcome {
            Outcome::Done { value, .. } => value,
            _ => &self.operation().asked,
        }
    }

    fn words(&self) -> Words<'h> {
        Words::new(self.history)
    }

    fn against<M: Cells>(&mut self, case: Case<M>) -> Option<Against> {
        let (model, tasks) = part_of(case, self.culprit)?;
        against(&model, &tasks, self.culprit, self.keep_going)
    }

    /// Cells with names, and what is written there.
    fn store<M: Cells>(
        &mut self,
        case: Case<M>,
        name: impl Fn(&Value) -> Text,
        text: impl Fn(&Value) -> String,
    ) -> Option<Conflict> {
        let found = self.against(case)?;
        let mut words = self.words();
        words.stored(&found, &name, &text);
        words.end()
    }

    fn register(&mut self, premises: &Assumptions, has_cas: bool) -> Option<Conflict> {
        let (case, key) = match versioned::keyed(self.history) {
            Some(keyed) => {
                let key = self.operation().asked.as_pair().filter(|_| keyed).map(|(key, _)| key.clone());
                (versioned::case(self.history, keyed).ok()?, key)
            }
            None => {
                let key = register::key(self.history, self.operation());
                (register::case(self.history, premises, has_cas, true).ok()?, key)
            }
        };
        let start = register::start(premises, key.as_ref());
        let name = key.map_or(text!("the register"), |key| key_name(&key.to_string()));
        self.store(case, |_| name.clone(), |value| if register::is_start(value) { &start } else { value }.to_string())
    }

    fn bank(&mut self, premises: &Assumptions) -> Option<Conflict> {
        let case = bank::case(self.history, premises).ok()?;
        let mut words = self.words();
        if let Some((sum, by, read)) = case.model.other_sum(case.parts.first()?, self.culprit) {
            words.sums(sum, by, read);
            return words.end();
        }
        let found = self.against(case)?;
        words.balances(&found);
        words.end()
    }

    fn mutex(&mut self, premises: &Assumptions) -> Option<Conflict> {
        let found = self.against(mutex::case(self.history, premises).ok()?)?;
        let mut words = self.words();
        words.held(&found);
        words.end()
    }

    fn fenced_lock(&mut self) -> Option<Conflict> {
        let (other, token, wrote) = fenced_lock::rival(self.history, self.culprit)?;
        let mut words = self.words();
        words.token(other, token, wrote);
        words.end()
    }

    /// What contradicts itself is known by name, and each operation's part in it: here from this one on.
    fn contradiction(&self, anomaly: &Anomaly) -> Option<Conflict> {
        let own = anomaly.steps.iter().position(|step| step.operation == self.culprit)?;
        let mut words = self.words();
        words.say(&anomaly.steps[own].description);
        for step in anomaly.steps[own + 1..].iter().chain(&anomaly.steps[..own]) {
            self.history.operations.get(step.operation as usize)?;
            words.part(step.operation, &step.description);
        }
        words.end()
    }
}
