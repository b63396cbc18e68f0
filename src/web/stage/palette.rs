//! The style sheet's colours and fonts, read once per theme for the canvas.

use describe::Epoch;

use super::font::{Family, Font, FontCache};
use crate::tint::tint_index;

#[derive(Debug, Default)]
pub struct Palette {
    pub background: String,
    pub background_subtle: String,
    pub border: String,
    pub border_strong: String,
    pub link: String,
    pub track: String,
    pub text: String,
    pub text_secondary: String,
    pub text_muted: String,
    pub text_faint: String,
    pub text_inverse: String,
    pub down: String,
    pub down_fill: String,
    pub ok: String,
    pub ok_fill: String,
    pub warning: String,
    pub critical: String,
    pub fault: String,
    pub fault_fill: String,
    pub harm: String,
    pub harm_fill: String,
    pub violation: String,
    pub on_violation: String,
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
            background: get("--color-bg"),
            background_subtle: get("--color-bg-subtle"),
            border: get("--color-border"),
            border_strong: get("--color-border-strong"),
            link: get("--color-network-link"),
            track: get("--color-track"),
            text: get("--color-text"),
            text_secondary: get("--color-text-secondary"),
            text_muted: get("--color-text-muted"),
            text_faint: get("--color-text-faint"),
            text_inverse: get("--color-text-inverse"),
            down: get("--color-down"),
            down_fill: get("--color-down-bg"),
            ok: get("--color-ok"),
            ok_fill: get("--color-ok-bg"),
            warning: get("--color-warning"),
            critical: get("--color-critical"),
            fault: get("--fault"),
            fault_fill: get("--fault-surface"),
            harm: get("--harm"),
            harm_fill: get("--harm-surface"),
            violation: get("--color-violation"),
            on_violation: get("--color-on-violation"),
            tints: std::array::from_fn(|n| Tint {
                line: get(&format!("--color-epoch-{n}")),
                text: get(&format!("--color-epoch-{n}-text")),
                pale: get(&format!("--color-epoch-{n}-bg")),
                on_solid: get(&format!("--color-on-epoch-{n}")),
                solid: get(&format!("--color-epoch-{n}-solid")),
            }),
            fonts: FontCache::new(get("--font-sans"), get("--font-mono")),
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
