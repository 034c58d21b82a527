//! The App view as a table, with a row for each card. Unlike a card, a row leaves nothing out.

use leptos::prelude::*;
use smol_str::SmolStr;

use super::AppContext;
use super::calls::PopoverState;
use super::{card, card_memo, edge, localized, pods};
use crate::context::context;
use crate::derived::memo;
use orrery_i18n::{Lang, app as texts};
use orrery_view::app::{AppView, EdgeKind, EdgeView, Tile};

#[component]
pub(super) fn AppTable(popover: PopoverState) -> impl IntoView {
    let cx: AppContext = context();
    let keys: Memo<Vec<SmolStr>> =
        memo(move || cx.store.app.with(|it| it.cards.iter().map(|it| it.key.clone()).collect()));
    let heads = [texts::PART, texts::PODS, texts::SENDS_TO, texts::NOTES];
    let heads = heads.map(|text| view! { <th scope="col">{localized(cx, text)}</th> });
    view! {
        <div class="app__table" on:pointerdown=move |_| popover.dismiss()>
            <table>
                <caption>{localized(cx, texts::INCOMPLETE)}</caption>
                <thead><tr>{heads.into_iter().collect_view()}</tr></thead>
                <tbody>
                    <For
                        each=move || keys.get()
                        key=|key| key.clone()
                        children=move |key| row(cx, popover, key)
                    />
                </tbody>
            </table>
        </div>
    }
}

fn row(cx: AppContext, popover: PopoverState, key: SmolStr) -> AnyView {
    let card = card_memo(cx, key.clone());
    let edges: Memo<Vec<String>> = memo(move || {
        let app = cx.store.app.get();
        let own = app.edges.iter().filter(|it| app.cards[it.from].key == key);
        own.map(|it| describe(&app, it, cx.lang.get())).collect()
    });
    let cells = move || {
        let lang = cx.lang.get();
        let card = card.get();
        let cause = card.is_root_cause.then(|| *lang.pick(&texts::ROOT_CAUSE));
        view! {
            <th scope="row">
                {card::name(cx, &card, lang)}
                <p class="dim">{card.subtitle[lang].clone()}</p>
                <strong>{cause}</strong>
            </th>
            <td>
                {card.ready.map(|(ready, wanted)| texts::ready(ready, wanted).text(lang))}
                {card.tiles.iter().map(|it| pod_line(cx, it, lang)).collect_view()}
                <strong>{card.trouble.as_ref().map(|it| it[lang].to_string())}</strong>
            </td>
            <td>
                {edges.get().into_iter().map(|it| view! { <p>{it}</p> }).collect_view()}
                {card::calls_button(popover, &card, lang)}
            </td>
            <td>
                {card.chips.iter().map(|it| card::chip(cx, popover, &card, it)).collect_view()}
            </td>
        }
        .into_any()
    };
    view! { <tr>{cells}</tr> }.into_any()
}

fn pod_line(cx: AppContext, tile: &Tile, lang: Lang) -> AnyView {
    let others = if tile.count > 1 { format!(" +{}", tile.count - 1) } else { String::new() };
    let text = format!(
        "{}{others} · {} · {}",
        tile.pod.name,
        tile.pod.short_status(),
        pods::place(tile, lang)
    );
    let pod = tile.pod.subject();
    let select = move |_| cx.select(pod.clone());
    view! { <button type="button" class="app-chip" on:click=select>{text}</button> }.into_any()
}

/// Returns an edge in words: `db · DB_HOST · Assumed · Required · 20/s · all fail`.
fn describe(app: &AppView, edge: &EdgeView, lang: Lang) -> String {
    let mut parts = vec![app.cards[edge.to].name.to_string()];
    parts.extend(edge.names.iter().map(SmolStr::to_string));
    if edge.kind == EdgeKind::Call {
        let origin = if edge.is_assumed { texts::ASSUMED } else { texts::DECLARED };
        let need = if edge.is_optional { texts::OPTIONAL } else { texts::REQUIRED };
        parts.extend([origin, need].map(|it| lang.pick(&it).to_string()));
    } else if edge.is_assumed {
        parts.push(lang.pick(&texts::ASSUMED).to_string());
    }
    parts.extend(edge::rate(edge, lang));
    parts.extend(edge::fault(edge, lang));
    parts.join(" · ")
}
