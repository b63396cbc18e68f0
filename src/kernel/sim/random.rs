//! Keyed randomness: every value is a function of its purpose, not of a generator's position.
//!
//! `sample(stream, now) = prf(seed, stream, time bucket, ordinal within the bucket)`. An extra message, or a fault moved
//! by a few milliseconds, therefore leaves unrelated traffic unchanged.

use serde::{Deserialize, Serialize};

use super::time::{Span, Time};

/// Each stream's ordinal restarts at every multiple of this.
const BUCKET_MICROS: u64 = 100_000;

/// The finalizer of SplitMix64 (Steele, Lea and Flood, 2014). Pinned: shared links depend on its values.
#[inline]
pub const fn mix(mut z: u64) -> u64 {
    z = z.wrapping_add(0x9e37_79b9_7f4a_7c15);
    z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    z ^ (z >> 31)
}

/// Hashes a sequence of words; order matters.
#[inline]
pub const fn fold(words: &[u64]) -> u64 {
    let mut state = 0x6e65_7473_706c_6974;
    let mut i = 0;
    while i < words.len() {
        state = mix(state ^ words[i]);
        i += 1;
    }
    state
}

/// Hashes a stream's name with FNV-1a.
#[inline]
pub const fn hash_name(text: &str) -> u64 {
    let bytes = text.as_bytes();
    let mut state = 0xcbf2_9ce4_8422_2325;
    let mut i = 0;
    while i < bytes.len() {
        state = (state ^ bytes[i] as u64).wrapping_mul(0x0000_0100_0000_01b3);
        i += 1;
    }
    state
}

/// The number of samples from one stream in its latest bucket.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct StreamCounter {
    /// Identifies the stream within its [`KeyedRng`].
    key: u64,
    bucket: u64,
    ordinal: u32,
    /// The hash of seed, stream and bucket, cached for the bucket.
    folded: u64,
}

/// The counters of the random streams of one node or link.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct KeyedRng {
    counters: Vec<StreamCounter>,
}

impl KeyedRng {
    /// Returns 64 uniform bits: `fold(seed, stream, bucket, ordinal)`. `key` identifies the stream locally; `stream`
    /// returns its global id and is called once per bucket.
    #[inline]
    pub fn sample(&mut self, seed: u64, key: u64, stream: impl FnOnce() -> u64, now: Time) -> u64 {
        let bucket = now.0 / BUCKET_MICROS;
        let index = match self.counters.iter().position(|counter| counter.key == key) {
            Some(index) => index,
            None => {
                self.counters.push(StreamCounter { key, bucket: u64::MAX, ..StreamCounter::default() });
                self.counters.len() - 1
            }
        };
        let counter = &mut self.counters[index];
        if counter.bucket == bucket {
            counter.ordinal += 1;
        } else {
            *counter = StreamCounter { key, bucket, ordinal: 0, folded: fold(&[seed, stream(), bucket]) };
        }
        mix(counter.folded ^ u64::from(counter.ordinal))
    }
}

/// Scales 64 uniform bits to `0..bound`. Returns 0 for an empty range.
#[inline]
pub fn below(bits: u64, bound: u64) -> u64 {
    ((u128::from(bits) * u128::from(bound)) >> 64) as u64
}

/// Returns true with probability `percent` / 100, given uniform bits.
#[inline]
pub fn chance(bits: u64, percent: u8) -> bool {
    percent > 0 && below(bits, 100) < u64::from(percent)
}

/// Quantiles 0/16 to 16/16 of a latency, in thousandths of its median. Right-skewed like real networks and disks, with a
/// short tail so that no single sample dominates a run.
const LATENCY_QUANTILES: [u64; 17] =
    [700, 780, 830, 865, 895, 920, 947, 973, 1000, 1030, 1065, 1105, 1155, 1220, 1320, 1520, 2600];

/// A latency distribution.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Latency {
    Constant(Span),
    /// Between 0.7 and 2.6 times this median.
    Jittered(Span),
}

impl Latency {
    #[inline]
    pub fn median(self) -> Span {
        match self {
            Latency::Constant(span) | Latency::Jittered(span) => span,
        }
    }

    /// Maps 64 uniform bits to a latency.
    #[inline]
    pub fn sample(self, bits: u64) -> Span {
        match self {
            Latency::Constant(span) => span,
            Latency::Jittered(median) => {
                let position = below(bits, 16_000);
                let (quantile, fraction) = ((position / 1_000) as usize, position % 1_000);
                let thousandths = LATENCY_QUANTILES[quantile]
                    + (LATENCY_QUANTILES[quantile + 1] - LATENCY_QUANTILES[quantile]) * fraction / 1_000;
                Span(median.0.saturating_mul(thousandths) / 1_000)
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Shared links are replayed from their seed, so these values must never change.
    #[test]
    fn values_are_pinned() {
        assert_eq!(mix(0), 0xe220_a839_7b1d_cdaf);
        assert_eq!(hash_name("election"), 0x4f73_0862_9232_1e7a);
        let mut rng = KeyedRng::default();
        let samples: Vec<u64> = (0..3).map(|_| below(rng.sample(7, 1, || 11, Time(5)), 1_000)).collect();
        assert_eq!(
            samples,
            [
                below(fold(&[7, 11, 0, 0]), 1_000),
                below(fold(&[7, 11, 0, 1]), 1_000),
                below(fold(&[7, 11, 0, 2]), 1_000)
            ]
        );
    }

    #[test]
    fn a_sample_does_not_depend_on_earlier_buckets() {
        let (mut busy, mut quiet) = (KeyedRng::default(), KeyedRng::default());
        for _ in 0..5 {
            busy.sample(1, 2, || 2, Time(10));
        }
        assert_eq!(busy.sample(1, 2, || 2, Time(BUCKET_MICROS)), quiet.sample(1, 2, || 2, Time(BUCKET_MICROS)));
    }

    #[test]
    fn jittered_latency_has_the_configured_median() {
        let latency = Latency::Jittered(Span(1_000));
        let samples: Vec<u64> = (0..10_000).map(|i| latency.sample(fold(&[3, i])).0).collect();
        let below_median = samples.iter().filter(|&&d| d < 1_000).count();
        assert!((4_800..5_200).contains(&below_median), "{below_median}");
        assert!(samples.iter().all(|d| (700..=2_600).contains(d)));
    }
}
