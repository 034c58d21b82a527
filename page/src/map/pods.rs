//! The pods on a host's card, as cards or as counts.

use leptos::prelude::*;
use smol_str::SmolStr;

use crate::derived::{distinct, memo};
use crate::page::{Page, page};
use crate::text::StateIcon;
use orrery_view::pod::{PodId, count_states, top_states};
use orrery_view::stage::cards::PodGrid;
use orrery_view::stage::roving::MapKey;
use orrery_view::stage::tiles::TileSize;
use orrery_view::subject::{ObjectId, Subject};

use super::pod::{pod, probe};
use super::scene::{scene, tab_stop};

#[component]
pub fn Pods(
    /// The host's name.
    name: SmolStr,
) -> impl IntoView {
    let (page, scene) = (page(), scene());
    let (host, listed) = (name.clone(), name.clone());
    let area = memo(move || scene.pod_area(&host));
    let list = memo(move || scene.pods(page, &listed));
    let counts = memo(move || area.get().1 == TileSize::Count);
    let host = name.clone();
    let grid = memo(move || match scene.master(&host) {
        Some(_) => area.with(|(rect, tile)| PodGrid::of_tiles(*tile, tile.columns(rect.w))),
        None => scene.layout.with(|layout| layout.pods),
    });
    let size = Signal::from(distinct(move || grid.get().size));
    let strip = memo(move || grid.get().probe_below(list.with(Vec::len), area.get().0));
    let card = scene.card_rect(name.clone());
    let style = move || {
        let (rect, _) = area.get();
        let (lane, here) = (scene.layout.with(|it| it.lane.rect), rect.within(&card.get()));
        // A new pod comes from the lane.
        let (x, y) = (lane.centre().x - here.centre().x, lane.y - here.y);
        let PodGrid { columns, h, gap, .. } = grid.get();
        let cells = format!("--columns:{columns};grid-auto-rows:{h}px;gap:{gap}px");
        format!("{};{cells};--from:{x:.0}px {y:.0}px", rect.style())
    };
    view! {
        <div class=move || format!("pods pods--{}", area.get().1.slug()) style=style>
            {move || if counts.get() {
                view! { <Counts name=name.clone() list=list/> }.into_any()
            } else {
                view! {
                    <For
                        each=move || list.get()
                        key=|id| id.clone()
                        children=move |id| pod(page, &id, size)
                    />
                }.into_any()
            }}
        </div>
        {probe(list, strip)}
    }
}

/// Returns the workloads that own `pods`, in order.
pub fn owners_on(page: Page, pods: &[PodId]) -> Vec<ObjectId> {
    let mut owners: Vec<ObjectId> = Vec::new();
    for id in pods {
        if let Some(cell) = page.store.pods.cell(id) {
            let owner = cell.with_untracked(|pod| pod.owner.id.clone());
            if owners.last() != Some(&owner) {
                owners.push(owner);
            }
        }
    }
    owners
}

/// One line per workload, with its pod counts by state.
#[component]
fn Counts(
    /// The worker's name.
    name: SmolStr,
    /// The worker's pods.
    list: Memo<Vec<PodId>>,
) -> impl IntoView {
    let page = page();
    let owners = memo(move || list.with(|ids| owners_on(page, ids)));
    let line = move |owner: ObjectId| {
        let key = MapKey::Count(name.clone(), owner.clone());
        let focus = key.clone();
        let subject: Subject = owner.clone().into();
        let workload = owner.clone();
        let pods = memo(move || {
            let cells = list.with(|ids| {
                ids.iter().filter_map(|id| page.store.pods.cell(id)).collect::<Vec<_>>()
            });
            let pods: Vec<_> = cells.into_iter().map(|cell| cell.get()).collect();
            let owned: Vec<_> = pods.into_iter().filter(|pod| pod.owner.id == workload).collect();
            let slot = owned.first().map_or(0, |pod| pod.owner.slot);
            (slot, top_states(&count_states(owned.iter()), 3))
        });
        view! {
            <button
                type="button"
                id=key.dom_id()
                class="count"
                style=move || format!("--owner:var(--owner-{})", pods.with(|pods| pods.0))
                tabindex=tab_stop(page, key)
                data-tip=owner.slash()
                on:focus=move |_| page.map_focus.set(Some(focus.clone()))
                on:click=move |_| page.select(subject.clone())
            >
                <span class="count__name">{owner.name.to_string()}</span>
                {move || pods.get().1.into_iter().map(|(state, count)| view! {
                    <span class="count__look"><StateIcon state=state/>{count}</span>
                }).collect_view()}
            </button>
        }
    };
    view! { <For each=move || owners.get() key=|owner| owner.clone() children=line/> }
}
