//! The Raft ring: the members and their client, the links between them and the messages in flight.

use leptos::html;
use leptos::prelude::*;

use super::RaftContext;
use crate::context::context;
use crate::derived::{distinct, memo};
use crate::dom;
use crate::text::t;
use orrery_i18n::raft;
use orrery_i18n::raft_labels::ELECTION_TIMER;
use orrery_view::geometry::Point;
use orrery_view::raft::{CLIENT, RING, RaftMember, RaftView, RingLayout};

use super::client::Client;
use super::member::{Member, leads};
use super::messages::Messages;
use super::partitions::Drag;

#[component]
pub fn Ring() -> impl IntoView {
    let cx: RaftContext = context();
    let raft = cx.store.raft;
    let members = distinct(move || raft.with(|raft| (raft.members.len(), raft.name_chars())));
    provide_context(RwSignal::new(None::<Drag>));
    let node = NodeRef::<html::Div>::new();
    let size = RwSignal::new(RING);
    dom::on_resize(node, move |width, height| size.set((width, height)));
    let layout = memo(move || {
        let (count, name_chars) = members.get();
        RingLayout::beside_client(count, name_chars, size.get())
    });
    let style = move || {
        let (width, height) = layout.with(|layout| layout.member);
        format!("--member-w:{width}px;--member-h:{height}px")
    };
    view! {
        <div
            class="ring"
            node_ref=node
            class:ring--compact=move || layout.with(|layout| layout.is_compact)
            style=style
            role="group"
            aria-label=t(&raft::RING)
        >
            <Links layout=layout/>
            <Client/>
            <p class="ring__legend">{move || *cx.lang.get().pick(&ELECTION_TIMER)}</p>
            <For
                each=move || 0..members.get().0
                key=|at| *at
                children=move |at| view! { <Member at=at layout=layout/> }
            />
            <Messages layout=layout/>
        </div>
    }
}

/// The links between members, with cut links marked.
#[component]
fn Links(layout: Memo<RingLayout>) -> impl IntoView {
    let raft = context::<RaftContext>().store.raft;
    // Redraw the lines only when the cuts, the sides or the leader change.
    let snapshot = distinct(move || {
        raft.with(|raft| {
            let leaders: Vec<bool> = raft.members.iter().map(sends_heartbeats).collect();
            (raft.cuts.clone(), raft.sides(), leaders)
        })
    });
    let drawn = move || {
        snapshot.track();
        links_svg(&raft.get_untracked(), &layout.get())
    };
    let split = distinct(move || raft.with(|raft| raft.groups().iter().any(|group| *group > 0)));
    let client_member = distinct(move || raft.with(|raft| raft.client_member));
    let request = distinct(move || {
        raft.with(|raft| {
            raft.manual.as_ref().and_then(|it| Some((it.request.as_ref()?.from, it.at)))
        })
    });
    let to_member = move || {
        let to = |at| layout.with(|it| stroke("way way--client", it.seat(CLIENT), it.seat(at)));
        let asked =
            |(from, at)| layout.with(|it| stroke("way way--asked", it.seat(from), it.seat(at)));
        client_member.get().map(to).unwrap_or_default() + &request.get().map_or_default(asked)
    };
    view! {
        <svg
            class="ring__ways"
            class:ring__ways--split=move || split.get()
            aria-hidden="true"
            inner_html=drawn
        ></svg>
        <svg class="ring__ways" aria-hidden="true" inner_html=to_member></svg>
    }
}

fn sends_heartbeats(member: &RaftMember) -> bool {
    leads(member) && !member.paused
}

fn links_svg(raft: &RaftView, layout: &RingLayout) -> String {
    let count = raft.members.len();
    let pairs = (0..count).flat_map(|a| (a + 1..count).map(move |b| (a, b)));
    let line = |(a, b): (usize, usize)| {
        let from = layout.seat(a);
        let to = layout.seat(b);
        // For a one-way cut, the half at the blocked sender is drawn as cut.
        let middle = Point { x: (from.x + to.x) / 2.0, y: (from.y + to.y) / 2.0 };
        let half =
            |sender| stroke("way way--half", from, to) + &stroke("way way--cut", sender, middle);
        let is_led = [a, b].iter().any(|at| sends_heartbeats(&raft.members[*at]));
        match (raft.is_cut(a, b), raft.is_cut(b, a)) {
            (true, true) => stroke("way way--cut", from, to),
            (true, false) => half(from),
            (false, true) => half(to),
            (false, false) => stroke(if is_led { "way way--led" } else { "way" }, from, to),
        }
    };
    hulls(raft, layout) + &pairs.map(line).collect::<String>()
}

fn stroke(class: &str, from: Point, to: Point) -> String {
    let Point { x, y } = from;
    let Point { x: x2, y: y2 } = to;
    format!("<line class=\"{class}\" x1=\"{x}\" y1=\"{y}\" x2=\"{x2}\" y2=\"{y2}\"/>")
}

/// Renders a band through the members of each partition, if there is more than one.
fn hulls(raft: &RaftView, layout: &RingLayout) -> String {
    let count = raft.members.len();
    let groups = raft.groups();
    let last = groups.iter().copied().max().unwrap_or(0);
    if last == 0 {
        return String::new();
    }
    let sides = raft.sides();
    let hull = |group: usize| {
        let side = groups.iter().zip(&sides).find(|(of, _)| **of == group);
        let side = side.map_or("", |(_, side)| side.slug());
        let members = (0..count).filter(|at| groups[*at] == group);
        // The band runs along each card. On a disc that line has no length, but its caps show.
        let reach = (layout.member.0 - layout.member.1) / 2.0;
        let along = |Point { x, y }| format!("{x} {y}h{reach}h-{}h{reach}", 2.0 * reach);
        let path = members.map(|at| along(layout.seat(at))).collect::<Vec<_>>().join("L");
        format!("<path class=\"hull\" data-side=\"{side}\" d=\"M{path}Z\"/>")
    };
    (0..=last).map(hull).collect()
}
