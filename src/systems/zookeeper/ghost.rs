//! What one state cannot tell, remembered for the claims.

use litemap::LiteMap;
use machines::key_value::Word;
use services::Address;
use sim::ChunkedLog;
use sim::{Judgements, NodeId, What, Witness};
use text::{Text, text};
use zab::{Acknowledged, Zxid};

use super::ZooKeeper;
use super::tree::{Body, Refusal};

/// What nodes tell the ghost.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Output {
    /// A server has performed a transaction, which changed so much.
    Applied {
        zxid: Zxid,
        answer: Body,
        changes: u32,
    },
    /// A client was shown a node that it watches: whatever is new it must have been told of.
    WatchChecked {
        path: Word,
        is_notified: bool,
    },
    /// A client was answered from this state.
    ClientObserved {
        at: Zxid,
    },
    /// A client was told that a person's write is this transaction.
    WriteAcknowledged {
        zxid: Zxid,
    },
    /// The resource took a write.
    Accepted {
        token: u64,
    },
    /// A server has no node of this instance any more.
    Dropped(Address),
    Service(services::Output),
}

/// The claims that are judged here, as things happen.
#[derive(Clone, Copy)]
pub enum Judged {
    Watches,
    Numbers,
    Halves,
    Order,
    Resource,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Ghost {
    /// The newest state that each client has seen in this life and session.
    seen: LiteMap<NodeId, Zxid>,
    highest: u64,
    pub acknowledged: ChunkedLog<Acknowledged>,
    pub services: services::Ghost,
    pub judgements: Judgements,
}

impl Ghost {
    pub fn witness(&mut self, seen: &Witness<'_, ZooKeeper>) {
        self.services.witness(seen);
        let node = seen.node;
        let output = match seen.what {
            What::Output { output } => output,
            What::Crashed { .. } => {
                self.seen.remove(&node);
                return;
            }
            _ => return,
        };
        match output {
            Output::Service(_) => {}
            Output::Dropped(address) => self.services.on_dropped(*address, seen.now),
            Output::Applied { zxid, answer, changes } => {
                let is_taken = *answer == Body::Refused(Refusal::NumberTaken);
                let is_numbered = is_taken || matches!(answer, Body::Created(_));
                if is_numbered {
                    self.judge(Judged::Numbers, !is_taken, node, || text!("reused a sequence number at zxid {zxid}"));
                }
                if let Body::Aborted { place, .. } = answer {
                    self.judge(Judged::Halves, *changes == 0, node, || {
                        text!(
                            "the multi at zxid {zxid} failed at operation {operation}, but its earlier \
                             operations were applied",
                            operation = place + 1
                        )
                    });
                }
            }
            Output::WatchChecked { path, is_notified } => self.judge(Judged::Watches, *is_notified, node, || {
                text!("saw a change to {path} without receiving its watch event")
            }),
            Output::ClientObserved { at } => {
                let before = self.seen.get(&node).copied().unwrap_or_default();
                // A new session may begin at a server that is behind the last one's.
                self.judge(Judged::Order, *at >= before || *at == Zxid::NONE, node, || {
                    text!("saw zxid {at} after {before}")
                });
                self.seen.insert(node, *at);
            }
            Output::WriteAcknowledged { zxid } => {
                self.acknowledged.push(Acknowledged { zxid: *zxid, at: seen.now });
            }
            Output::Accepted { token } => {
                let highest = self.highest;
                self.judge(Judged::Resource, *token >= highest, node, || {
                    text!(
                        "accepted a write with fencing token {token} after one with {highest}",
                        token = Zxid::of_number(*token),
                        highest = Zxid::of_number(highest)
                    )
                });
                self.highest = highest.max(*token);
            }
        }
    }

    fn judge(&mut self, claim: Judged, holds: bool, node: NodeId, says: impl FnOnce() -> Text) {
        self.judgements.judge(claim as u8, holds, &[node], says);
    }
}
