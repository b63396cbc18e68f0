//! What a real server answered to the same requests. `cargo run --bin record_etcd`, in `baselines`, records the table anew.

use machines::Machine;

use crate::Input;
use crate::store::{Request, Store};

const RECORDED: &str = include_str!("recorded.txt");

/// What a watcher from a revision on is told.
fn watched(store: &Store, text: &str) -> String {
    let Ok(Input::Watch { keys, from, .. }) = Input::parse(text) else { panic!("{text}") };
    if from < store.compacted {
        return format!("compacted to {}", store.compacted);
    }
    let changes = store.changes(&keys, from);
    let words = changes.iter().map(|change| match &change.value {
        Some(value) => format!("{} put {} {value}", change.revision, change.key),
        None => format!("{} del {}", change.revision, change.key),
    });
    words.collect::<Vec<_>>().join(", ")
}

#[test]
fn the_store_answers_as_a_real_server_did() {
    let mut store = Store::default();
    for line in RECORDED.lines().filter(|line| !line.starts_with('#')) {
        let (request, answer) = line.split_once(" -> ").expect("a request and its answer");
        let ours = if request.starts_with("watch") {
            watched(&store, request)
        } else {
            let answer = store.apply(&Request::parse(request).expect(request));
            format!("{}: {}", answer.revision, answer.body.facts())
        };
        assert_eq!(ours, answer, "{request}");
    }
}
