//! Who is in another run what a node is in this one: whoever leads for whoever leads, and the others of a kind by their order.

use describe::NodeKind;
use itertools::Itertools;
use worker_api::frame::{Frame, Health, LinkDirection};

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Counterparts {
    /// The names of nodes in both.
    twins: Vec<[String; 2]>,
    /// All names in either.
    names: [Vec<String>; 2],
}

/// Nobody is down and no link is harmed: who is what can be told anew.
pub fn is_calm(frame: &Frame) -> bool {
    let mut lanes = frame.links.iter().flat_map(|link| [link.a_to_b, link.b_to_a]);
    let is_healthy = |lane: LinkDirection| LinkDirection { stalled: 0, ..lane } == LinkDirection::default();
    frame.nodes.iter().all(|node| node.health == Health::Up) && lanes.all(is_healthy)
}

impl Counterparts {
    pub fn of(frames: [&Frame; 2]) -> Counterparts {
        let ordered = |frame: &Frame, kind: NodeKind| -> Vec<String> {
            let leader = frame.stats.leader;
            let nodes = frame.nodes.iter().filter(|node| node.kind == kind);
            let nodes = nodes.sorted_by_key(|node| Some(node.id) != leader).collect_vec();
            nodes.into_iter().map(|node| node.name.clone()).collect()
        };
        let of_kind = |kind| ordered(frames[0], kind).into_iter().zip(ordered(frames[1], kind));
        Counterparts {
            twins: NodeKind::ALL.into_iter().flat_map(of_kind).map(|(left, right)| [left, right]).collect(),
            names: frames.map(|frame| frame.nodes.iter().map(|node| node.name.clone()).collect()),
        }
    }

    /// A line that was said in one run, as it is said in the other.
    ///
    /// # Errors
    /// The nodes without a counterpart.
    pub fn line(&self, said_in: usize, line: &str) -> Result<String, String> {
        let is_name = |run: usize, word: &str| self.names[run].iter().any(|name| name == word);
        // What is asked of a node is its own affair, whatever it names.
        let is_asked = line.split(' ').next().is_some_and(|word| is_name(said_in, word));
        let (mut words, mut missing) = (Vec::new(), Vec::new());
        for (place, word) in line.split(' ').enumerate() {
            let twins = self.twins.iter().find(|twins| twins[said_in] == word);
            if !is_name(said_in, word) || is_asked && place > 0 {
                words.push(word);
            } else if let Some(twins) = twins {
                words.push(&twins[1 - said_in]);
            } else {
                missing.push(word);
            }
        }
        let line = words.join(" ");
        // Of a group those who are there are enough.
        let is_there = |group: &str| group.split(' ').any(|word| is_name(1 - said_in, word));
        let is_enough = line.contains('|') && line.split('|').all(is_there);
        if missing.is_empty() || is_enough { Ok(line) } else { Err(missing.join(" ")) }
    }
}

#[cfg(test)]
mod tests {
    use describe::NodeId;

    use super::*;

    fn cluster(servers: u16, clients: u16, leader: u16) -> Frame {
        let mut frame = Frame::cluster(servers, clients);
        frame.stats.leader = Some(NodeId(leader));
        frame
    }

    #[test]
    fn whoever_leads_stands_for_whoever_leads() {
        let (five, three) = (cluster(5, 2, 2), cluster(3, 1, 0));
        let counterparts = Counterparts::of([&five, &three]);
        for (line, twin) in [
            ("crash n3", Ok("crash n1")),
            ("cut n1 -> n3", Ok("cut n2 -> n1")),
            ("c1 put n3 1", Ok("c1 put n3 1")),
            ("heal", Ok("heal")),
            ("partition n1 n3 c1 | n2 n4 n5 c2", Ok("partition n2 n1 c1 | n3")),
            ("partition n1 n2 n3 | n4 n5", Err("n4 n5")),
            ("crash n5", Err("n5")),
            ("c2 put x 1", Err("c2")),
        ] {
            let told = counterparts.line(0, line);
            assert_eq!(told.as_deref().map_err(String::as_str), twin, "{line}");
        }
        assert_eq!(counterparts.line(1, "crash n1").as_deref(), Ok("crash n3"), "and back");
    }

    #[test]
    fn only_a_calm_run_tells_anew() {
        let mut frame = Frame::cluster(1, 0);
        assert!(is_calm(&frame));
        frame.nodes[0].health = Health::Paused;
        assert!(!is_calm(&frame));
    }
}
