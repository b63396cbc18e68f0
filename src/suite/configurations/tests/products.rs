//! The settings of etcd, Consul and Nacos.

use super::{SAMPLES, assert_plays, assumes, cluster, import_files, options, sample, script_lines};
use crate::zones::zone_in_host;

#[test]
fn every_sample_plays_and_is_recognised_without_its_name() {
    for (name, text) in SAMPLES {
        assert_plays(&cluster(&[(name, text)]));
        let pasted = format!("\u{feff}```\n{text}```\n").replace('\n', "\r\n");
        assert_eq!(options(&[("text", &pasted)]), options(&[(name, text)]), "{name}");
    }
}

#[test]
fn every_form_of_an_etcd_configuration_gives_the_same_cluster() {
    let expected = "members 3, heartbeat 200ms, election_timeout 2000ms, pre_vote off";
    for name in ["etcd.yml", "etcd.env", "etcd.service", "etcd.sh"] {
        assert_eq!(options(&[sample(name)]), expected, "{name}");
    }
    // Without a list of members, etcd is a cluster of one.
    let expected = expected.replace("members 3", "members 1");
    for text in [
        "--heartbeat-interval=200\n--election-timeout 2000\n--pre-vote=false",
        "ETCD_HEARTBEAT_INTERVAL = 200\nETCD_OPTS=\"--election-timeout=2000 --pre-vote=false\"",
        "[Service]\nExecStart=/bin/sh -c \"exec etcd --heartbeat-interval=200 --election-timeout=2000 --pre-vote=0\"",
        "x: &base\n  image: our-build:3\n  environment: {ETCD_HEARTBEAT_INTERVAL: 200, ETCD_PRE_VOTE: 'false'}\n\
         services:\n  a:\n    <<: *base\n    command: etcd --election-timeout 2000\n",
        r#"{"heartbeat-interval": 200, "election-timeout": 2000, "pre-vote": false}"#,
    ] {
        assert_eq!(options(&[("text", text)]), expected, "{text}");
    }
}

#[test]
fn a_kubeadm_manifest_gives_members_and_zones() {
    let (name, text) = sample("kubeadm-etcd.yaml");
    let five = cluster(&[(name, text)]);
    assert_eq!(script_lines(&five, "zone"), ["us-east-1a n1 n2", "us-east-1b n3 n4", "us-east-1c n5"]);
    assert!(assumes(&five, "Zones are taken from the servers' names"));
    let ignored: Vec<_> = five.import.ignored.iter().map(|setting| (setting.line, setting.name.as_str())).collect();
    assert_eq!(ignored, [(12, "--name"), (13, "--data-dir"), (15, "--initial-cluster-state")]);

    let first = "kind: Pod\nspec:\n  containers:\n  - command: [etcd, '--initial-cluster=a=https://10.0.0.1:2380']\n";
    assert!(assumes(&cluster(&[(name, first)]), "names only its own member"));
    assert_eq!(options(&[(name, first)]), "members 1");
    assert!(options(&[(name, text), ("first.yaml", first)]).starts_with("members 5"));
    assert_eq!(options(&[("text", "etcd --initial-cluster a=http://a:1,a=http://a:2")]), "members 1");
}

#[test]
fn a_unit_reads_its_environment_file_or_its_configuration_file() {
    let unit =
        ("etcd.service", "[Service]\nEnvironmentFile=-/etc/default/etcd\nExecStart=/bin/etcd --snapshot-count=$COUNT");
    assert!(assumes(&cluster(&[unit]), "etcd was not given") && assumes(&cluster(&[unit]), "placeholder"));
    let environment = ("etcd", "COUNT=7\nETCD_ELECTION_TIMEOUT=900\n");
    assert_eq!(options(&[unit, environment]), "members 1, election_timeout 900ms, snapshot_count 7");

    let command = ("start.sh", "etcd --config-file /etc/etcd.yml --snapshot-count 7");
    assert_eq!(options(&[command, sample("etcd.yml")]), options(&[sample("etcd.yml")]));
}

#[test]
fn auto_compaction_and_progress_notifications_are_simulated() {
    for (flags, expected) in [
        ("--auto-compaction-retention 1", "auto_compaction_period 3600000ms"),
        ("--auto-compaction-retention 5m --auto-compaction-mode periodic", "auto_compaction_period 300000ms"),
        ("--auto-compaction-retention 1000 --auto-compaction-mode revision", "auto_compaction_revisions 1000"),
        ("--experimental-watch-progress-notify-interval 5s", "progress_notify_interval 5000ms"),
    ] {
        assert_eq!(options(&[("text", &format!("etcd {flags}"))]), format!("members 1, {expected}"));
    }
}

#[test]
fn consul_reads_hcl_and_json_alike() {
    for name in ["consul.hcl", "consul.json"] {
        let expected = "servers 5, raft_multiplier 1, server_stabilization_time 90000ms, cleanup_dead_servers off, \
                        leave_on_terminate on";
        assert_eq!(options(&[sample(name)]), expected);
        let cluster = cluster(&[sample(name)]);
        assert_eq!(script_lines(&cluster, "zone"), ["us-east-1a n1"]);
        assert!(assumes(&cluster, "no zone for n2, n3, n4, n5"));
    }
    let later = ("tuning.hcl", "performance { raft_multiplier = 3 }\nlimits { rpc_client_timeout = \"5s\" }");
    let merged = options(&[sample("consul.json"), later, ("acl.hcl", "acl { enabled = true }")]);
    assert!(merged.contains("raft_multiplier 3") && merged.contains("request_timeout 5000ms"), "{merged}");
    let client = r#"{"retry_join": ["a.dc1", "b.dc2", "c.dc3"], "leave_on_terminate": false}"#;
    assert_eq!(options(&[("client.json", client)]), "servers 3, leave_on_terminate off");
}

#[test]
fn nacos_takes_its_servers_from_cluster_conf_first() {
    let both = [sample("application.properties"), sample("cluster.conf")];
    assert_eq!(options(&both), "servers 4, storage mysql, election_timeout 8000ms, sync_delay 500ms");
    assert_eq!(script_lines(&cluster(&both), "zone"), ["az1 n1 n4", "az2 n2", "az3 n3"]);
    let listed = ("a", "nacos.member.list=a:1,b:1\nnacos.core.protocol.raft.data.election_timeout_ms=100\n");
    assert_eq!(options(&[listed]), "servers 2, storage mysql, election_timeout 5000ms");
    assert!(options(&[listed, sample("cluster.conf")]).starts_with("servers 4"));
    assert_eq!(options(&[("a", "nacos.standalone=true")]), "servers 1");
}

#[test]
fn a_setting_that_the_product_rejects_is_reported_at_its_position() {
    for (text, line, column, message) in [
        ("name: a\nelection-timeout: 400\n", 2, 1, "at least as 5 times"),
        ("etcd --name a \\\n  --heartbeat-interval 500", 2, 3, "at least as 5 times"),
        ("ETCD_NAME=a\nETCD_ELECTION_TIMEOUT=60000", 2, 1, "too long"),
        ("heartbeat-interval: 0", 1, 1, "must be >0"),
        ("heartbeat-interval: 100ms", 1, 1, "invalid value for heartbeat-interval"),
        ("initial-cluster: a=http://a:1\nname: b", 2, 1, "name is not in initial-cluster"),
        ("initial-cluster: a=http://a:1,b=http://a:1", 1, 1, "duplicate URL"),
        ("initial-cluster: a=http://a:1\ndiscovery-srv: x", 2, 1, "multiple discovery"),
        ("export ETCD_NAME=a\netcd --name b", 1, 8, "conflicts with the flag --name"),
        ("etcd --pre-vote false", 1, 6, "after `=`"),
        ("etcd --config-file=/etc/etcd.yml", 1, 1, "`/etc/etcd.yml` is missing"),
        ("server = true\nperformance {\n  raft_multiplier = 11\n}", 3, 3, "Must be between 1 and 10"),
        ("{\"server\": false,\n \"bootstrap_expect\": 3}", 2, 2, "requires 'server = true'"),
        ("bootstrap = true\nbootstrap_expect = 3", 2, 1, "mutually exclusive"),
        ("{\"bootstrap_expect\": 3,\n}", 2, 1, "invalid JSON"),
        ("server = true\nnode_name = \"a\n", 2, 13, "invalid HCL"),
        ("MODE=cluster\nNACOS_SERVERS=a:8848 b:port", 2, 1, "invalid value for NACOS_SERVERS"),
        ("8211f1d0f64f3269, started, a, http://a:1, http://a:2\n91bc3c398fb3c146, b", 2, 1, "invalid row"),
        ("nacos.naming.client.expired.time=3min", 1, 1, "invalid value"),
    ] {
        let error = import_files(&[("text", text)]).expect_err(text).diagnostic;
        assert_eq!((error.line, error.column), (line, column), "{text}: {error:?}");
        assert!(error.message.contains(message) && !error.hint.is_empty(), "{text}: {error:?}");
    }
}

#[test]
fn an_unknown_file_gets_the_list_of_formats() {
    for (name, text) in [
        ("nomad.hcl", "datacenter = \"dc1\"\nserver {\n  bootstrap_expect = 3\n}\n"),
        ("api.yaml", "apiVersion: v1\nspec:\n  command: [kube-apiserver, --etcd-servers=https://a:2379]\n"),
        ("package.json", "{\"name\": \"etcd\"}"),
        ("history.jsonl", "{\"process\": 0}\n{\"process\": 1}\n"),
        ("notes.txt", "Let's move etcd tomorrow.\n"),
        ("script.txt", "system etcd\nrestart n1 --force-new-cluster\n"),
    ] {
        let error = import_files(&[(name, text)]).expect_err(name);
        assert!(error.is_unknown_kind && error.diagnostic.hint.contains("cluster.conf"), "{name}: {error:?}");
    }
    let mixed = import_files(&[sample("zoo.cfg"), sample("etcd.yml")]).expect_err("two products");
    assert_eq!((mixed.file, mixed.diagnostic.message.as_str()), (1, "the files belong to different products"));
}

#[test]
fn zones_are_found_in_host_names() {
    for (host, zone) in [
        ("etcd-0.us-east-1a.example.com", Some("us-east-1a")),
        ("zk1.europe-west1-b.c.project.internal", Some("europe-west1-b")),
        ("Nacos-AZ2-01", Some("az2")),
        ("consul-zone-b", Some("zone-b")),
        ("ip-10-0-0-1.us-east-1.compute.internal", None),
        ("azure-dcs-1", None),
    ] {
        assert_eq!(zone_in_host(host).as_deref(), zone, "{host}");
    }
}

#[test]
fn braces_need_no_spaces_in_hcl() {
    for block in ["a { b { c = 1 }}", "a {b {c = 1}}", "a { b = {c = 1}}", "a {\nb = 1}", "a {}"] {
        let text = format!("server = true\n{block}\nperformance {{raft_multiplier = 2}}");
        let used = cluster(&[("a.hcl", &text)]).import.used.pop().expect("a setting");
        assert_eq!((used.effect.as_str(), used.setting.line as usize), ("raft_multiplier 2", text.lines().count()));
    }
}

#[test]
fn the_version_of_the_image_selects_the_defaults() {
    for (service, expected) in [
        ("registry:5000/etcd:v3.4.23", "members 1, snapshot_count 100000, pre_vote off"),
        ("etcd:3.4.13-0, command: --pre-vote --snapshot-count=5", "members 1, snapshot_count 5, pre_vote on"),
        ("etcd:3.6", "members 1"),
        ("etcd:latest", "members 1"),
        ("consul:1.9.5", "servers 1, pre_vote off"),
        ("consul:1.20", "servers 1"),
    ] {
        assert_eq!(options(&[("a.yml", &format!("services: {{a: {{image: {service}}}}}"))]), expected);
    }
}
