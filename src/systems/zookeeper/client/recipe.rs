//! Recipes. A client that wants a lock creates an ephemeral sequential znode. The lowest sequence number holds the lock, and every
//! other client watches its predecessor. The other recipes are variations of this.

use std::fmt;

use machines::key_value::Word;
use sim::{Completion, OperationId};
use zab::Zxid;

use super::Client;
use super::queue::Origin;
use crate::input::absolute;
use crate::tree::{Body, Life, Refusal, Request, parent};
use crate::{Ctx, Operation, Outcome, Timer, config};

/// The length of a sequential znode's suffix.
const SEQUENCE_DIGITS: usize = 10;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Kind {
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

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Recipe {
    /// Part of the znode's name, so that the client can recognize it (Curator's protection).
    pub id: u64,
    pub kind: Kind,
    pub name: Word,
    /// The path of this client's znode, and the zxid that created it.
    pub znode: Option<(Word, Zxid)>,
    pub phase: Phase,
    /// The pending acquire or release.
    pub operation: Option<OperationId>,
    /// Retries of the current call.
    pub(super) retries: u8,
    /// Sleeping before a retry.
    pub(super) is_sleeping: bool,
    /// The acquire fails with this error once its znode is deleted.
    pub(super) error: Option<&'static str>,
}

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
}

impl Recipe {
    /// The fencing token, while the client believes that it holds the lock.
    pub fn token(&self) -> Option<Zxid> {
        self.znode.as_ref().filter(|_| self.phase == Phase::Held).map(|(_, zxid)| *zxid)
    }

    fn base_path(&self) -> Word {
        absolute(&self.name).into()
    }

    fn child(&self, name: &str) -> Word {
        format!("{}/{name}", self.base_path()).into()
    }
}

/// The sequence number at the end of a znode's name.
pub fn sequence_number(name: &str) -> &str {
    name.get(name.len().saturating_sub(SEQUENCE_DIGITS)..).unwrap_or(name)
}

fn delete(path: Word) -> Request {
    Request::Delete { path, version: None }
}

impl Client {
    pub(super) fn recipe(&mut self, id: u64) -> Option<&mut Recipe> {
        self.recipes.iter_mut().find(|recipe| recipe.id == id)
    }

    /// The prefix that identifies a recipe's znodes. The seeded bug `no_unique_id` leaves it empty.
    fn unique_prefix(&self, id: u64, ctx: &Ctx<'_>) -> String {
        if self.config.flaws.no_unique_id { String::new() } else { format!("c{}.{id}-", ctx.me().0) }
    }

    fn member_name(&self, ctx: &Ctx<'_>) -> String {
        format!("c{}", ctx.me().0 - self.config.zab.server_count() + 1)
    }

    pub(super) fn acquire(&mut self, kind: Kind, name: Word, ctx: &mut Ctx<'_>) {
        let operation = ctx.invoke(Operation::Acquire(kind, name.clone()));
        let is_cleanup = |recipe: &Recipe| recipe.phase == Phase::Deleting && recipe.operation.is_none();
        if self.recipes.iter().any(|recipe| recipe.name == name && !is_cleanup(recipe)) {
            ctx.complete(operation, Completion::Failed("already held or requested"));
            return;
        }
        // A member always uses the same path, so a background delete would remove its new znode.
        self.recipes.retain(|recipe| recipe.name != name || recipe.kind != Kind::Group || kind != Kind::Group);
        let (id, operation) = (operation.number, Some(operation));
        let (phase, znode, error) = (Phase::New, None, None);
        self.recipes.push(Recipe { id, kind, name, znode, phase, operation, retries: 0, is_sleeping: false, error });
        self.use_curator(ctx);
        self.call_with_retry(id, ctx);
    }

    /// Queues the request of the recipe's current phase: for the first time, or as a retry.
    pub(super) fn resume_recipe(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        ctx.cancel_timer(Timer::Recipe(id));
        let is_protected = !self.config.flaws.no_unique_id;
        let Some(recipe) = self.recipe(id) else { return };
        recipe.is_sleeping = false;
        match recipe.phase {
            Phase::Creating | Phase::Finding if is_protected && recipe.kind != Kind::Group => {
                (recipe.phase, recipe.znode) = (Phase::Finding, None);
                self.list_children(id, ctx);
            }
            Phase::New | Phase::CreatingParent(_) | Phase::Creating | Phase::Finding => self.create_znode(id, ctx),
            Phase::Listing | Phase::Waiting(_) => self.list_children(id, ctx),
            Phase::Held => {}
            Phase::Deleting => self.delete_znode(id, ctx),
        }
    }

    /// The request that creates the recipe's znode; None for a queue.
    fn create_request(&mut self, id: u64, ctx: &Ctx<'_>) -> Option<Request> {
        let (prefix, member) = (self.unique_prefix(id, ctx), self.member_name(ctx));
        let recipe = self.recipe(id)?;
        let (name, is_sequential) = match recipe.kind {
            Kind::Queue => return None,
            Kind::Group => (member, false),
            Kind::ReadLock => (format!("{prefix}share-"), true),
            Kind::Lock | Kind::LeaderLatch | Kind::Barrier(_) => (format!("{prefix}lock-"), true),
        };
        Some(Request::Create { path: recipe.child(&name), data: "".into(), life: Life::Ephemeral, is_sequential })
    }

    fn create_znode(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        let request = self.create_request(id, ctx);
        let Some(recipe) = self.recipe(id) else { return };
        (recipe.phase, recipe.znode) = (Phase::Creating, None);
        match request {
            Some(request) => self.submit(request, Origin::Recipe(id), ctx),
            None => self.list_children(id, ctx),
        }
    }

    fn create_parent(&mut self, id: u64, path: Word, ctx: &mut Ctx<'_>) {
        let Some(recipe) = self.recipe(id) else { return };
        (recipe.phase, recipe.znode) = (Phase::CreatingParent(path.clone()), None);
        self.submit(Request::create(&path, "", Life::Container), Origin::Recipe(id), ctx);
    }

    fn list_children(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        let watches_all = self.config.watches_all;
        let Some(recipe) = self.recipe(id) else { return };
        if !matches!(recipe.phase, Phase::Finding | Phase::Deleting) {
            recipe.phase = Phase::Listing;
        }
        let watches = watches_all || matches!(recipe.kind, Kind::Barrier(_) | Kind::Queue);
        let request = Request::Children { path: recipe.base_path(), watch: watches && recipe.phase != Phase::Deleting };
        self.submit(request, Origin::Recipe(id), ctx);
    }

    pub(super) fn on_recipe_reply(&mut self, id: u64, answer: Body, at: Zxid, ctx: &mut Ctx<'_>) {
        if answer == Body::Refused(Refusal::SessionExpired) {
            self.on_recipe_error(id, "SessionExpired", ctx);
            return;
        }
        let (prefix, session) = (self.unique_prefix(id, ctx), self.session.id);
        let Some(recipe) = self.recipe(id) else { return };
        recipe.retries = 0;
        let base_path = recipe.base_path();
        match (recipe.phase.clone(), answer) {
            (Phase::Deleting, answer) => self.on_delete_reply(id, answer, ctx),
            (Phase::CreatingParent(path), Body::Refused(Refusal::NoNode)) => {
                self.create_parent(id, parent(&path).into(), ctx);
            }
            (Phase::CreatingParent(_), Body::Created(_) | Body::Refused(Refusal::NodeExists)) => {
                self.create_znode(id, ctx);
            }
            (Phase::Creating, Body::Created(path)) => {
                recipe.znode = Some((path, at));
                if recipe.kind == Kind::Group { self.on_acquired(id, ctx) } else { self.list_children(id, ctx) }
            }
            (Phase::Creating | Phase::Listing | Phase::Finding, Body::Refused(Refusal::NoNode)) => {
                self.create_parent(id, base_path, ctx);
            }
            (Phase::Finding, Body::Children(names)) => match names.iter().rfind(|name| name.starts_with(&prefix)) {
                Some(name) => {
                    let path = recipe.child(name);
                    recipe.znode = Some((path.clone(), at));
                    self.submit(Request::Exists { path, watch: false }, Origin::Recipe(id), ctx);
                }
                None => self.create_znode(id, ctx),
            },
            // The znode belongs to an expired session (`ProtectedMode.validateFoundNode`).
            (Phase::Finding, Body::Stat(stat)) if stat.owner != session => self.create_znode(id, ctx),
            (Phase::Finding, Body::Stat(stat)) => {
                if let Some((_, zxid)) = &mut recipe.znode {
                    *zxid = Zxid::from_u64(stat.created);
                }
                recipe.phase = Phase::Listing;
                self.list_children(id, ctx);
            }
            (Phase::Listing, Body::Children(names)) => self.on_children(id, names, ctx),
            // A duplicate was deleted, or the predecessor or queue item is already gone.
            (Phase::Listing, Body::Done) | (Phase::Waiting(_), Body::Refused(Refusal::NoNode)) => {
                self.list_children(id, ctx);
            }
            // The queue item was deleted by this client.
            (Phase::Waiting(_), Body::Done) => self.on_acquired(id, ctx),
            // A latch that lost its session tries again on the next connection.
            (_, Body::Refused(_)) if recipe.operation.is_none() => recipe.phase = Phase::New,
            (_, Body::Refused(why)) => self.finish_recipe(id, Completion::Failed(why.words()), ctx),
            _ => {}
        }
    }

    /// Decides from the list of children whether the client holds the lock or has to wait.
    fn on_children(&mut self, id: u64, mut names: Vec<Word>, ctx: &mut Ctx<'_>) {
        names.sort_by(|one, other| sequence_number(one).cmp(sequence_number(other)));
        let (watches_all, prefix) = (self.config.watches_all, self.unique_prefix(id, ctx));
        let Some(recipe) = self.recipe(id) else { return };
        let (kind, base_path) = (recipe.kind, recipe.base_path());
        if kind == Kind::Queue {
            recipe.phase = Phase::Waiting(base_path);
            if let Some(oldest) = names.first().map(|name| recipe.child(name)) {
                self.submit(delete(oldest), Origin::Recipe(id), ctx);
            }
            return;
        }
        let own = recipe.znode.as_ref().and_then(|(path, _)| path.rsplit('/').next());
        let Some(position) = names.iter().position(|name| Some(&**name) == own) else {
            // Another client deleted the znode, or the session has expired.
            self.create_znode(id, ctx);
            return;
        };
        // A duplicate comes from an expired session, or from a create that was applied after its connection was lost.
        let duplicate = names.iter().find(|name| Some(&***name) != own && name.starts_with(&prefix));
        if let Some(path) = duplicate.filter(|_| !prefix.is_empty()).map(|name| recipe.child(name)) {
            self.submit(delete(path), Origin::Recipe(id), ctx);
            return;
        }
        let blocker = match kind {
            Kind::Barrier(count) if names.len() < count as usize => Some(&base_path),
            Kind::Barrier(_) => None,
            Kind::ReadLock => names[..position].iter().rfind(|name| !name.contains("share-")),
            _ => names[..position].last(),
        };
        match blocker {
            None => self.on_acquired(id, ctx),
            Some(_) if watches_all || matches!(kind, Kind::Barrier(_)) => recipe.phase = Phase::Waiting(base_path),
            Some(predecessor) => {
                let path = recipe.child(predecessor);
                recipe.phase = Phase::Waiting(path.clone());
                self.submit(Request::Exists { path, watch: true }, Origin::Recipe(id), ctx);
            }
        }
    }

    fn on_acquired(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        let Some(recipe) = self.recipe(id) else { return };
        recipe.phase = Phase::Held;
        let (kind, name, operation) = (recipe.kind, recipe.name.to_string(), recipe.operation.take());
        let outcome = recipe.token().map_or(Outcome::Ok, Outcome::Acquired);
        let note = match kind {
            Kind::Lock => "{0} acquires lock {1}: its znode has the lowest sequence number",
            Kind::ReadLock => "{0} acquires read lock {1}: no writer is ahead of it",
            Kind::LeaderLatch => "{0} becomes the leader of {1}: its znode has the lowest sequence number",
            Kind::Barrier(_) => "{0} passes barrier {1}: all participants have arrived",
            Kind::Group => "{0} joins group {1} with an ephemeral znode",
            Kind::Queue => "{0} takes the oldest item from queue {1}",
        };
        ctx.note(note, [ctx.me().into(), name.clone().into()]);
        match kind {
            Kind::Lock => ctx.mark_as(config::ACQUIRED, "lock {0} acquired", [name.into()]),
            Kind::ReadLock => ctx.mark_as(config::ACQUIRED, "read lock {0} acquired", [name.into()]),
            Kind::LeaderLatch => ctx.mark_as(config::ACQUIRED, "leader latch {0} acquired", [name.into()]),
            Kind::Queue => self.recipes.retain(|recipe| recipe.id != id),
            Kind::Barrier(_) | Kind::Group => {}
        }
        if let Some(operation) = operation {
            ctx.complete(operation, Completion::Ok(outcome));
        }
    }

    /// Wakes the recipes that watch `path`. One with a pending request is skipped, because its reply will reflect the change.
    pub(super) fn wake_recipes(&mut self, path: &Word, ctx: &mut Ctx<'_>) {
        for id in self.idle_recipes(|recipe| matches!(&recipe.phase, Phase::Waiting(watched) if watched == path)) {
            self.list_children(id, ctx);
        }
    }

    /// Releases a lock, or stops waiting for it. Completes when the znode is deleted or the retries are used up.
    pub(super) fn release(&mut self, name: &Word, ctx: &mut Ctx<'_>) {
        let operation = ctx.invoke(Operation::Release(name.clone()));
        let is_active = |recipe: &&mut Recipe| recipe.name == *name && recipe.phase != Phase::Deleting;
        let Some(recipe) = self.recipes.iter_mut().find(is_active) else {
            ctx.complete(operation, Completion::Failed("not held or requested"));
            return;
        };
        let template = match (recipe.kind, &recipe.phase) {
            (Kind::Lock | Kind::ReadLock, Phase::Held) => "lock {0} released",
            (Kind::LeaderLatch, Phase::Held) => "leader latch {0} released",
            (Kind::Group, _) => "left group {0}",
            (Kind::Barrier(_), _) => "left barrier {0}",
            _ => "stopped waiting for {0}",
        };
        let (id, is_new) = (recipe.id, recipe.phase == Phase::New);
        (recipe.phase, recipe.retries, recipe.is_sleeping) = (Phase::Deleting, 0, false);
        if let Some(acquire) = recipe.operation.replace(operation) {
            ctx.complete(acquire, Completion::Failed("cancelled"));
        }
        ctx.mark_as(config::RELEASED, template, [name.to_string().into()]);
        // A pending read no longer matters, but a pending write may create the znode.
        self.queue.retain(|packet| packet.origin != Origin::Recipe(id) || packet.call.is_write());
        if is_new {
            self.finish_recipe(id, Completion::Ok(Outcome::Ok), ctx);
        } else if !self.is_pending(Origin::Recipe(id)) {
            self.call_with_retry(id, ctx);
        }
    }

    fn delete_znode(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        let (create, member) = (self.create_request(id, ctx), self.member_name(ctx));
        let is_protected = !self.config.flaws.no_unique_id;
        let Some(recipe) = self.recipe(id) else { return };
        let request = match (&recipe.znode, create) {
            (Some((path, _)), _) => delete(path.clone()),
            (None, _) if recipe.kind == Kind::Group => delete(recipe.child(&member)),
            // An earlier create may still be in flight. A second one is ordered after it; then both are listed and deleted.
            (None, Some(create)) if is_protected => create,
            _ => return self.finish_recipe(id, Completion::Ok(Outcome::Ok), ctx),
        };
        self.submit(request, Origin::Recipe(id), ctx);
    }

    fn on_delete_reply(&mut self, id: u64, answer: Body, ctx: &mut Ctx<'_>) {
        let prefix = self.unique_prefix(id, ctx);
        let Some(recipe) = self.recipe(id) else { return };
        match &answer {
            Body::Created(path) if parent(path) == &*recipe.base_path() => {
                if recipe.kind == Kind::Group {
                    self.delete_znode(id, ctx)
                } else {
                    self.list_children(id, ctx)
                }
            }
            Body::Children(names) if let Some(name) = names.iter().find(|name| name.starts_with(&prefix)) => {
                let path = recipe.child(name);
                self.submit(delete(path), Origin::Recipe(id), ctx);
            }
            Body::Done if recipe.znode.is_none() => self.list_children(id, ctx),
            _ => self.finish_recipe(id, Completion::Ok(Outcome::Ok), ctx),
        }
    }

    /// Removes the recipe and completes its operation. An earlier error takes precedence over `completion`.
    fn finish_recipe(&mut self, id: u64, completion: Completion<Outcome>, ctx: &mut Ctx<'_>) {
        let Some(index) = self.recipes.iter().position(|recipe| recipe.id == id) else { return };
        let Recipe { operation, error, .. } = self.recipes.remove(index);
        ctx.cancel_timer(Timer::Recipe(id));
        if let Some(operation) = operation {
            ctx.complete(operation, error.map_or(completion, Completion::Failed));
        }
    }
}

impl fmt::Display for Kind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Kind::Lock => f.write_str("lock"),
            Kind::ReadLock => f.write_str("share"),
            Kind::LeaderLatch => f.write_str("lead"),
            Kind::Barrier(count) => write!(f, "meet {count}"),
            Kind::Group => f.write_str("join"),
            Kind::Queue => f.write_str("take"),
        }
    }
}
