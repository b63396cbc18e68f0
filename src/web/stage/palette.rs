//! The style sheet's colours and fonts, read once per theme for the canvas.

use describe::Epoch;

use super::font::{Family, Font, FontCache};
use crate::tint::tint_index;

#[derive(Debug, Default)]
pub struct Palette {
    pub paper: String,
    pub wash: String,
    pub line: String,
    pub line2: String,
    pub lane: String,
    pub ghost: String,
    pub ink: String,
    pub ink2: String,
    pub ink3: String,
    pub ink4: String,
    pub on_ink: String,
    pub down: String,
    pub down_fill: String,
    pub ok: String,
    pub ok_fill: String,
    pub warning: String,
    pub critical: String,
    pub bad: String,
    pub bad_on: String,
    pub tints: [Tint; 5],
    pub fonts: FontCache,
}

#[derive(Clone, Debug, Default)]
pub struct Tint {
    pub line: String,
    pub text: String,
    pub pale: String,
    pub on_solid: String,
    pub solid: String,
}

impl Palette {
    /// Builds a palette from a function that resolves CSS custom properties.
    pub fn from_variables(get: impl Fn(&str) -> String) -> Palette {
        Palette {
            paper: get("--paper"),
            wash: get("--wash"),
            line: get("--line"),
            line2: get("--line2"),
            lane: get("--lane"),
            ghost: get("--ghost"),
            ink: get("--ink"),
            ink2: get("--ink2"),
            ink3: get("--ink3"),
            ink4: get("--ink4"),
            on_ink: get("--on-ink"),
            down: get("--down"),
            down_fill: get("--down-fill"),
            ok: get("--ok"),
            ok_fill: get("--ok-fill"),
            warning: get("--warning"),
            critical: get("--critical"),
            bad: get("--bad"),
            bad_on: get("--bad-on"),
            tints: std::array::from_fn(|n| Tint {
                line: get(&format!("--e{n}")),
                text: get(&format!("--e{n}t")),
                pale: get(&format!("--e{n}f")),
                on_solid: get(&format!("--e{n}on")),
                solid: get(&format!("--e{n}s")),
            }),
            fonts: FontCache::new(get("--sans"), get("--mono")),
        }
    }

    pub fn tint(&self, epoch: Option<Epoch>) -> &Tint {
        &self.tints[tint_index(epoch)]
    }

    pub fn sans(&self, weight: u16, size: f64) -> Font {
        Font::new(Family::Sans, weight, size)
    }

    pub fn mono(&self, weight: u16, size: f64) -> Font {
        Font::new(Family::Mono, weight, size)
    }
}
