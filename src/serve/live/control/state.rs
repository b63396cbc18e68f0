//! The body of `GET /state`.

use serde_json::{Value, json};
use sim::{Health, NodeId};

use super::seconds;
use crate::Endpoint;
use crate::runner::Runner;

pub(super) fn describe(runner: &Runner, file: Option<&str>) -> Value {
    let Runner { engine, info, recording, .. } = runner;
    let name = |id: NodeId| info.roster.name(id);
    let endpoint = |endpoint: &Endpoint| {
        let address = info.advertised_address(endpoint);
        json!({"address": address, "member": name(endpoint.member), "client": name(endpoint.relay)})
    };
    json!({
        "system": info.system,
        "time": seconds(engine.position().time),
        "lag_ms": runner.lag().0 / 1_000,
        "leader": engine.leader().map(name),
        "nodes": info.roster.ids().filter_map(|id| node(runner, id)).collect::<Vec<_>>(),
        "endpoints": info.endpoints.iter().map(endpoint).collect::<Vec<_>>(),
        "faults": engine.active_faults(),
        "recording": {
            "active": recording.is_active(),
            "bytes": recording.bytes(),
            "budget": recording.budget(),
            "file": file,
        },
    })
}

/// Returns `None` for a relay of a pool that has not been used.
fn node(Runner { engine, info, .. }: &Runner, id: NodeId) -> Option<Value> {
    let frame = engine.node_frame(id);
    let is_external = info.relays.contains(&id);
    if is_external && frame.view.is_idle && !info.applications.contains(&id) {
        return None;
    }
    let kind = if is_external { "external".to_owned() } else { format!("{:?}", frame.kind).to_lowercase() };
    let health = match engine.health(id) {
        Health::Up => "up",
        Health::Paused => "paused",
        Health::Crashed => "crashed",
        Health::PowerLost => "power_lost",
    };
    let (role, label) = (&frame.view.role, frame.view.full_label().as_str());
    Some(json!({"name": frame.name, "kind": kind, "health": health, "role": role, "label": label}))
}
