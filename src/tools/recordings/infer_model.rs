//! Infers the model of a history from its functions.

use super::transaction::is_transaction;
use super::{History, ModelKind, Value};

/// Returns the most specific model that the functions suggest, or `None` if none is known. An empty history fits any model.
pub fn infer_model(history: &History) -> Option<ModelKind> {
    let any = |names: &[&str]| history.operations.iter().any(|operation| names.contains(&&*operation.function));
    let has_keys = history.operations.iter().all(|operation| operation.input.as_pair().is_some());
    let transactions = || {
        history.operations.iter().filter(|operation| match &*operation.function {
            "read" | "r" | "write" | "w" => is_transaction(&operation.input),
            function => function == "txn",
        })
    };
    let appends = transactions().any(|operation| {
        let micro_ops = operation.input.as_list().unwrap_or_default();
        let function = |micro_op: &Value| micro_op.as_list()?.first()?.as_name().map(|name| name.ends_with("append"));
        micro_ops.iter().any(|micro_op| function(micro_op) == Some(true))
    });
    Some(if appends {
        ModelKind::ListAppend
    } else if transactions().next().is_some() {
        ModelKind::MultiRegister
    } else if any(&["transfer"]) {
        ModelKind::Bank
    } else if any(&["add"]) {
        ModelKind::Set
    } else if any(&["acquire", "release", "lock", "unlock"]) {
        ModelKind::Mutex
    } else if any(&["enqueue", "dequeue", "push", "pop", "take", "drain"]) {
        ModelKind::Queue
    } else if any(&["append", "delete", "remove"]) || has_keys && any(&["get", "put", "set"]) {
        ModelKind::KeyValue
    } else if any(&["cas", "compare-and-set"]) {
        ModelKind::CasRegister
    } else if any(&["read", "write", "get", "put", "set", "r", "w"]) || history.operations.is_empty() {
        ModelKind::Register
    } else {
        return None;
    })
}

#[cfg(test)]
mod tests {
    use super::super::{Format, ModelKind, infer_model, parse};

    #[test]
    fn the_model_is_inferred_from_the_functions() {
        for (function, value, model) in [
            ("read", "null", Some(ModelKind::Register)),
            ("cas", "[1, 2]", Some(ModelKind::CasRegister)),
            ("put", "[\"x\", 1]", Some(ModelKind::KeyValue)),
            ("put", "1", Some(ModelKind::Register)),
            ("append", "[\"x\", 1]", Some(ModelKind::KeyValue)),
            ("enqueue", "1", Some(ModelKind::Queue)),
            ("acquire", "null", Some(ModelKind::Mutex)),
            ("txn", "[]", Some(ModelKind::MultiRegister)),
            ("txn", "[[\"append\", 1, 1]]", Some(ModelKind::ListAppend)),
            ("write", "[[\"w\", 1, 1]]", Some(ModelKind::MultiRegister)),
            ("transfer", "{}", Some(ModelKind::Bank)),
            ("add", "1", Some(ModelKind::Set)),
            ("dance", "null", None),
        ] {
            let line = format!(r#"{{"process": 0, "type": "invoke", "f": "{function}", "value": {value}}}"#);
            let history = parse(&line, Some(Format::JsonLines)).expect("a history").history;
            assert_eq!(infer_model(&history), model, "{function}");
        }
    }
}
