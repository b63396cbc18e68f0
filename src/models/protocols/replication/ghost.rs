//! Ghost state: the history that properties need and that no single state contains. It records each epoch's primary
//! and initial log, the acknowledged writes, the state digest at each position, and each client's session position.

use std::hash::{Hash, Hasher};

use litemap::LiteMap;
use sim::ChunkedLog;
use sim::{NodeId, Observation, Time, TraceEvent};
use text::Inspect;

use super::Replication;
use super::log::{EpochRun, Position, contains_position};

/// Events that nodes report to the ghost state.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Output {
    /// The server became primary, starting with this log.
    BecamePrimary { promotion: u64, runs: Vec<EpochRun> },
    /// The primary acknowledged a write. `is_confirmed` is false if it has fewer replicas than the mode requires.
    Acknowledged { position: Position, is_confirmed: bool },
    /// The primary applies entries that have fewer replicas than the mode requires.
    AppliedBeforeCommit,
    /// The state machine has this digest at this position.
    Applied { position: Position, digest: u64 },
    /// A client received a response from this position.
    ClientObserved { position: Position },
    /// A client learned that its session was lost.
    SessionEnded,
}

/// The history of one epoch.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct EpochRecord {
    pub promotion: u64,
    pub primary: NodeId,
    /// The primary's log at the start of the epoch.
    pub inherited: Vec<EpochRun>,
    /// The newest acknowledged write that had the required replicas. It implies all earlier ones.
    pub acknowledged: Option<Position>,
    /// The newest such write that every later primary had when it was promoted.
    pub guaranteed: Option<Position>,
    /// Like `guaranteed`, but including unconfirmed writes, which are only guaranteed to be on the primary.
    pub guaranteed_on_primary: Option<Position>,
    /// The state digest at each index written in this epoch.
    state_digests: ChunkedLog<Option<u64>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AcknowledgedWrite {
    pub position: Position,
    pub at: Time,
    /// The newest primary has restarted without it, as after the loss of its disk. Its position may be used again.
    is_rolled_back: bool,
}

/// Omits the time, so that the model checker merges states that differ only in timing.
impl Hash for AcknowledgedWrite {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.position.hash(state);
    }
}

/// The ghost state of a run.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Ghost {
    /// In ascending order of epoch.
    pub epochs: Vec<EpochRecord>,
    pub acknowledged: ChunkedLog<AcknowledgedWrite>,
    /// The number of acknowledged writes that a later primary did not have.
    pub writes_lost_in_failover: u64,
    /// Clients may have seen a write with fewer replicas than the mode requires.
    pub exposed_unconfirmed_write: bool,
    session_positions: LiteMap<NodeId, Position>,
    /// Two servers have reached the same position, so `prefixes_agree` is not vacuous.
    pub compared_states: bool,
    /// A session has had two responses, so `reads_are_monotonic` is not vacuous.
    pub compared_session_positions: bool,
    /// The first violation of each kind.
    pub two_primaries: Option<(u64, NodeId, NodeId)>,
    pub divergence: Option<(Position, NodeId)>,
    pub session_regression: Option<(NodeId, Position, Position)>,
}

impl Ghost {
    pub fn observe(&mut self, observation: &Observation<'_, Replication>) {
        let node = observation.node;
        if matches!(observation.event, TraceEvent::Crashed { .. }) {
            // A client's session ends with its process.
            self.session_positions.remove(&node);
        }
        let TraceEvent::Output { output } = observation.event else { return };
        match output {
            Output::BecamePrimary { promotion, runs } => self.on_became_primary(node, *promotion, runs),
            Output::Acknowledged { position, is_confirmed } => {
                self.acknowledged.push(AcknowledgedWrite {
                    position: *position,
                    at: observation.now,
                    is_rolled_back: false,
                });
                self.on_acknowledged(*position, *is_confirmed);
            }
            Output::AppliedBeforeCommit => self.exposed_unconfirmed_write = true,
            Output::Applied { position, digest } => self.on_applied(node, *position, *digest),
            Output::ClientObserved { position } => self.on_client_observed(node, *position),
            Output::SessionEnded => {
                self.session_positions.remove(&node);
            }
        }
    }

    /// Returns the highest epoch so far.
    pub fn newest_epoch(&self) -> Option<&EpochRecord> {
        self.epochs.last()
    }

    pub fn epoch(&self, promotion: u64) -> Option<&EpochRecord> {
        self.epochs.iter().find(|epoch| epoch.promotion == promotion)
    }

    /// Whether the log of this epoch contains `position`, either inherited or written in it.
    fn epoch_contains(&self, promotion: u64, position: Position) -> bool {
        position.index == 0
            || position.promotion == promotion
            || self.epoch(promotion).is_some_and(|epoch| contains_position(&epoch.inherited, position))
    }

    /// Whether every later primary had the write when it was promoted.
    pub fn was_inherited(&self, position: Position) -> bool {
        self.epochs
            .iter()
            .filter(|epoch| epoch.promotion > position.promotion)
            .all(|epoch| contains_position(&epoch.inherited, position))
    }

    /// Whether a primary has since started without the write.
    pub fn is_lost(&self, write: &AcknowledgedWrite) -> bool {
        write.is_rolled_back || !self.was_inherited(write.position)
    }

    fn count_lost_writes(&mut self) {
        self.writes_lost_in_failover = self.acknowledged.iter().filter(|(_, write)| self.is_lost(write)).count() as u64;
    }

    /// Marks the acknowledged writes of the newest epoch that its primary no longer has after a restart.
    fn on_primary_restarted(&mut self, promotion: u64, runs: &[EpochRun]) {
        for (_, write) in std::mem::take(&mut self.acknowledged).iter() {
            let is_missing = write.position.promotion == promotion && !contains_position(runs, write.position);
            self.acknowledged.push(AcknowledgedWrite { is_rolled_back: write.is_rolled_back || is_missing, ..*write });
        }
        self.count_lost_writes();
    }

    fn on_became_primary(&mut self, primary: NodeId, promotion: u64, runs: &[EpochRun]) {
        if self.newest_epoch().is_some_and(|epoch| (epoch.promotion, epoch.primary) == (promotion, primary)) {
            self.on_primary_restarted(promotion, runs);
        }
        if let Some(known) = self.epoch(promotion) {
            if known.primary != primary {
                self.two_primaries = self.two_primaries.or(Some((promotion, known.primary, primary)));
                return;
            }
            if runs.iter().filter(|run| run.promotion < promotion).eq(&known.inherited) {
                return;
            }
            // The primary crashed before its inherited log was durable, so it starts the epoch again with another one.
            self.epochs.retain(|epoch| epoch.promotion != promotion);
        }
        // Earlier writes stay guaranteed only as far as the new primary has them.
        for record in self.epochs.iter_mut().filter(|record| record.promotion < promotion) {
            let kept = runs.iter().find(|run| run.promotion == record.promotion).map_or(0, |run| run.upto);
            let truncate = |guaranteed: Option<Position>| {
                guaranteed.filter(|_| kept > 0).map(|p| Position { index: p.index.min(kept), ..p })
            };
            (record.guaranteed, record.guaranteed_on_primary) =
                (truncate(record.guaranteed), truncate(record.guaranteed_on_primary));
        }
        let first = runs.last().map_or(0, |run| run.upto) + 1;
        let record = EpochRecord {
            promotion,
            primary,
            inherited: runs.to_vec(),
            acknowledged: None,
            guaranteed: None,
            guaranteed_on_primary: None,
            state_digests: ChunkedLog::starting_at(first),
        };
        let insert_at = self.epochs.partition_point(|known| known.promotion < promotion);
        self.epochs.insert(insert_at, record);
        self.count_lost_writes();
    }

    fn on_acknowledged(&mut self, position: Position, is_confirmed: bool) {
        let inherited = self.was_inherited(position);
        self.writes_lost_in_failover += u64::from(!inherited);
        if let Some(epoch) = self.epochs.iter_mut().find(|epoch| epoch.promotion == position.promotion) {
            if inherited {
                epoch.guaranteed_on_primary = epoch.guaranteed_on_primary.max(Some(position));
            }
            if is_confirmed {
                epoch.acknowledged = epoch.acknowledged.max(Some(position));
                epoch.guaranteed = epoch.guaranteed.max(Some(position).filter(|_| inherited));
            }
        }
    }

    fn on_applied(&mut self, node: NodeId, position: Position, digest: u64) {
        let Some(epoch) = self.epochs.iter_mut().find(|epoch| epoch.promotion == position.promotion) else { return };
        while epoch.state_digests.next_index() < position.index {
            epoch.state_digests.push(None);
        }
        match epoch.state_digests.get(position.index) {
            Some(Some(known)) => {
                self.compared_states = true;
                if *known != digest && self.divergence.is_none() {
                    self.divergence = Some((position, node));
                }
            }
            Some(None) => {}
            None => {
                epoch.state_digests.push(Some(digest));
            }
        }
    }

    fn on_client_observed(&mut self, client: NodeId, position: Position) {
        if let Some(&previous) = self.session_positions.get(&client) {
            self.compared_session_positions = true;
            let is_monotonic = self.epoch_contains(position.promotion, previous) && position.index >= previous.index;
            if !is_monotonic && self.session_regression.is_none() {
                self.session_regression = Some((client, previous, position));
            }
        }
        self.session_positions.insert(client, position);
    }
}
