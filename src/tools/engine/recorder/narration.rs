//! The narration: protocol notes, executed commands, captions and violations as one sequence of sentences.

use std::collections::VecDeque;

use sim::ChunkedLog;
use sim::{NoteArg, Span, Time, Topology};
use text::{Text, text};
use worker_api::{MarkKind, Sentence, SentenceKind};

use crate::action_text::describe_line;
use crate::recorder::StoredMark;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Note {
    pub at: Time,
    pub template: &'static str,
    pub args: Vec<NoteArg>,
    /// The number of marks recorded before the note.
    mark_index: u64,
    /// Whether the note results from the command being executed. That command's mark is recorded only afterwards.
    follows_command: bool,
}

/// The newest notes, oldest first.
#[derive(Clone, Debug, Default)]
pub struct Notes(VecDeque<Note>);

const MAX_NOTES: usize = 24;
/// The number of newest marks that are searched for commands, captions and violations.
const MAX_MARKS_SCANNED: u64 = 64;

impl Notes {
    /// Like `push`, but replaces the previous note if it has the same template.
    pub fn push_routine(
        &mut self,
        at: Time,
        template: &'static str,
        args: Vec<NoteArg>,
        marks: &ChunkedLog<StoredMark>,
    ) {
        if self.0.back().is_some_and(|last| last.template == template) {
            self.0.pop_back();
        }
        self.push(at, template, args, marks, false);
    }

    pub fn push(
        &mut self,
        at: Time,
        template: &'static str,
        args: Vec<NoteArg>,
        marks: &ChunkedLog<StoredMark>,
        follows_command: bool,
    ) {
        if self.0.len() == MAX_NOTES {
            self.0.pop_front();
        }
        self.0.push_back(Note { at, template, args, mark_index: marks.next_index(), follows_command });
    }

    pub fn newest_time(&self) -> Option<Time> {
        self.0.back().map(|note| note.at)
    }

    /// Returns the newest sentences, oldest first.
    pub fn narration(
        &self,
        marks: &ChunkedLog<StoredMark>,
        max_sentences: usize,
        topology: &Topology,
        fill_template: &dyn Fn(&'static str, &[NoteArg]) -> Text,
    ) -> Vec<Sentence> {
        let mut all: Vec<((u64, u8), SentenceGroup)> = Vec::new();
        for (index, mark) in marks.iter_from(marks.next_index().saturating_sub(MAX_MARKS_SCANNED)) {
            let StoredMark::Other(mark) = mark else { continue };
            let kind = match mark.kind {
                MarkKind::Caption => SentenceKind::Caption,
                MarkKind::Fault => SentenceKind::Command,
                MarkKind::Violation => SentenceKind::Violation,
                MarkKind::Milestone => continue,
            };
            let text =
                if kind == SentenceKind::Command { describe_line(&mark.text, topology) } else { mark.text.clone() };
            all.push(((index, 1), SentenceGroup::Mark(Sentence { at: mark.at.time, text, kind })));
        }
        for note in &self.0 {
            // Place a note that results from a command after that command.
            let mut later_marks = marks.iter_from(note.mark_index);
            let line = if note.follows_command {
                later_marks.find(|(_, mark)| matches!(mark, StoredMark::Other(mark) if mark.kind == MarkKind::Fault))
            } else {
                None
            };
            all.push((line.map_or((note.mark_index, 0), |(line, _)| (line, 2)), SentenceGroup::Notes(vec![note])));
        }
        all.sort_by_key(|(index, _)| *index);
        let mut groups: Vec<SentenceGroup> = Vec::new();
        for (_, next) in all {
            match (next, groups.last_mut()) {
                (SentenceGroup::Notes(next), Some(SentenceGroup::Notes(notes))) if can_merge(notes, next[0]) => {
                    notes.extend(next)
                }
                (next, _) => groups.push(next),
            }
        }
        groups.drain(..groups.len().saturating_sub(max_sentences));
        groups.into_iter().map(|groups| groups.sentence(fill_template)).collect()
    }
}

/// The source of one sentence.
enum SentenceGroup<'n> {
    Mark(Sentence),
    /// Notes that differ in only one node.
    Notes(Vec<&'n Note>),
}

impl SentenceGroup<'_> {
    fn sentence(self, fill_template: &dyn Fn(&'static str, &[NoteArg]) -> Text) -> Sentence {
        let notes = match self {
            SentenceGroup::Mark(sentence) => return sentence,
            SentenceGroup::Notes(notes) => notes,
        };
        let first = notes[0];
        let mut text = fill_template(first.template, &first.args);
        if notes.len() > 1 {
            let node = |note: &&Note| {
                differing_node_arg(first, note).map(|index| fill_template("{0}", &note.args[index..=index]))
            };
            text = text!("{text} (same for {nodes})", nodes = Text::list(notes[1..].iter().filter_map(node)));
        }
        Sentence { at: first.at, text, kind: SentenceKind::Note }
    }
}

/// Only notes within this time of the first one are merged.
const MERGE_WINDOW: Span = Span::millis(20);

/// Whether `note` says the same as `notes` about one more node.
fn can_merge(notes: &[&Note], note: &Note) -> bool {
    let index = differing_node_arg(notes[0], note);
    index.is_some()
        && note.at.since(notes[0].at) <= MERGE_WINDOW
        && notes[1..].iter().all(|other| differing_node_arg(notes[0], other) == index && other.args != note.args)
}

/// The index of the only argument in which two notes differ, if that argument is a node.
fn differing_node_arg(one: &Note, other: &Note) -> Option<usize> {
    if one.template != other.template {
        return None;
    }
    let mut differences = one.args.iter().zip(&other.args).enumerate().filter(|(_, (one, other))| one != other);
    let (index, pair) = differences.next()?;
    (matches!(pair, (NoteArg::Node(_), NoteArg::Node(_))) && differences.next().is_none()).then_some(index)
}

#[cfg(test)]
mod tests {
    use sim::NodeId;
    use worker_api::Mark;
    use worker_api::frame::Position;

    use super::*;

    #[test]
    fn notes_that_differ_in_one_node_merge_into_one_sentence() {
        let (mut notes, mut marks) = (Notes::default(), ChunkedLog::default());
        let follows = |at, follower: u16, leader: u16| {
            (Time(at), "{0} follows {1}", vec![NoteArg::Node(NodeId(follower)), NoteArg::Node(NodeId(leader))])
        };
        let mut push = |(at, template, args), marks: &ChunkedLog<StoredMark>| {
            notes.push(Time::clone(&at), template, args, marks, false)
        };
        push(follows(100, 1, 5), &marks);
        push(follows(101, 2, 5), &marks);
        push(follows(102, 2, 5), &marks);
        push(follows(103, 3, 5), &marks);
        push(follows(104, 3, 4), &marks);
        let at = Position::at(Time(105));
        marks.push(StoredMark::Other(Box::new(Mark {
            at,
            text: "look".into(),
            kind: MarkKind::Caption,
            repeat_key: 0,
        })));
        push(follows(106, 1, 4), &marks);
        push(follows(107, 2, 4), &marks);
        push(follows(108, 3, 4), &marks);
        push((Time(109), "{0} leads", vec![NoteArg::Node(NodeId(4))]), &marks);
        push(follows(110 + MERGE_WINDOW.0, 5, 4), &marks);
        let fill_template = |template: &'static str, args: &[NoteArg]| {
            Text::data(args.iter().enumerate().fold(template.to_owned(), |text, (index, arg)| match arg {
                NoteArg::Node(id) => text.replace(&format!("{{{index}}}"), &format!("n{}", id.0)),
                _ => text,
            }))
        };
        let groups: Vec<Text> = notes
            .narration(&marks, 9, &Topology::default(), &fill_template)
            .into_iter()
            .map(|sentence| sentence.text)
            .collect();
        assert_eq!(
            groups,
            [
                "n1 follows n5 (same for n2)",
                "n2 follows n5 (same for n3)",
                "n3 follows n4",
                "look",
                "n1 follows n4 (same for n2, n3)",
                "n4 leads",
                "n5 follows n4",
            ]
        );
    }
}
