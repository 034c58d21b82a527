//! A card of the App view, with its pods as tiles and its attachments and notes as chips.

use leptos::prelude::*;
use smol_str::SmolStr;
use web_sys::{KeyboardEvent, MouseEvent};

use super::AppContext;
use super::calls::PopoverState;
use super::diagram::Scene;
use super::{card_memo, name_of, pods, show_cause};
use crate::actions::{open_actions_at, open_context_menu};
use crate::context::context;
use crate::derived::memo;
use crate::dom;
use crate::icons::Icon;
use crate::keys::{LocalAction, press};
use crate::panel::blocks::prose;
use crate::traffic::gauge;
use orrery_i18n::{Lang, app as texts, story, traffic};
use orrery_ui_model::keys::Area;
use orrery_view::app::plan::Form;
use orrery_view::app::{CardKind, CardView, Chip, ChipKind};
use orrery_view::focus::Part;
use orrery_view::subject::Subject;

/// Returns the `id` of a card's name.
pub(super) fn name_id(key: &str) -> String {
    format!("app-{key}")
}

/// Returns whether a card holds its pods, which otherwise stand on their nodes.
pub(super) fn has_tiles(card: &CardView, form: Form) -> bool {
    card.kind == CardKind::Entry || card.kind == CardKind::Workload && form != Form::Nodes
}

#[component]
pub(super) fn Card(key: SmolStr, scene: Scene) -> impl IntoView {
    let cx: AppContext = context();
    let card = card_memo(cx, key.clone());
    let style = memo(move || scene.geometry.with(|it| it.card(&key)).unwrap_or_default().style());
    let class = memo(move || {
        let selected = cx.selected.get();
        let selected = selected.as_ref().and_then(Subject::object);
        card.with(|card| {
            let modifiers = [
                ("users", card.kind.is_users()),
                ("entry", card.kind == CardKind::Entry),
                ("workload", card.kind == CardKind::Workload),
                ("missing", card.kind == CardKind::Missing),
                ("cause", card.is_root_cause),
                ("selected", selected.is_some() && selected == card.object.as_ref()),
            ];
            dom::classes("app-card", &modifiers)
        })
    });
    let has_tiles = memo(move || card.with(|it| has_tiles(it, scene.form.get())));
    // What the pods leave alone, so that a rollout does not draw it again.
    let fixed = memo(move || CardView {
        ready: None,
        tiles: Vec::new(),
        trouble: None,
        services: Vec::new(),
        ..card.get()
    });
    let on_key = move |event: KeyboardEvent| {
        let CardView { key, object, name, .. } = card.get_untracked();
        press(cx.to(), Area::Map, &event, |action| match (action, object) {
            (LocalAction::Move(arrow), _) => {
                let next = scene.geometry.with_untracked(|it| it.neighbor(&key, arrow).cloned());
                dom::focus(&name_id(&next.unwrap_or(key)));
            }
            (LocalAction::Menu, Some(id)) => {
                open_actions_at(*cx, &name_id(&key), &id.into(), &name);
            }
            (LocalAction::Menu, None) => {}
        });
    };
    let on_menu = move |event: MouseEvent| {
        if let CardView { object: Some(id), name, .. } = card.get_untracked() {
            open_context_menu(*cx, &event, &id.into(), &name);
        }
    };
    view! {
        <div
            class=move || class.get()
            style=move || format!("{};{}", style.get(), fixed.with(CardView::color_style))
            role="group"
            aria-label=move || fixed.with(|it| name_of(it, cx.lang.get()))
            on:keydown=on_key
            on:contextmenu=on_menu
        >
            {move || head(cx, scene.form.get(), &fixed.get(), card)}
            {move || has_tiles.get().then(|| pods::tiles(cx, card))}
            {move || service_parts(cx, &card.get()).filter(|_| scene.form.get() == Form::Nodes)}
            {move || foot(cx, scene, &fixed.get())}
        </div>
    }
}

fn users(cx: AppContext, card: &CardView, lang: Lang) -> AnyView {
    let (side, tip) = match card.kind {
        CardKind::Users => (texts::OUTSIDE, texts::OUTSIDE_CLUSTER),
        _ => (texts::INSIDE, texts::INSIDE_CLUSTER),
    };
    view! {
        {name(cx, card, lang)}
        <span class="map__disc app-card__disc"><Icon name="users"/></span>
        <span class="app-card__side" data-tip=tip[lang]>{side[lang]}</span>
    }
    .into_any()
}

/// Renders the line below a card's name: what is wrong, or else what the card stands for.
fn summary(cx: AppContext, form: Form, card: &CardView, lang: Lang) -> AnyView {
    let trouble = card.trouble.as_ref().map(|it| it[lang].to_string());
    let is_trouble = trouble.is_some() && form != Form::Nodes;
    let endpoints =
        card.services.first().map(|it| traffic::ready_endpoints(it.endpoints.len()).text(lang));
    let subtitle = card.subtitle[lang].clone();
    let text = match (form, card.kind, endpoints) {
        (Form::Full | Form::Phone, ..) => trouble.unwrap_or(subtitle),
        // A narrow card leaves out the most usual kind.
        (Form::Narrow | Form::Compact, ..) => trouble.unwrap_or(
            subtitle.replace(&format!(" · {}", story::kind_name("Deployment", lang)), ""),
        ),
        (_, CardKind::Entry, _) => return ().into_any(),
        (_, CardKind::Workload, Some(ready)) => {
            format!("{} → {ready}", story::kind_name("Service", lang))
        }
        (_, _, Some(ready)) => ready,
        _ => {
            if let Some(revisions) = pods::revisions(cx, card) {
                return view! { <p class="app-card__line">{revisions}</p> }.into_any();
            }
            let status = card.tiles.first().map_or(&card.without_pods[lang], |it| &it.pod.status);
            trouble.unwrap_or(status.to_string())
        }
    };
    let class = dom::classes("app-card__line", &[("trouble", is_trouble)]);
    let tip = text.clone();
    view! { <p class=class data-tip=tip>{text}</p> }.into_any()
}

fn head(cx: AppContext, form: Form, card: &CardView, state: Memo<CardView>) -> AnyView {
    let lang = cx.lang.get();
    if card.kind.is_users() {
        return users(cx, card, lang);
    }
    let object = card.object.as_ref().filter(|_| form == Form::Nodes);
    let kind = object.map(|it| story::kind_name(&it.kind, lang).to_owned());
    let counts = memo(move || state.with(|it| it.ready));
    let ready = move || {
        let (ready, wanted) = counts.get()?;
        let class = dom::classes("app-card__ready", &[("short", ready < wanted)]);
        let tip = texts::ready(ready, wanted).text(lang);
        Some(view! { <span class=class data-tip=tip>{format!("{ready}/{wanted}")}</span> })
    };
    let warning = card.warnings().next().map(|chip| {
        let text = lang.pick(&chip.text).replace('`', "");
        let tip = text.clone();
        view! {
            <span class="app-card__warning" role="img" aria-label=text data-tip=tip>
                <Icon name="warning"/>
            </span>
        }
    });
    view! {
        <div class="app-card__head">
            {kind.map(|kind| view! { <span class="app-card__kind">{kind}" "</span> })}
            {name(cx, card, lang)}
            {ready}
            {warning}
        </div>
        {move || summary(cx, form, &state.get(), lang)}
    }
    .into_any()
}

/// Renders the Service's side of the parts that a lesson or a link asks for.
fn service_parts(cx: AppContext, card: &CardView) -> Option<AnyView> {
    let focus = cx.store.focus.get();
    let parts = Some(card.asked_parts(&focus)).filter(|parts| !parts.is_empty())?;
    let tag = |(part, value): (Part, String)| {
        let class = if focus.highlights(part) { "app-card__part cited" } else { "app-card__part" };
        view! { <span class=class>{value}</span> }
    };
    let tags = parts.into_iter().map(tag).collect_view();
    Some(view! { <p class="app-card__parts">{tags}</p> }.into_any())
}

fn foot(cx: AppContext, scene: Scene, card: &CardView) -> AnyView {
    let lang = cx.lang.get();
    let form = scene.form.get();
    let flag = card.is_root_cause.then(|| {
        view! {
            <button
                type="button"
                class="app-card__flag"
                data-tip=texts::ROOT_CAUSE[lang]
                on:click=move |_| show_cause(cx)
            >
                {texts::WHY[lang]}
            </button>
        }
    });
    let kinds: Vec<ChipKind> = card.chips.iter().map(|chip| chip.kind).collect();
    let (shown, more) = form.chips(&kinds);
    let chips = shown.iter().map(|at| chip(cx, scene.popover, card, &card.chips[*at]));
    let more = (more > 0).then(|| {
        let show_table = move |_| {
            cx.layout.as_table.set(true);
            dom::focus_soon("centre");
        };
        view! {
            <button type="button" class="app-chip" on:click=show_table>
                {texts::more(more).text(lang)}
            </button>
        }
    });
    view! {
        <div class="app-card__chips">{chips.collect_view()}{more}</div>
        {calls_button(scene.popover, card, lang)}
        {flag}
    }
    .into_any()
}

/// Renders a card's name, which selects its object.
pub(super) fn name(cx: AppContext, card: &CardView, lang: Lang) -> AnyView {
    let id = name_id(&card.key);
    let text = name_of(card, lang);
    let Some(object) = card.object.clone() else {
        return view! { <span class="app-card__name" id=id tabindex="-1">{text}</span> }.into_any();
    };
    let tip = object.slash() + &object.namespace_flag();
    let select = move |_| cx.select(object.clone().into());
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

pub(super) fn chip(cx: AppContext, popover: PopoverState, card: &CardView, chip: &Chip) -> AnyView {
    let autoscaler = chip.object.as_ref().filter(|_| chip.kind == ChipKind::Autoscaler);
    if let Some(gauge) = autoscaler.and_then(|id| gauge(cx.to(), id)) {
        return gauge;
    }
    let text = &chip.text[cx.lang.get()];
    let modifiers = [("warning", chip.kind.is_warning()), ("note", chip.kind == ChipKind::Outside)];
    let key = card.key.clone();
    let object = chip.object.clone();
    let open = move |_| match object.clone() {
        Some(object) => cx.select(object.into()),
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
