//! A mark for each master, on the button that unfolds them.

use leptos::prelude::*;

use super::MapContext;
use super::scene::Scene;
use crate::dom;
use crate::icons::Icon;
use orrery_i18n::map as texts;
use orrery_view::map::masters::{is_well, working};
use orrery_view::node::MasterView;
use orrery_view::subject::Part;

/// Renders the button that unfolds the masters. A single master joins the row of nodes instead.
pub(super) fn marks(cx: MapContext, scene: Scene) -> AnyView {
    let contents = move || {
        let lang = cx.lang.get();
        let all = scene.masters.get();
        let cuts = cx.store.cuts.get();
        let leader = working(&all, Part::Etcd);
        let mark = |master: &MasterView| {
            let class = dom::classes("map__mark", &[("unwell", !is_well(master, &all, &cuts))]);
            let crown = (leader == Some(master)).then(|| view! { <Icon name="crown"/> });
            view! { <span class=class>{crown}</span> }
        };
        let marks = all.iter().map(mark).collect_view();
        let count = match all.len() {
            1 => texts::ONE_MASTER[lang].to_owned(),
            count => texts::masters(count).text(lang),
        };
        let legend = if leader.is_some() { texts::ETCD_LEADER } else { texts::NO_LEADER };
        view! {
            <span class="map__marks">{marks}</span>
            <b>{count}<Icon name="chevron-down"/></b>
            " "
            <span class="map__leader"><Icon name="crown"/>{legend[lang]}</span>
        }
    };
    let is_unfolded = scene.is_unfolded;
    let tip = move || (if is_unfolded.get() { texts::FOLD } else { texts::UNFOLD })[cx.lang.get()];
    view! {
        <button
            type="button"
            id="map-masters"
            class="map__masters"
            aria-expanded=move || is_unfolded.get().to_string()
            data-tip=tip
            on:click=move |_| toggle(cx, scene)
        >
            {contents}
        </button>
    }
    .into_any()
}

/// Folds or unfolds the masters. Details shows their duties, unless it would cover the picture.
pub(super) fn toggle(cx: MapContext, scene: Scene) {
    scene.is_unfolded.update(|it| *it = !*it);
    let has_room = !cx.mode.is_embed()
        && !cx.layout.is_phone.get_untracked()
        && !untrack(|| cx.mode.has_lesson());
    if has_room
        && scene.is_unfolded.get_untracked()
        && cx.store.machines.with_untracked(Option::is_some)
    {
        cx.show_details();
    }
    dom::focus_soon("map-masters");
}
