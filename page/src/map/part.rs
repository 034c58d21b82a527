//! A program on the map: a disc with its name, and its role or what is wrong with it.

use leptos::prelude::*;

use super::MapContext;
use super::scene::tab_stop;
use crate::actions::open_context_menu;
use crate::close_up::zoom_by_key;
use crate::derived::memo;
use crate::dom;
use orrery_i18n::{Lang, map as texts};
use orrery_ui_model::component_status::Tone;
use orrery_view::focus;
use orrery_view::geometry::roving::MapKey;
use orrery_view::subject::{Location, Part, Subject};

/// What a disc says.
#[derive(Clone, PartialEq)]
pub(super) struct Label {
    /// The replica that a click selects.
    pub location: Location,
    pub name: String,
    pub note: String,
    pub tone: Tone,
}

/// Returns the name and the role of a component.
pub(super) fn words(part: Part, lang: Lang) -> (&'static str, &'static str) {
    match part {
        Part::Etcd => ("etcd", texts::ETCD_ROLE[lang]),
        Part::Apiserver => (texts::API_SERVER[lang], texts::API_SERVER_ROLE[lang]),
        Part::Scheduler => (texts::SCHEDULER[lang], texts::SCHEDULER_ROLE[lang]),
        Part::Controllers => (texts::CONTROLLERS[lang], texts::CONTROLLERS_ROLE[lang]),
        Part::Kubelet | Part::Host => ("kubelet", texts::KUBELET_ROLE[lang]),
        Part::Runtime => (texts::RUNTIME[lang], texts::RUNTIME_ROLE[lang]),
        Part::Proxy => ("kube-proxy", texts::PROXY_ROLE[lang]),
    }
}

/// Returns the name by which a lesson or a link chooses a program.
pub(super) const fn focus_part(part: Part) -> focus::Part {
    match part {
        Part::Etcd => focus::Part::Etcd,
        Part::Apiserver => focus::Part::Apiserver,
        Part::Scheduler => focus::Part::Scheduler,
        Part::Controllers => focus::Part::ControllerManager,
        Part::Kubelet | Part::Host => focus::Part::Kubelet,
        Part::Runtime => focus::Part::Containerd,
        Part::Proxy => focus::Part::KubeProxy,
    }
}

/// Returns whether a program `acts` or is highlighted.
pub(super) fn is_lit(cx: MapContext, part: Part, acts: Memo<bool>) -> Memo<bool> {
    let part = focus_part(part);
    memo(move || {
        acts.get()
            || cx.store.focus.with(|it| it.highlights(part))
            || cx.store.tutorial.named.get() == Some(part)
    })
}

/// Returns whether something travels in this step, and none of it to or from this program.
pub(super) fn is_bystander(cx: MapContext, program: &Location) -> bool {
    cx.store.motion.with(|motion| {
        let mut beats = motion.done.iter().chain(&motion.running).peekable();
        beats.peek().is_some() && beats.all(|it| it.program != *program)
    })
}

/// Renders the symbol `#g-NAME` of the icon sprite.
pub fn glyph(name: &str) -> AnyView {
    let symbol = format!("#g-{name}");
    view! {
        <svg class="map__glyph" viewBox="0 0 24 24" aria-hidden="true"><use_ href=symbol></use_></svg>
    }
    .into_any()
}

/// Renders a disc with the glyph `slug`.
pub(super) fn disc(
    cx: MapContext,
    key: MapKey,
    slug: &'static str,
    label: Memo<Label>,
    is_active: Memo<bool>,
) -> AnyView {
    let subject = move || Subject::Place(label.get().location);
    let is_selected = memo(move || cx.selected.get() == Some(subject()));
    let class = move || {
        let tone = label.with(|it| it.tone.slug());
        let modifiers =
            [(tone, true), ("acting", is_active.get()), ("selected", is_selected.get())];
        dom::classes("map__part", &modifiers)
    };
    let open = move |_| match untrack(subject) {
        Subject::Place(Location::Terminal) => cx.layout.focus_terminal(),
        subject => cx.select(subject),
    };
    let open_menu = move |event| {
        let subject = untrack(subject);
        open_context_menu(*cx, &event, &subject, &subject.label());
    };
    let focused = key.clone();
    // The terminal in a program's place is the learner.
    let is_learner =
        slug != "kubectl" && label.with_untracked(|it| it.location == Location::Terminal);
    view! {
        <button
            type="button"
            id=key.dom_id()
            class=class
            tabindex=tab_stop(cx, key)
            data-part=slug
            data-tip=move || label.with(|it| format!("{}: {}", it.name, it.note))
            aria-label=move || label.with(|it| format!("{} {}", it.name, it.note))
            on:focus=move |_| cx.map.focus.set(Some(focused.clone()))
            on:click=open
            on:contextmenu=open_menu
            on:keydown=move |event| zoom_by_key(cx.to(), &event, &untrack(subject))
        >
            <span class="map__disc">{glyph(if is_learner { "user" } else { slug })}</span>
            <b class="map__name">{move || label.get().name}</b>
            " "
            <span class="map__role">{move || label.get().note}</span>
        </button>
    }
    .into_any()
}
