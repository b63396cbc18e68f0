//! The name of a transaction: the epoch of the leader that proposed it, and its number in that epoch.

use std::fmt;

use text::Text;

#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Zxid {
    pub epoch: u32,
    pub counter: u32,
}

impl Zxid {
    /// Of no transaction: a history without any.
    pub const NONE: Zxid = Zxid { epoch: 0, counter: 0 };

    pub const fn new(epoch: u32, counter: u32) -> Zxid {
        Zxid { epoch, counter }
    }

    /// As ZooKeeper writes it: the epoch in the upper half.
    pub const fn number(self) -> u64 {
        (self.epoch as u64) << 32 | self.counter as u64
    }

    pub const fn of_number(number: u64) -> Zxid {
        Zxid { epoch: (number >> 32) as u32, counter: number as u32 }
    }

    /// The name of an epoch's NEWLEADER, before its first transaction.
    pub fn opens_epoch(self) -> bool {
        self.counter == 0
    }
}

text::inspect_as_display!(Zxid);

impl From<Zxid> for Text {
    fn from(zxid: Zxid) -> Text {
        Text::data(zxid)
    }
}

/// As everywhere else.
impl fmt::Debug for Zxid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl fmt::Display for Zxid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.epoch, self.counter)
    }
}
