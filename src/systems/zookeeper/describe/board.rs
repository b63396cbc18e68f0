//! The board: the data tree, the sessions, the watches and the transaction logs.

use describe::board::{Cell, Section, Status, TableRow};
use describe::lock_section;
use machines::key_value::Word;
use sim::{NodeId, World};
use text::{Text, text};
use zab::describe::log_section;

use super::{locks, newest_server};
use crate::ZooKeeper;
use crate::client::watches::Watch;
use crate::properties::clients;
use crate::server::Server;
use crate::tree::{ROOT, Znode};
use crate::watches::WatchMode;

const MAX_ZNODES: usize = 12;
const MAX_ROWS: usize = 6;

pub fn board(world: &World<ZooKeeper>) -> Vec<Section> {
    let newest = newest_server(world);
    let beliefs = clients(world)
        .flat_map(|(id, client)| locks::beliefs(world, id, client).into_iter().map(move |belief| (id, belief)));
    let mut sections = services::describe::board(world);
    sections.push(znodes(world, newest));
    sections.extend(lock_section(&locks::queues(world), &beliefs.collect::<Vec<_>>()));
    sections.extend([sessions(world, newest), watches(world), log_section(world, |id| world.node(id)?.zab())]);
    sections
}

/// A path or name without the unique prefix of a lock's znode, which is easily mistaken for a client's name.
fn abbreviate(path: &str) -> String {
    let (directory, name) = path.split_at(path.rfind('/').map_or(0, |slash| slash + 1));
    match locks::lock_znode_name(name) {
        Some(suffix) if suffix != name => format!("{directory}…{suffix}"),
        _ => path.to_owned(),
    }
}

fn znodes(world: &World<ZooKeeper>, newest: Option<(NodeId, &Server)>) -> Section {
    let table = |rows| Section::table("Data tree", &["znode", "data", "version", "owner", "watchers"], rows);
    let Some((id, server)) = newest else { return table(Vec::new()).or_else("no server is running") };
    let mut znodes: Vec<(&Word, &Znode)> = server.zab.machine.nodes.iter().collect();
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
    let cells = [
        Cell::code(name),
        Cell::code(&znode.data),
        Cell::number(znode.version),
        znode.ephemeral_owner.map_or(Cell::Empty, owner),
        Cell::nodes(watchers.map(|(id, _)| id)),
    ];
    TableRow::new(cells).indented(u8::try_from(depth).unwrap_or(u8::MAX))
}

fn sessions(world: &World<ZooKeeper>, newest: Option<(NodeId, &Server)>) -> Section {
    let mut rows = Vec::new();
    if let Some(newest) = newest {
        for (&session, timeout) in &newest.1.zab.machine.sessions {
            let owner = clients(world).find(|(_, client)| client.session.id == Some(session));
            let server = match owner {
                Some((_, client)) if client.session.is_connected() => Cell::node(client.connection.server),
                _ => Cell::status(Status::Warning, Text::default()),
            };
            rows.push(TableRow::new([
                Cell::code(session),
                owner.map_or(Cell::Empty, |(id, _)| Cell::node(id)),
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

fn watches(world: &World<ZooKeeper>) -> Section {
    let row = |id: NodeId, watch: &Watch| {
        let kind = match watch.mode {
            WatchMode::Data => text!("data, one-time"),
            WatchMode::Exist => text!("exists, one-time"),
            WatchMode::Children => text!("children, one-time"),
            WatchMode::Persistent => text!("persistent"),
            WatchMode::Recursive => text!("persistent, recursive"),
        };
        TableRow::new([Cell::node(id), Cell::code(abbreviate(&watch.path)), Cell::text(kind)])
    };
    let rows = clients(world).flat_map(|(id, client)| client.watches.iter().map(move |watch| row(id, watch))).collect();
    Section::table("Watches", &["client", "path", "type"], rows).truncated(MAX_ROWS).or_else("no watches")
}
