//! The Raft ring: the members, the links between them and the messages in flight.

use leptos::html;
use leptos::prelude::*;

use crate::derived::distinct;
use crate::dom;
use crate::icons::Icon;
use crate::page::{Page, page};
use crate::text::t;
use orrery_view::flight::{FlightKind, SEEN};
use orrery_view::i18n::Lang;
use orrery_view::node::RaftRole;
use orrery_view::raft::{
    Pose, RING, RaftMember, RaftMessage, RaftView, member_radius, on_way, seat,
};
use orrery_view::stage::Point;
use orrery_view::subject::{Location, Part, Subject};

use super::logs::TERM_COLOURS;
use super::partitions::Drag;

#[component]
pub fn Ring() -> impl IntoView {
    let page = page();
    let raft = page.store.raft;
    let members = distinct(move || raft.with(|raft| raft.members.len()));
    let messages = distinct(move || raft.with(|raft| raft.messages.clone()));
    provide_context(RwSignal::new(None::<Drag>));
    let style = move || format!("--member-size:{}px", 2.0 * member_radius(members.get()));
    let (node, size) = (NodeRef::<html::Div>::new(), RwSignal::new(RING));
    Effect::new(move || {
        if let Some(element) = node.get() {
            dom::on_resize(&element, move |width, height| size.set((width, height)));
        }
    });
    view! {
        <div
            class="ring"
            node_ref=node
            class:ring--many=move || { members.get() > 5 }
            class:ring--crowd=move || { members.get() > 7 }
            style=style
            role="group"
            aria-label=t(Lang::raft_ring)
        >
            <Links/>
            <For
                each=move || 0..members.get()
                key=|at| *at
                children=move |at| view! { <Member at=at members=members/> }
            />
            <For
                each=move || messages.get()
                key=|message| (message.id, matches!(message.pose, Pose::Flies(_)))
                children=move |message| view! {
                    <Message message=message members=members size=size/>
                }
            />
        </div>
    }
}

/// Returns the CSS position of a point, as percentages of the ring's size.
fn position_style(at: Point) -> String {
    format!("left:{:.2}%;top:{:.2}%", at.x * 100.0 / RING.0, at.y * 100.0 / RING.1)
}

/// The links between members, with cut links marked.
#[component]
fn Links() -> impl IntoView {
    let raft = page().store.raft;
    // Redraw the lines only when the cuts or the leader change.
    let snapshot = distinct(move || {
        raft.with(|raft| {
            let leads = |member: &RaftMember| member.runs && member.role == RaftRole::Leader;
            (raft.cuts.clone(), raft.members.iter().map(leads).collect::<Vec<_>>())
        })
    });
    let drawn = move || snapshot.with(|_| raft.with_untracked(|raft| links_svg(raft)));
    let split = distinct(move || raft.with(|raft| raft.groups().iter().any(|group| *group > 0)));
    view! {
        <svg
            class="ring__ways"
            class:ring__ways--split=move || split.get()
            viewBox=format!("0 0 {} {}", RING.0, RING.1)
            preserveAspectRatio="none"
            aria-hidden="true"
            inner_html=drawn
        ></svg>
    }
}

fn links_svg(raft: &RaftView) -> String {
    let count = raft.members.len();
    let pairs = (0..count).flat_map(|a| (a + 1..count).map(move |b| (a, b)));
    let line = |(a, b): (usize, usize)| {
        let (from, to) = (seat(a, count), seat(b, count));
        let either =
            |part: fn(&RaftMember) -> bool| part(&raft.members[a]) || part(&raft.members[b]);
        let class = match (raft.is_cut(a, b), raft.is_cut(b, a)) {
            (true, true) => "way way--cut",
            (true, false) | (false, true) => "way way--half",
            _ if either(|member| member.runs && member.role == RaftRole::Leader) => "way way--led",
            _ => "way",
        };
        // For a one-way cut, the half at the blocked sender is drawn as cut.
        let middle = Point { x: (from.x + to.x) / 2.0, y: (from.y + to.y) / 2.0 };
        let half = match (raft.is_cut(a, b), raft.is_cut(b, a)) {
            (true, false) => stroke("way way--cut", from, middle),
            (false, true) => stroke("way way--cut", to, middle),
            _ => String::new(),
        };
        stroke(class, from, to) + &half
    };
    hulls(raft) + &pairs.map(line).collect::<String>()
}

fn stroke(class: &str, from: Point, to: Point) -> String {
    let (Point { x, y }, Point { x: x2, y: y2 }) = (from, to);
    format!("<line class=\"{class}\" x1=\"{x}\" y1=\"{y}\" x2=\"{x2}\" y2=\"{y2}\"/>")
}

/// Renders a band through the members of each partition, if there is more than one.
fn hulls(raft: &RaftView) -> String {
    let (count, groups) = (raft.members.len(), raft.groups());
    let last = groups.iter().copied().max().unwrap_or(0);
    if last == 0 {
        return String::new();
    }
    let hull = |group: usize| {
        let members = (0..count).filter(|at| groups[*at] == group);
        let points = members.map(|at| seat(at, count)).map(|p| format!("{} {}", p.x, p.y));
        let points: Vec<String> = points.collect();
        // A zero-length line still shows its round caps, which covers a lone member.
        let path = format!("M{}L{}", points[0], points.join("L"));
        let close = if points.len() > 2 { "Z" } else { "" };
        format!("<path class=\"hull hull--{}\" d=\"{path}{close}\"/>", group % 4)
    };
    (0..=last).map(hull).collect()
}

/// Returns the CSS class that gives a member the shape for its role.
const fn member_class(member: &RaftMember) -> &'static str {
    match (member.runs, member.role) {
        (false, _) => "member member--stopped",
        _ if !member.belongs => "member member--stopped",
        _ if member.paused => "member member--paused",
        _ if member.is_learner => "member member--learner",
        (_, RaftRole::Leader) => "member member--leader",
        (_, RaftRole::Follower) => "member",
        (_, RaftRole::Candidate) => "member member--candidate",
        (_, RaftRole::PreCandidate) => "member member--pre-candidate",
    }
}

fn role_label(member: &RaftMember, lang: Lang) -> &'static str {
    match (member.runs, member.role) {
        _ if !member.belongs => lang.raft_removed(),
        (false, _) => lang.raft_stopped(),
        _ if member.paused => lang.raft_paused(),
        (_, RaftRole::Leader) => lang.role_leader(),
        (_, RaftRole::Follower) if member.is_learner => lang.raft_learner(),
        (_, RaftRole::Follower) => lang.role_follower(),
        (_, RaftRole::Candidate) => lang.role_candidate(),
        (_, RaftRole::PreCandidate) => lang.role_pre_candidate(),
    }
}

/// A member. A click inspects its etcd, and the context menu has that component's actions.
#[component]
fn Member(
    /// The member's index.
    at: usize,
    /// The number of members.
    members: ReadSignal<usize>,
) -> impl IntoView {
    let page = page();
    let raft = page.store.raft;
    let snapshot = distinct(move || raft.with(|raft| raft.members.get(at).cloned()));
    let drag: RwSignal<Option<Drag>> = expect_context();
    let style = move || {
        let position = position_style(seat(at, members.get()));
        match drag.get().filter(|drag| drag.at == at && drag.exceeds_click()) {
            Some(Drag { offset: (x, y), .. }) => format!("{position};translate:{x:.0}px {y:.0}px"),
            None => position,
        }
    };
    let subject = move || {
        let name = snapshot.with_untracked(|member| member.as_ref().map(|m| m.name.clone()));
        Subject::Place(Location::Part(name.unwrap_or_default(), Part::Etcd))
    };
    let on_release = move |_: web_sys::PointerEvent| {
        if let Some(drag) = drag.get_untracked().filter(|drag| drag.exceeds_click()) {
            drag.drop(page);
        }
    };
    // The click event that ends a drag must not select the member.
    let click = move |_| {
        let dragged = drag.get_untracked().is_some_and(Drag::exceeds_click);
        drag.set(None);
        if !dragged {
            page.select(subject());
        }
    };
    let class = move || snapshot.with(|member| member.as_ref().map(member_class));
    let selected = move || page.selected.get().is_some_and(|selected| selected == subject());
    let menu = move |event: web_sys::MouseEvent| {
        let name = snapshot.with_untracked(|member| member.as_ref().map(|m| m.name.to_string()));
        page.open_context_menu(&event, &subject(), &name.unwrap_or_default());
    };
    view! {
        <button
            type="button"
            id=format!("raft-member-{at}")
            class=class
            class:member--selected=selected
            style=style
            on:pointerdown=move |event| {
                if event.button() == 0 {
                    drag.set(Some(Drag::begin(at, &event)));
                }
            }
            on:pointermove=move |event| {
                if let Some(begun) = drag.get_untracked() {
                    drag.set(Some(begun.moved(&event)));
                }
            }
            on:pointerup=on_release
            on:pointercancel=move |_| drag.set(None)
            on:click=click
            on:contextmenu=menu
        >
            <Timer page=page at=at/>
            <MemberLabel at=at state=snapshot/>
        </button>
    }
}

/// A member's name, role, term and status tag.
#[component]
fn MemberLabel(
    /// The member's index.
    at: usize,
    state: ReadSignal<Option<RaftMember>>,
) -> impl IntoView {
    let page = page();
    let with = move |read: fn(&RaftMember, Lang) -> String| {
        move || {
            let lang = page.lang.get();
            state
                .with(|member| member.as_ref().map(|member| read(member, lang)).unwrap_or_default())
        }
    };
    let status = distinct(move || tag(page, at));
    let term = move || state.with(|member| member.as_ref().map_or(0, |member| member.term));
    let colour = move || format!("member__term entry--term-{}", term() % TERM_COLOURS);
    view! {
            <Show when=move || state.with(|m| m.as_ref().is_some_and(leads))>
                <span class="member__crown"><Icon name="crown"/></span>
            </Show>
            <strong class="member__name">{with(|member, _| member.name.to_string())}</strong>
            <span class="member__role">{with(|member, lang| role_label(member, lang).to_string())}</span>
            <span class=colour>
                {with(|member, lang| format!("{} {}", lang.term(), member.term))}
            </span>
            <span class="member__tag">{move || status.get()}</span>
    }
}

fn leads(member: &RaftMember) -> bool {
    member.runs && member.role == RaftRole::Leader
}

/// Maximum number of members for which there is space to show each follower's vote.
const VOTES_SHOWN_MAX: usize = 5;

/// Returns a member's status tag: its vote count, pending disk or apply work, or the vote it cast.
fn tag(page: Page, at: usize) -> Option<String> {
    let lang = page.lang.get();
    page.store.raft.with(|raft| {
        let member = raft.members.get(at)?;
        match (member.role, member.busy) {
            (RaftRole::Candidate | RaftRole::PreCandidate, _) if member.runs => {
                let yes = member.votes.iter().filter(|(_, granted)| *granted).count();
                Some(lang.raft_votes(yes, raft.quorum()))
            }
            (_, (true, _)) => Some(lang.raft_storing().to_string()),
            (_, (_, true)) => Some(lang.raft_applying().to_string()),
            (RaftRole::Follower, _) if member.runs && raft.members.len() <= VOTES_SHOWN_MAX => {
                member.vote.as_ref().map(|name| lang.raft_voted(name))
            }
            _ => None,
        }
    })
}

/// The election timer, drawn around a member. The member campaigns when the circle is complete.
#[component]
fn Timer(
    page: Page,
    /// The member's index.
    at: usize,
) -> impl IntoView {
    let timers = page.store.timers;
    let percent = distinct(move || timers.with(|timers| timers.get(at).copied().flatten()));
    let dash = move || format!("{} 100", percent.get().unwrap_or(0));
    let late = move || percent.get().is_some_and(|percent| percent >= 70);
    view! {
        <svg class="member__timer" class:member__timer--late=late viewBox="0 0 100 100" aria-hidden="true">
            <circle class="member__track" cx="50" cy="50" r="48"/>
            <circle
                class="member__passed"
                cx="50"
                cy="50"
                r="48"
                pathLength="100"
                stroke-dasharray=dash
                transform="rotate(-90 50 50)"
            />
        </svg>
    }
}

/// A message in flight.
#[component]
fn Message(
    /// The message's initial state.
    message: RaftMessage,
    /// The number of members.
    members: ReadSignal<usize>,
    /// The ring's width and height in pixels.
    size: RwSignal<(f64, f64)>,
) -> impl IntoView {
    let page = page();
    let (id, from, to) = (message.id, message.from, message.to);
    let select = move |_| page.select(Subject::Message(id));
    let (base_class, label) = (message_class(&message), message.label.to_string());
    let at = move |count: usize, (width, height): (f64, f64), fraction: f64| {
        let at = on_way((seat(from, count), seat(to, count)), member_radius(count), fraction);
        Point { x: at.x * width / RING.0, y: at.y * height / RING.1 }
    };
    if let Pose::Flies(progress) = message.pose {
        // A moving message is short-lived, so it is not reactive and is not a tab stop.
        let (count, size) = (members.get_untracked(), size.get_untracked());
        let style = flight_style(|fraction| at(count, size, fraction), progress, message.lost);
        let class = format!("{base_class} ring__message--flies");
        return view! {
            <button type="button" class=class style=style tabindex="-1" on:click=select>
                {label}
            </button>
        }
        .into_any();
    }
    let snapshot = distinct(move || {
        page.store.raft.with(|raft| {
            let message = raft.messages.iter().find(|message| message.id == id);
            message.map(|message| (message.pose, message.held))
        })
    });
    let style = move || {
        let paused_at = match snapshot.get() {
            Some((Pose::Stands(fraction), _)) => fraction,
            _ => 1.0,
        };
        point_vars("", at(members.get(), size.get(), paused_at))
    };
    let held = move || snapshot.get().is_some_and(|(_, held)| held);
    view! {
        <button type="button" class=base_class class:pill--held=held style=style on:click=select>
            {label}
        </button>
    }
    .into_any()
}

const fn message_class(message: &RaftMessage) -> &'static str {
    match (message.lost, message.kind) {
        (true, _) => "pill ring__message pill--lost",
        (_, FlightKind::Vote) => "pill ring__message pill--vote",
        _ => "pill ring__message pill--raft",
    }
}

/// Returns CSS variables for a point; `suffix` selects the end of the path.
fn point_vars(suffix: &str, Point { x, y }: Point) -> String {
    format!("--x{suffix}:{x:.1}px;--y{suffix}:{y:.1}px;")
}

/// Returns the CSS animation of a moving message, starting at `progress`. A lost message stops
/// halfway.
fn flight_style(at: impl Fn(f64) -> Point, progress: f64, lost: bool) -> String {
    let end = if lost { 0.5 } else { 1.0 };
    let total_ms = SEEN.as_secs_f64() * 1000.0;
    let times = format!(
        "animation-duration:{:.0}ms;animation-delay:-{:.0}ms",
        total_ms * end,
        total_ms * progress
    );
    point_vars("-from", at(0.0)) + &point_vars("", at(end)) + &times
}
