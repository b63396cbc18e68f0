//! What is asked about: something that can be found again in another run, and compared.

use engine::{Engine, PropertyReport, PropertyStatus};
use sim::{Expectation, NodeId, NodeKind, Span, Time};
use text::{Text, text};
use worker_api::history::OperationView;
use worker_api::{TraceKind, TraceLine};

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Fact {
    /// Who leads; where nobody ever does, whether all goes on.
    Service,
    Node(NodeId),
    /// The so-manieth time that a client asked this.
    Operation {
        client: NodeId,
        asked: String,
        nth: usize,
    },
    Claim(String),
    /// Whether a write is lost that was acknowledged.
    Lost,
    /// The so-manieth time that this happened at a node.
    Event {
        event: Event,
        nth: usize,
    },
}

/// What an entry of the trace says, without the numbers that flights have: those differ between runs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Event {
    node: NodeId,
    code: TraceKind,
    words: String,
}

impl Event {
    pub fn of(line: &TraceLine) -> Event {
        Event { node: line.node, code: line.kind, words: unnumbered(&line.text) }
    }

    pub fn is(&self, line: &TraceLine) -> bool {
        line.node == self.node && line.kind == self.code && unnumbered(&line.text) == self.words
    }

    pub fn find<'t>(&self, trace: &'t [TraceLine], nth: usize) -> Option<&'t TraceLine> {
        trace.iter().filter(|line| self.is(line)).nth(nth)
    }
}

/// How it stands in one run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Finding {
    /// Equal where it comes to the same.
    pub key: String,
    /// How long it took, where it is an operation.
    pub lasted: Option<Span>,
    /// It is not over yet.
    pub is_open: bool,
    /// Of whom it is said, where that stands apart.
    pub about: String,
    pub says: Text,
    /// The same in the conditional, to follow "If that had not happened,".
    pub would: Text,
}

/// The key of what cannot be had.
pub const MISSING: &str = "missing";

/// Slower by less than this is as quick.
const NOTICEABLE: Span = Span::millis(100);

impl Finding {
    fn new(key: impl Into<String>, says: Text, would: Text) -> Finding {
        Finding { key: key.into(), says, would, ..Finding::default() }
    }

    /// For a sentence from the engine, which has no conditional form.
    fn quoting(key: impl Into<String>, says: Text) -> Finding {
        let would = text!("the result would be: {says}", says = says.lowercased());
        Finding::new(key, says, would)
    }

    pub fn is_as(&self, other: &Finding) -> bool {
        let apart = |one: Span, other: Span| {
            let (short, long) = (one.min(other), one.max(other));
            long.0 > 2 * short.0 && long.0 - short.0 > NOTICEABLE.0
        };
        self.key == other.key && !self.lasted.zip(other.lasted).is_some_and(|(one, other)| apart(one, other))
    }
}

impl Fact {
    /// How it stands here. What has been so since then stays so.
    pub fn find(&self, engine: &dyn Engine, since: Option<Time>) -> Finding {
        match self {
            Fact::Service => service(engine, since),
            Fact::Node(id) => node(engine, *id),
            Fact::Operation { client, asked, nth } => {
                told(engine, *client, asked, *nth).as_ref().map_or_else(|| not_invoked(asked), operation)
            }
            Fact::Claim(name) => claim(engine, name),
            Fact::Lost if engine.frame().stats.lost_writes > 0 => Finding::new(
                "lost",
                text!("an acknowledged write is lost"),
                text!("an acknowledged write would be lost"),
            ),
            Fact::Lost => Finding::new("", text!("no write is lost"), text!("no write would be lost")),
            Fact::Event { event, nth } => match event.find(engine.trace(), *nth) {
                Some(line) => {
                    let (node, kind) = (engine.node_name(line.node), Text::from(line.kind.name()));
                    let says = text!("{node}: {kind} {event}", event = line.text);
                    Finding::new("there", says, text!("the event would still occur"))
                }
                None => Finding::new("", text!("the event does not occur"), text!("the event would not occur")),
            },
        }
    }
}

/// Words without the numbers that whole runs count.
fn unnumbered(words: &str) -> String {
    words.split(' ').filter(|word| !word.starts_with('#')).collect::<Vec<_>>().join(" ")
}

/// The so-manieth time that a client asked this.
pub fn told(engine: &dyn Engine, client: NodeId, asked: &str, nth: usize) -> Option<OperationView> {
    all_told(engine, client).into_iter().filter(|told| told.request == asked).nth(nth)
}

/// What a client asked, in its order.
pub fn all_told(engine: &dyn Engine, client: NodeId) -> Vec<OperationView> {
    let hearing = engine.timeline_data().client_history.view(None, |id| engine.node_name(id));
    let is_its = |told: &OperationView| hearing.rows.get(told.row as usize).and_then(|row| row.node) == Some(client);
    hearing.operations.iter().filter(|told| is_its(told)).cloned().collect()
}

/// What it waits for tells more than the part that it plays.
fn node(engine: &dyn Engine, id: NodeId) -> Finding {
    let frame = engine.frame();
    let Some(node) = frame.nodes.get(usize::from(id.0)) else {
        return Finding::new("", text!("the node does not exist"), text!("the node would not exist"));
    };
    let name = &node.name;
    if node.health.is_down() {
        return Finding::new("down", text!("{name} is down"), text!("{name} would be down"));
    }
    if let Some(outage) = frame.outages.iter().find(|outage| outage.waiter == Some(id)) {
        return Finding::quoting(&*outage.missing, outage.description.clone());
    }
    let wait = frame.waits.iter().find(|wait| wait.waiter.node == Some(id)).filter(|_| node.kind == NodeKind::Client);
    if let Some(wait) = wait {
        let would = text!("{name} would be waiting for {what}", what = wait.description);
        return Finding::new(&*wait.description, waiting_for(name, &wait.description), would);
    }
    let state = &node.view.label;
    let would = text!("the state of {name} would be “{state}”");
    Finding { about: name.clone(), ..Finding::new(&**state, state.clone(), would) }
}

pub fn waiting_for(who: &str, what: &Text) -> Text {
    text!("{who} is waiting for {what}")
}

fn service(engine: &dyn Engine, since: Option<Time>) -> Finding {
    let frame = engine.frame();
    match (frame.stats.leader, frame.outages.first(), frame.stats.leaderless) {
        (Some(id), ..) => {
            let name = engine.node_name(id);
            let bars = engine.timeline_data().leaders;
            let bar = bars.iter().rfind(|bar| bar.node == id && bar.to.is_none() && !bar.is_unconfirmed);
            let stays = since.is_some_and(|since| bar.is_some_and(|bar| bar.from <= since));
            let would =
                if stays { text!("{name} would still be the leader") } else { text!("{name} would be the leader") };
            Finding::new(&name, text!("{name} is the leader"), would)
        }
        (None, Some(outage), _) => Finding::quoting(MISSING, outage.description.clone()),
        (None, None, Some(_)) => Finding::new(MISSING, text!("there is no leader"), text!("there would be no leader")),
        (None, None, None) => Finding::new("", text!("no node is blocked"), text!("no node would be blocked")),
    }
}

fn not_invoked(asked: &str) -> Finding {
    let asked = Text::verbatim(asked);
    Finding::new("", text!("`{asked}` was not invoked"), text!("`{asked}` would not have been invoked"))
}

fn operation(told: &OperationView) -> Finding {
    use worker_api::frame::Outcome;
    let OperationView { request: asked, response: answered, outcome, invoked_at: called, completed_at: ended, .. } =
        told;
    let lasted = ended.map(|ended| ended.time.since(called.time));
    let asked = Text::verbatim(asked);
    let (says, would) = match (outcome, lasted.filter(|lasted| *lasted >= NOTICEABLE)) {
        (Outcome::Pending, _) => (text!("`{asked}` has no response yet"), text!("`{asked}` would get no response")),
        (Outcome::Ok, Some(lasted)) => (
            text!("`{asked}` returned “{answered}” after {lasted}"),
            text!("`{asked}` would return “{answered}” after {lasted}"),
        ),
        (Outcome::Ok, None) => (text!("`{asked}` returned “{answered}”"), text!("`{asked}` would return “{answered}”")),
        (Outcome::Failed, _) => (text!("`{asked}` failed ({answered})"), text!("`{asked}` would fail ({answered})")),
        (Outcome::Indeterminate, _) => {
            (text!("`{asked}` is indeterminate ({answered})"), text!("`{asked}` would be indeterminate ({answered})"))
        }
    };
    Finding {
        key: format!("{outcome:?} {}", unnumbered(answered)),
        lasted,
        is_open: *outcome == Outcome::Pending,
        about: String::new(),
        says,
        would,
    }
}

fn claim(engine: &dyn Engine, name: &str) -> Finding {
    let claims = engine.properties();
    if let Some(says) = broken(engine, &claims, name) {
        return Finding::quoting("broken", says);
    }
    match claims.iter().find(|claim| claim.violation.is_some()) {
        Some(PropertyReport { description: says, .. }) => {
            let other = Text::from(*says);
            Finding::new(
                "kept",
                text!("a different property is violated: “{other}”"),
                text!("a different property would be violated: “{other}”"),
            )
        }
        None => Finding::new("kept", text!("no property is violated"), text!("no property would be violated")),
    }
}

/// How a claim is broken by now; of what should be so in the end, whether it is not so here.
pub fn broken(engine: &dyn Engine, claims: &[PropertyReport], name: &str) -> Option<Text> {
    let mut claims = claims.iter().filter(|claim| claim.name == name);
    if let Some(violation) = claims.clone().find_map(|claim| claim.violation.as_ref()) {
        return Some(violation.message.clone());
    }
    let claim = claims.next()?;
    match engine.property_status(name).filter(|_| claim.expectation == Expectation::Eventually) {
        Some(PropertyStatus::Violated(says)) => Some(says),
        _ => None,
    }
}
