//! etcd containers in Kubernetes manifests and Compose files.

use worker_api::import::ImportError;

use super::launch::{Interpreter, Launch, MAX_LAUNCHES};
use crate::syntax::shell::{self, Word, assignment};
use crate::syntax::tree::{Node, Value};

/// Finds every container that runs etcd, at any depth.
pub fn launches_in_manifests(roots: &[Node]) -> Result<Vec<Launch>, ImportError> {
    let mut launches = Vec::new();
    for root in roots {
        let first = launches.len();
        visit(root, &mut launches)?;
        let is_pod = root.get("kind").is_some_and(|kind| kind.text() == "Pod");
        launches[first..].iter_mut().for_each(|launch| launch.is_in_pod = is_pod);
    }
    launches.truncate(MAX_LAUNCHES);
    Ok(launches)
}

fn visit(node: &Node, launches: &mut Vec<Launch>) -> Result<(), ImportError> {
    if ["image", "command"].iter().any(|key| node.get(key).is_some()) {
        launches.extend(container(node)?);
        return Ok(());
    }
    match &node.value {
        Value::Scalar(_) => Ok(()),
        Value::List(items) => items.iter().try_for_each(|item| visit(item, launches)),
        Value::Map(entries) => entries.iter().try_for_each(|(_, value)| visit(value, launches)),
    }
}

fn container(node: &Node) -> Result<Vec<Launch>, ImportError> {
    let mut interpreter = Interpreter::default();
    let environment = node.get("env").or(node.get("environment"));
    for item in environment.map_or(&[][..], Node::items) {
        if let Some(name) = item.get("name") {
            // A value from a secret or from the pod's fields is not known here.
            let value = item.get("value").map_or("$unknown", Node::text);
            interpreter.assign(name.place, name.text(), value, true);
        } else if let Some((name, value)) = assignment(item.text()) {
            interpreter.assign(item.place, name, value, true);
        } else {
            item.entries().iter().for_each(|(name, value)| interpreter.assign(value.place, name, value.text(), true));
        }
    }
    let mut words = Vec::new();
    for part in ["entrypoint", "command", "args"].into_iter().filter_map(|key| node.get(key)) {
        match &part.value {
            Value::Scalar(line) => words.extend(shell::commands(line, part.place)?.into_iter().flatten()),
            _ => words.extend(part.items().iter().map(|item| Word { place: item.place, text: item.text().to_owned() })),
        }
    }
    // Without a command, the image's entry point runs.
    let image = node.get("image").map_or("", Node::text).rsplit('/').next().unwrap_or_default();
    let is_etcd = image.split([':', '@']).next() == Some("etcd") || interpreter.is_for_etcd(&words);
    if is_etcd && words.first().is_none_or(|word| word.text.starts_with('-')) {
        words.insert(0, Word { place: node.place, text: "etcd".to_owned() });
    }
    interpreter.run(&words, 0)?;
    // Other programs, such as the API server, have flags and variables about etcd too.
    Ok(interpreter.into_commands())
}
