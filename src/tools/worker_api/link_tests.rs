//! Property tests of the two link formats.

use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use crate::history::{CheckOptions, Recording};
use crate::recording_link::{self, NamedRecording};
use crate::share;

fn recording() -> impl Strategy<Value = NamedRecording> {
    let choice = || prop::option::of("[ -~é]{1,8}");
    ("[ -~é]{0,8}", prop::collection::vec(any::<u8>(), 0..64), choice(), choice(), choice()).prop_map(
        |(name, bytes, model, format, initial)| NamedRecording {
            name,
            recording: Recording { bytes, options: CheckOptions { model, format, initial } },
        },
    )
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 64,
        rng_seed: RngSeed::Fixed(1),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn any_script_round_trips_through_a_url_safe_link(script in "[ -~é中\n\r]{0,200}") {
        let fragment = share::pack(&script);
        prop_assert!(fragment.chars().all(|char| char.is_ascii_alphanumeric() || "-_.".contains(char)));
        prop_assert_eq!(share::unpack(&fragment), Ok(script));
    }

    #[test]
    fn any_recording_round_trips(recording in recording()) {
        let fragment = recording_link::pack(&recording).expect("it is small");
        prop_assert_eq!(recording_link::unpack(&fragment), Ok(recording));
    }

    #[test]
    fn a_truncated_link_never_opens_another_script(script in "[ -~\n]{0,200}", cut: prop::sample::Index) {
        let fragment = share::pack(&script);
        if let Ok(unpacked) = share::unpack(&fragment[..cut.index(fragment.len())]) {
            prop_assert_eq!(unpacked, script);
        }
    }

    #[test]
    fn an_invalid_link_gives_a_message_and_a_hint(fragment in "(v1\\.|h1\\.|)[A-Za-z0-9_%é-]{0,40}") {
        for error in [share::unpack(&fragment).err(), recording_link::unpack(&fragment).err()].into_iter().flatten() {
            prop_assert!(!error.message.is_empty() && !error.hint.is_empty());
        }
    }
}
