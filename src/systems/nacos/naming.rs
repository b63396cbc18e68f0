//! Instances of services, and what is told of them to those who ask.

use std::fmt;

use litemap::LiteMap;
use machines::key_value::Word;
use text::{Inspect, Text, text};

/// One that offers a service.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Inspect)]
pub struct Instance {
    pub address: Word,
    /// Of a hundred.
    pub weight: u32,
    pub is_healthy: bool,
    /// Servers ask whether it is there, where it has no other way to tell.
    pub is_checked: bool,
    /// Nobody has taken it offline.
    pub is_enabled: bool,
}

impl Instance {
    pub fn new(address: impl Into<Word>, weight: u32) -> Instance {
        Instance { address: address.into(), weight, is_healthy: true, is_checked: true, is_enabled: true }
    }
}

/// What a client offers that is there only while it is: one instance for each service.
pub type Published = LiteMap<Word, Instance>;

/// What is told of a service.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Inspect)]
pub struct Listing {
    pub instances: Vec<Instance>,
    /// Too few were healthy, and all are said to be, so that these few are not crushed.
    pub is_protected: bool,
}

impl Listing {
    /// With a threshold in hundredths. Where none is healthy all are told, however low it is; whoever is offline never is.
    pub fn of(view: &[Instance], threshold: u32) -> Listing {
        let view: Vec<&Instance> = view.iter().filter(|instance| instance.is_enabled).collect();
        let healthy = view.iter().filter(|instance| instance.is_healthy).count() as u32;
        let all = view.len() as u32;
        let is_protected = healthy < all && healthy * 100 <= threshold * all;
        let told = |one: &Instance| Instance { is_healthy: one.is_healthy || is_protected, ..one.clone() };
        Listing { instances: view.into_iter().map(told).collect(), is_protected }
    }

    /// Whom a client would call.
    pub fn healthy(&self) -> impl Iterator<Item = &Word> {
        self.instances.iter().filter(|instance| instance.is_healthy).map(|instance| &instance.address)
    }

    /// The healthy instances as users see them.
    pub fn text(&self) -> Text {
        if self.healthy().next().is_none() { text!("no instances") } else { Text::list(self.healthy().map(Text::data)) }
    }
}

impl fmt::Display for Listing {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.text().fmt(f)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn told(healthy: u32, all: u32, threshold: u32) -> (usize, bool) {
        let instance =
            |number: u32| Instance { is_healthy: number < healthy, ..Instance::new(number.to_string(), 100) };
        let listing = Listing::of(&(0..all).map(instance).collect::<Vec<_>>(), threshold);
        (listing.healthy().count(), listing.is_protected)
    }

    #[test]
    fn below_the_threshold_all_are_said_to_be_healthy() {
        assert_eq!(told(3, 5, 50), (3, false));
        assert_eq!(told(2, 4, 50), (4, true));
        assert_eq!(told(1, 4, 0), (1, false));
        assert_eq!(told(0, 4, 0), (4, true));
        assert_eq!(told(4, 4, 100), (4, false));
        assert_eq!(told(0, 0, 50), (0, false));
    }
}
