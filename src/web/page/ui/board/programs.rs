//! The threads' program listings, with a button per thread while the user schedules them.

use describe::ThreadView;
use ui_strings::fill;
use yew::{Html, html};

use super::Context;
use super::strings::BoardStrings;
use crate::model::intent::Intent;
use crate::ui::panels::thread_list;

pub fn programs(context: &Context, threads: &[ThreadView]) -> Html {
    let strings = BoardStrings::of(context.strings);
    // A thread that cannot run keeps its button, so that the others stay under the pointer.
    let step_button = |thread: &ThreadView| {
        let command = thread.step_command.clone();
        let is_disabled = command.is_none().then_some("true");
        let onclick = command.map(|command| Intent::RunCommand(command).on_click(context.on_intent));
        html! {
            <button class="button-outlined" aria-disabled={is_disabled} {onclick}>
                { fill(strings.step_thread, &[&thread.title]) }
            </button>
        }
    };
    html! {
        <>
            if threads.iter().any(|thread| thread.step_command.is_some()) {
                <div class="board-steps">{ for threads.iter().map(step_button) }</div>
            }
            { thread_list(threads, context.strings) }
        </>
    }
}
