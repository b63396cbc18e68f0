//! The modal panels, and the views of the drawer.

use std::rc::Rc;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DrawerView {
    Diagram,
    Logs,
    Events,
    Properties,
    Charts,
    Script,
    Branches,
    History,
    Fuzzer,
}

impl DrawerView {
    pub const ALL: [DrawerView; 9] = [
        DrawerView::Diagram,
        DrawerView::Logs,
        DrawerView::Events,
        DrawerView::Properties,
        DrawerView::Charts,
        DrawerView::Script,
        DrawerView::Branches,
        DrawerView::History,
        DrawerView::Fuzzer,
    ];

    /// Returns the view's keyboard shortcut.
    pub fn key(self) -> &'static str {
        ["1", "2", "3", "4", "5", "6", "7", "8", "9"][self as usize]
    }

    /// Whether the view shows future events even when the trace hides them.
    pub fn reveals_future(self) -> bool {
        self == DrawerView::Script
    }

    pub fn needs_trace(self) -> bool {
        matches!(self, DrawerView::Diagram | DrawerView::Events | DrawerView::Charts)
    }
}

/// A modal panel. At most one is open.
#[derive(Clone, Debug, PartialEq)]
pub enum Panel {
    /// The gallery of scenarios.
    Menu,
    /// The commands that the top bar has no button for.
    More,
    /// The scenario's description.
    About,
    /// The resilience report.
    Assess,
    /// The form for importing a configuration, or the result.
    Import(Option<Rc<crate::model::import::ImportOutcome>>),
    /// Adds and removes nodes, and degrades the whole network.
    Cluster,
    Incident,
    /// The endpoints of the live cluster.
    Live,
    Presentation,
    Settings,
    Shortcuts,
    /// Shows a link that could not be copied to the clipboard.
    Link(String),
    /// Shows a link as a QR code. The URL is empty until the worker has replied.
    Qr(String),
    /// Shows text that could not be copied to the clipboard.
    Text(String),
    ClientRequest,
}
