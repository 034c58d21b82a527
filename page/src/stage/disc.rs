//! The numbers that the steps of a story leave on the map.

use leptos::prelude::*;

use crate::page::page;
use crate::steady::memo;
use crate::telling::{self, now};
use orrery_view::subject::Place;
use orrery_view::telling::Step;

/// The number of the last step that had to do with any of these places.
#[component]
pub fn Disc(
    /// The places.
    places: Vec<Place>,
) -> impl IntoView {
    let page = page();
    let now = now(page);
    let told = memo(move || {
        // Nothing depends on the time while no story is told.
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
