//! The sandbox's settings: Raft timeouts, network delay and loss, and warnings about them.

use leptos::prelude::*;

use super::RaftContext;
use crate::context::context;
use crate::derived::distinct;
use crate::dom;
use crate::text::{Message, t};
use crate::widgets::Slider;
use orrery_i18n::{Texts, raft, raft_labels as labels};
use orrery_ui_model::intent::Intent;
use orrery_view::raft::{Cables, RaftAction, RaftView, Timing};

/// A slider's definition: its label, its values, and how it reads and updates the sandbox.
#[derive(Clone, Copy)]
struct Setting {
    title: &'static Texts,
    unit: &'static str,
    stops: [u64; 8],
    read: fn(&RaftView) -> u64,
    to_action: fn(&RaftView, u64) -> RaftAction,
}

const SETTINGS: [Setting; 6] = [
    Setting {
        title: &raft::HEARTBEAT,
        unit: "ms",
        stops: Timing::HEARTBEAT_STOPS,
        read: |raft| raft.timing.heartbeat_ms.into(),
        to_action: |raft, ms| RaftAction::Timing(Timing { heartbeat_ms: ms as u32, ..raft.timing }),
    },
    Setting {
        title: &raft::ELECTION,
        unit: "ms",
        stops: Timing::ELECTION_STOPS,
        read: |raft| raft.timing.election_ms.into(),
        to_action: |raft, ms| RaftAction::Timing(Timing { election_ms: ms as u32, ..raft.timing }),
    },
    Setting {
        title: &raft::TIMER_JITTER,
        unit: "ms",
        stops: Timing::SPREAD_STOPS,
        read: |raft| raft.timing.spread_ms.into(),
        to_action: |raft, ms| RaftAction::Timing(Timing { spread_ms: ms as u32, ..raft.timing }),
    },
    Setting {
        title: &raft::DELAY,
        unit: "ms",
        stops: Cables::STOPS,
        read: |raft| raft.cables.delay_ms,
        to_action: |raft, delay_ms| RaftAction::Cables(Cables { delay_ms, ..raft.cables }),
    },
    Setting {
        title: &raft::JITTER,
        unit: "ms",
        stops: Cables::STOPS,
        read: |raft| raft.cables.jitter_ms,
        to_action: |raft, jitter_ms| RaftAction::Cables(Cables { jitter_ms, ..raft.cables }),
    },
    Setting {
        title: &raft::LOSS,
        unit: "%",
        stops: Cables::LOSS_STOPS,
        read: |raft| raft.cables.loss_percent.into(),
        to_action: |raft, percent| {
            RaftAction::Cables(Cables { loss_percent: percent as u32, ..raft.cables })
        },
    },
];

/// The sliders, with a warning if the settings make leadership unstable.
#[component]
pub fn Settings() -> impl IntoView {
    let cx: RaftContext = context();
    let raft = cx.store.raft;
    // etcd's error message for timeouts that it rejects.
    let error = RwSignal::new(None::<String>);
    let warning = distinct(move || raft.with(|raft| raft.cables.stability_warning(raft.timing)));
    view! {
        <div class="dials">
            {SWITCHES.map(checkbox).collect_view()}
            <div class="dials__timers">
                <span class="raft__title">{t(&raft::TIMERS)}</span>
                <TimersButton aligned=true label=&raft::ALIGN hint=&raft::ALIGN_HINT/>
                <TimersButton aligned=false label=&raft::SPREAD hint=&raft::SPREAD_HINT/>
            </div>
            {SETTINGS.map(|setting| view! { <SettingSlider setting=setting error=error/> })
                .into_iter()
                .collect_view()}
            <p class="dials__warning" role="status">
                {move || error.get().map(|text| view! { <code lang="en">{text}</code> })}
                {move || {
                    let instability = warning.get().filter(|_| error.with(Option::is_none));
                    instability
                        .map(|it| raft::stability_warning(it).text(cx.lang.get()))
                }}
            </p>
        </div>
    }
}

/// A button that resets all election timers.
#[component]
fn TimersButton(
    /// Whether the timers are set to expire simultaneously.
    aligned: bool,
    label: &'static Texts,
    /// The tooltip.
    hint: &'static Texts,
) -> impl IntoView {
    let cx: RaftContext = context();
    view! {
        <button
            type="button"
            class="button"
            data-tip=t(hint)
            on:click=move |_| cx.send(Intent::Raft(RaftAction::Timers { aligned }))
        >
            {t(label)}
        </button>
    }
}

#[component]
fn SettingSlider(
    setting: Setting,
    /// Set to etcd's error message if it rejects the value.
    error: RwSignal<Option<String>>,
) -> impl IntoView {
    let cx: RaftContext = context();
    let raft = cx.store.raft;
    let Setting { title, unit, stops, read, to_action } = setting;
    let label = t(title);
    let value = distinct(move || raft.with(|raft| read(raft)));
    let stop = move || stops.iter().rposition(|stop| *stop <= value.get()).unwrap_or(0);
    let text = Signal::derive(move || format!("{} {unit}", value.get()));
    let set = move |stop: usize| {
        let action = raft.with_untracked(|raft| to_action(raft, stops[stop]));
        let rejection =
            if let RaftAction::Timing(timing) = &action { timing.refusal() } else { None };
        if rejection.is_none() {
            cx.send(Intent::Raft(action));
        }
        error.set(rejection);
    };
    view! {
        <div class="dial">
            <span class="dial__name">{label}</span>
            <Slider
                label=Signal::derive(move || label().to_string())
                last=stops.len() - 1
                value=Signal::derive(stop)
                text=text
                on_input=set
            />
            <span class="dial__value">{text}</span>
        </div>
    }
}

struct Switch {
    label: Message,
    /// Whether it has an effect at present.
    applies: fn(RaftContext) -> bool,
    read: fn(RaftContext) -> bool,
    write: fn(RaftContext, bool),
}

const SWITCHES: [Switch; 4] = [
    Switch {
        label: &labels::REAL_TIME,
        applies: |cx| !cx.mode.is_interactive(),
        read: |cx| cx.raft.is_real_time.get(),
        write: |cx, is_on| cx.raft.is_real_time.set(is_on),
    },
    Switch {
        label: &raft::FOLD,
        applies: |_| true,
        read: |cx| cx.store.raft.with(|raft| raft.folds),
        write: |cx, is_on| cx.send(Intent::Fold(is_on)),
    },
    Switch {
        label: &labels::FOLD_REPEATS,
        applies: |cx| !cx.mode.has_lesson(),
        read: |cx| cx.store.raft.with(|raft| !raft.shows_repeats),
        write: |cx, is_on| cx.send(Intent::ShowRepeats(!is_on)),
    },
    Switch {
        label: &labels::SHOW_PROGRESS,
        applies: |_| true,
        read: |cx| cx.raft.shows_progress.get(),
        write: |cx, is_on| cx.raft.shows_progress.set(is_on),
    },
];

fn checkbox(Switch { label, applies, read, write }: Switch) -> AnyView {
    let cx: RaftContext = context();
    let is_on = distinct(move || read(cx));
    let toggle = move |_| write(cx, !is_on.get_untracked());
    view! {
        <label class="dials__switch" hidden=move || !applies(cx)>
            <input type="checkbox" prop:checked=is_on on:change=dom::while_mounted(toggle)/>
            {t(label)}
        </label>
    }
    .into_any()
}
