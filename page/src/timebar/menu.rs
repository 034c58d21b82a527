//! The time bar's part of the menu: the step size, the speed, jumps and the scrubber's zoom.

use leptos::prelude::*;

use super::TimeBarContext;
use crate::derived::memo;
use crate::page::Centre;
use crate::story;
use crate::widgets::menu::{Group, Item};
use orrery_i18n::{Lang, caption as texts, timebar};
use orrery_ui_model::intent::Intent;
use orrery_view::clock::{SeekTo, Speed, StepSize};
use orrery_view::timebar::Window;

/// Returns the items of the menu that the element with the `id` `opener` opens.
pub fn menu_groups(cx: TimeBarContext, opener: &'static str) -> Vec<Group> {
    let lang = cx.lang.get();
    let mut items = Vec::new();
    if cx.mode.has_story() {
        items.push(Item::new(texts::ALL_STEPS[lang], move || story::show_all_steps(cx.to())));
    }
    items.push(Item::submenu(*cx, timebar::STEP_BY[lang], opener, move || {
        untrack(|| step_sizes(cx))
    }));
    items.push(Item::submenu(*cx, timebar::SPEED[lang], opener, move || untrack(|| speeds(cx))));
    items.push(Item::new(timebar::TO_START[lang], move || cx.send(Intent::Seek(SeekTo::Start))));
    if cx.store.clock.with(|clock| clock.is_rewound()) {
        items.push(Item::new(timebar::BACK_TO_NOW[lang], move || {
            cx.send(Intent::Seek(SeekTo::Now))
        }));
    }
    items.push(Item::new(texts::ZOOM_IN[lang], move || zoom_in(cx)));
    if cx.timebar.window.get() != Window::All {
        items.push(Item::new(texts::ZOOM_OUT[lang], move || cx.timebar.window.set(Window::All)));
    }
    vec![Group::new(timebar::TIME_BAR[lang], items)]
}

/// Shows a quarter of the scrubber's range, around the playhead.
fn zoom_in(cx: TimeBarContext) {
    let extent = cx.store.lanes.with_untracked(|lanes| lanes.extent());
    let now = cx.store.clock.with_untracked(|clock| clock.time);
    cx.timebar.window.update(|it| *it = it.zoomed(true, now, extent).zoomed(true, now, extent));
}

pub(super) fn speeds(cx: TimeBarContext) -> Vec<Group> {
    let current = cx.store.clock.with(|clock| clock.speed);
    let item = |speed: Speed| Item {
        checked: speed == current,
        ..Item::new(&speed.to_string(), move || cx.send(Intent::SetSpeed(speed)))
    };
    vec![Group::new(timebar::SPEED[cx.lang.get()], Speed::STOPS.map(item).into())]
}

fn step_sizes(cx: TimeBarContext) -> Vec<Group> {
    let lang = cx.lang.get();
    let current = cx.store.clock.with(|clock| clock.grain);
    let item = |&size: &StepSize| {
        let (name, hint) = describe(size, lang);
        Item {
            checked: size == current,
            detail: hint.to_owned(),
            ..Item::new(name, move || cx.send(Intent::SetGrain(size)))
        }
    };
    vec![Group::new(timebar::STEP_BY[lang], offered(cx).iter().map(item).collect())]
}

fn describe(size: StepSize, lang: Lang) -> (&'static str, &'static str) {
    match size {
        StepSize::Message => (timebar::STEP_MESSAGE[lang], timebar::STEP_MESSAGE_HINT[lang]),
        StepSize::Commit => (timebar::STEP_COMMIT[lang], timebar::STEP_COMMIT_HINT[lang]),
        StepSize::Write => (timebar::STEP_WRITE[lang], timebar::STEP_WRITE_HINT[lang]),
        StepSize::Action => (timebar::STEP_ACTION[lang], timebar::STEP_ACTION_HINT[lang]),
        StepSize::Tick => (timebar::STEP_TICK[lang], timebar::STEP_TICK_HINT[lang]),
        StepSize::Phase => (timebar::STEP_PHASE[lang], timebar::STEP_PHASE_HINT[lang]),
        StepSize::Term => (timebar::STEP_TERM[lang], timebar::STEP_TERM_HINT[lang]),
        StepSize::Walkthrough => {
            (timebar::STEP_WALKTHROUGH[lang], timebar::STEP_WALKTHROUGH_HINT[lang])
        }
    }
}

fn offered(cx: TimeBarContext) -> &'static [StepSize] {
    match (cx.centre.get(), cx.mode.get().steps.is_some()) {
        (Centre::Raft, true) => &StepSize::RAFT_WALKTHROUGH,
        (Centre::Raft, false) => &StepSize::RAFT,
        (_, true) => &StepSize::WALKTHROUGH,
        (_, false) => &StepSize::CLUSTER,
    }
}

/// Returns to steps by message when the view no longer has the chosen size.
pub(super) fn keep_step_size_offered(cx: TimeBarContext) {
    let offered = memo(move || offered(cx));
    Effect::new(move || {
        if !offered.get().contains(&cx.store.clock.with_untracked(|clock| clock.grain)) {
            cx.send(Intent::SetGrain(StepSize::Message));
        }
    });
}
