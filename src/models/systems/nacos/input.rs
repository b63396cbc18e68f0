//! Client commands and workloads.

use std::fmt;

use machines::key_value::Word;
use sim::NodeId;
use text::{Text, text};

use super::naming::Weight;

/// A script command for a client.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Input {
    /// Registers the client itself as an instance.
    Register {
        service: Word,
        is_persistent: bool,
        weight: Weight,
    },
    Deregister {
        service: Word,
        is_persistent: bool,
    },
    Instances(Word),
    /// Checks whether one instance is registered and healthy.
    Instance {
        service: Word,
        address: Word,
    },
    Subscribe(Word),
    /// Takes any instance offline or online, as an operator does in the console.
    SetEnabled {
        service: Word,
        address: Word,
        is_enabled: bool,
    },
    /// Sets any instance's weight, as an operator does in the console.
    SetWeight {
        service: Word,
        address: Word,
        weight: Weight,
    },
    Publish {
        key: Word,
        value: Word,
    },
    Read(Word),
    /// Reads a configuration and listens for changes.
    Listen(Word),
    Lock(Word),
    Unlock(Word),
    Use(NodeId),
    /// SIGTERM, for a node of any role.
    Stop,
    /// A command for a caller or an instance.
    Service(services::Input),
}

/// An example and a description of each command.
pub const COMMANDS: &[(&str, &str)] = &[
    ("c1 register orders", "Register this client as an ephemeral instance of a service"),
    ("c1 register ledger --persistent", "Register a persistent instance"),
    ("c1 register orders --weight 0.5", "Register an instance with a weight other than 1"),
    ("c1 deregister orders", "Deregister an ephemeral instance"),
    ("c1 deregister ledger --persistent", "Deregister a persistent instance"),
    ("c1 instances orders", "List the healthy instances of a service"),
    ("c1 lookup orders", "Same as `instances`"),
    ("c1 instance orders c2", "Check whether an instance is registered and healthy"),
    ("c1 subscribe orders", "List a service's instances and receive a push on every change"),
    ("c1 offline orders c2", "Take an instance offline (enabled=false)"),
    ("c1 online orders c2", "Bring an instance back online"),
    ("c1 weight orders c2 0.5", "Set an instance's weight, as in the console; 0 stops its traffic"),
    ("c1 publish app.yaml 1", "Publish a configuration"),
    ("c1 put app.yaml 1", "Same as `publish`"),
    ("c1 config app.yaml", "Read a configuration"),
    ("c1 get app.yaml", "Same as `config`"),
    ("c1 listen app.yaml", "Read a configuration and listen for changes"),
    ("c1 lock printer", "Acquire a distributed lock"),
    ("c1 unlock printer", "Release a lock"),
    ("c1 use n2", "Connect to this server"),
];

impl Input {
    /// Parses a client command.
    ///
    /// # Errors
    /// The command is unknown or has an invalid argument.
    pub fn parse(text: &str) -> Result<Input, Text> {
        if let Some(input) = services::Input::parse(text) {
            return input.map(Input::Service);
        }
        let mut words: Vec<&str> = text.split_whitespace().collect();
        let parse_weight = |weight: &str| {
            Weight::parse(weight).ok_or_else(|| {
                text!("invalid weight `{weight}`: expected a number with at most two decimals, such as 0.5")
            })
        };
        let mut weight = Weight::DEFAULT;
        if let Some(index) = words.windows(2).position(|pair| words[0] == "register" && pair[0] == "--weight") {
            weight = parse_weight(words[index + 1])?;
            words.drain(index..index + 2);
        }
        let is_persistent = words.last() == Some(&"--persistent");
        match words[..] {
            ["register", service] | ["register", service, "--persistent"] => {
                Ok(Input::Register { service: service.into(), is_persistent, weight })
            }
            ["deregister", service] | ["deregister", service, "--persistent"] => {
                Ok(Input::Deregister { service: service.into(), is_persistent })
            }
            ["instances" | "lookup", service] => Ok(Input::Instances(service.into())),
            ["instance", service, address] => Ok(Input::Instance { service: service.into(), address: address.into() }),
            [switch @ ("offline" | "online"), service, address] => Ok(Input::SetEnabled {
                service: service.into(),
                address: address.into(),
                is_enabled: switch == "online",
            }),
            ["weight", service, address, weight] => {
                Ok(Input::SetWeight { service: service.into(), address: address.into(), weight: parse_weight(weight)? })
            }
            ["subscribe", service] => Ok(Input::Subscribe(service.into())),
            ["publish" | "put", key, value] => Ok(Input::Publish { key: key.into(), value: value.into() }),
            ["config" | "get", key] => Ok(Input::Read(key.into())),
            ["listen", key] => Ok(Input::Listen(key.into())),
            ["lock", name] => Ok(Input::Lock(name.into())),
            ["unlock", name] => Ok(Input::Unlock(name.into())),
            ["use", server] => Ok(Input::Use(raft::members::parse_server(server)?)),
            _ => Err(text!(
                "invalid command `{text}`: expected `register orders`, `deregister orders` (both accept \
                 `--persistent`), `instances orders`, `subscribe orders`, `instance orders c1`, `offline orders c1`, \
                 `online orders c1`, `weight orders c1 0.5`, \
                 `publish app.yaml 1`, `config app.yaml`, `listen app.yaml`, `lock printer`, \
                 `unlock printer` or `use n2`",
                text = Text::verbatim(text)
            )),
        }
    }
}

impl fmt::Display for Input {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let kind = |is_persistent: bool| if is_persistent { " --persistent" } else { "" };
        match self {
            Input::Register { service, is_persistent, weight } => {
                write!(f, "register {service}{}", kind(*is_persistent))?;
                if *weight == Weight::DEFAULT { Ok(()) } else { write!(f, " --weight {weight}") }
            }
            Input::SetWeight { service, address, weight } => write!(f, "weight {service} {address} {weight}"),
            Input::Stop => f.write_str("stop"),
            Input::Deregister { service, is_persistent } => write!(f, "deregister {service}{}", kind(*is_persistent)),
            Input::Instances(service) => write!(f, "instances {service}"),
            Input::Instance { service, address } => write!(f, "instance {service} {address}"),
            Input::SetEnabled { service, address, is_enabled } => {
                write!(f, "{} {service} {address}", if *is_enabled { "online" } else { "offline" })
            }
            Input::Subscribe(service) => write!(f, "subscribe {service}"),
            Input::Publish { key, value } => write!(f, "publish {key} {value}"),
            Input::Read(key) => write!(f, "config {key}"),
            Input::Listen(key) => write!(f, "listen {key}"),
            Input::Lock(name) => write!(f, "lock {name}"),
            Input::Unlock(name) => write!(f, "unlock {name}"),
            Input::Use(server) => write!(f, "use n{}", server.0 + 1),
            Input::Service(input) => input.fmt(f),
        }
    }
}

/// The names and descriptions of the workloads.
pub const WORKLOADS: &[(&str, &str)] = &[
    ("ephemeral", "repeatedly registers, looks up and deregisters ephemeral instances of two services"),
    ("persistent", "repeatedly registers, looks up and deregisters persistent instances of two services"),
    ("subscribed", "subscribes to a service, and registers and deregisters an instance"),
    ("configured", "publishes a configuration, listens to it and reads it"),
    ("locks", "acquires and releases a lock"),
    ("mixed", "registers instances of both kinds, subscribes, changes a weight and publishes a configuration"),
];

/// Returns a client's `ordinal`-th command, sampled with the random `bits`, or `None` if `kind` is unknown.
pub fn workload(kind: &str, client: NodeId, ordinal: u64, bits: u64) -> Option<Input> {
    let is_persistent = kind == "persistent";
    let names = if is_persistent { ["ledger", "audit"] } else { ["orders", "users"] };
    let service: Word = names[(bits & 1) as usize].into();
    let weight = Weight::DEFAULT;
    Some(match kind {
        "mixed" => match ordinal % 6 {
            1 => Input::Register { service: "orders".into(), is_persistent: false, weight },
            2 => Input::Register { service: "ledger".into(), is_persistent: true, weight },
            3 => Input::Subscribe("orders".into()),
            4 => Input::SetWeight {
                service: "orders".into(),
                address: "c1".into(),
                weight: Weight(50 * (bits % 3) as u32),
            },
            5 => Input::Listen("app.yaml".into()),
            _ => Input::Publish { key: "app.yaml".into(), value: format!("{}.{ordinal}", client.0).into() },
        },
        "register_ephemeral" => Input::Register { service: "orders".into(), is_persistent: false, weight },
        "register_persistent" => Input::Register { service: "ledger".into(), is_persistent: true, weight },
        "locks" if ordinal % 2 == 1 => Input::Lock("printer".into()),
        "locks" => Input::Unlock("printer".into()),
        "configured" => match ordinal % 4 {
            1 => Input::Listen("app.yaml".into()),
            3 => Input::Read("app.yaml".into()),
            _ => Input::Publish { key: "app.yaml".into(), value: format!("{}.{ordinal}", client.0).into() },
        },
        "subscribed" if ordinal % 3 == 1 => Input::Subscribe(service),
        "ephemeral" | "persistent" | "subscribed" => match ordinal % 4 {
            0 => Input::Deregister { service, is_persistent },
            3 => Input::Instances(service),
            _ => Input::Register { service, is_persistent, weight },
        },
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn inputs_round_trip() {
        for text in [
            "register orders",
            "register orders --persistent",
            "register orders --weight 0.5",
            "register orders --persistent --weight 2",
            "weight orders c1 0",
            "deregister orders",
            "deregister orders --persistent",
            "instances orders",
            "instance orders c1",
            "subscribe orders",
            "offline orders c1",
            "online orders c1",
            "publish app.yaml 1",
            "config app.yaml",
            "listen app.yaml",
            "lock printer",
            "unlock printer",
            "use n2",
            "rate 100",
            "drain",
        ] {
            assert_eq!(Input::parse(text).expect(text).to_string(), text);
        }
        for invalid in [
            "register",
            "register a b",
            "instances",
            "use c1",
            "put x",
            "rate often",
            "register a --weight -1",
            "weight a c1 x",
        ] {
            assert!(Input::parse(invalid).is_err(), "{invalid}");
        }
    }
}
