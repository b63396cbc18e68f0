//! Parses the `zone` and `rtt` lines of a script.

use sim::{Span, Topology};
use text::{Diagnostic, text};

use super::{KEYWORDS, Token};
use crate::command::{NodeSelector, VERBS};
use crate::lexer::{Lexer, example};

/// `zone a n1 n2`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ZoneLine {
    pub name: Token,
    pub nodes: Vec<Token>,
}

/// `rtt a b 30ms`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RttLine {
    pub zones: [Token; 2],
    pub rtt: Span,
}

const MAX_NAME_CHARS: usize = 32;

/// Words that have a meaning where a zone's name can stand, besides the first words of lines.
const RESERVED_WORDS: &[&str] =
    &["all", "leader", "no", "kept", "lost", "within", "off", "power", "torn", "before", "rate"];

impl ZoneLine {
    /// Parses the words after `zone`.
    pub(crate) fn parse(line: &mut Lexer<'_>, number: u32) -> Result<ZoneLine, Diagnostic> {
        let word = line.word("a zone name").map_err(|error| Diagnostic { hint: example("zone a n1 n2"), ..error })?;
        let name = Token::name(word, number);
        check_zone_name(&name.text).map_err(|error| name.locate(error))?;
        let mut nodes = Vec::new();
        while !line.is_at_end() {
            nodes.push(Token::name(line.word("")?, number));
        }
        Ok(ZoneLine { name, nodes })
    }
}

impl RttLine {
    /// Parses the words after `rtt`.
    pub(crate) fn parse(line: &mut Lexer<'_>, number: u32) -> Result<RttLine, Diagnostic> {
        let with_example = |error| Diagnostic { hint: example("rtt a b 30ms"), ..error };
        let mut zone = || match line.word("a zone name") {
            Ok(word) if word.text.starts_with(char::is_alphabetic) => Ok(Token::name(word, number)),
            Ok(word) => {
                Err(line.error_at(word, text!("`rtt` takes two zones and a duration"), example("rtt a b 30ms")))
            }
            Err(error) => Err(with_example(error)),
        };
        let zones = [zone()?, zone()?];
        let Some(word) = line.peek() else {
            return Err(line.error_at_end(text!("`rtt` takes two zones and a duration"), example("rtt a b 30ms")));
        };
        let rtt = line.span("a duration, such as 200ms")?;
        let (from, to) = (Topology::MIN_RTT, Topology::MAX_RTT);
        if !(from..=to).contains(&rtt) {
            let message = text!("a round-trip time must be from {from} to {to}");
            return Err(line.error_at(word, message, example("rtt a b 30ms")));
        }
        Ok(RttLine { zones, rtt })
    }
}

/// Whether a zone can have this name, unless it is a role of the system.
pub fn is_zone_name(name: &str) -> bool {
    check_zone_name(&name.to_ascii_lowercase()).is_ok()
}

fn check_zone_name(name: &str) -> Result<(), Diagnostic> {
    let is_reserved =
        KEYWORDS.iter().chain(RESERVED_WORDS).chain(VERBS.iter().map(|(verb, _)| verb)).any(|word| *word == name);
    let is_well_formed = name.starts_with(|char: char| char.is_ascii_alphabetic())
        && NodeSelector::is_well_formed(name)
        && name.len() <= MAX_NAME_CHARS;
    let shown = text::Text::verbatim(name);
    if NodeSelector::looks_like_node(name) {
        Err(Diagnostic::new(text!("the zone name `{shown}` looks like a node"), example("zone a n1 n2")))
    } else if is_reserved {
        Err(Diagnostic::new(text!("`{shown}` is a keyword and cannot name a zone"), example("zone a n1 n2")))
    } else if !is_well_formed {
        Err(Diagnostic::new(
            text!("invalid zone name `{shown}`"),
            text!("start with a letter, and use at most {max} letters, digits and `-_.`", max = MAX_NAME_CHARS),
        ))
    } else {
        Ok(())
    }
}
