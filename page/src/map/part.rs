//! A component on a host's card, with its state and activity.

use leptos::prelude::*;
use smol_str::SmolStr;

use crate::derived::memo;
use crate::dom;
use crate::icons::Icon;
use crate::page::{Centre, Page, page};
use crate::widgets::menu::{Group, Item};
use orrery_i18n::traffic as texts;
use orrery_ui_model::component_status::{PartStatus, Tone, counters};
use orrery_view::stage::Rect;
use orrery_view::stage::density::STACKED_H;
use orrery_view::stage::roving::MapKey;
use orrery_view::subject::{Location, Part, Subject};

use super::scene::{changed, is_acting, is_selected, scene, tab_stop};
use super::shown::focus_part;
use super::step_badge::MapStepBadge;

/// The components that a host's card has room for.
#[component]
pub fn Parts(host: SmolStr) -> impl IntoView {
    let (page, scene) = (page(), scene());
    let name = host.clone();
    let parts = memo(move || scene.parts(page, &name));
    // The card has the step numbers of whatever is not drawn on it.
    let name = host.clone();
    let badge = move || {
        let all = Part::MASTER.into_iter().chain(Part::WORKER).chain([Part::Host]);
        let hidden = all.filter(|part| !parts.with(|parts| parts.contains(part)));
        view! { <MapStepBadge components=hidden.map(|it| Location::part(&name, it)).collect()/> }
    };
    let placed = move |part| chip(host.clone(), part, scene.part_rect(page, host.clone(), part));
    view! {
        <For each=move || parts.get() key=|part| *part as u8 children=placed/>
        {badge}
    }
}

/// Returns the item of a worker's menu that shows every component on the map, or hides them again.
pub fn components_toggle(page: Page, subject: &Subject) -> Option<Group> {
    let store = page.store;
    let worker = store.workers.cell(&subject.object().filter(|it| it.kind == "Node")?.name)?;
    let is_drawn =
        page.centre.get() == Centre::Cluster && !page.as_table.get() && !store.is_large.get();
    if !is_drawn || worker.with(|it| it.components.is_none()) {
        return None;
    }
    let is_on = store.wants_components.get();
    let label = if is_on { texts::HIDE_COMPONENTS } else { texts::SHOW_COMPONENTS };
    let item = Item {
        label: label[page.lang.get()].to_owned(),
        detail: String::new(),
        harmful: false,
        checked: false,
        on_choose: Callback::new(move |()| store.wants_components.set(!is_on)),
    };
    Some(Group { title: String::new(), items: vec![item] })
}

pub fn chip(host: SmolStr, part: Part, rect: Memo<Rect>) -> AnyView {
    let page = page();
    let component = Location::part(&host, part);
    let subject: Subject = component.clone().into();
    let key = MapKey::Part(host.clone(), part);
    let focus = key.clone();
    let (status, details) = status(&host, part, rect);
    let is_leader =
        memo(move || status.with(|it| it.as_ref().map(|it| it.tone)) == Some(Tone::Leader));
    let acting = is_acting(page, component.clone());
    let (selected, is_changed) =
        (is_selected(page, subject.clone()), changed(page, subject.clone()));
    let class = move || {
        let (Some(status), rect) = (status.get(), rect.get()) else { return String::new() };
        let modifiers = [
            (status.tone.slug(), true),
            ("brief", !status.has_words(rect)),
            ("stacked", rect.h >= STACKED_H),
            ("probing", rect.h > STACKED_H),
            ("acting", acting.get()),
            ("selected", selected.get()),
            ("changed", is_changed.get()),
        ];
        let is_cited = page.store.focus.with(|it| it.highlights(focus_part(part)));
        dom::classes("part", &modifiers) + if is_cited { " cited" } else { "" }
    };
    let text = move |read: fn(PartStatus) -> String| move || status.get().map(read);
    let context = {
        let (subject, label) = (subject.clone(), component.label());
        move |event: web_sys::MouseEvent| page.open_context_menu(&event, &subject, &label)
    };
    view! {
        <button
            type="button"
            id=key.dom_id()
            class=class
            style=move || rect.get().style()
            tabindex=tab_stop(page, key)
            data-tip=text(|status| format!("{} {}", status.name, status.state))
            on:focus=move |_| page.map_focus.set(Some(focus.clone()))
            on:click=move |_| page.select(subject.clone())
            on:contextmenu=context
        >
            <span class="part__name">{text(|status| status.name.to_string())}</span>
            <span class="part__value" hidden=move || details.with(String::is_empty)>{details}</span>
            {move || is_leader.get().then(|| view! { <Icon name="crown"/> })}
            <span class="part__state">{text(|status| status.state.to_string())}</span>
            <MapStepBadge components=vec![component]/>
        </button>
    }
    .into_any()
}

/// Returns memos of a component's status and of its counters, which change far more often.
fn status(
    host: &SmolStr,
    part: Part,
    rect: Memo<Rect>,
) -> (Memo<Option<PartStatus>>, Memo<String>) {
    let page = page();
    let (master, worker) = (page.store.masters.cell(host), page.store.workers.cell(host));
    let counted = master.clone();
    let status = memo(move || {
        let lang = page.lang.get();
        match &master {
            Some(master) => Some(master.with(|view| PartStatus::of_master(view, part, lang))),
            None => worker.as_ref()?.with(|view| {
                view.components.as_ref().map(|it| PartStatus::of_worker(it, part, lang))
            }),
        }
    });
    let details = memo(move || {
        let of = |view: &_| counters(view, part, page.lang.get(), rect.get().w);
        counted.as_ref().map(|master| master.with(of)).unwrap_or_default()
    });
    (status, details)
}
