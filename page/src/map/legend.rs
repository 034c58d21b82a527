//! The workers' title, with the key to their discs and to the colors of a rollout.

use leptos::prelude::*;

use super::scene::Scene;
use crate::motion;
use orrery_i18n::narrator;
use orrery_view::beat::BeatKind;

use super::MapContext;
use super::part::{focus_part, glyph, words};
use super::system_pods::SystemPodsToggle;
use crate::derived::memo;
use crate::pod_card::cube;
use crate::store::ViewStore;
use orrery_i18n::{map as texts, pod_card, traffic};
use orrery_view::pod::OwnerSlot;
use orrery_view::rollout;
use orrery_view::subject::Part;

pub(super) fn legend(cx: MapContext, scene: Scene) -> AnyView {
    let lang = cx.lang;
    let agent = move |part: Part| {
        let name = move || words(part, lang.get()).0;
        let is_drawn = memo(move || cx.store.focus.with(|it| it.shows(focus_part(part))));
        move || is_drawn.get().then(|| view! { <li>{glyph(part.short())}{name}</li> })
    };
    let colors = memo(move || rollout_colors(cx.store));
    let has_trails =
        memo(move || cx.mode.has_lesson() && cx.store.motion.with(|it| !it.done.is_empty()));
    let revisions = move || {
        let lang = lang.get();
        if scene.has_story.get() || has_trails.get() {
            let entry = |kind: BeatKind, name: &'static str| {
                view! { <li>{motion::key(kind)}{name}</li> }.into_any()
            };
            // Reads have the same color as writes.
            let request = entry(BeatKind::Write, narrator::LEGEND_REQUEST[lang]);
            return Some(vec![request, entry(BeatKind::Watch, narrator::LEGEND_WATCH[lang])]);
        }
        let (old, new) = colors.get()?;
        let entry = |color: OwnerSlot, state: &'static str, name: &'static str| {
            let style = format!("--owner:var(--owner-{color})");
            view! { <li style=style data-state=state>{cube()}{name}</li> }.into_any()
        };
        Some(vec![
            entry(old, "ready", traffic::REVISION_OLD[lang]),
            entry(new, "ready", traffic::REVISION_NEW[lang]),
            entry(new, "waiting", texts::NOT_READY[lang]),
        ])
    };
    let title = move || if cx.store.workers.len() > 0 { &texts::WORKERS } else { &pod_card::NODE };
    view! {
        <div class="map__legend">
            <p class="map__title">
                <b>{move || title()[lang.get()]}</b>" "
                <span>{move || texts::WORKERS_ROLE[lang.get()]}</span>
            </p>
            <ul class="map__key map__key--agents" aria-hidden="true">{Part::WORKER.map(agent)}</ul>
            <ul class="map__key map__key--pods" aria-hidden="true">{revisions}</ul>
            <SystemPodsToggle/>
        </div>
    }
    .into_any()
}

/// Returns the old and the new color of the rollout in progress, if there is one and they tell its
/// pods apart.
fn rollout_colors(store: ViewStore) -> Option<(OwnerSlot, OwnerSlot)> {
    let rollouts = store.rollouts.get();
    let [only] = rollouts.in_progress.as_slice() else { return None };
    let mut old = Vec::new();
    let mut new = None;
    for (id, revision) in &rollouts.pods {
        let owner = store.pods.cell(id).map(|it| it.with_untracked(|pod| pod.owner.clone()));
        let Some(owner) = owner.filter(|it| it.id == only.workload) else { continue };
        let color = rollout::color(owner.slot, revision.shade);
        if revision.is_old { old.push(color) } else { new = Some(color) }
    }
    let new = new.filter(|it| !old.contains(it))?;
    Some((*old.first()?, new))
}
