//! Explains a violation: the value that was current instead, the operation that wrote it, and its position in the file.
//! An explanation states only facts that hold in every linearization of the preceding operations.

mod builder;
mod cells;
mod probe;
mod queue;

pub(super) use cells::Cells;

use text::{Text, text};

use super::{Assumptions, ModelKind, bank, fenced_lock, key_value, multi_register, mutex, register, versioned};
use crate::history::{History, Operation, Outcome};
use crate::linearizability::KeepGoing;
use crate::model::{CheckCase, TimedOp};
use crate::report::{Anomaly, Conflict, HistoryViolation};
use crate::value::Value;
use builder::{ConflictBuilder, key_name};
use cells::{Evidence, gather_evidence};

/// Explains why the operation of `violation` cannot be linearized. Returns `None` if nothing certain is found.
pub fn find_conflict(
    history: &History,
    kind: ModelKind,
    assumptions: &Assumptions,
    violation: &HistoryViolation,
    keep_going: KeepGoing,
) -> Option<Conflict> {
    let prefix = history.prefix(violation.prefix);
    let mut context = ConflictContext { history: &prefix, culprit: violation.operation, keep_going };
    if let Some(anomaly) = &violation.anomaly {
        return context.anomaly(anomaly);
    }
    match kind {
        ModelKind::Register | ModelKind::CasRegister => context.register(assumptions, kind == ModelKind::CasRegister),
        ModelKind::MultiRegister => {
            let case = multi_register::build_case(&prefix, assumptions, true).ok()?;
            context.store(case, |key| key_name(&key.to_string()), Value::to_string)
        }
        ModelKind::KeyValue => {
            // The model stores only strings; show them as the history spells them.
            let output = context.output();
            let is_text = matches!(output.as_pair().map_or(output, |(_, value)| value), Value::Text(_));
            let text = |value: &Value| value.as_name().filter(|_| !is_text).map_or(value.to_string(), str::to_owned);
            let name = |key: &Value| key_name(key.as_name().unwrap_or_default());
            context.store(key_value::build_plain_case(&prefix, assumptions).ok()?, name, text)
        }
        ModelKind::Bank => context.bank(assumptions),
        ModelKind::Mutex => context.mutex(assumptions),
        ModelKind::FencedLock => context.fenced_lock(),
        ModelKind::Queue => queue::find_conflict(&context, assumptions),
        ModelKind::Set | ModelKind::ListAppend | ModelKind::Mvcc => None,
    }
}

/// The failing operation, and the history up to its return.
struct ConflictContext<'h, 'k> {
    history: &'h History,
    culprit: u32,
    keep_going: KeepGoing<'k>,
}

/// Returns the model and the partition that contains `operation`.
fn partition_of<M: Cells>(case: CheckCase<M>, operation: u32) -> Option<(M, Vec<TimedOp<M::Op>>)> {
    let has_operation =
        |timed_ops: &Vec<TimedOp<M::Op>>| timed_ops.iter().any(|timed_op| timed_op.operation == operation);
    let partition = case.partitions.into_iter().find(has_operation)?;
    Some((case.model, partition))
}

impl<'h> ConflictContext<'h, '_> {
    fn operation(&self) -> &'h Operation {
        &self.history.operations[self.culprit as usize]
    }

    fn output(&self) -> &'h Value {
        match &self.operation().outcome {
            Outcome::Ok { value, .. } => value,
            _ => &self.operation().input,
        }
    }

    fn builder(&self) -> ConflictBuilder<'h> {
        ConflictBuilder::new(self.history)
    }

    fn evidence<M: Cells>(&mut self, case: CheckCase<M>) -> Option<Evidence> {
        let (model, timed_ops) = partition_of(case, self.culprit)?;
        gather_evidence(&model, &timed_ops, self.culprit, self.keep_going)
    }

    /// Explains a conflict in a register or key-value store. `name` and `text` format its cells and values.
    fn store<M: Cells>(
        &mut self,
        case: CheckCase<M>,
        name: impl Fn(&Value) -> Text,
        text: impl Fn(&Value) -> String,
    ) -> Option<Conflict> {
        let evidence = self.evidence(case)?;
        let mut builder = self.builder();
        builder.stored_values(&evidence, &name, &text);
        builder.finish()
    }

    fn register(&mut self, assumptions: &Assumptions, has_cas: bool) -> Option<Conflict> {
        let (case, key) = match versioned::detect(self.history) {
            Some(is_keyed) => {
                let key = self.operation().input.as_pair().filter(|_| is_keyed).map(|(key, _)| key.clone());
                (versioned::build_case(self.history, is_keyed).ok()?, key)
            }
            None => {
                let key = register::key(self.history, self.operation());
                (register::build_case(self.history, assumptions, has_cas, true).ok()?, key)
            }
        };
        let start = register::initial_value(assumptions, key.as_ref());
        let name = key.map_or(text!("the register"), |key| key_name(&key.to_string()));
        self.store(
            case,
            |_| name.clone(),
            |value| if register::is_initial_placeholder(value) { &start } else { value }.to_string(),
        )
    }

    fn bank(&mut self, assumptions: &Assumptions) -> Option<Conflict> {
        let case = bank::build_case(self.history, assumptions).ok()?;
        let mut builder = self.builder();
        if let Some((sum, by, read)) = case.model.total_mismatch(case.partitions.first()?, self.culprit) {
            builder.wrong_total(sum, by, read);
            return builder.finish();
        }
        let evidence = self.evidence(case)?;
        builder.balances(&evidence);
        builder.finish()
    }

    fn mutex(&mut self, assumptions: &Assumptions) -> Option<Conflict> {
        let evidence = self.evidence(mutex::build_case(self.history, assumptions).ok()?)?;
        let mut builder = self.builder();
        builder.lock_holders(&evidence);
        builder.finish()
    }

    fn fenced_lock(&mut self) -> Option<Conflict> {
        let (other, token, wrote) = fenced_lock::find_rival(self.history, self.culprit)?;
        let mut builder = self.builder();
        builder.rival_token(other, token, wrote);
        builder.finish()
    }

    /// Lists the steps of an anomaly, starting with the failing operation.
    fn anomaly(&self, anomaly: &Anomaly) -> Option<Conflict> {
        let own = anomaly.steps.iter().position(|step| step.operation == self.culprit)?;
        let mut builder = self.builder();
        builder.push(&anomaly.steps[own].description);
        for step in anomaly.steps[own + 1..].iter().chain(&anomaly.steps[..own]) {
            self.history.operations.get(step.operation as usize)?;
            builder.anomaly_step(step.operation, &step.description);
        }
        builder.finish()
    }
}
