//! The header of a host's card: its name, its power state and its Node's condition.

use leptos::prelude::*;
use smol_str::SmolStr;

use crate::icons::Icon;
use crate::page::page;
use crate::text::StateIcon;
use orrery_view::node::{NodeCondition, Power};
use orrery_view::stage::Rect;
use orrery_view::stage::label::{LETTER_PX, host_name};
use orrery_view::stage::roving::MapKey;
use orrery_view::subject::Subject;

use super::more::MoreButton;
use super::scene::tab_stop;

/// What a header shows beside the name.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct HostState {
    /// The machine's actual state.
    pub power: Power,
    /// The Node's condition as the cluster sees it; `None` to omit it.
    pub condition: Option<NodeCondition>,
    pub cordoned: bool,
}

#[component]
pub fn Header(
    name: SmolStr,
    state: Memo<HostState>,
    /// The card's bounds.
    card: Memo<Rect>,
) -> impl IntoView {
    let page = page();
    let (key, subject) = (MapKey::Host(name.clone()), Subject::node(&name));
    let (focus, selected) = (key.clone(), subject.clone());
    let (full, id) = (name.to_string(), format!("more-{name}"));
    let status = move || {
        let (HostState { power, condition, cordoned }, lang) = (state.get(), page.lang.get());
        let power = match power {
            Power::On => None,
            Power::Off => Some(("badge badge--off", lang.power_off_short())),
            Power::Starting => Some(("badge", lang.power_starting())),
        };
        view! {
            {power.map(|(class, label)| view! {
                <span class=class data-tip=label><Icon name="power"/>{label}</span>
            })}
            {cordoned.then(|| view! {
                <span class="badge" data-tip="SchedulingDisabled"><Icon name="forbid"/></span>
            })}
            {condition.map(|condition| view! {
                <span class="card__state">
                    <StateIcon state=Signal::stored(condition.display_state())/>
                    <span class="card__word">{condition.label()}</span>
                </span>
            })}
        }
    };
    view! {
        <button
            type="button"
            id=key.dom_id()
            class="card__head"
            tabindex=tab_stop(page, key)
            data-tip=full.clone()
            on:focus=move |_| page.map_focus.set(Some(focus.clone()))
            on:click=move |_| page.select(selected.clone())
        >
            <span class="card__name">{move || host_name(&name, card.get().w - 12.0, LETTER_PX)}</span>
            {status}
        </button>
        <MoreButton subject=subject name=full id=id class="card__more"/>
    }
}
