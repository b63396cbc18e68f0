//! Secrets, and input that is built to exhaust time, memory or stack.

use engine::script::Script;
use proptest::prelude::*;
use proptest::sample::{Index, select};
use proptest::test_runner::RngSeed;
use worker_api::import::MAX_FILE_BYTES;

use super::{SAMPLES, import_files};

#[test]
fn no_secret_reaches_a_result_or_an_error() {
    let misplaced = [
        ("a", "election-timeout: SECRET"),
        ("a", "initial-cluster: SECRET"),
        ("a", "initial-cluster: a=http://u:SECRET@a,b=http://u:SECRET@a"),
        ("a", "initial-cluster: a=http://a\nname: SECRET"),
        ("a", "pre-vote: \"SECRET\" SECRET"),
        ("a", "etcd --config-file https://u:SECRET@host/etcd.yml?token=SECRET"),
        ("a", "server = true\nencrypt = \"SECRET"),
        ("a", "server = true\nencrypt = SECRET SECRET"),
        ("a", "server = true\nnode_meta { zone = \"x9SECRET7Q\" }"),
        ("a", "{\"encrypt\": SECRET}"),
        ("a", "tickTime=SECRET\nthe password: x\nSECRET is the password\nSECRET\nhttps://u:SECRET@host"),
        ("cluster.conf", "u:SECRET@host:8848"),
    ];
    for file in SAMPLES.into_iter().chain(misplaced) {
        let result = format!("{:?}", import_files(&[file]));
        assert!(!result.contains("SECRET") && !result.contains("x9secret"), "{result}");
    }
}

#[test]
fn large_deep_and_expanding_files_are_refused() {
    let alias = |level: usize| format!("a{level}: &a{level} [{}]\n", format!("*a{},", level - 1).repeat(9));
    let bomb = format!("pre-vote: true\na0: &a0 [x]\n{}", (1..30).map(alias).collect::<String>());
    let chain: String = (1..100).map(|level| format!("a{level}: &a{level} [*a{}]\n", level - 1)).collect();
    let many = |text: &str| text.repeat(50_000);
    for (text, message) in [
        (format!("pre-vote: true\n{}", " ".repeat(MAX_FILE_BYTES)), "larger than 1 MB"),
        (bomb, "aliases expand"),
        (format!("pre-vote: true\na0: &a0 x\n{chain}"), "nested too deeply"),
        ("pre-vote: true\na: &a [*a]".to_owned(), "nested too deeply"),
        (format!("pre-vote: true\na:\n{}", many("- ")), "nested too deeply"),
        (format!("pre-vote: true\na: {}", many("[")), "recursion limit"),
        (format!("{{\"datacenter\": {}", many("[")), "recursion limit"),
        (format!("server = true\na = {}", many("[")), "nested too deeply"),
        (format!("server = true\n{}", many("a {\n")), "nested too deeply"),
        (format!("server = true\na = {}1", many("-")), "invalid HCL"),
        (format!("server = true\na = {}", many("\"${")), "invalid HCL"),
        (format!("server = true\na = {}", "{ a = [".repeat(16)), "invalid HCL"),
        (format!("services:\n{}", "  a: {image: etcd}\n".repeat(40)), "too many containers"),
        (
            format!(
                "services:\n  a: {{image: etcd, command: [{}]}}\n{}",
                "-a,".repeat(2_000),
                "  b: {extends: a}\n".repeat(600)
            ),
            "too many containers",
        ),
        (
            format!(
                "services: {{a: {{image: etcd, command: [{}], volumes: [{}]}}}}",
                "-a,".repeat(1_000),
                "./a:/a,".repeat(5_000)
            ),
            "more than 4 MB",
        ),
        ("ETCD_A=1\n".repeat(3_000), "more than 2000 settings"),
    ] {
        let error = import_files(&[("text", &text)]).expect_err(message);
        assert!(error.diagnostic.message.contains(message) && !error.is_unknown_kind, "{message}: {error:?}");
    }
    let doubling = format!("A=x\n{}ETCD_SNAPSHOT_COUNT=7\n", "A=$A$A\n".repeat(100));
    assert!(
        import_files(&[("text", &doubling)]).is_ok_and(|cluster| cluster.import.script.contains("snapshot_count 7"))
    );
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 1_000, rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn a_damaged_file_gives_a_valid_script_or_a_diagnostic(
        (name, text) in select(&SAMPLES[..]),
        edits in prop::collection::vec((any::<Index>(), 0..4_usize, "[-\"'\\\\\n =:,{}\\[\\]$#&*<é0-9]{0,3}"), 1..4),
    ) {
        let mut chars: Vec<char> = text.chars().collect();
        for (at, removed, inserted) in edits {
            let at = at.index(chars.len());
            chars.splice(at..(at + removed).min(chars.len()), inserted.chars());
        }
        match import_files(&[(name, &chars.into_iter().collect::<String>())]) {
            Ok(cluster) => {
                let settings = Script::parse(&cluster.import.script).and_then(|script| catalogue::settings(&script));
                prop_assert!(settings.is_ok(), "{:?} in\n{}", settings.err(), cluster.import.script);
            }
            Err(error) => prop_assert!(!error.diagnostic.hint.is_empty()),
        }
    }
}
