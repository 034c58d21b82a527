//! The Share dialog's image export controls.

use std::time::Duration;

use leptos::prelude::*;

use crate::dom;
use crate::page::page;
use crate::text::t;
use crate::widgets::Button;
use orrery_i18n::Lang;

use super::image;

/// The buttons that save the map as an image or a time range as an animation.
#[component]
pub fn ImageButtons() -> impl IntoView {
    let page = page();
    let (now, end) = page.store.clock.with_untracked(|clock| (clock.time, clock.time_end));
    // The default range starts at the latest marker, which is usually the user's last action.
    let begin = page.store.lanes.with_untracked(|lanes| {
        let before = lanes.markers.iter().rev().find(|marker| marker.at < now);
        before.map_or(now.saturating_sub(Duration::from_secs(10)), |marker| marker.at)
    });
    let seconds = |at: Duration| format!("{:.1}", at.as_secs_f64());
    let (from, to) = (RwSignal::new(seconds(begin)), RwSignal::new(seconds(now)));
    let busy = RwSignal::new(false);
    let on_png = move |_| {
        leptos::task::spawn_local(async move {
            if let Some(png) = image::png(image::svg(page)).await {
                dom::save("cluster.png", &png);
            }
        });
    };
    let on_animation = move |_| {
        let read = |text: RwSignal<String>| {
            let seconds = text.with_untracked(|text| text.trim().parse().unwrap_or(0.0));
            Duration::try_from_secs_f64(seconds).unwrap_or_default().min(end)
        };
        let (from, to) = (read(from), read(to));
        busy.set(true);
        leptos::task::spawn_local(async move {
            let animation = image::animation(page, from.min(to), to.max(from)).await;
            dom::save("cluster.svg", &image::data_url(&animation));
            busy.set(false);
        });
    };
    let field = |value: RwSignal<String>, title: fn(Lang) -> &'static str| {
        view! {
            <label class="share__second">
                {t(title)}
                <input
                    inputmode="decimal"
                    prop:value=value
                    on:input=move |event| value.set(event_target_value(&event))
                />
            </label>
        }
    };
    view! {
        <section class="share__part share__pictures">
            <h3 class="share__title">{t(Lang::share_image)}</h3>
            <Button on_click=move |_| dom::save("cluster.svg", &image::data_url(&image::svg(page)))>
                "SVG"
            </Button>
            <Button on_click=on_png>"PNG"</Button>
            <span
                class="share__film"
                style:display=move || page.store.is_large.get().then_some("none")
            >
                <Button disabled=busy on_click=on_animation>
                    {move || {
                        let lang = page.lang.get();
                        if busy.get() { lang.share_rendering() } else { lang.share_animation() }
                    }}
                </Button>
                {field(from, Lang::share_from)}
                {field(to, Lang::share_to)}
            </span>
        </section>
    }
}
