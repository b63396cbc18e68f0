//! One run: a fresh cluster, the command, and a folder for their files.

use std::fs::{self, File};
use std::io::{self, Read as _, Seek as _, SeekFrom};
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, Once, PoisonError};
use std::time::{Duration, Instant};

use fault_search::{Abort, Failure, Fault, Run, Stage, Tester};
use indicatif::{ProgressBar, ProgressFinish};
use live::{Server, Setup};

use super::process::{self, ProcessTree};
use super::summary::{counted, rounded_time};
use super::{IS_INTERRUPTED, TestArgs};
use crate::serve::endpoint_lists;
use crate::serve::target::Target;

const POLL_INTERVAL: Duration = Duration::from_millis(10);
const LEADER_TIMEOUT: Duration = Duration::from_secs(60);
/// Of a longer output, only the end is kept.
const MAX_OUTPUT_BYTES: u64 = 4 << 20;
const MAX_WARNINGS: usize = 3;

/// The first warnings of all clusters.
static WARNINGS: Mutex<Vec<String>> = Mutex::new(Vec::new());

fn warn(message: &str) {
    let mut warnings = WARNINGS.lock().unwrap_or_else(PoisonError::into_inner);
    if warnings.len() < MAX_WARNINGS && !warnings.iter().any(|known| known == message) {
        warnings.push(message.to_owned());
    }
}

pub fn warnings() -> Vec<String> {
    WARNINGS.lock().unwrap_or_else(PoisonError::into_inner).clone()
}

pub struct CommandTester<'a> {
    target: &'a Target,
    args: &'a TestArgs,
    bar: ProgressBar,
    /// Prints the first estimate, which a log without the spinner needs too.
    announcement: Once,
}

/// Returns a function that turns an error into "cannot ACTION: ERROR".
fn cannot<E: std::fmt::Display>(action: &str) -> impl Fn(E) -> Abort {
    move |error| Abort::Error(format!("cannot {action}: {error}"))
}

impl<'a> CommandTester<'a> {
    pub fn new(target: &'a Target, args: &'a TestArgs) -> CommandTester<'a> {
        let bar = if args.faults.is_empty() { ProgressBar::new_spinner() } else { ProgressBar::hidden() };
        CommandTester { target, args, bar: bar.with_finish(ProgressFinish::AndClear), announcement: Once::new() }
    }

    /// The command for a cluster, with its environment.
    fn command(&self, server: &Server, folder: &Path) -> Command {
        let lists = endpoint_lists(server);
        let endpoints = lists[0].1.join(",");
        let mut command = Command::new(&self.args.command[0]);
        command.args(self.args.command[1..].iter().map(|word| word.replace("{endpoints}", &endpoints)));
        command.env("NETSPLIT_ENDPOINTS", endpoints).env("NETSPLIT_RUN_DIR", folder);
        command.env("NETSPLIT_CONTROL", format!("http://{}", server.control_address()));
        for (client, addresses) in lists {
            command.env(format!("NETSPLIT_ENDPOINTS_{}", client.to_uppercase()), addresses.join(","));
        }
        command
    }

    /// Runs the command to its end, and returns how it failed and how long it took.
    async fn run_command(
        &self,
        server: &Server,
        folder: &Path,
        output: &File,
        timeout: Duration,
    ) -> Result<(Option<Failure>, Duration), Abort> {
        let leader = tokio::time::timeout(LEADER_TIMEOUT, server.wait_for_leader()).await;
        leader.ok().flatten().ok_or_else(|| Abort::Error("the cluster elected no leader".to_owned()))?;
        let shared_output = || output.try_clone().map_err(cannot("open the file for the output"));
        let mut command = self.command(server, folder);
        command.stdin(Stdio::null()).stdout(shared_output()?).stderr(shared_output()?);
        let start = Instant::now();
        let mut tree = ProcessTree::spawn(&mut command).map_err(cannot(&format!("run `{}`", self.args.command[0])))?;
        loop {
            if let Some(status) = tree.status().map_err(cannot("wait for the command"))? {
                return Ok((process::failure(status), start.elapsed()));
            } else if start.elapsed() >= timeout {
                return Ok((Some(Failure::Timeout(timeout)), timeout));
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    /// Resolves when the run is no longer wanted. Until then it keeps the progress bar moving.
    async fn cancellation(&self, cancel: &AtomicBool) {
        while !cancel.load(Ordering::Relaxed) && !IS_INTERRUPTED.load(Ordering::Relaxed) {
            self.bar.tick();
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    async fn run_on_new_cluster(&self, faults: &[Fault], timeout: Duration, cancel: &AtomicBool) -> Result<Run, Abort> {
        let folder = tempfile::Builder::new().prefix("netsplit-test-").tempdir().map_err(cannot("create a folder"))?;
        let [recording, output, scratch] = ["recording.txt", "output.log", "run"].map(|name| folder.path().join(name));
        fs::create_dir(&scratch).map_err(cannot("create a folder"))?;
        let output = File::options().create_new(true).read(true).append(true).open(output);
        let output = output.map_err(cannot("create the file for the output"))?;
        let setup =
            Setup { faults: Some(faults.to_vec()), record_to: Some(recording.clone()), ..self.target.setup(warn) };
        let server = Server::start(setup).map_err(cannot("start the cluster"))?;
        let ending = tokio::select! {
            biased;
            () = self.cancellation(cancel) => Err(Abort::Cancelled),
            ending = self.run_command(&server, &scratch, &output, timeout) => ending,
        };
        let log = server.take_log().await;
        server.stop().map_err(cannot("write the recording"))?;
        let (failure, elapsed) = ending?;
        let recording = failure.map(|_| fs::read_to_string(recording)).transpose();
        let recording = recording.map_err(cannot("read the recording"))?.unwrap_or_default();
        Ok(Run { failure, elapsed, log, output: read_end(output).map_err(cannot("read the output"))?, recording })
    }
}

fn read_end(mut file: File) -> io::Result<String> {
    let mut bytes = Vec::new();
    file.seek(SeekFrom::Start(file.metadata()?.len().saturating_sub(MAX_OUTPUT_BYTES)))?;
    file.take(MAX_OUTPUT_BYTES).read_to_end(&mut bytes)?;
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}

impl Tester for CommandTester<'_> {
    fn run(&self, faults: &[Fault], timeout: Duration, cancel: &AtomicBool) -> Result<Run, Abort> {
        // The cluster's ports close with the runtime.
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
        runtime.map_err(cannot("start the cluster"))?.block_on(self.run_on_new_cluster(faults, timeout, cancel))
    }

    fn progress(&self, stage: Stage) {
        if let Stage::SingleFaults { total, time_needed, .. } = stage
            && !self.args.json
        {
            let estimate = format!("{} to try, in about {}", counted(total, "single fault"), rounded_time(time_needed));
            self.announcement.call_once(|| self.bar.suspend(|| anstream::eprintln!("netsplit test: {estimate}")));
        }

        self.bar.set_message(match stage {
            Stage::WithoutFaults => "Running without faults".to_owned(),
            Stage::SingleFaults { done, total, time_needed } => {
                format!("{done} of {total} single faults; the others need about {}", rounded_time(time_needed))
            }
            Stage::Combinations { runs } => {
                format!("The single faults passed; {} so far", counted(runs, "combination"))
            }
            Stage::Shrinking => "A run failed; removing the faults that it does not need".to_owned(),
            Stage::Repeating => "A run failed; repeating it with and without its faults".to_owned(),
        });
    }
}
