//! A wire of the map, with the message that is on it.

use leptos::prelude::*;

use super::MapContext;
use super::scene::Scene;
use crate::derived::memo;
use crate::dom;
use crate::icons::Icon;
use orrery_i18n::raft;
use orrery_view::flight::{Flight, FlightKind};
use orrery_view::map::wire::Wire;
use orrery_view::subject::Subject;

/// Renders a wire that lights up while its caller is active or it carries a message.
pub(super) fn wire(
    cx: MapContext,
    scene: Scene,
    wire: Wire,
    slug: &'static str,
    is_active: Memo<bool>,
) -> AnyView {
    let message = memo(move || {
        scene.messages.with(|all| {
            let mut own = all.iter().filter(|it| it.0 == wire);
            Some((own.next()?.1.clone(), own.next().is_some()))
        })
    });
    let is_lit = memo(move || is_active.get() || message.with(Option::is_some));
    let pill = move || message.get().map(|(first, has_more)| pill(cx, first, has_more));
    view! {
        {line(slug, is_lit)}
        <span class=format!("map__message map__message--{slug}")>{pill}</span>
    }
    .into_any()
}

/// Renders a line with an arrowhead, which the stylesheet places by its `slug`.
pub(super) fn line(slug: &'static str, is_lit: Memo<bool>) -> AnyView {
    view! {
        <span class=move || dom::classes("map__wire", &[(slug, true), ("lit", is_lit.get())])>
            <svg viewBox="0 0 10 10" aria-hidden="true"><path d="M9 5L1 1v8z"></path></svg>
        </span>
    }
    .into_any()
}

/// Renders the first message of a wire. `has_more` tells of messages between other ends.
fn pill(cx: MapContext, flight: Flight, has_more: bool) -> AnyView {
    let label: String = match flight.kind {
        FlightKind::Raft | FlightKind::Vote if !flight.label.contains('+') => {
            raft::label(&flight.label, cx.lang.get())
        }
        _ => flight.label.to_string(),
    };
    let name = format!("{label}: {} → {}", flight.from.label(), flight.to.label());
    let modifiers = [
        ("vote", flight.kind == FlightKind::Vote),
        ("response", flight.kind == FlightKind::Response),
        ("lost", flight.lost),
    ];
    let id = flight.id;
    view! {
        <button
            type="button"
            class=dom::classes("map__pill", &modifiers)
            tabindex="-1"
            aria-label=name.clone()
            data-tip=name
            on:click=move |_| cx.select(Subject::Message(id))
        >
            {(flight.kind == FlightKind::Response).then(|| view! { <Icon name="return"/> })}
            {label}
            {has_more.then_some(" …")}
        </button>
    }
    .into_any()
}
