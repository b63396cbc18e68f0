//! Recognises transactions by their value, a list of micro-operations such as `[[:w :x 1] [:r :y nil]]`.

use checkers::value::Value;

/// Splits `[:r :x 1]` into its function (without the colon), key and value.
pub(crate) fn micro_operation(part: &Value) -> Option<(&str, &Value, &Value)> {
    let [function, key, value] = part.as_list()? else { return None };
    let function = function.as_name()?.trim_start_matches(':');
    matches!(function, "r" | "read" | "w" | "write" | "append").then_some((function, key, value))
}

pub(crate) fn is_transaction(value: &Value) -> bool {
    value.as_list().is_some_and(|parts| !parts.is_empty() && parts.iter().all(|part| micro_operation(part).is_some()))
}
