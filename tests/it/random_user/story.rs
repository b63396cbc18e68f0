//! The random user reads the stories of its faults, and interrupts them with further ones. The words of each step are
//! compared with the frame and the timeline at its position.

use catalogue::SYSTEMS;
use describe::calls::InstanceView;
use describe::{Admission, CellState, RoleStyle};
use lab::session::Session;
use sim::NodeKind;
use worker_api::frame::{Health, NodeFrame, Outcome};
use worker_api::story::StoryStep;
use worker_api::{Request, View};

use super::{Check, User, assert_no_failures, ensure, is_cut};
use crate::search_size;

const MAX_WORDS: usize = 22;

/// The nodes and numbers that stand for `@` and `#` in a pattern.
struct Mention<'a> {
    view: &'a View,
    nodes: Vec<&'a NodeFrame>,
    numbers: Vec<usize>,
}

impl Mention<'_> {
    fn servers(&self) -> impl Iterator<Item = &NodeFrame> {
        self.view.frame.nodes.iter().filter(|node| node.kind == NodeKind::Server && !node.is_absent)
    }

    fn talks_to(&self, other: &NodeFrame) -> bool {
        [self.nodes[0], other].iter().all(|node| node.health == Health::Up)
            && !is_cut(&self.view.frame, self.nodes[0].id, other.id)
    }

    /// A server that is no longer a voter may be on the side without counting.
    fn is_side(&self) -> bool {
        let side = self.servers().filter(|server| self.talks_to(server)).count();
        (self.numbers[0]..=self.numbers[0] + self.servers().count() - self.numbers[1]).contains(&side)
    }

    fn leads(&self) -> bool {
        self.view.frame.stats.leader == Some(self.nodes[0].id)
    }

    fn holds(&self) -> bool {
        self.view.frame.locks.iter().flat_map(|lock| &lock.holders).any(|holder| holder.node == Some(self.nodes[0].id))
    }

    /// Whether the timeline has such a mark since the fault. `@` and `&` stand for the first and the last node.
    fn has_mark(&self, text: &str) -> bool {
        let name = |node: Option<&&NodeFrame>| node.map(|node| node.name.clone()).unwrap_or_default();
        let text = text.replace('@', &name(self.nodes.first())).replace('&', &name(self.nodes.last()));
        let range = self.view.story.as_ref().expect("a story").start..=self.view.frame.at;
        self.view.timeline.marks.iter().any(|mark| range.contains(&mark.at) && mark.text.contains(&text))
    }

    fn has_committed_its_log(&self) -> bool {
        self.nodes[0].view.log.iter().flat_map(|log| &log.cells).all(|cell| cell.state >= CellState::Committed)
    }

    fn lists(&self, holder: &NodeFrame, instance: &NodeFrame) -> bool {
        holder.view.data.first().is_some_and(|datum| datum.value.contains(&instance.name))
    }

    /// The first instance that is mentioned.
    fn instance(&self) -> Option<&InstanceView> {
        self.nodes.iter().find_map(|node| self.view.frame.calls.as_ref()?.instance(node.id))
    }

    fn is_registered(&self) -> Option<bool> {
        Some(self.view.frame.calls.as_ref()?.registered.as_ref()?.contains(&self.nodes[0].id))
    }

    fn calls(&self) -> bool {
        self.nodes[0].view.listed_instances.contains(&self.nodes[1].id)
    }

    fn has_request(&self, outcome: Outcome) -> bool {
        self.view.frame.operations.iter().any(|it| it.id.client == self.nodes[0].id && it.outcome == outcome)
    }
}

/// A phrase, and what must be so when a step contains it. `*` skips words.
type Fact = (&'static str, fn(&Mention<'_>) -> bool);

const FACTS: &[Fact] = &[
    ("@ is down", |it| it.nodes[0].health.is_down()),
    ("@ is paused", |it| it.nodes[0].health == Health::Paused),
    ("@ is cut off", |it| it.view.frame.nodes.iter().any(|other| is_cut(&it.view.frame, it.nodes[0].id, other.id))),
    ("@ is back and", |it| it.nodes[0].health == Health::Up && !it.holds()),
    ("@ s side has # of #", |it| it.is_side() && 2 * it.numbers[0] <= it.numbers[1]),
    ("@ can count on only # of #", |it| it.is_side() && 2 * it.numbers[0] <= it.numbers[1]),
    ("@ kept the lock", |it| {
        it.view.timeline.intervals.iter().any(|bar| bar.value.label.starts_with(&it.nodes[0].name))
    }),
    ("@ s side still has # of #", |it| it.is_side() && 2 * it.numbers[0] > it.numbers[1] && it.leads()),
    ("@ gets no more answers from @", |it| it.leads() && !it.talks_to(it.nodes[1])),
    ("@ can reach the leader @", |it| it.talks_to(it.nodes[1])),
    ("@ s random election timeout", |it| it.nodes[0].view.is_candidate || it.nodes[0].view.role == "leader"),
    ("@ s log is not behind theirs so # of #", |it| {
        let in_term = it.servers().filter(|server| server.view.epoch == it.nodes[0].view.epoch).count();
        2 * it.numbers[0] > it.numbers[1] && in_term >= it.numbers[0]
    }),
    ("# of # vote for @ which", |it| {
        let supports = |server: &&NodeFrame| server.view.vote_for.is_none_or(|vote| vote == it.nodes[0].id);
        2 * it.numbers[0] > it.numbers[1] && it.servers().filter(supports).count() >= it.numbers[0]
    }),
    ("logs are equal so the highest id wins @", |it| {
        let mut voters =
            it.servers().filter(|server| it.talks_to(server) && server.view.vote_for == Some(it.nodes[0].id));
        voters.all(|voter| voter.view.last == it.nodes[0].view.last && voter.id <= it.nodes[0].id)
    }),
    ("@ brings a majority up to date", |it| it.leads()),
    ("@ no longer hears from a majority", |it| {
        ![RoleStyle::Leader, RoleStyle::UnconfirmedLeader].contains(&it.nodes[0].view.role_style)
    }),
    ("which elects nobody", |it| it.view.frame.stats.leader.is_none()),
    ("@ stores * but", |it| !it.has_committed_its_log()),
    ("@ commits * with # of # copies", |it| it.has_committed_its_log() && 2 * it.numbers[0] > it.numbers[1]),
    ("@ discards", |it| it.nodes[0].view.log.as_ref().is_some_and(|log| log.truncated.is_some())),
    ("@ has sent @ * logs match", |it| it.nodes[0].view.last == it.nodes[1].view.last),
    ("@ acknowledges", |it| it.has_mark("@: write committed")),
    ("@ has too few backups", |it| it.has_mark("@: write rejected")),
    ("@ misses @ s heartbeats", |it| it.has_mark("@: primary & suspected")),
    ("@ now copies from @", |it| it.has_mark("&: backup @ joined")),
    ("The lower ids that hear from @", |it| it.nodes[0].health == Health::Up && it.nodes[0].view.role == "leader"),
    ("No higher id answers @", |it| it.has_mark("@: elected")),
    ("@ is * while it holds the lock", |it| it.holds()),
    ("@ s turn comes", |it| it.holds()),
    ("@ s lease runs out", |it| !it.holds() && it.has_mark("expired")),
    ("@ s session expires", |it| !it.holds() && it.has_mark("session")),
    ("@ does not confirm the grant", |it| it.has_mark("to @ expired")),
    ("@ gets the lock", |it| it.holds()),
    ("@ s * znode is now the lowest", |it| it.holds()),
    ("@ has already seen a higher token", |it| {
        it.view.timeline.arrivals.iter().any(|it| it.write.admission == Admission::Rejected)
    }),
    ("No ping to @ is answered so @", |it| it.has_mark("&: suspects @")),
    ("No denial from @ * so @", |it| it.has_mark("&: declares @ dead")),
    ("@ is suspected * so @", |it| it.has_mark("&: declares @ dead")),
    ("@ is reachable again about itself", |it| it.has_mark("@: refutes")),
    ("@ marks @ as unhealthy", |it| it.has_mark("@: serfHealth of & critical")),
    ("@ is * and still list it", |it| {
        it.servers().any(|server| server.view.data.iter().any(|datum| datum.value.contains(&it.nodes[0].name)))
    }),
    ("@ watches * without @", |it| !it.lists(it.nodes[0], it.nodes[1])),
    ("@ connects to @", |it| it.nodes[0].view.endpoint == Some(it.nodes[1].id)),
    ("@ lists * but @ lists", |it| it.nodes[0].view.data != it.nodes[1].view.data),
    ("@ is * but it stays on @ s list", |it| it.nodes[1].view.listed_instances.contains(&it.nodes[0].id)),
    ("@ cannot reach @ but it stays", |it| it.calls() && !it.talks_to(it.nodes[1])),
    ("Calls to @ fail", |it| it.instance().is_some_and(|instance| instance.failing > 0)),
    ("and ejects @", |it| it.instance().is_some_and(|instance| instance.is_ejected)),
    ("registry tracks instances * removes @", |it| it.is_registered() == Some(false)),
    ("registry still hears from @", |it| it.servers().any(|server| it.talks_to(server))),
    ("@ gets the new list and stops calling @", |it| !it.calls()),
    ("@ is ready and has registered", |it| it.is_registered() == Some(true)),
    ("@ has @ on its list", |it| it.calls()),
    ("@ now takes # times", |it| it.instance().is_some_and(|instance| instance.is_slowed)),
    ("All of @ s workers are busy", |it| it.nodes[0].view.load.is_some_and(|load| load.active == load.capacity)),
    ("@ keeps up with the calls", |it| it.nodes[0].view.load.is_some_and(|load| load.queued == 0)),
    ("@ loses contact with every server of", |it| !it.servers().any(|server| it.talks_to(server))),
    ("# of # calls failed", |it| {
        let counters = it.view.frame.nodes.iter().flat_map(|node| &node.view.progress);
        it.numbers[0] as u64 <= counters.filter(|counter| counter.stage == "lost").map(|counter| counter.upto).sum()
    }),
    ("@ decides to abort", |it| it.has_mark("@: decided to abort")),
    ("@ must wait with the accounts locked", |it| {
        it.nodes[0].view.label == "participant" && !it.nodes[0].view.queues.is_empty()
    }),
    ("Now each thread waits", |it| it.has_mark("deadlock")),
    ("over the other thread s result", |it| it.has_mark("update lost")),
    ("@ s * succeeds after", |it| it.has_request(Outcome::Ok)),
    ("@ s * fails after", |it| it.has_request(Outcome::Failed)),
    ("no acknowledged write was lost", |it| it.view.frame.stats.lost_writes == 0),
];

/// Matches a pattern with the beginning of `words`.
fn find<'a>(view: &'a View, pattern: &[&str], words: &[&str]) -> Option<Mention<'a>> {
    let Some((&first, rest)) = pattern.split_first() else {
        return Some(Mention { view, nodes: Vec::new(), numbers: Vec::new() });
    };
    if first == "*" {
        return (0..words.len()).find_map(|skipped| find(view, rest, &words[skipped..]));
    }

    let (word, later) = words.split_first()?;
    let mut mention = find(view, rest, later)?;
    match first {
        "@" => mention.nodes.insert(0, view.frame.nodes.iter().find(|node| node.name == *word)?),
        "#" => mention.numbers.insert(0, word.parse().ok()?),
        literal if literal == *word => {}
        _ => return None,
    }
    Some(mention)
}

/// `view` must be at the step's position.
pub fn check_step(view: &View, step: &StoryStep) -> Check {
    let text = step.text.as_str();
    let story = view.story.as_ref().filter(|story| story.latest(view.frame.at) == Some(step));
    let is_result = story.ok_or(format!("not shown: {text}"))?.result.as_ref() == Some(step);
    ensure(is_result || text.split(' ').count() <= MAX_WORDS, &format!("too long: {text}"))?;

    let words: Vec<&str> = text.split(|char: char| !char.is_alphanumeric()).filter(|word| !word.is_empty()).collect();
    for (phrase, holds) in FACTS {
        let pattern: Vec<&str> = ["*"].into_iter().chain(phrase.split(' ')).collect();
        ensure(
            find(view, &pattern, &words).is_none_or(|mention| holds(&mention)),
            &format!("`{phrase}` is false: {text}"),
        )?;
    }
    Ok(())
}

pub(super) fn read_and_interrupt(user: &mut User) -> Check {
    for round in 1..=search_size(16, 32) {
        if round % 4 == 0 {
            user.repair()
        } else {
            user.act()
        }

        let story = user.view.story.clone().unwrap_or_default();
        ensure(story.steps.len() <= 5, "too many steps")?;
        let here = user.view.frame.at;
        let patience = 1 + user.rng.below(9) as usize;
        for step in story.sentences().filter(|step| step.at >= here).take(patience) {
            user.request(Request::Seek { to: step.at });
            check_step(&user.view, step)?;
        }
    }
    Ok(())
}

#[test]
fn every_step_is_true_whatever_a_user_does() {
    assert_no_failures(|system| {
        let failure = |seed| {
            let mut user = User::open_in(Session::new(SYSTEMS), system, "opening", seed);
            let failure = read_and_interrupt(&mut user).err()?;
            Some(format!("{system}, seed {seed}, at {}: {failure}\n{}", user.view.frame.at.to_script(), user.script()))
        };
        (0..search_size(2, 10)).filter_map(failure).collect()
    });
}
