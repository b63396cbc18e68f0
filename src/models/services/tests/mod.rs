//! Tests of the load balancers against published vectors and properties.

use sim::rng::Rng;

use super::balancer::{Balancer, Endpoint, Policy};

fn endpoints(weights: &[u32]) -> Vec<Endpoint> {
    let endpoint = |(weight, id): (&u32, u64)| Endpoint { id, weight: *weight, ..Endpoint::default() };
    weights.iter().zip(1..).map(endpoint).collect()
}

/// The endpoints chosen for `calls` requests with distinct keys.
fn chosen(policy: Policy, endpoints: &mut [Endpoint], calls: u64, stay_outstanding: bool) -> Vec<u32> {
    let mut balancer = Balancer::new(policy);
    balancer.set_endpoints(endpoints);
    let eligible: Vec<u32> = (0..endpoints.len() as u32).collect();
    let mut rng = Rng::new(7);
    let choose = |key| {
        let index = balancer.choose(endpoints, &eligible, key, |bound| rng.below(bound)).expect("an endpoint");
        endpoints[index as usize].outstanding += u32::from(stay_outstanding);
        index
    };
    (0..calls).map(choose).collect()
}

fn shares(policy: Policy, weights: &[u32], calls: u64) -> Vec<usize> {
    let all = chosen(policy, &mut endpoints(weights), calls, false);
    (0..weights.len() as u32).map(|endpoint| all.iter().filter(|other| **other == endpoint).count()).collect()
}

/// The example from nginx's description of the algorithm.
#[test]
fn smooth_weighted_round_robin_interleaves() {
    let mut endpoints = endpoints(&[5, 1, 1]);
    assert_eq!(chosen(Policy::Weighted, &mut endpoints, 7, false), [0, 0, 1, 0, 2, 0, 0]);
    assert!(endpoints.iter().all(|endpoint| endpoint.current_weight == 0), "the state repeats after one period");
}

#[test]
fn weighted_round_robin_is_exact_in_each_period() {
    for weights in [&[3, 2][..], &[1, 1, 1], &[7, 5, 3, 1]] {
        let period = weights.iter().sum::<u32>();
        let expected: Vec<usize> = weights.iter().map(|weight| 10 * *weight as usize).collect();
        assert_eq!(shares(Policy::Weighted, weights, 10 * u64::from(period)), expected);
    }
}

#[test]
fn round_robin_is_even() {
    assert_eq!(shares(Policy::RoundRobin, &[1, 1, 1], 300), [100, 100, 100]);
}

#[test]
fn random_follows_the_weights() {
    let shares = shares(Policy::Random, &[50, 100, 100], 10_000);
    assert!((1_900..2_100).contains(&shares[0]), "{shares:?}");
    assert!((3_900..4_100).contains(&shares[1]), "{shares:?}");
}

#[test]
fn least_outstanding_picks_the_least_loaded() {
    let mut busy = endpoints(&[100, 100, 100]);
    (busy[0].outstanding, busy[1].outstanding) = (3, 1);
    assert_eq!(chosen(Policy::LeastOutstanding, &mut busy, 1, true), [2]);
    // Half the weight is half the work.
    let mut weak = endpoints(&[50, 100]);
    let all = chosen(Policy::LeastOutstanding, &mut weak, 300, true);
    assert_eq!(all.iter().filter(|endpoint| **endpoint == 0).count(), 100);
}

/// Balls into bins: the fullest of n has about log n / log log n more than the average, and with two choices log log n.
#[test]
fn two_choices_are_much_better_than_one() {
    let fullest = |policy| {
        let mut endpoints = endpoints(&[100; 1_000]);
        chosen(policy, &mut endpoints, 1_000, true);
        endpoints.iter().map(|endpoint| endpoint.outstanding).max()
    };
    assert!(fullest(Policy::TwoChoices) <= Some(3));
    assert!(fullest(Policy::Random) >= Some(4));
}

/// How many of 1,000 keys are remapped when an eleventh instance is added.
fn remapped_keys(policy: Policy) -> usize {
    let before = chosen(policy, &mut endpoints(&[100; 10]), 1_000, false);
    let after = chosen(policy, &mut endpoints(&[100; 11]), 1_000, false);
    before.iter().zip(&after).filter(|(one, other)| one != other).count()
}

#[test]
fn consistent_hashing_remaps_keys_only_to_the_new_instance() {
    assert!((50..140).contains(&remapped_keys(Policy::Consistent)), "{}", remapped_keys(Policy::Consistent));
    assert!(remapped_keys(Policy::Modulo) > 850, "{}", remapped_keys(Policy::Modulo));
    let before = chosen(Policy::Consistent, &mut endpoints(&[100; 10]), 1_000, false);
    let after = chosen(Policy::Consistent, &mut endpoints(&[100; 11]), 1_000, false);
    assert!(
        before.iter().zip(&after).all(|(one, other)| one == other || *other == 10),
        "keys move only to the new instance"
    );
}

#[test]
fn consistent_hashing_bounds_the_load() {
    let mut endpoints = endpoints(&[100; 8]);
    let mut balancer = Balancer::new(Policy::Consistent);
    balancer.set_endpoints(&endpoints);
    let eligible: Vec<u32> = (0..8).collect();
    for call in 1..=800_u32 {
        // All requests have the same key.
        let index = balancer.choose(&mut endpoints, &eligible, 0, |_| 0).expect("an endpoint");
        endpoints[index as usize].outstanding += 1;
        assert!(endpoints.iter().all(|endpoint| endpoint.outstanding <= (call * 5).div_ceil(8 * 4)));
    }
}
