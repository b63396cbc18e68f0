//! A `predict` block: a question about a figure, whose right answer the figure's script confirms.

use engine::MilestoneCounts;
use engine::lexer::example;
use engine::play::Playback;
use engine::script::Condition;
use text::{Text, text};
use worker_api::Diagnostic;
use worker_api::course::{Choice, Prediction};

use super::figure::FigureSource;
use crate::markdown;

#[derive(Clone, Debug, Default)]
pub struct PredictionSource {
    question: String,
    choices: Vec<ChoiceSource>,
}

#[derive(Clone, Debug, Default)]
struct ChoiceSource {
    line: u32,
    text: String,
    is_right: bool,
    /// The conditions of its `expect` lines.
    conditions: Vec<String>,
    feedback: String,
}

impl PredictionSource {
    /// `line` is that of the opening fence.
    pub fn parse(body: &str, line: u32) -> Result<PredictionSource, Diagnostic> {
        let mut prediction = PredictionSource::default();
        for (text, number) in body.lines().map(str::trim).zip(line + 1..) {
            let marked = text.trim_start_matches("- ");
            let choice = ["[ ]", "[x]", "[X]"].into_iter().find_map(|mark| Some((mark, marked.strip_prefix(mark)?)));
            match (choice, prediction.choices.last_mut(), text.strip_prefix("expect ")) {
                (Some((mark, text)), ..) => prediction.choices.push(ChoiceSource {
                    line: number,
                    text: text.trim().to_owned(),
                    is_right: mark != "[ ]",
                    ..ChoiceSource::default()
                }),
                (None, Some(choice), Some(condition)) => choice.conditions.push(condition.to_owned()),
                (None, Some(choice), None) => choice.feedback.extend([text, "\n"]),
                (None, None, _) => prediction.question.extend([text, "\n"]),
            }
        }
        let right_count = prediction.choices.iter().filter(|choice| choice.is_right).count();
        if prediction.question.trim().is_empty() || prediction.choices.len() < 2 || right_count != 1 {
            let message = text!("a prediction needs a question, one choice marked `[x]` and others marked `[ ]`");
            return Err(Diagnostic::new(message, example("[x] The write is lost")).at(line, 1));
        }
        Ok(prediction)
    }

    pub fn adopt_expectations(&mut self, original: &PredictionSource) -> Result<(), Diagnostic> {
        let marks = |prediction: &PredictionSource| {
            prediction
                .choices
                .iter()
                .map(|choice| (choice.is_right, choice.feedback.trim().is_empty()))
                .collect::<Vec<_>>()
        };
        if marks(self) != marks(original) {
            let message = text!("the choices of this prediction differ from the original's");
            return Err(Diagnostic::new(message, text!("keep their order, their marks and their feedback")));
        }
        for (ours, theirs) in self.choices.iter_mut().zip(&original.choices) {
            ours.conditions.clone_from(&theirs.conditions);
        }
        Ok(())
    }

    /// Checks the choices against the end of the figure's run.
    pub fn check(&self, figure: &FigureSource, playback: &Playback) -> Result<Prediction, Diagnostic> {
        for choice in &self.choices {
            choice.check(figure, playback).map_err(|error| error.at(choice.line, 1))?;
        }
        let choice = |choice: &ChoiceSource| Choice {
            html: markdown::to_inline_html(&choice.text),
            feedback_html: markdown::to_html(&choice.feedback),
            is_right: choice.is_right,
        };
        Ok(Prediction {
            question_html: markdown::to_html(&self.question),
            choices: self.choices.iter().map(choice).collect(),
        })
    }
}

impl ChoiceSource {
    fn check(&self, figure: &FigureSource, playback: &Playback) -> Result<(), Diagnostic> {
        if self.is_right {
            if self.conditions.is_empty() {
                return Err(Diagnostic::new(text!("the right choice has no `expect` line"), example("expect lost 1")));
            }
            let mut lines = self.conditions.iter().map(|condition| format!("expect {condition}"));
            return lines.find(|line| !figure.has_line(line)).map_or(Ok(()), |line| {
                let message = text!("the figure's script has no line `{line}`", line = Text::verbatim(line));
                Err(Diagnostic::new(message, text!("add it where the outcome is known")))
            });
        }
        let mut holds = !self.conditions.is_empty();
        for condition in &self.conditions {
            let condition = Condition::from_text(condition)?;
            playback.engine.validate_condition(&condition)?;
            holds &= playback.engine.satisfies(&condition, &MilestoneCounts::default());
        }
        if holds {
            let message = text!("this choice is marked as wrong, but it is true at the end of the figure");
            return Err(Diagnostic::new(message, text!("correct the choice or the script")));
        }
        Ok(())
    }
}
