//! The data for viewers: how it is updated after each step, and how it is read.

use describe::{Describe, Epoch, Requirement, RoleStyle, WaitsFor};
use sim::{ChunkedLog, NodeId, Span, Time, Topology};
use worker_api::frame::{Frame, InFlightMessage};
use worker_api::outage::Outage;
use worker_api::{ResourceArrival, Sentence};

use super::{Run, is_server};
use crate::command::NodeSelector;
use crate::outage::{is_outage_active, outages};
use crate::pacing::{Consequence, Pacing};
use crate::recorder::{OutcomeCounts, Recorder};
use crate::{PropertyChecking, TimelineData, Viewing, frame};

/// Only the newest items of each list are sent to the timeline.
const MAX_TIMELINE_ITEMS: u64 = 1_000;

impl<P: Describe> Viewing for Run<P> {
    fn frame(&self) -> Frame {
        frame::build_frame(self)
    }

    fn in_flight_messages(&self) -> Vec<InFlightMessage> {
        frame::in_flight_messages(&self.world, &self.world.roster().ids().collect::<Vec<_>>())
    }

    fn timeline_data(&self) -> TimelineData {
        let guarantee = P::guarantee(&self.world);
        let (recorder, timeline) = (&self.recorder, &self.recorder.timeline);
        TimelineData {
            marks: newest(&timeline.marks).map(|mark| recorder.render_mark(mark)).collect(),
            faults: newest(&timeline.faults.ended).chain(timeline.faults.active()).cloned().collect(),
            leaders: newest(&timeline.leaders.ended)
                .chain(&timeline.leaders.current)
                .chain(&timeline.leaders.unconfirmed)
                .cloned()
                .collect(),
            intervals: newest(&timeline.tracks.ended).chain(&timeline.tracks.open).cloned().collect(),
            arrivals: newest(&timeline.arrivals).cloned().collect(),
            writes: newest(&recorder.operations.ok_times).copied().collect(),
            calls: timeline.calls.history.until(self.world.now()),
            pacing: timeline.pacing.clone(),
            violations: self
                .properties()
                .into_iter()
                .filter_map(|property| Some((property.name.to_owned(), property.violation?)))
                .collect(),
            client_history: recorder.client_history.clone(),
            checker: guarantee.as_ref().and_then(|guarantee| (self.checkers)(guarantee.model)),
            guarantee,
        }
    }

    fn mark_count(&self) -> u64 {
        self.recorder.timeline.marks.len()
    }

    fn narration(&self, newest: usize) -> Vec<Sentence> {
        let Recorder { notes, timeline, .. } = &self.recorder;
        let fill_template = |template, args: &[_]| self.recorder.fill_template(template, args);
        notes.narration(&timeline.marks, newest, self.topology(), &fill_template)
    }

    fn pacing(&self) -> &Pacing {
        &self.recorder.timeline.pacing
    }

    fn median_latency(&self) -> Span {
        self.world.network_config().latency.median()
    }

    fn is_workload_on(&self) -> Option<bool> {
        self.workload_switch()
    }

    fn is_blocked(&self, node: &str) -> bool {
        self.world.roster().find(node).is_some_and(|id| self.recorder.operations.is_blocked(id))
    }

    fn waits(&self) -> Vec<WaitsFor> {
        P::waits(&self.world)
    }

    fn unmet_requirements(&self) -> Vec<Requirement> {
        let mut requirements = P::requirements(&self.world);
        requirements.retain(|requirement| !requirement.is_met);
        requirements
    }

    fn outages(&self) -> Vec<Outage> {
        outages(&self.world, &P::waits(&self.world))
    }

    fn is_outage_active(&self, outage: &Outage) -> bool {
        is_outage_active(&self.world, outage)
    }

    fn replica_hashes(&self) -> Vec<u64> {
        P::replica_hashes(&self.world)
    }

    fn ok_count(&self) -> u64 {
        self.recorder.operations.ok_times.len()
    }

    fn outcome_counts(&self) -> OutcomeCounts {
        self.recorder.operations.totals
    }

    fn topology(&self) -> &Topology {
        &self.zones.topology
    }

    fn node_frame(&self, id: NodeId) -> worker_api::frame::NodeFrame {
        frame::node_frame(self, id, self.leader())
    }

    fn node_inputs(&self, id: NodeId) -> Vec<String> {
        P::node_actions(&self.world, id).into_iter().map(|action| action.input).collect()
    }

    fn leader(&self) -> Option<NodeId> {
        P::leader(&self.world).map(|(id, _)| id)
    }

    fn lacks_leader(&self) -> bool {
        P::HAS_LEADER && P::leader(&self.world).is_none()
    }

    fn acked_writes(&self) -> describe::AckedWrites {
        P::acked_writes(&self.world)
    }

    fn client_history(&self) -> &crate::client_history::ClientHistory {
        &self.recorder.client_history
    }

    fn node_name(&self, id: NodeId) -> String {
        self.world.roster().name(id).to_owned()
    }

    fn find_node(&self, name: &str) -> Option<NodeId> {
        self.resolve_node(&NodeSelector::new(name)).ok()
    }
}

impl<P: Describe> Run<P> {
    /// Updates the leader, the tracks, the metrics and the pacing.
    pub(super) fn update_view_data(&mut self, now: Time, line: Option<&str>) {
        if std::mem::take(&mut self.recorder.changes.is_leader_stale) {
            let leader = P::leader(&self.world);
            if self.recorder.timeline.leaders.update(now, leader) {
                self.recorder.timeline.pacing.reset_repeats(now);
                if leader.is_some() && !self.recorder.background.is_enabled {
                    self.recorder.timeline.pacing.record_consequence(now, Consequence::NewLeader);
                }
            }
            let unconfirmed = self.unconfirmed_leaders(leader.map(|(id, _)| id));
            self.recorder.timeline.leaders.update_unconfirmed(now, unconfirmed);
        }
        if std::mem::take(&mut self.recorder.changes.are_tracks_stale) {
            if self.recorder.timeline.faults.update_failed_components(now, P::failed_components(&self.world), line) {
                self.recorder.timeline.pacing.reset_repeats(now);
            }
            if self.recorder.background.is_enabled && P::uses_leader(&self.world) {
                self.recorder.background.is_enabled = false;
            }
            self.recorder.timeline.tracks.update(now, P::tracks(&self.world));
            self.recorder.timeline.metric_timers.update(now, &P::metrics(&self.world));
        }
        for node in std::mem::take(&mut self.recorder.changes.visited_resources) {
            if let Some(write) = P::node_view(&self.world, node).resource_log.and_then(|mut log| log.writes.pop()) {
                self.recorder.timeline.arrivals.push(ResourceArrival { at: now, node, write });
            }
        }
        if let Some(calls) = self.calls() {
            self.recorder.timeline.calls.update(now, |id| (calls.counts)(&self.world, id));
            if self.recorder.changes.has_new_fault && (calls.involves_servers)(&self.world) {
                self.recorder.background.hides_registry = false;
            }
        }
        self.update_pacing(now);
    }

    /// The servers other than `leader` that consider themselves leader.
    fn unconfirmed_leaders(&self, leader: Option<NodeId>) -> Vec<(NodeId, Option<Epoch>)> {
        if !P::HAS_LEADER {
            return Vec::new();
        }
        let ids = self.world.roster().ids().filter(|id| Some(*id) != leader && self.world.node(*id).is_some());
        let ids = ids.filter(|id| P::may_be_leader(&self.world, *id));
        let views =
            ids.filter(|id| is_server(self.world.roster().get(*id).kind)).map(|id| (id, P::node_view(&self.world, id)));
        views
            .filter(|(_, view)| matches!(view.role_style, RoleStyle::Leader | RoleStyle::UnconfirmedLeader))
            .map(|(id, view)| (id, view.epoch))
            .collect()
    }

    /// Records the messages, syncs and thread steps that this step started, now that their durations are known.
    fn update_pacing(&mut self, now: Time) {
        let (network, pacing) = (self.world.network(), &mut self.recorder.timeline.pacing);
        for (packet_id, kind) in self.recorder.changes.new_messages.drain(..) {
            if let Some(arrives) = network.arrival_time(packet_id) {
                pacing.record_message(now, kind, arrives.since(now));
            }
        }
        for (node, file) in self.recorder.changes.new_syncs.drain(..) {
            if let Some(due) = self.world.host(node).sync_due(file) {
                pacing.record_sync(now, due.since(now));
            }
        }
        for node in self.recorder.changes.stepped_nodes.drain(..) {
            let steps = self.world.host(node).timers().filter(|(timer, _)| P::is_step(timer));
            // A step that is due right now records its own consequences.
            if let Some(next) = steps.map(|(_, pending)| pending.fires_at).filter(|ends| *ends > now).min() {
                pacing.record_thread_step(now, next.since(now));
            }
        }
        if std::mem::take(&mut self.recorder.changes.has_new_fault) {
            // Messages that were stalled behind a cut may be in flight now.
            for message in self.world.in_flight() {
                if let Some(arrives) = message.arrives_at.filter(|_| !P::is_routine(message.body)) {
                    pacing.record_message(now, P::message_kind(message.body), arrives.since(now));
                }
            }
        }
    }
}

fn newest<T>(log: &ChunkedLog<T>) -> impl Iterator<Item = &T> {
    log.iter_from(log.next_index().saturating_sub(MAX_TIMELINE_ITEMS)).map(|(_, item)| item)
}
