//! The actions that span features.

use std::time::Duration;

use leptos::prelude::*;

use super::Context;
use crate::page::{Centre, Dialog, LayoutPanel};
use crate::{close_up, inspector, learn, playback, story, toasts, url};
use orrery_protocol::host::{Change, Host, Notice};
use orrery_protocol::relay::Relay;
use orrery_ui_model::actions::MenuAction;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::js_api::{Method, Request};
use orrery_ui_model::shells::ShellInput;
use orrery_view::editor::Caret;
use orrery_view::layout::prints_answer;
use orrery_view::subject::Subject;

impl Context {
    /// Switches the center view and pushes a browser history entry.
    pub fn show_view(self, centre: Centre) {
        if self.centre.get_untracked() != centre {
            // An embed must not add to the host page's history.
            url::write(&[("view", centre.slug())], !self.mode.is_embed());
            if centre == Centre::Raft && !self.mode.is_embed() {
                self.send(Intent::PreferSandbox);
            }
        }
        if self.page.learn.is_open.get_untracked() {
            learn::show_learn(self.to(), false);
        }
        let is_selected = self.selected.with_untracked(|it| matches!(it, Some(Subject::Object(_))));
        if centre == Centre::Raft && is_selected {
            self.send(Intent::Select(None));
        }
        if centre == Centre::Raft {
            self.layout.close_details();
        }
        close_up::end_zoom(self.to());
        self.centre.set(centre);
        self.layout.panel.set(LayoutPanel::Centre);
        self.end_comparison();
    }

    /// Shows the editor and puts its cursor at `at`.
    pub fn focus_editor(self, at: Caret) {
        self.show_panel(LayoutPanel::Editor);
        // A hidden element cannot take the focus, and the panel appears only after this call.
        request_animation_frame(move || _ = self.page.editor.reveal.try_set(Some(at)));
    }

    /// Brings a panel into view. The Raft view has no editor, so it gives way to the cluster.
    pub fn show_panel(self, panel: LayoutPanel) {
        let is_raft =
            untrack(|| self.centre.get() == Centre::Raft && !self.store.mode.has_lesson());
        if panel == LayoutPanel::Editor && is_raft && !self.mode.is_embed() {
            self.show_view(Centre::Map);
        }
        if panel == LayoutPanel::Editor {
            self.layout.wants_editor.set(true);
        }
        self.layout.panel.set(panel);
    }

    /// Opens Details on the selection, or on the application if there is none.
    pub fn show_details(self) {
        let is_overview = self.selected.get_untracked().is_none_or(|it| it == Subject::Script);
        self.layout.wants_overview.set(is_overview);
        self.layout.wants_details.set(true);
        self.layout.panel.set(LayoutPanel::Inspector);
    }

    /// Runs a command of the user's in the terminal, and lets time run unless it is held.
    pub fn run_command(self, intent: Intent) {
        story::interrupt(self.to());
        let is_held = untrack(|| playback::is_held(self.to()));
        if !is_held && !self.store.playing.get_untracked() {
            self.send(Intent::Play);
        }
        let is_apply = matches!(intent, Intent::Apply { .. });
        self.send(intent);
        if is_apply && !is_held {
            story::play_first(self.to());
        }
    }

    /// Calls `then` once the engine has worked out the story that was asked for, unless that takes
    /// too long or there is none.
    pub fn after_story(self, then: Box<dyn FnOnce()>) {
        const POLL_MILLIS: u32 = 16;
        const POLLS_MAX: u32 = 600;
        leptos::task::spawn_local(async move {
            for _ in 0..POLLS_MAX {
                if self.mode.is_replaying() {
                    return then();
                }
                gloo_timers::future::TimeoutFuture::new(POLL_MILLIS).await;
            }
        });
    }

    /// Ends the branch comparison, if one is open.
    pub fn end_comparison(self) {
        if self.store.comparison.with_untracked(Option::is_some) {
            self.send(Intent::Compare(None));
        }
    }

    /// Sends an intent to the engine and applies the resulting changes.
    pub fn send(self, intent: Intent) {
        let is_own = intent.is_command() && !matches!(intent, Intent::JsApi(_));
        let is_fault = matches!(intent, Intent::Fault(_) | Intent::Raft(_));
        if self.mode.is_embed() && (is_fault || is_own && crate::embed::is_figure()) {
            crate::player::detour::begin(self.to());
        }
        let is_persisted = intent.needs_save();
        let is_reported = intent.is_command();
        if let Intent::Select(subject) = &intent {
            self.selected.set(subject.clone());
        }
        if matches!(
            intent,
            Intent::Run(_)
                | Intent::Type(_)
                | Intent::Exec(..)
                | Intent::JsApi(Request { method: Method::Run, .. })
                | Intent::Shell(_, ShellInput::Type(_) | ShellInput::Send(_))
                | Intent::Install(..)
                | Intent::Override(..)
        ) {
            // Commands must see the current contents of the editor's files.
            for (file, text) in self.page.editor.files.all() {
                self.page.engine.with_host(|host| host.send(Intent::Save { file, text }));
            }
        }
        if is_persisted {
            self.page.workspace.note_intent(&intent);
        }
        if is_reported || matches!(intent, Intent::Player(_) | Intent::Seek(_)) {
            self.page.editor.has_just_applied.set_value(matches!(intent, Intent::Apply { .. }));
        }
        // Commands can be large, and never concern the playback.
        let sent = (is_persisted && !is_reported).then(|| intent.clone());
        self.page.engine.with_host(|host| host.send(intent));
        if is_reported {
            // Store the report outside wasm right away, for the crash page.
            crate::panic::remember("report", &self.page.engine.with_host(|host| host.report()));
        }
        self.drain();
        self.wake();
        if let Some(intent) = sent {
            playback::follow(self.to(), &intent);
        }
    }

    /// Tells the engine whenever a view starts or stops to need something that is off at first.
    pub fn request_while(self, is_needed: Memo<bool>, intent: fn(bool) -> Intent) {
        Effect::new(move |was_needed: Option<bool>| {
            let is_needed = is_needed.get();
            if is_needed != was_needed.unwrap_or(false) {
                untrack(|| self.send(intent(is_needed)));
            }
            is_needed
        });
    }

    /// Changes the relay, and applies what follows from that.
    pub fn update_relay(self, update: impl FnOnce(&mut Relay)) {
        self.page.engine.with_relay(update);
        self.drain();
        self.wake();
    }

    /// Selects `subject`, and opens Details unless the picture itself tells of it.
    pub fn select(self, subject: Subject) {
        let has_details = match subject {
            _ if subject.is_story() => return story::open(self.to(), subject),
            Subject::Script => false,
            Subject::Place(_) | Subject::Message(_) => self.centre.get_untracked() != Centre::Raft,
            _ => true,
        };
        self.send(Intent::Select(Some(subject)));
        if has_details {
            self.show_details();
        }
    }

    /// Performs the action of a menu item.
    pub fn act(self, act: MenuAction) {
        match act {
            MenuAction::Send(
                intent @ (Intent::Run(_) | Intent::Install(..) | Intent::Override(..)),
            ) => {
                // The Raft view shows its client's answers itself.
                let has_terminal =
                    !self.mode.is_embed() && self.centre.get_untracked() != Centre::Raft;
                let is_question = matches!(&intent, Intent::Run(line) if prints_answer(line));
                if is_question && has_terminal
                    || self.layout.panel.get_untracked() == LayoutPanel::Activity
                {
                    self.layout.panel.set(LayoutPanel::Terminal);
                }
                self.run_command(intent);
            }
            MenuAction::Send(intent) => self.send(intent),
            MenuAction::AskImages(id, images) => {
                self.dialog.set(Some(Dialog::SetImage(id, images)))
            }
            MenuAction::AskReplicas(id, _) => inspector::show_replicas(self.to(), id),
        }
    }

    /// Reads logs or a panel. A worker responds later, which reruns the calling memo.
    pub fn query<T>(self, read: impl FnOnce(&mut dyn Host) -> T) -> T {
        self.page.engine.query_updates.track();
        let result = self.page.engine.with_host(read);
        let is_needed = self.page.engine.with_relay(|relay| relay.needs_engine());
        if self.page.engine.waits_for_worker()
            || is_needed != self.page.engine.is_needed.get_untracked()
        {
            self.wake();
        }
        result
    }

    /// Passes a current export to `then`, once a worker has responded.
    pub fn fetch(self, read: fn(&mut dyn Host) -> String, then: Box<dyn FnOnce(String)>) {
        let result = self.page.engine.with_host(read);
        if !self.page.engine.waits_for_worker() {
            return then(result);
        }
        self.drain();
        self.after_worker(Box::new(move || then(self.page.engine.with_host(read))));
    }

    /// Calls `then` once the engine has responded to everything sent so far.
    pub fn after_worker(self, then: Box<dyn FnOnce()>) {
        const POLL_INTERVAL: Duration = Duration::from_millis(10);
        if self.page.engine.waits_for_worker() {
            self.wake();
            return set_timeout(move || self.after_worker(then), POLL_INTERVAL);
        }
        then();
    }

    /// Calls `then` once the engine has replaced a recorded lesson, and responded.
    pub fn after_engine(self, then: Box<dyn FnOnce()>) {
        const POLL_INTERVAL: Duration = Duration::from_millis(50);
        if self.mode.is_embed() && self.page.engine.shows_recording.get_untracked() {
            self.update_relay(Relay::request_engine);
            return set_timeout(move || self.after_engine(then), POLL_INTERVAL);
        }
        self.after_worker(then);
    }

    /// Calls `then` once the engine has responded to everything sent so far, even if it must load.
    pub fn after_response(self, then: Box<dyn FnOnce()>) {
        match self.page.engine.has_left_recording.get_untracked() {
            true => self.after_engine(then),
            false => self.after_worker(then),
        }
    }

    /// Applies all pending changes from the engine.
    pub fn drain(self) {
        for change in self.page.engine.with_host(|host| host.changes()) {
            match self.store.apply(change) {
                // `editor::vi` opens the file that a program waits for.
                Some(Change::Open(file))
                    if self.store.editing.with_untracked(|it| it.as_ref() == Some(&file)) => {}
                Some(Change::Open(file)) => self
                    .page
                    .workspace
                    .follow_files(|| self.page.editor.files.open(file.name, file.text)),
                Some(Change::Edited(file)) => {
                    crate::player::offer_replaced_file(self.to(), &file);
                    self.page.editor.files.set_given(&file.name, &file.text);
                    self.page
                        .workspace
                        .follow_files(|| self.page.editor.files.put(file.name, file.text))
                }
                Some(Change::Draft(draft)) => crate::teaching::open_draft(self.to(), draft),
                Some(Change::Notice(notice)) => {
                    if matches!(notice, Notice::Replayed(..)) {
                        self.page.workspace.note_edit();
                    }
                    toasts::notify(self, notice);
                }
                Some(Change::Opened(opened)) => {
                    self.page.detour.end();
                    self.page.workspace.opened.set(Some(opened));
                }
                _ => {}
            }
        }
        self.page.engine.publish();
        let shown = self.store.inspector.with_untracked(|inspector| {
            inspector.as_ref().map(|inspector| inspector.subject.clone())
        });
        // The engine may not have received the latest selection yet.
        if shown.is_some()
            && !self.page.engine.waits_for_worker()
            && !self.page.engine.has_left_recording.get_untracked()
            && shown != self.selected.get_untracked()
        {
            self.selected.set(shown);
        }
    }

    /// Runs the frame loop until the engine is idle.
    pub fn wake(self) {
        crate::frame::wake(self.to());
    }
}
