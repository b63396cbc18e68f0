//! Configurations that a client listens to. It asks its server which of them say something else than it knows, by their digests, and reads
//! those anew. With a connection it is told when to ask again, and does so every few minutes in any case; without, its question waits at the
//! server, over and over: long polling.

use std::hash::{Hash, Hasher};

use machines::key_value::Word;
use sim::OperationId;
use sim::fingerprint::Stable;
use text::{Text, text};

use super::{Client, What};
use crate::message::Request;
use crate::{Ctx, Timer, config};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Listened {
    pub key: Word,
    pub value: Option<Word>,
}

/// What stands for a configuration where two compare theirs. Nacos has its MD5.
pub fn digest(value: Option<&Word>) -> u64 {
    let mut hasher = Stable::default();
    value.hash(&mut hasher);
    hasher.finish()
}

impl Client {
    pub(super) fn listen(&mut self, key: Word, operation: Option<OperationId>, ctx: &mut Ctx<'_>) {
        if !self.listened.iter().any(|listened| listened.key == key) {
            self.listened.push(Listened { key: key.clone(), value: None });
        }
        self.ask(What::Read(key), operation, ctx);
    }

    /// One question for all of them, in the place of one that is still open.
    pub(super) fn compare(&mut self, ctx: &mut Ctx<'_>) {
        if self.listened.is_empty() {
            return;
        }
        for open in self.asked.extract_if(.., |asked| asked.what == What::Compare) {
            ctx.cancel_timer(Timer::Request(open.number));
        }
        if self.config.by_connection {
            ctx.set_timer(Timer::Compare, self.config.compare);
        }
        self.ask(What::Compare, None, ctx);
    }

    pub(super) fn comparison(&self) -> Request {
        let known = self.listened.iter().map(|one| (one.key.clone(), digest(one.value.as_ref()))).collect();
        Request::Listen { known, waits: !self.config.by_connection }
    }

    pub(super) fn on_compared(&mut self, differ: &[Word], ctx: &mut Ctx<'_>) {
        for key in differ {
            ctx.report("{0} is notified that {1} has changed", [ctx.me().into(), key.clone().into()]);
            self.ask(What::Read(key.clone()), None, ctx);
        }
        if differ.is_empty() && !self.config.by_connection {
            self.compare(ctx);
        }
    }

    pub(super) fn on_read(&mut self, key: &Word, value: Option<&Word>, ctx: &mut Ctx<'_>) {
        let Some(listened) = self.listened.iter_mut().find(|listened| listened.key == *key) else { return };
        if listened.value.as_ref() != value {
            listened.value = value.cloned();
            let value = value.map_or_else(|| text!("not found"), Text::data);
            ctx.mark_as(config::HEARD, "configuration received: {0} = {1}", [key.clone().into(), value.into()]);
        }
        self.compare(ctx);
    }
}
