//! The board: the load balancer's choices, the load and errors of each instance, and the callers' results.

use describe::board::{Cell, HashRing, Section, Status, TableRow};
use sim::random::mix;
use sim::{NodeId, World};
use text::{Text, text};

use super::{instance_on, local_time, policy, policy_label};
use crate::balancer::Policy;
use crate::caller::{Caller, MAX_INDIVIDUAL_RATE};
use crate::instance::{Instance, KEY_COUNT, Phase};
use crate::{ServiceSystem, callers};

const MAX_INSTANCE_ROWS: usize = 10;
/// The number of keys that are drawn on the ring, and that are listed for modulo hashing.
const RING_KEYS: u64 = 48;
const MODULO_KEYS: u64 = 5;

/// The sections for a service; empty if the run has no instances.
pub fn board<P: ServiceSystem>(world: &World<P>) -> Vec<Section> {
    let config = P::service_config(world.config());
    if config.instance_count() == 0 {
        return Vec::new();
    }
    let mut sections = vec![instance_section(world)];
    if config.callers > 0 {
        let first = callers(world).next().map(|(_, caller)| caller);
        match policy(world) {
            Policy::Consistent => sections.push(ring_section(world, first)),
            Policy::Modulo => sections.push(modulo_section(world, first)),
            _ => {}
        }
        sections.push(caller_section(world));
    }
    sections
}

/// An instance's state, and whether the callers' lists agree with it.
fn instance_status<P: ServiceSystem>(world: &World<P>, index: u16) -> (Status, Text) {
    let id = P::service_config(world.config()).node(index);
    let targets = || callers(world).flat_map(|(_, caller)| &caller.targets).map(|target| target.address);
    let serving = instance_on(world, id).filter(|instance| instance.is_listening());
    let is_stale = |address| serving.is_none_or(|instance| instance.address != address);
    if targets().any(|address| address.instance == index && is_stale(address)) {
        return (Status::Critical, text!("dead, listed"));
    }
    let Some(instance) = instance_on(world, id) else { return (Status::Absent, text!("down")) };
    let is_unlisted = callers(world).next().is_some() && targets().all(|address| address != instance.address);
    let is_failing = callers(world).any(|(id, caller)| {
        let mut targets = caller.targets.iter().filter(|target| target.address == instance.address);
        targets.any(|target| target.failing.last_second(local_time(world, id)) > 0)
    });
    match instance.phase {
        Phase::Off => (Status::Absent, text!("off")),
        Phase::Starting => (Status::Pending, text!("starting")),
        Phase::Draining => (Status::Warning, text!("draining")),
        Phase::Serving if is_unlisted => (Status::Pending, text!("not listed")),
        Phase::Serving if !world.host(id).is_up() => (Status::Critical, text!("paused, listed")),
        Phase::Serving if instance.remaining_warm_up(local_time(world, id)).0 > 0 => {
            (Status::Warning, text!("warming up"))
        }
        Phase::Serving if is_failing => (Status::Critical, text!("calls failing")),
        Phase::Serving => serving_status(world, instance),
    }
}

/// A few queued requests are normal, so only a queue that is half full counts as overload.
fn serving_status<P: ServiceSystem>(world: &World<P>, instance: &Instance) -> (Status, Text) {
    if 2 * instance.waiting.len() as u32 > P::service_config(world.config()).backlog {
        (Status::Warning, text!("overloaded"))
    } else {
        (Status::Ok, text!("serving"))
    }
}

fn load_bar(instance: Option<&Instance>) -> Cell {
    let running = instance.filter(|instance| instance.is_listening());
    running.map_or(Cell::Empty, |instance| Cell::Bar { value: instance.in_flight(), max: instance.capacity() })
}

fn instance_section<P: ServiceSystem>(world: &World<P>) -> Section {
    let config = P::service_config(world.config());
    let histograms = &P::service_ghost(world.ghost()).histograms;
    let row = |index: u16| {
        let (status, label) = instance_status(world, index);
        let (mut rate, mut is_chosen) = (0, false);
        for (id, caller) in callers(world) {
            let targets = caller.targets.iter().filter(|target| target.address.instance == index);
            rate += targets.map(|target| target.sent.last_second(local_time(world, id))).sum::<u32>();
            // At a higher rate the highlight would only flicker.
            is_chosen |= caller.rate <= MAX_INDIVIDUAL_RATE
                && caller.latest_attempt().is_some_and(|(address, _)| address.instance == index);
        }
        let total = histograms.get(usize::from(index)).map(|histogram| histogram.total()).unwrap_or_default();
        let errors = Cell::number(total.total() - total.succeeded);
        let id = config.node(index);
        let cells =
            [Cell::node(id), Cell::Status(status, label), load_bar(instance_on(world, id)), Cell::number(rate), errors];
        TableRow::new(cells).highlighted_if(is_chosen).dimmed_if(status == Status::Absent)
    };
    let mut rows: Vec<TableRow> = (0..config.instance_count()).map(row).collect();
    if let Some(id) = config.database() {
        let database = instance_on(world, id);
        let (status, label) = database.map_or((Status::Critical, text!("down")), |one| serving_status(world, one));
        rows.insert(
            0,
            TableRow::new([
                Cell::node(id),
                Cell::Status(status, label),
                load_bar(database),
                Cell::text(text!("database")),
            ]),
        );
    }
    Section::table(text!("Load balancer"), &["instance", "status", "load", "req/s", "errors"], rows)
        .with_note(policy_label(policy(world)))
        .truncated(MAX_INSTANCE_ROWS)
}

/// The first caller's ring. It points at the hot key, if there is one, and otherwise at a slow caller's latest request.
fn ring_section<P: ServiceSystem>(world: &World<P>, caller: Option<&Caller>) -> Section {
    let config = P::service_config(world.config());
    let position = |hash: u64| (hash >> 48) as u16;
    let mut ring = HashRing { keys: (0..RING_KEYS).map(|key| position(mix(key))).collect(), ..HashRing::default() };
    if let Some(caller) = caller {
        let point = |&(hash, index): &(u64, u32)| {
            (position(hash), config.node(caller.targets[index as usize].address.instance))
        };
        ring.points = caller.balancer().ring_points().iter().map(point).collect();
        let latest = caller.latest_attempt().filter(|_| caller.rate <= MAX_INDIVIDUAL_RATE).map(|(_, key)| key);
        ring.current =
            config.has_hot_key.then_some(0).or(latest).map(|key| (position(mix(key.into())), format!("k{key}")));
    }
    Section::ring(text!("Hash ring"), ring).with_note(text!("a key goes to the next instance clockwise"))
}

/// Where the first caller sends a few keys, and where it sent them among the initial instances.
fn modulo_section<P: ServiceSystem>(world: &World<P>, caller: Option<&Caller>) -> Section {
    let config = P::service_config(world.config());
    let targets = caller.map_or(&[][..], |caller| &caller.targets);
    let row = |key: u64| {
        let remainder = mix(key).checked_rem(targets.len() as u64)?;
        let now = config.node(targets[remainder as usize].address.instance);
        let initially = mix(key).checked_rem(config.initial_instances.into()).map(|index| config.node(index as u16));
        let cells = [Cell::code(format!("k{key}")), Cell::number(remainder), Cell::node(now), Cell::nodes(initially)];
        Some(TableRow::new(cells).highlighted_if(initially.is_some_and(|initially| initially != now)))
    };
    // One key of each initial instance.
    let initial_count = u64::from(config.initial_instances).max(1);
    let key_of = |index| (0..KEY_COUNT).find(|key| mix(*key) % initial_count == index);
    let rows = (0..initial_count.min(MODULO_KEYS)).filter_map(key_of).filter_map(row).collect();
    Section::table(text!("Key placement"), &["key", "remainder", "instance", "initially"], rows)
        .with_note(text!("hash mod {count}", count = targets.len()))
        .or_else(text!("no instances listed"))
}

fn caller_section<P: ServiceSystem>(world: &World<P>) -> Section {
    let row = |(id, caller): (NodeId, &Caller)| {
        let failed = Cell::number(caller.failed);
        let listed = Cell::number(caller.listed.len());
        TableRow::new([Cell::node(id), listed, Cell::number(caller.succeeded), Cell::number(caller.retries), failed])
    };
    let rows = callers(world).map(row).collect();
    Section::table(text!("Callers"), &["caller", "instances", "ok", "retries", "failed"], rows)
}
