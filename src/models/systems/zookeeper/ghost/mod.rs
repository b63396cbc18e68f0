//! Ghost state: the history that the invariants need and that no single state shows.

mod watches;

use litemap::LiteMap;
use machines::key_value::Word;
use services::Address;
use sim::{ChunkedLog, CrashKind, Fault, NodeId, Observation, PropertyChecks, Time, TraceEvent};
use text::{Text, text};
use zab::{AcknowledgedWrite, Zxid};

use self::watches::WatchChecker;
use super::relay::Delivery;
use super::tree::{self, Change, ErrorCode, Response};
use super::watches::WatchMode;
use super::{Input, ZooKeeper, config};

/// The events that nodes report to the ghost.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Output {
    /// A server applied a committed transaction.
    Applied {
        zxid: Zxid,
        #[inspect(name = "answer")]
        response: Response,
        changes: Vec<Change>,
    },
    /// A client read a znode on which it still has a one-time watch. `is_notified` is false if the znode has changed.
    WatchChecked {
        path: Word,
        is_notified: bool,
    },
    /// A client registered a watch, with a reply at this zxid.
    WatchSet {
        path: Word,
        mode: WatchMode,
        zxid: Zxid,
    },
    WatchFired {
        path: Word,
        event_type: tree::EventType,
        zxid: Zxid,
    },
    /// A client received a reply at this zxid.
    ClientObserved {
        at: Zxid,
    },
    /// A client received a ping reply. `is_in_order` is false if an earlier request is still unanswered.
    PingAnswered {
        zxid: Zxid,
        is_in_order: bool,
    },
    /// A client lost an established connection.
    Disconnected,
    /// A client discarded its session and its watches.
    HandleClosed,
    /// The leader or the session's own client decided that the session has timed out.
    SessionExpired {
        session: u64,
    },
    /// A user's write was acknowledged with this zxid.
    WriteAcknowledged {
        zxid: Zxid,
    },
    /// The resource accepted a write.
    Accepted {
        token: u64,
    },
    /// A server deleted the znode of this instance.
    Dropped(Address),
    Service(services::Output),
    /// A client removed watches on this znode.
    WatchesRemoved {
        path: Word,
    },
    /// For the real client on this connection.
    External {
        connection: u64,
        delivery: Delivery,
    },
}

/// The invariants that the ghost checks as events happen.
#[derive(Clone, Copy)]
pub enum Invariant {
    WatchOrder,
    WatchDelivery,
    SequenceNumbers,
    Atomicity,
    MonotonicReads,
    ReplyOrder,
    Fencing,
}

/// The history that the properties need and that no node keeps.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Ghost {
    /// The zxid of each client's latest reply, since its process started.
    last_zxid_seen: LiteMap<NodeId, Zxid>,
    /// The highest fencing token among the writes that the resource has acknowledged.
    highest_token: u64,
    watches: WatchChecker,
    /// The latest start or end of a fault that nodes can only detect by a timeout.
    pub last_fault: Option<Time>,
    /// The latest event after which a client may have to find another server: a process crash, a restart, a server that
    /// starts or stops serving, or a disconnection.
    pub last_failover: Time,
    /// The latest event that prolongs a connection attempt: the end of a pause or hold, a new clock rate, or `use`.
    pub last_stall: Time,
    /// The sessions that expired most recently, all at the same time: that time, the node that decided it, and the
    /// session.
    pub expirations: Vec<(Time, NodeId, u64)>,
    pub acknowledged: ChunkedLog<AcknowledgedWrite>,
    pub services: services::Ghost,
    pub checks: PropertyChecks,
}

impl Ghost {
    /// Updates the history with one trace event, and checks the invariants that apply to it.
    pub fn observe(&mut self, observation: &Observation<'_, ZooKeeper>) {
        use zab::config::{ESTABLISHED, LEFT, MEMBERS_CHANGED, SYNCED};
        self.services.observe(observation);
        let (node, now) = (observation.node, observation.now);
        if let TraceEvent::Resumed
        | TraceEvent::Input { input: Input::Use(_) }
        | TraceEvent::Fault { fault: Fault::Release | Fault::SkewClock { .. } } = observation.event
        {
            self.last_stall = now;
        }
        match observation.event {
            TraceEvent::Output { output } => self.on_output(node, output, now),
            TraceEvent::Crashed { kind } => {
                self.last_zxid_seen.remove(&node);
                self.watches.remove(node, None);
                if *kind == CrashKind::Process { self.last_failover = now } else { self.last_fault = Some(now) }
            }
            TraceEvent::Booted
            | TraceEvent::Input { input: Input::Use(_) }
            | TraceEvent::Milestone {
                milestone: ESTABLISHED | SYNCED | LEFT | MEMBERS_CHANGED | config::SUSPENDED,
                ..
            } => {
                self.last_failover = now;
            }
            TraceEvent::Fault { fault: Fault::Crash { .. } | Fault::Stop { .. } | Fault::Restart { .. } } => {}
            TraceEvent::Fault { .. } | TraceEvent::Paused | TraceEvent::Resumed => self.last_fault = Some(now),
            _ => {}
        }
    }

    fn on_output(&mut self, node: NodeId, output: &Output, now: Time) {
        match output {
            Output::Service(_) | Output::External { .. } => {}
            Output::WatchesRemoved { path } => self.watches.remove(node, Some(path)),
            Output::Dropped(address) => self.services.on_delisted(*address, now),
            Output::Applied { zxid, response, changes } => self.on_applied(node, *zxid, response, changes),
            Output::WatchChecked { path, is_notified } => {
                self.check(Invariant::WatchOrder, *is_notified, node, || {
                    text!("saw a change to {path} without receiving its watch event")
                });
                if !is_notified {
                    // One missed event is reported by one invariant.
                    self.watches.remove(node, Some(path));
                }
            }
            Output::WatchSet { path, mode, zxid } => self.watches.add(node, path.clone(), *mode, zxid.to_u64()),
            Output::WatchFired { path, event_type, zxid } => {
                self.watches
                    .record_event(node, Change { zxid: zxid.to_u64(), path: path.clone(), event_type: *event_type });
            }
            Output::ClientObserved { at } => {
                let before = self.last_zxid_seen.insert(node, *at).unwrap_or_default();
                // A new session starts without a zxid.
                if *at != Zxid::ZERO {
                    self.check(Invariant::MonotonicReads, *at >= before, node, || {
                        text!("saw zxid {at} after {before}")
                    });
                    self.check_watches(node, *at);
                }
            }
            Output::PingAnswered { zxid, is_in_order } => {
                self.check(Invariant::ReplyOrder, *is_in_order, node, || {
                    text!("received a ping reply while an earlier request was still unanswered")
                });
                self.check_watches(node, *zxid);
            }
            Output::Disconnected => self.watches.on_disconnected(node),
            Output::HandleClosed => self.watches.remove(node, None),
            Output::SessionExpired { session } => {
                self.expirations.retain(|(at, ..)| *at == now);
                self.expirations.push((now, node, *session));
            }
            Output::WriteAcknowledged { zxid } => {
                self.acknowledged.push(AcknowledgedWrite { zxid: *zxid, at: now });
            }
            Output::Accepted { token } => {
                let highest = self.highest_token;
                self.check(Invariant::Fencing, *token >= highest, node, || {
                    text!(
                        "accepted a write with fencing token {token} after one with {highest}",
                        token = Zxid::from_u64(*token),
                        highest = Zxid::from_u64(highest)
                    )
                });
                self.highest_token = highest.max(*token);
            }
        }
    }

    fn on_applied(&mut self, node: NodeId, zxid: Zxid, response: &Response, changes: &[Change]) {
        self.watches.record_changes(changes);
        let is_reused = *response == Response::Refused(ErrorCode::SequenceNumberReused);
        if is_reused || matches!(response, Response::Created(_) | Response::CreatedWithStat(..)) {
            self.check(Invariant::SequenceNumbers, !is_reused, node, || {
                text!("reused a sequence number at zxid {zxid}")
            });
        }
        if let Response::Aborted { index, .. } = response {
            self.check(Invariant::Atomicity, changes.is_empty(), node, || {
                text!(
                    "the multi at zxid {zxid} failed at operation {operation}, but its earlier operations were applied",
                    operation = index + 1
                )
            });
        }
    }

    fn check_watches(&mut self, client: NodeId, zxid: Zxid) {
        match self.watches.check(client, zxid.to_u64()) {
            None => {}
            Some(Ok(())) => self.check(Invariant::WatchDelivery, true, client, Text::default),
            Some(Err(change)) => self.check(Invariant::WatchDelivery, false, client, || {
                text!(
                    "its watch did not fire for {event} on {path} at zxid {zxid}",
                    event = Text::verbatim(change.event_type.name()),
                    path = Text::verbatim(&change.path),
                    zxid = Zxid::from_u64(change.zxid)
                )
            }),
        }
    }

    fn check(&mut self, invariant: Invariant, holds: bool, node: NodeId, violation: impl FnOnce() -> Text) {
        self.checks.check(invariant as u8, holds, &[node], violation);
    }
}
