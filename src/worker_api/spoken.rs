//! Which texts of a reply are for people: all that may be put into another language. What a script says, names, and what
//! the page knows things by are not.

use describe::{Gauge, NodeView, Party, Row, Stamp, Viewpoint};

use crate::beside::{Difference, Measured};
use crate::dictionary::is_sign;
use crate::frame::{ClaimFrame, FigureFrame, FigureValue, Frame, Verb};
use crate::hearing::Hearing;
use crate::hunting::Find;
use crate::why::{Answer, Brings, Outage, Prospect};
use crate::{Code, MarkKind, Problem, Reply, RunCard, SystemCard, TimelineView, TraceLine, View, Vocabulary};

/// What becomes of a text.
pub type Say<'a> = &'a mut dyn FnMut(&mut String);

pub fn in_reply(reply: &mut Reply, say: Say) {
    match reply {
        Reply::View(view) => in_view(view, say),
        Reply::Trace(part) => part.entries.iter_mut().for_each(|line| in_line(line, say)),
        Reply::Hearing { hearing, .. } => in_hearing(hearing, say),
        Reply::Refused(problem) => in_problem(problem, say),
        Reply::Comparison(comparison) => {
            comparison.parted.iter_mut().flatten().flatten().for_each(|line| in_line(line, say));
            let figures = comparison.balances.iter_mut().flat_map(|balance| &mut balance.figures);
            figures.for_each(|figure| in_figure(figure, say));
        }
        Reply::Prospects(prospects) => prospects.iter_mut().for_each(|prospect| in_prospect(prospect, say)),
        Reply::Inquiring(answer) | Reply::Because(answer) => in_answer(answer, say),
        Reply::Shrinking { find, .. } | Reply::Shrunk(Some(find)) => in_find(find, say),
        Reply::Script { .. }
        | Reply::Link { .. }
        | Reply::Transcript { .. }
        | Reply::Outcomes(_)
        | Reply::Tried(_)
        | Reply::Shrunk(None)
        | Reply::Judging { .. }
        | Reply::Judged(_)
        | Reply::Beside { .. }
        | Reply::File { .. } => {}
    }
}

pub fn in_problem(problem: &mut Problem, say: Say) {
    say(&mut problem.message);
    say(&mut problem.hint);
}

pub fn in_difference(difference: &mut Difference, say: Say) {
    let ends = difference.parted.iter_mut().flat_map(|parted| parted.ends.iter_mut().flatten());
    ends.for_each(|end| say(&mut end.answered));
    difference.happened.iter_mut().flatten().flatten().for_each(|happened| say(&mut happened.words));
    for account in &mut difference.accounts {
        say(&mut account.title);
        account.calls.iter_mut().for_each(|(part, _)| say(part));
        account.violated.iter_mut().for_each(&mut *say);
    }
}

pub fn in_measured(measured: &mut Measured, say: Say) {
    say(&mut measured.title);
    say(&mut measured.manner);
}

pub fn in_hearing(hearing: &mut Hearing, say: Say) {
    hearing.operations.iter_mut().for_each(|told| say(&mut told.answered));
}

pub fn in_find(find: &mut Find, say: Say) {
    say(&mut find.claim);
    say(&mut find.says);
}

pub fn in_card(card: &mut SystemCard, say: Say) {
    say(&mut card.title);
    say(&mut card.summary);
    for scenario in &mut card.scenarios {
        say(&mut scenario.title);
        say(&mut scenario.caption);
        scenario.symptoms.iter_mut().for_each(&mut *say);
    }
    card.flaws.iter_mut().for_each(|(_, title)| say(title));
    let Vocabulary { asks, milestones, claims, options } = &mut card.vocabulary;
    asks.iter_mut().chain(milestones).chain(claims).chain(options).for_each(|(_, means)| say(means));
    for (term, says) in &mut card.names {
        say(term);
        say(says);
    }
}

fn in_view(view: &mut View, say: Say) {
    in_frame(&mut view.frame, say);
    in_run(&mut view.run, say);
    in_timeline(&mut view.timeline, say);
    view.notice.iter_mut().chain(&mut view.undo).for_each(&mut *say);
    view.narration.iter_mut().for_each(|sentence| say(&mut sentence.words));
    view.schedule.iter_mut().filter_map(|entry| entry.no_effect.as_mut()).for_each(say);
}

fn in_run(run: &mut RunCard, say: Say) {
    say(&mut run.title);
    say(&mut run.caption);
    for option in &mut run.options {
        say(&mut option.title);
        if option.choices.is_empty() {
            say(&mut option.range);
        }
        option.choices.iter_mut().for_each(|(_, word)| say(word));
    }
    run.flaws.iter_mut().for_each(|flaw| say(&mut flaw.title));
    run.workloads.iter_mut().for_each(|(_, about)| say(about));
    run.milestones.iter_mut().for_each(|(_, words)| say(words));
}

fn in_timeline(timeline: &mut TimelineView, say: Say) {
    for mark in &mut timeline.marks {
        match mark.kind {
            MarkKind::Milestone => after_name(&mut mark.words, say),
            MarkKind::Say | MarkKind::Violation | MarkKind::Fault => say(&mut mark.words),
        }
    }
    timeline.faults.iter_mut().for_each(|fault| say(&mut fault.says));
    timeline.tenures.iter_mut().for_each(|bar| say(&mut bar.tenure.words));
    let levels = timeline.tenures.iter_mut().filter(|bar| bar.tenure.view == Viewpoint::Level);
    levels.for_each(|bar| say(&mut bar.tenure.row));
    timeline.arrivals.iter_mut().for_each(|arrival| in_stamp(&mut arrival.stamp, say));
    timeline.branches.iter_mut().for_each(|branch| say(&mut branch.words));
    timeline.violations.iter_mut().for_each(|(_, violation)| say(&mut violation.says));
}

/// `n1 established`
fn after_name(text: &mut String, say: Say) {
    if let Some((name, words)) = text.split_once(' ') {
        let mut words = words.to_owned();
        say(&mut words);
        *text = format!("{name} {words}");
    }
}

fn in_frame(frame: &mut Frame, say: Say) {
    for node in &mut frame.nodes {
        in_node(&mut node.view, say);
        in_verbs(&mut node.verbs, say);
    }
    frame.flights.iter_mut().for_each(|flight| in_rows(&mut flight.tag.rows, say));
    frame.operations.iter_mut().filter_map(|operation| operation.answer.as_mut()).for_each(&mut *say);
    frame.territories.iter_mut().for_each(|territory| say(&mut territory.says));
    for wait in &mut frame.waits {
        say(&mut wait.what);
        wait.from.iter_mut().chain([&mut wait.who]).for_each(|party| in_party(party, say));
        wait.blocked.iter_mut().for_each(&mut *say);
    }
    frame.outages.iter_mut().for_each(|outage| in_outage(outage, say));
    frame.deadlines.iter_mut().for_each(|deadline| say(&mut deadline.does));
    frame.legend.iter_mut().for_each(|line| say(&mut line.words));
    frame.readout.figures.iter_mut().for_each(|figure| in_figure(figure, say));
    frame.claims.iter_mut().for_each(|claim| in_claim(claim, say));
    frame.courses.iter_mut().for_each(|course| course.parts.iter_mut().chain([&mut course.title]).for_each(&mut *say));
    frame.tables.iter_mut().for_each(|table| table.columns.iter_mut().chain([&mut table.title]).for_each(&mut *say));
    frame.opinions.signs.iter_mut().chain([&mut frame.opinions.title]).for_each(say);
}

pub fn in_answer(answer: &mut Answer, say: Say) {
    say(&mut answer.fact);
    answer.because.iter_mut().for_each(|cause| say(&mut cause.words));
    answer.story.iter_mut().for_each(|sentence| say(&mut sentence.words));
    answer.lacks.iter_mut().for_each(|lack| say(&mut lack.says));
    for proof in &mut answer.proofs {
        say(&mut proof.comes_to);
        proof.without.iter_mut().for_each(|cause| say(&mut cause.words));
    }
    answer.told_by.iter_mut().for_each(|(_, title)| say(title));
}

fn in_prospect(prospect: &mut Prospect, say: Say) {
    say(&mut prospect.fault);
    match &mut prospect.brings {
        Brings::This { what, .. } => say(what),
        Brings::Nothing { reason } => say(reason),
    }
}

fn in_outage(outage: &mut Outage, say: Say) {
    say(&mut outage.what);
    say(&mut outage.reason);
    say(&mut outage.says);
}

fn in_stamp(stamp: &mut Stamp, say: Say) {
    say(&mut stamp.title);
    stamp.says.iter_mut().for_each(say);
}

fn in_node(view: &mut NodeView, say: Say) {
    say(&mut view.label);
    say(&mut view.role);
    say(&mut view.detail);
    in_gauges(view.gauges.iter_mut(), say);
    in_gauges(view.session.iter_mut(), say);
    for leaf in &mut view.tree {
        leaf.owner.iter_mut().for_each(&mut *say);
        in_gauges(leaf.gauge.iter_mut(), say);
    }
    view.lane_title.iter_mut().for_each(&mut *say);
    if let Some(lane) = &mut view.lane {
        lane.pointers.iter_mut().for_each(|pointer| say(&mut pointer.label));
    }
    in_rows(&mut view.rows, say);
    view.tallies.iter_mut().for_each(|tally| say(&mut tally.title));
    view.programs.iter_mut().for_each(|program| say(&mut program.state));
    for queue in &mut view.queues {
        in_gauges(queue.holders.iter_mut().filter_map(|holder| holder.gauge.as_mut()), say);
        in_gauges(queue.waiters.iter_mut().filter_map(|ticket| ticket.gauge.as_mut()), say);
    }
    in_gauges(view.beliefs.iter_mut().filter_map(|belief| belief.gauge.as_mut()), say);
    if let Some(strip) = &mut view.strip {
        say(&mut strip.title);
        say(&mut strip.note);
        strip.stamps.iter_mut().for_each(|stamp| in_stamp(stamp, say));
    }
    if let Some(emblem) = &mut view.emblem {
        say(&mut emblem.words);
        say(&mut emblem.detail);
    }
}

fn in_gauges<'a>(gauges: impl Iterator<Item = &'a mut Gauge>, say: Say) {
    gauges.for_each(|gauge| say(&mut gauge.label));
}

fn in_rows(rows: &mut [Row], say: Say) {
    for row in rows {
        say(&mut row.label);
        say(&mut row.value);
    }
}

fn in_verbs(verbs: &mut [Verb], say: Say) {
    for verb in verbs {
        say(&mut verb.word);
        verb.refused.iter_mut().for_each(&mut *say);
    }
}

fn in_party(party: &mut Party, say: Say) {
    say(&mut party.name);
    say(&mut party.words);
}

fn in_figure(figure: &mut FigureFrame, say: Say) {
    say(&mut figure.label);
    if let FigureValue::Words(words) = &mut figure.value {
        say(words);
    }
}

fn in_claim(claim: &mut ClaimFrame, say: Say) {
    say(&mut claim.says);
    claim.over.iter_mut().for_each(&mut *say);
    claim.violation.iter_mut().for_each(|violation| say(&mut violation.says));
}

/// Of a message or a record the fields are said, one by one. What a person asked stays, as scripts have it.
fn in_line(line: &mut TraceLine, say: Say) {
    let words = &line.words;
    let told = match line.code {
        Code::Fire
        | Code::Lose
        | Code::Complete
        | Code::Mark
        | Code::Note
        | Code::Crash
        | Code::Fault
        | Code::Broken => Some(said(words, say)),
        Code::Send | Code::Deliver => in_flight(words, say),
        Code::Drop => words.rsplit_once(": ").and_then(|(message, why)| {
            Some(format!("{}{} {}", in_flight(message, say)?, said(":", say), said(why, say)))
        }),
        Code::Unsent => words.split_once(": ").and_then(|(whom, rest)| {
            let (why, message) = rest.split_once(": ")?;
            let colon = said(":", say);
            Some(format!("{}{colon} {}{colon} {}", said(whom, say), said(why, say), in_fields(message, say)))
        }),
        Code::Write => {
            words.split_once(": ").map(|(file, record)| format!("{file}{} {}", said(":", say), in_fields(record, say)))
        }
        Code::Connect | Code::Durable => {
            words.split_once(' ').map(|(name, rest)| format!("{name} {}", said(rest, say)))
        }
        Code::Output => Some(in_fields(words, say)),
        Code::Boot | Code::Sync | Code::Offer | Code::Invoke | Code::Pause | Code::Resume => None,
    };
    if let Some(told) = told {
        line.words = close(&told);
    }
}

fn said(text: &str, say: Say) -> String {
    let mut text = text.to_owned();
    say(&mut text);
    text
}

/// `to n5 #6 FollowerInfo: accepted 0`
fn in_flight(words: &str, say: Say) -> Option<String> {
    let (whom, rest) = words.split_once(" #")?;
    let (number, message) = rest.split_once(' ').unwrap_or((rest, ""));
    Some(format!("{} #{number} {}", said(whom, say), in_fields(message, say)))
}

/// `Notification: state Looking, vote (leader n4, zxid 0:2), round 1`. A field is said with a dot before it, as `.vote`: the
/// same word may mean something else in a sentence. What begins with a capital is the program's own name for it, and values
/// may be anybody's: both stay.
fn in_fields(text: &str, say: Say) -> String {
    const OPENING: [char; 3] = ['(', '[', '{'];
    const CLOSING: [char; 3] = [')', ']', '}'];
    let mut told = String::with_capacity(text.len());
    let mut open = Vec::new();
    let mut is_next = true;
    for (place, word) in text.split(' ').enumerate() {
        let inside = word.trim_start_matches(OPENING);
        let (before, _) = word.split_at(word.len() - inside.len());
        let (name, after) = inside.split_at(inside.trim_end_matches([')', ']', '}', ',', ':']).len());
        open.extend(before.chars());
        let is_field = (is_next || !before.is_empty()) && open.last() != Some(&'[');
        if place > 0 {
            told.push(' ');
        }
        before.matches(OPENING).for_each(|sign| told += &said(sign, say));
        if is_field && name.starts_with(|first: char| first.is_ascii_lowercase()) {
            told += said(&format!(".{name}"), say).trim_start_matches('.');
        } else {
            told += name;
        }
        after.matches(|_| true).for_each(|sign| told += &said(sign, say));
        open.truncate(open.len().saturating_sub(after.matches(CLOSING).count()));
        is_next = after.ends_with([',', ':']);
    }
    told
}

/// Without a blank beside a sign that is as wide as a letter.
fn close(text: &str) -> String {
    let mut closed = String::with_capacity(text.len());
    for (place, piece) in text.split(' ').enumerate() {
        if place > 0 && !closed.ends_with(is_sign) && !piece.starts_with(is_sign) {
            closed.push(' ');
        }
        closed += piece;
    }
    closed
}

/// What a fault is called, if it is called otherwise than in scripts: `slow-disk` is said as `Slow disk`.
pub fn fault(name: &str, say: Say) -> Option<String> {
    let mut title = name.replace('-', " ");
    title.get_mut(..1)?.make_ascii_uppercase();
    let told = said(&title, say);
    (told != title).then_some(told)
}
