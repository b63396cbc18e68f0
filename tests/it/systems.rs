//! Each system's `tests/scenarios.rs`, which `cargo test -p NAME` builds as a binary of its own.
//!
//! `cargo xtask test` runs them here instead. This binary reuses the engines that `catalogue` compiled, whereas each
//! separate binary compiles one again.

#![allow(clippy::duplicate_mod, reason = "lock_queue and lock_service share their recovery test")]

#[path = "../../src/models/systems/consul/tests/scenarios.rs"]
mod consul;
#[path = "../../src/models/systems/etcd/tests/scenarios.rs"]
mod etcd;
#[path = "../../src/models/protocols/lock_queue/tests/scenarios.rs"]
mod lock_queue;
#[path = "../../src/models/systems/lock_service/tests/scenarios.rs"]
mod lock_service;
#[path = "../../src/models/protocols/mutex/tests/scenarios.rs"]
mod mutex;
#[path = "../../src/models/systems/nacos/tests/scenarios.rs"]
mod nacos;
#[path = "../../src/models/protocols/raft/tests/scenarios.rs"]
mod raft;
#[path = "../../src/models/protocols/replication/tests/scenarios.rs"]
mod replication;
#[path = "../../src/models/protocols/swim/tests/scenarios.rs"]
mod swim;
#[path = "../../src/models/protocols/two_phase_commit/tests/scenarios.rs"]
mod two_phase_commit;
#[path = "../../src/models/protocols/zab/tests/scenarios.rs"]
mod zab;
#[path = "../../src/models/systems/zookeeper/tests/scenarios.rs"]
mod zookeeper;
