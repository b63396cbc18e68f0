//! Writes the generated files into a folder, so that a published site serves them without starting the full worker.

use std::path::PathBuf;
use std::{env, fs, io};

fn main() -> io::Result<()> {
    let folder = env::args_os().nth(1).map(PathBuf::from).ok_or_else(|| io::Error::other("name a folder"))?;
    for path in worker::files::paths() {
        let file = folder.join(&path);
        fs::create_dir_all(file.parent().unwrap_or(&folder))?;
        fs::write(file, worker::files::read(&path).expect("every listed path has a file"))?;
    }
    Ok(())
}
