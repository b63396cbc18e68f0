//! Views of the protocol for the page and the command line.

mod availability;
mod board;
mod experiments;
pub mod messages;
pub mod nodes;
mod resizing;
pub mod story;

use describe::board::Section;
use describe::diagram::Diagram;
use describe::experiments::Experiment;
use describe::resizing::Resizing;
use describe::story::{Aftermath, Step};
use describe::{
    ClusterView, Controls, FuzzHints, HistoryChecking, LegendLine, MembershipMatrix, MessageView, Metric, MetricSource,
    ModelCheckHints, NodeAction, NodeView, Panels, TrackValue, Translation, scenarios,
};
use sim::{NodeId, Settings, World};
use text::Text;

use super::Swim;
use super::agent::Lifecycle;
use super::config::Config;
use super::input::{COMMANDS, Response};
use super::message::Message;
use super::peer::Status;

impl ClusterView for Swim {
    const ROLES: &'static [&'static str] = &["agent"];
    const HAS_LEADER: bool = false;

    fn fixed_role(_node: &sim::Member<Self::Role>) -> Option<&'static str> {
        Some("agent")
    }

    fn node_view(world: &World<Self>, id: NodeId) -> NodeView {
        nodes::node_view(world, id)
    }

    fn message_view(world: &World<Self>, _from: NodeId, message: &Message) -> MessageView {
        messages::with_user_event(messages::message_view(world, message), message)
    }

    fn diagram(world: &World<Self>) -> Option<Diagram> {
        story::diagram(world)
    }

    fn steps(run: &Aftermath<'_, Self>) -> Vec<Step> {
        story::steps(run)
    }

    fn legend() -> Vec<LegendLine> {
        messages::legend().into_iter().chain([messages::user_event_legend()]).collect()
    }

    fn membership(world: &World<Self>) -> MembershipMatrix {
        nodes::membership(world, world.roster().len() as u16, Some)
    }
}

impl Panels for Swim {
    fn board(world: &World<Self>) -> Vec<Section> {
        vec![board::member_section(world), board::detection_section(world)]
    }

    fn tracks(world: &World<Self>) -> Vec<TrackValue> {
        nodes::tracks(world)
    }

    fn metrics(world: &World<Self>) -> Vec<Metric> {
        let ghost = world.ghost();
        let count =
            |label, count, is_main| Metric { label, source: MetricSource::Count(count), is_main, must_be_zero: false };
        vec![
            count("False positives", ghost.false_positives, true),
            count("Suspicions", ghost.suspicions, false),
            count("Refutations", ghost.refutations, false),
        ]
    }

    fn response_text(response: &Response) -> Text {
        response.text()
    }
}

impl Controls for Swim {
    const SCENARIOS: &'static [(&'static str, &'static str)] = scenarios![
        "opening",
        "false_alarm",
        "flapping",
        "flapping_with_lifeguard",
        "crash",
        "joining",
        "event_for_all",
        "crash_among_hundreds",
        "long_pause",
        "one_bad_link",
        "partition_heals",
        "found_by_others",
        "leave_or_fail",
        "forced_farewell",
        "wide_area",
        "reaped",
        "no_indirect_probes",
        "no_suspicion",
        "no_incarnations",
        "old_death_counts",
        "no_refutation",
        "no_awareness",
        "no_push_pull",
        "endless_rumours",
        "endless_suspicion",
    ];
    const COMMANDS: &'static [&'static [(&'static str, &'static str)]] = &[COMMANDS];
    const GLOSSARY: &'static [(&'static str, &'static str)] = &[
        ("probe", "A ping to one member, which must be acknowledged within the probe interval"),
        ("indirect probe", "Asking other members to ping a member that did not acknowledge a direct ping (ping-req)"),
        ("suspect", "A member that failed a probe; it is declared dead unless it refutes before the suspicion timeout"),
        (
            "incarnation",
            "A version number that only the member itself increments; messages about older incarnations are ignored",
        ),
        ("refute", "To answer a suspect or dead message about oneself with an alive message of a higher incarnation"),
        (
            "health score",
            "Lifeguard's estimate of the agent's own health: 0 is healthy, and each point adds one interval to a probe",
        ),
        (
            "broadcast",
            "An update that is piggybacked on pings and acks and sent in gossip rounds, up to the retransmit limit",
        ),
        ("push/pull", "Anti-entropy: two agents exchange their full state over TCP"),
        ("failed", "A member that was declared dead without leaving; agents keep trying to reconnect to it"),
        ("left", "A member that left gracefully or was removed with force-leave"),
        ("Lamport clock", "A logical clock that orders join and leave intents, so that old ones are ignored"),
    ];
    const EXPERIMENTS: &'static [Experiment<Self>] =
        &[experiments::CRASH_MEMBER, experiments::PAUSE_MEMBER, Experiment::SPLIT_NETWORK];
    const RESIZING: Resizing<Self> = resizing::BY_GOSSIP;
    const MAIN_OPTIONS: &'static [&'static str] = &["agents", "profile", "lifeguard", "probe_interval", "tcp_pings"];
    const LEGACY_SPELLINGS: &'static [&'static str] = &[include_str!("../released.txt")];

    fn has_disk(_world: &World<Self>, _id: NodeId) -> bool {
        false
    }

    fn node_actions(world: &World<Self>, id: NodeId) -> Vec<NodeAction> {
        let verb = |label, input: String, refused: Option<&'static str>| NodeAction {
            label,
            input,
            disabled_reason: refused.map(Text::from),
        };
        let Some(agent) = world.node(id) else { return Vec::new() };
        let leave_refusal = (agent.lifecycle > Lifecycle::Member).then_some("the agent is leaving or has left");
        let join_refusal = (agent.lifecycle < Lifecycle::Shutdown).then_some("the agent has not left");
        let failed = agent.peers.iter().zip(0..).find(|(peer, _)| peer.status == Status::Failed);
        let (target, force_leave_refusal) =
            failed.map_or((id, Some("the agent knows of no failed member")), |(_, failed)| (NodeId(failed), None));
        vec![
            verb("Leave", "leave".to_owned(), leave_refusal),
            verb("Rejoin cluster", "join".to_owned(), join_refusal),
            verb(
                "Force-leave failed member",
                format!("force-leave {}", world.roster().name(target)),
                leave_refusal.or(force_leave_refusal),
            ),
            verb("Send user event", "event deploy".to_owned(), leave_refusal),
        ]
    }
}

impl Translation for Swim {
    const CHINESE: &'static [&'static str] = &[include_str!("../chinese.txt")];
}

impl FuzzHints for Swim {
    fn is_fuzzable(settings: &Settings) -> bool {
        Config::new(settings).allows_indirect_probes()
    }
}

impl ModelCheckHints for Swim {
    const MODEL_CHECK_OPTIONS: &'static [(&'static str, &'static str)] = &[("agents", "3")];
}

impl HistoryChecking for Swim {}
