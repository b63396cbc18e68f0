//! What service takes: who has to be up, and in whose reach.

use serde::{Deserialize, Serialize};
use sim::{NodeId, Protocol, Time, World};
use text::Text;

/// So many of these have to stand together before anybody is served.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Need {
    /// What is missing without it: `leader`.
    pub what: Text,
    /// Who could take part, and with what weight.
    pub voices: Vec<(NodeId, u32)>,
    pub enough: u32,
    /// Who has to reach them; any of them, if nobody is named.
    pub by: Option<NodeId>,
    pub is_met: bool,
}

impl Need {
    /// More than half of the voters.
    pub fn majority(what: impl Into<Text>, voters: impl IntoIterator<Item = NodeId>, is_met: bool) -> Need {
        let voices: Vec<(NodeId, u32)> = voters.into_iter().map(|id| (id, 1)).collect();
        let enough = voices.len() as u32 / 2 + 1;
        Need { what: what.into(), voices, enough, by: None, is_met }
    }

    /// Any one of these.
    pub fn one_of(what: impl Into<Text>, nodes: impl IntoIterator<Item = NodeId>, is_met: bool) -> Need {
        let voices = nodes.into_iter().map(|id| (id, 1)).collect();
        Need { what: what.into(), voices, enough: 1, by: None, is_met }
    }

    /// The same, where one node has to reach them.
    #[must_use]
    pub fn by(self, node: NodeId) -> Need {
        Need { by: Some(node), ..self }
    }
}

/// Something that ends by itself, and when.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Deadline {
    pub node: NodeId,
    /// What the node does then: `asks for votes again`.
    pub does: Text,
    pub ends: Time,
    /// The option that says how long it takes, if one does.
    pub option: Option<String>,
    /// What others wait for and can have then: `the printer`.
    pub frees: Option<Text>,
}

/// What a timer is for.
pub struct Limit {
    does: Text,
    option: Option<&'static str>,
    frees: Option<Text>,
}

impl Limit {
    /// What a node does when it goes off, and the option that sets it.
    pub fn new(does: impl Into<Text>, option: &'static str) -> Limit {
        Limit { does: does.into(), option: Some(option), frees: None }
    }

    /// One that nobody can set.
    pub fn fixed(does: impl Into<Text>) -> Limit {
        Limit { does: does.into(), option: None, frees: None }
    }

    /// The same, where others get something by it.
    #[must_use]
    pub fn freeing(self, what: Text) -> Limit {
        Limit { frees: Some(what), ..self }
    }
}

/// When set timers go off, of those that are for something.
pub fn deadlines<P: Protocol>(world: &World<P>, limit: impl Fn(&P::Timer) -> Option<Limit>) -> Vec<Deadline> {
    let of = |node: NodeId| {
        let limits = world.host(node).timers().filter_map(|(timer, armed)| Some((limit(timer)?, armed.fires_at)));
        let deadline = move |(Limit { does, option, frees }, ends)| Deadline {
            node,
            does,
            ends,
            option: option.map(str::to_owned),
            frees,
        };
        limits.map(deadline).collect::<Vec<_>>()
    };
    world.roster().ids().filter(|id| world.host(*id).is_up()).flat_map(of).collect()
}
