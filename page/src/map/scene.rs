//! The map's shared context: the layout and each host's index in it.

use std::collections::BTreeMap;

use leptos::prelude::*;
use smol_str::SmolStr;

use super::shown::{self, Choices, NeedsDetails};
use crate::derived::{distinct, memo};
use crate::page::Page;
use crate::store::set_if_changed;
use orrery_ui_model::component_status::notable_part;
use orrery_view::object::ObjectView;
use orrery_view::pod::{PodId, PodView};
use orrery_view::stage::Rect;
use orrery_view::stage::layout::{MasterForm, StageInput, StageLayout};
use orrery_view::stage::path::Path;
use orrery_view::stage::route::{self, RouteEnd};
use orrery_view::stage::roving::{MapKey, Roving};
use orrery_view::stage::tiles::TileSize;
use orrery_view::stage::workers::PART_H;
use orrery_view::subject::{Location, Part, Subject};

/// The map's layout, as memos.
#[derive(Clone, Copy)]
pub struct Scene {
    pub layout: Memo<StageLayout>,
    pub has_control_plane: Memo<bool>,
    pub(super) choices: Choices,
    /// The workloads whose pods cannot be created.
    pub uncreated: Memo<Vec<ObjectView>>,
    /// The reasons why pods are not created or not scheduled.
    pub lane_reasons: Memo<Vec<String>>,
    /// The number of tiles that fit in the lane of unscheduled pods.
    pub lane_limit: Memo<usize>,
    /// The index of each master, by name.
    masters: Memo<BTreeMap<SmolStr, usize>>,
    /// The index of each worker, by name.
    workers: Memo<BTreeMap<SmolStr, usize>>,
}

/// Returns the inputs to the layout that are counted from the hosts' pods and states.
fn contents(page: Page, uncreated: Memo<Vec<ObjectView>>) -> StageInput {
    let store = page.store;
    let (masters, workers) = (shown::masters(page), shown::workers(page));
    let most = |count: &dyn Fn(&Vec<PodId>) -> usize| {
        workers.iter().map(|name| store.pods_of(Some(name.clone())).with(count)).max()
    };
    let first = workers.first().and_then(|name| store.workers.cell(name));
    let on_masters = masters.iter().map(|name| master_pods(page, name).len());
    let unscheduled = store.pods_of(None).with(Vec::len) + uncreated.with(Vec::len);
    StageInput {
        has_components: first.is_some_and(|cell| cell.with(|view| view.components.is_some())),
        master_pods_most: on_masters.max().unwrap_or(0),
        pods_most: most(&Vec::len).unwrap_or(0),
        owners_most: most(&|pods| super::pods::owners_on(page, pods).len()).unwrap_or(0),
        unscheduled: unscheduled.min(1),
        ..StageInput::default()
    }
}

/// Returns the `Scene` context.
pub fn scene() -> Scene {
    expect_context()
}

impl Scene {
    /// Creates a scene for a viewport of this size, beside which the empty state may be shown.
    pub fn new(
        page: Page,
        size: RwSignal<(f64, f64)>,
        uncreated: Memo<Vec<ObjectView>>,
        is_empty: Memo<bool>,
    ) -> Self {
        let store = page.store;
        let indexes = |keys: &[SmolStr]| -> BTreeMap<SmolStr, usize> {
            keys.iter().cloned().zip(0..).collect()
        };
        let masters = memo(move || indexes(&shown::masters(page)));
        let workers = memo(move || indexes(&shown::workers(page)));
        let workloads = memo(move || store.workloads().len());
        // The layout has hundreds of readers, and most changes of pods leave it as it is.
        let contents = distinct(move || StageInput {
            is_empty: is_empty.get(),
            workloads: workloads.get(),
            ..contents(page, uncreated)
        });
        let choices = Choices::new(page, false);
        let has_control_plane = memo(move || !choices.shown.get().hides_control_plane);
        let pods_most = shown::held_in_rollout(page, memo(move || contents.get().pods_most));
        let layout = memo(move || {
            let (width, height) = size.get();
            StageLayout::new(&StageInput {
                width,
                height,
                masters: masters.with(BTreeMap::len),
                workers: workers.with(BTreeMap::len),
                name_letters: workers.with(|all| all.keys().map(SmolStr::len).max().unwrap_or(0)),
                pods_most: pods_most.get(),
                shown: choices.shown.get(),
                ..contents.get()
            })
        });
        let NeedsDetails(needs_details) = expect_context();
        Effect::new(move || {
            let is_large = layout.with(|it| it.pods.needs_details());
            set_if_changed(needs_details, is_large && pods_most.get() > 0);
        });
        let waiting = store.pods_of(None);
        let lane_reasons =
            memo(move || waiting.with(|ids| super::lane::reasons(page, &uncreated.get(), ids)));
        let lane_limit = memo(move || match lane_reasons.with(Vec::is_empty) {
            true => layout.with(|layout| layout.lane.tiles_alone_max),
            false => layout.with(|layout| layout.lane.tiles_max),
        });
        Self {
            layout,
            has_control_plane,
            choices,
            uncreated,
            lane_reasons,
            lane_limit,
            masters,
            workers,
        }
    }

    /// Returns a master's index.
    pub fn master(self, name: &str) -> Option<usize> {
        self.masters.with(|masters| masters.get(name).copied())
    }

    /// Returns a worker's index.
    pub fn worker(self, name: &str) -> Option<usize> {
        self.workers.with(|workers| workers.get(name).copied())
    }

    /// Returns a memo of a host's bounds.
    pub fn card_rect(self, name: SmolStr) -> Memo<Rect> {
        memo(move || {
            let rect = self.layout.with(|layout| match self.master(&name) {
                Some(index) => layout.masters.get(index).map(|master| master.card),
                None => layout.workers.get(self.worker(&name)?).copied(),
            });
            rect.unwrap_or_default()
        })
    }

    /// Returns a memo of a component's bounds within its host's card.
    pub fn part_rect(self, page: Page, host: SmolStr, part: Part) -> Memo<Rect> {
        let index = move |parts: &[Part]| parts.iter().position(|other| *other == part);
        memo(move || {
            let rect = self.layout.with(|layout| match self.master(&host) {
                Some(_) => {
                    let master = layout.masters.first()?;
                    Some(master.parts[index(&Part::MASTER)?].relative_to(&master.card))
                }
                None if layout.worker.parts.is_some() => {
                    layout.worker.part(part, self.choices.parts(&host).len() == 1)
                }
                // The kubelet is below the pods, where its button covers its probe.
                None => {
                    let pods = self.pods(page, &host);
                    let strip = layout.pods.probe_below(pods.len(), layout.worker.pods)?;
                    let chip = Rect { y: strip.y + layout.pods.gap, h: PART_H, ..strip };
                    Some(if shown::has_probe(page, &pods) { strip } else { chip })
                }
            });
            rect.unwrap_or_default()
        })
    }

    /// Returns the bounds of a host's pods within its card, and the size of their tiles.
    pub fn pod_area(self, host: &str) -> (Rect, TileSize) {
        self.layout.with(|layout| match self.master(host).and(layout.masters.first()) {
            Some(master) => (master.pods.relative_to(&master.card), layout.master_tile),
            None => (layout.worker.pods, layout.tile),
        })
    }

    /// Returns the components that a host's card shows. A bare master shows the one that acts in
    /// the current step of a walkthrough.
    pub fn parts(self, page: Page, host: &SmolStr) -> Vec<Part> {
        let form = self.layout.with(|it| it.master_form);
        let has_parts = self.layout.with(|it| it.worker.parts.is_some());
        let store = page.store;
        match store.masters.cell(host) {
            Some(master) if form == MasterForm::Bare => {
                let acting =
                    store.has_walkthrough().then(|| store.step.with(|it| it.part_of(host)));
                let acting = acting.flatten().filter(|part| Part::MASTER.contains(part));
                vec![acting.unwrap_or_else(|| master.with(notable_part))]
            }
            Some(_) => Part::MASTER.to_vec(),
            None if has_parts => self.choices.parts(host),
            None if self.layout.with(|it| it.pods.probe.is_some()) => {
                self.choices.parts(host).into_iter().filter(|it| *it == Part::Kubelet).collect()
            }
            None => Vec::new(),
        }
    }

    /// Returns the pods that a host's card shows.
    pub fn pods(self, page: Page, host: &SmolStr) -> Vec<PodId> {
        match self.master(host) {
            Some(_) => master_pods(page, host),
            None => page.store.pods_of(Some(host.clone())).get(),
        }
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
        let columns = self.layout.with(StageLayout::tile_columns);
        let card = |name: SmolStr| {
            let mut row = vec![MapKey::Host(name.clone())];
            row.extend(
                self.parts(page, &name).into_iter().map(|it| MapKey::Part(name.clone(), it)),
            );
            let pods = self.pods(page, &name);
            if self.pod_area(&name).1 == TileSize::Count {
                let owners = super::pods::owners_on(page, &pods).into_iter();
                row.extend(owners.map(|owner| MapKey::Count(name.clone(), owner)));
            } else {
                row.extend(pods.into_iter().map(MapKey::Pod));
            }
            row
        };
        rows.extend(shown::masters(page).into_iter().map(card));
        rows.extend(self.has_control_plane.get().then(|| vec![MapKey::Balancer]));
        let lane_max = self.lane_limit.get();
        let waiting = store.pods_of(None).get();
        let uncreated = self.uncreated.get().into_iter().map(|it| super::uncreated::key(&it.id));
        let lane = uncreated.chain(waiting.into_iter().map(MapKey::Pod));
        let lane: Vec<MapKey> = lane.take(lane_max).collect();
        if !lane.is_empty() {
            rows.push(lane);
        }
        rows.extend(shown::workers(page).into_iter().map(card));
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

/// Returns the pods on a master, except the static pods that are drawn as its components.
fn master_pods(page: Page, name: &SmolStr) -> Vec<PodId> {
    let is_component = |pod: &PodView| pod.is_system() && pod.owner.id.kind == "Node";
    let mut pods = page.store.pods_of(Some(name.clone())).get();
    pods.retain(|id| page.store.pods.cell(id).is_some_and(|it| !it.with_untracked(is_component)));
    pods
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
