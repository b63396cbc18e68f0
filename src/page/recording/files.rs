//! Reads imported files, and tells scripts and `zoo.cfg` files from histories.

use configurations::{ConfigFile, ZooCfg};
use js_sys::{Array, Uint8Array};
use wasm_bindgen_futures::JsFuture;
use web_sys::File;
use worker_api::{Diagnostic, MAX_SCRIPT_BYTES, decode_utf16, normalize_line_ends};

/// Returns the file's bytes, or `None` if the browser cannot read it.
pub async fn read_file(file: &File) -> Option<Vec<u8>> {
    let bytes = JsFuture::from(file.array_buffer()).await.ok()?;
    Some(Uint8Array::new(&bytes).to_vec())
}

pub async fn is_script(file: &File) -> bool {
    matches!(read_script(file).await, Some(Ok(_)))
}

/// Reads a file as a script, or converts it if it is a `zoo.cfg`. Returns `None` for any other or unreadable file.
pub async fn read_script(file: &File) -> Option<Result<String, Diagnostic>> {
    as_script(&read_file(file).await?)
}

/// The script that a file contains, or that is generated from it if it is a `zoo.cfg`. `None` for any other file.
pub fn as_script(bytes: &[u8]) -> Option<Result<String, Diagnostic>> {
    let text = decode_text(bytes);
    match ZooCfg::parse(&text) {
        Some(config) => Some(config.cluster(None).map(|cluster| cluster.script).map_err(|error| error.diagnostic)),
        None => starts_with_system(&text).then_some(Ok(text)),
    }
}

/// Decodes UTF-8 or UTF-16 and turns every line end into LF. Of a long file, it keeps enough to exceed a script's
/// limit.
fn decode_text(bytes: &[u8]) -> String {
    let bytes = &bytes[..bytes.len().min(8 * MAX_SCRIPT_BYTES)];
    let text = decode_utf16(bytes).unwrap_or_else(|| String::from_utf8_lossy(bytes).into_owned());
    normalize_line_ends(&text)
}

/// Chooses the file to open from several that were dropped together.
///
/// A `zoo.cfg` and its dynamic file become one script; if they have an error, the file with the error is chosen. In any
/// other case it is the first file.
pub async fn file_to_open(files: &[File]) -> Option<File> {
    for file in files.iter().filter(|file| files.len() > 1 && file.size() <= MAX_SCRIPT_BYTES as f64) {
        let Some(config) = read_file(file).await.and_then(|bytes| ZooCfg::parse(&decode_text(&bytes))) else {
            continue;
        };
        let Some(name) = config.dynamic_file().map(|dynamic| dynamic.name()) else { continue };
        let Some(dynamic) = files.iter().find(|other| other.name() == name) else { return Some(file.clone()) };
        let dynamic_text = read_file(dynamic).await.map(|bytes| decode_text(&bytes));
        return match config.cluster(dynamic_text.as_deref()) {
            Ok(cluster) => File::new_with_str_sequence(&Array::of1(&cluster.script.into()), &file.name()).ok(),
            Err(error) => Some(if error.file == ConfigFile::Dynamic { dynamic } else { file }.clone()),
        };
    }
    files.first().cloned()
}

/// Returns whether the first line that is neither blank nor a comment is a `system` line.
fn starts_with_system(text: &str) -> bool {
    let text = text.strip_prefix('\u{feff}').unwrap_or(text);
    let mut lines = text.lines().map(str::trim).filter(|line| !line.is_empty() && !line.starts_with('#'));
    lines.next().is_some_and(|line| line.starts_with("system "))
}

#[cfg(test)]
mod tests {
    use super::as_script;

    #[test]
    fn a_dropped_file_is_a_script_a_configuration_or_a_history() {
        assert_eq!(as_script(b"# Title\rsystem any\rrun 1s\r"), Some(Ok("# Title\nsystem any\nrun 1s\n".to_owned())));
        let cluster = as_script(b"# Z\xfcrich\rserver.1=a:1:2\rserver.2=b:1:2\r");
        assert!(matches!(&cluster, Some(Ok(script)) if script.contains("option voters 2\n")), "{cluster:?}");
        let diagnostic = as_script(b"dynamicConfigFile=/etc/zk/servers.cfg")
            .and_then(Result::err)
            .expect("the dynamic file is missing");
        assert!(
            diagnostic.message.contains("/etc/zk/servers.cfg") && diagnostic.hint.contains("servers.cfg on the page")
        );
        assert_eq!(as_script(b"{:process 0, :type :invoke, :f :read}\r"), None);
    }
}
