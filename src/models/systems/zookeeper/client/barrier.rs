//! Curator's `DistributedDoubleBarrier`. Each member creates a znode as for a lock. A member that counts enough of them
//! creates the znode `ready`, which the others watch. Leaving blocks until the other members have left too.

use machines::key_value::Word;
use sim::Completion;

use super::Client;
use super::queue::Origin;
use super::recipe::{Phase, Recipe, delete_request, sequence_number};
use crate::tree::{CreateMode, ErrorCode, Request, Response};
use crate::{Ctx, Outcome};

const READY: &str = "ready";

/// The current step of a member that leaves (`internalLeave`).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum LeaveStep {
    Listing,
    /// Deleting its own znode. It then waits for this member's znode, if any.
    DeletingOwn(Option<Word>),
    /// Watching this member's znode.
    Waiting(Word),
    DeletingReady,
}

impl Recipe {
    pub(super) fn ready_path(&self) -> Word {
        self.child_path(READY)
    }
}

impl Client {
    /// Starts to enter: checks whether the barrier is open already, and watches for that.
    pub(super) fn check_ready(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        let Some(recipe) = self.recipe_mut(id) else { return };
        recipe.phase = Phase::CheckingReady;
        let path = recipe.ready_path();
        self.submit(Request::Exists { path, watch: true }, Origin::Recipe(id), ctx);
    }

    /// Opens the barrier or waits (`internalEnter`). As in Curator, `ready` counts as one of the children.
    pub(super) fn count_members(&mut self, id: u64, is_full: bool, ctx: &mut Ctx<'_>) {
        let Some(recipe) = self.recipe_mut(id) else { return };
        let path = recipe.ready_path();
        if recipe.was_open {
            self.on_acquired(id, ctx);
        } else if is_full {
            recipe.phase = Phase::CreatingReady;
            self.submit(Request::create(&path, "", CreateMode::Persistent), Origin::Recipe(id), ctx);
        } else {
            recipe.phase = Phase::Waiting(path);
        }
    }

    /// Moves to `step` and sends its request.
    pub(super) fn start_leave_step(&mut self, id: u64, step: LeaveStep, ctx: &mut Ctx<'_>) {
        let Some(recipe) = self.recipe_mut(id) else { return };
        let Some((own_path, _)) = &recipe.znode else { return };
        let request = match &step {
            LeaveStep::Listing => Request::children(recipe.base_path(), false),
            LeaveStep::DeletingOwn(_) => delete_request(own_path.clone()),
            LeaveStep::Waiting(path) => Request::Exists { path: path.clone(), watch: true },
            LeaveStep::DeletingReady => delete_request(recipe.ready_path()),
        };
        recipe.phase = Phase::Leaving(step);
        self.submit(request, Origin::Recipe(id), ctx);
    }

    pub(super) fn on_leave_reply(&mut self, id: u64, step: LeaveStep, response: Response, ctx: &mut Ctx<'_>) {
        let Some(recipe) = self.recipe_mut(id) else { return };
        let next = match (step, response) {
            (_, Response::Refused(error)) if error != ErrorCode::NoNode => {
                return self.finish_recipe(id, Completion::Failed(error.name()), ctx);
            }
            (LeaveStep::Listing, Response::Children(names)) => step_after_listing(recipe, names),
            (LeaveStep::Listing | LeaveStep::DeletingOwn(None), _) => LeaveStep::DeletingReady,
            (LeaveStep::DeletingOwn(Some(path)), _) => LeaveStep::Waiting(path),
            (LeaveStep::Waiting(_), Response::Stat(_)) => return,
            (LeaveStep::Waiting(_), _) => LeaveStep::Listing,
            (LeaveStep::DeletingReady, _) => return self.finish_recipe(id, Completion::Ok(Outcome::Ok), ctx),
        };
        self.start_leave_step(id, next, ctx);
    }
}

/// The first member keeps its znode until it is alone. Every other member deletes its own and waits for the first.
fn step_after_listing(recipe: &Recipe, mut names: Vec<Word>) -> LeaveStep {
    names.retain(|name| &**name != READY);
    names.sort_by(|one, other| sequence_number(one).cmp(sequence_number(other)));
    let paths: Vec<Word> = names.iter().map(|name| recipe.child_path(name)).collect();
    let position = recipe.znode.as_ref().and_then(|(own, _)| paths.iter().position(|path| path == own));
    match (&paths[..], position) {
        ([first, _, ..], None) => LeaveStep::Waiting(first.clone()),
        ([_, .., last], Some(0)) => LeaveStep::Waiting(last.clone()),
        ([first, _, ..], Some(_)) => LeaveStep::DeletingOwn(Some(first.clone())),
        (_, Some(_)) => LeaveStep::DeletingOwn(None),
        (_, None) => LeaveStep::DeletingReady,
    }
}
