//! Overrides and start scripts, added to inputs that leave nothing open.

use proptest::prelude::*;
use proptest::sample::{Index, select, subsequence};
use proptest::test_runner::RngSeed;

use super::{cluster, deployment, sample};

#[derive(Clone, Copy, Debug)]
struct Server {
    image: &'static str,
    command: &'static str,
    variable: &'static str,
    /// The variable's value for three servers, and for one.
    values: [&'static str; 2],
}

const SERVERS: [Server; 4] = [
    Server {
        image: "etcd:v3.6.0",
        command: "etcd --data-dir=/data",
        variable: "ETCD_INITIAL_CLUSTER",
        values: ["a=http://a:1,b=http://b:1,c=http://c:1", "a=http://a:1"],
    },
    Server {
        image: "consul:1.20",
        command: "consul agent -server -retry-join=a -retry-join=b -retry-join=c",
        variable: "CONSUL_LOCAL_CONFIG",
        values: ["bootstrap_expect=3", "bootstrap_expect=1"],
    },
    Server {
        image: "zookeeper:3.9",
        command: "zkServer.sh start-foreground",
        variable: "ZOO_SERVERS",
        values: ["server.1=a:1:2 server.2=b:1:2 server.3=c:1:2", "server.1=a:1:2"],
    },
    Server {
        image: "nacos/nacos-server",
        command: "/nacos/bin/startup.sh -p embedded",
        variable: "NACOS_SERVERS",
        values: ["a:8848 b:8848 c:8848", "a:8848"],
    },
];
const HARMLESS: [&str; 4] = ["set -eu", "mkdir -p /data", "echo starting >&2", "ulimit -n 4096"];
/// `NAME` stands for a random word.
const COMMANDS: [&str; 10] = [
    "NAME",
    "/opt/NAME.sh --all",
    ". /etc/NAME",
    "bash NAME",
    "sed -i s/3/1/ NAME",
    "echo x=1 >>/conf/NAME",
    "echo x|tee NAME",
    "cat NAME|sh",
    "echo $(NAME)",
    "sudo cp NAME /conf",
];

#[derive(Clone, Copy, Debug)]
enum Format {
    Script,
    Unit,
    Compose,
    Kubernetes,
}

impl Format {
    /// A file that starts the server with `script`. `field` is added to its service or container.
    fn file(self, server: Server, script: &str, field: &str) -> (&'static str, String) {
        let Server { image, variable, values: [value, _], .. } = server;
        match self {
            Format::Script => ("start.sh", format!("export {variable}='{value}'\n{field}\n{script}\n")),
            Format::Unit => (
                "kv.service",
                format!(
                    "[Service]\nEnvironment='{variable}={value}'\nRestart=always\n{field}\nExecStart=/bin/sh -c '{script}'\n"
                ),
            ),
            Format::Compose => (
                "compose.yml",
                format!(
                    "services:\n  web: {{image: nginx}}\n  kv: {{image: '{image}', network_mode: host, \
                     environment: {{{variable}: '{value}'}}, command: [sh, -c, {script:?}], {field}}}"
                ),
            ),
            Format::Kubernetes => (
                "kv.yaml",
                format!(
                    "kind: Service\nmetadata: {{name: kv}}\n---\nkind: StatefulSet\nmetadata: {{name: kv}}\n\
                     spec:\n  replicas: 3\n  template:\n    spec:\n      containers:\n      - {{image: '{image}', \
                     env: [{{name: {variable}, value: '{value}'}}], command: [sh, -c, {script:?}], {field}}}"
                ),
            ),
        }
    }

    fn fields(self) -> &'static [&'static str] {
        match self {
            Format::Script => &["COMMAND", "unset VARIABLE", "VARIABLE=VALUE"],
            Format::Unit => &["ExecStartPre=/bin/sh -c 'exec COMMAND'", "UnsetEnvironment=VARIABLE", "NAME=1"],
            Format::Compose => {
                &["NAME: 1", "profiles: [a]", "volumes: ['./NAME:/entrypoint.sh']", "volumes: ['NAME:/conf']"]
            }
            Format::Kubernetes => &[
                "NAME: 1",
                "envFrom: [{secretRef: {name: NAME}}]",
                "lifecycle: {postStart: {exec: {command: [sh, -c, 'exec COMMAND']}}}",
                "volumeMounts: [{name: NAME, mountPath: /conf}]",
            ],
        }
    }

    fn overrides(self) -> Vec<(&'static str, &'static str)> {
        let own: &[_] = match self {
            Format::Script => &[],
            Format::Unit => &[
                ("override.conf", "[Service]\nEnvironment=VARIABLE=VALUE"),
                ("override.conf", "[Service]\nExecStart=\nExecStart=/opt/NAME"),
            ],
            Format::Compose => &[
                ("more.yml", "services: {kv: {environment: {VARIABLE: 'VALUE'}}}"),
                ("more.yml", "services: {kv: {image: NAME}}"),
                ("more.yml", "services: {kv: {scale: 0}}"),
                ("more.yml", "include: [NAME.yml]"),
            ],
            Format::Kubernetes => &[
                ("patch.yaml", "kind: StatefulSet\nmetadata: {name: kv}\nspec: {replicas: 1}"),
                ("patch.yaml", "- {op: replace, path: /spec/replicas, value: 1}"),
                ("kustomization.yaml", "kind: Kustomization\nresources: [NAME]"),
                ("scaler.yaml", "kind: NAME\nspec: {scaleTargetRef: {name: kv}}"),
                ("job.yaml", "kind: Job\nspec: {containers: [{image: NAME, command: [kubectl, scale, sts/kv]}]}"),
            ],
        };
        [own, &[("more.env", "VARIABLE=VALUE"), ("prepare.sh", "#!/bin/sh\nCOMMAND")]].concat()
    }
}

/// Whether the files give three servers, and leave at most their placement open.
fn passes(files: &[(&str, String)]) -> bool {
    let cluster = cluster(&files.iter().map(|(name, text)| (*name, text.as_str())).collect::<Vec<_>>());
    let found = cluster.import.deployment;
    let gaps = [found.not_understood, found.missing, found.refused, found.conflicts, found.unsafe_durability];
    cluster.options[0].1 == "3" && found.unknown_size.is_none() && gaps.iter().all(Vec::is_empty)
}

#[test]
fn files_in_the_products_own_formats_are_accounted_for() {
    let agent = ("agent.hcl", "bootstrap_expect = 3");
    let later = ("later.hcl", "bootstrap_expect = 1");
    for (files, expected) in [
        (&[agent, later][..], ""),
        (&[later, agent], "differing bootstrap_expect (agent.hcl:1)"),
        (&[("a.sh", "tickTime=9\nsed -i s/9/1/ zoo.cfg")], "line (a.sh:2)"),
        (&[("a.yml", "pre-vote: true\n---\npre-vote: false")], "document (a.yml:3)"),
        (&[("a.env", "ETCD_OPTS=\"$(cat flags)\"")], "ETCD_OPTS (a.env:1)"),
        (&[sample("cluster.conf"), ("other", "a:8848")], "differing member list (other:1)"),
    ] {
        assert_eq!(deployment(files).not_understood.join(", "), expected);
    }

    let flags = ("java.env", "export JVMFLAGS=\"$JVMFLAGS -Dzookeeper.forceSync=no\"");
    assert_eq!(deployment(&[sample("zoo.cfg"), flags]).unsafe_durability, ["-Dzookeeper.forceSync (java.env:1)"]);
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 1_000, rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn no_override_or_start_script_passes_unnoticed(
        format in select(&[Format::Script, Format::Unit, Format::Compose, Format::Kubernetes][..]),
        (server, position, field, other) in any::<(Index, Index, Index, Index)>(),
        mut lines in subsequence(&HARMLESS[..], 0..4),
        separator in select(&["\n", "; ", ";", " && ", "&&"][..]),
        command in select(&COMMANDS[..]),
        name in "q[a-z]{3,8}",
    ) {
        // Only their images configure ZooKeeper and Nacos from variables.
        let server = *server.get(if matches!(format, Format::Script | Format::Unit) { &SERVERS[..2] } else { &SERVERS });
        let fill = |text: &str| {
            let text = text.replace("COMMAND", command).replace("NAME", &name);
            text.replace("VARIABLE", server.variable).replace("VALUE", server.values[1])
        };
        lines.push(server.command);
        let script = lines.join(separator);
        let sound = format.file(server, &script, "");
        prop_assert!(passes(std::slice::from_ref(&sound)), "{sound:?}");

        lines.insert(position.index(lines.len() + 1), command);
        let (other_name, other_text) = *other.get(&format.overrides());
        let wrapped = script.replace(server.command, &format!("/opt/{name} {}", server.command));
        let field = *field.get(format.fields());
        for files in [
            vec![format.file(server, &fill(&lines.join(separator)), "")],
            vec![format.file(server, &wrapped, "")],
            vec![format.file(server, &format!("{script} $(cat {name})"), "")],
            vec![format.file(server, &script, &fill(field))],
            vec![sound.clone(), (other_name, fill(other_text))],
            vec![(other_name, fill(other_text)), sound.clone()],
        ] {
            prop_assert!(!passes(&files), "{files:?}");
        }
    }
}
