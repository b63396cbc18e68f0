//! Importing configuration files by dropping and pasting.

use crate::page::{Device, Page};

const MANIFEST: &str = include_str!("../../src/tools/configurations/samples/kubeadm-etcd.yaml");
const AGENT: &str = include_str!("../../src/tools/configurations/samples/consul.hcl");

fn drop_file(page: &Page, name: &str, text: &str) {
    page.run_js(&format!(
        "const data = new DataTransfer(); data.items.add(new File([{text}], {name:?}));
         window.dispatchEvent(new DragEvent('drop', {{ dataTransfer: data, cancelable: true }}))"
    ));
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn configurations_are_dropped_and_pasted() {
    let page = Page::open_paused(Device::DESKTOP);
    drop_file(&page, "etcd.yaml", &format!("{MANIFEST:?}"));
    for text in ["etcd as configured, 5 servers", "us-east-1a (n1 n2)", "heartbeat 250ms", "etcd.yaml:16", "--data-dir"]
    {
        page.wait_for_text(text);
    }
    page.screenshot("import-account");
    page.click("button", "Show the cluster");
    page.wait_until("five members are shown", |page| page.has("button", "n5, …") && !page.has("button", "n6, …"));

    page.run_js(&format!(
        "const data = new DataTransfer(); data.setData('text/plain', {AGENT:?});
         document.body.dispatchEvent(new ClipboardEvent('paste', {{ clipboardData: data, bubbles: true }}))"
    ));
    page.wait_for_text("raft_multiplier 1");
    assert!(!page.text().contains("SECRET"));
    page.click("button", "Show the cluster");
    let script = page.find("textbox", "Script of this branch").value();
    assert!(script.contains("system consul") && !script.contains("SECRET"), "{script}");

    drop_file(&page, "notes.txt", "'Nothing to see'");
    page.wait_for_text("supported: etcd (YAML");
    drop_file(&page, "large.yaml", "'pre-vote: true\\n' + ' '.repeat(2e6)");
    page.wait_for_text("larger than 1 MB");

    page.find("textbox", "Configuration").focus();
    page.type_text("etcd --election-timeout 300");
    page.click("button", "Import");
    page.wait_for_text("should be at least as 5 times");
    page.wait_for_text("pasted text:1");
    page.emulate(Device::PHONE);
    page.assert_fits_width();
}
