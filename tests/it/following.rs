//! A session that follows a live cluster, fed with script lines as the page feeds it.

use catalogue::SYSTEMS;
use describe::{NodeId, Shape};
use lab::session::Session;
use sim::{Span, Time};
use worker_api::frame::{Health, Position};
use worker_api::{Reply, Request, RunSource, ScheduleEdit, TraceLine, View};

const HEADER: &str = "# Live cluster\nsystem etcd\nseed 3\n";
const BATCHES: [&str; 3] = [
    "at 0s\nfire n1 election\nat 2s\n",
    "c1 put x 1\nat 2.5s\nc1 put y 2\nat 3s\n",
    "at 3.2s\ncrash n2\nat 3.5s\nc1 put z 3\nat 5s\n",
];
const FRAME: Option<Span> = Some(Span::millis(20));

fn view(session: &mut Session, request: Request) -> View {
    match session.handle(request) {
        Reply::View(view) => *view,
        other => panic!("a view was expected: {other:?}"),
    }
}

fn open(source: RunSource) -> Session {
    let mut session = Session::new(SYSTEMS);
    view(&mut session, Request::Open { source });
    session
}

fn open_live() -> Session {
    open(RunSource::Live { header: HEADER.to_owned() })
}

fn follow(session: &mut Session, lines: &str, elapsed: Option<Span>) -> View {
    view(session, Request::Follow { lines: lines.to_owned(), elapsed })
}

/// Appends lines, and follows until the cursor is at the edge.
fn catch_up(session: &mut Session, lines: &str) -> View {
    let mut view = follow(session, lines, FRAME);
    while view.frame.at.time < view.live.expect("the run is live").edge {
        view = follow(session, "", FRAME);
    }
    view
}

fn read_trace(session: &mut Session, trace: &mut Vec<TraceLine>) {
    loop {
        let after = trace.last().map_or(0, |line| line.number);
        let Reply::Trace(chunk) = session.handle(Request::Trace { after }) else { panic!("a trace was expected") };
        trace.extend(chunk.entries);
        if !chunk.has_more {
            return;
        }
    }
}

fn just_before(seconds: u64) -> Time {
    Time(seconds * 1_000_000 - 1)
}

#[test]
fn a_run_that_arrives_in_batches_is_the_run_of_the_whole_script() {
    let (mut live, mut trace) = (open_live(), Vec::new());
    for batch in BATCHES {
        assert!(catch_up(&mut live, batch).schedule.is_empty(), "a view does not carry the schedule");
        read_trace(&mut live, &mut trace);
    }
    let (mut whole, mut expected) = (open(RunSource::Script { text: HEADER.to_owned() + &BATCHES.concat() }), vec![]);
    read_trace(&mut whole, &mut expected);
    expected.retain(|line| line.at.time <= just_before(5));
    assert_eq!(trace, expected);

    let to = Position::at(Time(4_000_000));
    let mut frame = view(&mut live, Request::Seek { to }).frame;
    assert_eq!(frame.stats.operations, [3, 0, 0]);
    let expected = view(&mut whole, Request::Seek { to }).frame;
    // The stage's plan covers the future, which a live run does not know.
    frame.plan.clone_from(&expected.plan);
    assert_eq!(frame, expected);
}

#[test]
fn no_request_moves_the_cursor_past_the_horizon() {
    let mut session = open_live();
    assert_eq!(view(&mut session, Request::Step { events: 5 }).frame.at, Position::default());
    follow(&mut session, BATCHES[0], None);
    let far = Time(60_000_000);
    let requests = [
        Request::Step { events: 100_000 },
        Request::StepMark { forward: true },
        Request::StepBurst { forward: true },
        Request::RunUntil { condition: "violation".to_owned() },
        Request::Advance { to: far },
        Request::Seek { to: Position::at(far) },
        Request::Follow { lines: String::new(), elapsed: Some(Span::seconds(60)) },
    ];
    for request in requests {
        let time = view(&mut session, request.clone()).frame.at.time;
        assert!((Time(1_500_000)..=just_before(2)).contains(&time), "{request:?} moves to {time}");
    }
}

#[test]
fn a_paused_view_stays_while_the_timeline_grows() {
    let mut session = open_live();
    let paused = catch_up(&mut session, BATCHES[0]).frame.at;
    let later = follow(&mut session, &BATCHES[1..].concat(), None);
    assert_eq!((later.frame.at, later.frame.nodes[1].health), (paused, Health::Up));
    assert_eq!((later.timeline.end, later.timeline.faults.len()), (just_before(5), 1));
    assert!(later.live.is_some_and(|live| !live.is_following && live.computed == live.edge));

    let now = follow(&mut session, "", FRAME);
    assert_eq!((now.frame.at.time, now.frame.nodes[1].health), (just_before(5), Health::Crashed));
}

#[test]
fn a_request_that_takes_milliseconds_is_drawn_hop_by_hop() {
    let mut session = open_live();
    catch_up(&mut session, BATCHES[0]);
    let (leader, follower, client) = (NodeId(0), NodeId(1), NodeId(3));
    let mut lines = "c1 put x 1\n".to_owned();
    let mut frames = Vec::new();
    for frame in 1..=100 {
        lines += &format!("at {}ms\n", 2_000 + frame * 20);
        let mut messages = follow(&mut session, &std::mem::take(&mut lines), FRAME).frame.in_flight;
        messages.retain(|message| message.view.shape != Shape::Routine);
        frames.push(messages);
    }
    let drawn_in = |matches: &dyn Fn(NodeId, NodeId) -> bool| -> Vec<usize> {
        (0..frames.len()).filter(|&i| frames[i].iter().any(|message| matches(message.from, message.to))).collect()
    };
    let request = drawn_in(&|from, _| from == client);
    let append = drawn_in(&|from, to| (from, to) == (leader, follower));
    let response = drawn_in(&|_, to| to == client);
    assert!([&request, &append, &response].iter().all(|frames| frames.len() >= 10), "each hop lasts 0.2 s");
    assert!(request.last() < append.first() && append.first() < response.first(), "causes come first");
    assert_eq!(frames.last(), Some(&Vec::new()));
}

#[test]
fn commands_are_only_checked_and_edits_are_refused() {
    let mut session = open_live();
    follow(&mut session, &BATCHES.concat(), None);
    let mut execute = |line: &str| session.handle(Request::Execute { at: Position::default(), line: line.to_owned() });
    assert!(matches!(execute("crash n1"), Reply::LiveCommand { no_effect: None, .. }));
    assert!(matches!(execute("crash n2"), Reply::LiveCommand { no_effect: Some(_), .. }), "it is down by now");
    assert!(matches!(execute("crash n9"), Reply::Error(_)));
    assert!(matches!(execute("hold"), Reply::Error(error) if error.message.contains("cannot hold")));
    let edits = [
        Request::Edit { changes: vec![ScheduleEdit::Remove { entry: 0 }] },
        Request::Configure { line: "seed 2".to_owned(), amend: false },
        Request::Follow { lines: "at 9s\nfrobnicate\n".to_owned(), elapsed: None },
    ];
    for request in edits {
        assert!(matches!(session.handle(request), Reply::Error(_)));
    }
    let now = catch_up(&mut session, "");
    assert_eq!((now.frame.at.time, now.frame.nodes[0].health), (just_before(5), Health::Up));
}

#[test]
fn an_ended_live_run_is_editable() {
    let mut session = open_live();
    catch_up(&mut session, &BATCHES.concat());
    let ended = view(&mut session, Request::EndLive);
    assert_eq!((ended.live, ended.schedule.len()), (None, 5));
    let Reply::Script { text } = session.handle(Request::Script) else { panic!("a script was expected") };
    assert!(text.starts_with(HEADER) && text.contains("c1 put z 3"), "{text}");
    assert_eq!(view(&mut session, Request::Advance { to: Time(6_000_000) }).frame.at.time, Time(6_000_000));
    let changes = vec![ScheduleEdit::Remove { entry: ended.timeline.faults[0].entry }];
    assert_eq!(view(&mut session, Request::Edit { changes }).frame.nodes[1].health, Health::Up);
}
