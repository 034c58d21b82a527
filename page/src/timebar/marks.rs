//! The scrubber's marks: commands, faults and elections, missing pods, and failed requests.

use leptos::prelude::*;

use super::TimeBarContext;
use crate::context::context;
use crate::derived::memo;
use crate::page::Centre;
use crate::text::StateIcon;
use crate::traffic::show_failure;
use orrery_i18n::traffic;
use orrery_ui_model::timebar::{Mark, Shortage, marks, shortages};
use orrery_view::focus::Part;
use orrery_view::format::count;
use orrery_view::pod::PodDisplayState;
use orrery_view::timebar::{MarkerKind, Scale};

fn left(x: f64) -> String {
    format!("left:{x:.1}px")
}

#[component]
pub fn Marks(scale: Memo<Scale>) -> impl IntoView {
    let cx: TimeBarContext = context();
    let shown = memo(move || {
        let mut all = cx.store.lanes.with(|lanes| marks(lanes, &scale.get(), cx.lang.get()));
        let has_control_plane = cx.store.focus.with(|it| it.shows(Part::ControlPlane));
        if !has_control_plane && cx.centre.get() != Centre::Raft {
            all.retain(|mark| !matches!(mark.kind, MarkerKind::Leader | MarkerKind::Trouble));
        }
        // The labels would name the commands that set a lesson or a challenge up.
        if cx.store.interactive.with(Option::is_some) {
            all.iter_mut().for_each(|mark| mark.label = None);
        }
        all
    });
    let mark = |Mark { x, kind, label }: Mark| {
        view! {
            <span class="scrubber__mark" data-kind=kind.slug() style=left(x)></span>
            {label.map(|(x, text)| view! { <span class="scrubber__label" style=left(x)>{text}</span> })}
        }
    };
    let short = memo(move || {
        let is_wanted =
            cx.centre.get() != Centre::Raft && cx.store.interactive.with(Option::is_none);
        let lanes = cx.store.lanes.get();
        let find = || shortages(&lanes, &scale.get(), &shown.get(), cx.lang.get());
        is_wanted.then(find).unwrap_or_default()
    });
    let shortage = |Shortage { from, to, is_over, label }: Shortage| {
        view! {
            <span class="scrubber__shortage" style=format!("{};width:{:.1}px", left(from), to - from)></span>
            {is_over.then(|| view! { <span class="scrubber__outcome" style=left(to)></span> })}
            {label.map(|(x, text)| view! { <span class="scrubber__count" style=left(x)>{text}</span> })}
        }
    };
    view! {
        {move || short.get().into_iter().map(shortage).collect_view()}
        {move || shown.get().into_iter().map(mark).collect_view()}
    }
}

/// A button for each group of failed requests, which explains the first of them.
#[component]
pub fn Failures(scale: Memo<Scale>) -> impl IntoView {
    let cx: TimeBarContext = context();
    let all = memo(move || cx.store.lanes.with(|it| it.requests.marks(&scale.get())));
    let firsts = move || all.with(|all| all.iter().map(|it| it.first).collect::<Vec<u64>>());
    let button = move |first: u64| {
        let mark = memo(move || all.with(|all| all.iter().find(|it| it.first == first).copied()));
        view! {
            <button
                type="button"
                class="scrubber__failure"
                style=move || left(mark.get().map_or(0.0, |it| it.x))
                on:click=move |_| show_failure(cx.to(), first)
            >
                <StateIcon state=PodDisplayState::Failed/>
                {move || mark.get().map(|it| count(it.count))}
                <span class="unseen">" "{move || traffic::FAILED[cx.lang.get()]}</span>
            </button>
        }
    };
    view! { <For each=firsts key=|first| *first children=button/> }
}
