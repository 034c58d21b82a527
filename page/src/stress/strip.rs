//! A strip of marks, one for each seed. It is one tab stop, in which the arrow keys choose a run.

use leptos::prelude::*;
use web_sys::KeyboardEvent;

use super::StressContext;
use super::watch::open_run;
use crate::context::context;
use orrery_i18n::stress::page as stress_texts;
use orrery_report::{Mark, Row, Run, RunId};

pub(super) fn mark(mark: Mark) -> impl IntoView {
    view! { <span class="mark" data-mark=mark.name()></span> }
}

/// The marks of runs that cannot be opened.
pub(super) fn marks(runs: &[Run]) -> impl IntoView + use<> {
    let marks = runs.iter().map(|run| view! { <span>{mark(run.mark)}</span> }).collect_view();
    view! { <div class="strip" aria-hidden="true">{marks}</div> }
}

/// The runs of a row. `id` is unique in the page.
#[component]
pub(super) fn Strip(id: String, row: Row) -> impl IntoView {
    let cx: StressContext = context();
    let Row { workload, disruption, runs, verdict, .. } = row;
    let last = runs.len().checked_sub(1)?;
    let current = RwSignal::new(0_usize);
    let open = move |at: usize| open_run(cx, RunId::new(workload, disruption, at as u32 + 1));
    let on_key = move |event: KeyboardEvent| {
        let at = current.get_untracked();
        match event.key().as_str() {
            "ArrowLeft" => current.set(at.saturating_sub(1)),
            "ArrowRight" => current.set(last.min(at + 1)),
            "Home" => current.set(0),
            "End" => current.set(last),
            "Enter" | " " => open(at),
            _ => return,
        }
        event.prevent_default();
    };
    let option = |(at, run): (usize, Run)| {
        view! {
            <span
                id=format!("{id}-{at}")
                role="option"
                aria-label=move || stress_texts::run(at + 1, run, cx.lang.get())
                aria-selected=move || (current.get() == at).to_string()
                on:click=move |_| open(at)
            >
                {mark(run.mark)}
            </span>
        }
    };
    let options = runs.into_iter().enumerate().map(option).collect_view();
    Some(view! {
        <div
            class="strip"
            role="listbox"
            tabindex="0"
            aria-orientation="horizontal"
            aria-label=verdict
            aria-activedescendant=move || format!("{id}-{}", current.get())
            on:keydown=on_key
        >
            {options}
        </div>
    })
}
