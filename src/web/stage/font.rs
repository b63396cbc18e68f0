//! Canvas fonts and a cache of text widths. Without the cache, measuring took a sixth of each frame.

use std::cell::RefCell;

use rustc_hash::FxHashMap;

/// A font's cache is cleared at this size, since some texts change with every operation.
const MAX_CACHED_WIDTHS: usize = 1_000;
/// A frame uses about thirty fonts, but every frame of a resize uses different sizes.
const MAX_CACHED_FONTS: usize = 128;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Family {
    Sans,
    Mono,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Font {
    family: Family,
    weight: u16,
    /// In hundredths of a pixel.
    size: u32,
}

impl Font {
    /// `size` is in pixels.
    pub fn new(family: Family, weight: u16, size: f64) -> Font {
        Font { family, weight, size: (size * 100.0).round() as u32 }
    }

    #[must_use]
    pub fn scaled(self, factor: f64) -> Font {
        Font::new(self.family, self.weight, self.size_px() * factor)
    }

    pub fn size_px(self) -> f64 {
        f64::from(self.size) / 100.0
    }

    pub fn is_mono(self) -> bool {
        self.family == Family::Mono
    }
}

/// The CSS name and text widths of each font in use. It must be replaced when web fonts load.
#[derive(Debug, Default)]
pub struct FontCache {
    sans: String,
    mono: String,
    cached: RefCell<Vec<CachedFont>>,
}

#[derive(Debug)]
struct CachedFont {
    font: Font,
    /// The value for the canvas's `font` property.
    css: String,
    widths: FxHashMap<String, f64>,
}

impl FontCache {
    /// Takes the style sheet's two `font-family` values.
    pub fn new(sans: String, mono: String) -> FontCache {
        FontCache { sans, mono, cached: RefCell::default() }
    }

    fn with_entry<T>(&self, font: Font, f: impl FnOnce(&mut CachedFont) -> T) -> T {
        let mut cached = self.cached.borrow_mut();
        let index = cached.iter().position(|cached| cached.font == font).unwrap_or_else(|| {
            let family = match font.family {
                Family::Sans => &self.sans,
                Family::Mono => &self.mono,
            };
            let css = format!("{} {}px {family}", font.weight, font.size_px());
            if cached.len() >= MAX_CACHED_FONTS {
                cached.clear();
            }
            cached.push(CachedFont { font, css, widths: FxHashMap::default() });
            cached.len() - 1
        });
        f(&mut cached[index])
    }

    pub fn with_css(&self, font: Font, apply: impl FnOnce(&str)) {
        self.with_entry(font, |cached| apply(&cached.css));
    }

    pub fn width(&self, font: Font, text: &str) -> Option<f64> {
        self.with_entry(font, |cached| cached.widths.get(text).copied())
    }

    pub fn cache_width(&self, font: Font, text: &str, width: f64) {
        self.with_entry(font, |cached| {
            if cached.widths.len() >= MAX_CACHED_WIDTHS {
                cached.widths.clear();
            }
            cached.widths.insert(text.to_owned(), width);
        });
    }
}
