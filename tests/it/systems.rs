//! Each system's `tests/scenarios.rs`, which `cargo test -p NAME` builds as a binary of its own.
//!
//! `cargo xtask test` runs them here instead. This binary reuses the engines that `catalogue` compiled, whereas each
//! separate binary compiles one again.

#![allow(clippy::duplicate_mod, reason = "lock_queue and lock_service share their recovery test")]

#[path = "../../src/systems/consul/tests/scenarios.rs"]
mod consul;
#[path = "../../src/systems/etcd/tests/scenarios.rs"]
mod etcd;
#[path = "../../src/protocols/lock_queue/tests/scenarios.rs"]
mod lock_queue;
#[path = "../../src/systems/lock_service/tests/scenarios.rs"]
mod lock_service;
#[path = "../../src/protocols/mutex/tests/scenarios.rs"]
mod mutex;
#[path = "../../src/systems/nacos/tests/scenarios.rs"]
mod nacos;
#[path = "../../src/protocols/raft/tests/scenarios.rs"]
mod raft;
#[path = "../../src/protocols/replication/tests/scenarios.rs"]
mod replication;
#[path = "../../src/protocols/swim/tests/scenarios.rs"]
mod swim;
#[path = "../../src/protocols/two_phase_commit/tests/scenarios.rs"]
mod two_phase_commit;
#[path = "../../src/protocols/zab/tests/scenarios.rs"]
mod zab;
#[path = "../../src/systems/zookeeper/tests/scenarios.rs"]
mod zookeeper;
