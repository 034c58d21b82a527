//! The load of each autoscaler against its target, and a rate that crosses the target.

use leptos::prelude::*;

use crate::derived::memo;
use crate::page::Page;
use crate::panel::blocks::prose;
use orrery_i18n::traffic as texts;
use orrery_view::traffic::AutoscalerView;

pub fn autoscalers(page: Page) -> AnyView {
    let stream = page.store.traffic.stream;
    let all = memo(move || stream.with(|it| Some(it.as_ref()?.autoscalers.clone())));
    let others = memo(move || stream.with(|it| it.as_ref().map_or(0, |it| it.other_autoscalers)));
    let note = move |class: &'static str, count: usize| {
        let text = texts::other_autoscalers(count).text(page.lang.get());
        (count > 0).then(|| view! { <p class=class>{text}</p> })
    };
    let rows = move || {
        let all = all.get().unwrap_or_default();
        // A short stage shows only the first.
        let folded = others.get() + all.len().saturating_sub(1);
        view! {
            {all.into_iter().map(|it| row(page, it)).collect_view()}
            {note("users__note users__note--tall", others.get())}
            {note("users__note users__note--short", folded)}
        }
    };
    rows.into_any()
}

fn row(page: Page, autoscaler: AutoscalerView) -> AnyView {
    let AutoscalerView { id, load, target, unit, replicas, replicas_max, crossing_rate } =
        autoscaler;
    let lang = page.lang.get();
    let amount = |value: i64| format!("{value}{unit}");
    let measured = load.map_or((*lang.pick(&texts::NOT_MEASURED)).to_owned(), amount);
    let text = texts::autoscaler_load(&measured, &amount(target), replicas, replicas_max);
    // The target is in the middle of the gauge.
    let fill =
        format!("--fill:{}%", (load.unwrap_or(0).saturating_mul(50) / target.max(1)).min(100));
    let is_above = load > Some(target);
    let name = format!("HPA {}", id.name);
    let select = move |_| page.select(id.clone().into());
    view! {
        <div class="autoscaler" class:autoscaler--above=is_above>
            <button type="button" class="autoscaler__name" on:click=select>{name}</button>
            <span class="autoscaler__gauge" style=fill></span>
            <span>{text.text(lang)}</span>
            {crossing_rate.map(|rate| offer(page, rate))}
        </div>
    }
    .into_any()
}

fn offer(page: Page, rate: u32) -> AnyView {
    let lang = page.lang.get();
    let stream = page.store.traffic.stream;
    if stream.with_untracked(|it| it.as_ref().is_some_and(|it| rate > it.rate_max)) {
        return view! { <span>{prose(texts::TARGET_OUT_OF_REACH[lang])}</span> }.into_any();
    }
    let restart = move |_| {
        if let Some(stream) = stream.get_untracked() {
            super::users::run(page, stream.restart(rate, stream.connections));
        }
    };
    let label = texts::cross_target(rate).text(lang);
    view! { <button type="button" class="autoscaler__offer" on:click=restart>{label}</button> }
        .into_any()
}
