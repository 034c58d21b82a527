//! A node: its kubelet, runtime and kube-proxy above its pods, on a chassis with its name.

use leptos::prelude::*;
use smol_str::SmolStr;

use super::MapContext;
use super::part::{Label, disc, focus_part, is_bystander, is_lit, words};
use super::scene::{Scene, changed, is_acting, is_selected, pods_on, tab_stop, worker};
use super::wire::{line, wire};
use super::{floor, meters};
use crate::actions::open_context_menu;
use crate::derived::memo;
use crate::dom;
use orrery_i18n::cluster;
use orrery_i18n::focus::EMPTY_NODE;
use orrery_ui_model::component_status::{PartStatus, Tone};
use orrery_ui_model::map::{HostState, Note, PodTally};
use orrery_view::focus::Focus;
use orrery_view::geometry::roving::MapKey;
use orrery_view::map::wire::{Wire, is_reporting};
use orrery_view::node::{NodeComponents, NodeCondition, Power};
use orrery_view::pod::PodId;
use orrery_view::subject::{Location, Part, Subject};

/// A tiled floor in perspective.
const DECK: &str = r#"<path d="M0 100L14 0H86L100 100z"/><path d="M16.7 100L26 0M33.3 100L38 0M50 100V0M66.7 100L62 0M83.3 100L74 0M5.6 60H94.4M10 28H90"/>"#;

/// What a worker and a master have in common.
#[derive(Clone, Copy)]
pub(super) struct Host {
    cx: MapContext,
    name: StoredValue<SmolStr>,
    state: Memo<HostState>,
    pods: Memo<Vec<PodId>>,
    is_active: Memo<bool>,
    is_selected: Memo<bool>,
}

impl Host {
    pub(super) fn new(cx: MapContext, name: SmolStr, pods: Memo<Vec<PodId>>) -> Self {
        let store = cx.store;
        let worker = store.workers.cell(&name);
        let master = store.masters.cell(&name);
        let state = memo(move || match (&worker, &master) {
            (Some(worker), _) => worker.with(HostState::of_worker),
            (_, Some(master)) => master.with(HostState::of_master),
            _ => HostState::GONE,
        });
        let is_changed = changed(cx, Subject::node(&name));
        let is_acting = is_acting(cx, Location::part(&name, Part::Host));
        let has_traced_pod = move || {
            let mut cells = pods.get().into_iter().filter_map(|id| store.pods.cell(&id));
            let changed = store.step.with(|step| step.changed.clone());
            cells.any(|it| it.with_untracked(|pod| changed.contains(&pod.subject())))
        };
        let is_active = memo(move || {
            is_changed.get() || is_acting.get() || store.mode.has_story() && has_traced_pod()
        });
        let is_selected = is_selected(cx, Subject::node(&name));
        Self { cx, name: StoredValue::new(name), state, pods, is_active, is_selected }
    }

    pub(super) fn class(self, block: &str) -> String {
        let state = self.state.get();
        let is_unwell = state.condition.is_some_and(|it| it != NodeCondition::Ready);
        let modifiers = [
            ("acting", self.is_active.get()),
            ("selected", self.is_selected.get()),
            ("off", state.power == Power::Off),
            ("lost", is_unwell || state.is_unregistered),
            ("cordoned", state.is_cordoned),
        ];
        format!("{block} {}", dom::classes("map__host", &modifiers))
    }

    /// Returns the accessible name.
    pub(super) fn label(self) -> String {
        let lang = self.cx.lang.get();
        let name = self.name.get_value();
        match self.cx.store.workers.cell(&name) {
            Some(it) => {
                let status = it.with(|it| it.has_node.then(|| it.status()));
                let status = status.unwrap_or(cluster::UNREGISTERED[lang]);
                cluster::worker_name(&name, status, self.pods.with(Vec::len)).plain(lang)
            }
            None => cluster::master_name(&name, cluster::power(self.state.get().power)[lang])
                .plain(lang),
        }
    }

    pub(super) fn chassis(self) -> AnyView {
        let Self { cx, name, state, pods, .. } = self;
        let key = move || MapKey::Host(name.get_value());
        let subject = move || Subject::node(&name.get_value());
        let open_menu = move |event| open_context_menu(*cx, &event, &subject(), &name.get_value());
        let condition = move || match state.get().is_unregistered {
            true => Some(cluster::UNREGISTERED[cx.lang.get()]),
            false => state.get().condition.map(NodeCondition::label),
        };
        view! {
            <button
                type="button"
                id=key().dom_id()
                class="map__chassis"
                tabindex=tab_stop(cx, key())
                data-tip=move || self.label()
                on:focus=move |_| cx.map.focus.set(Some(key()))
                on:click=move |_| cx.select(subject())
                on:contextmenu=open_menu
            >
                <b class="map__hostname"><bdi>{name.get_value().to_string()}</bdi></b>
                <span class="map__condition">{condition}</span>
                <b class="map__count">{move || cluster::pods_count(pods.with(Vec::len)).text(cx.lang.get())}</b>
            </button>
        }
        .into_any()
    }

    /// Renders a barrier for the taints that the node's state does not explain. Only a lesson with
    /// tasks has it, since it has no Details beside it. It could be a challenge's fault.
    fn barrier(self) -> AnyView {
        let Self { cx, name, .. } = self;
        let text = memo(move || {
            let is_open = cx
                .store
                .lesson
                .with(|it| it.as_ref().is_some_and(|it| !it.is_narrated && !it.hides_causes));
            let taints =
                super::scene::worker(cx.store, &name.get_value()).filter(|_| is_open)?.taints;
            let own = taints.iter().find(|it| !it.starts_with("node.kubernetes.io/"))?;
            Some(own.rsplit('/').next()?.to_owned())
        });
        let drawn =
            move || text.get().map(|it| view! { <p class="map__barrier"><span>{it}</span></p> });
        drawn.into_any()
    }

    /// Renders what is unusual about the machine and its pods.
    pub(super) fn notes(self) -> AnyView {
        let Self { cx, name, state, pods, .. } = self;
        let notes = memo(move || {
            let lang = cx.lang.get();
            let mut tally = PodTally::default();
            for cell in pods.get().iter().filter_map(|id| cx.store.pods.cell(id)) {
                cell.with(|pod| tally.add(pod));
            }
            let mut notes = state.get().notes(&name.get_value(), &cx.store.cuts.get(), lang);
            notes.extend(tally.notes(lang));
            notes
        });
        let note = |it: Note| {
            let class =
                dom::classes("map__note", &[(it.tone.slug(), true), ("pods", it.is_of_pods)]);
            view! { <span class=class>{it.text}</span> }
        };
        view! { <p class="map__notes">{move || notes.get().into_iter().map(note).collect_view()}</p> }
            .into_any()
    }
}

pub(super) fn node(cx: MapContext, scene: Scene, name: SmolStr) -> AnyView {
    let store = cx.store;
    let listed = name.clone();
    let pods = memo(move || pods_on(store, &listed));
    let host = Host::new(cx, name.clone(), pods);
    let machine = move || worker(store, &host.name.get_value());
    let components = memo(move || machine()?.components);
    let has_meters = memo(move || scene.has_meters.get() && machine().is_some());
    let parts = memo(move || {
        let is_shown = |part: &Part| store.focus.with(|it| it.shows(focus_part(*part)));
        let all = Part::WORKER.into_iter().filter(|_| components.with(Option::is_some));
        all.filter(is_shown).collect::<Vec<Part>>()
    });
    let agents =
        move || parts.get().into_iter().map(|it| agent(host, components, it)).collect_view();
    let style = move || {
        let at = scene.nodes.with(|all| all.iter().position(|it| *it == host.name.get_value()))?;
        let columns = scene.columns.get();
        Some(format!("--column:{};--row:{}", at % columns, at / columns))
    };

    let empty_note = move || {
        let is_blank = store.focus.with(Focus::is_limited) && pods.with(Vec::is_empty);
        is_blank.then(|| EMPTY_NODE[cx.lang.get()])
    };
    let acts = |part: Part| is_acting(cx, Location::part(&name, part));
    let is_reporting = memo(move || store.step.with(|it| is_reporting(it, &host.name.get_value())));
    let wires = vec![
        line("proxy", acts(Part::Proxy)),
        line("runtime", acts(Part::Runtime)),
        wire(cx, scene, Wire::Host(name.clone()), "node", is_reporting),
    ];
    view! {
        <div
            class=move || host.class("map__node")
            style=style
            data-node=name.to_string()
            data-parts=move || parts.with(Vec::len)
            role="group"
            aria-label=move || host.label()
        >
            {host.chassis()}
            {wires}
            <div class="map__room">
                <svg class="map__deck" viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true" inner_html=DECK></svg>
                <div class="map__agents">{agents}</div>
                {floor::floor(cx, pods, scene.seats.into(), scene.detail.into())}
                <p class="map__empty">{empty_note}</p>
                {host.barrier()}
                {host.notes()}
            </div>
            {super::zones::frame(cx, scene, name.clone())}
            {move || has_meters.get().then(|| meters::meters(cx, host.name.get_value()))}
        </div>
    }
    .into_any()
}

/// Returns the name by which a lesson asks for a component.
fn agent(host: Host, components: Memo<Option<NodeComponents>>, part: Part) -> AnyView {
    let cx = host.cx;
    let location = move || Location::Part(host.name.get_value(), part);
    let label = memo(move || {
        let lang = cx.lang.get();
        let (name, role) = words(part, lang);
        let status = components.get().map(|it| PartStatus::of_worker(&it, part, lang));
        let unusual = status.as_ref().filter(|it| it.tone != Tone::Running);
        // Lessons call the runtime by its program's name, unless they play beats as a story does.
        let has_beats = cx.store.focus.with(|it| it.has_beats);
        let program = status.as_ref().filter(|_| cx.mode.has_lesson() && !has_beats);
        Label {
            location: location(),
            name: program.map_or(name, |it| it.name.as_str()).to_owned(),
            note: unusual.map_or(role, |it| it.state).to_owned(),
            tone: unusual.map_or(Tone::Running, |it| it.tone),
        }
    });
    let acts = is_acting(cx, location());
    let is_lit = is_lit(cx, part, acts);
    // A highlight names a program of every node. Where its messages are drawn, it means theirs.
    let is_active = memo(move || acts.get() || is_lit.get() && !is_bystander(cx, &location()));
    disc(cx, MapKey::Part(host.name.get_value(), part), part.short(), label, is_active)
}
