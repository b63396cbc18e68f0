//! A presentation: a sequence of scenes, each a run with the stops at which playback pauses and their speaker notes.
//!
//! The text format begins with `lecture TITLE`. A scene is `scene SYSTEM/NAME`, or `scene` followed by its script with
//! `| ` before each line. A stop is `stop MICROSECONDS K NOTE`.

use std::fmt::Write as _;

use describe::Time;

use crate::frame::Position;
use crate::{RunSource, normalize_line_ends, share};

/// The prefix of a URL fragment that contains a presentation.
const LINK_PREFIX: &str = "lecture.";

pub fn is_link(fragment: &str) -> bool {
    fragment.starts_with(LINK_PREFIX)
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Presentation {
    pub title: String,
    pub scenes: Vec<Scene>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Scene {
    pub run: SceneRun,
    pub stops: Vec<Stop>,
}

#[derive(Clone, Debug, PartialEq)]
pub enum SceneRun {
    Scenario { system: String, name: String },
    Script(String),
}

#[derive(Clone, Debug, PartialEq)]
pub struct Stop {
    pub at: Position,
    pub note: String,
}

/// A position in a presentation.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct PresentationStep {
    pub scene: usize,
    /// `None` is the start of the scene.
    pub stop: Option<usize>,
}

impl SceneRun {
    pub fn source(&self) -> RunSource {
        match self {
            SceneRun::Scenario { system, name } => RunSource::Scenario { system: system.clone(), name: name.clone() },
            SceneRun::Script(text) => RunSource::Resume { text: text.clone(), at: Position::default() },
        }
    }
}

impl Presentation {
    /// Inserts a stop into the last scene, in time order, if that scene has the same run. Otherwise starts a new scene.
    pub fn add_stop(&mut self, run: SceneRun, stop: Stop) {
        match self.scenes.last_mut().filter(|scene| scene.run == run) {
            Some(scene) => {
                let index = scene.stops.partition_point(|other| other.at <= stop.at);
                scene.stops.insert(index, stop);
            }
            None => self.scenes.push(Scene { run, stops: vec![stop] }),
        }
    }

    /// Removes a stop, and its scene if that leaves it empty. An index out of range removes no stop.
    pub fn remove_stop(&mut self, scene: usize, stop: usize) {
        let Some(existing) = self.scenes.get_mut(scene) else { return };
        if stop < existing.stops.len() {
            existing.stops.remove(stop);
        }
        if existing.stops.is_empty() {
            self.scenes.remove(scene);
        }
    }

    pub fn stop(&self, step: PresentationStep) -> Option<&Stop> {
        self.scenes.get(step.scene)?.stops.get(step.stop?)
    }

    /// Returns the next or previous step, or `None` beyond either end.
    pub fn adjacent_step(
        &self,
        PresentationStep { scene, stop }: PresentationStep,
        forward: bool,
    ) -> Option<PresentationStep> {
        let stops = self.scenes.get(scene)?.stops.len();
        match (forward, stop) {
            (true, None) if stops > 0 => Some(PresentationStep { scene, stop: Some(0) }),
            (true, Some(stop)) if stop + 1 < stops => Some(PresentationStep { scene, stop: Some(stop + 1) }),
            (true, _) => (scene + 1 < self.scenes.len()).then_some(PresentationStep { scene: scene + 1, stop: None }),
            (false, Some(stop)) => Some(PresentationStep { scene, stop: stop.checked_sub(1) }),
            (false, None) => {
                let scene = scene.checked_sub(1)?;
                Some(PresentationStep { scene, stop: self.scenes[scene].stops.len().checked_sub(1) })
            }
        }
    }

    pub fn to_text(&self) -> String {
        let mut text = format!("lecture {}\n", one_line(&self.title));
        for Scene { run, stops } in &self.scenes {
            match run {
                SceneRun::Scenario { system, name } => text.push_str(&format!("scene {system}/{name}\n")),
                SceneRun::Script(script) => {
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

    /// Parses the text format. Returns `None` if any line is malformed.
    pub fn parse(text: &str) -> Option<Presentation> {
        let text = normalize_line_ends(text);
        let mut lines = text.lines();
        let title = lines.next()?.strip_prefix("lecture")?.trim().to_owned();
        let mut presentation = Presentation { title, scenes: Vec::new() };
        for line in lines {
            if let Some(line) = line.strip_prefix("| ").or_else(|| (line == "|").then_some("")) {
                let SceneRun::Script(script) = &mut presentation.scenes.last_mut()?.run else { return None };
                script.push_str(line);
                script.push('\n');
                continue;
            }
            let (keyword, rest) = line.split_once(' ').unwrap_or((line, ""));
            match keyword {
                "scene" => {
                    let named = rest.trim().split_once('/');
                    let run = named.map_or(SceneRun::Script(String::new()), |(system, name)| SceneRun::Scenario {
                        system: system.to_owned(),
                        name: name.to_owned(),
                    });
                    presentation.scenes.push(Scene { run, stops: Vec::new() });
                }
                "stop" => {
                    let mut fields = rest.splitn(3, ' ');
                    let (time, seq) = (fields.next()?.parse().ok()?, fields.next()?.parse().ok()?);
                    let note = fields.next().unwrap_or_default().to_owned();
                    presentation.scenes.last_mut()?.stops.push(Stop { at: Position { time: Time(time), seq }, note });
                }
                "" => {}
                _ => return None,
            }
        }
        Some(presentation)
    }

    pub fn to_link(&self) -> String {
        format!("{LINK_PREFIX}{}", share::pack(&self.to_text()))
    }

    /// Decodes a URL fragment. Returns `None` if it is not a valid presentation link.
    pub fn from_link(fragment: &str) -> Option<Presentation> {
        Presentation::parse(&share::unpack(fragment.strip_prefix(LINK_PREFIX)?).ok()?)
    }
}

fn one_line(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    fn stop(time: u64, note: &str) -> Stop {
        Stop { at: Position { time: Time(time), seq: 3 }, note: note.to_owned() }
    }

    fn presentation() -> Presentation {
        let mut presentation = Presentation { title: "Who leads?".to_owned(), scenes: Vec::new() };
        let opening = SceneRun::Scenario { system: "mine".to_owned(), name: "opening".to_owned() };
        presentation.add_stop(opening.clone(), stop(9, "ask: who will win?"));
        presentation.add_stop(opening, stop(4, ""));
        presentation
            .add_stop(SceneRun::Script("# Mine\n\nsystem mine\nstop 1\n".to_owned()), stop(7, "now cut it <b>"));
        presentation
    }

    #[test]
    fn text_and_link_round_trip() {
        let presentation = presentation();
        assert_eq!(presentation.scenes.len(), 2, "stops of one run are one scene");
        assert_eq!(presentation.scenes[0].stops[0].at.time, Time(4), "stops are sorted by time");
        assert_eq!(Presentation::parse(&presentation.to_text()), Some(presentation.clone()));
        assert_eq!(Presentation::from_link(&presentation.to_link()), Some(presentation.clone()));
        assert_eq!(Presentation::from_link(&presentation.to_link()[..30]), None);
        for bad in ["", "scene x", "lecture\nstop 1 2", "lecture\nscene a/b\nstop x 1", "lecture\nsing"] {
            assert_eq!(Presentation::parse(bad), None, "{bad}");
        }
    }

    #[test]
    fn steps_visit_every_stop_in_both_directions() {
        let presentation = presentation();
        let mut steps = vec![PresentationStep::default()];
        while let Some(next) = presentation.adjacent_step(steps[steps.len() - 1], true) {
            steps.push(next);
        }
        let indices: Vec<(usize, Option<usize>)> = steps.iter().map(|step| (step.scene, step.stop)).collect();
        assert_eq!(indices, [(0, None), (0, Some(0)), (0, Some(1)), (1, None), (1, Some(0))]);
        for pair in steps.windows(2) {
            assert_eq!(presentation.adjacent_step(pair[1], false), Some(pair[0]));
        }
        assert_eq!(presentation.adjacent_step(PresentationStep::default(), false), None);
    }

    #[test]
    fn removing_the_last_stop_removes_the_scene() {
        let mut presentation = presentation();
        presentation.remove_stop(1, 0);
        assert_eq!(presentation.scenes.len(), 1);
        presentation.remove_stop(0, 5);
        presentation.remove_stop(7, 0);
        assert_eq!(presentation.scenes[0].stops.len(), 2);
    }

    fn arbitrary_presentation() -> impl Strategy<Value = Presentation> {
        const NOTE: &str = "([a-zé中|#/]{1,5}( [a-z0-9]{1,5}){0,2})?";
        let stop = (any::<u64>(), any::<u32>(), NOTE)
            .prop_map(|(time, seq, note)| Stop { at: Position { time: Time(time), seq }, note });
        let run = prop_oneof![
            ("[a-z_]{1,6}", "[a-z_]{1,6}").prop_map(|(system, name)| SceneRun::Scenario { system, name }),
            "((scene|stop 1 2|[ |#a-z]{0,8})\n){0,4}".prop_map(SceneRun::Script),
        ];
        let scene = (run, prop::collection::vec(stop, 0..3)).prop_map(|(run, stops)| Scene { run, stops });
        (NOTE, prop::collection::vec(scene, 0..4)).prop_map(|(title, scenes)| Presentation { title, scenes })
    }

    proptest! {
        #![proptest_config(ProptestConfig {
            cases: 64,
            rng_seed: RngSeed::Fixed(1),
            failure_persistence: None,
            ..ProptestConfig::default()
        })]

        #[test]
        fn any_presentation_round_trips(presentation in arbitrary_presentation()) {
            prop_assert_eq!(Presentation::parse(&presentation.to_text()), Some(presentation));
        }

        #[test]
        fn arbitrary_lines_never_panic_the_parser(text in "lecture(\n(scene|stop|\\||)[ /0-9a-zé-]{0,8}){0,6}") {
            let _ = Presentation::parse(&text);
        }
    }
}
