//! The ways into a close-up, and the way back to where the focus was.

use leptos::prelude::*;
use web_sys::KeyboardEvent;

use super::CloseUpContext;
use crate::dom;
use crate::icons::Icon;
use crate::page::{Centre, LayoutPanel};
use crate::widgets::Button;
use crate::widgets::menu::{Group, Item};
use orrery_i18n::pod_card as texts;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::keys::latin_key;
use orrery_view::close_up::Component;
use orrery_view::geometry::roving::MapKey;
use orrery_view::subject::{ObjectId, Subject};

/// Returns whether `subject` is a pod, a Service, a workload or a component that has a close-up.
fn is_zoomable(subject: &Subject) -> bool {
    match subject {
        Subject::Object(id) => id.kind == "Pod" || Component::of_object(id).is_some(),
        Subject::Place(location) => Component::at(location).is_some(),
        _ => false,
    }
}

fn zoom_subject(cx: CloseUpContext, subject: &Subject) {
    match subject {
        Subject::Object(id) => zoom(cx, id.clone()),
        Subject::Place(at) => Component::at(at).into_iter().for_each(|it| zoom_component(cx, it)),
        _ => {}
    }
}

/// Renders the zoom button of the Details header, if `subject` has a close-up.
pub fn details_button(cx: CloseUpContext, subject: &Subject) -> Option<AnyView> {
    let subject = Some(subject.clone()).filter(is_zoomable)?;
    let button = view! {
        <Button id="inspect-zoom" icon="zoom-in" on_click=move |_| zoom_subject(cx, &subject)>
            {move || texts::ZOOM[cx.lang.get()]}
        </Button>
    };
    Some(button.into_any())
}

/// Renders the button of a map's card that opens a close-up. The keyboard has a shortcut instead.
pub fn zoom_button(cx: CloseUpContext, subject: Subject) -> AnyView {
    let label = move || texts::ZOOM[cx.lang.get()];
    view! {
        <button
            type="button"
            class="pod__zoom"
            tabindex="-1"
            aria-label=label
            data-tip=label
            data-key="Z"
            on:click=move |_| zoom_subject(cx, &subject)
        >
            <Icon name="zoom-in"/>
        </button>
    }
    .into_any()
}

/// Opens the close-up of a pod, a Service or a workload, and moves the focus into it.
pub fn zoom(cx: CloseUpContext, id: ObjectId) {
    if id.kind == "Service" {
        return crate::network::look_inside(cx.to(), id);
    }
    open(cx, Component::of_object(&id).map_or(Intent::Zoom(Some(id)), Intent::ZoomComponent));
}

/// Opens the close-up of a component, and moves the focus into it.
pub fn zoom_component(cx: CloseUpContext, component: Component) {
    open(cx, Intent::ZoomComponent(component));
}

fn is_open(cx: CloseUpContext) -> bool {
    cx.store.close_up.with_untracked(Option::is_some)
        || cx.store.component.with_untracked(Option::is_some)
}

fn open(cx: CloseUpContext, intent: Intent) {
    if !is_open(cx) {
        let opener = document().active_element().map(|it| it.id());
        cx.close_up.opener.set_value(opener.unwrap_or_default());
    }
    if !matches!(cx.centre.get_untracked(), Centre::App | Centre::Map) {
        cx.show_view(Centre::Map);
    }
    cx.end_comparison();
    cx.layout.panel.set(LayoutPanel::Centre);
    cx.send(intent);
    cx.after_response(Box::new(|| dom::focus_soon(super::BACK)));
}

/// Opens a close-up if the key is Z.
pub fn zoom_by_key(cx: CloseUpContext, event: &KeyboardEvent, subject: &Subject) {
    let is_modified = event.ctrl_key() || event.alt_key() || event.meta_key();
    let is_z = latin_key(event.key(), &event.code()).eq_ignore_ascii_case("z");
    if is_z && !is_modified && cx.single_keys.get_untracked() {
        event.prevent_default();
        zoom_subject(cx, subject);
    }
}

/// Returns the menu group that opens the close-up of `subject`, unless that is open.
pub fn zoom_group(cx: CloseUpContext, subject: &Subject) -> Option<Group> {
    let open = cx.store.close_up.get_untracked().map(|it| it.pod.subject());
    let subject =
        Some(subject.clone()).filter(|it| is_zoomable(it) && Some(it) != open.as_ref())?;
    let label = texts::ZOOM[cx.lang.get_untracked()];
    let item = Item::new(label, move || zoom_subject(cx, &subject));
    Some(Group { title: String::new(), items: vec![item] })
}

/// Closes the close-up, if one is open.
pub fn end_zoom(cx: CloseUpContext) {
    if is_open(cx) {
        cx.send(Intent::Zoom(None));
    }
}

/// Closes the close-up, and focuses what opened it, or else its pod, or else the centre.
pub fn leave_zoom(cx: CloseUpContext) {
    if !is_open(cx) {
        return;
    }
    let pod = cx.store.close_up.get_untracked().map(|it| MapKey::Pod(it.pod.id.clone()));
    let opener = cx.close_up.opener.try_update_value(std::mem::take).unwrap_or_default();
    let restore = move || {
        dom::focus("centre");
        pod.iter().for_each(|it| dom::focus(&it.dom_id()));
        dom::focus(&opener);
    };
    end_zoom(cx);
    // A picture draws its pods a frame after it has been measured.
    let next_frame = move || request_animation_frame(restore);
    cx.after_worker(Box::new(move || request_animation_frame(next_frame)));
}
