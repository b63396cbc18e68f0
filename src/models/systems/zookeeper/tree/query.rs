//! Reads. Each takes time in proportion to its result, not to the tree.

use std::ops::Bound::{Included, Unbounded};

use machines::key_value::Word;

use super::{DataTree, ErrorCode, ROOT, Request, Response, Stat, Znode};
use crate::watches::WatchMode;

/// The prefix of the paths below `path`.
fn directory(path: &str) -> String {
    if path == ROOT { path.to_owned() } else { format!("{path}/") }
}

impl DataTree {
    pub fn get(&self, path: &str) -> Option<&Znode> {
        self.nodes.get(path)
    }

    fn paths_from(&self, first: &str) -> impl Iterator<Item = &str> + use<'_> {
        self.nodes.range::<str, _>((Included(first), Unbounded)).map(|(path, _)| &**path)
    }

    /// The names of a znode's children, sorted.
    pub fn children(&self, path: &str) -> impl Iterator<Item = &str> + use<'_> {
        let prefix = directory(path);
        let mut paths = self.paths_from(&prefix);
        std::iter::from_fn(move || {
            loop {
                let rest = paths.next()?.strip_prefix(&prefix)?;
                match rest.split_once('/') {
                    // Skips a child's subtree: `0` is the character after `/`.
                    Some((child, _)) => paths = self.paths_from(&format!("{prefix}{child}0")),
                    None if rest.is_empty() => {}
                    None => return Some(rest),
                }
            }
        })
    }

    /// All ephemeral znodes with their sessions, sorted by session and path.
    pub fn ephemerals(&self) -> impl Iterator<Item = (u64, &Word)> {
        self.ephemerals.0.iter().map(|(session, path)| (*session, path))
    }

    /// The ephemeral znodes of one session, sorted.
    pub fn ephemerals_of(&self, session: u64) -> impl Iterator<Item = &Word> {
        let from_first = self.ephemerals.0.range((session, Word::from(""))..);
        from_first.take_while(move |(owner, _)| *owner == session).map(|(_, path)| path)
    }

    pub(super) fn query(&self, session: u64, request: &Request) -> Response {
        let with_znode = |path: &str, respond: &dyn Fn(&Znode) -> Response| {
            self.get(path).map_or(Response::Refused(ErrorCode::NoNode), respond)
        };
        match request {
            Request::Get { path, .. } => {
                with_znode(path, &|node| Response::Data { data: node.data.clone(), stat: Stat::of(node) })
            }
            Request::Exists { path, .. } => with_znode(path, &|node| Response::Stat(Stat::of(node))),
            Request::Children { path, with_stat, .. } => with_znode(path, &|node| {
                let names = self.children(path).map(Word::from).collect();
                if with_stat.0 { Response::ChildrenWithStat(names, Stat::of(node)) } else { Response::Children(names) }
            }),
            Request::GetAcl { path } => with_znode(path, &|node| Response::Acl(node.acl.0.0.clone(), Stat::of(node))),
            Request::Descendants { path } => with_znode(path, &|_| {
                let prefix = directory(path);
                let below = self.paths_from(&prefix).take_while(|other| other.starts_with(&prefix));
                Response::Count(below.filter(|other| *other != ROOT).count() as u32)
            }),
            Request::Ephemerals { prefix } => Response::Children(
                self.ephemerals_of(session).filter(|path| path.starts_with(&**prefix)).cloned().collect(),
            ),
            Request::MultiRead(reads) => Response::Multi(reads.iter().map(|read| self.query(session, read)).collect()),
            Request::SetWatches { last_zxid_seen, watches } => {
                let missed =
                    |(path, mode): &(Word, WatchMode)| mode.missed_event(self.get(path), Some(*last_zxid_seen));
                Response::MissedEvents(watches.iter().map(missed).collect())
            }
            _ => Response::Done,
        }
    }
}
