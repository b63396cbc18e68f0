//! Recognises transactions by their value, a list of micro-operations such as `[[:w :x 1] [:r :y nil]]`.

use checkers::value::Value;

/// Splits `[:r :x 1]` into its function (without the colon), key and value.
pub(crate) fn micro_operation(micro_op: &Value) -> Option<(&str, &Value, &Value)> {
    let [function, key, value] = micro_op.as_list()? else { return None };
    let function = function.as_name()?.trim_start_matches(':');
    matches!(function, "r" | "read" | "w" | "write" | "append").then_some((function, key, value))
}

pub(crate) fn is_transaction(value: &Value) -> bool {
    value.as_list().is_some_and(|micro_ops| {
        !micro_ops.is_empty() && micro_ops.iter().all(|micro_op| micro_operation(micro_op).is_some())
    })
}
