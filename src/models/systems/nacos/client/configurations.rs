//! Reading configurations and listening to them (`NacosConfigService`, `ClientWorker`).
//!
//! A listener sends the digests of its configurations and reads those that differ. A 2.x client does so when it is
//! notified, when it reconnects, and every `compare`. A 1.x client repeats a long poll.

use std::hash::{Hash, Hasher};

use machines::key_value::Word;
use sim::fingerprint::StableHasher;
use sim::{OperationId, Span};
use text::{Text, text};

use super::Client;
use super::calls::ApiRequest;
use super::rpc::Status;
use crate::disk::{CONFIG_FILE, Record};
use crate::message::Reply;
use crate::{Ctx, Timer, config};

/// The pause after a failed long poll (`configRetryTime`).
const LONG_POLL_PENALTY: Span = Span::seconds(2);

/// A listener on one configuration, with the last value that it received (`CacheData`).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Listener {
    pub key: Word,
    pub value: Option<Word>,
}

/// Stands in for the MD5 of a configuration.
pub fn digest(value: Option<&Word>) -> u64 {
    let mut hasher = StableHasher::default();
    value.hash(&mut hasher);
    hasher.finish()
}

/// Whether a dataId has only permitted characters (`ParamUtils.isValid`).
pub(super) fn is_valid_data_id(key: &str) -> bool {
    key.chars().all(|char| char.is_alphanumeric() || "_-.:".contains(char))
}

impl Client {
    /// Adds a listener and reads the current value (`getConfigAndSignListener`).
    pub(super) fn add_listener(&mut self, key: Word, operation: Option<OperationId>, ctx: &mut Ctx<'_>) {
        if !self.listeners.iter().any(|listener| listener.key == key) {
            self.listeners.push(Listener { key: key.clone(), value: self.snapshot.get(&key).cloned() });
        }
        self.call(ApiRequest::GetConfig(key), operation, ctx);
    }

    /// Sends all digests, replacing an earlier request that is still pending.
    pub(super) fn batch_listen(&mut self, ctx: &mut Ctx<'_>) {
        self.is_listen_due = self.config.is_grpc && self.rpc.status != Status::Running;
        if self.listeners.is_empty() || self.is_listen_due {
            return;
        }
        self.take_calls(|call| call.api == ApiRequest::BatchListen, ctx);
        if self.config.is_grpc {
            ctx.set_timer(Timer::Compare, self.config.compare_interval);
        }
        self.call(ApiRequest::BatchListen, None, ctx);
    }

    pub(super) fn digests(&self) -> Vec<(Word, u64)> {
        self.listeners.iter().map(|listener| (listener.key.clone(), digest(listener.value.as_ref()))).collect()
    }

    pub(super) fn on_listen_reply(&mut self, reply: Reply, ctx: &mut Ctx<'_>) {
        let Reply::Modified(keys) = reply else { return self.retry_listen(ctx) };
        if keys.is_empty() && !self.config.is_grpc {
            self.batch_listen(ctx);
        }
        for key in keys {
            ctx.report("{0} is notified that {1} has changed", [ctx.me().into(), key.clone().into()]);
            self.call(ApiRequest::GetConfig(key), None, ctx);
        }
    }

    fn retry_listen(&mut self, ctx: &mut Ctx<'_>) {
        self.is_listen_due = true;
        ctx.set_timer(Timer::Compare, LONG_POLL_PENALTY);
    }

    /// Returns the value for the application. If the request failed, that is the snapshot's, or none without an error
    /// (`getConfigInner`).
    pub(super) fn on_config_reply(
        &mut self,
        key: &Word,
        reply: Reply,
        is_command: bool,
        ctx: &mut Ctx<'_>,
    ) -> Option<Word> {
        let listener = self.listeners.iter().position(|listener| listener.key == *key);
        let Reply::Value(value) = reply else {
            if is_command {
                ctx.mark_as(
                    config::LOCAL_SNAPSHOT_USED,
                    "request failed, using the local snapshot of {0}",
                    [key.clone().into()],
                );
            }
            if listener.is_some() {
                self.retry_listen(ctx);
            }
            return self.snapshot.get(key).cloned();
        };
        self.save_snapshot(key, value.clone(), ctx);
        if let Some(index) = listener {
            if std::mem::replace(&mut self.listeners[index].value, value.clone()) != value {
                let value_text = value.as_ref().map_or_else(|| text!("not found"), Text::data);
                ctx.mark_as(
                    config::CONFIG_RECEIVED,
                    "configuration received: {0} = {1}",
                    [key.clone().into(), value_text.into()],
                );
            }
            self.batch_listen(ctx);
        }
        value
    }

    fn save_snapshot(&mut self, key: &Word, value: Option<Word>, ctx: &mut Ctx<'_>) {
        let previous = match &value {
            Some(value) => self.snapshot.insert(key.clone(), value.clone()),
            None => self.snapshot.remove(key),
        };
        if previous != value {
            ctx.write(Record::Config { key: key.clone(), value });
            ctx.sync(CONFIG_FILE);
        }
    }
}
