//! Views of callers and instances, for any system with a registry.

use describe::{CallStream, Fill, Load, LogProgress, MessageView, NodeAction, NodeView, Row, Shape, Table, TimeSeries};
use sim::{NodeId, Time, World};
use text::{Text, text};

use super::caller::{Caller, TRAFFIC_RATE};
use super::course::{Bar, Course as Counted};
use super::instance::{Instance, Phase};
use super::message::Status;
use super::scaler::Scaler;
use super::{Message, Part, Role, Served};

pub const CHINESE: &str = include_str!("chinese.txt");

pub const RELEASED: &str = include_str!("released.txt");

pub const NAMES: [(&str, &str); 5] = [
    ("instance", "One of the processes that provide a service; it gets a new address when it restarts"),
    ("caller", "A service consumer: it discovers instances through the registry and balances requests across them"),
    ("balancer", "The client-side load balancer, which picks an instance for each request"),
    ("retry budget", "A limit on retries as a share of all requests; without it, retries can sustain an overload"),
    ("slow start", "Traffic to a new instance is ramped up while it warms up"),
];

/// The view of the node's part, if it has one, followed by the rows of the registry's client.
pub fn view<P: Served>(world: &World<P>, id: NodeId, own: NodeView) -> NodeView {
    let now = world.host(id).clock.monotonic(world.now());
    let mut view = match world.node(id).and_then(P::part) {
        Some(Part::Instance(instance)) => instance_view(world, instance, now),
        Some(Part::Caller(caller)) => caller_view(world, caller, now),
        Some(Part::Scaler(scaler)) => scaler_view(scaler),
        None => return own,
    };
    view.rows.extend(own.rows);
    view
}

/// The view of a node that is down.
pub fn plain(role: Role) -> NodeView {
    let word = match role {
        Role::Instance => "instance",
        Role::Database => "database",
        Role::Caller => "caller",
        Role::Scaler => "scaler",
    };
    NodeView { label: word.into(), role: word.to_owned(), ..NodeView::default() }
}

fn instance_view<P: Served>(world: &World<P>, instance: &Instance, now: Time) -> NodeView {
    let role = if instance.is_database() { Role::Database } else { Role::Instance };
    let (label, detail) = match instance.phase {
        _ if instance.is_database() => ("database", ""),
        Phase::Off => ("off", ""),
        Phase::Starting => ("starting", ""),
        Phase::Serving if instance.remaining_warm_up(now).0 > 0 => ("instance", "warming up"),
        Phase::Serving => ("instance", ""),
        Phase::Leaving => ("draining", ""),
    };
    let load = Load {
        active: instance.working.len() as u32,
        capacity: instance.capacity(),
        queued: instance.waiting.len() as u32,
        queue_capacity: P::services(world.config()).backlog,
    };
    let mut rows = vec![
        Row::new("active requests", format!("{} / {}", load.active, load.capacity)),
        Row::new("queued requests", format!("{} / {}", load.queued, load.queue_capacity)),
    ];
    if !instance.is_database() {
        rows.push(Row::new("address", Text::data(instance.address)));
        let course = P::remembered(world.ghost()).courses.get(usize::from(instance.address.instance));
        let total = course.map(Counted::total).unwrap_or_default();
        rows.extend(OUTCOMES.iter().zip(numbers(&total)).map(|(part, number)| Row::new(*part, number)));
    }
    let load = (instance.phase != Phase::Off).then_some(load);
    NodeView { label: label.into(), detail: detail.into(), rows, load, ..plain(role) }
}

fn caller_view<P: Served>(world: &World<P>, caller: &Caller, now: Time) -> NodeView {
    let config = P::services(world.config());
    let streams = caller.targets.iter().filter(|_| caller.rate > TRAFFIC_RATE).filter_map(|target| {
        let rate = target.sent.at(now);
        let stream = CallStream { to: config.node(target.address.instance), rate, failing: target.failing.at(now) };
        (rate > 0).then_some(stream)
    });
    let progress = [("called", caller.calls), ("answered", caller.answered), ("lost", caller.lost)];
    let progress = progress.map(|(word, upto)| LogProgress { stage: word.to_owned(), upto }).to_vec();
    let mut rows = vec![
        Row::new("requests", caller.calls),
        Row::new("ok", caller.answered),
        Row::new("retries", caller.retries),
        Row::new("failed after retries", caller.lost),
        Row::new("late responses", caller.late_responses),
        Row::new("balancer", Text::verbatim(config.policy.name())),
    ];
    let known: Vec<Text> = caller.listed.iter().take(8).map(Text::data).collect();
    rows.push(Row::new("known instances", if known.is_empty() { text!("none") } else { Text::list(known) }));
    let detail = text!("{rate} req/s", rate = caller.rate);
    NodeView { detail, rows, progress, call_streams: streams.collect(), ..plain(Role::Caller) }
}

fn scaler_view(scaler: &Scaler) -> NodeView {
    NodeView { detail: text!("target: {count}", count = scaler.wanted), ..plain(Role::Scaler) }
}

pub fn tag(message: &Message) -> MessageView {
    let reply = |positive| (Shape::Decision, Fill::Reply { positive });
    let (label, (shape, fill)) = match message {
        Message::Call { .. } => ("Call", (Shape::Proposal, Fill::Request)),
        Message::CallResponse { status: Status::Done, .. } => ("OK", reply(true)),
        Message::CallResponse { status: Status::Overloaded, .. } => ("Overloaded", reply(false)),
        Message::CallResponse { status: Status::NotFound, .. } => ("NotFound", reply(false)),
        Message::LoadRequest | Message::Load(_) => ("Load", (Shape::Routine, Fill::Request)),
        Message::Start => ("Start", (Shape::Proposal, Fill::Request)),
        Message::Drain => ("Drain", (Shape::Proposal, Fill::Request)),
    };
    let shape = if message.is_traffic() { Shape::Routine } else { shape };
    MessageView { label: label.to_owned(), shape, fill, epoch: None, rows: Vec::new() }
}

pub fn verbs<P: Served>(world: &World<P>, id: NodeId) -> Vec<NodeAction> {
    let part = world.node(id).and_then(P::part);
    let words: &[(&'static str, &str)] = match part {
        Some(Part::Caller(_)) => &[("Call", "call"), ("100 req/s", "rate 100"), ("Stop traffic", "rate 0")],
        Some(Part::Instance(instance)) if instance.is_database() => &[],
        Some(Part::Instance(instance)) if instance.phase == Phase::Off => &[("Start", "start")],
        Some(Part::Instance(_)) => &[("Drain", "drain")],
        Some(Part::Scaler(_)) | None => &[],
    };
    words
        .iter()
        .map(|(word, input)| NodeAction { label: word, input: (*input).to_owned(), disabled_reason: None })
        .collect()
}

const OUTCOMES: [&str; 5] = ["ok", "timed out", "rejected", "failed", "to dead instances"];

fn numbers(bar: &Bar) -> [u32; 5] {
    [bar.answered, bar.late, bar.refused, bar.failed, bar.dead]
}

/// Request outcomes over time, summed over all instances.
pub fn courses<P: Served>(world: &World<P>) -> Vec<TimeSeries> {
    let courses = &P::remembered(world.ghost()).courses;
    // An instance without recent requests has narrower bars.
    let Some(width) = courses.iter().map(|course| course.width).max() else { return Vec::new() };
    let mut bars: Vec<Bar> = Vec::new();
    for course in courses {
        let each = (width.0 / course.width.0) as usize;
        for (index, bar) in course.bars.iter().enumerate() {
            let index = index / each;
            bars.resize(bars.len().max(index + 1), Bar::default());
            bars[index].add(bar);
        }
    }
    vec![TimeSeries {
        title: text!("requests"),
        bucket_width: width,
        series: OUTCOMES.iter().map(|part| Text::from(*part)).collect(),
        buckets: bars.iter().map(|bar| numbers(bar).to_vec()).collect(),
    }]
}

pub fn tables<P: Served>(world: &World<P>) -> Vec<Table> {
    let ghost = P::remembered(world.ghost());
    let owned = |words: &[&'static str]| words.iter().copied().map(Text::from).collect();
    let mut tables = Vec::new();
    let config = P::services(world.config());
    let rows = ghost.courses.iter().zip(0..config.instances()).map(|(course, instance)| {
        let total = course.total();
        let mean = total.took.checked_div(total.answered).unwrap_or_default();
        let mut row = vec![Text::data(world.roster().name(config.node(instance)))];
        row.extend(numbers(&total).map(Text::from));
        row.push(format!("{mean} ms").into());
        row
    });
    let rows: Vec<Vec<Text>> = rows.collect();
    if !rows.is_empty() {
        let mut columns = vec!["instance"];
        columns.extend(OUTCOMES);
        columns.push("mean latency");
        tables.push(Table {
            title: text!("Requests per instance"),
            columns: owned(&columns),
            rows,
            is_next_to_stage: false,
        });
    }
    if !ghost.deaths.is_empty() {
        let rows = ghost.deaths.iter().map(|death| {
            let mut row = vec![Text::data(death.address), death.calls.into()];
            row.extend(death.blame(world.now()).iter().map(|span| format!("{} ms", span.0 / 1_000).into()));
            row
        });
        let columns = [
            "instance",
            "requests",
            "registration expiry",
            "registry replication",
            "caller notification",
            "balancer cache",
        ];
        let title = text!("Time to remove a dead instance, by stage");
        tables.push(Table { title, columns: owned(&columns), rows: rows.collect(), is_next_to_stage: false });
    }
    tables
}
