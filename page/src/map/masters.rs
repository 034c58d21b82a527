//! The machines of the control plane: a mark for each, which unfolds into a rack.

use leptos::prelude::*;
use smol_str::SmolStr;

use super::MapContext;
use super::part::{Label, disc, is_lit, words};
use super::scene::{Scene, is_acting, pods_on};
use super::wire::wire;
use super::{floor, node};
use crate::derived::memo;
use crate::dom;
use crate::icons::Icon;
use orrery_i18n::{cluster, map as texts};
use orrery_ui_model::component_status::{PartStatus, Tone};
use orrery_view::geometry::roving::MapKey;
use orrery_view::map::floor::Detail;
use orrery_view::map::masters::{is_well, working};
use orrery_view::map::wire::Wire;
use orrery_view::node::MasterView;
use orrery_view::subject::{Location, Part};

/// The columns of the rack. etcd comes last, beside what it stores.
const COLUMNS: [Part; 4] = [Part::Apiserver, Part::Scheduler, Part::Controllers, Part::Etcd];

/// Renders the button that unfolds the masters, and folds them again.
pub(super) fn marks(cx: MapContext, scene: Scene) -> AnyView {
    let contents = move || {
        let lang = cx.lang.get();
        let all = scene.masters.get();
        let cuts = cx.store.cuts.get();
        let leader = working(&all, Part::Etcd);
        let mark = |master: &MasterView| {
            let class = dom::classes("map__mark", &[("unwell", !is_well(master, &all, &cuts))]);
            let crown = (leader == Some(master)).then(|| view! { <Icon name="crown"/> });
            view! { <span class=class>{crown}</span> }
        };
        let marks = all.iter().map(mark).collect_view();
        let count = match all.len() {
            1 => texts::ONE_MASTER[lang].to_owned(),
            count => texts::masters(count).text(lang),
        };
        let legend = if leader.is_some() { texts::ETCD_LEADER } else { texts::NO_LEADER };
        view! {
            <span class="map__marks">{marks}</span>
            <b>{count}<Icon name="chevron-down"/></b>
            " "
            <span class="map__leader"><Icon name="crown"/>{legend[lang]}</span>
        }
    };
    let is_unfolded = scene.is_unfolded;
    let tip = move || (if is_unfolded.get() { texts::FOLD } else { texts::UNFOLD })[cx.lang.get()];
    view! {
        <button
            type="button"
            id="map-masters"
            class="map__masters"
            aria-expanded=move || is_unfolded.get().to_string()
            data-tip=tip
            on:click=move |_| is_unfolded.update(|it| *it = !*it)
        >
            {contents}
        </button>
    }
    .into_any()
}

/// Renders the load balancer, and behind it a row for each master.
pub(super) fn rack(cx: MapContext, scene: Scene) -> AnyView {
    let label = memo(move || {
        let backends = cx.store.balancer.get().backends;
        let healthy = backends.iter().filter(|(_, is_healthy)| *is_healthy).count();
        Label {
            location: Location::Balancer,
            name: cluster::BALANCER[cx.lang.get()].to_owned(),
            note: format!("{healthy}/{}", backends.len()),
            tone: if healthy == backends.len() { Tone::Plain } else { Tone::Impaired },
        }
    });
    let heading = move |part: Part| {
        let name = move || match part {
            Part::Controllers => texts::CONTROLLERS_SHORT[cx.lang.get()],
            _ => words(part, cx.lang.get()).0,
        };
        view! { <b>{name}</b> }
    };
    view! {
        {disc(cx, MapKey::Balancer, "balancer", label, is_acting(cx, Location::Balancer))}
        <div class="map__rack">
            <p class="map__headings" aria-hidden="true">{COLUMNS.map(heading)}</p>
            <For
                each=move || cx.store.masters.keys()
                key=|name| name.clone()
                children=move |name| master(cx, scene, name)
            />
        </div>
    }
    .into_any()
}

fn master(cx: MapContext, scene: Scene, name: SmolStr) -> AnyView {
    let store = cx.store;
    let Some(cell) = store.masters.cell(&name) else { return ().into_any() };
    let host = name.clone();
    // Without workers, the masters' pods are drawn in their place.
    let pods =
        memo(move || if store.workers.len() > 0 { pods_on(store, &host) } else { Vec::new() });
    let seats = memo(move || pods.with(Vec::len).next_multiple_of(4));
    let component = |part: Part| {
        let cell = cell.clone();
        let label = memo(move || cell.with(|it| label(cx, it, part)));
        let is_active = is_lit(cx, part, is_acting(cx, Location::part(&name, part)));
        disc(cx, MapKey::Part(name.clone(), part), part.short(), label, is_active)
    };
    let components = COLUMNS.map(component);
    let is_called = is_acting(cx, Location::part(&name, Part::Apiserver));
    let host = node::Host::new(cx, name.clone(), pods);
    view! {
        <div
            class=move || host.class("map__master")
            data-node=name.to_string()
            role="group"
            aria-label=move || host.label()
        >
            {wire(cx, scene, Wire::Host(name.clone()), "master", is_called)}
            {host.chassis()}
            {components}
            {floor::floor(cx, pods, seats.into(), Signal::stored(Detail::Cubes))}
            {host.notes()}
        </div>
    }
    .into_any()
}

fn label(cx: MapContext, master: &MasterView, part: Part) -> Label {
    let lang = cx.lang.get();
    let status = PartStatus::of_master(master, part, lang);
    let note = match &master.etcd {
        Some(etcd) if part == Part::Etcd => {
            format!("{}\n{} {}", status.state, cluster::TERM[lang], etcd.term)
        }
        _ => status.state.to_owned(),
    };
    let location = Location::part(&master.name, part);
    Label { location, name: words(part, lang).0.to_owned(), note, tone: status.tone }
}
