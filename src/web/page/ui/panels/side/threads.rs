//! Threads as code listings, with each thread's next line marked.

use describe::ThreadView;
use ui_strings::Strings;
use yew::{Html, html};

pub fn thread_list(threads: &[ThreadView], strings: &Strings) -> Html {
    if threads.is_empty() {
        return Html::default();
    }
    html! {
        <section class="programs" aria-label={strings.threads}>{ for threads.iter().map(thread_listing) }</section>
    }
}

fn thread_listing(thread: &ThreadView) -> Html {
    let line = |(index, line): (usize, &String)| {
        let is_next = thread.current == Some(index as u32);
        let is_past = thread.current.is_none_or(|current| (index as u32) < current);
        let class = if is_next {
            "next"
        } else if is_past {
            "past"
        } else {
            ""
        };
        html! { <li {class} aria-current={is_next.then_some("step")}><code>{ line }</code></li> }
    };
    html! {
        <div class="program" role="group" aria-label={thread.title.clone()}>
            <div class="section-header">
                <strong>{ &thread.title }</strong>
                <span class="section-note">{ thread.state.as_str() }</span>
            </div>
            if !thread.lines.is_empty() { <ol>{ for thread.lines.iter().enumerate().map(line) }</ol> }
        </div>
    }
}
