//! The inspector, which the page calls Details: the selection, or else the application.

mod decision;
mod events;
mod header;
mod logs;
mod message;
mod queues;
pub mod replicas;
mod summary;
mod why;
mod workload;
mod yaml;

use std::sync::Arc;

use leptos::prelude::*;

use crate::story;

use super::derived::memo;
use super::text::{Message, label};
use super::traffic::{FailureDetails, has_selected_request};
use super::walkthrough::{Walkthrough, WalkthroughFooter};
use super::widgets::tabs::{panel_id, tab_id};
use super::widgets::{Empty, Tab, Tabs};
use crate::context::{context, feature_context};
use crate::dom;
use crate::panel::application::{self, application, overview};
use crate::panel::{TopicPanel, behavior};
use orrery_i18n::{chrome, inspector as texts, panels, player};
use orrery_ui_model::panel::Topic;
use orrery_view::inspector::InspectorView;
use orrery_view::subject::{ObjectId, Subject};

pub use header::close_button;
pub use workload::readiness;

feature_context! {
    InspectorContext {
        inspector: InspectorState,
        engine: crate::engine::Engine,
        map: crate::map::MapState,
    }
}

/// The element ID prefix of the tabs.
const NAME: &str = "inspect";
/// The first tab of a workload. Anything else starts with Why.
const OVERVIEW: &str = "overview";
const WHY: &str = "why";

#[derive(Clone, Copy, Default)]
pub struct InspectorState {
    /// The tab that the user has chosen; `None` for the first.
    tab: RwSignal<Option<&'static str>>,
}

impl InspectorState {
    pub fn reset(self) {
        self.tab.set(None);
    }
}

pub fn show_why(cx: InspectorContext, id: ObjectId) {
    cx.inspector.tab.set(id.keeps_pods().then_some(WHY));
    cx.select(id.into());
    dom::focus_soon(application::ID);
}

/// Opens a workload with the focus on its Replicas slider.
pub fn show_replicas(cx: InspectorContext, id: ObjectId) {
    cx.inspector.reset();
    cx.select(id.into());
    cx.after_worker(Box::new(|| dom::focus_soon(replicas::ID)));
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Content {
    /// A selection in a recording waits for the engine.
    Loading,
    Failure,
    /// Only the steps of the open story, or of what has just happened.
    Steps,
    /// The masters' duties above those steps, while the masters are drawn as machines.
    Duties,
    Subject,
    Application,
    Nothing,
}

#[component]
pub fn Inspector() -> impl IntoView {
    let cx: InspectorContext = context();
    let application = application();
    // An application of one workload is shown as that workload.
    let subject = memo(move || match inspected(cx) {
        Some(view) => Some(view.subject.clone()),
        None => application.only_workload.get().map(Subject::from),
    });
    // What the user selects within a story takes the place of its steps.
    let before_story = StoredValue::new(None);
    let is_selected_later = memo(move || {
        let selected = cx.selected.get();
        if !cx.mode.has_story() || selected.is_none() {
            before_story.set_value(selected.clone());
        }
        selected != before_story.get_value()
    });
    let has_duties = memo(move || {
        cx.map.shows_machines.get() && cx.store.machines.get().is_some_and(|it| it.entry.is_none())
    });
    let content = memo(move || match subject.with(Option::is_some) {
        _ if cx.engine.has_left_recording.get() => Content::Loading,
        _ if has_selected_request(cx.to()) => Content::Failure,
        _ if has_duties.get()
            && (inspected(cx).is_none() || cx.mode.has_story() && !is_selected_later.get()) =>
        {
            Content::Duties
        }
        _ if story::subject(cx.store).is_some() && !is_selected_later.get() => Content::Steps,
        true => Content::Subject,
        false if application.exists.get() => Content::Application,
        false if cx.store.narration.with(Option::is_some) => Content::Steps,
        false => Content::Nothing,
    });
    // It has to follow the selection before a story opens, too.
    Effect::new(move || is_selected_later.track());
    move || match content.get() {
        content @ (Content::Steps | Content::Duties) => view! {
            <div class="inspector inspector--steps" id=application::ID tabindex="-1">
                <div class="application__close">{close_button(cx)}</div>
                {(content == Content::Duties).then(|| crate::masters::duties::lanes(cx.to()))}
                {story::list::list(cx.to())}
            </div>
        }
        .into_any(),
        Content::Failure => FailureDetails().into_any(),
        Content::Subject => view! { <Details subject=subject/> }.into_any(),
        Content::Application => overview(),
        Content::Loading => view! {
            <div class="inspector__waiting">
                {empty(&player::LOADING_ENGINE, &player::LOADING_ENGINE_HINT)}
                <div class="application__close">{close_button(cx)}</div>
            </div>
        }
        .into_any(),
        Content::Nothing => empty(&chrome::NOTHING_SELECTED, &chrome::NOTHING_SELECTED_HINT),
    }
}

fn empty(title: Message, hint: Message) -> AnyView {
    view! {
        <div class="inspector"><Empty icon="inspect" title=label(title) hint=label(hint)/></div>
    }
    .into_any()
}

/// Returns the view of the selection, unless that is a lesson, which the player shows.
fn inspected(cx: InspectorContext) -> Option<Arc<InspectorView>> {
    cx.store.inspector.get().filter(|it| it.subject != Subject::Script)
}

#[component]
fn Details(subject: Memo<Option<Subject>>) -> impl IntoView {
    let cx: InspectorContext = context();
    let workload = memo(move || {
        let id = subject.get()?.object().cloned().filter(|id| id.keeps_pods())?;
        inspected(cx).is_none_or(|it| !it.gone).then_some(id)
    });
    let first = memo(move || if workload.with(Option::is_some) { OVERVIEW } else { WHY });
    let chosen = memo(move || inspected(cx).and(cx.inspector.tab.get()).unwrap_or(first.get()));
    let choose = Callback::new(move |tab: &'static str| {
        cx.inspector.tab.set(Some(tab).filter(|it| *it != first.get_untracked()));
        if let (None, Some(subject)) = (cx.selected.get_untracked(), subject.get_untracked()) {
            cx.select(subject);
        }
    });
    let why = why::WhyState::new(cx, chosen);
    let has_news = memo(move || {
        let is_own = || subject.get().is_some_and(|it| story::list::concerns(cx.to(), &it));
        let is_gone_or_node = inspected(cx).is_some_and(|it| it.gone || it.kind == "Node");
        chosen.get() == WHY && is_gone_or_node && is_own()
    });
    let is_story = memo(move || inspected(cx).is_some_and(|it| it.walkthrough.is_some()));
    // Back and Next are shown only when there are steps to go through.
    let has_steps = memo(move || {
        is_story.get()
            || chosen.get() == WHY && inspected(cx).is_some_and(|it| it.steps().len() > 1)
    });
    let scrolled: NodeRef<leptos::html::Div> = NodeRef::new();
    Effect::new(move || {
        subject.track();
        chosen.track();
        if let Some(panel) = scrolled.get_untracked() {
            panel.set_scroll_top(0);
        }
    });
    let tabs = move || {
        let tabs = tabs(cx, first.get());
        let title = label(&panels::INSPECTOR);
        view! {
            <Tabs name=NAME label=title tabs=tabs chosen=chosen on_choose=choose/>
        }
    };
    view! {
        <div class="inspector" id=application::ID tabindex="-1">
            <header::Header subject=subject/>
            <div class="inspector__bar" hidden=is_story>{tabs}</div>
            <div
                class="inspector__panel"
                node_ref=scrolled
                role="tabpanel"
                tabindex="0"
                id=move || panel_id(NAME, chosen.get())
                aria-labelledby=move || tab_id(NAME, chosen.get())
            >
                <For
                    each=move || workload.get().filter(|_| chosen.get() == OVERVIEW)
                    key=|id| id.clone()
                    children=|id| view! { <workload::Workload id=id/> }
                />
                {why::diagnosis(why)}
                {move || has_news.get().then(|| story::list::list(cx.to()))}
                {behavior(chosen)}
                {why::folded_decision(why)}
                {move || {
                    let tab = Some(chosen.get()).filter(|it| *it != OVERVIEW)?;
                    Some(panel(tab, inspected(cx)?, why))
                }}
            </div>
            {move || has_steps.get().then(|| view! { <WalkthroughFooter/> })}
        </div>
    }
}

/// Renders the panel of a tab.
fn panel(chosen: &str, view: Arc<InspectorView>, why: why::WhyState) -> AnyView {
    if let Some(story) = &view.walkthrough {
        return view! { <Walkthrough steps=story.steps.clone() is_story=true/> }.into_any();
    }
    let subject = view.subject.clone();
    match chosen {
        "summary" => {
            view! { <summary::Summary/><TopicPanel topic=Topic::Resources(subject)/> }.into_any()
        }
        "yaml" => view! { <yaml::Yaml view=view/> }.into_any(),
        "events" => view! { <events::Events view=view/> }.into_any(),
        "logs" => view! { <logs::Logs view=view/> }.into_any(),
        _ => view! { <why::Why view=view state=why/> }.into_any(),
    }
}

/// Returns the tabs from `first` on.
fn tabs(cx: InspectorContext, first: &str) -> Vec<Tab> {
    let tab = |id: &'static str, text: Message| Tab::new(id, label(text));
    let count =
        Signal::derive(move || inspected(cx).map(|it| it.events.len()).filter(|count| *count > 0));
    let all = [
        tab(OVERVIEW, &texts::MANAGE),
        tab(WHY, &panels::TAB_WHY),
        tab("summary", &panels::TAB_SUMMARY),
        tab("yaml", &panels::TAB_YAML),
        Tab { count, ..tab("events", &panels::TAB_EVENTS) },
        tab("logs", &panels::TAB_LOGS),
    ];
    all.into_iter().skip_while(|tab| tab.id != first).collect()
}
