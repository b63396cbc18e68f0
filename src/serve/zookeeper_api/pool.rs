//! Assigns relays to connections, and routes each relay's deliveries to its connection.
//!
//! A connection takes its application's own relay if that is free, and otherwise one that belongs to no application.
//! A session keeps its relay when it reconnects, so it stays the same node on the page, with the same faults.

use std::net::SocketAddr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use sim::NodeId;
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};
use zookeeper::relay::{Command, Delivery, Handshake};

/// Passes a command to a relay.
pub type SendCommand = Box<dyn Fn(Route, &Command) + Send + Sync>;

/// The nodes that a connection involves.
#[derive(Clone, Copy)]
pub struct Route {
    pub application: NodeId,
    pub relay: NodeId,
    pub server: NodeId,
}

pub struct Pool {
    state: Mutex<State>,
    send: SendCommand,
}

struct State {
    slots: Vec<Slot>,
    last_connection: u64,
    /// The last request for a relay was refused.
    is_refusing: bool,
}

struct Slot {
    relay: NodeId,
    /// Whether every application may use it.
    is_shared: bool,
    /// The session of the current or last connection.
    session: Option<u64>,
    user: Option<User>,
}

/// The connection that has a relay.
struct User {
    connection: u64,
    server: NodeId,
    peer: SocketAddr,
    deliveries: UnboundedSender<Delivery>,
}

/// The state of the cluster that decides between free relays.
#[derive(Default)]
pub struct Preferences {
    /// The relays of these sessions are taken last, since their clients may come back.
    pub live_sessions: Vec<u64>,
    /// Relays that are down or have a faulty link. A new client does not inherit a shared relay's fault if it can avoid it.
    pub faulty_relays: Vec<NodeId>,
}

/// Every relay that the application may use has a connection.
#[derive(Debug, PartialEq, Eq)]
pub struct PoolFull {
    /// The previous connection was refused too.
    pub is_repeated: bool,
}

/// A connection's use of a relay. Dropping it disconnects the relay.
pub struct Lease {
    pool: Arc<Pool>,
    pub route: Route,
    pub connection: u64,
    /// Ends when the simulated connection has closed, or the session has moved to a newer connection.
    pub deliveries: UnboundedReceiver<Delivery>,
}

impl State {
    fn slot_of(&mut self, relay: NodeId, connection: u64) -> Option<&mut Slot> {
        let slot = self.slots.iter_mut().find(|slot| slot.relay == relay);
        slot.filter(|slot| slot.user.as_ref().is_some_and(|user| user.connection == connection))
    }
}

impl Pool {
    pub fn new(relays: &[NodeId], applications: &[NodeId], send: SendCommand) -> Pool {
        let slot = |&relay| Slot { relay, is_shared: !applications.contains(&relay), session: None, user: None };
        let slots = relays.iter().map(slot).collect();
        Pool { state: Mutex::new(State { slots, last_connection: 0, is_refusing: false }), send }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Takes a relay, and has it connect with `handshake` under a new connection number.
    pub fn connect(
        self: &Arc<Self>,
        application: NodeId,
        handshake: Handshake,
        peer: SocketAddr,
        preferences: &Preferences,
    ) -> Result<Lease, PoolFull> {
        let State { slots, last_connection, is_refusing } = &mut *self.state();
        let is_own = |slot: &Slot| handshake.session.is_some() && slot.session == handshake.session;
        let allowed = slots.iter_mut().filter(|slot| slot.is_shared || slot.relay == application);
        let best = allowed.filter(|slot| slot.user.is_none() || is_own(slot)).min_by_key(|slot| {
            let is_reserved = slot.session.is_some_and(|session| preferences.live_sessions.contains(&session));
            (!is_own(slot), is_reserved, slot.is_shared, preferences.faulty_relays.contains(&slot.relay))
        });
        let is_repeated = std::mem::replace(is_refusing, best.is_none());
        let slot = best.ok_or(PoolFull { is_repeated })?;
        *last_connection += 1;
        let (connection, (sender, deliveries)) = (*last_connection, unbounded_channel());
        slot.session = handshake.session;
        slot.user = Some(User { connection, server: handshake.server, peer, deliveries: sender });
        let route = Route { application, relay: slot.relay, server: handshake.server };
        (self.send)(route, &Command::Connect(Handshake { connection, ..handshake }));
        Ok(Lease { pool: Arc::clone(self), route, connection, deliveries })
    }

    /// Passes on a relay's delivery, unless its connection has ended.
    pub fn deliver(&self, relay: NodeId, connection: u64, delivery: Delivery) {
        let mut state = self.state();
        let Some(slot) = state.slot_of(relay, connection) else { return };
        match delivery {
            Delivery::Connected { session, .. } => slot.session = session,
            Delivery::Closed => slot.user = None,
            _ => {}
        }
        if let Some(user) = &slot.user {
            // The receiver lives as long as the lease, whose end frees the slot.
            let _ = user.deliveries.send(delivery);
        }
    }

    /// The addresses of a server's clients.
    pub fn peers(&self, server: NodeId) -> Vec<SocketAddr> {
        let state = self.state();
        let users = state.slots.iter().filter_map(|slot| slot.user.as_ref());
        users.filter(|user| user.server == server).map(|user| user.peer).collect()
    }
}

impl Lease {
    /// Sends a command to the relay, unless it has moved on to another connection.
    pub fn send(&self, command: &Command) {
        let mut state = self.pool.state();
        if state.slot_of(self.route.relay, self.connection).is_some() {
            (self.pool.send)(self.route, command);
        }
    }
}

impl Drop for Lease {
    fn drop(&mut self) {
        let mut state = self.pool.state();
        if let Some(slot) = state.slot_of(self.route.relay, self.connection) {
            slot.user = None;
            (self.pool.send)(self.route, &Command::Disconnect);
        }
    }
}
