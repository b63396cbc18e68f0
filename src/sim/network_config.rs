//! The network and disk parameters of a run.

use super::random::Latency;
use super::settings::Settings;
use super::time::Span;

/// The parsed values of [`NETWORK_OPTIONS`](crate::NETWORK_OPTIONS), and the seed.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct NetworkConfig {
    pub seed: u64,
    pub latency: Latency,
    pub disk_latency: Latency,
    pub loss_percent: u8,
    pub transport_timeout: Span,
    pub connect_timeout: Span,
    /// Bytes.
    pub send_window: u32,
    /// Bytes per second.
    pub bandwidth: u64,
    pub delivery: Delivery,
    /// Whether connections open immediately, without a handshake.
    pub instant_connections: bool,
    /// Whether [`Context::random`](crate::Context::random) always returns 0.
    pub always_lowest: bool,
}

/// Which messages may be delivered next when delivery is manual or model-checked.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Delivery {
    /// The first message of each channel.
    Fifo,
    /// Any message.
    Unordered,
    /// Any message ever sent, any number of times.
    Set,
}

impl NetworkConfig {
    pub fn new(settings: &Settings) -> NetworkConfig {
        let latency = |name| {
            let median = settings.span(name);
            if settings.is("jitter", "on") { Latency::Jittered(median) } else { Latency::Constant(median) }
        };
        NetworkConfig {
            seed: settings.seed,
            latency: latency("latency"),
            disk_latency: latency("disk"),
            loss_percent: settings.number("loss") as u8,
            transport_timeout: settings.span("transport_timeout"),
            connect_timeout: settings.span("connect_timeout"),
            send_window: settings.number("send_window") as u32,
            bandwidth: settings.number("bandwidth").max(1),
            delivery: match settings.text("delivery") {
                "unordered" => Delivery::Unordered,
                "set" => Delivery::Set,
                _ => Delivery::Fifo,
            },
            instant_connections: settings.is("connections", "given"),
            always_lowest: settings.is("chance", "lowest"),
        }
    }
}
