//! Sends random requests to a real ZooKeeper and records its responses for the differential test in
//! `src/systems/zookeeper`. Needs Java and Debian's ZooKeeper package. The server listens on loopback and is stopped at the end.

use std::error::Error;
use std::fmt::Write as _;
use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use machines::Machine;
use sim::dice::Rng;
use zookeeper::tree::{Body, CreateMode, Refusal, Request, Stat, Tree, Txn};
use zookeeper_client::{Acls, AddWatchMode, Client, CreateMode, Error as ZooError, EventType, MultiWriteError};

const FNV_OFFSET_BASIS: u64 = 1;
const REQUESTS: u64 = 700;
const CLASSES: &str = "/usr/share/java/*";
const TABLE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../src/systems/zookeeper/tests/recorded.txt");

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

fn refused(error: &ZooError) -> Result<Refusal, String> {
    Ok(match error {
        ZooError::NoNode => Refusal::NoNode,
        ZooError::NodeExists => Refusal::NodeExists,
        ZooError::NotEmpty => Refusal::NotEmpty,
        ZooError::BadVersion => Refusal::BadVersion,
        ZooError::NoChildrenForEphemerals => Refusal::NoChildrenForEphemerals,
        other => return Err(format!("unexpected: {other}")),
    })
}

fn mode(life: CreateMode, is_sequential: bool) -> CreateMode {
    match (life, is_sequential) {
        (CreateMode::Ephemeral, true) => CreateMode::EphemeralSequential,
        (CreateMode::Ephemeral, false) => CreateMode::Ephemeral,
        (CreateMode::Container, _) => CreateMode::Container,
        (_, true) => CreateMode::PersistentSequential,
        _ => CreateMode::Persistent,
    }
}

fn stat(stat: &zookeeper_client::Stat) -> Stat {
    Stat {
        created: stat.czxid as u64,
        modified: stat.mzxid as u64,
        children_changed: stat.pzxid as u64,
        created_at: 0,
        modified_at: 0,
        version: stat.version as u32,
        children_version: stat.cversion as u32,
        owner: None,
        length: stat.data_length as u32,
        children: stat.num_children as u32,
    }
}

/// Sends a request to the real server and converts the response to the model's type.
async fn ask(client: &Client, request: &Request) -> Result<Body, String> {
    let version = |version: &Option<u32>| version.map(|version| version as i32);
    let answer = match request {
        Request::Create { path, data, life, is_sequential } => {
            let options = mode(*life, *is_sequential).with_acls(Acls::anyone_all());
            let created = client.create(path, data.as_bytes(), &options).await;
            created.map(|(_, number)| {
                Body::Created(if *is_sequential { format!("{path}{number}").into() } else { path.clone() })
            })
        }
        Request::Delete { path, version: at } => client.delete(path, version(at)).await.map(|()| Body::Done),
        Request::Set { path, data, version: at } => {
            client.set_data(path, data.as_bytes(), version(at)).await.map(|found| Body::Stat(stat(&found)))
        }
        Request::Get { path, .. } => client.get_data(path).await.map(|(data, found)| {
            let data = String::from_utf8_lossy(&data).into_owned().into();
            Body::Data { data, stat: stat(&found) }
        }),
        Request::Exists { path, .. } => client
            .check_stat(path)
            .await
            .and_then(|found| found.ok_or(ZooError::NoNode))
            .map(|found| Body::Stat(stat(&found))),
        Request::Children { path, .. } => client.list_children(path).await.map(|mut names| {
            names.sort();
            Body::Children(names.into_iter().map(Into::into).collect())
        }),
        Request::Multi(requests) => {
            let mut writer = client.new_multi_writer();
            for request in requests {
                match request {
                    Request::Create { path, data, .. } => {
                        let options = CreateMode::Persistent.with_acls(Acls::anyone_all());
                        writer.add_create(path, data.as_bytes(), &options)
                    }
                    Request::Set { path, data, version: at } => writer.add_set_data(path, data.as_bytes(), version(at)),
                    Request::Delete { path, version: at } => writer.add_delete(path, version(at)),
                    Request::Check { path, version } => writer.add_check_version(path, *version as i32),
                    _ => continue,
                }
                .map_err(|error| error.to_string())?;
            }
            return match writer.commit().await {
                Ok(_) => Ok(Body::Multi(Vec::new())),
                Err(MultiWriteError::OperationFailed { index, source }) => {
                    Ok(Body::Aborted { place: index as u32, why: refused(&source)? })
                }
                Err(error) => Err(error.to_string()),
            };
        }
        _ => return Err("it is not drawn".to_owned()),
    };
    answer.or_else(|error| refused(&error).map(Body::Refused))
}

fn draw(dice: &mut Rng) -> String {
    let path = *dice.one_of(&["/t/a", "/t/b", "/t/c", "/t/a/x", "/t/a/y", "/t/b/x"]);
    let other = *dice.one_of(&["/t/a", "/t/b", "/t/a/x"]);
    let (value, version) = (dice.below(100), dice.below(4));
    match dice.below(16) {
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
    let (mut dice, mut ours) = (Rng::new(FNV_OFFSET_BASIS), Tree::default());
    let mut from = None;
    for turn in 0..REQUESTS {
        let words = if turn == 0 { "create /t".to_owned() } else { draw(&mut dice) };
        let request = Request::parse(&words).map_err(|error| error.to_string())?;
        let answer = ask(&client, &request).await?;
        if from.is_none() {
            let first = client.check_stat("/t").await?.ok_or("its first node is gone")?;
            from = Some(first.czxid as u64 - 1);
        }
        let facts = match answer {
            // Only the success of a multi is recorded; later reads show its effects.
            Body::Multi(_) => "done".to_owned(),
            answer => answer.facts(from.unwrap_or_default()),
        };
        let _ = writeln!(table, "{request} -> {facts}");
        // The model predicts how many watch events to wait for.
        ours.apply_at(turn + 1, &Txn::from(request));
        let told = ours.news.drain(..).filter(|change| change.what != zookeeper::tree::What::Children).count();
        for _ in 0..told {
            let event = tokio::time::timeout(Duration::from_secs(2), watcher.changed()).await?;
            let what = match event.event_type {
                EventType::NodeCreated => "created",
                EventType::NodeDeleted => "deleted",
                EventType::NodeDataChanged => "changed",
                other => return Err(format!("unexpected: {other:?}").into()),
            };
            let _ = writeln!(table, "event -> {what} {}", event.path);
        }
    }
    std::fs::write(Path::new(TABLE), table)?;
    Ok(())
}
