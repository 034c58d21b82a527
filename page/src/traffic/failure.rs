//! The inspector's contents for a failed or degraded request: its hops, its cause and its fix.

use leptos::prelude::*;

use super::FailureSteps;
use super::diagram::diagram;
use super::root_cause::{call_basis, root_cause};
use super::waterfall::waterfall;
use crate::derived::memo;
use crate::dom;
use crate::page::{LayoutPanel, Page, page};
use crate::panel::application::back_button;
use crate::panel::blocks::prose;
use crate::text::{StateIcon, label, t};
use crate::widgets::{Button, ButtonKind, IconButton};
use orrery_i18n::{Lang, application, traffic as texts};
use orrery_ui_model::actions::MenuAction;
use orrery_ui_model::intent::Intent;
use orrery_view::editor::FileView;
use orrery_view::pod::PodDisplayState;
use orrery_view::traffic::failure::{FailureView, Repair, RepairAction};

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
    let is_degraded = memo(move || number.get() == 0);
    let position = move || {
        let lang = page.lang.get();
        (!is_degraded.get()).then(|| {
            application::failure_of(number.get(), page.failures().max(number.get())).text(lang)
        })
    };
    let facts = move || {
        let failure = failure.get()?;
        let state =
            if is_degraded.get() { PodDisplayState::NotReady } else { PodDisplayState::Failed };
        Some(view! {
            <span class="with-look">
                <StateIcon state=state/>
                {page.lang.get().pick(&failure.symptom).clone()}
            </span>
            <span class="failure__address">{failure.address.clone()}</span>
        })
    };
    let body = move || match failure.get() {
        Some(failure) => explanation(page, &failure),
        None => view! { <p class="failure__note">{t(Lang::failure_pending)}</p> }.into_any(),
    };
    view! {
        <div class="inspector failure" class:failure--degraded=is_degraded>
            {back_button()}
            <div class="inspector__head">
                <div class="inspector__title">
                    <h2 class="inspector__name inspector__name--words">{title}</h2>
                    {move || (!is_degraded.get()).then(FailureSteps)}
                    <IconButton
                        icon="close"
                        class="icon-button--small"
                        label=label(Lang::close)
                        on_click=move |_| page.send(Intent::Select(None))
                    />
                </div>
                <p class="inspector__facts">
                    {move || position().map(|it| view! { <span>{it}</span> })}
                    {facts}
                </p>
            </div>
            <div class="failure__body" tabindex="0" role="group" aria-label=title>{body}</div>
            {move || buttons(page, &*failure.get()?)}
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
    let counter_note = (failure.number > 0).then(|| {
        view! { <p class="failure__note">{application::COUNTED_SO_FAR[lang]}</p> }
    });
    let has_more = !failure.hops.is_empty() || failure.root_cause.is_some();
    let timing_title = failure.diagram.as_ref().filter(|_| has_more).map(|it| {
        view! { <h3 class="section-title">{texts::timing_of(&it.service).brief(lang)}</h3> }
    });
    view! {
        <p class="failure__cause" aria-live="polite">{prose(lang.pick(&failure.cause).as_str())}</p>
        {waterfall(&failure.hops, lang)}
        {failure.root_cause.as_ref().map(|it| root_cause(page, it))}
        {failure.calls.iter().map(|it| call_basis(page, it)).collect_view()}
        {timing_title}
        {failure.diagram.as_ref().map(|it| diagram(it, lang))}
        <p class="failure__note">{prose(lang.pick(&failure.assumption).as_str())}{change}</p>
        {fix}
        {edit}
        {counter_note}
    }
    .into_any()
}

fn buttons(page: Page, failure: &FailureView) -> Option<AnyView> {
    let mut buttons = Vec::from_iter(replay_button(page, failure));
    for repair in &failure.repairs {
        let kind = if buttons.is_empty() { ButtonKind::Primary } else { ButtonKind::Plain };
        buttons.push(repair_button(page, repair, kind));
    }
    (!buttons.is_empty()).then(|| view! { <div class="failure__foot">{buttons}</div> }.into_any())
}

/// Renders a button that makes a repair at the moment shown, and plays on.
fn repair_button(page: Page, repair: &Repair, kind: ButtonKind) -> AnyView {
    let label = page.lang.get().pick(&repair.label).clone();
    let intent = match repair.action.clone() {
        RepairAction::Run(line) => Intent::Run(line),
        RepairAction::Restore(fault) => Intent::Fault(fault),
    };
    let press = move |_| {
        page.act(MenuAction::Send(intent.clone()));
        page.send(Intent::Play);
        page.send(Intent::Select(None));
        page.panel.set(LayoutPanel::Stage);
        dom::focus_soon("stage");
    };
    view! { <Button kind=kind on_click=press>{label}</Button> }.into_any()
}

fn replay_button(page: Page, failure: &FailureView) -> Option<AnyView> {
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
    Some(button.into_any())
}
