//! Views of the protocol for the page and the command line.

pub mod nodes;
pub mod messages;

use describe::{
    Describe, Epoch, LegendLine, MembershipMatrix, MessageView, Metric, MetricSource, NodeAction, NodeView, TrackValue,
    scenario,
};
use sim::{NodeId, Settings, Span, Time, World};
use text::{Text, text};

use super::Swim;
use super::agent::Lifecycle;
use super::config::Config;
use super::ghost::Failure;
use super::input::{COMMANDS, Response};
use super::message::Message;
use super::peer::Status;

const SCENARIOS: &[(&str, &str)] = &[
    ("flapping", scenario!("scenarios/flapping.txt")),
    ("flapping_with_lifeguard", scenario!("scenarios/flapping_with_lifeguard.txt")),
    ("crash", scenario!("scenarios/crash.txt")),
    ("crash_among_hundreds", scenario!("scenarios/crash_among_hundreds.txt")),
    ("long_pause", scenario!("scenarios/long_pause.txt")),
    ("leave_or_fail", scenario!("scenarios/leave_or_fail.txt")),
    ("forced_farewell", scenario!("scenarios/forced_farewell.txt")),
    ("partition_heals", scenario!("scenarios/partition_heals.txt")),
    ("found_by_others", scenario!("scenarios/found_by_others.txt")),
    ("one_bad_link", scenario!("scenarios/one_bad_link.txt")),
    ("joining", scenario!("scenarios/joining.txt")),
    ("event_for_all", scenario!("scenarios/event_for_all.txt")),
    ("wide_area", scenario!("scenarios/wide_area.txt")),
    ("reaped", scenario!("scenarios/reaped.txt")),
    ("no_indirect_probes", scenario!("scenarios/no_indirect_probes.txt")),
    ("no_suspicion", scenario!("scenarios/no_suspicion.txt")),
    ("no_incarnations", scenario!("scenarios/no_incarnations.txt")),
    ("old_death_counts", scenario!("scenarios/old_death_counts.txt")),
    ("no_refutation", scenario!("scenarios/no_refutation.txt")),
    ("no_awareness", scenario!("scenarios/no_awareness.txt")),
    ("no_push_pull", scenario!("scenarios/no_push_pull.txt")),
    ("endless_rumours", scenario!("scenarios/endless_rumours.txt")),
    ("endless_suspicion", scenario!("scenarios/endless_suspicion.txt")),
];

impl Describe for Swim {
    const HAS_LEADER: bool = false;
    const MODEL_CHECK_OPTIONS: &'static [(&'static str, &'static str)] = &[("agents", "3")];
    const ROLES: &'static [&'static str] = &["agent"];
    const CHINESE: &'static [&'static str] = &[include_str!("chinese.txt")];
    const LEGACY_SPELLINGS: &'static [&'static str] = &[include_str!("released.txt")];
    const COMMANDS: &'static [&'static [(&'static str, &'static str)]] = &[COMMANDS];
    const SCENARIOS: &'static [(&'static str, &'static str)] = SCENARIOS;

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

    fn response_text(response: &Response) -> Text {
        response.text()
    }

    fn node_view(world: &World<Self>, id: NodeId) -> NodeView {
        nodes::node_view(world, id)
    }

    fn message_view(world: &World<Self>, _from: NodeId, message: &Message) -> MessageView {
        messages::message_view(world, message)
    }

    fn legend() -> Vec<LegendLine> {
        messages::legend()
    }

    fn leader(_world: &World<Self>) -> Option<(NodeId, Option<Epoch>)> {
        None
    }

    fn metrics(world: &World<Self>) -> Vec<Metric> {
        let ghost = world.ghost();
        let count =
            |label, count, is_main| Metric { label, source: MetricSource::Count(count), is_main, must_be_zero: false };
        let failure = ghost.failure.map_or(text!("none"), |failure| detection_times(world, &failure));
        vec![
            count("False positives", ghost.false_positives, true),
            count("Suspicions", ghost.suspicions, false),
            count("Refutations", ghost.refutations, false),
            Metric { label: "Last failure", source: MetricSource::Text(failure), is_main: false, must_be_zero: false },
        ]
    }

    fn tracks(world: &World<Self>) -> Vec<TrackValue> {
        nodes::tracks(world)
    }

    fn membership(world: &World<Self>) -> MembershipMatrix {
        nodes::membership(world, world.roster().len() as u16, Some)
    }

    fn is_fuzzable(settings: &Settings) -> bool {
        Config::new(settings).allows_indirect_probes()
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

/// Describes how long the detection of a failure took.
fn detection_times(world: &World<Swim>, failure: &Failure) -> Text {
    let name = world.roster().name(failure.node);
    let after = |at: Time| Span(at.since(failure.at).0 / 10_000 * 10_000);
    match (failure.suspected_at, failure.declared_dead_at.or(failure.last_informed_at), failure.last_informed_at) {
        (_, Some(declared_dead), Some(informed_at)) => {
            let suspected_at = failure.suspected_at.unwrap_or(declared_dead);
            text!(
                "{name}: suspected after {suspected}, declared dead after {dead}, last agent informed after {informed}",
                suspected = after(suspected_at),
                dead = after(declared_dead),
                informed = after(informed_at)
            )
        }
        (Some(suspected_at), ..) => text!("{name}: suspected after {suspected}", suspected = after(suspected_at)),
        _ => text!("{name}: not detected"),
    }
}
