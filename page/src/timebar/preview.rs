//! The timeline's hover preview: the cluster's state at the time under the pointer.

use leptos::prelude::*;

use super::TimeBarContext;
use crate::context::context;
use crate::text::PlainText;
use orrery_i18n::{story, timebar};
use orrery_view::format::instant;
use orrery_view::timebar::Scale;

/// Half of the preview's maximum width.
const HALF_PX: f64 = 130.0;

/// A small card above the scrubber.
#[component]
pub fn Preview(
    /// The pointer's offset from the left edge of the scrubber, in pixels.
    at_px: RwSignal<Option<f64>>,
    scale: Memo<Scale>,
) -> impl IntoView {
    let cx: TimeBarContext = context();
    move || {
        let x = at_px.get()?;
        let scale = scale.get();
        let lang = cx.lang.get();
        let time = scale.time(x);
        let near = scale.span(x, 16.0) / 2;
        let lanes = cx.store.lanes.get();
        let preview = lanes.preview(time, near);
        let term = preview.term.map(|band| match &band.leader {
            Some(leader) => timebar::term_of(band.term, leader).plain(lang),
            None => timebar::ELECTING[lang].to_string(),
        });
        let ready =
            preview.ready.map(|(ready, desired)| timebar::ready_of(ready, desired).text(lang));
        let marker = preview.marker.map(|marker| story::event(&marker.deed, lang));
        let left =
            x.clamp(HALF_PX.min(scale.width / 2.0), (scale.width - HALF_PX).max(scale.width / 2.0));
        Some(view! {
            <div class="preview" style=format!("left:{left:.1}px") aria-hidden="true">
                <p class="preview__time">{instant(time)}</p>
                {term.map(|term| view! { <p>{term}</p> })}
                {ready.map(|ready| view! { <p>{ready}</p> })}
                {marker.map(|it| view! { <p class="preview__marker"><PlainText sentence=it/></p> })}
            </div>
        })
    }
}
