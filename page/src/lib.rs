//! The page: the only crate that uses Leptos.
//!
//! Invariant: nothing here computes. Components place what `view` worked out, send an `Intent`
//! when a person does something, and read signals that [`board`] keeps, one for each object, so
//! that a change of one pod touches one pod's element.
//!
//! - `page`: what the page itself remembers, handed to every component as a context.
//! - `engine`: loads the engine, a second WebAssembly module.
//! - `desk`: saves and restores the user's work; `embed`: the page inside another; `share`: links.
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

use leptos::mount::{UnmountHandle, mount_to};
use leptos::prelude::*;
use leptos::tachys::view::Mountable;
use leptos::task::spawn_local_scoped_with_cancellation;
use web_sys::HtmlElement;

use orrery_view::intent::Intent;
use orrery_view::library::Library;
use orrery_view::raft::Troupe;
use orrery_view::remote::DEFAULT_SEED;

use page::Page;

/// Waits for the examples, then mounts the page in the document's body for good.
pub async fn start() {
    let examples = engine::examples().await;
    if let Some(body) = document().body() {
        mount_with(body, examples).forget();
    }
}

/// Mounts the page, without examples, in an element of the document.
pub fn mount(home: HtmlElement) -> UnmountHandle<impl Mountable> {
    mount_with(home, None)
}

fn mount_with(home: HtmlElement, examples: Option<String>) -> UnmountHandle<impl Mountable> {
    panic::install();
    mount_to(home, move || view! { <App examples=examples/> })
}

/// The page with the cluster that the address asks for.
#[component]
fn App(examples: Option<String>) -> impl IntoView {
    let address = url::read();
    let seed = address.seed.unwrap_or(DEFAULT_SEED);
    let library = examples.as_deref().map_or(Ok(Library::default()), Library::parse);
    let page = Page::new(&address, seed, library.clone().unwrap_or_default());
    provide_context(page);
    if let Err(error) = library {
        page.offer(&error, None);
    }
    let document = url::document();
    let is_first_cluster = document.is_none()
        && (seed, address.masters, address.members) == (DEFAULT_SEED, None, None);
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
    spawn_local_scoped_with_cancellation(connect(page, seed, examples.unwrap_or_default()));
    if page.embed {
        // The shell stays until there is something to show in its place.
        return view! {
            {move || page.desk.get().map(embed::embed)}
            <widgets::toast::Toasts/>
        }
        .into_any();
    }
    if is_first_cluster {
        spawn_local_scoped_with_cancellation(async move {
            engine::preview().await.into_iter().for_each(|picture| page.show_preview(picture));
        });
    }
    dom::remove("shell");
    view! { <layout::Layout/> }.into_any()
}

/// Connects the engine once it has downloaded.
async fn connect(page: Page, seed: u64, examples: String) {
    let Some(remote) = engine::start(seed, examples).await else { return };
    // Before any command runs, so that `kubectl explain` never prints an empty description.
    if let Some(descriptions) = engine::descriptions().await {
        remote.describe(descriptions);
    }
    bench::start(page, remote.clone());
    desk::start(page);
    page.connect(Box::new(remote));
}
