//! A cache of a znode's data or children. It reads with a watch and reads again on each event, so it can skip
//! intermediate values.

use machines::key_value::Word;

use super::Client;
use super::queue::Origin;
use crate::Ctx;
use crate::tree::{Request, Response};
use crate::watches::WatchMode;

/// The local copy of one znode's data or children.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Cache {
    id: u64,
    pub path: Word,
    /// Caches the children instead of the data.
    pub caches_children: bool,
    /// The data as a single element, or the children's names. `None` before the first reply and for a missing znode.
    pub value: Option<Vec<Word>>,
    /// The znode does not exist, so its creation is watched.
    is_missing: bool,
}

impl Client {
    pub(super) fn start_cache(&mut self, path: Word, caches_children: bool, ctx: &mut Ctx<'_>) {
        let id = self.next_xid();
        self.caches.push(Cache { id, path, caches_children, value: None, is_missing: false });
        self.use_curator(ctx);
        self.refresh_cache(id, ctx);
    }

    fn refresh_cache(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        let Some(cache) = self.caches.iter().find(|cache| cache.id == id) else { return };
        let (path, watch) = (cache.path.clone(), true);
        let request = match (cache.is_missing, cache.caches_children) {
            (true, _) => Request::Exists { path, watch },
            (false, true) => Request::children(path, watch),
            (false, false) => Request::Get { path, watch },
        };
        self.submit(request, Origin::Cache(id), ctx);
    }

    pub(super) fn on_cache_reply(&mut self, id: u64, response: Response, ctx: &mut Ctx<'_>) {
        let Some(cache) = self.caches.iter_mut().find(|cache| cache.id == id) else { return };
        match response {
            Response::Children(names) => {
                cache.value = Some(names);
                self.update_caller(ctx);
            }
            Response::Data { data, .. } => cache.value = Some(vec![data.to_word()]),
            Response::Refused(_) if !cache.is_missing => {
                (cache.value, cache.is_missing) = (None, true);
                self.refresh_cache(id, ctx);
            }
            // The znode was created between the two reads.
            Response::Stat(_) => {
                cache.is_missing = false;
                self.refresh_cache(id, ctx);
            }
            _ => {}
        }
    }

    pub(super) fn invalidate_caches(&mut self, path: &Word, ctx: &mut Ctx<'_>) {
        let mut changed = Vec::new();
        for cache in self.caches.iter_mut().filter(|cache| cache.path == *path) {
            cache.is_missing = false;
            changed.push(cache.id);
        }
        for id in changed {
            self.refresh_cache(id, ctx);
        }
    }

    /// Refreshes the caches that have no watch, because their read failed or their session ended.
    pub(super) fn resume_caches(&mut self, ctx: &mut Ctx<'_>) {
        // A data watch left from waiting for the znode does not cover its children.
        let is_matching_mode = |cache: &Cache, mode: WatchMode| {
            mode.is_one_time() && (mode == WatchMode::Children) == (cache.caches_children && !cache.is_missing)
        };
        let is_watched = |cache: &Cache| {
            self.watches.iter().any(|watch| watch.path == cache.path && is_matching_mode(cache, watch.mode))
        };
        let stale = self.caches.iter().filter(|cache| !is_watched(cache) && !self.is_pending(Origin::Cache(cache.id)));
        for id in stale.map(|cache| cache.id).collect::<Vec<u64>>() {
            self.refresh_cache(id, ctx);
        }
    }
}
