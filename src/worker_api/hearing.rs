//! A history and what a judge makes of it, as plain data to be drawn: who asked what and when, what came back, and in
//! which orders that makes sense.

use checker_types::CheckReport;
pub use checker_types::ConsistencyModel;
use checker_types::EventNumber;
use checker_types::ModelKind;
pub use checker_types::Verdict;
pub use checker_types::{Anomaly, AnomalyStep, Conflict};
use serde::{Deserialize, Serialize};
use sim::NodeId;
use text::Text;

use crate::FaultBar;
use crate::frame::{Outcome, Position};

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hearing {
    /// Who asks, a row each: clients, or their processes.
    pub rows: Vec<Row>,
    /// In the order of their calls.
    pub operations: Vec<Told>,
    /// What was held against it; none where clients are promised nothing that their history could show.
    pub judgement: Option<Judgement>,
    /// What was broken in a recording; a run's own faults are on its timeline.
    pub faults: Vec<FaultBar>,
    /// Of a recording whose lines hold several entries: they are named by their numbers.
    pub are_numbered: bool,
    /// Calls and returns: while it is the same, so is the rest.
    pub heard: u64,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Row {
    pub name: String,
    /// In a run: the client, or whose process it is.
    pub node: Option<NodeId>,
}

/// An operation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Told {
    pub row: u32,
    pub asked: String,
    /// The answer, or why there is none.
    pub answered: Text,
    pub outcome: Outcome,
    /// In a recording, which may have no clock, a time is a number of calls and returns.
    pub called: Position,
    /// When it was answered, or given up.
    pub ended: Option<Position>,
    /// In a run: the entry of the trace from which its messages can be followed. In a recording: its line.
    pub entry: u32,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Judgement {
    pub property: ConsistencyModel,
    /// The machine that clients believe to be talking to.
    pub model: String,
    pub ruling: Verdict,
    /// Configurations tried.
    pub explored: u64,
    /// Orders that explain what they have, by the places of operations: of each part that holds a whole one, and of what
    /// does not hold those that come nearest, which stand first.
    pub orders: Vec<Vec<u32>>,
    /// How many of them only come near.
    pub nearest: u32,
    /// Operations that contradict each other, where that has a name.
    pub anomaly: Option<Anomaly>,
    pub broken: Option<Broken>,
    /// In a recording: what stands against the operation that cannot be placed.
    pub conflict: Option<Conflict>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Broken {
    /// The operation that cannot be placed.
    pub operation: u32,
    /// From here on no order explains all.
    pub at: Position,
}

impl Judgement {
    /// A verdict in the places and times of what is drawn: `end` says when a prefix ends, `place` which operation it is
    /// that the judge calls by a number.
    pub fn of(
        verdict: CheckReport,
        model: ModelKind,
        property: ConsistencyModel,
        end: impl Fn(EventNumber) -> Option<Position>,
        place: impl Fn(u32) -> u32,
    ) -> Judgement {
        let illegal = verdict.violation.as_ref();
        let broken =
            illegal.and_then(|illegal| Some(Broken { operation: place(illegal.operation), at: end(illegal.prefix)? }));
        let mut anomaly = illegal.and_then(|illegal| illegal.anomaly.clone());
        anomaly
            .iter_mut()
            .flat_map(|anomaly| &mut anomaly.steps)
            .for_each(|step| step.operation = place(step.operation));
        let mut orders = verdict.violation.map(|illegal| illegal.partial_orders).unwrap_or_default();
        orders.retain(|order| !order.is_empty());
        let nearest = orders.len() as u32;
        orders.extend(verdict.orders);
        Judgement {
            property,
            model: model.name().to_owned(),
            ruling: verdict.verdict,
            explored: verdict.explored,
            orders: orders.into_iter().map(|order| order.into_iter().map(&place).collect()).collect(),
            nearest,
            anomaly,
            broken,
            conflict: None,
        }
    }
}

/// What a system may promise to be, by name.
pub fn models() -> impl Iterator<Item = &'static str> {
    ModelKind::ALL.into_iter().map(ModelKind::name)
}

/// How a history was recorded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    JepsenEdn,
    JepsenLog,
    PorcupineKv,
    JsonLines,
}

impl Format {
    pub const ALL: [Format; 4] = [Format::JepsenEdn, Format::JepsenLog, Format::PorcupineKv, Format::JsonLines];

    pub fn name(self) -> &'static str {
        match self {
            Format::JepsenEdn => "jepsen-edn",
            Format::JepsenLog => "jepsen-log",
            Format::PorcupineKv => "porcupine-kv",
            Format::JsonLines => "jsonl",
        }
    }
}

/// How a recording is to be read and what it is held to, as a person says it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Terms {
    /// None: told from the functions.
    pub model: Option<String>,
    /// None: told from the content.
    pub format: Option<String>,
    /// None: what the model has at the start.
    pub initial: Option<String>,
}

/// A recorded history, in one of the formats that are known.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Recording {
    /// The file as it is, packed or not.
    pub bytes: Vec<u8>,
    pub terms: Terms,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Judged {
    pub hearing: Hearing,
    pub format: String,
    /// What there is at the start if nobody says so; empty where that depends on the recording.
    pub initial: String,
    /// What is to be said beside the verdict.
    pub notes: Vec<Text>,
    /// How long reading and judging took.
    pub micros: u64,
}
