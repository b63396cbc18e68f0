//! A challenge's hints and its known solution.

use std::rc::Rc;

use ui_strings::fill;
use worker_api::course::ChallengeView;
use yew::{Callback, Html, Properties, component, html, use_effect_with, use_state};

use super::moves::move_list;
use crate::apps::learn::navigation::focus;
use crate::apps::learn::{Course, rendered};
use crate::ui::widgets::icons::{Icon, icon};

#[derive(Properties, PartialEq)]
pub(super) struct HelpProps {
    pub course: Course,
    pub view: Rc<ChallengeView>,
    pub shows_solution: bool,
    pub is_solved: bool,
    pub on_show: Callback<()>,
    pub on_play: Callback<()>,
}

/// The hints, one at a time, and then the solution.
#[component]
pub(super) fn Help(HelpProps { course, view, shows_solution, is_solved, on_show, on_play }: &HelpProps) -> Html {
    let words = course.words();
    let hint_count = use_state(|| 0);
    // The button that had the focus may be gone.
    use_effect_with((*hint_count, *shows_solution), |&(hint_count, shows_solution)| {
        if hint_count > 0 || shows_solution {
            focus(if shows_solution { ".known-solution" } else { ".challenge-hint:last-of-type" });
        }
    });

    let hint_view = |(html, number): (&String, usize)| {
        html! {
            <div class="challenge-hint prose" tabindex="-1">
                <p class="eyebrow">{ fill(words.hint, &[&number]) }</p>
                { rendered(html) }
            </div>
        }
    };
    let has_hint = *hint_count < view.hints_html.len() && !is_solved && !shows_solution;
    let next_hint = {
        let hint_count = hint_count.clone();
        move |_| hint_count.set(*hint_count + 1)
    };

    html! {
        <div class="challenge-help">
            <div>{ for view.hints_html.iter().zip(1..).take(*hint_count).map(hint_view) }</div>
            if has_hint {
                <button class="button-outlined" onclick={next_hint}>
                    { icon(Icon::Why) }
                    { fill(words.show_hint, &[&(*hint_count + 1), &view.hints_html.len()]) }
                </button>
            } else if *shows_solution {
                <div class="known-solution" tabindex="-1">
                    <h2>{ words.solution }</h2>
                    { move_list(view, view.solution.iter().map(String::as_str)) }
                    <button class="button-outlined" onclick={on_play.reform(|_| ())}>
                        { icon(Icon::Play) }
                        { words.play_solution }
                    </button>
                </div>
            } else if !view.solution.is_empty() {
                <button class="button-outlined" onclick={on_show.reform(|_| ())}>{ words.show_solution }</button>
            }
        </div>
    }
}
