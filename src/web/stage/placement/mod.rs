//! Where things are on the stage. Everything here is a pure function of a frame and the stage's size, so the canvas,
//! the buttons over it and the tests all agree.
//!
//! A [`roster::Roster`] holds the parts of a frame that affect layout. Each node is a [`card`] of a fixed size, which
//! contains all of its text. `pattern` and `tiles` compose the cards into blocks that cannot overlap, and
//! [`layout::Layout`] scales the result to the stage. That gives each node its home, from which only a [`partition`] or
//! the user's [`sketch`] moves it.

pub mod arrangement;
mod block;
pub mod card;
pub mod cell;
pub mod diagram;
pub mod geometry;
pub mod hit_test;
pub mod layout;
pub mod menu;
pub mod panels;
pub mod partition;
mod pattern;
pub mod polyline;
pub mod roster;
pub mod routing;
pub mod service_panels;
pub mod sketch;
mod tiles;
