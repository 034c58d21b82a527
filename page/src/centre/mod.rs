//! The center panel: a caption for the latest event above the selected view.

mod branches;
pub(crate) mod caption;
mod machine;

use leptos::prelude::*;

pub use branches::name_of as branch_name;

use super::app::{AppPanel, AppTools};
use super::close_up::CloseUp;
use super::compare::Compare;
use super::derived::distinct;
use super::loading::LoadingProgress;
use super::map::ClusterMap;
use super::network::Network;
use super::page::{Centre, page};
use super::panel::Dashboard;
use super::picture_choice::ShowEverything;
use super::raft::RaftSandbox;
use super::stress::{RunBar, is_watching};
use super::text::{Message, t};
use super::traffic::UsersSwitch;
use super::walkthrough::CreatedSoFar;
use super::widgets::Segmented;
use super::widgets::segmented::Choice;
use orrery_i18n::{Lang, app};

#[component]
pub fn CentrePanel() -> impl IntoView {
    let page = page();
    let has_engine = move || page.workspace.with(Option::is_some);
    let is_comparing = distinct(move || page.store.comparison.with(Option::is_some));
    let centre = distinct(move || page.centre.get());
    let is_zoomed = distinct(move || page.store.close_up.with(Option::is_some));
    let placement = move || page.centre.get() == Centre::Cluster && !is_comparing.get();
    let is_app = move || centre.get() == Centre::App && !is_comparing.get();
    let is_sampled = distinct(move || page.store.overview.get().is_some_and(|it| it.is_sampled));
    let traffic = page.store.traffic;
    let offers_traffic =
        distinct(move || !traffic.is_on.get() && traffic.targets.with(|all| !all.is_empty()));
    let is_incomplete =
        move || is_sampled.get() && !placement() && !is_app() && page.centre.get() != Centre::Raft;
    let is_run = distinct(move || is_watching(page));
    view! {
        <div class="centre" class:centre--noted=move || is_incomplete() || is_run.get()>
            <div class="centre__top">
                <Show when=move || is_run.get()><RunBar/></Show>
                <div class="centre__bar">
                    <caption::Caption/>
                    <branches::Branches/>
                    <caption::Rewound/>
                    <Show when=placement><ShowEverything/></Show>
                    <Show when=move || placement() && offers_traffic.get()>
                        <UsersSwitch is_on=false/>
                    </Show>
                    <Show when=move || placement() && !is_zoomed.get()>
                        <TableToggle title=Lang::map_or_table picture=Lang::map_view/>
                    </Show>
                    <Show when=move || is_app() && !is_zoomed.get()>
                        <AppTools/>
                        <TableToggle
                            title=|lang| app::DIAGRAM_OR_TABLE[lang]
                            picture=|lang| app::DIAGRAM[lang]
                        />
                    </Show>
                </div>
                <Show when=is_incomplete>
                    <p class="centre__note">{t(Lang::picture_is_sampled)}</p>
                </Show>
                <LoadingProgress/>
            </div>
            {move || match centre.get() {
                Centre::Raft => view! { <RaftSandbox/> }.into_any(),
                _ if is_comparing.get() => view! { <Compare/> }.into_any(),
                Centre::App | Centre::Cluster if is_zoomed.get() => {
                    view! { <CloseUp/> }.into_any()
                }
                Centre::App => has_engine().then(|| view! { <AppPanel/> }).into_any(),
                Centre::Cluster => view! { <ClusterMap/> }.into_any(),
                Centre::Network => has_engine().then(|| view! { <Network/> }).into_any(),
                Centre::Objects => has_engine().then(|| view! { <Dashboard/> }).into_any(),
            }}
            {move || has_engine().then(|| view! { <CreatedSoFar/><machine::MachinePanels/> })}
        </div>
    }
}

/// The toggle between a view's picture and its table.
#[component]
fn TableToggle(title: Message, picture: Message) -> impl IntoView {
    let page = page();
    let choice = |value, text: fn(Lang) -> &'static str| {
        let text = t(text);
        Choice {
            value,
            label: Signal::derive(move || text().to_string()),
            hint: Signal::stored(String::new()),
        }
    };
    let label = t(title);
    view! {
        <Segmented
            name="stage-form"
            label=Signal::derive(move || label().to_string())
            choices=vec![choice(0, picture), choice(1, Lang::table_view)]
            chosen=Signal::derive(move || usize::from(page.as_table.get()))
            on_choose=move |value| page.as_table.set(value == 1)
        />
    }
}
