//! The close-up of a Service: its sheet, the nodes with their rules and its pods, and requests.
//!
//! The engine computes it only while it is visible, and it appears once the engine has loaded.

mod choice;
mod picture;
mod requests;
mod rules;
mod service;

use leptos::prelude::*;
use smol_str::SmolStr;
use web_sys::KeyboardEvent;

use super::close_up::frame::{Header, back_button, header, sentence};
use super::derived::memo;
use super::keys::press;
use super::page::Centre;
use super::text::t;
use crate::context::{context, feature_context};
use orrery_i18n::{network as texts, pod_card};
use orrery_ui_model::intent::Intent;
use orrery_ui_model::keys::Area;
use orrery_view::network::NetworkView;

pub use choice::{NetworkState, look_inside};
pub use rules::{MatchedRules, button_id as rules_button};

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
        let leave = Callback::new(move |_| choice::leave(cx, origin));
        back_button(BACK, Signal::derive(move || label[cx.lang.get()]), leave)
    };
    let head = Header {
        symbol: Signal::stored("kube-proxy"),
        title: Signal::derive(move || texts::TITLE[cx.lang.get()].to_owned()),
        tools: view! { <choice::ServiceChoice/><service::SendButton/> }.into_any(),
        back: origin.map(back).into_any(),
    };
    let words = network_memo(cx, move |view| {
        orrery_ui_model::close_up::service::sentence(view, cx.lang.get())
    });
    view! {
        <section class="inside network" aria-label=t(&texts::TITLE) on:keydown=on_key>
            {header(cx.to(), head)}
            <div class="network__main">
                <service::Service/>
                {picture::picture(cx, expanded)}
                <rules::RulesPanel expanded=expanded/>
                <requests::Requests/>
            </div>
            {sentence(words)}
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
