//! Watches (`Plan.Run` in `api/watch/plan.go`): a loop of blocking queries, each from the index of the previous result.
//!
//! A watch delivers the current result, not every change. After an error it backs off and starts with a non-blocking
//! read.

use services::{Address, ServiceHost};
use sim::Span;
use sim::random::mix;
use text::Text;

use super::Client;
use super::registry::SERVICE;
use super::requests::Purpose;
use crate::rpc::{Rpc, RpcError};
use crate::store::{ReplyBody, Request, StoreReply};
use crate::{Ctx, Timer};

/// The backoff is this interval times the square of the number of consecutive failures.
const RETRY_INTERVAL: Span = Span::seconds(5);
const MAX_BACKOFF: Span = Span::seconds(180);

/// One watch plan.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Watch {
    id: u64,
    pub request: Request,
    /// The index from which the next query blocks; 0 does not block.
    pub index: u64,
    /// The result that was last delivered to the handler.
    pub result: Option<ReplyBody>,
    /// The number of consecutive errors.
    pub failures: u64,
}

impl Client {
    /// Returns a number that changes with each watch's index and result. A result is followed by a new call, so the last
    /// call id stands for the results.
    pub fn digest_of_watches(&self) -> u64 {
        self.watches.iter().fold(0, |digest, watch| mix(digest ^ self.last_id) ^ watch.index)
    }

    pub(super) fn watch(&mut self, request: Request, ctx: &mut Ctx<'_>) {
        if self.watches.iter().all(|watch| watch.request != request) {
            let id = self.next_id();
            self.watches.push(Watch { id, request, index: 0, result: None, failures: 0 });
            self.query_watch(id, ctx);
        }
    }

    pub(super) fn query_watch(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        if let Some(watch) = self.watches.iter().find(|watch| watch.id == id) {
            self.call(Rpc { index: watch.index, ..watch.request.clone().into() }, Purpose::Watch(id), ctx);
        }
    }

    pub(super) fn on_watch_result(&mut self, id: u64, result: Result<StoreReply, RpcError>, ctx: &mut Ctx<'_>) {
        let is_caller = self.is_caller();
        let Some(watch) = self.watches.iter_mut().find(|watch| watch.id == id) else { return };
        let query = || Text::verbatim(watch.request.to_string());
        let reply = match result {
            Ok(reply) => reply,
            Err(error) => {
                (watch.index, watch.failures) = (0, watch.failures + 1);
                let backoff = RETRY_INTERVAL.times(watch.failures * watch.failures).min(MAX_BACKOFF);
                ctx.report(
                    "{0}'s watch on `{1}` fails: {2}; retry in {3}",
                    [ctx.me().into(), query().into(), Text::from(error.as_str()).into(), Text::from(backoff).into()],
                );
                return ctx.set_timer(Timer::Watch(id), backoff);
            }
        };
        let is_resumed = std::mem::take(&mut watch.failures) > 0 && watch.result.is_some();
        // An index that goes back, as after a snapshot restore, is reset (`WaitIndexVal.Next`).
        watch.index = if reply.index < watch.index { 0 } else { reply.index };
        let is_changed = watch.result.as_ref() != Some(&reply.body);
        let is_skipped = is_resumed && self.config.bugs.watch_skips_changes;
        if (is_changed || is_resumed) && !is_skipped {
            let is_discovery =
                is_caller && matches!(&watch.request, Request::Instances { service, .. } if **service == *SERVICE);
            if !is_discovery {
                let args = [ctx.me().into(), query().into(), reply.text().into(), reply.index.into()];
                if is_changed {
                    ctx.report("{0}'s watch on `{1}` returns: {2} (index {3})", args);
                } else {
                    ctx.report("{0}'s watch on `{1}` returns an unchanged result: {2} (index {3})", args);
                }
            }
            watch.result = Some(reply.body.clone());
            if let (ReplyBody::Instances(instances), true) = (reply.body, is_discovery && is_changed) {
                self.set_instances(
                    instances.iter().filter_map(|instance| Address::parse(&instance.address)).collect(),
                    ctx,
                );
            }
        }
        self.query_watch(id, ctx);
    }
}
