//! Finds the nodes among the arguments of a client command, whose syntax only the system knows.

use text::Text;

/// A command with more words that could name a node is taken as written, because each costs a parse.
const MAX_CANDIDATES: usize = 32;

/// The node that a word names when it is used as a node argument.
pub(super) enum Meaning {
    Node(String),
    /// A role such as `leader`, whose node is known only when the command runs.
    MovingRole,
}

/// Returns the positions of the words that must be replaced by a node's name for `parse` to accept `text`. A word stays
/// wherever `parse` accepts it, so `leader` is a node in `use leader` and a value in `put x leader`. Words are separated
/// by single spaces, and `meaning` gets them in lower case.
///
/// # Errors
/// The error of `text` as written, if replacing the words does not help.
pub(super) fn node_positions(
    text: &str,
    meaning: &dyn Fn(&str) -> Option<Meaning>,
    parse: &dyn Fn(&str) -> Result<(), Text>,
) -> Result<Vec<usize>, Text> {
    let Err(error) = parse(text) else { return Ok(Vec::new()) };
    let written: Vec<&str> = text.split(' ').collect();
    let lowercase: Vec<String> = written.iter().map(|word| word.to_ascii_lowercase()).collect();
    let candidates: Vec<_> = lowercase.iter().enumerate().filter_map(|(at, word)| Some((at, meaning(word)?))).collect();
    if candidates.len() > MAX_CANDIDATES {
        return Err(error);
    }
    // A moving role is tried as a server that the command does not mention, since a list may not repeat one.
    let mut unused = (1..=MAX_CANDIDATES).map(|number| format!("n{number}")).filter(|name| !lowercase.contains(name));
    let mut words: Vec<String> = written.iter().map(|word| (*word).to_owned()).collect();
    let mut positions = Vec::new();
    for (at, meaning) in candidates {
        words[at] = match meaning {
            Meaning::Node(name) => name,
            Meaning::MovingRole => unused.next().unwrap_or_default(),
        };
        positions.push(at);
    }
    parse(&words.join(" ")).map_err(|_| error)?;
    positions.retain(|&at| {
        let name = std::mem::replace(&mut words[at], written[at].to_owned());
        let is_needed = parse(&words.join(" ")).is_err();
        if is_needed {
            words[at] = name;
        }
        is_needed
    });
    Ok(positions)
}
