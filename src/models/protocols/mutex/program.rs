//! Thread programs: instructions, and their parser and printer.

use std::fmt;

use sim::{NoteArg, Span};
use text::{Text, text};

/// One of the three locks `a`, `b` and `c`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct LockName(u8);

impl LockName {
    const ALL: [char; 3] = ['a', 'b', 'c'];

    /// # Errors
    /// Returns a message that lists the lock names.
    pub fn parse(text: &str) -> Result<LockName, Text> {
        let index = LockName::ALL.iter().position(|letter| text.len() == 1 && text.starts_with(*letter));
        index.map(|index| LockName(index as u8)).ok_or_else(|| text!("unknown lock `{text}`; expected `a`, `b` or `c`"))
    }

    /// Returns the lock's index.
    pub fn number(self) -> u64 {
        u64::from(self.0)
    }
}

text::inspect_as_display!(LockName);

impl From<LockName> for NoteArg {
    fn from(name: LockName) -> NoteArg {
        Text::verbatim(name.to_string()).into()
    }
}

impl fmt::Display for LockName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", LockName::ALL[usize::from(self.0)])
    }
}

/// One atomic step of a thread.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Instruction {
    /// Acquires the lock, blocking until `timeout` or forever.
    Lock {
        lock: LockName,
        timeout: Option<Span>,
    },
    /// Acquires the lock if it is free; otherwise skips the critical section.
    Try {
        lock: LockName,
    },
    Unlock {
        lock: LockName,
    },
    /// Loads the shared variable into the thread's register.
    Load,
    /// Stores the register plus one into the shared variable.
    Store,
    /// Computes for this long without touching shared memory.
    Work(Span),
    /// Marks the state that a dead owner left as repaired (`pthread_mutex_consistent`).
    Consistent {
        lock: LockName,
    },
}

impl Instruction {
    /// Returns the lock that this instruction tries to acquire, if any.
    pub fn acquires(self) -> Option<LockName> {
        match self {
            Instruction::Lock { lock, .. } | Instruction::Try { lock } => Some(lock),
            _ => None,
        }
    }
}

impl fmt::Display for Instruction {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Instruction::Lock { lock, timeout: None } => write!(f, "lock {lock}"),
            Instruction::Lock { lock, timeout: Some(span) } => write!(f, "lock {lock} for {span}"),
            Instruction::Try { lock } => write!(f, "try {lock}"),
            Instruction::Unlock { lock } => write!(f, "unlock {lock}"),
            Instruction::Load => f.write_str("r = x"),
            Instruction::Store => f.write_str("x = r + 1"),
            Instruction::Work(span) => write!(f, "work {span}"),
            Instruction::Consistent { lock } => write!(f, "consistent {lock}"),
        }
    }
}

/// Parses statements separated by semicolons. `add` expands to a load and a store, so it is not atomic.
///
/// # Errors
/// Returns a message that lists the accepted statements.
pub fn parse_program(text: &str) -> Result<Vec<Instruction>, Text> {
    let mut instructions = Vec::new();
    for statement in text.split(';') {
        let words: Vec<&str> = statement.split_whitespace().collect();
        match words[..] {
            ["lock", lock] => instructions.push(Instruction::Lock { lock: LockName::parse(lock)?, timeout: None }),
            ["lock", lock, "for", span] => {
                instructions.push(Instruction::Lock { lock: LockName::parse(lock)?, timeout: Some(parse_span(span)?) });
            }
            ["try", lock] => instructions.push(Instruction::Try { lock: LockName::parse(lock)? }),
            ["unlock", lock] => instructions.push(Instruction::Unlock { lock: LockName::parse(lock)? }),
            ["consistent", lock] => instructions.push(Instruction::Consistent { lock: LockName::parse(lock)? }),
            ["add"] => instructions.extend([Instruction::Load, Instruction::Store]),
            ["work", span] => instructions.push(Instruction::Work(parse_span(span)?)),
            _ => {
                return Err(text!(
                    "unknown statement `{statement}`; expected `lock a`, `lock a for 50ms`, `try a`, `unlock a`, `add`, \
                     `work 10ms` or `consistent a`, separated by semicolons",
                    statement = statement.trim()
                ));
            }
        }
    }
    Ok(instructions)
}

fn parse_span(text: &str) -> Result<Span, Text> {
    Span::parse(text)
        .filter(|span| *span > Span::ZERO)
        .ok_or_else(|| text!("invalid duration `{text}`; expected a positive one such as `10ms`"))
}

/// The inverse of [`parse_program`].
pub fn write_program(instructions: &[Instruction], f: &mut fmt::Formatter<'_>) -> fmt::Result {
    let statements = instructions.iter().filter(|instruction| **instruction != Instruction::Store);
    for (index, instruction) in statements.enumerate() {
        let separator = if index == 0 { "" } else { "; " };
        match instruction {
            Instruction::Load => write!(f, "{separator}add")?,
            instruction => write!(f, "{separator}{instruction}")?,
        }
    }
    Ok(())
}
