use proptest::prelude::*;
use proptest::sample::select;
use proptest::test_runner::RngSeed;

use worker_api::import::{Import, ImportError};

use super::{assumes, import_files, request, script_lines};
use crate::Cluster;

const TYPICAL: &str = "# The number of milliseconds of each tick\ntickTime=2000\ninitLimit=10\nsyncLimit=5\n\
    dataDir=/var/lib/zookeeper\nclientPort=2181\nautopurge.purgeInterval=1\nserver.1=zoo1:2888:3888\n\
    server.2=zoo2:2888:3888;2181\nserver.3=zoo3:2888:3888:participant;2181\nserver.4=zoo4:2888:3888:observer\n";

const RECONFIGURABLE: &str = "tickTime=500\ndynamicConfigFile=/opt/zk/conf/zoo.cfg.dynamic.200000003\n";

const STATIC: u32 = 0;
const DYNAMIC: u32 = 1;

fn import(text: &str, dynamic: Option<&str>) -> Result<Cluster, ImportError> {
    let dynamic = dynamic.map(|text| ("zoo.cfg.dynamic.200000003", text));
    import_files(&[("zoo.cfg", text)].into_iter().chain(dynamic).collect::<Vec<_>>())
}

fn options(text: &str, dynamic: Option<&str>) -> String {
    let cluster = import(text, dynamic).unwrap_or_else(|error| panic!("{text:?}: {error:?}"));
    cluster.options.iter().map(|(name, value)| format!("{name}={value}")).collect::<Vec<_>>().join(" ")
}

#[test]
fn a_typical_file_becomes_a_script() {
    assert_eq!(options(TYPICAL, None), "voters=3 observers=1 tick_time=2000ms init_limit=10 sync_limit=5 purge=on");
    let Cluster { import: Import { script, ignored, .. }, notes, .. } = import(TYPICAL, None).expect("it is valid");
    let ignored: Vec<_> = ignored.iter().map(|line| (line.line, line.name.as_str())).collect();
    assert_eq!((ignored, notes), (vec![(5, "dataDir"), (6, "clientPort")], vec![]));
    assert!(script.contains("# Ignored: dataDir, clientPort\n\nsystem zab\noption voters 3\n"), "{script}");
}

#[test]
fn properties_syntax_does_not_change_the_cluster() {
    for variant in [
        TYPICAL.replace('\n', "\r"),
        TYPICAL.replace('\n', "\r") + "\n",
        TYPICAL.replace("tickTime=", "  tickTime : "),
        TYPICAL.replace(':', r"\:"),
        TYPICAL.replace(":observer", ":\\\n    Observer"),
        TYPICAL.replace("zoo4", "[2001:db8::4]"),
        TYPICAL.replace("zoo4", "10.0.0.4:2888:3888|10.0.1.4"),
        TYPICAL.replace("zoo1", "${HOST:-zoo1}"),
        TYPICAL.replace("purgeInterval=1", "purgeInterval=30m"),
        format!("tickTime=9\nserver.1=old:2888:3888:observer\n{TYPICAL}"),
    ] {
        assert_eq!(options(&variant, None), options(TYPICAL, None), "{variant:?}");
    }
}

#[test]
fn the_dynamic_file_lists_the_servers() {
    let references = crate::references(&request(&[("zoo.cfg", RECONFIGURABLE)]).files[0]);
    assert_eq!(references.iter().map(|file| file.name()).collect::<Vec<_>>(), ["zoo.cfg.dynamic.200000003"]);
    let dynamic = "server.7=a:1:2:participant;0.0.0.0:3\rserver.8=b:1:2\rserver.9=c:1:2:observer;3\rweight.7=2\r";
    assert_eq!(options(RECONFIGURABLE, Some(dynamic)), "voters=2 observers=1 tick_time=500ms");
    let ignored = import(RECONFIGURABLE, Some(dynamic)).expect("it is valid").import.ignored;
    assert_eq!(ignored.iter().map(|line| (line.file, line.line)).collect::<Vec<_>>(), [(DYNAMIC, 4)]);
}

#[test]
fn an_unusable_server_list_is_an_error() {
    let both = format!("{RECONFIGURABLE}server.1=a:1:2\n");
    for (text, dynamic, file, line, message) in [
        (RECONFIGURABLE, None, STATIC, 2, "`/opt/zk/conf/zoo.cfg.dynamic.200000003` is missing"),
        (RECONFIGURABLE, Some("# empty\n"), DYNAMIC, 0, "lists no server"),
        (RECONFIGURABLE, Some("server.1=a:1:2\nserver.2=b:1:2:watcher"), DYNAMIC, 2, "unknown server role `watcher`"),
        (&both, Some("server.1=a:1:2"), STATIC, 3, "server.1 must be in a separate dynamic config file"),
        ("server.1=a:1:2:observer", None, STATIC, 1, "every server is an observer"),
        ("server.1=a:1:2\nserver.2=b:1:2:observer", None, STATIC, 2, "Observers w/o quorum"),
        ("server.1=a:1:2\nserver.2=b:1:2\ngroup.1=1", None, STATIC, 2, "server 2 is not in a group"),
        ("server.1=a:1:2\ngroup.1=1\ngroup.2=1", None, STATIC, 3, "server 1 is in multiple groups"),
        ("tickTime=500\nminSessionTimeout=20000", None, STATIC, 2, "must not be larger than maxSessionTimeout"),
        ("tickTime=0", None, STATIC, 1, "invalid value for tickTime"),
    ] {
        let error = import(text, dynamic).expect_err(message);
        assert_eq!((error.file, error.diagnostic.line), (file, line), "{error:?}");
        assert!(error.diagnostic.message.contains(message) && !error.diagnostic.hint.is_empty(), "{error:?}");
    }
}

#[test]
fn the_ensemble_size_is_limited() {
    assert_eq!(options("tickTime=2000\nclientPort=2181\n", None), "voters=1 observers=0 tick_time=2000ms");
    let eleven: String = (1..=11).map(|id| format!("server.{id}=zoo{id}:2888:3888\n")).collect();
    assert_eq!(options(&eleven, None), "voters=9 observers=0");
    let notes = import(&eleven, None).expect("it is valid").notes;
    assert_eq!(notes, ["The file has 11 voters; the simulation is limited to 9"]);
}

#[test]
fn a_value_that_is_not_a_number_gets_a_note() {
    let Cluster { notes, import: Import { ignored, .. }, .. } =
        import("initLimit=7\ntickTime=500 # ms\n", None).expect("it is valid");
    assert_eq!(notes, ["The value of tickTime on line 2 is not a plain number, so it is ignored"]);
    assert_eq!(ignored, []);
}

#[test]
fn other_files_are_not_recognised() {
    for other in ["", "system zab\ntick 1\n", "{:process 0, :type :invoke}", "server = 1\nname=x\n", "server.x=1"] {
        assert!(import(other, None).is_err_and(|error| error.is_unknown_kind), "{other}");
    }
}

#[test]
fn weights_and_groups_give_the_same_quorums() {
    let cluster = import(include_str!("../samples/zoo.cfg"), None).expect("it is valid");
    assert_eq!(script_lines(&cluster, "zone"), [""; 0], "a group need not be a zone");
    // Equal weights in the first group change no quorum, so only n3 outweighs its peer.
    assert_eq!(script_lines(&cluster, "option")[2..4], ["groups 3", "heavy 3"]);
    assert!(cluster.import.used.iter().any(|used| used.setting.name == "server.5" && used.effect == "n3"));

    let servers: String = (1..=4).map(|id| format!("server.{id}=zk{id}:2888:3888\n")).collect();
    let weighted = |weights: &str| format!("{servers}group.1=1:2:3:4\n{weights}");
    assert_eq!(options(&weighted("weight.2=0"), None), "voters=4 observers=0 weightless=1");
    assert_eq!(options(&weighted("weight.3=2"), None), "voters=4 observers=0 heavy=1");
    assert!(assumes(&import(&weighted("weight.3=9"), None).expect("it is valid"), "cannot be simulated"));
}

#[test]
fn sessions_select_the_other_model() {
    let text = format!("{TYPICAL}tcpKeepAlive=true\n");
    let request = worker_api::import::ImportRequest { with_sessions: true, ..request(&[("zoo.cfg", &text)]) };
    let cluster = crate::import(&request).expect("it is valid");
    assert!(cluster.import.script.contains("system zookeeper\noption servers 3\noption observers 1\n"));
    assert!(script_lines(&cluster, "option").contains(&"tcp_keep_alive on"));
    super::assert_plays(&cluster);
}

#[test]
fn the_session_timeout_is_moved_into_its_bounds() {
    for (bounds, timeout, is_exact) in [
        ("minSessionTimeout=30000\nmaxSessionTimeout=60000", 30_000, true),
        ("maxSessionTimeout=6000", 6_000, true),
        ("minSessionTimeout=4000", 10_000, true),
        // The model allows at most 20 ticks.
        ("minSessionTimeout=50000\nmaxSessionTimeout=60000", 40_000, false),
    ] {
        let text = format!("{TYPICAL}{bounds}");
        let request = worker_api::import::ImportRequest { with_sessions: true, ..request(&[("zoo.cfg", &text)]) };
        let cluster = crate::import(&request).expect("it is valid");
        assert_eq!(cluster.options.last(), Some(&("session_timeout", format!("{timeout}ms"))), "{bounds}");
        assert_eq!(cluster.notes.is_empty(), is_exact, "{bounds}");
    }
}

#[test]
fn defaults_and_minimums_are_zookeepers() {
    let text = "initLimit=5\nautopurge.snapRetainCount=1\n";
    assert_eq!(options(text, None), "voters=1 observers=0 tick_time=3000ms init_limit=5 retain=3");
}

/// Text made of fragments of the syntax, which reaches more branches than random characters do.
fn fragments() -> impl Strategy<Value = String> {
    let fragments: Vec<&str> =
        "server.1= server.2 tickTime= dynamicConfigFile= a:1:2 :observer : ; | [ ] # = \\ \n \n \r \t é 7"
            .split(' ')
            .collect();
    prop::collection::vec(select(fragments), 0..30).prop_map(|parts| parts.concat())
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn a_generated_ensemble_is_read_back(
        (voters, observers, tick) in (1..=9_usize, 0..4_usize, 1..10_000_u32),
        order in Just((0..12).collect::<Vec<usize>>()).prop_shuffle(),
        newline in select(&["\n", "\r\n", "\r"][..]),
        separator in select(&["=", " = ", ": ", "\t"][..]),
        host in select(&["zk", "10.0.0.1", "[::1]"][..]),
        client_port in select(&["", ";2181", ";0.0.0.0:2181"][..]),
        bom in select(&["", "\u{feff}"][..]),
        is_dynamic: bool,
    ) {
        let server = |id: &usize| {
            let role = if *id >= voters { ":observer" } else { ["", ":participant"][id % 2] };
            format!("server.{id}{separator}{host}:2888:3888{role}{client_port}{newline}")
        };
        let servers: String = order.iter().filter(|id| **id < voters + observers).map(server).collect();
        let head = format!("{bom}tickTime{separator}{tick}{newline}#server.99=retired:1:2{newline}");
        if voters == 1 && observers > 0 {
            let error = import(&(head + &servers), None).err().map(|error| error.diagnostic.message.to_string());
            prop_assert!(error.is_some_and(|message| message.contains("Observers w/o quorum")));
            return Ok(());
        }
        let found = if is_dynamic {
            options(&format!("{head}dynamicConfigFile{separator}servers"), Some(&servers))
        } else {
            options(&(head + &servers), None)
        };
        prop_assert_eq!(found, format!("voters={voters} observers={observers} tick_time={tick}ms"));
    }

    #[test]
    fn any_text_gives_a_script_or_a_diagnostic(text in fragments(), dynamic in fragments()) {
        match import(&text, Some(&dynamic)) {
            Ok(Cluster { import: Import { script, .. }, options, product, .. }) => {
                // No part of the input may escape from the description into a command.
                let commands = script.split(['\n', '\r']).filter(|line| !line.is_empty() && !line.starts_with('#'));
                // A list of addresses is a Nacos cluster, whose script has one more command.
                prop_assert_eq!(commands.count(), options.len() + 4 + usize::from(product == "Nacos"), "{}", script);
            }
            Err(error) => prop_assert!(!error.diagnostic.hint.is_empty()),
        }
    }
}
