//! What a person does on the page with two runs, in one of them or to both.

use std::rc::Rc;

use wasm_bindgen_futures::spawn_local;
use worker_api::RunSource;
use worker_api::frame::Position;

use super::address;
use super::conductor::Conductor;
use super::half::Half;
use crate::browser::{fragment, memory, theme};
use crate::driver::playback::Mode;
use crate::intent::{Intent, perform};
use crate::state::Change;

pub struct Hand {
    pub halves: [Half; 2],
    pub conductor: Rc<Conductor>,
}

impl Hand {
    fn both(&self, change: impl Fn() -> Change) {
        self.halves.iter().for_each(|half| half.state.dispatch(change()));
    }

    pub fn perform(&self, side: usize, intent: Intent) {
        let Hand { halves, conductor } = self;
        let Half { state, driver } = &halves[side];
        match intent {
            Intent::Act(line) => conductor.act(side, &line),
            Intent::Undo => {
                self.both(|| Change::Notice(None));
                conductor.undo();
            }
            Intent::Set(line) => conductor.set(side, line, state.has_set),
            Intent::PlayPause if state.tempo.mode == Mode::Step => conductor.step(true, false),
            Intent::PlayPause => conductor.play(!conductor.is_playing()),
            Intent::Seek(to) => conductor.seek(to),
            Intent::Start => conductor.seek(Position::default()),
            Intent::Live => conductor.go_to_end(),
            Intent::Mark { ahead } => conductor.step(ahead, true),
            Intent::StepBeat { ahead } => conductor.step(ahead, false),
            Intent::Events(events) => conductor.step(events > 0, false),
            Intent::PlayBeat => conductor.step(true, false),
            Intent::Tempo(tempo) => {
                conductor.set_tempo(tempo);
                self.both(|| Change::Tempo(tempo));
            }
            Intent::Scale(scale) => self.both(|| Change::Scale(scale)),
            Intent::Tool(tool) => self.both(|| Change::Tool(tool)),
            Intent::Present => self.both(|| Change::Present(!state.present)),
            Intent::Scenario { system, name } => {
                state.dispatch(Change::Panel(None));
                state.dispatch(Change::Select(None));
                conductor.seek(Position::default());
                conductor.forget();
                driver.open(RunSource::Scenario { system, name });
                conductor.play(true);
            }
            Intent::Language => {
                let words = state.words.other();
                theme::set_language(words);
                memory::remember_language(words.language_tag);
                halves.iter().for_each(|half| half.driver.speak(words));
                self.both(|| Change::Words(words));
            }
            Intent::Theme => {
                theme::toggle();
                halves.iter().for_each(|half| half.driver.retheme());
            }
            Intent::Share => self.share(),
            Intent::Select(_)
            | Intent::Arrange(_)
            | Intent::Zoom { .. }
            | Intent::Open(_)
            | Intent::ClosePanel
            | Intent::Dismiss
            | Intent::Copy(_)
            | Intent::Reload => {
                perform(driver, &state.dispatcher(), state, intent);
            }
            // Who asks why a message flies finds its whole way where one run has the page.
            Intent::Why(_) => fragment::go(&address::packed(&driver.script(), driver.position())),
            _ => {}
        }
    }

    /// Both runs as they stand, into the address.
    pub fn put(&self) {
        let [left, right] = self.halves.each_ref().map(|half| half.driver.script());
        if !left.is_empty() && !right.is_empty() {
            address::put([&left, &right], self.halves.each_ref().map(|half| half.driver.position()));
        }
    }

    fn share(&self) {
        self.conductor.play(false);
        self.put();
        let (address, dispatch) = (fragment::address(), self.halves[0].state.dispatcher());
        spawn_local(async move {
            let copied = fragment::copied(&address).await;
            dispatch.dispatch(Change::Linked { address, copied });
        });
    }

    pub fn save(&self) {
        let [left, right] = self.halves.each_ref().map(|half| half.driver.script());
        address::save([&left, &right], self.halves.each_ref().map(|half| half.driver.position()));
    }

    pub fn open(&self, sources: &[RunSource; 2]) {
        for (half, source) in self.halves.iter().zip(sources) {
            half.driver.open(source.clone());
        }
    }
}
