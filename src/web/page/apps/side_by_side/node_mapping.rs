//! Maps the nodes of one run to those of another: leader to leader, and the other nodes of each kind in order. Zones are
//! mapped by name if both runs have the same ones, and otherwise in order.

use describe::NodeKind;
use itertools::Itertools;
use worker_api::frame::{Frame, Health, LinkDirection};

#[derive(Clone, Debug, Default, PartialEq)]
pub struct NodeMapping {
    /// The names of corresponding nodes, as `[left, right]`.
    pairs: Vec<[String; 2]>,
    /// All node and zone names of each run.
    names: [Vec<String>; 2],
}

/// The nodes of a script line that have no counterpart in the other run.
#[derive(Debug, PartialEq, thiserror::Error)]
#[error("{}", .0.join(" "))]
pub struct UnmappedNodes(Vec<String>);

/// Returns whether all nodes are up and no link has a fault. Only then may the mapping be recomputed.
pub fn is_fault_free(frame: &Frame) -> bool {
    let mut directions = frame.links.iter().flat_map(|link| [link.a_to_b, link.b_to_a]);
    let is_healthy = |direction: LinkDirection| LinkDirection { stalled: 0, ..direction } == LinkDirection::default();
    frame.nodes.iter().all(|node| node.health == Health::Up) && directions.all(is_healthy)
}

impl NodeMapping {
    pub fn new(frames: [&Frame; 2]) -> NodeMapping {
        let ordered = |frame: &Frame, kind: NodeKind| -> Vec<String> {
            let leader = frame.stats.leader;
            let nodes = frame.nodes.iter().filter(|node| node.kind == kind);
            let mut nodes = nodes.collect_vec();
            nodes.sort_by_key(|node| Some(node.id) != leader);
            nodes.into_iter().map(|node| node.name.clone()).collect()
        };
        let of_kind = |kind| ordered(frames[0], kind).into_iter().zip(ordered(frames[1], kind));
        let zones = |frame: &Frame| frame.zones.iter().map(|zone| zone.name.clone()).collect_vec();
        let [left, right] = frames.map(zones);
        let right = if left.iter().all(|zone| right.contains(zone)) { left.clone() } else { right };
        let pairs = NodeKind::ALL.into_iter().flat_map(of_kind).chain(left.into_iter().zip(right));
        NodeMapping {
            pairs: pairs.map(|(left, right)| [left, right]).collect(),
            names: frames.map(|frame| frame.nodes.iter().map(|node| node.name.clone()).chain(zones(frame)).collect()),
        }
    }

    /// Translates a script line from the run `source` (0 or 1) to the other run.
    ///
    /// # Errors
    /// Fails with the nodes that have no counterpart.
    pub fn translate(&self, source: usize, line: &str) -> Result<String, UnmappedNodes> {
        let is_name = |run: usize, word: &str| self.names[run].iter().any(|name| name == word);
        // The arguments of a node's input are data, even if they look like node names.
        let is_node_input = line.split(' ').next().is_some_and(|word| is_name(source, word));
        let (mut words, mut missing) = (Vec::new(), Vec::new());
        for (index, word) in line.split(' ').enumerate() {
            let pair = self.pairs.iter().find(|pair| pair[source] == word);
            if !is_name(source, word) || is_node_input && index > 0 {
                words.push(word);
            } else if let Some(pair) = pair {
                words.push(&pair[1 - source]);
            } else {
                missing.push(word.to_owned());
            }
        }
        let line = words.join(" ");
        // A partition can omit nodes, as long as each side keeps one.
        let has_member = |group: &str| group.split(' ').any(|word| is_name(1 - source, word));
        let is_enough = line.contains('|') && line.split('|').all(has_member);
        if missing.is_empty() || is_enough { Ok(line) } else { Err(UnmappedNodes(missing)) }
    }
}

#[cfg(test)]
mod tests {
    use describe::NodeId;
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    fn cluster(servers: u16, clients: u16, leader: u16) -> Frame {
        let mut frame = Frame::cluster(servers, clients);
        frame.stats.leader = Some(NodeId(leader));
        frame
    }

    #[wasm_bindgen_test]
    fn leaders_map_to_leaders() {
        let (five, three) = (cluster(5, 2, 2), cluster(3, 1, 0));
        let mapping = NodeMapping::new([&five, &three]);
        for (line, expected) in [
            ("crash n3", Ok("crash n1")),
            ("cut n1 -> n3", Ok("cut n2 -> n1")),
            ("c1 put n3 1", Ok("c1 put n3 1")),
            ("heal", Ok("heal")),
            ("partition n1 n3 c1 | n2 n4 n5 c2", Ok("partition n2 n1 c1 | n3")),
            ("partition n1 n2 n3 | n4 n5", Err(&["n4", "n5"][..])),
            ("crash n5", Err(&["n5"])),
            ("c2 put x 1", Err(&["c2"])),
        ] {
            let unmapped = |nodes: &[&str]| UnmappedNodes(nodes.iter().map(ToString::to_string).collect());
            assert_eq!(mapping.translate(0, line), expected.map(str::to_owned).map_err(unmapped), "{line}");
        }
        assert_eq!(mapping.translate(1, "crash n1").as_deref(), Ok("crash n3"), "the mapping works in both directions");
    }

    #[wasm_bindgen_test]
    fn a_paused_node_counts_as_a_fault() {
        let mut frame = Frame::cluster(1, 0);
        assert!(is_fault_free(&frame));
        frame.nodes[0].health = Health::Paused;
        assert!(!is_fault_free(&frame));
    }
}
