//! `Page`: UI state, and the components' access to the engine.

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use leptos::prelude::*;
use smol_str::SmolStr;

use orrery_i18n::Lang;
use orrery_protocol::host::{Change, Host, Notice};
use orrery_protocol::relay::Relay;
use orrery_ui_model::actions::MenuAction;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::shells::ShellInput;
use orrery_view::clock::Speed;
use orrery_view::document::OpenResult;
use orrery_view::editor::FileView;
use orrery_view::geometry::roving::MapKey;
use orrery_view::layout::prints_answer;
use orrery_view::library::Library;
use orrery_view::picture::PictureChange;
use orrery_view::subject::{ObjectId, Subject};
use orrery_view::timebar::Window;

use super::appearance;
use super::editor::Files;
use super::frame::Frame;
use super::inspector::{self, InspectorState};
use super::layout::LayoutState;
use super::learn::Course;
use super::network::NetworkState;
use super::playback::Playback;
use super::raft::RaftState;
use super::storage::SessionStore;
use super::store::{ViewStore, set_if_changed};
use super::stress::Stress;
use super::teaching::Grades;
use super::url::{self, UrlParams};
use super::widgets::menu::OpenMenu;
use super::workspace::Workspace;

/// The view shown in the center of the page.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Centre {
    /// The parts of the application, and their calls.
    App,
    /// Pods on their nodes.
    #[default]
    Cluster,
    /// The close-up of a Service, which has no tab.
    Network,
    /// Objects by owner.
    Objects,
    /// The etcd members.
    Raft,
}

impl Centre {
    /// All views.
    pub const ALL: [Self; 5] = [Self::App, Self::Cluster, Self::Network, Self::Raft, Self::Objects];

    /// Returns the value of the `view` query parameter; `None` for the default view.
    pub const fn slug(self) -> Option<&'static str> {
        match self {
            Self::App => Some("app"),
            Self::Cluster => None,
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
    Stage,
    Editor,
    Terminal,
    Activity,
    Inspector,
}

impl LayoutPanel {
    /// Returns the value of `data-panel`.
    pub const fn slug(self) -> &'static str {
        match self {
            Self::Stage => "stage",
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

/// A temporary notification.
#[derive(Clone)]
pub struct Toast {
    pub id: u64,
    pub notice: Notice,
    /// An optional action button.
    pub action: Option<ToastAction>,
    /// Whether it stays until it is dismissed.
    pub is_warning: bool,
}

/// A toast's button: its label and its handler.
///
/// Not a `Callback`, which would be disposed with the component that created it, such as a dialog.
pub type ToastAction = (fn(Lang) -> &'static str, Arc<dyn Fn() + Send + Sync>);

/// The context shared by all components. It holds only handles, so it is cheap to copy.
#[derive(Clone, Copy)]
pub struct Page {
    /// The signals fed by the engine.
    pub store: ViewStore,
    pub lang: RwSignal<Lang>,
    /// Whether the theme is dark.
    pub dark: RwSignal<bool>,
    /// The view shown in the center.
    pub centre: RwSignal<Centre>,
    /// Whether the page is embedded in another.
    pub embed: bool,
    /// Whether the Placement and App views are tables instead of pictures.
    pub as_table: RwSignal<bool>,
    /// The workload whose calls the App view is to open.
    pub wanted_calls: RwSignal<Option<ObjectId>>,
    /// The panel that was last asked for. Setting it brings that panel into view.
    pub panel: RwSignal<LayoutPanel>,
    /// The slug of the panel in the terminal's place: the terminal or the activity log.
    pub console: RwSignal<&'static str>,
    pub layout: LayoutState,
    /// Whether the Learn view covers the cluster.
    pub learn: RwSignal<bool>,
    pub course: Course,
    pub grades: Grades,
    pub inspector: InspectorState,
    pub stress: Stress,
    pub raft: RaftState,
    pub network: NetworkState,
    pub story: crate::story::StoryState,
    pub(crate) playback: StoredValue<Playback>,
    pub selected: RwSignal<Option<Subject>>,
    /// The focused item on the map.
    pub map_focus: RwSignal<Option<MapKey>>,
    /// The `id` of the element from which the close-up was opened.
    pub(crate) zoom_opener: StoredValue<String>,
    /// The time range that the lanes show.
    pub window: RwSignal<Window>,
    /// Whether the user is dragging the timeline.
    pub scrubbing: RwSignal<bool>,
    /// Whether single-character shortcuts are enabled.
    pub single_keys: RwSignal<bool>,
    /// The speed actually achieved, if lower than requested.
    pub actual_speed: RwSignal<Option<Speed>>,
    /// The files open in the editor.
    pub files: Files,
    /// A position for the editor to jump to.
    pub reveal: RwSignal<Option<orrery_view::editor::Caret>>,
    /// A line for the editor to scroll to, without taking the focus.
    pub scroll_to: RwSignal<Option<u32>>,
    /// The open menu.
    pub menu: RwSignal<Option<OpenMenu>>,
    /// The open dialog.
    pub dialog: RwSignal<Option<Dialog>>,
    /// The visible toasts.
    pub toasts: RwSignal<Vec<Toast>>,
    /// Saves and opens sessions; `None` until the engine has loaded.
    pub workspace: RwSignal<Option<Workspace>>,
    /// The sessions on this device.
    pub sessions: SessionStore,
    /// Whether the map shows the prerecorded default cluster instead of a live one.
    pub shows_preview: RwSignal<bool>,
    /// Commands queued until the cluster is ready.
    pub queued: RwSignal<Vec<String>>,
    /// The manifest to open when no other file is open.
    pub first_file: StoredValue<Option<FileView>>,
    /// The number of user actions that should be persisted.
    pub change_count: RwSignal<u64>,
    /// The last command since the session was saved; empty after an edit that is no command.
    pub unsaved_edit: StoredValue<Option<String>>,
    /// The result of opening a document.
    pub opened: RwSignal<Option<OpenResult>>,
    /// Changes when the engine's worker has a new response to a query.
    query_updates: RwSignal<u64>,
    /// The number of the host page's requests that wait for the simulation. While there are any,
    /// the frame loop also runs out of view.
    pub open_requests: StoredValue<u32>,
    /// Whether Apply was the user's last command or move in a lesson.
    pub has_just_applied: StoredValue<bool>,
    pub(crate) next_toast: StoredValue<u64>,
    relay: StoredValue<Rc<RefCell<Relay>>, LocalStorage>,
    frame: StoredValue<Frame, LocalStorage>,
}

/// Returns the `Page` context.
pub fn page() -> Page {
    expect_context()
}

impl Page {
    /// Creates a page configured by `params`, waiting for an engine with this seed.
    pub fn new(params: &UrlParams, seed: u64, library: Library) -> Self {
        let relay = Relay::with_library(seed, &library);
        let store = ViewStore::new();
        let page = Self {
            store,
            learn: RwSignal::new(params.learn.is_some()),
            course: Course::new(params),
            grades: Grades::default(),
            inspector: InspectorState::default(),
            stress: Stress::new(),
            raft: RaftState::default(),
            network: NetworkState::default(),
            story: Default::default(),
            lang: RwSignal::new(params.lang),
            dark: RwSignal::new(params.dark),
            centre: RwSignal::new(params.centre),
            embed: params.embed,
            as_table: RwSignal::new(params.table),
            wanted_calls: RwSignal::new(None),
            panel: RwSignal::new(LayoutPanel::Stage),
            console: RwSignal::new("terminal"),
            layout: LayoutState::new(params.embed),
            playback: StoredValue::new(Playback::restore(params.embed)),
            selected: RwSignal::new(None),
            map_focus: RwSignal::new(None),
            zoom_opener: StoredValue::new(String::new()),
            window: RwSignal::new(Window::All),
            scrubbing: RwSignal::new(false),
            single_keys: RwSignal::new(true),
            actual_speed: RwSignal::new(None),
            files: Files::new(),
            reveal: RwSignal::new(None),
            scroll_to: RwSignal::new(None),
            menu: RwSignal::new(None),
            dialog: RwSignal::new(None),
            toasts: RwSignal::new(Vec::new()),
            workspace: RwSignal::new(None),
            shows_preview: RwSignal::new(false),
            queued: RwSignal::new(Vec::new()),
            first_file: StoredValue::new(library.first()),
            change_count: RwSignal::new(0),
            sessions: SessionStore::default(),
            unsaved_edit: StoredValue::new(None),
            opened: RwSignal::new(None),
            query_updates: RwSignal::new(0),
            open_requests: StoredValue::new(0),
            has_just_applied: StoredValue::new(false),
            next_toast: StoredValue::new(0),
            relay: StoredValue::new_local(Rc::new(RefCell::new(relay))),
            frame: StoredValue::new_local(Frame::default()),
        };
        appearance::sync_url(page);
        appearance::follow_color_scheme(page.dark);
        page.drain();
        page
    }

    /// Switches the center view and pushes a browser history entry.
    pub fn show_view(self, centre: Centre) {
        if self.centre.get_untracked() != centre {
            // An embed must not add to the host page's history.
            url::write(&[("view", centre.slug())], !self.embed);
            if centre == Centre::Raft && !self.embed {
                self.send(Intent::PreferSandbox);
            }
        }
        if self.learn.get_untracked() {
            self.show_learn(false);
        }
        let is_selected = self.selected.with_untracked(|it| matches!(it, Some(Subject::Object(_))));
        if centre == Centre::Raft && is_selected {
            self.send(Intent::Select(None));
        }
        if centre == Centre::Raft {
            self.layout.close_details();
        }
        self.end_zoom();
        self.centre.set(centre);
        self.panel.set(LayoutPanel::Stage);
        self.end_comparison();
    }

    /// Ends the branch comparison, if one is open.
    pub fn end_comparison(self) {
        if self.store.comparison.with_untracked(Option::is_some) {
            self.send(Intent::Compare(None));
        }
    }

    /// Sends an intent to the engine and applies the resulting changes.
    pub fn send(self, intent: Intent) {
        let (is_persisted, is_reported) = (intent.needs_save(), intent.is_command());
        if let Intent::Select(subject) = &intent {
            self.selected.set(subject.clone());
        }
        if matches!(
            intent,
            Intent::Run(_)
                | Intent::Type(_)
                | Intent::Exec(..)
                | Intent::Shell(_, ShellInput::Type(_) | ShellInput::Send(_))
                | Intent::Install(..)
                | Intent::Override(..)
        ) {
            // Commands must see the current contents of the editor's files.
            for (file, text) in self.files.all() {
                self.with_host(|host| host.send(Intent::Save { file, text }));
            }
        }
        if is_persisted {
            self.note_intent(&intent);
        }
        if is_reported || matches!(intent, Intent::Player(_) | Intent::Seek(_)) {
            self.has_just_applied.set_value(matches!(intent, Intent::Apply { .. }));
        }
        // Commands can be large, and never concern the playback.
        let sent = (is_persisted && !is_reported).then(|| intent.clone());
        self.with_host(|host| host.send(intent));
        if is_reported {
            // Store the report outside wasm right away, for the crash page.
            super::panic::remember("report", &self.with_host(|host| host.report()));
        }
        self.drain();
        self.wake();
        if let Some(intent) = sent {
            self.follow_playback(&intent);
        }
    }

    /// Connects the engine and replays the intents queued so far.
    pub fn connect(self, engine: Box<dyn Host>) {
        self.relay.with_value(|relay| relay.borrow_mut().connect(engine));
        self.drain();
        self.wake();
    }

    /// Shows the prerecorded default cluster until the engine has booted it.
    pub fn show_preview(self, picture: Vec<PictureChange>) {
        self.relay.with_value(|relay| relay.borrow_mut().show_preview(picture));
        self.drain();
    }

    /// Selects `subject`, and opens Details unless the picture itself tells of it.
    pub fn select(self, subject: Subject) {
        let has_details = match subject {
            Subject::Command(_) | Subject::Script => false,
            Subject::Place(_) | Subject::Message(_) => self.centre.get_untracked() != Centre::Raft,
            _ => true,
        };
        let is_trace = matches!(subject, Subject::Command(_));
        self.send(Intent::Select(Some(subject)));
        if has_details {
            self.show_details();
        } else if is_trace {
            self.layout.close_details();
            self.panel.set(LayoutPanel::Stage);
        }
    }

    /// Performs the action of a menu item.
    pub fn act(self, act: MenuAction) {
        match act {
            MenuAction::Send(
                intent @ (Intent::Run(_) | Intent::Install(..) | Intent::Override(..)),
            ) => {
                // The Raft view shows its client's answers itself.
                let has_terminal = !self.embed && self.centre.get_untracked() != Centre::Raft;
                let is_question = matches!(&intent, Intent::Run(line) if prints_answer(line));
                if is_question && has_terminal
                    || self.panel.get_untracked() == LayoutPanel::Activity
                {
                    self.panel.set(LayoutPanel::Terminal);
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

    /// Calls `with` on the relay, which stands in for the engine until it has loaded.
    pub fn with_host<T>(self, with: impl FnOnce(&mut dyn Host) -> T) -> T {
        self.relay.with_value(|relay| with(&mut *relay.borrow_mut()))
    }

    /// Reads logs or a panel. A worker responds later, which reruns the calling memo.
    pub fn query<T>(self, read: impl FnOnce(&mut dyn Host) -> T) -> T {
        self.query_updates.track();
        let result = self.with_host(read);
        if self.waits_for_worker() {
            self.wake();
        }
        result
    }

    /// Passes a current export to `then`, once a worker has responded.
    pub fn fetch(self, read: fn(&mut dyn Host) -> String, then: Box<dyn FnOnce(String)>) {
        let result = self.with_host(read);
        if !self.waits_for_worker() {
            return then(result);
        }
        self.drain();
        self.after_worker(Box::new(move || then(self.with_host(read))));
    }

    /// Calls `then` once the engine has responded to everything sent so far.
    pub fn after_worker(self, then: Box<dyn FnOnce()>) {
        const POLL_INTERVAL: Duration = Duration::from_millis(10);
        if self.waits_for_worker() {
            self.wake();
            return set_timeout(move || self.after_worker(then), POLL_INTERVAL);
        }
        then();
    }

    /// Returns whether the engine is in a worker that has yet to respond to an intent or a query.
    pub fn waits_for_worker(self) -> bool {
        self.with_host(|host| host.worker()).is_some_and(|worker| worker.has_pending)
    }

    /// Returns whether playback is making up for the time that loading took.
    pub fn is_catching_up(self) -> bool {
        self.relay.with_value(|relay| relay.borrow().is_catching_up())
    }

    /// Applies all pending changes from the engine.
    pub fn drain(self) {
        for change in self.with_host(|host| host.changes()) {
            match self.store.apply(change) {
                // `editor::vi` opens the file that a program waits for.
                Some(Change::Open(file))
                    if self.store.editing.with_untracked(|it| it.as_ref() == Some(&file)) => {}
                Some(Change::Open(file)) => {
                    self.follow_files(|| self.files.open(file.name, file.text))
                }
                Some(Change::Edited(file)) => {
                    self.follow_files(|| self.files.put(file.name, file.text))
                }
                Some(Change::Notice(notice)) => {
                    if matches!(notice, Notice::Replayed(..)) {
                        self.note_edit();
                    }
                    self.notify(notice);
                }
                Some(Change::Opened(opened)) => self.opened.set(Some(opened)),
                _ => {}
            }
        }
        let (shows_preview, queued) = self.relay.with_value(|relay| {
            let relay = relay.borrow();
            (relay.shows_preview(), relay.queued_lines())
        });
        let worker = self.with_host(|host| host.worker());
        set_if_changed(self.query_updates, worker.unwrap_or_default().updates);
        set_if_changed(self.shows_preview, shows_preview);
        set_if_changed(self.queued, queued);
        let shown = self.store.inspector.with_untracked(|inspector| {
            inspector.as_ref().map(|inspector| inspector.subject.clone())
        });
        // A worker may not have received the latest selection yet.
        if shown.is_some() && !self.waits_for_worker() && shown != self.selected.get_untracked() {
            self.selected.set(shown);
        }
    }

    /// Runs the frame loop until the engine is idle.
    pub fn wake(self) {
        super::frame::wake(self, self.frame);
    }

    /// Updates the active file with text typed in the editor.
    pub fn type_text(self, text: String) {
        if let Some(file) = untrack(|| self.files.active())
            && file.text.with_untracked(|old| *old != text)
        {
            file.text.set(text);
            self.note_edit();
        }
    }

    /// Returns the name and text of the active file.
    pub fn active_file(self) -> Option<(SmolStr, String)> {
        self.files.active_text()
    }
}
