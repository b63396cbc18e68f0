//! The views that an author can add beside or below the cluster.

use std::rc::Rc;

use figure_spec::FigureSpec;
use figure_spec::spec::ExtraView;
use stage::selection::Selection;
use ui_strings::{Strings, format};
use worker_api::SentenceKind;
use yew::{Callback, Html, Properties, component, html, use_state_eq};

use crate::model::intent::Intent;
use crate::model::shared_view::SharedView;
use crate::ui::board::BoardSections;
use crate::ui::panels::{logs, property_list, readout, verdict_bar};
use crate::ui::widgets::glossary_text::GlossaryText;

#[derive(Properties, PartialEq)]
pub struct ExtrasProps {
    pub strings: &'static Strings,
    pub spec: Rc<FigureSpec>,
    pub view: Option<SharedView>,
    pub selection: Option<Selection>,
    pub on_intent: Callback<Intent>,
}

/// Renders the containers before there is a run, so that the figure's height does not change when it loads.
#[component]
pub fn Extras(ExtrasProps { strings, spec, view, selection, on_intent }: &ExtrasProps) -> Html {
    let strings = *strings;
    let shows_properties = use_state_eq(|| false);
    let on_verdict_intent = {
        let (shows_properties, on_intent) = (shows_properties.clone(), on_intent.clone());
        Callback::from(move |intent| match intent {
            Intent::ToggleDrawer(_) => shows_properties.set(!*shows_properties),
            intent => on_intent.emit(intent),
        })
    };
    let render = |extra: ExtraView, view: &SharedView| match extra {
        ExtraView::Board => {
            html! {
                <BoardSections {strings} view={view.clone()} selection={*selection} on_intent={on_intent.clone()} />
            }
        }
        ExtraView::Narration => narration(strings, view),
        ExtraView::Metrics => readout(strings, view, false),
        ExtraView::Logs => logs(strings, view, on_intent),
        ExtraView::Verdict | ExtraView::Timeline | ExtraView::Command => Html::default(),
    };
    let is_panel = |extra: &ExtraView| !matches!(extra, ExtraView::Verdict | ExtraView::Timeline | ExtraView::Command);
    let panels: Vec<ExtraView> = spec.views.iter().copied().filter(is_panel).collect();
    html! {
        <>
            if !panels.is_empty() {
                <div class="figure-extra" role="group" aria-label={strings.details} tabindex="0">
                    if let Some(view) = view { { for panels.iter().map(|extra| render(*extra, view)) } }
                </div>
            }
            if spec.shows(ExtraView::Verdict) {
                <div class="figure-verdict">
                    if let Some(view) = view {
                        { verdict_bar(strings, &view.frame, &on_verdict_intent) }
                        if *shows_properties {
                            <div
                                class="figure-properties"
                                role="group"
                                aria-label={strings.view_properties}
                                tabindex="0"
                            >
                                { property_list(strings, view, on_intent) }
                            </div>
                        }
                    }
                </div>
            }
        </>
    }
}

/// The recent sentences, newest first.
fn narration(strings: &Strings, view: &SharedView) -> Html {
    if view.narration.is_empty() {
        return html! { <p class="muted">{ strings.no_events }</p> };
    }
    html! {
        <ol class="figure-narration">
            { for view.narration.iter().rev().map(|sentence| html! {
                <li class={(sentence.kind == SentenceKind::Violation).then_some("violation-text")}>
                    <code>{ format!("{} s", format::timestamp(sentence.at)) }</code>
                    <span><GlossaryText text={sentence.text.to_string()} is_focusable=false /></span>
                </li>
            }) }
        </ol>
    }
}
