//! The results of a run's property checks so far.

use describe::Guarantee;
use text::Text;
use worker_api::frame::Violation;

/// The name of the built-in property that the assertions in a protocol's code hold.
pub const ASSERTIONS_PROPERTY: &str = "expectations_of_the_code";

#[derive(Clone, Debug, Default)]
pub struct PropertyLog {
    /// One per property of the protocol, in the same order.
    pub states: Vec<PropertyState>,
    pub assertion_failure: Option<Violation>,
    pub first_violated: Option<&'static str>,
    /// The guarantee to clients at the start of the run.
    pub initial_guarantee: Option<Guarantee>,
    /// Set once the protocol has withdrawn that guarantee.
    pub guarantee_voided: Option<CheckingEnded>,
    /// Set once a disk has been wiped, which ends the checking of all invariants.
    pub disk_lost: Option<CheckingEnded>,
}

#[derive(Clone, Debug, Default)]
pub struct PropertyState {
    /// How many checks were not vacuous.
    pub times_exercised: u64,
    /// The digest of the property's inputs at its latest check, if it has one.
    pub inputs: Option<u64>,
    /// Whether the latest check was not vacuous.
    pub held: bool,
    pub violation: Option<Violation>,
}

/// Why checking has ended, and the violation in the client history up to that point, if any.
#[derive(Clone, Debug)]
pub struct CheckingEnded {
    pub reason: Text,
    pub violation: Option<Violation>,
}

impl PropertyLog {
    pub fn new(property_count: usize) -> PropertyLog {
        PropertyLog { states: vec![PropertyState::default(); property_count], ..PropertyLog::default() }
    }
}
