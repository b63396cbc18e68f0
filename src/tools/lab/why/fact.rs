//! The facts that "Why?" explains. A fact can be observed again in another run, and the observations compared.

use describe::RoleStyle;
use engine::play::UnmetCondition;
use engine::{Engine, MilestoneCounts, PropertyReport, PropertyStatus};
use sim::{Expectation, NodeId, NodeKind, Span, Time};
use text::{Text, text};
use worker_api::history::OperationView;
use worker_api::status::{ClusterStatus, StatusTopic};
use worker_api::{LeaderBar, TraceKind, TraceLine};

use super::services;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Fact {
    /// The identity of the leader or, in a system without leaders, whether any node is blocked.
    Service,
    /// The most notable clause of the status sentence.
    Status,
    Node(NodeId),
    /// The `nth` time (from 0) that a client sent this request.
    Operation {
        client: NodeId,
        request: String,
        nth: usize,
    },
    /// Like `Operation`, for a lock request that waited for the timeouts with these option names.
    Handover {
        client: NodeId,
        request: String,
        nth: usize,
        timeouts: Vec<String>,
    },
    Property(String),
    /// Whether an acknowledged write is lost.
    LostWrite,
    /// The `nth` occurrence (from 0) of a trace event.
    Event {
        event: Event,
        nth: usize,
    },
    /// Whether the condition of a failed `expect` or `until` holds.
    Unmet(UnmetCondition),
    /// How many calls between services failed after all retries, or else how many attempts did.
    FailedCalls {
        after_retries: bool,
    },
    /// Whether a caller lists an instance that cannot answer it.
    StaleListing {
        caller: NodeId,
        instance: NodeId,
    },
    /// How often the cluster lost its leader.
    LeaderLosses,
    /// Whether a milestone is reached. The original run first reaches it at `at`.
    Milestone {
        name: &'static str,
        title: Text,
        at: Time,
    },
}

/// A trace entry without its packet and operation numbers, which differ between runs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Event {
    node: NodeId,
    code: TraceKind,
    text: String,
}

impl Event {
    pub fn of(line: &TraceLine) -> Event {
        Event { node: line.node, code: line.kind, text: without_numbers(&line.text) }
    }

    pub fn matches(&self, line: &TraceLine) -> bool {
        line.node == self.node && line.kind == self.code && without_numbers(&line.text) == self.text
    }

    pub fn find<'t>(&self, trace: &'t [TraceLine], nth: usize) -> Option<&'t TraceLine> {
        trace.iter().filter(|line| self.matches(line)).nth(nth)
    }
}

/// The value of a fact in one run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Observation {
    /// Equal for equivalent observations.
    pub key: String,
    /// The latency, if the fact is an operation.
    pub duration: Option<Span>,
    /// Whether `duration` is a sum of timeouts, so that a quarter more or less is a difference.
    pub is_sum_of_timeouts: bool,
    /// The number or share of failures, if the fact counts them.
    pub count: Option<u64>,
    /// Whether this is a violation of a liveness property, which may still end.
    pub is_reversible: bool,
    /// Whether the operation has not completed yet.
    pub is_pending: bool,
    /// Whether the operation returned an error.
    pub has_failed: bool,
    /// The node that `description` is about, if it does not name it.
    pub subject: String,
    pub description: Text,
    /// `description` in the conditional, to follow "If that had not happened,".
    pub conditional: Text,
}

/// The key of an observation that the service is unavailable.
pub const UNAVAILABLE_KEY: &str = "missing";
/// The key of an observation that an operation was not invoked.
pub const NOT_INVOKED_KEY: &str = "not invoked";

/// Smaller differences in latency are ignored.
const MIN_LATENCY_DIFFERENCE: Span = Span::millis(100);

impl Observation {
    pub fn new(key: impl Into<String>, description: Text, conditional: Text) -> Observation {
        Observation { key: key.into(), description, conditional, ..Observation::default() }
    }

    pub fn counting(count: u64, description: Text, conditional: Text) -> Observation {
        Observation { count: Some(count), ..Observation::new("", description, conditional) }
    }

    /// For a sentence from the engine, which has no conditional form.
    fn quoting(key: impl Into<String>, description: Text) -> Observation {
        let conditional = text!("the result would be: {description}", description = description.lowercased());
        Observation::new(key, description, conditional)
    }

    /// Whether both observations count failures, and neither has none.
    pub fn still_fails_like(&self, original: &Observation) -> bool {
        self.count.min(original.count).is_some_and(|count| count > 0)
    }

    /// Whether this is a different outcome than `original`. Failures count as different if they are at least halved.
    pub fn differs_from(&self, original: &Observation) -> bool {
        if let (Some(count), Some(original)) = (self.count, original.count) {
            return if original == 0 { count > 0 } else { 2 * count <= original };
        }
        let differ_noticeably = |one: Span, other: Span| {
            let (short, long) = (one.min(other), one.max(other));
            let is_large = if original.is_sum_of_timeouts { 3 * long.0 > 4 * short.0 } else { long.0 > 2 * short.0 };
            is_large && long.0 - short.0 > MIN_LATENCY_DIFFERENCE.0
        };
        self.key != original.key
            || self.duration.zip(original.duration).is_some_and(|(one, other)| differ_noticeably(one, other))
    }
}

impl Fact {
    /// The client, the request and its ordinal, if the fact is an operation.
    pub fn operation(&self) -> Option<(NodeId, &str, usize)> {
        match self {
            Fact::Operation { client, request, nth } | Fact::Handover { client, request, nth, .. } => {
                Some((*client, request, *nth))
            }
            _ => None,
        }
    }

    /// Whether a re-run with this different observation may still arrive at the original one.
    pub fn can_be_postponed(&self, observation: &Observation) -> bool {
        match self {
            // These are tied to one instant.
            Fact::Operation { .. } | Fact::Handover { .. } | Fact::Event { .. } | Fact::Unmet(_) => false,
            // Failures that occur at a lower rate also add up to the original number.
            _ => observation.count.is_none_or(|count| count == 0),
        }
    }

    /// Observes the fact in a run. If the term of `earlier_leader` continues, it is described as "still" the leader.
    pub fn observe(&self, engine: &dyn Engine, earlier_leader: Option<&LeaderBar>) -> Observation {
        match self {
            Fact::Service => observe_service(engine, earlier_leader),
            Fact::Node(id) => observe_node(engine, *id),
            Fact::Status => observe_status(engine),
            Fact::Operation { client, request, nth } | Fact::Handover { client, request, nth, .. } => {
                let observation = find_operation(engine, *client, request, *nth)
                    .as_ref()
                    .map_or_else(|| not_invoked(request), observe_operation);
                Observation { is_sum_of_timeouts: matches!(self, Fact::Handover { .. }), ..observation }
            }
            Fact::Property(name) => observe_property(engine, name),
            Fact::LostWrite if engine.frame().stats.lost_writes > 0 => Observation::new(
                "lost",
                text!("an acknowledged write is lost"),
                text!("an acknowledged write would be lost"),
            ),
            Fact::LostWrite => Observation::new("", text!("no write is lost"), text!("no write would be lost")),
            Fact::Event { event, nth } => match event.find(engine.trace(), *nth) {
                Some(line) => {
                    let (node, kind) = (engine.node_name(line.node), Text::from(line.kind.name()));
                    let description = text!("{node}: {kind} {event}", event = line.text);
                    Observation::new("there", description, text!("the event would still occur"))
                }
                None => Observation::new("", text!("the event does not occur"), text!("the event would not occur")),
            },
            Fact::Unmet(unmet) => {
                observe_condition(engine, unmet, engine.satisfies(&unmet.condition, &MilestoneCounts::default()))
            }
            Fact::FailedCalls { after_retries } => services::observe_calls(&engine.frame(), *after_retries),
            Fact::StaleListing { caller, instance } => services::observe_listing(&engine.frame(), *caller, *instance),
            Fact::LeaderLosses => observe_leader_losses(engine),
            Fact::Milestone { name, title, .. } if engine.milestone_counts().count(name) > 0 => {
                Observation::new("reached", title.clone(), text!("this would still happen"))
            }
            Fact::Milestone { .. } => Observation::new("", Text::default(), text!("this would not have happened")),
        }
    }
}

pub fn observe_condition(engine: &dyn Engine, unmet: &UnmetCondition, is_met: bool) -> Observation {
    let statement = Text::verbatim(&unmet.statement);
    if is_met {
        return Observation::new("met", Text::default(), text!("`{statement}` would pass"));
    }
    let state = engine.explain(&unmet.condition);
    let description = match unmet.waiting_from {
        Some(_) => text!("`{statement}` times out ({state})"),
        None => text!("`{statement}` fails ({state})"),
    };
    Observation::new("unmet", description, text!("`{statement}` would still fail"))
}

/// How often a leader with a quorum has ceased to be one. A headless run does not record this.
pub fn leader_losses(engine: &dyn Engine) -> u64 {
    engine.timeline_data().leaders.iter().filter(|bar| !bar.is_unconfirmed && bar.to.is_some()).count() as u64
}

fn observe_leader_losses(engine: &dyn Engine) -> Observation {
    let losses = leader_losses(engine);
    let conditional = match losses {
        0 => text!("the cluster would keep its leader"),
        1 => text!("the cluster would lose its leader once"),
        _ => text!("the cluster would lose its leader {losses} times"),
    };
    Observation::counting(losses, text!("the cluster lost its leader {losses} times"), conditional)
}

/// Removes the `#N` words, which count across the whole run.
fn without_numbers(text: &str) -> String {
    text.split(' ').filter(|word| !word.starts_with('#')).collect::<Vec<_>>().join(" ")
}

/// The `nth` operation (from 0) of a client with this request.
pub fn find_operation(engine: &dyn Engine, client: NodeId, request: &str, nth: usize) -> Option<OperationView> {
    client_operations(engine, client).into_iter().filter(|view| view.request == request).nth(nth)
}

/// A client's operations, in invocation order.
pub fn client_operations(engine: &dyn Engine, client: NodeId) -> Vec<OperationView> {
    let history = engine.timeline_data().client_history.view(None, |id| engine.node_name(id));
    let is_of_client =
        |view: &OperationView| history.rows.get(view.row as usize).and_then(|row| row.node) == Some(client);
    history.operations.iter().filter(|view| is_of_client(view)).cloned().collect()
}

/// Prefers an outage or a wait of the node to its role, as the more informative.
fn observe_node(engine: &dyn Engine, id: NodeId) -> Observation {
    let frame = engine.frame();
    let Some(node) = frame.nodes.get(usize::from(id.0)) else {
        return Observation::new("", text!("the node does not exist"), text!("the node would not exist"));
    };
    let name = &node.name;
    if node.health.is_down() {
        return Observation::new("down", text!("{name} is down"), text!("{name} would be down"));
    }
    if let Some(outage) = frame.outages.iter().find(|outage| outage.waiter == Some(id)) {
        return Observation::quoting(&*outage.missing, outage.description.clone());
    }
    let wait = frame.waits.iter().find(|wait| wait.waiter.node == Some(id)).filter(|_| node.kind == NodeKind::Client);
    if let Some(wait) = wait {
        let conditional = text!("{name} would be waiting for {missing}", missing = wait.description);
        return Observation::new(&*wait.description, waiting_for(name, &wait.description), conditional);
    }
    let state = node.view.full_label();
    let conditional = text!("the state of {name} would be “{state}”");
    Observation { subject: name.clone(), ..Observation::new(&**state, state.clone(), conditional) }
}

pub fn waiting_for(waiter: &str, missing: &Text) -> Text {
    text!("{waiter} is waiting for {missing}")
}

fn observe_service(engine: &dyn Engine, earlier_leader: Option<&LeaderBar>) -> Observation {
    let frame = engine.frame();
    match (frame.stats.leader, frame.outages.first(), frame.stats.leaderless) {
        // A single lock server is reported as the leader while it works, although nothing elects it.
        (Some(id), ..)
            if frame.stats.leaderless.is_some()
                && frame.nodes[usize::from(id.0)].view.role_style != RoleStyle::Leader =>
        {
            let name = engine.node_name(id);
            Observation::new(&name, text!("{name} is serving"), text!("{name} would be serving"))
        }
        (Some(id), ..) => {
            let name = engine.node_name(id);
            let epoch = frame.nodes.get(usize::from(id.0)).and_then(|node| node.view.epoch);
            let is_unchanged = earlier_leader.is_some_and(|bar| bar.node == id && bar.epoch == epoch);
            let conditional = if is_unchanged {
                text!("{name} would still be the leader")
            } else {
                text!("{name} would be the leader")
            };
            Observation::new(&name, text!("{name} is the leader"), conditional)
        }
        (None, Some(outage), _) => Observation::quoting(UNAVAILABLE_KEY, outage.description.clone()),
        (None, None, Some(_)) => {
            Observation::new(UNAVAILABLE_KEY, text!("there is no leader"), text!("there would be no leader"))
        }
        (None, None, None) => Observation::new("", text!("no node is blocked"), text!("no node would be blocked")),
    }
}

/// Two runs have the same status if they report the same faults, or else the same kind of problem.
fn observe_status(engine: &dyn Engine) -> Observation {
    let frame = engine.frame();
    let instances = frame.calls.iter().flat_map(|calls| &calls.instances);
    let slowed: Vec<NodeId> = instances.filter(|instance| instance.is_slowed).map(|instance| instance.id).collect();

    let ClusterStatus { level, topic, finding, sentence, .. } = frame.status;
    let key = match topic {
        StatusTopic::Calls if !slowed.is_empty() => format!("{slowed:?}"),
        StatusTopic::Problem => format!("{level:?}"),
        _ => format!("{topic:?} {finding}"),
    };
    Observation::new(key, finding, text!("the status would be “{sentence}”"))
}

/// Rounds to milliseconds, and below a second to a tenth of one.
pub fn rounded(span: Span) -> Span {
    let unit = if span < Span::seconds(1) { 100 } else { 1_000 };
    Span((span.0 + unit / 2) / unit * unit)
}

fn not_invoked(request: &str) -> Observation {
    let request = Text::verbatim(request);
    Observation::new(
        NOT_INVOKED_KEY,
        text!("`{request}` was not invoked"),
        text!("`{request}` would not have been invoked"),
    )
}

fn observe_operation(view: &OperationView) -> Observation {
    use worker_api::frame::Outcome;
    let OperationView { request, response, outcome, invoked_at, completed_at, .. } = view;
    let duration = completed_at.map(|completed_at| completed_at.time.since(invoked_at.time));
    let request = Text::verbatim(request);
    let (description, conditional) =
        match (outcome, duration.filter(|duration| *duration >= MIN_LATENCY_DIFFERENCE).map(rounded)) {
            (Outcome::Pending, _) => {
                (text!("`{request}` has no response yet"), text!("`{request}` would get no response"))
            }
            (Outcome::Ok, Some(duration)) => (
                text!("`{request}` returned “{response}” after {duration}"),
                text!("`{request}` would return “{response}” after {duration}"),
            ),
            (Outcome::Ok, None) => {
                (text!("`{request}` returned “{response}”"), text!("`{request}` would return “{response}”"))
            }
            (Outcome::Failed, _) => {
                (text!("`{request}` failed ({response})"), text!("`{request}` would fail ({response})"))
            }
            (Outcome::Indeterminate, _) => (
                text!("`{request}` is indeterminate ({response})"),
                text!("`{request}` would be indeterminate ({response})"),
            ),
        };
    Observation {
        key: format!("{outcome:?} {}", without_numbers(response)),
        duration,
        is_pending: *outcome == Outcome::Pending,
        has_failed: *outcome == Outcome::Failed,
        description,
        conditional,
        ..Observation::default()
    }
}

fn observe_property(engine: &dyn Engine, name: &str) -> Observation {
    let properties = engine.properties();
    if let Some(description) = violation_message(engine, &properties, name) {
        let is_reversible = !properties.iter().any(|property| property.name == name && property.violation.is_some());
        return Observation { is_reversible, ..Observation::quoting("broken", description) };
    }
    match properties.iter().find(|property| property.violation.is_some()) {
        Some(PropertyReport { description, .. }) => {
            let other = Text::from(*description);
            Observation::new(
                "kept",
                text!("a different property is violated: “{other}”"),
                text!("a different property would be violated: “{other}”"),
            )
        }
        None => Observation::new("kept", text!("no property is violated"), text!("no property would be violated")),
    }
}

/// The message of the property's violation so far or, for a liveness property, of its failure in the current state.
pub fn violation_message(engine: &dyn Engine, properties: &[PropertyReport], name: &str) -> Option<Text> {
    let mut properties = properties.iter().filter(|property| property.name == name);
    if let Some(violation) = properties.clone().find_map(|property| property.violation.as_ref()) {
        return Some(violation.message.clone());
    }
    let property = properties.next()?;
    match engine.property_status(name).filter(|_| property.expectation == Expectation::Eventually) {
        Some(PropertyStatus::Violated(description)) => Some(description),
        _ => None,
    }
}
