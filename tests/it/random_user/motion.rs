//! The random user also draws strokes and drags nodes, and watches the stage from frame to frame.

use itertools::Itertools;
use sim::{NodeId, Span};
use stage::cut_gesture::cut_along;
use stage::drag_gesture::drop_node;
use stage::links::is_core;
use stage::placement::arrangement::Arrangement;
use stage::placement::cell::HalfPlane;
use stage::placement::geometry::{Segment, point};
use stage::placement::layout::{Layout, NodePlacement, Roster, Screen};
use stage::placement::sketch::Sketch;
use worker_api::frame::Frame;
use worker_api::{NEW_CLUSTER, Reply, Request, RunSource, share};

use super::{Check, User, assert_no_failures, ensure, is_cut, node};
use crate::layout::motion::{crossed_wall, unexplained_move};
use crate::layout::{PAGE_STAGES, Stage};
use crate::search_size;

struct Watcher {
    user: User,
    stage: Stage,
    arrangement: Arrangement,
    /// The last frame that was looked at, and the last without a partition.
    seen: (Frame, Layout),
    whole: (Frame, Layout),
}

fn layout(frame: &Frame, (screen, width, height): Stage, sketch: &Sketch) -> Layout {
    Layout::sketched(screen, &Roster::of(frame), (width, height), sketch)
}

impl Watcher {
    fn new(user: User, stage: Stage) -> Watcher {
        let seen = (user.view.frame.clone(), layout(&user.view.frame, stage, &Sketch::default()));
        Watcher { user, stage, arrangement: Arrangement::default(), whole: seen.clone(), seen }
    }

    fn look(&mut self) -> Check {
        let frame = self.user.view.frame.clone();
        let layout = layout(&frame, self.stage, &self.arrangement.sketch);
        let now = (frame, layout);
        let failure = crossed_wall(&now.0, &now.1)
            .or_else(|| unexplained_move(&self.seen, &now))
            .or_else(|| unexplained_move(&self.whole, &now));

        if now.1.walls.is_empty() {
            self.whole = now.clone();
        }
        self.seen = now;
        failure.map_or(Ok(()), Err)
    }

    /// Looks at the next events one by one, and then at the time in which clients retry and leaders change.
    fn watch(&mut self) -> Check {
        self.look()?;
        for _ in 0..3 {
            self.user.request(Request::Step { events: 1 });
            self.look()?;
            self.user.wait(Span::millis(900));
            self.look()?;
        }
        Ok(())
    }

    /// Draws a vertical, horizontal or slanted stroke through the whole stage, somewhere between two nodes.
    fn stroke(&mut self) -> Check {
        let (frame, before) = self.seen.clone();
        let rng = &mut self.user.rng;
        let [a, b] = [(); 2].map(|()| rng.choose(&before.placements).at);
        let through = Segment { a, b }.point_at(0.43).plus(point(3.0, 2.0), 1.0);
        let along = *rng.choose(&[point(0.0, 1.0), point(0.0, -1.0), point(1.0, 0.0), point(0.6, 0.8)]);
        let line = Segment { a: through.plus(along, -2_000.0), b: through.plus(along, 2_000.0) };
        let plane = HalfPlane::left_of(line);
        let (left, right): (Vec<&NodePlacement>, Vec<&NodePlacement>) =
            before.placements.iter().partition(|node| plane.excess(node.at) < 0.0);
        let pairs = left.iter().cartesian_product(&right).map(|(one, other)| (one.id, other.id)).collect_vec();
        if pairs.iter().all(|(a, b)| before.are_divided(*a, *b)) {
            return Ok(());
        }

        let cut = cut_along(&frame, &before, &[line.a, line.b]).ok_or("a stroke cuts nothing")?;
        cut.sketch(&before, &mut self.arrangement);
        self.user.execute(cut.commands);
        self.look()?;

        let (frame, after) = &self.seen;
        let depth = |id| plane.excess(after.placement(id).expect("it is still visible").at);
        ensure(pairs.iter().all(|(a, b)| is_cut(frame, *a, *b)), "a stroke leaves a link between its sides")?;
        if before.walls.is_empty() && frame.status.sides.len() == 2 {
            ensure(pairs.iter().all(|(a, b)| depth(*a) < depth(*b)), "a stroke does not keep its sides")?;
            ensure(after.walls[0].line.direction().dot(along) > 0.999, "the wall does not follow the stroke")?;
        }
        Ok(())
    }

    /// Partitions some of the nodes, as a typed line may, so that the others reach both sides.
    fn partition_some(&mut self) {
        let mut groups = [Vec::new(), Vec::new(), Vec::new()];
        for (node, _) in self.seen.1.nodes(&self.seen.0) {
            groups[self.user.rng.below(if is_core(node.kind) { 2 } else { 3 }) as usize].push(node.name.as_str());
        }
        if !groups[0].is_empty() && !groups[1].is_empty() {
            self.user.execute(format!("partition {} | {}", groups[0].join(" "), groups[1].join(" ")));
        }
    }

    /// Drops a node onto one of another side.
    fn drag_across(&mut self) -> Check {
        let (frame, before) = self.seen.clone();
        let pairs = before.placements.iter().cartesian_product(&before.placements);
        let pairs = pairs
            .filter(|(one, other)| other.side.is_some() && one.side.is_some_and(|side| Some(side) != other.side))
            .collect_vec();
        if pairs.is_empty() {
            return Ok(());
        }

        let (dragged, target) = *self.user.rng.choose(&pairs);
        self.arrangement.move_node(dragged.id, target.at, (before.width, before.height));
        self.user.execute(drop_node(&frame, &before, &mut self.arrangement).ok_or("a drag changes no side")?);
        self.look()?;

        let now = &self.seen.0;
        let mut former = before.placements.iter().filter(|other| other.side == dragged.side && other.id != dragged.id);
        ensure(former.all(|other| is_cut(now, dragged.id, other.id)), "a dragged node reaches its old side")?;
        ensure(!is_cut(now, dragged.id, target.id), &format!("{} has not joined a side", node(now, dragged.id).name))
    }

    /// Opens a link to this moment, in place of the run.
    fn check_link(&mut self) -> Check {
        let request = Request::Link { at: self.user.view.frame.at, selection: None };
        let Reply::Link { script } = self.user.session.handle(request) else { panic!("not a link") };
        self.user.request(Request::Open { source: RunSource::Link { fragment: share::pack(&script) } });
        let sketch = Sketch::parse(&self.arrangement.sketch.to_text()).ok_or("the sketch is malformed")?;

        let shared = layout(&self.user.view.frame, self.stage, &sketch);
        let sides = |layout: &Layout| -> Vec<(NodeId, Option<usize>)> {
            layout.placements.iter().map(|node| (node.id, node.side)).collect()
        };
        let own = &self.seen.1;
        ensure(sides(&shared) == sides(own) && shared.walls.len() == own.walls.len(), "a link shows other sides")?;
        let mut walls = shared.walls.iter().zip(&own.walls);
        ensure(walls.all(|(one, other)| one.line.a.distance(other.line.a) < 2.0), "a link shows other walls")
    }

    fn play(&mut self) -> Check {
        for round in 0..search_size(2, 4) {
            if round % 2 == 0 {
                self.stroke()?
            } else {
                self.partition_some()
            }
            self.watch()?;
            if self.user.rng.chance(60) { self.drag_across() } else { self.stroke() }?;
            for _ in 0..4 {
                self.user.act();
                self.watch()?;
            }
            self.user.execute("heal".to_owned());
            self.watch()?;
        }
        self.stroke()?;
        self.check_link()
    }
}

pub(super) fn watch(user: User, stage: Stage) -> Check {
    let mut watcher = Watcher::new(user, stage);
    watcher.play().map_err(|failure| format!("on {stage:?}: {failure}\n{}", watcher.user.script()))
}

#[test]
fn the_stage_stays_put_and_its_walls_are_true_whatever_a_user_does() {
    assert_no_failures(|system| {
        let stages = PAGE_STAGES.into_iter().filter(|stage| stage.0 != Screen::Projector).cycle();
        let failure = |(seed, stage)| {
            let scenario = if seed % 3 == 2 { NEW_CLUSTER } else { "opening" };
            let failure = watch(User::open(system, scenario, seed), stage).err()?;
            Some(format!("{system}/{scenario}, seed {seed}, {failure}"))
        };
        (0..search_size(3, 12)).zip(stages).filter_map(failure).collect()
    });
}

#[test]
fn a_damaged_sketch_is_refused_or_gives_a_true_picture() {
    let mut watcher = Watcher::new(User::open("raft", "opening", 0), PAGE_STAGES[0]);
    while watcher.seen.1.walls.is_empty() {
        watcher.stroke().expect("a stroke works");
    }
    let text = format!("node_1_3000_4000*{}*drop_2_5000_5000", watcher.arrangement.sketch.to_text());
    assert_eq!(Sketch::parse(&text).expect("it is well-formed").to_text(), text);

    for _ in 0..300 {
        let rng = &mut watcher.user.rng;
        let mut damaged = text.chars().collect_vec();
        damaged[rng.below(text.len() as u64) as usize] = *rng.choose(&['0', '1', '9', 'f', '_', '*', '-', '墙']);
        let Some(sketch) = Sketch::parse(&damaged.iter().collect::<String>()) else { continue };
        let frame = &watcher.seen.0;
        assert_eq!(crossed_wall(frame, &layout(frame, watcher.stage, &sketch)), None, "{sketch:?}");
    }
}
