//! Samples a run's settings: the system's options within their ranges, and realistic network parameters.

use engine::system::{self, System};
use sim::rng::Rng;
use sim::{OptionRange, OptionSpec, Settings, Span};

/// The values to sample from; repeating one makes it more likely. Options for model checking keep their defaults.
const NETWORK_VALUES: &[(&str, &[&str])] = &[
    ("latency", &["100us", "500us", "500us", "2ms", "10ms"]),
    ("jitter", &["on", "on", "on", "off"]),
    ("disk", &["200us", "1ms", "1ms", "5ms", "20ms"]),
    ("loss", &["0", "0", "0", "2", "10"]),
    ("transport_timeout", &["20s", "3s", "1s"]),
    ("bandwidth", &["125000000", "125000000", "125000000", "20000"]),
];

/// An option with at most this maximum, or with a default of 0, is a count (usually of nodes) and may exceed its
/// default by two. A larger one is a size or a limit, and is sampled log-uniformly up to its default.
const MAX_COUNT: u64 = 16;

/// All timeouts of a run are divided by the same one of these, which keeps their order. Some are also scaled
/// individually.
const TIMEOUT_DIVISORS: &[u64] = &[1, 1, 2, 4];

/// The share of runs in which all sizes and limits are near their minimum, to reach bugs that need several limits at
/// once.
const TIGHT_LIMITS_PERCENT: u64 = 25;

/// How often to resample settings that are not fuzzable or that the product rejects.
const MAX_ATTEMPTS: u32 = 16;

/// The size of a cluster with [`Variation::Narrow`], unless its default is smaller.
const SMALL_CLUSTER: u64 = 3;

/// How far the sampled options stray from their defaults.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Variation {
    /// Half of the options keep their default.
    Wide,
    /// Most options keep their default, and the cluster is small: its runs are cheap, and few faults take its quorum.
    Narrow,
    /// Like `Wide`, with most of the optional components, which are the counts whose default is zero.
    Extended,
}

/// Samples every option that is not fixed. Leaves `settings` unchanged if no attempt is valid.
///
/// [`sim::EXTERNAL_CLIENTS`] and the options after it serve real clients, and are not sampled.
pub fn sample_options(
    system: &dyn System,
    settings: &mut Settings,
    fixed: &[String],
    variation: Variation,
    rng: &mut Rng,
) {
    for _ in 0..MAX_ATTEMPTS {
        let mut sampled = settings.clone();
        sample_once(system, &mut sampled, fixed, variation, rng);
        if system.is_fuzzable(&sampled) && system.validate(&sampled).is_ok() {
            *settings = sampled;
            return;
        }
    }
}

fn sample_once(system: &dyn System, settings: &mut Settings, fixed: &[String], variation: Variation, rng: &mut Rng) {
    let timeout_divisor = *rng.choose(TIMEOUT_DIVISORS);
    let is_tight = rng.chance(TIGHT_LIMITS_PERCENT);
    let mut system_options = system
        .options()
        .iter()
        .take_while(|spec| spec.name != sim::EXTERNAL_CLIENTS)
        .filter(|spec| !system.unsampled_options().contains(&spec.name))
        .map(|spec| (spec.name, sample_value(spec, timeout_divisor, is_tight, variation, rng)))
        .collect::<Vec<_>>();
    // By convention, the first option is the size of the cluster.
    if variation == Variation::Narrow
        && let Some((_, size)) = system_options.first_mut()
        && size.parse().is_ok_and(|size: u64| size > SMALL_CLUSTER)
    {
        *size = SMALL_CLUSTER.to_string();
    }
    let network_config =
        NETWORK_VALUES.iter().map(|(name, values)| (*name, (*rng.choose(values)).to_owned())).collect::<Vec<_>>();
    for (name, value) in system_options.into_iter().chain(network_config) {
        if !fixed.iter().any(|other| other == name) {
            // The value was sampled within the option's range.
            let _fits = system::set_option(system, settings, name, &value);
        }
    }
}

fn sample_value(
    spec: &OptionSpec,
    timeout_divisor: u64,
    is_tight: bool,
    variation: Variation,
    rng: &mut Rng,
) -> String {
    let keeps_default = rng.chance(if variation == Variation::Narrow { 80 } else { 50 });
    let default: u64 = spec.default.parse().unwrap_or_default();
    match spec.range {
        OptionRange::Span { from, to } => {
            let quarters = if keeps_default { 4 } else { *rng.choose(&[2, 4, 8]) };
            let default = Span::parse(spec.default).unwrap_or_default();
            Span((default.0 * quarters / 4 / timeout_divisor).clamp(from.0, to.0)).to_string()
        }
        OptionRange::Number { from, to } if is_tight && to > MAX_COUNT && default > MAX_COUNT => {
            rng.log_uniform(from, default.min(from.max(1) * 4)).to_string()
        }
        OptionRange::Number { to, .. } if variation == Variation::Extended && default == 0 && rng.chance(70) => {
            (1 + rng.below(to.min(2))).to_string()
        }
        _ if keeps_default => spec.default.to_owned(),
        OptionRange::Choice(choices) => (*rng.choose(choices)).to_owned(),
        OptionRange::Number { from, to } if to <= MAX_COUNT || default == 0 => {
            (from + rng.below(to.min(default + 2) - from + 1)).to_string()
        }
        // Reduce a small limit by at most half, since much less would make it degenerate.
        OptionRange::Number { .. } if default <= MAX_COUNT => (default - rng.below(default / 2 + 1)).to_string(),
        OptionRange::Number { from, .. } => rng.log_uniform(from, default).to_string(),
    }
}
