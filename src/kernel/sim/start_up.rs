//! Restarting a process, which takes a server the option `start_time`.

use text::text;

use super::host::Health;
use super::id::{NodeId, NodeKind};
use super::protocol::Protocol;
use super::queue::{EventKey, EventRank};
use super::time::Span;
use super::trace::{Observer, TraceEvent};
use super::world::{NoEffect, World};

/// A process that has been launched, but has not booted yet.
#[derive(Clone, Debug)]
pub(super) struct PendingStart<P: Protocol> {
    pub key: EventKey,
    flags: Option<P::Input>,
    cause: u32,
}

impl<P: Protocol> World<P> {
    /// Launches a process. Its host refuses connections until it boots. While events are on hold, it boots at once.
    pub(super) fn restart(&mut self, node: NodeId, flags: Option<P::Input>, observer: &mut dyn Observer<P>) {
        let start_time = self.network_config.start_time;
        if start_time == Span::ZERO || self.held || self.roster.get(node).kind == NodeKind::Client {
            return self.start_now(node, flags, observer);
        }

        let template = "{0} is starting, which takes {1}";
        let args = &[node.into(), start_time.to_string().into()];
        let cause = self.record(node, TraceEvent::Note { template, args, is_report: true }, observer);
        let key = EventKey::new(self.now + start_time, EventRank::Start, node, node, 0);
        self.queue.insert(key);

        let host = self.host_mut(node);
        host.pending_start = Some(Box::new(PendingStart { key, flags, cause }));
        if std::mem::replace(&mut host.health, Health::Crashed) == Health::PowerLost {
            self.reset_stale_peers(node);
        }
    }

    pub(super) fn finish_start(&mut self, node: NodeId, observer: &mut dyn Observer<P>) -> Result<(), NoEffect> {
        let start = self.host_mut(node).pending_start.take();
        let start = start.ok_or_else(|| NoEffect(text!("{node} is down", node = self.roster.name(node))))?;
        self.cause = start.cause;
        self.start_now(node, start.flags, observer);
        Ok(())
    }

    fn start_now(&mut self, node: NodeId, flags: Option<P::Input>, observer: &mut dyn Observer<P>) {
        let cause = self.cause;
        let had_lost_power = self.host(node).health == Health::PowerLost;
        self.boot(node, observer);
        if had_lost_power {
            self.reset_stale_peers(node);
        }

        if let Some(flags) = flags {
            self.cause = cause;
            // The node is down again if it exited or crashed while booting.
            let _down = self.send_input(node, flags, observer);
        }
    }
}
