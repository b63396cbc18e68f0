//! Encodes a URL as the SVG path of a QR code.

use fast_qr::{ECL, QRBuilder};

/// The light border that scanners require.
const QUIET_ZONE_MODULES: usize = 4;
/// A denser code cannot be scanned from the back of a room.
const MAX_URL_BYTES: usize = 1_800;

/// Returns the width in modules, including the quiet zone, and the dark modules as one path. Returns `None` if the URL
/// is too long.
pub fn encode(address: &str) -> Option<(usize, String)> {
    if address.len() > MAX_URL_BYTES {
        return None;
    }
    let code = QRBuilder::new(address).ecl(ECL::L).build().ok()?;
    let mut path = String::new();
    for row in 0..code.size {
        let mut column = 0;
        while column < code.size {
            let from = column;
            while column < code.size && code[row][column].value() {
                column += 1;
            }
            if column > from {
                path.push_str(&format!(
                    "M{} {}h{}v1h-{}z",
                    from + QUIET_ZONE_MODULES,
                    row + QUIET_ZONE_MODULES,
                    column - from,
                    column - from
                ));
            }
            column += 1;
        }
    }
    Some((code.size + 2 * QUIET_ZONE_MODULES, path))
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    #[wasm_bindgen_test]
    fn a_short_url_gives_a_small_code() {
        let (size, path) = encode("https://example.org/").unwrap();
        assert_eq!(size, 25 + 2 * QUIET_ZONE_MODULES, "version 2");
        assert!(
            path.starts_with(&format!("M{QUIET_ZONE_MODULES} {QUIET_ZONE_MODULES}h7v1h-7z")),
            "the upper left finder"
        );
    }

    #[wasm_bindgen_test]
    fn a_url_over_the_limit_gives_no_code() {
        assert!(encode(&"x".repeat(MAX_URL_BYTES + 1)).is_none());
        assert!(encode(&"x".repeat(MAX_URL_BYTES)).is_some());
    }
}
