//! The bar of a rollout: one cell for each pod, between the bounds of the strategy.

use leptos::prelude::*;

use super::PanelContext;
use orrery_i18n::{Lang, inspector as texts};
use orrery_ui_model::panel::{PodGroup, RolloutBar, RolloutBounds};
use orrery_view::rollout::color;

/// Maximum number of cells. With more pods, each group is one stretch.
const CELLS_MAX: u32 = 50;

pub fn bar(cx: PanelContext, bar: RolloutBar) -> AnyView {
    let RolloutBar { workload, title, groups, terminating, bounds } = bar;
    let lang = cx.lang.get();
    let object = cx.store.objects.cell(&workload);
    let slot = object.and_then(|it| it.with_untracked(|it| it.slot)).unwrap_or(0);
    let pods: u32 = groups.iter().map(|it| it.count).sum();
    let length = pods.max(bounds.map_or(1, |it| it.pods_max)).max(1);
    let cell = |group: &PodGroup, pods: u32| {
        let owner = color(slot, group.revision.shade);
        let style = format!("--owner:var(--owner-{owner});--pods:{pods}");
        let is_unready = !group.is_ready;
        view! { <i class="update__cell" class:update__cell--unready=is_unready style=style></i> }
            .into_any()
    };
    let mut cells = Vec::new();
    for group in groups.iter().filter(|it| it.count > 0) {
        let size = if length > CELLS_MAX { group.count } else { 1 };
        cells.extend((0..group.count / size).map(|_| cell(group, size)));
    }
    let row = |group: &PodGroup| {
        let image = group.image.to_string();
        view! { <li>{cell(group, 1)}<span>{label(group, lang)}</span><code>{image}</code></li> }
            .into_any()
    };
    let rows: Vec<AnyView> = groups.iter().map(row).collect();
    let count = match terminating {
        0 => texts::pods_now(pods),
        _ => texts::pods_and_terminating(pods, terminating),
    };
    view! {
        <section class="inspector__section update" style=format!("--length:{length}")>
            <header><h3>{title}</h3><span>{count.text(lang)}</span></header>
            <div class="update__bar">{cells}</div>
            {bounds.map(|it| marks(it, lang))}
            <ul class="update__groups">{rows}</ul>
        </section>
    }
    .into_any()
}

fn marks(RolloutBounds { ready_min, pods_max }: RolloutBounds, lang: Lang) -> AnyView {
    view! {
        <p class="update__bounds" style=format!("--min:{ready_min};--max:{pods_max}")>
            <span>{texts::ready_min(ready_min).text(lang)}</span>" "
            <span>{texts::pods_max(pods_max).text(lang)}</span>
        </p>
    }
    .into_any()
}

fn label(group: &PodGroup, lang: Lang) -> String {
    let text = match (group.revision.is_old, group.is_ready) {
        (true, true) => texts::old_ready,
        (true, false) => texts::old_unready,
        (false, true) => texts::new_ready,
        (false, false) => texts::new_unready,
    };
    text(group.count).text(lang)
}
