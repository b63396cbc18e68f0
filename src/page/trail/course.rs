//! What a selected operation has caused, as far as the trail tells: its entries, its messages, and when something flew or
//! was written for it. Pure.

use describe::{NodeId, OperationId, Time};
use text::Text;
use worker_api::frame::{Frame, InFlightMessage, OperationFrame, Outcome, Position};
use worker_api::{Pace, TraceKind, TraceLine};

use super::{Cone, Trail, receiver};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Course {
    pub id: OperationId,
    pub asked: TraceLine,
    pub answered: Option<TraceLine>,
    /// Those of interest, in the order in which they left.
    pub messages: Vec<Message>,
    writes: Vec<Write>,
    /// With what it follows from.
    pub cone: Cone,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Message {
    pub name: String,
    pub from: NodeId,
    pub to: NodeId,
    /// The entry with which it left.
    pub entry: u32,
    pub left: Position,
    /// When it arrived or was lost, and whether it arrived.
    pub ended: Option<(Position, bool)>,
    flight: u64,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Write {
    node: NodeId,
    entry: u32,
    from: Time,
    to: Option<Time>,
}

impl Course {
    pub fn of(trail: &Trail, id: OperationId) -> Option<Course> {
        let is_its = |entry: &&TraceLine| entry.node == id.client && entry.detail == id.number;
        let asked = trail.all().rev().find(|entry| entry.kind == TraceKind::Invoke && is_its(entry))?;
        let answered = trail.after(asked.number).find(|entry| entry.kind == TraceKind::Complete && is_its(entry));
        let mut course = Course {
            id,
            asked: asked.clone(),
            answered: answered.cloned(),
            messages: Vec::new(),
            writes: Vec::new(),
            cone: trail.roots(asked.number),
        };
        // What the client did in the step in which it asked, until it asked for something else.
        let mut asks = asked.cause > 0;
        for entry in trail.after(asked.number) {
            asks &= entry.kind != TraceKind::Invoke || entry.cause != asked.cause;
            // What it did with the answer is another matter; so is what a timer brings once there is an answer.
            let is_over = answered.is_some_and(|end| {
                entry.number > end.number && (entry.cause == end.cause || entry.kind == TraceKind::Fire)
            });
            let follows =
                entry.cause >= asked.number && course.cone.has(entry.cause) || asks && entry.cause == asked.cause;
            if follows && !is_over {
                course.cone.numbers.push(entry.number);
                course.begins(trail, entry);
            }
            course.ends(entry);
        }
        Some(course)
    }

    fn begins(&mut self, trail: &Trail, entry: &TraceLine) {
        let TraceLine { number, node, at, .. } = *entry;
        match entry.kind {
            TraceKind::Send if !entry.is_routine => self.messages.push(Message {
                name: trail.message(entry).unwrap_or_default().to_owned(),
                from: node,
                to: receiver(entry),
                entry: number,
                left: at,
                ended: None,
                flight: entry.detail,
            }),
            TraceKind::Sync => self.writes.push(Write { node, entry: number, from: at.time, to: None }),
            _ => {}
        }
    }

    fn ends(&mut self, entry: &TraceLine) {
        let arrived = entry.kind == TraceKind::Deliver;
        if arrived || entry.kind == TraceKind::Drop {
            let mut open = self.messages.iter_mut().filter(|message| message.flight == entry.detail);
            if let Some(message) = open.find(|message| message.ended.is_none()) {
                message.ended = Some((entry.at, arrived));
            }
        }
        let ends = |write: &&mut Write| {
            let is_done = entry.kind == TraceKind::Durable && entry.cause == write.entry;
            write.to.is_none() && (is_done || entry.kind == TraceKind::Crash && entry.node == write.node)
        };
        self.writes.iter_mut().filter(ends).for_each(|write| write.to = Some(entry.at.time));
    }

    /// It is on its way because of the operation.
    pub fn has(&self, flight: &InFlightMessage) -> bool {
        self.messages.iter().any(|message| message.flight == flight.id)
    }

    /// What the client sent last, by an instant.
    pub fn last_sent(&self, now: Position) -> Option<&Message> {
        let sent = self.messages.iter().rev().filter(|message| message.left <= now);
        sent.clone().find(|message| message.from == self.id.client)
    }

    /// The operation as it stands at an instant, long after its client shows it no more.
    pub fn frame(&self, now: Position) -> Option<OperationFrame> {
        let answered = self.answered.as_ref().filter(|entry| entry.at <= now);
        let outcome = answered.map_or(Outcome::Pending, TraceLine::outcome);
        let answer = answered
            .and_then(|entry| entry.text.split_once(": ").or_else(|| entry.text.split_once('：')))
            .map(|(_, answer)| Text::verbatim(answer));
        (self.asked.at <= now).then(|| OperationFrame {
            id: self.id,
            process: None,
            request: self.asked.text.split_once(' ').unwrap_or_default().1.to_owned(),
            outcome,
            result: answer,
            invoked_at: self.asked.at.time,
            completed_at: answered.map(|entry| entry.at.time),
        })
    }

    /// The run's pace, but with the full flight time wherever something flies or is written because of the operation.
    /// It halts wherever that begins or ends.
    pub fn pace(&self, frame: &Frame, pace: Pace) -> Pace {
        if !pace.is_burst {
            return pace;
        }
        let flown = self.messages.iter().filter_map(|message| Some((message.left.time, Some(message.ended?.0.time))));
        // What has not ended as far as is known flies only if nothing is in its way.
        let flying = frame.in_flight.iter().filter(|flight| flight.arrives_at.is_some() && self.has(flight));
        let written = self.writes.iter().map(|write| (write.from, write.to));
        let (now, mut fresh, mut until) = (frame.at.time, false, pace.until);
        for (from, to) in flown.chain(flying.map(|flight| (flight.sent_at, flight.arrives_at))).chain(written) {
            fresh |= from <= now && to.is_none_or(|to| now < to);
            for halt in [Some(from), to].into_iter().flatten().filter(|halt| *halt > now) {
                until = until.min(halt);
            }
        }
        Pace { rate: if fresh { pace.initial_rate } else { pace.rate }, until, ..pace }
    }
}

#[cfg(test)]
mod tests {
    use describe::{Epoch, Fill, MessageView, Shape};
    use worker_api::{PaceSegment, TimelineView, TraceChunk};

    use super::*;

    const CLIENT: NodeId = NodeId(2);
    const SERVER: NodeId = NodeId(0);
    const OPERATION: OperationId = OperationId { client: CLIENT, number: 7 };

    struct Lines(Vec<TraceLine>);

    impl Lines {
        fn add(&mut self, cause: u32, time: u64, node: NodeId, code: TraceKind, detail: u64) -> u32 {
            let number = self.0.len() as u32 + 1;
            let (kind, bytes, routine, words) = (0, 10, false, String::new());
            let at = Position { time: Time(time), seq: number };
            self.0.push(TraceLine {
                number,
                cause,
                at,
                node,
                kind: code,
                subtype: kind,
                detail,
                bytes,
                is_routine: routine,
                text: words.into(),
            });
            number
        }

        fn trail(self) -> Trail {
            let mut trail = Trail::default();
            let known = PaceSegment { until: Time(9_999), screen_ms: 1, is_idle: false, is_burst: true };
            trail.follow(
                &TimelineView { revision: 1, pacing: vec![known], ..TimelineView::default() },
                Position::default(),
            );
            trail.take(TraceChunk { revision: 1, entries: self.0, has_more: false, message_names: vec!["ASK".into()] });
            trail
        }
    }

    /// A request, a write on the disk, an answer; and what comes before and after.
    fn asked() -> (Lines, Vec<u32>) {
        let mut lines = Lines(Vec::new());
        let offer = lines.add(0, 100, CLIENT, TraceKind::Offer, 0);
        let mut its = vec![lines.add(offer, 100, CLIENT, TraceKind::Invoke, OPERATION.number)];
        its.push(lines.add(offer, 100, CLIENT, TraceKind::Send, 51));
        lines.add(0, 150, SERVER, TraceKind::Send, 52);
        let at_server = lines.add(its[1], 200, SERVER, TraceKind::Deliver, 51);
        let sync = lines.add(at_server, 200, SERVER, TraceKind::Sync, 0);
        let durable = lines.add(sync, 300, SERVER, TraceKind::Durable, 0);
        let reply = lines.add(durable, 300, SERVER, TraceKind::Send, 53);
        let answer = lines.add(reply, 400, CLIENT, TraceKind::Deliver, 53);
        its.extend([at_server, sync, durable, reply, answer]);
        (lines, its)
    }

    #[test]
    fn its_course_begins_with_the_question_and_ends_with_the_answer() {
        let (mut lines, mut its) = asked();
        let answer = its[its.len() - 1];
        its.push(lines.add(answer, 400, CLIENT, TraceKind::Complete, OPERATION.number));
        // The next operation, and a timer that the request has set.
        lines.add(answer, 400, CLIENT, TraceKind::Invoke, OPERATION.number + 1);
        lines.add(answer, 400, CLIENT, TraceKind::Send, 54);
        let timer = lines.add(its[2], 500, SERVER, TraceKind::Fire, 0);
        lines.add(timer, 500, SERVER, TraceKind::Send, 55);
        let course = Course::of(&lines.trail(), OPERATION).expect("it was asked");
        assert_eq!(course.cone.numbers, [&[1], &its[..]].concat());
        let flights: Vec<(u64, Option<u64>)> =
            course.messages.iter().map(|message| (message.flight, message.ended.map(|(at, _)| at.time.0))).collect();
        assert_eq!(flights, [(51, Some(200)), (53, Some(400))]);
        let next = OperationId { number: OPERATION.number + 1, ..OPERATION };
        assert!(Course::of(&Trail::default(), next).is_none());
    }

    #[test]
    fn while_it_waits_what_its_timers_bring_is_its_own() {
        let (mut lines, its) = asked();
        let timer = lines.add(its[0], 500, CLIENT, TraceKind::Fire, 0);
        lines.add(timer, 500, CLIENT, TraceKind::Send, 56);
        let course = Course::of(&lines.trail(), OPERATION).expect("it was asked");
        assert_eq!(course.messages.iter().map(|message| message.flight).collect::<Vec<_>>(), [51, 53, 56]);
        assert_eq!(course.messages[2].ended, None);
    }

    #[test]
    fn what_flies_for_it_takes_its_full_time() {
        let (lines, _) = asked();
        let course = Course::of(&lines.trail(), OPERATION).expect("it was asked");
        let worn =
            Pace { rate: 16, initial_rate: 1, until: Time(700), is_idle: false, is_burst: true, is_finished: false };
        let at = |time: u64, pace: Pace| {
            let frame = Frame { at: Position { time: Time(time), seq: 9 }, ..Frame::default() };
            let Pace { rate, until, .. } = course.pace(&frame, pace);
            (rate, until.0)
        };
        assert_eq!(at(50, worn), (16, 100), "before it");
        assert_eq!(at(100, worn), (1, 200), "the request");
        assert_eq!(at(250, worn), (1, 300), "the disk");
        assert_eq!(at(300, worn), (1, 400), "the answer");
        assert_eq!(at(400, worn), (16, 700), "after it");
        assert_eq!(at(150, Pace { until: Time(160), ..worn }), (1, 160), "no farther than the beat");
        assert_eq!(at(150, Pace { is_burst: false, ..worn }), (16, 700), "a silence is a silence");
    }

    #[test]
    fn what_has_not_ended_flies_if_nothing_is_in_its_way() {
        let (mut lines, _) = asked();
        lines.0.truncate(3);
        let course = Course::of(&lines.trail(), OPERATION).expect("it was asked");
        let worn =
            Pace { rate: 16, initial_rate: 1, until: Time(700), is_idle: false, is_burst: true, is_finished: false };
        let pace = |arrives: Option<Time>| {
            let tag = MessageView {
                label: String::new(),
                shape: Shape::Proposal,
                fill: Fill::Request,
                epoch: None::<Epoch>,
                rows: Vec::new(),
            };
            let (from, to, sent, called) = (CLIENT, SERVER, Time(100), String::new());
            let flight = InFlightMessage {
                id: 51,
                from,
                to,
                sent_at: sent,
                arrives_at: arrives,
                stalled_index: None,
                bytes: 1,
                view: tag,
                script_name: called,
                is_held: false,
            };
            let frame = Frame { at: Position { time: Time(120), seq: 9 }, in_flight: vec![flight], ..Frame::default() };
            course.pace(&frame, worn)
        };
        assert_eq!(pace(Some(Time(200))), Pace { rate: 1, until: Time(200), ..worn });
        assert_eq!(pace(None), worn);
    }

    #[test]
    fn it_is_told_when_its_client_shows_it_no_more() {
        let (mut lines, its) = asked();
        lines.0[1].text = "#7 put x 1".into();
        let end = lines.add(its[its.len() - 1], 400, CLIENT, TraceKind::Complete, OPERATION.number);
        lines.0[end as usize - 1].text = "#7 done: ok".into();
        let course = Course::of(&lines.trail(), OPERATION).expect("it was asked");
        let at = |time| course.frame(Position { time: Time(time), seq: 99 });
        assert_eq!(at(50), None);
        let pending = at(300).expect("it was asked");
        assert_eq!(
            (pending.request.as_str(), pending.outcome, pending.completed_at),
            ("put x 1", Outcome::Pending, None)
        );
        let done = at(400).expect("it was answered");
        assert_eq!(
            (done.outcome, done.result.as_deref(), done.completed_at),
            (Outcome::Ok, Some("ok"), Some(Time(400)))
        );
    }
}
