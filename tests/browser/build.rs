//! Embeds the scenario files in full. The systems themselves embed them without their transcripts.

use std::{env, fmt::Write as _, fs, path::Path};

fn main() {
    let src = Path::new(&env::var("CARGO_MANIFEST_DIR").expect("cargo sets this variable")).join("../../src/models");
    println!("cargo:rerun-if-changed={}", src.display());
    let mut list = String::from("&[");
    let mut folders = vec![src];
    while let Some(folder) = folders.pop() {
        let has_scenarios = folder.ends_with("scenarios");
        for path in fs::read_dir(&folder).expect("a folder can be read").flatten().map(|entry| entry.path()) {
            if path.is_dir() {
                folders.push(path);
            } else if has_scenarios {
                let path = path.canonicalize().expect("the file exists");
                let name = path.file_stem().expect("a name").to_string_lossy().into_owned();
                write!(list, "({name:?}, include_str!({path:?})),").expect("writing to a string cannot fail");
            }
        }
    }
    list.push(']');
    fs::write(Path::new(&env::var("OUT_DIR").expect("cargo sets this variable")).join("scenarios.rs"), list)
        .expect("OUT_DIR is writable");
}
