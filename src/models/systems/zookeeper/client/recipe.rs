//! Recipes (ZooKeeper paper, section 2.4). A client that wants a lock creates an ephemeral sequential znode. The lowest
//! sequence number holds the lock, and every other client watches its predecessor. The other recipes are variations.

use std::fmt;

use machines::key_value::Word;
use sim::{Completion, OperationId, Protocol};
use zab::{Call, Zxid};

use super::Client;
use super::barrier::LeaveStep;
use super::queue::Origin;
use crate::input::absolute_path;
use crate::tree::{CreateMode, DataTree, ErrorCode, Request, Response, parent};
use crate::{Config, Ctx, Operation, Outcome, Timer, config};

/// The length of a sequential znode's suffix.
const SEQUENCE_DIGITS: usize = 10;

/// The text before the sequence number in the lock znodes of simulated clients, Curator and kazoo.
const LOCK_MARKERS: [&str; 7] = ["lock-", "share-", "latch-", "__lock__", "__rlock__", "__READ__", "__WRIT__"];

/// The coordination primitive that a recipe implements.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum RecipeKind {
    Lock,
    ReadLock,
    LeaderLatch,
    /// A barrier for this many clients.
    Barrier(u32),
    /// Group membership: one ephemeral znode, named after the client.
    Group,
    /// Takes the oldest item of a queue. It creates no znode.
    Queue,
}

/// One use of a recipe, from the acquire until its znode is deleted.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Recipe {
    /// Part of the znode's name, so that the client can recognize it (Curator's protection).
    pub id: u64,
    pub kind: RecipeKind,
    pub name: Word,
    /// The path of this client's znode, and the zxid that created it.
    pub znode: Option<(Word, Zxid)>,
    pub phase: Phase,
    /// The pending acquire or release.
    pub operation: Option<OperationId>,
    /// How often the holder has acquired the lock again without releasing it (`InterProcessMutex.LockData`).
    reentries: u32,
    /// The barrier's `ready` znode existed before this client entered.
    pub(super) was_open: bool,
    /// Retries of the current call.
    pub(super) retries: u8,
    /// Sleeping before a retry.
    pub(super) is_sleeping: bool,
    /// The acquire fails with this error once its znode is deleted.
    pub(super) error: Option<&'static str>,
}

/// The current step of a recipe.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Phase {
    /// Nothing was sent in this session.
    New,
    /// Creating this missing ancestor of the znode.
    CreatingParent(Word),
    Creating,
    /// The create failed with `ConnectionLoss`. Searching the children for the znode.
    Finding,
    Listing,
    /// Watching this path.
    Waiting(Word),
    Held,
    Deleting,
    /// Barrier: checking whether the `ready` znode exists.
    CheckingReady,
    CreatingReady,
    Leaving(LeaveStep),
}

impl Recipe {
    /// The fencing token, while the client believes that it holds the lock.
    pub fn token(&self) -> Option<Zxid> {
        self.znode.as_ref().filter(|_| self.phase == Phase::Held).map(|(_, zxid)| *zxid)
    }

    /// Whether the holder learns of a lost connection or session. `InterProcessMutex` itself does not listen for them.
    pub(super) fn has_listener(&self, config: &Config) -> bool {
        config.has_lock_listener || !matches!(self.kind, RecipeKind::Lock | RecipeKind::ReadLock)
    }

    /// The path whose watch event the client is waiting for.
    pub fn awaited_path(&self) -> Option<&Word> {
        match &self.phase {
            Phase::Waiting(path) | Phase::Leaving(LeaveStep::Waiting(path)) => Some(path),
            _ => None,
        }
    }

    pub(super) fn base_path(&self) -> Word {
        absolute_path(&self.name).into()
    }

    pub(super) fn child_path(&self, name: &str) -> Word {
        format!("{}/{name}", self.base_path()).into()
    }
}

/// The sequence number at the end of a znode's name.
pub fn sequence_number(name: &str) -> &str {
    name.get(name.len().saturating_sub(SEQUENCE_DIGITS)..).unwrap_or(name)
}

/// For a znode of a lock recipe, its name without the client's unique prefix: `lock-0000000003`.
pub fn lock_znode_name(name: &str) -> Option<&str> {
    let number = Some(sequence_number(name)).filter(|number| number.bytes().all(|byte| byte.is_ascii_digit()))?;
    let before = name.strip_suffix(number)?;
    let prefix = LOCK_MARKERS.iter().find_map(|marker| before.strip_suffix(marker))?;
    name.strip_prefix(prefix)
}

/// Replaces the unique prefix of each lock znode in `text` by `…`. Its number counts all nodes, so it would read as the
/// name of another client.
pub fn hide_unique_prefixes(text: &str) -> String {
    let hide = |part: &str| {
        let (id, rest) = part.strip_prefix('c')?.split_once('-')?;
        let (node, number) = id.split_once('.')?;
        let is_lock = LOCK_MARKERS.iter().any(|marker| rest.starts_with(marker));
        (is_lock && node.parse::<u16>().is_ok() && number.parse::<u64>().is_ok()).then(|| format!("…{rest}"))
    };
    text.split_inclusive(['/', ' ']).map(|part| hide(part).unwrap_or_else(|| part.to_owned())).collect()
}

pub(super) fn delete_request(path: Word) -> Request {
    Request::Delete { path, version: None }
}

/// The path that a call deletes, if it is a delete.
fn deleted_path(call: &Call<DataTree>) -> Option<&Word> {
    let Call::Op(txn) = call else { return None };
    let Request::Delete { path, .. } = &*txn.request else { return None };
    Some(path)
}

/// Whether a call creates the znode at `path`.
fn creates(call: &Call<DataTree>, path: &Word) -> bool {
    matches!(call, Call::Op(txn) if matches!(&*txn.request, Request::Create { path: created, .. } if created == path))
}

impl Client {
    pub(super) fn recipe_mut(&mut self, id: u64) -> Option<&mut Recipe> {
        self.recipes.iter_mut().find(|recipe| recipe.id == id)
    }

    /// The prefix that identifies a recipe's znodes. The seeded bug `no_unique_id` leaves it empty.
    fn unique_prefix(&self, id: u64, ctx: &Ctx<'_>) -> String {
        if self.config.bugs.no_unique_id {
            String::new()
        } else {
            format!("c{}.{id}-", ctx.presence().stable_id(ctx.me()))
        }
    }

    pub(super) fn acquire(&mut self, kind: RecipeKind, name: Word, ctx: &mut Ctx<'_>) {
        let operation = ctx.invoke(Operation::Acquire(kind, name.clone()));
        let is_reentrant = matches!(kind, RecipeKind::Lock | RecipeKind::ReadLock);
        let is_held = |recipe: &&mut Recipe| recipe.kind == kind && recipe.name == name && recipe.phase == Phase::Held;
        if is_reentrant && let Some(recipe) = self.recipes.iter_mut().find(is_held) {
            recipe.reentries += 1;
            ctx.note("{0} already holds lock {1} and acquires it again", [ctx.me().into(), name.to_string().into()]);
            ctx.complete(operation, Completion::Ok(recipe.token().map_or(Outcome::Ok, Outcome::Acquired)));
            return;
        }
        let is_cleanup = |recipe: &Recipe| recipe.phase == Phase::Deleting && recipe.operation.is_none();
        if self.recipes.iter().any(|recipe| recipe.name == name && !is_cleanup(recipe)) {
            ctx.complete(operation, Completion::Failed("already held or requested"));
            return;
        }
        // A member always uses the same path, so a background delete would remove its new znode.
        self.recipes
            .retain(|recipe| recipe.name != name || recipe.kind != RecipeKind::Group || kind != RecipeKind::Group);
        let id = operation.number;
        self.recipes.push(Recipe {
            id,
            kind,
            name,
            znode: None,
            phase: Phase::New,
            operation: Some(operation),
            reentries: 0,
            was_open: false,
            retries: 0,
            is_sleeping: false,
            error: None,
        });
        self.use_curator(ctx);
        self.call_with_retry(id, ctx);
    }

    /// Queues the request of the recipe's current phase: for the first time, or as a retry.
    pub(super) fn resume_recipe(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        ctx.cancel_timer(Timer::Recipe(id));
        let is_protected = !self.config.bugs.no_unique_id;
        let Some(recipe) = self.recipe_mut(id) else { return };
        recipe.is_sleeping = false;
        match recipe.phase {
            Phase::New if matches!(recipe.kind, RecipeKind::Barrier(_)) => self.check_ready(id, ctx),
            Phase::CheckingReady => self.check_ready(id, ctx),
            Phase::CreatingReady => self.count_members(id, true, ctx),
            Phase::Leaving(_) => self.start_leave_step(id, LeaveStep::Listing, ctx),
            Phase::Creating | Phase::Finding if is_protected && recipe.kind != RecipeKind::Group => {
                (recipe.phase, recipe.znode) = (Phase::Finding, None);
                self.list_children(id, ctx);
            }
            Phase::New | Phase::CreatingParent(_) | Phase::Creating | Phase::Finding => self.create_znode(id, ctx),
            Phase::Listing | Phase::Waiting(_) => self.list_children(id, ctx),
            // Its znode may have been deleted meanwhile (`LeaderLatch.handleStateChange`).
            Phase::Held if recipe.kind == RecipeKind::LeaderLatch => self.list_children(id, ctx),
            Phase::Held => {}
            Phase::Deleting => self.delete_znode(id, ctx),
        }
    }

    /// The request that creates the recipe's znode; None for a queue.
    fn create_request(&self, id: u64, ctx: &Ctx<'_>) -> Option<Request> {
        let prefix = self.unique_prefix(id, ctx);
        let recipe = self.recipes.iter().find(|recipe| recipe.id == id)?;
        let (name, is_sequential) = match recipe.kind {
            RecipeKind::Queue => return None,
            RecipeKind::Group => (crate::ZooKeeper::roster(&self.config).name(ctx.me()).to_owned(), false),
            RecipeKind::ReadLock => (format!("{prefix}share-"), true),
            RecipeKind::Lock | RecipeKind::LeaderLatch | RecipeKind::Barrier(_) => (format!("{prefix}lock-"), true),
        };
        Some(Request::create_with(recipe.child_path(&name), "".into(), CreateMode::Ephemeral, is_sequential))
    }

    fn create_znode(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        let request = self.create_request(id, ctx);
        let Some(recipe) = self.recipe_mut(id) else { return };
        (recipe.phase, recipe.znode) = (Phase::Creating, None);
        match request {
            Some(request) => self.submit(request, Origin::Recipe(id), ctx),
            None => self.list_children(id, ctx),
        }
    }

    fn create_parent(&mut self, id: u64, path: Word, ctx: &mut Ctx<'_>) {
        let Some(recipe) = self.recipe_mut(id) else { return };
        (recipe.phase, recipe.znode) = (Phase::CreatingParent(path.clone()), None);
        self.submit(Request::create(&path, "", CreateMode::Container), Origin::Recipe(id), ctx);
    }

    fn list_children(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        let (watches_all, ignores_suspended) = (self.config.watches_all, self.config.ignores_suspended);
        let Some(recipe) = self.recipe_mut(id) else { return };
        // A latch that kept leading while it was suspended also does so during the check.
        let keeps_leading = recipe.phase == Phase::Held && ignores_suspended;
        if !keeps_leading && !matches!(recipe.phase, Phase::Finding | Phase::Deleting) {
            recipe.phase = Phase::Listing;
        }
        let sets_watch = match recipe.kind {
            RecipeKind::Queue => true,
            RecipeKind::Barrier(_) => false,
            _ => watches_all,
        };
        let request = Request::children(recipe.base_path(), sets_watch && recipe.phase != Phase::Deleting);
        self.submit(request, Origin::Recipe(id), ctx);
    }

    pub(super) fn on_recipe_reply(
        &mut self,
        id: u64,
        call: &Call<DataTree>,
        response: Response,
        zxid: Zxid,
        ctx: &mut Ctx<'_>,
    ) {
        if response == Response::Refused(ErrorCode::SessionExpired) {
            self.on_recipe_error(id, "SessionExpired", ctx);
            return;
        }
        let (prefix, session) = (self.unique_prefix(id, ctx), self.session.id);
        let Some(recipe) = self.recipe_mut(id) else { return };
        recipe.retries = 0;
        let base_path = recipe.base_path();
        let deleted = deleted_path(call);
        let is_other_znode = |(own, _): &(Word, Zxid)| deleted.is_some_and(|path| path != own);
        match (recipe.phase.clone(), response) {
            (Phase::Leaving(step), response) => self.on_leave_reply(id, step, response, ctx),
            (Phase::CheckingReady, response @ (Response::Stat(_) | Response::Refused(ErrorCode::NoNode))) => {
                recipe.was_open = matches!(response, Response::Stat(_));
                self.create_znode(id, ctx);
            }
            (Phase::CreatingReady, Response::Created(_) | Response::Refused(ErrorCode::NodeExists)) => {
                self.on_acquired(id, ctx);
            }
            // The client gave up on a barrier while it was opening it.
            (Phase::Deleting, _) if creates(call, &recipe.ready_path()) => self.delete_znode(id, ctx),
            // The release began while a duplicate was being deleted, so the recipe's own znode is still there.
            (Phase::Deleting, _) if recipe.znode.as_ref().is_some_and(is_other_znode) => self.delete_znode(id, ctx),
            // That znode expired with an earlier session, but the recipe may have another one.
            (Phase::Deleting, Response::Refused(ErrorCode::NoNode))
                if deleted.is_some() && recipe.kind != RecipeKind::Group =>
            {
                self.on_delete_reply(id, Response::Done, ctx);
            }
            (Phase::Deleting, response) => self.on_delete_reply(id, response, ctx),
            (Phase::CreatingParent(path), Response::Refused(ErrorCode::NoNode)) => {
                self.create_parent(id, parent(&path).into(), ctx);
            }
            (Phase::CreatingParent(_), Response::Created(_) | Response::Refused(ErrorCode::NodeExists)) => {
                self.create_znode(id, ctx);
            }
            (Phase::Creating, Response::Created(path)) => {
                recipe.znode = Some((path, zxid));
                if recipe.kind == RecipeKind::Group { self.on_acquired(id, ctx) } else { self.list_children(id, ctx) }
            }
            (Phase::Creating | Phase::Listing | Phase::Finding | Phase::Held, Response::Refused(ErrorCode::NoNode)) => {
                self.create_parent(id, base_path, ctx);
            }
            (Phase::Finding, Response::Children(names)) => match names.iter().rfind(|name| name.starts_with(&prefix)) {
                Some(name) => {
                    let path = recipe.child_path(name);
                    recipe.znode = Some((path.clone(), zxid));
                    self.submit(Request::Exists { path, watch: false }, Origin::Recipe(id), ctx);
                }
                None => self.create_znode(id, ctx),
            },
            // The znode belongs to an expired session (`ProtectedMode.validateFoundNode`).
            (Phase::Finding, Response::Stat(stat)) if stat.ephemeral_owner != session => self.create_znode(id, ctx),
            (Phase::Finding, Response::Stat(stat)) => {
                if let Some((_, zxid)) = &mut recipe.znode {
                    *zxid = Zxid::from_u64(stat.czxid);
                }
                recipe.phase = Phase::Listing;
                self.list_children(id, ctx);
            }
            (Phase::Listing | Phase::Held, Response::Children(names)) => self.on_children(id, names, ctx),
            // A duplicate was deleted, or the predecessor or queue item is already gone.
            (Phase::Listing | Phase::Held, Response::Done)
            | (Phase::Waiting(_), Response::Refused(ErrorCode::NoNode)) => {
                self.list_children(id, ctx);
            }
            // The queue item was deleted by this client.
            (Phase::Waiting(_), Response::Done) => self.on_acquired(id, ctx),
            // A latch that lost its session tries again on the next connection.
            (_, Response::Refused(_)) if recipe.operation.is_none() => recipe.phase = Phase::New,
            (_, Response::Refused(error)) => self.finish_recipe(id, Completion::Failed(error.name()), ctx),
            _ => {}
        }
    }

    /// Decides from the list of children whether the client holds the lock or has to wait.
    fn on_children(&mut self, id: u64, mut names: Vec<Word>, ctx: &mut Ctx<'_>) {
        names.sort_by(|one, other| sequence_number(one).cmp(sequence_number(other)));
        let (watches_all, prefix) = (self.config.watches_all, self.unique_prefix(id, ctx));
        let Some(recipe) = self.recipe_mut(id) else { return };
        let (kind, base_path) = (recipe.kind, recipe.base_path());
        if kind == RecipeKind::Queue {
            recipe.phase = Phase::Waiting(base_path);
            if let Some(oldest) = names.first().map(|name| recipe.child_path(name)) {
                self.submit(delete_request(oldest), Origin::Recipe(id), ctx);
            }
            return;
        }
        let own_name = recipe.znode.as_ref().and_then(|(path, _)| path.rsplit('/').next());
        let Some(position) = names.iter().position(|name| Some(&**name) == own_name) else {
            // Another client deleted the znode, or the session has expired.
            self.create_znode(id, ctx);
            return;
        };
        // A duplicate comes from an expired session, or from a create that was applied after its connection was lost.
        let duplicate = names.iter().find(|name| Some(&***name) != own_name && name.starts_with(&prefix));
        if let Some(path) = duplicate.filter(|_| !prefix.is_empty()).map(|name| recipe.child_path(name)) {
            self.submit(delete_request(path), Origin::Recipe(id), ctx);
            return;
        }
        let blocker = match kind {
            RecipeKind::Barrier(count) => return self.count_members(id, names.len() >= count as usize, ctx),
            RecipeKind::ReadLock => names[..position].iter().rfind(|name| !name.contains("share-")),
            _ => names[..position].last(),
        };
        match blocker {
            None if recipe.phase == Phase::Held => {}
            None => self.on_acquired(id, ctx),
            Some(_) if watches_all => recipe.phase = Phase::Waiting(base_path),
            Some(predecessor) => {
                let path = recipe.child_path(predecessor);
                recipe.phase = Phase::Waiting(path.clone());
                // Unlike `exists`, this leaves no watch behind if the predecessor is already gone.
                self.submit(Request::Get { path, watch: true }, Origin::Recipe(id), ctx);
            }
        }
    }

    pub(super) fn on_acquired(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        let Some(recipe) = self.recipe_mut(id) else { return };
        recipe.phase = Phase::Held;
        let (kind, name, operation) = (recipe.kind, recipe.name.to_string(), recipe.operation.take());
        let outcome = recipe.token().map_or(Outcome::Ok, Outcome::Acquired);
        let note = match kind {
            RecipeKind::Lock => "{0} acquires lock {1}: its znode has the lowest sequence number",
            RecipeKind::ReadLock => "{0} acquires read lock {1}: no writer is ahead of it",
            RecipeKind::LeaderLatch => "{0} becomes the leader of {1}: its znode has the lowest sequence number",
            RecipeKind::Barrier(_) => "{0} passes barrier {1}: all participants have arrived",
            RecipeKind::Group => "{0} joins group {1} with an ephemeral znode",
            RecipeKind::Queue => "{0} takes the oldest item from queue {1}",
        };
        ctx.note(note, [ctx.me().into(), name.clone().into()]);
        match kind {
            RecipeKind::Lock => ctx.mark_as(config::LOCK_ACQUIRED, "lock {0} acquired", [name.into()]),
            RecipeKind::ReadLock => ctx.mark_as(config::LOCK_ACQUIRED, "read lock {0} acquired", [name.into()]),
            RecipeKind::LeaderLatch => ctx.mark_as(config::LOCK_ACQUIRED, "leader latch {0} acquired", [name.into()]),
            RecipeKind::Queue => self.recipes.retain(|recipe| recipe.id != id),
            RecipeKind::Barrier(_) | RecipeKind::Group => {}
        }
        if let Some(operation) = operation {
            ctx.complete(operation, Completion::Ok(outcome));
        }
    }

    /// Wakes the recipes that watch `path`. One with a pending request is skipped, because its reply will reflect the
    /// change.
    pub(super) fn wake_recipes(&mut self, path: &Word, ctx: &mut Ctx<'_>) {
        for id in self.idle_recipes(|recipe| recipe.awaited_path() == Some(path)) {
            self.resume_recipe(id, ctx);
        }
    }

    /// Releases a lock, or stops waiting for it. Completes when the znode is deleted or the retries are used up.
    /// A lock stays held until every acquire has been released.
    pub(super) fn release(&mut self, name: &Word, operation: Operation, ctx: &mut Ctx<'_>) {
        let operation = ctx.invoke(operation);
        let is_active =
            |recipe: &&mut Recipe| recipe.name == *name && !matches!(recipe.phase, Phase::Deleting | Phase::Leaving(_));
        let Some(recipe) = self.recipes.iter_mut().find(is_active) else {
            ctx.complete(operation, Completion::Failed("not held or requested"));
            return;
        };
        if recipe.reentries > 0 {
            recipe.reentries -= 1;
            let args = [ctx.me().into(), name.to_string().into()];
            ctx.note("{0} keeps lock {1}: it has acquired it more often than it has released it", args);
            ctx.complete(operation, Completion::Ok(Outcome::Ok));
            return;
        }
        let template = match (recipe.kind, &recipe.phase) {
            (RecipeKind::Lock | RecipeKind::ReadLock, Phase::Held) => "lock {0} released",
            (RecipeKind::LeaderLatch, Phase::Held) => "leader latch {0} released",
            (RecipeKind::Group, _) => "left group {0}",
            (RecipeKind::Barrier(_), _) => "leaving barrier {0}",
            _ => "stopped waiting for {0}",
        };
        let (id, is_new) = (recipe.id, recipe.phase == Phase::New);
        let has_entered = matches!(recipe.kind, RecipeKind::Barrier(_)) && recipe.phase == Phase::Held;
        let phase = if has_entered { Phase::Leaving(LeaveStep::Listing) } else { Phase::Deleting };
        (recipe.phase, recipe.retries, recipe.is_sleeping) = (phase, 0, false);
        if let Some(acquire) = recipe.operation.replace(operation) {
            ctx.complete(acquire, Completion::Failed("cancelled"));
        }
        ctx.mark_as(config::LOCK_RELEASED, template, [name.to_string().into()]);
        // A pending read no longer matters, but a pending write may create the znode.
        self.queue.retain(|packet| packet.origin != Origin::Recipe(id) || packet.call.is_write());
        if is_new {
            self.finish_recipe(id, Completion::Ok(Outcome::Ok), ctx);
        } else if !self.is_pending(Origin::Recipe(id)) {
            self.call_with_retry(id, ctx);
        }
    }

    fn delete_znode(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        let Some(recipe) = self.recipes.iter().find(|recipe| recipe.id == id) else { return };
        if let Some((path, _)) = &recipe.znode {
            return self.submit(delete_request(path.clone()), Origin::Recipe(id), ctx);
        }
        let request = match self.create_request(id, ctx) {
            Some(Request::Create { path, .. }) if recipe.kind == RecipeKind::Group => delete_request(path),
            // An earlier create may still be in flight. A second one is ordered after it; then both are listed and
            // deleted.
            Some(create) if !self.config.bugs.no_unique_id => create,
            _ => return self.finish_recipe(id, Completion::Ok(Outcome::Ok), ctx),
        };
        self.submit(request, Origin::Recipe(id), ctx);
    }

    fn on_delete_reply(&mut self, id: u64, response: Response, ctx: &mut Ctx<'_>) {
        let prefix = self.unique_prefix(id, ctx);
        let Some(recipe) = self.recipe_mut(id) else { return };
        match &response {
            Response::Created(path) if parent(path) == &*recipe.base_path() => {
                if recipe.kind == RecipeKind::Group {
                    self.delete_znode(id, ctx)
                } else {
                    self.list_children(id, ctx)
                }
            }
            Response::Children(names) if let Some(name) = names.iter().find(|name| name.starts_with(&prefix)) => {
                let path = recipe.child_path(name);
                self.submit(delete_request(path), Origin::Recipe(id), ctx);
            }
            Response::Done if recipe.znode.is_none() => self.list_children(id, ctx),
            _ => self.finish_recipe(id, Completion::Ok(Outcome::Ok), ctx),
        }
    }

    /// Removes the recipe and completes its operation. An earlier error takes precedence over `completion`.
    pub(super) fn finish_recipe(&mut self, id: u64, completion: Completion<Outcome>, ctx: &mut Ctx<'_>) {
        let Some(index) = self.recipes.iter().position(|recipe| recipe.id == id) else { return };
        let Recipe { operation, error, .. } = self.recipes.remove(index);
        ctx.cancel_timer(Timer::Recipe(id));
        if let Some(operation) = operation {
            ctx.complete(operation, error.map_or(completion, Completion::Failed));
        }
    }
}

impl fmt::Display for RecipeKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            RecipeKind::Lock => f.write_str("lock"),
            RecipeKind::ReadLock => f.write_str("share"),
            RecipeKind::LeaderLatch => f.write_str("lead"),
            RecipeKind::Barrier(count) => write!(f, "meet {count}"),
            RecipeKind::Group => f.write_str("join"),
            RecipeKind::Queue => f.write_str("take"),
        }
    }
}
