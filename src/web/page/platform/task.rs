//! A future that runs in the background for as long as its handle lives.

use futures_util::FutureExt as _;
use futures_util::future::{AbortHandle, abortable};
use wasm_bindgen_futures::spawn_local;

#[must_use = "dropping a task cancels it"]
pub struct Task(AbortHandle);

impl Task {
    pub fn spawn(future: impl Future<Output = ()> + 'static) -> Task {
        let (future, handle) = abortable(future.boxed_local());
        spawn_local(future.map(drop));
        Task(handle)
    }
}

impl Drop for Task {
    fn drop(&mut self) {
        self.0.abort();
    }
}
