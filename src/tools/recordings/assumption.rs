//! Finds out whether the verdict on a register history depends on an inferred assumption, by checking again without it.

use checkers::report::{CheckReport, Verdict};
use text::{Text, text};

use crate::initial::{self, Evidence, NilReads, Overrides};
use crate::{Assumptions, ModelKind, ParsedHistory, Value};

/// A repeated check may explore this many states, plus four times as many as the first check did.
const RECHECK_STATES: u64 = 200_000;

/// The assumptions under which a verdict was reached, where different ones give a different verdict or none.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DecisiveAssumption {
    pub initial: Value,
    pub nil_reads: NilReads,
    /// The flag that selects the alternative.
    pub flag: String,
    /// The verdict with that flag.
    pub alternative: Verdict,
}

impl DecisiveAssumption {
    /// A clause to put next to the verdict.
    pub fn clause(&self) -> Text {
        let initial = &self.initial;
        match self.nil_reads {
            NilReads::Empty => text!("assuming that the initial value is {initial} and a read of nil means empty"),
            NilReads::Unknown => text!(
                "assuming that the initial value is {initial} and a read of nil means unknown (Knossos' convention)"
            ),
        }
    }

    /// A sentence that names the assumption and the flag that changes it.
    pub(crate) fn note(&self) -> Text {
        let (assuming, flag) = (self.clause(), Text::verbatim(&self.flag));
        match self.alternative {
            Verdict::Holds => text!("the verdict depends on {assuming}; with {flag} the history is linearizable"),
            Verdict::Violated => {
                text!("the verdict depends on {assuming}; with {flag} the history is not linearizable")
            }
            Verdict::Unknown => text!("the verdict may depend on {assuming}; to find out, check it with {flag}"),
        }
    }
}

/// Returns `None` if the verdict is the same under the other convention, or if the user chose the assumption.
pub(crate) fn find_decisive(
    ParsedHistory { history, format, .. }: &ParsedHistory,
    kind: ModelKind,
    overrides: &Overrides,
    assumptions: &Assumptions,
    report: &CheckReport,
    keep_going: &mut dyn FnMut(u64) -> bool,
) -> Option<DecisiveAssumption> {
    let nil_reads = NilReads::of(assumptions);
    let initial = assumptions.initial.clone().unwrap_or_default();
    let needs_no_assumption = report.verdict == Verdict::Holds && nil_reads == NilReads::Empty && initial.is_nil();
    if !initial::is_register(kind) || report.verdict == Verdict::Unknown || needs_no_assumption {
        return None;
    }
    let mut alternatives = Vec::new();
    if overrides.nil_reads.is_none() {
        let other = if nil_reads == NilReads::Empty { NilReads::Unknown } else { NilReads::Empty };
        let flag = format!("--nil-reads {}", other.name());
        alternatives.push((flag, Overrides { nil_reads: Some(other), ..overrides.clone() }));
    }
    if overrides.initial.is_none()
        && report.verdict == Verdict::Holds
        && initial::evidence(history) == Some(Evidence::ZeroRead)
    {
        alternatives.push(("--initial nil".to_owned(), Overrides { initial: Some(Value::Nil), ..overrides.clone() }));
    }
    let budget = RECHECK_STATES + 4 * report.explored;
    alternatives.into_iter().find_map(|(flag, overrides)| {
        let other = initial::infer_assumptions(*format, kind, &overrides, history);
        if other.initial == assumptions.initial && !initial::has_nil_read(history) && kind != ModelKind::MultiRegister {
            return None;
        }
        let mut within_budget = |explored| explored < budget && keep_going(explored);
        let alternative = crate::check_history(history, kind, &other, &mut within_budget).ok()?.verdict;
        (alternative != report.verdict).then(|| DecisiveAssumption {
            initial: initial.clone(),
            nil_reads,
            flag,
            alternative,
        })
    })
}
