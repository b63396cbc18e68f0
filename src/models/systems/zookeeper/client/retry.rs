//! Curator's handling of a lost connection and a lost session.
//!
//! A blocking call first waits for a connection, then retries by `ExponentialBackoffRetry(1000, 3)`, and finally fails
//! (`RetryLoop.callWithRetry`). A leader latch and a guaranteed delete run in the background and resume on every
//! reconnect.
//!
//! Nothing here queues a request directly after a failure: it sets `Timer::Recipe` or waits for the next connection.

use sim::{Completion, Span};

use super::Client;
use super::queue::Origin;
use super::recipe::{Phase, Recipe, RecipeKind};
use crate::{Ctx, Timer};

/// How long a blocking call waits for a connection (`CuratorFrameworkFactory.DEFAULT_CONNECTION_TIMEOUT_MS`).
const CONNECTION_TIMEOUT: Span = Span::seconds(15);
const BASE_SLEEP: Span = Span::seconds(1);
const MAX_RETRIES: u8 = 3;

impl Recipe {
    fn is_background(&self) -> bool {
        if self.phase == Phase::Deleting { self.operation.is_none() } else { self.kind == RecipeKind::LeaderLatch }
    }
}

impl Client {
    pub(super) fn use_curator(&mut self, ctx: &mut Ctx<'_>) {
        if !std::mem::replace(&mut self.uses_curator, true) {
            self.start_session_timer(ctx);
        }
    }

    fn start_session_timer(&self, ctx: &mut Ctx<'_>) {
        if let Some(since) = self.session.suspended_at.filter(|_| self.uses_curator) {
            ctx.set_timer(Timer::SessionLost, (since + self.session.timeout).since(ctx.monotonic()));
        }
    }

    /// Starts a recipe's next call, at once if connected (`internalBlockUntilConnectedOrTimedOut`).
    pub(super) fn call_with_retry(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        if self.session.is_connected() {
            self.resume_recipe(id, ctx);
        } else {
            self.await_connection(id, ctx);
            self.open_handle(ctx);
        }
    }

    fn await_connection(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        if self.recipe_mut(id).is_some_and(|recipe| !recipe.is_background()) {
            ctx.set_timer(Timer::Recipe(id), CONNECTION_TIMEOUT);
        }
    }

    /// Handles Curator's SUSPENDED. The `Disconnected` event also wakes every recipe that is blocked on a watch.
    pub(super) fn on_suspended(&mut self, ctx: &mut Ctx<'_>) {
        self.start_session_timer(ctx);
        let waiting = self.idle_recipes(|recipe| recipe.awaited_path().is_some());
        for id in waiting {
            let Some(recipe) = self.recipe_mut(id) else { continue };
            if let RecipeKind::Barrier(_) = recipe.kind {
                // `DistributedDoubleBarrier` does not wait again after a disconnection.
                recipe.phase = Phase::Deleting;
                if let Some(operation) = recipe.operation.take() {
                    ctx.complete(operation, Completion::Failed("ConnectionLoss"));
                }
            } else {
                recipe.phase = Phase::Listing;
                self.await_connection(id, ctx);
            }
        }
    }

    /// Handles Curator's RECONNECTED: every idle recipe sends the request of its current phase.
    pub(super) fn resume_recipes(&mut self, ctx: &mut Ctx<'_>) {
        for id in self.idle_recipes(|_| true) {
            self.resume_recipe(id, ctx);
        }
    }

    /// The recipes that match `filter`, have no request in the queue, and are not sleeping before a retry.
    pub(super) fn idle_recipes(&self, filter: impl Fn(&Recipe) -> bool) -> Vec<u64> {
        let is_idle = |recipe: &&Recipe| !recipe.is_sleeping && !self.is_pending(Origin::Recipe(recipe.id));
        self.recipes.iter().filter(is_idle).filter(|recipe| filter(recipe)).map(|recipe| recipe.id).collect()
    }

    /// Handles Curator's LOST. Locks and memberships are gone. Waiters start again with a new znode
    /// (`LockInternals.attemptLock`), and so does a leader latch (`LeaderLatch.reset`). A holder without a listener
    /// still believes that it has its lock.
    pub(super) fn on_session_lost(&mut self) {
        let is_unaware = |recipe: &Recipe| recipe.phase == Phase::Held && !recipe.has_listener(&self.config);
        self.recipes.retain(|recipe| {
            recipe.phase != Phase::Held || recipe.kind == RecipeKind::LeaderLatch || is_unaware(recipe)
        });

        let is_acquiring =
            |recipe: &&mut Recipe| !is_unaware(recipe) && !matches!(recipe.phase, Phase::Deleting | Phase::Leaving(_));
        for recipe in self.recipes.iter_mut().filter(is_acquiring) {
            (recipe.phase, recipe.znode) = (Phase::New, None);
        }
    }

    /// A recipe's request failed with `ConnectionLoss` or `SessionExpired` (`RetryLoopImpl.takeException`).
    pub(super) fn on_recipe_error(&mut self, id: u64, error: &'static str, ctx: &mut Ctx<'_>) {
        let Some(recipe) = self.recipe_mut(id).filter(|recipe| !recipe.is_background()) else { return };
        if recipe.retries < MAX_RETRIES {
            recipe.retries += 1;
            recipe.is_sleeping = true;
            let factor = ctx.random("backoff", 1 << recipe.retries).max(1);
            ctx.set_timer(Timer::Recipe(id), BASE_SLEEP.times(factor));
            return;
        }
        ctx.note("{0} has used up its retries for {1}", [ctx.me().into(), recipe.name.to_string().into()]);
        recipe.retries = 0;
        let was_deleting = std::mem::replace(&mut recipe.phase, Phase::Deleting) == Phase::Deleting;
        if !was_deleting && recipe.znode.is_some() {
            // The call fails only after it has tried to delete its znode (`LockInternals.deleteOurPathQuietly`).
            recipe.error = Some(error);
            self.await_connection(id, ctx);
        } else if let Some(operation) = recipe.operation.take() {
            // The znode is deleted in the background (`FailedDeleteManager`, `FindAndDeleteProtectedNodeInBackground`).
            let completion = match recipe.error {
                Some(error) => Completion::Failed(error),
                None if was_deleting || matches!(recipe.kind, RecipeKind::Group | RecipeKind::Queue) => {
                    Completion::Indeterminate(error)
                }
                None => Completion::Failed(error),
            };
            ctx.complete(operation, completion);
        }
    }

    /// Ends all recipes, and drops their requests.
    pub(super) fn cancel_recipes(&mut self, error: &'static str, ctx: &mut Ctx<'_>) {
        self.queue.retain(|packet| !matches!(packet.origin, Origin::Recipe(_)));
        for recipe in std::mem::take(&mut self.recipes) {
            ctx.cancel_timer(Timer::Recipe(recipe.id));
            if let Some(operation) = recipe.operation {
                ctx.complete(operation, Completion::Failed(error));
            }
        }
    }
}
