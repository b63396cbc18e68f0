//! Reads dropped files, and tells scripts from other files.

use web_sys::File;
use worker_api::{Diagnostic, MAX_SCRIPT_BYTES, decode_utf16, normalize_line_ends};

use crate::platform::file::{read_start, text_file};
use crate::runtime::import::import_files;

/// Enough of a long file to exceed a script's limit.
const MAX_DECODED_BYTES: usize = 8 * MAX_SCRIPT_BYTES;

pub async fn is_script(file: &File) -> bool {
    read_start(file, MAX_DECODED_BYTES).await.is_some_and(|bytes| as_script(&bytes).is_some())
}

/// Reads a file as a script, or imports it if it is a configuration. Returns `None` for a history.
pub async fn read_script(file: &File) -> Option<Result<String, Diagnostic>> {
    if let Some(script) = as_script(&read_start(file, MAX_DECODED_BYTES).await?) {
        return Some(Ok(script));
    }
    match import_files(std::slice::from_ref(file), false).await {
        Ok(import) => Some(Ok(import.script)),
        Err(error) => (!error.is_unknown_kind).then_some(Err(error.diagnostic)),
    }
}

/// The script that a file contains, with lines that end in LF. `None` for any other file.
pub fn as_script(bytes: &[u8]) -> Option<String> {
    let bytes = &bytes[..bytes.len().min(MAX_DECODED_BYTES)];
    let text = normalize_line_ends(&decode_utf16(bytes).unwrap_or_else(|| String::from_utf8_lossy(bytes).into_owned()));
    let first = text.lines().map(str::trim).find(|line| !line.is_empty() && !line.starts_with('#'));
    first.is_some_and(|line| line.starts_with("system ")).then_some(text)
}

/// Chooses the file to open from several that were dropped together.
///
/// The configuration files of a cluster become one script. If they have an error, the file with the error is chosen.
pub async fn file_to_open(files: &[File]) -> Option<File> {
    let first = files.first()?;
    if files.len() == 1 || is_script(first).await {
        return Some(first.clone());
    }
    match import_files(files, false).await {
        Ok(import) => text_file(&first.name(), &import.script),
        Err(error) => files.get(error.file as usize).cloned(),
    }
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::as_script;

    #[wasm_bindgen_test]
    fn a_script_is_told_from_a_configuration_and_a_history() {
        assert_eq!(as_script(b"# Title\rsystem any\rrun 1s\r"), Some("# Title\nsystem any\nrun 1s\n".to_owned()));
        assert_eq!(as_script(b"# Z\xfcrich\rserver.1=a:1:2\rserver.2=b:1:2\r"), None);
        assert_eq!(as_script(b"{:process 0, :type :invoke, :f :read}\r"), None);
    }
}
