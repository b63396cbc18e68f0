//! Sends random requests to a real ZooKeeper and records its responses for the differential test in
//! `src/models/systems/zookeeper`. Needs Java and Debian's ZooKeeper package. The server listens on loopback and is stopped at the end.

use std::error::Error;
use std::fmt::Write as _;
use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use machines::Machine;
use sim::rng::Rng;
use zookeeper::tree::{self, DataTree, ErrorCode, Request, Response, Stat, Txn};
use zookeeper_client::{Acls, AddWatchMode, Client, CreateMode, Error as ZooError, EventType, MultiWriteError};

const SEED: u64 = 1;
const REQUESTS: u64 = 700;
const CLASSES: &str = "/usr/share/java/*";
const TABLE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../src/models/systems/zookeeper/tests/recorded.txt");

struct Server {
    process: Child,
    address: String,
    folder: PathBuf,
}

impl Drop for Server {
    fn drop(&mut self) {
        let _gone = self.process.kill().and_then(|()| self.process.wait());
        let _gone = std::fs::remove_dir_all(&self.folder);
    }
}

impl Server {
    fn start() -> Result<Server, Box<dyn Error>> {
        let folder = std::env::temp_dir().join(format!("netsplit-zookeeper-{}", std::process::id()));
        std::fs::create_dir_all(&folder)?;
        let port = TcpListener::bind("127.0.0.1:0")?.local_addr()?.port();
        let settings = folder.join("zoo.cfg");
        let lines = [
            format!("dataDir={}", folder.display()),
            format!("clientPort={port}"),
            "clientPortAddress=127.0.0.1".to_owned(),
            "admin.enableServer=false".to_owned(),
        ];
        std::fs::write(&settings, lines.join("\n"))?;
        let process = Command::new("java")
            .args(["-cp", CLASSES, "org.apache.zookeeper.server.ZooKeeperServerMain"])
            .arg(&settings)
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .spawn()?;
        Ok(Server { process, address: format!("127.0.0.1:{port}"), folder })
    }

    async fn client(&self) -> Result<Client, Box<dyn Error>> {
        for _ in 0..100 {
            if let Ok(client) = Client::connect(&self.address).await {
                return Ok(client);
            }
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
        Err("the server does not answer".into())
    }
}

fn error_code(error: &ZooError) -> Result<ErrorCode, String> {
    Ok(match error {
        ZooError::NoNode => ErrorCode::NoNode,
        ZooError::NodeExists => ErrorCode::NodeExists,
        ZooError::NotEmpty => ErrorCode::NotEmpty,
        ZooError::BadVersion => ErrorCode::BadVersion,
        ZooError::NoChildrenForEphemerals => ErrorCode::NoChildrenForEphemerals,
        other => return Err(format!("unexpected: {other}")),
    })
}

fn client_mode(mode: tree::CreateMode, is_sequential: bool) -> CreateMode {
    match (mode, is_sequential) {
        (tree::CreateMode::Ephemeral, true) => CreateMode::EphemeralSequential,
        (tree::CreateMode::Ephemeral, false) => CreateMode::Ephemeral,
        (tree::CreateMode::Container, _) => CreateMode::Container,
        (_, true) => CreateMode::PersistentSequential,
        _ => CreateMode::Persistent,
    }
}

fn stat(stat: &zookeeper_client::Stat) -> Stat {
    Stat {
        czxid: stat.czxid as u64,
        mzxid: stat.mzxid as u64,
        pzxid: stat.pzxid as u64,
        ctime: 0,
        mtime: 0,
        version: stat.version as u32,
        cversion: stat.cversion as u32,
        ephemeral_owner: None,
        data_length: stat.data_length as u32,
        num_children: stat.num_children as u32,
        aversion: Default::default(),
    }
}

/// Sends a request to the real server and converts the response to the model's type.
async fn send(client: &Client, request: &Request) -> Result<Response, String> {
    let version = |version: &Option<u32>| version.map(|version| version as i32);
    let answer = match request {
        Request::Create { path, data, mode, is_sequential, .. } => {
            let options = client_mode(*mode, *is_sequential).with_acls(Acls::anyone_all());
            let created = client.create(path, &data.to_bytes().unwrap_or_default(), &options).await;
            created.map(|(_, number)| {
                Response::Created(if *is_sequential { format!("{path}{number}").into() } else { path.clone() })
            })
        }
        Request::Delete { path, version: at } => client.delete(path, version(at)).await.map(|()| Response::Done),
        Request::Set { path, data, version: at } => client
            .set_data(path, &data.to_bytes().unwrap_or_default(), version(at))
            .await
            .map(|found| Response::Stat(stat(&found).into())),
        Request::Get { path, .. } => client.get_data(path).await.map(|(data, found)| {
            let data = (&*String::from_utf8_lossy(&data)).into();
            Response::Data { data, stat: stat(&found).into() }
        }),
        Request::Exists { path, .. } => client
            .check_stat(path)
            .await
            .and_then(|found| found.ok_or(ZooError::NoNode))
            .map(|found| Response::Stat(stat(&found).into())),
        Request::Children { path, .. } => client.list_children(path).await.map(|mut names| {
            names.sort();
            Response::Children(names.into_iter().map(Into::into).collect())
        }),
        Request::Multi(requests) => {
            let mut writer = client.new_multi_writer();
            for request in requests {
                match request {
                    Request::Create { path, data, .. } => {
                        let options = CreateMode::Persistent.with_acls(Acls::anyone_all());
                        writer.add_create(path, &data.to_bytes().unwrap_or_default(), &options)
                    }
                    Request::Set { path, data, version: at } => {
                        writer.add_set_data(path, &data.to_bytes().unwrap_or_default(), version(at))
                    }
                    Request::Delete { path, version: at } => writer.add_delete(path, version(at)),
                    Request::Check { path, version } => writer.add_check_version(path, *version as i32),
                    _ => continue,
                }
                .map_err(|error| error.to_string())?;
            }
            return match writer.commit().await {
                Ok(_) => Ok(Response::Multi(Vec::new())),
                Err(MultiWriteError::OperationFailed { index, source }) => {
                    Ok(Response::Aborted { index: index as u32, error: error_code(&source)? })
                }
                Err(error) => Err(error.to_string()),
            };
        }
        _ => return Err("this request is never sampled".to_owned()),
    };
    answer.or_else(|error| error_code(&error).map(Response::Refused))
}

fn sample_request(rng: &mut Rng) -> String {
    let path = *rng.choose(&["/t/a", "/t/b", "/t/c", "/t/a/x", "/t/a/y", "/t/b/x"]);
    let other = *rng.choose(&["/t/a", "/t/b", "/t/a/x"]);
    let (value, version) = (rng.below(100), rng.below(4));
    match rng.below(16) {
        0..=2 => format!("create {path} {value}"),
        3 => format!("create -e {path} {value}"),
        4 => format!("create -s {path}/n- {value}"),
        5 => format!("create -e -s {path}- {value}"),
        6 | 7 => format!("set {path} {value}"),
        8 => format!("set -v {version} {path} {value}"),
        9 => format!("delete {path}"),
        10 => format!("delete -v {version} {path}"),
        11 => format!("get {path}"),
        12 => format!("stat {other}"),
        13 => format!("ls {other}"),
        14 => format!("multi create {path} {value}, set {other} {value}"),
        _ => format!("multi check -v {version} {path}, set {path} {value}, delete {other}"),
    }
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn Error>> {
    let server = Server::start()?;
    let client = server.client().await?;
    let mut table =
        "# Requests to ZooKeeper 3.8.0 (Debian), what it answered, and what a recursive watch was told.\n".to_owned();
    let mut watcher = client.watch("/t", AddWatchMode::PersistentRecursive).await?;
    let (mut rng, mut model) = (Rng::new(SEED), DataTree::default());
    let mut from = None;
    for ordinal in 0..REQUESTS {
        let line = if ordinal == 0 { "create /t".to_owned() } else { sample_request(&mut rng) };
        let request = Request::parse(&line).map_err(|error| error.to_string())?;
        let answer = send(&client, &request).await?;
        if from.is_none() {
            let first = client.check_stat("/t").await?.ok_or("its first node is gone")?;
            from = Some(first.czxid as u64 - 1);
        }
        let recorded = match answer {
            // Only the success of a multi is recorded; later reads show its effects.
            Response::Multi(_) => "done".to_owned(),
            answer => answer.to_record_line(from.unwrap_or_default()),
        };
        let _ = writeln!(table, "{request} -> {recorded}");
        // The model predicts how many watch events to wait for.
        model.apply_at(ordinal + 1, &Txn::from(request));
        let expected_events = model
            .pending_changes
            .drain(..)
            .filter(|change| change.event_type != tree::EventType::NodeChildrenChanged)
            .count();
        for _ in 0..expected_events {
            let event = tokio::time::timeout(Duration::from_secs(2), watcher.changed()).await?;
            let kind = match event.event_type {
                EventType::NodeCreated => "created",
                EventType::NodeDeleted => "deleted",
                EventType::NodeDataChanged => "changed",
                other => return Err(format!("unexpected: {other:?}").into()),
            };
            let _ = writeln!(table, "event -> {kind} {}", event.path);
        }
    }
    std::fs::write(Path::new(TABLE), table)?;
    Ok(())
}
