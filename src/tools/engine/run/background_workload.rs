//! Runs a system's [background workload](sim::background), which gives way to the user's requests.

use std::sync::Arc;

use describe::Describe;
use litemap::LiteMap;
use sim::background::{BackgroundRequests, BackgroundWorkload, LockPhase, LockRequests, Turn};
use sim::{Action, NoEffect, NodeId, Span, Time};
use text::text;

use super::Run;

/// After a user's request the workload sends nothing for this long, so that the request and its result stand alone.
const PAUSE_AFTER_USER_REQUEST: Span = Span::seconds(3);
/// A holder writes in the last but one of these turns, and releases the lock in the last.
const TURNS_PER_HOLDER: u64 = 3;
/// The counter does not continue from a higher number in a user's request, so that its values stay short.
const MAX_USER_VALUE: u64 = 99;

#[derive(Clone, Debug, Default)]
pub(super) struct BackgroundState {
    is_on: bool,
    /// Before the first start, all requests count as the workload's own: it continues what the script has begun.
    has_started: bool,
    /// Present while it is on, and afterwards until its clients have left the lock.
    next_turn: Option<Time>,
    turn_count: u64,
    last_value: u64,
    paused_until: Time,
    /// The clients whose lock request or registration is the user's.
    user_clients: Vec<NodeId>,
    /// For how many turns each holder has had the lock.
    held_turns: LiteMap<NodeId, u64>,
}

impl BackgroundState {
    #[inline]
    pub fn has_turns(&self) -> bool {
        self.next_turn.is_some()
    }

    /// Raises the counter to the number at the end of a request, if there is one up to `max`.
    fn observe_value(&mut self, request: &str, max: u64) {
        let value = request.rsplit(' ').next().and_then(|word| word.parse().ok()).filter(|value| *value <= max);
        self.last_value = self.last_value.max(value.unwrap_or_default());
    }

    fn add_user_client(&mut self, client: NodeId) {
        if !self.user_clients.contains(&client) {
            self.user_clients.push(client);
        }
    }
}

impl<P: Describe> Run<P> {
    /// Whether any workload is on; `None` if there is none, and none can be started.
    pub(super) fn workload_switch(&self) -> Option<bool> {
        let is_available = P::BACKGROUND_WORKLOAD.is_some_and(|workload| !(workload.clients)(&self.world).is_empty());
        if self.has_client_workload() { Some(true) } else { is_available.then_some(self.background.is_on) }
    }

    pub(super) fn switch_background_workload(&mut self, is_on: bool) -> Result<(), NoEffect> {
        let now = self.world.now();
        self.recorder.timeline.pacing.start_free_play(now);
        if is_on && self.background.is_on {
            return Err(NoEffect(text!("the workload is already on")));
        }
        if !is_on && !self.background.is_on && !self.has_client_workload() {
            return Err(NoEffect(text!("the workload is already off")));
        }
        self.background.is_on = is_on;
        if is_on {
            self.background.has_started = true;
            self.background.next_turn = P::BACKGROUND_WORKLOAD.map(|workload| next_multiple(now, workload.interval));
        } else {
            self.workloads = Arc::default();
        }
        Ok(())
    }

    /// Turns that passed during a `hold` are skipped.
    pub(super) fn next_background_turn(&self) -> Option<Time> {
        let (next, now) = (self.background.next_turn?, self.world.now());
        Some(if next < now { Time(now.0.next_multiple_of(P::BACKGROUND_WORKLOAD?.interval.0)) } else { next })
    }

    /// Returns the lock request that the workload has made at `node`, and that the user can take over.
    pub(crate) fn workload_lock_request(&self, node: NodeId) -> Option<&'static str> {
        let workload = P::BACKGROUND_WORKLOAD.filter(|_| self.background.has_started)?;
        let BackgroundRequests::ContendedLock(lock) = &workload.requests else { return None };
        let is_requested = (workload.clients)(&self.world).contains(&node)
            && matches!((lock.phase)(&self.world, node), LockPhase::Waiting | LockPhase::Holding);
        (is_requested && !self.background.user_clients.contains(&node)).then_some(lock.acquire)
    }

    /// Passes a request of the script or the user to a node. `text` is its spelling.
    ///
    /// A request for the contended lock gets ahead of the workload's, which are withdrawn. If the workload has already
    /// made it at that client, the user takes it over instead.
    pub(super) fn submit_user_input(&mut self, node: NodeId, input: P::Input, text: &str) -> Result<(), NoEffect> {
        self.background.observe_value(text, MAX_USER_VALUE);
        let workload = P::BACKGROUND_WORKLOAD.filter(|_| self.background.has_started);
        let Some(workload) = workload.filter(|workload| (workload.clients)(&self.world).contains(&node)) else {
            return self.apply(Action::Input { node, input });
        };
        self.background.paused_until = self.world.now() + PAUSE_AFTER_USER_REQUEST;
        let BackgroundRequests::ContendedLock(lock) = &workload.requests else {
            self.background.add_user_client(node);
            return self.apply(Action::Input { node, input });
        };
        let before = (lock.phase)(&self.world, node);
        let is_acquire = P::parse_input(lock.acquire).is_ok_and(|acquire| acquire == input);
        if !(is_acquire && self.workload_lock_request(node).is_some()) {
            self.apply(Action::Input { node, input })?;
        }
        if is_acquire || before == LockPhase::Idle && (lock.phase)(&self.world, node) != LockPhase::Idle {
            self.background.add_user_client(node);
            self.leave_lock(&workload, lock);
        }
        Ok(())
    }

    pub(super) fn take_background_turn(&mut self) {
        let Some(workload) = P::BACKGROUND_WORKLOAD else { return };
        let now = self.world.now();
        let is_sending = self.background.is_on && now >= self.background.paused_until;
        let mut has_turns = self.background.is_on;
        match &workload.requests {
            BackgroundRequests::RoundRobin(request) => {
                self.background.user_clients.retain(|client| self.world.node(*client).is_some());
                if is_sending {
                    self.take_round_robin_turn(&workload, *request);
                }
            }
            BackgroundRequests::ContendedLock(lock) => {
                let phase = |client: &NodeId| (lock.phase)(&self.world, *client);
                self.background.user_clients.retain(|client| phase(client) != LockPhase::Idle);
                self.background.held_turns.retain(|client, _| phase(client) == LockPhase::Holding);
                if is_sending {
                    self.take_lock_turn(&workload, lock);
                } else if !self.background.is_on {
                    has_turns = self.leave_lock(&workload, lock);
                }
            }
        }
        self.background.next_turn = has_turns.then(|| next_multiple(now, workload.interval));
    }

    fn take_round_robin_turn(
        &mut self,
        workload: &BackgroundWorkload<P>,
        request: fn(&sim::World<P>, Turn) -> Option<String>,
    ) {
        let clients = self.background_clients(workload);
        let (number, client_count) = (self.background.turn_count, clients.len() as u64);
        let Some(index) = number.checked_rem(client_count) else { return };
        self.background.turn_count += 1;
        let client = clients[index as usize];
        let turn = Turn {
            client,
            index,
            client_count,
            round: number / client_count,
            value: self.background.last_value + 1,
            is_used_by_user: self.background.user_clients.contains(&client),
        };
        if let Some(request) = self.is_ready(client).then(|| request(&self.world, turn)).flatten() {
            self.submit_background_request(client, &request);
        }
    }

    /// Lets the holders work. Unless one of them releases the lock, the next idle client joins the queue.
    fn take_lock_turn(&mut self, workload: &BackgroundWorkload<P>, lock: &LockRequests<P>) {
        let mut clients = self.background_clients(workload);
        clients.retain(|client| self.is_ready(*client));
        let in_phase = |phase: LockPhase| -> Vec<NodeId> {
            clients.iter().copied().filter(|client| (lock.phase)(&self.world, *client) == phase).collect()
        };
        let (holders, idle) = (in_phase(LockPhase::Holding), in_phase(LockPhase::Idle));
        for holder in holders {
            let turns = self.background.held_turns.entry(holder).or_default();
            *turns += 1;
            let turns = *turns;
            if turns >= TURNS_PER_HOLDER && !self.background.user_clients.contains(&holder) {
                return self.submit_background_request(holder, lock.release);
            }
            if turns % TURNS_PER_HOLDER == TURNS_PER_HOLDER - 1 {
                self.submit_background_request(holder, &format!("{} {}", lock.write, self.background.last_value + 1));
            }
        }
        // `turn_count` is the id from which the search for an idle client starts, so that none is starved.
        let next = idle.iter().find(|client| u64::from(client.0) >= self.background.turn_count).or(idle.first());
        if let Some(&client) = next {
            self.background.turn_count = u64::from(client.0) + 1;
            self.submit_background_request(client, lock.acquire);
        }
    }

    /// Withdraws the workload's lock requests, the waiting ones first. Returns whether it had any.
    fn leave_lock(&mut self, workload: &BackgroundWorkload<P>, lock: &LockRequests<P>) -> bool {
        let mut clients = self.background_clients(workload);
        clients.retain(|client| !self.background.user_clients.contains(client));
        let mut had_requests = false;
        for (phase, request) in [(LockPhase::Waiting, lock.cancel), (LockPhase::Holding, lock.release)] {
            for &client in &clients {
                let is_in_phase = (lock.phase)(&self.world, client) == phase;
                had_requests |= is_in_phase;
                if is_in_phase && self.world.host(client).is_up() {
                    self.submit_background_request(client, request);
                }
            }
        }
        had_requests
    }

    /// The workload's clients, except those that have a workload of their own.
    fn background_clients(&self, workload: &BackgroundWorkload<P>) -> Vec<NodeId> {
        let mut clients = (workload.clients)(&self.world);
        clients.retain(|client| !self.has_own_workload(*client) && !self.world.presence().is_absent(*client));
        clients
    }

    fn is_ready(&self, client: NodeId) -> bool {
        let host = self.world.host(client);
        host.is_up() && !host.is_stopping() && !self.recorder.operations.is_blocked(client)
    }

    fn submit_background_request(&mut self, node: NodeId, request: &str) {
        self.background.observe_value(request, self.background.last_value + 1);
        if let Ok(input) = P::parse_input(request) {
            let _no_effect = self.apply(Action::Input { node, input });
        }
    }
}

/// The first multiple of `interval` after `now`. Turns are on an absolute grid, so that an edit does not shift them.
fn next_multiple(now: Time, interval: Span) -> Time {
    Time((now.0 + 1).next_multiple_of(interval.0))
}
