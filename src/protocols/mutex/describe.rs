//! How the protocol shows itself.

mod ownership;

use checker_types::ModelKind;
use checker_types::Value;
use describe::{
    Assumptions, CheckerOp, ConsistencyModel, Deadline, Describe, Epoch, Fill, Guarantee, LegendLine, MessageView,
    Metric, NodeAction, NodeView, Party, Row, Shape, ThreadView, TimerPurpose, TrackValue, WaitsFor, deadlines,
    scenario,
};
use sim::{NodeId, Settings, Time, World};
use text::{Text, text};

use super::invariants::hopeless;
use super::line::{Line, Name};
use super::machine::Machine;
use super::memory::{Lock, Owner};
use super::message::{MESSAGES, Message, Reply};
use super::thread::{State, Thread};
use super::{Answer, Mutex, Node, Operation, Timer};

impl Describe for Mutex {
    const ROLES: &'static [&'static str] = &["machine"];
    const CHINESE: &'static [&'static str] = &[include_str!("chinese.txt")];
    const LEGACY_SPELLINGS: &'static [&'static str] = &[include_str!("released.txt")];
    const COMMANDS: &'static [&'static [(&'static str, &'static str)]] = &[crate::input::COMMANDS];
    const HAS_LEADER: bool = false;
    const SCENARIOS: &'static [(&'static str, &'static str)] = &[
        ("a_mutex", scenario!("scenarios/a_mutex.txt")),
        ("lock_off", scenario!("scenarios/lock_off.txt")),
        ("by_hand", scenario!("scenarios/by_hand.txt")),
        ("test_then_set", scenario!("scenarios/test_then_set.txt")),
        ("unlock_by_anyone", scenario!("scenarios/unlock_by_anyone.txt")),
        ("first_come", scenario!("scenarios/first_come.txt")),
        ("last_come_first_served", scenario!("scenarios/last_come_first_served.txt")),
        ("barging_starves", scenario!("scenarios/barging_starves.txt")),
        ("times_out", scenario!("scenarios/times_out.txt")),
        ("given_up_stays", scenario!("scenarios/given_up_stays.txt")),
        ("wakeup_lost", scenario!("scenarios/wakeup_lost.txt")),
        ("try_instead", scenario!("scenarios/try_instead.txt")),
        ("reentrant", scenario!("scenarios/reentrant.txt")),
        ("waits_for_itself", scenario!("scenarios/waits_for_itself.txt")),
        ("opposite_orders", scenario!("scenarios/opposite_orders.txt")),
        ("circle_refused", scenario!("scenarios/circle_refused.txt")),
        ("owner_dies", scenario!("scenarios/owner_dies.txt")),
        ("owner_dies_not_robust", scenario!("scenarios/owner_dies_not_robust.txt")),
        ("not_recoverable", scenario!("scenarios/not_recoverable.txt")),
        ("the_process_dies", scenario!("scenarios/the_process_dies.txt")),
        ("another_machine", scenario!("scenarios/another_machine.txt")),
        ("asked_over_the_network", scenario!("scenarios/asked_over_the_network.txt")),
        ("dead_or_slow", scenario!("scenarios/dead_or_slow.txt")),
        ("slow_is_not_dead", scenario!("scenarios/slow_is_not_dead.txt")),
    ];

    const GLOSSARY: &'static [(&'static str, &'static str)] = &[
        ("mutex", "An in-memory lock: free, or owned by one thread while others block in its wait queue"),
        ("atomic", "Done in one indivisible step, so no other thread sees an intermediate state"),
        ("lost update", "Two threads read the same value, and the second write overwrites the first"),
        ("barging", "A running thread takes a just-released lock before the woken waiter can"),
        ("reentrant", "The owner may lock again and must unlock as many times"),
        ("deadlock", "Threads wait for each other's locks in a cycle"),
        ("robust", "If the owner's process dies, the next thread acquires the lock with EOWNERDEAD"),
        ("consistent", "The state that a dead owner left has been repaired (pthread_mutex_consistent)"),
    ];

    const PROJECTIONS: &'static [&'static str] = &["threads"];

    const MODEL_CHECK_OPTIONS: &'static [(&'static str, &'static str)] =
        &[("program", "counter"), ("threads", "2"), ("connections", "given")];

    fn response_text(answer: &Answer) -> Text {
        answer.text()
    }

    fn node_view(world: &World<Self>, id: NodeId) -> NodeView {
        match world.node(id) {
            Some(Node(machine)) => view(world, machine),
            None => NodeView { label: text!("memory lost"), role: "machine".to_owned(), ..NodeView::default() },
        }
    }

    fn message_view(_world: &World<Self>, _from: NodeId, body: &Message) -> MessageView {
        tag(body)
    }

    fn legend() -> Vec<LegendLine> {
        let line = |shape, fill, words: &'static str| LegendLine { shape, fill, label: words.into() };
        vec![
            line(Shape::Proposal, Fill::Request, "lock or unlock"),
            line(Shape::Decision, Fill::Reply { positive: true }, "success"),
            line(Shape::Bulk, Fill::Request, "load or store of x"),
        ]
    }

    fn leader(_world: &World<Self>) -> Option<(NodeId, Option<Epoch>)> {
        None
    }

    fn failed_components(world: &World<Self>) -> Vec<Text> {
        let machines = super::invariants::machines(world);
        let all =
            machines.flat_map(|machine| (0..).zip(&machine.threads).map(|(place, at)| (machine.owner(place), at)));
        let dead = all.filter(|(_, thread)| thread.state == State::Dead);
        dead.map(|(who, _)| text!("{who} dead", who = who.text())).collect()
    }

    fn deadlines(world: &World<Self>) -> Vec<Deadline> {
        deadlines(world, |timer| match timer {
            Timer::Patience(thread) => Some(TimerPurpose::fixed(text!(
                "the lock wait of {thread} times out",
                thread = format!("t{}", thread + 1)
            ))),
            Timer::Silence(name) => {
                let limit = TimerPurpose::new(text!("the remote owner of lock {name} is presumed dead"), "silence");
                Some(limit.releasing(text!("lock {name}")))
            }
            Timer::Step(_) => None,
        })
    }

    fn waits(world: &World<Self>) -> Vec<WaitsFor> {
        super::invariants::locks(world)
            .flat_map(|(machine, name, lock)| {
                let owner = lock
                    .owner
                    .map(|owner| Party::new(owner.text(), text!("holds lock {name}"), Some(NodeId(owner.machine))));
                lock.line.iter().map(move |who| WaitsFor {
                    waiter: Party::new(who.text(), text!("waiting for lock {name}"), Some(NodeId(who.machine))),
                    description: text!("lock {name}"),
                    from: owner.iter().cloned().collect(),
                    required: 1,
                    blocked_reason: blocked(world, machine, name, *who),
                })
            })
            .collect()
    }

    fn tracks(world: &World<Self>) -> Vec<TrackValue> {
        ownership::tenures(world)
    }

    fn metrics(world: &World<Self>) -> Vec<Metric> {
        ownership::figures(world)
    }

    fn projection(name: &str) -> Option<fn(&World<Self>) -> u64> {
        (name == "threads").then_some(|world| {
            let threads = super::invariants::machines(world).map(|machine| &machine.threads);
            sim::fingerprint::hash_of(&threads.collect::<Vec<_>>())
        })
    }

    /// Without the lock an update may be lost, locks taken in opposite orders close a circle, and a second machine is where a
    /// mutex ends: it can die with the lock, and nobody is told. What silence means is asked where it has the first one's lock.
    fn is_fuzzable(settings: &Settings) -> bool {
        let in_order = !settings.is("program", "unlocked") && !settings.is("program", "inverted");
        let is_shared = settings.number("machines") > 1 && settings.is("locks", "first");
        in_order && if settings.has_bug("silence_is_death") { is_shared } else { settings.number("machines") == 1 }
    }

    /// Where the first machine's locks are asked for by message, what a lost machine holds is nobody's knowledge, and one that
    /// comes back is taken for who it was.
    fn guarantee(world: &World<Self>) -> Option<Guarantee> {
        let config = world.config();
        let premises = Assumptions { is_reentrant: config.rules.is_reentrant, ..Assumptions::default() };
        let guarantee =
            Guarantee { model: ModelKind::Mutex, consistency: ConsistencyModel::Linearizable, assumptions: premises };
        (config.machines == 1 || !config.shares_locks).then_some(guarantee)
    }

    fn process_name(operation: &Operation) -> Option<String> {
        Some(format!("t{}", operation.thread + 1))
    }

    fn checker_op(operation: &Operation, answer: Option<&Answer>) -> Option<CheckerOp> {
        let (function, lock) = match (operation.line, answer) {
            (Line::Lock { lock, .. } | Line::Try { lock }, Some(Answer::OwnerDied)) => ("inherit", lock),
            (Line::Lock { lock, .. } | Line::Try { lock }, _) => ("acquire", lock),
            (Line::Unlock { lock }, _) => ("release", lock),
            _ => return None,
        };
        let Operation { machine, boot_time, .. } = operation;
        let mut lock = lock.to_string();
        if (*machine, *boot_time) != (0, Time::ZERO) {
            lock += &format!(" of n{} since {boot_time}", machine + 1);
        }
        let lock = Value::Symbol(lock.into());
        // Whoever asks names it; the answer has only to be seen.
        let value = if answer.is_none() { Value::list([lock, Value::Nil]) } else { lock };
        Some(CheckerOp { function, value })
    }

    fn node_actions(_world: &World<Self>, _id: NodeId) -> Vec<NodeAction> {
        [("Lock, add, unlock", "any lock a; add; unlock a")]
            .into_iter()
            .map(|(word, input)| NodeAction { label: word, input: input.to_owned(), disabled_reason: None })
            .collect()
    }
}

/// Why this one waits in vain, if its time is never over nor that of another in its circle. Of an owner on another machine
/// silence may be taken for death.
fn blocked(world: &World<Mutex>, machine: &Machine, name: Name, who: Owner) -> Option<Text> {
    let owner = machine.memory.locks.get(&name)?.owner;
    let circle = machine.memory.circle(who).or_else(|| machine.memory.circle(owner?));
    let mut members = circle.into_iter().flatten().map(|(member, _)| member).chain([who]);
    let gives_up =
        |at: Owner| world.host(NodeId(at.machine)).timers().any(|(timer, _)| *timer == Timer::Patience(at.thread));
    if members.any(gives_up) || owner.is_some_and(|owner| owner.machine != machine.me.0) {
        return None;
    }
    hopeless(world, machine, name, who)
}

fn view(world: &World<Mutex>, machine: &Machine) -> NodeView {
    let memory = &machine.memory;
    let mut parts = Vec::new();
    if machine.me == super::machine::FIRST {
        parts.push(Text::verbatim(format!("x = {}", memory.x)));
    }
    parts.extend(memory.locks.iter().filter_map(|(name, lock)| lock_words(*name, lock)));
    for (place, thread) in machine.threads.iter().enumerate() {
        if machine.me != super::machine::FIRST && machine.config.shares_locks {
            parts.extend(
                thread.holds.keys().map(|name| text!("{owner} holds lock {name}", owner = format!("t{}", place + 1))),
            );
        }
    }
    if parts.is_empty() {
        parts.push(text!("machine"));
    }
    let mut rows: Vec<Row> = Vec::new();
    if machine.me == super::machine::FIRST {
        rows.push(Row::new(Text::verbatim("x"), memory.x));
    }
    for (name, lock) in &memory.locks {
        rows.push(Row::new(text!("lock {name}"), lock_words(*name, lock).unwrap_or_else(|| text!("free"))));
    }
    if world.config().machines > 1 && machine.me != super::machine::FIRST {
        rows.push(Row::new(Text::data("n1"), if machine.is_connected { "connected" } else { "disconnected" }));
    }
    NodeView {
        label: Text::clauses(parts),
        role: "machine".to_owned(),
        rows,
        threads: machine
            .threads
            .iter()
            .enumerate()
            .map(|(place, thread)| program(machine, place as u8, thread))
            .collect(),
        queues: ownership::queues(machine),
        ..NodeView::default()
    }
}

/// `t1 holds lock a, 2 waiting`; `None` for a free, consistent lock without waiters.
fn lock_words(name: Name, lock: &Lock) -> Option<Text> {
    if lock.is_lost {
        return Some(text!("lock {name} is unrecoverable"));
    }
    let waiters = match lock.line.len() {
        0 => None,
        1 => Some(text!("{thread} waiting", thread = lock.line[0].text())),
        count => Some(text!("{count} waiting")),
    };
    let free = text!("lock {name} is free");
    let (state, detail) = match (lock.owner, lock.woken) {
        (Some(owner), _) => (text!("{owner} holds lock {name}", owner = owner.text()), waiters),
        (None, Some(woken)) => (free, Some(text!("{thread} woken", thread = woken.text()))),
        (None, None) if waiters.is_some() => (free, waiters),
        (None, None) if lock.is_orphaned => (free, Some(text!("owner died"))),
        (None, None) => return None,
    };
    Some(Text::clauses([state].into_iter().chain(detail)))
}

fn program(machine: &Machine, place: u8, thread: &Thread) -> ThreadView {
    let current = (thread.line().is_some() && thread.state != State::Dead).then_some(thread.next);
    let state = match thread.state {
        State::Idle if thread.program.is_empty() => text!("idle"),
        State::Idle => text!("finished"),
        State::Runs => text!("running"),
        State::Tested => text!("saw the lock free"),
        State::Waits => match thread.awaits() {
            Some(name) => text!("blocked on lock {name}"),
            None => text!("blocked"),
        },
        State::Woken => text!("woken to retry"),
        State::Given { .. } => text!("handed the lock, waking up"),
        State::Asks => text!("waiting for n1"),
        State::Dead => text!("process killed"),
    };
    let mut parts = vec![state];
    if let Some(owner) =
        thread.awaits().filter(|_| thread.state == State::Waits).and_then(|name| machine.memory.owner(name))
    {
        parts.push(text!("held by {owner}", owner = owner.text()));
    }
    parts.extend(thread.holds.keys().map(|name| text!("holds lock {name}")));
    if thread.line() == Some(Line::Store) {
        parts.push(Text::verbatim(format!("r = {}", thread.register)));
    }
    let state = Text::clauses(parts);
    let lines = thread.program.iter().map(ToString::to_string).collect();
    ThreadView { title: format!("t{}", place + 1), state, lines, current }
}

fn tag(body: &Message) -> MessageView {
    let name = MESSAGES[usize::from(body.kind())];
    let thread = match body {
        Message::Request { thread, .. } | Message::Cancel { thread, .. } | Message::Response { thread, .. } => {
            thread + 1
        }
    };
    let mut rows = vec![Row::new("thread", format!("t{thread}"))];
    let (label, shape, fill) = match body {
        Message::Request { line, register, .. } => {
            let is_data = matches!(line, Line::Load | Line::Store);
            rows.push(Row::new("instruction", Text::verbatim(line.to_string())));
            if *line == Line::Store {
                rows.push(Row::new(Text::verbatim("r"), *register));
            }
            (format!("{name} t{thread}"), if is_data { Shape::Bulk } else { Shape::Proposal }, Fill::Request)
        }
        Message::Cancel { .. } => (format!("{name} t{thread}"), Shape::Proposal, Fill::Request),
        Message::Response { reply, .. } => {
            let positive = !matches!(reply, Reply::Refused(_));
            match reply {
                Reply::Value(value) => rows.push(Row::new(Text::verbatim("x"), *value)),
                Reply::Refused(why) => rows.push(Row::new("error", why.reason())),
                Reply::Locked { .. } | Reply::Released => {}
            }
            (format!("{name} t{thread}"), Shape::Decision, Fill::Reply { positive })
        }
    };
    MessageView { label, shape, fill, epoch: None, rows }
}
