//! YAML, built from the parser's events without recursion.

use std::collections::BTreeMap;
use std::rc::Rc;

use text::text;
use worker_api::import::{ImportError, MAX_FILE_BYTES};
use yaml_rust2::parser::{Event, Parser};
use yaml_rust2::scanner::{Marker, TScalarStyle};

use super::tree::{Node, Value};
use super::{MAX_DEPTH, Source, syntax_error, too_deep};
use crate::detect::too_large;
use crate::setting::Place;

/// The limit on what aliases add to a file, in bytes.
const MAX_ALIASED_BYTES: usize = MAX_FILE_BYTES;

/// A node with its size and height, counting what its aliases stand for.
#[derive(Clone)]
struct Measured {
    node: Node,
    bytes: usize,
    height: usize,
}

/// A list or map whose end has not been read.
struct Open {
    place: Place,
    anchor: usize,
    is_map: bool,
    /// In a map, keys and values alternate.
    children: Vec<Measured>,
}

/// Returns the documents of the file.
pub fn parse(source: &Source) -> Result<Vec<Node>, ImportError> {
    let place_of = |marker: &Marker| source.at(marker.line(), marker.col() + 1);
    let mut parser = Parser::new_from_str(&source.text);
    let (mut documents, mut open) = (Vec::new(), Vec::<Open>::new());
    let (mut anchors, mut aliased_bytes) = (BTreeMap::<usize, Measured>::new(), 0);
    loop {
        let (event, marker) =
            parser.next_token().map_err(|error| syntax_error(place_of(error.marker()), "YAML", error.info()))?;
        let place = place_of(&marker);
        let is_map = matches!(event, Event::MappingStart(..));
        let (anchor, complete) = match event {
            Event::StreamEnd => return Ok(documents),
            Event::SequenceStart(anchor, _) | Event::MappingStart(anchor, _) => {
                if open.len() >= MAX_DEPTH {
                    return Err(too_deep(place));
                }
                open.push(Open { place, anchor, is_map, children: Vec::new() });
                continue;
            }
            Event::SequenceEnd | Event::MappingEnd => {
                let Some(collection) = open.pop() else { continue };
                (collection.anchor, close(collection))
            }
            Event::Scalar(text, style, anchor, _) => {
                let is_null = style == TScalarStyle::Plain && ["~", "null"].contains(&text.as_str());
                let node = Node { place, value: Value::Scalar(if is_null { "" } else { &text }.into()) };
                (anchor, Measured { node, bytes: text.len() + 1, height: 0 })
            }
            Event::Alias(anchor) => {
                // An anchor that is still open contains this alias.
                let target = anchors.get(&anchor).filter(|target| open.len() + target.height <= MAX_DEPTH);
                let target = target.ok_or_else(|| too_deep(place))?;
                aliased_bytes += target.bytes;
                if aliased_bytes > MAX_ALIASED_BYTES {
                    let message = text!("the file's aliases expand to more than 1 MB");
                    return Err(too_large(place, message));
                }
                (0, target.clone())
            }
            Event::Nothing | Event::StreamStart | Event::DocumentStart | Event::DocumentEnd => continue,
        };
        if anchor != 0 {
            anchors.insert(anchor, complete.clone());
        }
        match open.last_mut() {
            Some(parent) => parent.children.push(complete),
            None => documents.push(complete.node),
        }
    }
}

fn close(Open { place, is_map, children, .. }: Open) -> Measured {
    let bytes = 1 + children.iter().map(|child| child.bytes).sum::<usize>();
    let height = 1 + children.iter().map(|child| child.height).max().unwrap_or(0);
    let value = if is_map {
        let (mut merged, mut own) = (Vec::new(), Vec::new());
        for pair in children.chunks_exact(2) {
            let (key, node) = (&pair[0].node, &pair[1].node);
            if key.text() == "<<" {
                // The last entry with a key counts, and of merged maps the first one has precedence.
                merged.extend(node.items().iter().rev().flat_map(Node::entries).cloned());
            } else {
                own.push((Rc::from(key.text()), Node { place: key.place, value: node.value.clone() }));
            }
        }
        Value::Map(merged.into_iter().chain(own).collect())
    } else {
        Value::List(children.into_iter().map(|child| child.node).collect())
    };
    Measured { node: Node { place, value }, bytes, height }
}
