//! The output of `etcdctl member list`: plain, as a table, or as JSON.

use text::text;
use worker_api::import::ImportError;

use crate::setting::{Place, Setting};
use crate::syntax::Source;
use crate::syntax::tree::Node;

/// The keys of the rows. Their values are `NAME=PEER_URL`, where a member that has never started has no name.
pub const VOTER: &str = "member list";
pub const LEARNER: &str = "learner member";

fn member(place: Place, name: &str, url: &str, is_learner: bool) -> Setting {
    Setting::new(place, if is_learner { LEARNER } else { VOTER }, &format!("{name}={url}"))
}

/// The columns are ID, status, name, peer URLs, client URLs and, since etcd 3.4, whether it is a learner.
fn row(line: &str, place: Place) -> Option<Setting> {
    let line = line.trim();
    let separator = if line.starts_with(['|', '│']) { &line[..line.chars().next()?.len_utf8()] } else { ", " };
    let columns: Vec<&str> = line.trim_start_matches(separator).split(separator).map(str::trim).take(6).collect();
    let [id, "started" | "unstarted", name, urls, ..] = columns[..] else { return None };
    u64::from_str_radix(id, 16).ok()?;
    Some(member(place, name, urls.split(',').next()?, columns.get(5) == Some(&"true")))
}

pub fn is_member_list(text: &str) -> bool {
    text.lines().any(|line| row(line, Place::default()).is_some())
}

/// Whether a line is a comment, the table's frame or heading, or the command above it.
pub fn is_decoration(line: &str) -> bool {
    !line.contains(char::is_alphanumeric)
        || line.starts_with('#')
        || line.contains("STATUS")
        || line.contains("member list")
}

/// Skips the table's frame, and the command above it.
///
/// # Errors
/// A line starts with a member's ID, but is no row.
pub fn from_text(source: &Source) -> Result<Vec<Setting>, ImportError> {
    const MIN_ID_DIGITS: usize = 10;
    let mut members = Vec::new();
    for (line, number) in source.text.lines().zip(1..) {
        let place = source.at(number, 1);
        let id = line.trim_start_matches(['|', '│', ' ']).bytes().take_while(u8::is_ascii_hexdigit);
        match row(line, place) {
            Some(member) => members.push(member),
            None if id.count() >= MIN_ID_DIGITS => {
                let hint = text!("import the output of `etcdctl member list` unchanged");
                return Err(place.error(text!("invalid row in the list of members"), hint));
            }
            None => {}
        }
    }
    Ok(members)
}

/// Empty for other JSON.
pub fn from_json(root: &Node) -> Vec<Setting> {
    let convert = |node: &Node| {
        let url = node.get("peerURLs")?.items().first()?;
        Some(member(url.place, node.text_at(&["name"]), url.text(), node.text_at(&["isLearner"]) == "true"))
    };
    root.get("members").map_or(&[][..], Node::items).iter().filter_map(convert).collect()
}
