//! The broker's delivery limits, with RabbitMQ's defaults.

use sim::{OptionRange, OptionSpec, Settings, Span};

pub const OPTIONS: &[OptionSpec] = &[
    OptionSpec {
        name: "heartbeat",
        title: "Heartbeat timeout: the broker closes a consumer connection after two to three times this much silence",
        default: "60s",
        range: OptionRange::Span { from: Span::seconds(1), to: Span::seconds(3_600) },
    },
    OptionSpec {
        name: "consumer_timeout",
        title: "Delivery acknowledgement timeout: the broker disconnects a consumer that does not ack in time",
        default: "30min",
        range: OptionRange::Span { from: Span::millis(1), to: Span::seconds(86_400) },
    },
    OptionSpec {
        name: "delivery_limit",
        title: "Delivery limit, as in a quorum queue: redeliveries after lost connections before a message is dropped",
        default: "20",
        range: OptionRange::Number { from: 1, to: 1_000 },
    },
    OptionSpec {
        name: "publisher_confirms",
        title: "Publisher confirms: the broker confirms persisted messages, and clients republish unconfirmed ones",
        default: "off",
        range: OptionRange::Choice(&["off", "on"]),
    },
];

/// The parsed broker options. The default value is for systems without a broker.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct BrokerLimits {
    pub heartbeat: Span,
    pub consumer_timeout: Span,
    pub delivery_limit: u32,
    pub publisher_confirms: bool,
}

impl BrokerLimits {
    pub fn new(settings: &Settings) -> BrokerLimits {
        BrokerLimits {
            heartbeat: settings.span("heartbeat"),
            consumer_timeout: settings.span("consumer_timeout"),
            delivery_limit: settings.number("delivery_limit") as u32,
            publisher_confirms: settings.is("publisher_confirms", "on"),
        }
    }
}
