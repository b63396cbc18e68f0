//! Fuzzing with options that the fuzzer rarely samples together.

use lab::testing::fuzz_with;

use super::SYSTEM;

#[test]
fn properties_hold_with_instances_and_callers_of_each_sdk() {
    for sdk in ["2.x", "1.x"] {
        let options = [services::testing::FUZZ_OPTIONS, &[("sdk", sdk), ("client_expiry", "30s")]].concat();
        fuzz_with(SYSTEM, &options, 1..21);
    }
}
