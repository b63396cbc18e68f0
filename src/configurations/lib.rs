//! Converts the configuration file of a real system into a script. Only ZooKeeper's `zoo.cfg` is supported.
//!
//! The crate reads no files. The caller looks for the file that [`ZooCfg::dynamic_file`] names, and passes its text to
//! [`ZooCfg::cluster`].

mod properties;
mod zookeeper;

#[cfg(test)]
mod tests;

pub use self::zookeeper::{Cluster, ConfigError, ConfigFile, DynamicFile, IgnoredLine, ZooCfg};
