//! Views, scenarios and the consistency guarantee.

mod availability;
mod board;
mod experiments;
mod lag;
mod messages;
mod nodes;
mod story;

use std::cmp::Reverse;

use checker_types::ModelKind;
use describe::board::Section;
use describe::diagram::Diagram;
use describe::experiments::Experiment;
use describe::resizing::Resizing;
use describe::story::{Aftermath, Step};
use describe::{
    AckedWrite, AckedWrites, Assumptions, CheckerOp, ClusterView, ConsistencyModel, Controls, Epoch, EpochKind,
    FuzzHints, Guarantee, HistoryChecking, LegendLine, MessageView, ModelCheckHints, NodeAction, NodeGroup, NodeView,
    Panels, StoreGuarantee, StoreMode, Translation, scenarios,
};
use describe::{Datum, key_value_operation};
use machines::key_value::{Op, Response};
use sim::{NodeId, World};
use text::{Text, text};

use super::node::{Node, Server, ServerRole};
use super::properties::{is_durable_on, servers};
use super::{Message, Mode, ReadRouting, Replication};

/// The number of most recent acknowledged writes that a frame lists individually.
const MAX_LEDGER_ENTRIES: u64 = 400;

impl ClusterView for Replication {
    const ROLES: &'static [&'static str] = &["primary", "backup", "client"];
    const INTERVENTIONS: &'static [&'static str] = &["promote"];
    const ELECTION_RULE: &'static str = "the operator promotes a backup; there is no election";

    fn node_view(world: &World<Self>, id: NodeId) -> NodeView {
        nodes::view(world, id)
    }

    fn message_view(_world: &World<Self>, _from: NodeId, body: &Message) -> MessageView {
        messages::message_view(body)
    }

    fn replica_data(world: &World<Self>) -> Vec<(NodeId, Vec<Datum>)> {
        nodes::replica_data(world)
    }

    fn diagram(world: &World<Self>) -> Option<Diagram> {
        Some(story::diagram(world))
    }

    fn steps(run: &Aftermath<'_, Self>) -> Vec<Step> {
        story::steps(run)
    }

    fn legend() -> Vec<LegendLine> {
        messages::legend()
    }

    fn leader(world: &World<Self>) -> Option<(NodeId, Option<Epoch>)> {
        let newest = world.ghost().newest_epoch()?;
        let is_current_primary = server(world, newest.primary)
            .is_some_and(|server| server.promotion.number == newest.promotion && is_primary(server));
        is_current_primary.then(|| (newest.primary, Some(epoch(newest.promotion))))
    }

    fn node_groups(world: &World<Self>) -> Vec<NodeGroup> {
        availability::node_groups(world)
    }
}

impl Panels for Replication {
    const NOTES_COVER_OPERATIONS: bool = false;

    fn board(world: &World<Self>) -> Vec<Section> {
        board::sections(world)
    }

    fn acked_writes(world: &World<Self>) -> AckedWrites {
        let ghost = world.ghost();
        let first = ghost.acknowledged.next_index().saturating_sub(MAX_LEDGER_ENTRIES);
        let mut lost = ghost.writes_lost_in_failover;
        let mut entries = Vec::new();
        for (_, write) in ghost.acknowledged.iter_from(first) {
            let replicas = servers(world).filter(|server| is_durable_on(world, *server, write.position)).count() as u32;
            let is_lost_in_failover = ghost.is_lost(write);
            lost += u64::from(replicas == 0 && !is_lost_in_failover);
            entries.push(AckedWrite {
                label: write.position.index.to_string(),
                epoch: Some(epoch(write.position.promotion)),
                at: write.at,
                replicas,
                is_lost: is_lost_in_failover || replicas == 0,
            });
        }
        let kept = ghost.acknowledged.len().saturating_sub(lost);
        AckedWrites { entries, kept: kept as u32, lost: lost as u32, voters: u32::from(world.config().server_count()) }
    }

    fn response_text(response: &Response) -> Text {
        response.text()
    }
}

impl Controls for Replication {
    const SCENARIOS: &'static [(&'static str, &'static str)] = scenarios![
        "opening",
        "asynchronous_loses_on_failover",
        "lag",
        "stale_read",
        "session_waits",
        "semi_synchronous_survives_failover",
        "available_under_partition",
        "consistent_under_partition",
        "two_primaries",
        "semi_synchronous_wrong_backup",
        "semi_synchronous_falls_back",
        "synchronous_refuses_under_partition",
        "restarted_primary",
        "slow_disk",
        "cancelled_wait",
        "shown_before_confirmed",
        "planned_handover",
        "join_by_log",
        "join_by_snapshot",
        "half_a_snapshot",
        "ack_before_sync",
        "apply_out_of_order",
        "torn_snapshot_accepted"
    ];
    const COMMANDS: &'static [&'static [(&'static str, &'static str)]] = &[crate::input::COMMANDS];
    const GLOSSARY: &'static [(&'static str, &'static str)] = &[
        ("primary", "The server that orders and acknowledges writes"),
        ("backup", "A server that replicates the primary's log; also called replica or standby"),
        ("epoch", "The number of a promotion; the higher epoch wins. Also called term or timeline"),
        ("flushed", "Written to disk with fsync"),
        ("promotion", "The operator makes a backup the primary, in a new epoch such as p2"),
        ("superseded", "An old primary that has not yet learned of a newer promotion"),
        ("committed", "Ready to apply: replicated as the mode requires, or no longer waiting for backups"),
        ("semi-sync", "Whether writes currently wait for backups; turns off after a timeout"),
        ("applied", "Executed by the server's key-value state machine"),
        ("durable", "Flushed to disk, so it survives a crash"),
        ("position", "Epoch and index of a log entry: 2:7 is entry 7, written in epoch 2"),
        ("asynchronous", "A write is acknowledged once the primary has flushed it"),
        ("semi-synchronous", "A write is acknowledged once the primary and some backups have flushed it"),
        ("synchronous", "A write is acknowledged once every server has flushed it"),
        ("join", "A backup reports its log and receives the missing entries or a snapshot"),
        ("snapshot", "The full state at one log position; it replaces the earlier entries"),
        ("session", "The newest position a client has seen; gives monotonic reads and read-your-writes"),
    ];
    const EXPERIMENTS: &'static [Experiment<Self>] =
        &[experiments::CRASH_PRIMARY, experiments::CUT_OFF_BACKUPS, experiments::PROMOTE_SECOND_PRIMARY];
    const RESIZING: Resizing<Self> = Resizing::Restart { option: "backups" };
    const CONNECT_INPUT: Option<&'static str> = Some("use");
    const MAIN_OPTIONS: &'static [&'static str] = &["backups", "clients", "mode", "acknowledgements", "reads"];
    const LEGACY_SPELLINGS: &'static [&'static str] = &[include_str!("../released.txt")];
    const STORES: &'static [StoreMode] = &[
        store(
            "asynchronous",
            StoreGuarantee::LossyFailover,
            &[("mode", "asynchronous"), ("backups", "4"), ("clients", "4")],
        ),
        store(
            "semi-synchronous",
            StoreGuarantee::LossyFailover,
            &[("mode", "semi_synchronous"), ("acknowledgements", "2"), ("backups", "4"), ("clients", "4")],
        ),
        store(
            "synchronous",
            StoreGuarantee::Linearizable,
            &[("mode", "synchronous"), ("backups", "4"), ("clients", "4")],
        ),
    ];

    fn replica_hashes(world: &World<Self>) -> Vec<u64> {
        let servers = world.roster().ids().filter_map(|id| match world.node(id) {
            Some(Node::Server(server)) => Some(server.machine.digest()),
            _ => None,
        });
        servers.collect()
    }

    fn preferred_actions(world: &World<Self>, id: NodeId) -> &'static [&'static str] {
        let reaches = |primary| world.host(primary).is_up() && world.network().is_connected(id, primary);
        let is_primary_lost = Self::leader(world).is_none_or(|(primary, _)| primary != id && !reaches(primary));
        if server(world, id).is_some() && is_primary_lost { &["Promote"] } else { &[] }
    }

    /// Offers the backup with the newest log in place of the current primary.
    fn failover_actions(world: &World<Self>, crashed: NodeId) -> Vec<(NodeId, NodeAction)> {
        if world.ghost().newest_epoch().is_none_or(|newest| newest.primary != crashed) {
            return Vec::new();
        }
        let running = servers(world).filter(|id| world.host(*id).is_up()).filter_map(|id| server(world, id));
        let promotable = running.filter(|server| promotion_refusal(world, server).is_none());
        let best =
            promotable.min_by_key(|server| Reverse((server.promotion.number, server.journal.log().last().index)));
        best.map(|server| (server.me, NodeAction::new("Promote", "promote"))).into_iter().collect()
    }

    fn node_actions(world: &World<Self>, id: NodeId) -> Vec<NodeAction> {
        match world.node(id) {
            Some(Node::Server(server)) => server_actions(world, server),
            Some(Node::Client(client)) => {
                let idle = client.pending.is_none().then(|| text!("no request is pending"));
                [("Put", "put x 1", None), ("Get", "get x", None), ("Cancel", "cancel", idle)]
                    .into_iter()
                    .map(|(label, input, disabled_reason)| NodeAction {
                        label,
                        input: input.to_owned(),
                        disabled_reason,
                    })
                    .collect()
            }
            None => Vec::new(),
        }
    }
}

impl Translation for Replication {
    const CHINESE: &'static [&'static str] = &[include_str!("../chinese.txt")];
}

impl FuzzHints for Replication {
    fn survives_disk_loss(world: &World<Self>, server: NodeId) -> bool {
        crate::properties::survives_disk_loss(world, server)
    }
}

impl ModelCheckHints for Replication {}

impl HistoryChecking for Replication {
    const CHECKER_MODEL: Option<ModelKind> = Some(ModelKind::KeyValue);

    /// The guarantee ends at the first failover that can lose writes that clients have seen.
    fn guarantee(world: &World<Self>) -> Option<Guarantee> {
        let config = world.config();
        let consistency = match config.reads {
            ReadRouting::Primary => ConsistencyModel::Linearizable,
            ReadRouting::Anywhere if config.sessions => ConsistencyModel::SequentiallyConsistent,
            ReadRouting::Anywhere => return None,
        };
        (!may_have_lost_writes(world)).then_some(Guarantee {
            model: ModelKind::KeyValue,
            consistency,
            assumptions: Assumptions::default(),
        })
    }

    fn guarantee_voided(world: &World<Self>) -> Option<&'static str> {
        may_have_lost_writes(world).then_some("the promoted backup may be missing acknowledged writes")
    }

    fn checker_op(op: &Op, response: Option<&Response>) -> Option<CheckerOp> {
        let (function, value) = key_value_operation(op, response);
        Some(CheckerOp { function, value })
    }
}

const fn store(
    description: &'static str,
    guarantee: StoreGuarantee,
    options: &'static [(&'static str, &'static str)],
) -> StoreMode {
    StoreMode { description, options, write: "put KEY VALUE", read: "get KEY", failover: "promote", guarantee }
}

/// Whether a failover has promoted a backup that may lack writes that clients have seen.
fn may_have_lost_writes(world: &World<Replication>) -> bool {
    let ghost = world.ghost();
    ghost.epochs.len() > 1 && (world.config().mode != Mode::Synchronous || ghost.exposed_unconfirmed_write)
}

fn promotion_refusal(world: &World<Replication>, server: &Server) -> Option<Text> {
    let name = world.roster().name(server.me);
    match &server.role {
        ServerRole::Primary(_) => Some(text!("{name} is already the primary")),
        ServerRole::Backup(backup) if backup.was_promoted => Some(text!("{name} is being promoted")),
        ServerRole::Backup(_) => server.is_installing().then(|| text!("{name} is installing a snapshot")),
    }
}

fn server_actions(world: &World<Replication>, server: &Server) -> Vec<NodeAction> {
    let name = world.roster().name(server.me);
    let promote = promotion_refusal(world, server);
    let demote = match &server.role {
        ServerRole::Primary(_) => None,
        ServerRole::Backup(backup) if backup.was_promoted => promote.clone(),
        ServerRole::Backup(_) => Some(text!("{name} is not the primary")),
    };
    let has_pending_writes = matches!(&server.role, ServerRole::Primary(primary) if !primary.pending_writes.is_empty());
    let cancel = (!has_pending_writes).then(|| text!("no write is pending on {name}"));
    vec![
        NodeAction { label: "Promote", input: "promote".to_owned(), disabled_reason: promote },
        NodeAction { label: "Demote", input: "demote".to_owned(), disabled_reason: demote },
        NodeAction { label: "Cancel", input: "cancel".to_owned(), disabled_reason: cancel },
    ]
}

fn server(world: &World<Replication>, id: NodeId) -> Option<&Server> {
    match world.node(id) {
        Some(Node::Server(server)) => Some(server),
        _ => None,
    }
}

fn is_primary(server: &Server) -> bool {
    matches!(server.role, ServerRole::Primary(_))
}

fn epoch(promotion: u64) -> Epoch {
    Epoch { kind: EpochKind::Promotion, number: promotion }
}
