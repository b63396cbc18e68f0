//! "Embed or export": a figure's HTML snippet, and the cluster view as PNG, SVG or animated GIF.
//!
//! The main page only has a dialog that shows `share.html` in a frame. The rest is in the crate's second binary.
//!
//! - `app`, `settings`, `snippet` and `downloads`: the page and its parts
//! - `picture`: one frame, on a canvas or as SVG
//! - `animation` and `gif_writer`: a time range, frame by frame

mod animation;
mod app;
mod downloads;
mod gif_writer;
mod picture;
mod settings;
mod snippet;
mod strings;

pub use app::mount;
