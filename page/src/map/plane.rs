//! kubectl, and the control plane drawn once: the API server, its callers, and etcd.

use leptos::prelude::*;
use smol_str::SmolStr;

use super::MapContext;
use super::masters;
use super::part::{Label, disc, is_lit, words};
use super::scene::{Scene, is_acting};
use super::wire::{line, wire};
use crate::derived::memo;
use crate::dom;
use crate::stored::{CommandPill, Stored};
use crate::text::t;
use orrery_i18n::{cluster, map as texts, roles, traffic};
use orrery_ui_model::component_status::Tone;
use orrery_view::geometry::roving::MapKey;
use orrery_view::map::Form;
use orrery_view::map::masters::working;
use orrery_view::map::wire::{Wire, is_reporting};
use orrery_view::subject::{Location, Part};

/// The ends of etcd's drum. They stretch with its width.
const DRUM: &str = r#"<svg class="map__base"><ellipse cx="50%" cy="50%" rx="50%" ry="50%"/></svg><svg class="map__bottom"><ellipse cx="50%" cy="50%" rx="50%" ry="50%"/></svg><span class="map__wall"></span><svg class="map__lid"><ellipse cx="50%" cy="50%" rx="50%" ry="50%"/></svg>"#;

pub(super) fn plane(cx: MapContext, scene: Scene) -> AnyView {
    if scene.form.get_untracked() == Form::Marks {
        return view! { <div class="map__plane">{masters::marks(cx, scene)}</div> }.into_any();
    }
    let is_whole = memo(move || scene.form.get() != Form::Objects);
    view! {
        <div class="map__plane" role="group" aria-label=t(&cluster::CONTROL_PLANE)>
            {move || is_whole.get().then(|| programs(cx, scene))}
            <div class="map__etcd">
                <div class="map__drum" aria-hidden="true" inner_html=DRUM></div>
                {component(cx, scene, Part::Etcd)}
                <div class="map__stored"><Stored/></div>
            </div>
        </div>
    }
    .into_any()
}

fn programs(cx: MapContext, scene: Scene) -> AnyView {
    let label = memo(move || Label {
        location: Location::Terminal,
        name: "kubectl".to_owned(),
        note: texts::KUBECTL_ROLE[cx.lang.get()].to_owned(),
        tone: Tone::Plain,
    });
    let is_sending = is_acting(cx, Location::Terminal);
    let is_storing = acts(cx, Part::Etcd);
    // How far the last command got. A story and its path tell that step by step instead.
    let reached = memo(move || {
        let is_told = cx.mode.has_story()
            || cx.store.motion.with(|it| !it.path.is_empty() || it.running.is_some());
        let command = cx.store.stored.command.get().filter(|_| !is_told)?;
        Some(if command.wrote() && !command.is_refused() { Wire::Etcd } else { Wire::Kubectl })
    });
    // Blue means now, so only a lesson's step keeps its command's wires lit.
    let lit = move || reached.get().filter(|_| cx.mode.has_lesson());
    let has_sent = memo(move || is_sending.get() || lit().is_some());
    let has_written = memo(move || is_storing.get() || lit() == Some(Wire::Etcd));
    let pill_place = memo(move || {
        let wire = reached.get()?;
        let is_free = scene.messages.with(|all| all.iter().all(|it| it.0 != wire));
        is_free.then_some(if wire == Wire::Etcd { "etcd" } else { "kubectl" })
    });
    let pill = move || {
        let class = dom::classes("map__message", &[(pill_place.get()?, true)]);
        Some(view! { <span class=class><CommandPill/></span> })
    };
    let is_called = memo(move || {
        let is_on_wire = |node: &SmolStr| {
            let wire = Wire::Host(node.clone());
            scene.messages.with(|all| all.iter().any(|it| it.0 == wire))
                || cx.store.step.with(|step| is_reporting(step, node))
        };
        scene.nodes.with(|all| all.iter().any(is_on_wire))
    });
    view! {
        <p class="map__title">
            <b>{t(&cluster::CONTROL_PLANE)}</b>" "
            <span>{move || texts::PLANE_ROLE[cx.lang.get()]}</span>
        </p>
        {wire(cx, scene, Wire::Kubectl, "kubectl", has_sent)}
        {wire(cx, scene, Wire::Etcd, "etcd", has_written)}
        {pill}
        {line("workers", is_called)}
        {disc(cx, MapKey::Part(SmolStr::default(), Part::Host), "kubectl", label, is_sending)}
        {folded(cx, scene)}
        {masters::marks(cx, scene)}
    }
    .into_any()
}

fn folded(cx: MapContext, scene: Scene) -> AnyView {
    vec![
        wire(cx, scene, Wire::Scheduler, "scheduler", acts(cx, Part::Scheduler)),
        wire(cx, scene, Wire::Controllers, "controllers", acts(cx, Part::Controllers)),
        wire(cx, scene, Wire::Raft, "raft", memo(|| false)),
        caller(cx, scene, Part::Scheduler),
        component(cx, scene, Part::Apiserver),
        caller(cx, scene, Part::Controllers),
    ]
    .into_any()
}

/// Renders a component, or the learner who does its job.
fn caller(cx: MapContext, scene: Scene, part: Part) -> AnyView {
    let role = memo(move || {
        cx.store.focus.with(|it| (it.replaced_program() == Some(part)).then(|| it.role.clone()))
    });
    let drawn = move || {
        let Some(role) = role.get() else { return component(cx, scene, part) };
        let label = memo(move || Label {
            location: Location::Terminal,
            name: roles::YOU[cx.lang.get()].to_owned(),
            note: roles::role(&role)[cx.lang.get()].to_owned(),
            tone: Tone::Plain,
        });
        disc(cx, MapKey::Part(SmolStr::default(), part), part.short(), label, memo(|| true))
    };
    drawn.into_any()
}

/// Renders all replicas of a component as one.
fn component(cx: MapContext, scene: Scene, part: Part) -> AnyView {
    let label = memo(move || {
        let lang = cx.lang.get();
        let masters = scene.masters.get();
        let (name, role) = words(part, lang);
        let working = working(&masters, part);
        let is_well = working.is_some() || cx.store.clock.with(|clock| clock.booting);
        let motion = (part == Part::Controllers).then(|| cx.store.motion.get());
        let controller = motion.as_ref().and_then(|it| it.controller.as_ref());
        let is_stopped = masters.iter().all(|it| match part {
            Part::Scheduler => it.scheduler.is_none(),
            _ => it.controllers.is_none(),
        });
        let note = match part {
            _ if is_well => controller.map_or(role, |name| lang.pick(name).as_str()),
            Part::Etcd => traffic::NO_ETCD_LEADER[lang],
            Part::Apiserver => cluster::PART_DOWN[lang],
            _ if is_stopped => cluster::PART_DOWN[lang],
            _ => texts::NONE_ACTIVE[lang],
        };
        let host = working.or(masters.first()).map_or("", |it| it.name.as_str());
        Label {
            location: Location::part(host, part),
            name: name.to_owned(),
            note: note.to_owned(),
            tone: if is_well { Tone::Plain } else { Tone::Down },
        }
    });
    let is_active = is_lit(cx, part, acts(cx, part));
    disc(cx, MapKey::Part(SmolStr::default(), part), part.short(), label, is_active)
}

/// Returns whether any replica of a component takes part in the current step.
fn acts(cx: MapContext, part: Part) -> Memo<bool> {
    let is_replica = move |it: &Location| matches!(it, Location::Part(_, other) if *other == part);
    memo(move || cx.store.step.with(|step| step.parts.iter().any(is_replica)))
}
