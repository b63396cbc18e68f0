//! Which marks are news: what was reached before is reached again and again, until something is done to the cluster.

use crate::{Mark, MarkKind};

/// One for each mark, in their order.
pub fn news(marks: &[Mark]) -> Vec<bool> {
    let mut known: Vec<String> = Vec::new();
    let mut news = Vec::with_capacity(marks.len());
    for mark in marks {
        let words = without_numbers(&mark.words);
        let again = mark.kind == MarkKind::Milestone && known.contains(&words);
        match mark.kind {
            MarkKind::Milestone if !again => known.push(words),
            MarkKind::Fault => known.clear(),
            MarkKind::Milestone | MarkKind::Violation | MarkKind::Say => {}
        }
        news.push(!again);
    }
    news
}

/// Removes the digits after the node's name, so that `n1: committed 2` counts as a repeat of `n1: committed 1`.
fn without_numbers(words: &str) -> String {
    let (node, rest) = words.split_at(words.find(|char: char| !char.is_ascii_alphanumeric()).unwrap_or(words.len()));
    node.chars().chain(rest.chars().filter(|char| !char.is_ascii_digit())).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::frame::Position;

    #[test]
    fn what_is_reached_again_is_no_news_before_the_next_fault() {
        let mark = |kind, words: &'static str| Mark { at: Position::default(), words: words.into(), kind };
        let reached = |words| mark(MarkKind::Milestone, words);
        let marks = [
            reached("n1 leads"),
            reached("n1 commits"),
            reached("n1 commits"),
            mark(MarkKind::Say, "look"),
            reached("n1 commits"),
            mark(MarkKind::Fault, "crash n1"),
            mark(MarkKind::Fault, "heal"),
            reached("n1 commits"),
        ];
        assert_eq!(news(&marks), [true, true, false, true, false, true, true, true]);
        let numbered = ["n1: committed 1:9", "n1: committed 1:10", "n2: committed 1:10"].map(reached);
        assert_eq!(news(&numbered), [true, false, true]);
    }
}
