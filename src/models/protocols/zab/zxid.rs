//! Transaction ids: the proposing leader's epoch, and a counter within that epoch.

use std::fmt;

use text::Text;

#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Zxid {
    pub epoch: u32,
    pub counter: u32,
}

impl Zxid {
    /// The last zxid of an empty history.
    pub const ZERO: Zxid = Zxid { epoch: 0, counter: 0 };

    pub const fn new(epoch: u32, counter: u32) -> Zxid {
        Zxid { epoch, counter }
    }

    /// ZooKeeper's 64-bit form, with the epoch in the upper half.
    pub const fn to_u64(self) -> u64 {
        (self.epoch as u64) << 32 | self.counter as u64
    }

    pub const fn from_u64(to_u64: u64) -> Zxid {
        Zxid { epoch: (to_u64 >> 32) as u32, counter: to_u64 as u32 }
    }

    /// Whether this is the zxid of NEWLEADER, which precedes the epoch's first transaction.
    pub fn is_epoch_start(self) -> bool {
        self.counter == 0
    }
}

text::inspect_as_display!(Zxid);

impl From<Zxid> for Text {
    fn from(zxid: Zxid) -> Text {
        Text::data(zxid)
    }
}

/// The same as `Display`.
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
