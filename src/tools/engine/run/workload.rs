//! Workloads: operations that a client submits at regular intervals.

use std::sync::Arc;

use describe::Describe;
use sim::{Action, NoEffect, NodeId, Span, Time, random};
use text::text;

use super::Run;

/// Submits operations at multiples of `every`. The times are absolute, so an edit of the schedule does not shift them.
#[derive(Clone, Debug)]
pub(super) struct Workload {
    pub node: NodeId,
    kind: String,
    every: Span,
    until: Option<Time>,
    /// The first multiple that has not been used yet.
    next_tick: u64,
}

impl Workload {
    /// The time and number of the next tick. Ticks that passed during a `hold` are skipped.
    #[inline]
    fn next(&self, now: Time) -> Option<(Time, u64)> {
        // This runs for every event, and the division is slow.
        let is_late = self.next_tick.saturating_mul(self.every.0) < now.0;
        let tick = if is_late { now.0.div_ceil(self.every.0) } else { self.next_tick };
        let at = Time(tick.saturating_mul(self.every.0));
        self.until.is_none_or(|until| at <= until).then_some((at, tick))
    }
}

/// A due step of a workload.
#[derive(Clone, Copy)]
pub(super) enum Tick {
    /// The index of a client's workload, and the tick's number.
    Client(usize, u64),
    Background,
}

fn earliest_tick(workloads: &[Workload], now: Time) -> Option<(Time, Tick)> {
    let ticks = workloads.iter().enumerate();
    let ticks =
        ticks.filter_map(|(index, workload)| workload.next(now).map(|(at, tick)| (at, Tick::Client(index, tick))));
    ticks.min_by_key(|(at, _)| *at)
}

impl<P: Describe> Run<P> {
    /// Replaces the node's workload, if it has one.
    pub(super) fn start_workload(&mut self, node: NodeId, kind: &str, every: Span, until: Option<Time>) {
        let workloads = Arc::make_mut(&mut self.workloads);
        workloads.retain(|other| other.node != node);
        let every = every.max(Span(1));
        let index = workloads.partition_point(|other| other.node < node);
        workloads.insert(index, Workload { node, kind: kind.to_owned(), every, until, next_tick: 1 });
    }

    pub(super) fn stop_workload(&mut self, node: NodeId) -> Result<(), NoEffect> {
        let workloads = Arc::make_mut(&mut self.workloads);
        let before = workloads.len();
        workloads.retain(|other| other.node != node);
        if workloads.len() < before { Ok(()) } else { Err(NoEffect(text!("the node has no workload"))) }
    }

    /// Whether a client's workload has ticks left.
    pub(super) fn has_client_workload(&self) -> bool {
        earliest_tick(&self.workloads, self.world.now()).is_some()
    }

    pub(super) fn has_own_workload(&self, node: NodeId) -> bool {
        self.workloads.iter().any(|workload| workload.node == node && workload.next(self.world.now()).is_some())
    }

    /// The earliest tick of any workload, with its time.
    #[inline]
    pub(super) fn next_workload_tick(&self) -> Option<(Time, Tick)> {
        if self.workloads.is_empty() && !self.background.has_turns() || self.world.is_held() {
            return None;
        }
        let background = self.next_background_turn().map(|at| (at, Tick::Background));
        earliest_tick(&self.workloads, self.world.now()).into_iter().chain(background).min_by_key(|(at, _)| *at)
    }

    pub(super) fn run_workload_tick(&mut self, tick: Tick) {
        match tick {
            Tick::Client(index, number) => self.submit_workload_input(index, number),
            Tick::Background => self.take_background_turn(),
        }
    }

    fn submit_workload_input(&mut self, index: usize, tick: u64) {
        let seed = self.world.network_config().seed;
        let workload = &mut Arc::make_mut(&mut self.workloads)[index];
        let node = workload.node;
        workload.next_tick = tick + 1;
        let bits = random::fold(&[
            seed,
            5,
            u64::from(self.world.presence().stable_id(node)),
            random::hash_name(&workload.kind),
            tick,
        ]);
        if let Some(input) = P::workload(&workload.kind, node, tick, bits) {
            // A client that is down skips the tick.
            let _missed = self.apply(Action::Input { node, input });
        }
    }
}
