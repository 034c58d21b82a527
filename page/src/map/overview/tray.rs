//! The row above the zones: the control plane, and the pods that have no node, by reason.

use leptos::prelude::*;

use super::MapState;
use crate::derived::memo;
use crate::icons::Icon;
use crate::text::{StateIcon, t};
use orrery_i18n::{cluster, overview};
use orrery_ui_model::component_status::{PartStatus, Tone};
use orrery_view::format::grouped;
use orrery_view::overview::PendingPods;
use orrery_view::pod::PodDisplayState;
use orrery_view::subject::{Location, Part};

#[component]
pub(super) fn Tray(map: MapState) -> impl IntoView {
    let cx = map.cx;
    let pending = memo(move || map.overview().pending.clone());
    let total = move || map.overview().pending_total();
    let reason = move |pods: PendingPods| {
        let text = match pods.reason.as_str() {
            "" => overview::IN_SCHEDULING_QUEUE[cx.lang.get()].to_owned(),
            reason => reason.to_owned(),
        };
        view! {
            <button
                type="button"
                class="tray__reason"
                data-tip=text.clone()
                on:click=move |_| cx.select(pods.example.clone().into())
            >
                {(pods.count < total()).then(|| view! {
                    <strong>{overview::pods_grouped(pods.count).text(cx.lang.get())}</strong>": "
                })}
                {text.clone()}
            </button>
        }
    };
    let summary = move || match total() {
        0 => view! { <Icon name="check"/>{t(&cluster::UNSCHEDULED_NONE)} }.into_any(),
        total => view! {
            <StateIcon state=PodDisplayState::Waiting/>
            <strong class="tray__count">{grouped(total)}</strong>
            {t(&overview::PODS_PENDING)}
        }
        .into_any(),
    };
    view! {
        <div class="large__top">
            <ControlPlane map=map/>
            <section
                class="tray"
                class:tray--stuck=move || map.overview().has_unschedulable()
                aria-label=t(&cluster::UNSCHEDULED)
            >
                <span class="tray__summary">{summary}</span>
                {move || pending.get().into_iter().map(reason).collect_view()}
                <crate::map::uncreated::UncreatedList/>
            </section>
        </div>
    }
}

/// A mark for each component of each master.
#[component]
fn ControlPlane(map: MapState) -> impl IntoView {
    let cx = map.cx;
    let masters = cx.store.masters;
    let parts = memo(move || {
        let mut parts = Vec::new();
        for master in masters.keys().iter().filter_map(|name| masters.cell(name)) {
            let master = master.read();
            parts.extend(Part::MASTER.map(|part| {
                (
                    Location::part(&master.name, part),
                    PartStatus::of_master(&master, part, cx.lang.get()),
                )
            }));
        }
        parts
    });
    let mark = move |(location, status): (Location, PartStatus)| {
        let label = format!("{} {}", location.label(), status.state);
        let state = if status.tone == Tone::Down {
            PodDisplayState::Failed
        } else {
            PodDisplayState::Ready
        };
        view! {
            <button
                type="button"
                tabindex="-1"
                data-tip=label.clone()
                aria-label=label
                on:click=move |_| cx.select(location.clone().into())
            >
                <StateIcon state=state/>
            </button>
        }
    };
    view! {
        <section class="large__masters" aria-label=t(&cluster::CONTROL_PLANE)>
            <strong>{t(&cluster::CONTROL_PLANE)}</strong>
            <div>{move || parts.get().into_iter().map(mark).collect_view()}</div>
        </section>
    }
}
