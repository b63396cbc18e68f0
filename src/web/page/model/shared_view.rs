//! A reference-counted view that compares by pointer, so that comparing props is cheap.

use std::ops::Deref;
use std::rc::Rc;

use describe::NodeKind;
use worker_api::frame::{Frame, NodeFrame};
use worker_api::{PLAYGROUND, View};

#[derive(Clone, Debug)]
pub struct SharedView(pub Rc<View>);

impl SharedView {
    /// The names of the clients that accept commands. External clients only relay for real ones.
    pub fn simulated_clients(&self) -> Vec<String> {
        let nodes = self.frame.nodes[..self.first_external_client()].iter();
        nodes.filter(|node| node.kind == NodeKind::Client).map(|node| node.name.clone()).collect()
    }

    /// The nodes without the unused external clients at the end of the roster.
    pub fn used_nodes(&self) -> &[NodeFrame] {
        let nodes = &self.frame.nodes;
        let used = nodes.iter().rposition(|node| !node.view.is_idle).map_or(0, |last| last + 1);
        &nodes[..used.max(self.first_external_client())]
    }

    fn first_external_client(&self) -> usize {
        self.frame.nodes.len().saturating_sub(self.run.external_clients.into())
    }
}

impl PartialEq for SharedView {
    fn eq(&self, other: &SharedView) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl Deref for SharedView {
    type Target = View;
    fn deref(&self) -> &View {
        &self.0
    }
}

/// A view without nodes.
pub fn empty_view() -> View {
    View {
        frame: Frame::default(),
        run: Default::default(),
        timeline: Default::default(),
        pace: Default::default(),
        notice: None,
        narration: Vec::new(),
        schedule: Vec::new(),
        is_seeking_condition: false,
        undo: None,
        live: None,
        workload: None,
        controls: Default::default(),
        story: None,
        next_sentence: None,
    }
}

/// Whether the run is a system's unedited opening, which goes on with a workload after its script.
pub fn is_opening(view: &View) -> bool {
    ["opening", PLAYGROUND].contains(&view.run.scenario.as_str())
}
