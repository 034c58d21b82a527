//! The close-up of a Service: its sheet, the nodes with their rules and its pods, and requests.
//!
//! The engine computes it only while it is visible, and it appears once the engine has loaded.

mod choice;
mod nodes;
mod pods;
mod requests;
mod rules;
mod service;

use leptos::prelude::*;
use smol_str::SmolStr;
use web_sys::KeyboardEvent;

use super::derived::memo;
use super::icons::Icon;
use super::keys::press;
use super::page::Centre;
use super::text::t;
use crate::context::{context, feature_context};
use orrery_i18n::{network as texts, pod_card};
use orrery_ui_model::intent::Intent;
use orrery_ui_model::keys::Area;
use orrery_view::network::{NetworkView, PathHop, RequestPath};
use orrery_view::subject::Subject;
use orrery_view::walkthrough::current_step;

pub use choice::{NetworkState, look_inside};
pub use rules::MatchedRules;

feature_context! {
    NetworkContext {
        network: NetworkState,
        editor: crate::editor::EditorState,
    }
}

/// The `id` of the button that closes the close-up.
const BACK: &str = "network-back";

#[component]
pub fn Network() -> impl IntoView {
    let cx: NetworkContext = context();
    cx.send(Intent::Network(true));
    on_cleanup(move || cx.send(Intent::Network(false)));
    choice::follow(cx);
    provide_context(Trace::new(cx));
    let expanded = RwSignal::new(None::<SmolStr>);
    let of_step = memo(move || cx.store.focus.with(|it| it.rules.clone()));
    Effect::new(move || expanded.set(Some(of_step.get()).filter(|node| !node.is_empty())));
    Effect::new(move || {
        let node = expanded.get();
        untrack(|| cx.send(Intent::Rules(node)));
    });
    // An embed that opens with the close-up has no other picture to go back to.
    let origin = cx.network.origin().or((!cx.mode.is_embed()).then_some(Centre::Map));
    let on_key = move |event: KeyboardEvent| match (event.key().as_str(), origin) {
        ("Escape", _) if expanded.with_untracked(Option::is_some) => {
            event.prevent_default();
            rules::close(expanded);
        }
        ("Escape", Some(origin)) => {
            event.prevent_default();
            choice::leave(cx, origin);
        }
        _ => press(cx.to(), Area::Bench, &event, |_| ()),
    };
    let back = move |origin: Centre| {
        let label = match origin {
            Centre::App => pod_card::BACK_TO_APP,
            _ => pod_card::BACK_TO_MAP,
        };
        let leave = move |_| choice::leave(cx, origin);
        view! {
            <button type="button" id=BACK class="button button--quiet" on:click=leave>
                <Icon name="zoom-out"/><span>{move || label[cx.lang.get()]}</span>
            </button>
        }
    };
    view! {
        <section class="network" aria-label=t(&texts::TITLE) on:keydown=on_key>
            <div class="network__main">
                <div class="network__bar">
                    <h2>{t(&texts::TITLE)}</h2>
                    <choice::ServiceChoice/>
                    <service::SendButton/>
                    {origin.map(back)}
                </div>
                <service::Service/>
                <nodes::Nodes expanded=expanded/>
                <rules::RulesPanel expanded=expanded/>
                <requests::Requests/>
            </div>
        </section>
    }
}

/// Returns a memo of `read` applied to the close-up's content.
fn network_memo<T>(
    cx: NetworkContext,
    read: impl Fn(&NetworkView) -> T + Send + Sync + 'static,
) -> Memo<T>
where
    T: PartialEq + Send + Sync + 'static,
{
    memo(move || cx.store.network.with(|view| read(view)))
}

/// How far the selected request has come.
#[derive(Clone, Copy)]
struct Trace {
    path: Memo<Option<RequestPath>>,
    /// The current step of the request's walkthrough.
    now: Memo<Option<usize>>,
}

impl Trace {
    fn new(cx: NetworkContext) -> Self {
        let now = memo(move || {
            let inspector = cx.store.inspector.get()?;
            // A lesson's step shows the whole path.
            if inspector.subject == Subject::Script {
                return Some(usize::MAX);
            }
            let cursor = cx.store.clock.with(|clock| clock.cursor());
            current_step(&inspector.walkthrough.as_ref()?.steps, cursor)
        });
        Self { path: network_memo(cx, |view| view.path.clone()), now }
    }

    /// Returns whether the trace has reached a step.
    fn is_past(self, step: Option<usize>) -> bool {
        step.zip(self.now.get()).is_some_and(|(step, now)| step <= now)
    }

    /// Returns the value of `data-hop` for a place, if the request has passed or stopped there.
    fn mark(self, hop: PathHop, is_here: impl Fn(&RequestPath) -> bool) -> Option<&'static str> {
        let path = self.path.get().filter(is_here)?;
        if path.stopped_at == Some(hop) && self.is_past(path.end) {
            return Some("stopped");
        }
        let has_passed = match hop {
            PathHop::Client => true,
            PathHop::Rules => self.is_past(path.rules),
            PathHop::Target => self.is_past(path.arrival),
        };
        has_passed.then_some("passed")
    }
}
