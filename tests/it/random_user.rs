//! A seeded, random user breaks each system.
