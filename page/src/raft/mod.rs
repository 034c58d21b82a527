//! The Raft sandbox: members on a ring with their messages and timers, and their logs below.
//!
//! The engine computes it only while it is visible.

mod actions;
mod logs;
mod notes;
mod partitions;
mod ring;
mod settings;
mod toolbar;

use leptos::prelude::*;

use super::keys::press;
use super::page::page;
use orrery_view::intent::Intent;
use orrery_view::keys::Area;

#[component]
pub fn RaftSandbox() -> impl IntoView {
    let page = page();
    page.send(Intent::Bench(true));
    on_cleanup(move || page.send(Intent::Bench(false)));
    view! {
        <section
            class="raft"
            on:keydown=move |event| press(page, Area::Bench, &event, |_| ())
        >
            <toolbar::Toolbar/>
            <toolbar::Lessons/>
            <ring::Ring/>
            <actions::Actions/>
            <logs::Logs/>
            <settings::Settings/>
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
            <notes::Invariants/>
            <notes::EtcdOutput/>
        </div>
    }
}
