//! The inspector: details of the selection. The first tab explains why it is in its current state.

mod decision;
mod events;
mod logs;
mod message;
mod queues;
mod summary;
mod why;
mod yaml;

use std::sync::Arc;

use leptos::prelude::*;

use super::derived::memo;
use super::icons::Icon;
use super::operations::Operations;
use super::page::{Page, page};
use super::text::{StateIcon, t};
use super::traffic::FailureDetails;
use super::walkthrough::Walkthrough;
use super::widgets::tabs::{panel_id, tab_id};
use super::widgets::{Empty, IconButton, Tab, Tabs};
use crate::panel::application::{application, back_button, overview};
use crate::panel::{TopicPanel, behavior};
use crate::walkthrough::WalkthroughFooter;
use orrery_i18n::Lang;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::panel::Topic;
use orrery_view::inspector::InspectorView;
use orrery_view::subject::Subject;

/// The element ID prefix of these tabs.
const NAME: &str = "inspect";

#[component]
pub fn Inspector() -> impl IntoView {
    let page = page();
    let is_failure = memo(move || page.has_selected_request());
    let exists = application().exists;
    let is_overview = memo(move || page.store.inspector.with(Option::is_none) && exists.get());
    move || {
        if is_failure.get() {
            FailureDetails().into_any()
        } else if is_overview.get() {
            overview()
        } else {
            Details().into_any()
        }
    }
}

/// Returns the view of the selection, unless that is a lesson, which the player shows.
fn inspected(page: Page) -> Signal<Option<Arc<InspectorView>>> {
    Signal::derive(move || page.store.inspector.get().filter(|it| it.subject != Subject::Script))
}

/// The details of anything but a failure.
#[component]
fn Details() -> impl IntoView {
    let page = page();
    let inspected = inspected(page);
    let chosen = RwSignal::new("why");
    let why = why::WhyState::new(page, chosen);
    // Back and Next are shown only when there are steps to go through.
    let has_steps = memo(move || {
        let steps = inspected
            .with(|view| view.as_ref().map(|it| (it.steps().len(), it.walkthrough.is_some())));
        steps.is_some_and(|(steps, is_story)| is_story || steps > 1 && chosen.get() == "why")
    });
    let scrolled: NodeRef<leptos::html::Div> = NodeRef::new();
    let subject = memo(move || page.selected.get());
    Effect::new(move || {
        subject.track();
        if let Some(panel) = scrolled.get_untracked() {
            panel.set_scroll_top(0);
        }
    });
    let (title, hint) = (t(Lang::nothing_selected), t(Lang::nothing_selected_hint));
    view! {
        <div class="inspector">
            {back_button()}
            <InspectorHeader/>
            <Operations/>
            <TabBar chosen=chosen/>
            <Show
                when=move || inspected.with(Option::is_some)
                fallback=move || view! {
                    <Empty
                        icon="inspect"
                        title=Signal::derive(move || title().to_string())
                        hint=Signal::derive(move || hint().to_string())
                    />
                }
            >
                <div
                    class="inspector__panel"
                    node_ref=scrolled
                    role="tabpanel"
                    tabindex="0"
                    id=move || panel_id(NAME, chosen.get())
                    aria-labelledby=move || tab_id(NAME, chosen.get())
                >
                    {why::diagnosis(why)}
                    {behavior(chosen)}
                    {why::folded_decision(why)}
                    {move || {
                        let view = inspected.get()?;
                        Some(panel(chosen.get(), view, why))
                    }}
                </div>
                {move || has_steps.get().then(|| view! { <WalkthroughFooter/> })}
            </Show>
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

#[component]
fn TabBar(
    /// The selected tab.
    chosen: RwSignal<&'static str>,
) -> impl IntoView {
    let page = page();
    let label = t(Lang::inspector);
    let tab = |id: &'static str, text: fn(Lang) -> &'static str| {
        let text = t(text);
        Tab::new(id, Signal::derive(move || text().to_string()))
    };
    let count = Signal::derive(move || {
        let inspected = page.store.inspector.get();
        inspected.map(|view| view.events.len()).filter(|count| *count > 0)
    });
    let tabs = vec![
        tab("why", Lang::tab_why),
        tab("summary", Lang::tab_summary),
        tab("yaml", Lang::tab_yaml),
        Tab { count, ..tab("events", Lang::tab_events) },
        tab("logs", Lang::tab_logs),
    ];
    let any = move || {
        page.store
            .inspector
            .with(|view| view.as_ref().is_some_and(|view| view.walkthrough.is_none()))
    };
    view! {
        <div class="inspector__bar" hidden=move || !any()>
            <Tabs
                name=NAME
                label=Signal::derive(move || label().to_string())
                tabs=tabs
                chosen=chosen
                on_choose=move |id| chosen.set(id)
            />
        </div>
    }
}

/// The selection's name, kind, namespace and state, with its action menu.
#[component]
fn InspectorHeader() -> impl IntoView {
    let page = page();
    let inspected = inspected(page);
    let close = t(Lang::close);
    let open_actions = move |event: web_sys::MouseEvent| {
        if let Some(view) = page.store.inspector.get_untracked() {
            page.open_context_menu(&event, &view.subject, &view.title);
        }
    };
    view! {
        {move || inspected.get().map(|view| {
            let title = view.walkthrough.as_ref().map(|story| &story.title);
            let name = title.map_or(&view.title, |title| &title[page.lang.get()]);
            let name = name.to_string();
            let shown = view.clone();
            let zoom = crate::close_up::details_button(page, &view.subject);
            view! {
                <div class="inspector__head">
                    <div class="inspector__title">
                        <h2 class="inspector__name">{name.clone()}</h2>
                        {zoom}
                        <button
                            type="button"
                            id="inspect-actions"
                            class="icon-button icon-button--small"
                            aria-haspopup="menu"
                            aria-label=page.lang.get().actions_of(&name)
                            on:click=open_actions
                        >
                            <Icon name="more"/>
                        </button>
                        <IconButton
                            icon="close"
                            class="icon-button--small"
                            label=Signal::derive(move || close().to_string())
                            on_click=move |_| page.send(Intent::Select(None))
                        />
                    </div>
                    <Metadata view=shown/>
                </div>
            }
        })}
    }
}

#[component]
fn Metadata(view: Arc<InspectorView>) -> impl IntoView {
    let page = page();
    let namespace = view.namespace.to_string();
    let is_process = matches!(view.subject, Subject::Place(_));
    let state = view.state.clone().map(|(display, status)| {
        // An object's status is Kubernetes' own word, but that of a process is ours.
        let status = if is_process { page.lang.get().process_status(&status) } else { &status };
        view! {
            <span class="with-look">
                <StateIcon state=Signal::stored(display)/>
                {status.to_string()}
            </span>
        }
    });
    view! {
        <p class="inspector__facts">
            {(!view.kind.is_empty()).then(|| view! { <span>{view.kind.to_string()}</span> })}
            {(!namespace.is_empty()).then(|| view! {
                <span>{move || page.lang.get().in_namespace(&namespace)}</span>
            })}
            {state}
        </p>
        {view.gone.then(|| view! { <p class="inspector__gone">{t(Lang::is_gone)}</p> })}
    }
}
