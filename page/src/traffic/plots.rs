//! The plots of latency and failures in the Users bar.

use leptos::prelude::*;

use crate::derived::distinct;
use crate::page::Page;
use orrery_i18n::{Message, traffic as texts};
use orrery_view::traffic::plot::{Plot, Sample, VIEW_BOX};

struct Kind {
    class: &'static str,
    title: [&'static str; 2],
    hint: [&'static str; 2],
    draw: fn(&[Sample]) -> Plot,
    alarm: fn(&str) -> Message,
}

const KINDS: [Kind; 2] = [
    Kind {
        class: "trend trend--latency",
        title: texts::LATENCY,
        hint: texts::LATENCY_HINT,
        draw: Plot::of_latency,
        alarm: texts::earlier_latency,
    },
    Kind {
        class: "trend trend--failures",
        title: texts::FAILING_SHARE,
        hint: texts::FAILING_HINT,
        draw: Plot::of_failures,
        alarm: texts::per_second,
    },
];

pub fn plots(page: Page) -> AnyView {
    let stream = page.store.traffic.stream;
    let samples = distinct(move || stream.with(|it| Some(it.as_ref()?.samples.clone())));
    let plot = move |kind: Kind| {
        let lang = page.lang.get();
        let Plot { value, alarm, line, area } = (kind.draw)(&samples.get().unwrap_or_default());
        view! {
            <div class=kind.class data-tip=kind.hint[lang]>
                <span>{kind.title[lang]}</span>" "
                <p>
                    <b>{value}</b>" "
                    {alarm.map(|it| view! { <small>{(kind.alarm)(&it).text(lang)}</small> })}
                </p>
                <svg viewBox=VIEW_BOX preserveAspectRatio="none" aria-hidden="true">
                    <path class="trend__area" d=area/>
                    <path class="trend__line" d=line/>
                </svg>
            </div>
        }
    };
    (move || KINDS.map(plot)).into_any()
}
