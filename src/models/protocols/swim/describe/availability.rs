//! Availability: what clients need, and which nodes are waiting for which.

use describe::Availability;

use crate::Swim;

impl Availability for Swim {}
