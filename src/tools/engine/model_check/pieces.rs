//! Represents a state as the ids of its interned pieces. A million worlds consist of a few thousand distinct hosts,
//! links and ghost states, so each piece is stored and hashed only once.

use describe::Describe;
use sim::components::{DeliverablePacket, Outgoing};
use sim::fingerprint::hash_of;
use sim::{Action, ConnectionState, CopyOnWrite, Host, NetworkConfig, NodeId, QueuedEvent, World};

use super::tables::{FastMap, IdAllocator, InternTable};

/// The ids of a world's pieces, and its fingerprint, which is the sum of their hashes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct State {
    /// Each node's host, then each node's outgoing links, then the ghost state.
    piece_ids: Box<[u32]>,
    pub fingerprint: u64,
}

impl State {
    fn nodes(&self) -> usize {
        self.piece_ids.len() / 2
    }

    pub fn host(&self, node: usize) -> u32 {
        self.piece_ids[node]
    }

    pub fn outgoing(&self, node: usize) -> u32 {
        self.piece_ids[self.nodes() + node]
    }

    pub fn ghost(&self) -> u32 {
        self.piece_ids[2 * self.nodes()]
    }

    pub fn set_host(&mut self, node: usize, id: u32) {
        self.piece_ids[node] = id;
    }

    pub fn set_outgoing(&mut self, node: usize, id: u32) {
        self.piece_ids[self.nodes() + node] = id;
    }

    pub fn set_ghost(&mut self, id: u32) {
        self.piece_ids[2 * self.nodes()] = id;
    }

    pub fn piece_ids(&self) -> &[u32] {
        &self.piece_ids
    }

    /// Overwrites this state with `other`, without allocating.
    pub fn copy(&mut self, other: &State) {
        self.read(&other.piece_ids, other.fingerprint);
    }

    pub fn read(&mut self, piece_ids: &[u32], fingerprint: u64) {
        self.piece_ids.copy_from_slice(piece_ids);
        self.fingerprint = fingerprint;
    }
}

/// A node's host, and the actions that it can take without receiving a message.
struct HostPiece<P: Describe> {
    host: CopyOnWrite<Host<P>>,
    fingerprint_term: u64,
    local_actions: Box<[(u32, Action<P>)]>,
}

struct OutgoingPiece<P: Describe> {
    outgoing: Outgoing<P>,
    /// The id of each link, by receiver.
    directions: Box<[u32]>,
    packets: Box<[Packet]>,
}

struct GhostPiece<P: Describe> {
    ghost: CopyOnWrite<P::Ghost>,
    fingerprint_term: u64,
}

/// A packet that can be delivered next.
#[derive(Clone, Copy, Debug)]
pub struct Packet {
    pub to: NodeId,
    pub event: u32,
    pub ready: DeliverablePacket,
}

/// The intern tables that all threads share.
pub struct Interner<P: Describe> {
    network_config: NetworkConfig,
    hosts: InternTable<HostPiece<P>>,
    outgoing: InternTable<OutgoingPiece<P>>,
    ghosts: InternTable<GhostPiece<P>>,
    directions: IdAllocator,
    /// The ids of actions, by hash.
    events: IdAllocator,
}

/// One thread's access to the interned pieces.
pub struct Pieces<'a, P: Describe> {
    interner: &'a Interner<P>,
    /// Caches the fingerprint term of a pair of opposite links.
    links: FastMap<(u32, u32), u64>,
}

impl<P: Describe> Interner<P> {
    pub fn new(network_config: &NetworkConfig) -> Self {
        Interner {
            network_config: network_config.clone(),
            hosts: InternTable::default(),
            outgoing: InternTable::default(),
            ghosts: InternTable::default(),
            directions: IdAllocator::default(),
            events: IdAllocator::default(),
        }
    }

    /// The id of the action with this hash.
    pub fn event_id(&self, content: u64) -> u32 {
        self.events.id_of(content)
    }
}

impl<'a, P: Describe> Pieces<'a, P> {
    pub fn new(interner: &'a Interner<P>) -> Self {
        Pieces { interner, links: FastMap::default() }
    }

    /// Interns every piece of a world.
    pub fn intern_world(&self, world: &World<P>) -> State {
        let ids: Vec<NodeId> = world.roster().ids().collect();
        let hosts: Vec<u32> = ids.iter().map(|id| self.intern_slot(*id, world.shared_host(*id))).collect();
        let outgoing: Vec<u32> =
            ids.iter().map(|id| self.intern_outgoing(*id, world.outgoing(*id), ids.len(), None)).collect();
        let ghost = self.intern_ghost(world.shared_ghost());
        let piece_ids = hosts.into_iter().chain(outgoing).chain([ghost]).collect();
        State { piece_ids, fingerprint: world.fingerprint() }
    }

    /// Interns a world that was derived from `earlier` and shares most of its pieces. `known` gives the host id and the
    /// outgoing id of a node for which they are memoized.
    pub fn intern_successor(
        &mut self,
        world: &World<P>,
        (earlier, before): (&World<P>, &State),
        known: Option<(NodeId, u32, u32)>,
        state: &mut State,
    ) {
        state.copy(before);
        for id in world.roster().ids() {
            let node = usize::from(id.0);
            if let Some((_, host, outgoing)) = known.filter(|(known, ..)| *known == id) {
                state.set_host(node, host);
                state.set_outgoing(node, outgoing);
                continue;
            }
            let host = world.shared_host(id);
            if !host.ptr_eq(earlier.shared_host(id)) {
                state.set_host(node, self.intern_slot(id, host));
            }
            let outgoing = world.outgoing(id);
            if !outgoing.ptr_eq(&earlier.outgoing(id)) {
                let similar = Some(before.outgoing(node));
                state.set_outgoing(node, self.intern_outgoing(id, outgoing, state.nodes(), similar));
            }
        }
        if !world.shared_ghost().ptr_eq(earlier.shared_ghost()) {
            state.set_ghost(self.intern_ghost(world.shared_ghost()));
        }
        self.update_fingerprint(before, state);
    }

    /// Computes the fingerprint of `state` incrementally from that of `before`.
    pub fn update_fingerprint(&mut self, before: &State, state: &mut State) {
        let mut sum = before.fingerprint;
        let nodes = before.nodes();
        for node in 0..nodes {
            let (old, new) = (before.host(node), state.host(node));
            if old != new {
                sum = sum
                    .wrapping_sub(self.interner.hosts.get(old).fingerprint_term)
                    .wrapping_add(self.interner.hosts.get(new).fingerprint_term);
            }
            if before.outgoing(node) == state.outgoing(node) {
                continue;
            }
            for other in (0..nodes).filter(|other| *other != node) {
                // If both ends changed, handle their link only once.
                if other > node || before.outgoing(other) == state.outgoing(other) {
                    let (a, b) = (node.min(other), node.max(other));
                    let (old, new) = (self.link(before, a, b), self.link(state, a, b));
                    if old != new {
                        sum = sum.wrapping_sub(self.link_term(before, a, b, old));
                        sum = sum.wrapping_add(self.link_term(state, a, b, new));
                    }
                }
            }
        }
        let (old, new) = (before.ghost(), state.ghost());
        if old != new {
            sum = sum
                .wrapping_sub(self.interner.ghosts.get(old).fingerprint_term)
                .wrapping_add(self.interner.ghosts.get(new).fingerprint_term);
        }
        state.fingerprint = sum;
    }

    fn link(&self, state: &State, a: usize, b: usize) -> (u32, u32) {
        let direction = |from: usize, to: usize| self.interner.outgoing.get(state.outgoing(from)).directions[to];
        (direction(a, b), direction(b, a))
    }

    fn link_term(&mut self, state: &State, a: usize, b: usize, link: (u32, u32)) -> u64 {
        let Interner { outgoing, network_config, .. } = self.interner;
        let sent = |node: usize| &outgoing.get(state.outgoing(node)).outgoing;
        let (from, to) = (NodeId(a as u16), NodeId(b as u16));
        *self
            .links
            .entry(link)
            .or_insert_with(|| World::link_component_hash(from, to, sent(a), sent(b), network_config))
    }

    fn intern_slot(&self, id: NodeId, host: &CopyOnWrite<Host<P>>) -> u32 {
        self.interner.hosts.intern(hash_of(&(id, host.exact_hash())), || {
            let syncs = host.disk.syncing_files().map(|file| Action::Queued(QueuedEvent::Persist { node: id, file }));
            let timers =
                host.timers().map(|(timer, _)| Action::Queued(QueuedEvent::Fire { node: id, timer: timer.clone() }));
            let choices = host.node.as_ref().map(P::spontaneous_inputs).unwrap_or_default();
            let choices = choices.into_iter().map(|input| Action::Input { node: id, input });
            let local_actions =
                syncs.chain(timers).chain(choices).map(|action| (self.event_id(hash_of(&action)), action));
            HostPiece {
                host: host.clone(),
                fingerprint_term: host.component_hash(id),
                local_actions: local_actions.collect(),
            }
        })
    }

    /// `similar` is the id of another piece that may share links with this one, which saves hashing them.
    fn intern_outgoing(&self, id: NodeId, outgoing: Outgoing<P>, nodes: usize, similar: Option<u32>) -> u32 {
        let Interner { network_config, directions: direction_ids, .. } = self.interner;
        let ids = || (0..nodes as u16).map(NodeId);
        let similar = similar.map(|similar| self.interner.outgoing.get(similar));
        let directions = ids().map(|to| match similar.filter(|similar| similar.outgoing.shares_link(&outgoing, to)) {
            Some(similar) => similar.directions[usize::from(to.0)],
            None => direction_ids.id_of(hash_of(&(id, to, outgoing.exact_hash(to, network_config)))),
        });
        let directions: Box<[u32]> = directions.collect();
        self.interner.outgoing.intern(hash_of(&(id, &directions)), || {
            let ready =
                ids().flat_map(|to| outgoing.deliverable(to, network_config).into_iter().map(move |ready| (to, ready)));
            let packet = |(to, ready): (NodeId, DeliverablePacket)| {
                let event_id = self.event_id(hash_of(&(id, to, ready.content_hash)));
                Packet { to, event: event_id, ready }
            };
            let mut packets: Box<[Packet]> = ready.map(packet).collect();
            // The order must not depend on which of several equal pieces was interned first.
            packets.sort_by_key(|packet| (packet.to, packet.ready.content_hash));
            OutgoingPiece { outgoing, directions, packets }
        })
    }

    fn intern_ghost(&self, ghost: &CopyOnWrite<P::Ghost>) -> u32 {
        let fingerprint_term = World::<P>::ghost_component_hash(ghost);
        self.interner.ghosts.intern(fingerprint_term, || GhostPiece { ghost: ghost.clone(), fingerprint_term })
    }

    /// The id of the action with this hash.
    pub fn event_id(&self, content: u64) -> u32 {
        self.interner.event_id(content)
    }

    /// The syncs, timers and spontaneous inputs that are enabled at a node, with their event ids.
    pub fn local_actions(&self, state: &State, node: usize) -> &'a [(u32, Action<P>)] {
        &self.interner.hosts.get(state.host(node)).local_actions
    }

    pub fn packets(&self, state: &State, from: usize) -> &'a [Packet] {
        &self.interner.outgoing.get(state.outgoing(from)).packets
    }

    pub fn end(&self, state: &State, node: usize, peer: NodeId, channel: u8) -> ConnectionState {
        self.interner.outgoing.get(state.outgoing(node)).outgoing.connection_state(peer, channel)
    }
}

/// A reusable world. Loading a state replaces only the pieces that differ from the previous one.
pub struct ScratchWorld<P: Describe> {
    pub world: World<P>,
    loaded: State,
}

impl<P: Describe> ScratchWorld<P> {
    pub fn new(world: &World<P>, state: &State) -> Self {
        ScratchWorld { world: world.clone(), loaded: state.clone() }
    }

    pub fn load(&mut self, state: &State, pieces: &Pieces<'_, P>) {
        let Interner { hosts, outgoing, ghosts, .. } = pieces.interner;
        for node in 0..state.nodes() {
            let id = NodeId(node as u16);
            if self.loaded.host(node) != state.host(node) {
                self.world.set_host(id, &hosts.get(state.host(node)).host);
            }
            if self.loaded.outgoing(node) != state.outgoing(node) {
                self.world.set_outgoing(id, &outgoing.get(state.outgoing(node)).outgoing);
            }
        }
        if self.loaded.ghost() != state.ghost() {
            self.world.set_ghost(&ghosts.get(state.ghost()).ghost);
        }
        self.loaded.copy(state);
    }
}
