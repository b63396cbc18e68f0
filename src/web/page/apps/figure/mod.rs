//! Figures: one run with few controls, for other sites and for the course.
//!
//! This module is reached only from the crate's second binary, so it adds nothing to the main page's download.
//!
//! - `embed`: the page `figure.html`
//! - `controller`: the run and its time range
//! - `view`, `controls`, `extras` and `timeline`: the component and its parts

mod controller;
mod controls;
pub mod embed;
mod extras;
mod hooks;
mod timeline;
mod view;

use std::rc::Rc;

use figure_spec::FigureSpec;
use ui_strings::Strings;
use worker_api::View;
use yew::{Callback, Properties};

pub use self::controller::default_range;
pub use self::view::Figure;
use crate::runtime::driver::Driver;

#[derive(Clone, Properties, PartialEq)]
pub struct FigureProps {
    /// A different spec restarts the figure. The previous picture stays until the new run is at its start.
    pub spec: Rc<FigureSpec>,
    pub strings: &'static Strings,
    /// Shows the first frame and ignores the controls. Unlocking starts playback.
    #[prop_or_default]
    pub is_locked: bool,
    /// Shows the end of the range first. Play then starts from its beginning.
    #[prop_or_default]
    pub opens_at_end: bool,
    /// A move does not start playback, the range still applies after moves, and there is no link to the full page.
    #[prop_or_default]
    pub is_challenge: bool,
    /// Returns the reason for refusing a move, which is given as script lines. Refused moves are not offered.
    #[prop_or_default]
    pub check_move: Option<Callback<String, Option<String>>>,
    #[prop_or_default]
    pub on_event: Callback<FigureEvent>,
    /// Change it after changing the document's theme.
    #[prop_or_default]
    pub theme_revision: u32,
}

#[derive(Clone)]
pub struct FigureEvent {
    pub kind: FigureEventKind,
    pub view: Rc<View>,
    pub driver: Rc<Driver>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FigureEventKind {
    /// The run is at its start: at first, and after a reset.
    Opened,
    /// The worker accepted these script lines.
    Moved(String),
    Undone,
    /// Playback paused at the end of the range, or because no event is left. A figure that is neither guided nor a
    /// challenge also ends at a new violation.
    Ended,
}
