//! The map of a cluster other than the present one, to look at only.

use std::sync::Arc;

use leptos::context::Provider;
use leptos::prelude::*;

use crate::context::{Context, context};
use crate::store::ViewStore;
use orrery_protocol::host::Change;
use orrery_view::picture::{Picture, diff};
use orrery_view::subject::Subject;

/// Draws the masters' marks, the workers and the pods of `picture`, and outlines what is `marked`.
#[component]
pub fn StillMap(picture: Signal<Arc<Picture>>, marked: Signal<Vec<Subject>>) -> impl IntoView {
    let store = ViewStore::new(orrery_ui_model::mode::Frame::Page);
    store.clock.update(|clock| clock.booting = false);
    let still = context::<Context>().with_store(store);
    Effect::new(move || {
        let picture = picture.get();
        for change in store.picture.with_value(|shown| diff(shown, &picture)) {
            store.apply(Change::Picture(change));
        }
    });
    Effect::new(move || {
        let marked = marked.get();
        store.step.update(|step| step.changed = marked);
    });
    view! {
        <Provider value=still>
            <div class="map-view map-view--still" inert=true>{super::canvas::canvas(still.to(), true)}</div>
        </Provider>
    }
}
