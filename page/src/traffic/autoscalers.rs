//! The load of an autoscaler against its target.

use leptos::prelude::*;

use super::TrafficContext;
use orrery_i18n::traffic as texts;
use orrery_view::subject::ObjectId;
use orrery_view::traffic::AutoscalerView;

/// Renders an autoscaler's chip with a gauge, if it scales on the CPU of pods near the users.
pub fn gauge(cx: TrafficContext, id: &ObjectId) -> Option<AnyView> {
    let (autoscaler, rate_max) = cx.store.traffic.stream.with(|stream| {
        let stream = stream.as_ref()?;
        Some((stream.autoscalers.iter().find(|it| it.id == *id)?.clone(), stream.rate_max))
    })?;
    let AutoscalerView { id, load, target, unit, replicas, replicas_max, crossing_rate } =
        autoscaler;
    let lang = cx.lang.get();
    let amount = |value: i64| format!("{value}{unit}");
    let measured = load.map_or(texts::NOT_MEASURED[lang].to_owned(), amount);
    let text =
        texts::autoscaler_load(&measured, &amount(target), replicas, replicas_max).text(lang);
    let tip = match crossing_rate > Some(rate_max) {
        true => format!("{text}. {}", texts::TARGET_OUT_OF_REACH[lang].replace('`', "")),
        false => text.clone(),
    };
    // The target is in the middle of the gauge.
    let fill =
        format!("--fill:{}%", (load.unwrap_or(0).saturating_mul(50) / target.max(1)).min(100));
    let is_above = load > Some(target);
    let chip = view! {
        <button
            type="button"
            class="app-chip autoscaler"
            class:autoscaler--above=is_above
            data-tip=tip
            on:click=move |_| cx.select(id.clone().into())
        >
            <b>"HPA"</b>
            <i class="autoscaler__gauge" style=fill></i>
            <span>{text}</span>
        </button>
    };
    Some(chip.into_any())
}
