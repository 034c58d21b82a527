//! The center panel: a caption for the latest event above the selected view.

mod branches;
pub(crate) mod caption;
pub(crate) mod machine;
mod sheets;

use leptos::prelude::*;

pub use branches::{menu as branch_menu, name_of as branch_name};

use super::app::{AppPanel, AppTools};
use super::close_up::{CloseUp, ComponentCloseUp};
use super::compare::Compare;
use super::derived::{distinct, memo};
use super::loading::LoadingProgress;
use super::map::ClusterMap;
use super::network::Network;
use super::page::Centre;
use super::panel::Dashboard;
use super::picture_choice::ShowEverything;
use super::raft::RaftSandbox;
use super::stress::{RunBar, is_watching};
use super::text::t;
use super::widgets::Button;
use crate::context::{context, feature_context};
use orrery_i18n::{layout, overview};
use orrery_view::subject::Subject;

feature_context! {
    CentreContext {
        engine: crate::engine::Engine,
        workspace: crate::workspace::WorkspaceState,
    }
}

#[component]
pub fn CentrePanel() -> impl IntoView {
    let cx: CentreContext = context();
    let has_engine = move || cx.workspace.is_started();
    let is_comparing = distinct(move || cx.store.comparison.with(Option::is_some));
    let centre = distinct(move || cx.centre.get());
    let has_component = distinct(move || cx.store.component.with(Option::is_some));
    let is_zoomed =
        distinct(move || cx.store.close_up.with(Option::is_some) || has_component.get());
    let is_map = move || cx.centre.get() == Centre::Map && !is_comparing.get();
    let is_app = move || centre.get() == Centre::App && !is_comparing.get();
    let is_sampled = distinct(move || cx.store.overview.get().is_some_and(|it| it.is_sampled));
    let is_table = move || cx.layout.as_table.get() && (is_map() || is_app()) && !is_zoomed.get();
    let is_incomplete =
        move || is_sampled.get() && !is_map() && !is_app() && cx.centre.get() != Centre::Raft;
    let is_run = distinct(move || is_watching(cx.to()));
    let sheets =
        memo(move || cx.store.lesson.get().map(|it| it.sheets.clone()).unwrap_or_default());
    let has_sheets = distinct(move || sheets.with(|it| !it.all.is_empty()));
    // A close-up has a sentence of its own, which gives way to that of a request or a detour.
    let is_inside = distinct(move || match centre.get() {
        _ if is_comparing.get() || crate::player::detour::is_under_way(cx.to()) => false,
        Centre::App | Centre::Map => has_component.get(),
        Centre::Network => !matches!(cx.selected.get(), Some(Subject::Request(_))),
        Centre::Raft | Centre::Objects => false,
    });
    view! {
        <div
            class="centre"
            class:centre--inside=move || is_inside.get()
            class:centre--noted=move || is_incomplete() || is_run.get() || has_sheets.get()
        >
            <div class="centre__top">
                <Show when=move || is_run.get()><RunBar/></Show>
                <div class="centre__bar">
                    <caption::Caption/>
                    <branches::Branches/>
                    <Show when=is_map><ShowEverything/></Show>
                    <Show when=move || is_app() && !is_zoomed.get()><AppTools/></Show>
                    <Show when=is_table>
                        <Button on_click=move |_| cx.layout.as_table.set(false)>
                            {t(&layout::AS_PICTURE)}
                        </Button>
                    </Show>
                </div>
                {move || has_sheets.get().then(|| sheets::sheets(cx, sheets))}
                <Show when=is_incomplete>
                    <p class="centre__note">{t(&overview::PICTURE_IS_SAMPLED)}</p>
                </Show>
                <LoadingProgress/>
            </div>
            {move || match centre.get() {
                Centre::Raft => view! { <RaftSandbox/> }.into_any(),
                _ if is_comparing.get() => view! { <Compare/> }.into_any(),
                Centre::App | Centre::Map if has_component.get() => {
                    view! { <ComponentCloseUp/> }.into_any()
                }
                Centre::App | Centre::Map if is_zoomed.get() => {
                    view! { <CloseUp/> }.into_any()
                }
                Centre::App => has_engine().then(|| view! { <AppPanel/> }).into_any(),
                Centre::Map => view! { <ClusterMap/> }.into_any(),
                Centre::Network => has_engine().then(|| view! { <Network/> }).into_any(),
                Centre::Objects => has_engine().then(|| view! { <Dashboard/> }).into_any(),
            }}
            {machine::at(cx, machine::Place::Centre)}
        </div>
    }
}
