//! The dock's playback buttons, and its timeline with the numbers of the blocks that have run.

use std::time::Duration;

use leptos::prelude::*;

use super::Tutorial;
use crate::derived::{distinct, memo};
use crate::text::label;
use crate::timebar::Buttons;
use crate::widgets::Slider;
use orrery_i18n::Lang;
use orrery_ui_model::dock::marks::{Mark, marks, percent};
use orrery_ui_model::intent::Intent;
use orrery_view::clock::SeekTo;
use orrery_view::{format, order};

pub fn timeline(tutorial: Tutorial) -> AnyView {
    let store = tutorial.page().store;
    let clock = store.clock;
    let blocks = store.tutorial.blocks;
    let starts = memo(move || {
        let mut starts = blocks.get().iter().filter_map(|it| Some((it.time?, it.number))).collect();
        order::sort_by(&mut starts, |one: &(Duration, usize), other| other.cmp(one));
        starts
    });
    // The timeline begins at the first run, also after that block is rewound or run again.
    let first_run = StoredValue::new(Duration::MAX);
    let span = move || {
        if let Some(&(time, _)) = starts.get().last() {
            first_run.set_value(time.min(first_run.get_value()));
        }
        let start = first_run.get_value();
        let end = clock.with(|clock| clock.time_end);
        if start <= end { start..end } else { Duration::ZERO..end }
    };
    let marks = distinct(move || marks(&starts.get(), &span()));
    let head = distinct(move || percent(clock.with(|clock| clock.time), &span()));
    let time =
        distinct(move || format::axis(Duration::from_secs(clock.with(|it| it.time.as_secs()))));
    let seek = move |percent: usize| {
        let page = tutorial.page();
        let span = untrack(span);
        page.send(Intent::Pause);
        page.send(Intent::Seek(match percent {
            100 => SeekTo::Now,
            _ => SeekTo::Time(
                span.start + span.end.saturating_sub(span.start) * percent as u32 / 100,
            ),
        }));
    };
    let mark = |Mark { number, percent }| {
        let class = if number.is_some() { "tutorial__number" } else { "tutorial__tick" };
        view! { <span class=class style=format!("left:{percent}%")>{number}</span> }.into_any()
    };
    view! {
        <div class="tutorial__time">
            <Buttons/>
            <span class="tutorial__clock">{time}</span>
            <div class="tutorial__track">
                <Slider label=label(Lang::timeline) last=100 value=head text=time on_input=seek/>
                <div class="tutorial__marks" aria-hidden="true">
                    {move || marks.get().into_iter().rev().map(mark).collect_view()}
                </div>
            </div>
        </div>
    }
    .into_any()
}
