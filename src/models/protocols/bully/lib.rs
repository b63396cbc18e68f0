//! The Bully algorithm: the running server with the highest id becomes the leader.
//!
//! Source: Garcia-Molina, "Elections in a Distributed Computing System" (IEEE Transactions on Computers, 1982), in the
//! usual three-message textbook form, with heartbeats to detect failures. It assumes that a silent server has crashed,
//! so "one leader" is only a liveness property here: a partition causes split brain.
//!
//! This crate is the template for new protocols; `docs/contributing/new-system.md` explains it step by step.

#![deny(clippy::disallowed_macros, clippy::disallowed_methods, clippy::disallowed_types, clippy::float_arithmetic)]

mod story;

use describe::diagram::Diagram;
use describe::experiments::Experiment;
use describe::simple::{Cluster, SimpleNode};
use describe::story::{Aftermath, Step};
use describe::{NodeView, RoleStyle, Tally, Vote, scenarios};
use sim::{Context, Event, Milestone, NodeId, OptionSpec, Property, PropertyResult, Roster, Settings, Span, World};
use text::{Inspect, Text, text};

pub type Bully = Cluster<Node>;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Message {
    /// Asks a higher server whether it is alive.
    Election,
    /// The higher server is alive and takes over the election.
    Answer,
    /// Announces a new leader to the lower servers.
    Coordinator,
    Heartbeat,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// The expected heartbeat, `Answer` or `Coordinator` did not arrive.
    Timeout,
    Heartbeat,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Role {
    Candidate { is_answered: bool },
    Follower { leader: NodeId },
    Leader,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Node {
    me: NodeId,
    servers: u16,
    timeout: Span,
    role: Role,
}

impl Node {
    fn start_election(&mut self, ctx: &mut Context<'_, Bully>) {
        self.role = Role::Candidate { is_answered: false };
        ctx.mark("starts election");
        ctx.note("{0} starts an election", [ctx.me().into()]);
        ctx.broadcast((ctx.me().0 + 1..self.servers).map(NodeId), Message::Election);
        ctx.set_timer(Timer::Timeout, self.timeout);
    }

    /// Sends a message to all lower servers and schedules the next heartbeat.
    fn announce(&self, message: Message, ctx: &mut Context<'_, Bully>) {
        ctx.broadcast((0..ctx.me().0).map(NodeId), message);
        ctx.set_timer(Timer::Heartbeat, Span(self.timeout.0 / 4));
    }

    fn on_message(&mut self, from: NodeId, message: Message, ctx: &mut Context<'_, Bully>) {
        match (message, self.role) {
            (Message::Election, role) => {
                ctx.send(from, Message::Answer);
                if let Role::Follower { .. } = role {
                    self.start_election(ctx);
                }
            }
            (Message::Answer, Role::Candidate { is_answered: false }) => {
                self.role = Role::Candidate { is_answered: true };
                // The higher server needs one timeout to win its own election.
                ctx.set_timer(Timer::Timeout, self.timeout.times(2));
            }
            (Message::Answer, _) => {}
            // Only higher servers send these, so even a leader yields.
            (Message::Coordinator | Message::Heartbeat, role) => {
                self.role = Role::Follower { leader: from };
                if role != self.role {
                    ctx.mark_as("follows", "follows {0}", [from.into()]);
                    ctx.note("{0} accepts {1} as the leader", [ctx.me().into(), from.into()]);
                }
                ctx.cancel_timer(Timer::Heartbeat);
                ctx.set_timer(Timer::Timeout, self.timeout);
            }
        }
    }
}

impl SimpleNode for Node {
    const NAME: &'static str = "bully";
    const TITLE: &'static str = "Bully leader election";
    const SUMMARY: &'static str =
        "The highest server that responds becomes the leader. A partition causes split brain.";
    const OPTIONS: &'static [OptionSpec] = &[
        OptionSpec::number("servers", "5", 2, 9, "Number of servers"),
        OptionSpec::span("timeout", "1s", "Time after which a silent server is presumed to have crashed"),
    ];
    const SCENARIOS: &'static [(&'static str, &'static str)] = scenarios!["opening", "leader_crash", "split_brain"];
    const MESSAGES: &'static [&'static str] = &["Election", "Answer", "Coordinator", "Heartbeat"];
    const PROPERTIES: &'static [Property<Bully>] =
        &[Property::eventually("one_leader", "Exactly one running server considers itself the leader", one_leader)];
    const MILESTONES: &'static [Milestone] = &[
        Milestone { name: "starts election", title: "A server starts an election" },
        Milestone { name: "elected", title: "A server declares itself the leader" },
        Milestone { name: "follows", title: "A server accepts a leader" },
    ];
    const ROLES: &'static [&'static str] = &["leader", "follower", "candidate"];
    const ELECTION_RULE: &'static str = "a server wins if no higher server answers it in time";
    const EXPERIMENTS: &'static [Experiment<Bully>] =
        &[Experiment::CRASH_LEADER, Experiment::PAUSE_LEADER, Experiment::SPLIT_NETWORK];
    const CHINESE: &'static [&'static str] = &[include_str!("chinese.txt")];

    type Message = Message;
    type Timer = Timer;

    fn message_kind(message: &Message) -> u8 {
        *message as u8
    }

    fn is_routine(message: &Message) -> bool {
        *message == Message::Heartbeat
    }

    fn timer_name(timer: &Timer) -> &'static str {
        match timer {
            Timer::Timeout => "timeout",
            Timer::Heartbeat => "heartbeat",
        }
    }

    fn boot(settings: &Settings, ctx: &mut Context<'_, Bully>) -> Node {
        let (servers, timeout) = (settings.number("servers") as u16, settings.span("timeout"));
        let mut node = Node { me: ctx.me(), servers, timeout, role: Role::Candidate { is_answered: false } };
        node.start_election(ctx);
        node
    }

    fn step(&mut self, event: Event<Bully>, ctx: &mut Context<'_, Bully>) {
        match event {
            Event::Message { from, body } => self.on_message(from, body, ctx),
            Event::Timer(Timer::Timeout) if self.role == (Role::Candidate { is_answered: false }) => {
                self.role = Role::Leader;
                ctx.mark("elected");
                ctx.note("{0} gets no answer from a higher server and becomes the leader", [ctx.me().into()]);
                self.announce(Message::Coordinator, ctx);
            }
            Event::Timer(Timer::Timeout) => self.start_election(ctx),
            Event::Timer(Timer::Heartbeat) => self.announce(Message::Heartbeat, ctx),
            _ => {}
        }
    }

    fn view(&self, roster: &Roster<()>) -> NodeView {
        let (role, role_style, detail) = match self.role {
            Role::Candidate { is_answered: false } => ("candidate", RoleStyle::Looking, text!("awaits Answer")),
            Role::Candidate { is_answered: true } => ("candidate", RoleStyle::Looking, text!("awaits Coordinator")),
            Role::Follower { leader } => {
                ("follower", RoleStyle::Follower, text!("follows {leader}", leader = roster.name(leader)))
            }
            Role::Leader => ("leader", RoleStyle::Leader, text!("sends heartbeats")),
        };
        let vote = |id| (NodeId(id), if id == self.me.0 { Vote::Granted } else { Vote::Pending });
        let votes = (self.me.0..self.servers).map(vote).collect();
        let tally = Tally { title: text!("wins unless a higher server answers"), needed: 1, votes };
        let tallies = if self.role == (Role::Candidate { is_answered: false }) { vec![tally] } else { Vec::new() };
        NodeView { role_style, detail, tallies, ..NodeView::of_role(role) }
    }

    fn diagram(world: &World<Bully>) -> Option<Diagram> {
        Some(story::diagram(world))
    }

    fn steps(run: &Aftermath<'_, Bully>) -> Vec<Step> {
        story::steps(run)
    }
}

fn one_leader(world: &World<Bully>) -> PropertyResult {
    let is_leader = |id| world.host(id).is_up() && world.node(id).is_some_and(|node| node.role == Role::Leader);
    let nodes: Vec<NodeId> = world.roster().ids().filter(|id| is_leader(*id)).collect();
    let names = Text::list(nodes.iter().map(|id| Text::data(world.roster().name(*id))));
    match nodes.len() {
        0 => PropertyResult::Violated { message: text!("no server is the leader"), nodes },
        1 => PropertyResult::Holds,
        _ => PropertyResult::Violated { message: text!("split brain: {names} each act as the leader"), nodes },
    }
}

#[cfg(test)]
mod tests {
    lab::system_tests!(super::Bully);
}
