//! Scripts, configurations and histories as files on the command line.

use std::fs;
use std::path::PathBuf;

use serde_json::json;

use crate::command_line::{json, netsplit};

/// A temporary folder with some files, removed when it is dropped.
struct Folder(PathBuf);

impl Folder {
    fn new(name: &str, files: &[(&str, &[u8])]) -> Folder {
        let folder = std::env::temp_dir().join(format!("netsplit-{}-{name}", std::process::id()));
        fs::create_dir_all(&folder).expect("a temporary folder can be created");
        files.iter().for_each(|(name, bytes)| fs::write(folder.join(name), bytes).expect("a file can be written"));
        Folder(folder)
    }

    fn path(&self, name: &str) -> String {
        self.0.join(name).display().to_string()
    }
}

impl Drop for Folder {
    fn drop(&mut self) {
        let _best_effort = fs::remove_dir_all(&self.0);
    }
}

/// Exit code, standard output and standard error.
fn run(args: &[&str]) -> (Option<i32>, String, String) {
    let output = netsplit(args);
    let text = |bytes| String::from_utf8(bytes).expect("UTF-8");
    (output.status.code(), text(output.stdout), text(output.stderr))
}

/// In ISO 8859-1, with CR line ends.
const ZOO_CFG: &[u8] =
    b"# Z\xfcrich\rtickTime=500\rssl.keyStore.password=hunter2\rdynamicConfigFile=/no/such/folder/members.1f\r";

#[test]
fn play_reports_the_cluster_of_a_zoo_cfg_and_its_dynamic_file() {
    let members = b"server.1=a:1:2\nserver.2=b:1:2\nserver.3=c:1:2:observer;3\nweight.1=2\n";
    let folder = Folder::new("dynamic", &[("zoo.cfg", ZOO_CFG), ("members.1f", members)]);
    let (config, dynamic) = (folder.path("zoo.cfg"), folder.path("members.1f"));
    let (code, out, _) = run(&["play", &config]);
    assert_eq!(code, Some(0));
    assert!(out.starts_with(&format!("# ZooKeeper cluster: 2 voters, 1 observer (servers from {dynamic})\n")), "{out}");
    assert!(out.contains(&format!("{config}:3: ssl.keyStore.password\n")) && !out.contains("hunter2"), "{out}");

    let (report, _) = json(&["play", &config, "--option", "observers=2", "--json"]);
    let expected = json!({
        "voters": 2, "observers": 2, "options": {"tick_time": "500ms"}, "dynamic_file": dynamic, "notes": [],
        "ignored": [
            {"file": config, "line": 3, "key": "ssl.keyStore.password"},
            {"file": dynamic, "line": 4, "key": "weight.1"},
        ],
    });
    for (key, value) in expected.as_object().expect("an object") {
        assert_eq!(&report["configuration"][key], value, "{key}");
    }
    let tick_time = json!({"file": config, "line": 2, "key": "tickTime", "effect": "tick_time 500ms"});
    assert_eq!(report["configuration"]["used"][0], tick_time);
}

#[test]
fn import_reads_the_files_that_a_compose_file_names() {
    let compose = b"services:
  a: {image: consul, command: agent -server, env_file: server.env, volumes: ['./a:/consul/config']}
  b: {image: consul, command: agent -server, volumes: ['./b/agent.hcl:/consul/config/agent.hcl']}
  c: {image: consul, command: 'agent -server -node-meta zone:${ZONE}'}
";
    let variables = br#"CONSUL_LOCAL_CONFIG='{"performance": {"raft_multiplier": 2}}'"#;
    let folder =
        Folder::new("compose", &[("compose.yml", compose), ("server.env", variables), (".env", b"ZONE=north")]);
    for (service, zone) in [("a", "east"), ("b", "west")] {
        fs::create_dir(folder.path(service)).expect("a folder can be created");
        let text = format!("node_meta {{ zone = \"{zone}\" }}");
        fs::write(folder.path(&format!("{service}/agent.hcl")), text).expect("a file can be written");
    }
    let (_, script, error) = run(&["import", &folder.path("compose.yml")]);
    let setup = "option servers 3\noption raft_multiplier 2\nzone east n1\nzone west n2\nzone north n3\n";
    assert!(script.contains(setup) && !script.contains("# Missing input"), "{script}{error}");
}

#[test]
fn a_configuration_that_cannot_be_played_is_an_error_with_its_cause() {
    let folder = Folder::new("missing", &[("zoo.cfg", ZOO_CFG), ("etcd.yml", b"name: infra1\n")]);
    let config = folder.path("zoo.cfg");
    let (code, _, error) = run(&["play", &config]);
    assert_eq!(code, Some(2));
    assert!(error.starts_with(&format!("{config}:4:1: ")) && error.contains("put members.1f into"), "{error}");
    let (code, _, error) = run(&["play", &folder.path("etcd.yml")]);
    assert!(code == Some(2) && error.contains("supported: etcd (YAML"), "{error}");
}

#[test]
fn a_script_may_have_cr_line_ends_or_be_utf16() {
    let script = "# A title\nsystem replication\nc1 put x 1\nrun 1s\n";
    let (cr, typo) = (script.replace('\n', "\r"), script.replace('\n', "\r").replace("run", "rnu"));
    let utf16: Vec<u8> = format!("\u{feff}{script}").encode_utf16().flat_map(u16::to_le_bytes).collect();
    let files = [("lf", script.as_bytes()), ("cr", cr.as_bytes()), ("utf16", &utf16), ("typo", typo.as_bytes())];
    let folder = Folder::new("line-ends", &files);
    let [lf, cr, utf16, typo] = files.map(|(name, _)| run(&["play", &folder.path(name)]));
    assert_eq!((lf.0, &cr, &utf16), (Some(0), &lf, &lf));
    assert!(typo.2.contains(":4:1: ") && typo.2.contains("4 | rnu 1s\n"), "{typo:?}");
}

#[test]
fn the_first_line_of_a_verdict_states_a_decisive_assumption() {
    let history = b"{:process 0 :type :invoke :f :write :value 8} {:process 0 :type :ok}
                    {:process 0 :type :invoke :f :read} {:process 0 :type :ok :value nil}";
    let folder = Folder::new("assumption", &[("history.edn", history)]);
    let file = folder.path("history.edn");
    let (code, out, _) = run(&["check", &file]);
    let first = out.lines().next().unwrap_or_default();
    assert!(first.starts_with("not linearizable: ") && first.contains("a read of nil means empty"), "{out}");
    assert!(code == Some(1) && out.contains("--nil-reads unknown"), "{out}");
    assert_eq!(json(&["check", &file, "--json"]).0["assumption"]["flag"], "--nil-reads unknown");
    let (report, code) = json(&["check", &file, "--nil-reads", "unknown", "--json"]);
    assert_eq!((&report["assumption"], code), (&json!(null), Some(0)));
    assert_eq!(run(&["check", &file, "--nil-reads", "empty", "--model", "queue"]).0, Some(2));
}
