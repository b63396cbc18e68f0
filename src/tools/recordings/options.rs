//! Parses and validates the options of a check: the model, the format and the initial value.

use text::{Diagnostic, Text, text};
use worker_api::history::CheckOptions;

use crate::{Assumptions, Format, History, ModelKind, Value, check_history, edn, infer_assumptions};

/// Looks up the model and the format by name.
///
/// # Errors
/// The model or format is unknown.
pub fn resolve_names(options: &CheckOptions) -> Result<(Option<ModelKind>, Option<Format>), Diagnostic> {
    let kind = options.model.as_deref().map(|name| {
        ModelKind::from_name(name).ok_or_else(|| Diagnostic::new(text!("unknown model `{name}`"), model_hint()))
    });
    let format = options.format.as_deref().map(|name| {
        let format = Format::ALL.into_iter().find(|format| format.name() == name);
        format.ok_or_else(|| Diagnostic::new(text!("unknown format `{name}`"), format_hint()))
    });
    Ok((kind.transpose()?, format.transpose()?))
}

pub(crate) fn model_hint() -> Text {
    text!("supported models: {names}", names = Text::list(ModelKind::ALL.map(|kind| Text::verbatim(kind.name()))))
}

pub(crate) fn format_hint() -> Text {
    text!(
        "supported history formats: {names}",
        names = Text::list(Format::ALL.map(|format| Text::verbatim(format.name())))
    )
}

/// Parses an initial value, written in EDN.
///
/// # Errors
/// The text is not one EDN value, or the model cannot start with that value.
pub fn parse_initial(text: &str, kind: ModelKind) -> Result<Value, Diagnostic> {
    let value = edn::only_value(text)?;
    let invalid = |message: Text, hint: Text| Diagnostic { line: 1, column: 1, message, hint };
    match kind {
        ModelKind::KeyValue if !value.is_nil() && value.as_map().is_none() => {
            return Err(invalid(text!("expected a map of keys to values, found {value}"), example("{\"x\" 1}")));
        }
        ModelKind::Queue if !value.is_nil() && value.as_list().is_none() => {
            return Err(invalid(text!("expected a list of queued values, found {value}"), example("[1 2]")));
        }
        ModelKind::Set if !value.is_nil() && value.as_list().is_none() => {
            return Err(invalid(text!("expected a set, found {value}"), example("#{1 2}")));
        }
        ModelKind::ListAppend if !value.is_nil() && value.as_map().is_none() => {
            return Err(invalid(text!("expected a map of keys to lists, found {value}"), example("{x [1 2]}")));
        }
        ModelKind::FencedLock if !value.is_nil() => {
            return Err(invalid(
                text!("a fenced lock cannot start with {value}"),
                text!("omit the initial value: no fencing token has been issued at the start"),
            ));
        }
        _ => {}
    }
    // Checking an empty history lets the model validate the value.
    let assumptions = Assumptions { initial: Some(value.clone()), ..Assumptions::default() };
    let empty = check_history(&History::default(), kind, &assumptions, &mut |_| true);
    empty.map_err(|Diagnostic { message, hint, .. }| invalid(message, hint))?;
    Ok(value)
}

/// A hint that shows valid input.
pub(crate) fn example(input: &'static str) -> Text {
    text!("for example: {input}", input = Text::verbatim(input))
}

/// The initial value that applies if none is given. `None` for a bank, whose balances follow from its reads.
pub fn default_initial(format: Format, kind: ModelKind, history: &History) -> Option<Value> {
    match kind {
        ModelKind::Bank => None,
        ModelKind::KeyValue | ModelKind::ListAppend => Some(Value::map([])),
        ModelKind::Queue | ModelKind::Set => Some(Value::list([])),
        _ => Some(infer_assumptions(format, kind, None, history).initial.unwrap_or_default()),
    }
}
