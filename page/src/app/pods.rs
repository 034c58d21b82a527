//! The pods of the App view: the tiles in a card, and a workload's revisions.

use leptos::prelude::*;

use super::AppContext;
use crate::derived::{distinct, memo};
use crate::map::keyboard;
use crate::pod_card::PodCard;
use orrery_i18n::{Lang, app as texts, story, traffic};
use orrery_view::app::{CardView, Tile};
use orrery_view::pod_card::CardSize;
use orrery_view::rollout::{self, Revision};

/// Returns where the pods of a tile run.
pub(super) fn place(tile: &Tile, lang: Lang) -> String {
    match (&tile.pod.node, tile.nodes) {
        (Some(node), 1) => node.to_string(),
        (_, 0) => texts::NO_NODE[lang].to_owned(),
        (_, count) => texts::nodes(count).text(lang),
    }
}

pub(super) fn tiles(cx: AppContext, card: Memo<CardView>) -> AnyView {
    let none = move || {
        let text = card
            .with(|it| it.tiles.is_empty().then(|| it.without_pods[cx.lang.get()].to_string()))?;
        Some(view! { <span class="app-card__none">{text}</span> })
    };
    view! {
        <div class="app-card__tiles" on:keydown=move |event| keyboard::handle(cx.to(), &event)>
            <For
                each=move || card.with(|it| it.tiles.clone())
                key=|tile| tile.pod.id.clone()
                children=move |first| tile(cx, card, first)
            />
            {none}
        </div>
    }
    .into_any()
}

fn tile(cx: AppContext, card: Memo<CardView>, first: Tile) -> AnyView {
    let tile = distinct(move || {
        card.with(|it| {
            it.tiles.iter().find(|it| it.pod.id == first.pod.id).unwrap_or(&first).clone()
        })
    });
    let pod = memo(move || tile.with(|it| it.pod.clone()));
    let count = move || tile.with(|it| (it.count > 1).then(|| format!("×{}", it.count)));
    let place = move || tile.with(|it| place(it, cx.lang.get()));
    view! {
        <div class="app-tile" class:app-tile--lost=move || pod.with(|it| it.is_last_reported)>
            <div class="app-tile__pod"><PodCard pod=pod size=Signal::stored(CardSize::Tile)/></div>
            <b>{count}</b>
            <span class="app-tile__node" data-tip=place><bdi>{place}</bdi></span>
        </div>
    }
    .into_any()
}

/// Renders the number of a workload's pods of each revision, in their color.
pub(super) fn revisions(cx: AppContext, card: &CardView) -> Option<AnyView> {
    let workload = card.object.as_ref()?;
    let lang = cx.lang.get();
    // A pod can reach the page later than its revision does.
    cx.store.pods.with_keys(|_| ());
    let mut counts: Vec<(Revision, usize)> = Vec::new();
    for (id, revision) in &cx.store.rollouts.get().pods {
        let cell = cx.store.pods.cell(id);
        if cell.is_some_and(|cell| cell.with_untracked(|pod| pod.owner.id == *workload)) {
            match counts.iter_mut().find(|(known, _)| known == revision) {
                Some((_, count)) => *count += 1,
                None => counts.push((*revision, 1)),
            }
        }
    }
    orrery_view::order::sort_by_key(&mut counts, |(revision, _)| revision.number);
    let is_rolling = counts.first()?.0.is_old;
    let tag = |(revision, count): (Revision, usize)| {
        let text = match (is_rolling, revision.is_old) {
            (true, true) => texts::old_pods(count),
            (true, false) => texts::new_pods(count),
            (false, _) => texts::pods_of_revision(revision.number, count),
        };
        let color = rollout::color(card.color.unwrap_or(0), revision.shade);
        let style = format!("--owner:var(--owner-{color})");
        let tip = traffic::revision_number(revision.number).text(lang);
        view! { <span class="app-card__revision" style=style data-tip=tip>{text.text(lang)}</span> }
    };
    let kind = (workload.kind == "Deployment").then_some(story::kind_name("ReplicaSet", lang));
    Some(view! { {kind}{counts.into_iter().map(tag).collect_view()} }.into_any())
}
