//! Facts about calls between services: calls that fail, and dead instances that callers still list.

use sim::NodeId;
use text::{Text, text};
use worker_api::frame::{Frame, Health, NodeFrame};

use super::fact::{Fact, Observation};

/// A dead instance that a caller lists, or else calls that did not succeed. With `node`, only facts that involve it.
pub fn notable_fact(frame: &Frame, node: Option<NodeId>) -> Option<Fact> {
    let mut listings = frame
        .nodes
        .iter()
        .flat_map(|caller| caller.view.listed_instances.iter().map(|instance| (caller.id, *instance)));
    let stale = listings.find(|&(caller, instance)| {
        node.is_none_or(|node| node == caller || node == instance) && why_dead(frame, caller, instance).is_some()
    });
    if let Some((caller, instance)) = stale {
        return Some(Fact::StaleListing { caller, instance });
    }
    let is_caller = |id: NodeId| frame.nodes.get(usize::from(id.0)).is_some_and(|node| counter(node, "called") > 0);
    let after_retries = [true, false].into_iter().find(|after_retries| failed_calls(frame, *after_retries).0 > 0)?;
    node.is_none_or(is_caller).then_some(Fact::FailedCalls { after_retries })
}

/// The value of a counter that scripts know as `c1 has lost 3`.
fn counter(node: &NodeFrame, name: &str) -> u64 {
    node.view.progress.iter().find(|progress| progress.stage == name).map_or(0, |progress| progress.upto)
}

/// The number of calls that failed after all retries, or of attempts that did not succeed; and the total.
fn failed_calls(frame: &Frame, after_retries: bool) -> (u64, u64) {
    if after_retries {
        let sum = |name| frame.nodes.iter().map(|node| counter(node, name)).sum();
        return (sum("lost"), sum("called"));
    }
    // The first outcome is success.
    let attempts = || frame.stats.calls.iter().map(|(_, count)| u64::from(*count));
    (attempts().skip(1).sum(), attempts().sum())
}

pub fn observe_calls(frame: &Frame, after_retries: bool) -> Observation {
    let (failed, total) = failed_calls(frame, after_retries);
    let (description, conditional) = match (failed, after_retries) {
        (0, true) => (Text::default(), text!("no call would be lost")),
        (0, false) => (text!("all {total} calls between services succeeded"), text!("every attempt would succeed")),
        (_, true) => {
            (text!("callers lost {failed} of {total} calls"), text!("callers would lose {failed} of {total} calls"))
        }
        (_, false) => (
            text!("{failed} of {total} attempts to call an instance failed, although no call was lost"),
            text!("{failed} of {total} attempts would fail"),
        ),
    };
    // Compare shares, so that the request rate is not taken for a cause.
    let per_million = (failed * 1_000_000).div_ceil(total.max(1));
    Observation::counting(per_million, description, conditional)
}

/// Why `instance` cannot answer `caller`, if it cannot.
fn why_dead(frame: &Frame, caller: NodeId, instance: NodeId) -> Option<Text> {
    let ends = (caller.min(instance), caller.max(instance));
    let is_cut = frame.links.iter().any(|link| (link.a, link.b) == ends && (link.a_to_b.is_cut || link.b_to_a.is_cut));
    match frame.nodes.get(usize::from(instance.0))?.health {
        Health::Crashed | Health::PowerLost => Some(text!("it is down")),
        Health::Paused => Some(text!("it is paused")),
        Health::Up => is_cut.then(|| text!("it is unreachable")),
    }
}

pub fn observe_listing(frame: &Frame, caller: NodeId, instance: NodeId) -> Observation {
    let node = |id: NodeId| &frame.nodes[usize::from(id.0)];
    let is_listed = node(caller).view.listed_instances.contains(&instance);
    let reason = why_dead(frame, caller, instance);
    let (caller, instance) = (&node(caller).name, &node(instance).name);
    match reason {
        Some(reason) if is_listed => Observation::new(
            "stale",
            text!("{caller} still lists {instance} although {reason}"),
            text!("{caller} would still list {instance}"),
        ),
        Some(_) => Observation::new("", Text::default(), text!("{caller} would no longer list {instance}")),
        None => Observation::new("", Text::default(), text!("{caller} could reach {instance}")),
    }
}
