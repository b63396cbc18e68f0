//! JSON. serde_json limits the nesting, and lends out keys, whose addresses give their places.

use std::borrow::Cow;
use std::fmt;

use serde::Deserialize;
use serde::de::{DeserializeSeed, Deserializer, MapAccess, SeqAccess, Visitor};
use worker_api::import::ImportError;

use super::tree::{Node, Value};
use super::{Source, syntax_error};
use crate::setting::Place;

pub fn parse(source: &Source) -> Result<Node, ImportError> {
    let mut deserializer = serde_json::Deserializer::from_str(&source.text);
    let node = NodeVisitor { source, place: source.at(1, 1) }.deserialize(&mut deserializer);
    node.and_then(|node| deserializer.end().map(|()| node)).map_err(|error| {
        let message = error.to_string();
        let reason = message.split(" at line ").next().unwrap_or_default();
        syntax_error(source.at(error.line(), error.column().max(1)), "JSON", reason)
    })
}

/// Borrowed unless it has an escape.
#[derive(Deserialize)]
struct Key<'a>(#[serde(borrow)] Cow<'a, str>);

#[derive(Clone, Copy)]
struct NodeVisitor<'a> {
    source: &'a Source,
    /// Of the nearest key.
    place: Place,
}

impl NodeVisitor<'_> {
    fn scalar<E>(self, value: impl ToString) -> Result<Node, E> {
        Ok(Node { place: self.place, value: Value::Scalar(value.to_string().into()) })
    }
}

impl<'de> DeserializeSeed<'de> for NodeVisitor<'_> {
    type Value = Node;

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<Node, D::Error> {
        deserializer.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for NodeVisitor<'_> {
    type Value = Node;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("a value")
    }

    fn visit_unit<E>(self) -> Result<Node, E> {
        self.scalar("")
    }

    fn visit_bool<E>(self, value: bool) -> Result<Node, E> {
        self.scalar(value)
    }

    fn visit_i64<E>(self, value: i64) -> Result<Node, E> {
        self.scalar(value)
    }

    fn visit_u64<E>(self, value: u64) -> Result<Node, E> {
        self.scalar(value)
    }

    fn visit_f64<E>(self, value: f64) -> Result<Node, E> {
        self.scalar(value)
    }

    fn visit_str<E>(self, value: &str) -> Result<Node, E> {
        self.scalar(value)
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> Result<Node, A::Error> {
        let mut items = Vec::new();
        while let Some(item) = list.next_element_seed(self)? {
            items.push(item);
        }
        Ok(Node { place: self.place, value: Value::List(items.into()) })
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Node, A::Error> {
        let mut entries = Vec::new();
        while let Some(Key(key)) = map.next_key()? {
            let place = match key {
                Cow::Borrowed(key) => self.source.place(key.as_ptr().addr() - self.source.text.as_ptr().addr() - 1),
                Cow::Owned(_) => self.place,
            };
            entries.push((key.into(), map.next_value_seed(NodeVisitor { place, ..self })?));
        }
        Ok(Node { place: self.place, value: Value::Map(entries.into()) })
    }
}
