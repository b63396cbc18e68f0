//! A test fixture: an etcd cluster in `netsplit serve`.

use std::io::{BufRead as _, BufReader};
use std::process::{Child, Command, Stdio};

use serde_json::Value;

use super::http::post;

pub struct Cluster {
    process: Child,
    addresses: Value,
}

impl Cluster {
    /// Starts three members with ports for two applications, `c1` and `c2`, and waits for a leader.
    pub fn start() -> Cluster {
        // Cargo sets the variable in Netsplit's own tests. Elsewhere, `netsplit` is on the PATH.
        let mut process = Command::new(option_env!("CARGO_BIN_EXE_netsplit").unwrap_or("netsplit"))
            .args(["serve", "etcd", "--clients", "2", "--port", "0", "--no-browser", "--json"])
            .stdout(Stdio::piped())
            .spawn()
            .expect("netsplit is installed");
        let mut line = String::new();
        BufReader::new(process.stdout.as_mut().unwrap()).read_line(&mut line).unwrap();
        Cluster { process, addresses: serde_json::from_str(&line).expect("netsplit prints its addresses") }
    }

    /// The members' addresses for one application. Faults on that node affect only these ports.
    pub fn endpoints(&self, client: &str) -> Vec<String> {
        serde_json::from_value(self.addresses["clients"][client].clone()).unwrap()
    }

    /// Runs script lines and returns when they are done.
    pub fn execute(&self, lines: &str) {
        let control = self.addresses["control"].as_str().unwrap().trim_start_matches("http://");
        post(control, "/do", lines, None).unwrap_or_else(|error| panic!("`{lines}` failed: {error}"));
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}
