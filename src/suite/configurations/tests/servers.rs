//! The number of servers, their names, and the machines and zones that they share.

use worker_api::deployment::Deployment;

use super::{SAMPLES, cluster, deployment, import_files, options, sample, script_lines};

const MEMBER_LIST: &str = "91bc3c398fb3c146, started, b, http://10.0.0.2:2380, http://10.0.0.2:2379, false\n\
                           8211f1d0f64f3269, started, a, http://10.0.0.1:2380,http://10.1.0.1:2380, , false\n\
                           fd422379fda50e48, started, c, http://10.0.0.3:2380, http://10.0.0.3:2379, true\n";

#[test]
fn a_size_that_the_files_do_not_determine_is_marked() {
    let set = |replicas: usize, arguments: &str| {
        format!(
            "kind: StatefulSet\nspec:\n  replicas: {replicas}\n  template: {{spec: {{containers: [{{image: etcd, args: [{arguments}]}}]}}}}"
        )
    };
    let list = "--initial-cluster=a=http://a:1,b=http://b:1,c=http://c:1";
    for (text, count, is_known) in [
        ("ETCD_NAME=solo", 1, true),
        ("services: {etcd: {image: bitnami/etcd}}", 1, true),
        ("ETCD_DISCOVERY_SRV=example.org", 3, false),
        ("ETCD_INITIAL_CLUSTER={{ peers }}", 3, false),
        (&format!("etcd {list}"), 3, true),
        (&format!("etcd {list} --initial-cluster-state existing"), 3, false),
        (&set(5, "'--initial-cluster=$(PEERS)'"), 5, true),
        (&set(5, ""), 5, false),
        (&set(2, &format!("'{list}'")), 3, false),
        ("apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\netcd: {}", 3, false),
        (MEMBER_LIST, 2, true),
        (&format!("{MEMBER_LIST}1f, unstarted, , http://10.0.0.4:2380, , false"), 3, false),
        ("server = true\nbootstrap_expect = 1", 1, true),
        ("server = true\nbootstrap_expect = 2", 2, false),
        ("server = true\nbootstrap_expect = 5", 5, false),
        ("bootstrap_expect = 3\nretry_join = [\"a\", \"b\", \"c\", \"d\", \"e\"]", 5, false),
        ("bootstrap_expect = 3\nretry_join = [\"a\", \"b\", \"c\"]", 3, true),
        ("server = true\nnode_name = \"s1\"\nretry_join = [\"s2\", \"s3\", \"s4\", \"s5\"]", 5, false),
        ("server = true\nnode_name = \"s1\"\nretry_join = [\"s1.example\", \"s2.example\", \"s3.example\"]", 3, false),
        ("server = true\nbind_addr = \"10.0.0.1\"\nretry_join = [\"10.0.0.2\", \"10.0.0.3\"]", 3, false),
        ("retry_join = [\"a\", \"b\", \"c\"]", 3, false),
        ("nacos.core.auth.enabled=true", 3, false),
        ("tickTime=2000", 1, true),
        (&format!("etcd {list} --force-new-cluster"), 3, false),
        (&set(1, &format!("'{list}'")).replace("spec:\n  replicas: 1", "apiVersion: apps/v1\nspec:"), 3, false),
        ("services: {a: {image: consul, scale: 3}}", 3, false),
        ("services: {a: {image: nacos/nacos-server, scale: 3}}", 3, false),
        ("bootstrap_expect = 2\nbind_addr = \"10.1.0.1\"\nretry_join = [\"10.0.0.1\", \"10.0.0.2\"]", 3, false),
    ] {
        let cluster = cluster(&[("text", text)]);
        assert_eq!(cluster.options[0].1, count.to_string(), "{text}");
        let assumed = cluster.import.deployment.unknown_size.map(|size| (size.option, size.count));
        assert_eq!(assumed, (!is_known).then(|| (cluster.options[0].0.to_owned(), count)), "{text}");
    }
}

#[test]
fn every_form_of_a_member_list_gives_the_same_members() {
    let row = |line: &str| format!("| {} |\n", line.replace(", ", " | "));
    let table = format!("+--+\n| ID | STATUS | NAME |\n{}", MEMBER_LIST.lines().map(row).collect::<String>());
    let json = r#"{"members": [{"name": "b", "peerURLs": ["http://b:1"]}, {"name": "a", "peerURLs": ["http://a:1"]},
                  {"name": "c", "peerURLs": ["http://c:1"], "isLearner": true}]}"#;
    for text in [MEMBER_LIST, &table, json] {
        let found = deployment(&[("text", text)]);
        assert_eq!((found.names.len(), found.name_of("n1"), found.name_of("n2")), (2, "a", "b"), "{text}");
    }
    let both = [sample("kubeadm-etcd.yaml"), ("members", MEMBER_LIST)];
    assert!(options(&both).starts_with("members 2, heartbeat 250ms") && deployment(&both).unknown_size.is_none());
}

#[test]
fn kubeadm_gives_flags_as_a_map_or_a_list() {
    for arguments in ["{election-timeout: '5000'}", "[{name: election-timeout, value: '5000'}]"] {
        let text = format!(
            "kind: InitConfiguration\n---\nkind: ClusterConfiguration\netcd:\n  local:\n    extraArgs: {arguments}"
        );
        assert_eq!(options(&[("kubeadm.yaml", &text)]), "members 3, election_timeout 5000ms");
    }
}

#[test]
fn only_the_zones_in_the_files_are_used() {
    let pinned = "kind: StatefulSet\nspec:\n  replicas: 2\n  template:\n    spec:\n      containers: [{image: etcd}]\n      \
                  nodeSelector: {topology.kubernetes.io/zone: eu-west-1b}";
    for (text, zones, unknown) in [
        ("ETCD_INITIAL_CLUSTER=a-us-east-1a=http://a:1,b-us-east-1a=http://b:1", &["us-east-1a n1 n2"][..], &[][..]),
        (
            "bootstrap_expect = 3\nretry_join = [\"a.az1\", \"b.az1\", \"c.az1\", \"d.az2\"]",
            &["az1 n1 n2 n3", "az2 n4"],
            &[],
        ),
        ("bootstrap_expect = 3\nnode_meta { zone = \"east\" }", &["east n1"], &["n2", "n3"]),
        ("bootstrap_expect = 3\nautopilot { redundancy_zone_tag = \"az\" }", &[], &["n1", "n2", "n3"]),
        ("a.az1:8848\nb:8848", &["az1 n1"], &["n2"]),
        ("a.rack1.dc1:8848\nb.rack2.dc1:8848", &["dc1 n1 n2"], &[]),
        ("eu-nacos-a:8848\neu-nacos-b:8848", &[], &["n1", "n2"]),
        (pinned, &["eu-west-1b n1 n2"], &[]),
    ] {
        let cluster = cluster(&[("text", text)]);
        assert_eq!(script_lines(&cluster, "zone"), zones, "{text}");
        assert_eq!(cluster.import.deployment.unknown_zones, unknown, "{text}");
    }
}

#[test]
fn servers_with_one_address_share_a_machine() {
    let swarm = "services: {a: {image: etcd, deploy: {replicas: 2, placement: {max_replicas_per_node: 1}}}}";
    let pod = "---\napiVersion: v1\nkind: Pod\nspec: {nodeName: w, containers: [{image: etcd}]}\n";
    let pods = pod.repeat(2);
    let docker_runs = |network: &str| {
        let cluster = "--initial-cluster a=http://a:2380,b=http://b:2380";
        ["a", "b"].map(|name| format!("docker run {network} etcd:3 etcd --name {name} {cluster}\n")).concat()
    };
    for (text, groups) in [
        (
            "nacos.member.list=10.0.0.1:1,10.0.0.1:2,10.0.0.2:1\ndb.url.0=jdbc:mysql://10.0.0.2:3306/a",
            "n1 n2; n3 mysql",
        ),
        ("server.1=localhost:1:2\nserver.2=127.0.0.2:3:4\nserver.3=[::1]:5:6\nserver.4=[::2]:5:6", "n1 n2 n3"),
        ("ETCD_INITIAL_CLUSTER=a=http://one:1,b=http://two:1,c=http://ONE:2", "n1 n3"),
        ("server = true\nretry_join = [\"a:1\", \"a:2\", \"b:1\"]", "n1 n2"),
        ("server.1=${HOST:-a}:1:2\nserver.2=${HOST:-b}:1:2", ""),
        ("server.1=${HOST}:1:2\nserver.2=${HOST}:3:4\nserver.3=${OTHER}:1:2", "n1 n2"),
        (pods.as_str(), "n1 n2"),
        (&docker_runs("--network kv"), "n1 n2"),
        (&docker_runs("--net=host"), ""),
        (swarm, ""),
    ] {
        let found: Vec<String> =
            deployment(&[("text", text)]).shared_hosts.iter().map(|nodes| nodes.join(" ")).collect();
        assert_eq!(found.join("; "), groups, "{text}");
    }
}

#[test]
fn members_keep_their_names() {
    for (file, names) in [
        (sample("statefulset.yaml"), "store-0 store-1 store-2 store-3 store-4"),
        (sample("compose.yml"), "consul1 consul2 consul3 consul4"),
        (
            ("text", "ETCD_INITIAL_CLUSTER=k8smaster1=http://a:1,münchen-3=http://b:1,a1f3e9=http://c:1"),
            "k8smaster1 münchen-3",
        ),
        (sample("cluster.conf"), "nacos1 nacos2 nacos3 nacos4"),
        (("text", "server.7=10.0.0.1:1:2\nserver.9=10.0.0.2:1:2"), "server.7 server.9"),
        (("text", "ETCD_INITIAL_CLUSTER=infra0=http://a:1,10.0.0.2=http://b:1,x9Kq7Zp2=http://c:1"), "infra0"),
    ] {
        let found: Vec<String> = deployment(&[file]).names.into_iter().map(|(_, name)| name).collect();
        assert_eq!(found.join(" "), names);
    }
}

#[test]
fn too_many_servers_are_counted() {
    let list = |entry: fn(usize) -> String| (0..2_500).map(entry).collect::<Vec<_>>().join(",");
    for text in [
        format!("ETCD_INITIAL_CLUSTER={}", list(|number| format!("m{number}=http://h{number}:1"))),
        format!(r#"{{"server": true, "retry_join": [{}]}}"#, list(|number| format!("\"h{number}\""))),
        format!("nacos.member.list={}", list(|number| format!("h{number}:1"))),
        list(|number| format!("h{number}:8848")),
    ] {
        let cluster = cluster(&[("text", &text)]);
        assert!(cluster.notes[0].starts_with("The file has 2500 "), "{}", cluster.notes[0]);
        assert_eq!(cluster.import.deployment.omitted_servers, 2_493);
    }
}

#[test]
fn a_setting_that_stops_the_product_is_marked() {
    let ensemble = "server.1=a:1:2\nserver.2=b:1:2\ndataDir=/data\ninitLimit=5\n";
    for (text, refused) in [
        (format!("{ensemble}syncLimit=2"), None),
        (ensemble.to_owned(), Some("missing syncLimit (text)")),
        (format!("{ensemble}syncLimit=2 # ticks"), Some("syncLimit (text:5)")),
        (format!("{ensemble}syncLimit=2\nclientPort=\"2181\""), Some("clientPort (text:6)")),
        (format!("{ensemble}syncLimit=2\nserver.3=c"), Some("server.3 (text:6)")),
        (format!("{ensemble}syncLimit=2\nweight.1=2"), Some("weight.1 (text:6)")),
        ("etcd --election-timout 5000 --initial-cluster-token a".to_owned(), Some("--election-timout (text:1)")),
        (
            "server = true\nretry_max = 3\nretry_join_wan = [\"a\"]\nbootstrap-expect = 3".to_owned(),
            Some("bootstrap-expect (text:4)"),
        ),
        ("server = true\nraft_multiplier = 1".to_owned(), Some("raft_multiplier (text:2)")),
        ("export ETCD_NAME=a\netcd --name a".to_owned(), Some("ETCD_NAME (text:1)")),
    ] {
        assert_eq!(deployment(&[("text", &text)]).refused, Vec::from_iter(refused), "{text}");
    }
}

#[test]
fn a_list_of_another_products_addresses_is_not_a_nacos_cluster() {
    assert!(import_files(&[("text", "10.0.0.1:2181,10.0.0.2:2181")]).is_err_and(|error| error.is_unknown_kind));
}

#[test]
fn the_script_carries_the_deployment() {
    for file in SAMPLES {
        let import = cluster(&[file]).import;
        assert_eq!(Deployment::parse(&import.script), import.deployment, "{}", file.0);
    }
}
