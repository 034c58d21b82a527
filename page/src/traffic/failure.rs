//! The inspector's contents for a failed request: its cause, its diagram and its fix.

use std::sync::Arc;

use leptos::prelude::*;

use super::FailureSteps;
use super::diagram::diagram;
use crate::derived::memo;
use crate::dom;
use crate::page::{LayoutPanel, Page, page};
use crate::panel::blocks::prose;
use crate::text::{StateIcon, label, t};
use crate::widgets::{Button, ButtonKind, IconButton};
use orrery_i18n::Lang;
use orrery_view::editor::FileView;
use orrery_view::pod::PodDisplayState;
use orrery_view::traffic::failure::FailureView;
use orrery_widgets::intent::Intent;

#[component]
pub fn FailureDetails() -> impl IntoView {
    let page = page();
    let number = memo(move || page.selected_failure().unwrap_or(0));
    let failure =
        memo(move || page.store.traffic.failure.get().filter(|it| it.number == number.get()));
    let title = move || {
        let (lang, failure) = (page.lang.get(), failure.get());
        failure.map_or(lang.lane_failures().to_owned(), |it| lang.request_number(it.request))
    };
    let position =
        move || page.lang.get().failure_of(number.get(), page.failures().max(number.get()));
    let facts = move || {
        let failure = failure.get()?;
        Some(view! {
            <span class="with-look">
                <StateIcon state=PodDisplayState::Failed/>
                {page.lang.get().pick(&failure.symptom).clone()}
            </span>
        })
    };
    let body = move || match failure.get() {
        Some(failure) => explanation(page, &failure),
        None => view! { <p class="failure__note">{t(Lang::failure_pending)}</p> }.into_any(),
    };
    view! {
        <div class="inspector failure">
            <div class="inspector__head">
                <div class="inspector__title">
                    <h2 class="inspector__name inspector__name--words">{title}</h2>
                    <FailureSteps/>
                    <IconButton
                        icon="close"
                        class="icon-button--small"
                        label=label(Lang::close)
                        on_click=move |_| page.send(Intent::Select(None))
                    />
                </div>
                <p class="inspector__facts">
                    <span>{position}</span>
                    {facts}
                </p>
            </div>
            <div class="failure__body" tabindex="0" role="group" aria-label=title>{body}</div>
            {move || replay_button(page, failure.get()?)}
        </div>
    }
}

fn explanation(page: Page, failure: &FailureView) -> AnyView {
    let lang = page.lang.get();
    let change = failure.assumed_of.clone().map(|object| {
        view! {
            " "
            <button type="button" class="failure__link" on:click=move |_| page.select(object.clone().into())>
                {lang.change_assumption()}
            </button>
        }
    });
    let edit = failure.change.as_ref().map(|change| {
        let line = |line: &String| view! { <ins>{line.clone()}</ins> };
        view! {
            <div class="failure__diff">
                <span>{change.workload.slash()}</span>
                {change.lines.iter().map(line).collect_view()}
            </div>
            <p class="failure__note">{lang.replay_note()}</p>
        }
    });
    let fix = Some(lang.pick(&failure.fix)).filter(|it| !it.is_empty()).map(|fix| {
        view! { <h3 class="section-title">{lang.failure_fix()}</h3><p>{prose(fix)}</p> }
    });
    view! {
        <p class="failure__cause" aria-live="polite">{prose(lang.pick(&failure.cause).as_str())}</p>
        {failure.diagram.as_ref().map(|it| diagram(it, lang))}
        <p class="failure__note">{prose(lang.pick(&failure.assumption).as_str())}{change}</p>
        {fix}
        {edit}
    }
    .into_any()
}

fn replay_button(page: Page, failure: Arc<FailureView>) -> Option<AnyView> {
    let action = page.lang.get().pick(&failure.change.as_ref()?.action).clone();
    let replay = move |_| {
        let drafts = page.files.all().into_iter().map(|(name, text)| FileView { name, text });
        page.send(Intent::ReplayWithFix(drafts.collect()));
        page.selected.set(None);
        page.panel.set(LayoutPanel::Stage);
        dom::focus_soon("stage");
    };
    let button =
        view! { <Button kind=ButtonKind::Primary icon="branch" on_click=replay>{action}</Button> };
    Some(view! { <div class="failure__foot">{button}</div> }.into_any())
}
