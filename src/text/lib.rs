//! Text for users, kept as a template with arguments so that it can be translated.
//!
//! [`text!`] builds a [`Text`]. A [`Catalog`] maps English templates to another wording, and [`Text::translate`] looks the
//! template up before formatting it; finished sentences are never parsed. [`Inspect`] shows the fields of a message.

extern crate self as text;

#[doc(hidden)]
pub mod argument;
mod catalog;
mod inspect;
mod message;
mod serialize;
pub mod template;

pub use catalog::Catalog;
pub use inspect::{Inspect, Inspected};
pub use message::{Part, Text};
pub use serialize::{rewrite_while, translate_while};
pub use text_macros::{Inspect, text};
