//! Playback controls: play, step, speed, step size and the current position.

use leptos::prelude::*;

use crate::derived::{distinct, memo};
use crate::page::{Centre, page};
use crate::text::t;
use crate::widgets::segmented::Choice;
use crate::widgets::{IconButton, Segmented, Slider};
use orrery_i18n::Lang;
use orrery_ui_model::intent::Intent;
use orrery_view::clock::SeekTo;
use orrery_view::clock::{Speed, StepSize};
use orrery_view::format::instant;

/// The left half of the time bar.
#[component]
pub fn Transport() -> impl IntoView {
    view! {
        <div class="transport">
            <div class="transport__row">
                <Buttons/>
                <SpeedSlider/>
            </div>
            <div class="transport__row transport__row--second">
                <StepSizeChoice/>
                <Position/>
            </div>
        </div>
    }
}

#[component]
pub fn Buttons() -> impl IntoView {
    let page = page();
    let clock = page.store.clock;
    let playing = page.store.playing;
    let at_start = distinct(move || clock.with(|clock| clock.position == 0));
    let at_end = distinct(move || clock.with(|clock| !clock.is_rewound()));
    let text = |text: fn(Lang) -> &'static str| {
        let text = t(text);
        Signal::derive(move || text().to_string())
    };
    let step = move |back: bool| {
        let step_size = clock.with_untracked(|clock| clock.grain);
        page.send(Intent::Step { grain: step_size, back });
    };
    let (play, pause) = (t(Lang::play), t(Lang::pause));
    let play_label =
        Signal::derive(move || if playing.get() { pause() } else { play() }.to_string());
    let play_icon = Signal::derive(move || if playing.get() { "pause" } else { "play" });
    view! {
        <div class="transport__buttons">
            <IconButton
                icon="to-start" key="Home" class="transport__button"
                label=text(Lang::to_start)
                disabled=Signal::from(at_start)
                on_click=move |_| page.send(Intent::Seek(SeekTo::Start))
            />
            <IconButton
                icon="step-back" key="," class="transport__button"
                label=text(Lang::step_back)
                disabled=Signal::from(at_start)
                on_click=move |_| step(true)
            />
            <IconButton
                icon=play_icon key="K" class="transport__button transport__button--main"
                label=play_label
                on_click=move |_| {
                    page.send(if playing.get_untracked() { Intent::Pause } else { Intent::Play });
                }
            />
            <IconButton
                icon="step-forward" key="." class="transport__button"
                label=text(Lang::step_forward)
                on_click=move |_| step(false)
            />
            <IconButton
                icon="to-now" key="End" class="transport__button"
                label=text(Lang::to_now)
                disabled=Signal::from(at_end)
                on_click=move |_| page.send(Intent::Seek(SeekTo::Now))
            />
        </div>
    }
}

#[component]
fn SpeedSlider() -> impl IntoView {
    let page = page();
    let speed = distinct(move || page.store.clock.with(|clock| clock.speed));
    let label = t(Lang::speed);
    let text = Signal::derive(move || speed.get().to_string());
    let actual = move || {
        let actual = page.actual_speed.get();
        actual.map(|actual| page.lang.get().speed_reached(&actual.to_string()))
    };
    view! {
        <div class="speed">
            <Slider
                label=Signal::derive(move || label().to_string())
                last=Speed::STOPS.len() - 1
                value=Signal::derive(move || speed.get().stop())
                text=text
                on_input=move |stop: usize| page.send(Intent::SetSpeed(Speed::STOPS[stop]))
            />
            <span class="speed__value">{text}</span>
            <span class="speed__reached">{actual}</span>
        </div>
    }
}

#[component]
fn StepSizeChoice() -> impl IntoView {
    let page = page();
    let step_size = distinct(move || page.store.clock.with(|clock| clock.grain));
    let label = t(Lang::step_by);
    let choice = move |step_size: StepSize| {
        type Text = fn(Lang) -> &'static str;
        let (text, hint): (Text, Text) = match step_size {
            StepSize::Message => (Lang::step_message, Lang::step_message_hint),
            StepSize::Commit => (Lang::step_commit, Lang::step_commit_hint),
            StepSize::Write => (Lang::step_write, Lang::step_write_hint),
            StepSize::Action => (Lang::step_action, Lang::step_action_hint),
            StepSize::Tick => (Lang::step_tick, Lang::step_tick_hint),
            StepSize::Phase => (Lang::step_phase, Lang::step_phase_hint),
            StepSize::Term => (Lang::step_term, Lang::step_term_hint),
            StepSize::Walkthrough => (Lang::step_walkthrough, Lang::step_walkthrough_hint),
        };
        let (text, hint) = (t(text), t(hint));
        Choice {
            value: step_size as usize,
            label: Signal::derive(move || text().to_string()),
            hint: Signal::derive(move || hint().to_string()),
        }
    };
    let offered = memo(move || match page.centre.get() {
        Centre::Raft if page.store.has_walkthrough() => &StepSize::RAFT_WALKTHROUGH[..],
        _ if page.store.has_walkthrough() => &StepSize::WALKTHROUGH[..],
        Centre::Raft => &StepSize::RAFT[..],
        Centre::App | Centre::Cluster | Centre::Network | Centre::Objects => &StepSize::CLUSTER[..],
    });
    Effect::new(move || {
        if !offered.get().contains(&step_size.get_untracked()) {
            page.send(Intent::SetGrain(StepSize::Message));
        }
    });
    let group = move || {
        let choices: Vec<Choice> =
            offered.get().iter().map(|step_size| choice(*step_size)).collect();
        view! {
            <Segmented
                name="step-size"
                label=Signal::derive(move || label().to_string())
                choices=choices
                chosen=Signal::derive(move || step_size.get() as usize)
                on_choose=move |value: usize| page.send(Intent::SetGrain(StepSize::ALL[value]))
            />
        }
    };
    view! {
        <div class="step-size">
            <span class="step-size__label">{label}</span>
            {group}
        </div>
    }
}

#[component]
fn Position() -> impl IntoView {
    let page = page();
    let clock = page.store.clock;
    let numbers = memo(move || clock.with(|clock| (clock.position, clock.position_end)));
    let label = move || {
        let (at, of) = numbers.get();
        page.lang.get().position_of(at, of)
    };
    let time = move || clock.with(|clock| instant(clock.time));
    view! {
        <span class="position" data-tip=label>
            <span class="position__now">{move || numbers.get().0}</span>
            <span class="position__of">{move || format!("/ {}", numbers.get().1)}</span>
            <span class="position__time">{time}</span>
        </span>
    }
}
