//! Instances, their weights, and the instance lists that servers send to clients.

use std::fmt;

use litemap::LiteMap;
use machines::key_value::Word;
use text::{Inspect, Text, text};

/// An instance's weight, in hundredths.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Weight(pub u32);

impl Weight {
    pub const DEFAULT: Weight = Weight(100);
    pub const MAX: Weight = Weight(1_000_000);

    /// Parses a non-negative number with at most two decimals.
    pub fn parse(text: &str) -> Option<Weight> {
        let (whole, decimals) = text.split_once('.').unwrap_or((text, ""));
        let is_valid = !whole.is_empty() && decimals.len() <= 2;
        is_valid.then(|| format!("{whole}{decimals:0<2}").parse().ok().map(Weight))?
    }
}

impl fmt::Display for Weight {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = format!("{}.{:02}", self.0 / 100, self.0 % 100);
        f.write_str(text.trim_end_matches('0').trim_end_matches('.'))
    }
}

text::inspect_as_display!(Weight);

/// One instance of a service, identified by its address.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Inspect)]
pub struct Instance {
    pub address: Word,
    pub weight: Weight,
    pub is_healthy: bool,
    /// Whether servers probe it if it is persistent.
    pub is_checked: bool,
    /// False while an operator has taken it offline.
    pub is_enabled: bool,
}

impl Instance {
    /// Creates a healthy, enabled instance.
    pub fn new(address: impl Into<Word>, weight: Weight) -> Instance {
        Instance { address: address.into(), weight, is_healthy: true, is_checked: true, is_enabled: true }
    }
}

/// An operator's settings for an instance. They override the registered values
/// (`InstanceUtil.updateInstanceMetadata`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Inspect)]
pub struct InstanceMetadata {
    pub is_enabled: bool,
    pub weight: Weight,
}

/// A client's ephemeral instances, one per service.
pub type PublishedInstances = LiteMap<Word, Instance>;

/// The instance list of a service, as clients get it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Inspect)]
pub struct ServiceInfo {
    pub instances: Vec<Instance>,
    /// Whether unhealthy instances are reported healthy because the protection threshold is reached.
    pub is_protected: bool,
}

impl ServiceInfo {
    /// Drops offline instances and applies the protection threshold, in percent. A service without metadata has none
    /// (`ServiceUtil.selectInstancesWithHealthyProtection`).
    pub fn new(instances: &[Instance], threshold: Option<u32>) -> ServiceInfo {
        let mut instances: Vec<Instance> = instances.iter().filter(|instance| instance.is_enabled).cloned().collect();
        let healthy = instances.iter().filter(|instance| instance.is_healthy).count() as u32;
        let total = instances.len() as u32;
        let is_protected = healthy < total && threshold.is_some_and(|threshold| healthy * 100 <= threshold * total);
        instances.iter_mut().for_each(|instance| instance.is_healthy |= is_protected);
        ServiceInfo { instances, is_protected }
    }

    /// The instances that a client would call (`NacosNamingService.selectInstances`).
    pub fn selected(&self) -> impl Iterator<Item = &Instance> {
        self.instances.iter().filter(|instance| instance.is_healthy && instance.weight.0 > 0)
    }

    /// Whether empty-push protection accepts this list (`ServiceInfo.validate`).
    pub fn is_valid(&self) -> bool {
        self.selected().next().is_some()
    }

    /// The selected instances as users see them.
    pub fn text(&self) -> Text {
        let describe = |Instance { address, weight, .. }: &Instance| match *weight {
            Weight::DEFAULT => Text::data(address),
            _ => text!("{name} (weight {value})", name = Text::data(address), value = Text::data(weight)),
        };
        if self.is_valid() { Text::list(self.selected().map(describe)) } else { text!("no instances") }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn selected(healthy: u32, total: u32, threshold: Option<u32>) -> (usize, bool) {
        let instance = |number: u32| Instance {
            is_healthy: number < healthy,
            ..Instance::new(number.to_string(), Weight::DEFAULT)
        };
        let info = ServiceInfo::new(&(0..total).map(instance).collect::<Vec<_>>(), threshold);
        (info.selected().count(), info.is_protected)
    }

    #[test]
    fn protection_needs_service_metadata() {
        assert_eq!(selected(3, 5, Some(50)), (3, false));
        assert_eq!(selected(2, 4, Some(50)), (4, true));
        assert_eq!(selected(1, 4, Some(0)), (1, false));
        assert_eq!(selected(0, 4, Some(0)), (4, true));
        assert_eq!(selected(0, 4, None), (0, false));
        assert_eq!(selected(4, 4, Some(100)), (4, false));
        assert_eq!(selected(0, 0, Some(50)), (0, false));
    }

    #[test]
    fn weights_have_two_decimals() {
        for (text, hundredths) in [("0", 0), ("0.05", 5), ("0.5", 50), ("10", 1_000), ("2.25", 225)] {
            assert_eq!(Weight::parse(text), Some(Weight(hundredths)));
            assert_eq!(Weight(hundredths).to_string(), text);
        }
        assert_eq!(["", ".5", "-1", "0.001", "1.x", "99999999999"].map(Weight::parse), [None; 6]);
    }
}
