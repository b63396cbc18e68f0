//! ZooKeeper's Java clients: zkCli and Curator.

use super::{Context, adapters};
use crate::probes::wait_for;
use crate::served::Served;
use crate::{Result, zookeeper};

/// Commands of one zkCli session, each with text that it must print.
const ZKCLI_SESSION: [(&str, &str); 16] = [
    ("ls /", "[zookeeper]"),
    ("create /app first", "Created /app"),
    ("create /app again", "Node already exists: /app"),
    ("create -s /app/job- x", "Created /app/job-0000000000"),
    ("create -e /app/owner me", "Created /app/owner"),
    ("create /app/owner/child x", "Ephemerals cannot have children"),
    ("ls /app", "[job-0000000000, owner]"),
    ("get -w /app", "first"),
    ("set /app second", "type:NodeDataChanged path:/app"),
    ("set -v 0 /app third", "version No is not valid"),
    ("stat /app", "dataVersion = 1"),
    ("getAcl /app", "'world,'anyone"),
    ("sync /app", "Sync is OK"),
    ("delete /app", "Node not empty: /app"),
    ("getAllChildrenNumber /app", "2\n"),
    ("getEphemerals /app", "[/app/owner]"),
];

/// What the same session must see after the leader has crashed.
const ZKCLI_AFTER_FAILOVER: [(&str, &str); 2] =
    [("get /app/owner", "me\n"), ("deleteall /app\nls /app", "Node does not exist: /app")];

pub fn zkcli(context: &Context) -> Result {
    zookeeper::version()?;
    let served = Served::start(&context.run, "zookeeper", &[])?;
    let mut command = zookeeper::java();
    command.args(["org.apache.zookeeper.ZooKeeperMain", "-server", &served.endpoints()]);
    let shell = context.run.spawn("zkcli", &mut command)?;
    let connections = || shell.output().matches("state:SyncConnected type:None").count();
    let check = |(line, expected): (&str, &str)| {
        let before = shell.output().len();
        shell.send_line(line)?;
        let printed = || shell.output().split_off(before);
        wait_for(expected, || printed().contains(expected) || shell.has_exited())?;
        let error = || format!("`{line}` printed `{}` instead of `{expected}`", printed()).into();
        if printed().contains(expected) { Result::Ok(()) } else { Err(error()) }
    };
    wait_for("a session", || connections() == 1)?;
    ZKCLI_SESSION.into_iter().try_for_each(check)?;
    served.execute("crash leader\nuntil established")?;
    wait_for("the session to move", || connections() >= 2)?;
    ZKCLI_AFTER_FAILOVER.into_iter().try_for_each(check)
}

pub fn curator(context: &Context) -> Result {
    zookeeper::version()?;
    let served = Served::start(&context.run, "zookeeper", &[])?;
    let mut command = zookeeper::java_with("NETSPLIT_CURATOR_CLASSPATH", "/usr/share/java/curator-recipes.jar");
    command.arg(adapters().join("Recipes.java")).args([served.endpoints(), served.control_url()]);
    let output = context.run.spawn("curator", &mut command)?.finish().map_err(|output| {
        if output.to_string().contains("package org.apache.curator") {
            "Install Curator with `apt-get install libcurator-recipes-java`, or set NETSPLIT_CURATOR_CLASSPATH".into()
        } else {
            output
        }
    })?;
    output.lines().filter(|line| line.starts_with("ok ")).for_each(|line| println!("{line}"));
    Ok(())
}
