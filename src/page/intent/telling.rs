//! What is made of runs for others: a lecture that is put together and given, and a page about an incident.

use std::rc::Rc;

use worker_api::MarkKind;
use worker_api::frame::Position;
use yew::UseReducerDispatcher;

use crate::browser::{fragment, memory, notes};
use crate::driver::Driver;
use crate::incident::{Incident, Plate};
use crate::lecture::{Lecture, Place, Run, Stop};
use crate::reports;
use crate::state::seen::Seen;
use crate::state::{Change, Notice, State};

/// What is done with a lecture.
#[derive(Clone, Debug, PartialEq)]
pub enum Telling {
    Title(String),
    /// A stop at the instant on the screen, with what is to be said there.
    Add(String),
    Remove {
        scene: usize,
        stop: usize,
    },
    Go(Place),
    /// The clicker: on, or back.
    Click {
        ahead: bool,
    },
    Link,
    /// From its beginning, on a projector.
    Give,
    Notes,
}

type Dispatch = UseReducerDispatcher<State>;

pub fn tell(driver: &Driver, dispatch: &Dispatch, state: &State, telling: Telling) {
    match telling {
        Telling::Title(title) => change(dispatch, state, |lecture| lecture.title = title),
        Telling::Add(note) => {
            let Some(seen) = &state.seen else { return };
            let stop = Stop { at: driver.position(), note };
            change(dispatch, state, |lecture| lecture.add(run(seen, &state.script), stop));
        }
        Telling::Remove { scene, stop } => change(dispatch, state, |lecture| lecture.remove(scene, stop)),
        Telling::Link => {
            let address = format!("{}#{}", fragment::bare_address(), state.lecture.link());
            reports::offer_text(dispatch.clone(), state.words, address);
        }
        Telling::Give => {
            dispatch.dispatch(Change::Present(true));
            arrive(driver, dispatch, state, &state.lecture, Place::default(), true);
        }
        Telling::Go(place) => arrive(driver, dispatch, state, &state.lecture, place, true),
        // Asked for again on the way, it goes there at once.
        Telling::Click { ahead: true } if driver.heads_for().is_some() => {
            let to = driver.heads_for().unwrap_or_default();
            driver.play(false);
            driver.seek(to);
        }
        Telling::Click { ahead } => {
            let next = state.lecturing.and_then(|place| state.lecture.beside(place, ahead));
            match next {
                Some(place) => arrive(driver, dispatch, state, &state.lecture, place, !ahead),
                None => dispatch.dispatch(Change::Notice(Some(Notice::brief(state.words.lecture_over)))),
            }
        }
        Telling::Notes => {
            *driver.desk.notes.borrow_mut() = notes::open();
            say(driver, state, &state.lecture, state.lecturing.unwrap_or_default());
        }
    }
}

/// A lecture that came with the address: it begins.
pub fn open(driver: &Driver, dispatch: &Dispatch, lecture: Lecture) {
    if let Some(scene) = lecture.scenes.first() {
        driver.open(scene.run.source());
        dispatch.dispatch(Change::Present(true));
        dispatch.dispatch(Change::Lecturing(Some(Place::default())));
    }
    dispatch.dispatch(Change::Lecture(Rc::new(lecture)));
}

fn change(dispatch: &Dispatch, state: &State, change: impl FnOnce(&mut Lecture)) {
    let mut lecture = (*state.lecture).clone();
    change(&mut lecture);
    memory::remember_lecture(&lecture.text());
    dispatch.dispatch(Change::Lecture(Rc::new(lecture)));
}

/// What is on the screen: a scenario as it is, or what somebody made of it.
fn run(seen: &Seen, script: &str) -> Run {
    let card = &seen.run;
    if card.scenario.is_empty() || seen.undo.is_some() {
        return Run::Script(script.to_owned());
    }
    Run::Scenario { system: card.system.clone(), name: card.scenario.clone() }
}

/// Goes to a place of the lecture: at once, or playing on to it.
fn arrive(driver: &Driver, dispatch: &Dispatch, state: &State, lecture: &Lecture, place: Place, at_once: bool) {
    let Some(scene) = lecture.scenes.get(place.scene) else { return };
    let is_open = state.lecturing.is_some_and(|here| here.scene == place.scene);
    dispatch.dispatch(Change::Lecturing(Some(place)));
    say(driver, state, lecture, place);
    let to = lecture.stop(place).map_or_else(Position::default, |stop| stop.at);
    match (is_open, at_once) {
        (true, false) => driver.play_to(to),
        (true, true) => {
            driver.play(false);
            driver.seek(to);
        }
        (false, _) => {
            driver.play(false);
            driver.open_at(scene.run.source(), to);
        }
    }
}

fn say(driver: &Driver, state: &State, lecture: &Lecture, place: Place) {
    let note = |place: Option<Place>| place.and_then(|place| lecture.stop(place)).map_or("", |stop| stop.note.as_str());
    if let Some(window) = &*driver.desk.notes.borrow() {
        let next = note(lecture.beside(place, true));
        let next = if next.is_empty() {
            String::new()
        } else {
            format!("{}{}{next}", state.words.next_note, state.words.colon)
        };
        notes::show(window, &lecture.title, note(Some(place)), &next);
    }
}

/// The instants that a page about the run shows: what was noted, and the one on the screen.
pub fn photograph(driver: &Driver, seen: &Seen) {
    let said = seen.timeline.marks.iter().filter(|mark| mark.kind == MarkKind::Caption).map(|mark| mark.at);
    let mut instants: Vec<Position> = said.chain([driver.position()]).collect();
    instants.sort();
    instants.dedup();
    driver.photograph(instants);
}

/// The page, once the pictures are there.
pub fn publish(state: &State, paper: &str, plates: &[Plate]) {
    let Some(seen) = &state.seen else { return };
    let noted = |plate: &Plate| {
        let marks = seen.timeline.marks.iter().filter(|mark| mark.kind == MarkKind::Caption && mark.at == plate.at);
        marks.map(|mark| mark.text.as_str()).collect::<Vec<_>>().join(" ")
    };
    let title = if state.incident.is_empty() { seen.run.caption.as_str() } else { &state.incident };
    let incident = Incident {
        title,
        run: &seen.run,
        notes: plates.iter().map(|plate| (noted(plate), plate.clone())).collect(),
        script: &state.script,
        address: &fragment::bare_address(),
        paper,
    };
    fragment::download_page("incident.html", &incident.page(state.words));
}
