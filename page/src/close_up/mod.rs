//! The close-up of one pod or component, which takes the place of the map or of the App view.

mod component;
pub mod film;
pub mod frame;
mod zoom;

use leptos::prelude::*;
use web_sys::MouseEvent;

use crate::actions::open_context_menu;
use crate::context::{context, feature_context};
use crate::derived::memo;
use crate::page::Centre;
use crate::pod_card::render::{picture, ticks};
use crate::widgets::{Button, IconButton};
use orrery_i18n::{chrome, pod_card as texts};
use orrery_ui_model::pod_card::{Context, close_up};
use orrery_view::rollout;

pub use component::ComponentCloseUp;
pub use zoom::{
    details_button, end_zoom, leave_zoom, zoom, zoom_button, zoom_by_key, zoom_component,
    zoom_group,
};

feature_context! {
    CloseUpContext {
        close_up: CloseUpState,
    }
}

#[derive(Clone, Copy, Default)]
pub struct CloseUpState {
    /// The `id` of the element from which the close-up was opened.
    opener: StoredValue<String>,
    /// Changes when a close-up's film is to start again.
    replays: RwSignal<u32>,
}

/// Starts the film of the open close-up again.
pub fn replay(cx: CloseUpContext) {
    cx.close_up.replays.update(|it| *it += 1);
}

/// The `id` of the button that closes the close-up.
const BACK: &str = "close-up-back";

fn back_label(cx: CloseUpContext) -> &'static str {
    match cx.centre.get() {
        Centre::App => texts::BACK_TO_APP[cx.lang.get()],
        _ => texts::BACK_TO_MAP[cx.lang.get()],
    }
}

#[component]
pub fn CloseUp() -> impl IntoView {
    let cx: CloseUpContext = context();
    let shown = cx.store.close_up;
    let name = memo(move || shown.get().map(|it| it.pod.name.to_string()).unwrap_or_default());
    let color = memo(move || {
        let Some(view) = shown.get() else { return String::new() };
        let revision = cx.store.rollouts.with(|it| it.revision(&view.pod.id));
        let slot = rollout::color(view.pod.owner.slot, revision.map_or(0, |it| it.shade));
        format!("--owner:var(--owner-{slot})")
    });
    let successor = memo(move || shown.get()?.successor.clone());
    let follow = move || {
        let pod = successor.get()?;
        let label = texts::SUCCESSOR[cx.lang.get()];
        let open = move |_| zoom(cx, pod.clone());
        Some(view! { <Button on_click=open>{label}</Button> }.into_any())
    };
    let open_menu = move |event: MouseEvent| {
        if let Some(view) = shown.get_untracked() {
            open_context_menu(*cx, &event, &view.pod.subject(), &view.pod.name);
        }
    };
    let on_key = crate::dom::on_escape(move || leave_zoom(cx));
    let ticks = ticks(cx.to(), Signal::stored(true));
    let headline = move |cx: Context| close_up::headline(cx, &*shown.get()?);
    let inside = move |cx: Context| {
        ticks.track();
        Some(close_up::picture(cx, &*shown.get()?))
    };
    view! {
        <div class="close-up" style=move || color.get() on:keydown=on_key>
            <div class="close-up__bar">
                <p class="close-up__headline">{picture(cx.to(), Box::new(headline))}</p>
                {follow}
                <IconButton
                    icon="more"
                    id="close-up-actions"
                    menu=true
                    label=Signal::derive(move || {
                        chrome::actions_of(&name.get()).plain(cx.lang.get())
                    })
                    disabled=Signal::derive(move || shown.get().is_none_or(|it| it.is_gone))
                    on_click=open_menu
                />
                <Button id=BACK icon="zoom-out" on_click=move |_| leave_zoom(cx)>
                    {move || back_label(cx)}
                </Button>
            </div>
            <section
                class="close-up__port"
                tabindex="0"
                aria-label=move || texts::close_up(&name.get()).text(cx.lang.get())
            >
                {picture(cx.to(), Box::new(inside))}
            </section>
        </div>
    }
}
