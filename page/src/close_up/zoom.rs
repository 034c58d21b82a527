//! The ways into a close-up, and the way back to where the focus was.

use leptos::prelude::*;
use web_sys::KeyboardEvent;

use crate::dom;
use crate::icons::Icon;
use crate::page::{Centre, LayoutPanel, Page};
use crate::widgets::menu::{Group, Item};
use orrery_i18n::pod_card as texts;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::keys::latin_key;
use orrery_view::close_up::Component;
use orrery_view::geometry::roving::MapKey;
use orrery_view::subject::{ObjectId, Subject};

/// Returns whether `subject` is a pod, a Service or a component that has a close-up.
fn is_zoomable(subject: &Subject) -> bool {
    match subject {
        Subject::Object(id) => matches!(id.kind.as_str(), "Pod" | "Service"),
        Subject::Place(location) => Component::at(location).is_some(),
        _ => false,
    }
}

fn zoom_subject(page: Page, subject: &Subject) {
    match subject {
        Subject::Object(id) => zoom(page, id.clone()),
        Subject::Place(at) => Component::at(at).into_iter().for_each(|it| zoom_component(page, it)),
        _ => {}
    }
}

/// Renders the zoom button of the Details header, if `subject` has a close-up.
pub fn details_button(page: Page, subject: &Subject) -> Option<AnyView> {
    is_zoomable(subject).then(|| zoom_button(page, subject.clone(), Some("inspect-zoom")))
}

/// Renders the button that opens a close-up. Without an `id` it is that of a map's card,
/// where the keyboard has a shortcut instead.
pub fn zoom_button(page: Page, subject: Subject, id: Option<&'static str>) -> AnyView {
    let label = move || texts::ZOOM[page.lang.get()];
    let class = if id.is_some() { "icon-button icon-button--small" } else { "pod__zoom" };
    view! {
        <button
            type="button"
            id=id
            class=class
            tabindex=id.is_none().then_some("-1")
            aria-label=label
            data-tip=label
            data-key=id.is_none().then_some("Z")
            on:click=move |_| zoom_subject(page, &subject)
        >
            <Icon name="zoom-in"/>
        </button>
    }
    .into_any()
}

/// Opens the close-up of a pod or a Service, and moves the focus into it.
pub fn zoom(page: Page, id: ObjectId) {
    if id.kind == "Service" {
        return crate::network::look_inside(page, id);
    }
    open(page, Intent::Zoom(Some(id)));
}

/// Opens the close-up of a component, and moves the focus into it.
pub fn zoom_component(page: Page, component: Component) {
    open(page, Intent::ZoomComponent(component));
}

fn is_open(page: Page) -> bool {
    page.store.close_up.with_untracked(Option::is_some)
        || page.store.component.with_untracked(Option::is_some)
}

fn open(page: Page, intent: Intent) {
    if !is_open(page) {
        let opener = document().active_element().map(|it| it.id());
        page.close_up.opener.set_value(opener.unwrap_or_default());
    }
    if !matches!(page.centre.get_untracked(), Centre::App | Centre::Map) {
        page.show_view(Centre::Map);
    }
    page.end_comparison();
    page.layout.panel.set(LayoutPanel::Centre);
    page.send(intent);
    page.after_response(Box::new(|| dom::focus_soon(super::BACK)));
}

/// Opens a close-up if the key is Z.
pub fn zoom_by_key(page: Page, event: &KeyboardEvent, subject: &Subject) {
    let is_modified = event.ctrl_key() || event.alt_key() || event.meta_key();
    let is_z = latin_key(event.key(), &event.code()).eq_ignore_ascii_case("z");
    if is_z && !is_modified && page.single_keys.get_untracked() {
        event.prevent_default();
        zoom_subject(page, subject);
    }
}

/// Returns the menu group that opens the close-up of `subject`, unless that is open.
pub fn zoom_group(page: Page, subject: &Subject) -> Option<Group> {
    let open = page.store.close_up.get_untracked().map(|it| it.pod.subject());
    let subject =
        Some(subject.clone()).filter(|it| is_zoomable(it) && Some(it) != open.as_ref())?;
    let label = texts::ZOOM[page.lang.get_untracked()];
    let item = Item::new(label, move || zoom_subject(page, &subject));
    Some(Group { title: String::new(), items: vec![item] })
}

/// Closes the close-up, if one is open.
pub fn end_zoom(page: Page) {
    if is_open(page) {
        page.send(Intent::Zoom(None));
    }
}

/// Closes the close-up, and focuses what opened it, or else its pod, or else the centre.
pub fn leave_zoom(page: Page) {
    if !is_open(page) {
        return;
    }
    let pod = page.store.close_up.get_untracked().map(|it| MapKey::Pod(it.pod.id.clone()));
    let opener = page.close_up.opener.try_update_value(std::mem::take).unwrap_or_default();
    let restore = move || {
        dom::focus("centre");
        pod.iter().for_each(|it| dom::focus(&it.dom_id()));
        dom::focus(&opener);
    };
    end_zoom(page);
    // A picture draws its pods a frame after it has been measured.
    let next_frame = move || request_animation_frame(restore);
    page.after_worker(Box::new(move || request_animation_frame(next_frame)));
}
