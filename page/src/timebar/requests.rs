//! The lanes of steady traffic: bars of answered and failed requests, and a mark for failures.

use leptos::prelude::*;

use super::lanes::{LANE_PX, LaneContext};
use crate::derived::memo;
use crate::page::page;
use crate::text::StateIcon;
use orrery_view::format::count;
use orrery_view::pod::PodDisplayState;
use orrery_view::traffic::lane::FailureMark;

#[component]
pub fn RequestLanes() -> impl IntoView {
    let page = page();
    let LaneContext { lanes, scale, .. } = expect_context();
    let bars = memo(move || lanes.with(|it| it.requests.bars(&scale.get(), LANE_PX)));
    let marks = memo(move || lanes.with(|it| it.requests.marks(&scale.get())));
    // The keyboard has the buttons that step from failure to failure.
    let mark = move |FailureMark { x, first, count: failed }: FailureMark| {
        view! {
            <button
                type="button"
                class="lanes__failure"
                style=format!("left:{x:.1}px")
                tabindex="-1"
                on:click=move |_| page.show_failure(first)
            >
                <StateIcon state=PodDisplayState::Failed/>
                {count(failed)}<span class="unseen">" "{page.lang.get().failed()}</span>
            </button>
        }
    };
    let height = format!("height:{LANE_PX}px");
    view! {
        <svg class="lanes__lane lanes__requests" style=height.clone() aria-hidden="true">
            <path class="lanes__answered" d=move || bars.with(|it| it[0].clone())/>
            <path class="lanes__failed" d=move || bars.with(|it| it[1].clone())/>
        </svg>
        <div class="lanes__failures" style=height>
            {move || marks.get().into_iter().map(mark).collect_view()}
        </div>
    }
}
