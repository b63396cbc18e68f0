//! Writes to the protected resource. Each carries the fencing token of the client's lock.

use machines::key_value::Word;
use sim::{Completion, OperationId, Span};

use super::Client;
use crate::message::Message;
use crate::{Ctx, Operation, Outcome, Timer};

const WRITE_TIMEOUT: Span = Span::seconds(5);

impl Client {
    pub(super) fn write(&mut self, lock: Word, value: Word, ctx: &mut Ctx<'_>) {
        let operation = ctx.invoke(Operation::Write { lock: lock.clone(), value: value.clone() });
        let mut recipes = self.recipes.iter().filter(|recipe| recipe.name == lock);
        let Some((recipe, token)) = recipes.find_map(|recipe| Some((recipe, recipe.token()?))) else {
            ctx.complete(operation, Completion::Failed("lock not held"));
            return;
        };
        if !self.session.is_connected() && !self.config.ignores_suspended && recipe.has_listener(&self.config) {
            ctx.complete(operation, Completion::Failed("disconnected, so the lock may be lost"));
            return;
        }
        let number = self.next_xid();
        self.pending_writes.push((number, operation));
        ctx.set_timer(Timer::Write(number), WRITE_TIMEOUT);
        ctx.send(self.config.resource(), Message::Write { number, token: token.to_u64(), value });
    }

    fn take_write(&mut self, number: u64) -> Option<OperationId> {
        let index = self.pending_writes.iter().position(|(pending, _)| *pending == number)?;
        Some(self.pending_writes.remove(index).1)
    }

    pub(super) fn on_written(&mut self, number: u64, is_accepted: bool, ctx: &mut Ctx<'_>) {
        let Some(operation) = self.take_write(number) else { return };
        ctx.cancel_timer(Timer::Write(number));
        let rejected = Completion::Failed("stale fencing token");
        ctx.complete(operation, if is_accepted { Completion::Ok(Outcome::Ok) } else { rejected });
    }

    pub(super) fn on_write_timeout(&mut self, number: u64, ctx: &mut Ctx<'_>) {
        if let Some(operation) = self.take_write(number) {
            ctx.complete(operation, Completion::Indeterminate("timed out"));
        }
    }
}
