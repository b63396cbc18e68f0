//! The board: the member list, as the agents see it, and the detection times of the latest failure.

use describe::board::{Cell, Section, Status, TableRow};
use sim::{NodeId, Span, Time, World};
use text::{Text, text};

use crate::Swim;
use crate::peer::{Health, Status as SerfStatus};
use crate::properties::running_members;

const MAX_ROWS: usize = 12;

/// How the other running agents see one member.
#[derive(Default)]
pub struct Opinions {
    agents: u32,
    suspect: u32,
    failed: u32,
    left: u32,
    unknown: u32,
}

impl Opinions {
    pub fn about(world: &World<Swim>, id: NodeId) -> Opinions {
        let mut opinions = Opinions::default();
        for peer in running_members(world).filter(|agent| agent.me != id).map(|agent| agent.peer(id)) {
            opinions.agents += 1;
            match (peer.state.health, peer.status) {
                (Health::Alive, _) => {}
                (Health::Suspect, _) => opinions.suspect += 1,
                // Serf still lists members that memberlist has reaped.
                (_, SerfStatus::Left | SerfStatus::Leaving) => opinions.left += 1,
                (Health::Dead | Health::Left, _) | (_, SerfStatus::Failed) => opinions.failed += 1,
                (Health::Unknown, _) => opinions.unknown += 1,
            }
        }
        opinions
    }

    /// The member's status, its label, and the number of agents that hold that opinion. A majority decides, but a single
    /// suspicion is shown too.
    pub fn summary(&self) -> (Status, &'static str, u32) {
        let is_majority = |count| 2 * count > self.agents;
        match *self {
            Opinions { failed, .. } if is_majority(failed) => (Status::Critical, "failed", failed),
            Opinions { left, .. } if is_majority(left) => (Status::Absent, "left", left),
            Opinions { unknown, .. } if is_majority(unknown) => (Status::Absent, "not listed", unknown),
            Opinions { suspect: suspect @ 1.., failed, .. } if suspect >= failed => {
                (Status::Warning, "suspect", suspect)
            }
            Opinions { failed: failed @ 1.., .. } => (Status::Warning, "failed", failed),
            Opinions { agents, left, unknown, .. } => (Status::Ok, "alive", agents - left - unknown),
        }
    }
}

/// The member list, like `serf members`. In a large cluster, the members that are not alive come first.
pub fn member_section(world: &World<Swim>) -> Section {
    let (mut rows, mut healthy, mut alive) = (Vec::new(), Vec::new(), 0);
    for id in world.roster().ids() {
        let opinions = Opinions::about(world, id);
        let (status, label, count) = opinions.summary();
        let agent = world.node(id);
        let row = TableRow::new([
            Cell::node(id),
            Cell::status(status, label),
            Cell::text(text!("{count} of {agents}", agents = opinions.agents)),
            agent.map_or(Cell::Empty, |agent| Cell::number(agent.peer(id).state.incarnation)),
            agent.map_or(Cell::Empty, |agent| Cell::number(agent.health_score)),
        ]);
        alive += u32::from(status == Status::Ok);
        let is_deferred = status == Status::Ok && world.host(id).is_up() && world.roster().len() > MAX_ROWS;
        if is_deferred { &mut healthy } else { &mut rows }.push(row);
    }
    rows.append(&mut healthy);
    Section::table(text!("Members"), &["member", "status", "seen by", "incarnation", "health score"], rows)
        .with_note(text!("{alive} of {all} alive", all = world.roster().len()))
        .truncated(MAX_ROWS)
}

/// The time from the latest crash or pause to each stage of its detection.
pub fn detection_section(world: &World<Swim>) -> Section {
    let title = text!("Last failure");
    let Some(failure) = world.ghost().failure else {
        return Section::table(title, &[], Vec::new()).or_else(text!("none"));
    };
    let row = |label: &'static str, at: Option<Time>| {
        let delay = at.map(|at| Span(at.since(failure.at).0 / 10_000 * 10_000));
        TableRow::new([Cell::text(label), delay.map_or(Cell::Empty, Cell::code)]).dimmed_if(at.is_none())
    };
    let rows = vec![
        row("suspected after", failure.suspected_at),
        row("declared dead after", failure.declared_dead_at),
        row("last agent informed after", failure.last_informed_at),
    ];
    Section::table(title, &[], rows).with_note(Text::data(world.roster().name(failure.node)))
}
