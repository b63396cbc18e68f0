//! Incremental checking: finds the properties whose inputs an event has changed.

use sim::protocol::{InputDigest, NodeInputDigest};
use sim::{Expectation, Protocol, World};

use crate::recorder::properties::PropertySet;

/// The latest value of each distinct input digest of a protocol's properties.
#[derive(Clone)]
pub(super) struct InputTracker<P: Protocol> {
    world_inputs: Vec<Input<InputDigest<P>, u64>>,
    /// The values are by node id.
    node_inputs: Vec<Input<NodeInputDigest<P>, Vec<u64>>>,
    /// The properties without digests, which are checked after every event.
    untracked: PropertySet,
    /// The properties that have not been checked yet.
    unchecked: PropertySet,
}

#[derive(Clone)]
struct Input<F, V> {
    digest: F,
    latest: V,
    dependents: PropertySet,
}

impl<P: Protocol> InputTracker<P> {
    pub fn new(node_count: usize) -> Self {
        const { assert!(P::PROPERTIES.len() <= PropertySet::BITS as usize, "a protocol has at most 128 properties") };
        let mut tracker =
            InputTracker::<P> { world_inputs: Vec::new(), node_inputs: Vec::new(), untracked: 0, unchecked: 0 };
        for (index, property) in P::PROPERTIES.iter().enumerate() {
            if property.expectation == Expectation::Eventually {
                continue;
            }
            let dependents: PropertySet = 1 << index;
            tracker.unchecked |= dependents;
            if let Some(digest) = property.inputs {
                match tracker.world_inputs.iter_mut().find(|input| std::ptr::fn_addr_eq(input.digest, digest)) {
                    Some(input) => input.dependents |= dependents,
                    None => tracker.world_inputs.push(Input { digest, latest: 0, dependents }),
                }
            }
            if let Some(digest) = property.node_inputs {
                match tracker.node_inputs.iter_mut().find(|input| std::ptr::fn_addr_eq(input.digest, digest)) {
                    Some(input) => input.dependents |= dependents,
                    None => tracker.node_inputs.push(Input { digest, latest: vec![0; node_count], dependents }),
                }
            }
            if property.inputs.is_none() && property.node_inputs.is_none() {
                tracker.untracked |= dependents;
            }
        }
        tracker
    }

    /// Updates the digests, and returns the properties whose results may have changed since the previous call.
    pub fn take_stale(&mut self, world: &mut World<P>) -> PropertySet {
        let mut stale = self.untracked | std::mem::take(&mut self.unchecked);
        for input in &mut self.world_inputs {
            let value = (input.digest)(world);
            if std::mem::replace(&mut input.latest, value) != value {
                stale |= input.dependents;
            }
        }
        for id in world.take_changed_nodes() {
            for input in &mut self.node_inputs {
                let value = (input.digest)(world, id);
                if std::mem::replace(&mut input.latest[usize::from(id.0)], value) != value {
                    stale |= input.dependents;
                }
            }
        }
        stale
    }
}
