//! Views of callers and instances, for any system with a registry.

mod board;
mod calls;
mod controls;
mod ring;
mod status;
mod story;

use describe::calls::CallHooks;
use describe::{
    CallStream, ClusterView, Datum, Fill, Load, LogProgress, MAX_DATA, MessageView, NodeAction, NodeView, Row, Shape,
    Table, TimeSeries,
};
use sim::{NodeId, Span, Time, World};
use text::{Text, text};

pub use self::board::board;
use crate::balancer::Policy;
use crate::caller::{Caller, MAX_INDIVIDUAL_RATE};
use crate::histogram::{Histogram as Counted, Outcomes};
use crate::instance::{Instance, Phase};
use crate::message::Status;
use crate::scaler::Scaler;
use crate::{Application, Message, Role, ServiceSystem, callers};

pub const CHINESE: &str = include_str!("../chinese.txt");

pub const LEGACY_SPELLINGS: &str = include_str!("../released.txt");

/// See [`ClusterView::INTERVENTIONS`].
pub const INTERVENTIONS: &[&str] = &["slowdown"];

/// The factor by which the page slows an instance down.
const SLOWDOWN: u64 = 4;
/// With more standby instances, each appears only when it is first started.
const MAX_SHOWN_STANDBY: u16 = 4;
/// From this latency on, a call can be followed without slow motion, so calls are drawn one by one up to a higher rate.
const VISIBLE_LATENCY: Span = Span::millis(100);
const MAX_VISIBLE_RATE: u64 = 30;

pub const GLOSSARY: [(&str, &str); 7] = [
    ("circuit breaker", "After many failures it opens, and calls fail at once; it closes when a trial call succeeds"),
    (
        "passive ejection",
        "A caller skips an instance for a while after calls to it have failed, without asking the registry",
    ),
    ("instance", "One of the processes that provide a service; it gets a new address when it restarts"),
    ("caller", "A service consumer: it discovers instances through the registry and balances requests across them"),
    ("balancer", "The client-side load balancer, which picks an instance for each request"),
    ("retry budget", "A limit on retries as a share of all requests; without it, retries can sustain an overload"),
    ("slow start", "Traffic to a new instance is ramped up while it warms up"),
];

/// See [`describe::Availability::HARMS`].
pub const HARMS: &[(&str, &str)] = &[
    ("no_requests_to_removed_instances", "a caller kept calling a removed instance"),
    ("draining_completes_requests", "an instance dropped requests while shutting down"),
    ("retries_within_budget", "callers retried more than their budget allows"),
    ("slow_start_limits_traffic", "a new instance got full traffic before it had warmed up"),
];

pub const fn call_hooks<P: ServiceSystem + ClusterView>() -> CallHooks<P> {
    CallHooks {
        is_subject: calls::is_subject,
        involves_servers: calls::involves_servers,
        view: calls::calls_view,
        counts: |world, id| caller_on(world, id).map(|caller| caller.stats.0.total).unwrap_or_default(),
        status: status::clauses,
        steps: story::steps,
        experiments: controls::experiments(),
        controls: controls::traffic_controls,
        repair: controls::repair,
    }
}

/// The first caller's policy.
fn policy<P: ServiceSystem>(world: &World<P>) -> Policy {
    callers(world).next().map_or(P::service_config(world.config()).policy, |(_, caller)| caller.policy())
}

fn policy_label(policy: Policy) -> Text {
    match policy {
        Policy::RoundRobin => text!("round robin"),
        Policy::Weighted => text!("weighted round robin"),
        Policy::Random => text!("weighted random"),
        Policy::LeastOutstanding => text!("least outstanding requests"),
        Policy::TwoChoices => text!("power of two choices"),
        Policy::Modulo => text!("modulo hashing"),
        Policy::Consistent => text!("consistent hashing"),
    }
}

fn local_time<P: ServiceSystem>(world: &World<P>, id: NodeId) -> Time {
    world.host(id).clock.monotonic(world.now())
}

fn instance_on<P: ServiceSystem>(world: &World<P>, id: NodeId) -> Option<&Instance> {
    match P::application(world.node(id)?)? {
        Application::Instance(instance) => Some(instance),
        _ => None,
    }
}

fn caller_on<P: ServiceSystem>(world: &World<P>, id: NodeId) -> Option<&Caller> {
    match P::application(world.node(id)?)? {
        Application::Caller(caller) => Some(caller),
        _ => None,
    }
}

/// Whether a caller's calls are drawn as flows.
fn has_flows<P: ServiceSystem>(world: &World<P>, caller: &Caller) -> bool {
    let is_visible = world.network_config().latency.median() >= VISIBLE_LATENCY;
    caller.rate > if is_visible { MAX_VISIBLE_RATE } else { MAX_INDIVIDUAL_RATE }
}

/// The view of the node's application, if it has one, followed by the rows of the registry's client.
pub fn node_view<P: ServiceSystem>(world: &World<P>, id: NodeId, client_view: NodeView) -> NodeView {
    let now = local_time(world, id);
    let mut view = match world.node(id).and_then(P::application) {
        Some(Application::Instance(instance)) => instance_view(world, instance, now),
        Some(Application::Caller(caller)) => caller_view(world, caller, now),
        Some(Application::Scaler(scaler)) => scaler_view(scaler),
        None => return client_view,
    };
    view.rows.extend(client_view.rows);
    view.data.extend(client_view.data);
    view.data.truncate(MAX_DATA);
    NodeView { endpoint: client_view.endpoint, ..view }
}

/// The role as scripts write it.
pub fn role_name(role: Role) -> &'static str {
    match role {
        Role::Instance => "instance",
        Role::Database => "database",
        Role::Caller => "caller",
        Role::Scaler => "scaler",
    }
}

/// A view with only the role, as for a node that is down.
pub fn role_view(role: Role) -> NodeView {
    NodeView::of_role(role_name(role))
}

fn instance_view<P: ServiceSystem>(world: &World<P>, instance: &Instance, now: Time) -> NodeView {
    let role = if instance.is_database() { Role::Database } else { Role::Instance };
    let config = P::service_config(world.config());
    let index = instance.address.instance;
    let is_bottleneck = calls::is_bottleneck(world, config.node(index));
    let (label, detail) = match instance.phase {
        _ if instance.is_database() && (is_bottleneck || !instance.waiting.is_empty()) => ("database", "bottleneck"),
        _ if instance.is_database() => ("database", ""),
        Phase::Off => ("off", ""),
        Phase::Starting => ("starting", ""),
        Phase::Serving if instance.remaining_warm_up(now).0 > 0 => ("instance", "warming up"),
        Phase::Serving if is_bottleneck => ("instance", "bottleneck"),
        Phase::Serving => ("instance", ""),
        Phase::Draining => ("draining", ""),
    };
    let load = Load {
        active: instance.working.len() as u32,
        capacity: instance.capacity(),
        queued: instance.waiting.len() as u32,
        queue_capacity: config.backlog,
    };
    let mut rows = vec![
        Row::new("active requests", format!("{} / {}", load.active, load.capacity)),
        Row::new("queued requests", format!("{} / {}", load.queued, load.queue_capacity)),
    ];
    if !instance.is_database() {
        rows.push(Row::new("address", Text::data(instance.address)));
        let histogram = P::service_ghost(world.ghost()).histograms.get(usize::from(instance.address.instance));
        let total = histogram.map(Counted::total).unwrap_or_default();
        rows.extend(OUTCOMES.iter().zip(outcome_counts(&total)).map(|(outcome, number)| Row::new(*outcome, number)));
    }
    let load = (instance.phase != Phase::Off).then_some(load);
    let status = is_bottleneck.then_some(describe::board::Status::Warning);
    let detail = instance.slowdown.0.map_or(detail.into(), |factor| text!("{factor}× slower"));
    let is_unused = instance.phase == Phase::Off && !P::service_ghost(world.ghost()).has_started(index);
    let is_idle = is_unused && config.standby > MAX_SHOWN_STANDBY && config.callers > 0;

    let rate = instance.query_rate(now);
    let database = config.database().filter(|_| rate > 0 && callers(world).any(|(_, caller)| has_flows(world, caller)));
    let call_streams = database.map(|to| CallStream { to, rate, failing: 0 }).into_iter().collect();
    NodeView { label: label.into(), detail, rows, call_streams, load, status, is_idle, ..role_view(role) }
}

fn caller_view<P: ServiceSystem>(world: &World<P>, caller: &Caller, now: Time) -> NodeView {
    let config = P::service_config(world.config());
    let streams = caller.targets.iter().filter(|_| has_flows(world, caller)).filter_map(|target| {
        let rate = target.sent.last_second(now);
        let stream =
            CallStream { to: config.node(target.address.instance), rate, failing: target.failing.last_second(now) };
        (rate > 0).then_some(stream)
    });
    let progress = [("called", caller.calls), ("answered", caller.succeeded), ("lost", caller.failed)];
    let progress = progress.map(|(label, upto)| LogProgress { stage: label.to_owned(), upto }).to_vec();
    let mut rows = vec![
        Row::new("requests", caller.calls),
        Row::new("ok", caller.succeeded),
        Row::new("retries", caller.retries),
        Row::new("failed after retries", caller.failed),
        Row::new("late responses", caller.late_responses),
        Row::new("balancer", Text::verbatim(caller.policy().name())),
        Row::new(
            "answers/s",
            (1..=2).map(|age| caller.stats.0.recent.seconds_ago(now, age).succeeded).sum::<u64>() / 2,
        ),
    ];
    let known: Vec<Text> = caller.listed.iter().take(8).map(Text::data).collect();
    rows.push(Row::new("known instances", if known.is_empty() { text!("none") } else { Text::list(known) }));
    let detail = text!("{rate} req/s", rate = caller.rate);
    let listed_instances = caller.listed.iter().map(|address| config.node(address.instance)).collect();
    let counts = [(text!("ok"), caller.succeeded), (text!("failed"), caller.failed)];
    let data = counts.map(|(key, count)| Datum { key, value: count.to_string() }).to_vec();
    NodeView {
        detail,
        data,
        rows,
        progress,
        listed_instances,
        call_streams: streams.collect(),
        ..role_view(Role::Caller)
    }
}

fn scaler_view(scaler: &Scaler) -> NodeView {
    NodeView { detail: text!("target: {count}", count = scaler.desired_instances), ..role_view(Role::Scaler) }
}

pub fn message_view(message: &Message) -> MessageView {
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

pub fn node_actions<P: ServiceSystem>(world: &World<P>, id: NodeId) -> Vec<NodeAction> {
    match world.node(id).and_then(P::application) {
        Some(Application::Caller(caller)) => vec![
            NodeAction::new("Call", "call"),
            NodeAction::new("100 req/s", "rate 100").disabled_if(caller.rate == 100, "this is the current rate"),
            NodeAction::new("Stop traffic", "rate 0").disabled_if(caller.rate == 0, "this is the current rate"),
        ],
        Some(Application::Instance(instance)) if instance.is_database() => Vec::new(),
        Some(Application::Instance(instance)) if instance.phase == Phase::Off => {
            vec![NodeAction::new("Start", "start")]
        }
        Some(Application::Instance(instance)) => {
            let drain = NodeAction::new("Drain", "drain")
                .disabled_if(instance.phase == Phase::Draining, "the instance is already draining");
            let speed = match instance.slowdown.0 {
                Some(_) => NodeAction::new("Restore speed", "slowdown 1"),
                None => NodeAction::new("Slow down", format!("slowdown {SLOWDOWN}")),
            };
            if instance.is_listening() { vec![drain, speed] } else { vec![drain] }
        }
        Some(Application::Scaler(_)) | None => Vec::new(),
    }
}

const OUTCOMES: [&str; 5] = ["ok", "timed out", "rejected", "failed", "to dead instances"];

fn outcome_counts(bar: &Outcomes) -> [u32; 5] {
    [bar.succeeded, bar.timed_out, bar.rejected, bar.failed, bar.to_dead_instance]
}

/// Request outcomes over time, summed over all instances.
pub fn time_series<P: ServiceSystem>(world: &World<P>) -> Vec<TimeSeries> {
    let histograms = &P::service_ghost(world.ghost()).histograms;
    // An instance without recent requests has narrower bars.
    let Some(bucket_width) = histograms.iter().map(|histogram| histogram.width).max() else { return Vec::new() };
    let mut bars: Vec<Outcomes> = Vec::new();
    for histogram in histograms {
        let bars_per_bar = (bucket_width.0 / histogram.width.0) as usize;
        for (index, bar) in histogram.bars.iter().enumerate() {
            let index = index / bars_per_bar;
            bars.resize(bars.len().max(index + 1), Outcomes::default());
            bars[index].add(bar);
        }
    }
    vec![TimeSeries {
        title: text!("requests"),
        bucket_width,
        series: OUTCOMES.iter().map(|outcome| Text::from(*outcome)).collect(),
        buckets: bars.iter().map(|bar| outcome_counts(bar).to_vec()).collect(),
    }]
}

pub fn tables<P: ServiceSystem>(world: &World<P>) -> Vec<Table> {
    let ghost = P::service_ghost(world.ghost());
    let owned = |labels: &[&'static str]| labels.iter().copied().map(Text::from).collect();
    let mut tables = Vec::new();
    let config = P::service_config(world.config());
    let rows = ghost.histograms.iter().zip(0..config.instance_count()).map(|(histogram, instance)| {
        let total = histogram.total();
        let mean = total.total_latency_ms.checked_div(total.succeeded).unwrap_or_default();
        let mut row = vec![Text::data(world.roster().name(config.node(instance)))];
        row.extend(outcome_counts(&total).map(Text::from));
        row.push(format!("{mean} ms").into());
        row
    });
    let rows: Vec<Vec<Text>> = rows.collect();
    if !rows.is_empty() {
        let mut columns = vec!["instance"];
        columns.extend(OUTCOMES);
        columns.push("mean latency");
        tables.push(Table { title: text!("Requests per instance"), columns: owned(&columns), rows });
    }
    if !ghost.crashes.is_empty() {
        let rows = ghost.crashes.iter().map(|crash| {
            let mut row = vec![Text::data(crash.address), crash.calls.into()];
            row.extend(crash.stage_durations(world.now()).iter().map(|span| format!("{} ms", span.0 / 1_000).into()));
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
        tables.push(Table { title, columns: owned(&columns), rows: rows.collect() });
    }
    tables
}
