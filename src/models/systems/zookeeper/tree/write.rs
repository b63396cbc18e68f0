//! Transactions: their checks, and their changes to the znodes.

use machines::key_value::Word;

use super::{
    Acl, AclEntry, CONFIG_ZNODE, Change, CreateMode, DataTree, ErrorCode, EventType, ROOT, Request, Response, Rules,
    SYSTEM_ZNODES, Stat, Txn, Znode, parent,
};
use sim::Omissible;

impl DataTree {
    /// Inserts, overwrites or removes a znode, without changing its parent.
    pub(super) fn replace(&mut self, path: Word, node: Option<Znode>) {
        let owner = node.as_ref().and_then(|node| node.ephemeral_owner);
        let previous = match node {
            Some(node) => self.nodes.insert(path.clone(), node),
            None => self.nodes.remove(&path),
        };
        let previous_owner = previous.and_then(|node| node.ephemeral_owner);
        if owner == previous_owner {
            return;
        }
        self.session_changes.increment();
        if let Some(owner) = previous_owner {
            self.ephemerals.0.remove(&(owner, path.clone()));
        }
        self.ephemerals.0.extend(owner.map(|owner| (owner, path)));
    }

    /// Adds [`SYSTEM_ZNODES`] as the constructor of `DataTree` does: with zxid 0, and without using a sequence number.
    pub(super) fn add_system_znodes(&mut self) {
        for path in SYSTEM_ZNODES {
            let mut node = Znode::new(0, 0);
            if path == CONFIG_ZNODE {
                node.acl.0 = (Acl::new(vec![AclEntry::anyone(AclEntry::READ)]), u32::MAX);
            }
            self.replace(path.into(), Some(node));
            if let Some(parent_node) = self.nodes.get_mut(parent(path)) {
                parent_node.num_children += 1;
            }
        }
    }

    fn record_change(&mut self, zxid: u64, path: Word, event_type: EventType) {
        self.pending_changes.push(Change { zxid, path, event_type });
    }

    fn create(&mut self, zxid: u64, txn: &Txn, request: &Request) -> Result<Response, ErrorCode> {
        let Request::Create { path, data, mode, is_sequential, acl, with_stat } = request else {
            return Ok(Response::Done);
        };
        let parent_node = self.nodes.get_mut(parent(path)).ok_or(ErrorCode::NoNode)?;
        if parent_node.ephemeral_owner.is_some() {
            return Err(ErrorCode::NoChildrenForEphemerals);
        }
        let number =
            if txn.rules.sequence_from_child_count { parent_node.num_children } else { parent_node.next_sequence };
        let path: Word = if *is_sequential { format!("{path}{number:010}").into() } else { path.clone() };
        if self.nodes.contains_key(&path) {
            return Err(if *is_sequential { ErrorCode::SequenceNumberReused } else { ErrorCode::NodeExists });
        }
        if let Some(parent_node) = self.nodes.get_mut(parent(&path)) {
            parent_node.next_sequence += 1;
            parent_node.num_children += 1;
            parent_node.pzxid = zxid;
        }
        let node = Znode {
            data: data.clone(),
            ephemeral_owner: (*mode == CreateMode::Ephemeral).then_some(txn.session),
            mode: *mode,
            acl: Omissible((acl.0.clone(), 0)),
            ..Znode::new(zxid, txn.at)
        };
        let response = if with_stat.0 {
            Response::CreatedWithStat(path.clone(), Stat::of(&node))
        } else {
            Response::Created(path.clone())
        };
        self.replace(path.clone(), Some(node));
        self.record_change(zxid, path.clone(), EventType::NodeCreated);
        self.record_change(zxid, parent(&path).into(), EventType::NodeChildrenChanged);
        Ok(response)
    }

    fn remove(&mut self, zxid: u64, path: &Word, updates_pzxid: bool) {
        self.replace(path.clone(), None);
        if let Some(parent_node) = self.nodes.get_mut(parent(path)) {
            parent_node.num_children = parent_node.num_children.saturating_sub(1);
            if updates_pzxid {
                parent_node.pzxid = zxid;
            }
        }
        self.record_change(zxid, path.clone(), EventType::NodeDeleted);
        self.record_change(zxid, parent(path).into(), EventType::NodeChildrenChanged);
    }

    pub(super) fn close_session(&mut self, zxid: u64, session: u64, rules: Rules) {
        let ephemerals: Vec<Word> = self.ephemerals_of(session).cloned().collect();
        for path in ephemerals {
            self.remove(zxid, &path, !rules.skips_pzxid_on_close);
        }
        self.sessions.remove(&session);
        self.session_changes.increment();
    }

    fn check_version(&mut self, path: &str, version: Option<u32>) -> Result<&mut Znode, ErrorCode> {
        let node = self.nodes.get_mut(path).ok_or(ErrorCode::NoNode)?;
        if version.is_some_and(|version| version != node.version) {
            return Err(ErrorCode::BadVersion);
        }
        Ok(node)
    }

    pub(super) fn execute(&mut self, zxid: u64, txn: &Txn, request: &Request) -> Result<Response, ErrorCode> {
        match request {
            // `PrepRequestProcessor.validateCreateRequest`.
            Request::Create { mode: CreateMode::Ttl(_), .. } if !txn.rules.extended_types => {
                Err(ErrorCode::Unimplemented)
            }
            Request::Create { .. } => self.create(zxid, txn, request),
            // `PrepRequestProcessor.getParentPathAndValidate`.
            Request::Delete { path, .. }
                if **path == *ROOT || txn.rules.has_system_znodes.0 && SYSTEM_ZNODES.contains(&&**path) =>
            {
                Err(ErrorCode::BadArguments)
            }
            Request::Delete { path, version } => {
                if self.check_version(path, *version)?.num_children > 0 {
                    return Err(ErrorCode::NotEmpty);
                }
                self.remove(zxid, path, true);
                Ok(Response::Done)
            }
            Request::Set { path, data, version } => {
                let node = self.check_version(path, *version)?;
                node.data.clone_from(data);
                (node.mzxid, node.mtime, node.version) = (zxid, txn.at, node.version + 1);
                let stat = Stat::of(node);
                self.record_change(zxid, path.clone(), EventType::NodeDataChanged);
                Ok(Response::Stat(stat))
            }
            Request::Check { path, version } => {
                self.check_version(path, (*version != u32::MAX).then_some(*version)).map(|_| Response::Done)
            }
            Request::SetAcl { path, acl, version } => {
                let node = self.check_version(path, None)?;
                let aversion = node.acl.0.1;
                if version.is_some_and(|version| version != aversion) {
                    return Err(ErrorCode::BadVersion);
                }
                node.acl.0 = (acl.clone(), aversion.wrapping_add(1));
                Ok(Response::Stat(Stat::of(node)))
            }
            _ => Ok(self.query(txn.session, request)),
        }
    }

    /// Applies a multi atomically (`PrepRequestProcessor.rollbackPendingChanges`).
    pub(super) fn execute_multi(&mut self, zxid: u64, txn: &Txn, requests: &[Request]) -> Response {
        let change_count = self.pending_changes.len();
        let (mut responses, mut undo_log) = (Vec::new(), Vec::new());
        for (index, request) in requests.iter().enumerate() {
            if let Request::Create { path, .. } | Request::Delete { path, .. } | Request::Set { path, .. } = request {
                undo_log.extend([parent(path), &**path].map(|path| (Word::from(path), self.get(path).cloned())));
            }
            match self.execute(zxid, txn, request) {
                Ok(response) => {
                    // The path of a sequential znode is only known now.
                    if let Response::Created(path) | Response::CreatedWithStat(path, _) = &response {
                        undo_log.push((path.clone(), None));
                    }
                    responses.push(response);
                }
                Err(error) => {
                    if !txn.rules.skips_multi_rollback {
                        self.pending_changes.truncate(change_count);
                        undo_log.into_iter().rev().for_each(|(path, node)| self.replace(path, node));
                    }
                    return Response::Aborted { index: index as u32, error };
                }
            }
        }
        Response::Multi(responses)
    }
}
