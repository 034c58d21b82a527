//! The Raft sandbox: members on a ring with their messages and timers, and their logs below.
//!
//! The engine computes it only while it is visible.

mod dials;
mod groups;
mod hands;
mod head;
mod logs;
mod notes;
mod ring;

use leptos::prelude::*;

use super::keys::press;
use super::page::page;
use orrery_view::intent::Intent;
use orrery_view::keys::Area;

#[component]
pub fn RaftBench() -> impl IntoView {
    let page = page();
    page.send(Intent::Bench(true));
    on_cleanup(move || page.send(Intent::Bench(false)));
    view! {
        <section
            class="raft"
            on:keydown=move |event| press(page, Area::Bench, &event, |_| ())
        >
            <head::Head/>
            <head::Lessons/>
            <ring::Ring/>
            <hands::Hands/>
            <logs::Logs/>
            <dials::Dials/>
            <RaftNotes/>
        </section>
    }
}

/// The safety invariants and etcd's log output. On wide screens they appear in the inspector while
/// nothing is selected, instead of below the Raft logs.
#[component]
pub fn RaftNotes() -> impl IntoView {
    view! {
        <div class="raft__notes">
            <notes::Lamps/>
            <notes::Sayings/>
        </div>
    }
}
