//! A card of the App view, with its pods as tiles and its attachments and notes as chips.

use leptos::prelude::*;
use smol_str::SmolStr;
use web_sys::{KeyboardEvent, MouseEvent};

use super::calls::PopoverState;
use super::diagram::Scene;
use super::{card_memo, name_of, show_cause};
use crate::derived::memo;
use crate::dom;
use crate::icons::Icon;
use crate::keys::{LocalAction, press};
use crate::page::{Page, page};
use crate::panel::blocks::prose;
use crate::text::StateIcon;
use orrery_i18n::{Lang, app as texts};
use orrery_ui_model::keys::Area;
use orrery_view::app::{CardKind, CardView, Chip, ChipKind, Tile};
use orrery_view::subject::Subject;

/// Returns the `id` of a card's name.
pub(super) fn name_id(key: &str) -> String {
    format!("app-{key}")
}

#[component]
pub(super) fn Card(key: SmolStr, scene: Scene) -> impl IntoView {
    let page = page();
    let card = card_memo(page, key.clone());
    let style = memo(move || scene.geometry.with(|it| it.card_style(&key)));
    let class = memo(move || {
        let selected = page.selected.get();
        let selected = selected.as_ref().and_then(Subject::object);
        card.with(|card| {
            let modifiers = [
                ("users", card.kind == CardKind::Users),
                ("entry", card.kind == CardKind::Entry),
                ("workload", card.kind == CardKind::Workload),
                ("missing", card.kind == CardKind::Missing),
                ("cause", card.is_root_cause),
                ("selected", selected.is_some() && selected == card.object.as_ref()),
            ];
            dom::classes("app-card", &modifiers)
        })
    });
    let on_key = move |event: KeyboardEvent| {
        let CardView { key, object, name, .. } = card.get_untracked();
        press(page, Area::Map, &event, |action| match (action, object) {
            (LocalAction::Move(arrow), _) => {
                let next = scene.geometry.with_untracked(|it| it.neighbor(&key, arrow).cloned());
                dom::focus(&name_id(&next.unwrap_or(key)));
            }
            (LocalAction::Menu, Some(id)) => {
                page.open_actions_at(&name_id(&key), &id.into(), &name);
            }
            (LocalAction::Menu, None) => {}
        });
    };
    let on_menu = move |event: MouseEvent| {
        if let CardView { object: Some(id), name, .. } = card.get_untracked() {
            page.open_context_menu(&event, &id.into(), &name);
        }
    };
    view! {
        <div
            class=move || class.get()
            style=move || style.get()
            role="group"
            aria-label=move || card.with(|it| name_of(it, page.lang.get()))
            on:keydown=on_key
            on:contextmenu=on_menu
        >
            {move || content(page, scene, &card.get())}
        </div>
    }
}

fn content(page: Page, scene: Scene, card: &CardView) -> AnyView {
    let lang = page.lang.get();
    if card.kind == CardKind::Users {
        return view! { <Icon name="users"/>{name(page, card, lang)} }.into_any();
    }
    let flag = card.is_root_cause.then(|| {
        view! {
            <button type="button" class="app-card__flag" on:click=move |_| show_cause(page)>
                {*lang.pick(&texts::ROOT_CAUSE)}
            </button>
        }
    });
    let ready = card.ready.map(|(ready, wanted)| {
        let class = dom::classes("app-card__ready", &[("short", ready < wanted)]);
        let tip = texts::ready(ready, wanted).text(lang);
        view! { <span class=class data-tip=tip>{format!("{ready}/{wanted}")}</span> }
    });
    let warning = card.warnings().next().map(|chip| {
        let text = lang.pick(&chip.text).replace('`', "");
        let tip = text.clone();
        view! {
            <span class="app-card__warning" role="img" aria-label=text data-tip=tip>
                <Icon name="warning"/>
            </span>
        }
    });
    let (chips, more) = scene.form.get().chips(card);
    let more = (more > 0).then(|| {
        let show_table = move |_| {
            page.as_table.set(true);
            dom::focus_soon("stage");
        };
        view! {
            <button type="button" class="app-chip" on:click=show_table>
                {texts::more(more).text(lang)}
            </button>
        }
    });
    view! {
        <div class="app-card__head" style=card.color_style()>
            {(card.kind == CardKind::Entry).then(|| view! { <Icon name="door"/> })}
            {name(page, card, lang)}
            {ready}
            {warning}
        </div>
        <p class="app-card__kind" data-tip=card.subtitle.clone()>{card.subtitle.clone()}</p>
        {card.has_tiles().then(|| tiles(page, card, lang))}
        {chips.iter().map(|it| chip(page, scene.popover, card, it)).collect_view()}
        {more}
        {calls_button(scene.popover, card, lang)}
        {flag}
    }
    .into_any()
}

/// Renders a card's name, which selects its object.
pub(super) fn name(page: Page, card: &CardView, lang: Lang) -> AnyView {
    let id = name_id(&card.key);
    let text = name_of(card, lang);
    let Some(object) = card.object.clone() else {
        return view! { <span class="app-card__name" id=id tabindex="-1">{text}</span> }.into_any();
    };
    let tip = object.slash() + &object.namespace_flag();
    let select = move |_| page.select(object.clone().into());
    view! {
        <button type="button" class="app-card__name" id=id data-tip=tip on:click=select>
            {text}
        </button>
    }
    .into_any()
}

pub(super) fn calls_button(popover: PopoverState, card: &CardView, lang: Lang) -> Option<AnyView> {
    let key = (card.kind == CardKind::Workload).then(|| card.key.clone())?;
    let text = texts::calls_of(&card.name).text(lang);
    let tip = text.clone();
    let id = format!("app-calls-{key}");
    let opener = id.clone();
    let button = view! {
        <button
            type="button"
            class="app-card__calls"
            id=id
            aria-haspopup="dialog"
            aria-label=text
            data-tip=tip
            on:click=move |_| popover.open(&key, None, &opener)
        >
            <Icon name="plus"/>
        </button>
    };
    Some(button.into_any())
}

pub(super) fn tiles(page: Page, card: &CardView, lang: Lang) -> AnyView {
    let none = card.tiles.is_empty().then(|| {
        view! { <span class="app-card__none">{lang.pick(&card.without_pods).to_string()}</span> }
    });
    let tiles = card.tiles.iter().map(|it| tile(page, it, lang)).collect_view();
    view! { <div class="app-card__tiles">{tiles}{none}</div> }.into_any()
}

fn tile(page: Page, tile: &Tile, lang: Lang) -> AnyView {
    let label = match tile.count {
        1 => format!("{}: {}", tile.pod.name, tile.status),
        count => format!("{} +{}: {}", tile.pod.name, count - 1, tile.status),
    };
    let tip = label.clone();
    let headline = match (&tile.detail, tile.count) {
        (Some(_), 1) => tile.status.to_string(),
        (Some(_), count) => format!("{count} {}", tile.status),
        (None, 1) => String::new(),
        (None, count) => count.to_string(),
    };
    let detail = tile.detail.as_ref().map_or(&tile.suffix, |it| lang.pick(it)).to_string();
    let id = format!("app-tile-{}/{}", tile.pod.namespace, tile.pod.name);
    let pod = StoredValue::new(tile.pod.clone());
    let state = tile.state;
    view! {
        <button
            type="button"
            id=id
            class=dom::classes("app-tile", &[("wide", tile.detail.is_some())])
            data-state=state.slug()
            aria-label=label
            data-tip=tip
            on:click=move |_| page.select(pod.get_value().into())
            on:dblclick=move |_| page.zoom(pod.get_value())
            on:keydown=move |event| page.zoom_by_key(&event, pod.get_value())
        >
            <StateIcon state=state/>
            {(!headline.is_empty()).then(|| view! { <b>{headline}</b> })}
            {(!detail.is_empty()).then(|| view! { <small>{detail}</small> })}
        </button>
    }
    .into_any()
}

pub(super) fn chip(page: Page, popover: PopoverState, card: &CardView, chip: &Chip) -> AnyView {
    let text = page.lang.get().pick(&chip.text);
    let modifiers = [("warning", chip.kind.is_warning()), ("note", chip.kind == ChipKind::Outside)];
    let key = card.key.clone();
    let object = chip.object.clone();
    let open = move |_| match object.clone() {
        Some(object) => page.select(object.into()),
        None => popover.open(&key, None, &name_id(&key)),
    };
    view! {
        <button
            type="button"
            class=dom::classes("app-chip", &modifiers)
            data-tip=text.replace('`', "")
            on:click=open
        >
            <span>{prose(text)}</span>
        </button>
    }
    .into_any()
}
