//! Embeds scenario scripts in the binary. Their transcripts are left out; only tests read those, from the files.

/// Builds [`Controls::SCENARIOS`](crate::Controls::SCENARIOS) from names. Each is a file `scenarios/NAME.txt` next to the
/// calling crate's manifest.
#[macro_export]
macro_rules! scenarios {
    ($($name:literal),* $(,)?) => {
        &[$(($name, {
            const FILE: &str = include_str!(concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios/", $name, ".txt"));
            const SCRIPT: [u8; $crate::scenario::script_len(FILE)] = $crate::scenario::prefix(FILE);
            match std::str::from_utf8(&SCRIPT) {
                Ok(script) => script,
                Err(_) => FILE,
            }
        })),*]
    };
}

/// Returns the length of a scenario file before the line `---`.
pub const fn script_len(file: &str) -> usize {
    let bytes = file.as_bytes();
    let mut at = 0;
    while at + 4 < bytes.len() {
        if let [b'\n', b'-', b'-', b'-', b'\n'] =
            [bytes[at], bytes[at + 1], bytes[at + 2], bytes[at + 3], bytes[at + 4]]
        {
            return at + 1;
        }
        at += 1;
    }
    bytes.len()
}

/// Copies the first `LENGTH` bytes. A slice would keep the whole file in the binary.
pub const fn prefix<const LENGTH: usize>(file: &str) -> [u8; LENGTH] {
    let mut script = [0; LENGTH];
    let mut at = 0;
    while at < LENGTH {
        script[at] = file.as_bytes()[at];
        at += 1;
    }
    script
}
