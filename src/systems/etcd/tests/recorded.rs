//! Replays requests that were recorded against a real server. `cargo run --bin record_etcd`, in `baselines`, records
//! them again.

use machines::Machine;
use sim::{Protocol, Settings};

use crate::store::{Request, Store};
use crate::{Config, Etcd, Input};

const RECORDED: &str = include_str!("recorded.txt");

/// The events that a watch from a revision receives.
fn watch_events(store: &Store, text: &str) -> String {
    let Ok(Input::Watch { keys, from, .. }) = Input::parse(text) else { panic!("{text}") };
    if from < store.compacted {
        return format!("compacted to {}", store.compacted);
    }
    let changes = store.changes(&keys, from);
    let events = changes.iter().map(|change| match &change.value {
        Some(value) => format!("{} put {} {value}", change.revision, change.key),
        None => format!("{} del {}", change.revision, change.key),
    });
    events.collect::<Vec<_>>().join(", ")
}

#[test]
fn responses_match_a_real_server() {
    let mut store = Store::default();
    let min_ttl = Config::new(&Settings::defaults(Etcd::OPTIONS)).min_lease_ttl();
    for line in RECORDED.lines().filter(|line| !line.starts_with('#')) {
        let (request, response) = line.split_once(" -> ").expect("a request and its response");
        let actual = if request.starts_with("watch") {
            watch_events(&store, request)
        } else {
            let response = store.apply(&match Request::parse(request).expect(request) {
                Request::Grant { ttl, id } => Request::Grant { ttl: ttl.max(min_ttl), id },
                request => request,
            });
            format!("{}: {}", response.revision, response.body.to_record_line())
        };
        assert_eq!(actual, response, "{request}");
    }
}
