//! A static file server for the built site, with MIME types, compression, caching and a strict content security policy.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::io::{self, Read as _, Write as _};
use std::net::TcpListener;
use std::path::Path;
use std::sync::Arc;
use std::{fs, str};

use axum::Router;
use axum::body::Body;
use axum::extract::Request;
use axum::http::{HeaderMap, Response, StatusCode, header};
use flate2::Compression;
use flate2::read::GzDecoder;
use flate2::write::GzEncoder;

/// Forbids inline and cross-origin scripts. Inline styles are allowed, because the page positions elements with them.
const CONTENT_SECURITY_POLICY: &str = "default-src 'self'; script-src 'self' 'wasm-unsafe-eval'; style-src 'self' 'unsafe-inline'; \
    img-src 'self' data: blob:; worker-src 'self'; object-src 'none'; base-uri 'none'; form-action 'none'";

/// The files of a site, gzipped, by their relative paths.
pub struct Site(BTreeMap<String, Cow<'static, [u8]>>);

impl Site {
    /// Creates a site from files that are already gzipped.
    pub fn from_gzipped(files: &[(&str, &'static [u8])]) -> Site {
        Site(files.iter().map(|(path, bytes)| ((*path).to_owned(), Cow::Borrowed(*bytes))).collect())
    }

    /// Reads and compresses all files under `folder`.
    pub fn from_folder(folder: &Path) -> io::Result<Site> {
        let mut site = Site(BTreeMap::new());
        site.add_folder(folder, "")?;
        Ok(site)
    }

    /// Whether the site has an `index.html`.
    pub fn has_page(&self) -> bool {
        self.0.contains_key("index.html")
    }

    fn add_folder(&mut self, folder: &Path, prefix: &str) -> io::Result<()> {
        for entry in fs::read_dir(folder)? {
            let entry = entry?;
            let name = format!("{prefix}{}", entry.file_name().to_string_lossy());
            if entry.path().is_dir() {
                self.add_folder(&entry.path(), &format!("{name}/"))?;
            } else {
                self.add(name, &fs::read(entry.path())?)?;
            }
        }
        Ok(())
    }

    /// Compresses a file, and adds or replaces it.
    pub fn add(&mut self, path: String, bytes: &[u8]) -> io::Result<()> {
        let mut encoder = GzEncoder::new(Vec::new(), Compression::fast());
        encoder.write_all(bytes)?;
        self.0.insert(path, Cow::Owned(encoder.finish()?));
        Ok(())
    }

    /// Serves the site until the process ends. `prefix` is its URL path, with a slash at both ends.
    pub fn serve(self, listener: TcpListener, prefix: &'static str) -> io::Result<()> {
        listener.set_nonblocking(true)?;
        tokio::runtime::Builder::new_current_thread()
            .enable_io()
            .build()?
            .block_on(async { axum::serve(tokio::net::TcpListener::from_std(listener)?, self.router(prefix)).await })
    }

    /// Returns a router that answers every request from the site. `prefix` is as in [`Site::serve`].
    pub fn router(self, prefix: &'static str) -> Router {
        let site = Arc::new(self);
        Router::new().fallback(move |request: Request| {
            let site = site.clone();
            async move { site.respond(request.uri().path().strip_prefix(prefix), request.headers()) }
        })
    }

    fn respond(&self, path: Option<&str>, headers: &HeaderMap) -> Response<Body> {
        let path = path.map_or("", |path| if path.is_empty() { "index.html" } else { path });
        let decoded = percent_encoding::percent_decode_str(path).decode_utf8_lossy();
        let response = Response::builder()
            .header(header::CONTENT_SECURITY_POLICY, CONTENT_SECURITY_POLICY)
            .header(header::X_CONTENT_TYPE_OPTIONS, "nosniff")
            .header(header::VARY, "accept-encoding");
        let Some(gzipped) = self.0.get(&*decoded) else {
            return response.status(StatusCode::NOT_FOUND).body(Body::from("nothing here")).unwrap_or_default();
        };
        let mime_type = mime_guess::from_path(&*decoded).first_or_octet_stream();
        // These file names contain a hash of their content.
        let is_content_addressed =
            path.starts_with("built/") || path.starts_with("page-") || path.starts_with("style-");
        let cache_control = if is_content_addressed { "max-age=31536000, immutable" } else { "no-cache" };
        let response =
            response.header(header::CONTENT_TYPE, mime_type.essence_str()).header(header::CACHE_CONTROL, cache_control);
        // A gzip stream ends with the checksum and the length of its content.
        let trailer: String = gzipped.iter().rev().take(8).map(|byte| format!("{byte:02x}")).collect();
        let tag = format!("W/\"{trailer}\"");
        let response = response.header(header::ETAG, &tag);
        if headers.get(header::IF_NONE_MATCH).is_some_and(|cached| cached == tag.as_str()) {
            return response.status(StatusCode::NOT_MODIFIED).body(Body::empty()).unwrap_or_default();
        }
        let accepted = headers.get(header::ACCEPT_ENCODING).and_then(|value| value.to_str().ok()).unwrap_or_default();
        let body = if accepted.split(',').any(|encoding| encoding.trim().starts_with("gzip")) {
            response.header(header::CONTENT_ENCODING, "gzip").body(Body::from(gzipped.to_vec()))
        } else {
            let mut plain = Vec::new();
            let _infallible = GzDecoder::new(&gzipped[..]).read_to_end(&mut plain);
            response.body(Body::from(plain))
        };
        body.unwrap_or_default()
    }
}
