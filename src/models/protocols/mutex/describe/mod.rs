//! Views, scenarios and the consistency guarantee.

mod availability;
mod board;
mod experiments;
mod ownership;
mod story;

use checker_types::ModelKind;
use checker_types::Value;
use describe::board::Section;
use describe::experiments::Experiment;
use describe::resizing::Resizing;
use describe::story::{Aftermath, Step};
use describe::{
    Assumptions, CheckerOp, ClusterView, ConsistencyModel, Controls, Datum, Fill, FuzzHints, Guarantee,
    HistoryChecking, LegendLine, LockView, MessageView, Metric, ModelCheckHints, NodeAction, NodeView, Panels, Row,
    Shape, ThreadView, TrackValue, Translation, scenarios,
};
use sim::{NodeId, Settings, Time, World};
use text::{Text, text};

use super::machine::Machine;
use super::memory::Lock;
use super::message::{MESSAGES, Message, Reply};
use super::program::{Instruction, LockName};
use super::thread::{Thread, ThreadState};
use super::{Mutex, Node, Operation, Response, Timer};

impl ClusterView for Mutex {
    const ROLES: &'static [&'static str] = &["machine"];
    const INTERVENTIONS: &'static [&'static str] = &["t1", "t2"];
    const HAS_LEADER: bool = false;

    fn fixed_role(_node: &sim::Member<Self::Role>) -> Option<&'static str> {
        Some("machine")
    }

    fn node_view(world: &World<Self>, id: NodeId) -> NodeView {
        match world.node(id) {
            Some(Node(machine)) => view(world, machine),
            None => NodeView { detail: text!("memory lost"), ..NodeView::of_role("machine") },
        }
    }

    fn message_view(_world: &World<Self>, _from: NodeId, body: &Message) -> MessageView {
        message_view(body)
    }

    fn locks(world: &World<Self>) -> Vec<LockView> {
        ownership::all_locks(world)
    }

    fn steps(run: &Aftermath<'_, Self>) -> Vec<Step> {
        story::steps(run)
    }

    fn legend() -> Vec<LegendLine> {
        vec![
            LegendLine::new(Shape::Proposal, Fill::Request, "lock or unlock"),
            LegendLine::new(Shape::Decision, Fill::Reply { positive: true }, "success"),
            LegendLine::new(Shape::Bulk, Fill::Request, "load or store of x"),
        ]
    }
}

impl Panels for Mutex {
    fn board(world: &World<Self>) -> Vec<Section> {
        board::sections(world)
    }

    fn failed_components(world: &World<Self>) -> Vec<Text> {
        let machines = super::properties::machines(world);
        let all = machines
            .flat_map(|machine| (0..).zip(&machine.threads).map(|(index, thread)| (machine.thread_id(index), thread)));
        let dead = all.filter(|(_, thread)| thread.state == ThreadState::Dead);
        dead.map(|(id, _)| text!("{who} dead", who = id.text())).collect()
    }

    fn tracks(world: &World<Self>) -> Vec<TrackValue> {
        ownership::tracks(world)
    }

    fn metrics(world: &World<Self>) -> Vec<Metric> {
        ownership::metrics(world)
    }

    fn response_text(response: &Response) -> Text {
        response.text()
    }
}

impl Controls for Mutex {
    const SCENARIOS: &'static [(&'static str, &'static str)] = scenarios![
        "opening",
        "lock_off",
        "a_mutex",
        "by_hand",
        "one_interleaving",
        "first_come",
        "barging_starves",
        "try_instead",
        "times_out",
        "reentrant",
        "asked_over_the_network",
        "opposite_orders",
        "circle_refused",
        "waits_for_itself",
        "owner_dies",
        "owner_dies_not_robust",
        "not_recoverable",
        "the_process_dies",
        "another_machine",
        "dead_or_slow",
        "slow_is_not_dead",
        "test_then_set",
        "unlock_by_anyone",
        "last_come_first_served",
        "given_up_stays",
        "wakeup_lost"
    ];
    const COMMANDS: &'static [&'static [(&'static str, &'static str)]] = &[crate::input::COMMANDS];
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
    const EXPERIMENTS: &'static [Experiment<Self>] =
        &[experiments::SKIP_LOCK, experiments::OPPOSITE_ORDERS, experiments::TIME_OUT];
    const RESIZING: Resizing<Self> = Resizing::Restart { option: "machines" };
    const MAIN_OPTIONS: &'static [&'static str] = &["machines", "threads", "program", "handover", "reentrant"];
    const LEGACY_SPELLINGS: &'static [&'static str] = &[include_str!("../released.txt")];

    fn has_disk(_world: &World<Self>, _id: NodeId) -> bool {
        false
    }

    fn preferred_actions(_world: &World<Self>, _id: NodeId) -> &'static [&'static str] {
        &["Lock, add, unlock"]
    }

    fn node_actions(_world: &World<Self>, _id: NodeId) -> Vec<NodeAction> {
        NodeAction::list(&[("Lock, add, unlock", "any lock a; add; unlock a")])
    }
}

impl Translation for Mutex {
    const CHINESE: &'static [&'static str] = &[include_str!("../chinese.txt")];
}

impl FuzzHints for Mutex {
    /// Excludes settings that violate properties by design: unlocked increments lose updates, opposite lock orders
    /// deadlock, a second machine's own locks exclude nobody, and packet loss can break the connection.
    fn is_fuzzable(settings: &Settings) -> bool {
        let in_order = !settings.is("program", "unlocked") && !settings.is("program", "inverted");
        let is_shared = settings.is("locks", "first") && settings.number("loss") == 0;
        in_order && (settings.number("machines") == 1 || is_shared)
    }

    /// A remote owner's lock stays held after its machine or its connection fails.
    fn tolerates_only_pauses(settings: &Settings) -> bool {
        settings.number("machines") > 1
    }
}

impl ModelCheckHints for Mutex {
    const PROJECTIONS: &'static [&'static str] = &["threads"];
    const MODEL_CHECK_OPTIONS: &'static [(&'static str, &'static str)] =
        &[("program", "counter"), ("threads", "2"), ("connections", "given")];

    fn projection(name: &str) -> Option<fn(&World<Self>) -> u64> {
        (name == "threads").then_some(|world| {
            let threads = super::properties::machines(world).map(|machine| &machine.threads);
            sim::fingerprint::hash_of(&threads.collect::<Vec<_>>())
        })
    }
}

impl HistoryChecking for Mutex {
    const CHECKER_MODEL: Option<ModelKind> = Some(ModelKind::Mutex);

    /// There is no guarantee for remote locks: the locks of a disconnected machine are in an unknown state, and a
    /// restarted machine is mistaken for its previous incarnation.
    fn guarantee(world: &World<Self>) -> Option<Guarantee> {
        let config = world.config();
        let assumptions = Assumptions { is_reentrant: config.rules.is_reentrant, ..Assumptions::default() };
        let guarantee = Guarantee { model: ModelKind::Mutex, consistency: ConsistencyModel::Linearizable, assumptions };
        (config.machines == 1 || !config.shares_locks).then_some(guarantee)
    }

    fn process_name(operation: &Operation) -> Option<String> {
        Some(format!("t{}", operation.thread + 1))
    }

    fn checker_op(operation: &Operation, response: Option<&Response>) -> Option<CheckerOp> {
        let (function, lock) = match (operation.instruction, response) {
            (Instruction::Lock { lock, .. } | Instruction::Try { lock }, Some(Response::OwnerDied)) => {
                ("inherit", lock)
            }
            (Instruction::Lock { lock, .. } | Instruction::Try { lock }, _) => ("acquire", lock),
            (Instruction::Unlock { lock }, _) => ("release", lock),
            _ => return None,
        };
        let Operation { machine, boot_time, .. } = operation;
        let mut lock = lock.to_string();
        if (*machine, *boot_time) != (0, Time::ZERO) {
            lock += &format!(" of n{} since {boot_time}", machine + 1);
        }
        let lock = Value::Symbol(lock.into());
        // The invocation names the lock; the response only has to be observed.
        let value = if response.is_none() { Value::list([lock, Value::Nil]) } else { lock };
        Some(CheckerOp { function, value })
    }
}

fn view(world: &World<Mutex>, machine: &Machine) -> NodeView {
    let memory = &machine.memory;
    let mut parts = Vec::new();
    if machine.me == super::machine::FIRST_MACHINE {
        parts.push(Text::verbatim(format!("x = {}", memory.x)));
    }
    parts.extend(memory.locks.iter().filter_map(|(name, lock)| lock_status(*name, lock)));
    for (index, thread) in machine.threads.iter().enumerate() {
        if machine.me != super::machine::FIRST_MACHINE && machine.config.shares_locks {
            parts.extend(
                thread
                    .held_locks
                    .keys()
                    .map(|name| text!("{owner} holds lock {name}", owner = format!("t{}", index + 1))),
            );
        }
    }
    let mut rows: Vec<Row> = Vec::new();
    if machine.me == super::machine::FIRST_MACHINE {
        rows.push(Row::new(Text::verbatim("x"), memory.x));
    }
    for (name, lock) in &memory.locks {
        rows.push(Row::new(text!("lock {name}"), lock_status(*name, lock).unwrap_or_else(|| text!("free"))));
    }
    if world.config().machines > 1 && machine.me != super::machine::FIRST_MACHINE {
        rows.push(Row::new(Text::data("n1"), if machine.is_connected { "connected" } else { "disconnected" }));
    }
    NodeView {
        detail: Text::clauses(parts),
        rows,
        threads: machine
            .threads
            .iter()
            .enumerate()
            .map(|(index, thread)| program_view(world, machine, index as u8, thread))
            .collect(),
        queues: ownership::queues(machine),
        beliefs: ownership::beliefs(world, machine),
        data: (machine.me == super::machine::FIRST_MACHINE).then(|| Datum::new("x", memory.x)).into_iter().collect(),
        ..NodeView::of_role("machine")
    }
}

/// Returns a status such as `t1 holds lock a, 2 waiting`; `None` for a free, consistent lock without waiters.
fn lock_status(name: LockName, lock: &Lock) -> Option<Text> {
    if lock.is_unrecoverable {
        return Some(text!("lock {name} is unrecoverable"));
    }
    let waiters = match lock.waiters.len() {
        0 => None,
        1 => Some(text!("{thread} waiting", thread = lock.waiters[0].text())),
        count => Some(text!("{count} waiting")),
    };
    let free = text!("lock {name} is free");
    let (state, detail) = match (lock.owner, lock.woken) {
        (Some(owner), _) => (text!("{owner} holds lock {name}", owner = owner.text()), waiters),
        (None, Some(woken)) => (free, Some(text!("{thread} woken", thread = woken.text()))),
        (None, None) if waiters.is_some() => (free, waiters),
        (None, None) if lock.is_inconsistent => (free, Some(text!("owner died"))),
        (None, None) => return None,
    };
    Some(Text::clauses([state].into_iter().chain(detail)))
}

fn thread_state_text(thread: &Thread) -> Text {
    match thread.state {
        ThreadState::Idle if thread.program.is_empty() => text!("idle"),
        ThreadState::Idle => text!("finished"),
        ThreadState::Running => text!("running"),
        ThreadState::SawLockFree => text!("saw the lock free"),
        ThreadState::Blocked => match thread.awaited_lock() {
            Some(name) => text!("blocked on lock {name}"),
            None => text!("blocked"),
        },
        ThreadState::Woken => text!("woken to retry"),
        ThreadState::HandedOver { .. } => text!("handed the lock, waking up"),
        ThreadState::AwaitingRemote => text!("waiting for n1"),
        ThreadState::Dead => text!("process killed"),
    }
}

/// Returns `r = 0` between a load and its store.
fn register_text(thread: &Thread) -> Option<Text> {
    (thread.instruction() == Some(Instruction::Store)).then(|| Text::verbatim(format!("r = {}", thread.register)))
}

fn program_view(world: &World<Mutex>, machine: &Machine, index: u8, thread: &Thread) -> ThreadView {
    let current =
        (thread.instruction().is_some() && thread.state != ThreadState::Dead).then_some(thread.program_counter);
    let mut parts = vec![thread_state_text(thread)];
    parts.extend(thread.held_locks.keys().map(|name| text!("holds lock {name}")));
    parts.extend(register_text(thread));
    let state = Text::clauses(parts);
    let lines = thread.program.iter().map(ToString::to_string).collect();
    let title = format!("t{}", index + 1);
    let is_runnable = world.host(machine.me).timers().any(|(timer, _)| *timer == Timer::Step(index));
    let step_command =
        (world.is_held() && is_runnable).then(|| format!("fire {} {title}", world.roster().name(machine.me)));
    ThreadView { title, state, lines, current, step_command }
}

fn message_view(body: &Message) -> MessageView {
    let name = MESSAGES[usize::from(body.kind())];
    let thread = match body {
        Message::Request { thread, .. } | Message::Cancel { thread, .. } | Message::Response { thread, .. } => {
            thread + 1
        }
    };
    let mut rows = vec![Row::new("thread", format!("t{thread}"))];
    let (label, shape, fill) = match body {
        Message::Request { instruction, register, .. } => {
            let is_data = matches!(instruction, Instruction::Load | Instruction::Store);
            rows.push(Row::new("instruction", Text::verbatim(instruction.to_string())));
            if *instruction == Instruction::Store {
                rows.push(Row::new(Text::verbatim("r"), *register));
            }
            (format!("{name} t{thread}"), if is_data { Shape::Bulk } else { Shape::Proposal }, Fill::Request)
        }
        Message::Cancel { .. } => (format!("{name} t{thread}"), Shape::Proposal, Fill::Request),
        Message::Response { reply, .. } => {
            let positive = !matches!(reply, Reply::Refused(_));
            match reply {
                Reply::Value(value) => rows.push(Row::new(Text::verbatim("x"), *value)),
                Reply::Refused(errno) => rows.push(Row::new("error", errno.reason())),
                Reply::Locked { .. } | Reply::Released => {}
            }
            (format!("{name} t{thread}"), Shape::Decision, Fill::Reply { positive })
        }
    };
    MessageView { label, shape, fill, epoch: None, rows }
}
