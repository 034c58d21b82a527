//! The inspector's contents for a failed or degraded request: its hops, its cause and its fix.

use leptos::prelude::*;

use super::TrafficContext;
use super::diagram::diagram;
use super::root_cause::{call_basis, root_cause};
use super::waterfall::waterfall;
use super::{FailureSteps, selected_failure};
use crate::context::context;
use crate::derived::memo;
use crate::dom;
use crate::inspector::close_button;
use crate::page::LayoutPanel;
use crate::panel::application::{self, overview_link};
use crate::panel::blocks::prose;
use crate::text::{StateIcon, t};
use crate::widgets::{Button, ButtonKind};
use orrery_i18n::{inspector, timebar, traffic as texts};
use orrery_ui_model::actions::MenuAction;
use orrery_ui_model::intent::Intent;
use orrery_view::clock::SeekTo;
use orrery_view::editor::FileView;
use orrery_view::pod::PodDisplayState;
use orrery_view::traffic::failure::{FailureView, Repair, RepairAction};

#[component]
pub fn FailureDetails() -> impl IntoView {
    let cx: TrafficContext = context();
    let number = memo(move || selected_failure(cx).unwrap_or(0));
    let failure =
        memo(move || cx.store.traffic.failure.get().filter(|it| it.number == number.get()));
    let title = move || {
        let lang = cx.lang.get();
        let failure = failure.get();
        failure.map_or(texts::LANE_FAILURES[lang].to_owned(), |it| {
            texts::request_number(it.request).text(lang)
        })
    };
    let is_degraded = memo(move || number.get() == 0);
    let is_rewound = memo(move || cx.store.clock.with(|it| it.is_rewound()));
    let address = move || failure.get().map(|it| it.address.clone());
    let facts = move || {
        let failure = failure.get()?;
        let state =
            if is_degraded.get() { PodDisplayState::NotReady } else { PodDisplayState::Failed };
        Some(view! {
            <span class="with-look">
                <StateIcon state=state/>
                {cx.lang.get().pick(&failure.symptom).clone()}
            </span>
        })
    };
    let body = move || match failure.get() {
        Some(failure) => explanation(cx, &failure),
        None => view! { <p class="failure__note">{t(&texts::FAILURE_PENDING)}</p> }.into_any(),
    };
    view! {
        <div class="inspector failure" class:failure--degraded=is_degraded>
            <div class="inspector__head">
                <div class="inspector__kind">
                    <span class="failure__address">{address}</span>
                    {overview_link()}
                </div>
                <div class="inspector__title">
                    <h2 class="inspector__name">{title}</h2>
                    {facts}
                    {move || (!is_degraded.get()).then(FailureSteps)}
                    {close_button(cx.to())}
                </div>
            </div>
            <div class="failure__body" tabindex="0" role="group" aria-label=title>{body}</div>
            {move || buttons(cx, &*failure.get()?, is_rewound.get())}
        </div>
    }
}

fn explanation(cx: TrafficContext, failure: &FailureView) -> AnyView {
    let lang = cx.lang.get();
    let change = failure.assumed_of.clone().map(|object| {
        view! {
            " "
            <button type="button" class="failure__link" on:click=move |_| cx.select(object.clone().into())>
                {texts::CHANGE_ASSUMPTION[lang]}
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
            <p class="failure__note">{texts::REPLAY_NOTE[lang]}</p>
        }
    });
    let fix = Some(lang.pick(&failure.fix)).filter(|it| !it.is_empty()).map(|fix| {
        view! { <h3 class="section-title">{texts::FAILURE_FIX[lang]}</h3><p>{prose(fix)}</p> }
    });
    let number = failure.number;
    let rewind = (number > 0).then(|| {
        let seek = move |_| cx.send(Intent::Seek(SeekTo::Failure(number)));
        view! {
            <p class="failure__note">
                <Button icon="step-back" on_click=seek>{inspector::GO_TO_MOMENT[lang]}</Button>
            </p>
        }
    });
    let has_more = !failure.hops.is_empty() || failure.root_cause.is_some();
    let timing_title = failure.diagram.as_ref().filter(|_| has_more).map(|it| {
        view! { <h3 class="section-title">{texts::timing_of(&it.service).brief(lang)}</h3> }
    });
    view! {
        <p class="failure__cause" aria-live="polite">{prose(lang.pick(&failure.cause).as_str())}</p>
        {waterfall(&failure.hops, lang)}
        {failure.root_cause.as_ref().map(|it| root_cause(cx, it))}
        {failure.calls.iter().map(|it| call_basis(cx, it)).collect_view()}
        {timing_title}
        {failure.diagram.as_ref().map(|it| diagram(it, lang))}
        <p class="failure__note">{prose(lang.pick(&failure.assumption).as_str())}{change}</p>
        {fix}
        {edit}
        {rewind}
    }
    .into_any()
}

fn buttons(cx: TrafficContext, failure: &FailureView, is_rewound: bool) -> Option<AnyView> {
    let kind = |at: usize| if at == 0 { ButtonKind::Primary } else { ButtonKind::Plain };
    let mut buttons = Vec::new();
    if is_rewound && !failure.repairs.is_empty() {
        // A repair in the past would start a branch.
        let seek = move |_| cx.send(Intent::Seek(SeekTo::Now));
        buttons
            .push(view! { <Button on_click=seek>{t(&timebar::BACK_TO_NOW)}</Button> }.into_any());
    }
    for repair in failure.repairs.iter().filter(|_| !is_rewound) {
        buttons.push(repair_button(cx, repair, kind(buttons.len())));
    }
    buttons.extend(replay_button(cx, failure, kind(buttons.len())));
    (!buttons.is_empty()).then(|| view! { <div class="failure__foot">{buttons}</div> }.into_any())
}

/// Renders a button that makes a repair, and plays on.
fn repair_button(cx: TrafficContext, repair: &Repair, kind: ButtonKind) -> AnyView {
    let label = cx.lang.get().pick(&repair.label).clone();
    let intent = match repair.action.clone() {
        RepairAction::Run(line) => Intent::Run(line),
        RepairAction::Restore(fault) => Intent::Fault(fault),
    };
    let press = move |_| {
        cx.act(MenuAction::Send(intent.clone()));
        cx.send(Intent::Play);
        cx.send(Intent::Select(None));
        cx.layout.panel.set(LayoutPanel::Centre);
        dom::focus_soon("centre");
    };
    view! { <Button kind=kind on_click=press>{label}</Button> }.into_any()
}

fn replay_button(cx: TrafficContext, failure: &FailureView, kind: ButtonKind) -> Option<AnyView> {
    let action = cx.lang.get().pick(&failure.change.as_ref()?.action).clone();
    let replay = move |_| {
        let drafts = cx.editor.files.all().into_iter().map(|(name, text)| FileView { name, text });
        cx.send(Intent::ReplayWithFix(drafts.collect()));
        // The overview shows the result.
        cx.selected.set(None);
        cx.show_details();
        dom::focus_soon(application::ID);
    };
    let button = view! { <Button kind=kind icon="branch" on_click=replay>{action}</Button> };
    Some(button.into_any())
}
