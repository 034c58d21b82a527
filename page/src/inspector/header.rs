//! The head of Details: what the subject is and does, and the actions of a node or a component.

use leptos::prelude::*;

use super::InspectorContext;
use super::{inspected, readiness};
use crate::actions::open_context_menu;
use crate::context::context;
use crate::derived::memo;
use crate::dom;
use crate::icons::Icon;
use crate::page::LayoutPanel;
use crate::panel::application::{application, overview_link};
use crate::text::{StateIcon, label, t};
use crate::widgets::IconButton;
use orrery_i18n::{
    chrome, inspector as texts, operations as operations_texts, panels, pod_card, story,
};
use orrery_ui_model::actions::MenuItem;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::operations;
use orrery_view::node::{Bar, bytes_of, cores_of};
use orrery_view::pod::PodDisplayState;
use orrery_view::story::Explanation;
use orrery_view::subject::Subject;

#[component]
pub fn Header(subject: Memo<Option<Subject>>) -> impl IntoView {
    let cx: InspectorContext = context();
    let object = memo(move || subject.get()?.object().cloned());
    let name = memo(move || match inspected(cx) {
        Some(view) => {
            let story = view.walkthrough.as_ref();
            story.map_or(&view.title, |it| &it.title[cx.lang.get()]).to_string()
        }
        None => object.get().map(|id| id.name.to_string()).unwrap_or_default(),
    });
    let kind = move || {
        let lang = cx.lang.get();
        Some(match object.get() {
            Some(id) if id.namespace.is_empty() => story::kind_name(&id.kind, lang).to_owned(),
            Some(id) => texts::kind_in(story::kind_name(&id.kind, lang), &id.namespace).text(lang),
            None => inspected(cx)?.kind.to_string(),
        })
    };
    let only_workload = application().only_workload;
    let is_application =
        memo(move || object.with(Option::is_some) && object.get() == only_workload.get());
    let role = move || Some(texts::role(&subject.get()?)?[cx.lang.get()]);
    let open_actions = move |event: web_sys::MouseEvent| {
        if let Some(subject) = subject.get_untracked() {
            open_context_menu(*cx, &event, &subject, &name.get_untracked());
        }
    };
    view! {
        <div class="inspector__head">
            <div class="inspector__kind">
                <span>{kind}</span>
                {move || (!is_application.get()).then(overview_link)}
            </div>
            <div class="inspector__title">
                <h2 class="inspector__name">{name}</h2>
                {move || status(cx).or_else(|| readiness(cx, &object.get()?))}
                {move || crate::close_up::details_button(cx.to(), &subject.get()?)}
                <button
                    type="button"
                    id="inspect-actions"
                    class="icon-button icon-button--small"
                    aria-haspopup="menu"
                    aria-label=move || chrome::actions_of(&name.get()).plain(cx.lang.get())
                    on:click=open_actions
                >
                    <Icon name="more"/>
                </button>
                {close_button(cx)}
            </div>
            <p class="inspector__role">{role}</p>
            <Show when=move || inspected(cx).is_some_and(|it| it.gone)>
                <p class="inspector__gone">{t(&panels::IS_GONE)}</p>
            </Show>
            {move || reserved(cx, &subject.get()?)}
            {buttons(cx, subject)}
        </div>
    }
}

/// Renders the button that closes Details in an embed, which has no row that leads back.
pub fn close_button(cx: InspectorContext) -> Option<AnyView> {
    let close = move |_| {
        cx.send(Intent::Select(None));
        cx.layout.wants_overview.set(false);
        cx.layout.panel.set(LayoutPanel::Centre);
        dom::focus_soon("centre");
    };
    cx.mode.is_embed().then(|| {
        let label = label(&chrome::CLOSE);
        view! { <IconButton icon="close" class="icon-button--small" label=label on_click=close/> }
            .into_any()
    })
}

fn status(cx: InspectorContext) -> Option<AnyView> {
    let inspected = inspected(cx)?;
    let (mut state, status) = inspected.state.clone()?;
    // An object's status is Kubernetes' own word, but that of a process is ours.
    let status = match inspected.subject {
        _ if state == PodDisplayState::Ready
            && inspected.answer == Some(Explanation::StoppedByYou) =>
        {
            state = PodDisplayState::Unknown;
            format!("{status} ({})", pod_card::LAST_REPORTED[cx.lang.get()])
        }
        Subject::Place(_) => panels::process_status(&status, cx.lang.get()).to_owned(),
        _ => status.to_string(),
    };
    Some(view! { <span class="with-look"><StateIcon state=state/>{status}</span> }.into_any())
}

/// Renders how much of a worker's CPU and memory its pods request.
fn reserved(cx: InspectorContext, subject: &Subject) -> Option<AnyView> {
    let id = subject.object().filter(|id| id.kind == "Node")?;
    cx.store.workers.track_keys();
    let worker = cx.store.workers.cell(&id.name)?.get();
    let lang = cx.lang.get();
    let row = |title: &'static str, bar: &Bar, format: fn(u64, u64) -> String| {
        let style = format!("--part:{}%", bar.percent());
        let amount = format(bar.used(), bar.capacity);
        view! { <dt>{title}</dt><dd style=style>{amount}</dd> }.into_any()
    };
    let rows = vec![
        row(texts::RESERVED_CPU[lang], &worker.cpu, cores_of),
        row(texts::RESERVED_MEMORY[lang], &worker.memory, bytes_of),
    ];
    Some(
        view! { <div class="info-panel__gauge inspector__reserved"><dl>{rows}</dl></div> }
            .into_any(),
    )
}

/// Renders the operations of a node or a component. A workload's are among its suggestions.
fn buttons(cx: InspectorContext, subject: Memo<Option<Subject>>) -> AnyView {
    let items = memo(move || {
        let subject = subject.get().filter(|it| !it.object().is_some_and(|id| id.keeps_pods()));
        let Some(subject) = subject else { return Vec::new() };
        cx.store.revision.track();
        cx.store.picture.with_value(|picture| operations::of(picture, &subject, cx.lang.get()))
    });
    let button = move |MenuItem { label, command, act, .. }: MenuItem| {
        let run = move |_| cx.act(act.clone());
        view! {
            <button type="button" class="button" data-tip=command on:click=run>{label}</button>
        }
    };
    let all = move || items.get().into_iter().map(button).collect_view();
    let hint = move || {
        let lang = cx.lang.get();
        let can_drain =
            items.with(|all| all.iter().any(|it| it.label == operations_texts::ACTION_DRAIN[lang]));
        can_drain.then_some(texts::CORDON_AND_DRAIN[lang])
    };
    view! { <div class="operations">{all}</div><p class="info-panel__note">{hint}</p> }.into_any()
}
