//! The spelling of requests, after `zkCli.sh`.

use std::fmt::{self, Write as _};

use machines::Bytes;
use machines::key_value::Word;
use text::{Text, text};
use zab::Zxid;

use super::{Acl, AclEntry, CreateMode, Data, MAX_TTL_MS, Request, validate_path};
use crate::watches::{WatchMode, WatcherType};
use sim::Omissible;

const WATCH_MODES: &[(&str, WatchMode)] = &[
    ("data", WatchMode::Data),
    ("exists", WatchMode::Exist),
    ("children", WatchMode::Children),
    ("persistent", WatchMode::Persistent),
    ("recursive", WatchMode::Recursive),
];

const WATCHER_TYPES: &[(&str, WatcherType)] = &[
    ("data", WatcherType::Data),
    ("children", WatcherType::Children),
    ("persistent", WatcherType::Persistent),
    ("recursive", WatcherType::Recursive),
    ("any", WatcherType::Any),
];

/// How paths and data are spelled.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Spelling {
    /// For simulated clients and for display. The data is the rest of the line, and flags can be anywhere.
    Plain,
    /// For external clients, and lossless. Each is one word as in [`Bytes`], and flags precede the path.
    Exact,
}

fn usage() -> Text {
    text!(
        "expected `create /x 1`, `create -e -s /x/n-`, `set /x 2`, `get -w /x`, `ls /x`, `stat /x`, \
         `delete /x` or `multi create /x 1, delete /y`"
    )
}

impl Request {
    /// Parses a `zkCli.sh` command, or a `multi` of comma-separated ones.
    ///
    /// # Errors
    /// The text is not a valid command. The message lists valid ones.
    pub fn parse(text: &str) -> Result<Request, Text> {
        parse(text.trim(), Spelling::Plain)
    }

    /// Parses the spelling of [`Request::exact`].
    ///
    /// # Errors
    /// The text is not a valid request.
    pub fn parse_exact(text: &str) -> Result<Request, Text> {
        let words: Vec<&str> = text.split_whitespace().collect();
        Ok(match words[..] {
            ["closeSession"] => Request::CloseSession { session: 0 },
            ["addWatch", path] => Request::AddWatch { path: exact_path(path)?, is_recursive: true },
            ["addWatch", "-m", "PERSISTENT", path] => {
                Request::AddWatch { path: exact_path(path)?, is_recursive: false }
            }
            [verb @ ("removeWatches" | "checkWatches"), watcher_type, path] => Request::RemoveWatches {
                path: exact_path(path)?,
                watcher_type: by_name(WATCHER_TYPES, watcher_type)?,
                only_checks: verb == "checkWatches",
            },
            ["setWatches", zxid, ref watches @ ..] if watches.len().is_multiple_of(2) => {
                let watch = |pair: &[&str]| Ok((exact_path(pair[1])?, by_name(WATCH_MODES, pair[0])?));
                let watches = watches.chunks(2).map(watch).collect::<Result<_, Text>>()?;
                Request::SetWatches { last_zxid_seen: parse_zxid(zxid)?, watches }
            }
            _ => parse(text.trim(), Spelling::Exact)?,
        })
    }

    /// The lossless spelling of an external client's request.
    pub fn exact(&self) -> impl fmt::Display {
        fmt::from_fn(|f| write_request(self, Spelling::Exact, f))
    }
}

/// Parses `epoch:counter`.
///
/// # Errors
/// The word has another form.
pub fn parse_zxid(word: &str) -> Result<Zxid, Text> {
    let zxid = word.split_once(':').and_then(|(epoch, counter)| epoch.parse().ok().zip(counter.parse().ok()));
    zxid.map(|(epoch, counter)| Zxid::new(epoch, counter))
        .ok_or_else(|| text!("invalid zxid `{word}`: expected an epoch and a counter, such as `1:4`"))
}

fn by_name<T: Copy>(names: &[(&str, T)], word: &str) -> Result<T, Text> {
    names.iter().find(|(name, _)| *name == word).map(|(_, value)| *value).ok_or_else(|| {
        let known = Text::list(names.iter().map(|(name, _)| Text::verbatim(name)));
        text!("unknown watch type `{word}`: expected one of {known}")
    })
}

fn name_of<T: PartialEq>(names: &[(&'static str, T)], value: &T) -> &'static str {
    names.iter().find(|(_, known)| known == value).map_or("", |(name, _)| name)
}

fn exact_path(word: &str) -> Result<Word, Text> {
    let path = parse_string(word, Spelling::Exact)?;
    validate_path(&path, false).map(|()| path)
}

fn parse_string(word: &str, spelling: Spelling) -> Result<Word, Text> {
    if spelling == Spelling::Plain && !word.starts_with("$'") {
        return Ok(word.into());
    }
    Ok(String::from_utf8_lossy(&Bytes::parse(word)?).into())
}

fn parse(text: &str, spelling: Spelling) -> Result<Request, Text> {
    let parts = |list: &str| list.split(',').map(|part| parse_single(part, spelling)).collect::<Result<Vec<_>, Text>>();
    if let Some(list) = text.strip_prefix("multi ") {
        let parts = parts(list)?;
        if parts.iter().any(|part| part.is_read() || matches!(part, Request::SetAcl { .. })) {
            return Err(text!("a multi can only contain `create`, `set`, `delete` and `check`"));
        }
        Ok(Request::Multi(parts))
    } else if let Some(list) = text.strip_prefix("multiRead ") {
        let parts = parts(list)?;
        if !parts
            .iter()
            .all(|part| matches!(part, Request::Get { watch: false, .. } | Request::Children { watch: false, .. }))
        {
            return Err(text!("a multiRead can only contain `get` and `ls`, without watches"));
        }
        Ok(Request::MultiRead(parts))
    } else {
        parse_single(text, spelling)
    }
}

fn parse_single(text: &str, spelling: Spelling) -> Result<Request, Text> {
    let mut words = text.split_whitespace();
    let verb = words.next().unwrap_or_default();
    let (mut arguments, mut flags) = (Vec::new(), Flags::default());
    while let Some(word) = words.next() {
        match word {
            _ if spelling == Spelling::Exact && !arguments.is_empty() => arguments.push(word),
            "-s" => flags.is_sequential = true,
            "-e" => flags.set_mode(CreateMode::Ephemeral)?,
            "-c" => flags.set_mode(CreateMode::Container)?,
            "-w" => flags.watch = true,
            "-t" => flags.set_mode(CreateMode::Ttl(number(words.next())?))?,
            "-v" => flags.version = Some(number(words.next())?),
            _ if !arguments.is_empty() || !word.starts_with('-') => arguments.push(word),
            "--stat" => flags.with_stat = true,
            "--null" => flags.is_null = true,
            "--acl" => flags.acl.push(AclEntry::parse(&parse_string(words.next().unwrap_or_default(), spelling)?)?),
            other => return Err(text!("unknown flag `{other}`: {usage}", usage = usage())),
        }
    }
    let path = parse_string(arguments.first().ok_or_else(usage)?, spelling)?;
    if verb == "getEphemerals" {
        return Ok(Request::Ephemerals { prefix: path });
    }
    let Flags { is_sequential, mode, watch, version, with_stat, is_null, acl } = flags;
    validate_path(&path, is_sequential)?;
    let data = arguments[1..].join(" ");
    let data = match spelling {
        _ if is_null => Data::Null,
        Spelling::Plain => Data::parse(&data)?,
        Spelling::Exact => Bytes::parse(&data)?.into(),
    };
    let (acl, with_stat) = (Acl::new(acl), Omissible(with_stat));
    Ok(match verb {
        "create" if is_sequential && mode == Some(CreateMode::Container) => {
            return Err(text!("a container cannot be sequential"));
        }
        "create" => {
            let mode = mode.unwrap_or(CreateMode::Persistent);
            Request::Create { path, data, mode, is_sequential, acl: Omissible(acl), with_stat }
        }
        "set" => Request::Set { path, data, version },
        "delete" => Request::Delete { path, version },
        "check" => Request::Check { path, version: version.unwrap_or_default() },
        "get" => Request::Get { path, watch },
        "stat" => Request::Exists { path, watch },
        "ls" => Request::Children { path, watch, with_stat },
        "getAcl" => Request::GetAcl { path },
        "setAcl" => Request::SetAcl { path, acl, version },
        "getAllChildrenNumber" => Request::Descendants { path },
        other => return Err(text!("unknown command `{other}`: {usage}", usage = usage())),
    })
}

#[derive(Default)]
struct Flags {
    is_sequential: bool,
    mode: Option<CreateMode>,
    watch: bool,
    version: Option<u32>,
    with_stat: bool,
    is_null: bool,
    acl: Vec<AclEntry>,
}

impl Flags {
    /// Rejects the combinations that `CreateCommand.exec` rejects.
    fn set_mode(&mut self, mode: CreateMode) -> Result<(), Text> {
        if matches!(mode, CreateMode::Ttl(ttl) if !(1..=MAX_TTL_MS).contains(&ttl)) {
            return Err(text!("the TTL must be between 1 and {max} milliseconds", max = MAX_TTL_MS));
        }
        if self.mode.replace(mode).is_some_and(|other| other != mode) {
            return Err(text!("only one of `-e`, `-c` and `-t` can be given"));
        }
        Ok(())
    }
}

fn number<T: std::str::FromStr>(word: Option<&str>) -> Result<T, Text> {
    word.and_then(|word| word.parse().ok()).ok_or_else(|| text!("`-t` and `-v` must be followed by a number"))
}

impl fmt::Display for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write_request(self, Spelling::Plain, f)
    }
}

fn write_request(request: &Request, spelling: Spelling, f: &mut fmt::Formatter<'_>) -> fmt::Result {
    let word = |text: &str| match spelling {
        Spelling::Plain => text.to_owned(),
        Spelling::Exact => Bytes::from(text).in_list().to_string(),
    };
    let flag = |is_set: bool, flag| if is_set { flag } else { "" };
    let version_flag = |version: &Option<u32>| version.map_or_else(String::new, |version| format!(" -v {version}"));
    let acl_flags = |acl: &Acl| {
        acl.entries().iter().fold(String::new(), |flags, entry| flags + " --acl " + &word(&entry.to_string()))
    };
    let path_and_data = |path: &str, data: &Data| match (data, spelling) {
        (Data::Null, _) => format!("--null {}", word(path)),
        _ if data.is_empty() => word(path),
        (Data::Bytes(bytes), Spelling::Exact) => format!("{} {}", word(path), bytes.in_list()),
        _ => format!("{} {data}", word(path)),
    };
    match request {
        Request::Create { path, data, mode, is_sequential, acl, with_stat } => {
            f.write_str("create")?;
            match mode {
                CreateMode::Persistent => {}
                CreateMode::Ephemeral => f.write_str(" -e")?,
                CreateMode::Container => f.write_str(" -c")?,
                CreateMode::Ttl(ttl) => write!(f, " -t {ttl}")?,
            }
            let acl = if acl.is_default() { String::new() } else { acl_flags(&acl.0) };
            let (sequential, stat) = (flag(*is_sequential, " -s"), flag(with_stat.0, " --stat"));
            write!(f, "{sequential}{stat}{acl} {}", path_and_data(path, data))
        }
        Request::Delete { path, version } => write!(f, "delete{} {}", version_flag(version), word(path)),
        Request::Set { path, data, version } => write!(f, "set{} {}", version_flag(version), path_and_data(path, data)),
        Request::Check { path, version } => write!(f, "check -v {version} {}", word(path)),
        Request::Multi(parts) | Request::MultiRead(parts) => {
            f.write_str(if request.is_read() { "multiRead" } else { "multi" })?;
            parts.iter().enumerate().try_for_each(|(index, part)| {
                f.write_str(flag(index > 0, ","))?;
                f.write_char(' ')?;
                write_request(part, spelling, f)
            })
        }
        Request::Get { path, watch } => write!(f, "get{} {}", flag(*watch, " -w"), word(path)),
        Request::Exists { path, watch } => write!(f, "stat{} {}", flag(*watch, " -w"), word(path)),
        Request::Children { path, watch, with_stat } => {
            write!(f, "ls{}{} {}", flag(*watch, " -w"), flag(with_stat.0, " --stat"), word(path))
        }
        Request::AddWatch { path, is_recursive } => {
            write!(f, "addWatch{} {}", flag(!is_recursive, " -m PERSISTENT"), word(path))
        }
        Request::CreateSession { timeout } => write!(f, "createSession {timeout}"),
        Request::CloseSession { .. } if spelling == Spelling::Exact => f.write_str("closeSession"),
        Request::CloseSession { session } => write!(f, "closeSession {session}"),
        Request::GetAcl { path } => write!(f, "getAcl {}", word(path)),
        Request::SetAcl { path, acl, version } => {
            write!(f, "setAcl{}{} {}", version_flag(version), acl_flags(acl), word(path))
        }
        Request::Ephemerals { prefix } => write!(f, "getEphemerals {}", word(prefix)),
        Request::Descendants { path } => write!(f, "getAllChildrenNumber {}", word(path)),
        Request::RemoveWatches { path, watcher_type, only_checks } => {
            let verb = if *only_checks { "checkWatches" } else { "removeWatches" };
            write!(f, "{verb} {} {}", name_of(WATCHER_TYPES, watcher_type), word(path))
        }
        Request::SetWatches { last_zxid_seen, watches } => {
            write!(f, "setWatches {last_zxid_seen}")?;
            watches.iter().try_for_each(|(path, mode)| write!(f, " {} {}", name_of(WATCH_MODES, mode), word(path)))
        }
    }
}
