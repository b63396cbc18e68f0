//! Importing configuration files by dropping and pasting.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::harness::Page;
const MANIFEST: &str = include_str!("../../src/suite/configurations/samples/kubeadm-etcd.yaml");
const AGENT: &str = include_str!("../../src/suite/configurations/samples/consul.hcl");

#[wasm_bindgen_test]
async fn configurations_are_dropped_and_pasted() {
    let page = Page::open_paused().await;
    page.drop_files(&[("etcd.yaml", MANIFEST)]).await;
    for text in ["etcd as configured, 5 servers", "us-east-1a (n1 n2)", "heartbeat 250ms", "etcd.yaml:16", "--data-dir"]
    {
        page.wait_for_text(text).await;
    }
    page.click("button", "Show the cluster").await;
    page.wait_until("five members are shown", |page| page.has("button", "n5, …") && !page.has("button", "n6, …")).await;

    page.paste(AGENT).await;
    page.wait_for_text("raft_multiplier 1").await;
    assert!(!page.text().contains("SECRET"));
    page.click("button", "Show the cluster").await;
    page.wait_until("the script is shown", |page| page.value("Script of this branch").contains("system consul")).await;
    let script = page.value("Script of this branch");
    assert!(!script.contains("SECRET"), "{script}");

    page.drop_files(&[("notes.txt", "Nothing to see")]).await;
    page.wait_for_text("supported: etcd (YAML").await;
    page.drop_files(&[("large.yaml", &format!("pre-vote: true\n{}", " ".repeat(2_000_000)))]).await;
    page.wait_for_text("larger than 1 MB").await;

    page.find("textbox", "Configuration").await.focus().await;
    page.type_text("etcd --election-timeout 300").await;
    page.click("button", "Import").await;
    page.wait_for_text("should be at least as 5 times").await;
    page.wait_for_text("pasted text:1").await;
}

#[wasm_bindgen_test]
async fn a_dropped_zoo_cfg_opens_its_cluster() {
    let page = Page::open_paused().await;
    let text = "tickTime=2000\ninitLimit=10\nsyncLimit=5\ndataDir=/data\n\
                server.1=a:2888:3888\nserver.2=b:2888:3888\nserver.3=c:2888:3888\n";
    assert!(!page.text().contains("Drop the file here"));
    page.drag_files(&[("zoo.cfg", text)]).await;
    assert!(page.text().contains("Drop the file here"), "the page lists what can be dropped");
    page.drop_files(&[("zoo.cfg", text)]).await;
    page.click("button", "Show the cluster").await;
    page.wait_until("three servers are shown", |page| page.has("button", "n3, …") && !page.has("button", "n4, …"))
        .await;
    page.wait_for_text("ZooKeeper as configured, 3 servers").await;
    page.wait_until("the script is shown", |page| page.value("Script of this branch").contains("system z")).await;
    let script = page.value("Script of this branch");
    assert!(script.contains("option tick_time 2000ms") && script.contains("Ignored: dataDir"), "{script}");
}

#[wasm_bindgen_test]
async fn a_zoo_cfg_needs_its_dynamic_file() {
    let page = Page::open_paused().await;
    let configuration = ("zoo.cfg", "tickTime=2000\rdynamicConfigFile=/etc/zk/servers.cfg\r");
    let servers = [1, 2, 3, 4, 5].map(|id| format!("server.{id}=zk{id}:2888:3888\n")).concat();
    page.drop_files(&[configuration]).await;
    page.wait_for_text("/etc/zk/servers.cfg").await;
    page.drop_files(&[configuration, ("servers.cfg", &servers)]).await;
    page.wait_for_text("ZooKeeper as configured, 5 servers").await;
}
