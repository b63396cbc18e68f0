//! A lecture: scenes in their order, each a run with the instants at which it stops, and what the speaker has to say there.
//!
//! It travels as text: `lecture TITLE`, then for each scene `scene SYSTEM/NAME`, or `scene` and its script with `| ` before each
//! line, and for each stop `stop MICROSECONDS K NOTE`.

use std::fmt::Write as _;

use describe::Time;
use worker_api::frame::Position;
use worker_api::{RunSource, share};

/// What a link begins with that carries one.
const LINK: &str = "lecture.";

pub fn is_link(fragment: &str) -> bool {
    fragment.starts_with(LINK)
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Lecture {
    pub title: String,
    pub scenes: Vec<Scene>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Scene {
    pub run: Run,
    pub stops: Vec<Stop>,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Run {
    Scenario { system: String, name: String },
    Script(String),
}

#[derive(Clone, Debug, PartialEq)]
pub struct Stop {
    pub at: Position,
    pub note: String,
}

/// Where a lecture stands: at the beginning of a scene, or at one of its stops.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Place {
    pub scene: usize,
    /// None is its beginning.
    pub stop: Option<usize>,
}

impl Run {
    pub fn source(&self) -> RunSource {
        match self {
            Run::Scenario { system, name } => RunSource::Scenario { system: system.clone(), name: name.clone() },
            Run::Script(text) => RunSource::Resume { text: text.clone(), at: Position::default() },
        }
    }
}

impl Lecture {
    /// One more stop, in the last scene if that is of the same run, and in its order there.
    pub fn add(&mut self, run: Run, stop: Stop) {
        match self.scenes.last_mut().filter(|scene| scene.run == run) {
            Some(scene) => {
                let place = scene.stops.partition_point(|other| other.at <= stop.at);
                scene.stops.insert(place, stop);
            }
            None => self.scenes.push(Scene { run, stops: vec![stop] }),
        }
    }

    /// A scene without stops goes with its last.
    pub fn remove(&mut self, scene: usize, stop: usize) {
        let Some(there) = self.scenes.get_mut(scene) else { return };
        if stop < there.stops.len() {
            there.stops.remove(stop);
        }
        if there.stops.is_empty() {
            self.scenes.remove(scene);
        }
    }

    pub fn stop(&self, place: Place) -> Option<&Stop> {
        self.scenes.get(place.scene)?.stops.get(place.stop?)
    }

    /// The next place, or the one before; none beyond either end.
    pub fn beside(&self, Place { scene, stop }: Place, ahead: bool) -> Option<Place> {
        let stops = self.scenes.get(scene)?.stops.len();
        match (ahead, stop) {
            (true, None) if stops > 0 => Some(Place { scene, stop: Some(0) }),
            (true, Some(stop)) if stop + 1 < stops => Some(Place { scene, stop: Some(stop + 1) }),
            (true, _) => (scene + 1 < self.scenes.len()).then_some(Place { scene: scene + 1, stop: None }),
            (false, Some(stop)) => Some(Place { scene, stop: stop.checked_sub(1) }),
            (false, None) => {
                let scene = scene.checked_sub(1)?;
                Some(Place { scene, stop: self.scenes[scene].stops.len().checked_sub(1) })
            }
        }
    }

    pub fn text(&self) -> String {
        let mut text = format!("lecture {}\n", one_line(&self.title));
        for Scene { run, stops } in &self.scenes {
            match run {
                Run::Scenario { system, name } => text.push_str(&format!("scene {system}/{name}\n")),
                Run::Script(script) => {
                    text.push_str("scene\n");
                    script.lines().for_each(|line| text.push_str(&format!("| {line}\n")));
                }
            }
            for Stop { at, note } in stops {
                let _infallible = writeln!(text, "stop {} {} {}", at.time.0, at.seq, one_line(note));
            }
        }
        text
    }

    /// None where a line is none of the four.
    pub fn read(text: &str) -> Option<Lecture> {
        let mut lines = text.lines();
        let title = lines.next()?.strip_prefix("lecture")?.trim().to_owned();
        let mut lecture = Lecture { title, scenes: Vec::new() };
        for line in lines {
            if let Some(line) = line.strip_prefix("| ").or_else(|| (line == "|").then_some("")) {
                let Run::Script(script) = &mut lecture.scenes.last_mut()?.run else { return None };
                script.push_str(line);
                script.push('\n');
                continue;
            }
            let (word, rest) = line.split_once(' ').unwrap_or((line, ""));
            match word {
                "scene" => {
                    let named = rest.trim().split_once('/');
                    let run = named.map_or(Run::Script(String::new()), |(system, name)| Run::Scenario {
                        system: system.to_owned(),
                        name: name.to_owned(),
                    });
                    lecture.scenes.push(Scene { run, stops: Vec::new() });
                }
                "stop" => {
                    let mut words = rest.splitn(3, ' ');
                    let (time, k) = (words.next()?.parse().ok()?, words.next()?.parse().ok()?);
                    let note = words.next().unwrap_or_default().to_owned();
                    lecture.scenes.last_mut()?.stops.push(Stop { at: Position { time: Time(time), seq: k }, note });
                }
                "" => {}
                _ => return None,
            }
        }
        Some(lecture)
    }

    pub fn link(&self) -> String {
        format!("{LINK}{}", share::pack(&self.text()))
    }

    /// That of a link; none if it carries no lecture, or a damaged one.
    pub fn linked(fragment: &str) -> Option<Lecture> {
        Lecture::read(&share::unpack(fragment.strip_prefix(LINK)?).ok()?)
    }
}

fn one_line(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn stop(time: u64, note: &str) -> Stop {
        Stop { at: Position { time: Time(time), seq: 3 }, note: note.to_owned() }
    }

    fn lecture() -> Lecture {
        let mut lecture = Lecture { title: "Who leads?".to_owned(), scenes: Vec::new() };
        let opening = Run::Scenario { system: "mine".to_owned(), name: "opening".to_owned() };
        lecture.add(opening.clone(), stop(9, "ask: who will win?"));
        lecture.add(opening, stop(4, ""));
        lecture.add(Run::Script("# Mine\n\nsystem mine\nstop 1\n".to_owned()), stop(7, "now cut it <b>"));
        lecture
    }

    #[test]
    fn it_reads_back_as_written() {
        let lecture = lecture();
        assert_eq!(lecture.scenes.len(), 2, "stops of one run are one scene");
        assert_eq!(lecture.scenes[0].stops[0].at.time, Time(4), "in their order");
        assert_eq!(Lecture::read(&lecture.text()), Some(lecture.clone()));
        assert_eq!(Lecture::linked(&lecture.link()), Some(lecture.clone()));
        assert_eq!(Lecture::linked(&lecture.link()[..30]), None);
        for bad in ["", "scene x", "lecture\nstop 1 2", "lecture\nscene a/b\nstop x 1", "lecture\nsing"] {
            assert_eq!(Lecture::read(bad), None, "{bad}");
        }
    }

    #[test]
    fn a_clicker_goes_through_all_of_it_and_back() {
        let lecture = lecture();
        let mut places = vec![Place::default()];
        while let Some(next) = lecture.beside(places[places.len() - 1], true) {
            places.push(next);
        }
        let told: Vec<(usize, Option<usize>)> = places.iter().map(|place| (place.scene, place.stop)).collect();
        assert_eq!(told, [(0, None), (0, Some(0)), (0, Some(1)), (1, None), (1, Some(0))]);
        for pair in places.windows(2) {
            assert_eq!(lecture.beside(pair[1], false), Some(pair[0]));
        }
        assert_eq!(lecture.beside(Place::default(), false), None);
    }

    #[test]
    fn a_scene_goes_with_its_last_stop() {
        let mut lecture = lecture();
        lecture.remove(1, 0);
        assert_eq!(lecture.scenes.len(), 1);
        lecture.remove(0, 5);
        lecture.remove(7, 0);
        assert_eq!(lecture.scenes[0].stops.len(), 2);
    }
}
