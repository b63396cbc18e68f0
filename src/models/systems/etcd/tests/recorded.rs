//! Replays requests that were recorded against a real server. `cargo run --bin record_etcd`, in `baselines`, records
//! them again.

use machines::Machine;
use sim::{Protocol, Settings};

use crate::store::{Event, KeyValue, RangeResult, Request, ResponseBody, Store};
use crate::{Config, Etcd, Input};

const RECORDED: &str = include_str!("recorded.txt");

/// The events that a watch from a revision receives.
fn watch_events(store: &Store, text: &str) -> String {
    let Ok(Input::Watch { keys, from, options, .. }) = Input::parse(text) else { panic!("{text}") };
    if from < store.compacted {
        return format!("compacted to {}", store.compacted);
    }
    let events = store.events(&keys, from, true).into_iter().map(|Event { kv, is_delete, prev }| {
        let KeyValue { key, value, mod_revision, .. } = &kv;
        let change =
            if is_delete { format!("{mod_revision} del {key}") } else { format!("{mod_revision} put {key} {value}") };
        let pairs: Vec<KeyValue> = [kv].into_iter().chain(prev).collect();
        let details = ResponseBody::Range(RangeResult { count: pairs.len() as u64, pairs, ..RangeResult::default() });
        if options.prev_kv { format!("{change} {}", details.to_record_line()) } else { change }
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
