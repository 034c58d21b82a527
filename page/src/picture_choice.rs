//! Applies what the lesson step, or else the URL, chooses to show of the picture.

use leptos::prelude::*;

use crate::close_up::end_zoom;
use crate::context::{context, feature_context};
use crate::derived::memo;
use crate::store::set_if_changed;
use crate::url;
use crate::widgets::Button;
use orrery_i18n::focus as texts;
use orrery_ui_model::intent::Intent;
use orrery_view::citation::{self, Citation};
use orrery_view::close_up::Component;
use orrery_view::focus::{Focus, Part, SETTINGS};
use orrery_view::pod::PodView;
use orrery_view::pod_card::PodCardView;
use orrery_view::subject::ObjectId;

feature_context! {
    PictureChoiceContext {
        workspace: crate::workspace::WorkspaceState,
    }
}

/// Keeps the store's choice and citations up to date, and opens the chosen close-up.
pub fn follow(cx: PictureChoiceContext) {
    let store = cx.store;
    let step = memo(move || {
        store.lesson.with(|it| it.as_ref().map(|it| (it.current, it.step.focus.clone())))
    });
    // The pod may not exist yet. Once the close-up has opened, the reader may close it.
    let awaits_pod = RwSignal::new(false);
    Effect::new(move || {
        // Opening a document closes the close-up, even if the step stays the same.
        cx.workspace.opened.track();
        let of_step = step.get().map(|(_, focus)| focus).filter(|it| *it != Focus::default());
        let focus = of_step.unwrap_or_else(|| untrack(|| of_url(cx)));
        if focus.zoom.is_empty() {
            untrack(|| end_zoom(cx.to()));
        }
        awaits_pod.set(!focus.zoom.is_empty());
        set_if_changed(store.focus, focus);
    });
    cx.request_while(memo(move || store.focus.with(|it| it.asks_for(Part::Env))), Intent::PodEnv);
    let is_busy = memo(move || store.clock.with(|it| it.booting || it.seeking_percent.is_some()));
    Effect::new(move || {
        if !awaits_pod.get() || is_busy.get() {
            return;
        }
        let component = store.focus.with(|it| Component::named(&it.zoom));
        let pod = || chosen_pod(cx).map(|it| Intent::Zoom(Some(it)));
        if let Some(intent) = component.map(Intent::ZoomComponent).or_else(pod) {
            awaits_pod.set(false);
            untrack(|| cx.send(intent));
        }
    });
    let substitute = memo(move || substitute(cx));
    Effect::new(move || {
        if let Some(pod) = substitute.get().filter(|_| !is_busy.get()) {
            untrack(|| cx.send(Intent::Zoom(Some(pod))));
        }
    });
    Effect::new(move || {
        let mut cited = citations(cx);
        cited.extend(store.focus.get().output.into_iter().map(Citation::Word));
        set_if_changed(store.citations, cited);
    });
}

/// Returns the pod of the present picture that the choice names for the close-up.
fn chosen_pod(cx: PictureChoiceContext) -> Option<ObjectId> {
    cx.store.revision.track();
    let focus = cx.store.focus.get();
    cx.store.picture.with_value(|it| focus.zoomed(&mut it.pods.values()).map(PodView::object))
}

/// Returns the pod in the place of the zoomed one, if the choice names their workload. After a
/// rewind, that is an earlier pod.
fn substitute(cx: PictureChoiceContext) -> Option<ObjectId> {
    let close_up = cx.store.close_up.get().filter(|it| it.is_gone)?;
    let focus = cx.store.focus.get();
    let pod = focus.zoomed(&mut std::iter::once(&close_up.pod))?;
    let names_pod = focus.zoom.ends_with(pod.name.as_str());
    let other = close_up.successor.clone().or_else(|| chosen_pod(cx))?;
    (!names_pod && other != pod.object()).then_some(other)
}

fn of_url(cx: PictureChoiceContext) -> Focus {
    let mut focus = Focus::default();
    for setting in SETTINGS {
        let values = url::param(setting);
        if !values.is_empty()
            && let Err(name) = focus.set(setting, &values)
        {
            cx.toasts
                .offer(&texts::unknown_part(setting, name).text(cx.lang.get_untracked()), None);
        }
    }
    focus
}

/// Returns the highlighted values of the pods in the picture.
fn citations(cx: PictureChoiceContext) -> Vec<Citation> {
    let focus = cx.store.focus.get();
    if focus.highlighted.is_empty() {
        return Vec::new();
    }
    let of_pod = |pod: &PodView, detail: Option<&PodCardView>| {
        let containers = detail.into_iter().flat_map(|it| &it.containers);
        let images: Vec<_> = containers.map(|it| it.image.clone()).collect();
        citation::of_pod(&focus, pod, &images)
    };
    if let Some(close_up) = cx.store.close_up.get() {
        return of_pod(&close_up.pod, Some(&close_up.detail));
    }
    cx.store.revision.track();
    cx.store.picture.with_value(|picture| {
        let pods = picture.pods.values().filter(|pod| !pod.is_system());
        let shown = pods.filter(|pod| pod.node.as_ref().is_none_or(|it| focus.shows_node(it)));
        shown.flat_map(|pod| of_pod(pod, cx.store.pod_cards.get(&pod.id).as_deref())).collect()
    })
}

/// Returns the query parameters with which a link shows the present picture.
pub fn params(cx: PictureChoiceContext) -> Vec<(&'static str, String)> {
    let close_up = cx.store.close_up.get_untracked().filter(|_| !cx.mode.has_lesson());
    let component = cx.store.component.get_untracked().filter(|_| !cx.mode.has_lesson());
    let pod = close_up.map(|it| format!("{}/{}", it.pod.namespace, it.pod.name));
    let zoom = pod.or(component.map(|it| it.component.name()));
    let value = |setting: &str| match setting {
        "zoom" => zoom.clone().unwrap_or_default(),
        _ => url::param(setting),
    };
    SETTINGS.map(|setting| (setting, value(setting))).into()
}

/// The way back to the whole picture for someone who followed a link.
#[component]
pub fn ShowEverything() -> impl IntoView {
    let cx: PictureChoiceContext = context();
    let lesson = cx.store.lesson;
    let is_from_url =
        move || lesson.with(|it| it.as_ref().is_none_or(|it| it.step.focus == Focus::default()));
    let is_offered =
        move || !cx.mode.is_embed() && is_from_url() && cx.store.focus.with(Focus::is_limited);
    let show = move |_| {
        url::write(&SETTINGS.map(|setting| (setting, None)), false);
        cx.store.focus.set(Focus::default());
    };
    view! {
        <Show when=is_offered>
            <Button on_click=show>{move || texts::SHOW_EVERYTHING[cx.lang.get()]}</Button>
        </Show>
    }
}
