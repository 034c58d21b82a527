//! What the page itself remembers, and how components reach the engine.

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use leptos::prelude::*;
use smol_str::SmolStr;

use orrery_view::clock::Speed;
use orrery_view::document::Opened;
use orrery_view::hands::Act;
use orrery_view::host::{Change, Host, Notice};
use orrery_view::intent::Intent;
use orrery_view::lanes::Window;
use orrery_view::library::Library;
use orrery_view::manuscript::FileView;
use orrery_view::picture::PictureChange;
use orrery_view::relay::Relay;
use orrery_view::sheet::is_on_machine;
use orrery_view::stage::roving::MapKey;
use orrery_view::subject::{ObjectId, Subject};
use orrery_view::words::Lang;

use super::board::{Board, set_if_new};
use super::desk::Desk;
use super::dom;
use super::editor::Files;
use super::frame::Frame;
use super::url::{self, Address};
use super::widgets::menu::OpenMenu;

/// What the middle of the page shows.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Centre {
    /// Where things run.
    #[default]
    Placement,
    /// Who asks whom.
    Network,
    /// Who owns what.
    Objects,
    /// The members of etcd.
    Raft,
}

impl Centre {
    /// All of them, in the order of the head.
    pub const ALL: [Self; 4] = [Self::Placement, Self::Network, Self::Raft, Self::Objects];

    /// Its value in the address; none for the first.
    pub const fn slug(self) -> Option<&'static str> {
        match self {
            Self::Placement => None,
            Self::Network => Some("network"),
            Self::Objects => Some("objects"),
            Self::Raft => Some("raft"),
        }
    }
}

/// The panel in view where there is room for one only.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Panel {
    /// The cluster.
    Stage,
    /// The manifest.
    Editor,
    /// The terminal.
    Terminal,
    /// The record.
    Record,
    /// The inspector.
    Inspector,
}

impl Panel {
    /// All of them, in the order of the bar.
    pub const ALL: [Self; 5] =
        [Self::Stage, Self::Editor, Self::Terminal, Self::Record, Self::Inspector];

    /// The value of `data-panel`.
    pub const fn slug(self) -> &'static str {
        match self {
            Self::Stage => "stage",
            Self::Editor => "editor",
            Self::Terminal => "terminal",
            Self::Record => "record",
            Self::Inspector => "inspector",
        }
    }
}

/// A dialog that is open.
#[derive(Clone, PartialEq, Eq)]
pub enum Dialog {
    /// The key sheet.
    Help,
    /// What another cluster is made of.
    Begin,
    /// To a real cluster, and from one.
    Portable,
    /// A link, an embed, a picture.
    Share,
    /// How many replicas, and how many there are now.
    Scale(ObjectId, u32),
}

/// A short message.
#[derive(Clone)]
pub struct Toast {
    /// Its number.
    pub number: u64,
    /// What it says.
    pub notice: Notice,
    /// What can be done about it.
    pub offer: Option<Offer>,
}

/// Something that can be done: its words, and what it does.
///
/// No `Callback`: that would end with whatever was shown when it was made, such as a dialog.
pub type Offer = (fn(Lang) -> &'static str, Arc<dyn Fn() + Send + Sync>);

/// Everything a component may need. It is small and copied freely.
#[derive(Clone, Copy)]
pub struct Page {
    /// What the engine says.
    pub board: Board,
    /// The language.
    pub lang: RwSignal<Lang>,
    /// Whether the theme is dark.
    pub dark: RwSignal<bool>,
    /// What the middle shows.
    pub centre: RwSignal<Centre>,
    /// Whether the page stands within another.
    pub embed: bool,
    /// Whether the placement is a table.
    pub as_table: RwSignal<bool>,
    /// The panel in view on small screens.
    pub panel: RwSignal<Panel>,
    /// Which of the tabs below the editor is chosen.
    pub console: RwSignal<&'static str>,
    /// Whether the left column is shown on large screens.
    pub left_open: RwSignal<bool>,
    /// Whether the right column is.
    pub right_open: RwSignal<bool>,
    /// What is selected.
    pub selected: RwSignal<Option<Subject>>,
    /// What has the focus on the map.
    pub map_focus: RwSignal<Option<MapKey>>,
    /// The part of the history the lanes show.
    pub window: RwSignal<Window>,
    /// Whether the person drags through time.
    pub scrubbing: RwSignal<bool>,
    /// Whether keys that write a letter do anything.
    pub single_keys: RwSignal<bool>,
    /// The speed really reached, when it falls short.
    pub reached: RwSignal<Option<Speed>>,
    /// The open files.
    pub files: Files,
    /// The place that the editor is to show.
    pub reveal: RwSignal<Option<orrery_view::manuscript::Caret>>,
    /// The open menu.
    pub menu: RwSignal<Option<OpenMenu>>,
    /// The open dialog.
    pub dialog: RwSignal<Option<Dialog>>,
    /// Messages in view.
    pub toasts: RwSignal<Vec<Toast>>,
    /// Saves and opens sessions; `None` until the engine has loaded.
    pub desk: RwSignal<Option<Desk>>,
    /// Whether the map shows the recorded first cluster in place of a live one.
    pub shows_preview: RwSignal<bool>,
    /// The command lines that wait for the cluster.
    pub queued: RwSignal<Vec<String>>,
    /// The manifest that is open when no other file is.
    pub first_file: StoredValue<Option<FileView>>,
    /// Counts what a person did that is to be kept.
    pub done: RwSignal<u64>,
    /// What came of opening a document.
    pub opened: RwSignal<Option<Opened>>,
    next_toast: StoredValue<u64>,
    relay: StoredValue<Rc<RefCell<Relay>>, LocalStorage>,
    frame: StoredValue<Frame, LocalStorage>,
}

/// The page a component belongs to.
pub fn page() -> Page {
    expect_context()
}

impl Page {
    /// A page that waits for the engine of this seed, as `address` asks for.
    pub fn new(address: &Address, seed: u64, library: Library) -> Self {
        let relay = Relay::with_library(seed, &library);
        let page = Self {
            board: Board::new(),
            lang: RwSignal::new(address.lang),
            dark: RwSignal::new(address.dark),
            centre: RwSignal::new(address.centre),
            embed: address.embed,
            as_table: RwSignal::new(address.table),
            panel: RwSignal::new(Panel::Stage),
            console: RwSignal::new("terminal"),
            left_open: RwSignal::new(true),
            right_open: RwSignal::new(true),
            selected: RwSignal::new(None),
            map_focus: RwSignal::new(None),
            window: RwSignal::new(Window::All),
            scrubbing: RwSignal::new(false),
            single_keys: RwSignal::new(true),
            reached: RwSignal::new(None),
            files: Files::new(),
            reveal: RwSignal::new(None),
            menu: RwSignal::new(None),
            dialog: RwSignal::new(None),
            toasts: RwSignal::new(Vec::new()),
            desk: RwSignal::new(None),
            shows_preview: RwSignal::new(false),
            queued: RwSignal::new(Vec::new()),
            first_file: StoredValue::new(library.first()),
            done: RwSignal::new(0),
            opened: RwSignal::new(None),
            next_toast: StoredValue::new(0),
            relay: StoredValue::new_local(Rc::new(RefCell::new(relay))),
            frame: StoredValue::new_local(Frame::default()),
        };
        page.reflect_address();
        page.drain();
        page
    }

    /// Keeps the root element and the address as the page is.
    fn reflect_address(self) {
        Effect::new(move |before: Option<Lang>| {
            let lang = self.lang.get();
            dom::set_root("lang", lang.tag());
            if before.is_some_and(|before| before != lang) {
                url::write(&[("lang", Some(lang.tag()))], false);
            }
            lang
        });
        Effect::new(move |before: Option<bool>| {
            let dark = self.dark.get();
            let theme = if dark { "dark" } else { "light" };
            dom::set_root("data-theme", theme);
            if before.is_some_and(|before| before != dark) {
                url::write(&[("theme", Some(theme))], false);
            }
            dark
        });
        Effect::new(move |before: Option<()>| {
            let (centre, table) = (self.centre.get(), self.as_table.get());
            // Within another page the address says what there is, not which of it is in view.
            if before.is_some() && !self.embed {
                url::write(&[("view", centre.slug()), ("as", table.then_some("table"))], false);
            }
        });
    }

    /// Shows another view of the cluster, with the one before it a step back in the history.
    pub fn look_at(self, centre: Centre) {
        if self.centre.get_untracked() != centre {
            // The history around an embed is that of another page.
            url::write(&[("view", centre.slug())], !self.embed);
        }
        self.centre.set(centre);
        self.panel.set(Panel::Stage);
        self.end_comparison();
    }

    /// Shows one branch alone again.
    pub fn end_comparison(self) {
        if self.board.comparison.with_untracked(Option::is_some) {
            self.send(Intent::Compare(None));
        }
    }

    /// Sends an intent to the engine and shows what came of it.
    pub fn send(self, intent: Intent) {
        let (is_kept, is_reported) = (intent.is_kept(), intent.gives_command());
        if let Intent::Select(subject) = &intent {
            self.selected.set(subject.clone());
        }
        if matches!(intent, Intent::Run(_)) {
            // Whatever is typed finds the files of the editor as they are there.
            for (file, text) in self.files.all() {
                self.with_host(|host| host.send(Intent::Save { file, text }));
            }
        }
        self.with_host(|host| host.send(intent));
        if is_reported {
            // At once and outside of wasm, for the page that is shown when wasm has died.
            super::panic::remember("report", &self.with_host(|host| host.report()));
        }
        if is_kept {
            self.done.update(|count| *count += 1);
        }
        self.drain();
        self.wake();
    }

    /// Puts the engine behind the page, with everything that was asked of it meanwhile.
    pub fn connect(self, engine: Box<dyn Host>) {
        self.relay.with_value(|relay| relay.borrow_mut().connect(engine));
        self.drain();
        self.wake();
    }

    /// Shows the recorded first cluster until the engine has booted it.
    pub fn show_preview(self, picture: Vec<PictureChange>) {
        self.relay.with_value(|relay| relay.borrow_mut().show_preview(picture));
        self.drain();
    }

    /// Selects something. Where the inspector is not beside the map it comes to the front.
    pub fn select(self, subject: Subject) {
        if dom::media("(max-width: 1179px)") {
            self.panel.set(Panel::Inspector);
        }
        self.send(Intent::Select(Some(subject)));
    }

    /// Does what an item of a menu stands for.
    pub fn act(self, act: Act) {
        match act {
            Act::Send(intent) => {
                if matches!(intent, Intent::Run(_)) {
                    // The line can be read where it runs.
                    self.console.set("terminal");
                }
                self.send(intent);
            }
            Act::AskReplicas(id, now) => self.dialog.set(Some(Dialog::Scale(id, now))),
        }
    }

    /// Calls `with` on the engine, or on what stands for it.
    pub fn with_host<T>(self, with: impl FnOnce(&mut dyn Host) -> T) -> T {
        self.relay.with_value(|relay| with(&mut *relay.borrow_mut()))
    }

    /// Shows everything that changed.
    pub fn drain(self) {
        for change in self.with_host(|host| host.changes()) {
            match self.board.apply(change) {
                Some(Change::Open(file)) if is_on_machine(&file.name) => {
                    self.files.put(file.name, file.text)
                }
                Some(Change::Open(file)) => self.files.open(file.name, file.text),
                Some(Change::Notice(notice)) => self.notify(notice),
                Some(Change::Opened(opened)) => self.opened.set(Some(opened)),
                _ => {}
            }
        }
        let (shows_preview, queued) = self.relay.with_value(|relay| {
            let relay = relay.borrow();
            (relay.shows_preview(), relay.queued_lines())
        });
        set_if_new(self.shows_preview, shows_preview);
        set_if_new(self.queued, queued);
        let shown = self.board.inspector.with_untracked(|inspector| {
            inspector.as_ref().map(|inspector| inspector.subject.clone())
        });
        if shown.is_some() && shown != self.selected.get_untracked() {
            if shown == Some(Subject::Script) && dom::media("(max-width: 1179px)") {
                self.panel.set(Panel::Inspector);
            }
            self.selected.set(shown);
        }
    }

    /// Lets the frames run until nothing is left to do.
    pub fn wake(self) {
        super::frame::wake(self, self.frame);
    }

    /// Shows a short message for a while.
    pub fn notify(self, notice: Notice) {
        const STAYS: Duration = Duration::from_secs(6);
        self.toast(notice, None, STAYS);
    }

    /// Shows a message that takes longer to read, and what can be done about it.
    pub fn offer(self, text: &str, offer: Option<Offer>) {
        const STAYS: Duration = Duration::from_secs(20);
        self.toast(Notice::Text(text.into()), offer, STAYS);
    }

    fn toast(self, notice: Notice, offer: Option<Offer>, stays: Duration) {
        let number = self.next_toast.get_value();
        self.next_toast.set_value(number + 1);
        self.toasts.update(|toasts| {
            toasts.push(Toast { number, notice, offer });
            let excess = toasts.len().saturating_sub(3);
            toasts.drain(..excess);
        });
        set_timeout(move || self.dismiss(number), stays);
    }

    /// Takes a message away.
    pub fn dismiss(self, number: u64) {
        self.toasts.update(|toasts| toasts.retain(|toast| toast.number != number));
    }

    /// Takes over what was typed into the editor.
    pub fn type_text(self, text: String) {
        if let Some(file) = untrack(|| self.files.active())
            && file.text.with_untracked(|old| *old != text)
        {
            file.text.set(text);
            self.done.update(|count| *count += 1);
        }
    }

    /// The file in the editor and its text.
    pub fn manuscript(self) -> Option<(SmolStr, String)> {
        self.files.active_text()
    }
}
