//! The picture of a system's mechanism, as rows of tiles: the copies of an entry, the queue of a lock, the votes on a
//! transaction.

use serde::{Deserialize, Serialize};
use sim::{NodeId, Protocol, World};
use text::Text;

use crate::{Certainty, Gauge};

/// The stage has space for this many rows.
pub const MAX_ROWS: usize = 4;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Diagram {
    /// In the order in which things happen.
    pub rows: Vec<TileRow>,
    /// Whether it shows the first of [`ClusterView::locks`](crate::ClusterView::locks).
    pub shows_lock: bool,
}

impl Diagram {
    pub fn new(rows: impl IntoIterator<Item = TileRow>) -> Diagram {
        Diagram { rows: rows.into_iter().take(MAX_ROWS).collect(), shows_lock: false }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TileRow {
    /// At most about 45 characters.
    pub caption: Text,
    pub tiles: Vec<Tile>,
    /// Draws a meter of the settled tiles, with a mark at this many.
    pub needed: Option<u32>,
    /// Whether the tiles advance towards the first.
    pub is_queue: bool,
    /// Whether a small stage may leave it out.
    pub is_optional: bool,
}

impl TileRow {
    pub fn new(caption: Text, tiles: impl IntoIterator<Item = Tile>) -> TileRow {
        TileRow { caption, tiles: tiles.into_iter().collect(), ..TileRow::default() }
    }

    #[must_use]
    pub fn optional(self) -> TileRow {
        TileRow { is_optional: true, ..self }
    }

    #[must_use]
    pub fn needing(self, count: usize) -> TileRow {
        TileRow { needed: Some(count as u32), ..self }
    }
}

/// A box with two short lines.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tile {
    pub label: Text,
    pub detail: Text,
    pub certainty: Certainty,
    /// The node that a click selects, and whose fault the tile shows.
    pub node: Option<NodeId>,
    /// Drawn as a bar that drains.
    pub gauge: Option<Gauge>,
    /// The label of an arrow to the previous tile. It may be empty.
    pub arrow: Option<Text>,
    pub is_harmful: bool,
}

impl Tile {
    pub fn new(label: Text, detail: Text, certainty: Certainty) -> Tile {
        Tile { label, detail, certainty, node: None, gauge: None, arrow: None, is_harmful: false }
    }

    /// Creates a tile that is labelled with a node's name.
    pub fn of_node<P: Protocol>(world: &World<P>, id: NodeId, detail: Text, certainty: Certainty) -> Tile {
        Tile { node: Some(id), ..Tile::new(Text::data(world.roster().name(id)), detail, certainty) }
    }
}
