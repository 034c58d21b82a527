//! A step's slider. Moving it types the control's command and lets time play.

use leptos::prelude::*;

use super::PlayerContext;
use super::part;
use crate::derived::memo;
use crate::dom;
use crate::page::LayoutPanel;
use orrery_ui_model::intent::Intent;

/// Renders the slider, which stands outside the text that scrolls.
pub fn control(cx: PlayerContext) -> impl IntoView {
    let control = part(cx, |view| view.control.clone());
    let stops = memo(move || control.get().map(|it| (it.name, it.stops)));
    let value = memo(move || control.get().map(|it| it.value).unwrap_or_default());
    move || stops.get().map(|(name, stops)| slider(cx, name, stops, value))
}

/// Renders a slider over the values and commands in `stops`. The field now has `value`.
fn slider(
    cx: PlayerContext,
    name: String,
    stops: Vec<(String, String)>,
    value: Memo<String>,
) -> AnyView {
    let last = stops.len().saturating_sub(1);
    let stops = StoredValue::new(stops);
    let position = move || stops.with_value(|all| all.iter().position(|it| it.0 == value.get()));
    let mark = move |(own, _): (String, String)| {
        let text = own.clone();
        view! { <span class:player__stop--set=move || value.get() == own>{text}</span> }
    };
    let set = move |event: web_sys::Event| {
        let at = event_target_value(&event).parse::<usize>().unwrap_or(0);
        let Some((_, command)) = stops.with_value(|all| all.get(at).cloned()) else { return };
        cx.send(Intent::Run(command));
        cx.send(Intent::Play);
        // A phone shows one panel, and the effect is on the map.
        cx.layout.panel.set(LayoutPanel::Centre);
    };
    view! {
        <div class="player__control">
            <label for="player-control"><code>{name}": "{value}</code></label>
            <input
                id="player-control"
                type="range"
                min="0"
                max=last
                aria-valuetext=value
                prop:value=move || position().unwrap_or(0)
                on:change=dom::while_mounted(set)
            />
            <div class="player__stops" aria-hidden="true">
                {stops.get_value().into_iter().map(mark).collect_view()}
            </div>
        </div>
    }
    .into_any()
}
