//! Consistent hashing with bounded loads: a request goes to the first virtual node after its key whose instance is
//! below the bound.

use sim::random::{fold, mix};

use super::Endpoint;

/// Virtual nodes per instance.
const VIRTUAL_NODES: u64 = 64;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Ring {
    /// Positions on the ring, each with the index of its endpoint.
    pub points: Vec<(u64, u32)>,
}

impl Ring {
    pub fn new(endpoints: &[Endpoint]) -> Ring {
        let virtual_nodes = |(endpoint, index): (&Endpoint, u32)| {
            let id = endpoint.id;
            (0..VIRTUAL_NODES).map(move |point| (fold(&[id, point]), index))
        };
        let mut points: Vec<(u64, u32)> = endpoints.iter().zip(0..).flat_map(virtual_nodes).collect();
        points.sort_unstable();
        Ring { points }
    }

    /// Returns the endpoint that gets a key while no load is at the bound.
    pub fn owner(&self, key: u64) -> Option<u32> {
        self.successors(key).next()
    }

    fn successors(&self, key: u64) -> impl Iterator<Item = u32> {
        let from = self.points.partition_point(|(at, _)| *at < mix(key));
        self.points[from..].iter().chain(&self.points[..from]).map(|(_, index)| *index)
    }

    pub fn endpoint(&self, key: u64, endpoints: &[Endpoint], eligible: &[u32]) -> Option<u32> {
        let outstanding = |index: &u32| u64::from(endpoints[*index as usize].outstanding);
        let total = eligible.iter().map(outstanding).sum::<u64>() + 1;
        // At most 125% of the average load.
        let bound = (total * 5).div_ceil(eligible.len() as u64 * 4);
        self.successors(key).find(|index| outstanding(index) < bound && eligible.contains(index))
    }
}
