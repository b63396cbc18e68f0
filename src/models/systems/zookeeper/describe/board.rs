//! The board: the data tree, the sessions, the watches and the transaction logs.

use describe::board::{Cell, Section, SectionBody, Status, TableRow};
use describe::lock_section;
use machines::key_value::Word;
use sim::{NodeId, World};
use text::{Text, text};
use zab::describe::log_section;

use super::nodes::with_plain_titles;
use super::{locks, newest_server, shorten};
use crate::client::recipe::lock_znode_name;
use crate::properties::{clients, relays};
use crate::relay;
use crate::server::Server;
use crate::tree::{Data, ROOT, SYSTEM_ZNODES, Znode};
use crate::watches::WatchMode;
use crate::{Node, ZooKeeper};

const MAX_ZNODES: usize = 12;
const MAX_ROWS: usize = 6;
const MAX_BYTES_CHARS: usize = 40;

pub fn board(world: &World<ZooKeeper>) -> Vec<Section> {
    let newest = newest_server(world);
    let beliefs = clients(world)
        .flat_map(|(id, client)| locks::beliefs(world, id, client).into_iter().map(move |belief| (id, belief)));
    let mut sections = services::describe::board(world);
    sections.push(znodes(world, newest));
    sections.extend(lock_section(&locks::queues(world), &beliefs.collect::<Vec<_>>()));
    let mut logs = log_section(world, |id| world.node(id)?.zab());
    if let SectionBody::Logs(replicas) = &mut logs.body {
        for replica in replicas {
            replica.log = with_plain_titles(std::mem::take(&mut replica.log));
        }
    }
    sections.extend([sessions(world, newest), watches(world), logs]);
    sections
}

/// A path or name without the unique prefix of a lock's znode, which is easily mistaken for a client's name.
fn abbreviate(path: &str) -> String {
    let (directory, name) = path.split_at(path.rfind('/').map_or(0, |slash| slash + 1));
    match lock_znode_name(name) {
        Some(suffix) if suffix != name => format!("{directory}…{suffix}"),
        _ => path.to_owned(),
    }
}

fn znodes(world: &World<ZooKeeper>, newest: Option<(NodeId, &Server)>) -> Section {
    let table = |rows| Section::table("Data tree", &["znode", "data", "version", "owner", "watchers"], rows);
    let Some((id, server)) = newest else { return table(Vec::new()).or_else("no server is running") };
    let is_shown =
        |(path, _): &(&Word, &Znode)| !(world.config().rules.has_system_znodes.0 && SYSTEM_ZNODES.contains(&&***path));
    let mut znodes: Vec<(&Word, &Znode)> = server.zab.machine.nodes.iter().filter(is_shown).collect();
    znodes.sort_by_cached_key(|(path, _)| path.split('/').map(abbreviate).collect::<Vec<_>>());
    let rows = znodes.into_iter().map(|(path, znode)| znode_row(world, path, znode)).collect();
    let note = text!(
        "zxid {zxid} at {server}",
        zxid = Text::data(server.zab.applied.zxid),
        server = Text::data(world.roster().name(id))
    );
    table(rows).truncated(MAX_ZNODES).with_note(note)
}

fn znode_row(world: &World<ZooKeeper>, path: &str, znode: &Znode) -> TableRow {
    let (depth, name) = match path.rsplit_once('/') {
        Some((_, name)) if path != ROOT => (path.matches('/').count(), abbreviate(name)),
        _ => (0, ROOT.to_owned()),
    };
    let owner = |session: u64| {
        locks::session_owner(world, session).map_or_else(|| Cell::text(text!("session {id}", id = session)), Cell::node)
    };
    let watchers = clients(world).filter(|(_, client)| client.watches.iter().any(|watch| &*watch.path == path));
    let mut watchers: Vec<NodeId> = watchers.map(|(id, _)| id).collect();
    let relayed = servers(world).flat_map(|server| server.watches.on_path(path)).map(|(id, _)| id);
    watchers.extend(relayed.filter(|id| world.config().is_external(*id)));
    watchers.sort_unstable();
    watchers.dedup();
    let data = znode.data.to_string();
    let cells = [
        Cell::code(name),
        Cell::code(if matches!(znode.data, Data::Bytes(_)) { shorten(data, MAX_BYTES_CHARS) } else { data }),
        Cell::number(znode.version),
        znode.ephemeral_owner.map_or(Cell::Empty, owner),
        Cell::nodes(watchers),
    ];
    TableRow::new(cells).indented(u8::try_from(depth).unwrap_or(u8::MAX))
}

fn sessions(world: &World<ZooKeeper>, newest: Option<(NodeId, &Server)>) -> Section {
    let mut rows = Vec::new();
    if let Some(newest) = newest {
        for (&session, timeout) in &newest.1.zab.machine.sessions {
            let server = connected_server(world, session)
                .map_or_else(|| Cell::status(Status::Warning, Text::default()), Cell::node);
            rows.push(TableRow::new([
                Cell::code(session),
                locks::session_owner(world, session).map_or(Cell::Empty, Cell::node),
                server,
                Cell::code(timeout),
                locks::session_gauge(world, newest, session).as_ref().map_or(Cell::Empty, Cell::countdown),
            ]));
        }
    }
    Section::table("Sessions", &["session", "client", "server", "timeout", "expires in"], rows)
        .truncated(MAX_ROWS)
        .with_note("expiry is rounded up to a tick")
        .or_else("no sessions")
}

/// The server to which a session's client is connected.
fn connected_server(world: &World<ZooKeeper>, session: u64) -> Option<NodeId> {
    match clients(world).find(|(_, client)| client.session.id == Some(session)) {
        Some((_, client)) => client.session.is_connected().then_some(client.connection.server),
        None => {
            let mut connected = relays(world).filter(|(_, relay)| relay.state == relay::State::Connected);
            Some(connected.find(|(_, relay)| relay.session == Some(session))?.1.handshake?.server)
        }
    }
}

fn servers(world: &World<ZooKeeper>) -> impl Iterator<Item = &Server> {
    world.config().zab.server_ids().filter_map(|id| match world.node(id) {
        Some(Node::Server(server)) => Some(&**server),
        _ => None,
    })
}

/// The watches of simulated clients as they know them, and those of external clients as their servers do.
fn watches(world: &World<ZooKeeper>) -> Section {
    let row = |(id, path, mode): (NodeId, &Word, WatchMode)| {
        let kind = match mode {
            WatchMode::Data => text!("data, one-time"),
            WatchMode::Exist => text!("exists, one-time"),
            WatchMode::Children => text!("children, one-time"),
            WatchMode::Persistent => text!("persistent"),
            WatchMode::Recursive => text!("persistent, recursive"),
        };
        TableRow::new([Cell::node(id), Cell::code(abbreviate(path)), Cell::text(kind)])
    };
    let simulated =
        clients(world).flat_map(|(id, client)| client.watches.iter().map(move |watch| (id, &watch.path, watch.mode)));
    let relayed =
        servers(world).flat_map(|server| server.watches.iter()).filter(|(id, ..)| world.config().is_external(*id));
    let rows = simulated.chain(relayed).map(row).collect();
    Section::table("Watches", &["client", "path", "type"], rows).truncated(MAX_ROWS).or_else("no watches")
}
