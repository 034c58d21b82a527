//! Walkthrough step numbers on the map.

use leptos::prelude::*;

use crate::page::page;
use crate::steady::memo;
use crate::telling::{self, now};
use orrery_view::subject::Place;
use orrery_view::telling::Step;

/// The badge of the latest step so far that involved any of `components`.
#[component]
pub fn Disc(places: Vec<Place>) -> impl IntoView {
    let page = page();
    let now = now(page);
    let told = memo(move || {
        // Avoid subscribing to the current step while there is no walkthrough.
        if !page.board.follows() {
            return None;
        }
        let now = now.get()?;
        page.board.inspector.with(|view| {
            let steps = &view.as_ref()?.story.as_ref()?.steps;
            let is_here = |step: &Step| step.places.iter().any(|place| places.contains(place));
            let last = steps.iter().take(now + 1).rposition(is_here)?;
            Some((last, steps[last].is_trouble()))
        })
    });
    move || {
        told.get().map(|(step, is_trouble)| {
            view! {
                <span class="disc-spot" aria-hidden="true">
                    <telling::Disc step=step is_trouble=is_trouble now=now/>
                </span>
            }
        })
    }
}
