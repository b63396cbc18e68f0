//! Load balancing policies, independent of time and network.

mod ring;

pub use ring::Ring;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Policy {
    /// Each instance in turn. Ignores weights.
    #[default]
    RoundRobin,
    /// Smooth weighted round robin, as in nginx.
    Weighted,
    /// Weighted random.
    Random,
    /// The fewest outstanding requests of this caller, relative to weight.
    LeastOutstanding,
    /// The less loaded of two random instances (Mitzenmacher, "The Power of Two Choices in Randomized Load Balancing").
    TwoChoices,
    /// The hash of the key, modulo the number of instances.
    Modulo,
    /// A hash ring that keeps each load within 125% of the average (Mirrokni, Thorup and Zadimoghaddam, "Consistent
    /// Hashing with Bounded Loads").
    Consistent,
}

impl Policy {
    pub const ALL: [Policy; 7] = [
        Policy::RoundRobin,
        Policy::Weighted,
        Policy::Random,
        Policy::LeastOutstanding,
        Policy::TwoChoices,
        Policy::Modulo,
        Policy::Consistent,
    ];
    pub const NAMES: [&str; 7] =
        ["round_robin", "weighted", "random", "least_outstanding", "two_choices", "modulo", "consistent"];

    pub fn parse(name: &str) -> Option<Policy> {
        Policy::ALL.into_iter().find(|policy| policy.name() == name)
    }

    pub fn name(self) -> &'static str {
        Policy::NAMES[self as usize]
    }
}

/// An instance as a balancer sees it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Endpoint {
    /// A unique and stable identifier.
    pub id: u64,
    pub weight: u32,
    /// Requests in flight.
    pub outstanding: u32,
    /// The running total of smooth weighted round robin.
    pub current_weight: i64,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Balancer {
    policy: Policy,
    turn: u32,
    ring: Ring,
}

impl Balancer {
    pub fn new(policy: Policy) -> Balancer {
        Balancer { policy, ..Balancer::default() }
    }

    /// Must be called when the endpoints have changed.
    pub fn set_endpoints(&mut self, endpoints: &[Endpoint]) {
        if self.policy == Policy::Consistent {
            self.ring = Ring::new(endpoints);
        }
    }

    /// The sorted positions on the hash ring, each with the index of its endpoint. Empty for other policies.
    pub fn ring_points(&self) -> &[(u64, u32)] {
        &self.ring.points
    }

    /// Picks one of the `eligible` indexes for a request. `sample` returns a uniform random number below its argument.
    pub fn choose(
        &mut self,
        endpoints: &mut [Endpoint],
        eligible: &[u32],
        key: u64,
        mut sample: impl FnMut(u64) -> u64,
    ) -> Option<u32> {
        let count = eligible.len() as u64;
        let &first = eligible.first()?;
        let at = |index: u64| eligible[index as usize];
        self.turn = self.turn.wrapping_add(1);
        Some(match self.policy {
            Policy::RoundRobin => at(u64::from(self.turn) % count),
            Policy::Weighted => {
                let mut best = first;
                let mut total = 0;
                for &index in eligible {
                    let weight = i64::from(endpoints[index as usize].weight);
                    endpoints[index as usize].current_weight += weight;
                    total += weight;
                    if endpoints[index as usize].current_weight > endpoints[best as usize].current_weight {
                        best = index;
                    }
                }
                endpoints[best as usize].current_weight -= total;
                best
            }
            Policy::Random => {
                let mut sum = 0;
                let sums = eligible.iter().map(|index| {
                    sum += u64::from(endpoints[*index as usize].weight);
                    sum
                });
                let sums: Vec<u64> = sums.collect();
                let sampled = sample(sum);
                at(sums.partition_point(|sum| *sum <= sampled) as u64)
            }
            Policy::LeastOutstanding => {
                let turn = u64::from(self.turn);
                (0..count)
                    .map(|step| at((turn + step) % count))
                    .min_by_key(|index| relative_load(&endpoints[*index as usize]))?
            }
            Policy::TwoChoices if count == 1 => first,
            Policy::TwoChoices => {
                let one = sample(count);
                let other = (one + 1 + sample(count - 1)) % count;
                let (one, other) = (at(one), at(other));
                if relative_load(&endpoints[other as usize]) < relative_load(&endpoints[one as usize]) {
                    other
                } else {
                    one
                }
            }
            Policy::Modulo => at(sim::random::mix(key) % count),
            Policy::Consistent => self.ring.endpoint(key, endpoints, eligible).unwrap_or(first),
        })
    }
}

/// Outstanding requests relative to the weight.
fn relative_load(endpoint: &Endpoint) -> u64 {
    u64::from(endpoint.outstanding) * 10_000 / u64::from(endpoint.weight.max(1))
}
