//! A runnable tutorial: the dock that `embed/tutorial.js` puts beside a page's text, and the
//! `reader` in the playground's left column.
//!
//! `requests` and `events` talk to the script that shows the text. The dock is an embed below a
//! `header`, whose menu lists the `blocks`.
//!
//! Invariant: the dock adds no history entry, and takes the focus only for a command that waits
//! for the reader: a download or an edit.

mod blocks;
mod events;
mod header;
mod reader;
mod requests;

use std::sync::Arc;

use leptos::prelude::*;
use orrery_view::subject::Subject;
use smol_str::SmolStr;
use web_sys::MessagePort;

use crate::context::feature_context;
use crate::derived::{distinct, memo};
use crate::editor::UNTITLED;
use crate::layout::TerminalSize;
use crate::store::set_if_changed;
use crate::workspace::Workspace;
use orrery_protocol::host::Notice;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::shells::ShellLayout;
use orrery_view::clock::StepSize;
use orrery_view::embed::Pane;
use orrery_view::tutorial::{BlockState, BlockView};

pub use reader::{Reader, open_active_file, source_of};

feature_context! {
    TutorialContext {
        editor: crate::editor::EditorState,
        engine: crate::engine::Engine,
        workspace: crate::workspace::WorkspaceState,
    }
}

/// The values of `data-dock`. The host page chooses one, because it sizes the frame.
const LAYOUTS: [&str; 3] = ["side", "sheet", FOLDED];
const FOLDED: &str = "folded";

/// The state of the dock.
#[derive(Clone, Copy)]
pub struct Tutorial {
    /// Boxed in a handle, because every closure of the dock copies this struct.
    workspace: StoredValue<Workspace>,
    port: StoredValue<Option<MessagePort>, LocalStorage>,
    layout: RwSignal<&'static str>,
    /// The block that is being traced, or else the one that started last.
    current: Memo<Option<Arc<BlockView>>>,
    is_opening: ReadSignal<bool>,
    /// The page's `change_count` after the last reset. There is nothing to save until it grows.
    count_at_reset: StoredValue<u64>,
}

/// Starts the API of a tutorial and renders its dock.
pub fn start(workspace: Workspace) -> AnyView {
    // The caller would render another dock whenever a signal that is read here changes.
    untrack(|| {
        let cx: TutorialContext = workspace.cx.to();
        let tutorial = Tutorial::new(workspace);
        tutorial.run_out_of_view();
        close_drafts(cx.to());
        keep_prompt_free(cx.to());
        dismiss_branch_notices(cx.to());
        cx.send(Intent::SetGrain(StepSize::Action));
        crate::embed::api::start(workspace, Some(tutorial));
        Effect::new(move || crate::dom::set_root("data-dock", tutorial.layout.get()));
        let panes = vec![Pane::Map, Pane::Terminal, Pane::Time];
        crate::embed::frame(workspace, panes, Some(header::header(tutorial)))
    })
}

impl Tutorial {
    fn new(workspace: Workspace) -> Self {
        let cx: TutorialContext = workspace.cx.to();
        let blocks = cx.store.tutorial.blocks;
        let current = memo(move || {
            if let Some(Subject::Command(command)) = crate::story::subject(cx.store) {
                let is_traced = |it: &(u32, String)| it.0 == command;
                return blocks.get().into_iter().find(|block| block.commands.iter().any(is_traced));
            }
            let started = blocks.get().into_iter().filter(|block| block.time.is_some());
            started.max_by_key(|block| block.time)
        });
        Self {
            workspace: StoredValue::new(workspace),
            port: StoredValue::new_local(None),
            layout: RwSignal::new(LAYOUTS[0]),
            current,
            is_opening: distinct(move || workspace.is_in_transition()),
            count_at_reset: StoredValue::new(0),
        }
    }

    fn cx(self) -> TutorialContext {
        self.workspace.with_value(|workspace| workspace.cx.to())
    }

    /// Returns whether the reader waits for the simulation.
    fn is_busy(self) -> bool {
        let store = self.cx().store;
        let is_open =
            |it: &Arc<BlockView>| matches!(it.state, BlockState::Waiting | BlockState::Running);
        self.is_opening.get()
            || store.clock.with(|clock| clock.seeking_percent.is_some())
            || store.tutorial.blocks.with(|blocks| blocks.iter().any(is_open))
    }

    /// Keeps the frame loop running in a hidden frame for as long as the reader waits.
    fn run_out_of_view(self) {
        let is_busy = distinct(move || self.is_busy());
        Effect::new(move |was_busy: Option<bool>| {
            let cx = self.cx();
            let is_busy = is_busy.get();
            let others = cx.engine.open_requests.get_value() - u32::from(was_busy == Some(true));
            cx.engine.open_requests.set_value(others + u32::from(is_busy));
            cx.wake();
            is_busy
        });
    }
}

/// Keeps the editor empty between edits. A typed command saves the editor's files first, and
/// would overwrite a block's file of the same name.
fn close_drafts(cx: TutorialContext) {
    cx.editor.first_file.set_value(None);
    Effect::new(move || {
        let is_draft = |(name, text): &(SmolStr, String)| name != UNTITLED || !text.is_empty();
        let has_draft =
            cx.editor.files.active().is_some() && cx.editor.files.all().iter().any(is_draft);
        if has_draft && cx.store.editing.with(Option::is_none) {
            cx.editor.files.clear(false);
        }
    });
}

/// Gives the closed terminal the shell that the engine selects. A block that streams keeps its own.
fn keep_prompt_free(cx: TutorialContext) {
    let shells = cx.store.shells;
    Effect::new(move || {
        if cx.layout.terminal.get() == TerminalSize::Closed {
            let focused = shells.list.with(|list| list.selected);
            set_if_changed(shells.layout, ShellLayout { focused, beside: None });
        }
    });
}

/// Dismisses the offer to compare branches, which the dock does not show.
fn dismiss_branch_notices(cx: TutorialContext) {
    Effect::new(move || {
        for toast in cx.toasts.shown.get() {
            if matches!(toast.notice, Notice::Branched(_)) {
                cx.toasts.dismiss(toast.id);
            }
        }
    });
}
