//! A chapter: its blocks up to the first step that the reader has not passed.

use std::rc::Rc;

use figure_spec::FigureSpec;
use figure_spec::course::{Disclosure, figure_attributes};
use figure_spec::strings::FigureStrings;
use ui_strings::{Strings, fill};
use worker_api::course;
use worker_api::course::{Block, CourseReply, Query, Source};
use yew::{Callback, Html, Properties, component, html, use_effect_with, use_memo, use_state};

use super::client::use_reply;
use super::contents::challenge_list;
use super::navigation::{built_in_name, chapter_href, focus, reveal, use_arrival};
use super::prediction::{PredictionState, prediction_view, short_verdict, skip_notice};
use super::progress::{Reading, Update};
use super::{Course, placeholder, rendered};
use crate::apps::figure::{Figure, FigureEvent, FigureEventKind};
use crate::ui::widgets::icons::{Icon, icon};

#[derive(Properties, PartialEq)]
pub(super) struct ChapterProps {
    pub course: Course,
    pub source: Source,
}

/// For each visible block, the reader's answer if it is a step that was passed. The last may be an open step.
fn visible_answers(blocks: &[Block], answers: &[usize]) -> Vec<Option<usize>> {
    let (mut visible, mut answers) = (Vec::new(), answers.iter().copied());
    for block in blocks {
        let answer = match block {
            Block::Pause => answers.next(),
            // The chapter may have changed since the answer was saved.
            Block::Prediction(prediction) => answers.next().filter(|answer| *answer < prediction.choices.len()),
            _ => None,
        };
        visible.push(answer);
        if is_step(block) && answer.is_none() {
            break;
        }
    }
    visible
}

fn is_step(block: &Block) -> bool {
    matches!(block, Block::Pause | Block::Prediction(_))
}

/// The index of the first prediction about the figure at `index`.
fn prediction_of(blocks: &[Block], index: usize) -> Option<usize> {
    let mut later =
        blocks.iter().enumerate().skip(index + 1).take_while(|(_, block)| !matches!(block, Block::Figure(_)));
    later.find(|(_, block)| matches!(block, Block::Prediction(_))).map(|(index, _)| index)
}

/// The index of the figure that plays the result of the prediction at `asked`. A further prediction about the same
/// figure has none, because the result has been played.
fn figure_of(blocks: &[Block], asked: usize) -> Option<usize> {
    let figure = (0..asked).rfind(|index| matches!(blocks[*index], Block::Figure(_)));
    figure.filter(|figure| prediction_of(blocks, *figure) == Some(asked))
}

#[component]
pub(super) fn ChapterPage(ChapterProps { course, source }: &ChapterProps) -> Html {
    let (words, name) = (course.words(), built_in_name(source));
    let reply = use_reply(course.language(), Query::Chapter(source.clone()));
    let saved = name.and_then(|name| course.progress.reading(name));
    let answers = use_state(|| saved.map(|reading| reading.answers.clone()).unwrap_or_default());
    // The steps that were passed since the page opened, as indexes of blocks.
    let passed = use_state(Vec::<usize>::new);
    // The prediction, and the reader's answer to it, while its figure plays the result.
    let pending = use_state(|| None::<(usize, usize)>);
    let chapter = if let Some(CourseReply::Chapter(chapter)) = reply.as_deref() { Some(chapter) } else { None };
    let blocks = chapter.map_or(&[][..], |chapter| chapter.blocks.as_slice());
    let visible = visible_answers(blocks, &answers);
    let given: Vec<usize> = visible.iter().flatten().copied().collect();
    let step_count = blocks.iter().filter(|block| is_step(block)).count();
    let is_done = chapter.is_some() && given.len() == step_count;
    use_arrival(chapter.map(|chapter| chapter.title.clone()), course.scroll_top);
    {
        let (name, on_progress) = (name.map(str::to_owned), course.on_progress.clone());
        let reading = chapter.map(|_| Reading { answers: given.clone(), is_done });
        use_effect_with(reading, move |reading| {
            if let (Some(chapter), Some(reading)) = (name, reading.clone()) {
                on_progress.emit(Update::Read { chapter, reading });
            }
        });
    }
    {
        let pause = passed.last().copied().filter(|latest| blocks.get(*latest) == Some(&Block::Pause));
        // The button that had the focus is gone.
        use_effect_with(pause, |pause| pause.iter().for_each(|index| focus(&format!("#block-{index}"))));
        let playing = pending.and_then(|(asked, _)| figure_of(blocks, asked));
        use_effect_with(playing, |figure| figure.iter().for_each(|index| reveal(&format!("#block-{index}"))));
    }
    let Some(chapter) = chapter else { return placeholder(course, reply.as_deref()) };

    let pass = |index: usize| {
        let (answers, passed, pending, given) = (answers.clone(), passed.clone(), pending.setter(), given.clone());
        Callback::from(move |answer: usize| {
            pending.set(None);
            answers.set([given.as_slice(), &[answer]].concat());
            passed.set([passed.as_slice(), &[index]].concat());
        })
    };
    let block_view = |(index, (block, answer)): (usize, (&Block, &Option<usize>))| {
        let id = format!("block-{index}");
        let pending_at = |index: Option<usize>| pending.filter(|(asked, _)| Some(*asked) == index);
        // Without keys, Yew would match the blocks from the end, and restart every figure when more appear.
        let key = index;
        match block {
            Block::Prose { html } => html! { <div {key} class="prose">{ rendered(html) }</div> },
            Block::Summary { html } => html! { <div {key} class="prose chapter-summary">{ rendered(html) }</div> },
            Block::Figure(figure) => {
                let prediction = prediction_of(blocks, index);
                let on_end = pending_at(prediction).map(|(asked, answer)| pass(asked).reform(move |()| answer));
                let disclosure = match prediction {
                    Some(asked) if on_end.is_some() || passed.contains(&asked) => Disclosure::Outcome,
                    Some(asked) if visible.get(asked).copied().flatten().is_none() => Disclosure::BeforeOutcome,
                    _ => Disclosure::Whole,
                };
                let asked = prediction.filter(|_| disclosure == Disclosure::Outcome);
                let verdict = match (&on_end, asked.map(|asked| (&blocks[asked], visible.get(asked)))) {
                    (Some(on_skip), _) => Some(skip_notice(words, on_skip)),
                    (_, Some((Block::Prediction(asked), Some(&Some(answer))))) => {
                        Some(short_verdict(words, asked, answer))
                    }
                    _ => None,
                };
                html! {
                    <div {key} class="article-figure" {id}>
                        <ChapterFigure
                            figure={figure.clone()}
                            {disclosure}
                            {on_end}
                            strings={course.strings}
                            theme_revision={course.theme_revision}
                        />
                        if let Some(verdict) = verdict { <div class="prediction-verdict">{ verdict }</div> }
                    </div>
                }
            }
            Block::Prediction(prediction) => {
                let state = match (*answer, pending_at(Some(index))) {
                    (Some(answer), _) => PredictionState::Marked(answer),
                    (None, Some((_, answer))) => PredictionState::Playing(answer),
                    (None, None) => {
                        let pending = pending.setter();
                        PredictionState::Open(match figure_of(blocks, index) {
                            Some(_) => Callback::from(move |answer| pending.set(Some((index, answer)))),
                            None => pass(index),
                        })
                    }
                };
                html! { <div {key}>{ prediction_view(course, &id, prediction, &state) }</div> }
            }
            Block::Pause if answer.is_some() => html! { <div {key} class="step-passed" {id} tabindex="-1"></div> },
            Block::Pause => html! {
                <p {key} class="step">
                    <button class="button-primary" onclick={pass(index).reform(|_| 0)}>{ words.go_on }</button>
                    <span>{ fill(words.step_of, &[&(given.len() + 1), &step_count]) }</span>
                </p>
            },
        }
    };
    let start_over = {
        let (answers, passed, pending) = (answers.clone(), passed.clone(), pending.setter());
        move |_| {
            pending.set(None);
            answers.set(Vec::new());
            passed.set(Vec::new());
            focus("main h1");
        }
    };
    let position = course.chapters().iter().position(|entry| Some(entry.name.as_str()) == name);
    html! {
        <article class="article">
            <p class="eyebrow">
                { position.map_or(words.own_file.to_owned(), |index| {
                    fill(words.chapter_of, &[&(index + 1), &course.chapters().len()])
                }) }
            </p>
            <h1 tabindex="-1">{ chapter.title.as_str() }</h1>
            <>{ for blocks.iter().zip(&visible).enumerate().map(block_view) }</>
            if is_done { { next_steps(course, position) } }
            if !given.is_empty() {
                <p class="start-over">
                    <button class="button-plain" onclick={start_over}>{ icon(Icon::Undo) }{ words.start_over }</button>
                </p>
            }
        </article>
    }
}

/// The chapter's challenges, and the next chapter.
fn next_steps(course: &Course, position: Option<usize>) -> Html {
    let words = course.words();
    let entry = position.and_then(|index| course.chapters().get(index));
    let next = position.and_then(|index| course.chapters().get(index + 1));
    html! {
        <section class="next-steps">
            if let Some(entry) = entry.filter(|entry| !entry.challenges.is_empty()) {
                <h2>{ words.try_it }</h2>
                { challenge_list(course, &entry.challenges) }
            }
            { next_link(course, next.map(|next| (chapter_href(&next.name), words.next_chapter, next.title.as_str()))) }
        </section>
    }
}

/// A large link with its address, its kind and its title. Without one it leads to the contents.
pub(super) fn next_link(course: &Course, next: Option<(String, &str, &str)>) -> Html {
    let words = course.words();
    let (href, kind, title) = next.unwrap_or(("#learn".to_owned(), words.back_to, words.contents));
    html! { <a class="next-link" {href}><small>{ kind }</small><span>{ title }</span>{ icon(Icon::Forward) }</a> }
}

#[derive(Properties, PartialEq)]
struct ChapterFigureProps {
    figure: course::Figure,
    disclosure: Disclosure,
    /// Present while the figure plays the result of a prediction, which the reader may not change.
    on_end: Option<Callback<()>>,
    strings: &'static Strings,
    theme_revision: u32,
}

#[component]
fn ChapterFigure(props: &ChapterFigureProps) -> Html {
    let ChapterFigureProps { figure, disclosure, on_end, strings, theme_revision } = props;
    let spec = use_memo((figure.clone(), *disclosure, *strings), |(figure, disclosure, strings)| {
        FigureSpec::parse(&figure_attributes(figure, *disclosure), strings).map(Rc::new)
    });
    let is_asking = *disclosure == Disclosure::BeforeOutcome;
    let refusal = FigureStrings::of(strings).not_allowed;
    let check_move = on_end.as_ref().map(|_| Callback::from(move |_| Some(refusal.to_owned())));
    let on_event = on_end
        .clone()
        .unwrap_or_default()
        .filter_reform(|event: FigureEvent| (event.kind == FigureEventKind::Ended).then_some(()));
    let on_event = Callback::from(move |event| _ = on_event.emit(event));
    match &*spec {
        Ok(spec) => html! {
            <Figure
                spec={spec.clone()}
                strings={*strings}
                theme_revision={*theme_revision}
                {check_move}
                {on_event}
                is_challenge={is_asking || on_end.is_some()}
                is_locked={is_asking && figure.ask == figure.start}
                opens_at_end={is_asking}
            />
        },
        Err(message) => html! { <p class="diagnostic" role="alert">{ format!("{}: {message}", figure.name) }</p> },
    }
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;
    use worker_api::course::{Choice, Prediction};

    use super::*;

    #[wasm_bindgen_test]
    fn blocks_are_visible_up_to_the_first_open_step() {
        let choice = Choice { html: String::new(), feedback_html: String::new(), is_right: false };
        let prediction = Block::Prediction(Prediction { question_html: String::new(), choices: vec![choice; 2] });
        let figure = || Block::Figure(course::Figure::default());
        let blocks = [figure(), Block::Pause, figure(), prediction.clone(), figure()];
        assert_eq!(visible_answers(&blocks, &[]), [None, None]);
        assert_eq!(visible_answers(&blocks, &[0]), [None, Some(0), None, None]);
        assert_eq!(visible_answers(&blocks, &[0, 1, 5]), [None, Some(0), None, Some(1), None]);
        assert_eq!(visible_answers(&blocks, &[0, 2]), [None, Some(0), None, None], "that choice no longer exists");
        assert_eq!([0, 2, 4].map(|index| prediction_of(&blocks, index)), [None, Some(3), None]);
        let asked_twice = [figure(), prediction.clone(), prediction];
        assert_eq!([1, 2].map(|asked| figure_of(&asked_twice, asked)), [Some(0), None]);
    }
}
