//! How large the built page is, as it is and as it travels.

use std::{fs, io::Write as _, path::Path};

use flate2::{Compression, write::GzEncoder};

use crate::{files::within, run::Outcome};

/// The page's program, and each that it may need beside it.
pub fn print(site: &Path) -> Outcome {
    let mut folders = vec![site.to_path_buf()];
    folders.extend(within(&site.join("built")).unwrap_or_default());
    for folder in folders {
        for path in within(&folder)?.iter().filter(|path| path.extension().is_some_and(|ending| ending == "wasm")) {
            let bytes = fs::read(path).map_err(|error| format!("{}: {error}", path.display()))?;
            let name = path.file_name().unwrap_or_default().to_string_lossy();
            let mut packed = GzEncoder::new(Vec::new(), Compression::best());
            let packed = packed.write_all(&bytes).and_then(|()| packed.finish()).map_err(|error| error.to_string())?;
            println!("{:>8.1} kB, {:>7.1} kB gzipped  {name}", kilo(bytes.len()), kilo(packed.len()));
        }
    }
    Ok(())
}

fn kilo(bytes: usize) -> f64 {
    bytes as f64 / 1000.0
}
