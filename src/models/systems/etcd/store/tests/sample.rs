//! Random requests with every option, some of them invalid.

use machines::Bytes;
use sim::rng::Rng;

use crate::store::{
    Alarm, AlarmKind, Compare, Delete, Keys, Operand, Operator, Put, Range, Request, Selection, SortOrder, SortTarget,
};

/// The words that the script syntax could mistake for its own.
const AWKWARD_WORDS: &[&[u8]] = &[
    b"",
    b"\0",
    b"\xff",
    b"a\xff",
    b"then",
    b"else",
    b"txn",
    b"(",
    b")",
    b",",
    b"a,b",
    b"=",
    b"--prefix",
    b"--require-leader",
    b"a b\n",
    b"\"a\"",
    b"$''",
    b"#",
];

fn word(rng: &mut Rng) -> Bytes {
    if rng.chance(15) { (*rng.choose(AWKWARD_WORDS)).into() } else { (*rng.choose(&["a", "ab", "b", "c"])).into() }
}

fn keys(rng: &mut Rng) -> Keys {
    let key = word(rng);
    Keys::from_wire(key, if rng.chance(60) { Bytes::default() } else { word(rng) })
}

/// A recent revision, the next one, or a number at the edge of its range.
fn number(rng: &mut Rng, revision: u64) -> i64 {
    if rng.chance(40) {
        *rng.choose(&[0, 0, 0, 1, 2, -1, i64::MIN, i64::MAX])
    } else {
        (revision + 1).saturating_sub(rng.below(8)).cast_signed()
    }
}

fn range(rng: &mut Rng, revision: u64) -> Range {
    let mut sometimes = |percent| if rng.chance(percent) { number(rng, revision) } else { 0 };
    let [at, min_mod_revision, max_mod_revision, min_create_revision, max_create_revision] =
        [30, 8, 8, 8, 8].map(&mut sometimes);
    let targets = [SortTarget::Version, SortTarget::Create, SortTarget::Mod, SortTarget::Value];
    Range {
        keys: keys(rng),
        revision: (at != 0).then_some(at),
        pick: Selection::All,
        is_serializable: rng.chance(10),
        limit: rng.chance(30).then(|| 1 + rng.below(3)),
        order: *rng.choose(&[None, None, Some(SortOrder::Ascend), Some(SortOrder::Descend)]),
        sort_by: if rng.chance(30) { *rng.choose(&targets) } else { SortTarget::Key },
        keys_only: rng.chance(15),
        count_only: rng.chance(10),
        min_mod_revision,
        max_mod_revision,
        min_create_revision,
        max_create_revision,
    }
}

fn lease(rng: &mut Rng) -> u64 {
    *rng.choose(&[1, 2, u64::MAX])
}

fn compare(rng: &mut Rng, revision: u64) -> Compare {
    let operand = match rng.below(5) {
        0 => Operand::Create(number(rng, revision)),
        1 => Operand::Mod(number(rng, revision)),
        2 => Operand::Version(number(rng, 4)),
        3 => Operand::Value(word(rng)),
        _ => Operand::Lease(number(rng, 2)),
    };
    let operator =
        *rng.choose(&[Operator::Equal, Operator::Equal, Operator::NotEqual, Operator::Less, Operator::Greater]);
    Compare { keys: keys(rng), operator, operand }
}

fn operation(rng: &mut Rng, revision: u64, depth: u64) -> Request {
    match rng.below(if depth < 3 { 10 } else { 8 }) {
        0..=2 => Request::range(range(rng, revision)),
        3..=6 => {
            let ignore_value = rng.chance(10);
            Request::Put(Put {
                key: word(rng),
                value: if ignore_value && rng.chance(90) { Bytes::default() } else { word(rng) },
                lease: rng.chance(25).then(|| lease(rng)),
                prev_kv: rng.chance(30),
                ignore_value,
                ignore_lease: rng.chance(10),
            })
        }
        7 => Request::Delete(Delete { keys: keys(rng), prev_kv: rng.chance(30) }),
        _ => {
            let when = (0..rng.below(3)).map(|_| compare(rng, revision)).collect();
            let mut branch = || (0..rng.below(4)).map(|_| operation(rng, revision, depth + 1)).collect();
            Request::Txn { when, then: branch(), otherwise: branch() }
        }
    }
}

/// Samples a request that a gRPC client can send to a store at this revision.
pub fn sample_request(rng: &mut Rng, revision: u64) -> Request {
    let alarm = |rng: &mut Rng| Alarm {
        member: rng.chance(50).then_some(sim::NodeId(1)),
        kind: *rng.choose(&[AlarmKind::NoSpace, AlarmKind::Corrupt]),
    };
    match rng.below(40) {
        0..=2 => Request::Grant { ttl: rng.below(100), id: rng.chance(80).then(|| lease(rng)) },
        3 | 4 => Request::Revoke { lease: lease(rng) },
        5 => Request::Compact { revision: revision.saturating_sub(rng.below(10)), drops_tombstone: false },
        6 => Request::TimeToLive { lease: lease(rng), with_keys: rng.chance(50) },
        7 => Request::AlarmClear(alarm(rng)),
        _ => operation(rng, revision, 0),
    }
}
