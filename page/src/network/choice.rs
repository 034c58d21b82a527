//! The ways into a Service's close-up and back, and the choice of its Service.

use leptos::prelude::*;

use super::NetworkContext;
use super::{BACK, network_memo};
use crate::context::context;
use crate::derived::memo;
use crate::dom;
use crate::page::Centre;
use crate::text::t;
use orrery_i18n::network as texts;
use orrery_ui_model::intent::Intent;
use orrery_view::subject::{ObjectId, Subject};

#[derive(Clone, Copy, Default)]
pub struct NetworkState {
    /// The Service that the user or a lesson chose. Without one, the engine chooses.
    pub(super) chosen: RwSignal<Option<ObjectId>>,
    /// The picture from which the close-up was opened.
    origin: StoredValue<Option<Centre>>,
    /// The `id` of the element that opened it.
    opener: StoredValue<String>,
}

impl NetworkState {
    pub(super) fn origin(self) -> Option<Centre> {
        self.origin.get_value()
    }
}

/// Opens the close-up of a Service, and moves the focus into it.
pub fn look_inside(cx: NetworkContext, service: ObjectId) {
    let centre = cx.centre.get_untracked();
    if centre != Centre::Network {
        let opener = document().active_element().map(|it| it.id());
        let origin = if centre == Centre::App { Centre::App } else { Centre::Map };
        cx.network.opener.set_value(opener.unwrap_or_default());
        cx.network.origin.set_value(Some(origin));
    }
    cx.network.chosen.set(Some(service));
    cx.show_view(Centre::Network);
    dom::focus_soon(BACK);
}

/// Returns to `origin`, and focuses what opened the close-up, or else the picture.
pub fn leave(cx: NetworkContext, origin: Centre) {
    let opener = cx.network.opener.get_value();
    cx.show_view(origin);
    let restore = move || {
        dom::focus("centre");
        dom::focus(&opener);
    };
    // A picture draws its parts a frame after it has been measured.
    request_animation_frame(move || request_animation_frame(restore));
}

fn as_service(subject: &Subject) -> Option<ObjectId> {
    subject.object().filter(|id| id.kind == "Service").cloned()
}

/// Chooses the Service that is selected or that a lesson's step names, and tells the engine.
pub fn follow(cx: NetworkContext) {
    let chosen = cx.network.chosen;
    let step = memo(move || cx.store.lesson.with(|it| it.as_ref().map(|it| it.current)));
    let named = memo(move || {
        cx.selected.with(|it| as_service(it.as_ref()?)).or_else(|| {
            step.get()?;
            cx.store.step.with(|step| step.changed.iter().find_map(as_service))
        })
    });
    Effect::new(move |before: Option<Option<usize>>| {
        let step = step.get();
        let named = named.get();
        let replaces = match before {
            Some(before) => named.is_some() || before != step,
            None => chosen.with_untracked(Option::is_none),
        };
        if replaces {
            chosen.set(named);
        }
        step
    });
    Effect::new(move || {
        let service = chosen.get();
        untrack(|| cx.send(Intent::Service(service)));
    });
    on_cleanup(move || _ = chosen.try_update_untracked(|it| it.take()));
}

/// The list of all Services, each by the shortest name under which a pod in `default` finds it.
#[component]
pub fn ServiceChoice() -> impl IntoView {
    let cx: NetworkContext = context();
    let all = network_memo(cx, |view| view.services.clone());
    let shown = network_memo(cx, |view| view.service.as_ref().map(|it| it.id.clone()));
    let name = |id: &ObjectId| match id.namespace.as_str() {
        "default" => id.name.to_string(),
        namespace => format!("{}.{namespace}", id.name),
    };
    let option = move |id: ObjectId| {
        let text = name(&id);
        let is_shown = move || shown.with(|it| it.as_ref() == Some(&id));
        view! { <option prop:selected=is_shown>{text}</option> }
    };
    let choose = move |event: web_sys::Event| {
        let value = event_target_value(&event);
        // A selected request would keep its own Service in view.
        if cx.selected.with_untracked(|it| matches!(it, Some(Subject::Request(_)))) {
            cx.send(Intent::Select(None));
        }
        cx.network.chosen.set(all.get_untracked().into_iter().find(|id| name(id) == value));
    };
    view! {
        <select aria-label=t(&texts::SERVICE) on:change=dom::while_mounted(choose)>
            <option value="" hidden=true prop:selected=move || shown.with(Option::is_none)>
                {t(&texts::CHOOSE)}
            </option>
            <For each=move || all.get() key=|id| id.clone() children=option/>
        </select>
    }
}
