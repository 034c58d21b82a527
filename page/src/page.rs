//! `Page`: the engine's handle, the settings and the state of each feature. Its methods are the
//! actions that span features.

use std::time::Duration;

use leptos::prelude::*;
use smol_str::SmolStr;

use orrery_i18n::Lang;
use orrery_protocol::host::{Change, Host, Notice};
use orrery_protocol::relay::Relay;
use orrery_ui_model::actions::MenuAction;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::js_api::{Method, Request};
use orrery_ui_model::shells::ShellInput;
use orrery_view::editor::Caret;
use orrery_view::layout::prints_answer;
use orrery_view::library::Library;
use orrery_view::subject::{ObjectId, Subject};

use crate::engine::Engine;
use crate::store::{ModeSignal, ViewStore};
use crate::url::{self, UrlParams};
use crate::{appearance, close_up, inspector, layout, learn, playback, story, stress, toasts};
use orrery_ui_model::mode::Frame;

/// The view shown in the center of the page.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Centre {
    /// The parts of the application, and their calls.
    App,
    /// Pods on their nodes.
    #[default]
    Map,
    /// The close-up of a Service, which has no tab.
    Network,
    /// Objects by owner.
    Objects,
    /// The etcd members.
    Raft,
}

impl Centre {
    /// All views.
    pub const ALL: [Self; 5] = [Self::App, Self::Map, Self::Network, Self::Raft, Self::Objects];

    /// Returns the value of the `view` query parameter; `None` for the default view.
    pub const fn slug(self) -> Option<&'static str> {
        match self {
            Self::App => Some("app"),
            Self::Map => None,
            Self::Network => Some("network"),
            Self::Objects => Some("objects"),
            Self::Raft => Some("raft"),
        }
    }
}

/// A panel of the page.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LayoutPanel {
    /// The cluster view.
    Centre,
    Editor,
    Terminal,
    Activity,
    Inspector,
}

impl LayoutPanel {
    /// Returns the value of `data-panel`.
    pub const fn slug(self) -> &'static str {
        match self {
            Self::Centre => "centre",
            Self::Editor => "editor",
            Self::Terminal => "terminal",
            Self::Activity => "record",
            Self::Inspector => "inspector",
        }
    }
}

/// A modal dialog.
#[derive(Clone, PartialEq, Eq)]
pub enum Dialog {
    /// Keyboard help.
    Help,
    NewCluster,
    /// The sessions on this device.
    Recent,
    /// Export and import.
    ExportImport,
    /// The stress test of a file.
    Stress,
    /// Sharing as a link, an embed or an image.
    Share,
    /// The goals of the draft in the editor.
    Goals,
    /// The check of the lesson in the editor.
    CheckLesson,
    /// Handing the open lesson in.
    HandIn,
    /// The table of hand-ins.
    Grades,
    /// Packing lessons for a learning platform.
    Scorm,
    /// Setting a workload's images, with the name and the present image of each container.
    SetImage(ObjectId, Vec<(SmolStr, SmolStr)>),
}

/// The context shared by all components. It holds only handles, so it is cheap to copy.
#[derive(Clone, Copy)]
pub struct Page {
    pub engine: Engine,
    /// The signals fed by the engine.
    pub store: ViewStore,
    /// The selection, which a worker confirms later.
    pub selected: RwSignal<Option<Subject>>,

    pub mode: ModeSignal,
    pub lang: RwSignal<Lang>,
    /// Whether the theme is dark.
    pub dark: RwSignal<bool>,
    /// Whether single-character shortcuts are enabled.
    pub single_keys: RwSignal<bool>,

    pub app: crate::app::AppState,
    pub centre: RwSignal<Centre>,
    pub close_up: close_up::CloseUpState,
    pub dialog: RwSignal<Option<Dialog>>,
    pub editor: crate::editor::EditorState,
    pub inspector: inspector::InspectorState,
    pub layout: layout::LayoutState,
    pub learn: learn::LearnState,
    pub map: crate::map::MapState,
    pub menu: crate::widgets::menu::MenuState,
    pub network: crate::network::NetworkState,
    pub playback: playback::Playback,
    pub raft: crate::raft::RaftState,
    pub sessions: crate::storage::SessionStore,
    pub story: story::StoryState,
    pub stress: stress::Stress,
    pub teaching: crate::teaching::Grades,
    pub timebar: crate::timebar::TimeBarState,
    pub toasts: toasts::ToastState,
    pub workspace: crate::workspace::WorkspaceState,
}

/// Returns the `Page` context.
pub fn page() -> Page {
    expect_context()
}

impl Page {
    /// Creates a page configured by `params`, waiting for an engine with this seed.
    pub fn new(params: &UrlParams, seed: u64, library: Library) -> Self {
        let store = ViewStore::new(if params.embed { Frame::Embed } else { Frame::Page });
        let lang = RwSignal::new(params.lang);
        let toasts = toasts::ToastState::new(lang);
        let page = Self {
            engine: Engine::new(Relay::with_library(seed, &library)),
            store,
            selected: RwSignal::new(None),
            mode: store.mode,
            lang,
            dark: RwSignal::new(params.dark),
            single_keys: RwSignal::new(true),
            app: Default::default(),
            centre: RwSignal::new(params.centre),
            close_up: Default::default(),
            dialog: Default::default(),
            editor: Default::default(),
            inspector: Default::default(),
            layout: layout::LayoutState::new(params),
            learn: learn::LearnState::new(params, store.examples, lang, toasts),
            map: Default::default(),
            menu: Default::default(),
            network: Default::default(),
            playback: playback::Playback::restore(params.embed),
            raft: Default::default(),
            sessions: Default::default(),
            story: Default::default(),
            stress: stress::Stress::new(),
            teaching: Default::default(),
            timebar: Default::default(),
            toasts,
            workspace: Default::default(),
        };
        page.editor.first_file.set_value(library.first());
        appearance::sync_url(page);
        appearance::follow_color_scheme(page.dark);
        page.drain();
        page
    }

    /// Switches the center view and pushes a browser history entry.
    pub fn show_view(self, centre: Centre) {
        if self.centre.get_untracked() != centre {
            // An embed must not add to the host page's history.
            url::write(&[("view", centre.slug())], !self.mode.is_embed());
            if centre == Centre::Raft && !self.mode.is_embed() {
                self.send(Intent::PreferSandbox);
            }
        }
        if self.learn.is_open.get_untracked() {
            learn::show_learn(self, false);
        }
        let is_selected = self.selected.with_untracked(|it| matches!(it, Some(Subject::Object(_))));
        if centre == Centre::Raft && is_selected {
            self.send(Intent::Select(None));
        }
        if centre == Centre::Raft {
            self.layout.close_details();
        }
        close_up::end_zoom(self);
        self.centre.set(centre);
        self.layout.panel.set(LayoutPanel::Centre);
        self.end_comparison();
    }

    /// Shows the editor and puts its cursor at `at`.
    pub fn focus_editor(self, at: Caret) {
        self.show_panel(LayoutPanel::Editor);
        // A hidden element cannot take the focus, and the panel appears only after this call.
        request_animation_frame(move || _ = self.editor.reveal.try_set(Some(at)));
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
        story::interrupt(self);
        let is_held = untrack(|| playback::is_held(self));
        if !is_held && !self.store.playing.get_untracked() {
            self.send(Intent::Play);
        }
        let is_apply = matches!(intent, Intent::Apply { .. });
        self.send(intent);
        if is_apply && !is_held {
            story::play_first(self);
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
            for (file, text) in self.editor.files.all() {
                self.engine.with_host(|host| host.send(Intent::Save { file, text }));
            }
        }
        if is_persisted {
            self.workspace.note_intent(&intent);
        }
        if is_reported || matches!(intent, Intent::Player(_) | Intent::Seek(_)) {
            self.editor.has_just_applied.set_value(matches!(intent, Intent::Apply { .. }));
        }
        // Commands can be large, and never concern the playback.
        let sent = (is_persisted && !is_reported).then(|| intent.clone());
        self.engine.with_host(|host| host.send(intent));
        if is_reported {
            // Store the report outside wasm right away, for the crash page.
            super::panic::remember("report", &self.engine.with_host(|host| host.report()));
        }
        self.drain();
        self.wake();
        if let Some(intent) = sent {
            playback::follow(self, &intent);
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
        self.engine.with_relay(update);
        self.drain();
        self.wake();
    }

    /// Selects `subject`, and opens Details unless the picture itself tells of it.
    pub fn select(self, subject: Subject) {
        let has_details = match subject {
            Subject::Command(_) | Subject::Incident(_) => return story::open(self, subject),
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
            MenuAction::AskReplicas(id, _) => inspector::show_replicas(self, id),
        }
    }

    /// Reads logs or a panel. A worker responds later, which reruns the calling memo.
    pub fn query<T>(self, read: impl FnOnce(&mut dyn Host) -> T) -> T {
        self.engine.query_updates.track();
        let result = self.engine.with_host(read);
        let is_needed = self.engine.with_relay(|relay| relay.needs_engine());
        if self.engine.waits_for_worker() || is_needed != self.engine.is_needed.get_untracked() {
            self.wake();
        }
        result
    }

    /// Passes a current export to `then`, once a worker has responded.
    pub fn fetch(self, read: fn(&mut dyn Host) -> String, then: Box<dyn FnOnce(String)>) {
        let result = self.engine.with_host(read);
        if !self.engine.waits_for_worker() {
            return then(result);
        }
        self.drain();
        self.after_worker(Box::new(move || then(self.engine.with_host(read))));
    }

    /// Calls `then` once the engine has responded to everything sent so far.
    pub fn after_worker(self, then: Box<dyn FnOnce()>) {
        const POLL_INTERVAL: Duration = Duration::from_millis(10);
        if self.engine.waits_for_worker() {
            self.wake();
            return set_timeout(move || self.after_worker(then), POLL_INTERVAL);
        }
        then();
    }

    /// Calls `then` once the engine has replaced a recorded lesson, and responded.
    pub fn after_engine(self, then: Box<dyn FnOnce()>) {
        const POLL_INTERVAL: Duration = Duration::from_millis(50);
        if self.mode.is_embed() && self.engine.shows_recording.get_untracked() {
            self.update_relay(Relay::request_engine);
            return set_timeout(move || self.after_engine(then), POLL_INTERVAL);
        }
        self.after_worker(then);
    }

    /// Calls `then` once the engine has responded to everything sent so far, even if it must load.
    pub fn after_response(self, then: Box<dyn FnOnce()>) {
        match self.engine.has_left_recording.get_untracked() {
            true => self.after_engine(then),
            false => self.after_worker(then),
        }
    }

    /// Applies all pending changes from the engine.
    pub fn drain(self) {
        for change in self.engine.with_host(|host| host.changes()) {
            match self.store.apply(change) {
                // `editor::vi` opens the file that a program waits for.
                Some(Change::Open(file))
                    if self.store.editing.with_untracked(|it| it.as_ref() == Some(&file)) => {}
                Some(Change::Open(file)) => {
                    self.workspace.follow_files(|| self.editor.files.open(file.name, file.text))
                }
                Some(Change::Edited(file)) => {
                    crate::player::offer_replaced_file(self, &file);
                    self.editor.files.set_given(&file.name, &file.text);
                    self.workspace.follow_files(|| self.editor.files.put(file.name, file.text))
                }
                Some(Change::Draft(draft)) => crate::teaching::open_draft(self, draft),
                Some(Change::Notice(notice)) => {
                    if matches!(notice, Notice::Replayed(..)) {
                        self.workspace.note_edit();
                    }
                    toasts::notify(self, notice);
                }
                Some(Change::Opened(opened)) => self.workspace.opened.set(Some(opened)),
                _ => {}
            }
        }
        self.engine.publish();
        let shown = self.store.inspector.with_untracked(|inspector| {
            inspector.as_ref().map(|inspector| inspector.subject.clone())
        });
        // The engine may not have received the latest selection yet.
        if shown.is_some()
            && !self.engine.waits_for_worker()
            && !self.engine.has_left_recording.get_untracked()
            && shown != self.selected.get_untracked()
        {
            self.selected.set(shown);
        }
    }

    /// Runs the frame loop until the engine is idle.
    pub fn wake(self) {
        super::frame::wake(self);
    }
}
