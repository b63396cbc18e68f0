//! The status sentence.
