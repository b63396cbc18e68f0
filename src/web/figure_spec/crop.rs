//! The nodes, labels, values and tables that a figure shows.

use describe::{Datum, NodeId, NodeKind, NodeView};
use text::Text;
use worker_api::frame::{Frame, Health};

/// Shown for a chosen value that a node does not have at the moment.
const NO_VALUE: &str = "–";

/// A filter on a figure's frames. It does not affect the run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Crop {
    /// The names of the nodes to leave out while they are running.
    pub hidden_nodes: Vec<String>,
    /// Whether to leave out epochs, terms and promotion numbers.
    pub hides_epochs: bool,
    /// Whether to leave out the state of transactions on cards.
    pub hides_transactions: bool,
    pub hides_diagram: bool,
    /// Keeps the diagram's rows whose English caption contains this, in lower case.
    pub diagram_filter: String,
    /// Names of nodes and threads, each with its label. A node's label replaces its role, its log and its timers, and a
    /// thread's label replaces its name.
    pub labels: Vec<(String, String)>,
    /// Node names, each with the values that replace the data on its card.
    pub values: Vec<(String, Vec<ChosenValue>)>,
    /// The English titles of the board's sections to keep. Empty keeps all.
    pub tables: Vec<String>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ChosenValue {
    /// A key of the node's data, or the English label of a row in its inspector.
    pub source: String,
    /// The key to show. It is translated if the system's table has it.
    pub key: String,
}

impl ChosenValue {
    /// Parses `source` or `source as key`.
    pub fn parse(text: &str) -> ChosenValue {
        let (source, key) = text.split_once(" as ").unwrap_or((text, text));
        ChosenValue { source: source.trim().to_owned(), key: key.trim().to_owned() }
    }

    /// Returns the value in a view that is not cropped or translated yet.
    pub fn find(&self, view: &NodeView) -> Option<Datum> {
        let datum = view.data.iter().find(|datum| datum.key == self.source).map(|datum| (&datum.key, &*datum.value));
        let row = || view.rows.iter().find(|row| row.label == self.source).map(|row| (&row.label, &*row.value));
        let (key, value) = datum.or_else(row)?;
        let key = if self.key == self.source { key.clone() } else { Text::key(&self.key) };
        Some(Datum { key, value: value.to_owned() })
    }
}

impl Crop {
    /// Crops a frame that is not translated yet.
    pub fn apply(&self, frame: &mut Frame) {
        for node in &mut frame.nodes {
            let mut card = frame.plan.as_mut().and_then(|plan| plan.cards.get_mut(usize::from(node.id.0)));
            if let Some(label) = self.label(&node.name) {
                card.iter_mut().for_each(|card| card.has_log = false);
                node.view = relabelled(std::mem::take(&mut node.view), label);
            }
            if let Some((_, values)) = self.values.iter().find(|(name, _)| *name == node.name) {
                card.iter_mut().for_each(|card| card.data = values.len());
                node.view.data = chosen_data(&node.view, values, node.health);
            }
            node.view.epoch.take_if(|_| self.hides_epochs);
            node.view.badge.take_if(|_| self.hides_transactions);
        }
        if let Some(plan) = &mut frame.plan {
            plan.has_diagram &= !self.hides_diagram;
            let is_chosen =
                |name: &String| self.label(name).is_some() || self.values.iter().any(|(node, _)| node == name);
            plan.involves_registry |=
                frame.nodes.iter().any(|node| node.kind == NodeKind::Server && is_chosen(&node.name));
        }
        if let Some(diagram) = &mut frame.diagram {
            diagram.rows.retain(|row| row.caption.to_lowercase().contains(&self.diagram_filter));
        }
        self.rename_threads(frame);
        self.hide_nodes(frame);
        if !self.tables.is_empty() {
            frame.board.retain(|section| self.tables.iter().any(|title| title.eq_ignore_ascii_case(&section.title)));
        }
    }

    /// Whether a sentence names a hidden node, so that it cannot be understood from the figure.
    pub fn names_hidden_node(&self, sentence: &str) -> bool {
        let mut words = sentence.split(|char: char| !char.is_ascii_alphanumeric());
        words.any(|word| self.hidden_nodes.iter().any(|name| name == word))
    }

    fn label(&self, name: &str) -> Option<&str> {
        self.labels.iter().find(|(other, _)| other == name).map(|(_, label)| label.as_str())
    }

    /// Renames threads on their cards and in the lock queues, where a name may start with its machine.
    fn rename_threads(&self, frame: &mut Frame) {
        if frame.nodes.iter().all(|node| node.view.threads.is_empty()) {
            return;
        }
        let rename = |name: &mut String| {
            let start = name.rfind(' ').map_or(0, |space| space + 1);
            if let Some(label) = self.label(&name[start..]) {
                name.replace_range(start.., label);
            }
        };
        frame.nodes.iter_mut().flat_map(|node| &mut node.view.threads).for_each(|thread| rename(&mut thread.title));
        for lock in &mut frame.locks {
            lock.holders.iter_mut().for_each(|holder| rename(&mut holder.name));
            lock.waiters.iter_mut().for_each(|waiter| rename(&mut waiter.name));
        }
    }

    fn hide_nodes(&self, frame: &mut Frame) {
        let mut hidden: Vec<NodeId> = Vec::new();
        for node in &mut frame.nodes {
            if node.health == Health::Up && self.hidden_nodes.contains(&node.name) {
                node.view.is_idle = true;
                hidden.push(node.id);
            }
        }
        let is_shown = |ends: [NodeId; 2]| !ends.iter().any(|id| hidden.contains(id));
        frame.links.retain(|link| is_shown([link.a, link.b]));
        frame.in_flight.retain(|message| is_shown([message.from, message.to]));
        for node in &mut frame.nodes {
            node.view.endpoint.take_if(|endpoint| hidden.contains(endpoint));
        }
    }
}

fn chosen_data(view: &NodeView, values: &[ChosenValue], health: Health) -> Vec<Datum> {
    let absent = |value: &ChosenValue| Datum { key: Text::key(&value.key), value: NO_VALUE.to_owned() };
    values.iter().filter_map(|value| value.find(view).or_else(|| (!health.is_down()).then(|| absent(value)))).collect()
}

/// Keeps a node's data, locks and traffic, and drops the signs of its consensus protocol.
fn relabelled(view: NodeView, label: &str) -> NodeView {
    NodeView {
        label: Text::verbatim(label),
        hidden_label: Text::default(),
        detail: Text::default(),
        role: String::new(),
        role_style: Default::default(),
        epoch: None,
        gauges: Vec::new(),
        last: None,
        committed: None,
        log: None,
        tallies: Vec::new(),
        ..view
    }
}

#[cfg(test)]
mod tests {
    use describe::{Row, ThreadView};

    use super::*;

    #[test]
    fn a_card_shows_the_chosen_data_and_inspector_rows() {
        let values = ["failed after retries as failed", "x", "y"].map(ChosenValue::parse).to_vec();
        let crop = Crop { values: vec![("n1".into(), values)], ..Crop::default() };
        let mut frame = Frame::cluster(1, 0);
        frame.nodes[0].view.data = vec![Datum::new("w", 0), Datum::new("x", 1)];
        frame.nodes[0].view.rows = vec![Row::new("failed after retries", 7)];
        crop.apply(&mut frame);
        let shown: Vec<_> = frame.nodes[0].view.data.iter().map(|datum| (&*datum.key, &*datum.value)).collect();
        assert_eq!(shown, [("failed", "7"), ("x", "1"), ("y", NO_VALUE)]);
    }

    #[test]
    fn a_label_renames_a_thread() {
        let crop = Crop { labels: vec![("t2".into(), "Q".into())], ..Crop::default() };
        let mut frame = Frame::cluster(1, 0);
        let thread = |title: &str| ThreadView { title: title.into(), ..ThreadView::default() };
        frame.nodes[0].view.threads = vec![thread("t1"), thread("t2")];
        crop.apply(&mut frame);
        assert_eq!(frame.nodes[0].view.threads, [thread("t1"), thread("Q")]);
    }

    #[test]
    fn a_hidden_node_returns_with_its_links_when_it_fails() {
        let crop = Crop { hidden_nodes: vec!["n2".into()], ..Crop::default() };
        let link_count = |health| {
            let mut frame = Frame::cluster(2, 0);
            frame.nodes[1].health = health;
            crop.apply(&mut frame);
            frame.links.len()
        };
        assert_eq!([Health::Up, Health::Crashed].map(link_count), [0, 1]);
        assert_eq!(["n2当选", "n21 leads"].map(|sentence| crop.names_hidden_node(sentence)), [true, false]);
    }
}
