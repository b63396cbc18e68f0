//! Connections between servers. They carry forwarded requests, and with `Config::peer_streams` they are kept open
//! between all members, like the streams of etcd's `rafthttp`.

use litemap::LiteMap;
use sim::{NodeId, Span, Time};

use super::log::Request;
use super::machine::Machine;
use super::message::{Message, PEER_CHANNEL};
use super::server::{Ctx, Server};
use super::{Rules, Timer};

/// `rafthttp.ConnReadTimeout`: a stream is closed after this long without a message.
const READ_TIMEOUT: Span = Span::seconds(5);
const LINK_HEARTBEAT_INTERVAL: Span = Span(READ_TIMEOUT.0 / 3);

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct Peers<M: Machine> {
    links: LiteMap<NodeId, Link>,
    /// Forwarded requests whose connection is still being opened.
    dialing: Vec<(NodeId, Request<M>)>,
    last_contact: LiteMap<NodeId, Time>,
    next_heartbeat: Time,
}

/// An open connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Link {
    last_read: Time,
    /// When the first link heartbeat arrived. The host of a paused process accepts connections, but sends none.
    active_since: Option<Time>,
}

impl<M: Machine> Peers<M> {
    /// Drops a forwarded request that has not been sent yet. Returns whether there was one.
    pub fn take_unsent(&mut self, client: NodeId, xid: u64) -> bool {
        let position = self.dialing.iter().position(|(_, request)| (request.client, request.xid) == (client, xid));
        position.map(|position| self.dialing.remove(position)).is_some()
    }
}

impl<M: Machine> Server<M> {
    /// Since when the stream to a member has been working (`rafthttp.Transport.ActiveSince`). Needs
    /// `Config::peer_streams`.
    pub fn active_since(&self, id: NodeId) -> Option<Time> {
        self.peers.links.get(&id)?.active_since
    }

    /// When the last message from a server arrived. Not recorded under [`Rules::Etcd`] without `Config::peer_streams`.
    pub fn last_contact(&self, id: NodeId) -> Option<Time> {
        self.peers.last_contact.get(&id).copied()
    }

    pub(crate) fn record_contact(&mut self, from: NodeId, now: Time) {
        if (self.config.peer_streams || self.config.rules != Rules::Etcd) && self.config.is_server(from) {
            self.peers.last_contact.insert(from, now);
        }
    }

    /// Sends a request to the leader once. It is lost if the connection cannot be opened or breaks.
    pub(crate) fn forward(&mut self, leader: NodeId, request: Request<M>, ctx: &mut Ctx<'_, M>) {
        ctx.connect(leader, PEER_CHANNEL);
        if !self.peers.links.contains_key(&leader) {
            self.peers.dialing.push((leader, request));
        } else if self.config.rules == Rules::Etcd {
            self.send(leader, Message::Prop(Box::new(request)));
        } else {
            // An RPC of the embedding server does not wait for the Raft log's fsync.
            ctx.send(leader, Message::Prop(Box::new(request)));
        }
    }

    pub(crate) fn on_link_connected(&mut self, peer: NodeId, ctx: &mut Ctx<'_, M>) {
        self.peers.links.insert(peer, Link { last_read: ctx.monotonic(), active_since: None });
        if self.config.peer_streams {
            ctx.send(peer, Message::LinkHeartbeat);
        }
        for (to, request) in std::mem::take(&mut self.peers.dialing) {
            if to == peer {
                self.forward(to, request, ctx);
            } else {
                self.peers.dialing.push((to, request));
            }
        }
    }

    pub(crate) fn on_link_lost(&mut self, peer: NodeId, ctx: &mut Ctx<'_, M>) {
        self.peers.links.remove(&peer);
        self.fail_forwarded(peer, ctx);
        self.peers.dialing.retain(|(to, _)| *to != peer);
    }

    pub(crate) fn close_link(&mut self, peer: NodeId, ctx: &mut Ctx<'_, M>) {
        ctx.close(peer, PEER_CHANNEL);
        self.on_link_lost(peer, ctx);
    }

    /// Closes an idle connection to a new leader. It may be half-open after a partition, which the keep-alives of a
    /// real transport would have noticed.
    pub(crate) fn refresh_link(&mut self, leader: NodeId, ctx: &mut Ctx<'_, M>) {
        if !self.config.peer_streams && self.peers.links.contains_key(&leader) && !self.requests.uses_link(leader) {
            self.close_link(leader, ctx);
        }
    }

    pub(crate) fn on_link_heartbeat(&mut self, from: NodeId, now: Time) {
        if let Some(link) = self.peers.links.get_mut(&from) {
            link.last_read = now;
            link.active_since.get_or_insert(now);
        }
    }

    /// Closes silent streams, sends link heartbeats and dials missing members (`streamWriter.run`, `streamReader.run`).
    pub(crate) fn on_link_timer(&mut self, ctx: &mut Ctx<'_, M>) {
        let now = ctx.monotonic();
        while let Some((&peer, _)) = self.peers.links.iter().find(|(_, link)| link.last_read + READ_TIMEOUT <= now) {
            self.close_link(peer, ctx);
        }
        if self.peers.next_heartbeat <= now {
            self.peers.next_heartbeat = now + LINK_HEARTBEAT_INTERVAL;
            ctx.broadcast(self.peers.links.keys().copied(), Message::LinkHeartbeat);
            // A spare waits to be dialed. A removed member dials, and so learns of its removal.
            if self.members.contains(self.me) || self.members.removed.contains(&self.me) {
                for peer in self.members.all_members() {
                    ctx.connect(peer, PEER_CHANNEL);
                }
            }
        }
        let timeouts = self.peers.links.values().map(|link| link.last_read + READ_TIMEOUT);
        ctx.set_timer(Timer::Link, timeouts.fold(self.peers.next_heartbeat, Time::min).since(now));
    }
}
