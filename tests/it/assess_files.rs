//! The verdicts of `netsplit assess` on configuration files, and the flags that settle what those leave open.

use std::fs;

use catalogue::{PROFILES, SYSTEMS};
use lab::assess::Verdict::{Fails, Incomplete, Undetermined};
use lab::assess::{Assessment, Report, Verdict};
use serde_json::Value;
use worker_api::assess::{Answers, AssessSpec};
use worker_api::import::{ImportRequest, InputFile};

use crate::chinese::Audit;
use crate::command_line::{json, netsplit, write_script};

const ZOO_CFG: &str = "tickTime=2000\ninitLimit=10\nsyncLimit=5\ndataDir=/data\n\
                       server.1=dc01:2888:3888\nserver.2=dc02:2888:3888\nserver.3=dc03:2888:3888\n";
const MEMBERS: &str = "kv-0=http://kv-0:2380,kv-1=http://kv-1:2380,kv-2=http://kv-2:2380";

/// Checks the verdict before any run, without zones. It is `Incomplete` if nothing in the files prevents a pass.
#[track_caller]
fn assert_verdict(texts: &[impl AsRef<str>], verdict: Verdict, words: &str) {
    let file = |(text, name): (&str, char)| InputFile { name: name.into(), bytes: text.into() };
    let files = texts.iter().map(AsRef::as_ref).zip('a'..).map(file).collect();
    let import = configurations::import(&ImportRequest { files, with_sessions: true }).expect("valid files").import;
    let answers = Answers { skips_zones: true, ..Answers::default() };
    let spec = AssessSpec { script: import.script, seeds: 1, sweep: None, answers };
    let assessment = Assessment::from_spec(SYSTEMS, PROFILES, &spec).expect("a valid cluster");
    let report = Report::new(&assessment, &[]);

    let mut texts = vec![report.verdict_text()];
    texts.extend(report.findings().into_iter().map(|finding| finding.text));
    assert!(report.verdict() == verdict && texts.iter().any(|text| text.contains(words)), "{}", texts[0]);

    let mut audit = Audit::new(&[report.cluster().system.name()]);
    audit.check(&texts, "the report", &Default::default());
    assert_eq!(audit.findings(), [""; 0]);
}

fn stateful_set(pod_field: &str) -> String {
    format!(
        "apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {{name: kv}}\nspec:\n  replicas: 3\n  template:\n    \
         metadata: {{labels: {{app: kv}}}}\n    spec:\n      {pod_field}\n      containers:\n      - {{image: etcd, \
         args: [--data-dir=/data/kv, '--initial-cluster={MEMBERS}'], volumeMounts: [{{name: v, mountPath: /data}}]}}"
    )
}

fn assess(path: &str, flags: &str) -> (Value, Option<i32>) {
    json(&["assess", path, "--seeds", "1", "--json"].into_iter().chain(flags.split_whitespace()).collect::<Vec<_>>())
}

#[test]
fn containers_pass_only_if_something_keeps_them_apart() {
    let rule = |kind: &str, rule: &str| {
        stateful_set(&format!("affinity: {{{kind}: {{requiredDuringSchedulingIgnoredDuringExecution: {rule}}}}}"))
    };
    let apart = "[{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: kv}}}]";
    let nodes =
        "{nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [a, b]}]}]}";
    assert_verdict(&[rule("podAntiAffinity", apart)], Incomplete, "");
    assert_verdict(&[rule("podAntiAffinity", &apart.replace("kv", "web"))], Undetermined, "sharing a machine");
    assert_verdict(&[stateful_set("")], Undetermined, "sharing a machine");
    assert_verdict(&[rule("nodeAffinity", nodes)], Fails, "the loss of one host");

    let agent = "agent -server -bootstrap-expect 3 -retry-join 172.17.0.2";
    assert_verdict(&[format!("docker run consul {agent}\n").repeat(3)], Undetermined, "sharing a machine");
    let deploy = "{replicas: 3, placement: {constraints: [node.id == x]}}";
    assert_verdict(
        &[format!("services: {{a: {{image: consul, command: {agent}, deploy: {deploy}}}}}")],
        Fails,
        "one host",
    );
}

#[test]
fn only_known_consul_servers_count_as_voters() {
    let server = |name: &str, line: &str| {
        format!("server = true\nnode_name = \"{name}\"\nretry_join = [\"a\", \"b\", \"c\"]\n{line}")
    };
    let founder = server("a", "bootstrap_expect = 1");
    assert_verdict(&[server("a", "bootstrap_expect = 3")], Incomplete, "");
    assert_verdict(&[&founder, &server("b", ""), &server("c", "")], Incomplete, "");
    assert_verdict(&[&founder], Undetermined, "the number of servers");
    assert_verdict(
        &[founder, server("b", "read_replica = true"), server("c", "read_replica = true")],
        Fails,
        "one voter",
    );
    assert_verdict(&["server = true\nbootstrap_expect = 1"], Fails, "one voter");
    assert_verdict(&["a", "b", "c"].map(|name| server(name, "bootstrap = true")), Fails, "correct bootstrap (a:4)");
    assert_verdict(&["docker run example/consul -server -bootstrap-expect 3"], Undetermined, "the number of servers");
}

#[test]
fn a_cluster_that_would_not_start_gets_no_pass() {
    assert_verdict(&[ZOO_CFG, ZOO_CFG], Incomplete, "");
    assert_verdict(&[ZOO_CFG.replace("dataDir", "#")], Fails, "missing dataDir");
    assert_verdict(&[ZOO_CFG.replace("syncLimit", "synclimit")], Fails, "missing syncLimit");
    assert_verdict(&[ZOO_CFG.replace("3888", "2888")], Fails, "server.1");
    assert_verdict(&[ZOO_CFG.replace("tickTime", "ticktime")], Incomplete, "no effect: ticktime (a:1)");
    assert_verdict(&[ZOO_CFG, &ZOO_CFG.replace("server.3", "#")], Undetermined, "differing member list");
    assert_verdict(&[ZOO_CFG, &ZOO_CFG.replace("=5", "=9")], Undetermined, "differing syncLimit");

    let with_id = |id| format!("ZOO_MY_ID={id}\nZOO_SERVERS=server.1=a:1:2 server.2=b:1:2 server.3=c:1:2");
    assert_verdict(&[1, 2, 3].map(with_id), Incomplete, "");
    assert_verdict(&[1, 1, 3].map(with_id), Fails, "ZOO_MY_ID (b:1)");

    let member = |id: u8, flags: &str| format!("etcd --name kv-{id} --initial-cluster {MEMBERS} {flags}");
    let with_url = |host| [member(0, &format!("--initial-advertise-peer-urls http://{host}:2380"))];
    assert_verdict(&with_url("kv-0"), Incomplete, "");
    assert_verdict(&with_url("kv-1"), Fails, "peer-urls");
    assert_verdict(&with_url("alias"), Undetermined, "peer-urls");
    assert_verdict(&[member(0, ""), member(1, "--initial-cluster-token b")], Fails, "token (b:1)");
    assert_verdict(&[stateful_set("").replace("replicas: 3", "replicas: 1")], Fails, "list 3 servers but start 1");
}

#[test]
fn unsafe_durability_leads_the_report_and_lost_writes_are_not_counted() {
    for text in [
        ZOO_CFG.replace("/data", "/dev/shm/zk"),
        format!("ETCD_INITIAL_CLUSTER={MEMBERS}\nETCD_UNSAFE_NO_FSYNC=true"),
        format!("docker run --tmpfs /d coreos/etcd:v3.6 etcd --data-dir /d --initial-cluster {MEMBERS}"),
        stateful_set("volumes: [{name: v, emptyDir: {medium: Memory}}]"),
    ] {
        assert_verdict(&[text], Undetermined, "writes are not durable");
    }
    assert_verdict(&[format!("{ZOO_CFG}forceSync=yes")], Incomplete, "");

    let (report, code) = assess(&write_script("assess-no-sync", &format!("{ZOO_CFG}forceSync=no")), "--zones none");
    assert!(code == Some(3) && report["summary"][0].to_string().contains("forceSync"), "{report}");
    assert!(report["failures"][0]["lost_writes"].is_null() && !report.to_string().contains("No acknowledged write"));
}

#[test]
fn guessed_zones_need_a_flag_which_takes_any_names() {
    let path = write_script("assess-guessed", ZOO_CFG);
    let (report, code) = assess(&path, "--zones dc01=dc02");
    assert!(code == Some(3) && report["verdict"].to_string().contains("dc02, dc03 are guessed"), "{report}");

    let (report, code) = assess(&path, "--zones dc03=杭州,dc01=1a --zones n2=2");
    assert!(code == Some(0) && !report["assumptions"].to_string().contains("Zones are taken"), "{report}");
    let losses = report["failures"].as_array().into_iter().flatten().filter(|row| row["failure"] == "zone_loss");
    assert_eq!(losses.clone().map(|row| &row["zone"]).collect::<Vec<_>>(), ["杭州", "1a", "2"]);
    for loss in losses {
        assert!(loss["outage"]["worst"]["ms"].as_f64() > Some(5_000.0), "a client fails over: {loss}");
    }
}

#[test]
fn zones_follow_the_order_of_the_files() {
    let path = write_script("assess-order", &format!("server.9=edge:1:2:observer\n{ZOO_CFG}"));
    assert_eq!(assess(&path, "--zones a,b,c,c").1, Some(1));

    let path = write_script("assess-replicas", "# Order in the files: - n1 -\nsystem consul\noption servers 1");
    assert!(assess(&path, "--zones a,b,c").0["cluster"].to_string().contains("zone b n1"));
}

#[test]
fn flags_settle_hosts_and_reviewed_input() {
    let init = "initContainers: [{command: [prepare], volumeMounts: [{name: v}]}]";
    let path = write_script("assess-reviewed", &stateful_set(init));
    let reviewed = format!("{path}:9");
    let code =
        |flags: &[&str]| netsplit(&[&["assess", &path, "--seeds=1", "--zones=none"], flags].concat()).status.code();
    assert_eq!(code(&["--hosts=separate"]), Some(3));
    assert_eq!(code(&["--hosts=separate", "--reviewed", &reviewed]), Some(0));
    assert_eq!(code(&["--hosts=a,b,a", "--reviewed", &reviewed]), Some(1));
    for flag in ["--reviewed=other", "--hosts=kv-0=a", "--hosts=kv-7=a", "--hosts=kv-0=a,b,c", "--hosts=a,,c"] {
        assert_eq!(code(&[flag]), Some(2), "{flag}");
    }
}

#[test]
fn overrides_beside_a_file_are_found() {
    let folder = tempfile::tempdir().expect("a folder");
    let write = |name: &str, text: &str| fs::write(folder.path().join(name), text).expect("a file");
    fs::create_dir(folder.path().join("etcd.service.d")).expect("a folder");
    write("etcd.service", &format!("[Service]\nExecStart=/bin/etcd --initial-cluster {MEMBERS}"));
    write("etcd.service.d/one.conf", "[Service]\nExecStart=\nExecStart=/bin/etcd --name a");
    write("compose.yml", "services: {kv: {image: etcd}}");
    write("compose.override.yml", "services: {kv: {scale: 3}}");

    for (name, line) in [("etcd.service", "option members 1"), ("compose.yml", "# Give instead: docker compose config")]
    {
        let output = netsplit(&["import", &folder.path().join(name).display().to_string()]);
        assert!(String::from_utf8_lossy(&output.stdout).contains(line), "{output:?}");
    }
}

#[test]
fn a_file_that_cannot_be_read_is_answered_with_what_to_give() {
    for (text, hint) in [
        ("apiVersion: example/v1\nkind: ZookeeperCluster", "kubectl get statefulset"),
        (
            "---\napiVersion: v1\nkind: Pod\nmetadata: {name: zookeeper}\nspec: {containers: [{image: broker}]}",
            "zoo.cfg`",
        ),
        ("storage \"raft\" {\n}", "unknown kind"),
    ] {
        let output = netsplit(&["assess", &write_script("assess-unread", text)]);
        assert!(
            output.status.code() == Some(2) && String::from_utf8_lossy(&output.stderr).contains(hint),
            "{output:?}"
        );
    }
}
