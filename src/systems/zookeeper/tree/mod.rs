//! The replicated state: znodes and sessions. It combines the checks of `PrepRequestProcessor` with the changes of `DataTree`.

mod answer;
mod snapshot;
mod request;

use litemap::LiteMap;
use machines::Machine;
use machines::key_value::Word;
use serde::{Deserialize, Serialize};
use sim::Span;
use sim::fingerprint::hash_of;

pub use answer::{Body, Refusal, Stat};
pub use request::{Life, Request, Rules, Txn, validate_path};

pub const ROOT: &str = "/";

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, text::Inspect)]
pub struct Znode {
    pub data: Word,
    /// czxid, mzxid and pzxid.
    pub created: u64,
    pub modified: u64,
    pub children_changed: u64,
    /// ctime and mtime, in milliseconds.
    pub created_at: u64,
    pub modified_at: u64,
    pub version: u32,
    /// The number of children ever created, which is the next sequence number.
    pub creations: u32,
    pub children: u32,
    /// The session that owns an ephemeral znode.
    pub owner: Option<u64>,
    pub life: Life,
}

/// A change that fires watches.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub struct Change {
    pub zxid: u64,
    pub path: Word,
    pub what: What,
}

/// The type of a watch event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum What {
    Created,
    Deleted,
    Data,
    Children,
}

impl What {
    /// The name of the event type in ZooKeeper (`Watcher.Event.EventType`).
    pub fn event_type(self) -> &'static str {
        match self {
            What::Created => "NodeCreated",
            What::Deleted => "NodeDeleted",
            What::Data => "NodeDataChanged",
            What::Children => "NodeChildrenChanged",
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub struct Tree {
    pub nodes: LiteMap<Word, Znode>,
    /// Sessions and their timeouts.
    pub sessions: LiteMap<u64, Span>,
    opened: u64,
    /// Changes for which the server has not fired watches yet.
    pub news: Vec<Change>,
}

impl Default for Tree {
    fn default() -> Tree {
        let root = Znode {
            data: "".into(),
            created: 0,
            modified: 0,
            children_changed: 0,
            created_at: 0,
            modified_at: 0,
            version: 0,
            creations: 0,
            children: 0,
            owner: None,
            life: Life::Persistent,
        };
        let nodes = LiteMap::from_iter([(ROOT.into(), root)]);
        Tree { nodes, sessions: LiteMap::new(), opened: 0, news: Vec::new() }
    }
}

pub fn parent(path: &str) -> &str {
    match path.rfind('/') {
        Some(0) | None => ROOT,
        Some(end) => &path[..end],
    }
}

impl Tree {
    pub fn get(&self, path: &str) -> Option<&Znode> {
        self.nodes.get(path)
    }

    /// The names of a znode's children, sorted.
    pub fn children(&self, path: &str) -> impl Iterator<Item = &str> {
        let is_child = move |other: &&Word| parent(other) == path && ***other != *ROOT;
        self.nodes.keys().filter(is_child).map(|other| other.rsplit('/').next().unwrap_or_default())
    }

    /// Empty containers and expired TTL znodes, which the leader deletes (`ContainerManager`).
    pub fn expired_znodes(&self, now: u64) -> Vec<Word> {
        let is_expired = |node: &Znode| {
            node.children == 0
                && match node.life {
                    Life::Container => node.creations > 0,
                    Life::Ttl(ttl) => now.saturating_sub(node.modified_at) > ttl,
                    Life::Persistent | Life::Ephemeral => false,
                }
        };
        self.nodes.iter().filter(|(_, node)| is_expired(node)).map(|(path, _)| path.clone()).collect()
    }

    fn record_change(&mut self, zxid: u64, path: &str, what: What) {
        self.news.push(Change { zxid, path: path.into(), what });
    }

    fn create(&mut self, zxid: u64, txn: &Txn, request: &Request) -> Result<Body, Refusal> {
        let Request::Create { path, data, life, is_sequential } = request else { return Ok(Body::Done) };
        let parent_node = self.nodes.get_mut(parent(path)).ok_or(Refusal::NoNode)?;
        if parent_node.owner.is_some() {
            return Err(Refusal::NoChildrenForEphemerals);
        }
        let number = if txn.rules.counts_children { parent_node.children } else { parent_node.creations };
        let path: Word = if *is_sequential { format!("{path}{number:010}").into() } else { path.clone() };
        if self.nodes.contains_key(&path) {
            return Err(if *is_sequential { Refusal::NumberTaken } else { Refusal::NodeExists });
        }
        if let Some(parent_node) = self.nodes.get_mut(parent(&path)) {
            parent_node.creations += 1;
            parent_node.children += 1;
            parent_node.children_changed = zxid;
        }
        let node = Znode {
            data: data.clone(),
            created: zxid,
            modified: zxid,
            children_changed: zxid,
            created_at: txn.at,
            modified_at: txn.at,
            version: 0,
            creations: 0,
            children: 0,
            owner: (*life == Life::Ephemeral).then_some(txn.session),
            life: *life,
        };
        self.nodes.insert(path.clone(), node);
        self.record_change(zxid, &path, What::Created);
        self.record_change(zxid, parent(&path), What::Children);
        Ok(Body::Created(path))
    }

    fn remove(&mut self, zxid: u64, path: &Word, stamps_parent: bool) {
        self.nodes.remove(path);
        if let Some(parent_node) = self.nodes.get_mut(parent(path)) {
            parent_node.children = parent_node.children.saturating_sub(1);
            if stamps_parent {
                parent_node.children_changed = zxid;
            }
        }
        self.record_change(zxid, path, What::Deleted);
        self.record_change(zxid, parent(path), What::Children);
    }

    fn close(&mut self, zxid: u64, session: u64, rules: Rules) {
        let is_own = |node: &Znode| node.owner == Some(session);
        let own: Vec<Word> = self.nodes.iter().filter(|(_, node)| is_own(node)).map(|(path, _)| path.clone()).collect();
        for path in own {
            self.remove(zxid, &path, !rules.closes_quietly);
        }
        self.sessions.remove(&session);
    }

    fn check_version(&mut self, path: &str, version: Option<u32>) -> Result<&mut Znode, Refusal> {
        let node = self.nodes.get_mut(path).ok_or(Refusal::NoNode)?;
        if version.is_some_and(|version| version != node.version) {
            return Err(Refusal::BadVersion);
        }
        Ok(node)
    }

    fn execute(&mut self, zxid: u64, txn: &Txn, request: &Request) -> Result<Body, Refusal> {
        match request {
            // `PrepRequestProcessor.validateCreateRequest`.
            Request::Create { life: Life::Ttl(_), .. } if !txn.rules.extended_types => Err(Refusal::Unimplemented),
            Request::Create { .. } => self.create(zxid, txn, request),
            // `PrepRequestProcessor.getParentPathAndValidate`.
            Request::Delete { path, .. } if **path == *ROOT => Err(Refusal::BadArguments),
            Request::Delete { path, version } => {
                if self.check_version(path, *version)?.children > 0 {
                    return Err(Refusal::NotEmpty);
                }
                self.remove(zxid, path, true);
                Ok(Body::Done)
            }
            Request::Set { path, data, version } => {
                let node = self.check_version(path, *version)?;
                node.data.clone_from(data);
                (node.modified, node.modified_at, node.version) = (zxid, txn.at, node.version + 1);
                let stat = Stat::of(node);
                self.record_change(zxid, path, What::Data);
                Ok(Body::Stat(stat))
            }
            Request::Check { path, version } => self.check_version(path, Some(*version)).map(|_| Body::Done),
            _ => Ok(self.answer(request)),
        }
    }

    /// Applies a multi atomically (`PrepRequestProcessor.rollbackPendingChanges`).
    fn execute_multi(&mut self, zxid: u64, txn: &Txn, requests: &[Request]) -> Body {
        let before = (!txn.rules.keeps_halves).then(|| self.clone());
        let mut answers = Vec::new();
        for (place, request) in requests.iter().enumerate() {
            match self.execute(zxid, txn, request) {
                Ok(answer) => answers.push(answer),
                Err(why) => {
                    *self = before.unwrap_or_else(|| self.clone());
                    return Body::Aborted { place: place as u32, why };
                }
            }
        }
        Body::Multi(answers)
    }

    fn answer(&self, request: &Request) -> Body {
        let (Request::Get { path, .. } | Request::Exists { path, .. } | Request::Children { path, .. }) = request
        else {
            return Body::Done;
        };
        match (self.get(path), request) {
            (None, _) => Body::Refused(Refusal::NoNode),
            (Some(node), Request::Get { .. }) => Body::Data { data: node.data.clone(), stat: Stat::of(node) },
            (Some(node), Request::Exists { .. }) => Body::Stat(Stat::of(node)),
            (Some(_), _) => Body::Children(self.children(path).map(Word::from).collect()),
        }
    }
}

impl Machine for Tree {
    type Op = Txn;
    type Response = Body;

    fn apply(&mut self, txn: &Txn) -> Body {
        self.apply_at(0, txn)
    }

    fn apply_at(&mut self, zxid: u64, txn: &Txn) -> Body {
        match &txn.request {
            Request::Open { timeout } => {
                self.opened += 1;
                self.sessions.insert(self.opened, *timeout);
                Body::Session { id: self.opened, timeout: *timeout }
            }
            Request::Close { session } => {
                self.close(zxid, *session, txn.rules);
                Body::Done
            }
            _ if txn.session > 0 && !txn.rules.trusts_sessions && !self.sessions.contains_key(&txn.session) => {
                Body::Refused(Refusal::SessionExpired)
            }
            Request::Multi(requests) => self.execute_multi(zxid, txn, requests),
            request => self.execute(zxid, txn, request).unwrap_or_else(Body::Refused),
        }
    }

    fn is_read(txn: &Txn) -> bool {
        txn.request.is_read()
    }

    fn read(&self, txn: &Txn) -> Body {
        self.answer(&txn.request)
    }

    fn digest(&self) -> u64 {
        hash_of(&(&self.nodes, &self.sessions, self.opened))
    }

    fn encode(&self) -> Vec<u8> {
        snapshot::encode(self)
    }

    fn decode(bytes: &[u8]) -> Tree {
        snapshot::decode(bytes)
    }
}
