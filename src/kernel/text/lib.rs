//! User-visible text, kept as a template with arguments so that it can be translated.
//!
//! [`text!`] builds a [`Text`]. A [`Catalog`] maps English templates to their translations. [`Inspect`] lists the fields
//! of a message for the trace. [`Diagnostic`] is the error type for user input.
//!
//! [`Text::translate`] looks a template up before formatting it; formatted sentences are never parsed. A `Text` is
//! compared and hashed by its English form, so the display language never affects a run.

extern crate self as text;

#[doc(hidden)]
pub mod argument;
mod catalog;
mod diagnostic;
mod inspect;
mod markup;
mod message;
mod serialize;
pub mod template;

pub use catalog::Catalog;
pub use diagnostic::Diagnostic;
pub use inspect::{Inspect, Inspected};
pub use markup::escape_markup;
pub use message::{Text, TextPart};
pub use serialize::{with_rewrite, with_translation};
pub use text_macros::{Inspect, text};
