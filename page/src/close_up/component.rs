//! The close-up of a component.

use leptos::prelude::*;

use super::CloseUpContext;
use super::zoom::zoom_component;
use super::{BACK, back_label, leave_zoom};
use crate::context::context;
use crate::derived::memo;
use crate::page::Centre;
use crate::pod_card::render::{picture, ticks};
use crate::widgets::Button;
use orrery_i18n::close_up as texts;
use orrery_ui_model::close_up;
use orrery_ui_model::pod_card::Context;
use orrery_view::close_up::Component;

#[component]
pub fn ComponentCloseUp() -> impl IntoView {
    let cx: CloseUpContext = context();
    let shown = cx.store.component;
    let open = memo(move || shown.get().map(|it| it.component.clone()));
    let related = move || {
        let (label, other) = match open.get().filter(|_| !cx.mode.has_lesson())? {
            Component::ReplicaSetController => (texts::TO_NODES, Some(Component::NodeController)),
            Component::NodeController => {
                (texts::TO_REPLICA_SETS, Some(Component::ReplicaSetController))
            }
            Component::Etcd if !cx.mode.is_embed() => (texts::TO_RAFT, None),
            _ => return None,
        };
        let go = move |_| match other.clone() {
            Some(other) => zoom_component(cx, other),
            None => cx.show_view(Centre::Raft),
        };
        Some(view! { <Button on_click=go>{label[cx.lang.get()]}</Button> }.into_any())
    };
    let on_key = crate::dom::on_escape(move || leave_zoom(cx));
    let ticks = ticks(cx.to(), Signal::stored(true));
    let headline = move |cx: Context| Some(close_up::headline(cx, &*shown.get()?));
    let inside = move |cx: Context| {
        ticks.track();
        Some(close_up::picture(cx, &*shown.get()?))
    };
    let title = move || shown.get().map(|it| close_up::title(&it, cx.lang.get()));
    view! {
        <div class="close-up close-up--component" on:keydown=on_key>
            <div class="close-up__bar">
                <p class="close-up__headline">{picture(cx.to(), Box::new(headline))}</p>
                {related}
                <Button id=BACK icon="zoom-out" on_click=move |_| leave_zoom(cx)>
                    {move || back_label(cx)}
                </Button>
            </div>
            <section class="close-up__port" tabindex="0" aria-label=title>
                {picture(cx.to(), Box::new(inside))}
            </section>
        </div>
    }
}
