//! The large map's legend: what each color and shape means, and how many there are.

use leptos::prelude::*;

use super::MapState;
use crate::derived::memo;
use crate::text::t;
use orrery_i18n::overview;
use orrery_ui_model::overview_paint::{LegendEntry, legend};

#[component]
pub(super) fn Legend(map: MapState) -> impl IntoView {
    let entries = memo(move || legend(&map.overview(), map.cx.lang.get()));
    let entry = |LegendEntry { shape, color, opacity, text }: LegendEntry| {
        let style = format!("color:var({color});opacity:{opacity}");
        view! { <li><span class="swatch" data-shape=shape style=style></span>{text}</li> }
    };
    let hint = move || match map.overview().colored {
        Some(_) => overview::CELL_HEIGHT_HINT[map.cx.lang.get()],
        None => overview::FULLNESS_HINT[map.cx.lang.get()],
    };
    view! {
        <div class="large__legend">
            <ul>{move || entries.get().into_iter().map(entry).collect_view()}</ul>
            <span class="large__hint">{hint}</span>
            <details class="large__stand-ins" hidden=move || !map.overview().has_stand_ins>
                <summary>{t(&overview::STAND_INS)}</summary>
                {t(&overview::STAND_INS_HINT)}
            </details>
        </div>
    }
}
