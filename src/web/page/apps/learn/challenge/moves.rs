//! The buttons of the allowed moves, and the list of the moves so far.

use ui_strings::fill;
use web_sys::{HtmlInputElement, SubmitEvent};
use worker_api::course::{Attempt, Button, ChallengeView, MoveKind, MoveRow};
use yew::{Html, NodeRef, html};

use super::game::Controller;
use crate::apps::learn::strings::LearnStrings;

/// A longer row shows only the buttons that would have an effect.
const MAX_ROW_LENGTH: usize = 10;

pub fn move_buttons(
    words: &'static LearnStrings,
    view: &ChallengeView,
    attempt: &Attempt,
    controller: &Controller,
    field: &NodeRef,
) -> Html {
    let has_budget = attempt.cost() < view.budget;
    let is_played = |button: &Button| attempt.moves.iter().any(|(_, line)| *line == button.line);
    let button_view = |row: &MoveRow, button: &Button| {
        let obstacle = match row.kind {
            MoveKind::Wait => None,
            MoveKind::Choice if row.buttons.iter().any(is_played) => None,
            _ if !has_budget => Some(words.no_moves_left),
            _ => attempt.ineffective.contains(&button.line).then_some(words.no_effect),
        };
        let onclick = {
            let (controller, row, line) = (controller.clone(), row.clone(), button.line.clone());
            move |_| match (obstacle, row.kind) {
                (Some(_), _) => {}
                (None, MoveKind::Choice) => controller.choose(&row, &line),
                (None, _) => controller.add(&line),
            }
        };
        let pressed = (row.kind == MoveKind::Choice).then(|| is_played(button).to_string());
        html! {
            <button
                key={button.line.as_str()}
                class={if row.kind == MoveKind::Wait { "button-outlined wait-move" } else { "button-outlined" }}
                title={obstacle.map_or(button.line.clone(), str::to_owned)}
                aria-label={full_label(row, button)}
                aria-pressed={pressed}
                aria-disabled={obstacle.is_some().to_string()}
                {onclick}
            >
                { button.label.as_str() }
            </button>
        }
    };
    // Consecutive rows of one button share a line.
    let share_line = |a: &MoveRow, b: &MoveRow| a.label.is_empty() && b.label.is_empty() && a.kind == b.kind;
    let line_view = |rows: &[MoveRow]| {
        let buttons = rows.iter().flat_map(|row| row.buttons.iter().map(move |button| (row, button)));
        let shown = buttons
            .filter(|(row, button)| row.buttons.len() <= MAX_ROW_LENGTH || !attempt.ineffective.contains(&button.line));
        let mut seen = Vec::new();
        let buttons: Vec<Html> = shown
            .filter(|(_, button)| {
                let is_new = !seen.contains(&button.line);
                seen.push(button.line.clone());
                is_new
            })
            .map(|(row, button)| button_view(row, button))
            .collect();
        let label = rows.first().map(|row| row.label.as_str()).unwrap_or_default();
        html! {
            <div class="move-row">
                if !label.is_empty() { <span aria-hidden="true">{ label }</span> }
                <div>if buttons.is_empty() { <small>{ words.none_now }</small> } else { { for buttons } }</div>
            </div>
        }
    };
    html! {
        <div class="move-rows" role="group" aria-label={words.allowed_moves}>
            { for view.rows.chunk_by(share_line).map(line_view) }
            if !view.patterns.is_empty() { { typed_move(words, view, controller, field) } }
        </div>
    }
}

fn typed_move(words: &LearnStrings, view: &ChallengeView, controller: &Controller, field: &NodeRef) -> Html {
    let (controller, input) = (controller.clone(), field.clone());
    let onsubmit = move |event: SubmitEvent| {
        event.prevent_default();
        if let Some(input) = input.cast::<HtmlInputElement>() {
            controller.add(&input.value());
            input.select();
        }
    };
    let patterns = view.patterns.iter().map(|pattern| pattern.replace('*', "…")).collect::<Vec<_>>().join(" · ");
    html! {
        <form class="typed-move" {onsubmit}>
            <label>
                <span>{ fill(words.type_a_move, &[&patterns]) }</span>
                <input ref={field.clone()} autocapitalize="none" autocomplete="off" spellcheck="false" />
            </label>
            <button class="button-outlined">{ words.add_move }</button>
        </form>
    }
}

fn full_label(row: &MoveRow, button: &Button) -> String {
    format!("{} {}", row.label, button.label).trim_start().to_owned()
}

/// Lists script lines, each with the label of its button.
pub fn move_list<'a>(view: &ChallengeView, lines: impl Iterator<Item = &'a str>) -> Html {
    let item = |line: &str| {
        let found =
            view.rows.iter().find_map(|row| Some((row, row.buttons.iter().find(|button| button.line == line)?)));
        let label = found.filter(|(row, button)| full_label(row, button) != line).map(|(row, button)| {
            if row.label.is_empty() {
                html! { { button.label.as_str() } }
            } else {
                html! { <>{ row.label.as_str() }{ " " }<b>{ button.label.as_str() }</b></> }
            }
        });
        let is_free = found.is_some_and(|(row, _)| row.kind == MoveKind::Wait);
        html! {
            <li class={is_free.then_some("wait-move")}>
                if let Some(label) = label {
                    <span title={line.to_owned()}>{ label }</span>
                } else {
                    <code>{ line }</code>
                }
            </li>
        }
    };
    html! { <ol class="move-list">{ for lines.map(item) }</ol> }
}
