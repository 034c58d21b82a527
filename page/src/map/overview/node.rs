//! The card of the node that the large map has zoomed in on.

use leptos::prelude::*;
use smol_str::SmolStr;
use web_sys::KeyboardEvent;

use super::MapState;
use crate::actions::open_context_menu;
use crate::derived::memo;
use crate::dom;
use crate::icons::Icon;
use crate::map::MapContext;
use crate::map::meters::BarLine;
use crate::map::table::worker_status;
use crate::pod_card::PodCard;
use crate::text::t;
use orrery_i18n::chrome;
use orrery_view::node::{bytes_of, cores_of};
use orrery_view::pod::PodId;
use orrery_view::pod_card::CardSize;
use orrery_view::subject::Subject;

#[component]
pub(super) fn NodeCard(map: MapState, name: SmolStr) -> impl IntoView {
    let cx = map.cx;
    let workers = cx.store.workers;
    let pods = cx.store.pods_of(Some(name.clone()));
    let name = StoredValue::new(name);
    // The worker arrives in the picture after the card has opened.
    let worker = memo(move || {
        workers.track_keys();
        workers.cell(&name.get_value()).map(|cell| cell.get())
    });
    let status = move || worker.with(|it| it.as_ref().map(|it| worker_status(it, cx.lang.get())));
    let cpu = memo(move || worker.get().map(|it| it.cpu).unwrap_or_default());
    let memory = memo(move || worker.get().map(|it| it.memory).unwrap_or_default());
    let subject = move || Subject::node(&name.get_value());
    let open_menu = move |event| open_context_menu(*cx, &event, &subject(), &name.get_value());
    let close = move || {
        let zone = map.zone.get_untracked().unwrap_or_default();
        map.node.set(None);
        dom::focus(&format!("cells-{zone}"));
    };
    view! {
        <section
            class="node-card"
            aria-label=name.get_value().to_string()
            on:keydown=move |event: KeyboardEvent| if event.key() == "Escape" { close() }
        >
            <div class="node-card__head">
                <button
                    type="button"
                    class="node-card__name"
                    on:click=move |_| cx.select(subject())
                >
                    {name.get_value().to_string()}
                </button>
                <button
                    type="button"
                    id="node-actions"
                    class="icon-button"
                    aria-haspopup="menu"
                    aria-label=move || chrome::actions_of(&name.get_value()).plain(cx.lang.get())
                    on:click=open_menu
                >
                    <Icon name="more"/>
                </button>
                <button
                    type="button"
                    class="icon-button"
                    aria-label=t(&chrome::CLOSE)
                    on:click=move |_| close()
                >
                    <Icon name="close"/>
                </button>
            </div>
            <p class="node-card__status">{status}</p>
            <div class="bars">
                <BarLine name="cpu" bar=cpu format_usage=cores_of/>
                <BarLine name="mem" bar=memory format_usage=bytes_of/>
            </div>
            <div class="node-card__pods">
                <For each=move || pods.get() key=|id| id.clone() children=move |id| pod(cx, &id)/>
            </div>
        </section>
    }
}

fn pod(cx: MapContext, id: &PodId) -> AnyView {
    let Some(cell) = cx.store.pods.cell(id) else { return ().into_any() };
    view! { <PodCard pod=cell size=Signal::stored(CardSize::Name) is_tab_stop=true/> }.into_any()
}
