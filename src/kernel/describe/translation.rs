//! Translation tables.

/// A system's translations. Texts without one are shown in English.
pub trait Translation {
    /// The Chinese tables in the format of [`text::Catalog`]: the system's own, then those of its embedded protocols.
    const CHINESE: &'static [&'static str] = &[];
}
