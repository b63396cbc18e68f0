//! The built site, as a browser is answered: right types, compression and caching, and a strict policy.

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

/// No script of another origin and none inline. Positions are written as style attributes, so styles may be.
const POLICY: &str = "default-src 'self'; script-src 'self' 'wasm-unsafe-eval'; style-src 'self' 'unsafe-inline'; \
    img-src 'self' data: blob:; worker-src 'self'; object-src 'none'; base-uri 'none'; form-action 'none'";

/// By its path below the site, gzipped.
pub struct Site(BTreeMap<String, Cow<'static, [u8]>>);

impl Site {
    /// Of files that are gzipped already.
    pub fn packed(files: &[(&str, &'static [u8])]) -> Site {
        Site(files.iter().map(|(path, bytes)| ((*path).to_owned(), Cow::Borrowed(*bytes))).collect())
    }

    pub fn of(folder: &Path) -> io::Result<Site> {
        let mut site = Site(BTreeMap::new());
        site.read(folder, "")?;
        Ok(site)
    }

    pub fn has_page(&self) -> bool {
        self.0.contains_key("index.html")
    }

    fn read(&mut self, folder: &Path, below: &str) -> io::Result<()> {
        for entry in fs::read_dir(folder)? {
            let entry = entry?;
            let name = format!("{below}{}", entry.file_name().to_string_lossy());
            if entry.path().is_dir() {
                self.read(&entry.path(), &format!("{name}/"))?;
            } else {
                self.add(name, &fs::read(entry.path())?)?;
            }
        }
        Ok(())
    }

    pub fn add(&mut self, path: String, bytes: &[u8]) -> io::Result<()> {
        let mut packed = GzEncoder::new(Vec::new(), Compression::fast());
        packed.write_all(bytes)?;
        self.0.insert(path, Cow::Owned(packed.finish()?));
        Ok(())
    }

    /// Until the process ends. `below` is the path that the site has on this host, with a slash at both ends.
    pub fn serve(self, listener: TcpListener, below: &'static str) -> io::Result<()> {
        listener.set_nonblocking(true)?;
        let site = Arc::new(self);
        let answer = move |request: Request| {
            let site = site.clone();
            async move { site.answer(request.uri().path().strip_prefix(below), request.headers()) }
        };
        tokio::runtime::Builder::new_current_thread().enable_io().build()?.block_on(async {
            axum::serve(tokio::net::TcpListener::from_std(listener)?, Router::new().fallback(answer)).await
        })
    }

    fn answer(&self, path: Option<&str>, asked: &HeaderMap) -> Response<Body> {
        let path = path.map_or("", |path| if path.is_empty() { "index.html" } else { path });
        let decoded = percent_encoding::percent_decode_str(path).decode_utf8_lossy();
        let answer = Response::builder()
            .header(header::CONTENT_SECURITY_POLICY, POLICY)
            .header(header::X_CONTENT_TYPE_OPTIONS, "nosniff")
            .header(header::VARY, "accept-encoding");
        let Some(packed) = self.0.get(&*decoded) else {
            return answer.status(StatusCode::NOT_FOUND).body(Body::from("nothing here")).unwrap_or_default();
        };
        let kind = mime_guess::from_path(&*decoded).first_or_octet_stream();
        // What is named by its content never changes.
        let is_named = path.starts_with("built/") || path.starts_with("page-") || path.starts_with("style-");
        let keep = if is_named { "max-age=31536000, immutable" } else { "no-cache" };
        let answer = answer.header(header::CONTENT_TYPE, kind.essence_str()).header(header::CACHE_CONTROL, keep);
        // A gzip stream ends with the checksum and the length of its content.
        let trailer: String = packed.iter().rev().take(8).map(|byte| format!("{byte:02x}")).collect();
        let tag = format!("W/\"{trailer}\"");
        let answer = answer.header(header::ETAG, &tag);
        if asked.get(header::IF_NONE_MATCH).is_some_and(|cached| cached == tag.as_str()) {
            return answer.status(StatusCode::NOT_MODIFIED).body(Body::empty()).unwrap_or_default();
        }
        let takes = asked.get(header::ACCEPT_ENCODING).and_then(|value| value.to_str().ok()).unwrap_or_default();
        let body = if takes.split(',').any(|way| way.trim().starts_with("gzip")) {
            answer.header(header::CONTENT_ENCODING, "gzip").body(Body::from(packed.to_vec()))
        } else {
            let mut plain = Vec::new();
            let _whole = GzDecoder::new(&packed[..]).read_to_end(&mut plain);
            answer.body(Body::from(plain))
        };
        body.unwrap_or_default()
    }
}
