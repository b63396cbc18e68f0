//! The names under which this crate's functions were first released.

#![expect(deprecated, reason = "the deprecated items refer to each other")]

use text::Diagnostic;

use crate::{Assumptions, Format, History, ModelKind, ParsedHistory, Value, Verdict};

#[deprecated(note = "renamed to `ModelKind`")]
pub type Kind = ModelKind;

#[deprecated(note = "renamed to `Verdict`")]
pub type Ruling = Verdict;

/// The result of [`judge`].
#[deprecated(note = "use `CheckReport`")]
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Judgement {
    pub ruling: Ruling,
}

#[deprecated(note = "renamed to `parse`")]
pub fn read(text: &str, format: Option<Format>) -> Result<ParsedHistory, Diagnostic> {
    crate::parse(text, format)
}

#[deprecated(note = "renamed to `infer_assumptions`")]
pub fn premises(format: Format, kind: ModelKind, initial: Option<Value>, history: &History) -> Assumptions {
    crate::infer_assumptions(format, kind, initial, history)
}

#[deprecated(note = "use `check_history`")]
pub fn judge(
    history: &History,
    kind: ModelKind,
    assumptions: &Assumptions,
    keep_going: &mut dyn FnMut(u64) -> bool,
) -> Result<Judgement, Diagnostic> {
    crate::check_history(history, kind, assumptions, keep_going).map(|report| Judgement { ruling: report.verdict })
}
