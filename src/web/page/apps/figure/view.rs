//! The figure component: the cluster view, the newest sentence, the controls and the caption.

use std::rc::Rc;

use describe::Span;
use figure_spec::crop::Crop;
use figure_spec::spec::ExtraView;
use figure_spec::strings::FigureStrings;
use stage::selection::Selection;
use ui_strings::Strings;
use web_sys::{Element, KeyboardEvent};
use worker_api::SentenceKind;
use yew::{
    AttrValue, Callback, Html, NodeRef, TargetCast, UseReducerHandle, classes, component, hook, html, use_effect_with,
    use_memo, use_mut_ref, use_node_ref, use_reducer, use_state_eq,
};

use super::FigureProps;
use super::controller::{Controller, Progress};
use super::controls::{ActionRow, Controls};
use super::extras::Extras;
use super::hooks::{focus_within, key_intent, shared_services, use_visible_animation};
use super::timeline::Timeline;
use crate::model::actions;
use crate::model::caption::{current_caption, script_captions};
use crate::model::intent::Intent;
use crate::model::shared_view::SharedView;
use crate::model::state::{AppState, StateAction};
use crate::platform::hooks::{focused_element, use_media_query};
use crate::platform::theme;
use crate::ui::hooks::driver_sync::use_driver_sync;
use crate::ui::panels::LiveRegion;
use crate::ui::stage_view::{Clock, Stage};
use crate::ui::widgets::action_list::keyed_menu;
use crate::ui::widgets::glossary_text::{GlossaryText, with_code};
use crate::ui::widgets::icons::{Icon, icon};

const SELECTED_TARGET: &str = ".hit-target[aria-pressed='true']";

/// A figure. It starts its worker when it first becomes visible, and does no work while it is off screen.
#[component]
pub fn Figure(props: &FigureProps) -> Html {
    // A key only takes effect in a list.
    html! { <>{ for std::iter::once(html! { <RunFigure key={props.strings.language_tag} ..props.clone() /> }) }</> }
}

/// A figure in one language.
#[component]
fn RunFigure(props: &FigureProps) -> Html {
    let FigureProps { spec, strings, .. } = props;
    let strings = *strings;
    let root = use_node_ref();
    let state = use_reducer(|| AppState::new(strings));
    let progress = use_state_eq(Progress::default);
    let controller = {
        let (props, dispatch, progress) = (props.clone(), state.dispatcher(), progress.setter());
        use_memo((), move |()| Controller::new(shared_services(strings), props, dispatch, move |new| progress.set(new)))
    };
    let controller: Rc<Controller> = (*controller).clone();
    controller.set_props(props.clone());

    let driver = controller.driver.clone();
    use_driver_sync(&driver, &state);
    use_props(&controller, props);
    use_visible_animation(&root, &controller);

    let on_intent = use_intents(&controller, &root);
    let on_key = {
        let (driver, state, root, on_intent) = (driver.clone(), state.clone(), root.clone(), on_intent.clone());
        Callback::from(move |event: KeyboardEvent| {
            let is_on_selection = || event.target_unchecked_into::<Element>().matches(SELECTED_TARGET) == Ok(true);
            if let Some(intent) = key_intent(&event, &driver, &state) {
                event.prevent_default();
                on_intent.emit(intent);
            } else if event.key() == "Tab" && !event.shift_key() && is_on_selection() {
                // The selection's actions come after all other nodes and links in the document.
                if focus_within(&root, ".figure-actions button") {
                    event.prevent_default();
                }
            }
        })
    };

    // Only the figure that the reader is using announces its events.
    let has_focus = use_state_eq(|| false);
    let (on_focus_in, on_focus_out) = {
        let (gained, lost) = (has_focus.setter(), has_focus.setter());
        (Callback::from(move |_| gained.set(true)), Callback::from(move |_| lost.set(false)))
    };

    let view = state.view.as_ref();
    let title = view.map(|view| view.run.caption.to_string()).unwrap_or_default();
    let caption = spec.caption.clone().unwrap_or(title);
    let parts = Parts { props, controller: &controller, state: &state, progress: &progress, on_intent: &on_intent };
    let controls =
        Controls { props, controller: &controller, state: &state, progress: &progress, on_intent: &on_intent };
    let class = classes!(
        "figure",
        (!parts.allows_cuts()).then_some("no-cuts"),
        (!spec.crop.hides_diagram).then_some("with-mechanism"),
        (!spec.crop.tables.is_empty()).then_some("chosen-tables"),
    );

    html! {
        <figure {class} ref={root} tabindex="-1" onkeydown={on_key} onfocusin={on_focus_in} onfocusout={on_focus_out}>
            <div class="figure-body">
                { parts.stage(&caption) }
                { parts.status() }
                <Extras
                    {strings}
                    spec={spec.clone()}
                    view={state.view.clone()}
                    selection={state.selection}
                    on_intent={on_intent.clone()}
                />
            </div>
            if spec.shows(ExtraView::Timeline) { { parts.timeline() } }
            { controls.render() }
            <LiveRegion {strings} view={state.view.clone().filter(|_| *has_focus)} is_playing={state.is_playing} />
            if spec.caption.as_deref() != Some("") { <figcaption>{ caption }</figcaption> }
        </figure>
    }
}

/// Renders the parts of a figure above its controls.
struct Parts<'a> {
    props: &'a FigureProps,
    controller: &'a Controller,
    state: &'a UseReducerHandle<AppState>,
    progress: &'a Progress,
    on_intent: &'a Callback<Intent>,
}

impl Parts<'_> {
    fn is_interactive(&self) -> bool {
        !self.props.is_locked && self.props.spec.allowed.as_ref().is_none_or(|allowed| !allowed.is_empty())
    }

    fn allows(&self, lines: &str) -> bool {
        self.controller.refusal(lines).is_none()
    }

    /// The scissors and ports on a link are hidden if its first action, the cut, is refused.
    fn allows_cuts(&self) -> bool {
        let Some(view) = &self.state.view else { return false };
        view.frame.links.iter().any(|link| {
            let actions = actions::for_link(&view.frame, link, self.props.strings);
            actions.first().is_some_and(|cut| self.allows(&cut.command))
        })
    }

    fn stage(&self, caption: &str) -> Html {
        let Parts { props, controller, state, progress, on_intent } = *self;
        let FigureProps { ref spec, strings, .. } = *props;
        let driver = &controller.driver;
        let view = state.view.as_ref();

        let stage_name = [strings.stage, caption].join(if caption.is_empty() { "" } else { strings.colon });
        let is_brief = progress.end.is_some_and(|end| end.time.since(progress.start.time) < Span::seconds(1));
        let is_untouched = progress.moves == 0 && state.selection.is_none();

        html! {
            <div class="figure-stage">
                <Clock driver={driver.clone()} speed={state.speed} {strings} is_precise={!spec.is_guided || is_brief} />
                <Stage
                    driver={driver.clone()}
                    view={state.view.clone()}
                    selection={state.selection}
                    is_playing={state.is_playing}
                    {strings}
                    is_narrow=true
                    is_starting={view.is_none() && progress.error.is_none()}
                    first_picture={None::<AttrValue>}
                    tool={state.tool}
                    arrangement={state.arrangement.clone()}
                    hint={None}
                    name={AttrValue::from(stage_name)}
                    projected=false
                    on_intent={on_intent.clone()}
                />
                if view.is_some() && self.is_interactive() && is_untouched && !props.is_challenge {
                    <p class="figure-hint">{ FigureStrings::of(strings).select_hint }</p>
                }
                if let Some(error) = &progress.error { { error_view(strings, error) } }
            </div>
        }
    }

    /// A notice, or else the selection's actions, or else a sentence about the run.
    fn status(&self) -> Html {
        let Parts { props, controller, state, .. } = *self;
        let FigureProps { ref spec, strings, .. } = *props;
        let view = state.view.as_ref();
        let selected = state.selection.zip(view).filter(|_| self.is_interactive());
        let on_dismiss = {
            let dispatch = state.dispatcher();
            Callback::from(move |_| dispatch.dispatch(StateAction::SetNotice(None)))
        };

        html! {
            <div class="figure-status">
                if let Some(notice) = &state.notice {
                    <p class="figure-notice" role="alert"><span>{ with_code(&notice.text) }</span></p>
                    <button class="figure-button icon-only" aria-label={strings.dismiss} onclick={on_dismiss}>
                        { icon(Icon::Cross) }
                    </button>
                } else if let Some((selection, view)) = selected {
                    { self.action_row(view, selection) }
                } else if let Some(view) = view.filter(|_| spec.is_guided) {
                    { guiding_sentence(view, !controller.is_guided()) }
                } else if let Some(view) = view {
                    { newest_sentence(view, &spec.crop) }
                }
            </div>
        }
    }

    fn action_row(&self, view: &SharedView, selection: Selection) -> Html {
        let strings = self.props.strings;
        let mut actions = actions::for_selection(view, selection, strings);
        actions.retain(|action| action.disabled_reason.is_none() && self.allows(&action.command));

        let row = html! {
            <ActionRow
                {strings}
                {selection}
                name={selection.to_text(&view.frame)}
                driver={self.controller.driver.clone()}
                {actions}
                on_intent={self.on_intent.clone()}
            />
        };
        keyed_menu(strings, selection, row)
    }

    fn timeline(&self) -> Html {
        let Parts { props, controller, state, progress, on_intent } = *self;
        html! {
            <div class="figure-timeline">
                if let Some(view) = &state.view {
                    <Timeline
                        strings={props.strings}
                        driver={controller.driver.clone()}
                        view={view.clone()}
                        start={progress.start}
                        end={progress.end}
                        is_locked={props.is_locked}
                        on_intent={on_intent.clone()}
                    />
                }
            </div>
        }
    }
}

/// Restarts, unlocks or recolours the figure when the corresponding property changes.
#[hook]
fn use_props(controller: &Rc<Controller>, props: &FigureProps) {
    let reduced_motion = use_media_query("(prefers-reduced-motion: reduce)");
    {
        // A challenge must play to show the result of a move.
        let (controller, may_play) = (controller.clone(), !reduced_motion || props.is_challenge);
        use_effect_with(props.spec.clone(), move |spec| controller.restart(None, spec.autoplay && may_play));
    }
    {
        let (controller, was_locked) = (controller.clone(), use_mut_ref(|| props.is_locked));
        use_effect_with(props.is_locked, move |&is_locked| match (was_locked.replace(is_locked), is_locked) {
            (true, false) => controller.play(),
            (false, true) => controller.driver.set_playing(false),
            _ => {}
        });
    }
    let (driver, is_dark) = (controller.driver.clone(), use_media_query("(prefers-color-scheme: dark)"));
    use_effect_with((is_dark, props.theme_revision), move |_| {
        theme::set_projector(false);
        driver.reload_theme();
    });
}

/// Returns the callback for the figure's controls. A move closes the selection's actions, to show what it causes.
#[hook]
fn use_intents(controller: &Rc<Controller>, root: &NodeRef) -> Callback<Intent> {
    let (controller, root) = (controller.clone(), root.clone());
    let on_intent = use_memo((), move |()| {
        Callback::from(move |intent: Intent| {
            let deselects = matches!(intent, Intent::RunCommand(_) | Intent::Select(None));
            controller.handle(intent);
            if deselects {
                let selector = ".figure-actions, .cut-button, .link-port";
                if focused_element().is_some_and(|focused| focused.closest(selector).ok().flatten().is_some()) {
                    focus_within(&root, SELECTED_TARGET);
                }
                controller.handle(Intent::Select(None));
            }
        })
    });
    (*on_intent).clone()
}

/// The author's latest sentence. A run that the reader has changed, or that has no such sentence, shows its status.
fn guiding_sentence(view: &SharedView, is_changed: bool) -> Html {
    let text = match script_captions(view).rfind(|(at, _)| *at <= view.frame.at) {
        _ if is_changed || script_captions(view).next().is_none() => view.frame.status.sentence.as_str(),
        Some((_, text)) => text,
        None => "",
    };
    html! { <p class="figure-sentence"><span><GlossaryText text={text.to_owned()} is_focusable=false /></span></p> }
}

/// Leaves out sentences about hidden nodes.
fn newest_sentence(view: &SharedView, crop: &Crop) -> Html {
    let Some(newest) = view.narration.iter().rfind(|sentence| !crop.names_hidden_node(&sentence.text)) else {
        return Html::default();
    };
    let is_violation = newest.kind == SentenceKind::Violation;
    let caption = Some(current_caption(view)).filter(|caption| !is_violation && !crop.names_hidden_node(caption));
    let text = caption.unwrap_or(newest.text.as_str()).to_owned();
    html! {
        <p class={classes!("figure-sentence", is_violation.then_some("violation-text"))}>
            if is_violation { { icon(Icon::Warning) } }<span><GlossaryText {text} is_focusable=false /></span>
        </p>
    }
}

pub fn error_view(strings: &Strings, error: &str) -> Html {
    html! {
        <div class="figure-error" role="alert">
            <b>{ FigureStrings::of(strings).cannot_show }</b>
            <p>{ with_code(error) }</p>
        </div>
    }
}
