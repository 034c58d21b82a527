//! Walkthrough step numbers on the map.

use leptos::prelude::*;

use crate::derived::memo;
use crate::page::page;
use crate::walkthrough::{self, now};
use orrery_view::subject::Location;
use orrery_view::walkthrough::Step;

/// The badge of the latest step so far that involved any of `components`.
#[component]
pub fn MapStepBadge(components: Vec<Location>) -> impl IntoView {
    let page = page();
    let now = now(page);
    let latest = memo(move || {
        // Avoid subscribing to the current step while there is no walkthrough.
        if !page.store.has_walkthrough() {
            return None;
        }
        let now = now.get()?;
        page.store.inspector.with(|view| {
            let steps = &view.as_ref()?.walkthrough.as_ref()?.steps;
            let is_here =
                |step: &Step| step.locations.iter().any(|component| components.contains(component));
            let last = steps.iter().take(now + 1).rposition(is_here)?;
            Some((last, steps[last].is_failure()))
        })
    });
    move || {
        latest.get().map(|(step, is_error)| {
            view! {
                <span class="disc-spot" aria-hidden="true">
                    <walkthrough::StepBadge step=step is_error=is_error now=now/>
                </span>
            }
        })
    }
}
