//! One setting of a configuration file, and the types of its value.

use sim::Span;
use text::{Diagnostic, Text, text};
use worker_api::import::{ImportError, SettingName};

/// Shown instead of a name that may be a secret.
const WITHHELD: &str = "***";

/// Lines and columns count from 1; 0 is unknown.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Place {
    pub file: u32,
    pub line: u32,
    pub column: u32,
}

impl Place {
    pub fn error(self, message: Text, hint: Text) -> ImportError {
        let diagnostic = Diagnostic::new(message, hint).at(self.line, self.column);
        ImportError { file: self.file, diagnostic, is_unknown_kind: false }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Setting {
    pub place: Place,
    /// As written, such as `--pre-vote` or `ETCD_PRE_VOTE`.
    pub name: String,
    /// The same for every spelling of the name, in lower case.
    pub key: String,
    pub value: String,
}

impl Setting {
    pub fn new(place: Place, name: &str, value: &str) -> Setting {
        Setting { place, name: name.to_owned(), key: name.to_ascii_lowercase(), value: value.trim().to_owned() }
    }

    pub fn with_key(&self, key: &str) -> Setting {
        Setting { key: key.to_ascii_lowercase(), ..self.clone() }
    }

    /// Returns a copy that no look-up finds, so that it is listed as ignored.
    pub fn overridden(&self) -> Setting {
        Setting { key: String::new(), ..self.clone() }
    }

    /// The name and place for the report. A stray password can be parsed as a name, so only plausible names are kept.
    pub fn listed(&self) -> SettingName {
        let name = if is_plausible_name(&self.name) { &self.name } else { WITHHELD };
        SettingName { file: self.place.file, line: self.place.line, name: name.to_owned() }
    }

    pub fn label(&self) -> Text {
        Text::verbatim(self.listed().name)
    }

    pub fn is_placeholder(&self) -> bool {
        is_placeholder(&self.value)
    }

    pub fn integer(&self) -> Result<i64, ImportError> {
        self.value.parse().map_err(|_| self.invalid(text!("write a whole number, without a unit or separators")))
    }

    /// Accepts the spellings of Go's `strconv.ParseBool` and of YAML 1.1.
    pub fn boolean(&self) -> Result<bool, ImportError> {
        match self.value.to_ascii_lowercase().as_str() {
            "true" | "t" | "1" | "yes" | "y" | "on" => Ok(true),
            "false" | "f" | "0" | "no" | "n" | "off" => Ok(false),
            _ => Err(self.invalid(text!("write true or false"))),
        }
    }

    /// A duration in the syntax of Go's `time.ParseDuration`.
    pub fn duration(&self) -> Result<Span, ImportError> {
        parse_duration(&self.value).ok_or_else(|| self.invalid(text!("write a duration such as 500ms, 10s or 1m30s")))
    }

    /// The value is not quoted, because a secret may have been pasted into the wrong place.
    pub fn invalid(&self, hint: Text) -> ImportError {
        self.place.error(text!("invalid value for {name}", name = self.label()), hint)
    }
}

/// Whether a template engine or a shell has yet to fill in part of the text.
pub fn is_placeholder(text: &str) -> bool {
    text.contains(['$', '`', '<', '%']) || text.contains("{{")
}

fn parse_duration(text: &str) -> Option<Span> {
    if text == "0" {
        return Some(Span::ZERO);
    }
    let (mut rest, mut micros) = (text, 0_u64);
    loop {
        let unit = rest.find(char::is_alphabetic)?;
        let end = rest[unit..].find(|char: char| !char.is_alphabetic()).map_or(rest.len(), |length| unit + length);
        let part = if &rest[unit..end] == "m" { format!("{}min", &rest[..unit]) } else { rest[..end].to_owned() };
        micros = micros.checked_add(Span::parse(&part)?.0)?;
        rest = &rest[end..];
        if rest.is_empty() {
            return Some(Span(micros));
        }
    }
}

/// Whether a name consists of words, as opposed to a key, a token or a URL.
pub fn is_plausible_name(name: &str) -> bool {
    let is_word = |word: &str| {
        let count = |is: fn(&u8) -> bool| word.bytes().filter(is).count();
        let changes = |is: fn(&[u8]) -> bool| word.as_bytes().windows(2).filter(|pair| is(pair)).count();
        let (letters, digits) = (count(u8::is_ascii_alphabetic), count(u8::is_ascii_digit));
        let humps = changes(|pair| pair[0].is_ascii_lowercase() && pair[1].is_ascii_uppercase());
        let digit_edges = changes(|pair| pair[0].is_ascii_digit() != pair[1].is_ascii_digit());
        letters + digits == word.len()
            && word.len() <= if humps == 0 { 20 } else { 40 }
            && humps <= word.len() / 5 + 1
            && (digits == 0 || digits <= 3 && letters <= 4 && digit_edges <= 2)
    };
    (1..=100).contains(&name.len()) && name.split(['.', '_', '-', ' ']).all(is_word)
}
