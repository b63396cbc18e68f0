//! The address of one incarnation of an instance. A restarted instance has a new address, like a process on a new port.

use std::fmt;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Address {
    /// The zero-based index: 0 is `i1`.
    pub instance: u16,
    /// When it was started, in milliseconds of its own clock.
    pub incarnation: u64,
}

impl Address {
    /// The id by which a balancer knows it.
    pub fn endpoint_id(self) -> u64 {
        u64::from(self.instance) << 48 | self.incarnation
    }

    /// Parses `i2`, or `i2.16400` for a later incarnation.
    pub fn parse(text: &str) -> Option<Address> {
        let (number, incarnation) = text.strip_prefix('i')?.split_once('.').unwrap_or((&text[1..], "0"));
        let instance = number.parse::<u16>().ok()?.checked_sub(1)?;
        Some(Address { instance, incarnation: incarnation.parse().ok()? })
    }
}

text::inspect_as_display!(Address);

impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "i{}", self.instance + 1)?;
        if self.incarnation > 0 { write!(f, ".{}", self.incarnation) } else { Ok(()) }
    }
}
