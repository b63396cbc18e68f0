//! Compiles a chapter: Markdown with `figure` and `predict` blocks. `docs/tasks/teaching.md` has the format.

mod figure;
mod prediction;

use engine::system::Systems;
use pulldown_cmark::{CodeBlockKind, Event, HeadingLevel, Tag, TagEnd};
use text::{Text, text};
use worker_api::course::{Block, Chapter};
use worker_api::{Diagnostic, MAX_SCRIPT_BYTES, normalize_line_ends};

use self::figure::FigureSource;
use self::prediction::PredictionSource;
use crate::markdown;

/// A parsed chapter, whose scripts have not been played.
#[derive(Clone, Debug, Default)]
pub struct ChapterSource {
    pub title: String,
    /// The first paragraph, as plain text.
    pub description: String,
    /// Each with its first line.
    parts: Vec<(u32, Part)>,
}

#[derive(Clone, Debug)]
enum Part {
    /// A new one starts at each `##` heading.
    Prose {
        html: String,
        has_heading: bool,
    },
    Figure(FigureSource),
    Prediction(PredictionSource),
    Pause,
}

impl Part {
    /// What a translation must have in the same place.
    fn outline(&self) -> Text {
        match self {
            Part::Prose { has_heading: true, .. } => text!("a heading"),
            Part::Prose { .. } => text!("a paragraph"),
            Part::Figure(figure) => text!("the figure `{name}`", name = Text::verbatim(&figure.name)),
            Part::Prediction(_) => text!("a prediction"),
            Part::Pause => text!("a step (`---`)"),
        }
    }
}

impl ChapterSource {
    /// # Errors
    /// The first error in the structure, with its line.
    pub fn parse(text: &str) -> Result<ChapterSource, Diagnostic> {
        if text.len() > MAX_SCRIPT_BYTES {
            return Err(Diagnostic::new(text!("the chapter is larger than 1 MiB"), ""));
        }
        let text = normalize_line_ends(text);
        let mut chapter = ChapterSource::default();
        let mut prose: Option<(u32, Vec<Event<'_>>)> = None;
        for (line, element) in top_level_elements(&text) {
            let fence: Vec<&str> = match &element[0] {
                Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(info))) => info.split_whitespace().collect(),
                _ => Vec::new(),
            };
            let part = match (&element[0], fence.as_slice()) {
                (Event::Start(Tag::Heading { level: HeadingLevel::H1, .. }), _) if chapter.title.is_empty() => {
                    chapter.title = plain_text(&element);
                    continue;
                }
                (Event::Rule, _) => Part::Pause,
                (_, ["figure", name @ ..]) => Part::Figure(FigureSource::parse(name, &plain_text(&element), line)?),
                (_, ["predict"]) => Part::Prediction(PredictionSource::parse(&plain_text(&element), line)?),
                (first, _) => {
                    if is_section_heading(first) {
                        chapter.push_prose(prose.take());
                    } else if matches!(first, Event::Start(Tag::Paragraph)) && chapter.description.is_empty() {
                        chapter.description = plain_text(&element);
                    }
                    prose.get_or_insert_with(|| (line, Vec::new())).1.extend(element.iter().cloned());
                    continue;
                }
            };
            chapter.push_prose(prose.take());
            chapter.parts.push((line, part));
        }
        chapter.push_prose(prose);
        if chapter.title.is_empty() {
            return Err(Diagnostic::new(text!("the chapter has no title"), text!("start it with `# Title`")).at(1, 1));
        }
        Ok(chapter)
    }

    fn push_prose(&mut self, prose: Option<(u32, Vec<Event<'_>>)>) {
        if let Some((line, events)) = prose {
            let has_heading = events.first().is_some_and(is_section_heading);
            self.parts.push((line, Part::Prose { html: markdown::render(events), has_heading }));
        }
    }

    /// Whether this looks like a translation: it has figures, and none of them has a script.
    pub fn lacks_scripts(&self) -> bool {
        self.figures().next().is_some() && self.figures().all(|figure| !figure.has_script())
    }

    fn figures(&self) -> impl Iterator<Item = &FigureSource> {
        self.parts.iter().filter_map(|(_, part)| if let Part::Figure(figure) = part { Some(figure) } else { None })
    }

    /// Completes this translation with the scripts and expectations of its original.
    ///
    /// # Errors
    /// The first place, in the translation, where the two differ in structure.
    pub fn translating(mut self, original: &ChapterSource) -> Result<ChapterSource, Diagnostic> {
        let last_line = self.parts.last().map_or(1, |(line, _)| *line);
        for index in 0..self.parts.len().max(original.parts.len()) {
            let (ours, theirs) = (self.parts.get_mut(index), original.parts.get(index));
            let outline =
                |part: Option<&(u32, Part)>| part.map_or_else(|| text!("no more content"), |(_, part)| part.outline());
            let (found, expected) = (outline(ours.as_deref()), outline(theirs));
            let line = ours.as_ref().map_or(last_line, |(line, _)| *line);
            match (ours, theirs) {
                _ if found != expected => {
                    let message = text!("the translation has {found} where the original has {expected}");
                    let hint = text!("see line {line} of the original", line = theirs.map_or(0, |(line, _)| *line));
                    return Err(
                        Diagnostic::new(message, if theirs.is_some() { hint } else { Text::default() }).at(line, 1)
                    );
                }
                (Some((_, Part::Figure(ours))), Some((_, Part::Figure(theirs)))) => {
                    ours.adopt_script(theirs).map_err(|error| error.at(line, 1))?;
                }
                (Some((_, Part::Prediction(ours))), Some((_, Part::Prediction(theirs)))) => {
                    ours.adopt_expectations(theirs).map_err(|error| error.at(line, 1))?;
                }
                _ => {}
            }
        }
        Ok(self)
    }

    /// Plays every figure, and checks its expectations and its predictions.
    ///
    /// # Errors
    /// The first invalid script, failed expectation or wrongly marked choice, with its line.
    pub fn compile(&self, systems: Systems) -> Result<Chapter, Diagnostic> {
        let summary = self.parts.len().checked_sub(1).filter(|last| *last > 1);
        let (mut blocks, mut latest) = (Vec::new(), None);
        for (index, (line, part)) in self.parts.iter().enumerate() {
            blocks.push(match part {
                Part::Prose { html, has_heading: true } if Some(index) == summary => {
                    Block::Summary { html: html.clone() }
                }
                Part::Prose { html, .. } => Block::Prose { html: html.clone() },
                Part::Pause => Block::Pause,
                Part::Figure(source) => {
                    if blocks.iter().any(|block| matches!(block, Block::Figure(other) if other.name == source.name)) {
                        let message = text!("two figures are named `{name}`", name = Text::verbatim(&source.name));
                        return Err(Diagnostic::new(message, text!("rename one of them")).at(*line, 1));
                    }
                    let (figure, playback) = source.play(systems)?;
                    latest = Some((source, playback));
                    Block::Figure(figure)
                }
                Part::Prediction(prediction) => {
                    let Some((figure, playback)) = &latest else {
                        let message = text!("this prediction has no figure");
                        return Err(Diagnostic::new(message, text!("put a `figure` block before it")).at(*line, 1));
                    };
                    Block::Prediction(prediction.check(figure, playback)?)
                }
            });
        }
        Ok(Chapter { title: self.title.clone(), blocks })
    }
}

/// The paragraphs, lists, code blocks and so on, each with its first line and at least one event.
fn top_level_elements(text: &str) -> Vec<(u32, Vec<Event<'_>>)> {
    let mut elements: Vec<(u32, Vec<Event<'_>>)> = Vec::new();
    let (mut depth, mut line, mut counted) = (0, 1, 0);
    for (event, range) in markdown::parser(text).into_offset_iter() {
        if depth == 0 {
            line += text.get(counted..range.start).unwrap_or_default().matches('\n').count() as u32;
            counted = range.start;
            elements.push((line, Vec::new()));
        }
        depth += i32::from(matches!(event, Event::Start(_))) - i32::from(matches!(event, Event::End(_)));
        if let Some((_, events)) = elements.last_mut() {
            events.push(event);
        }
    }
    elements
}

fn is_section_heading(event: &Event<'_>) -> bool {
    matches!(event, Event::Start(Tag::Heading { level: HeadingLevel::H2, .. }))
}

fn plain_text(events: &[Event<'_>]) -> String {
    let mut events = events.to_vec();
    markdown::drop_breaks_in_chinese(&mut events);
    let mut text = String::new();
    for event in &events {
        match event {
            Event::Text(part) | Event::Code(part) | Event::InlineHtml(part) => text.push_str(part),
            Event::SoftBreak | Event::HardBreak | Event::End(TagEnd::Item) => text.push(' '),
            _ => {}
        }
    }
    text
}
