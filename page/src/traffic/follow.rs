//! Opens the App view for traffic. Links, embeds and lessons may ask for `placement` while users
//! are on, and the Cluster view draws traffic only beneath the unfolded masters.

use leptos::prelude::*;

use super::TrafficContext;
use crate::derived::distinct;
use crate::page::Centre;
use crate::store::set_if_changed;
use crate::url;
use orrery_view::focus::{Focus, Part};

/// The names of the views in a lesson's `show` lines.
const VIEWS: [&str; 5] = ["app", "placement", "network", "raft", "objects"];

/// Returns the view in which a lesson's step that asks for `centre` begins.
pub fn view_for(cx: TrafficContext, centre: Centre, focus: &Focus) -> Centre {
    if focus.highlights(Part::ControlPlane) && cx.store.machines.with_untracked(Option::is_some) {
        return centre;
    }
    let has_users = cx.store.traffic.is_on.get_untracked() && !cx.store.is_large.get_untracked();
    if centre == Centre::Map && has_users { Centre::App } else { centre }
}

/// Shows App once for each document, lesson step or start of users. The person may then leave it.
pub fn follow(cx: TrafficContext) {
    let store = cx.store;
    // A seek passes through times with and without users, and the Raft sandbox has none.
    let is_on = distinct(move || {
        let is_passing = store.loading.get().is_some()
            || store.has_only_etcd()
            || store.clock.with(|it| it.seeking_percent.is_some());
        (!is_passing).then(|| store.traffic.is_on.get() && !store.is_large.get())
    });
    let step = distinct(move || {
        let lesson = store.lesson.get()?;
        let view = lesson.step.shows.iter().rfind(|name| VIEWS.contains(&name.as_str()));
        Some((lesson.current, view.is_none_or(|name| name == "placement")))
    });
    // Whether users were on when the view last followed them.
    let followed = RwSignal::new(None::<bool>);
    Effect::new(move || {
        cx.workspace.opened.track();
        step.track();
        // The player and the address set their view first.
        request_animation_frame(move || _ = followed.try_set(None));
    });
    Effect::new(move || {
        let before = followed.get();
        let Some(is_on) = is_on.get().filter(|is_on| Some(*is_on) != before) else { return };
        // Rewinding to before their start does not stop the users.
        if !is_on && before.is_some() && store.clock.with_untracked(|it| it.is_rewound()) {
            return;
        }
        followed.set(Some(is_on));
        let follows = match step.get_untracked() {
            Some((_, asks_for_map)) => asks_for_map,
            None => is_on && url::param("view").split(',').all(|name| name != "cluster"),
        };
        let is_picture = matches!(cx.centre.get_untracked(), Centre::App | Centre::Map);
        if follows
            && is_picture
            && !cx.map.shows_machines.get_untracked()
            && !cx.layout.as_table.get_untracked()
            && !untrack(|| store.mode.has_story())
        {
            set_if_changed(cx.centre, if is_on { Centre::App } else { Centre::Map });
        }
    });
}
