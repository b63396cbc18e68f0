//! Two runs on one page, at addresses that begin with `#both`.
//!
//! Each run has its seat as on the usual page: state, driver and stage (`half`). `hand` is what a person does, `conductor` moves both
//! clocks and passes on what is done to one, `counterparts` says to whom; `chrome` lies around the runs, `timeline` draws what was in
//! both on one axis, `comparer` asks and `difference` says where they part, `address` has both in a link. `partition` is the other
//! view: all stores under one partition, as a table and as a `slide`. `words` are the page's own texts.

mod address;
mod app;
mod chrome;
mod comparer;
mod conductor;
mod counterparts;
mod difference;
mod half;
mod hand;
mod partition;
mod slide;
mod timeline;
mod words;

pub use app::Pair;
