//! "Why?": a fact, the runs in which one cause is missing, and what they come to. What changes it has decided it.
//!
//! `fact` is what is asked about and how it compares between runs, `suspects` what could have caused it, `story` how it came
//! about. The same seed serves all runs, so that nothing differs but what was taken out.

mod counterfactual;
mod fact;
mod story;
mod suspects;

use engine::Engine;
use engine::play::Playback;
use engine::schedule::Schedule;
use sim::{NodeId, NodeKind, Span, Time};
use text::{Text, text};
use worker_api::frame::{OperationFrame, Outcome, Position};
use worker_api::why::{Blocker, Cause, Counterfactual, Explanation, Outage, Question, Removal};
use worker_api::{Diagnostic, TraceKind, TraceLine};

use crate::timeline::Timeline;
use counterfactual::counterfactual;
use fact::{Event, Fact, Finding, MISSING, all_told, broken, told, waiting_for};
use suspects::Inputs;

/// What one run may carry out.
const MOST_THINGS: u64 = 2_000_000;
/// More causes are not tried one by one.
const MOST_SUSPECTS: usize = 48;
/// Among so many, the smallest set that decides together is looked for pair by pair.
const FEW: usize = 10;
/// So long an answer is waited for behind the instant that is asked about; so many events pass before it is looked for again.
const PATIENCE: Span = Span::seconds(30);
const AT_ONCE: u32 = 64;
/// A shorter wait is an ordinary one.
const LASTING: Span = Span::seconds(1);
/// So many causes are named in a sentence.
const NAMED: usize = 2;

/// Answers a question about a run, at its end or at another instant; `tell` hears what is known so far, and stops it by false.
///
/// # Errors
/// There is nothing of the kind that is asked about.
pub fn inquire(
    played: Playback,
    at: Option<Position>,
    question: &Question,
    tell: &mut dyn FnMut(&Explanation) -> bool,
) -> Result<Explanation, Diagnostic> {
    let at = at.unwrap_or(played.end);
    let expected: Vec<String> = played.liveness_violations.into_iter().map(|(name, _)| name).collect();
    let mut schedule = Schedule::default();
    // What is done later is no cause, and would blur what comes of this.
    for entry in played.schedule.iter().filter(|entry| entry.at <= at) {
        schedule.insert(entry.clone());
    }
    let inputs = Inputs { system: played.system, settings: played.settings, schedule };
    let mut case = Case::open(inputs, at, question, &expected)?;
    case.answer.blockers = case.lacks();
    let suspects = case.suspects();
    case.answer.total_runs = suspects.len().min(MOST_SUSPECTS) as u32;
    if tell(&case.answer) && case.try_each(&suspects, tell) {
        case.try_together(&suspects, tell);
    }
    case.conclude();
    Ok(case.answer)
}

struct Case {
    inputs: Inputs,
    at: Position,
    timeline: Timeline,
    fact: Fact,
    finding: Finding,
    answer: Explanation,
}

impl Case {
    fn open(inputs: Inputs, at: Position, question: &Question, expected: &[String]) -> Result<Case, Diagnostic> {
        let mut timeline = Timeline::new(inputs.start(), inputs.schedule.clone());
        timeline.seek(at, MOST_THINGS);
        let fact = fact_of(&inputs, timeline.engine(), at, question, expected)?;
        let now = find(&inputs, &timeline, &fact, at, None);
        let finding = settled(&timeline, &fact, now.clone(), at, None);
        let answer = Explanation { subject: now.about, fact: now.says, ..Explanation::default() };
        Ok(Case { inputs, at, timeline, fact, finding, answer })
    }

    /// What could be the cause; not that somebody asked what is asked about.
    fn suspects(&self) -> Vec<Cause> {
        let engine = self.timeline.engine();
        let clients: Vec<String> = engine
            .frame()
            .nodes
            .into_iter()
            .filter(|node| node.kind == NodeKind::Client)
            .map(|node| node.name)
            .collect();
        let mut suspects = self.inputs.suspects(&|name| clients.iter().any(|client| client == name));
        if let Fact::Operation { client, asked, nth } = &self.fact {
            let called = told(engine, *client, asked, *nth).map(|told| told.invoked_at.time);
            let own = format!("{} ", engine.node_name(*client));
            suspects.retain(|cause| cause.at != called || !cause.line.starts_with(&own));
        }
        suspects
    }

    /// What the fact is without these.
    fn without(&self, causes: &[&Cause]) -> Finding {
        let inputs = self.inputs.without(causes);
        let first = causes.iter().filter_map(|cause| cause.at).min();
        let is_same = causes.iter().all(|cause| matches!(cause.undo, Removal::Entry(_)));
        let mut timeline = match first.filter(|_| is_same) {
            Some(first) => self.timeline.branch(inputs.schedule.clone(), Position::at(first)),
            None => Timeline::new(inputs.start(), inputs.schedule.clone()),
        };
        timeline.seek(self.at, MOST_THINGS);
        let found = find(&inputs, &timeline, &self.fact, self.at, first);
        settled(&timeline, &self.fact, found, self.at, first)
    }

    fn prove(&mut self, causes: &[&Cause]) -> bool {
        let found = self.without(causes);
        let decides = !found.is_as(&self.finding);
        let without = causes.iter().copied().cloned().collect();
        self.answer.counterfactuals.push(Counterfactual {
            without,
            description: counterfactual(causes, &found.would),
            outcome: found.would,
            is_decisive: decides,
        });
        self.answer.runs += 1;
        decides
    }

    /// One after the other is taken out. False if nobody wants to know any more.
    fn try_each(&mut self, suspects: &[Cause], tell: &mut dyn FnMut(&Explanation) -> bool) -> bool {
        for suspect in suspects.iter().take(MOST_SUSPECTS) {
            self.prove(&[suspect]);
            if !tell(&self.answer) {
                return false;
            }
        }
        true
    }

    /// Where no single one decides: the smallest set that does.
    fn try_together(&mut self, suspects: &[Cause], tell: &mut dyn FnMut(&Explanation) -> bool) {
        let differs =
            |case: &Case, set: &[&Cause]| case.inputs.starts_without(set) && !case.without(set).is_as(&case.finding);
        // Without requests nothing happens at all, and the end of a fault needs the fault.
        let all: Vec<&Cause> =
            suspects.iter().filter(|cause| cause.kind < worker_api::why::CauseKind::Request).collect();
        let is_known =
            |proof: &Counterfactual| proof.is_decisive && proof.without.iter().any(|cause| all.contains(&cause));
        if self.answer.counterfactuals.iter().any(is_known) || all.len() < 2 || !differs(self, &all) {
            return;
        }
        if all.len() <= FEW {
            for (place, one) in all.iter().enumerate() {
                for other in &all[place + 1..] {
                    if differs(self, &[one, other]) {
                        self.prove(&[one, other]);
                        return;
                    }
                }
                if !tell(&self.answer) {
                    return;
                }
            }
        }
        let mut set = all;
        let mut place = 0;
        while place < set.len() && tell(&self.answer) {
            let kept = set.remove(place);
            if !differs(self, &set) {
                set.insert(place, kept);
                place += 1;
            }
        }
        self.prove(&set);
    }

    /// Puts what decides first, and into words.
    fn conclude(&mut self) {
        let proofs = &mut self.answer.counterfactuals;
        proofs.sort_by_key(|proof| (!proof.is_decisive, proof.without.first().map(|cause| cause.kind)));
        // What is missing says by itself who and what is in the way.
        let says_why = self.fact == Fact::Service && self.timeline.engine().frame().cluster_outage().is_some();
        let decisive: Vec<&Cause> =
            proofs.iter().filter(|proof| proof.is_decisive).flat_map(|proof| &proof.without).collect();
        self.answer.causes = if says_why { Vec::new() } else { because(&decisive) };
        self.answer.related_scenario = self.scenario();
        let trace = self.inputs.traced(self.at).engine_mut().take_trace();
        let anchor = self.anchor(&trace);
        self.answer.narrative = story::story(&trace, anchor, &self.answer.counterfactuals);
    }

    /// The entry from which the story is told, backwards.
    fn anchor(&self, trace: &[TraceLine]) -> u32 {
        let engine = self.timeline.engine();
        let last =
            |is_it: &dyn Fn(&TraceLine) -> bool| trace.iter().rfind(|line| is_it(line)).map_or(0, |line| line.number);
        match &self.fact {
            Fact::Operation { client, asked, nth } => told(engine, *client, asked, *nth).map_or(0, |told| told.entry),
            Fact::Claim(name) => {
                let claims = engine.properties();
                let broken = claims.iter().find(|claim| claim.name == *name).and_then(|claim| claim.violation.as_ref());
                let at = broken.map_or(self.at, |violation| violation.at);
                last(&|line| line.at <= at)
            }
            Fact::Event { event, nth } => event.find(trace, *nth).map_or(0, |line| line.number),
            Fact::Lost => last(&|line| line.kind == TraceKind::Note),
            Fact::Node(id) => last(&|line| {
                line.node == *id && matches!(line.kind, TraceKind::Note | TraceKind::Mark | TraceKind::Crash)
            }),
            Fact::Service => {
                let leader = engine
                    .timeline_data()
                    .leaders
                    .iter()
                    .rfind(|bar| !bar.is_unconfirmed)
                    .map(|bar| bar.to.unwrap_or(bar.from));
                last(&|line| {
                    matches!(line.kind, TraceKind::Note | TraceKind::Mark) && leader.is_none_or(|at| line.at.time <= at)
                })
            }
        }
    }

    /// What is missing here, and since when without a break.
    fn lacks(&self) -> Vec<Blocker> {
        let engine = self.timeline.engine();
        let frame = engine.frame();
        let node = match &self.fact {
            Fact::Node(id) | Fact::Operation { client: id, .. } => Some(*id),
            _ => None,
        };
        let mut missing = frame.outages;
        missing.retain(|outage| outage.waiter.is_none() || outage.waiter == node);
        let waits = frame.waits.iter().filter(|wait| node.is_some() && wait.waiter.node == node);
        for wait in waits {
            let from: Vec<String> =
                wait.from.iter().filter_map(|party| party.node).map(|id| engine.node_name(id)).collect();
            let says = match (node, from.as_slice()) {
                (Some(node), []) => waiting_for(&engine.node_name(node), &wait.description),
                (Some(node), from) => {
                    text!(
                        "{who} is waiting for {what} from {from}",
                        who = engine.node_name(node),
                        what = wait.description,
                        from = Text::list(from.iter().cloned())
                    )
                }
                _ => continue,
            };
            if !missing.iter().any(|outage| outage.missing == wait.description && outage.waiter == node) {
                missing.push(Outage {
                    missing: wait.description.clone(),
                    waiter: node,
                    reason: Text::default(),
                    description: says,
                });
            }
        }
        let mut lacks = self.since(missing);
        if let (Fact::Node(id), Some(leader)) = (&self.fact, frame.stats.leader)
            && leader != *id
            && frame.nodes.get(usize::from(id.0)).is_some_and(|node| node.kind == NodeKind::Server)
        {
            let bars = engine.timeline_data().leaders;
            let since =
                bars.iter().rfind(|bar| bar.node == leader && !bar.is_unconfirmed).map_or(Time::ZERO, |bar| bar.from);
            let (name, rule) = (engine.node_name(leader), Text::from(self.inputs.system.election_rule()));
            let says =
                if rule.is_empty() { text!("{name} is the leader") } else { text!("{name} is the leader: {rule}") };
            lacks.push(Blocker { description: says, since });
        }
        lacks
    }

    fn since(&self, missing: Vec<Outage>) -> Vec<Blocker> {
        let mut since: Vec<Option<Time>> = vec![None; missing.len()];
        if missing.is_empty() {
            return Vec::new();
        }
        let mut again = self.timeline.from_start(self.inputs.start());
        while let Some(now) = again.step(self.at.time) {
            for (since, outage) in since.iter_mut().zip(&missing) {
                *since = if again.engine().is_outage_active(outage) { since.or(Some(now)) } else { None };
            }
        }
        let lack = |(since, outage): (Option<Time>, Outage)| Blocker {
            description: outage.description,
            since: since.unwrap_or(self.at.time),
        };
        since.into_iter().zip(missing).map(lack).collect()
    }

    /// How many of the things that decide here are done there as well.
    fn likeness(&self, text: &str) -> usize {
        let decisive =
            self.answer.counterfactuals.iter().filter(|proof| proof.is_decisive).flat_map(|proof| &proof.without);
        let verbs = decisive.filter_map(|cause| cause.line.split(' ').next());
        verbs.filter(|verb| text.lines().any(|line| line.split(' ').next() == Some(verb))).count()
    }

    /// One that has the same mistake, breaks the same promise, or misses a leader as this does.
    fn scenario(&self) -> Option<(String, Text)> {
        let system = self.inputs.system;
        let scenarios = system.scenarios();
        let of_flaw = system.seeded_bugs().iter().find(|flaw| {
            let line = format!("flaw {}", flaw.name);
            let decides =
                |proof: &Counterfactual| proof.is_decisive && proof.without.iter().any(|cause| cause.line == line);
            self.answer.counterfactuals.iter().any(decides)
        });
        let line = match &self.fact {
            Fact::Claim(name) => format!("\nexpect {name} violated"),
            Fact::Service if self.finding.key == MISSING => "\nexpect no leader".to_owned(),
            _ => return None,
        };
        let found = match of_flaw {
            Some(flaw) => scenarios.iter().find(|(name, _)| *name == flaw.scenario),
            None => scenarios
                .iter()
                .rev()
                .filter(|(_, text)| text.contains(&line))
                .max_by_key(|(_, text)| self.likeness(text)),
        };
        found.map(|(name, text)| ((*name).to_owned(), engine::system::title(text, name)))
    }
}

/// The same once it is over, where it goes on: an answer may still come.
fn settled(timeline: &Timeline, fact: &Fact, mut finding: Finding, at: Position, since: Option<Time>) -> Finding {
    let (mut run, mut goes_on) = (timeline.look_ahead(), true);
    while finding.is_open && goes_on {
        goes_on = (0..AT_ONCE).all(|_| run.step(at.time + PATIENCE).is_some());
        finding = fact.find(run.engine(), since);
    }
    finding
}

/// The fact in one run, with its trace in words where an entry of it is asked about.
fn find(inputs: &Inputs, timeline: &Timeline, fact: &Fact, at: Position, since: Option<Time>) -> Finding {
    match fact {
        Fact::Event { .. } => fact.find(inputs.traced(at).engine(), since),
        _ => fact.find(timeline.engine(), since),
    }
}

fn fact_of(
    inputs: &Inputs,
    engine: &dyn Engine,
    at: Position,
    question: &Question,
    expected: &[String],
) -> Result<Fact, Diagnostic> {
    Ok(match question {
        Question::MostNotable => striking(engine, expected),
        Question::Service => Fact::Service,
        Question::Node(id) => Fact::Node(*id),
        Question::Operation(id) => operation(engine, id.client, Some(id.number)).ok_or_else(not_asked)?,
        Question::LastOperation(client) => operation(engine, *client, None).ok_or_else(not_asked)?,
        Question::Property(name) => {
            if !engine.properties().iter().any(|claim| claim.name == name) {
                let hint = worker_api::did_you_mean(name, inputs.system.property_names().into_iter());
                return Err(Diagnostic::new(
                    text!("{system} has no property `{name}`", system = Text::verbatim(inputs.system.name())),
                    hint,
                ));
            }
            Fact::Claim(name.clone())
        }
        Question::Event(number) => {
            let trace = inputs.traced(at).engine_mut().take_trace();
            let Some(line) = (*number as usize).checked_sub(1).and_then(|place| trace.get(place)) else {
                return Err(Diagnostic::new(
                    "no such event up to this time",
                    "choose an event number from `netsplit trace`",
                ));
            };
            let event = Event::of(line);
            let nth = trace[..line.number as usize - 1].iter().filter(|other| event.is(other)).count();
            Fact::Event { event, nth }
        }
    })
}

fn not_asked() -> Diagnostic {
    Diagnostic::new("no such operation up to this time", "choose an operation that has already been invoked")
}

/// A client's operation of this number, or its last.
fn operation(engine: &dyn Engine, client: NodeId, number: Option<u64>) -> Option<Fact> {
    let told = all_told(engine, client);
    let place = number.map_or(told.len(), |number| number as usize).checked_sub(1)?;
    let asked = told.get(place)?.request.clone();
    let nth = told[..place].iter().filter(|told| told.request == asked).count();
    Some(Fact::Operation { client, asked, nth })
}

/// A broken promise before a lost write, that before what is missing, and that before who waits or was refused.
fn striking(engine: &dyn Engine, expected: &[String]) -> Fact {
    let claims = engine.properties();
    let violated = claims.iter().filter_map(|claim| Some((claim.violation.as_ref()?.at, claim)));
    if let Some((_, claim)) = violated.min_by_key(|(at, _)| *at) {
        return Fact::Claim(claim.name.to_owned());
    }
    // What should be so in the end is nowhere else to be judged.
    if let Some(name) = expected.iter().find(|name| broken(engine, &claims, name).is_some()) {
        return Fact::Claim(name.clone());
    }
    let frame = engine.frame();
    if frame.stats.lost_writes > 0 {
        return Fact::Lost;
    }
    let is_missing = frame.stats.leaderless.is_some() && frame.stats.leader.is_none();
    if is_missing || frame.cluster_outage().is_some() {
        return Fact::Service;
    }
    // What was asked just now has no answer yet, and that is no news.
    let fails = |operation: &&OperationFrame| match operation.outcome {
        Outcome::Ok => false,
        Outcome::Pending => frame.at.time.since(operation.invoked_at) > LASTING,
        Outcome::Failed | Outcome::Indeterminate => true,
    };
    let last = frame.operations.iter().filter(fails).max_by_key(|operation| operation.invoked_at);
    last.and_then(|last| operation(engine, last.id.client, Some(last.id.number))).unwrap_or(Fact::Service)
}

/// The reasons that a person would name: of the kind that is named first the newest.
fn because(decisive: &[&Cause]) -> Vec<Cause> {
    let Some(kind) = decisive.iter().map(|cause| cause.kind).min() else { return Vec::new() };
    let mut causes: Vec<Cause> = decisive.iter().filter(|cause| cause.kind == kind).copied().cloned().collect();
    causes.sort_by_key(|cause| cause.at);
    causes.dedup_by(|next, last| next.description == last.description);
    let named = if kind == worker_api::why::CauseKind::Action { NAMED } else { 1 };
    causes.split_off(causes.len().saturating_sub(named))
}
