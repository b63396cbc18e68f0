//! The size of the built site, raw and gzipped.

use std::{fs, io::Write as _, path::Path};

use anyhow::anyhow;
use flate2::{Compression, write::GzEncoder};

use crate::{files::list_dir, run::TaskResult};

/// Prints the size of each wasm file.
pub fn print(site: &Path) -> TaskResult {
    let mut folders = vec![site.to_path_buf()];
    folders.extend(list_dir(&site.join("built")).unwrap_or_default());
    for folder in folders {
        for path in list_dir(&folder)?.iter().filter(|path| path.extension().is_some_and(|ending| ending == "wasm")) {
            let bytes = fs::read(path).map_err(|error| anyhow!("{}: {error}", path.display()))?;
            let name = path.file_name().unwrap_or_default().to_string_lossy();
            let mut packed = GzEncoder::new(Vec::new(), Compression::best());
            let packed = packed.write_all(&bytes).and_then(|()| packed.finish())?;
            println!("{:>8.1} kB, {:>7.1} kB gzipped  {name}", kilobytes(bytes.len()), kilobytes(packed.len()));
        }
    }
    Ok(())
}

fn kilobytes(bytes: usize) -> f64 {
    bytes as f64 / 1000.0
}
