//! Measures `netsplit serve etcd` beside a real cluster of three members on the same machine, with the same clients.

mod grpc;
#[path = "../../../../xtask/src/bench/turns.rs"]
mod turns;

use std::path::Path;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};
use std::{fs, thread};

use crate::cluster::{Peers, Run, STATUS_TIMEOUT, Servers, Target};
use crate::net::{between, http};
use crate::probes::wait_for;
use crate::served::{self, Served};
use crate::{Result, etcd};
use grpc::Connection;
use turns::{spread, take_turns};

const PUT: &str = "/etcdserverpb.KV/Put";
const CLIENTS: usize = 64;
const KEYS: u64 = 10_000;
const VALUE_BYTES: usize = 256;

const ROUNDS: u32 = 5;
const WARM_UP: Duration = Duration::from_secs(1);
const DURATION: Duration = Duration::from_secs(5);

const MEMORY_PUTS: u64 = 1_000_000;
/// A client compacts after this many puts, and keeps as many revisions.
const COMPACTION_INTERVAL: u64 = 10_000;

struct Round {
    /// From starting the processes to the first acknowledged put.
    ready_seconds: f64,
    /// The part of that which is not the simulated election. `None` for real servers.
    start_seconds: Option<f64>,
    puts_per_second: f64,
}

/// Measures both sides in turns, each time on a new cluster.
pub fn speed(scratch: &Path) -> Result {
    let version = etcd::version()?;
    served::check_installed()?;
    let side = |target: Target| {
        let mut number = 0;
        move || -> Result<Round> {
            number += 1;
            let run = Run::new(target, number, scratch.join("speed"))?;
            let round = measure_round(&run)?;
            fs::remove_dir_all(run.folder)?;
            Ok(round)
        }
    };
    let rounds = take_turns(ROUNDS, side(Target::Real), side(Target::Served))?;
    let (real, served): (Vec<Round>, Vec<Round>) = rounds.into_iter().unzip();
    println!("{CLIENTS} clients, values of {VALUE_BYTES} bytes; median (minimum to maximum) of {ROUNDS} rounds");
    for (name, rounds) in [(format!("etcd {version}"), &real), ("netsplit serve".to_owned(), &served)] {
        let ready = spread(rounds.iter().map(|round| round.ready_seconds), 2);
        let rate = spread(rounds.iter().map(|round| round.puts_per_second), 0);
        println!("  {name:16}first put after {ready} s, {rate} puts/s");
    }
    println!(
        "  netsplit serve without its election: {} s",
        spread(served.iter().filter_map(|round| round.start_seconds), 2)
    );
    let ratios = served.iter().zip(&real).map(|(served, real)| served.puts_per_second / real.puts_per_second);
    println!("  puts/s of netsplit serve relative to etcd: {}", spread(ratios, 2));
    Ok(())
}

fn measure_round(run: &Run) -> Result<Round> {
    let start = Instant::now();
    let (servers, ports) = etcd::start_servers(run, Peers::Direct)?;
    let can_put = |port| Connection::open(port, PUT).and_then(|mut client| client.call(&put_request(0))).is_ok();
    wait_for("a put", || can_put(ports[0]))?;
    let ready_seconds = start.elapsed().as_secs_f64();
    // Simulated time starts when the election timers do.
    let start_seconds = match &servers {
        Servers::Real { .. } => None,
        Servers::Served(served) => served.state()?["time"].as_f64().map(|time| start.elapsed().as_secs_f64() - time),
    };
    wait_for("all members", || ports.into_iter().all(can_put))?;

    let put_for = |duration: Duration| {
        let start = Instant::now();
        let puts = put_concurrently(ports, |_| Ok(start.elapsed() < duration))?;
        Result::<f64>::Ok(puts as f64 / start.elapsed().as_secs_f64())
    };
    put_for(WARM_UP)?;
    Ok(Round { ready_seconds, start_seconds, puts_per_second: put_for(DURATION)? })
}

/// Prints the peak resident memory of `netsplit serve` through a million puts.
pub fn memory(scratch: &Path) -> Result {
    let run = Run::new(Target::Served, 1, scratch.join("memory"))?;
    let served = Served::start(&run, "etcd", &[])?;
    let start = Instant::now();
    let puts = put_concurrently(served.ports, |number| {
        if number % COMPACTION_INTERVAL == 0 && number > COMPACTION_INTERVAL {
            let request = format!(r#"{{"revision":{}}}"#, number - COMPACTION_INTERVAL);
            let (status, body) = http(served.ports[0], "POST", "/v3/kv/compaction", &request, 15 * STATUS_TIMEOUT)?;
            if status != 200 {
                return Err(format!("compaction failed: {body}").into());
            }
        }
        Ok(number < MEMORY_PUTS)
    })?;
    let status = fs::read_to_string(format!("/proc/{}/status", served.process.pid))?;
    let kibibytes: u64 = between(&status, "VmHWM:", "kB").ok_or("no peak memory in /proc")?.trim().parse()?;
    let (seconds, megabytes) = (start.elapsed().as_secs(), kibibytes * 1024 / 1_000_000);
    println!("{puts} puts in {seconds} s, compacted every {COMPACTION_INTERVAL}: peak memory {megabytes} MB");
    Ok(())
}

/// Runs the clients, spread over the members, each with its own connection and one put at a time. `proceed` is called
/// with the number of each put before it is sent. Returns the number of acknowledged puts; any failure is an error.
fn put_concurrently(ports: [u16; 3], proceed: impl Fn(u64) -> Result<bool> + Sync) -> Result<u64> {
    let next = AtomicU64::new(0);
    let client = |port: u16| -> Result<u64> {
        let (mut connection, mut puts) = (Connection::open(port, PUT)?, 0);
        loop {
            let number = next.fetch_add(1, Ordering::Relaxed);
            if !proceed(number)? {
                return Ok(puts);
            }
            connection.call(&put_request(number))?;
            puts += 1;
        }
    };
    thread::scope(|scope| {
        let client = &client;
        let threads: Vec<_> = (0..CLIENTS).map(|index| scope.spawn(move || client(ports[index % 3]))).collect();
        threads.into_iter().map(|thread| thread.join().expect("a client panicked")).sum()
    })
}

/// An encoded `PutRequest`: field 1 is a key of 8 bytes, and field 2 the value, whose length is a varint of two bytes.
fn put_request(number: u64) -> Vec<u8> {
    let key = format!("key{:05}", number % KEYS);
    let value_header = [0x12, 0x80 | (VALUE_BYTES % 128) as u8, (VALUE_BYTES / 128) as u8];
    [&[0x0a, 8], key.as_bytes(), &value_header, &[b'a' + (number % 26) as u8; VALUE_BYTES]].concat()
}
