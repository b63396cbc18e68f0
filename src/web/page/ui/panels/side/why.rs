//! The answer to "Why?": the cause, the unmet requirements, the counterfactual runs, and the events that led there.

use stage::selection::{Selection, node_name};
use ui_strings::format::timestamp;
use ui_strings::{Strings, fill, string_table};
use worker_api::frame::Position;
use worker_api::why::{Cause, CauseKind, Counterfactual, Explanation, Influence, Question, to_clause};
use worker_api::{RunInfo, View};
use yew::{Callback, Html, html};

use crate::model::intent::Intent;
use crate::model::why::WhyState;
use crate::ui::widgets::glossary_text::{GlossaryText, with_code};
use crate::ui::widgets::icons::{Icon, icon};

string_table! {
    /// The strings that only this panel uses.
    struct WhyStrings {
        temporary_because(2): "{}. This is temporary, and happens because {}.", "{}。这只是暂时的，原因是 {}。";
        as_of(1): "at {} s", "{} 秒时";
        explain_node(1): "Explain {} instead", "改为解释 {}";
        explain_status: "Explain the status instead", "改为解释集群状态";
        steps: "Step by step", "分步经过";
        replay: "Replay the steps", "重放这些步骤";
        only_timing: "Only changed the timing", "只影响发生的时间";
    }
}

/// While a node is selected, a button switches between the questions about it and about the cluster.
pub fn why_panel(
    strings: &'static Strings,
    query: &WhyState,
    view: &View,
    selection: Option<Selection>,
    on_intent: &Callback<Intent>,
) -> Html {
    let own = WhyStrings::of(strings);
    let alternative = match (&query.question, selection) {
        (Question::Node(_), _) => Some((own.explain_status.to_owned(), Question::MostNotable)),
        (Question::MostNotable, Some(Selection::Node(id))) => {
            Some((fill(own.explain_node, &[&node_name(&view.frame, id)]), Question::Node(id)))
        }
        _ => None,
    };

    let head = match (&query.answer, query.is_finished) {
        (_, true) => Html::default(),
        (answer, false) => {
            let (runs, total) = answer.as_ref().map_or((0, 0), |answer| (answer.runs, answer.total_runs));
            html! {
                <>
                    <span class="caption" role="status">{ fill(strings.runs_done, &[&runs, &total]) }</span>
                    <button class="button-plain" onclick={Intent::StopWhy.on_click(on_intent)}>{ strings.stop }</button>
                </>
            }
        }
    };
    html! {
        <section class="explanation" aria-label={strings.why}>
            <div class="inspector-header">
                { icon(Icon::Why) }
                <strong>{ strings.why }</strong>
                if view.frame.at != query.at {
                    <span class="muted">{ fill(own.as_of, &[&timestamp(query.at.time)]) }</span>
                }
                <span class="spacer"></span>
                { head }
                if let Some((label, question)) = alternative.filter(|_| query.is_finished) {
                    <button class="button-plain" onclick={Intent::AskWhy(Some(question)).on_click(on_intent)}>
                        { label }
                    </button>
                }
                <button
                    class="button-plain"
                    aria-label={strings.close}
                    title={strings.close}
                    onclick={Intent::CloseWhy.on_click(on_intent)}
                >
                    { icon(Icon::Cross) }
                </button>
            </div>
            if let Some(diagnostic) = &query.error {
                <p class="cause">{ format!("{}{}{}", diagnostic.message, strings.colon, diagnostic.hint) }</p>
            }
            if let Some(answer) = &query.answer {
                { answer_view(strings, answer, query.is_finished, &view.run, on_intent) }
            }
        </section>
    }
}

fn answer_view(
    strings: &'static Strings,
    answer: &Explanation,
    is_over: bool,
    run: &RunInfo,
    on_intent: &Callback<Intent>,
) -> Html {
    html! {
        <>
            <div class="answer">
                if let Some(mechanism) = answer.mechanism() {
                    <p class="cause"><GlossaryText text={mechanism.to_string()} /></p>
                }
                <p class={answer.mechanism().is_none().then_some("cause")}>
                    <GlossaryText text={cause_sentence(strings, answer)} />
                </p>
                if let Some(outlook) = &answer.outlook { <p>{ with_code(outlook) }{ strings.full_stop }</p> }
            </div>
            <div class="evidence">
                <div>
                    if !answer.steps.is_empty() {
                        <h3 class="caption">{ WhyStrings::of(strings).steps }</h3>
                        <ol class="explanation-steps">
                            { for answer.steps.iter().map(|step| event_item(step.at, &step.text, on_intent)) }
                        </ol>
                    }
                    if !answer.blockers.is_empty() { { blockers(strings, answer) } }
                    { counterfactuals(strings, answer, is_over, on_intent) }
                    if answer.steps.is_empty() && !answer.narrative.is_empty() {
                        <h3 class="caption">{ strings.recent_events }</h3>
                        <ol class="explanation-steps">
                            {
                                for answer
                                    .narrative
                                    .iter()
                                    .map(|event| event_item(Position::at(event.at), &event.text, on_intent))
                            }
                        </ol>
                    }
                    { follow_up_buttons(strings, answer, run, on_intent) }
                </div>
            </div>
        </>
    }
}

/// The unmet requirements, each with the time since which it is unmet.
fn blockers(strings: &Strings, answer: &Explanation) -> Html {
    html! {
        <ul class="blockers">
            { for answer.blockers.iter().map(|missing| html! {
                <li>
                    if missing.description != answer.fact { { with_code(&missing.description) } }
                    <span class="timestamp">{ fill(strings.since_time, &[&timestamp(missing.since)]) }</span>
                </li>
            }) }
        </ul>
    }
}

/// The counterfactual runs, grouped by their influence on the outcome.
fn counterfactuals(
    strings: &'static Strings,
    answer: &Explanation,
    is_over: bool,
    on_intent: &Callback<Intent>,
) -> Html {
    let [decisive, timing, others] = [Influence::Decisive, Influence::Timing, Influence::None]
        .map(|influence| answer.counterfactuals_with(influence).collect::<Vec<_>>());
    let names = |experiment: &Counterfactual| {
        experiment.without.iter().map(|cause| quoted_cause(cause, strings)).collect::<Vec<_>>().join(strings.and)
    };
    let experiment = |experiment: &&Counterfactual| {
        html! {
            <li>
                <button
                    onclick={Intent::BranchWithout(experiment.without.clone()).on_click(on_intent)}
                    title={strings.opens_a_branch}
                >
                    { icon(Icon::Branch) }
                    <span>{ with_code(&experiment.description) }</span>
                </button>
            </li>
        }
    };

    html! {
        <>
            if !decisive.is_empty() {
                <h3 class="caption">{ strings.causes }</h3>
                <ul class="counterfactuals">{ for decisive.iter().map(experiment) }</ul>
            }
            if is_over && decisive.is_empty() { <p class="muted">{ strings.no_cause_found }</p> }
            if !timing.is_empty() {
                <h3 class="caption">{ WhyStrings::of(strings).only_timing }</h3>
                <ul class="counterfactuals">{ for timing.iter().map(experiment) }</ul>
            }
            if !others.is_empty() {
                <details>
                    <summary>{ fill(strings.no_effect, &[&others.len()]) }</summary>
                    <ul class="counterfactuals">
                        { for others.iter().map(|experiment| html! { <li>{ with_code(&names(experiment)) }</li> }) }
                    </ul>
                </details>
            }
        </>
    }
}

fn follow_up_buttons(strings: &Strings, answer: &Explanation, run: &RunInfo, on_intent: &Callback<Intent>) -> Html {
    let button = |intent: Intent, content: Html| {
        html! { <button class="button-outlined" onclick={intent.on_click(on_intent)}>{ content }</button> }
    };

    let replay = answer.steps.first().map(|first| {
        button(Intent::ReplayStory(first.at), html! { <>{ icon(Icon::Play) }{ WhyStrings::of(strings).replay }</> })
    });
    let diagram = answer
        .narrative
        .last()
        .map(|last| button(Intent::ShowCause(Position::at(last.at)), strings.view_diagram.into()));
    let related = answer.related_scenario.as_ref().filter(|(name, _)| *name != run.scenario).map(|(name, title)| {
        let open = Intent::OpenScenario { system: run.system.clone(), name: name.clone() };
        button(open, fill(strings.related_scenario, &[title]).into())
    });

    html! { <p class="drawer-row">{ replay }{ diagram }{ related }</p> }
}

fn event_item(at: Position, text: &str, on_intent: &Callback<Intent>) -> Html {
    html! {
        <li>
            <button onclick={Intent::Seek(at).on_click(on_intent)}>{ timestamp(at.time) }</button>
            <span><GlossaryText text={text.to_owned()} /></span>
        </li>
    }
}

fn cause_sentence(strings: &Strings, answer: &Explanation) -> String {
    let is_seeded_bug = answer.causes.first().is_some_and(|cause| cause.kind == CauseKind::SeededBug);
    let causes: Vec<String> = answer.causes.iter().map(|cause| to_clause(&cause.description)).collect();
    let fact = answer.headline(strings.colon);
    let Some((last, others)) = causes.split_last() else { return format!("{fact}{}", strings.full_stop.trim_end()) };
    let causes = match others {
        [] => last.clone(),
        _ => format!("{}{}{last}", others.join(strings.list_separator), strings.and),
    };
    let template = match (is_seeded_bug, answer.is_temporary) {
        (true, _) => strings.because_of_bug,
        (false, true) => WhyStrings::of(strings).temporary_because,
        (false, false) => strings.because,
    };
    fill(template, &[&fact, &causes])
}

/// Quotes a cause, such as `“The link between n1 and n2 is cut” at 6.000 s`.
fn quoted_cause(cause: &Cause, strings: &Strings) -> String {
    match cause.at {
        Some(at) => fill(strings.quoted_at, &[&cause.description, &timestamp(at)]),
        None => format!("“{}”", cause.description),
    }
}
