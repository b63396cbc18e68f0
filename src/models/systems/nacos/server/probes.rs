//! TCP health checks of persistent instances (`TcpHealthCheckProcessor`, `HealthCheckCommonV2`).
//!
//! The responsible server connects to the instance and writes a change of health to Raft. A refused connection makes an
//! instance unhealthy at once; timeouts and successes count after three in a row. The host of a paused process still
//! accepts connections, so such an instance stays healthy.

use machines::key_value::Word;
use sim::{DisconnectReason, NodeId, Span, Time};

use super::Server;
use crate::message::{Message, PROBE_CHANNEL};
use crate::state_machine::Request;
use crate::{Ctx, Timer, config};

const CONNECT_TIMEOUT: Span = Span::millis(500);
/// The consecutive timeouts or successes that change an instance's health (`checkTimes`).
const CHECK_TIMES: u8 = 3;
/// `TcpHealthParams`: the bounds of the check interval.
const MIN_INTERVAL: Span = Span::seconds(1);
const MAX_INTERVAL: Span = Span::seconds(5);
/// The first interval is this much plus a random part of `MAX_INTERVAL`.
const FIRST_INTERVAL: Span = Span::seconds(2);

/// The periodic health check of one address (`HealthCheckTaskV2`).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Probe {
    node: NodeId,
    /// `checkRtNormalized`: a moving average of the response time, which is also the check interval.
    interval: Span,
    next_check: Time,
    running: Option<Check>,
    /// The consecutive results that contradict the instance's recorded health.
    streak: u8,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Check {
    deadline: Time,
    is_connected: bool,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum CheckResult {
    Ok,
    Refused,
    TimedOut,
}

impl Server {
    /// Keeps one task for each address of a persistent instance.
    pub(super) fn refresh_probes(&mut self, ctx: &mut Ctx<'_>) {
        let checked = || self.raft.machine.instances.values().filter(|instance| instance.is_checked);
        self.probes
            .retain(|address, probe| probe.running.is_some() || checked().any(|instance| instance.address == *address));
        let mut has_added = false;
        for address in checked().map(|instance| &instance.address) {
            if self.probes.contains_key(address) {
                continue;
            }
            let Some(node) = self.config.node_of_address(address) else { continue };
            let bound = 1 + ctx.random("probe", MAX_INTERVAL.0);
            let interval = FIRST_INTERVAL + Span(ctx.random("probe", bound));
            let next_check = ctx.monotonic() + interval;
            self.probes.insert(address.clone(), Probe { node, interval, next_check, running: None, streak: 0 });
            has_added = true;
        }
        if has_added {
            self.set_probe_timer(ctx);
        }
    }

    fn set_probe_timer(&self, ctx: &mut Ctx<'_>) {
        let due = self.probes.values().map(|probe| probe.running.map_or(probe.next_check, |check| check.deadline));
        if let Some(next) = due.min() {
            ctx.set_timer(Timer::Probe, next.since(ctx.monotonic()));
        }
    }

    /// The address that is being checked on `node`. Addresses on one node share a connection, so they take turns.
    fn address_in_check(&self, node: NodeId) -> Option<Word> {
        let probe = self.probes.iter().find(|(_, probe)| probe.node == node && probe.running.is_some());
        probe.map(|(address, _)| address.clone())
    }

    pub(super) fn run_probes(&mut self, ctx: &mut Ctx<'_>) {
        let now = ctx.monotonic();
        for (address, Probe { node, next_check, running, .. }) in self.probes.clone() {
            match running {
                Some(Check { deadline, is_connected }) if deadline <= now => {
                    self.finish_check(
                        &address,
                        if is_connected { CheckResult::Ok } else { CheckResult::TimedOut },
                        ctx,
                    );
                }
                None if next_check <= now => self.start_check(&address, node, ctx),
                _ => {}
            }
        }
        self.set_probe_timer(ctx);
    }

    fn start_check(&mut self, address: &Word, node: NodeId, ctx: &mut Ctx<'_>) {
        let is_responsible = self.distro.members.responsible_server(address) == ctx.me();
        let is_busy = self.address_in_check(node).is_some();
        let Some(probe) = self.probes.get_mut(address) else { return };
        probe.next_check = ctx.monotonic() + if is_busy { CONNECT_TIMEOUT } else { probe.interval };
        if is_responsible && !is_busy {
            probe.running = Some(Check { deadline: ctx.monotonic() + CONNECT_TIMEOUT, is_connected: false });
            ctx.connect(node, PROBE_CHANNEL);
        }
    }

    pub(super) fn on_probe_connected(&mut self, node: NodeId, ctx: &mut Ctx<'_>) {
        let Some(address) = self.address_in_check(node) else { return ctx.close(node, PROBE_CHANNEL) };
        if let Some(check) = self.probes.get_mut(&address).and_then(|probe| probe.running.as_mut()) {
            check.is_connected = true;
        }
        ctx.send(node, Message::Probe { address });
    }

    pub(super) fn on_probe_lost(&mut self, node: NodeId, reason: DisconnectReason, ctx: &mut Ctx<'_>) {
        if let Some(address) = self.address_in_check(node) {
            self.finish_check(
                &address,
                if reason == DisconnectReason::Refused { CheckResult::Refused } else { CheckResult::TimedOut },
                ctx,
            );
        }
    }

    pub(super) fn on_probe_ack(&mut self, address: &Word, is_open: bool, ctx: &mut Ctx<'_>) {
        self.finish_check(address, if is_open { CheckResult::Ok } else { CheckResult::Refused }, ctx);
    }

    fn finish_check(&mut self, address: &Word, result: CheckResult, ctx: &mut Ctx<'_>) {
        let Some(probe) = self.probes.get_mut(address).filter(|probe| probe.running.is_some()) else { return };
        probe.running = None;
        ctx.close(probe.node, PROBE_CHANNEL);
        // Adapts the interval to the response time (`reEvaluateCheckRt`).
        let response_time = match result {
            CheckResult::Ok => Span::ZERO,
            CheckResult::Refused => MAX_INTERVAL,
            CheckResult::TimedOut => probe.interval.times(2),
        };
        probe.interval = Span((3 * probe.interval.0 + response_time.0) / 4).clamp(MIN_INTERVAL, MAX_INTERVAL);

        let is_healthy = result == CheckResult::Ok;
        let instances = self.raft.machine.instances.iter();
        let outdated =
            instances.filter(|(_, instance)| instance.address == *address && instance.is_healthy != is_healthy);
        let services: Vec<Word> = outdated.map(|((service, _), _)| service.clone()).collect();
        probe.streak = if services.is_empty() { 0 } else { probe.streak.saturating_add(1) };
        if (result == CheckResult::Refused || probe.streak >= CHECK_TIMES) && self.raft.lead.is_some() {
            probe.streak = 0;
            for service in services {
                if !is_healthy {
                    ctx.note(
                        "{0} marks {1} unhealthy after a failed health check",
                        [ctx.me().into(), address.clone().into()],
                    );
                    ctx.mark_as(config::INSTANCE_UNHEALTHY, "instance {0} unhealthy", [address.clone().into()]);
                }
                self.submit(Request::SetHealth { service, address: address.clone(), is_healthy }, ctx);
            }
        }
        self.set_probe_timer(ctx);
    }
}
