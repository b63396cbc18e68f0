//! Service discovery and client-side load balancing: *callers* find the *instances* of a service in a registry and send
//! requests to them. This is a component of each system that has a registry, hosted by the registry's client.
//!
//! A dead instance is removed in four stages: its registration expires, the registry's servers replicate the removal,
//! callers are notified, and their load balancers refresh. [`ghost`] measures each stage.
//!
//! Each node runs an [`Application`]: [`instance`] serves requests, [`caller`] sends them, [`balancer`] picks an
//! instance, and [`scaler`] starts and drains instances. The registry's client implements [`ServiceHost`], and its
//! system implements [`ServiceSystem`].
//!
//! The invariants ([`properties`]) are that callers stop using a removed instance, a draining instance finishes its
//! requests, retries stay within their budget, and a new instance gets a slow start.
//!
//! `docs/guide/services.md` has the commands, limits and common misconceptions.

#![deny(clippy::disallowed_macros, clippy::disallowed_methods, clippy::disallowed_types, clippy::float_arithmetic)]

pub mod address;
pub mod balancer;
pub mod caller;
pub mod config;
pub mod describe;
pub mod ghost;
pub mod histogram;
pub mod host;
pub mod input;
pub mod instance;
pub mod message;
mod per_second;
pub mod properties;
pub mod scaler;
pub mod testing;
#[cfg(test)]
mod tests;

use std::fmt;

use sim::{Context, Embeds, EmbedsInput, EmbedsOutput, Event, NodeId, Protocol, ProtocolTypes, Roster, Route, World};
use text::Inspect;

pub use address::Address;
use caller::Caller;
pub use config::Config;
pub use ghost::Ghost;
pub use host::ServiceHost;
pub use input::{COMMANDS, Input};
use instance::Instance;
pub use message::Message;
use scaler::Scaler;

/// The protocol types of this component.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Services;

pub type Ctx<'a> = Context<'a, Services>;

/// The role of a node in a service.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Role {
    Instance,
    /// The database that all instances query for each request.
    Database,
    Caller,
    Scaler,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// Instance: startup has finished.
    Ready,
    /// Instance: the next request has been processed.
    Done,
    /// Instance: the grace period of a drain has ended.
    GracePeriod,
    /// Caller: the next request is due.
    Call,
    /// Caller: the oldest pending request times out.
    Timeout,
    /// Caller: the load balancer refreshes its cached list.
    Refresh,
    /// Scaler: the load is evaluated.
    Autoscale,
}

/// This component has no disk records.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Nothing {}

/// Events for the registry's client and the ghost state.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Output {
    /// An instance is ready and should be registered.
    Up(Address),
    /// An instance is draining and should be deregistered.
    Down(Address),
    /// An instance has stopped, with `unfinished` requests in flight.
    Left { address: Address, unfinished: u32 },
    /// A caller's new instance list.
    Listed(Vec<Address>),
    /// A caller sent a request to an instance that is warming up.
    SentToNewInstance { address: Address, respects_warm_up: bool },
    /// A caller retried a request.
    Retried { retries: u64, calls: u64, is_within_budget: bool },
    /// An attempt has ended.
    CallEnded { address: Address, status: AttemptOutcome, latency_micros: u32 },
}

/// The outcome of one attempt, as the caller sees it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum AttemptOutcome {
    Succeeded,
    TimedOut,
    /// The instance was overloaded.
    Rejected,
    /// The connection failed, or the address is out of date.
    Failed,
}

/// A request sent by the `call` command and recorded in the history.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Operation;

impl fmt::Display for Operation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("call")
    }
}

/// The instance that served a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Response(pub Address);

impl fmt::Display for Response {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.0)
    }
}

impl ProtocolTypes for Services {
    type Message = Message;
    type Timer = Timer;
    type Record = Nothing;
    type Input = Input;
    type Output = Output;
    type Operation = Operation;
    type Response = Response;

    const MESSAGES: &'static [&'static str] = &message::MESSAGES;

    fn message_kind(message: &Message) -> u8 {
        message.kind()
    }

    /// The scaler's messages address the host, so they also reach a stopped instance.
    fn route(message: &Message) -> Route {
        match message {
            Message::Call { .. } | Message::CallResponse { .. } => Route::Stream(message::CHANNEL),
            _ => Route::Datagram,
        }
    }

    fn is_routine(message: &Message) -> bool {
        message.is_traffic()
    }

    fn timer_name(timer: &Timer) -> String {
        match timer {
            Timer::Ready => "ready",
            Timer::Done => "done",
            Timer::GracePeriod => "leave",
            Timer::Call => "call",
            Timer::Timeout => "timeout",
            Timer::Refresh => "refresh",
            Timer::Autoscale => "autoscale",
        }
        .to_owned()
    }
}

/// The application that runs on a node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Application {
    Instance(Instance),
    Caller(Caller),
    Scaler(Scaler),
}

impl Application {
    pub fn boot(role: Role, config: Config, ctx: &mut Ctx<'_>) -> Application {
        match role {
            Role::Instance => Application::Instance(Instance::boot(config, ctx)),
            Role::Database => Application::Instance(Instance::database(config)),
            Role::Caller => Application::Caller(Caller::boot(config, ctx)),
            Role::Scaler => Application::Scaler(Scaler::boot(config, ctx)),
        }
    }

    pub fn step(&mut self, event: Event<Services>, ctx: &mut Ctx<'_>) {
        match self {
            Application::Instance(instance) => instance.step(event, ctx),
            Application::Caller(caller) => caller.step(event, ctx),
            Application::Scaler(scaler) => scaler.step(event, ctx),
        }
    }

    /// Whether the node accepts connections from callers.
    pub fn is_listening(&self) -> bool {
        !matches!(self, Application::Instance(instance) if !instance.is_listening())
    }

    /// The address of an instance that is serving and should be registered.
    pub fn serving_address(&self) -> Option<Address> {
        match self {
            Application::Instance(instance)
                if instance.phase == instance::Phase::Serving && !instance.is_database() =>
            {
                Some(instance.address)
            }
            _ => None,
        }
    }

    /// Gives a caller its new instance list, with the registry's weights if it has any.
    pub fn set_instances(&mut self, instances: Vec<(Address, Option<u32>)>, ctx: &mut Ctx<'_>) {
        if let Application::Caller(caller) = self {
            caller.set_instances(instances, ctx);
        }
    }
}

/// Gives the properties and views of this crate access to a system that has a registry.
pub trait ServiceSystem: Protocol + Embeds<Services> + EmbedsInput<Services> + EmbedsOutput<Services> {
    /// How the registry tells that an instance is alive, as a noun phrase: `leases`.
    const FAILURE_DETECTOR: &'static str;

    fn service_config(config: &Self::Config) -> &Config;
    fn application(node: &Self::Node) -> Option<&Application>;
    fn service_ghost(ghost: &Self::Ghost) -> &Ghost;
    /// The healthy instances that a server lists; `None` for any other node.
    fn registered_instances(node: &Self::Node) -> Option<Vec<Address>>;

    /// Whether a delayed earlier request of this instance has undone its registration, which the instance cannot notice.
    fn is_registration_undone(_world: &World<Self>, _address: Address) -> bool {
        false
    }

    /// Returns the known problem that keeps the registry from electing a leader. Callers then cannot learn of changes.
    fn blocked_election(_world: &World<Self>) -> Option<&'static sim::KnownProblem> {
        None
    }
}

pub fn callers<P: ServiceSystem>(world: &World<P>) -> impl Iterator<Item = (NodeId, &Caller)> {
    world.roster().ids().filter_map(|id| match P::application(world.node(id)?)? {
        Application::Caller(caller) => Some((id, caller)),
        _ => None,
    })
}

pub fn instances<P: ServiceSystem>(world: &World<P>) -> impl Iterator<Item = (NodeId, &Instance)> {
    world.roster().ids().filter_map(|id| match P::application(world.node(id)?)? {
        Application::Instance(instance) => Some((id, instance)),
        _ => None,
    })
}

/// Appends the service's nodes to the roster.
pub fn add_to_roster<R>(roster: &mut Roster<R>, config: &Config, role: impl Fn(Role) -> R) {
    for (service_role, kind, count) in config.role_counts() {
        for _ in 0..count {
            roster.add(kind, role(service_role));
        }
    }
}
