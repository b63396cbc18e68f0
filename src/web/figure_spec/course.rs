//! The figures of the course, which show more of their run as the reader answers.

use ui_strings::Strings;
use worker_api::course;

use crate::spec::FigureSpec;

/// How much of its run a figure shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Disclosure {
    /// Its prediction is unanswered.
    BeforeOutcome,
    /// The reader has answered since the page opened, so it plays on from the question.
    Outcome,
    Whole,
}

pub fn figure_attributes(figure: &course::Figure, disclosure: Disclosure) -> Vec<(String, String)> {
    let mut attributes = figure.attributes.clone();
    let mut set = |name: &str, value: &str| {
        attributes.retain(|(other, _)| other != name);
        attributes.push((name.to_owned(), value.to_owned()));
    };
    set("script", &figure.script);
    set("guided", "");
    let (from, to) = match disclosure {
        Disclosure::BeforeOutcome => {
            // A position includes the commands at that instant, so only a shorter script can stop before them.
            set("script", &figure.script_until_ask);
            set("allow", "none");
            (figure.start, figure.ask)
        }
        Disclosure::Outcome => {
            set("autoplay", "");
            (figure.ask, figure.end)
        }
        Disclosure::Whole => (figure.start, figure.end),
    };
    set("caption", &figure.caption);
    set("from", &from.to_script());
    set("to", &to.to_script());
    // These would let the reader try out the answer, and a timeline would show it.
    if disclosure == Disclosure::BeforeOutcome {
        attributes.retain(|(name, _)| !["button", "option", "loop"].contains(&name.as_str()));
        for (_, views) in attributes.iter_mut().filter(|(name, _)| name == "show") {
            *views = views.replace("timeline", "").replace("command", "");
        }
    }
    attributes
}

/// Checks that the page can show a figure at every step, for the tests of the course's files.
///
/// # Errors
/// The message that the page would show instead of the figure.
pub fn check_figure(figure: &course::Figure) -> Result<(), String> {
    [Disclosure::BeforeOutcome, Disclosure::Outcome, Disclosure::Whole].into_iter().try_for_each(|disclosure| {
        FigureSpec::parse(&figure_attributes(figure, disclosure), Strings::for_language("en")).map(drop)
    })
}

/// Returns the figure of a challenge, from the author's attributes and those of the run, which take precedence.
///
/// # Errors
/// The message to show instead of the figure.
pub fn challenge_figure(
    challenge: &course::ChallengeView,
    run: impl IntoIterator<Item = (&'static str, String)>,
    strings: &Strings,
) -> Result<FigureSpec, String> {
    let run = run.into_iter().map(|(name, value)| (name.to_owned(), value));
    FigureSpec::parse(&run.chain(challenge.figure_attributes.iter().cloned()).collect::<Vec<_>>(), strings)
}
