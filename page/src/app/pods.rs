//! The pods of the App view: the tiles in a card, a workload's revisions, and their one tab stop.

use leptos::prelude::*;
use web_sys::KeyboardEvent;

use crate::actions::open_actions_at;
use crate::derived::{distinct, memo};
use crate::dom;
use crate::keys::{LocalAction, press};
use crate::page::Page;
use crate::pod_card::PodCard;
use crate::store::set_if_changed;
use orrery_i18n::{Lang, app as texts};
use orrery_ui_model::keys::Area;
use orrery_view::app::{CardView, Tile};
use orrery_view::geometry::roving::{Direction, MapKey};
use orrery_view::pod::{PodId, PodView};
use orrery_view::pod_card::CardSize;
use orrery_view::rollout::{self, Revision};

/// The pods that are drawn, in the order of the arrow keys.
#[derive(Clone, Copy)]
pub(super) struct PodOrder(Memo<Vec<PodId>>);

impl PodOrder {
    /// Keeps the tab stop on one of `pods`.
    pub(super) fn new(page: Page, pods: Memo<Vec<PodId>>) -> Self {
        Effect::new(move || {
            let pods = pods.get();
            let focus = page.map.focus.get_untracked();
            if !matches!(focus, Some(MapKey::Pod(id)) if pods.contains(&id)) {
                set_if_changed(page.map.focus, pods.first().cloned().map(MapKey::Pod));
            }
        });
        Self(pods)
    }

    pub(super) fn on_key(self, page: Page, event: &KeyboardEvent, pod: &PodView) {
        let dom_id = |id: &PodId| MapKey::Pod(id.clone()).dom_id();
        press(page, Area::Map, event, |action| {
            // The card around a tile has the same keys.
            event.stop_propagation();
            let LocalAction::Move(arrow) = action else {
                return open_actions_at(page, &dom_id(&pod.id), &pod.subject(), &pod.name);
            };
            let mut pods = self.0.get_untracked();
            if matches!(arrow, Direction::Left | Direction::Up) {
                pods.reverse();
            }
            if let Some(next) =
                pods.iter().skip_while(|id| **id != pod.id).find(|id| **id != pod.id)
            {
                dom::focus(&dom_id(next));
            }
        });
    }
}

/// Returns where the pods of a tile run.
pub(super) fn place(tile: &Tile, lang: Lang) -> String {
    match (&tile.pod.node, tile.nodes) {
        (Some(node), 1) => node.to_string(),
        (_, 0) => texts::NO_NODE[lang].to_owned(),
        (_, count) => texts::nodes(count).text(lang),
    }
}

pub(super) fn tiles(page: Page, order: PodOrder, card: Memo<CardView>) -> AnyView {
    let none = move || {
        let text = card
            .with(|it| it.tiles.is_empty().then(|| it.without_pods[page.lang.get()].to_string()))?;
        Some(view! { <span class="app-card__none">{text}</span> })
    };
    view! {
        <div class="app-card__tiles">
            <For
                each=move || card.with(|it| it.tiles.clone())
                key=|tile| tile.pod.id.clone()
                children=move |first| tile(page, order, card, first)
            />
            {none}
        </div>
    }
    .into_any()
}

fn tile(page: Page, order: PodOrder, card: Memo<CardView>, first: Tile) -> AnyView {
    let tile = distinct(move || {
        card.with(|it| {
            it.tiles.iter().find(|it| it.pod.id == first.pod.id).unwrap_or(&first).clone()
        })
    });
    let pod = memo(move || tile.with(|it| it.pod.clone()));
    let count = move || tile.with(|it| (it.count > 1).then(|| format!("×{}", it.count)));
    let place = move || tile.with(|it| place(it, page.lang.get()));
    view! {
        <div
            class="app-tile"
            class:app-tile--lost=move || tile.with(|it| it.is_cut_off)
            on:keydown=move |event| order.on_key(page, &event, &pod.get_untracked())
        >
            <div class="app-tile__pod"><PodCard pod=pod size=Signal::stored(CardSize::Tile)/></div>
            <b>{count}</b>
            <span class="app-tile__node" data-tip=place><bdi>{place}</bdi></span>
        </div>
    }
    .into_any()
}

/// Renders the number of a workload's pods of each revision, in their color.
pub(super) fn revisions(page: Page, card: &CardView) -> Option<AnyView> {
    let workload = card.object.as_ref()?;
    let lang = page.lang.get();
    let mut counts: Vec<(Revision, usize)> = Vec::new();
    for (id, revision) in &page.store.rollouts.get().pods {
        let cell = page.store.pods.cell(id);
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
        let color = rollout::color(card.color.unwrap_or(0), revision.number);
        let style = format!("--owner:var(--owner-{color})");
        let tip = lang.revision_number(revision.number);
        view! { <span class="app-card__revision" style=style data-tip=tip>{text.text(lang)}</span> }
    };
    let kind = (workload.kind == "Deployment").then_some(lang.kind_name("ReplicaSet"));
    Some(view! { {kind}{counts.into_iter().map(tag).collect_view()} }.into_any())
}
