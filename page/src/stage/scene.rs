//! The map's shared context: the layout and each host's index in it.

use std::collections::BTreeMap;

use leptos::prelude::*;
use smol_str::SmolStr;

use crate::derived::memo;
use crate::page::Page;
use orrery_view::object::ObjectView;
use orrery_view::stage::Rect;
use orrery_view::stage::layout::{MasterForm, StageInput, StageLayout, WorkerForm};
use orrery_view::stage::path::Path;
use orrery_view::stage::route::{self, RouteEnd};
use orrery_view::stage::roving::{MapKey, Roving};
use orrery_view::stage::tiles::TileSize;
use orrery_view::subject::{Location, Part, Subject};

/// The map's layout, as memos.
#[derive(Clone, Copy)]
pub struct Scene {
    pub layout: Memo<StageLayout>,
    /// The workloads whose pods cannot be created.
    pub uncreated: Memo<Vec<ObjectView>>,
    /// The index of each master, by name.
    masters: Memo<BTreeMap<SmolStr, usize>>,
    /// The index of each worker, by name.
    workers: Memo<BTreeMap<SmolStr, usize>>,
}

/// Returns the `Scene` context.
pub fn scene() -> Scene {
    expect_context()
}

impl Scene {
    /// Creates a scene for a viewport of this size.
    pub fn new(page: Page, size: RwSignal<(f64, f64)>) -> Self {
        let store = page.store;
        let indexes = |keys: &[SmolStr]| -> BTreeMap<SmolStr, usize> {
            keys.iter().cloned().zip(0..).collect()
        };
        let masters = memo(move || store.masters.with_keys(indexes));
        let workers = memo(move || store.workers.with_keys(indexes));
        let uncreated = super::uncreated::workloads(page);
        let layout = memo(move || {
            let (width, height) = size.get();
            let counts: Vec<(usize, usize)> = workers.with(|workers| {
                let count = |name: &SmolStr| {
                    let list = store.pods_of(Some(name.clone()));
                    list.with(|pods| (pods.len(), super::worker::owners_on(page, pods).len()))
                };
                workers.keys().map(count).collect()
            });
            StageLayout::new(&StageInput {
                width,
                height,
                masters: masters.with(BTreeMap::len),
                workers: workers.with(BTreeMap::len),
                pods_most: counts.iter().map(|count| count.0).max().unwrap_or(0),
                owners_most: counts.iter().map(|count| count.1).max().unwrap_or(0),
                unscheduled: store.pods_of(None).with(Vec::len) + uncreated.with(Vec::len),
            })
        });
        Self { layout, uncreated, masters, workers }
    }

    /// Returns a master's index.
    pub fn master(self, name: &str) -> Option<usize> {
        self.masters.with(|masters| masters.get(name).copied())
    }

    /// Returns a worker's index.
    pub fn worker(self, name: &str) -> Option<usize> {
        self.workers.with(|workers| workers.get(name).copied())
    }

    /// Returns a memo of a worker's bounds.
    pub fn worker_rect(self, name: SmolStr) -> Memo<Rect> {
        memo(move || {
            let index = self.worker(&name).unwrap_or(0);
            self.layout.with(|layout| layout.workers.get(index).copied().unwrap_or_default())
        })
    }

    /// Returns the wire endpoint of a component.
    pub fn anchor(self, component: &Location) -> Option<RouteEnd> {
        match component {
            Location::Balancer => Some(RouteEnd::Balancer),
            Location::Terminal => Some(RouteEnd::Terminal),
            Location::Part(host, part) => match self.master(host) {
                Some(index) => Some(RouteEnd::Master(index, *part)),
                None => self.worker(host).map(RouteEnd::Worker),
            },
        }
    }

    /// Returns the wire endpoint of a host: for a master, its etcd member if `among_masters` is
    /// set, otherwise its apiserver.
    pub fn host_anchor(self, host: &str, among_masters: bool) -> Option<RouteEnd> {
        let part = if among_masters { Part::Etcd } else { Part::Apiserver };
        match self.master(host) {
            Some(index) => Some(RouteEnd::Master(index, part)),
            None => self.worker(host).map(RouteEnd::Worker),
        }
    }

    /// Returns the wire path between two components.
    pub fn route(self, from: &Location, to: &Location) -> Option<Path> {
        let (from, to) = (self.anchor(from)?, self.anchor(to)?);
        self.layout.with(|layout| route::route(layout, from, to))
    }

    /// Returns the currently focusable items, one row per host, for the roving tabindex.
    pub fn roving(self, page: Page) -> Roving {
        let store = page.store;
        let mut rows = Vec::new();
        let bare = self.layout.with(|layout| layout.master_form == MasterForm::Bare);
        for name in store.masters.keys() {
            let mut row = vec![MapKey::Host(name.clone())];
            if !bare {
                row.extend(Part::MASTER.map(|part| MapKey::Part(name.clone(), part)));
            }
            rows.push(row);
        }
        rows.push(vec![MapKey::Balancer]);
        let lane_max = self.layout.with(|layout| layout.lane.tiles_max);
        let waiting = store.pods_of(None).get();
        let uncreated = self.uncreated.get().into_iter().map(|it| super::uncreated::key(&it.id));
        let lane = uncreated.chain(waiting.into_iter().map(MapKey::Pod));
        let lane: Vec<MapKey> = lane.take(lane_max).collect();
        if !lane.is_empty() {
            rows.push(lane);
        }
        let (tile, columns, form) =
            self.layout.with(|layout| (layout.tile, layout.tile_columns(), layout.worker_form));
        for name in store.workers.keys() {
            let mut row = vec![MapKey::Host(name.clone())];
            let pods = store.pods_of(Some(name.clone())).get();
            if form != WorkerForm::Card {
                // A cell or a square is a single focusable item.
            } else if tile == TileSize::Count {
                for owner in super::worker::owners_on(page, &pods) {
                    row.push(MapKey::Count(name.clone(), owner));
                }
            } else {
                row.extend(pods.into_iter().map(MapKey::Pod));
            }
            rows.push(row);
        }
        Roving { rows, columns }
    }

    /// Returns the subject and name of a map item.
    pub fn subject_of(self, page: Page, key: &MapKey) -> Option<(Subject, String)> {
        match key {
            MapKey::Host(name) => Some((Subject::node(name), name.to_string())),
            MapKey::Part(host, part) => {
                let component = Location::part(host, *part);
                let name = component.label();
                Some((component.into(), name))
            }
            MapKey::Balancer => Some((Location::Balancer.into(), Location::Balancer.label())),
            MapKey::Pod(id) => {
                let pod = page.store.pods.cell(id)?.get_untracked();
                Some((pod.subject(), pod.name.to_string()))
            }
            MapKey::Count(_, owner) => Some((owner.clone().into(), owner.name.to_string())),
        }
    }
}

/// Returns whether a component takes part in the current step.
pub fn is_acting(page: Page, component: Location) -> Memo<bool> {
    memo(move || page.store.step.with(|step| step.parts.contains(&component)))
}

/// Returns whether the current step changed `subject`.
pub fn changed(page: Page, subject: Subject) -> Memo<bool> {
    memo(move || page.store.step.with(|step| step.changed.contains(&subject)))
}

/// Returns whether `subject` is selected.
pub fn is_selected(page: Page, subject: Subject) -> Memo<bool> {
    memo(move || page.selected.with(|selected| selected.as_ref() == Some(&subject)))
}

/// Returns the roving `tabindex` of a map item: only one item is reachable with Tab.
pub fn tab_stop(page: Page, key: MapKey) -> impl Fn() -> &'static str + Send + Sync + 'static {
    let on = memo(move || page.map_focus.with(|focus| focus.as_ref() == Some(&key)));
    move || if on.get() { "0" } else { "-1" }
}
