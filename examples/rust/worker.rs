//! The application under test: workers that publish a report under a lock, through etcd's JSON gateway.

use std::io;
use std::time::Duration;

use base64::prelude::{BASE64_STANDARD as BASE64, Engine as _};
use serde_json::{Value, json};

use super::http::post;

const ATTEMPTS: usize = 30;
const REQUEST_TIMEOUT: Duration = Duration::from_secs(2);

pub struct Worker {
    endpoints: Vec<String>,
    /// The lease of its latest attempt to take the lock.
    lease: Option<Value>,
}

impl Worker {
    pub fn new(endpoints: Vec<String>) -> Worker {
        Worker { endpoints, lease: None }
    }

    /// Takes the lock for `ttl` seconds if it is free.
    pub fn try_lock(&mut self, ttl: u32) -> io::Result<bool> {
        let lease = self.call("/v3/lease/grant", json!({"TTL": ttl}))?["ID"].take();
        self.lease = Some(lease.clone());
        let key = BASE64.encode("lock");
        let txn = json!({
            "compare": [{"key": key, "target": "CREATE", "create_revision": 0}],
            "success": [{"request_put": {"key": key, "lease": lease}}],
            "failure": [{"request_range": {"key": key}}],
        });
        let response = self.call("/v3/kv/txn", txn)?;
        // An attempt that timed out may have taken the lock.
        Ok(response["succeeded"] == true || response["responses"][0]["response_range"]["kvs"][0]["lease"] == lease)
    }

    /// Writes the report if this worker holds the lock. etcd checks that in the same transaction, because the lease
    /// can expire at any moment without the worker's knowledge.
    pub fn publish(&self, report: &str) -> io::Result<bool> {
        let Some(lease) = &self.lease else { return Ok(false) };
        let txn = json!({
            "compare": [{"key": BASE64.encode("lock"), "target": "LEASE", "lease": lease}],
            "success": [{"request_put": {"key": BASE64.encode("report"), "value": BASE64.encode(report)}}],
        });
        Ok(self.call("/v3/kv/txn", txn)?["succeeded"] == true)
    }

    pub fn report(&self) -> io::Result<String> {
        let response = self.call("/v3/kv/range", json!({"key": BASE64.encode("report")}))?;
        let value = BASE64.decode(response["kvs"][0]["value"].as_str().unwrap_or_default());
        String::from_utf8(value.map_err(io::Error::other)?).map_err(io::Error::other)
    }

    /// Tries the endpoints in turn until one responds.
    fn call(&self, path: &str, request: Value) -> io::Result<Value> {
        let mut last_error = io::Error::other("no endpoints");
        for endpoint in self.endpoints.iter().cycle().take(ATTEMPTS) {
            match post(endpoint, path, &request.to_string(), Some(REQUEST_TIMEOUT)) {
                Ok(response) => return Ok(serde_json::from_str(&response)?),
                Err(error) => last_error = error,
            }
        }
        Err(last_error)
    }
}
