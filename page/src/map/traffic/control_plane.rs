//! The control plane folded to one row, which expands to the whole map.

use leptos::prelude::*;

use crate::derived::memo;
use crate::icons::Icon;
use crate::page::page;
use crate::text::{StateIcon, t};
use orrery_i18n::{Lang, traffic as texts};
use orrery_view::node::MasterView;
use orrery_view::pod::PodDisplayState;

#[component]
pub fn ControlPlaneRow(is_expanded: RwSignal<bool>) -> impl IntoView {
    let page = page();
    let masters = page.store.masters;
    let state = memo(move || {
        let cells = masters.keys().into_iter().filter_map(|name| masters.cell(&name));
        let all: Vec<MasterView> = cells.map(|cell| cell.get()).collect();
        let is_up = |it: &&MasterView| {
            it.etcd.is_some()
                && it.apiserver.is_some()
                && it.scheduler.is_some()
                && it.controllers.is_some()
        };
        // A leader that is cut off takes itself for one a while longer.
        let leaders = all.iter().filter(|it| it.leads());
        let leaders = leaders.filter_map(|it| Some((it.etcd.as_ref()?.term, it.name.clone())));
        (all.iter().filter(is_up).count(), all.len(), leaders.max())
    });
    let facts = move || {
        let ((up, all, leader), lang) = (state.get(), page.lang.get());
        let look = if up == all { PodDisplayState::Ready } else { PodDisplayState::Failed };
        let leader = leader.map(|(term, name)| lang.etcd_leader_is(&name, term));
        view! {
            <span class="plane__fact"><StateIcon state=look/>{lang.masters_up(up, all)}</span>
            <span class="plane__fact plane__fact--etcd">
                <Icon name="crown"/>"etcd "{leader.unwrap_or(lang.no_etcd_leader().to_owned())}
            </span>
        }
    };
    let outage = memo(move || {
        let mut cells = masters.keys().into_iter().filter_map(|name| masters.cell(&name));
        let has_apiserver = cells.any(|cell| cell.with(|it| it.apiserver.is_some()));
        match state.get() {
            (_, 0, _) => None,
            (.., None) => Some(texts::NO_LEADER),
            _ => (!has_apiserver).then_some(texts::NO_APISERVER),
        }
    });
    let outage = move || {
        let text = outage.get()?[page.lang.get()];
        Some(view! { <p class="plane__outage" role="status"><Icon name="warning"/>{text}</p> })
    };
    let (expand, fold) = (t(Lang::plane_expand), t(Lang::plane_fold));
    view! {
        <button
            type="button"
            class="plane"
            aria-expanded=move || is_expanded.get().to_string()
            on:click=move |_| is_expanded.update(|it| *it = !*it)
        >
            <b>{t(Lang::control_plane)}</b>
            {facts}
            <span class="plane__action">
                {move || if is_expanded.get() { fold() } else { expand() }}
                <Icon name="chevron-down"/>
            </span>
        </button>
        {outage}
    }
}
