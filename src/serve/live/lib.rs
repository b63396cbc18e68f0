//! Runs a simulated cluster in wall-clock time, for real clients.
//!
//! ```text
//! real client -> Connection -> front end -> Cluster::send -> relay node <-> simulated network <-> member
//!             <-            <-           <- OutputHandler <-
//! ```
//!
//! - A [`FrontEnd`] speaks a product's wire protocol. It turns each request into a script line for a relay node, and the
//!   relay's external outputs into responses. This crate names no system.
//! - One thread owns the engine and steps it to the wall clock (`runner`). Everything else is a task of the caller's tokio
//!   runtime, and reaches that thread through a [`Cluster`] handle.
//! - A [`Connection`] passes bytes only while the simulated link does, so that faults reach the sockets.
//! - Every command is recorded with its position (`recording`), so a session is a script.
//! - For `netsplit test`, `injector` starts faults at chosen requests.
//! - [`Server`] starts all of this, and the HTTP endpoint that controls it (`control`).

mod cluster;
mod connection;
mod control;
mod failpoint;
mod front_end;
mod gate;
mod injector;
mod job;
mod listener;
mod recording;
mod runner;
mod server;
mod validation;

pub use cluster::Cluster;
pub use connection::Connection;
pub use front_end::{Endpoint, FrontEnd, MessageNames, OutputHandler, Relays, RequestSummary, WatchEvent};
pub use listener::Listener;
pub use recording::RECORDED_BY;
pub use server::{Advertised, Server, Setup, StartError};
