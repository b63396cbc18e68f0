//! Layout and hit testing for the stage. It uses no browser API.

pub mod arrangement;
pub mod clients;
pub mod geometry;
pub mod hit_test;
pub mod labels;
pub mod layout;
mod membership;
pub mod menu;
pub mod overlays;
pub mod pattern;
pub mod polyline;
mod routing;
mod service;
pub mod zones;
