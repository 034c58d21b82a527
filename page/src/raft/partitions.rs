//! Network partitions: dragging a member away isolates it, and dragging it onto another joins that
//! member's partition. The links menu does the same by keyboard and adds one-way cuts.

use leptos::prelude::*;
use smol_str::SmolStr;
use wasm_bindgen::JsCast;
use web_sys::{HtmlElement, MouseEvent, PointerEvent};

use super::RaftContext;
use crate::dom;
use crate::widgets::menu::{Group, Item};
use orrery_i18n::{cluster, raft};
use orrery_ui_model::intent::Intent;
use orrery_view::geometry::Point;
use orrery_view::raft::{RaftAction, RingLayout};

/// Maximum drag distance that still counts as a click.
const CLICK_PX: f64 = 8.0;

/// A member being dragged.
#[derive(Clone, Copy, PartialEq)]
pub struct Drag {
    /// The member's index.
    pub at: usize,
    from: (f64, f64),
    /// The page's zoom for large text, by which the pointer's pixels exceed the ring's.
    zoom: f64,
    /// The distance dragged, in pixels.
    pub offset: (f64, f64),
}

impl Drag {
    /// Starts dragging the member at index `at`.
    pub fn begin(at: usize, event: &PointerEvent) -> Self {
        let mut zoom = 1.0;
        if let Some(element) =
            event.current_target().and_then(|it| it.dyn_into::<HtmlElement>().ok())
        {
            zoom = dom::rect(&element).w / f64::from(element.offset_width().max(1));
            // If capture fails, the drag ends at the window's edge, which is acceptable.
            let _ = element.set_pointer_capture(event.pointer_id());
        }
        let from = (event.client_x().into(), event.client_y().into());
        Self { at, from, zoom, offset: (0.0, 0.0) }
    }

    /// Returns the drag updated to the pointer's position.
    pub fn moved(self, event: &PointerEvent) -> Self {
        let x = f64::from(event.client_x());
        let y = f64::from(event.client_y());
        Self { offset: ((x - self.from.0) / self.zoom, (y - self.from.1) / self.zoom), ..self }
    }

    /// Returns whether the pointer has moved too far for a click.
    pub fn exceeds_click(self) -> bool {
        self.offset.0.abs() + self.offset.1.abs() > CLICK_PX
    }

    /// Drops the member: into the partition of a nearby member, otherwise into a new one.
    pub fn drop(self, cx: RaftContext, layout: &RingLayout) {
        let action = cx.store.raft.with_untracked(|raft| {
            let count = raft.members.len();
            let home = layout.seat(self.at);
            let (width, height) = layout.member;
            let here = Point { x: home.x + self.offset.0, y: home.y + self.offset.1 };
            let near = |at: &usize| {
                let other = layout.seat(*at);
                (other.x - here.x).abs() < width && (other.y - here.y).abs() < height
            };
            let groups = raft.groups();
            let target = match (0..count).filter(|at| *at != self.at).find(near) {
                Some(other) => groups[other],
                None => groups.iter().max().map_or(0, |last| last + 1),
            };
            RaftAction::Groups(raft.regrouped(self.at, target))
        });
        cx.send(Intent::Raft(action));
    }
}

/// Opens the menu of partitions and link cuts for a member.
pub fn open_links_menu(cx: RaftContext, event: &MouseEvent, name: &SmolStr) {
    let lang = cx.lang.get_untracked();
    let item = move |label: String, action: RaftAction, checked: bool| Item {
        checked,
        ..Item::new(&label, move || cx.send(Intent::Raft(action.clone())))
    };
    let groups = cx.store.raft.with_untracked(|raft| {
        let at = raft.members.iter().position(|member| member.name == *name)?;
        let groups = raft.groups();
        let last = groups.iter().copied().max().unwrap_or(0);
        let names = |group: usize| {
            let others = raft.members.iter().zip(&groups).enumerate();
            let others = others.filter(|(other, (_, of))| **of == group && *other != at);
            others.map(|(_, (member, _))| member.name.as_str()).collect::<Vec<_>>().join(", ")
        };
        let with = (0..=last).filter(|group| !names(*group).is_empty()).map(|group| {
            let action = RaftAction::Groups(raft.regrouped(at, group));
            item(raft::partition(&names(group)).plain(lang), action, groups[at] == group)
        });
        let apart = RaftAction::Groups(raft.regrouped(at, last + 1));
        let apart = item(raft::APART[lang].to_string(), apart, false);
        let isolate =
            item(raft::ISOLATE[lang].to_string(), RaftAction::Isolate(name.clone()), false);
        let one_way = raft.members.iter().enumerate().filter(|(other, _)| *other != at);
        let one_way = one_way.map(|(other, member)| {
            let a = name.clone();
            let b = member.name.clone();
            match raft.is_cut(at, other) || raft.is_cut(other, at) {
                true => {
                    item(cluster::action_heal(&a, &b).plain(lang), RaftAction::Mend(a, b), false)
                }
                false => {
                    item(raft::block_link(&a, &b).plain(lang), RaftAction::CutOneWay(a, b), false)
                }
            }
        });
        Some(vec![
            Group::new(raft::GROUPS[lang], with.chain([apart, isolate]).collect()),
            Group::new(raft::ONE_WAY[lang], one_way.collect()),
        ])
    });
    if let Some(groups) = groups {
        cx.menu.open_below(event, raft::CABLES[lang].to_string(), groups);
    }
}
