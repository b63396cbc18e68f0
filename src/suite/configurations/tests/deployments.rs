//! Compose files, Kubernetes manifests, environment files, systemd units and Helm values, for every product.

use super::{assumes, cluster, deployment, import_files, options, request, sample, script_lines};

/// A product's image, its variables and arguments, and the options that they give.
const SERVERS: [(&str, &[&str], &str, &str); 7] = [
    (
        "bitnami/etcd:3.5",
        &["ETCD_INITIAL_CLUSTER=s0=http://s0:2380,s1=http://s1:2380,s2=http://s2:2380", "ETCD_ELECTION_TIMEOUT=900"],
        "",
        "members 3, election_timeout 900ms, snapshot_count 100000",
    ),
    (
        "hashicorp/consul:1.20",
        &[r#"CONSUL_LOCAL_CONFIG={"autopilot":{"min_quorum":3}}"#],
        "agent -server -bootstrap-expect=3 -retry-join=s0",
        "servers 3, min_quorum 3",
    ),
    (
        "bitnami/consul:1",
        &["CONSUL_BOOTSTRAP_EXPECT=3", "CONSUL_RETRY_JOIN_ADDRESS=s0"],
        "",
        "servers 3, raft_multiplier 1",
    ),
    (
        "nacos/nacos-server:v3.0.1",
        &["NACOS_SERVERS=s0:8848 s1:8848 s2:8848", "EMBEDDED_STORAGE=embedded"],
        "",
        "servers 3, storage embedded",
    ),
    (
        "zookeeper:3.9",
        &["ZOO_SERVERS=server.1=s0:2888:3888;2181 server.2=s1:2888:3888;2181 server.3=s2:2888:3888;2181"],
        "",
        "voters 3, observers 0, tick_time 2000ms, init_limit 5, sync_limit 2",
    ),
    (
        "bitnami/zookeeper:3.9",
        &["ZOO_SERVERS=s0:2888:3888::4,s1:2888:3888::5,s2:2888:3888::6", "ZOO_TICK_TIME=1500"],
        "",
        "voters 3, observers 0, tick_time 1500ms, init_limit 10, sync_limit 5",
    ),
    (
        "confluentinc/cp-zookeeper:7.6.0",
        &["ZOOKEEPER_SERVERS=s0:2888:3888;s1:2888:3888;s2:2888:3888", "ZOOKEEPER_SYNC_LIMIT=3"],
        "",
        "voters 3, observers 0, tick_time 3000ms, init_limit 10, sync_limit 3",
    ),
];

fn stateful_set(replicas: usize, pod: &str) -> String {
    format!(
        "apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {{name: s}}\nspec:\n  replicas: {replicas}\n  template:\n    spec: {pod}\n"
    )
}

fn config_map(name: &str, data: &str) -> String {
    format!("---\napiVersion: v1\nkind: ConfigMap\nmetadata: {{name: {name}}}\ndata: {data}\n")
}

#[test]
fn every_container_format_gives_the_same_cluster() {
    for (image, variables, arguments, expected) in SERVERS {
        let words: Vec<&str> = arguments.split_whitespace().collect();
        let compose = |environment: &str| -> String {
            let service = |number| format!("  s{number}: {{image: '{image}', command: {words:?}, {environment}}}\n");
            format!("services:\n{}", (0..3).map(service).collect::<String>())
        };
        let pod = |environment: &str| {
            stateful_set(3, &format!("{{containers: [{{image: '{image}', args: {words:?}, {environment}}}]}}"))
        };
        let pairs = || variables.iter().filter_map(|variable| variable.split_once('='));
        let env: String = pairs().map(|(name, value)| format!("{{name: {name}, value: {value:?}}},")).collect();
        let data: String = pairs().map(|(name, value)| format!("{name}: {value:?},")).collect();
        let file: String = pairs().map(|(name, value)| format!("{name}='{value}'\n")).collect();
        let forms: [&[(&str, &str)]; 4] = [
            &[("compose.yml", &compose(&format!("environment: {variables:?}")))],
            &[("compose.yml", &compose("env_file: ../env/server.env")), ("server.env", &file)],
            &[("pasted text", &pod(&format!("env: [{env}]")))],
            &[
                ("set.yaml", &pod("envFrom: [{configMapRef: {name: m}}]")),
                ("map.yaml", &config_map("m", &format!("{{{data}}}"))),
            ],
        ];
        for (files, is_compose) in forms.into_iter().zip([true, true, false, false]) {
            assert_eq!(options(files), expected, "{files:?}");
            let found = deployment(files);
            assert_eq!((found.unknown_size, found.missing, found.refused), (None, vec![], vec![]), "{files:?}");
            assert_eq!((found.names.len(), found.shared_hosts.len()), (3, usize::from(is_compose)), "{files:?}");
        }
    }
}

#[test]
fn environment_files_and_commands_are_read_for_every_product() {
    for (text, expected) in [
        ("NACOS_SERVERS=a:8848 b:8848\nSPRING_DATASOURCE_PLATFORM=mysql", "servers 2, storage mysql"),
        ("MODE=standalone\nPREFER_HOST_MODE=hostname", "servers 1"),
        ("[Service]\nExecStart=/opt/nacos/bin/startup.sh -p embedded -c a:8848,b:8848", "servers 2, storage embedded"),
        ("java -Dnacos.standalone=true -jar nacos-server.jar", "servers 1"),
        ("CONSUL_BOOTSTRAP_EXPECT=5\nCONSUL_RAFT_MULTIPLIER=2", "servers 5, raft_multiplier 2"),
        (
            "[Service]\nExecStart=/usr/bin/consul agent -server -bootstrap-expect 5 -hcl 'leave_on_terminate = true'",
            "servers 5, leave_on_terminate on",
        ),
        (
            "ZOO_SERVERS=server.1=a:2888:3888 server.2=b:2888:3888\nZOO_SYNC_LIMIT=4",
            "voters 2, observers 0, tick_time 2000ms, init_limit 5, sync_limit 4",
        ),
        (
            "docker run --name zookeeper -e ZOO_TICK_TIME=900 zookeeper:3.9",
            "voters 1, observers 0, tick_time 900ms, init_limit 5, sync_limit 2",
        ),
        (
            "start-zookeeper --servers=5 --tick_time=1500",
            "voters 5, observers 0, tick_time 1500ms, init_limit 10, sync_limit 5",
        ),
    ] {
        assert_eq!(options(&[("text", text)]), expected, "{text}");
    }
    let unit = "[Service]\nEnvironment=JVMFLAGS=-Dzookeeper.snapCount=70\nExecStart=/opt/zk/bin/zkServer.sh start";
    let both = options(&[("zk.service", unit), sample("zoo.cfg")]);
    assert!(both.starts_with("voters 6") && both.ends_with("snap_count 70"), "{both}");
}

#[test]
fn mounted_files_belong_to_their_containers() {
    let service = |name: &str| {
        format!(
            "  {name}: {{image: consul, command: agent, volumes: ['./{name}/agent.hcl:/consul/config/agent.hcl:ro']}}\n"
        )
    };
    let compose = format!("services:\n{}", ["a", "b", "c", "d"].map(service).concat());
    let server = |zone: &str| format!("server = true\nnode_meta {{ zone = \"{zone}\" }}");
    let files = [
        ("compose.yml", compose.as_str()),
        ("a/agent.hcl", &server("east")),
        ("b/agent.hcl", "leave_on_terminate = false"),
        ("c/agent.hcl", &server("west")),
        ("d/agent.hcl", &server("east")),
    ];
    assert_eq!(options(&files), "servers 3");
    assert_eq!(script_lines(&cluster(&files), "zone"), ["east n1 n3", "west n2"]);
    let references = crate::references(&request(&files).files[0]);
    assert_eq!(references.iter().filter(|file| file.path.ends_with("/agent.hcl") && file.is_exact).count(), 4);

    let pod = "{containers: [{image: zookeeper, env: [{name: ZOO_TICK_TIME, value: '7'}], \
               volumeMounts: [{name: v, mountPath: /conf}]}], volumes: [{name: v, configMap: {name: m}}]}";
    let data =
        "\n  zoo.cfg: |\n    tickTime=700\n    initLimit=9\n    syncLimit=8\n    server.1=a:1:2\n    server.2=b:1:2";
    let manifest = stateful_set(2, pod) + &config_map("m", data);
    let mounted = cluster(&[("zk.yaml", &manifest)]);
    assert_eq!(script_lines(&mounted, "option")[..3], ["voters 2", "observers 0", "tick_time 700ms"]);
    assert!(mounted.import.script.contains("zk.yaml:14: tickTime"), "{}", mounted.import.script);
    assert!(mounted.import.deployment.ignored.contains(&"ZOO_TICK_TIME".to_owned()), "the image keeps a mounted file");
    assert!(options(&[("map.yaml", &config_map("m", data))]).starts_with("voters 2"));
}

#[test]
fn the_file_that_a_command_names_overrides_its_folder() {
    let service = |name: &str, file: &str| {
        format!(
            "  {name}: {{image: consul, command: agent -config-file=/consul/config/{file}, volumes: ['./c:/consul/config']}}\n"
        )
    };
    let services = [("a", "server.hcl"), ("b", "server.hcl"), ("c", "server.hcl"), ("d", "client.hcl")];
    let compose = format!("services:\n{}", services.map(|(name, file)| service(name, file)).concat());
    let files =
        [("compose.yml", compose.as_str()), ("c/client.hcl", "server = false"), ("c/server.hcl", "server = true")];
    assert_eq!(options(&files), "servers 3");
}

#[test]
fn what_the_files_refer_to_but_lack_is_reported() {
    let pod = |container: &str| stateful_set(3, &format!("{{containers: [{{image: etcd, {container}}}]}}"));
    for (text, missing) in [
        ("services: {a: {image: etcd, env_file: [conf/tuning.env]}}", "tuning.env"),
        ("services: {a: {image: etcd, extends: {file: base.yml, service: b}}}", "extends base.yml"),
        ("services: {a: {image: zookeeper, volumes: ['./zk.cfg:/conf/zoo.cfg']}}", "zk.cfg"),
        ("services: {a: {image: nacos/nacos-server, volumes: ['./settings:/home/nacos/conf']}}", "settings"),
        ("services: {a: {image: example/zookeeper}}", "zoo.cfg"),
        ("services: {a: {image: etcd, deploy: {replicas: '${COUNT}'}}}", "replicas"),
        ("services: {a: {image: etcd, environment: [ETCD_ELECTION_TIMEOUT]}}", "ETCD_ELECTION_TIMEOUT (a.yml:1)"),
        (&pod("envFrom: [{configMapRef: {name: tuning}}]"), "ConfigMap tuning"),
        (&pod("env: [{name: ETCD_PRE_VOTE, valueFrom: {secretKeyRef: {name: s}}}]"), "ETCD_PRE_VOTE (a.yml:7)"),
        ("[Service]\nExecStart=/usr/bin/consul agent -config-dir=/etc/consul.d/", "consul.d"),
        ("[Service]\nExecStart=/opt/zk/bin/zkServer.sh start", "zoo.cfg"),
    ] {
        let name = if text.starts_with('[') { "a.service" } else { "a.yml" };
        assert_eq!(deployment(&[(name, text)]).missing, [missing], "{text}");
    }
}

#[test]
fn compose_substitutes_variables_from_its_own_file() {
    let compose = ("compose.yml", "services: {a: {image: etcd, command: '--election-timeout=${TIMEOUT:-700}'}}");
    assert_eq!(options(&[compose]), "members 1, election_timeout 700ms");
    assert_eq!(options(&[compose, (".env", "TIMEOUT=800")]), "members 1, election_timeout 800ms");
}

#[test]
fn every_field_of_a_container_is_used_or_ignored() {
    let import = cluster(&[sample("statefulset.yaml")]).import;
    let used: Vec<_> = import.used.iter().map(|used| format!("{} -> {}", used.setting.name, used.effect)).collect();
    let expected = [
        "ETCD_HEARTBEAT_INTERVAL -> heartbeat 300ms",
        "replicas -> members 5",
        "--discovery-srv -> members 5",
        "envFrom -> ConfigMap tuning",
        "ETCD_ELECTION_TIMEOUT -> election_timeout 4500ms",
    ];
    assert_eq!(used, expected);
    let ignored = ["election", "serviceName", "initContainers", "--discovery-password", "envFrom.secretRef"];
    assert_eq!(import.deployment.ignored, ignored);

    let compose = cluster(&[sample("compose.yml")]);
    assert_eq!(script_lines(&compose, "option"), ["servers 4", "raft_multiplier 2"]);
    for name in ["ports", "CONSUL_HTTP_TOKEN", "-encrypt", "acl"] {
        assert!(compose.import.deployment.ignored.contains(&name.to_owned()), "{name}");
    }
}

#[test]
fn the_product_with_the_most_containers_is_imported() {
    let compose = "services:\n  a: {image: zookeeper}\n  b: {image: nacos/nacos-server, scale: 2}\n  c: {image: mysql}";
    let cluster = cluster(&[("compose.yml", compose)]);
    assert!(cluster.product == "Nacos" && assumes(&cluster, "also start ZooKeeper"));
}

#[test]
fn helm_files_get_the_command_that_renders_them() {
    for (name, text, command) in [
        ("prod.yaml", "image: {repository: bitnami/etcd}\nreplicaCount: 5", "bitnami/etcd -f prod.yaml"),
        ("pasted text", "global:\n  name: consul\nserver:\n  replicas: 5", "hashicorp/consul -f values.yaml"),
        ("values.yaml", "# ZooKeeper\nreplicaCount: 3\ntickTime: 2000", "bitnami/zookeeper -f values.yaml"),
        ("a.yml", "nacos:\n  replicaCount: 3", "./nacos-k8s/helm -f a.yml"),
        ("set.yaml", "kind: StatefulSet\nspec:\n  replicas: {{ .Values.count }}", "CHART -f values.yaml"),
    ] {
        let error = import_files(&[(name, text)]).expect_err(text);
        assert!(
            error.diagnostic.hint.contains(&format!("helm template {command}")) && !error.is_unknown_kind,
            "{error:?}"
        );
    }
}
