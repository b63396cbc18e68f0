//! User commands, and the operations and responses of the history.

use std::fmt;

use sim::{NodeId, Time};
use text::{Text, text};

use super::program::{Instruction, parse_program, write_program};

/// A command to a machine.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Input {
    /// Appends instructions to a thread's program; `None` picks any idle thread.
    Run { thread: Option<u8>, instructions: Vec<Instruction> },
    /// Interrupts the thread's wait for a lock.
    Interrupt { thread: u8 },
    /// Kills the thread's process.
    Kill { thread: u8 },
}

/// One executed instruction, as recorded in the history.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Operation {
    pub thread: u8,
    pub instruction: Instruction,
    /// The thread's machine and its boot time. A restarted machine has new locks.
    pub machine: u16,
    pub boot_time: Time,
}

/// The result of a successful instruction.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Response {
    Locked,
    /// The lock was acquired with EOWNERDEAD.
    OwnerDied,
    Released,
    /// The value loaded from or stored to the shared variable.
    Value(u64),
    Consistent,
}

impl Input {
    /// Parses a command in script syntax.
    ///
    /// # Errors
    /// Returns a message that lists the accepted forms.
    pub fn parse(text: &str) -> Result<Input, Text> {
        let (first, rest) = text.trim().split_once(' ').unwrap_or((text.trim(), ""));
        let rest = rest.trim();
        if rest.is_empty() {
            return Err(text!(
                "incomplete command `{text}`; expected a thread and what it should do, as in `t1 lock a; add; unlock a`"
            ));
        }
        if first == "any" {
            return Ok(Input::Run { thread: None, instructions: parse_program(rest)? });
        }
        let number = first.strip_prefix('t').and_then(|number| number.parse::<u8>().ok());
        let Some(thread) = number.and_then(|number| number.checked_sub(1)).filter(|index| *index < 6) else {
            return Err(text!(
                "unknown thread `{first}`; expected `t1` to `t6` or `any`, as in `t1 lock a; add; unlock a`"
            ));
        };
        match rest {
            "interrupt" => Ok(Input::Interrupt { thread }),
            "kill" => Ok(Input::Kill { thread }),
            program => Ok(Input::Run { thread: Some(thread), instructions: parse_program(program)? }),
        }
    }
}

impl fmt::Display for Input {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Input::Run { thread, instructions } => {
                match thread {
                    Some(thread) => write!(f, "t{} ", thread + 1)?,
                    None => f.write_str("any ")?,
                }
                write_program(instructions, f)
            }
            Input::Interrupt { thread } => write!(f, "t{} interrupt", thread + 1),
            Input::Kill { thread } => write!(f, "t{} kill", thread + 1),
        }
    }
}

impl fmt::Display for Operation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.instruction.fmt(f)
    }
}

impl Response {
    /// Returns the text shown to users.
    pub fn text(&self) -> Text {
        match self {
            Response::Locked => text!("locked"),
            Response::OwnerDied => text!("locked, previous owner died (EOWNERDEAD)"),
            Response::Released => text!("released"),
            Response::Value(value) => Text::data(value),
            Response::Consistent => text!("marked consistent"),
        }
    }
}

impl fmt::Display for Response {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text())
    }
}

/// An example and a description of each command.
pub const COMMANDS: &[(&str, &str)] = &[
    ("n1 t1 lock a; add; unlock a", "Run statements on a thread, separated by semicolons"),
    ("n1 any lock a; add; unlock a", "Run statements on any idle thread"),
    ("n1 t1 lock a", "Acquire lock a, b or c, blocking while it is held"),
    ("n1 t1 lock a for 50ms", "Acquire a lock with a timeout; on timeout, skip the critical section"),
    ("n1 t1 try a", "Acquire a lock if it is free; otherwise skip the critical section"),
    ("n1 t1 unlock a", "Release a lock"),
    ("n1 t1 add", "Increment x in two instructions: a load and a store"),
    ("n1 t1 work 10ms", "Compute for the given time without touching shared memory"),
    ("n1 t1 consistent a", "Mark a robust mutex as consistent after EOWNERDEAD"),
    ("n1 t1 interrupt", "Interrupt a thread that is waiting for a lock"),
    ("n1 t1 kill", "Kill the thread's process (needs `option processes each`)"),
];

pub const WORKLOADS: &[(&str, &str)] = &[
    ("counter", "an idle thread locks, increments x and unlocks"),
    ("nested", "acquires two nested locks, always in the same order"),
    ("impatient", "locks with a random timeout and holds the lock for a random time"),
    ("careless", "unlocks a lock that it may not own"),
];

pub fn workload(kind: &str, _machine: NodeId, _ordinal: u64, bits: u64) -> Option<Input> {
    let (work, timeout) = (1 + bits % 16, 1 + bits / 16 % 16);
    let program = match kind {
        "counter" => "lock a; add; unlock a".to_owned(),
        "nested" => "lock a; lock b; add; unlock b; unlock a".to_owned(),
        "impatient" => format!("lock a for {timeout}ms; work {work}ms; add; unlock a"),
        "careless" => "unlock a".to_owned(),
        _ => return None,
    };
    Some(Input::Run { thread: None, instructions: parse_program(&program).ok()? })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn inputs_round_trip() {
        for line in [
            "t1 lock a; add; unlock a",
            "t2 lock b for 50ms; work 10ms; unlock b",
            "any add",
            "t6 try c; consistent c; unlock c",
            "t1 interrupt",
            "t3 kill",
        ] {
            assert_eq!(Input::parse(line).expect(line).to_string(), line);
        }
        for invalid in
            ["", "t1", "t0 add", "t7 add", "x add", "t1 lock d", "t1 lock a for", "t1 add;", "t1 work 0s", "any"]
        {
            assert!(Input::parse(invalid).is_err(), "{invalid}");
        }
    }
}
