//! All that is shown to people is in the Chinese tables: every scenario is played, and what is seen on the way is looked up.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use catalogue::{SYSTEMS, chinese};
use engine::command::Command;
use engine::play::Played;
use engine::script::Script;
use engine::system::{self, Keep, Settings, System};
use lab::hunt::{Hunt, Part};
use lab::session::Session;
use lab::why;
use recordings::decoded;
use recordings::judging::examine;
use sim::NodeId;
use worker_api::dictionary::{COMMON, Dictionary, fixed_parts, hole_numbers, pairs};
use worker_api::frame::Position;
use worker_api::hearing::Terms;
use worker_api::why::Question;
use worker_api::{Code, Problem, Reply, Request, Source, TraceLine, TracePart, spoken};

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

/// What the page has while a system runs.
fn tables() -> impl Iterator<Item = (&'static dyn System, String)> {
    SYSTEMS.iter().copied().zip(chinese().map(|(_, table)| format!("{COMMON}\n{table}")))
}

/// What scenarios leave out.
const EVERY_FAULT: &str = "\
system replication
run 1s
hold
release
lose n1 n2 30%
double n1 n2 30%
disk-error n2
disk-error n2 off
crash n2 torn
wipe n2
restart n2
pause n3 before sync
crash n3 torn before sync
heal
run 1s
";

/// A run of more events says the same again and again: of it the first of each kind is looked at, and nobody asks why.
const MANY: u64 = 20_000;

fn played(place: &str, text: &str) -> Played {
    let script = Script::parse(text).unwrap_or_else(|problem| panic!("{place}: {problem:?}"));
    catalogue::play(&script, Keep::default()).unwrap_or_else(|problem| panic!("{place}: {problem:?}"))
}

/// Every text for people, with where it was met first.
fn texts(system: &'static dyn System) -> BTreeMap<String, String> {
    let mut texts: BTreeMap<String, String> = BTreeMap::new();
    spoken::in_card(&mut system::card(system), &mut |text: &mut String| {
        texts.entry(text.clone()).or_insert_with(|| "the menu".to_owned());
    });
    let mut collect = |reply: &mut Reply, place: &str| {
        assert!(!matches!(reply, Reply::Refused(_)), "{place}: {reply:?}");
        spoken::in_reply(reply, &mut |text: &mut String| {
            if !texts.contains_key(text) {
                texts.insert(text.clone(), place.to_owned());
            }
        });
    };
    let scenarios = system.scenarios().iter().map(|(name, _)| {
        let source = Source::Scenario { system: system.name().to_owned(), name: (*name).to_owned() };
        (format!("{}/{name}", system.name()), source)
    });
    let faults = (system.name() == "replication")
        .then(|| ("every fault".to_owned(), Source::Script { text: EVERY_FAULT.to_owned() }));
    for (place, source) in scenarios.chain(faults) {
        let text = system.scenarios().iter().find(|(name, _)| place.ends_with(&format!("/{name}")));
        let text = text.map_or(EVERY_FAULT, |(_, text)| *text);
        let is_long = played(&place, text).engine.events() > MANY;
        let mut session = Session::new(SYSTEMS);
        let Reply::View(view) = session.answer(Request::Open { source }) else { panic!("{place}") };
        let mut timeline = view.timeline;
        if is_long {
            let mut known = BTreeSet::new();
            timeline.marks.retain(|mark| known.insert(mark.words.split(' ').skip(1).collect::<Vec<_>>().join(" ")));
        }
        let end = Position { time: timeline.end, k: u32::MAX };
        let mut last = Position::default();
        for at in [Position::default()].into_iter().chain(timeline.marks.iter().map(|mark| mark.at)).chain([end]) {
            // Just before and just behind what is marked.
            for to in [Position { k: at.k.saturating_sub(1), ..at }, at] {
                if last != to {
                    collect(&mut session.answer(Request::Seek { to }), &place);
                    collect(&mut session.answer(Request::Prospects), &place);
                }
                last = to;
            }
        }
        collect(&mut session.answer(Request::Hear), &place);
        if !is_long && text != EVERY_FAULT {
            reasons(&place, text).iter_mut().for_each(|reply| collect(reply, &place));
        }
        let mut after = 0;
        loop {
            let mut part = session.answer(Request::Trace { after });
            collect(&mut part, &place);
            let Reply::Trace(part) = part else { panic!("{place}") };
            match part.entries.last() {
                Some(last) if part.more && !is_long => after = last.number,
                _ => break,
            }
        }
    }
    texts
}

/// Why each scenario comes to what it does, and what stands at each node.
fn reasons(place: &str, text: &str) -> Vec<Reply> {
    let played = || played(place, text);
    let nodes = played().engine.frame().nodes.into_iter();
    let questions = [Question::Anything].into_iter().chain(nodes.map(|node| Question::Node(node.id)));
    let answers = questions.map(|question| why::inquire(played(), None, &question, &mut |_| true));
    answers
        .map(|answer| Reply::Because(Box::new(answer.unwrap_or_else(|problem| panic!("{place}: {problem:?}")))))
        .collect()
}

/// Words that stay: names that scripts give, what scripts say, and what programs are called.
const KEPT: [&str; 106] = [
    "accept",
    "acquire",
    "add",
    "alarm",
    "alpha",
    "app",
    "append",
    "autopurge",
    "beta",
    "blue",
    "boss",
    "cache",
    "campaign",
    "catalog",
    "compact",
    "config",
    "confirm",
    "create",
    "defrag",
    "del",
    "delete",
    "delta",
    "deregister",
    "disarm",
    "else",
    "epsilon",
    "etcd",
    "expire",
    "fresh",
    "gamma",
    "get",
    "ghost",
    "grant",
    "green",
    "health",
    "held",
    "hello",
    "here",
    "instance",
    "instances",
    "j",
    "jobs",
    "lan",
    "late",
    "learn",
    "lease",
    "ledger",
    "letter",
    "listen",
    "local",
    "lock",
    "ls",
    "member",
    "memberlist",
    "ms",
    "multi",
    "new",
    "next",
    "nil",
    "nospace",
    "offline",
    "ok",
    "old",
    "order",
    "orders",
    "out",
    "page",
    "ping",
    "ppm",
    "printer",
    "publish",
    "put",
    "read",
    "reconfig",
    "register",
    "release",
    "remove",
    "report",
    "resign",
    "restore",
    "revoke",
    "save",
    "scanner",
    "serializable",
    "set",
    "snapshot",
    "sync",
    "then",
    "tick",
    "time",
    "transfer",
    "txn",
    "unhealthy",
    "unlock",
    "use",
    "users",
    "version",
    "wan",
    "warm",
    "watch",
    "web",
    "write",
    "xid",
    "zeta",
    "zxid",
    "zxids",
];

/// English words in a translation, apart from what stands in backquotes and from dotted names, as of options.
fn english(text: &str) -> Vec<&str> {
    let prose = text.split('`').step_by(2);
    let words = prose.flat_map(|part| part.split(|char: char| !char.is_ascii_alphanumeric() && !"_-.".contains(char)));
    let words = words.map(|word| word.trim_matches('.'));
    let is_word = |word: &&str| word.len() > 1 && word.bytes().all(|byte| byte.is_ascii_lowercase());
    words.filter(is_word).filter(|word| !KEPT.contains(word)).collect()
}

/// English signs between Chinese words, or a blank beside a Chinese sign, apart from what stands in backquotes, and
/// from values such as `[1, 2]`.
fn is_loose(text: &str) -> bool {
    let is_wide = |char: char| char >= '\u{3000}';
    let is_sign = |char: &char| "，。：；（）、".contains(*char);
    let is_chinese = text.contains(is_wide);
    text.split('`').step_by(2).any(|part| {
        let mut depth = 0;
        let is_outside = |char: &char| {
            depth += i32::from("{[".contains(*char)) - i32::from("}]".contains(*char));
            depth == 0
        };
        let letters: Vec<char> = part.chars().filter(is_outside).collect();
        letters.windows(2).any(|pair| match *pair {
            [before, ',' | ';' | ':'] => is_wide(before),
            [',' | ';' | ':', ' '] => is_chinese,
            [',' | ';' | ':', after] => is_wide(after),
            [sign, ' '] | [' ', sign] => is_sign(&sign),
            _ => false,
        })
    })
}

#[test]
fn every_text_is_translated() {
    let mut missing = Vec::new();
    let (mut used, mut all) = (BTreeSet::new(), BTreeSet::new());
    for (system, tables) in tables() {
        let dictionary = Dictionary::new(&tables);
        for (text, place) in texts(system) {
            let translation = dictionary.translate(&text).unwrap_or_else(|| text.as_str().into());
            if !english(&translation).is_empty() {
                missing.push(format!("{place}: {text} => {translation}"));
            }
            if is_loose(&translation) {
                missing.push(format!("{place}: signs in {text} => {translation}"));
            }
            if dictionary.rivals(&text) > 1 {
                missing.push(format!("{place}: more than one sentence fits {text}"));
            }
        }
        let sentences: Vec<String> = pairs(&tables).map(|(sentence, _)| sentence.to_owned()).collect();
        used.extend(dictionary.used().into_iter().map(|at| sentences[at].clone()));
        all.extend(sentences);
    }
    assert!(missing.is_empty(), "{} without a translation:\n{}", missing.len(), missing.join("\n"));

    // What no scenario says is at least said somewhere in the sources.
    let sources = sources();
    // A field has its dot in the tables alone.
    let is_said = |sentence: &&String| {
        let sentence = sentence.strip_prefix('.').unwrap_or(sentence);
        let stands = |part: &str| sources.contains(part) || sources.contains(&part.replace('"', "\\\""));
        fixed_parts(sentence).iter().all(|part| stands(part.trim()))
    };
    let idle: Vec<&String> = all.difference(&used).filter(|sentence| !is_said(sentence)).collect();
    assert!(idle.is_empty(), "nothing says this:\n{idle:#?}");
}

/// All sources, with texts that go over several lines as one.
fn sources() -> String {
    let mut sources = String::new();
    let mut folders = vec![root().join("src")];
    while let Some(folder) = folders.pop() {
        for entry in fs::read_dir(folder).expect("a folder can be read").flatten() {
            let path = entry.path();
            if path.is_dir() {
                folders.push(path);
            } else if path.extension().is_some_and(|ending| ending == "rs") {
                let source = fs::read_to_string(&path).expect("source is text");
                let mut lines = source.split("\\\n");
                sources.push_str(lines.next().unwrap_or_default());
                lines.for_each(|line| sources.push_str(line.trim_start()));
            }
        }
    }
    sources
}

#[test]
fn tables_are_in_order() {
    for (system, tables) in tables() {
        let mut sentences = BTreeSet::new();
        for (sentence, translation) in pairs(&tables) {
            let holes = hole_numbers(sentence);
            assert_eq!(holes, (0..holes.len()).collect::<Vec<_>>(), "{sentence}");
            let translated: BTreeSet<usize> = hole_numbers(translation).into_iter().collect();
            assert_eq!(translated, holes.into_iter().collect(), "{sentence}: {translation}");
            assert!(sentences.insert(sentence.to_owned()), "twice for {}: {sentence}", system.name());
        }
        assert!(sentences.len() > 300, "{}: {}", system.name(), sentences.len());
    }
}

/// What a person reads of a message or an error.
fn translated(dictionary: &Dictionary, text: &str) -> Result<(), String> {
    let translation = dictionary.translate(text).unwrap_or_else(|| text.into());
    let is_told = english(&translation).is_empty() && !is_loose(&translation);
    if is_told { Ok(()) } else { Err(format!("{text} => {translation}")) }
}

#[test]
fn the_trace_is_translated_in_its_parts() {
    let line = |code, words: &str| TraceLine {
        number: 1,
        cause: 0,
        at: Position::default(),
        node: NodeId(0),
        code,
        kind: 0,
        detail: 0,
        bytes: 0,
        routine: false,
        words: words.to_owned(),
    };
    let (_, tables) = tables().find(|(system, _)| system.name() == "zab").expect("it is there");
    let dictionary = Dictionary::new(&tables);
    for (code, words, chinese) in [
        (Code::Deliver, "from n5 #6 FollowerInfo: accepted 0", "来自 n5 #6 FollowerInfo：已承诺 0"),
        (
            Code::Send,
            "to n1 #2 Notification: state Looking, vote (leader n4, zxid 0:2), round 1",
            "发给 n1 #2 Notification：状态 Looking，选票（领导者 n4，zxid 0:2），轮次 1",
        ),
        (Code::Drop, "from n1 to n5 #29 Ping: nobody is there", "从 n1 到 n5 #29 Ping：对方不在"),
        (Code::Unsent, "to n2: no connection: NewLeader: epoch 1", "发给 n2：没有连接：NewLeader：纪元 1"),
        (
            Code::Write,
            "log: Txn: zxid 1:1, op Put (key epoch, value is, in)",
            "log：Txn：zxid 1:1，操作 Put（键 epoch，值 is，in）",
        ),
        (Code::Durable, "acceptedEpoch up to 1", "acceptedEpoch 至 1"),
        (Code::Output, "Promises: epoch 1", "Promises：纪元 1"),
        (Code::Fault, "Crash: node n5, how Process", "n5 的进程崩溃"),
        (Code::Invoke, "#1 put epoch 1", "#1 put epoch 1"),
    ] {
        let told = |say: spoken::Say| {
            let entries = vec![line(code, words)];
            let mut reply = Reply::Trace(TracePart { revision: 0, entries, more: false, messages: Vec::new() });
            spoken::in_reply(&mut reply, say);
            let Reply::Trace(part) = reply else { unreachable!("it is the same reply") };
            part.entries[0].words.clone()
        };
        assert_eq!(told(&mut |_| ()), words, "nobody translates");
        assert_eq!(told(&mut |text| dictionary.put(text)), chinese);
    }
}

#[test]
fn faults_of_the_hunt_have_names() {
    let dictionary = Dictionary::new(COMMON);
    let mut names = BTreeSet::new();
    for system in SYSTEMS {
        let hunt = Hunt { system: *system, settings: Settings::defaults(system.options()), fixed: Vec::new() };
        let cues = (1..400).flat_map(|seed| hunt.plan(seed).cues).filter(|cue| cue.part == Part::Harm);
        // What clients and operators ask begins with their names.
        let harms = cues.filter(|cue| !matches!(cue.command, Command::Input { .. }));
        names.extend(harms.map(|cue| cue.command.to_string().split(' ').next().unwrap_or_default().to_owned()));
    }
    assert!(names.len() > 10, "{names:?}");
    let unnamed: Vec<&String> =
        names.iter().filter(|name| spoken::fault(name, &mut |text| dictionary.put(text)).is_none()).collect();
    assert!(unnamed.is_empty(), "{unnamed:?}");
}

/// Lines of a history by their functions and values, each answered with the second.
fn asked(operations: &[(&str, &str, &str)]) -> String {
    let line = |kind: &str, function: &str, value: &str| {
        format!("{{:process 0, :type :{kind}, :f :{function}, :value {value}}}\n")
    };
    operations.iter().map(|(f, asked, answered)| line("invoke", f, asked) + &line("ok", f, answered)).collect()
}

#[test]
fn what_is_wrong_with_a_recording_is_translated() {
    const READ: &str = "{:process 0, :type :invoke, :f :read, :value nil}\n";
    const JSON: &str = r#"{"process": 0, "type": "invoke", "f": "read"}"#;
    let bare = |text: &str| (text.as_bytes().to_vec(), "", "");
    let edn = |text: &str| bare(&(READ.to_owned() + text));
    let json = |text: &str| bare(&format!("{JSON}\n{text}"));
    let log = |text: &str| bare(&format!("INFO  jepsen.util - 0  :invoke  :read  nil\n{text}"));
    let model = |model: &'static str, operations: &[(&str, &str, &str)]| (asked(operations).into_bytes(), model, "");
    let from = |model: &'static str, initial: &'static str| (READ.as_bytes().to_vec(), model, initial);
    let wrong: Vec<(Vec<u8>, &str, &str)> = vec![
        (b"\x80".to_vec(), "", ""),
        (vec![0x1f, 0x8b, 8, 0], "", ""),
        (b"\x1f\x8b\x08\0\0\0\0\0\0\x03\xff\xff\xff".to_vec(), "", ""),
        (b"\x1f\x8b is no archive".to_vec(), "", ""),
        bare(""),
        bare("a shopping list"),
        bare("[]"),
        bare("{:valid? true}"),
        edn("7"),
        edn("{:type :ok}"),
        edn("{:process 0}"),
        edn("{:process 0, :type :late}"),
        edn("{:process 0, :type 3}"),
        edn("{:process 0, :type :ok, :f 3}"),
        edn("{:process 1, :type :ok}"),
        edn("{:process 1, :type :invoke, :f :read, :value [1"),
        edn("]"),
        edn("{:a 1 :a 2}"),
        edn("#{1 1}"),
        edn("1x"),
        edn("{:process 1, :type :invoke, :f :read, :value [1 :]}"),
        edn("{:process 1, :type :invoke, :f :read, :value [# 1]}"),
        edn("{:process 1, :type :invoke, :f :read, :value [\\foo]}"),
        edn(r#"{:process 1, :type :invoke, :f :read, :value "\q"}"#),
        edn(&format!("{{:process 1, :type :invoke, :f :read, :value {}1{}}}", "[".repeat(120), "]".repeat(120))),
        bare(&format!("[{READ}")),
        bare("{:process 0, :type :invoke, :f :read, :index 2}\n{:process 1, :type :invoke, :f :read, :index 1}"),
        edn(READ),
        edn("{:process 1, :type :ok, :f :read, :value 1}"),
        edn("{:process 0, :type :ok, :f :write, :value 1}"),
        bare("{:process 0, :type :invoke, :f :read, :time 5}\n{:process 0, :type :ok, :f :read, :time 3}"),
        json("{"),
        json("nonsense"),
        json("{}"),
        json(r#"{"process": 0}"#),
        json(r#"{"process": 0, "type": "late"}"#),
        json(r#"{"process": 1, "type": "ok"}"#),
        json(r#"{"process": 1, "type": "invoke", "f": "write", "value": 99999999999999999999}"#),
        bare(
            "{\"process\": 0, \"type\": \"invoke\", \"f\": \"read\", \"time\": 5}\n{\"process\": 1, \"type\": \"invoke\", \"f\": \"read\", \"time\": 3}",
        ),
        bare(r#"{"process": 0, "f": "read", "call": "noon"}"#),
        bare(r#"{"process": 0, "f": "read", "call": 5, "return": 3}"#),
        bare("{\"process\": 0, \"f\": \"read\", \"call\": 5}\n{\"process\": 0, \"f\": \"read\"}"),
        bare("{\"process\": 0, \"f\": \"read\", \"call\": 5}\n{\"f\": \"read\", \"call\": 5}"),
        log("INFO  jepsen.util - 1"),
        log("INFO  jepsen.util - 1  :invoke"),
        log("INFO  jepsen.util - 1  :invoke  read"),
        log("INFO  jepsen.util - 1  :invoke  :read"),
        log("INFO  jepsen.util - 99999999999999999999  :invoke  :read  nil"),
        model("", &[("dance", "nil", "nil")]),
        model("register", &[("dance", "nil", "nil")]),
        model("cas-register", &[("cas", "1", "1")]),
        model("key-value", &[("dance", "[1 2]", "[1 2]")]),
        model("key-value", &[("put", "nil", "nil")]),
        model("key-value", &[("cas", "[1 2]", "[1 2]")]),
        model("multi-register", &[("txn", "[3]", "[3]")]),
        model("list-append", &[("txn", "[3]", "[3]")]),
        model(
            "list-append",
            &[("txn", "[[:append 1 1]]", "[[:append 1 1]]"), ("txn", "[[:append 1 1]]", "[[:append 1 1]]")],
        ),
        model("bank", &[("dance", "nil", "nil")]),
        model("bank", &[("read", "nil", "3")]),
        model("bank", &[("transfer", "3", "3")]),
        model("bank", &[("txn", "[[:r 1 :x]]", "[[:r 1 :x]]")]),
        model("set", &[("read", "nil", "3")]),
        model("set", &[("dance", "nil", "nil")]),
        model("queue", &[("dance", "nil", "nil")]),
        model("mutex", &[("dance", "nil", "nil")]),
        model("fenced-lock", &[("acquire", "nil", "3")]),
        model("fenced-lock", &[("dance", "nil", "nil")]),
        model("no such model", &[("read", "nil", "nil")]),
        from("register", "1 2"),
        from("key-value", "3"),
        from("queue", "3"),
        from("set", "3"),
        from("list-append", "3"),
        from("bank", "3"),
        from("fenced-lock", "3"),
    ];
    let dictionary = Dictionary::new(COMMON);
    let some = |text: &str| Some(text.to_owned()).filter(|text| !text.is_empty());
    let mut missing = BTreeSet::new();
    for (bytes, model, initial) in wrong {
        let terms = Terms { model: some(model), format: None, initial: some(initial) };
        let shown = format!("{:?} {model} {initial}", String::from_utf8_lossy(&bytes));
        let told = decoded(bytes).and_then(|text| examine(&text, &terms, &mut |_, _| true));
        let Err(Problem { message, hint, .. }) = told else {
            missing.insert(format!("nothing is wrong with {shown}"));
            continue;
        };
        missing.extend([message, hint].iter().filter_map(|text| translated(&dictionary, text).err()));
    }
    assert!(missing.is_empty(), "{} without a translation:\n{missing:#?}", missing.len());
}
