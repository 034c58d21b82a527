//! The page's single, rate-limited ARIA live region.

use leptos::prelude::*;

use orrery_i18n::overview;
use orrery_ui_model::announce::{Announcer, PAUSE, pods_sentence};
use std::time::Duration;

use crate::context::{context, feature_context};

feature_context! {
    LiveContext {
        timebar: crate::timebar::TimeBarState,
    }
}

/// Announces pod status at most once per second, and never while the user is scrubbing.
#[component]
pub fn LiveRegion() -> impl IntoView {
    let cx: LiveContext = context();
    let announcement = RwSignal::new(String::new());
    let announcer = StoredValue::new(Announcer::default());
    let waiting = StoredValue::new(false);
    let announce = move || {
        waiting.set_value(false);
        let lang = cx.lang.get_untracked();
        let pods = cx.store.picture;
        let sentence = match cx.store.overview.get_untracked() {
            Some(overview) => overview::overview_sentence(&overview, lang),
            None => pods.with_value(|picture| {
                let all = cx.store.wants_system_pods.get_untracked();
                pods_sentence(picture.pods.values().filter(|pod| all || !pod.is_system()), lang)
            }),
        };
        let scrubbing = cx.timebar.scrubbing.get_untracked();
        let offered =
            announcer.try_update_value(|announcer| announcer.offer(PAUSE, scrubbing, &sentence));
        if let Some(sentence) = offered.flatten() {
            announcement.set(sentence);
        }
    };
    Effect::new(move || {
        cx.store.revision.track();
        if !waiting.get_value() {
            waiting.set_value(true);
            // Wait slightly longer than the minimum interval between announcements, so that related
            // changes are announced together.
            set_timeout(announce, PAUSE + Duration::from_millis(50));
        }
    });
    view! {
        <div class="unseen" role="status" aria-live="polite">
            {announcement}
        </div>
    }
}
