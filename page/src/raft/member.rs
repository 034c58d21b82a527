//! A member on the Raft ring: its name, role, term and election timer.

use leptos::prelude::*;

use super::RaftContext;
use crate::actions::open_context_menu;
use crate::context::context;
use crate::derived::distinct;
use crate::icons::Icon;
use crate::text::Message;
use orrery_i18n::{Lang, cluster, raft, raft_labels as labels, roles};
use orrery_view::geometry::Point;
use orrery_view::node::RaftRole;
use orrery_view::raft::{RaftMember, RaftView, RingLayout, Side};
use orrery_view::subject::{Location, Part, Subject};

use super::logs::TERM_COLOURS;
use super::partitions::Drag;

/// Returns the CSS class that gives a member the shape for its role, and the name of that role.
fn role(member: &RaftMember) -> (&'static str, Message) {
    match member.role {
        _ if !member.belongs => ("member member--stopped", &raft::REMOVED),
        _ if !member.runs => ("member member--stopped member--down", &raft::STOPPED),
        _ if member.paused => ("member member--paused", &raft::PAUSED),
        _ if member.is_learner => ("member member--learner", &raft::LEARNER),
        RaftRole::Leader => ("member member--leader", &cluster::ROLE_LEADER),
        RaftRole::Follower => ("member", &cluster::ROLE_FOLLOWER),
        RaftRole::Candidate => ("member member--candidate", &cluster::ROLE_CANDIDATE),
        RaftRole::PreCandidate => ("member member--pre-candidate", &cluster::ROLE_PRE_CANDIDATE),
    }
}

/// Returns the CSS that places a member at its seat, or where it has been dragged.
fn position_style(Point { x, y }: Point, drag: Option<Drag>) -> String {
    let position = format!("left:{x}px;top:{y}px");
    match drag.filter(|drag| drag.exceeds_click()) {
        Some(Drag { offset: (x, y), .. }) => format!("{position};translate:{x:.0}px {y:.0}px"),
        None => position,
    }
}

/// A member. A click selects it, and the context menu has its etcd's actions.
#[component]
pub fn Member(
    /// The member's index.
    at: usize,
    layout: Memo<RingLayout>,
) -> impl IntoView {
    let cx: RaftContext = context();
    let raft = cx.store.raft;
    let snapshot =
        distinct(move || raft.with(|raft| raft.members.get(at).cloned().unwrap_or_default()));
    let drag: RwSignal<Option<Drag>> = expect_context();
    let style = move || {
        position_style(layout.with(|layout| layout.seat(at)), drag.get().filter(|it| it.at == at))
    };
    let name = move || snapshot.with_untracked(|member| member.name.clone());
    let subject = move || Subject::Place(Location::Part(name(), Part::Etcd));
    let on_release = move |_: web_sys::PointerEvent| {
        if let Some(drag) = drag.get_untracked().filter(|drag| drag.exceeds_click()) {
            layout.with_untracked(|layout| drag.drop(cx, layout));
        }
    };
    // The click event that ends a drag must not select the member.
    let click = move |_| {
        let dragged = drag.get_untracked().is_some_and(Drag::exceeds_click);
        drag.set(None);
        if !dragged {
            cx.select(subject());
        }
    };
    let class = move || snapshot.with(|member| role(member).0);
    let selected = move || cx.selected.get().is_some_and(|selected| selected == subject());
    // The member at which the last step ended: a message's receiver, or a timer's owner.
    let acts = move || {
        let last = cx.store.step.with(|step| step.parts.last().cloned());
        last.is_some_and(|location| Subject::Place(location) == subject())
    };
    let menu =
        move |event: web_sys::MouseEvent| open_context_menu(*cx, &event, &subject(), &name());
    view! {
        <button
            type="button"
            id=format!("raft-member-{at}")
            class=class
            data-selected=selected
            data-acts=acts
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
            <Timer cx=cx at=at/>
            <MemberLabel at=at state=snapshot/>
        </button>
    }
}

/// A member's name, role, term and status tag.
#[component]
fn MemberLabel(
    /// The member's index.
    at: usize,
    state: ReadSignal<RaftMember>,
) -> impl IntoView {
    let cx: RaftContext = context();
    let was_candidate = Memo::new(move |before: Option<&bool>| {
        state.with(|it| it.role == RaftRole::Candidate) || before == Some(&true)
    });
    let ballots = distinct(move || {
        // Without the logs, an election that was watched is the subject, so its result stays.
        let keeps_result = was_candidate.get() && !super::has_logs(cx);
        cx.store.raft.with(|raft| ballots(raft, at, keeps_result))
    });
    let status = distinct(move || tag(cx, at, ballots.get().map(|(cast, _)| cast)));
    let ballot = |is_cast: bool| {
        view! { <i class="member__ballot" class:member__ballot--cast=is_cast></i> }
    };
    let boxes = move || {
        let (cast, voters) = ballots.get()?;
        Some((0..voters).map(|index| ballot(index < cast)).collect_view())
    };
    let side = distinct(move || cx.store.raft.with(|raft| raft.sides().get(at).copied()));
    let side = move || side.get().map(|side| side_label(side, cx.lang.get()));
    let is_manual =
        distinct(move || cx.store.raft.with(|it| it.manual.as_ref().is_some_and(|it| it.at == at)));
    let term = move || state.with(|member| member.term);
    let colour = move || format!("member__term entry--term-{}", term() % TERM_COLOURS);
    view! {
        <Show when=move || state.with(leads)>
            <span class="member__crown"><Icon name="crown"/></span>
        </Show>
        <Show when=move || state.with(|it| !it.runs && it.belongs)>
            <span class="member__cross"><Icon name="close"/></span>
        </Show>
        {move || is_manual.get().then(|| view! { <b class="member__you">{roles::YOU[cx.lang.get()]}</b> })}
        <strong class="member__name">{move || state.with(|it| it.name.to_string())}</strong>
        <span class="member__role">{move || state.with(role).1[cx.lang.get()]}</span>
        <span class=colour>{move || format!("{} {}", cluster::TERM[cx.lang.get()], term())}</span>
        {side}
        <span class="member__tag">{boxes}{move || status.get()}</span>
    }
}

fn side_label(side: Side, lang: Lang) -> AnyView {
    let texts = match side {
        Side::Majority => labels::MAJORITY,
        Side::Minority => labels::MINORITY,
        Side::NoMajority => labels::NO_MAJORITY,
    };
    view! { <span class="member__side" data-side=side.slug()>{texts[lang]}</span> }.into_any()
}

/// Returns whether a member is a running leader.
pub fn leads(member: &RaftMember) -> bool {
    member.runs && member.role == RaftRole::Leader
}

/// Maximum number of members for which there is space to show each follower's vote.
const VOTES_SHOWN_MAX: usize = 5;

/// Returns the votes that a member has and the number of voters, if it shows them.
fn ballots(raft: &RaftView, at: usize, keeps_result: bool) -> Option<(usize, usize)> {
    let member = raft.members.get(at).filter(|it| it.runs)?;
    let cast = match member.role {
        RaftRole::Candidate | RaftRole::PreCandidate => {
            member.votes.iter().filter(|(_, granted)| *granted).count()
        }
        // A candidate stops counting at the vote that makes a majority.
        RaftRole::Leader if keeps_result => raft.quorum(),
        _ => return None,
    };
    Some((cast, raft.voters))
}

/// Returns a member's status tag: its vote count, pending disk or apply work, or the vote it cast.
fn tag(cx: RaftContext, at: usize, votes: Option<usize>) -> Option<String> {
    let lang = cx.lang.get();
    let has_logs = super::has_logs(cx);
    cx.store.raft.with(|raft| {
        let member = raft.members.get(at)?;
        if let Some(cast) = votes {
            if leads(member) {
                return Some(raft::won_with(cast, raft.voters).text(lang));
            }
            let kind = if member.role == RaftRole::PreCandidate { "PreVote · " } else { "" };
            return Some(kind.to_owned() + &raft::votes(cast, raft.quorum()).text(lang));
        }
        let is_settled = |it: &RaftMember| leads(it) && it.log.committed == it.log.last;
        match (member.role, member.busy) {
            // Without the logs, only an election is the subject, until its winner has committed.
            _ if !has_logs && raft.members.iter().any(is_settled) => None,
            (_, (true, _)) => Some(raft::STORING[lang].to_string()),
            (_, (_, true)) => Some(raft::APPLYING[lang].to_string()),
            (RaftRole::Follower, _) if member.runs && raft.members.len() <= VOTES_SHOWN_MAX => {
                member.vote.as_ref().map(|name| raft::voted(name).plain(lang))
            }
            _ => None,
        }
    })
}

/// The election timer, drawn around a member. The member campaigns when nothing is left of it.
#[component]
fn Timer(
    cx: RaftContext,
    /// The member's index.
    at: usize,
) -> impl IntoView {
    let timers = cx.store.timers;
    let percent = distinct(move || timers.with(|timers| timers.get(at).copied().flatten()));
    let dash = move || format!("{} 100", 100 - percent.get().unwrap_or(0));
    let is_full = distinct(move || percent.get().is_none_or(|percent| percent == 0));
    let late = move || percent.get().is_some_and(|percent| percent >= 70);
    // In real time, nobody could read it.
    let share = distinct(move || {
        let percent = percent.get().filter(|_| !cx.raft.is_real_time.get())?;
        Some(format!("{}%", 100 - percent))
    });
    view! {
        <span class="member__share" class:member__share--late=late aria-hidden="true">{move || share.get()}</span>
        <svg class="member__timer" class:member__timer--late=late class:member__timer--full=is_full aria-hidden="true">
            <rect class="member__track" width="100%" height="100%" rx="50%"/>
            <rect
                class="member__left"
                width="100%"
                height="100%"
                rx="50%"
                pathLength="100"
                stroke-dasharray=dash
            />
        </svg>
    }
}
