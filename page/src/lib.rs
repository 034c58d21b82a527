//! The page: the only room with Leptos and the browser.
//!
//! Invariant: nothing here computes. Components place what `view` worked out, send an `Intent`
//! when a person does something, and read signals that [`board`] keeps, one for each object, so
//! that a change of one pod touches one pod's element.
//!
//! - `page`: what the page itself remembers, handed to every component as a context.
//! - `engine`: the cluster, which is loaded after the page.
//! - `desk`: what keeps a person's work, loaded with the engine. So are `embed`, the page within
//!   another, and `share`, what is handed on.
//! - `board`: changes of the engine into signals, `steady` what is read of those that change with
//!   every frame; `frame`: the clock that drives the engine.
//! - `widgets`: the building blocks; `icons`: the symbols; `text`: words and sentences.
//! - one folder for each panel, with a style sheet of the same name in `style/`.

mod bench;
mod board;
mod centre;
mod compare;
mod console;
mod desk;
mod dialogs;
mod dom;
mod editor;
mod embed;
mod engine;
mod frame;
mod hands;
mod header;
mod icons;
mod inspector;
mod keys;
mod keystrokes;
mod layout;
mod live;
mod network;
mod objects;
mod page;
mod panic;
mod portable;
mod raft;
mod share;
mod sheet;
mod stage;
mod steady;
mod telling;
mod text;
mod timebar;
mod url;
mod widgets;

use std::time::Duration;

use leptos::mount::{UnmountHandle, mount_to};
use leptos::prelude::*;
use leptos::tachys::view::Mountable;
use web_sys::HtmlElement;

use orrery::view::host::Notice;
use orrery::view::intent::Intent;
use orrery::view::raft::Troupe;

/// The seed of the cluster that the page starts with.
const SEED: u64 = 7;
/// How long until an engine that did not come is asked for again.
const RETRY: Duration = Duration::from_secs(5);

/// Puts the page into an element of the document, in place of the shell that was shown first.
pub fn mount(home: HtmlElement) -> UnmountHandle<impl Mountable> {
    panic::install();
    mount_to(home, App)
}

/// The page with a cluster of its own, as the address asks for.
#[component]
fn App() -> impl IntoView {
    let address = url::read();
    let seed = address.seed.unwrap_or(SEED);
    let page = page::Page::new(&address, seed);
    provide_context(page);
    let document = url::document();
    if document.is_some() {
        // It brings its own files.
        page.files.clear(false);
    }
    // A whole cluster needs nothing else, but a manifest may want masters.
    if document.is_none_or(|document| document.contains('=')) {
        if let Some(masters) = address.masters {
            page.send(Intent::Masters(masters));
        }
        if let Some(members) = address.members {
            page.send(Intent::Troupe(Troupe::Alone(members)));
        }
    }
    leptos::task::spawn_local_scoped_with_cancellation(connect(page, seed));
    if page.embed {
        // The shell stays until there is something to show in its place.
        return view! {
            {move || page.later.get().map(|later| (later.embed)(later.desk))}
            <widgets::toast::Toasts/>
        }
        .into_any();
    }
    dom::remove("shell");
    view! { <layout::Layout/> }.into_any()
}

/// Brings the engine behind the page, however often that must be tried.
async fn connect(page: page::Page, seed: u64) {
    let engine = loop {
        match engine::load(seed, bench::METER).await {
            Ok(engine) => break engine,
            Err(engine::Missing) => wait_for_engine(page).await,
        }
    };
    let mut host = Some(engine.host);
    if !page.embed && url::document().is_none() && !bench::is_asked() {
        // What is left of the engine comes while a cluster comes up.
        host.take().into_iter().for_each(|host| page.connect(host));
    }
    while engine::complete().await.is_err() {
        wait_for_engine(page).await;
    }
    bench::start(page, engine.measure);
    (engine.desk)(page);
    host.into_iter().for_each(|host| page.connect(host));
    page.complete();
    // Last of all, for it is needed only when somebody asks for it.
    dom::load("read", "./lazy/descriptions.txt", move |text| {
        (engine.describe)(text.as_string().unwrap_or_default());
    });
}

/// Says that the engine did not come, and lets some time pass.
async fn wait_for_engine(page: page::Page) {
    let said = page.lang.get_untracked().engine_missing();
    page.notify(Notice::Text(said.into()));
    gloo_timers::future::sleep(RETRY).await;
}
