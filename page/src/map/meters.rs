//! A node's reserved CPU and memory, by owner.

use leptos::prelude::*;
use smol_str::SmolStr;

use super::MapContext;
use super::scene::worker;
use crate::context::context;
use crate::derived::memo;
use orrery_i18n::cluster;
use orrery_view::focus::Part;
use orrery_view::node::{Bar, bytes_of, cores_of};

pub fn meters(cx: MapContext, name: SmolStr) -> AnyView {
    let name = StoredValue::new(name);
    let machine = move || worker(cx.store, &name.get_value());
    let cpu = memo(move || machine().map_or_default(|it| it.cpu));
    let memory = memo(move || machine().map_or_default(|it| it.memory));
    let is_cited = move || cx.store.focus.with(|it| it.highlights(Part::Meters));
    view! {
        <div class="bars" class:cited=is_cited>
            <BarLine name="cpu" bar=cpu format_usage=cores_of/>
            <BarLine name="mem" bar=memory format_usage=bytes_of/>
        </div>
    }
    .into_any()
}

#[component]
pub fn BarLine(
    /// The resource's label.
    name: &'static str,
    /// The requests and the capacity.
    bar: Memo<Bar>,
    /// Formats the requested amount and the capacity.
    format_usage: fn(u64, u64) -> String,
) -> impl IntoView {
    let cx: MapContext = context();
    let value = move || bar.with(|bar| format_usage(bar.used(), bar.capacity));
    let segments = move || {
        let segments = bar.with(Bar::segments).into_iter();
        segments
            .map(|segment| {
                let style = format!(
                    "left:{:.2}%;width:{:.2}%;background:var(--owner-{})",
                    segment.from_percent, segment.width_percent, segment.slot
                );
                view! { <span class="bars__piece" style=style></span> }
            })
            .collect_view()
    };
    let tip = move || format!("{name}: {}", cluster::requested(&value()).plain(cx.lang.get()));
    view! {
        <span class="bars__name">{name}</span>
        <span class="bars__bar" data-tip=tip>{segments}</span>
        <span class="bars__value">{value}</span>
    }
}
