//! A `figure` block: a script, and the comment lines that control its figure.

use engine::lexer::example;
use engine::play::{self, Playback};
use engine::script::Script;
use engine::system::{RecordOptions, Systems};
use text::{Text, text};
use worker_api::course::{Figure, is_name};
use worker_api::{Diagnostic, did_you_mean};

/// The fields that have a value. All but the first become attributes of the figure.
const FIELDS: [&str; 9] = ["caption", "show", "tables", "hide", "label", "values", "button", "option", "allow"];
const FLAGS: [&str; 2] = ["autoplay", "loop"];

#[derive(Clone, Debug, Default)]
pub struct FigureSource {
    pub name: String,
    /// The line of the opening fence.
    line: u32,
    caption: String,
    /// The lines of the block. Comments are blank, so that the line numbers stay.
    script: Vec<String>,
    /// The numbers of script lines before `# Start` and `# Ask`.
    start: Option<usize>,
    ask: Option<usize>,
    buttons: Vec<String>,
    labels: Vec<String>,
    values: Vec<String>,
    attributes: Vec<(String, String)>,
}

impl FigureSource {
    /// `name` is the words after `figure`, and `line` the line that they are on.
    pub fn parse(name: &[&str], body: &str, line: u32) -> Result<FigureSource, Diagnostic> {
        let name = match name {
            [name] if is_name(name) => (*name).to_owned(),
            _ => {
                let message = text!("a figure needs a name of letters, digits and hyphens");
                return Err(Diagnostic::new(message, example("```figure lost-write")).at(line, 1));
            }
        };
        let mut figure = FigureSource { name, line, ..FigureSource::default() };
        for (raw, number) in body.lines().zip(line + 1..) {
            let comment = raw.trim().strip_prefix('#');
            if let Some(comment) = comment {
                figure.parse_comment(comment.trim()).map_err(|error| error.at(number, 1))?;
            }
            figure.script.push(if comment.is_some() { String::new() } else { raw.to_owned() });
        }
        if figure.caption.is_empty() {
            let message = text!("this figure has no caption");
            return Err(Diagnostic::new(message, example("# Caption: The primary crashes.")).at(line, 1));
        }
        Ok(figure)
    }

    fn parse_comment(&mut self, comment: &str) -> Result<(), Diagnostic> {
        let (key, value) =
            comment.split_once([':', '：']).map_or((comment, None), |(key, value)| (key, Some(value.trim())));
        let key = key.to_ascii_lowercase();
        match (key.as_str(), value) {
            ("start", None) => self.start = Some(self.script.len()),
            ("ask", None) => self.ask = Some(self.script.len()),
            ("caption", Some(value)) => self.caption = value.to_owned(),
            ("button", Some(value)) => self.buttons.push(value.to_owned()),
            ("label", Some(value)) => self.labels.push(value.to_owned()),
            ("values", Some(value)) => self.values.push(value.to_owned()),
            (flag, None) if FLAGS.contains(&flag) => self.attributes.push((key.clone(), String::new())),
            (field, Some(value)) if FIELDS.contains(&field) => self.attributes.push((key.clone(), value.to_owned())),
            (field, Some(_)) if is_name(field) => {
                let message = text!("unknown field `{field}`", field = Text::verbatim(field));
                return Err(Diagnostic::new(message, did_you_mean(field, FIELDS.into_iter())));
            }
            _ => {}
        }
        Ok(())
    }

    pub fn has_script(&self) -> bool {
        self.script.iter().any(|line| !line.trim().is_empty() && !is_say(line))
    }

    pub fn has_line(&self, wanted: &str) -> bool {
        self.script.iter().any(|line| line.split_whitespace().eq(wanted.split_whitespace()))
    }

    /// Takes everything from the original except the caption, the labels, the values and the `say` lines.
    pub fn adopt_script(&mut self, original: &FigureSource) -> Result<(), Diagnostic> {
        if self.has_script() {
            let hint = text!("keep only the caption, the buttons and the `say` lines");
            return Err(Diagnostic::new(text!("a translated figure has no script of its own"), hint));
        }
        let said =
            |figure: &FigureSource| figure.script.iter().filter(|line| is_say(line)).cloned().collect::<Vec<_>>();
        let (found, expected) = (said(self).len(), said(original).len());
        if found != expected {
            let message = text!("this figure has {found} `say` lines, and the original has {expected}");
            return Err(Diagnostic::new(message, text!("translate each of them, in order")));
        }
        let commands = |figure: &FigureSource| figure.buttons.iter().map(|button| command(button)).collect::<Vec<_>>();
        if commands(self) != commands(original) {
            let message = text!("the buttons of this figure differ from the original's");
            return Err(Diagnostic::new(message, text!("repeat each `# Button:` line, and translate only its label")));
        }
        let mut translated = said(self).into_iter();
        let mut figure = original.clone();
        figure.script.iter_mut().filter(|line| is_say(line)).zip(&mut translated).for_each(|(line, say)| *line = say);
        let buttons = self.buttons.iter().map(|button| button.replacen('：', ": ", 1)).collect();
        let labels = if self.labels.is_empty() { &original.labels } else { &self.labels }.clone();
        let values = if self.values.is_empty() { &original.values } else { &self.values }.clone();
        *self = FigureSource { line: self.line, caption: self.caption.clone(), buttons, labels, values, ..figure };
        Ok(())
    }

    /// Plays the script to its end.
    ///
    /// # Errors
    /// The script is invalid, or one of its expectations fails.
    pub fn play(&self, systems: Systems) -> Result<(Figure, Playback), Diagnostic> {
        let options = RecordOptions { headless: true, ..RecordOptions::default() };
        let locate = |error: Diagnostic| {
            let (line, column) = (self.line + error.line, error.column.max(1));
            error.at(line, column)
        };
        let script = Script::parse(&self.script.join("\n")).map_err(locate)?;
        let playback = play::play(systems, &script, options).map_err(locate)?;
        if let Some((line, reason)) = playback.failures.first() {
            let hint = text!("correct the script, or the text that relies on it");
            return Err(locate(Diagnostic::new(reason.clone(), hint).at_line(*line)));
        }
        let position = |line_count: usize| {
            let mut prefix = script.clone();
            prefix.statements.retain(|(line, _)| *line as usize <= line_count);
            play::play(systems, &prefix, options).map(|playback| playback.end).map_err(locate)
        };
        let start = self.start.map(position).transpose()?.unwrap_or_default();
        let ask = self.ask.map(position).transpose()?.unwrap_or(start).max(start);
        let mut attributes = self.attributes.clone();
        for (name, items) in [("button", &self.buttons), ("label", &self.labels), ("values", &self.values)] {
            attributes.extend((!items.is_empty()).then(|| (name.to_owned(), items.join("; "))));
        }
        let text = |lines: &[String]| {
            let lines = lines.iter().filter(|line| !line.trim().is_empty());
            lines.fold(format!("# {}\n", self.caption), |script, line| script + line + "\n")
        };
        // Settings apply wherever they stand, so only statements are cut off.
        let mut until_ask = self.script.clone();
        let asked_after = self.ask.max(self.start).unwrap_or_default();
        for (line, _) in script.statements.iter().filter(|(line, _)| *line as usize > asked_after) {
            until_ask[*line as usize - 1].clear();
        }
        let figure = Figure {
            name: self.name.clone(),
            caption: self.caption.clone(),
            script: text(&self.script),
            script_until_ask: text(&until_ask),
            start,
            ask,
            end: playback.end,
            attributes,
        };
        Ok((figure, playback))
    }
}

fn is_say(line: &str) -> bool {
    line.trim_start().starts_with("say ")
}

/// The part of `Label: command` after the label.
fn command(button: &str) -> String {
    button.split_once([':', '：']).map_or(button, |(_, command)| command).trim().to_owned()
}
