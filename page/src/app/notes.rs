//! What the App view cannot draw, in words.

use leptos::prelude::*;

use super::AppContext;
use crate::context::context;
use crate::derived::{distinct, memo};
use orrery_i18n::{Texts, app, cluster, traffic};
use orrery_view::focus::Part;
use orrery_view::node::MasterView;
use orrery_view::pod::PodView;
use orrery_view::subject::Subject;

/// Says why no object can change, if that is so.
fn outage(cx: AppContext) -> Option<Texts> {
    let masters = cx.store.masters;
    let cells: Vec<_> = masters.keys().iter().filter_map(|name| masters.cell(name)).collect();
    let hides_causes = cx.store.lesson.with(|it| it.as_ref().is_some_and(|it| it.hides_causes));
    if cells.is_empty() || hides_causes || !cx.store.traffic.is_on.get() {
        return None;
    }
    if !cells.iter().any(|cell| cell.with(MasterView::leads)) {
        return Some(traffic::NO_LEADER);
    }
    cells.iter().all(|cell| cell.with(|it| it.apiserver.is_none())).then_some(traffic::NO_APISERVER)
}

/// The outage of the control plane, and the limits that the view has reached.
#[component]
pub(super) fn Notes() -> impl IntoView {
    let cx: AppContext = context();
    let notes = distinct(move || {
        let lang = cx.lang.get();
        let omitted = cx.store.app.with(|it| it.omitted);
        let truncated = cx.store.traffic.stream.with(|it| it.as_ref().map_or(0, |it| it.truncated));
        let mut notes = Vec::from_iter(outage(cx).map(|text| text[lang].to_owned()));
        notes.extend((omitted > 0).then(|| app::omitted(omitted).text(lang)));
        notes.extend((truncated > 0).then(|| traffic::truncated(truncated).text(lang)));
        notes.join(" ")
    });
    view! { <p class="app__note" hidden=move || notes.with(String::is_empty)>{notes}</p> }
}

/// Returns a text for each group of pods that is on no drawn node, with what explains it.
fn absent_pods(cx: AppContext) -> Vec<(String, Subject)> {
    let store = cx.store;
    let lang = cx.lang.get();
    let subjects = |node| -> Vec<Subject> {
        let pods = store.pods_of(node).get().into_iter().filter_map(|id| store.pods.cell(&id));
        let own = pods.filter(|cell| !cell.with_untracked(PodView::is_system));
        own.map(|cell| cell.with_untracked(PodView::subject)).collect()
    };
    let mut all = Vec::new();
    let waiting = subjects(None);
    all.extend(
        waiting
            .first()
            .map(|pod| (traffic::pods_without_node(waiting.len()).text(lang), pod.clone())),
    );
    let hidden =
        store.workers.keys().into_iter().filter(|name| !store.focus.with(|it| it.shows_node(name)));
    let hidden: Vec<Subject> = hidden.flat_map(|name| subjects(Some(name))).collect();
    all.extend(
        hidden.first().map(|pod| (traffic::hidden_pods(hidden.len()).text(lang), pod.clone())),
    );
    for id in store.app.get().cards.iter().filter_map(|card| card.object.as_ref()) {
        let refused = store.objects.cell(id).and_then(|cell| cell.with(|it| it.uncreated.clone()));
        let text =
            refused.map(|it| format!("{}: {} ×{}", id.name, cluster::NOT_CREATED[lang], it.count));
        all.extend(text.map(|text| (text, id.clone().into())));
    }
    all
}

/// The labels above the nodes: pods that are on none of them, and the state of kube-proxy's rules.
#[component]
pub(super) fn Pills() -> impl IntoView {
    let cx: AppContext = context();
    let absent = distinct(move || absent_pods(cx));
    let pill = move |(text, subject): (String, Subject)| {
        let select = move |_| cx.select(subject.clone());
        view! { <button type="button" class="app-pill" on:click=select>{text}</button> }
    };
    let rules = memo(move || cx.store.traffic.stream.with(|it| it.as_ref()?.rules.clone()));
    let rules = move || {
        let (node, is_stale) = rules.get()?;
        let lang = cx.lang.get();
        let state =
            if is_stale { traffic::RULES_DIFFER[lang] } else { traffic::RULES_IN_SYNC[lang] };
        let text = format!("{}: {state}", traffic::rules_title(lang, &node));
        let class = if is_stale { "app-pill" } else { "app-pill app-pill--plain" };
        let is_asked = cx.store.focus.with(|it| it.asks_for(Part::KubeProxy));
        (is_stale || is_asked).then(|| view! { <span class=class>{text}</span> })
    };
    view! {
        {rules}
        {move || absent.get().into_iter().map(pill).collect_view()}
    }
}
