//! Consistent hashing with bounded loads: a request goes to the first virtual node after its key whose instance is
//! below the bound.

use sim::random::{fold, mix};

use super::Endpoint;

/// Virtual nodes per instance.
const VIRTUAL_NODES: u64 = 64;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Ring {
    /// Positions on the ring, each with the index of its endpoint.
    points: Vec<(u64, u32)>,
}

impl Ring {
    pub fn new(endpoints: &[Endpoint]) -> Ring {
        let of_one = |(endpoint, index): (&Endpoint, u32)| {
            let name = endpoint.name;
            (0..VIRTUAL_NODES).map(move |point| (fold(&[name, point]), index))
        };
        let mut points: Vec<(u64, u32)> = endpoints.iter().zip(0..).flat_map(of_one).collect();
        points.sort_by_key(|point| *point);
        Ring { points }
    }

    pub fn endpoint(&self, key: u64, endpoints: &[Endpoint], eligible: &[u32]) -> Option<u32> {
        let open = |index: &u32| u64::from(endpoints[*index as usize].outstanding);
        let all = eligible.iter().map(open).sum::<u64>() + 1;
        // At most 125% of the average load.
        let bound = (all * 5).div_ceil(eligible.len() as u64 * 4);
        let from = self.points.partition_point(|(at, _)| *at < mix(key));
        let successors = self.points[from..].iter().chain(&self.points[..from]).map(|(_, index)| *index);
        successors.into_iter().find(|index| open(index) < bound && eligible.contains(index))
    }
}
