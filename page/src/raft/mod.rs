//! The Raft sandbox: members on a ring with their messages and timers, and their logs below.
//!
//! The engine computes it only while it is visible.

mod actions;
mod logs;
mod member;
mod notes;
mod partitions;
mod ring;
mod settings;
mod story;
mod toolbar;
mod writes;

use leptos::prelude::*;

use super::derived::distinct;
use super::dom;
use super::keys::press;
use super::page::page;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::keys::Area;

#[component]
pub fn RaftSandbox() -> impl IntoView {
    let page = page();
    page.send(Intent::Bench(true));
    on_cleanup(move || page.send(Intent::Bench(false)));
    let raft = page.store.raft;
    let style = distinct(move || {
        raft.with(|raft| format!("--members:{};--name:{}", raft.members.len(), raft.name_chars()))
    });
    let in_walkthrough = distinct(move || page.store.has_lesson());
    let unfolded = RwSignal::new(None::<&'static str>);
    let on_key =
        move |event: web_sys::KeyboardEvent| match (event.key().as_str(), unfolded.get_untracked())
        {
            ("Escape", Some(section)) => {
                event.prevent_default();
                unfolded.set(None);
                dom::focus(&format!("raft-{section}"));
            }
            _ => press(page, Area::Bench, &event, |_| ()),
        };
    view! {
        <section
            class="raft"
            class:raft--lesson=in_walkthrough
            data-unfolded=unfolded
            style=style
            on:keydown=on_key
        >
            <div class="raft__main">
                <div class="raft__tools">
                    <toolbar::Toolbar unfolded=unfolded/>
                    <toolbar::Lessons unfolded=unfolded/>
                    <settings::Settings/>
                </div>
                <ring::Ring/>
                <actions::Actions/>
                <story::LastWrite/>
                <logs::Logs/>
                <div class="raft__notes" tabindex="0">
                    <notes::EtcdOutput/>
                    <notes::Invariants/>
                </div>
            </div>
        </section>
    }
}
