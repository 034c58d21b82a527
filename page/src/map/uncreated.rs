//! The pods that controllers fail to create, for the views that list only pods that exist.

use leptos::prelude::*;

use super::MapContext;
use crate::context::context;
use crate::derived::memo;
use crate::text::StateIcon;
use orrery_i18n::cluster;
use orrery_view::object::UncreatedPods;
use orrery_view::pod::PodDisplayState;
use orrery_view::subject::ObjectId;

#[component]
pub fn UncreatedList() -> impl IntoView {
    let cx: MapContext = context();
    let objects = cx.store.objects;
    let refused =
        move |id: &ObjectId| Some((id.clone(), objects.cell(id)?.with(|it| it.uncreated.clone())?));
    let all =
        memo(move || objects.with_keys(|ids| ids.iter().filter_map(refused).collect::<Vec<_>>()));
    let row = move |(id, pods): (ObjectId, UncreatedPods)| {
        let lang = cx.lang.get();
        let label = format!("{}: {} ×{}", id.name, cluster::NOT_CREATED[lang], pods.count);
        view! {
            <li>
                <button type="button" class="with-look" on:click=move |_| cx.select(id.clone().into())>
                    <StateIcon state=Signal::stored(PodDisplayState::Failed)/>
                    {label}
                </button>
                {pods.reason[lang].to_string()}
            </li>
        }
    };
    view! { <ul class="uncreated">{move || all.get().into_iter().map(row).collect_view()}</ul> }
}
