//! The ways into a pod's close-up, and the way back to where the focus was.

use leptos::prelude::*;
use web_sys::KeyboardEvent;

use crate::dom;
use crate::icons::Icon;
use crate::page::{Centre, LayoutPanel, Page};
use crate::widgets::menu::{Group, Item};
use orrery_i18n::pod_card as texts;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::keys::latin_key;
use orrery_view::geometry::roving::MapKey;
use orrery_view::subject::{ObjectId, Subject};

/// Returns the pod or the Service that `subject` is, if it is one.
fn zoomable(subject: &Subject) -> Option<ObjectId> {
    subject.object().filter(|id| matches!(id.kind.as_str(), "Pod" | "Service")).cloned()
}

/// Renders the zoom button of the Details header, if `subject` has a close-up.
pub fn details_button(page: Page, subject: &Subject) -> Option<AnyView> {
    Some(zoom_button(page, zoomable(subject)?, Some("inspect-zoom")))
}

/// Renders the button that opens a pod's close-up. Without an `id` it is that of a map's card,
/// where the keyboard has a shortcut instead.
pub fn zoom_button(page: Page, pod: ObjectId, id: Option<&'static str>) -> AnyView {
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
            on:click=move |_| zoom(page, pod.clone())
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
    if page.store.close_up.with_untracked(Option::is_none) {
        let opener = document().active_element().map(|it| it.id());
        page.close_up.opener.set_value(opener.unwrap_or_default());
    }
    if !matches!(page.centre.get_untracked(), Centre::App | Centre::Cluster) {
        page.show_view(Centre::Cluster);
    }
    page.end_comparison();
    page.layout.panel.set(LayoutPanel::Stage);
    page.send(Intent::Zoom(Some(id)));
    page.after_worker(Box::new(|| dom::focus_soon(super::BACK)));
}

/// Opens a pod's close-up if the key is Z.
pub fn zoom_by_key(page: Page, event: &KeyboardEvent, pod: ObjectId) {
    let is_modified = event.ctrl_key() || event.alt_key() || event.meta_key();
    let is_z = latin_key(event.key(), &event.code()).eq_ignore_ascii_case("z");
    if is_z && !is_modified && page.single_keys.get_untracked() {
        event.prevent_default();
        zoom(page, pod);
    }
}

/// Returns the menu group that opens the close-up of `subject`, unless that is open.
pub fn zoom_group(page: Page, subject: &Subject) -> Option<Group> {
    let open = page.store.close_up.get_untracked().map(|it| it.pod.object());
    let pod = zoomable(subject).filter(|pod| Some(pod) != open.as_ref())?;
    let item = Item::new(texts::ZOOM[page.lang.get_untracked()], move || zoom(page, pod.clone()));
    Some(Group { title: String::new(), items: vec![item] })
}

/// Closes the close-up, if one is open.
pub fn end_zoom(page: Page) {
    if page.store.close_up.with_untracked(Option::is_some) {
        page.send(Intent::Zoom(None));
    }
}

/// Closes the close-up, and focuses what opened it, or else its pod, or else the stage.
pub fn leave_zoom(page: Page) {
    let Some(view) = page.store.close_up.get_untracked() else { return };
    let opener = page.close_up.opener.try_update_value(std::mem::take).unwrap_or_default();
    let restore = move || {
        dom::focus("stage");
        dom::focus(&MapKey::Pod(view.pod.id.clone()).dom_id());
        dom::focus(&opener);
    };
    end_zoom(page);
    // A picture draws its pods a frame after it has been measured.
    let next_frame = move || request_animation_frame(restore);
    page.after_worker(Box::new(move || request_animation_frame(next_frame)));
}
