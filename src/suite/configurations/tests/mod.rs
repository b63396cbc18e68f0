mod accounting;
mod deployments;
mod hostile;
mod products;
mod servers;
mod zookeeper;

use engine::script::Script;
use engine::system::RecordOptions;
use worker_api::deployment::Deployment;
use worker_api::import::{ImportError, ImportRequest, InputFile};

use crate::Cluster;

macro_rules! sample {
    ($name:literal) => {
        ($name, include_str!(concat!("../samples/", $name)))
    };
}

/// Names and texts. Every secret in them is spelled `SECRET`.
const SAMPLES: [(&str, &str); 12] = [
    sample!("etcd.yml"),
    sample!("etcd.env"),
    sample!("etcd.service"),
    sample!("etcd.sh"),
    sample!("kubeadm-etcd.yaml"),
    sample!("consul.hcl"),
    sample!("consul.json"),
    sample!("application.properties"),
    sample!("cluster.conf"),
    sample!("zoo.cfg"),
    sample!("compose.yml"),
    sample!("statefulset.yaml"),
];

fn sample(name: &str) -> (&'static str, &'static str) {
    SAMPLES.into_iter().find(|(known, _)| *known == name).expect("there is such a sample")
}

fn request(files: &[(&str, &str)]) -> ImportRequest {
    let file = |(name, text): &(&str, &str)| InputFile { name: (*name).to_owned(), bytes: text.as_bytes().to_vec() };
    ImportRequest { files: files.iter().map(file).collect(), with_sessions: false }
}

fn import_files(files: &[(&str, &str)]) -> Result<Cluster, ImportError> {
    crate::import(&request(files))
}

fn cluster(files: &[(&str, &str)]) -> Cluster {
    import_files(files).unwrap_or_else(|error| panic!("{files:?}: {error:?}"))
}

fn options(files: &[(&str, &str)]) -> String {
    script_lines(&cluster(files), "option").join(", ")
}

fn deployment(files: &[(&str, &str)]) -> Deployment {
    cluster(files).import.deployment
}

/// The rest of each line of the script that starts with `keyword`.
fn script_lines<'a>(cluster: &'a Cluster, keyword: &str) -> Vec<&'a str> {
    cluster.import.script.lines().filter_map(|line| line.strip_prefix(keyword)?.strip_prefix(' ')).collect()
}

fn assumes(cluster: &Cluster, words: &str) -> bool {
    cluster.import.assumptions.iter().any(|assumption| assumption.contains(words))
}

fn assert_plays(cluster: &Cluster) {
    let text = &cluster.import.script;
    let playback = Script::parse(text).and_then(|script| catalogue::play(&script, RecordOptions::default()));
    let playback = playback.unwrap_or_else(|error| panic!("{error:?} in\n{text}"));
    let is_success = |line: &str| line.starts_with("c1 ") && (line.contains(" ok") || line.contains(" -> "));
    assert!(playback.ok() && playback.transcript.lines().any(is_success), "{text}\n{}", playback.transcript);
}
