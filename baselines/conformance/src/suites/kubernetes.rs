//! kube-apiserver on `netsplit serve etcd`, used through kubectl during a leader crash and a loss of quorum.

use std::fs::{self, File};
use std::io::Read as _;
use std::process::Command;
use std::thread;
use std::time::Duration;

use super::Context;
use crate::Result;
use crate::cluster::Run;
use crate::net::{SERVER_IP, free_ports};
use crate::probes::wait_for;
use crate::process::{Process, program, version_output};
use crate::served::Served;

const HINT: &str = "Install it with `micromamba create -n kubernetes -c conda-forge kubernetes-server \
                    kubernetes-client`, or set NETSPLIT_KUBE_APISERVER and NETSPLIT_KUBECTL";

pub fn run(context: &Context) -> Result {
    print!("{}", version_output(kube_apiserver().arg("--version"), HINT)?);
    version_output(kubectl().args(["version", "--client"]), HINT)?;
    let etcd = Served::start(&context.run, "etcd", &[])?;
    let server = ApiServer::start(&context.run, &etcd)?;
    println!("ok kube-apiserver is ready");

    let watch = server.spawn_kubectl("get configmaps --watch --output=name")?;
    let mut created = Vec::new();
    let mut create_and_check = |name: &'static str| -> Result {
        server.create(name)?;
        created.push(name);
        wait_for("the watch event", || watch.output().contains(&format!("configmap/{name}\n")))?;
        for name in &created {
            server.wait_for_output(&format!("get configmap {name} --output=jsonpath={{.data.name}}"), name)?;
        }
        println!("ok {name}: a write succeeds, the first watch reports it, and all objects are there");
        Ok(())
    };
    create_and_check("before-faults")?;

    let old_leader = etcd.leader()?;
    etcd.execute("crash leader\nuntil elected")?;
    create_and_check("after-leader-crash")?;

    let second = etcd.leader()?;
    etcd.execute("crash leader")?;
    // The refused write may still be applied later, so it has a name of its own.
    if server.kubectl("create configmap without-quorum").is_ok() {
        return Err("a write succeeded without a quorum".into());
    }
    wait_for("/readyz to fail", || server.kubectl("get --raw=/readyz").is_err())?;
    println!("ok without a quorum: a write fails, and so does /readyz");

    etcd.execute(&format!("restart {old_leader}\nrestart {second}\nuntil elected"))?;
    server.wait_for_output("get --raw=/readyz", "ok")?;
    // A new watch starts with the existing objects, so it also shows that none was lost.
    let watch = server.spawn_kubectl("get configmaps --watch --output=name")?;
    server.create("after-recovery")?;
    created.push("after-recovery");
    let has_all = || created.iter().all(|name| watch.output().contains(&format!("configmap/{name}\n")));
    wait_for("all objects in a new watch", has_all)?;
    println!("ok after-recovery: /readyz and a write succeed, and a new watch reports all objects");
    Ok(())
}

fn kube_apiserver() -> Command {
    program("kube-apiserver", "NETSPLIT_KUBE_APISERVER")
}

fn kubectl() -> Command {
    program("kubectl", "NETSPLIT_KUBECTL")
}

struct ApiServer<'a> {
    run: &'a Run,
    process: Process,
}

impl<'a> ApiServer<'a> {
    /// Starts it on loopback with a new key, certificate and token, and writes `kubeconfig` for them.
    fn start(run: &'a Run, etcd: &Served) -> Result<Self> {
        let key = version_output(Command::new("openssl").args(["genrsa", "2048"]), "Install openssl")?;
        fs::write(run.folder.join("accounts.key"), key)?;
        let mut random = [0; 16];
        File::open("/dev/urandom")?.read_exact(&mut random)?;
        let token = format!("{:032x}", u128::from_le_bytes(random));
        fs::write(run.folder.join("tokens.csv"), format!("{token},admin,admin,system:masters\n"))?;
        let [port] = free_ports()?;
        let kubeconfig = serde_json::json!({
            "apiVersion": "v1",
            "kind": "Config",
            "current-context": "test",
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "admin"}}],
            "users": [{"name": "admin", "user": {"token": token}}],
            "clusters": [{"name": "test", "cluster": {
                "server": format!("https://{SERVER_IP}:{port}"),
                "certificate-authority": "certificates/apiserver.crt",
            }}],
        });
        fs::write(run.folder.join("kubeconfig"), kubeconfig.to_string())?;

        let endpoints = etcd.ports.map(|port| format!("http://{SERVER_IP}:{port}")).join(",");
        let mut command = kube_apiserver();
        command.args([format!("--etcd-servers={endpoints}"), format!("--secure-port={port}")]);
        command.args([format!("--bind-address={SERVER_IP}"), format!("--advertise-address={SERVER_IP}")]);
        // The reconciler rejects a loopback address.
        command.args(["--endpoint-reconciler-type=none", "--service-cluster-ip-range=10.0.0.0/24"]);
        command.args(["--cert-dir=certificates", "--token-auth-file=tokens.csv", "--authorization-mode=RBAC"]);
        command.args(["--service-account-key-file=accounts.key", "--service-account-signing-key-file=accounts.key"]);
        command.args(["--service-account-issuer=netsplit", "--etcd-compaction-interval=10s"]);
        let server = ApiServer { run, process: run.spawn("kube-apiserver", &mut command)? };
        server.wait_for_output("get --raw=/readyz", "ok")?;
        Ok(server)
    }

    fn spawn_kubectl(&self, args: &str) -> Result<Process> {
        self.run
            .spawn("kubectl", kubectl().args(["--kubeconfig=kubeconfig", "--cache-dir=cache"]).args(args.split(' ')))
    }

    fn kubectl(&self, args: &str) -> Result<String> {
        self.spawn_kubectl(&format!("--request-timeout=10s {args}"))?.finish()
    }

    /// Repeats a command until it prints `expected`.
    fn wait_for_output(&self, args: &str, expected: &str) -> Result {
        self.retry(args, |result| result.is_ok_and(|output| output.trim() == expected))
    }

    /// Creates a ConfigMap. An attempt that timed out may have succeeded.
    fn create(&self, name: &str) -> Result {
        let args = format!("create configmap {name} --from-literal=name={name}");
        self.retry(&args, |result| result.err().is_none_or(|error| error.to_string().contains("already exists")))
    }

    fn retry(&self, args: &str, is_done: impl Fn(Result<String>) -> bool) -> Result {
        wait_for(&format!("`kubectl {args}`"), || {
            let is_over = self.process.has_exited() || is_done(self.kubectl(args));
            if !is_over {
                // Starting kubectl is expensive.
                thread::sleep(Duration::from_millis(500));
            }
            is_over
        })?;
        if self.process.has_exited() { Err("kube-apiserver exited".into()) } else { Ok(()) }
    }
}
