//! The time bar's buttons and its clock.

use std::time::Duration;

use leptos::prelude::*;

use super::TimeBarContext;
use crate::context::context;
use crate::derived::{distinct, memo};
use crate::icons::Icon;
use crate::page::Centre;
use crate::text::{label, t};
use crate::widgets::menu::MenuButton;
use crate::widgets::{Button, IconButton};
use crate::{dom, story};
use orrery_i18n::{caption as texts, panels, timebar};
use orrery_ui_model::intent::Intent;
use orrery_view::clock::Speed;
use orrery_view::format::instant;

/// The `id` of the button that plays and pauses.
pub const PLAY_BUTTON: &str = "time-play";

/// Back, play and next. Where stepping is the main thing to do, the last is the primary button.
#[component]
pub fn Buttons() -> impl IntoView {
    let cx: TimeBarContext = context();
    let store = cx.store;
    let at_start = distinct(move || store.clock.with(|clock| clock.position == 0));
    let step = move |back: bool| {
        let grain = store.clock.with_untracked(|clock| clock.grain);
        cx.send(Intent::Step { grain, back });
    };
    let is_primary = memo(move || {
        store.mode.has_story() || cx.centre.get() == Centre::Raft && !store.mode.has_lesson()
    });
    let next_label = move || (!is_primary.get()).then(|| timebar::STEP_FORWARD[cx.lang.get()]);
    view! {
        <IconButton
            id="time-back" icon="step-back" key=","
            label=label(&timebar::STEP_BACK)
            disabled=Signal::from(at_start)
            on_click=move |_| step(true)
        />
        {play_button(PLAY_BUTTON, "")}
        <button
            type="button"
            id="time-next"
            class=move || if is_primary.get() { "button button--primary" } else { "icon-button" }
            aria-label=next_label
            data-tip=next_label
            data-key="."
            on:click=move |_| step(false)
        >
            {move || is_primary.get().then(|| panels::STEP_NEXT[cx.lang.get()])}
            <Icon name="step-forward"/>
        </button>
    }
}

/// Renders a button that plays and pauses.
pub fn play_button(id: &'static str, class: &'static str) -> AnyView {
    let cx: TimeBarContext = context();
    let playing = cx.store.playing;
    let play_label = Signal::derive(move || {
        let lang = cx.lang.get();
        if playing.get() { timebar::PAUSE[lang] } else { timebar::PLAY[lang] }.to_string()
    });
    view! {
        <IconButton
            id=id class=class key="K"
            icon=Signal::derive(move || if playing.get() { "pause" } else { "play" })
            label=play_label
            on_click=move |_| {
                cx.send(if playing.get_untracked() { Intent::Pause } else { Intent::Play });
            }
        />
    }
    .into_any()
}

/// The button that leaves a story or a trace.
#[component]
pub fn Skip() -> impl IntoView {
    let cx: TimeBarContext = context();
    let skip = move |_| {
        dom::focus(PLAY_BUTTON);
        match cx.mode.is_replaying() {
            true => story::end(cx.to()),
            false => cx.send(Intent::Select(None)),
        }
    };
    view! { <Button id="story-skip" on_click=skip>{t(&texts::SKIP)}</Button> }
}

/// The speed, which opens a menu of speeds. It says so if this device cannot reach a high one.
#[component]
pub fn SpeedButton() -> impl IntoView {
    let cx: TimeBarContext = context();
    let speed = distinct(move || cx.store.clock.with(|clock| clock.speed));
    let reached = memo(move || {
        let reached =
            cx.engine.actual_speed.get().filter(|_| speed.get() > Speed::REAL)?.to_string();
        (reached != speed.get().to_string())
            .then(|| timebar::speed_reached(&reached).plain(cx.lang.get()))
    });
    view! {
        <MenuButton id="time-speed" title=&timebar::SPEED groups=|cx| super::menu::speeds(cx.to())>
            <span class="unseen">{t(&timebar::SPEED)}" "</span>
            {move || speed.get().to_string()}
        </MenuButton>
        {move || reached.get().map(|text| view! { <span class="time-bar__reached">{text}</span> })}
    }
}

/// The cluster's age, from which every time on the page counts. It appears once time has moved.
#[component]
pub fn Clock(start: ReadSignal<Duration>) -> impl IntoView {
    let cx: TimeBarContext = context();
    let text = memo(move || {
        let clock = cx.store.clock.get();
        let seconds = clock.time.as_secs();
        match clock.seeking_percent {
            _ if clock.booting || clock.time_end <= start.get() => String::new(),
            Some(percent) => format!("{percent} %"),
            None if clock.playing && clock.speed >= Speed::REAL && seconds < 3600 => {
                format!("{}:{:02}", seconds / 60, seconds % 60)
            }
            None => instant(clock.time),
        }
    });
    let is_age = memo(move || {
        let is_seeking = cx.store.clock.with(|clock| clock.seeking_percent.is_some());
        !is_seeking && !text.with(String::is_empty)
    });
    view! {
        <span class="time-bar__age" title=t(&texts::AGE)>
            <span>{move || is_age.get().then(|| texts::AGE_LABEL[cx.lang.get()])}</span>
            <span class="time-bar__clock">{text}</span>
        </span>
    }
}
