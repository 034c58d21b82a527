//! Steady traffic: the *Users* controls and the details of a failure. Its picture is part of
//! `app`, and its lane part of `timebar`.

mod autoscalers;
mod diagram;
mod failure;
mod follow;
mod plots;
mod root_cause;
mod users;
mod waterfall;

use leptos::prelude::*;

pub use autoscalers::gauge;
pub use failure::FailureDetails;
pub use follow::{follow, view_for};
pub use root_cause::quoted_line;
pub use users::{UsersBar, send_users, stop_users};

use crate::context::{context, feature_context};
use crate::derived::memo;
use crate::text::{Message, label};
use crate::widgets::IconButton;
use orrery_i18n::traffic;
use orrery_view::subject::Subject;

feature_context! {
    TrafficContext {
        editor: crate::editor::EditorState,
        map: crate::map::MapState,
        workspace: crate::workspace::WorkspaceState,
    }
}

/// Explains a failure, and leaves the time as it is.
pub fn show_failure(cx: TrafficContext, number: u64) {
    cx.select(Subject::Failure(number));
}

/// Selects the latest degraded request, in place of any earlier one.
pub fn show_degraded(cx: TrafficContext) {
    cx.select(Subject::Degraded);
}

/// Returns whether a failed or a degraded request is selected.
pub fn has_selected_request(cx: TrafficContext) -> bool {
    cx.selected.with(|it| matches!(it, Some(Subject::Failure(_) | Subject::Degraded)))
}

/// Returns the number of the selected failure.
pub fn selected_failure(cx: TrafficContext) -> Option<u64> {
    cx.selected.with(|selected| match selected {
        Some(Subject::Failure(number)) => Some(*number),
        _ => None,
    })
}

/// Returns the number of failures on the branch, as far as it has been played.
pub fn failures(cx: TrafficContext) -> u64 {
    let in_lane = cx.store.lanes.with(|lanes| lanes.requests.failed());
    in_lane.max(cx.store.traffic.last_failure.get())
}

/// The buttons that go to the previous and to the next failure.
#[component]
pub fn FailureSteps() -> impl IntoView {
    let cx: TrafficContext = context();
    let last = cx.store.traffic.last_failure;
    let previous = memo(move || selected_failure(cx).map_or(last.get(), |it| it.saturating_sub(1)));
    let next = memo(move || selected_failure(cx).unwrap_or(last.get()) + 1);
    let button = move |icon: &'static str, text: Message, to: Memo<u64>| {
        // A disabled button would lose the focus at the end of the list.
        let exists = memo(move || (1..=failures(cx)).contains(&to.get()));
        view! {
            <IconButton
                icon=icon
                class="icon-button--small"
                label=label(text)
                attr:aria-disabled=move || (!exists.get()).then_some("true")
                on_click=move |_| if exists.get_untracked() {
                    show_failure(cx, to.get_untracked());
                }
            />
        }
    };
    view! {
        <span class="failure-steps">
            {button("left", &traffic::PREVIOUS_FAILURE, previous)}
            {button("right", &traffic::NEXT_FAILURE, next)}
        </span>
    }
}
