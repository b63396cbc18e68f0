//! A cluster of three members in `netsplit serve`, controlled through its HTTP endpoint.

use std::process::Command;
use std::time::Duration;

use serde_json::Value;

use crate::Result;
use crate::cluster::Run;
use crate::net::{SERVER_IP, http};
use crate::probes::wait_for;
use crate::process::{Process, program, version_output};

/// Longer than the default timeout of `until`, so that the endpoint reports that error.
const CONTROL_TIMEOUT: Duration = Duration::from_secs(90);

pub fn netsplit() -> Command {
    program("netsplit", "NETSPLIT_PROGRAM")
}

pub fn check_installed() -> Result {
    version_output(netsplit().args(["serve", "--help"]), "Set NETSPLIT_PROGRAM to the path of netsplit").map(drop)
}

pub struct Served {
    pub process: Process,
    /// The client port of each member.
    pub ports: [u16; 3],
    control_port: u16,
}

impl Served {
    /// Starts `system` on free ports, with the run's number as the seed, and waits for a leader.
    pub fn start(run: &Run, system: &str, args: &[&str]) -> Result<Served> {
        let mut command = netsplit();
        command.args(["serve", system, "--port", "0", "--no-browser", "--json", "--seed", &run.number.to_string()]);
        let process = run.spawn("netsplit", command.args(args))?;
        let announcement = || process.output().lines().find_map(|line| serde_json::from_str::<Value>(line).ok());
        wait_for("netsplit serve", || announcement().is_some() || process.has_exited())?;
        let announcement = announcement().ok_or_else(|| format!("netsplit serve failed: {}", process.output()))?;
        let port = |address: &Value| {
            let port = address.as_str().and_then(|address| address.rsplit(':').next()?.parse().ok());
            port.ok_or_else(|| format!("an address is missing in {announcement}"))
        };
        let endpoints = &announcement["endpoints"];
        let ports = [port(&endpoints[0])?, port(&endpoints[1])?, port(&endpoints[2])?];
        Ok(Served { process, ports, control_port: port(&announcement["control"])? })
    }

    /// The node name of the member with this index.
    pub fn name(member: usize) -> String {
        format!("n{}", member + 1)
    }

    /// All client addresses, separated by commas.
    pub fn endpoints(&self) -> String {
        self.ports.map(|port| format!("{SERVER_IP}:{port}")).join(",")
    }

    pub fn control_url(&self) -> String {
        format!("http://{SERVER_IP}:{}", self.control_port)
    }

    /// Runs script lines and returns when they are done.
    pub fn execute(&self, lines: &str) -> Result {
        let (status, body) = http(self.control_port, "POST", "/do", lines, CONTROL_TIMEOUT)?;
        if status == 200 { Ok(()) } else { Err(format!("`{lines}` failed with status {status}: {body}").into()) }
    }

    /// Runs a command such as `crash` on one member.
    pub fn inject(&self, verb: &str, member: usize) -> Result {
        self.execute(&format!("{verb} {}", Served::name(member)))
    }

    pub fn state(&self) -> Result<Value> {
        Ok(serde_json::from_str(&http(self.control_port, "GET", "/state", "", CONTROL_TIMEOUT)?.1)?)
    }

    /// The name of the current leader.
    pub fn leader(&self) -> Result<String> {
        Ok(self.state()?["leader"].as_str().ok_or("there is no leader")?.to_owned())
    }
}
