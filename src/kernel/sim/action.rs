//! The inputs of [`World::apply`](crate::World::apply), shared by the scheduler, the user and the model checker.

use super::id::NodeId;
use super::network::PacketId;
use super::protocol::Protocol;
use super::time::Span;

/// A state transition of the world. Nothing else changes it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Action<P: Protocol> {
    /// Runs a pending event, at its scheduled time or manually.
    Queued(QueuedEvent<P>),
    /// Gives a node an input from a script, an operator or a workload.
    Input {
        node: NodeId,
        input: P::Input,
    },
    Fault(Fault),
}

/// An event that is scheduled in the event queue.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum QueuedEvent<P: Protocol> {
    /// A packet arrives.
    Arrive(PacketId),
    /// A timer fires.
    Fire { node: NodeId, timer: P::Timer },
    /// A file sync completes.
    Persist { node: NodeId, file: u8 },
    /// The connect timeout or the transport timeout of a connection expires at `node`.
    TransportTimeout { node: NodeId, peer: NodeId, channel: u8 },
    /// The TCP keepalive of `node` checks a connection.
    KeepAliveProbe { node: NodeId, peer: NodeId, channel: u8 },
    /// A restarted process boots, after its start-up time.
    Start { node: NodeId },
}

/// How a node goes down.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum CrashKind {
    /// The process dies. Its host closes the connections, so peers are notified.
    Process,
    /// The host loses power. Peers are not notified.
    PowerLoss,
    /// Power loss during a write: the first half of each file's unsynced records survives.
    TornWrite,
}

/// A fault to inject or to heal. Faults with `from` and `to` affect only that direction.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Fault {
    Crash {
        node: NodeId,
        kind: CrashKind,
    },
    /// Boots a node that is down. A node that is still shutting down is killed first.
    Restart {
        node: NodeId,
    },
    /// Suspends the process. Its host still accepts packets; events are buffered until `Resume`.
    Pause {
        node: NodeId,
    },
    Resume {
        node: NodeId,
    },
    /// Drops datagrams and stalls streams, without notifying either end.
    Cut {
        from: NodeId,
        to: NodeId,
    },
    /// Undoes `Cut`.
    Heal {
        from: NodeId,
        to: NodeId,
    },
    /// Sets the extra latency; zero heals it.
    Delay {
        from: NodeId,
        to: NodeId,
        by: Span,
    },
    PacketLoss {
        from: NodeId,
        to: NodeId,
        percent: u8,
    },
    /// Sets the probability that a datagram is delivered twice.
    Duplication {
        from: NodeId,
        to: NodeId,
        percent: u8,
    },
    /// Limits the bandwidth, in bytes per second; `None` removes the limit.
    LimitBandwidth {
        from: NodeId,
        to: NodeId,
        bandwidth: Option<u64>,
    },
    /// Resets all connections between two nodes; both ends are notified immediately.
    Reset {
        a: NodeId,
        b: NodeId,
    },
    /// Drops a packet in flight. A stream retransmits it.
    Drop(PacketId),
    /// Duplicates a datagram in flight.
    Duplicate(PacketId),
    /// Freezes the event queue until `Release`. Events can still be applied manually.
    Hold,
    Release,
    /// Holds the packets of one direction for manual delivery until `ReleaseLink`.
    HoldLink {
        from: NodeId,
        to: NodeId,
    },
    ReleaseLink {
        from: NodeId,
        to: NodeId,
    },
    /// Steps the wall clock. The monotonic clock and timers are unaffected.
    StepClock {
        node: NodeId,
        by_micros: i64,
    },
    /// Sets the clock's rate error in parts per million, from -900,000 to 9,000,000.
    SkewClock {
        node: NodeId,
        ppm: i32,
    },
    /// Sets the extra latency of every sync; zero heals it.
    SlowDisk {
        node: NodeId,
        by: Span,
    },
    /// Makes syncs fail, as on a full or broken disk, or heals the disk.
    FailDisk {
        node: NodeId,
        fails: bool,
    },
    /// Erases one file, or the whole disk, of a node that is down.
    Wipe {
        node: NodeId,
        file: Option<u8>,
    },
    /// Crashes or pauses the node just before its `nth` effect named `before`: a message name, `write`, `sync` or
    /// `answer`. A failpoint triggers once.
    SetFailpoint {
        node: NodeId,
        before: &'static str,
        /// Counted from 1.
        nth: u32,
        interrupt: Interrupt,
    },
    /// Removes all failpoints that have not triggered.
    ClearFailpoints,
    /// Like `Restart`; the node's first event is the input that [`Protocol::parse_start_flags`] makes of `flags`.
    RestartWithFlags {
        node: NodeId,
        flags: String,
    },
    /// Orderly shutdown (SIGTERM); see [`Protocol::stop_input`].
    Stop {
        node: NodeId,
    },
    /// A firewall silently drops the existing connections between two nodes. New connections and datagrams pass.
    Blackhole {
        a: NodeId,
        b: NodeId,
    },
    /// Copies the durable contents of a node's disk, as a volume snapshot does. It replaces the node's earlier copy.
    SaveDisk {
        node: NodeId,
    },
    /// Rolls the disk of a node that is down back to the copy of `SaveDisk`.
    RestoreDisk {
        node: NodeId,
    },
    /// Boots an absent node. Whether it becomes a member is up to the protocol.
    AddNode {
        node: NodeId,
    },
    /// Kills a node's process and makes the node absent.
    RemoveNode {
        node: NodeId,
    },
}

/// The action of a failpoint.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Interrupt {
    Crash(CrashKind),
    Pause,
}
