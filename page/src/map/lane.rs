//! The lane of uncreated and unscheduled pods, with their reasons.

use leptos::prelude::*;

use crate::derived::memo;
use crate::icons::Icon;
use crate::page::{Page, page};
use crate::text::t;
use orrery_i18n::Lang;
use orrery_view::object::ObjectView;
use orrery_view::pod::{PodId, cause_first};
use orrery_view::pod_card::CardSize;

use super::pod::pod;
use super::scene::scene;
use super::uncreated;

#[component]
pub fn UnscheduledLane() -> impl IntoView {
    let page = page();
    let scene = scene();
    let waiting = page.store.pods_of(None);
    let style = move || scene.layout.with(|layout| layout.lane.rect.style());
    let stacked = move || scene.layout.with(|layout| layout.lane.stacked);
    let (limit, reasons) = (scene.lane_limit, scene.lane_reasons);
    let size = Signal::stored(CardSize::Name);
    let count = {
        let waiting = waiting.clone();
        memo(move || waiting.with(Vec::len) + scene.uncreated.with(Vec::len))
    };
    let first = {
        let waiting = waiting.clone();
        move || {
            let left = limit.get().saturating_sub(scene.uncreated.with(Vec::len));
            waiting.with(|ids| ids.iter().take(left).cloned().collect::<Vec<PodId>>())
        }
    };
    let uncreated_tiles = move || {
        let shown = scene.uncreated.get().into_iter().take(limit.get());
        shown.map(|workload| uncreated::tile(workload, true)).collect_view()
    };
    let more = move || count.get().saturating_sub(limit.get());
    view! {
        <section
            class="lane"
            class:lane--stacked=stacked
            class:lane--empty=move || count.get() == 0
            style=style
            aria-label=t(Lang::unscheduled)
        >
            <h2 class="lane__title">{t(Lang::unscheduled)}</h2>
            <Show
                when=move || count.get() != 0
                fallback=move || view! {
                    <span class="lane__none"><Icon name="check"/>{t(Lang::unscheduled_none)}</span>
                }
            >
                <div class="lane__pods">
                    {uncreated_tiles}
                    <For
                        each=first.clone()
                        key=|id| id.clone()
                        children=move |id| pod(page, &id, size)
                    />
                    <Show when=move || more() != 0>
                        <button
                            type="button"
                            class="lane__more"
                            data-tip=t(Lang::table_view)
                            on:click=move |_| page.as_table.set(true)
                        >
                            {move || page.lang.get().pods_more(more())}
                        </button>
                    </Show>
                </div>
                <p class="lane__reason" data-tip=move || reasons.get().join("\n")>
                    {move || reasons.get().join(" · ")}
                </p>
            </Show>
        </section>
    }
}

/// Returns why the workloads' pods are not created, then why the pods are not scheduled.
pub fn reasons(page: Page, workloads: &[ObjectView], ids: &[PodId]) -> Vec<String> {
    if page.store.player.with(|view| view.as_ref().is_some_and(|view| view.hides_causes)) {
        return Vec::new();
    }
    let refused = workloads.iter().map(|workload| uncreated::reason(workload, page.lang.get()));
    let pods = ids.iter().filter_map(|id| page.store.pods.cell(id));
    let messages = pods.map(|pod| pod.with(|pod| cause_first(&pod.message).into()));
    refused.take(3).chain(orrery_view::pod::reasons(messages)).collect()
}
