//! The pods that controllers fail to create, shown among the unscheduled pods.

use leptos::prelude::*;
use smol_str::SmolStr;

use crate::derived::memo;
use crate::page::{Page, page};
use crate::text::{StateIcon, t};
use orrery_i18n::Lang;
use orrery_view::object::ObjectView;
use orrery_view::pod::PodDisplayState;
use orrery_view::stage::roving::MapKey;
use orrery_view::subject::ObjectId;

use super::scene::tab_stop;

/// Returns a memo of the workloads that have uncreated pods.
pub fn workloads(page: Page) -> Memo<Vec<ObjectView>> {
    let objects = page.store.objects;
    memo(move || {
        objects.with_keys(|ids| {
            let cells = ids.iter().filter_map(|id| objects.cell(id));
            let refused = |view: &ObjectView| view.uncreated.is_some().then(|| view.clone());
            cells.filter_map(|cell| cell.with(refused)).collect()
        })
    })
}

/// Returns the map's key for a workload's tile: a count of pods that are on no host.
pub fn key(workload: &ObjectId) -> MapKey {
    MapKey::Count(SmolStr::default(), workload.clone())
}

/// Returns the reason that a workload's pods are not created.
pub fn reason(workload: &ObjectView, lang: Lang) -> String {
    workload.uncreated.as_ref().map_or("", |it| it.reason[lang].as_str()).to_owned()
}

/// Renders one tile for all the uncreated pods of a workload.
pub fn tile(workload: ObjectView, is_on_map: bool) -> impl IntoView {
    let page = page();
    let count = format!(" ×{}", workload.uncreated.as_ref().map_or(0, |it| it.count));
    let name = workload.id.name.to_string();
    let (key, id) = (key(&workload.id), workload.id.clone());
    let (focus, tab_stop) = (key.clone(), tab_stop(page, key.clone()));
    let style = format!("--owner:var(--owner-{})", workload.slot.unwrap_or(7));
    let label =
        memo(move || format!("{}: {}", workload.id.slash(), reason(&workload, page.lang.get())));
    view! {
        <div class="pod pod--uncreated" style=style>
            <button
                type="button"
                id=key.dom_id()
                class="pod__face"
                tabindex=move || if is_on_map { tab_stop() } else { "0" }
                data-tip=label
                on:focus=move |_| page.map_focus.set(Some(focus.clone()))
                on:click=move |_| page.select(id.clone().into())
            >
                <span class="pod__name">{name}</span>
                <span class="pod__state">
                    <StateIcon state=Signal::stored(PodDisplayState::Failed)/>
                    <span class="pod__word">{t(Lang::not_created)}{count}</span>
                </span>
                <span class="unseen">", "{label}</span>
            </button>
        </div>
    }
}

/// The uncreated pods as a list above the table, which has rows only for pods that exist.
#[component]
pub fn UncreatedList() -> impl IntoView {
    let page = page();
    let all = workloads(page);
    let row = move |workload: ObjectView| {
        let reason = reason(&workload, page.lang.get());
        view! { <li>{tile(workload, false)}<span class="lane__reason">{reason}</span></li> }
    };
    view! { <ul class="uncreated">{move || all.get().into_iter().map(row).collect_view()}</ul> }
}
