//! The kernel alone: message rates with and without an observer, and the cost of cloning a world.

use sim::{Action, NETWORK_OPTIONS, Observer, Protocol, QueuedEvent, Settings, TraceEntry, TraceEvent, World};

use super::ping_pong::{Datagrams, PingPong, Streams, StreamsWithTimer, Variant};
use super::{Clock, Measurement, Unit, best_time_ns};

pub(super) fn measurements(clock: Clock<'_>) -> Vec<Measurement> {
    vec![
        message_rate::<Streams>(clock, "streams, 2 nodes", "2", &mut ()),
        message_rate::<Streams>(clock, "streams, 2 nodes, trace on", "2", &mut TraceBuffer::default()),
        message_rate::<Streams>(clock, "streams, 50 nodes", "50", &mut ()),
        message_rate::<Streams>(clock, "streams, 50 nodes, trace on", "50", &mut TraceBuffer::default()),
        message_rate::<Datagrams>(clock, "datagrams, 2 nodes", "2", &mut ()),
        message_rate::<StreamsWithTimer>(clock, "streams and a timer, 2 nodes", "2", &mut ()),
        clone_time(clock, "clone a world, 5 nodes, 50 in flight", ("5", "17")),
        clone_time(clock, "clone a world, 50 nodes, 1000 in flight", ("50", "40")),
        clone_and_run_time(clock, "clone and 10 messages, 5 nodes", ("5", "17")),
        clone_and_run_time(clock, "clone and 10 messages, 50 nodes", ("50", "40")),
    ]
}

/// Records compact entries in a bounded buffer, as the engine does.
#[derive(Default)]
struct TraceBuffer {
    entries: Vec<CompactEntry>,
}

#[expect(dead_code, reason = "only the cost of writing is measured")]
struct CompactEntry {
    time: u64,
    subject: u64,
    cause: u32,
    node: u16,
    kind: u8,
}

const BUFFER_CAPACITY: usize = 1 << 16;

impl<P: Protocol> Observer<P> for TraceBuffer {
    fn reads_notes(&self) -> bool {
        true
    }

    fn observe(&mut self, entry: TraceEntry<'_, P>) {
        let (kind, subject) = match entry.event {
            TraceEvent::Sent { packet_id, .. } => (0, packet_id.packed()),
            TraceEvent::Delivered { packet_id, .. } => (1, packet_id.packed()),
            _ => (2, 0),
        };
        if self.entries.len() == BUFFER_CAPACITY {
            self.entries.clear();
        }
        let (time, cause, node) = (entry.time.0, entry.cause, entry.node.0);
        self.entries.push(CompactEntry { time, subject, cause, node, kind });
    }
}

fn world<S: Variant>(nodes: &str, pings: &str, observer: &mut impl Observer<PingPong<S>>) -> World<PingPong<S>> {
    let specs = PingPong::<S>::OPTIONS;
    let mut settings = Settings::defaults(specs);
    for (name, value) in [("nodes", nodes), ("pings", pings), ("connections", "given")] {
        let spec = NETWORK_OPTIONS.iter().chain(specs).find(|spec| spec.name == name).expect("a known option");
        settings.set(spec, value).expect("a valid value");
    }
    World::new(&settings, observer)
}

fn deliver<S: Variant>(world: &mut World<PingPong<S>>, messages: u32, observer: &mut impl Observer<PingPong<S>>) {
    let mut delivered = 0;
    while delivered < messages {
        let action = world.pop_event().expect("a message is in flight");
        delivered += u32::from(matches!(action, Action::Queued(QueuedEvent::Arrive(_))));
        world.apply(action, observer).expect("a queued event applies");
    }
}

fn message_rate<S: Variant>(
    clock: Clock<'_>,
    name: &'static str,
    nodes: &str,
    observer: &mut impl Observer<PingPong<S>>,
) -> Measurement {
    let mut world = world::<S>(nodes, "1", observer);
    let nanoseconds = best_time_ns(clock, 20_000, |messages| deliver(&mut world, messages, observer));
    Measurement { name, value: 1_000_000_000 / nanoseconds.max(1), unit: Unit::MessagesPerSecond }
}

fn warmed_up((nodes, pings): (&str, &str)) -> World<PingPong<Streams>> {
    let mut world = world::<Streams>(nodes, pings, &mut ());
    deliver(&mut world, 10_000, &mut ());
    world.share();
    world
}

fn clone_time(clock: Clock<'_>, name: &'static str, size: (&str, &str)) -> Measurement {
    let world = warmed_up(size);
    let value = best_time_ns(clock, 100, |copies| (0..copies).for_each(|_| drop(std::hint::black_box(world.clone()))));
    Measurement { name, value, unit: Unit::Nanoseconds }
}

/// Includes the copy-on-write cost of the first changes to a clone.
fn clone_and_run_time(clock: Clock<'_>, name: &'static str, size: (&str, &str)) -> Measurement {
    let world = warmed_up(size);
    let value = best_time_ns(clock, 100, |forks| {
        for _ in 0..forks {
            deliver(&mut world.clone(), 10, &mut ());
        }
    });
    Measurement { name, value, unit: Unit::Nanoseconds }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_number_of_messages_in_flight_is_constant() {
        let mut trace = TraceBuffer::default();
        let mut world = world::<StreamsWithTimer>("5", "17", &mut trace);
        deliver(&mut world, 1_000, &mut trace);
        assert_eq!(world.in_flight().count(), 3 * 17);
        let delivered = trace.entries.iter().filter(|entry| entry.kind == 1).count();
        assert_eq!(delivered, 1_000);
    }
}
