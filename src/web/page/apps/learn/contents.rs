//! The contents page: the chapters and their challenges, with the reader's progress.

use js_sys::Uint8Array;
use ui_strings::fill;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::{Event, File, HtmlInputElement};
use worker_api::course::{Address, ChallengeEntry, ChapterEntry, Source, TRANSLATION_SEPARATOR};
use worker_api::decode_utf16;
use yew::{Html, Properties, TargetCast, component, html};

use super::challenge::Puzzle;
use super::navigation::{challenge_href, chapter_href, use_arrival};
use super::{Course, placeholder};
use crate::platform::fragment;
use crate::ui::widgets::icons::{Icon, icon};

#[derive(Properties, PartialEq)]
pub(super) struct ContentsProps {
    pub course: Course,
}

#[component]
pub(super) fn ContentsPage(ContentsProps { course }: &ContentsProps) -> Html {
    let (words, chapters, progress) = (course.words(), course.chapters(), &course.progress);
    use_arrival((!chapters.is_empty()).then(|| words.title.to_owned()), course.scroll_top);
    if chapters.is_empty() {
        return placeholder(course, course.contents.as_deref());
    }
    let challenges = || chapters.iter().flat_map(|chapter| &chapter.challenges);
    let solved = challenges().filter(|challenge| progress.best_cost(&challenge.name).is_some()).count();
    let done = chapters.iter().filter(|chapter| progress.is_done(&chapter.name)).count();
    let has_begun = solved > 0 || chapters.iter().any(|chapter| progress.reading(&chapter.name).is_some());
    let next = chapters.iter().zip(1..).find(|(chapter, _)| !progress.is_done(&chapter.name));
    html! {
        <div class="article">
            <h1 tabindex="-1">{ words.title }</h1>
            <Puzzle course={course.clone()} />
            <p class="lead">{ words.introduction }</p>
            <p class="course-start">
                if let Some((chapter, number)) = next {
                    <a class="button-primary" href={chapter_href(&chapter.name)}>
                        { fill(if has_begun { words.continue_with } else { words.start_with }, &[&number]) }
                        { icon(Icon::Forward) }
                    </a>
                }
                <span>{ fill(words.totals, &[&done, &chapters.len(), &solved, &challenges().count()]) }</span>
            </p>
            if progress.has_unreadable { <p class="footnote" role="note">{ words.unreadable_progress }</p> }
            if progress.is_unsaved { <p class="footnote" role="note">{ words.unsaved_progress }</p> }
            <ol class="chapters">
                { for chapters.iter().zip(1..).map(|(chapter, number)| chapter_item(course, chapter, number)) }
            </ol>
            <section class="teacher-tools">
                <h2>{ words.for_teachers }</h2>
                <p>{ words.teaching }</p>
                <p>
                    <label class="button-outlined">
                        { words.open_file }
                        <input class="visually-hidden" type="file" multiple=true onchange={open_files} />
                    </label>
                    <a href={format!("./{}", crate::platform::manual::url("teaching"))}>{ words.teaching_manual }</a>
                </p>
            </section>
        </div>
    }
}

fn chapter_item(course: &Course, chapter: &ChapterEntry, number: u32) -> Html {
    let words = course.words();
    let reading = course.progress.reading(&chapter.name);
    let is_done = reading.is_some_and(|reading| reading.is_done);
    html! {
        <li>
            <span class={if is_done { "chapter-number done" } else { "chapter-number" }} aria-hidden="true">
                if is_done { { icon(Icon::Check) } } else { { number } }
            </span>
            <div>
                <h2>
                    <a href={chapter_href(&chapter.name)}>{ chapter.title.as_str() }</a>
                    if reading.is_some() { <small>{ if is_done { words.done } else { words.started } }</small> }
                </h2>
                <p>{ chapter.description.as_str() }</p>
                { challenge_list(course, &chapter.challenges) }
            </div>
        </li>
    }
}

pub(super) fn challenge_list(course: &Course, challenges: &[ChallengeEntry]) -> Html {
    let words = course.words();
    let item = |challenge: &ChallengeEntry| {
        let is_solved = course.progress.best_cost(&challenge.name).is_some();
        html! {
            <li class={is_solved.then_some("solved")}>
                <a href={challenge_href(&challenge.name)}>
                    { icon(if is_solved { Icon::Check } else { Icon::Flag }) }
                    <span>{ challenge.title.as_str() }</span>
                    <small>{ if is_solved { words.solved } else { words.level(challenge.level) } }</small>
                </a>
            </li>
        }
    };
    html! { <ul class="challenge-list" aria-label={words.challenges}>{ for challenges.iter().map(item) }</ul> }
}

/// Opens a teacher's challenge, or a chapter with or without its translation.
fn open_files(event: Event) {
    let Some(list) = event.target_unchecked_into::<HtmlInputElement>().files() else { return };
    let mut files: Vec<File> = (0..list.length()).filter_map(|index| list.get(index)).collect();
    files.sort_by_key(File::name);
    let is_chapter = |file: &File| file.name().to_lowercase().ends_with(".md");
    spawn_local(async move {
        let mut texts = Vec::new();
        for file in files.iter().filter(|file| is_chapter(file)).take(2) {
            texts.push(read_text(file).await);
        }
        let address = match files.first() {
            None => return,
            Some(file) if texts.is_empty() => {
                Address::Challenge { source: Source::Own(read_text(file).await), moves: String::new() }
            }
            Some(_) => Address::Chapter(Source::Own(texts.join(&TRANSLATION_SEPARATOR.to_string()))),
        };
        fragment::navigate(&address.fragment());
    });
}

/// A file that cannot be read is empty, which the worker then rejects.
async fn read_text(file: &File) -> String {
    let buffer = JsFuture::from(file.array_buffer()).await;
    let bytes = buffer.map(|buffer| Uint8Array::new(&buffer).to_vec()).unwrap_or_default();
    decode_utf16(&bytes).unwrap_or_else(|| String::from_utf8_lossy(&bytes).into_owned())
}
