//! The values of a YAML, JSON or HCL file.

use std::rc::Rc;

use crate::setting::{Place, Setting};

/// Cloning is cheap, so that YAML aliases are not expanded.
#[derive(Clone, Debug)]
pub struct Node {
    /// Of its key, if it has one.
    pub place: Place,
    pub value: Value,
}

#[derive(Clone, Debug)]
pub enum Value {
    /// A string, number or boolean. Null is the empty string.
    Scalar(Rc<str>),
    List(Rc<[Node]>),
    /// In file order, including repeated keys.
    Map(Rc<[(Rc<str>, Node)]>),
}

impl Node {
    /// Empty unless this is a scalar.
    pub fn text(&self) -> &str {
        if let Value::Scalar(text) = &self.value { text } else { "" }
    }

    /// The items of a list. Any other value is a list of itself.
    pub fn items(&self) -> &[Node] {
        if let Value::List(items) = &self.value { items } else { std::slice::from_ref(self) }
    }

    /// Empty unless this is a map.
    pub fn entries(&self) -> &[(Rc<str>, Node)] {
        if let Value::Map(entries) = &self.value { entries } else { &[] }
    }

    pub fn get(&self, key: &str) -> Option<&Node> {
        self.entries().iter().rfind(|(name, _)| **name == *key).map(|(_, node)| node)
    }

    /// About the number of bytes that it takes to write.
    pub fn size(&self) -> usize {
        1 + match &self.value {
            Value::Scalar(text) => text.len(),
            Value::List(items) => items.iter().map(Node::size).sum(),
            Value::Map(entries) => entries.iter().map(|(key, node)| key.len() + node.size()).sum(),
        }
    }

    /// The value below a path of keys.
    pub fn at(&self, path: &[&str]) -> Option<&Node> {
        path.iter().try_fold(self, |node, key| node.get(key))
    }

    /// Empty unless there is a scalar below the path.
    pub fn text_at(&self, path: &[&str]) -> &str {
        self.at(path).map_or("", Node::text)
    }

    /// One setting per entry of a map, or per item if the entry is a list. The maps named in `sections` are entered, which
    /// gives names such as `autopilot.min_quorum`; the keys of other maps may be secrets.
    pub fn settings(&self, sections: &[&str]) -> Vec<Setting> {
        // Every item repeats the name, and no list that is simulated has a longer one.
        const MAX_LIST_NAME_BYTES: usize = 16;
        let mut settings = Vec::new();
        for (name, node) in self.entries() {
            for item in node.items().iter().take(if name.len() > MAX_LIST_NAME_BYTES { 1 } else { usize::MAX }) {
                if sections.contains(&&**name) {
                    let inner = item.entries().iter();
                    settings.extend(
                        inner.map(|(key, node)| Setting::new(node.place, &format!("{name}.{key}"), node.text())),
                    );
                } else {
                    settings.push(Setting::new(node.place, name, item.text()));
                }
            }
        }
        settings
    }
}
