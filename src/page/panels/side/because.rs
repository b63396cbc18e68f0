//! The answer to "Why?": the cause in a sentence, what is missing, how it came about, and what decides.

use worker_api::RunInfo;
use worker_api::frame::Position;
use worker_api::why::{Cause, CauseKind, Counterfactual, Explanation, to_clause};
use yew::{Callback, Html, html};

use crate::intent::Intent;
use crate::panels::icon;
use crate::state::asked::Asked;
use crate::words::digits::stamp;
use crate::words::terms::{Terms, with_code};
use crate::words::{Words, fill};

pub fn because(words: &'static Words, asked: &Asked, run: &RunInfo, on: &Callback<Intent>) -> Html {
    let head = match (&asked.answer, asked.is_over) {
        (_, true) => Html::default(),
        (answer, false) => {
            let (runs, of) = answer.as_ref().map_or((0, 0), |answer| (answer.runs, answer.total_runs));
            html! {
                <>
                    <span class="caption" role="status">{ fill(words.so_many_runs, &[&runs, &of]) }</span>
                    <button class="plain" onclick={Intent::StopAsking.on_click(on)}>{ words.stop }</button>
                </>
            }
        }
    };
    html! {
        <section class="because" aria-label={words.why}>
            <div class="inspector-head">
                { icon("why") }<strong>{ words.why }</strong><span class="spread"></span>{ head }
                <button class="plain" aria-label={words.close} title={words.close} onclick={Intent::Forget.on_click(on)}>{ icon("cross") }</button>
            </div>
            if let Some(problem) = &asked.problem { <p class="cause">{ format!("{}{}{}", problem.message, words.colon, problem.hint) }</p> }
            if let Some(answer) = &asked.answer { { body(words, answer, asked.is_over, run, on) } }
        </section>
    }
}

fn body(words: &'static Words, answer: &Explanation, is_over: bool, run: &RunInfo, on: &Callback<Intent>) -> Html {
    let (decisive, others): (Vec<&Counterfactual>, Vec<&Counterfactual>) =
        answer.counterfactuals.iter().partition(|proof| proof.is_decisive);
    let names = |proof: &Counterfactual| {
        proof.without.iter().map(|cause| named(cause, words)).collect::<Vec<_>>().join(words.and)
    };
    let proof = |proof: &&Counterfactual| {
        html! {
            <li><button onclick={Intent::Without(proof.without.clone()).on_click(on)} title={words.opens_a_branch}>
                { icon("branch") }<span>{ with_code(&proof.description) }</span>
            </button></li>
        }
    };
    html! {
        <>
            <p class="cause"><Terms text={cause(words, answer)} /></p>
            if !answer.blockers.is_empty() {
                <ul class="lacks">{ for answer.blockers.iter().map(|lack| html! {
                    <li>if lack.description != answer.fact { { &lack.description } }<span class="when">{ fill(words.since_then, &[&stamp(lack.since)]) }</span></li>
                }) }</ul>
            }
            if !decisive.is_empty() { <h3 class="caption">{ words.what_decides }</h3><ul class="proofs">{ for decisive.iter().map(proof) }</ul> }
            if is_over && decisive.is_empty() { <p class="dim">{ words.nothing_decides }</p> }
            if !others.is_empty() {
                <details><summary>{ fill(words.does_not_matter, &[&others.len()]) }</summary>
                    <ul class="proofs">{ for others.iter().map(|proof| html! { <li>{ names(proof) }</li> }) }</ul>
                </details>
            }
            if !answer.narrative.is_empty() {
                <h3 class="caption">{ words.what_happened }</h3>
                <ol class="story">{ for answer.narrative.iter().map(|told| html! {
                    <li><button onclick={Intent::Seek(Position::at(told.at)).on_click(on)}>{ stamp(told.at) }</button><span><Terms text={told.text.to_string()} /></span></li>
                }) }</ol>
            }
            <p class="drawer-row">
                if let Some(last) = answer.narrative.last() {
                    <button class="outlined" onclick={Intent::Cause(Position::at(last.at)).on_click(on)}>{ words.view_diagram }</button>
                }
                if let Some((name, title)) = answer.related_scenario.as_ref().filter(|(name, _)| *name != run.scenario) {
                    <button class="outlined" onclick={Intent::Scenario { system: run.system.clone(), name: name.clone() }.on_click(on)}>{ fill(words.told_at_leisure, &[title]) }</button>
                }
            </p>
        </>
    }
}

fn cause(words: &Words, answer: &Explanation) -> String {
    let is_mistake = answer.causes.first().is_some_and(|cause| cause.kind == CauseKind::SeededBug);
    let causes: Vec<String> = answer.causes.iter().map(|cause| to_clause(&cause.description)).collect();
    let fact = answer.headline(words.colon);
    match causes.as_slice() {
        [] => format!("{fact}{}", words.full_stop.trim_end()),
        [mistake] if is_mistake => fill(words.by_mistake, &[&fact, mistake]),
        causes => fill(words.because, &[&fact, &causes.join(words.and)]),
    }
}

/// `“The link between n1 and n2 is cut” at 6.000 s`
fn named(cause: &Cause, words: &Words) -> String {
    match cause.at {
        Some(at) => fill(words.quoted_at, &[&cause.description, &stamp(at)]),
        None => format!("“{}”", cause.description),
    }
}
