//! The page's workers as the page sees them.
//!
//! `thread` is a worker of the browser, `engine` the conversation with it, with its `queue`; `hunting` is what several do for a
//! hunt, `recordings` what one does for a file, `inquirer` what one does to find a cause, `listener` when the one that runs is asked for a verdict again, `beside`
//! asks others one question.

pub mod beside;
pub mod engine;
pub mod hunting;
pub mod inquirer;
pub mod listener;
mod queue;
pub mod recordings;
mod thread;
