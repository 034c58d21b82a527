//! The plots of latency and failures in the Users bar.

use leptos::prelude::*;

use super::TrafficContext;
use crate::derived::distinct;
use crate::dom;
use orrery_i18n::{Message, Texts, traffic as texts};
use orrery_view::traffic::plot::{Plot, VIEW_BOX};

pub fn plots(cx: TrafficContext) -> AnyView {
    let stream = cx.store.traffic.stream;
    let samples = distinct(move || stream.with(|it| Some(it.as_ref()?.samples.clone())));
    let draw =
        move |kind: &str, plot: Plot, title: Texts, hint: Texts, say: fn(&str) -> Message| {
            let lang = cx.lang.get();
            let Plot { value, alarm, line, area } = plot;
            let class = dom::classes("trend", &[(kind, true), ("alarm", alarm.is_some())]);
            let alarm = alarm.map(|it| say(&it).text(lang)).unwrap_or_default();
            view! {
                <div class=class data-tip=hint[lang]>
                    <span>{title[lang]}</span>" "
                    <p><b>{value}</b>" "<small>{alarm}</small></p>
                    <svg viewBox=VIEW_BOX preserveAspectRatio="none" aria-hidden="true">
                        <path class="trend__area" d=area/>
                        <path class="trend__line" d=line/>
                    </svg>
                </div>
            }
        };
    let both = move || {
        let samples = samples.get().unwrap_or_default();
        let latency = Plot::of_latency(&samples);
        let failing = Plot::of_failures(&samples);
        [
            draw("latency", latency, texts::LATENCY, texts::LATENCY_HINT, texts::earlier_latency),
            draw("failures", failing, texts::FAILING_SHARE, texts::FAILING_HINT, texts::per_second),
        ]
    };
    both.into_any()
}
